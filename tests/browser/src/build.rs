//! Copies builds, and finds their numbers.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};

const NUMBER: &str = "<meta name=\"build\" content=\"";

/// Removes the build number from the page, as in development.
pub fn numberless(page: &str) -> Result<String> {
    let number = between(page, NUMBER, "\"")?;
    Ok(page.replace(&format!("{NUMBER}{number}"), NUMBER))
}

pub fn between<'a>(text: &'a str, before: &str, after: &str) -> Result<&'a str> {
    let found = text
        .split_once(before)
        .and_then(|(_, it)| it.split_once(after));
    let (found, _) =
        found.with_context(|| format!("found no text between {before:?} and {after:?}"))?;
    Ok(found)
}

pub fn copy(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy(&entry.path(), &target)?;
        } else {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}
