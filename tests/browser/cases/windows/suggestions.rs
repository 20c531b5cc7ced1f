//! The experiments that the windows suggest, and how few presses they take. Each line that presses something is numbered.

use super::{are_closed, counts_on, open_all, open_window};
use crate::header::Header;
use tabraft_browser_tests::prelude::*;

use crate::views::results::has_row;

fn check_quorum_is(value: &str) -> String {
    format!("(await tabraft.settings()).checkQuorum === '{value}'")
}

/// Afterwards, all windows suggest the next experiment, also the one that was reopened.
pub async fn four_presses_show_a_failover(case: &Case) -> Result<()> {
    let page = case.open_at(&case.server.page("")).await?;
    page.shows_badge("healthy").await?;
    page.until("document.querySelector('.offers .primary') === the('side-by-side')")
        .await?;
    let first = open_window(case, &page, "side-by-side").await?; // 1
    let second = open_window(case, &first, "help").await?; // 2
    let third = open_window(case, &second, "help").await?; // 3
    let mut windows = vec![first, second, third];
    for window in &windows {
        window.claims("outside", "CloseLeader").await?;
    }
    let leader = page.healthy(3).await?;
    windows.remove(leader as usize - 1).close().await?; // 4

    let (successor, _) = page.leader_other_than(&[leader]).await?;
    windows[0]
        .says("outside", &format!("Node {successor} took over"))
        .await?;
    counts_on(&windows[0]).await?;
    windows.push(open_window(case, &windows[0], "help").await?);
    for window in &windows {
        window.claims("outside", "TwoLeaders").await?;
    }
    Ok(())
}

/// Check quorum returns once the old leader is reconnected. With that setting, a cut-off leader says why it steps down.
pub async fn three_presses_give_two_leaders(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=100").await?;
    let windows = open_all(case, &page, 3).await?;
    let old = page.healthy(3).await?;
    let window = &windows[old as usize - 1];
    window.press("skip-suggestion").await?; // 1
    window.press("suggested-setting").await?; // 2
    window.says("outside", "Cut off").await?;
    window.press(&format!("card-cut-off-{old}")).await?; // 3

    let (new, _) = page.leader_other_than(&[old]).await?;
    let other = &windows[new as usize - 1];
    for leader in [other, window] {
        leader.says("outside", "both believe").await?;
        leader.says_exactly("own-role", "leader").await?;
    }

    window.press("help").await?;
    other.claims("outside", "CutOffFollower").await?;
    other.until(&check_quorum_is("auto")).await?;

    let leader = page.healthy(3).await?;
    let window = &windows[leader as usize - 1];
    window.press(&format!("card-cut-off-{leader}")).await?;
    window.says("own-sentence", "no majority answered").await?;
    Ok(())
}

/// The visitor leaves in the middle of the experiment with two leaders.
pub async fn closed_windows_leave_no_setting_behind(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=200").await?;
    let windows = open_all(case, &page, 3).await?;
    windows[0].press("skip-suggestion").await?;
    windows[0].claims("outside", "TwoLeaders").await?;
    windows[0].bring_axe().await?;
    let violations = windows[0].violations().await?;
    ensure!(violations.is_empty(), "{violations:#?}");
    windows[0].press("suggested-setting").await?;
    windows[0].says("outside", "Cut off").await?;
    page.until(&check_quorum_is("off")).await?;
    windows[0].press("outside-bring-back").await?;
    are_closed(case, &windows).await?;
    page.shows_notices(&[]).await?;
    has_row(&page, "check_quorum=off").await?;
    has_row(&page, "CounterStopped").await?;
    page.until(&check_quorum_is("auto")).await?;
    page.reload().await?;
    page.until(&check_quorum_is("auto")).await
}
