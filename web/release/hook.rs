//! Trunk runs this after each build. It adds the manual, and numbers a release build.

use std::env;
use std::path::Path;

use anyhow::{Context, Result};

fn main() -> Result<()> {
    let folder = env::var_os("TRUNK_STAGING_DIR").context("only Trunk runs this")?;
    let repository = env::var("TABRAFT_REPOSITORY")
        .ok()
        .filter(|address| !address.is_empty());
    tabraft_release::manual::write(
        &env::current_dir()?,
        Path::new(&folder),
        repository.as_deref(),
    )?;
    if env::var("TRUNK_PROFILE")? == "release" {
        tabraft_release::name_program(Path::new(&folder))?;
        tabraft_release::number(Path::new(&folder))?;
    }
    Ok(())
}
