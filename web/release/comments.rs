//! Leaves comments and indentation out of scripts and styles that every first visit downloads.

use std::fs;
use std::path::Path;

use anyhow::Result;

/// Scripts with a digest in their name stay as they are, because caches may have them under that name.
pub fn strip_scripts(folder: &Path) -> Result<()> {
    let worker = folder.join("worker.js");
    fs::write(&worker, stripped(&fs::read_to_string(&worker)?))?;
    for entry in fs::read_dir(folder.join("experiments"))? {
        let path = entry?.path();
        if path.extension().is_some_and(|ending| ending == "js") {
            fs::write(&path, stripped(&fs::read_to_string(&path)?))?;
        }
    }
    Ok(())
}

/// Without indentation and the comments that begin a line. Lines keep their numbers, for stack traces. The source must
/// have no string of several lines.
pub fn stripped(source: &str) -> String {
    let (mut kept, mut is_in_comment) = (String::new(), false);
    for line in source.lines().map(str::trim_start) {
        if is_in_comment || line.starts_with("/*") {
            let rest = line.split_once("*/").map(|(_, rest)| rest);
            is_in_comment = rest.is_none();
            kept += rest.unwrap_or_default();
        } else if !line.starts_with("//") {
            kept += line;
        }
        kept.push('\n');
    }
    kept
}

#[test]
fn only_comments_are_left_out() {
    let source = "// a\n/**\n * b\n */\n  open('http://c');\n/** d */ e\n  * f";
    assert_eq!(stripped(source), "\n\n\n\nopen('http://c');\n e\n* f\n");
}
