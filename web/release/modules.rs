//! Compiles the page's wasm modules, and adds them to a build.
//!
//! A compiled module must be prepared for the browser, which takes seconds with wasm-bindgen and minutes with wasm-opt. Trunk does
//! that, with the files in `web/modules`. The result stays beside Cargo's output, and is reused until the module changes.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs, thread};

use anyhow::{Context, Result, ensure};

use crate::program;

const CONFIGURATION: &str = "web/modules";
/// The packages, and the names of their modules.
const MODULES: [(&str, &str); 3] = [
    ("ui", program::NAME),
    ("worker", "worker"),
    ("simulation", SIMULATION),
];
const SIMULATION: &str = "simulation";
/// A module contains this text of `src/switch.rs` if it can switch on a planted bug.
const SWITCH: &str = "This program can switch on planted bugs.";

/// Adds the modules to the build in this folder.
pub fn add(build: &Path, is_release: bool) -> Result<()> {
    let compiled = compile(is_release)?;
    thread::scope(|scope| {
        let threads = MODULES.map(|(_, name)| {
            let wasm = compiled
                .iter()
                .find(|it| it.ends_with(format!("{name}.wasm")));
            scope.spawn(move || {
                let wasm = wasm.with_context(|| format!("Cargo has not built {name}.wasm"))?;
                add_module(name, wasm, build, is_release)
            })
        });
        let mut results = threads.into_iter().map(|thread| thread.join());
        results.try_for_each(|result| result.ok().context("a module was not added")?)
    })
}

/// Returns the compiled modules. With one command for all of them, Cargo reports each error only once.
fn compile(is_release: bool) -> Result<Vec<PathBuf>> {
    // `make serve PROFILE=release` sets this variable, which Trunk reads too.
    let profile = env::var("TRUNK_BUILD_CARGO_PROFILE").ok();
    let usual = if is_release { "release" } else { "dev" };
    let output = Command::new("cargo")
        .args(["build", "--target=wasm32-unknown-unknown", "--bins"])
        .args(MODULES.map(|(package, _)| format!("--package={package}")))
        .args(["--profile", profile.as_deref().unwrap_or(usual)])
        .arg("--message-format=json-render-diagnostics")
        .stderr(Stdio::inherit())
        .output()
        .context("can't run cargo")?;
    ensure!(output.status.success(), "the page does not compile");
    let mut modules = Vec::new();
    for line in String::from_utf8(output.stdout)?.lines() {
        if line.contains(".wasm") {
            let message: serde_json::Value = serde_json::from_str(line)?;
            modules.extend(message["executable"].as_str().map(PathBuf::from));
        }
    }
    Ok(modules)
}

fn add_module(name: &str, wasm: &Path, build: &Path, is_release: bool) -> Result<()> {
    let prepared = wasm.with_extension("prepared");
    let stamp = stamp(name, wasm, is_release)?;
    unless_current(&prepared, &stamp, || prepare(name, &prepared, is_release))?;
    let files = program::files(name);
    for file in &files {
        fs::copy(prepared.join(file), build.join(file))?;
    }
    // Hashing the large module of a development build would take seconds.
    let mut version = stamp.into_bytes();
    if is_release {
        let [script, module] = files.map(|file| fs::read(build.join(file)));
        version = [script?, module?].concat();
        check_switch(name, &version)?;
    }
    if name == program::NAME {
        program::rename(build, &version)?;
    }
    Ok(())
}

/// Returns a text that changes with everything that a module is prepared from.
fn stamp(name: &str, wasm: &Path, is_release: bool) -> Result<String> {
    let folder = Path::new(CONFIGURATION);
    let page = fs::read_to_string(folder.join(format!("{name}.html")))?;
    let tools = fs::read_to_string(folder.join("Trunk.toml"))?;
    let compiled_at = fs::metadata(wasm)?.modified()?;
    Ok(format!("{is_release} {compiled_at:?}\n{page}{tools}"))
}

/// Calls `fill`, unless it has already filled this folder under the same stamp.
fn unless_current(folder: &Path, stamp: &str, fill: impl FnOnce() -> Result<()>) -> Result<()> {
    let file = folder.join("stamp");
    if fs::read_to_string(&file).is_ok_and(|old| old == stamp) {
        return Ok(());
    }
    // If `fill` is interrupted, the folder must fit no stamp.
    fs::create_dir_all(folder)?;
    fs::write(&file, "")?;
    fill()?;
    Ok(fs::write(file, stamp)?)
}

fn prepare(name: &str, folder: &Path, is_release: bool) -> Result<()> {
    eprintln!("{:>12} {name}.wasm for the browser", "Preparing");
    let status = Command::new("trunk")
        .args(["build", "--config", CONFIGURATION])
        // Of Trunk's progress, only the download of a tool is news.
        .arg("--log=error,trunk::tools=info")
        .arg(format!("--release={is_release}"))
        .arg("--dist")
        .arg(folder)
        .arg(format!("{name}.html"))
        .env("CARGO_TERM_QUIET", "true")
        .status()
        .context("can't run trunk, which must be on the PATH")?;
    ensure!(status.success(), "Trunk could not prepare {name}.wasm");
    Ok(())
}

/// Only the simulation may be able to switch on a planted bug. That it is able to shows that this check works.
fn check_switch(name: &str, module: &[u8]) -> Result<()> {
    let has_switch = String::from_utf8_lossy(module).contains(SWITCH);
    ensure!(
        !has_switch || name == SIMULATION,
        "{name}.wasm can switch on a planted bug or an earlier edition. Only web/simulation may call the functions that do so"
    );
    ensure!(
        has_switch || name != SIMULATION,
        "{name}.wasm lacks the text {SWITCH:?}, so the other modules can't be checked for planted bugs. See src/switch.rs"
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use anyhow::bail;

    use super::*;

    #[test]
    fn only_the_simulation_may_have_the_switch() {
        let (with, without) = ([b"\0\xff", SWITCH.as_bytes(), b"\xfe"].concat(), b"\0asm");
        for name in ["app", "worker"] {
            assert!(check_switch(name, &with).is_err() && check_switch(name, without).is_ok());
        }
        assert!(check_switch(SIMULATION, &with).is_ok());
        assert!(check_switch(SIMULATION, without).is_err());
    }

    #[test]
    fn a_module_is_prepared_again_after_a_change_or_a_failure() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let (folder, runs) = (folder.path().join("app.prepared"), Cell::new(0));
        let runs_after = |stamp| {
            unless_current(&folder, stamp, || {
                runs.update(|runs| runs + 1);
                Ok(())
            })
            .map(|()| runs.get())
        };
        assert_eq!([runs_after("a")?, runs_after("a")?], [1, 1]);
        assert_eq!(runs_after("b")?, 2);
        assert!(unless_current(&folder, "c", || bail!("interrupted")).is_err());
        assert_eq!(runs_after("b")?, 3);
        Ok(())
    }
}
