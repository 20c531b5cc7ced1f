//! Checks that no file of browser cases is forgotten.

use std::fs;
use std::path::Path;

/// Within these files, the compiler finds a case that no list names.
#[test]
fn every_file_is_a_module() {
    check_modules(&crate::workspace().join("tests/browser/cases/main.rs"));
}

fn check_modules(parent: &Path) {
    let source = fs::read_to_string(parent).unwrap();
    for entry in parent.parent().unwrap().read_dir().unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            check_modules(&path.join("mod.rs"));
        } else if path == parent || path.extension().is_none_or(|ending| ending != "rs") {
            continue;
        }
        let wanted = format!("mod {};", path.file_stem().unwrap().display());
        assert!(
            source
                .lines()
                .any(|line| line.trim_start_matches("pub ") == wanted),
            "{parent:?} lacks `{wanted}`"
        );
    }
}
