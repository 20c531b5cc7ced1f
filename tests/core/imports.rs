//! The modules of the page may import each other in only one direction. Otherwise, no part could be read, changed or tested
//! without the rest. Between crates, the compiler checks that.
//!
//! `web/ui` and `web/model` group their modules in folders. There, a module is a folder's child, such as `cluster::map`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// The folders of `web/ui`. Each may import only those after it.
const UI_LAYERS: [&str; 8] = [
    "app",
    "lessons",
    "experiments",
    "panels",
    "data",
    "cluster",
    "state",
    "widgets",
];

/// The folders of `web/model` that only group modules.
const MODEL_GROUPS: [&str; 8] = [
    "account",
    "api",
    "cluster",
    "experiments",
    "lessons",
    "protocol",
    "recording",
    "worker",
];

/// The modules in `cluster` and `data` that may import the live cluster or the player. The others get only `Shown` and
/// `Controls`, which keep live state private. So their pictures can't contradict each other.
const MAY_IMPORT_LIVE_STATE: [&str; 7] = [
    // These act on the present.
    "cluster::controls",
    "data::write",
    // These choose the moment, and so see all moments.
    "cluster::diagram",
    "cluster::time_bar",
    "cluster::timeline",
    // It reads a node's database.
    "cluster::inside",
    // They are about this tab, and aren't recorded.
    "cluster::notices",
];

#[test]
fn modules_import_in_one_direction() {
    let crates: [(&str, &[&str]); 4] = [
        ("ui", &UI_LAYERS),
        ("model", &MODEL_GROUPS),
        ("view-model", &[]),
        ("tab", &[]),
    ];
    for (name, groups) in crates {
        let modules = |import: Import| (module(&import.file, groups), module(&import.path, groups));
        let imports = imports(name).into_iter().map(modules);
        let imports: BTreeSet<_> = imports.filter(|(from, to)| from != to).collect();
        assert!(imports.len() > 10, "web/{name}: {imports:?}");
        let circles = circles(imports);
        assert!(circles.is_empty(), "web/{name}: {circles:?}");
    }
}

/// In particular, the views of the cluster and its data don't depend on lessons.
#[test]
fn folders_of_the_ui_import_only_lower_ones() {
    let layer = |path: &str| {
        let folder = module(path, &[]);
        let layer = UI_LAYERS.iter().position(|layer| *layer == folder);
        layer.unwrap_or_else(|| panic!("{folder} is missing in UI_LAYERS"))
    };
    for Import { file, path } in imports("ui") {
        assert!(layer(&file) <= layer(&path), "{file} imports {path}");
    }
}

#[test]
fn only_listed_views_import_live_state() {
    let is_view = |file: &str| {
        ["cluster", "data"].contains(&&*module(file, &[]))
            || ["app::bar", "app::bar::summary"].contains(&file)
    };
    let is_live =
        |path: &str| path.starts_with("state::live") || path.starts_with("state::shown::player");
    let found: BTreeSet<String> = imports("ui")
        .into_iter()
        .filter(|import| is_view(&import.file) && is_live(&import.path))
        .map(|import| module(&import.file, &UI_LAYERS))
        .collect();
    assert_eq!(
        found,
        BTreeSet::from(MAY_IMPORT_LIVE_STATE.map(String::from))
    );
}

/// A view finds an element through `Control`, and a style sheet by its class. So renaming a test id can't break the page.
#[test]
fn nothing_selects_an_element_by_spelling_out_its_test_id() {
    let workspace = crate::workspace();
    let views = files(&workspace.join("web/ui/src"), "rs");
    let styles = files(&workspace.join("www/style"), "css");
    assert!(!views.is_empty() && !styles.is_empty());
    for file in views.iter().chain(&styles) {
        let selects = read(file).contains("[data-testid");
        let is_allowed = file.ends_with("widgets/control.rs");
        assert_eq!(selects, is_allowed, "{}", file.display());
    }
}

#[test]
fn a_circle_is_found() {
    let imports = [("a", "b"), ("b", "c"), ("c", "b"), ("c", "d"), ("a", "d")];
    let found = circles(BTreeSet::from(imports));
    assert_eq!(found, BTreeSet::from([("b", "c"), ("c", "b")]));
}

#[test]
fn all_forms_of_a_path_are_found() {
    let code = "use crate::{a::{self, B}, c};\nuse super::super::d::E;\nfn f(_: super::G) { crate::h::i(); }";
    let expected = ["a", "a::B", "c", "h::i", "one::d::E", "one::two::G"];
    assert_eq!(
        paths(code, "one::two::three"),
        BTreeSet::from(expected.map(String::from))
    );
}

/// A path that a file uses. Both are paths from the crate's root, such as `cluster::map::menu`.
struct Import {
    file: String,
    path: String,
}

/// The module that a path belongs to: its first name, or its first two if the first is one of `groups`.
fn module(path: &str, groups: &[&str]) -> String {
    let is_grouped = groups
        .iter()
        .any(|group| path.split("::").next() == Some(group));
    let names = path.split("::").take(if is_grouped { 2 } else { 1 });
    Vec::from_iter(names).join("::")
}

/// All paths into its own crate that the code of a crate uses, apart from its tests.
fn imports(name: &str) -> Vec<Import> {
    let root = crate::workspace().join(format!("web/{name}/src"));
    // `lib.rs` offers some items under shorter paths.
    let lib = fs::read_to_string(root.join("lib.rs")).unwrap_or_default();
    let exported: BTreeMap<String, String> = paths(&lib.replace("self::", "crate::"), "")
        .into_iter()
        .filter_map(|path| Some((path.rsplit_once("::")?.1.to_owned(), path.clone())))
        .collect();
    let mut imports = Vec::new();
    for source in files(&root, "rs") {
        let place = source.strip_prefix(&root).expect("it is in the folder");
        let place = place.with_extension("");
        let names = place.iter().filter_map(|name| name.to_str());
        let file = Vec::from_iter(names.filter(|name| *name != "mod")).join("::");
        // `lib.rs` joins the modules, and tests may import anything.
        if ["lib", "main"].contains(&&*file) || file.contains("tests") {
            continue;
        }
        let text = read(&source);
        let code = text
            .split("#[cfg(test)]\nmod tests {")
            .next()
            .unwrap_or_default();
        for path in paths(code, &file) {
            let path = exported.get(&module(&path, &[])).cloned().unwrap_or(path);
            let file = file.clone();
            imports.push(Import { file, path });
        }
    }
    imports
}

/// The paths in the code of the module `file` that begin with `crate::` or `super::`, as paths from the crate's root.
fn paths(text: &str, file: &str) -> BTreeSet<String> {
    let lines = text
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"));
    let code = Vec::from_iter(lines).join("\n");
    let mut found = BTreeSet::new();
    for (at, _) in code.match_indices("crate::") {
        read_tree(&code[at + "crate::".len()..], &[], &mut found);
    }
    for (at, _) in code.match_indices("super::") {
        if !code[..at].ends_with("super::") {
            read_tree(&code[at..], &Vec::from_iter(file.split("::")), &mut found);
        }
    }
    found
}

/// Adds the paths of a tree such as `a::{B, c::D}`, which continues `parents`. Returns the text after the tree.
fn read_tree<'a>(text: &'a str, parents: &[&'a str], found: &mut BTreeSet<String>) -> &'a str {
    let mut rest = text.trim_start();
    if let Some(group) = rest.strip_prefix('{') {
        rest = group;
        while !rest.trim_start().starts_with('}') {
            rest = read_tree(rest, parents, found);
            // Skips `as name`.
            rest = rest.trim_start_matches(|sign| sign != ',' && sign != '}');
            rest = rest.strip_prefix(',').unwrap_or(rest);
        }
        return &rest.trim_start()[1..];
    }
    let after = rest.trim_start_matches(|sign: char| sign.is_alphanumeric() || sign == '_');
    let mut names = parents.to_vec();
    match &rest[..rest.len() - after.len()] {
        "super" => _ = names.pop(),
        "self" | "" => {}
        name => names.push(name),
    }
    match after.strip_prefix("::") {
        Some(more) => read_tree(more, &names, found),
        None => {
            found.extend((!names.is_empty()).then(|| names.join("::")));
            after
        }
    }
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

fn read(file: &Path) -> String {
    fs::read_to_string(file).expect("can't read the file")
}

fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.is_dir() {
            found.extend(files(&path, extension));
        } else if path.extension().is_some_and(|own| own == extension) {
            found.push(path);
        }
    }
    found
}
