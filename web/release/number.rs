//! Gives a build its number, which is a digest of all its files except the manual. `index.html` gets the number, and `sw.js` also gets the
//! files that it stores.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use sha2::{Digest, Sha256};

pub(crate) const PAGE: &str = "index.html";
const SERVICE_WORKER: &str = "sw.js";
/// A room needs its server anyway, the types are for editors, and the licences open as a page of their own.
const NOT_STORED: [&str; 3] = ["room/", "tabraft.d.ts", "licences.txt"];

/// Numbers the build in this folder, even if it already has a number. Returns the number.
pub fn number(folder: &Path) -> Result<String> {
    let mut names = Vec::new();
    list(folder, "", &mut names)?;
    names.retain(|it| it != SERVICE_WORKER && !it.starts_with(crate::manual::FOLDER));
    names.sort();
    write_number(folder, &names, "")?;
    write_list(folder, "", "")?;

    let mut all = String::new();
    for name in names.iter().map(String::as_str).chain([SERVICE_WORKER]) {
        all += &format!("{}  {name}\n", digest(fs::read(folder.join(name))?));
    }
    let number = digest(all)[..16].to_owned();
    write_number(folder, &names, &number)?;

    names.retain(|name| !NOT_STORED.iter().any(|it| name.starts_with(it)));
    let mut stored = Vec::new();
    for name in &names {
        // Servers may redirect index.html to its folder.
        let address = if name == PAGE { "./" } else { name };
        let digest = digest(fs::read(folder.join(name))?);
        stored.push(format!("\"{address}\":\"{digest}\""));
    }
    write_list(folder, &number, &stored.join(","))?;
    Ok(number)
}

pub(crate) fn digest(content: impl AsRef<[u8]>) -> String {
    Sha256::digest(content)
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect()
}

/// Adds the files of a folder by their addresses. Hidden ones, such as `.DS_Store`, are left out.
fn list(folder: &Path, before: &str, names: &mut Vec<String>) -> Result<()> {
    let entries = fs::read_dir(folder);
    for entry in entries.with_context(|| format!("can't read {}", folder.display()))? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.starts_with('.') {
            continue;
        }
        let is_plain = |it: char| it.is_ascii_alphanumeric() || "._-".contains(it);
        ensure!(
            name.chars().all(is_plain),
            "rename {before}{name}: a build's names have only letters, digits and . _ -"
        );
        match entry.path().is_dir() {
            true => list(&entry.path(), &format!("{before}{name}/"), names)?,
            false => names.push(format!("{before}{name}")),
        }
    }
    Ok(())
}

/// Writes the number into the page, and into the addresses of the experiments' scripts, whose names have no hash.
fn write_number(folder: &Path, names: &[String], number: &str) -> Result<()> {
    let query = match number {
        "" => String::new(),
        _ => format!("?build={number}"),
    };
    edit(folder, PAGE, |page| {
        let page = fill(page, "<meta name=\"build\" content=\"", '"', number)?;
        fill(&page, "src=\"experiments/index.js", '"', &query)
    })?;
    let is_experiment = |it: &&String| it.starts_with("experiments/") && it.ends_with(".js");
    for name in names.iter().filter(is_experiment) {
        edit(folder, name, |script| {
            let line =
                |it: &str| match it.contains(" from \"./") || it.contains("await import(\"./") {
                    true => fill(it, ".js", '"', &query),
                    false => Ok(it.to_owned()),
                };
            script.split_inclusive('\n').map(line).collect()
        })?;
    }
    Ok(())
}

fn write_list(folder: &Path, number: &str, files: &str) -> Result<()> {
    edit(folder, SERVICE_WORKER, |script| {
        let script = fill(script, "\nconst BUILD = \"", '"', number)?;
        fill(&script, "\nconst FILES = {", '}', files)
    })
}

fn edit(folder: &Path, name: &str, change: impl FnOnce(&str) -> Result<String>) -> Result<()> {
    let path = folder.join(name);
    let edited = || anyhow::Ok(fs::write(&path, change(&fs::read_to_string(&path)?)?)?);
    edited().with_context(|| format!("can't number {}", path.display()))
}

/// Replaces what is between the first `before` and the next `after`.
fn fill(text: &str, before: &str, after: char, new: &str) -> Result<String> {
    let parts = text
        .split_once(before)
        .and_then(|(head, rest)| Some((head, rest.split_once(after)?.1)));
    let (head, tail) = parts.with_context(|| format!("it lacks {before:?}"))?;
    Ok(format!("{head}{before}{new}{after}{tail}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_depends_on_the_content_alone() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let (folder, www) = (folder.path(), Path::new("../../www"));
        let read = |name| fs::read_to_string(folder.join(name));
        for name in ["experiments", "manual", "room"] {
            fs::create_dir(folder.join(name))?;
        }
        for name in [PAGE, SERVICE_WORKER, "experiments/index.js", "room/page.js"] {
            fs::copy(www.join(name), folder.join(name))?;
        }
        let first = number(folder)?;
        assert!(read(PAGE)?.contains(&format!("content=\"{first}\"")));
        assert!(read("experiments/index.js")?.contains(&format!("/lab.js?build={first}\"")));
        assert!(read("experiments/index.js")?.contains(&format!("/split.js?build={first}\"")));
        let worker = read(SERVICE_WORKER)?;
        assert!(worker.contains(&format!("\"./\":\"{}\"", digest(read(PAGE)?))));
        assert!(worker.contains(&first) && !worker.contains("room/page.js"));

        fs::write(folder.join(".DS_Store"), "")?;
        fs::write(folder.join("manual/index.html"), "")?;
        assert_eq!(number(folder)?, first);
        assert_eq!(read(SERVICE_WORKER)?, worker);
        fs::write(folder.join("room/page.js"), "")?;
        assert_ne!(number(folder)?, first);
        fs::write(folder.join("a\u{e4}.js"), "")?;
        assert!(number(folder).is_err());
        Ok(())
    }
}
