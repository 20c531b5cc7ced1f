//! Makes builds for a test to serve: numbered copies of the release build that include the collector.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;
use axum::http::StatusCode;
use axum::response::IntoResponse;
use tabraft_browser_tests::build::{between, copy, numberless};
use tabraft_browser_tests::case::{Case, dist, workspace};
use tabraft_browser_tests::runner::Missing;
use tabraft_browser_tests::server::{COLLECTOR, MOUNT, file, with_collector};
use tabraft_browser_tests::tab::Tab;

/// Only a release build knows the size of its wasm module, and downloads its workers' files in advance.
pub fn needs_release() -> Result<()> {
    if fs::read_to_string(dist().join("index.html"))?.contains("data-bytes") {
        return Ok(());
    }
    Err(Missing("this is no release build: run `make build`".into()).into())
}

/// Serves the page as a visitor gets it. Other tests get it without its build's number.
pub fn serve_with_number(case: &Case) {
    case.server.behave(|path, bytes| {
        Some(match bytes {
            Some(page) if path == MOUNT => file(
                path,
                with_collector(&page, "/_harness/script/collector.js").ok()?,
            ),
            Some(bytes) => file(path, bytes),
            None => StatusCode::NOT_FOUND.into_response(),
        })
    });
}

/// Waits until a page with a build number has done what it does by itself after it has opened.
pub async fn until_settled(tab: &Tab) -> Result<()> {
    let has_loaded =
        "performance.getEntriesByType('resource').some(({ name }) => name.includes('/version.js'))";
    let is_development = "!document.querySelector('meta[name=build]').content";
    tab.until(&format!("{is_development} || {has_loaded}"))
        .await
}

pub struct Build {
    pub folder: PathBuf,
    /// The number, as in its page and its service worker.
    pub number: String,
}

impl Build {
    /// Copies the release build into a new folder.
    pub fn first(folder: &Path) -> Result<Self> {
        copy(&dist(), folder)?;
        let page = fs::read(folder.join("index.html"))?;
        fs::write(
            folder.join("index.html"),
            with_collector(&page, &format!("{MOUNT}collector.js"))?,
        )?;
        fs::write(folder.join("collector.js"), COLLECTOR)?;
        let loader = fs::read_to_string(folder.join("worker_loader.js"))?;
        fs::write(
            folder.join("worker_loader.js"),
            format!("{COLLECTOR}\n{loader}"),
        )?;
        Self::finished(folder)
    }

    /// Makes a different build from this one: the program's files have other names, and the page and the
    /// workers report `edition`.
    pub fn another(&self, folder: &Path, edition: &str) -> Result<Self> {
        copy(&self.folder, folder)?;
        let page = fs::read_to_string(folder.join("index.html"))?;
        let program = between(&page, "content=\"./app-", ".js\"")?;
        let renamed = format!("{program}{edition}");
        for end in [".js", "_bg.wasm"] {
            fs::rename(
                folder.join(format!("app-{program}{end}")),
                folder.join(format!("app-{renamed}{end}")),
            )?;
        }
        fs::write(
            folder.join("index.html"),
            page.replace(&format!("app-{program}"), &format!("app-{renamed}")),
        )?;
        for (name, says) in [
            (
                format!("app-{renamed}.js"),
                format!("window.edition = {edition:?};"),
            ),
            (
                "worker_loader.js".into(),
                format!("console.info(\"edition\", {edition:?});"),
            ),
        ] {
            let script = fs::read_to_string(folder.join(&name))?;
            fs::write(folder.join(&name), format!("{script}\n{says}\n"))?;
        }
        Self::finished(folder)
    }

    /// Makes a development build, which has no number in its page and lists no files in its `sw.js`.
    pub fn for_development(&self, folder: &Path) -> Result<PathBuf> {
        copy(&self.folder, folder)?;
        let page = fs::read_to_string(folder.join("index.html"))?;
        fs::write(folder.join("index.html"), numberless(&page)?)?;
        fs::copy(workspace().join("www/sw.js"), folder.join("sw.js"))?;
        Ok(folder.to_owned())
    }

    fn finished(folder: &Path) -> Result<Self> {
        Ok(Self {
            folder: folder.to_owned(),
            number: tabraft_release::number(folder)?,
        })
    }
}
