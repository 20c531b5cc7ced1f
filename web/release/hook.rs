//! Trunk runs this after each build. It numbers a release build.

use std::env;
use std::path::Path;

use anyhow::{Context, Result};

fn main() -> Result<()> {
    let folder = env::var_os("TRUNK_STAGING_DIR").context("only Trunk runs this")?;
    if env::var("TRUNK_PROFILE")? == "release" {
        tabraft_release::name_program(Path::new(&folder))?;
        tabraft_release::number(Path::new(&folder))?;
        println!(
            "The page's program is not split yet. `make build` does that next, and so does `cargo run --bin tabraft-release split`."
        );
    }
    Ok(())
}
