//! Replays the fuzzers' corpus in `tests/fuzz/corpus/<target>/`. Its files were either made from
//! real values, by [`seeds`], or found by a fuzzer. After a change of a format, write the former
//! again with `TABRAFT_WRITE_CORPUS=1 cargo test fuzz_corpus`.

mod seeds;

use std::path::PathBuf;

use tabraft_fuzz as fuzz;

fn corpus(target: &str) -> PathBuf {
    crate::workspace().join("tests/fuzz/corpus").join(target)
}

fn files(target: &str) -> Vec<(PathBuf, Vec<u8>)> {
    let mut files: Vec<_> = std::fs::read_dir(corpus(target))
        .expect("no corpus")
        .map(|entry| {
            let path = entry.expect("can't read the folder").path();
            let bytes = std::fs::read(&path).expect("can't read the file");
            (path, bytes)
        })
        .collect();
    files.sort();
    files
}

#[test]
fn the_corpus_causes_no_panic() {
    for (target, run) in fuzz::TARGETS {
        let files = files(target);
        assert!(files.len() >= 3, "{target} has {} files", files.len());
        for (path, bytes) in files {
            println!("{}", path.display());
            run(&bytes);
        }
    }
}

/// Otherwise, after a change of a format, the fuzzers would start from inputs that no longer
/// decode.
#[test]
fn the_seeds_match_the_current_formats() {
    let write = std::env::var_os("TABRAFT_WRITE_CORPUS").is_some();
    for (target, name, bytes) in seeds::all() {
        let path = corpus(target).join(name);
        if write {
            std::fs::create_dir_all(corpus(target)).expect("can't create the folder");
            std::fs::write(&path, &bytes).expect("can't write the file");
        }
        let stored = std::fs::read(&path).unwrap_or_default();
        assert!(stored == bytes, "{} is out of date", path.display());
    }
}

/// The seeds pass every check, so a fuzzer's small changes to them reach the code behind the
/// checks.
#[test]
fn the_seeds_decode() {
    for (target, name, bytes) in seeds::all() {
        assert!(seeds::is_read(target, &bytes), "{target}/{name}");
    }
}
