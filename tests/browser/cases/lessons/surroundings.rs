//! What a lesson makes of the visitor's settings, disks and keys.

use tabraft_browser_tests::prelude::*;

use super::guided::{begin, done, explains, points_at, waits, warns};

/// A change during the lesson holds the lesson up, and ends with it.
pub async fn a_lesson_has_its_own_settings(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let mut wanted = tab.settings().await?;
    wanted["revive"] = json!("manual");
    let changes = json!({ "rules": "paper", "checkQuorum": "on", "tickMs": 70, "revive": "all", "snapshotEntries": 3, "stepDownTicks": 99 });
    tab.call("configure", json!([changes])).await?;
    let own = tab.settings().await?;
    begin(&tab, "stale-leader").await?;
    waits(&tab, 0).await?;
    let during = tab.settings().await?;
    ensure!(during == wanted, "{during}, not {wanted}");

    tab.call("configure", json!([{ "preVote": "off", "tickMs": 100 }]))
        .await?;
    tab.says_all("guide-now", &["“Pre-vote” to on", "500 ms"])
        .await?;
    tab.press("help-it").await?;
    explains(&tab, 0).await?;
    ensure!(tab.settings().await? == wanted);
    tab.press("stop-it").await?;
    tab.succeeds("experiment-told").await?;
    ensure!(tab.settings().await? == own);
    Ok(())
}

async fn damage(tab: &Tab, id: u64) -> Result<()> {
    tab.call("corrupt", json!([id, { "what": "wal", "where": "last" }]))
        .await
        .map(drop)
}

/// These nodes run on, but shutting them down would lose the majority for good.
pub async fn a_lesson_does_not_start_on_damaged_disks(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("key", "mine").await?;
    tab.agreement(3).await?;
    damage(&tab, 1).await?;
    damage(&tab, 2).await?;
    // This tab hasn't seen the damage being done.
    let later = case.open("main", "&host=none").await?;
    for tab in [&later, &tab] {
        tab.press("experiment-first-election").await?;
        tab.says("obstacle", "node 1 is damaged").await?;
    }
    Ok(())
}

pub async fn a_lesson_has_a_damaged_node_replaced_first(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    begin(&tab, "first-election").await?;
    points_at(&tab, 0, "stop-1").await?;
    damage(&tab, 1).await?;
    warns(&tab, 0).await?;
    points_at(&tab, 0, "replace-1").await?;
    for id in ["replace-1", "confirm-replace-1"] {
        tab.press(id).await?;
    }
    points_at(&tab, 0, "stop-4").await
}

/// A lesson deletes the key that it has offered, but not one that the visitor has named or changed afterwards.
pub async fn a_lesson_deletes_only_the_key_it_offered(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    for (typed_key, later_value) in [(None, None), (Some("mine"), None), (None, Some("later"))] {
        begin(&tab, "a-write").await?;
        waits(&tab, 0).await?;
        if let Some(key) = typed_key {
            tab.fill("key", key).await?;
        }
        let key: String = tab.property("key", "value").await?;
        tab.press("next-it").await?;
        done(&tab, 0).await?;
        if let Some(value) = later_value {
            tab.put(&key, value).await?;
        }
        tab.press("stop-it").await?;
        tab.succeeds("experiment-told").await?;
        let is_kept = tab.get(&key).await?.is_some();
        let is_visitors = typed_key.or(later_value).is_some();
        ensure!(is_kept == is_visitors, "{key} is kept: {is_kept}");
    }
    Ok(())
}

pub async fn the_tour_is_offered_after_a_change_of_settings(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.call("configure", json!([{ "preVote": "off" }])).await?;
    crate::views::results::has_row(&tab, "pre_vote=off").await?;
    let name = tab.text("guide-me").await?;
    ensure!(!name.is_empty(), "the tour's button is hidden");
    tab.press("experiments").await?;
    tab.says("experiment-close-tab", &name).await.map(drop)
}
