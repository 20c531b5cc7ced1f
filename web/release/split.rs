//! Splits the page's program in two: the functions that a first visit calls, and the rest. `rest.js` loads the rest soon
//! after the page has opened.
//!
//! Binaryen's `wasm-split` does the work. To find out which functions a first visit calls, this opens the page
//! with a program that counts them.

use std::collections::hash_map::DefaultHasher;
use std::fs;
use std::hash::Hasher;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use futures_util::future::join_all;
use serde_json::Value;
use tabraft_browser_tests::browser::{Browser, Kind};
use tabraft_browser_tests::build::copy;
use tabraft_browser_tests::runner::is_ci;
use tabraft_browser_tests::server::{MOUNT, Server};
use tabraft_browser_tests::tab::Tab;

/// Older versions of `wasm-split` damage the program.
const OLDEST: u32 = 118;
const BROWSERS: [Kind; 3] = [Kind::Chromium, Kind::Firefox, Kind::WebKit];
/// What rustc's output uses. `wasm-split` must know.
const FEATURES: [&str; 7] = [
    "--enable-bulk-memory",
    "--enable-exception-handling",
    "--enable-multivalue",
    "--enable-mutable-globals",
    "--enable-nontrapping-float-to-int",
    "--enable-reference-types",
    "--enable-sign-ext",
];
/// The query strings of the pages that are opened, one after the other. Together they have the usual ways to join a
/// cluster.
const VISITS: [&str; 10] = [
    "",
    "",
    "?cluster=hosts&nodes=3&host=1",
    "?cluster=hosts&nodes=3&host=2",
    "?cluster=hosts&nodes=3&host=3",
    "?cluster=tab&nodes=3&host=auto&revive=manual",
    "?cluster=tab&host=none",
    // These two take a node over.
    "?cluster=tab&host=2",
    "?cluster=tab&host=3&view=node",
    "?cluster=lesson&experiment=leader-crash",
];
/// Some work is done only once per origin, and what it calls depends on the order of events. So this many more visits
/// each get a new origin.
const FIRST_VISITS: usize = 4;
/// The query strings of the visits that move a node to its own window. That causes an election, and a visitor's page may draw
/// any step of it. With a delay, each step lasts long enough for the page to draw it.
const WINDOW_VISITS: [&str; 4] = ["", "", "?link_delay_ms=200", "?link_delay_ms=200"];
/// start.js loads the rest after two seconds.
const IDLE: Duration = Duration::from_secs(3);
/// Writes a key as early as possible, and returns the counts as `wasm-split` wants them. Browsers load nothing for a page that
/// is being closed, so what it calls then belongs to the first part. The rest never arrives, so that nothing counts that waits for it.
const COUNTS: &str = "export const loadRest = () => new Promise(() => {});
window.waitsForRest = true;
const early = setInterval(() => {
    if (!window.tabraft) return;
    clearInterval(early);
    tabraft.put('early', '1', { timeoutMs: 30000 }).catch(() => {});
}, 1);
window.countedCalls = async () => {
    dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true }));
    await new Promise((over) => setTimeout(over, 300));
    const size = wasm.__write_profile(0, 0);
    const at = wasm.__wbindgen_malloc(size, 4) >>> 0;
    wasm.__write_profile(at, size);
    return Array.from(new Uint8Array(wasm.memory.buffer, at, size));
};";
/// The beginning of the line where wasm-bindgen's script lists what the program imports.
const IMPORTS: &str = "        \"./app_bg.js\": import0,\n";

/// Splits the build in this folder, as far as this machine can. Says what the build lacks, which is an error in CI.
pub async fn run(folder: &Path) -> Result<()> {
    let page = fs::read_to_string(folder.join("index.html"))?;
    let program = Program::of(folder, &page)?;
    if program.rest().exists() {
        println!("{} is already split", folder.display());
        return Ok(());
    }
    let missing = BROWSERS.iter().filter(|it| !it.is_installed());
    let missing: Vec<&str> = missing.map(|it| it.name()).collect();
    let not_split = "The page's program stays in one file, so visitors download all of it before their first write.";
    if !has_wasm_split() {
        return warn(&format!(
            "wasm-split {OLDEST} or later is missing. {not_split}"
        ));
    }
    if missing.len() == BROWSERS.len() {
        return warn(&format!("No browser with a driver was found. {not_split}"));
    }
    split(&program, &page).await?;
    match missing.is_empty() {
        true => Ok(()),
        false => warn(&format!(
            "The split doesn't know what the page calls in {}. There, the first write may wait for the second file.",
            missing.join(" and ")
        )),
    }
}

fn warn(lack: &str) -> Result<()> {
    let advice = "`make setup` installs what this system has packages for.";
    ensure!(!is_ci(), "{lack} {advice}");
    eprintln!(
        "\nWARNING: dist/ works, but differs from a published release.\n  {lack}\n  {advice}\n"
    );
    Ok(())
}

async fn split(program: &Program, page: &str) -> Result<()> {
    let folder = &program.folder;
    let scratch = tempfile::tempdir()?;
    let counted = scratch.path().join("first-visit");
    count(program, scratch.path(), &counted).await?;

    let [first, rest] = ["first", "rest"].map(|it| scratch.path().join(it));
    wasm_split(&[
        "--split".as_ref(),
        program.wasm().as_ref(),
        "--profile".as_ref(),
        counted.as_ref(),
        "--import-namespace=first".as_ref(),
        "--placeholder-namespace=rest".as_ref(),
        "-o1".as_ref(),
        first.as_ref(),
        "-o2".as_ref(),
        rest.as_ref(),
    ])?;
    let [first, rest] = [fs::read(first)?, fs::read(rest)?];
    let imports = format!("{IMPORTS}        \"rest\": placeholders,\n");
    let script = program.script_with(IMPORTS, &imports, include_str!("rest.js"))?;

    // A name with a digest identifies the content of all three files.
    let mut digest = DefaultHasher::new();
    for part in [script.as_bytes(), &first, &rest] {
        digest.write(part);
    }
    let split = Program {
        name: format!("app-{:016x}", digest.finish()),
        folder: folder.clone(),
    };
    fs::write(split.script(), script)?;
    fs::write(split.wasm(), &first)?;
    fs::write(split.rest(), &rest)?;
    fs::write(
        folder.join("index.html"),
        page.replace(&program.name, &split.name),
    )?;
    fs::remove_file(program.script())?;
    fs::remove_file(program.wasm())?;
    tabraft_release::number(folder)?;
    println!(
        "The first visit needs {} KB of the page's program, and {} KB can wait",
        first.len() / 1_000,
        rest.len() / 1_000
    );
    Ok(())
}

/// The files of the page's program.
struct Program {
    folder: PathBuf,
    name: String,
}

impl Program {
    fn of(folder: &Path, page: &str) -> Result<Self> {
        let found = page
            .split_once("name=\"program\" content=\"./")
            .and_then(|(_, it)| it.split_once(".js\""));
        let (name, _) = found.context("index.html names no program")?;
        Ok(Self {
            folder: folder.to_owned(),
            name: name.to_owned(),
        })
    }

    fn script(&self) -> PathBuf {
        self.folder.join(format!("{}.js", self.name))
    }

    fn wasm(&self) -> PathBuf {
        self.folder.join(format!("{}_bg.wasm", self.name))
    }

    fn rest(&self) -> PathBuf {
        self.folder.join(format!("{}_rest.wasm", self.name))
    }

    /// The program's script with a replacement, and with more at its end.
    fn script_with(&self, from: &str, to: &str, more: &str) -> Result<String> {
        let script = fs::read_to_string(self.script())?;
        ensure!(
            script.matches(from).count() == 1,
            "wasm-bindgen's script has changed: {from:?} isn't there once"
        );
        Ok(format!("{}\n{more}", script.replace(from, to)))
    }
}

/// Visits the page in each installed browser. Saves which functions that called.
async fn count(program: &Program, scratch: &Path, counted: &Path) -> Result<()> {
    let counting = Program {
        folder: scratch.join("page"),
        name: program.name.clone(),
    };
    copy(&program.folder, &counting.folder)?;
    wasm_split(&[
        "--instrument".as_ref(),
        program.wasm().as_ref(),
        "-o".as_ref(),
        counting.wasm().as_ref(),
    ])?;
    fs::write(
        counting.script(),
        program.script_with(IMPORTS, IMPORTS, COUNTS)?,
    )?;

    let installed = BROWSERS.into_iter().filter(|it| it.is_installed());
    let visits = installed.map(|kind| visit(kind, &counting.folder, scratch.join(kind.name())));
    let mut visits = join_all(visits).await;
    // Together, the browsers keep the machine busy. On an idle one, things happen in another order.
    if Kind::Chromium.is_installed() {
        visits.push(first_visits(&counting.folder, scratch.join("idle")).await);
    }
    let mut counts = vec![];
    for visited in visits {
        // The other browsers call nearly the same functions.
        match visited {
            Ok(more) => counts.extend(more),
            Err(error) => eprintln!("WARNING: a visit failed, so its calls don't count: {error}"),
        }
    }
    ensure!(!counts.is_empty(), "no visit of the page succeeded");
    let merge = ["--merge-profiles".as_ref(), "-o".as_ref(), counted.as_ref()];
    let counts = counts.iter().map(AsRef::as_ref);
    wasm_split(&merge.into_iter().chain(counts).collect::<Vec<_>>())
}

/// Opens the page in several ways and writes keys. Returns the file with each page's counts.
async fn visit(kind: Kind, page: &Path, scratch: PathBuf) -> Result<Vec<PathBuf>> {
    let server = Server::start(page, MOUNT).await?;
    let browser = Browser::start(kind, &scratch).await?;
    let mut tabs = vec![];
    for query in VISITS {
        tabs.push(Tab::open(&browser, &server.page(query)).await?);
        tokio::time::sleep(IDLE).await;
    }
    for tab in &tabs {
        tab.press_put().await?;
        tab.put("key", "value").await?;
        tab.get("key").await?;
    }
    let mut counts = vec![];
    for (n, tab) in tabs.iter().enumerate() {
        counts.push(save_counts(tab, &scratch, n).await?);
    }
    browser.kill().await?;
    Ok(counts)
}

/// Does the same as new visitors who write at once, and as others who press *Open a window for each node*.
async fn first_visits(page: &Path, scratch: PathBuf) -> Result<Vec<PathBuf>> {
    let browser = Browser::start(Kind::Chromium, &scratch).await?;
    let tab = Tab::open_blank(&browser).await?;
    let mut counts = vec![];
    for n in 0..FIRST_VISITS {
        let server = Server::start(page, MOUNT).await?;
        tab.go_to(&server.page("")).await?;
        tab.press_put().await?;
        tokio::time::sleep(IDLE).await;
        counts.push(save_counts(&tab, &scratch, n).await?);
    }
    for query in WINDOW_VISITS {
        let server = Server::start(page, MOUNT).await?;
        tab.go_to(&server.page(query)).await?;
        let window = tab.press_for_window("side-by-side").await?;
        // *Keep writing* begins when the node has moved.
        window.claims("counter", "NoneLost").await?;
        tokio::time::sleep(IDLE).await;
        for tab in [&tab, &window] {
            counts.push(save_counts(tab, &scratch, counts.len()).await?);
        }
        window.close().await?;
    }
    browser.kill().await?;
    Ok(counts)
}

async fn save_counts(tab: &Tab, folder: &Path, n: usize) -> Result<PathBuf> {
    let bytes: Vec<u8> = tab.eval("return await countedCalls()", Value::Null).await?;
    let file = folder.join(format!("visit-{n}"));
    fs::write(&file, bytes)?;
    Ok(file)
}

fn has_wasm_split() -> bool {
    let Ok(told) = Command::new("wasm-split").arg("--version").output() else {
        return false;
    };
    let told = String::from_utf8_lossy(&told.stdout);
    let version: Option<u32> = told.split_whitespace().find_map(|it| it.parse().ok());
    version.is_some_and(|it| it >= OLDEST)
}

fn wasm_split(arguments: &[&std::ffi::OsStr]) -> Result<()> {
    let mut command = Command::new("wasm-split");
    // Only these two modes read a program.
    if arguments[0] != "--merge-profiles" {
        command.args(FEATURES);
    }
    let ended = command.args(arguments).status();
    let ended = ended.context("wasm-split doesn't run: `make setup` installs it")?;
    ensure!(ended.success(), "wasm-split failed: {ended}");
    Ok(())
}
