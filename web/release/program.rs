//! Gives the page's program and its script one name, which the later steps rely on. From version 0.22 on, Trunk names each
//! after its own hash.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};

use crate::number::{PAGE, digest};

/// Renames both after a digest of their content. Also tells the page the size of the wasm module, for its progress bar.
pub fn name_program(folder: &Path) -> Result<()> {
    let mut page = fs::read_to_string(folder.join(PAGE))?;
    let file_after = |attribute: &str| {
        let name = page
            .split_once(attribute)
            .and_then(|(_, rest)| rest.split('"').next());
        name.map(str::to_owned).context(
            "index.html names no program. docs/systems.md says which versions of Trunk work",
        )
    };
    let script = file_after("name=\"program\" content=\"")?;
    let wasm = file_after("data-wasm=\"")?;
    // `--public-url` may have put any path before them.
    let [script, wasm] =
        [&script, &wasm].map(|address| address.rsplit('/').next().unwrap_or(address));
    let hash = digest([fs::read(folder.join(script))?, fs::read(folder.join(wasm))?].concat());
    let bytes = fs::metadata(folder.join(wasm))?.len();
    page = page.replace("data-wasm=", &format!("data-bytes=\"{bytes}\" data-wasm="));
    for (old, ending) in [(script, ".js"), (wasm, "_bg.wasm")] {
        let new = format!("app-{}{ending}", &hash[..16]);
        fs::rename(folder.join(old), folder.join(&new))?;
        page = page.replace(old, &new);
    }
    Ok(fs::write(folder.join(PAGE), page)?)
}

#[test]
fn files_with_two_hashes_get_one_name() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let page = |script, wasm| {
        format!(
            r#"<meta name="program" content="./app-{script}.js" data-wasm="./app-{wasm}_bg.wasm" />"#
        )
    };
    let hash = &digest("ab")[..16];
    fs::write(folder.join(PAGE), page("1", "2"))?;
    fs::write(folder.join("app-1.js"), "a")?;
    fs::write(folder.join("app-2_bg.wasm"), "b")?;
    name_program(folder)?;
    let expected = page(hash, hash).replace("data-wasm", r#"data-bytes="1" data-wasm"#);
    assert_eq!(fs::read_to_string(folder.join(PAGE))?, expected);
    assert_eq!(fs::read(folder.join(format!("app-{hash}.js")))?, b"a");
    assert_eq!(fs::read(folder.join(format!("app-{hash}_bg.wasm")))?, b"b");
    Ok(())
}
