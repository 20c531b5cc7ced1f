//! Puts the page into the program, compressed.
//!
//! A package from `make package` contains the page in `page/`, and a checkout has it in `dist/` after `make build`. If
//! there is none, a release build makes it, because `cargo install --git` begins with a bare checkout.

use std::env;
use std::error::Error;
use std::fmt::Write as _;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use flate2::Compression;
use flate2::write::GzEncoder;

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() {
    if let Err(error) = embed() {
        // Cargo shows a panic, but not what `main` returns, without a backtrace.
        eprintln!("\nerror: {error}\n");
        std::process::exit(1);
    }
}

fn embed() -> Result<()> {
    let here = PathBuf::from(env::var("CARGO_MANIFEST_DIR")?);
    let out = PathBuf::from(env::var("OUT_DIR")?);
    // On Windows, `canonicalize` would give a path that many tools refuse.
    let top = here.ancestors().nth(2).ok_or("there is no workspace")?;
    println!("cargo::rerun-if-env-changed=TABRAFT_DIST");
    let chosen = env::var_os("TABRAFT_DIST").map(PathBuf::from);
    let known = chosen
        .into_iter()
        .chain([here.join("page"), top.join("dist")]);
    let mut folder = None;
    for place in known {
        // Cargo runs this script each time if a file is missing. A checkout never has the package's.
        if place.exists() || place.ends_with("dist") {
            println!(
                "cargo::rerun-if-changed={}",
                place.join("index.html").display()
            );
        }
        if folder.is_none() && place.join("index.html").is_file() {
            folder = Some(place);
        }
    }
    let folder = match folder {
        Some(folder) => Some(folder),
        None if env::var("PROFILE")? == "release" => Some(build(top, &out)?),
        None => None,
    };
    let mut files = Vec::new();
    if let Some(folder) = folder {
        list(&folder, "", &mut files)?;
        // A change of the manual leaves index.html as it is.
        let manual = folder.join("manual");
        if manual.is_dir() {
            println!("cargo::rerun-if-changed={}", manual.display());
        }
    }
    files.sort();
    let packed = out.join("packed");
    fs::create_dir_all(&packed)?;
    let mut text = "static FILES: &[File] = &[\n".to_owned();
    for (number, (name, path)) in files.into_iter().enumerate() {
        let content = fs::read(path)?;
        let mut hasher = DefaultHasher::new();
        content.hash(&mut hasher);
        let tag = format!("\"{:016x}\"", hasher.finish());
        let path = packed.join(format!("{number}.gz"));
        let mut encoder = GzEncoder::new(fs::File::create(&path)?, Compression::default());
        encoder.write_all(&content)?;
        encoder.finish()?;
        writeln!(
            text,
            "    File {{ name: {name:?}, tag: {tag:?}, packed: include_bytes!({path:?}) }},"
        )?;
    }
    fs::write(out.join("files.rs"), text + "];\n")?;
    Ok(())
}

/// Lists the files in a folder, with their paths relative to the page.
fn list(folder: &Path, before: &str, files: &mut Vec<(String, PathBuf)>) -> Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        let name = path.file_name().ok_or("a file without a name")?;
        let name = format!("{before}{}", name.to_string_lossy());
        if path.is_dir() {
            list(&path, &format!("{name}/"), files)?;
        } else {
            files.push((name, path));
        }
    }
    Ok(())
}

/// Builds the page with Trunk. Returns its folder.
fn build(top: &Path, out: &Path) -> Result<PathBuf> {
    check_tools()?;
    let page = out.join("page");
    // In `out`, paths would come close to the 260 characters that Windows allows.
    let target = out.ancestors().nth(3).unwrap_or(out).join("page");
    let mut trunk = command("trunk");
    trunk.args(["build", "--release", "--dist"]).arg(&page);
    trunk.current_dir(top).env("CARGO_TARGET_DIR", target);
    if !trunk.status()?.success() {
        let advice = "If it can't download a tool from GitHub, run `make build` in a clone, and install from there.";
        return Err(format!("Trunk could not build the page: see above. {advice}").into());
    }
    Ok(page)
}

/// Names the first missing tool, with the command that installs it. Trunk downloads the others.
fn check_tools() -> Result<()> {
    let libraries = said(
        "rustc",
        &[
            "--print",
            "target-libdir",
            "--target",
            "wasm32-unknown-unknown",
        ],
    );
    if !libraries.is_some_and(|it| Path::new(it.trim()).is_dir()) {
        return Err("Rust's library for WebAssembly is missing: run `rustup target add wasm32-unknown-unknown`.".into());
    }
    if said("trunk", &["--version"]).is_none() {
        // GCC 16 can't compile the libdeflate in Trunk's lock file.
        let advice = match cfg!(windows) {
            true => "run `cargo install --locked trunk@0.21.14`",
            false => {
                "run `make build` in a clone, or download it from https://github.com/trunk-rs/trunk/releases/tag/v0.21.14"
            }
        };
        return Err(format!("Trunk is missing: {advice}.").into());
    }
    Ok(())
}

fn said(program: &str, arguments: &[&str]) -> Option<String> {
    let output = command(program).args(arguments).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then_some(text)
}

/// A command without what Cargo tells this script about its own build, which would change the page's.
fn command(program: &str) -> Command {
    let mut command = Command::new(program);
    for (name, _) in env::vars_os() {
        let name = name.to_string_lossy();
        let is_kept = [
            "CARGO_HOME",
            "CARGO_NET_OFFLINE",
            "RUSTUP_HOME",
            "RUSTUP_TOOLCHAIN",
        ]
        .contains(&&*name);
        if !is_kept
            && ["CARGO", "RUST", "DEP_"]
                .iter()
                .any(|it| name.starts_with(it))
        {
            command.env_remove(&*name);
        }
    }
    for name in [
        "TARGET",
        "HOST",
        "PROFILE",
        "OPT_LEVEL",
        "DEBUG",
        "NUM_JOBS",
        "OUT_DIR",
    ] {
        command.env_remove(name);
    }
    command
}
