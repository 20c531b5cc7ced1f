//! What a visitor sees while the page's wasm module is being downloaded.

use std::future::ready;
use std::sync::atomic::{AtomicBool, Ordering};

use axum::body::Body;
use axum::response::IntoResponse;
use futures_util::{StreamExt, stream};
use tabraft_browser_tests::case::dist;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::screen::Screen;
use tabraft_browser_tests::server::{MOUNT, Server, file, headers};
use tokio::sync::watch;

use super::builds::needs_release;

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
pub async fn begin_visit(case: &Case, server: &Server) -> Result<Tab> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    let url = server.page("");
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
        let tab = begin_visit(case, &server).await?;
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
        let tab = begin_visit(case, &server).await?;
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
