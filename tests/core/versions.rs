//! What tabraft depends on has a fixed version, and all copies of that version agree.

use std::collections::BTreeSet;
use std::fs;

use crate::workspace;

fn read(file: &str) -> String {
    fs::read_to_string(workspace().join(file)).unwrap()
}

/// The words or versions that directly follow `start` in this text.
fn after(text: &str, start: &str) -> BTreeSet<String> {
    let is_part = |letter: &char| letter.is_alphanumeric() || ".@".contains(*letter);
    let rests = text.split(start).skip(1);
    rests
        .map(|rest| rest.chars().take_while(is_part).collect())
        .collect()
}

fn version(file: &str, start: &str) -> String {
    after(&read(file), start).pop_first().unwrap()
}

fn workflows() -> String {
    let files = fs::read_dir(workspace().join(".github/workflows")).unwrap();
    files
        .map(|file| fs::read_to_string(file.unwrap().path()).unwrap())
        .collect()
}

#[test]
fn every_command_installs_the_same_trunk() {
    let files = ["docs/systems.md", "docs/program.md", "web/program/build.rs"];
    let text = files.map(read).concat() + &workflows();
    let trunk = version("web/setup.sh", "\nTRUNK=");
    assert_eq!(
        after(&text, "trunk/releases/tag/v"),
        BTreeSet::from([trunk.clone()])
    );
    let trunk = format!("@{trunk}");
    assert_eq!(after(&text, "--locked trunk"), BTreeSet::from([trunk]));
}

#[test]
fn everything_asks_for_the_same_rust_and_node() {
    let rust = BTreeSet::from([version("Cargo.toml", "rust-version = \"")]);
    assert_eq!(after(&read("README.md"), "(https://rustup.rs) "), rust);
    assert_eq!(after(&read("docs/systems.md"), "You need Rust "), rust);
    let node = BTreeSet::from([version("web/setup.sh", "\nNODE=")]);
    let action = read(".github/actions/browsers/action.yml");
    assert_eq!(after(&action, "node-version: "), node);
    assert_eq!(after(&read("docs/systems.md"), "need Node.js "), node);
}

#[test]
fn the_hashes_are_for_the_named_versions() {
    let hashes = read("web/downloads.sha256");
    for version in [
        version("web/setup.sh", "\nTRUNK="),
        version("web/setup.sh", "\nCHROME="),
        version("web/modules/Trunk.toml", "wasm_opt = \"version_"),
        version("Cargo.lock", "name = \"wasm-bindgen\"\nversion = \""),
    ] {
        assert!(
            hashes.contains(&format!("{version}/")),
            "web/downloads.sha256 lacks {version}"
        );
    }
}

#[test]
fn the_workflows_name_one_version_of_everything() {
    let text = workflows() + &read(".github/actions/rust/action.yml");
    for moving in ["latest", "stable", "@v", "@main"] {
        assert!(!text.contains(moving), "a workflow uses {moving}");
    }
    for image in ["ubuntu-", "macos-", "windows-"] {
        let mut versions = after(&text, image);
        versions.retain(|word| word.starts_with(char::is_numeric));
        assert_eq!(versions.len(), 1, "{image}: {versions:?}");
    }
}

#[test]
fn the_styles_have_fallbacks_for_the_oldest_browsers() {
    for file in fs::read_dir(workspace().join("www/style")).unwrap() {
        let file = file.unwrap().path();
        let sheet = fs::read_to_string(&file).unwrap();
        let count = |text: &str| sheet.matches(text).count();
        for property in ["user-select", "print-color-adjust", "text-size-adjust"] {
            let prefixed = count(&format!("-webkit-{property}:"));
            assert_eq!(count(&format!(" {property}:")), prefixed, "{file:?}");
        }
        assert_eq!(count("text-decoration: underline "), 0, "{file:?}");
        let has_fallback = sheet.contains("@supports not (color: color-mix");
        assert_eq!(sheet.contains("color-mix"), has_fallback, "{file:?}");
    }
}
