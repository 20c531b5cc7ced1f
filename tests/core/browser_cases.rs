//! Reads the sources of the browser cases: none is forgotten, and none depends on the wording of a sentence.

use std::collections::BTreeSet;
use std::fs;

/// The calls that look for text, in Rust and in scripts.
const SEARCHES: &[&str] = &[
    "says",
    "says_all",
    "says_first",
    "says_exactly",
    "hears_of",
    "contains",
    "starts_with",
    "ends_with",
    "matches",
    "includes",
    "startsWith",
    "endsWith",
];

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

/// Whether two words follow each other, with nothing but numbers and placeholders between them. “Quoted” text is data.
fn is_phrase(text: &str) -> bool {
    let unquoted: String = text.split(['“', '”']).step_by(2).collect();
    let parts = unquoted
        .split(' ')
        .filter(|it| !it.starts_with(|it: char| it == '{' || it.is_ascii_digit()));
    let is_word = |part: &str| {
        let word = part.trim_end_matches(['.', ',', ':', ';', '?']);
        word.len() > 1 && word.chars().all(|it| it.is_alphabetic() || it == '\'')
    };
    Vec::from_iter(parts.map(is_word))
        .windows(2)
        .any(|it| it == [true, true])
}

/// The phrases that code searches for, directly or through a variable. Its strings are in this `quote`.
fn phrases(code: &str, quote: char) -> Vec<&str> {
    let (mut found, mut assigned, mut searched) = (vec![], vec![], BTreeSet::new());
    // The calls around the current place, the last name, and the variable that is being assigned.
    let (mut calls, mut name, mut variable) = (vec![], "", "");
    let is_in_name = |it: char| it.is_alphanumeric() || it == '_';
    let mut rest = code;
    while let Some(first) = rest.chars().next() {
        let call = calls.iter().rfind(|it| **it != "format");
        let is_searched = call.is_some_and(|it| SEARCHES.contains(it));
        let mut length = first.len_utf8();
        match first {
            '/' if rest.starts_with("//") => length = rest.find('\n').unwrap_or(rest.len()),
            _ if first == quote => {
                let ends = |at: &usize| !rest[..*at].ends_with('\\');
                let Some(end) = rest
                    .match_indices(quote)
                    .skip(1)
                    .map(|(at, _)| at)
                    .find(ends)
                else {
                    break;
                };
                let text = &rest[1..end];
                found.extend(phrases(text, '\''));
                if is_phrase(text) && is_searched {
                    found.push(text);
                } else if is_phrase(text) && call.is_none() {
                    assigned.push((variable, text));
                }
                length = end + 1;
            }
            _ if is_in_name(first) => {
                length = rest.find(|it| !is_in_name(it)).unwrap_or(rest.len());
                if ["let", "const", "for"].contains(&name) {
                    variable = &rest[..length];
                }
                name = &rest[..length];
                if is_searched {
                    searched.insert(name);
                }
            }
            '(' => calls.push(name),
            ')' => _ = calls.pop(),
            ';' | '{' => variable = "",
            _ => {}
        }
        rest = &rest[length..];
    }
    assigned.retain(|(variable, _)| searched.contains(variable));
    found.extend(assigned.into_iter().map(|(_, text)| text));
    found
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

#[test]
fn no_case_searches_for_a_phrase() {
    let mut found = vec![];
    for (name, code) in modules() {
        found.extend(
            phrases(&code, '"')
                .iter()
                .map(|it| format!("{name}.rs: {it}")),
        );
    }
    assert!(
        found.is_empty(),
        "Check facts (tests/browser/src/facts.rs) instead of these {} phrases:\n{}",
        found.len(),
        found.join("\n")
    );
}

#[test]
fn phrases_are_told_from_data_and_messages() {
    let code = r#"
        tab.says("sentence", &format!("Node {id} leads"));
        let words = "is gone";
        ensure!(!text.contains(words), "it is still there");
        tab.until("the('a').textContent.includes('as of')");
        // tab.says("a", "in a comment");
        tab.says_all("logs", &["greeting = hello", "“typed by hand”"]);"#;
    assert_eq!(phrases(code, '"'), ["Node {id} leads", "as of", "is gone"]);
}
