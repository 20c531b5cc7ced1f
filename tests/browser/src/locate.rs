//! Finds programs on disk.

use std::env::consts::EXE_SUFFIX;
use std::ffi::OsStr;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

/// No snap's script is longer than this.
const SCRIPT_MAX: u64 = 1 << 16;

/// The first of `names` that is in a folder of `path`, or a path of its own, and isn't a snap.
pub fn on_path(path: &OsStr, names: &[&str]) -> Option<PathBuf> {
    names.iter().find_map(|name| {
        std::env::split_paths(path)
            .map(|folder| folder.join(format!("{name}{EXE_SUFFIX}")))
            .find(|file| file.is_file() && !is_snap(file))
    })
}

/// Drivers can't start a snap: it is a link or a script, and can't read a profile in /tmp. web/setup.sh has the same rule.
fn is_snap(program: &Path) -> bool {
    if program
        .canonicalize()
        .is_ok_and(|target| target.ends_with("snap"))
    {
        return true;
    }
    let mut start = Vec::new();
    let read = File::open(program).and_then(|file| file.take(SCRIPT_MAX).read_to_end(&mut start));
    let text = String::from_utf8_lossy(&start);
    read.is_ok()
        && text.starts_with("#!")
        && (text.contains("exec /snap/") || text.contains("snap run "))
}

/// A program that Cargo built with the same profile as this test. How far below it the test is depends on Cargo's version.
pub fn built_with(test: &Path, name: &str) -> Option<PathBuf> {
    test.ancestors()
        .map(|folder| folder.join(format!("{name}{EXE_SUFFIX}")))
        .find(|file| file.is_file())
}
