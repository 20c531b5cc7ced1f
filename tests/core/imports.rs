//! The modules of the page, and those of its client, may import each other in only one direction.
//! Otherwise, no part could be read, changed or tested without the rest. Between crates, the compiler checks that.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

#[test]
fn modules_import_in_one_direction() {
    for name in ["ui", "view-model", "client"] {
        let root = crate::workspace().join(format!("web/{name}/src"));
        let mut imports = BTreeSet::new();
        for file in sources(&root) {
            let place = file.strip_prefix(&root).expect("it is in the folder");
            let place = place.with_extension("");
            let names = place.iter().filter_map(|name| name.to_str());
            let names: Vec<&str> = names.filter(|name| *name != "mod").collect();
            let (Some(module), Some(last)) = (names.first(), names.last()) else {
                continue;
            };
            // `lib.rs` joins the modules, and tests may import anything.
            if ["lib", "main"].contains(module) || last.ends_with("tests") {
                continue;
            }
            let code = code(&fs::read_to_string(&file).expect("can't read the file"));
            for path in ["crate::".to_owned(), "super::".repeat(names.len())] {
                let others = names_after(&path, &code).into_iter();
                let others = others.filter(|other| other != module);
                imports.extend(others.map(|other| ((*module).to_owned(), other.to_owned())));
            }
        }
        assert!(!imports.is_empty());
        let circles = circles(imports);
        assert!(circles.is_empty(), "web/{name}: {circles:?}");
    }
}

/// They get `Shown` and `Controls`, which keep live state private. So panels can't contradict each
/// other.
#[test]
fn views_of_the_cluster_import_nothing_live() {
    let root = crate::workspace().join("web/ui/src");
    let mut files = vec![root.join("bar/mod.rs"), root.join("bar/summary.rs")];
    for folder in ["map", "logs", "nodes", "keys"] {
        let found = sources(&root.join(folder));
        assert!(!found.is_empty(), "{folder}");
        files.extend(found);
    }
    for file in files {
        let code = code(&fs::read_to_string(&file).expect("can't read the file"));
        let live = [
            ("crate::", "live"),
            ("shown::", "player"),
            ("cluster::", "Cluster"),
        ];
        for (path, name) in live {
            let is_imported = names_after(path, &code).contains(&name);
            assert!(!is_imported, "{} imports {path}{name}", file.display());
        }
    }
}

#[test]
fn a_circle_is_found() {
    let imports = [("a", "b"), ("b", "c"), ("c", "b"), ("c", "d"), ("a", "d")];
    let found = circles(BTreeSet::from(imports));
    assert_eq!(found, BTreeSet::from([("b", "c"), ("c", "b")]));
}

/// The imports that are part of a circle: those between modules that import others and are imported
/// themselves.
fn circles<T: Ord + Clone>(mut imports: BTreeSet<(T, T)>) -> BTreeSet<(T, T)> {
    loop {
        let before = imports.len();
        let (from, to): (BTreeSet<T>, BTreeSet<T>) = imports.iter().cloned().unzip();
        imports.retain(|it| to.contains(&it.0) && from.contains(&it.1));
        if imports.len() == before {
            return imports;
        }
    }
}

/// The text without comments.
fn code(text: &str) -> String {
    let lines = text.lines();
    let code = lines.filter(|line| !line.trim_start().starts_with("//"));
    code.collect::<Vec<_>>().join("\n")
}

/// The names that follow a path: for `crate::`, they are `ui` in `crate::ui::mount`, and `ui` and
/// `host` in `crate::{ui::mount, host}`.
fn names_after<'a>(path: &str, code: &'a str) -> Vec<&'a str> {
    let mut names = Vec::new();
    for after in code.split(path).skip(1) {
        let Some(group) = after.strip_prefix('{') else {
            names.push(first_name(after));
            continue;
        };
        names.push(first_name(group));
        let mut depth = 0;
        for (at, c) in group.char_indices() {
            match c {
                '{' => depth += 1,
                '}' if depth == 0 => break,
                '}' => depth -= 1,
                ',' if depth == 0 => names.push(first_name(&group[at + 1..])),
                _ => {}
            }
        }
    }
    names
}

fn first_name(text: &str) -> &str {
    let text = text.trim_start();
    let end = text.find(|c: char| !c.is_alphanumeric() && c != '_');
    &text[..end.unwrap_or(text.len())]
}

fn sources(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let path = entry.path();
        match path.is_dir() {
            true => found.extend(sources(&path)),
            false if path.extension().is_some_and(|it| it == "rs") => found.push(path),
            false => {}
        }
    }
    found
}
