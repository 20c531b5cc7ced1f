//! Plays transcripts like those of etcd-io/raft: files of commands, each followed by its output.
//! They are meant to be read. `REWRITE=1 cargo test transcripts` writes the outputs again.
//!
//! ```text
//! command arguments
//! ----
//! output, until an empty line
//! ```
//!
//! Nothing happens by itself. Time passes with `tick`. Envelopes and disk writes wait for
//! `stabilize`, which runs until nothing is left to do, or for `deliver`, which handles only what
//! is in progress now.

mod theater;

use std::fmt::Write as _;
use std::path::PathBuf;

use theater::Theater;

#[test]
fn transcripts() {
    let folder = crate::workspace().join("tests/transcripts");
    let mut files: Vec<PathBuf> = std::fs::read_dir(&folder)
        .expect("can't read the folder")
        .filter_map(|file| Some(file.ok()?.path()))
        .filter(|path| path.extension().is_some_and(|extension| extension == "txt"))
        .collect();
    files.sort();
    assert!(!files.is_empty());
    let mut differing = Vec::new();
    for file in files {
        let golden = std::fs::read_to_string(&file).expect("can't read the file");
        let played = play(&golden);
        if played == golden {
            continue;
        }
        if std::env::var_os("REWRITE").is_some() {
            std::fs::write(&file, played).expect("can't write the file");
            continue;
        }
        let lines = golden.lines().zip(played.lines()).enumerate();
        let first = lines.into_iter().find(|(_, (a, b))| a != b);
        differing.push(format!("{}: {first:?}", file.display()));
    }
    assert!(differing.is_empty(), "{differing:#?}");
}

/// Plays the commands of a transcript. Returns the transcript with the actual outputs.
fn play(golden: &str) -> String {
    let mut theater = Theater::default();
    let mut played = String::new();
    let mut lines = golden.lines().peekable();
    while let Some(line) = lines.next() {
        let _ = writeln!(played, "{line}");
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        lines.next_if_eq(&"----");
        while lines.next_if(|line| !line.is_empty()).is_some() {}
        let _ = writeln!(played, "----");
        for told in theater.command(line) {
            let _ = writeln!(played, "{told}");
        }
    }
    played
}
