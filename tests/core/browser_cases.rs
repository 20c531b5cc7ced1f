//! Checks that no file of browser cases is forgotten.

use std::fs;

/// The name and the text of each file of cases.
fn modules() -> Vec<(String, String)> {
    let files = fs::read_dir(crate::workspace().join("tests/browser/cases")).unwrap();
    let module = |file: fs::DirEntry| {
        assert!(
            file.path().is_file(),
            "these tests don't look into {file:?}"
        );
        let name = file.file_name().to_str()?.strip_suffix(".rs")?.to_owned();
        Some((name, fs::read_to_string(file.path()).unwrap()))
    };
    files.map(Result::unwrap).filter_map(module).collect()
}

/// Within these files, the compiler finds a case that no list names.
#[test]
fn every_file_is_a_module() {
    let modules = modules();
    let (_, main) = modules.iter().find(|(name, _)| name == "main").unwrap();
    for (name, _) in modules.iter().filter(|(name, _)| name != "main") {
        let wanted = format!("mod {name};");
        assert!(
            main.lines().any(|line| line == wanted),
            "tests/browser/cases/main.rs lacks `{wanted}`"
        );
    }
}
