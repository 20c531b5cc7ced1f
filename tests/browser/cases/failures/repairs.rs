//! People break real tabs without a guide, and find the way back on the cards, in the header and in the menu of clusters.

use tabraft_browser_tests::prelude::*;

use crate::header::Header;
use view_model::summary::Absence;

/// Presses a button that opens a tab, and returns that tab once it hosts the node.
async fn open_by(case: &Case, tab: &Tab, button: &str, id: u64) -> Result<Tab> {
    let before = case.browser.windows().await?;
    tab.press(button).await?;
    let new = case.opened_tab(&before).await?;
    hosts(&new, &[id]).await?;
    Ok(new)
}

pub async fn hosts(tab: &Tab, ids: &[u64]) -> Result<()> {
    tab.sees(&format!("nodes {ids:?} here"), |status| {
        Ok(status
            .nodes
            .iter()
            .filter(|node| node.here)
            .map(|node| &node.id)
            .eq(ids))
    })
    .await
    .map(drop)
}

/// Waits until the counter has saved two more writes, and lost none.
async fn counts_on(tab: &Tab) -> Result<u64> {
    let before = numbers(&tab.claims("counter", "on=true").await?)[0];
    let claims = tab
        .claims_that("counter", "more writes", |claims| {
            numbers(claims)[0] > before + 1
        })
        .await?;
    ensure!(has_claim(&claims, "lost=0"), "{claims}");
    Ok(numbers(&claims)[0])
}

/// The counter outlives the tab that began it, waits without a majority, and goes on when the tabs are back. Each node
/// returns to its own tab, also after a reload and after starting over.
pub async fn tabs_come_back(case: &Case) -> Result<()> {
    let first = case.open_healthy(3, "").await?;
    first.press("keep-writing").await?;
    counts_on(&first).await?;
    let second = open_by(case, &first, "card-open-tab-2", 2).await?;
    let third = open_by(case, &first, "card-open-tab-3", 3).await?;
    third.press("card-crash-2").await?;
    third.press("card-start-2").await?;
    hosts(&second, &[2]).await?;
    first.close().await?;
    counts_on(&third).await?;
    second.close().await?;
    third.shows_absent(&[1, 2], Absence::TabClosed).await?;
    third.claims("counter", "NoMajority").await?;
    third.claims("client", "Waiting").await?;
    third.claims("help", "Reopen(1)").await?;
    let first = open_by(case, &third, "help", 1).await?;
    first.claims("help", "Reopen(2)").await?;
    third.press("card-start-2").await?;
    hosts(&third, &[2, 3]).await?;
    third.reload().await?;
    hosts(&third, &[2, 3]).await?;
    counts_on(&third).await?;
    third
        .claims("client", &format!("Saved node={}", third.healthy(3).await?))
        .await?;

    for button in ["clusters", "restart-cluster", "confirm-cluster"] {
        third.press(button).await?;
    }
    for (tab, ids) in [(&third, &[2, 3][..]), (&first, &[1])] {
        tab.claims("counter", "on=false saved=0").await?;
        hosts(tab, ids).await?;
        tab.ensure_absent("count").await?;
        tab.shows_notices(&[]).await?;
    }
    Ok(())
}

/// The counter survives a killed browser, leaves the user's keys alone, and reports writes that are really lost.
pub async fn counter_reports_losses(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, "").await?;
    tab.put("count", "1").await?;
    tab.press("keep-writing").await?;
    let saved = counts_on(&tab).await?;
    case.browser.kill().await?;
    case.browser.restart().await?;
    let tab = case.open("main", "&host=1,2").await?;
    ensure!(counts_on(&tab).await? > saved + 1);
    tab.claims("counter", "NoneLost").await?;
    tab.put("count2", "1").await?;
    counts_on(&tab).await?;
    tab.claims("counter", "Unchecked").await?;
    tab.until("the('counter-details').hidden").await?;
    tab.press("counter-verdict").await?;
    tab.says_all("counter-details", &["count3", "can no longer be checked"])
        .await?;
    tab.picture("counter-details").await?;
    for key in ["count", "count2"] {
        tab.ensure_value(key, "1").await?;
    }

    tab.call("stop", json!([1])).await?;
    tab.call("wipe", json!([1])).await?;
    tab.claims("help", "Continue(Data)").await?;
    tab.press("help").await?;
    tab.press("confirm-continue").await?;
    hosts(&tab, &[3, 4]).await?;
    tab.ensure_value("count", "1").await?;
    tab.call_each("stop", [3, 4]).await?;
    tab.call_each("wipe", [3, 4]).await?;
    tab.claims("help", "Continue(Nothing)").await?;
    let saved = numbers(&tab.claims("counter", "NoMajority").await?)[0];
    let put = tab.call("put", json!(["count3", "1", { "timeoutMs": 200 }]));
    ensure!(put.await.is_err());
    tab.press("help").await?;
    tab.press("confirm-continue").await?;
    tab.claims("counter", &format!("lost={saved}")).await?;
    tab.says("counter-verdict", &format!("{saved} lost"))
        .await
        .map(drop)
}

/// The menu makes, lists and deletes clusters. The header replaces a wiped node, and a tab that can't close leads back.
pub async fn clusters_and_repairs(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let name = tab.status().await?.cluster;
    tab.put("k", "v").await?;
    tab.agreement(3).await?;
    tab.call("snapshot", json!([1])).await?;
    tab.call("corrupt", json!([1, { "what": "snapshot" }]))
        .await?;
    tab.refuses("snapshot", json!([1]), "DAMAGED").await?;
    tab.call("stop", json!([1])).await?;
    tab.call("wipe", json!([1])).await?;
    tab.claims("help", "Replace(1)").await?;
    tab.press("help").await?;
    tab.sees("a new voter", |status| Ok(status.voters()?.contains(&4)))
        .await?;

    for (link, ids) in [
        ("new-cluster-2", &[1, 2][..]),
        (&format!("cluster-{name}"), &[2, 3, 4]),
    ] {
        tab.press("clusters").await?;
        tab.press(link).await?;
        hosts(&tab, ids).await?;
    }
    let exists = "(await indexedDB.databases()).some((it) => it.name.startsWith('tabraft:alpha'))";
    for button in ["clusters", "delete-alpha", "keep-cluster", "delete-alpha"] {
        tab.press(button).await?;
    }
    tab.until(exists).await?;
    tab.press("confirm-cluster").await?;
    tab.until(&format!("!{exists}")).await?;
    tab.press_key(Key::Escape).await?;
    tab.until("document.getElementById('cluster-menu').hidden")
        .await?;

    tab.execute("window.close = () => {}; setTimeout(() => tabraft.closeTab(2), 100)")
        .await?;
    tab.press("reopen").await?;
    hosts(&tab, &[2, 3, 4]).await?;
    tab.ensure_value("k", "v").await
}

/// Editing the logs of an exercise keeps its faults, and Escape cancels a drag.
pub async fn nothing_unasked_happens(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&question=Who+wins&down=3,4,5&logs=1-1-1-1-1")
        .await?;
    tab.shows_absent(&[3, 4, 5], Absence::Stopped).await?;
    tab.press("edit-logs").await?;
    tab.fill("logs-text", "1 1\n1\n1\n1\n1").await?;
    tab.press("logs-begin").await?;
    tab.claims("log-1", "last=2").await?;
    tab.shows_absent(&[3, 4, 5], Absence::Stopped).await?;

    let look = "const { x, y } = document.querySelector('[data-testid=map-open-1]').getBoundingClientRect(); return [x + 20, y + 10]";
    let [x, y]: [f64; 2] = tab.query(look).await?;
    let mouse = |phase, x| {
        tab.cdp(
            "Input.dispatchMouseEvent",
            json!({ "type": phase, "x": x, "y": y, "button": "left", "clickCount": 1 }),
        )
    };
    mouse("mousePressed", x).await?;
    mouse("mouseMoved", x + 90.0).await?;
    tab.until("the('map-open-1').dataset.drop").await?;
    tab.press_key(Key::Escape).await?;
    tab.until("!the('map-open-1').dataset.drop").await?;
    mouse("mouseReleased", x + 90.0).await?;
    ensure!(tab.call("links", json!([])).await? == json!([]));
    Ok(())
}

/// With a second tab, new clusters get tabs of their own, and the menu stays open.
pub async fn new_clusters_are_new(case: &Case) -> Result<()> {
    case.open_healthy(1, "").await?;
    let tab = case.open("main", "&host=none").await?;
    tab.press("clusters").await?;
    for nodes in [3, 2] {
        let before = case.browser.windows().await?;
        tab.press(&format!("new-cluster-{nodes}")).await?;
        hosts(&case.opened_tab(&before).await?, &Vec::from_iter(1..=nodes)).await?;
    }
    Ok(())
}
