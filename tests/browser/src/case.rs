//! What each test gets: a server, a browser and names for clusters. Also saves evidence when a test fails.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use anyhow::{Context, Result};
use tempfile::TempDir;
use thirtyfour::WindowHandle;

use crate::browser::{Browser, Kind, Purpose};
use crate::ensure_kept;
use crate::server::{MOUNT, Server};
use crate::tab::Tab;
use crate::wait::{SOON, eventually};

/// The workspace's root folder.
pub fn workspace() -> PathBuf {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    package.ancestors().nth(2).unwrap_or(package).to_owned()
}

/// The build to test: the one that `TABRAFT_DIST` names, or else the newest of `make build` and `make serve`.
pub fn dist() -> PathBuf {
    if let Some(named) = std::env::var_os("TABRAFT_DIST") {
        return named.into();
    }
    let builds = ["target/page", "dist"].map(|folder| workspace().join(folder));
    let built = |folder: &PathBuf| folder.join("index.html").metadata()?.modified();
    let newest = builds.into_iter().max_by_key(|folder| built(folder).ok());
    newest.unwrap_or_default()
}

/// How long to wait for each piece of evidence from a tab, which may hang.
const EVIDENCE: Duration = Duration::from_secs(10);

/// A browser and the folder of its profile. Tests can use it one after the other: each has its own server, and
/// so its own origin.
pub struct Home {
    browser: Arc<Browser>,
    folder: TempDir,
}

impl Home {
    pub async fn new(purpose: Purpose, kind: Kind) -> Result<Self> {
        let folder = folder()?;
        let browser = Browser::start_for(purpose, kind, folder.path()).await?;
        Ok(Self { browser, folder })
    }

    /// Kills the browser and deletes its profile.
    pub async fn end(self) -> Result<()> {
        if self.browser.driver().await.is_ok() {
            self.browser.kill().await?;
        }
        Ok(self.folder.close()?)
    }
}

fn folder() -> Result<TempDir> {
    Ok(tempfile::Builder::new()
        .prefix("tabraft-browser-")
        .tempdir()?)
}

pub struct Case {
    pub name: String,
    /// Set if the test runs once for each of several variants, such as seeds.
    pub variant: Option<String>,
    pub server: Server,
    pub browser: Arc<Browser>,
    /// The tabs opened so far, for screenshots after a failure.
    tabs: Mutex<Vec<Tab>>,
    folder: TempDir,
    home: Home,
}

impl Case {
    pub async fn start_in(home: Home, name: &str) -> Result<Self> {
        Self::start_with(&dist(), home, name).await
    }

    /// Does the same with the build in this folder.
    pub async fn start_with(build: &Path, home: Home, name: &str) -> Result<Self> {
        Ok(Self {
            name: name.to_owned(),
            variant: None,
            server: Server::start(build, MOUNT).await?,
            browser: home.browser.clone(),
            tabs: Mutex::default(),
            folder: folder()?,
            home,
        })
    }

    pub fn kind(&self) -> Kind {
        self.browser.kind
    }

    /// The page's URL for one of this test's clusters. `query` is appended to the query string, such as
    /// `&host=1`.
    pub fn url(&self, cluster: &str, query: &str) -> String {
        let case = self.name.replace('_', "-");
        self.server
            .page(&format!("?cluster={case}-{cluster}{query}"))
    }

    /// Opens the page in a new tab and waits until `tabraft.ready` resolves.
    pub async fn open(&self, cluster: &str, query: &str) -> Result<Tab> {
        self.open_at(&self.url(cluster, query)).await
    }

    /// Does the same for any URL of the page.
    pub async fn open_at(&self, url: &str) -> Result<Tab> {
        let tab = Tab::open_blank(&self.browser).await?;
        self.keep(&tab);
        tab.go_to(url).await?;
        Ok(tab)
    }

    /// Opens a tab that hosts all nodes of the cluster `main`, and waits for a leader.
    pub async fn open_healthy(&self, nodes: usize, query: &str) -> Result<Tab> {
        let query = format!("&nodes={nodes}&host=auto{query}");
        let tab = self.open("main", &query).await?;
        tab.healthy(nodes).await?;
        Ok(tab)
    }

    /// Opens a tab that hosts three nodes and one that hosts none, and waits for a leader.
    pub async fn open_with_client(&self) -> Result<(Tab, Tab)> {
        let host = self.open("main", "&nodes=3&host=auto").await?;
        let client = self.open("main", "&nodes=3&host=none").await?;
        client.healthy(3).await?;
        Ok((host, client))
    }

    /// Waits until a page has opened a tab that isn't among `before`, and until that is ready.
    pub async fn opened_tab(&self, before: &[WindowHandle]) -> Result<Tab> {
        let window = eventually("the tab to open", SOON, async || {
            let mut windows = self.browser.windows().await?.into_iter();
            let new = windows.find(|window| !before.contains(window));
            new.context("there is no new tab")
        })
        .await?;
        let browser = self.browser.clone();
        let tab = Tab { browser, window };
        self.keep(&tab);
        tab.ready().await?;
        Ok(tab)
    }

    /// Opens a tab that hosts one replica.
    pub async fn open_host(&self, cluster: &str, query: &str, id: u64) -> Result<Tab> {
        self.open(cluster, &format!("{query}&host={id}")).await
    }

    /// A folder for files. It is deleted at the end of the test.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// Opens one tab for each of three replicas and waits for a leader. Returns the tabs in the order of the
    /// replicas' ids. `query` is appended to each tab's query string.
    pub async fn open_three(&self, cluster: &str, query: &str) -> Result<[Tab; 3]> {
        let query = &format!("&nodes=3{query}");
        let one = self.open_host(cluster, query, 1).await?;
        let two = self.open_host(cluster, query, 2).await?;
        let three = self.open_host(cluster, query, 3).await?;
        three.healthy(3).await?;
        Ok([one, two, three])
    }

    /// Adds a tab that the page itself opened to the test's tabs.
    pub fn keep(&self, tab: &Tab) {
        self.tabs
            .lock()
            .unwrap_or_else(|it| it.into_inner())
            .push(tab.clone());
    }

    /// Checks what must hold at the end of every test: no console errors, no panics, no missing files.
    pub async fn ensure_clean(&self) -> Result<()> {
        let errors = self.server.errors();
        ensure_kept!(errors.is_empty(), "there are console errors: {errors:#?}");
        let missing = self.server.missing();
        ensure_kept!(missing.is_empty(), "files weren't found (404): {missing:?}");
        let severe = self.severe().await?;
        ensure_kept!(
            severe.is_empty(),
            "there are errors in the browser's log: {severe:#?}"
        );
        Ok(())
    }

    /// Discards the errors so far, for a test that causes errors on purpose.
    pub async fn forget_errors(&self) -> Result<()> {
        self.server.forget();
        // Reading the log empties it.
        self.severe().await.map(drop)
    }

    /// Discards the failed connections from while the server was off. Any other error in the browser's log
    /// fails the test.
    pub async fn forget_unreachable(&self) -> Result<()> {
        let severe = self.severe().await?.into_iter();
        let other: Vec<_> = severe
            .filter(|it| !it.contains("net::ERR_CONNECTION_REFUSED"))
            .collect();
        ensure_kept!(
            other.is_empty(),
            "there are errors in the browser's log: {other:#?}"
        );
        Ok(())
    }

    /// Errors that only Chromium's own log contains, such as those of its network stack.
    async fn severe(&self) -> Result<Vec<String>> {
        if self.kind() != Kind::Chromium {
            return Ok(vec![]);
        }
        let log = self.browser.driver().await?.browser_log().await?;
        Ok(log
            .into_iter()
            .filter(|it| it.level == "SEVERE")
            .map(|it| it.message)
            .collect())
    }

    /// Saves what helps to find the cause of a failure. Returns the folder.
    pub async fn keep_evidence(&self) -> Result<Evidence> {
        let name = format!("{}-{}", self.kind().name(), self.name);
        let folder = workspace().join("target/browser-failures").join(name);
        if folder.exists() {
            std::fs::remove_dir_all(&folder)?;
        }
        std::fs::create_dir_all(&folder)?;
        let mut console = String::new();
        for line in self.server.lines() {
            console += &format!("{} [{}] {}\n", line.level, line.origin, line.text);
        }
        for path in self.server.missing() {
            console += &format!("404 {path}\n");
        }
        std::fs::write(folder.join("console.log"), console)?;
        let _ = std::fs::copy(self.browser.driver_log(), folder.join("driver.log"));
        for log in crate::etcd::logs(self.folder()) {
            std::fs::copy(&log, folder.join(log.file_name().unwrap_or_default()))?;
        }
        for (n, log) in self.browser.storage_logs().iter().enumerate() {
            let name = log.file_name().unwrap_or_default().to_string_lossy();
            let _ = std::fs::copy(log, folder.join(format!("storage-{n}-{name}")));
        }

        let tabs = self
            .tabs
            .lock()
            .unwrap_or_else(|it| it.into_inner())
            .clone();
        // This fails for a tab that was closed or killed.
        for (n, tab) in tabs.iter().enumerate() {
            let path = folder.join(format!("tab-{}.png", n + 1));
            let _ = tokio::time::timeout(EVIDENCE, tab.screenshot(&path)).await;
        }
        // A page that hangs would block the driver and so the other tabs.
        if let Ok(driver) = self.browser.driver().await {
            let _ = driver.set_script_timeout(EVIDENCE / 2).await;
        }
        let mut events = Vec::new();
        for (n, tab) in tabs.iter().enumerate() {
            let look = "return { url: location.href, status: await tabraft.status(), \
                        events: await tabraft.events({}) }";
            let state = tab.execute(look);
            let text = match tokio::time::timeout(EVIDENCE, state).await {
                Ok(Ok(state)) => {
                    if events.is_empty() {
                        events = last_events(&state["events"]);
                    }
                    serde_json::to_string_pretty(&state)?
                }
                Ok(Err(error)) => format!("{error:#}"),
                Err(_) => "no answer".to_owned(),
            };
            std::fs::write(folder.join(format!("tab-{}.json", n + 1)), text)?;
        }
        Ok(Evidence { folder, events })
    }

    pub async fn end(self) -> Result<()> {
        self.home.end().await
    }

    /// Ends the test, but not its browser.
    pub fn leave(self) -> Home {
        self.home
    }
}

/// What is left of a failed test.
pub struct Evidence {
    pub folder: PathBuf,
    /// The last events of the first tab that answered. Where only the output survives, they tell what the cluster did.
    pub events: Vec<String>,
}

const EVENTS_MAX: usize = 12;

/// Each with the seconds before the last one.
fn last_events(events: &serde_json::Value) -> Vec<String> {
    let all = events.as_array().map_or(&[][..], Vec::as_slice);
    let at = |event: &serde_json::Value| event["atMs"].as_f64().unwrap_or_default() / 1e3;
    let end = all.last().map_or(0.0, at);
    let text = |event| {
        format!(
            "{:+.1} s: {}",
            at(event) - end,
            event["text"].as_str().unwrap_or_default()
        )
    };
    all[all.len().saturating_sub(EVENTS_MAX)..]
        .iter()
        .map(text)
        .collect()
}
