//! Runs `tabraft check` on histories as people save them.

use std::fmt::Write as _;
use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Command, Output, Stdio};

const LINEARIZABLE: &str = "\
{:process 0, :type :invoke, :f :write, :value 1, :time 1}
{:process 1, :type :invoke, :f :read, :value nil, :time 2}
{:process 0, :type :ok, :f :write, :value 1, :time 3}
{:process 1, :type :ok, :f :read, :value 1, :time 4}
{:process :nemesis, :type :info, :f :start, :value \"cut off n1\", :time 5}
{:process 0, :type :invoke, :f :cas, :value [1 2], :time 6}
{:process 0, :type :info, :f :cas, :value :timed-out, :time 7}
{:process 1, :type :invoke, :f :read, :value nil, :time 8}
{:process 1, :type :ok, :f :read, :value 2, :time 9}
";
/// The last read misses the write that was read before.
const STALE: &str = "\
{:process 0, :type :invoke, :f :write, :value [\"x\" \"new\"], :time 1}
{:process 0, :type :ok, :f :write, :value [\"x\" \"new\"], :time 2}
{:process 0, :type :invoke, :f :read, :value [\"x\" nil], :time 3}
{:process 0, :type :ok, :f :read, :value [\"x\" nil], :time 4}
";

fn tabraft(arguments: &[&str], folder: &Path) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_tabraft"));
    command.args(arguments).current_dir(folder);
    command.output().expect("the program doesn't run")
}

/// Checks a file with this content. Returns the exit status, the output and the errors.
fn check(content: &[u8]) -> (Option<i32>, String, String) {
    let folder = tempfile::tempdir().expect("no folder");
    fs::write(folder.path().join("history.edn"), content).expect("no file");
    let output = tabraft(&["check", "history.edn"], folder.path());
    let [said, errors] =
        [output.stdout, output.stderr].map(|it| String::from_utf8(it).expect("no text"));
    (output.status.code(), said, errors)
}

fn utf16(text: &str, bytes: impl Fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(bytes).collect()
}

#[test]
fn every_usual_way_to_save_a_history_works() {
    let vector = format!("[{}]", LINEARIZABLE.replace('\n', "\n "));
    let tagged = LINEARIZABLE.replace("{:process", "#jepsen.history.Op{:index 0, :process");
    let ways: Vec<(&str, Vec<u8>)> = vec![
        ("lines", LINEARIZABLE.into()),
        (
            "a byte order mark",
            format!("\u{feff}{LINEARIZABLE}").into(),
        ),
        (
            "Windows line ends",
            LINEARIZABLE.replace('\n', "\r\n").into(),
        ),
        (
            "UTF-16",
            utf16(&format!("\u{feff}{LINEARIZABLE}"), u16::to_le_bytes),
        ),
        (
            "UTF-16, the other order",
            utf16(&format!("\u{feff}{LINEARIZABLE}"), u16::to_be_bytes),
        ),
        ("a vector", vector.clone().into()),
        (
            "a list",
            vector.replacen('[', "(", 1).replace("\n ]", "\n )").into(),
        ),
        ("tagged records", tagged.into()),
        (
            "a comment",
            format!("; from a test\n\n{LINEARIZABLE}").into(),
        ),
    ];
    for (way, content) in ways {
        let (status, said, errors) = check(&content);
        assert_eq!(errors, "", "{way}");
        assert_eq!(said, "history.edn: linearizable (4 operations)\n", "{way}");
        assert_eq!(status, Some(0), "{way}");
    }
}

#[test]
fn a_contradiction_is_shown_with_its_lines() {
    let (status, said, errors) = check(STALE.as_bytes());
    assert_eq!((status, &*errors), (Some(1), ""));
    assert!(
        said.starts_with("history.edn: not linearizable for key \"x\", because "),
        "{said}"
    );
    assert!(
        said.contains("\n  lines 3 and 4: process 0 read nil  <- impossible"),
        "{said}"
    );
}

#[test]
fn wrong_files_get_a_clear_error() {
    let append = LINEARIZABLE.replace(":f :read", ":f :append");
    let twice = LINEARIZABLE.replacen(":process 1", ":process 0", 1);
    let cut = &LINEARIZABLE[..LINEARIZABLE.len() - 20];
    let deep = "[".repeat(100_000) + ":invoke";
    let unmarked = utf16(LINEARIZABLE, u16::to_le_bytes);
    let wrong: Vec<(&[u8], &str)> = vec![
        (&unmarked, "it contains NUL bytes. It may be UTF-16"),
        (b"", "there are no operations in it"),
        (b"; a comment\r{:process 0}\r", "its lines end in CR alone"),
        (b"; nothing\n", "there are no operations in it"),
        (b"\x89PNG\r\n\x1a\n\xff\xff", "it isn't text in UTF-8"),
        (b"{\"a\": 1}", "it seems to be JSON"),
        (
            b"=== RUN   TestOne\n",
            "it seems to be the output of a test",
        ),
        (
            b"ok  \traft\t1.0s\n",
            "it seems to be the summary of `go test`",
        ),
        (
            br#"{"src":1,"dest":2,"body":{}}"#,
            "it seems to have messages",
        ),
        (b"{:type :invoke}", "line 1: the operation has no :process"),
        (b"Hello there\n", "it seems to be plain text"),
        (
            append.as_bytes(),
            "line 2: the operation is append: only histories of registers",
        ),
        (
            twice.as_bytes(),
            "line 2: process 0 begins an operation, but the one from line 1 hasn't ended",
        ),
        (cut.as_bytes(), "line 9: "),
        (deep.as_bytes(), "line 1: the data is nested too deeply"),
    ];
    for (content, expected) in wrong {
        let (status, said, errors) = check(content);
        assert!(
            errors.starts_with(&format!("tabraft: history.edn: {expected}")),
            "{errors}"
        );
        assert_eq!(errors.lines().count(), 1, "{errors}");
        assert_eq!((status, &*said), (Some(2), ""));
    }
}

/// Operations of several tabs, whose clocks differ by up to a millisecond.
#[test]
fn histories_of_several_tabs_can_be_merged() {
    let merged = "\
;; tabraft, cluster demo: times are within 1.0 ms of the wall clock
{:process 1, :type :invoke, :f :write, :value [\"x\" \"a\"], :time 9000000, :client \"a\"}
{:process 1, :type :ok, :f :write, :value [\"x\" \"a\"], :time 10000000, :client \"a\"}
{:process 2, :type :invoke, :f :read, :value [\"x\" nil], :time 10500000, :client \"b\"}
{:process 2, :type :ok, :f :read, :value [\"x\" nil], :time 11000000, :client \"b\"}
{:process 2, :type :invoke, :f :read, :value [\"x\" nil], :time 13000000, :client \"b\"}
{:process 2, :type :ok, :f :read, :value [\"x\" \"a\"], :time 14000000, :client \"b\"}
";
    assert_eq!(check(merged.as_bytes()).0, Some(0));
    // Three milliseconds later, the write must be there.
    let late = merged
        .replace("10500000", "13000000")
        .replace("11000000", "13000001");
    assert_eq!(check(late.as_bytes()).0, Some(1));
}

#[test]
fn keys_that_others_wrote_are_left_out() {
    let text = format!(
        ";; other tabs also wrote these keys: [\"x\"]\n{}",
        STALE.replace(", :time", ", :client \"a\", :time")
    );
    let (status, _, errors) = check(text.as_bytes());
    assert!(errors.contains("other tabs wrote all its keys"), "{errors}");
    assert_eq!(status, Some(2));
    let own = STALE
        .replace("\"x\"", "\"own\"")
        .replace("\"own\" nil], :time 4", "\"own\" \"new\"], :time 4");
    let (status, said, _) =
        check((text + &own.replace(", :time", ", :client \"a\", :time")).as_bytes());
    assert_eq!(
        said,
        "history.edn: linearizable (2 operations, without one key that other tabs wrote too)\n"
    );
    assert_eq!(status, Some(0));
}

#[test]
fn a_history_without_an_answer_does_not_pass() {
    let invoked = "{:process 0, :type :invoke, :f :write, :value 1}\n";
    for end in [":info", ":fail"] {
        let history = invoked.to_owned() + &invoked.replace(":invoke", end);
        let (status, said, errors) = check(history.as_bytes());
        assert_eq!((status, &said[..]), (Some(2), ""), "{end}");
        assert!(errors.contains("nothing to check"), "{errors}");
    }
}

#[test]
fn a_long_history_is_checked() {
    let mut text = String::new();
    for n in 0..100_000 {
        let (process, key) = (n % 8, n % 100);
        let _ = writeln!(
            text,
            "{{:process {process}, :type :invoke, :f :write, :value [{key} {n}]}}"
        );
        let _ = writeln!(
            text,
            "{{:process {process}, :type :ok, :f :write, :value [{key} {n}]}}"
        );
    }
    let (status, said, errors) = check(text.as_bytes());
    assert_eq!((status, &*errors), (Some(0), ""));
    assert_eq!(said, "history.edn: linearizable (100000 operations)\n");
}

#[test]
fn the_usual_options_work() {
    let folder = tempfile::tempdir().expect("no folder");
    let version = tabraft(&["--version"], folder.path());
    let expected = format!("tabraft {}\n", env!("CARGO_PKG_VERSION"));
    assert_eq!(String::from_utf8_lossy(&version.stdout), expected);
    let help = tabraft(&["--help"], folder.path());
    let help = String::from_utf8_lossy(&help.stdout).into_owned();
    for word in ["sim", "check", "--port", "--open"] {
        assert!(help.contains(word), "{word} is missing:\n{help}");
    }
    for wrong in [
        &["--prot", "1"][..],
        &["check"],
        &["check", "there-is-none.edn"],
    ] {
        let output = tabraft(wrong, folder.path());
        assert_eq!(output.status.code(), Some(2), "{wrong:?}");
        assert!(!output.stderr.is_empty(), "{wrong:?}");
    }
}

#[test]
fn a_seed_is_simulated() {
    let folder = tempfile::tempdir().expect("no folder");
    let output = tabraft(&["sim", "--seed", "17"], folder.path());
    assert!(output.status.success(), "{output:?}");
    assert!(folder.path().join("tabraft-sim/17.txt").is_file());
    let output = tabraft(&["sim", "--seeds", "3"], folder.path());
    assert!(output.status.success(), "{output:?}");
}

#[cfg_attr(windows, ignore = "Windows can't send Ctrl-C to a single program")]
#[test]
fn an_interrupted_simulation_prints_its_results() {
    let mut child = Command::new(env!("CARGO_BIN_EXE_tabraft"))
        .arg("sim")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program doesn't run");
    let mut output = BufReader::new(child.stdout.take().expect("no output"));
    let mut said = String::new();
    output.read_line(&mut said).expect("no first line");
    // A script's input doesn't end it.
    let ignores_input = said.contains("Press Ctrl-C to stop");
    let interrupt = ["-INT", &child.id().to_string()];
    let sent = Command::new("kill").args(interrupt).status();
    assert!(sent.expect("no kill").success());
    output.read_to_string(&mut said).expect("no text");
    assert!(ignores_input, "{said}");
    assert!(said.contains("How often each fault occurred"), "{said}");
    assert_eq!(child.wait().expect("it doesn't end").code(), Some(130));
}

#[test]
fn a_negative_number_is_named() {
    let folder = tempfile::tempdir().expect("no folder");
    for arguments in [["--port", "-1"], ["--port", "70000"]] {
        let output = tabraft(&arguments, folder.path());
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(errors.contains("is not in 0..=65535"), "{errors}");
        assert_eq!(output.status.code(), Some(2));
    }
}

/// A script may only look at the exit status.
#[test]
fn the_exit_status_needs_no_reader() {
    let folder = tempfile::tempdir().expect("no folder");
    let file = folder.path().join("stale.edn");
    fs::write(&file, STALE).expect("no file");
    let mut child = Command::new(env!("CARGO_BIN_EXE_tabraft"))
        .arg("check")
        .arg(file)
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program doesn't run");
    drop(child.stdout.take());
    let status = child.wait().expect("it doesn't end");
    assert_eq!(status.code(), Some(1));
}

/// `tabraft sim | head` ends quietly.
#[test]
fn a_closed_pipe_is_no_error() {
    let mut child = Command::new(env!("CARGO_BIN_EXE_tabraft"))
        .args(["sim", "--seeds", "3"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program doesn't run");
    drop(child.stdout.take());
    let output = child.wait_with_output().expect("it doesn't end");
    assert_eq!(String::from_utf8_lossy(&output.stderr), "");
    assert!(output.status.success(), "{output:?}");
}
