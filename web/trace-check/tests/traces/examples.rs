//! Runs of all kinds, as their programs write them: right ones are called right, and for each broken promise, the finding
//! names it.

use proptest::prelude::*;
use tabraft::sim::campaign::Scenario;
use trace_check::{Finding, Node, Place, Promise, Recording, lines};

/// What is wrong with a trace, the most important first, and its nodes after the last line.
struct Judged {
    findings: Vec<Finding>,
    nodes: Vec<Node>,
}

fn read(texts: &[&str]) -> Judged {
    let names = (1..).zip(texts).map(|(n, _)| format!("{n}.log")).collect();
    let recording = Recording::of(names, texts);
    let verdict = recording.judge();
    let mut replay = recording.replay(&verdict);
    replay.by_ref().for_each(drop);
    Judged {
        findings: Vec::from_iter(verdict.violations.into_iter().map(|it| it.finding)),
        nodes: replay.nodes().to_vec(),
    }
}

/// The most important finding.
fn first(text: &str) -> Option<(Promise, String)> {
    let finding = read(&[text]).findings.into_iter().next()?;
    Some((finding.promise, finding.what))
}

/// The simulator's checks see far more, so what they accept must be right here, too.
#[test]
fn right_runs_have_no_findings() {
    for seed in 0..60 {
        let (outcome, written) = Scenario::of(seed).diary();
        assert_eq!(outcome.violation, None);
        let text = written.join("\n");
        assert!(Recording::beginning_of(&text).is_run());
        assert_eq!(first(&text), None, "seed {seed}");
    }
}

#[test]
fn each_broken_promise_is_found() {
    let three = |lines: &str| {
        format!("{{'id':1,'term':1}}\n{{'id':2,'term':1}}\n{{'id':3,'term':1}}\n{lines}")
            .replace('\'', "\"")
    };
    for (lines, promise, what) in [
        (
            "{'id':1,'state':'leader'}\n{'id':2,'state':'leader'}",
            Promise::ElectionSafety,
            "two leaders in term 1: node 1 from line 4, node 2 from line 5",
        ),
        (
            "{'id':1,'state':'leader','log':[1,1]}\n{'id':1,'log':[1]}",
            Promise::LeaderAppendOnly,
            "node 1 leads term 1, but its log changed at index 2 (line 5)",
        ),
        (
            "{'id':1,'log':[{'term':1,'command':'x'}]}\n{'id':2,'log':[{'term':1,'command':'y'}]}",
            Promise::LogMatching,
            "node 1 and node 2 have different entries at index 1 of term 1 (line 4 and line 5)",
        ),
        (
            "{'id':1,'term':3,'log':[1,3]}\n{'id':2,'term':3,'log':[2,3]}",
            Promise::LogMatching,
            "node 1 and node 2 have the same entry at index 2 (term 3), but different ones at index 1 (line 4 and line 5)",
        ),
        (
            "{'id':1,'log':[{'term':1,'command':'x'}],'commitIndex':1}\n{'id':2,'term':2,'state':'leader','log':[]}",
            Promise::LeaderCompleteness,
            "node 2 leads in term 2 (line 5) without `\"x\"` at index 1, which node 1 had committed (line 4)",
        ),
        (
            "{'id':1,'term':2,'log':[1],'commitIndex':1}\n{'id':2,'term':2,'log':[2],'commitIndex':1}",
            Promise::StateMachineSafety,
            "node 1 and node 2 have committed different entries at index 1 (line 4 and line 5)",
        ),
        (
            "{'id':1,'log':[[1,'x'],[1,'y']],'commitIndex':2}\n{'id':1,'log':[[1,'x']]}",
            Promise::CommittedStays,
            "node 1 had committed index 2 (line 4), but has lost it again (line 5)",
        ),
        (
            "{'id':1,'lastApplied':1,'stateDigest':'a'}\n{'id':3,'lastApplied':2,'stateDigest':'b'}\n{'id':2,'lastApplied':1,'state_hash':'b'}",
            Promise::EqualStates,
            "after index 1, node 2 has another state (line 6) than node 1 had (line 4)",
        ),
        (
            "{'id':1,'votedFor':2}\n{'id':1,'votedFor':3}",
            Promise::OneVote,
            "node 1 voted for both 2 and 3 in term 1 (line 4 and line 5)",
        ),
        (
            "{'id':1,'term':5}\n{'id':1,'term':2}",
            Promise::TermsGrow,
            "node 1 is in term 2 (line 5), but was in term 5 before (line 4)",
        ),
        (
            "{'id':1,'commitIndex':1,'lastApplied':2}",
            Promise::AppliedIsCommitted,
            "node 1 has applied index 2, but committed only up to 1 (line 4)",
        ),
        (
            "{'id':1,'state':'leader','log':[1]}\n{'id':1,'commitIndex':1}\n{'id':2,'log':[]}\n{'id':3,'log':[]}",
            Promise::MajorityStores,
            "node 1 has committed index 1 (line 5), but only 1 of 3 nodes had stored it",
        ),
        (
            "{'id':1,'term':2,'state':'leader','log':[1]}\n{'id':1,'commitIndex':1}",
            Promise::OwnTermCounts,
            "node 1 leads term 2, but committed up to index 1, which is of term 1 (line 5)",
        ),
    ] {
        assert_eq!(first(&three(lines)), Some((promise, what.to_owned())));
    }
}

/// The same run, as different programs write it: node b replaces node a as leader and lacks what a had committed.
#[test]
fn programs_may_write_as_they_like() {
    for text in [
        // With the names of the paper.
        r#"{"id":"a","state":"leader","currentTerm":1,"log":[{"term":1,"command":"x"}],"commitIndex":1}
           {"id":"b","state":"leader","currentTerm":2,"log":[],"commitIndex":0}"#,
        // In Go, with indices from 0.
        r#"{"Id":"a","State":"Follower","CurrentTerm":0,"Log":null,"CommitIndex":-1}
           {"Id":"a","State":"Leader","CurrentTerm":1,"Log":[{"Command":"x","Term":1}],"CommitIndex":0}
           {"Id":"b","State":"Leader","CurrentTerm":2,"Log":null,"CommitIndex":-1}"#,
        // With an entry that only makes indices begin at 1, and roles as numbers.
        r#"{"me":"a","state":0,"term":0,"log":[{"Term":0,"Command":null}],"commit_index":0}
           {"me":"a","state":2,"term":1,"log":[{"Term":0,"Command":null},{"Term":1,"Command":"x"}],"commit_index":1}
           {"me":"b","state":2,"term":2,"log":[{"Term":0,"Command":null}],"commit_index":0}"#,
        // Pairs, in either order.
        r#"{"id":"a","role":"LEADER","term":1,"log":[["x",1]],"commit":1} {"id":"b","role":"LEADER","term":2,"log":[]}"#,
        r#"{"id":"a","role":"L","term":1,"log":[[1,"x"]],"commit":1} {"id":"b","role":"L","term":2,"log":[]}"#,
        // Among a logger's text, and in its own objects.
        r#"2026/01/31 12:00:00 raft.go:7: {5 1} {"id":"a","state":"Leader","term":1,"log":[1],"commit":1} done
           --- PASS: TestSomething
           {"Action":"output","Output":"  {\"id\":\"b\",\"state\":\"Leader\",\"term\":2,\"log\":[]}\n"}"#,
        r#"{"level":"info","msg":"leads","raft":{"id":"a","state":"Leader","term":1,"log":[1],"commit":1}}
           {"level":"info","msg":"leads","raft":{"id":"b","state":"Leader","term":2,"log":[]}}"#,
    ] {
        let found = first(text).map(|(promise, _)| promise);
        assert_eq!(found, Some(Promise::LeaderCompleteness), "{text}");
    }
}

/// CCF's and etcd's Raft write no entries, but who leads, and how long the logs are.
#[test]
fn traces_of_known_libraries_are_read() {
    let ccf = r#"{"tag":"raft_trace","h_ts":"1","msg":{"function":"become_leader","state":{"node_id":"ID","leadership_state":"Leader","current_view":2,"last_idx":3,"commit_idx":2},"packet":{"term":9}}}"#;
    let etcd = r#"{"ts":1.5,"msg":"trace","event":{"name":"BecomeLeader","nid":"ID","state":{"term":2,"vote":"0","commit":2},"role":"StateLeader","log":3,"msg":{"term":9}}}"#;
    for line in [ccf, etcd] {
        let trace = read(&[&format!(
            "{}\n{}",
            line.replace("ID", "0"),
            line.replace("ID", "1")
        )]);
        let node = &trace.nodes[1];
        let known = (node.name.as_str(), node.term, node.last, node.commit);
        assert_eq!(known, ("1", Some(2), Some(3), Some(2)), "{line}");
        assert_eq!(trace.findings[0].promise, Promise::ElectionSafety);
    }
}

#[test]
fn logs_may_begin_after_a_snapshot_or_contain_only_what_changed() {
    for lines in [
        // The list gets shorter.
        "{'id':1,'term':2,'log':[1,1,2],'commit':3}\n{'id':1,'log':[2]}\n{'id':1,'log':[2,2],'commit':4}",
        "{'id':1,'term':2,'log':[1,1,2],'commit':3}\n{'id':1,'lastIncludedIndex':2,'log':[2]}\n{'id':1,'log':[2,2],'commit':4}",
        // Only new entries, with their indices.
        "{'id':1,'term':2,'log':[{'index':1,'term':1},{'index':2,'term':1}]}\n\
         {'id':1,'log':[{'index':3,'term':2},{'index':4,'term':2}],'commit':4}",
    ] {
        let trace = read(&[&lines.replace('\'', "\"")]);
        assert_eq!(trace.findings, [], "{lines}");
        let log = trace.nodes[0].log.as_ref().expect("it has a log");
        let terms = (3..=4).map(|index| log.at(index).map(|it| it.term));
        assert_eq!(
            (log.last(), terms.collect::<Vec<_>>()),
            (4, vec![Some(2); 2]),
            "{lines}"
        );
    }
}

#[test]
fn files_of_single_nodes_are_merged_by_time() {
    let one = "{\"time\":1,\"term\":1}\n{\"time\":4,\"state\":\"leader\"}";
    let two = "{\"time\":2,\"term\":1}\n{\"time\":3,\"state\":\"leader\"}\nthe end";
    let order: Vec<Place> = lines(&[one, two]).map(|(place, _)| place).collect();
    let at = |line, file| Place { line, file };
    assert_eq!(order, [at(1, 0), at(1, 1), at(2, 1), at(3, 1), at(2, 0)]);
    let trace = read(&[one, two]);
    let what = "two leaders in term 1: node 2.log from 2.log line 2, node 1.log from 1.log line 2";
    assert_eq!(trace.findings[0].what, what);
}

/// What is inside of a cut object, or in a logger's own, isn't about another node.
#[test]
fn other_objects_are_no_nodes() {
    for lines in [
        r#"{"id":1,"term":1,"log":[{"term":1}]}
           {"id":1,"term":1,"log":[{"term":1},{"term":1"#,
        r#"{"id":1,"term":1}
           {"level":"info","term":7}"#,
        r#"{"log":"{\"id\":1,\"term\":1}\n","stream":"stdout"}"#,
    ] {
        let names: Vec<String> = read(&[lines]).nodes.into_iter().map(|it| it.name).collect();
        assert_eq!(names, ["1"], "{lines}");
    }
    let deep = format!(
        "{{\"id\":1,\"term\":1,\"conf\":{}{}}}",
        "[".repeat(100_000),
        "]".repeat(100_000)
    );
    assert_eq!(read(&[&deep]).nodes.len(), 1);
    let least = format!("{{\"id\":1,\"term\":1,\"firstIndex\":{}}}", i64::MIN);
    assert_eq!(read(&[&least]).nodes.len(), 1);
}

/// `go test` writes the runs of all tests into one file.
#[test]
fn each_run_of_a_file_is_checked_on_its_own() {
    let run = "{\"id\":1,\"term\":0,\"log\":[]}\n{\"id\":2,\"term\":0,\"log\":[]}\n{\"id\":ID,\"term\":1,\"state\":\"leader\"}\n";
    let runs = |between: &str| {
        format!(
            "{}{between}{}",
            run.replace("ID", "1"),
            run.replace("ID", "2")
        )
    };
    assert_eq!(first(&runs("=== RUN   TestSecond\n")), None);
    assert_eq!(first(&runs("")), None);
    // One node that has forgotten everything is no new run.
    let forgot = format!(
        "{}{{\"id\":1,\"term\":0}}\n{{\"id\":1,\"term\":1,\"state\":\"leader\"}}",
        run.replace("ID", "2")
    );
    assert_eq!(first(&forgot).map(|it| it.0), Some(Promise::ElectionSafety));
}

/// What real programs print in the middle of a step, or keep in a field without acting on it.
#[test]
fn habits_of_real_programs_are_no_findings() {
    let both = "{'id':1,'state':'leader','term':1,'log':[[1,'x'],[1,'y'],[1,'z']],'lastIncludedIndex':0,'commit':3}\n\
                {'id':2,'state':'follower','term':1,'log':[[1,'x']],'lastIncludedIndex':0,'commit':1}";
    for lines in [
        // It drops its log and commits, and only then notes the snapshot's index.
        "{'id':2,'state':'follower','term':1,'log':null,'lastIncludedIndex':0,'commit':3}\n\
         {'id':2,'state':'follower','term':1,'log':null,'lastIncludedIndex':3,'commit':3}",
        // The same in a new term.
        "{'id':1,'state':'follower','term':2,'log':[[2,'w']],'lastIncludedIndex':0,'commit':4}\n\
         {'id':1,'state':'follower','term':2,'log':[[2,'w']],'lastIncludedIndex':4,'commit':4}",
        // It notes the snapshot's index, and only then trims its log.
        "{'id':2,'state':'follower','term':1,'log':[[1,'x'],[1,'y']],'lastIncludedIndex':0,'commit':1}\n\
         {'id':2,'state':'follower','term':1,'log':[[1,'x'],[1,'y']],'lastIncludedIndex':3,'commit':3}\n\
         {'id':2,'state':'follower','term':1,'log':[],'lastIncludedIndex':3,'commit':3}\n\
         {'id':1,'state':'leader','term':1,'log':[[1,'w']],'lastIncludedIndex':3,'commit':3}",
        // A leader takes the entries of its successor, and only then its term.
        "{'id':1,'term':1,'log':[[1,'x'],[1,'y'],[1,'z'],[1,'v']]}\n{'id':1,'term':1,'log':[[1,'x'],[1,'y'],[1,'z'],[2,'w']]}\n\
         {'id':1,'state':'follower','term':2}",
        // Rust prints the fields of its roles.
        "{'id':2,'state':'Follower { leader: Some(1) }','term':1}",
        // A logger's line has the term of a request.
        "{'id':2,'term':2}\n{'level':'info','msg':'rejects','id':2,'term':1}\n{'id':2,'currentTerm':2,'term':1}",
        // Java prints the address of an array.
        "{'id':1,'lastIncludedIndex':3,'log':[[1,'[B@1b6d3586']]}\n{'id':2,'lastIncludedIndex':3,'log':[[1,'[B@4554617c']]}",
        // It sets votedFor before it compares the logs, and then refuses.
        "{'id':2,'state':'candidate','term':2,'votedFor':2}\n{'id':1,'state':'follower','term':2,'votedFor':2}",
    ] {
        assert_eq!(
            first(&format!("{both}\n{lines}").replace('\'', "\"")),
            None,
            "{lines}"
        );
    }
}

/// Node 1 commits an entry of term 1 together with one of its own, which node 2 has, too.
#[test]
fn commit_indices_may_be_written_in_any_way() {
    for (none, commits, entries) in [
        ("null", "2", "[1,2,2]"),
        ("0", "1},{'id':1,'commit':2", "[1,2,2]"),
        ("-1", "1", "[1,2,2]"),
        (
            "0",
            "2",
            "[{'index':0,'term':1},{'index':1,'term':2},{'index':2,'term':2}]",
        ),
    ] {
        let stored = entries
            .replace(",2]", "]")
            .replace(",{'index':2,'term':2}", "");
        let text = format!(
            "{{'id':1,'state':'leader','term':2,'commit':{none},'log':{entries}}}\n{{'id':2,'term':2,'log':{stored}}}\n\
             {{'id':3,'term':2,'log':[]}}\n{{'id':1,'commit':{commits}}}\n{{'id':2,'log':{stored}}}\n{{'id':3,'log':[]}}"
        );
        assert_eq!(first(&text.replace('\'', "\"")), None, "{text}");
    }
}

#[test]
fn other_texts_are_no_traces() {
    for text in [
        "",
        "{:process 0, :type :invoke, :f :read, :value nil}",
        r#"{"process":0,"type":"invoke","f":"read","value":null}"#,
        r#"{"id":1,"name":"x"}"#,
    ] {
        assert!(!Recording::beginning_of(text).is_run(), "{text}");
    }
}

proptest! {
    #[test]
    fn no_text_makes_the_reader_panic(
        text in "(\\{|\\}|\\[|\\]|,|:|\n|\"id\":[0-2],|\"term\":[0-3],|\"log\":\\[[0-2],[0-2]\\],|\"commit\":-?[0-3],|\"state\":\"leader\",|\"lastIncludedIndex\":[0-9]{1,20},|\"x\":0\\}|\\{\"id\":1,)*",
    ) {
        read(&[&text, &text]);
    }
}

/// The simulator's own checks see that a node doesn't store what it promises. The trace shows what comes of it.
#[test]
fn planted_bugs_show_in_their_traces() {
    // These seeds were chosen for this edition.
    tabraft::edition::set(2);
    use tabraft::planted::{Bug, plant};
    for (bug, seed, promise) in [
        (Bug::AnswersBeforeDurable, 2, Promise::LeaderCompleteness),
        (
            Bug::AcknowledgesBeforeComplete,
            174,
            Promise::LeaderCompleteness,
        ),
        (Bug::VoteNotPersisted, 371, Promise::ElectionSafety),
        (Bug::AppliesTwice, 0, Promise::EqualStates),
        (Bug::SnapshotWithoutSessions, 0, Promise::EqualStates),
        (Bug::SnapshotWithoutMembership, 3, Promise::EqualStates),
    ] {
        plant(Some(bug));
        let (outcome, written) = Scenario::of(seed).diary();
        plant(None);
        assert!(outcome.violation.is_some(), "{bug:?}");
        let found = first(&written.join("\n")).map(|it| it.0);
        assert_eq!(found, Some(promise), "{bug:?}");
    }
}
