//! Measures what the timeline costs: throughput while it is open, and the time to draw it after long and after heavy writing.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use tabraft_browser_tests::case::Case;
use tabraft_browser_tests::tab::Tab;

use crate::cell::{BUSY, Durability, median};
use crate::options::Options;
use crate::report::Progress;
use crate::stage::Stage;
use crate::tabraft;

const FULL_LOAD_MS: u64 = 60_000;

/// Changes the span 40 times, each time between two spans that show everything or nearly so. Returns how long each change
/// took, including the time bar, the layout and the painting.
const REDRAW: &str = "
    const times = [];
    for (let n = 0; n < 40; n++) {
      await new Promise((next) => setTimeout(next, 100));
      await new Promise(requestAnimationFrame);
      const began = performance.now();
      document.querySelector(`[data-testid=zoom-${n % 2 ? 'all' : '10min'}]`).click();
      await new Promise((painted) => setTimeout(painted));
      times.push(performance.now() - began);
    }
    return times";

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Timeline {
    /// For each round, the throughput with an open timeline divided by that with a closed one.
    pub ratios: Vec<f64>,
    /// The times to draw it after 20 writes per second, and after a minute at full load, in milliseconds.
    pub steady_ms: Vec<f64>,
    pub loaded_ms: Vec<f64>,
}

/// One tab runs the nodes and shows the page, as for a visitor.
pub async fn measure(case: &Case, options: &Options, progress: &Progress) -> Result<Timeline> {
    let tab = Stage::one_tab(case, 3, Durability::Strict).await?.client;
    tab.press("show-timeline").await?;
    tab.press("timeline-write").await?;
    // The time itself is what is measured here.
    tokio::time::sleep(Duration::from_secs(options.timeline_seconds)).await;
    tab.press("keep-writing").await?;
    let steady_ms = redraw(&tab, "20 writes per second", progress).await?;
    let minute = Options {
        run_ms: FULL_LOAD_MS / 4,
        ..options.clone()
    };
    for _ in 0..4 {
        throughput(&tab, &minute).await?;
    }
    let loaded_ms = redraw(&tab, "a minute at full load", progress).await?;
    // The shortest span moves fastest, and so is drawn most often.
    tab.press("zoom-30s").await?;
    let mut ratios = Vec::new();
    for _ in 0..options.rounds.max(2) {
        // This order cancels a drift of the machine's speed.
        let mut open = throughput(&tab, options).await?;
        tab.press("close-timeline").await?;
        let closed = throughput(&tab, options).await? + throughput(&tab, options).await?;
        tab.press("show-timeline").await?;
        open += throughput(&tab, options).await?;
        progress.say(&format!(
            "open {:.0}/s, closed {:.0}/s",
            open / 2.0,
            closed / 2.0
        ));
        ratios.push(open / closed);
    }
    let ratio = median(ratios.iter().copied()).context("there was no round")?;
    progress.say(&format!(
        "with an open timeline, the throughput is {ratio:.2} of that with a closed one"
    ));
    Ok(Timeline {
        ratios,
        steady_ms,
        loaded_ms,
    })
}

async fn throughput(tab: &Tab, options: &Options) -> Result<f64> {
    let figures = tabraft::run(tab, BUSY, options).await?.figures;
    ensure!(
        figures.failed.is_empty(),
        "writes failed: {:?}",
        figures.failed
    );
    Ok(figures.per_second)
}

async fn redraw(tab: &Tab, after: &str, progress: &Progress) -> Result<Vec<f64>> {
    let times: Vec<f64> = tab.query(REDRAW).await?;
    let usual = median(times.iter().copied()).context("nothing was drawn")?;
    let longest = times.iter().copied().fold(0.0, f64::max);
    progress.say(&format!(
        "after {after}, a frame takes {usual:.1} ms, and at most {longest:.1} ms"
    ));
    Ok(times)
}
