//! Measures what a new visitor waits for: the download, and the first load of the page.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use axum::http::{HeaderName, StatusCode, header};
use axum::response::IntoResponse;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tabraft_browser_tests::case::{Case, dist};
use tabraft_browser_tests::server::{MOUNT, headers};
use tabraft_browser_tests::tab::Tab;
use tabraft_browser_tests::wait::{SOON, eventually};

use crate::cell::median;
use crate::network::Proxy;
use crate::options::Options;
use crate::stage::play;

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Download {
    pub files: Vec<File>,
    /// The files that a browser had requested until its first write was acknowledged.
    #[serde(default)]
    pub needed: BTreeSet<String>,
    /// The time from the navigation, with an empty profile, to the first acknowledged write of a new cluster
    /// with three nodes, all in this tab. The files come uncompressed from loopback.
    pub first_write_ms: f64,
    pub first_writes_ms: Vec<f64>,
    /// The same at 10 Mbit/s and 50 ms, with brotli.
    #[serde(default)]
    pub slow: Vec<Opening>,
}

/// Times since the navigation.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Opening {
    pub picture_ms: f64,
    pub write_ms: f64,
    /// The page's requests, each with its beginning and end.
    pub requests: Vec<(String, f64, f64)>,
}

impl Download {
    pub fn slow_ms(&self, of: fn(&Opening) -> f64) -> Option<f64> {
        median(self.slow.iter().map(of))
    }

    /// The compressed size of what a visitor needs for the first write.
    pub fn brotli_bytes(&self) -> u64 {
        let is_needed = |it: &&File| self.needed.contains(&*it.path.to_string_lossy());
        let needed = self.files.iter().filter(is_needed);
        needed.map(|it| it.brotli_bytes).sum()
    }
}

pub async fn measure(options: &Options) -> Result<Download> {
    let mut files = vec![];
    add(&dist(), &mut files)?;
    let (mut first_writes_ms, mut slow) = (vec![], vec![]);
    let mut needed: Option<BTreeSet<String>> = None;
    for _ in 0..options.runs.max(3) {
        let (opening, requested) = play(open_on_loopback).await?;
        first_writes_ms.push(opening.write_ms);
        slow.push(play(async |case| open_slowly(case, &files).await).await?);
        // A slow run may already have loaded more.
        needed = Some(match needed {
            Some(before) => before.intersection(&requested).cloned().collect(),
            None => requested,
        });
    }
    Ok(Download {
        files,
        needed: needed.unwrap_or_default(),
        first_write_ms: median(first_writes_ms.iter().copied())
            .context("the page wasn't loaded")?,
        first_writes_ms,
        slow,
    })
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct File {
    pub path: PathBuf,
    pub bytes: u64,
    pub brotli_bytes: u64,
    #[serde(skip)]
    brotli: Vec<u8>,
}

/// Compresses each file separately with the best quality, as a server sends it.
fn add(folder: &Path, files: &mut Vec<File>) -> Result<()> {
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            add(&path, files)?;
            continue;
        }
        let bytes = std::fs::read(&path)?;
        let mut packed = vec![];
        let mut writer = brotli::CompressorWriter::new(&mut packed, 1 << 16, 11, 24);
        writer.write_all(&bytes)?;
        drop(writer);
        files.push(File {
            path: path.strip_prefix(dist()).unwrap_or(&path).to_owned(),
            bytes: bytes.len() as u64,
            // A server sends a file uncompressed if compression would make it larger.
            brotli_bytes: packed.len().min(bytes.len()) as u64,
            brotli: packed,
        });
    }
    Ok(())
}

/// Files may be cached for ten minutes, as on GitHub Pages.
const HEADERS: [(HeaderName, &str); 2] = [
    (header::CONTENT_ENCODING, "br"),
    (header::CACHE_CONTROL, "max-age=600"),
];
const QUERY: &str = "?nodes=3";

/// Also returns which files were requested until the first write.
async fn open_on_loopback(case: &Case) -> Result<(Opening, BTreeSet<String>)> {
    let opening = open(case, &case.server.page(QUERY)).await?;
    Ok((opening, case.server.served().into_iter().collect()))
}

async fn open_slowly(case: &Case, files: &[File]) -> Result<Opening> {
    let named = |it: &File| (it.path.to_string_lossy().into_owned(), it.brotli.clone());
    let files: BTreeMap<String, Vec<u8>> = files.iter().map(named).collect();
    case.server.behave(move |path, _| {
        let name = path
            .strip_prefix(MOUNT)
            .filter(|it| !it.is_empty())
            .unwrap_or("index.html");
        Some(match files.get(name) {
            Some(file) => (headers(name), HEADERS, file.clone()).into_response(),
            None => StatusCode::NOT_FOUND.into_response(),
        })
    });
    let proxy = Proxy::start(case.server.address()).await?;
    open(case, &format!("http://{}{MOUNT}{QUERY}", proxy.address)).await
}

/// Loads the page once, and writes as soon as possible. The page's clock starts with the navigation.
async fn open(case: &Case, url: &str) -> Result<Opening> {
    let tab = Tab::open_blank(&case.browser).await?;
    {
        let driver = case.browser.driver_at(&tab.window).await?;
        let source = json!({ "source": include_str!("opening.js") });
        let cdp = driver.cdp();
        cdp.send_raw("Page.enable", json!({})).await?;
        cdp.send_raw("Page.addScriptToEvaluateOnNewDocument", source)
            .await?;
        driver.goto(url).await?;
    }
    eventually("the first write", SOON, async || {
        let told: Option<Opening> = tab.eval("return await window.opening", Value::Null).await?;
        told.context("it isn't there yet")
    })
    .await
}
