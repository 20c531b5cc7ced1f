//! Runs `tabraft check` on histories from elsewhere, and looks at its explanations.

use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::Command;

use flate2::Compression;
use flate2::write::GzEncoder;

/// Another client reads what a failed write wrote.
const FAILED_WRITE: &str = "\
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 0, :type :invoke, :f :write, :value 2}
{:process 0, :type :fail, :f :write, :value 2}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 2}
";
const FROM_ZERO: &str = "\
{:process 0, :type :invoke, :f :cas, :value [0 1]}
{:process 0, :type :ok, :f :cas, :value [0 1]}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 1}
";

/// Returns the exit status and everything that was printed.
fn check(arguments: &[&str], folder: &Path) -> (Option<i32>, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_tabraft"));
    let output = command.arg("check").args(arguments).current_dir(folder);
    let output = output.output().expect("the program doesn't run");
    let said = [output.stdout, output.stderr].concat();
    (
        output.status.code(),
        String::from_utf8(said).expect("no text"),
    )
}

fn check_text(text: &str, arguments: &[&str]) -> (Option<i32>, String) {
    let folder = tempfile::tempdir().expect("no folder");
    fs::write(folder.path().join("history.edn"), text).expect("no file");
    check(&[&["history.edn"], arguments].concat(), folder.path())
}

#[test]
fn jepsens_folders_and_compressed_files_are_read() {
    let folder = tempfile::tempdir().expect("no folder");
    let test = folder.path().join("store/my-test/20261224T120000");
    fs::create_dir_all(&test).expect("no folder");
    let (status, said) = check(&["store/my-test"], folder.path());
    assert_eq!(status, Some(2));
    assert!(said.contains("this folder has no history.edn"), "{said}");

    let mut packed = GzEncoder::new(Vec::new(), Compression::default());
    packed.write_all(FAILED_WRITE.as_bytes()).expect("no bytes");
    let packed = packed.finish().expect("no bytes");
    fs::write(test.join("history.edn.gz"), packed).expect("no file");
    fs::rename(&test, folder.path().join("store/my-test/latest")).expect("no folder");
    for path in ["store/my-test", "store/my-test/latest/history.edn.gz"] {
        let (status, said) = check(&[path], folder.path());
        assert_eq!(status, Some(1), "{said}");
    }
}

#[test]
fn the_most_common_mistakes_are_named() {
    let (status, said) = check_text(FAILED_WRITE, &[]);
    assert_eq!(status, Some(1));
    let expected = "history.edn: not linearizable, because process 1 read 2, but the write of that value failed (lines 3 \
                    and 4).";
    assert!(said.starts_with(expected), "{said}");

    let stale = FAILED_WRITE
        .replace(":fail", ":ok")
        .replace(":read, :value 2", ":read, :value 1");
    let (_, said) = check_text(&stale, &[]);
    let expected = "history.edn: not linearizable, because process 1 read 1, but before that process 0 wrote 2, and \
                    nothing can have changed the value to 1 since\n";
    assert!(said.starts_with(expected), "{said}");

    let unwritten = FAILED_WRITE.replace(":read, :value 2", ":read, :value 3");
    let (_, said) = check_text(&unwritten, &[]);
    assert!(
        said.contains("process 1 read 3, but nobody wrote that\n"),
        "{said}"
    );
}

#[test]
fn registers_may_begin_with_any_value() {
    let (status, said) = check_text(FROM_ZERO, &[]);
    assert_eq!(status, Some(1));
    assert!(
        said.contains("It is linearizable if registers begin with 0."),
        "{said}"
    );
    let (status, said) = check_text(FROM_ZERO, &["--initial", "0"]);
    assert_eq!(said, "history.edn: linearizable (2 operations)\n");
    assert_eq!(status, Some(0));
    assert_eq!(check_text(FROM_ZERO, &["--initial", "1"]).0, Some(1));
    assert_eq!(check_text(FROM_ZERO, &["--initial", "nil"]).0, Some(1));

    // No first value explains this one.
    let (_, said) = check_text(
        &FROM_ZERO.replace(":read, :value 1", ":read, :value 0"),
        &[],
    );
    assert!(!said.contains("--initial"), "{said}");
    // Strings may lack their quotes, with which shells do as they like.
    let words = FROM_ZERO.replace("[0 1]", "[\"new <b>\" 1]");
    assert_eq!(check_text(&words, &["--initial", "new <b>"]).0, Some(0));
    assert!(
        check_text(&words, &[])
            .1
            .contains("add --initial '\"new <b>\"'.")
    );
    let (_, said) = check_text(&words.replace("<b>", "'; x"), &[]);
    assert!(said.contains("give that value to --initial."), "{said}");
}

#[test]
fn a_contradiction_is_drawn() {
    let folder = tempfile::tempdir().expect("no folder");
    let text = FAILED_WRITE.replace(":read, :value 2", ":read, :value \"<2>\"");
    fs::write(folder.path().join("history.edn"), text).expect("no file");
    let (status, said) = check(&["history.edn", "--svg", "why.svg"], folder.path());
    assert_eq!(status, Some(1), "{said}");
    let svg = fs::read_to_string(folder.path().join("why.svg")).expect("no picture");
    let red = svg.lines().find(|it| it.contains("class=\"impossible\""));
    assert!(
        red.is_some_and(|it| it.contains("read \"&lt;2&gt;\"")),
        "{svg}"
    );
    assert!(svg.contains(">process 1<"), "{svg}");
}

/// A write and a stale read of each key, in JSON.
fn stale(keys: &[&str], process: &str, more: &str) -> Vec<String> {
    let events = [
        ("invoke", "write", "1"),
        ("ok", "write", "1"),
        ("invoke", "read", "null"),
        ("ok", "read", "null"),
    ];
    let line = |key, (kind, f, value)| {
        format!(
            r#"{{"process": {process}, "type": "{kind}", "f": "{f}", "key": "{key}", "value": {value}{more}}}"#
        )
    };
    keys.iter()
        .flat_map(|key| events.map(|it| line(key, it)))
        .collect()
}

#[test]
fn a_history_that_mentions_raft_is_still_a_history() {
    for more in [
        r#", "term": 2"#,
        r#", "role": "leader", "node": 1"#,
        r#", "status": 0"#,
    ] {
        let lines = stale(&["k"], "0", more);
        for text in [lines.join("\n"), format!("[{}]", lines.join(","))] {
            let (status, said) = check_text(&text, &[]);
            assert!(
                status == Some(1) && said.contains("not linearizable"),
                "{said}"
            );
        }
    }
}

#[test]
fn all_wrong_keys_are_named() {
    let mut lines = stale(&["a", "b", "c", "d"], "0", "");
    lines[11] = lines[11].replace("null", "1");
    let (_, said) = check_text(&lines.join("\n"), &[]);
    assert!(
        said.contains("for key \"a\"") && said.ends_with("linearizable: \"b\", \"d\"\n"),
        "{said}"
    );
}

#[test]
fn a_cas_may_begin_with_its_key() {
    let text = r#"0 :invoke :write ["k" "old"]
        0 :ok :write ["k" "old"]
        0 :invoke :cas ["k" "old" "new"]
        0 :ok :cas ["k" "old" "new"]
        0 :invoke :read ["k" nil]
        0 :ok :read ["k" "READ"]"#;
    assert_eq!(check_text(&text.replace("READ", "new"), &[]).0, Some(0));
    assert_eq!(check_text(&text.replace("READ", "old"), &[]).0, Some(1));
}

#[test]
fn jepsens_logs_are_read() {
    for prefix in [
        "INFO  jepsen.util - ",
        "INFO [2026-01-02 03:04:05,678] jepsen worker 0 - jepsen.util ",
        "2026-01-02 03:04:05,678{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ",
    ] {
        let events = [
            "0\t:invoke\t:write\t1",
            ":nemesis\t:info\t:start\t\"cut",
            "0\t:ok\t:write\t1",
            "1 :invoke :read nil",
            "1 :ok :read READ",
        ];
        let events = events.map(|it| format!("{prefix}{it}\n")).concat();
        let log = format!(
            "INFO jepsen.core - Running test:\n {{:name \"x\"}}\n{events}INFO jepsen.core - {{:type :ok}}\n"
        );
        let check = |read| check_text(&log.replace("READ", read), &[]);
        assert_eq!(check("1").1, "history.edn: linearizable (2 operations)\n");
        assert!(
            check("nil")
                .1
                .contains("lines 6 and 7: process 1 read nil  <- impossible")
        );
        assert!(check("[1").1.contains("line 7: the text ends"));
        let (status, said) = check_text(&log.replace("READ", "1").repeat(2), &[]);
        assert!(
            status == Some(2) && said.contains("line 9: another test"),
            "{said}"
        );
    }
}

#[test]
fn a_huge_operation_is_refused() {
    let text = format!(
        "{{:process 0, :type :invoke, :f :write, :value [{}]}}",
        "[1] ".repeat(600_000)
    );
    let (status, said) = check_text(&text, &[]);
    assert!(
        status == Some(2) && said.contains("at most 1000000 items"),
        "{said}"
    );
}

#[test]
fn text_from_a_file_stays_text() {
    let long = "long ".repeat(10_000);
    let name = format!("\"\\u001b[2J\\u202e{long}\"");
    let leader = |id: &str| format!("{{\"id\": {id}, \"state\": \"leader\", \"term\": 1}}\n");
    for (text, wanted) in [
        (stale(&[&long], &name, "").join("\n"), 1),
        (stale(&["k"], &name, "")[1..].join("\n"), 2),
        (leader(&name) + &leader("2"), 1),
    ] {
        let (status, said) = check_text(&text, &[]);
        assert_eq!(status, Some(wanted), "{said}");
        assert!(
            said.contains("\\u001b[2J\\u202e") && !said.contains(['\x1b', '\u{202e}']),
            "{said}"
        );
        assert!(said.len() < 5_000, "{said}");
    }
}
