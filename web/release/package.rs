//! Makes a package of the program `tabraft`: the sources, and the built page. Installing it needs only Rust.

use std::fs::{self, File};
use std::path::Path;
use std::process::Command;

use anyhow::{Result, ensure};
use flate2::Compression;
use flate2::write::GzEncoder;
use tabraft_browser_tests::build::copy;
use tabraft_browser_tests::case::workspace;

const NAME: &str = concat!("tabraft-", env!("CARGO_PKG_VERSION"));
/// The page is built, so the release profile only matters for the program, which needn't be small.
const FOR_SIZE: &str = "lto = true\ncodegen-units = 1\n";

pub fn run(page: &Path, folder: &Path) -> Result<()> {
    let scratch = tempfile::tempdir()?;
    let sources = scratch.path();
    copy_sources(sources)?;
    copy(page, &sources.join("web/program/page"))?;
    let manifest = fs::read_to_string(sources.join("Cargo.toml"))?;
    ensure!(manifest.contains(FOR_SIZE), "Cargo.toml lacks {FOR_SIZE:?}");
    fs::write(sources.join("Cargo.toml"), manifest.replace(FOR_SIZE, ""))?;

    fs::create_dir_all(folder)?;
    let path = folder.join(format!("{NAME}.tar.gz"));
    let packed = GzEncoder::new(File::create(&path)?, Compression::default());
    let mut archive = tar::Builder::new(packed);
    archive.mode(tar::HeaderMode::Deterministic);
    archive.append_dir_all(NAME, sources)?;
    let kilobytes = archive.into_inner()?.finish()?.metadata()?.len() / 1_000;
    println!("== {} ({kilobytes} KB): install it with", path.display());
    println!("   tar xzf {NAME}.tar.gz\n   cargo install --locked --path {NAME}/web/program");
    Ok(())
}

/// Takes the last commit. Without Git, or if it refuses this folder, takes what is here.
fn copy_sources(to: &Path) -> Result<()> {
    let mut git = Command::new("git");
    let archive = git.args(["archive", "HEAD"]).current_dir(workspace());
    if let Some(archive) = archive.output().ok().filter(|it| it.status.success()) {
        return Ok(tar::Archive::new(&*archive.stdout).unpack(to)?);
    }
    for entry in fs::read_dir(workspace())? {
        let entry = entry?;
        let name = entry.file_name();
        if [".git", "dist", "target"].iter().any(|it| name == *it) {
            continue;
        }
        match entry.path().is_dir() {
            true => copy(&entry.path(), &to.join(name))?,
            false => _ = fs::copy(entry.path(), to.join(name))?,
        }
    }
    Ok(())
}
