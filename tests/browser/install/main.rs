//! Installs the program `tabraft` outside the checkout like a user: from the package, and from a Git repository.
//! Then a browser opens the page that it serves, and writes a key. Also builds a project that uses the library.
//!
//! `make test-all` runs this after it has made a package.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;
use tabraft_browser_tests::browser::{Browser, Kind};
use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::tab::Tab;

/// Opens the page and writes a key.
const WRITE: &str = "while (!window.tabraft) await new Promise((over) => setTimeout(over, 50));
    await tabraft.ready;
    return (await tabraft.put('key', 'value')).index";

#[tokio::main]
async fn main() -> Result<()> {
    let scratch = tempfile::Builder::new()
        .prefix("tabraft-install-")
        .tempdir()?;
    let scratch = scratch.path();
    taken_port()?;
    let package = package()?;
    run(Command::new("tar")
        .arg("xzf")
        .arg(&package)
        .arg("-C")
        .arg(scratch))?;
    let name = package.file_name().context("the package has no name")?;
    let sources = scratch.join(name.to_string_lossy().replace(".tar.gz", ""));
    let url = repository(&sources, scratch)?;
    library(scratch, &url)?;

    let mut install = cargo(&["install", "--locked", "--path"], scratch);
    install.arg(sources.join("web/program"));
    installed("package", install, scratch).await?;
    let install = cargo(
        &["install", "--locked", "--git", &url, "tabraft-cli"],
        scratch,
    );
    installed("repository", install, scratch).await
}

/// Makes a repository of the sources, without the page. Returns its URL.
///
/// Installing from it also builds the page. With the profile and the compiled crates of `make test`, that takes minutes less.
fn repository(sources: &Path, scratch: &Path) -> Result<String> {
    let copy = scratch.join("repository");
    run(Command::new("cp").arg("-R").arg(sources).arg(&copy))?;
    fs::remove_dir_all(copy.join("web/program/page"))?;
    let build = compiled_crates(scratch)?;
    // Cargo reuses a crate only if this is the same. The page's build doesn't see the variable.
    let incremental = std::env::var("CARGO_INCREMENTAL").as_deref() != Ok("0");
    let settings =
        format!("[build]\nbuild-dir = {build:?}\nincremental = {incremental}\n\n[target");
    replace(&copy.join(".cargo/config.toml"), "[target", &settings)?;
    // Otherwise this would count, and optimizing such a program takes minutes.
    replace(&copy.join("www/index.html"), " data-wasm-opt=\"z\"", "")?;
    let link = "rel=\"rust\"";
    replace(
        &copy.join("www/index.html"),
        link,
        &format!("{link} data-cargo-profile=\"dev\" data-wasm-opt=\"0\""),
    )?;
    for arguments in [
        &["init", "--quiet"][..],
        &["add", "--all"],
        &[
            "-c",
            "user.name=test",
            "-c",
            "user.email=test@localhost",
            "commit",
            "--quiet",
            "--message=all",
        ],
    ] {
        run(Command::new("git").args(arguments).current_dir(&copy))?;
    }
    Ok(format!("file://{}", copy.display()))
}

/// Copies what the checkout has compiled, so that a build from other sources changes nothing there. Returns the folder.
///
/// The copies are dated tomorrow. Otherwise Cargo would compile the same sources again, because Git has just written them.
fn compiled_crates(scratch: &Path) -> Result<PathBuf> {
    let build = scratch.join("build");
    for profile in ["debug", "wasm32-unknown-unknown/debug"] {
        fs::create_dir_all(build.join(profile))?;
        for part in [".fingerprint", "build", "deps"] {
            let from = workspace().join("target").join(profile).join(part);
            if from.exists() {
                run(Command::new("cp")
                    .arg("-R")
                    .arg(from)
                    .arg(build.join(profile)))?;
            }
        }
    }
    set_dates(&build, SystemTime::now() + Duration::from_secs(24 * 3600))?;
    Ok(build)
}

fn set_dates(folder: &Path, date: SystemTime) -> Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            set_dates(&path, date)?;
        } else {
            fs::File::open(path)?.set_modified(date)?;
        }
    }
    Ok(())
}

fn replace(file: &Path, from: &str, to: &str) -> Result<()> {
    let text = fs::read_to_string(file)?;
    ensure!(text.contains(from), "{} lacks {from}", file.display());
    Ok(fs::write(file, text.replace(from, to))?)
}

/// `make serve` says that its port is taken before it builds anything.
fn taken_port() -> Result<()> {
    let taken = TcpListener::bind("127.0.0.1:0")?;
    let port = taken.local_addr()?.port();
    let mut make = Command::new("make");
    make.args(["serve", &format!("PORT={port}")]);
    let said = String::from_utf8(make.current_dir(workspace()).output()?.stdout)?;
    ensure!(said.contains(&format!("Port {port} is taken")), "{said}");
    Ok(())
}

/// The newest package.
fn package() -> Result<PathBuf> {
    let folder = fs::read_dir(workspace().join("target/package"));
    let folder = folder.context("there is no package: run `make package` first")?;
    let packages = folder.filter_map(|it| Some(it.ok()?.path()));
    let packages = packages.filter(|it| it.to_string_lossy().ends_with(".tar.gz"));
    let newest = packages.max_by_key(|it| it.metadata().and_then(|it| it.modified()).ok());
    newest.context("there is no package: run `make package` first")
}

/// A new project adds the library and runs the example.
fn library(scratch: &Path, url: &str) -> Result<()> {
    let began = Instant::now();
    let project = scratch.join("project");
    run(cargo(&["new", "--quiet", "--vcs", "none"], scratch).arg(&project))?;
    run(cargo(&["add", "--quiet", "tabraft", "--git", url], scratch).current_dir(&project))?;
    let patch =
        format!("[patch.crates-io]\nprotobuf-build = {{ git = {url:?} }}\n\n[dependencies]");
    replace(&project.join("Cargo.toml"), "[dependencies]", &patch)?;
    let example = workspace().join("tests/examples/three_replicas.rs");
    fs::copy(example, project.join("src/main.rs"))?;
    let output = cargo(&["run", "--quiet", "--release"], scratch)
        .current_dir(&project)
        .output()?;
    let said = String::from_utf8(output.stdout)?;
    let errors = String::from_utf8_lossy(&output.stderr);
    let reads = said.matches("Value(Some(b\"hello\"))").count();
    ensure!(output.status.success() && reads == 3, "{said}{errors}");
    println!(
        "library: the example ran after {} s",
        began.elapsed().as_secs()
    );
    Ok(())
}

/// Installs the program and uses it.
async fn installed(what: &str, mut install: Command, scratch: &Path) -> Result<()> {
    let began = Instant::now();
    let root = scratch.join(what);
    // Cargo.toml has these optimized whatever the environment says.
    for name in ["tabraft", "raft", "raft-proto", "protobuf", "serde_core"] {
        install.arg(format!(
            "--config=profile.release.package.{name}.opt-level=0"
        ));
    }
    run(install
        .arg("--quiet")
        .arg("--root")
        .arg(&root)
        .current_dir(scratch))?;
    let took = began.elapsed().as_secs();
    let program = root.join("bin/tabraft");

    let mut server = Command::new(&program)
        .args(["--port", "0"])
        .current_dir(scratch)
        .stdout(Stdio::piped())
        .spawn()?;
    let outcome = visited(&mut server, &root).await;
    server.kill()?;
    server.wait()?;
    outcome.with_context(|| format!("installed from the {what}"))?;
    println!("{what}: installed in {took} s, and the page wrote a key");
    Ok(())
}

async fn visited(server: &mut Child, root: &Path) -> Result<()> {
    let output = server.stdout.take().context("there is no output")?;
    let mut lines = BufReader::new(output).lines();
    let address = loop {
        let line = lines.next().context("the program ended")??;
        if let Some(address) = line.strip_prefix("Open http://") {
            break address.to_owned();
        }
    };
    for (what, request, status) in [
        (
            "the page",
            format!("GET / HTTP/1.1\r\nHost: {address}\r\n"),
            "200",
        ),
        (
            "another name",
            "GET / HTTP/1.1\r\nHost: rebound.example\r\n".to_owned(),
            "421",
        ),
        (
            "another website",
            format!(
                "GET /worker.js HTTP/1.1\r\nHost: {address}\r\nOrigin: https://other.example\r\n"
            ),
            "403",
        ),
        (
            "a missing file",
            format!("GET /../Cargo.toml HTTP/1.1\r\nHost: {address}\r\n"),
            "404",
        ),
        (
            "a write",
            format!("POST / HTTP/1.1\r\nHost: {address}\r\nContent-Length: 0\r\n"),
            "405",
        ),
    ] {
        let answer = answer(&address, &request)?;
        ensure!(
            answer.starts_with(&format!("HTTP/1.1 {status} ")),
            "{what}: {answer}"
        );
    }
    // A forwarded port has another number here. Files are compressed, and sent only if they have changed.
    let again = "GET / HTTP/1.1\r\nHost: localhost:9000\r\nAccept-Encoding: gzip\r\n";
    let found = answer(&address, again)?;
    ensure!(found.contains("content-encoding: gzip"), "{found}");
    ensure!(
        found.contains("frame-ancestors 'self' http://localhost:*"),
        "{found}"
    );
    let tag = found
        .split("etag: ")
        .nth(1)
        .and_then(|it| it.lines().next());
    let tag = tag.context("the page has no tag")?;
    let unchanged = answer(&address, &format!("{again}If-None-Match: {tag}\r\n"))?;
    ensure!(unchanged.starts_with("HTTP/1.1 304 "), "{unchanged}");

    let browser = Browser::start(Kind::Chromium, &root.join("browser")).await?;
    let tab = Tab::open_blank(&browser).await?;
    {
        let driver = browser.driver_at(&tab.window).await?;
        driver.goto(format!("http://{address}")).await?;
    }
    let index: u64 = tab.eval(WRITE, Value::Null).await?;
    browser.kill().await?;
    ensure!(index > 0, "the write has no index");
    Ok(())
}

/// Sends a request and returns the head of the answer.
fn answer(address: &str, request: &str) -> Result<String> {
    let mut connection = TcpStream::connect(address)?;
    connection.write_all(format!("{request}Connection: close\r\n\r\n").as_bytes())?;
    let mut answer = vec![];
    connection.read_to_end(&mut answer)?;
    let answer = String::from_utf8_lossy(&answer);
    let head = answer.split("\r\n\r\n").next();
    Ok(head.unwrap_or_default().to_owned())
}

/// Cargo as a user runs it, without what the test's own Cargo has set. It doesn't optimize much, and compiles each
/// dependency once for all steps.
fn cargo(arguments: &[&str], scratch: &Path) -> Command {
    let mut command = Command::new("cargo");
    for (name, _) in std::env::vars_os() {
        let name = name.to_string_lossy();
        if name.starts_with("CARGO") && name != "CARGO_HOME" {
            command.env_remove(&*name);
        }
    }
    for (setting, value) in [
        ("OPT_LEVEL", "0"),
        ("LTO", "off"),
        ("CODEGEN_UNITS", "16"),
        ("PANIC", "abort"),
    ] {
        command.env(format!("CARGO_PROFILE_RELEASE_{setting}"), value);
    }
    // A build that wants protoc uses this one, and fails.
    command.env("PROTOC", scratch.join("no-protoc"));
    command.env("CARGO_TARGET_DIR", scratch.join("target"));
    command.args(arguments);
    command
}

fn run(command: &mut Command) -> Result<()> {
    let status = command.status().with_context(|| format!("{command:?}"))?;
    if !status.success() {
        bail!("{command:?} failed: {status}");
    }
    Ok(())
}
