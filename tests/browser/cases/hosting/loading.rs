//! What a visitor sees while the page's wasm module is being downloaded.

use std::future::ready;
use std::sync::atomic::{AtomicBool, Ordering};

use axum::body::Body;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use futures_util::{StreamExt, stream};
use tabraft_browser_tests::case::dist;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::screen::Screen;
use tabraft_browser_tests::server::{COLLECTOR, MOUNT, Server, file, headers};
use tokio::sync::watch;

use super::builds::{Build, needs_release};

/// The left and top edges of the texts that are there before and after the download.
const PLACES: &str = "return ['h1', 'h2.intro', 'p.intro'].flatMap((name) => {
    const { x, y } = document.querySelector(name).getBoundingClientRect();
    return [x, y];
})";

/// Downloads that have stopped halfway. Their second halves wait for [`Self::release`].
pub struct Stall {
    is_released: watch::Sender<bool>,
}

impl Stall {
    /// Stalls the downloads for whose path `is_wanted` returns true.
    pub fn of(server: &Server, is_wanted: impl Fn(&str) -> bool + Send + Sync + 'static) -> Self {
        let is_released = watch::Sender::new(false);
        let gate = is_released.clone();
        server.behave(move |path, found| {
            let mut bytes = found?;
            if !is_wanted(path) {
                return Some(file(path, bytes));
            }
            let second = bytes.split_off(bytes.len() / 2);
            let mut gate = gate.subscribe();
            let second = async move { gate.wait_for(|is_open| *is_open).await.map(|_| second) };
            let halves = stream::once(ready(Ok(bytes))).chain(stream::once(second));
            Some((headers(path), Body::from_stream(halves)).into_response())
        });
        Self { is_released }
    }

    /// Stalls the next download of a wasm module whose name contains `part`.
    fn of_module(server: &Server, part: &'static str) -> Self {
        let is_next = AtomicBool::new(true);
        Self::of(server, move |path| {
            path.contains(part) && path.ends_with(".wasm") && is_next.swap(false, Ordering::Relaxed)
        })
    }

    /// Whether a download waits now.
    pub fn is_waiting(&self) -> bool {
        self.is_released.receiver_count() > 0
    }

    pub fn release(&self) {
        self.is_released.send_replace(true);
    }
}

/// Navigates without waiting for the download, as the driver would.
pub async fn begin_visit(case: &Case, url: String) -> Result<Tab> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    tab.run("setTimeout(() => location.assign(args))", json!(url))
        .await?;
    Ok(tab)
}

/// The introduction and the progress are there before the module is, and the texts stay in place when the page takes over.
pub async fn text_and_progress_come_first(case: &Case) -> Result<()> {
    needs_release()?;
    for (width, height) in [(1366, 650), (800, 580), (390, 664)] {
        // With another port, the browser has stored nothing yet.
        let server = Server::start(&dist(), MOUNT).await?;
        let stall = Stall::of_module(&server, "app-");
        let tab = begin_visit(case, server.page("")).await?;
        tab.until("Math.abs(document.querySelector('progress')?.position - 0.5) < 0.05")
            .await?;
        tab.on_screen(Screen::new(width, height, false)).await?;
        let before: Vec<f64> = tab.query(PLACES).await?;
        ensure!(stall.is_waiting(), "the download was given up");
        stall.release();
        tab.ready().await?;
        tab.healthy(3).await?;
        let after: Vec<f64> = tab.query(PLACES).await?;
        ensure!(
            before.iter().zip(&after).all(|(a, b)| (a - b).abs() <= 2.0),
            "at {width} px, the texts moved from {before:?} to {after:?}"
        );
        tab.close().await?;
    }
    Ok(())
}

/// A download that stalls is reported, and tried again: by the visitor, or else by the page.
pub async fn stalled_download(case: &Case) -> Result<()> {
    needs_release()?;
    for (part, presses) in [("app-", true), ("worker", false)] {
        let server = Server::start(&dist(), MOUNT).await?;
        let _stall = Stall::of_module(&server, part);
        let tab = begin_visit(case, server.page("")).await?;
        tab.until("document.body?.innerText.includes('has stalled')")
            .await?;
        if presses {
            // Otherwise the page would reload itself, even if the button did nothing.
            tab.execute("for (let id = setTimeout(() => {}); id > 0; id--) clearTimeout(id)")
                .await?;
            tab.press("retry-download").await?;
        }
        tab.ready().await?;
        tab.healthy(3).await?;
        tab.close().await?;
    }
    Ok(())
}

/// Tells the test's server once the browser has drawn the page, with the notice of a stall. The driver can't look, because it
/// waits for style sheets.
const TELL_OF_STALL: &str = "
    const look = setInterval(() => {
      const isDrawn = performance.getEntriesByName('first-contentful-paint').length > 0;
      if (!isDrawn || !document.getElementById('loading-text')?.textContent.includes('has stalled')) return;
      clearInterval(look);
      // The style sheets use up the connections to the server's usual name.
      harness.send(`http://localhost:${location.port}/_harness/told/stall`, { method: 'POST', mode: 'no-cors', body: 'true' });
    }, 50);";

/// Stalled style sheets get the same notice. When they arrive, the page opens with them.
pub async fn stalled_style_sheets(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    let collector = format!("{COLLECTOR}{TELL_OF_STALL}");
    std::fs::write(build.folder.join("collector.js"), collector)?;
    case.server.serve_build(&build.folder);
    let stall = Stall::of(&case.server, |path| path.ends_with(".css"));
    let release = async {
        eventually("the notice to be drawn", SOON, async || {
            ensure!(!case.server.told("stall").is_empty(), "it isn't");
            Ok(())
        })
        .await?;
        stall.release();
        anyhow::Ok(())
    };
    let visit = begin_visit(case, case.server.page(""));
    let (tab, ()) = tokio::try_join!(visit, release)?;
    tab.ready().await?;
    ensure_complete(&tab).await
}

/// Checks that the page has its style sheets and its experiments, and reports no problem with its server.
async fn ensure_complete(tab: &Tab) -> Result<()> {
    let look = "return [...document.querySelectorAll('link[rel=stylesheet]')].every((link) => link.sheet.cssRules.length > 0)
        && Boolean(window.tabraftExperiments)";
    ensure!(tab.query::<bool>(look).await?, "a part is missing");
    let notices = tab.text("hosting").await?;
    ensure!(notices.is_empty(), "{notices}");
    Ok(())
}

/// Answers 404 for the files whose names contain one of these parts, and lets the browser cache that for a year.
fn lose_files(server: &Server, parts: &'static [&'static str]) {
    server.behave(move |path, found| {
        let is_lost = parts.iter().any(|part| path.contains(part));
        Some(match found.filter(|_| !is_lost) {
            Some(bytes) => file(path, bytes),
            None => {
                let for_a_year = [(header::CACHE_CONTROL, "max-age=31536000")];
                (StatusCode::NOT_FOUND, for_a_year).into_response()
            }
        })
    });
}

/// Files that the server has lost, what the page then says, and whether it has the button *Try again*.
struct Loss {
    parts: &'static [&'static str],
    words: &'static str,
    has_button: bool,
}

const LOSSES: [Loss; 6] = [
    Loss {
        parts: &["_bg.wasm"],
        words: "(404)",
        has_button: true,
    },
    Loss {
        parts: &["/start-", "/app-", ".css", "/experiments/"],
        words: "(404)",
        has_button: true,
    },
    Loss {
        parts: &[".css"],
        words: "A style sheet could not be loaded",
        has_button: false,
    },
    Loss {
        parts: &["/experiments/log.js"],
        words: "has no log.js",
        has_button: false,
    },
    Loss {
        parts: &["/worker.js"],
        words: "has no worker.js",
        has_button: false,
    },
    Loss {
        parts: &[".js"],
        words: "could not load or run",
        has_button: false,
    },
];

/// The page says which files are missing. After the server's repair, the first try works, although the browser has cached the
/// errors.
pub async fn first_try_after_a_repair(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    let mut failures = vec![];
    for loss in LOSSES {
        // With another port, the browser has cached nothing yet.
        let server = Server::start(&build.folder, MOUNT).await?;
        server.serve_build(&build.folder);
        lose_files(&server, loss.parts);
        let tab = begin_visit(case, server.page("")).await?;
        if let Err(error) = recover(&tab, &server, &loss).await {
            let text = tab.execute("return document.body.innerText").await?;
            failures.push(format!("{:?}: {error:#}; the page says {text}", loss.parts));
        }
        tab.close().await?;
    }
    ensure!(failures.is_empty(), "{failures:#?}");
    case.forget_errors().await
}

async fn recover(tab: &Tab, server: &Server, loss: &Loss) -> Result<()> {
    let says_why = format!("document.body?.innerText.includes({:?})", loss.words);
    tab.until(&says_why).await?;
    server.behave_well();
    tab.execute("window.isOld = true").await?;
    if loss.has_button {
        tab.press("retry-download").await?;
    } else {
        tab.execute("setTimeout(() => location.reload())").await?;
    }
    tab.until("!window.isOld && window.tabraft").await?;
    tab.ready().await?;
    tab.healthy(3).await?;
    ensure_complete(tab).await
}

/// A style sheet that the page loads later gets a notice too, and doesn't make the page reload.
pub async fn a_later_style_sheet_is_missing(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&build.folder);
    lose_files(&case.server, &["/learn.css"]);
    let tab = case.open_healthy(1, "").await?;
    tab.press("experiments").await?;
    tab.until("the('hosting').textContent.includes('has no learn.css')")
        .await?;
    case.server.behave_well();
    tab.execute("window.isOld = true; setTimeout(() => location.reload())")
        .await?;
    tab.until("!window.isOld && window.tabraft").await?;
    let get = "return (await fetch(`learn.css?build=${args}`)).status";
    let status: u16 = tab.eval(get, json!(build.number)).await?;
    ensure!(status == 200, "the browser still has the answer {status}");
    case.forget_errors().await
}
