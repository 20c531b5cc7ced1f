//! Where nodes return to from their windows, and what the page says about a node that can't move.

use super::{are_closed, open_all, open_first};
use crate::failures::tabs::signal;
use crate::header::Header;
use model::api::notice::Cause;
use tabraft_browser_tests::prelude::*;

/// How long a silent node takes to be shown as paused in a frozen tab, and a little more.
const SILENCE: Duration = Duration::from_secs(7);

/// A tab's name says nothing about its nodes.
pub async fn nodes_return_to_the_page_they_left(case: &Case) -> Result<()> {
    let first = case.open("main", "&tick_ms=200&host=none").await?;
    let page = case.open_healthy(3, "&tick_ms=200").await?;
    let _later = case.open("main", "&tick_ms=200").await?;
    first.close().await?;
    let _latest = case.open("main", "&tick_ms=200").await?;
    for reloads in [false, true] {
        let windows = open_all(case, &page, 3).await?;
        if reloads {
            page.reload().await?;
            page.until("the('bring-back')").await?;
        }
        windows[1].press("outside-bring-back").await?;
        are_closed(case, &windows).await?;
        page.sees("all nodes to run here", |status| {
            Ok(status.nodes.iter().all(|node| node.here))
        })
        .await?;
    }
    Ok(())
}

/// Open tabs have rows about a closed one, so a new tab doesn't get its name.
pub async fn names_of_closed_tabs_are_not_reused(case: &Case) -> Result<()> {
    let open_as = async |name: &str| {
        let tab = case.open("main", "&nodes=3&host=1").await?;
        let is_named = format!("(await tabraft.status()).nodes[0].tab === '{name}'");
        tab.until(&is_named).await.map(|()| tab)
    };
    let first = case.open_healthy(3, "&tick_ms=200").await?;
    let second = open_as("B").await?;
    first
        .until("(await tabraft.status()).nodes[0].tab === 'B'")
        .await?;
    second.close().await?;
    let third = open_as("C").await?;
    // A later tab has the first one's recording, and a reload keeps a tab's name.
    let _fourth = case.open("main", "&host=none").await?;
    third.reload().await?;
    third
        .until("(await tabraft.status()).nodes[0].tab === 'C'")
        .await?;
    first.close().await?;
    third.close().await?;
    open_as("E").await.map(drop)
}

/// Hangs a follower's disk in the middle of a write.
async fn hang_disk(page: &Tab, id: u64) -> Result<()> {
    page.call("disk", json!([id, { "delayMs": 60_000 }]))
        .await?;
    page.put("greeting", "stuck").await.map(drop)
}

pub async fn hung_disk_keeps_only_its_node_in_a_window(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=200").await?;
    let mut windows = open_all(case, &page, 3).await?;
    // This follower is the first node that is asked to move.
    let stuck = if page.healthy(3).await? == 1 { 2 } else { 1 };
    let stuck_window = windows.remove(stuck as usize - 1);
    hang_disk(&page, stuck).await?;
    page.press("bring-back").await?;
    are_closed(case, &windows).await?;
    page.shows_notices(&[Cause::Start(stuck)]).await?;
    page.says("notices", "its disk hangs").await?;
    page.sees("the other nodes to run here", |status| {
        Ok((status.nodes.iter()).all(|node| node.here == (node.id != stuck)))
    })
    .await?;
    all_along("the node to be shown as running", SILENCE, async || {
        let status = page.status().await?;
        ensure!(status.node(stuck)?.state == "running", "{status}");
        Ok(())
    })
    .await?;

    stuck_window.claims("help", "RepairDisks").await?;
    stuck_window.press("help").await?;
    are_closed(case, &[stuck_window]).await?;
    page.shows_notices(&[]).await?;
    page.healthy(3).await?;
    ensure!(page.hosts(stuck).await?, "node {stuck} has not arrived");
    Ok(())
}

/// A window and a tab both name the disk as the obstacle. If they close before it is repaired, the node stays where it was.
pub async fn hung_disk_keeps_a_node_in_its_page(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=200").await?;
    let first = open_first(case, &page).await?;
    page.healthy(3).await?;
    page.call("transferLeader", json!([3])).await?;
    let epoch = page.status().await?.node(2)?.epoch;
    hang_disk(&page, 2).await?;

    let before = case.browser.windows().await?;
    first.claims("help", "OpenWindow(2)").await?;
    first.press("help").await?;
    let window = case.opened_tab(&before).await?;
    window.says("own-sentence", "its disk hangs").await?;
    window.claims("help", "RepairDisks").await?;
    first.says("outside-told", "its disk hangs").await?;
    first.claims("help", "OpenWindow(3)").await?;
    window.close().await?;
    // The closed window's worker waits for the node's lock a moment longer.
    page.until(
        "!(await navigator.locks.query()).pending.some(({ name }) => name.endsWith(':node:2'))",
    )
    .await?;

    let error = error_of(page.call("openTab", json!([2])).await)?;
    ensure!(
        error.code == "TIMEOUT" && error.message.contains("its disk hangs"),
        "{error:?}"
    );
    case.opened_tab(&before).await?.close().await?;

    // This request stands in for the worker of a closing tab, which gets the lock but never starts the node.
    let takes_lock = "const { cluster } = await tabraft.status();
        navigator.locks.request(`tabraft:${cluster}:node:2`, () => new Promise((release) => setTimeout(release, 1000)))";
    page.execute(takes_lock).await?;
    page.call("disk", json!([2, {}])).await?;
    page.sees("node 2 to run here again", |status| {
        let node = status.node(2)?;
        Ok(node.here && node.epoch > epoch)
    })
    .await
    .map(drop)
}

/// A lesson takes over its tab only after the tab's nodes have left. If one of them can't, the lesson opens in a new tab.
pub async fn hung_disk_does_not_hold_up_a_lesson(case: &Case) -> Result<()> {
    let leaving = case.open("main", "&nodes=3&host=1,2").await?;
    let staying = case.open("main", "&nodes=3&host=3").await?;
    staying.healthy(3).await?;
    staying.call("transferLeader", json!([3])).await?;
    hang_disk(&leaving, 1).await?;
    let before = case.browser.windows().await?;
    leaving.press("experiments").await?;
    leaving.press("learn-continue").await?;
    let lesson = case.opened_tab(&before).await?;
    lesson.claims("story-step", "drawn=true").await?;
    ensure!(leaving.hosts(1).await?, "node 1 has left");
    Ok(())
}

/// The node of a frozen tab stays behind, and follows the others when its tab wakes.
pub async fn frozen_tab_keeps_only_its_node(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=200").await?;
    let window = open_first(case, &page).await?;
    let frozen = case.open_host("main", "&tick_ms=200&view=none", 2).await?;
    frozen
        .sees("node 2 to arrive", |status| Ok(status.node(2)?.here))
        .await?;
    page.healthy(3).await?;
    page.call("transferLeader", json!([1])).await?;
    let renderer = case.browser.renderer_of(&frozen.window).await?;
    signal(renderer, "STOP")?;
    let while_frozen = async {
        page.press("bring-back").await?;
        page.says("notices", "Tab C does not answer").await?;
        page.sees("node 1 to return", |status| Ok(status.node(1)?.here))
            .await
    };
    let outcome = while_frozen.await;
    signal(renderer, "CONT")?;
    outcome?;
    are_closed(case, &[window]).await?;
    page.shows_notices(&[]).await?;
    page.sees("node 2 to return", |status| Ok(status.node(2)?.here))
        .await
        .map(drop)
}

/// While a window opens, Firefox commits a transaction between its read and its write.
pub async fn transactions_survive_the_opening_of_a_window(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&revive=manual").await?;
    page.call("stop", json!([3])).await?;
    let wipe_while_windows_open = "let isOpening = true;
        const wipes = (async () => { while (isOpening) await tabraft.wipe(3) })();
        for (let left = 15; left > 0; left--) {
            await Promise.race([wipes, new Promise((next) => setTimeout(next, 20))]);
            window.open('about:blank', '_blank', 'popup').close();
        }
        isOpening = false;
        await wipes";
    page.execute(wipe_while_windows_open).await.map(drop)
}
