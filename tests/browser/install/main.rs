//! Installs the program `tabraft` outside the checkout like a user: from the package, and from a Git repository.
//! Then a browser opens the page that it serves, and writes a key. Also builds a project that uses the library.
//!
//! It needs `make test` and `make package` of the same commit. `make test-all` runs the `builds` beside the browser
//! cases, and the rest afterwards.

use std::fs;
use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitCode, Stdio};
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context, Result, bail, ensure};
use libtest_mimic::{Arguments, Trial};
use serde_json::Value;
use tabraft_browser_tests::browser::{Browser, Kind};
use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::http::{self, Headers};
use tabraft_browser_tests::tab::Tab;

/// Opens the page and writes a key.
const WRITE: &str = "while (!window.tabraft) await new Promise((over) => setTimeout(over, 50));
    await tabraft.ready;
    return (await tabraft.put('key', 'value')).index";

fn main() -> ExitCode {
    let trial = |name, test: fn() -> Result<()>| {
        Trial::test(name, move || {
            test().map_err(|error| format!("{error:#}").into())
        })
    };
    let trials = vec![
        trial("taken_port", taken_port),
        trial("builds", builds),
        trial("page_from_package", || serves_page("package")),
        trial("page_from_repository", || serves_page("repository")),
    ];
    let arguments = Arguments {
        test_threads: Some(1),
        ..Arguments::from_args()
    };
    libtest_mimic::run(&arguments, trials).exit_code()
}

/// Where the program from this source is installed.
fn root(source: &str) -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join(source)
}

/// Uses the library, and installs the program in both ways.
fn builds() -> Result<()> {
    let scratch = tempfile::Builder::new()
        .prefix("tabraft-install-")
        .tempdir()?;
    let scratch = scratch.path();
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
    install_from("package", install, scratch)?;
    let mut install = cargo(
        &["install", "--locked", "--git", &url, "tabraft-cli"],
        scratch,
    );
    install.env("TRUNK_BUILD_CARGO_PROFILE", "dev");
    install_from("repository", install, scratch)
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
    // Optimizing a module of that profile would take minutes.
    let module = |name: &str| copy.join(format!("web/modules/{name}.html"));
    replace(&module("app"), " data-wasm-opt=\"z\"", "")?;
    for name in ["app", "worker", "simulation"] {
        replace(&module(name), " />", " data-wasm-opt=\"0\" />")?;
    }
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
    let tomorrow = SystemTime::now() + Duration::from_secs(24 * 3600);
    for profile in ["debug", "wasm32-unknown-unknown/debug"] {
        for part in [".fingerprint", "build", "deps"] {
            let from = workspace().join("target").join(profile).join(part);
            if from.exists() {
                copy_dated(&from, &build.join(profile).join(part), tomorrow)?;
            }
        }
    }
    Ok(build)
}

fn copy_dated(from: &Path, to: &Path, date: SystemTime) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (path, copy) = (entry.path(), to.join(entry.file_name()));
        // Native programs are most of the bytes, and the page needs none of them.
        let is_program = from.ends_with("deps") && path.extension().is_none();
        if path.is_dir() {
            copy_dated(&path, &copy, date)?;
        } else if !is_program {
            fs::copy(path, &copy)?;
            fs::File::open(copy)?.set_modified(date)?;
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
    ensure!(
        output.status.success() && said.contains("read \"hello\""),
        "{said}{errors}"
    );
    println!(
        "library: the example ran after {} s",
        began.elapsed().as_secs()
    );
    Ok(())
}

fn install_from(source: &str, mut install: Command, scratch: &Path) -> Result<()> {
    let began = Instant::now();
    // Cargo.toml has these optimized whatever the environment says.
    for name in ["tabraft", "raft", "raft-proto", "protobuf", "serde_core"] {
        install.arg(format!(
            "--config=profile.release.package.{name}.opt-level=0"
        ));
    }
    // It compresses the page.
    install.arg("--config=profile.release.package.miniz_oxide.opt-level=2");
    install
        .args(["--quiet", "--force", "--root"])
        .arg(root(source));
    run(install.current_dir(scratch))?;
    println!("{source}: installed in {} s", began.elapsed().as_secs());
    Ok(())
}

/// The installed program serves a page that works. Its sources are gone by now.
#[tokio::main]
async fn serves_page(source: &str) -> Result<()> {
    let scratch = tempfile::tempdir()?;
    let mut server = Command::new(root(source).join("bin/tabraft"))
        .args(["--port", "0"])
        .current_dir(&scratch)
        .stdout(Stdio::piped())
        .spawn()
        .context("the program isn't installed: run the test `builds` first")?;
    let outcome = visit(&mut server, scratch.path()).await;
    server.kill()?;
    server.wait()?;
    outcome
}

async fn visit(server: &mut Child, scratch: &Path) -> Result<()> {
    let output = server.stdout.take().context("there is no output")?;
    let mut lines = BufReader::new(output).lines();
    let address = loop {
        let line = lines.next().context("the program ended")??;
        if let Some(address) = line.strip_prefix("Open http://") {
            break address.to_owned();
        }
    };
    let send = async |line, headers: Headers<'_>| http::request(&address, line, headers, b"").await;
    for (line, headers, status) in [
        ("GET /", &[][..], 200),
        ("GET /", &[("Host", "rebound.example")], 421),
        (
            "GET /worker.js",
            &[("Origin", "https://other.example")],
            403,
        ),
        ("GET /../Cargo.toml", &[], 404),
        ("POST /", &[], 405),
        ("GET /manual", &[], 307),
        ("GET /manual/", &[], 200),
        ("GET /manual/pictures/page.png", &[], 200),
    ] {
        let found = send(line, headers).await?.status();
        ensure!(found == status, "{line} with {headers:?}: {found}");
    }
    // A forwarded port has another number here. Files are compressed, and sent only if they have changed.
    let forwarded = [("Host", "localhost:9000"), ("Accept-Encoding", "gzip")];
    let page = send("GET /", &forwarded).await?;
    let header = |name: &str| {
        let value = page
            .headers()
            .get(name)
            .and_then(|value| value.to_str().ok());
        value.with_context(|| format!("the page has no {name}"))
    };
    ensure!(header("content-encoding")? == "gzip");
    let policy = header("content-security-policy")?;
    ensure!(
        policy.contains("frame-ancestors 'self' http://localhost:*"),
        "{policy}"
    );
    let again = [
        forwarded[0],
        forwarded[1],
        ("If-None-Match", header("etag")?),
    ];
    let unchanged = send("GET /", &again).await?.status();
    ensure!(unchanged == 304, "{unchanged}");

    let browser = Browser::start(Kind::Chromium, &scratch.join("browser")).await?;
    let tab = Tab::open_blank(&browser).await?;
    {
        let driver = browser.driver_at(&tab.window).await?;
        driver.goto(format!("http://{address}")).await?;
    }
    let index: u64 = tab.eval(WRITE, Value::Null).await?;
    tab.until("document.querySelector('a[href^=manual]')")
        .await?;
    let manual: String = tab
        .query("return document.querySelector('a[href^=manual]').href")
        .await?;
    tab.navigate(&manual).await?;
    tab.until("document.querySelector('article h1')").await?;
    browser.kill().await?;
    ensure!(index > 0, "the write has no index");
    Ok(())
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
