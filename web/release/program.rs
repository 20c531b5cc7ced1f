//! Gives the page's own wasm module and its script a name with a hash, so that no cache returns those of another build.

use std::fs;
use std::path::Path;

use anyhow::{Result, ensure};

use crate::number::{PAGE, digest};

pub const NAME: &str = "app";

/// The names of a module's script and of the module itself, as wasm-bindgen chooses them.
pub fn files(name: &str) -> [String; 2] {
    [format!("{name}.js"), format!("{name}_bg.wasm")]
}

/// Adds a digest of `version` to both names, also in `index.html`. Tells the page the module's size too, for its progress bar.
pub fn rename(build: &Path, version: &[u8]) -> Result<()> {
    let mut page = fs::read_to_string(build.join(PAGE))?;
    let hashed = files(&format!("{NAME}-{}", &digest(version)[..16]));
    for (old, new) in files(NAME).iter().zip(&hashed) {
        let url = format!("\"./{old}\"");
        ensure!(page.contains(&url), "{PAGE} lacks {url}");
        page = page.replace(&url, &format!("\"./{new}\""));
        fs::rename(build.join(old), build.join(new))?;
    }
    let [_, module] = hashed;
    let bytes = fs::metadata(build.join(module))?.len();
    let page = page.replace("data-wasm=", &format!("data-bytes=\"{bytes}\" data-wasm="));
    // Trunk leaves the link that it has skipped in the page.
    let lines = page.split_inclusive('\n');
    let page: String = lines
        .filter(|line| !line.contains("data-trunk-skip"))
        .collect();
    Ok(fs::write(build.join(PAGE), page)?)
}

#[test]
fn the_page_names_the_renamed_files() -> Result<()> {
    let build = tempfile::tempdir()?;
    let build = build.path();
    fs::copy("../../www/index.html", build.join(PAGE))?;
    fs::write(build.join("app.js"), "a")?;
    fs::write(build.join("app_bg.wasm"), "bc")?;
    rename(build, b"abc")?;
    let name = format!("app-{}", &digest("abc")[..16]);
    let page = fs::read_to_string(build.join(PAGE))?;
    let meta = format!(r#"content="./{name}.js" data-bytes="2" data-wasm="./{name}_bg.wasm""#);
    assert!(page.contains(&meta) && !page.contains("/app.js") && !page.contains("/app_bg"));
    assert_eq!(fs::read(build.join(format!("{name}.js")))?, b"a");
    assert_eq!(fs::read(build.join(format!("{name}_bg.wasm")))?, b"bc");
    Ok(())
}
