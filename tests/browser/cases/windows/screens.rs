//! The nodes' windows on screens that the browser hides, and in little space.

use super::{are_closed, open_all};
use tabraft_browser_tests::prelude::*;

/// A window's place on the emulated desktop.
#[derive(Debug, serde::Deserialize)]
struct Place {
    left: i32,
    top: i32,
    width: i32,
    height: i32,
}

/// The windows stand in a row in Brave, and in Firefox with `privacy.resistFingerprinting`. Both are emulated.
pub async fn windows_on_hidden_screens(case: &Case) -> Result<()> {
    for browser in ["brave", "firefox"] {
        let page = case.open(browser, "&tick_ms=200").await?;
        page.healthy(3).await?;
        page.run(include_str!("hidden_screen.js"), json!(browser))
            .await?;
        let windows = open_all(case, &page, 3).await?;
        let mut places = Vec::<Place>::new();
        for window in &windows {
            places.push(window.query("return window.emulatedPlace").await?);
        }
        let is_usable = |place: &Place| place.width >= 330 && place.height >= 400;
        let is_row = |pair: &[Place]| {
            pair[0].top == pair[1].top && pair[0].left + pair[0].width <= pair[1].left
        };
        ensure!(
            places.iter().all(is_usable) && places.windows(2).all(is_row),
            "{browser}: {places:?}"
        );
        page.press("bring-back").await?;
        are_closed(case, &windows).await?;
        page.close().await?;
    }
    Ok(())
}

/// Zoom, and two rows of windows, leave little space. The fault buttons and the counter stay in view without scrolling.
/// The counter also does so below a notice.
pub async fn small_windows_keep_their_controls(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=200").await?;
    // The parameter is invalid, so the window has a notice.
    let view = case
        .open(
            "main",
            "&tick_ms=200&host=3&view=node&snapshot_entries=many",
        )
        .await?;
    view.until("the('notices').textContent").await?;
    page.healthy(3).await?;
    view.press("keep-writing").await?;
    view.claims("counter", "NoneLost").await?;
    let is_in_view = ".every((name) => {
        const box = the(name)?.getBoundingClientRect();
        const isOnTop = () => the(name).contains(document.elementFromPoint(box.left + box.width / 2, box.bottom - 2));
        return box?.width > 0 && box.right <= innerWidth && box.bottom <= innerHeight && isOnTop();
    })";
    let has_no_scroll_bars = "document.documentElement.scrollWidth <= innerWidth
        && document.documentElement.scrollHeight <= innerHeight";
    let shows_on_all_screens = async |names: &str| {
        for (width, height) in [(278, 230), (450, 275), (318, 361), (302, 446), (400, 500)] {
            view.on_screen(Screen::new(width, height, false)).await?;
            view.until(&format!("{names}{is_in_view} && {has_no_scroll_bars}"))
                .await
                .with_context(|| format!("in {width} × {height} pixels"))?;
        }
        anyhow::Ok(())
    };
    shows_on_all_screens("['counter']").await?;
    view.execute("document.querySelector('.notice button').click()")
        .await?;
    shows_on_all_screens("['card-crash-3', 'card-cut-off-3', 'counter', 'outside-bring-back']")
        .await
}
