//! A text must not send the visitor to a control that doesn't exist.

use std::fs;
use std::path::Path;

/// The contents of all files with this extension below the folder, except for tests.
fn sources(folder: &Path, extension: &str) -> Vec<String> {
    let mut texts = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.file_stem().is_some_and(|name| name == "tests") {
            continue;
        } else if path.is_dir() {
            texts.extend(sources(&path, extension));
        } else if path.extension().is_some_and(|found| found == extension) {
            let text = fs::read_to_string(path).unwrap();
            texts.push(
                text.split("#[cfg(test)]\nmod tests {")
                    .next()
                    .unwrap()
                    .to_owned(),
            );
        }
    }
    texts
}

/// The text after each "press" that is followed by a capital letter or a quoted one, up to the end of its clause.
fn pressed(text: &str) -> Vec<&str> {
    let code = text
        .lines()
        .filter(|line| !line.trim_start().starts_with(['/', '*']));
    code.flat_map(|line| line.split("ress ").zip(line.split("ress ").skip(1)))
        .filter(|(before, _)| before.ends_with(['P', 'p']))
        .filter_map(|(_, rest)| {
            rest.trim_start_matches('“')
                .split(['”', '.', ',', '"', '`'])
                .next()
        })
        .filter(|clause| clause.starts_with(char::is_uppercase))
        .collect()
}

fn rust() -> Vec<String> {
    let crates = ["ui", "view-model", "model", "tab", "simulation"];
    let folders = crates.map(|name| crate::workspace().join("web").join(name).join("src"));
    folders
        .iter()
        .flat_map(|folder| sources(folder, "rs"))
        .collect()
}

#[test]
fn rust_texts_take_labels_from_the_macro() {
    let sources = rust();
    let mut spelled_out = Vec::from_iter(sources.iter().flat_map(|text| pressed(text)));
    spelled_out.retain(|clause| {
        !["Enter", "Escape", "Tab"]
            .iter()
            .any(|key| clause.starts_with(key))
    });
    assert_eq!(spelled_out, [""; 0], "use model::label!");
}

#[test]
fn experiments_name_labels_that_exist() {
    let rust = rust().concat();
    let is_label = |words: &str| {
        [format!("\"{words}\""), format!("\"{words}…\"")]
            .iter()
            .any(|literal| rust.contains(literal))
    };
    let scripts = sources(&crate::workspace().join("www/experiments"), "js");
    let clauses = Vec::from_iter(scripts.iter().flat_map(|text| pressed(text)));
    assert!(clauses.len() > 20, "{clauses:?}");
    for clause in clauses {
        // The label ends where the clause goes on with one of these words.
        let ends = [" again", " on the map", " to restore"]
            .iter()
            .filter_map(|words| clause.find(words));
        let label = &clause[..ends.min().unwrap_or(clause.len())];
        assert!(is_label(label), "no control is labelled “{label}”");
    }
}
