//! Trunk runs this after each build. It adds the wasm modules and the manual, and numbers a release build.

use std::path::PathBuf;
use std::process::ExitCode;
use std::{env, thread};

use anyhow::{Context, Result};
use tabraft_release::{manual, modules, number};

fn main() -> ExitCode {
    // Returning the error would print a backtrace of this program below each error of the compiler.
    let result = finish().inspect_err(|error| eprintln!("error: {error:#}"));
    ExitCode::from(u8::from(result.is_err()))
}

fn finish() -> Result<()> {
    let build = PathBuf::from(env::var_os("TRUNK_STAGING_DIR").context("only Trunk runs this")?);
    let is_release = env::var("TRUNK_PROFILE")? == "release";
    let repository = env::var("TABRAFT_REPOSITORY")
        .ok()
        .filter(|address| !address.is_empty());
    thread::scope(|scope| {
        let manual =
            scope.spawn(|| manual::write(&env::current_dir()?, &build, repository.as_deref()));
        modules::add(&build, is_release)?;
        manual.join().ok().context("the manual was not written")?
    })?;
    if is_release {
        number(&build)?;
    }
    Ok(())
}
