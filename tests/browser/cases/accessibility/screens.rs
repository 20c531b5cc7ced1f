//! The page on screens of all sizes, and with larger text.

use std::sync::atomic::Ordering;

use tabraft_browser_tests::prelude::*;

use crate::lessons::guided::{begin, done, holds, waits};

/// A phone in both directions, a frame, a tablet, a laptop, and that laptop's page at 200 %.
const SCREENS: [(u32, u32); 6] = [
    (390, 664),
    (844, 390),
    (800, 580),
    (1024, 768),
    (1280, 800),
    (640, 400),
];
/// In pixels.
const LEAST_TEXT: u32 = 22;

/// On each screen, the user takes the steps of an experiment, and nothing is wider than the screen. The same
/// with the browser's setting for a minimum size of text.
pub async fn experiment_on_all_screens(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    for (width, height) in SCREENS {
        first_experiment(&tab, Screen::new(width, height, false)).await?;
    }

    case.browser.kill().await?;
    case.browser.least_text.store(LEAST_TEXT, Ordering::Relaxed);
    case.browser.restart().await?;
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    let look = "return parseFloat(getComputedStyle(document.documentElement).fontSize)";
    let size: f64 = tab.query(look).await?;
    // Everything grows with the smallest text.
    ensure!(size > f64::from(LEAST_TEXT), "1 rem has {size} px");
    first_experiment(&tab, Screen::new(1280, 800, false)).await
}

async fn first_experiment(tab: &Tab, screen: Screen) -> Result<()> {
    tab.healthy(3).await?;
    let width = tab.on_screen(screen).await?;
    ensure!(width <= screen.width, "at {screen}: {width} wide");
    begin(tab, "leader-crash").await?;
    waits(tab, 0).await?;
    tab.press("put").await?;
    done(tab, 0).await?;
    waits(tab, 1).await?;
    let leader = tab.status().await?.leader;
    tab.press(&format!("crash-{leader}")).await?;
    done(tab, 1).await?;
    done(tab, 2).await?;
    waits(tab, 3).await?;
    tab.press(&format!("start-{leader}")).await?;
    done(tab, 3).await?;
    holds(tab).await?;
    tab.picture(&format!("experiment-{screen}")).await?;
    tab.press("guide-back").await
}
