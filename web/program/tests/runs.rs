//! Runs `tabraft check` on the runs of other Rafts: no line gets lost, and no shape of a file takes long.

use std::fs;
use std::process::Command;

const ONE: &str = r#"{"id":1,"state":"leader","currentTerm":1}"#;
const TWO: &str = r#"{"id":2,"state":"leader","currentTerm":1}"#;

/// Checks files with these contents. Returns the exit status, and the output with the errors.
fn check(contents: &[&[u8]]) -> (i32, String) {
    let folder = tempfile::tempdir().expect("no folder");
    let mut command = Command::new(env!("CARGO_BIN_EXE_tabraft"));
    command.arg("check").current_dir(folder.path());
    for (number, content) in (1..).zip(contents) {
        fs::write(folder.path().join(format!("{number}.txt")), content).expect("no file");
        command.arg(format!("{number}.txt"));
    }
    let output = command.output().expect("the program doesn't run");
    let said = String::from_utf8([output.stdout, output.stderr].concat()).expect("no text");
    (output.status.code().expect("it was killed"), said)
}

fn utf16(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

fn message(from: &str, to: &str, body: &str) -> String {
    format!("{{\"src\":\"{from}\",\"dest\":\"{to}\",\"body\":{{{body}}}}}\n")
}

/// A node gets the other one's vote, and sends a heartbeat. Its ids begin at 1.
fn election(leader: &str, other: &str, term: u32) -> String {
    let request = |kind, id| {
        message(
            leader,
            other,
            &format!(r#""type":"{kind}","term":{term},"msg_id":{id}"#),
        )
    };
    let reply = message(
        other,
        leader,
        &format!(r#""term":{term},"vote_granted":true,"success":false,"in_reply_to":1"#),
    );
    request("request_vote", 1) + &reply + &request("append_entries", 2)
}

#[test]
fn ids_of_messages_may_begin_again() {
    let restarted = election("a", "b", 1) + &election("a", "b", 2);
    assert_eq!(check(&[restarted.as_bytes()]).0, 0);
    assert_eq!(
        check(&[(restarted + &election("b", "a", 2)).as_bytes()]).0,
        1
    );
    let tests = election("a", "b", 1) + "=== RUN   TestNext\n" + &election("b", "a", 1);
    assert_eq!(check(&[tests.as_bytes()]).0, 0);
}

/// The lines of the manual, with the reply in the first. One request is lost, and a learner is never asked.
#[test]
fn calls_may_name_their_nodes() {
    let call = |n, to, method| {
        format!(
            r#"{{"n":{n},"from":"east-1","to":"{to}","method":"{method}","args":{{"Term":1}},"time":{n}"#
        )
    };
    let text = [
        call(1, "west-1", "RequestVote")
            + r#","reply":{"Term":1,"PreVote":false,"Reject":false},"handled":1.1}"#,
        r#"{"n":1,"dropped":false,"returned":1.2}"#.to_owned(),
        call(2, "north-1", "RequestVote") + "}",
        call(3, "learner", "AppendEntries") + "}",
    ];
    let wanted = "1.txt: no broken promise (4 nodes, 3 calls)\n";
    assert_eq!(check(&[text.join("\n").as_bytes()]), (0, wanted.to_owned()));
}

/// Node 1 acknowledges an entry. An instance that it has replaced lacks the entry, and still reaches the others.
#[test]
fn a_request_of_a_replaced_instance_is_only_a_remark() {
    let call = |n, from, method, arguments| {
        let request = format!(
            r#"{{"n":{n},"from":{from},"to":{},"method":"{method}","args":{{{arguments}}}}}"#,
            1 - from
        );
        format!(
            "{request}\n{{\"n\":{n},\"reply\":{{\"Success\":{}}}}}\n{{\"n\":{n},\"returned\":1}}\n",
            from == 0
        )
    };
    let text = call(1, 0, "RequestVote", r#""Term":1"#)
        + &call(
            2,
            0,
            "AppendEntries",
            r#""Term":1,"PrevLogIndex":0,"PrevLogTerm":0,"Entries":[1]"#,
        )
        + &call(
            3,
            1,
            "RequestVote",
            r#""Term":2,"LastLogIndex":0,"LastLogTerm":0"#,
        );
    let (status, said) = check(&[text.as_bytes()]);
    assert!(
        status == 0 && said.contains("does a replaced instance still send?"),
        "{said}"
    );
}

#[test]
fn a_history_that_mentions_nodes_is_no_run() {
    let lines = [
        &format!("db - {ONE}"),
        "0 :invoke :write 1",
        "0 :ok :write 1",
        "1 :invoke :write 2",
        "1 :fail :write 2 {:node \"n1\", :term 3}",
        "0 :invoke :read nil",
        "0 :ok :read 2",
    ];
    let (status, said) = check(&[lines
        .map(|it| format!("INFO jepsen.util - {it}\n"))
        .concat()
        .as_bytes()]);
    assert!(status == 1 && said.contains("not linearizable"), "{said}");
}

#[test]
fn no_way_to_write_a_line_hides_a_second_leader() {
    let piece = |it: &str| {
        format!(
            "{{\"Action\":\"output\",\"Output\":{}}}\n",
            serde_json::Value::from(it)
        )
    };
    let (begin, end) = TWO.split_at(20);
    let node = |id, times: [u32; 3]| {
        let states = [(0, "follower"), (1, "candidate"), (1, "leader")]
            .into_iter()
            .zip(times);
        let line = |((term, state), time)| {
            format!(
                "n{id} | {{\"id\":{id},\"state\":\"{state}\",\"term\":{term},\"time\":{time}}}\n"
            )
        };
        states.map(line).collect::<String>()
    };
    let named = |it: &str| it.replace("\"id\"", "\"name\":\"raft\",\"node\"");
    let files: [Vec<u8>; 11] = [
        format!(
            "{ONE}\n{}",
            TWO.replace("\"leader\"", "{\"Leader\":{\"next\":[]}}")
        )
        .into(),
        format!("{ONE}\n{{'id': 2, 'isLeader': True, 'currentTerm': 1}}").into(),
        format!("{ONE}\n{}{}", piece(begin), piece(&format!("{end}\n"))).into(),
        format!("{ONE}\n{}", TWO.replace('"', "'")).into(),
        format!("{ONE}\n{}", TWO.replace('}', ",}")).into(),
        format!("{ONE}\n{{id: 2, state: 'leader', currentTerm: 1}}").into(),
        format!("{ONE}\n{}", TWO.replace(',', ",\n  ")).into(),
        format!("{}{TWO}", ONE.repeat(100)).into(),
        utf16(&format!("\u{feff}{ONE}\r\n\u{feff}{TWO}\r\n")),
        format!("{}\n{}", named(ONE), named(TWO)).into(),
        (node(1, [1, 2, 5]) + &node(2, [1, 3, 4])).into(),
    ];
    for file in files {
        let (status, said) = check(&[&file]);
        assert!(
            status == 1 && said.starts_with("1.txt: two leaders in term 1"),
            "{}: {said}",
            String::from_utf8_lossy(&file)
        );
    }
}

/// The first part alone would break no promise.
#[test]
fn a_file_that_mixes_encodings_gets_no_verdict() {
    let marked = utf16(&format!("\u{feff}{ONE}\r\n"));
    for parts in [
        [format!("{ONE}\r\n").into(), utf16(&format!("{TWO}\r\n"))],
        [marked.clone(), format!("{TWO}\n").into()],
        [marked, format!("{TWO}\r\n").into()],
    ] {
        let (status, said) = check(&[&parts.concat()]);
        assert!(status == 2 && said.contains("encoding"), "{said}");
    }
}

#[test]
fn what_is_not_read_gets_no_verdict() {
    let call = |reply: &str| {
        format!(
            r#"{{"n":1,"from":"x","to":1,"method":"Raft.RequestVote","args":{{"Term":1,"CandidateId":0}},"reply":{reply}}}"#
        )
    };
    for (text, why) in [
        (
            format!("{ONE}\n{}\n{ONE}", &TWO[..30]),
            "line 2 looks like a report",
        ),
        (
            format!("{ONE}\n{}", &TWO[9..]),
            "line 2 looks like a report",
        ),
        (
            format!("{ONE}\n{}", TWO.replace(':', "::")),
            "one JSON object per line",
        ),
        (
            "{id:1 state:leader currentTerm:1}".to_owned(),
            "one JSON object per line",
        ),
        (
            format!("{ONE}\n{{\"payload\":{TWO}}}"),
            "at the top of the object",
        ),
        (
            format!("{ONE}\n{TWO}").replace("id", "who"),
            "Print the node's number or name as `id`",
        ),
        (
            format!("{ONE}\n{}", TWO.replace("id", "who")),
            "line 2 doesn't say which node",
        ),
        (
            format!("{ONE}\n{TWO}").replace("\"leader\"", "2"),
            "which number stands for the leader",
        ),
        (
            call(r#"{"Term":1,"Err":3}"#),
            "no `Success` or `VoteGranted`",
        ),
        (
            format!("{ONE}\n{TWO}").replace("leader", "boss"),
            "no state that is understood",
        ),
        (
            format!("{ONE}\n{{\"term\":1,\"nodes\":[{TWO}]}}"),
            "at the top of the object",
        ),
        (
            call("{}").replace("{\"Term\":1,\"CandidateId\":0}", "[1,0]"),
            "its arguments have no term",
        ),
        (
            message(
                "1",
                "2",
                "\"type\":\"append_entries_res\",\"term\":1,\"msg_id\":1",
            ),
            "doesn't say to which request",
        ),
        (
            "{'id':1,'state':'leader','term':2,'log':[1,1,1]}\n{'id':1,'state':'follower','term':3,'log':[1,3,1]}".replace('\'', "\""),
            "the terms in the log of line 2 decrease",
        ),
        (call("null"), "no request has a reply"),
        (
            format!("{ONE}\n{{\"id\":2,\"log\":[{}1]}}", "1,".repeat(17 << 20)),
            "at most 32 MiB",
        ),
    ] {
        let (status, said) = check(&[text.as_bytes()]);
        assert!(
            status == 2 && said.starts_with("1.txt: no verdict, because") && said.contains(why),
            "{why}: {said}"
        );
    }
}

#[test]
fn other_text_is_counted_and_a_failure_is_repeated() {
    let text = format!(
        "=== RUN   TestOne\n{ONE}\nsent {{Term:1 Id:2}} to 2\nid=1 state=leader term=1\n{{'type': 'vote', 'term': 0, 'id': 1}}\n    \
         config.go:60: one(1) failed \x1b[2J\n--- FAIL: TestOne (1.0s)\n{}",
        &TWO[..30]
    );
    let (status, said) = check(&[text.as_bytes()]);
    let wanted = "1.txt: no broken promise (1 node, 1 report, 6 lines of other text). It has no log entries, so only elections were checked
  The test says: config.go:60: one(1) failed \\u001b[2J (line 6)
  The test says: --- FAIL: TestOne (1.0s) (line 7)
  Note: The last line ends in the middle of an object (line 8).
";
    assert_eq!((status, &*said), (0, wanted));
}

#[test]
fn files_are_joined_only_if_they_are_parts_of_a_run() {
    assert_eq!(check(&[ONE.as_bytes(), TWO.as_bytes()]).0, 1);
    let run = |a: &str, b: &str| {
        format!(
            "{{\"id\":\"{a}\",\"state\":\"leader\",\"term\":1}}\n{{\"id\":\"{b}\",\"term\":1,\"vote\":\"{a}\"}}"
        )
    };
    let (status, said) = check(&[run("a", "b").as_bytes(), run("c", "d").as_bytes()]);
    assert_eq!((status, said.lines().count()), (0, 2), "{said}");
}

#[test]
fn groups_are_checked_one_by_one() {
    let grouped = |line: &str, group: u32| line.replace('}', &format!(",\"group\":{group}}}\n"));
    assert_eq!(
        check(&[(grouped(ONE, 100) + &grouped(TWO, 101)).as_bytes()]).0,
        0
    );
    assert_eq!(
        check(&[(grouped(ONE, 100) + &grouped(ONE, 101) + &grouped(TWO, 100)).as_bytes()]).0,
        1
    );
}

/// These shapes invite quadratic time. Nothing is timed here: such a fault shows as a test that takes minutes or hours.
#[test]
fn time_grows_with_the_size_alone() {
    let many = 300_000;
    let snapshots = (1..many / 3).map(|it| format!("{{\"id\":1,\"lastIncludedIndex\":{it}}}\n"));
    for (text, status) in [
        (
            format!(
                "{ONE}\n{{\"id\":1,\"log\":[{}1]}}\n{}",
                "1,".repeat(2 * many),
                snapshots.collect::<String>()
            ),
            0,
        ),
        (format!("[{}{TWO}]", format!("{ONE},").repeat(many / 10)), 1),
        (format!("{ONE}\n{}\n{ONE}", "{\"id\":".repeat(many)), 0),
        (format!("{ONE}\n{}\n{TWO}", "{ {a{b: }".repeat(many)), 1),
        (format!("{ONE}\n{{\n{}{TWO}", " {\n".repeat(many)), 1),
    ] {
        assert_eq!(check(&[text.as_bytes()]).0, status, "{}", &text[..80]);
    }
}

/// A request, and its reply if there is one.
fn call(from: &str, to: &str, request: &str, reply: Option<&str>) -> String {
    let id = serde_json::Value::from(request.replace('"', ""));
    let reply = reply.map(|reply| message(to, from, &format!(r#"{reply},"in_reply_to":{id}"#)));
    message(from, to, &format!(r#"{request},"msg_id":{id}"#)) + &reply.unwrap_or_default()
}

const YES: Option<&str> = Some(r#""success":true"#);

/// The other two of the nodes a, b and c vote for a candidate.
fn elect(candidate: &str, term: u32, (index, last): (i32, u32)) -> String {
    let request = format!(r#""type":"vote","term":{term},"lastIndex":{index},"lastTerm":{last}"#);
    let voters = ["a", "b", "c"].into_iter().filter(|id| *id != candidate);
    voters
        .map(|to| call(candidate, to, &request, YES))
        .collect()
}

fn append(term: u32, (index, previous): (i32, u32), entries: &str, commit: i32) -> String {
    format!(
        r#""type":"append","term":{term},"PrevLogEntry":{index},"PrevLogTerm":{previous},"entries":[{entries}],"commit":{commit}"#
    )
}

#[track_caller]
fn expect(text: &str, status: i32, words: &str) {
    let (found, said) = check(&[text.as_bytes()]);
    assert!(found == status && said.contains(words), "{found}: {said}");
}

#[test]
fn a_run_may_begin_with_committed_entries() {
    let announce = |commit| call("a", "b", &append(4, (7, 3), "4", commit), None);
    expect(&(elect("a", 4, (7, 3)) + &announce(7)), 0, "calls)\n");
    expect(&(elect("a", 4, (7, 3)) + &announce(8)), 1, "only 1 of 3");
    expect(
        &(announce(8) + &elect("c", 5, (8, 4))),
        0,
        "from the beginning?",
    );
}

#[test]
fn a_success_promises_only_its_match_index() {
    for (matched, status) in [(2, 0), (3, 1)] {
        let reply = format!(r#""success":true,"matchIndex":{matched}"#);
        let sent = call("a", "b", &append(1, (0, 0), "1,1,1", 0), Some(&reply));
        expect(
            &(elect("a", 1, (0, 0)) + &sent + &elect("b", 2, (2, 1))),
            status,
            "",
        );
    }
}

#[test]
fn findings_quote_the_printed_index() {
    let from_0 = elect("a", 1, (0, 0)) + &call("a", "b", &append(1, (-1, 0), "0,1,1", -1), YES);
    expect(&(from_0.clone() + &elect("b", 2, (2, 1))), 0, "");
    expect(
        &(from_0 + &elect("b", 2, (1, 1))),
        1,
        "ends with index 1 of",
    );
    let lengths = elect("a", 1, (1, 0)) + &call("a", "b", &append(1, (0, 0), "1,1", 0), YES);
    expect(
        &(lengths + &elect("b", 2, (2, 1))),
        1,
        "index 2 (read as 1)",
    );
}

#[test]
fn the_commit_index_of_a_deposed_leader_counts_only_if_it_is_accepted() {
    for (reply, status) in [(Some(r#""success":false"#), 0), (None, 0), (YES, 1)] {
        let calls = [
            elect("a", 1, (0, 0)),
            call("a", "c", &append(1, (0, 0), "1", 0), None),
            elect("b", 2, (0, 0)),
            call("b", "a", &append(2, (0, 0), "2", 0), YES),
            call("b", "a", &append(2, (1, 2), "", 1), YES),
            call("a", "c", &append(1, (0, 0), "", 1), reply),
        ];
        expect(
            &calls.concat(),
            status,
            if status == 1 { "had committed" } else { "" },
        );
    }
}

#[test]
fn a_leader_that_contradicts_itself_gets_the_blame() {
    let send = |to, entry| call("a", to, &append(1, (0, 0), entry, 0), YES);
    let text = elect("a", 1, (0, 0)) + &send("b", "[1,7]") + &send("c", "[1,8]");
    expect(&text, 1, "Usual causes: the leader");
}

#[test]
fn a_second_id_is_no_further_node() {
    let ask = |to| {
        format!(
            r#"{{"from":"a","to":"{to}","method":"Vote","args":{{"Term":1,"Candidate":"YQ=="}},"reply":{{"Granted":true}}}}"#
        )
    };
    expect(&(ask("b") + &ask("c")), 0, "(3 nodes");
}

fn state(id: u32, role: &str, term: u32, log: &str, commit: u32) -> String {
    format!(
        "{{'id':{id},'instance':1,'state':'{role}','term':{term},'log':[{log}],'commit':{commit}}}\n"
    )
}

#[test]
fn a_leader_may_keep_its_role_only_while_it_steps_down() {
    let run = |log, lines| {
        state(1, "leader", 1, "", 0)
            + &state(2, "leader", 2, "[2,7]", 0)
            + &state(1, "leader", 2, log, 0).repeat(lines)
    };
    expect(&run("[2,7]", 2), 0, "in the middle of a step");
    expect(&run("[2,7],[2,8]", 1), 1, "two leaders in term 2");
    expect(&run("", 6), 1, "two leaders in term 2");
}

#[test]
fn a_finding_about_a_majority_asks_for_learners() {
    let others = state(2, "follower", 1, "0", 0) + &state(3, "follower", 1, "0", 0);
    let leader = state(1, "leader", 1, "0,1", 0) + &state(1, "leader", 1, "0,1", 1);
    expect(
        &format!("{others}{leader}{others}"),
        1,
        "learners? Then print `voters`",
    );
}

#[test]
fn the_maps_in_a_log_of_jepsen_are_other_text() {
    let options = "INFO [runner] jepsen.core: Running test:\n{:args []\n :gen #object[a \"b\"]\n :limit {:n 4}}\n";
    expect(
        &(options.to_owned() + &elect("a", 1, (0, 0))),
        0,
        "2 calls, 4 lines",
    );
}

#[test]
fn messages_that_are_not_understood_are_named() {
    let foreign = message("a", "b", r#""type":3,"term":1"#);
    expect(&foreign, 2, "Print the state of the nodes instead");
    expect(
        &(elect("a", 1, (0, 0)) + &foreign),
        0,
        "left out, from line 5 on",
    );
    let shortened = "Sending {\n  src: 'a',\n  dest: 'b',\n  body: {\n    type: 'append_entries',\n    term: 1,\n    entries: [ [Object] ]\n  }\n}\n";
    expect(&(elect("a", 1, (0, 0)) + shortened), 2, "line 5 looks like");
}

/// Node 1 acknowledges two entries of term 2, and later votes for a log without them.
#[test]
fn a_call_without_a_printed_reply_may_have_replaced_entries() {
    let call = |n: u32, (from, to): (u32, u32), method, args: &str, dropped: bool| {
        let request =
            format!(r#"{{"n":{n},"from":{from},"to":{to},"method":"{method}","args":{{{args}}}}}"#);
        let reply = (!dropped).then(|| format!(r#"{{"n":{n},"reply":{{"ok":true}}}}"#));
        let end = format!(r#"{{"n":{n},"returned":1,"dropped":{dropped}}}"#);
        format!("{request}\n{}\n{end}\n", reply.unwrap_or_default())
    };
    let mut calls = vec![
        call(1, (0, 1), "Append", &append(2, (0, 0), "2,2", 0), false),
        call(2, (2, 1), "Append", &append(3, (0, 0), "1", 0), true),
        call(
            3,
            (2, 1),
            "Vote",
            r#""term":4,"lastIndex":1,"lastTerm":1"#,
            false,
        ),
    ];
    expect(&calls.concat(), 0, "no broken promise");
    // Even if lost replies are printed, node 1 may have crashed between storing and replying.
    let lost_reply = call(4, (2, 0), "Append", &append(3, (0, 0), "1", 0), false);
    calls.insert(2, lost_reply.replace("false", "true"));
    expect(&calls.concat(), 0, "no broken promise");
    calls.remove(1);
    expect(&calls.concat(), 1, "whose log is older");
}

#[test]
fn a_file_that_lacks_its_beginning_is_not_accused() {
    let heartbeat = |term, to| call("a", to, &append(term, (5, 1), "", 5), YES);
    expect(&(heartbeat(1, "b") + &heartbeat(1, "c")), 0, "beginning?");
    let refused = |to| call("a", to, r#""type":"vote","term":3"#, Some(r#""ok":false"#));
    let rest = refused("c") + &heartbeat(3, "b") + &elect("b", 4, (5, 1));
    expect(&rest, 0, "beginning?");
    expect(&(refused("b") + &rest), 1, "without any vote");
}

#[test]
fn a_file_may_begin_inside_the_first_election() {
    let vote = r#""type":"vote","term":1,"lastIndex":0,"lastTerm":0"#;
    let ask = |to, ok: bool| call("a", to, vote, Some(&format!(r#""ok":{ok}"#)));
    let store = call("a", "b", &append(1, (0, 0), "1", 0), YES);
    let announce = call("a", "b", &append(1, (0, 0), "", 1), YES);
    // The request for the vote of c may be slower than the first entry.
    for late in [1, 2] {
        let mut calls = vec![ask("b", true), store.clone(), announce.clone()];
        calls.insert(late, ask("c", false));
        for cut in 0..calls.len() {
            expect(&calls[cut..].concat(), 0, "no broken promise");
        }
    }
    let rest = ask("c", false) + &store;
    expect(&rest, 0, "from the beginning?");
    for beginning in [ask("b", false), "=== RUN   TestOne\n".to_owned()] {
        expect(&(beginning + &rest), 1, "without any vote");
    }
    // The file has all that b does after term 1.
    let unelected = call("b", "c", &append(2, (1, 1), "", 0), None);
    expect(&(rest + &unelected), 1, "node b leads term 2");
    // A node that was never asked can't have elected the leader alone.
    let to_learner = call("a", "d", &append(1, (0, 0), "1", 1), None);
    expect(&(elect("a", 1, (0, 0)) + &to_learner), 1, "only 1 of");
}

#[test]
fn a_leftover_request_of_a_reelected_leader_proves_no_commit() {
    let mut calls = [
        elect("a", 1, (0, 0)),
        elect("a", 2, (0, 0)) + &call("a", "b", &append(2, (0, 0), "2", 0), YES),
        call("a", "c", &append(1, (0, 0), "", 1), Some(r#""ok":false"#)),
    ];
    expect(&calls.concat(), 0, "calls)\n");
    calls.swap(1, 2);
    expect(&calls.concat(), 1, "commit index 1 in term 1");
}

#[test]
fn a_report_may_have_the_words_of_a_history() {
    for second in [
        "{id: 2, state: :leader, term: 1, reply: :ok}",
        "{id: 2, reply: :fail,\n state: :leader, term: 1}",
        "{:id 2, :state :leader, :term 1, :type :info}",
        "{:id 2 :term 1 :ok true :state :leader}",
        "worker 2 :info {id: 2, state: :leader, term: 1}",
        "{id: 2, state: :leader, term: 1, event: 'healed by jepsen.core'}",
    ] {
        expect(&format!("{ONE}\n{second}\n"), 1, "two leaders");
    }
}

#[test]
fn a_value_that_is_not_understood_is_named() {
    let (role, number) = ("line 2 has no state", "line 2 has a term or an index");
    for (fields, status, words) in [
        ("state: 'chief', currentTerm: 1", 2, role),
        ("state: 'chief', term: 1, level: 'info'", 2, role),
        ("role: 'chief'", 2, role),
        ("isLeader: 'yes', currentTerm: 1", 2, role),
        ("isLeader: 1, currentTerm: 1", 1, "two leaders"),
        ("status: 'busy', currentTerm: 1", 0, role),
        ("state: 'leader', currentTerm: 'T1'", 2, number),
        ("state: 'leader', term: [1]", 2, number),
        ("state: 'follower', commitIndex: 'Some(1)'", 2, number),
        (
            "state: 'busy', role: 'follower', lastApplied: 'None', committed: true",
            0,
            "were checked\n",
        ),
    ] {
        expect(&format!("{ONE}\n{{id: 2, {fields}}}\n"), status, words);
    }
    let request = r#""type":"append","term":1,"leaderCommit":[1]"#;
    expect(&call("a", "b", request, None), 2, "as a number");
}
