//! What the list *What happened* adds up, and how it keeps its rows in view. `view-model` tests the rules, and the oracle the figures.

use tabraft_browser_tests::prelude::*;

use super::results::rows;

async fn texts(tab: &Tab) -> Result<Vec<String>> {
    let look = "return [...document.querySelectorAll('[data-testid=results-row] .line')]
        .map((line) => [...line.querySelectorAll('.number, .cause, .figure, .outcome')].map((it) => it.textContent).join(' '))";
    tab.query(look).await
}

/// Busy nodes name the flapping follower that deposes their leaders. Its row stays put, and a recording has the same rows.
pub async fn a_flapping_follower_has_one_row(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&succession=off").await?;
    tab.on_screen(Screen::new(1366, 650, false)).await?;
    let flapping = tab.healthy(3).await? % 3 + 1;
    let shape = Shape {
        in_flight: 2,
        ring: 10,
        pause_ms: 20,
        ..Shape::default()
    };
    let load = Load::start(&tab, "load", shape).await?;
    tab.call("configure", json!([{ "preVote": "off" }])).await?;
    tab.call("flap", json!([flapping])).await?;
    eventually(
        "three forced elections",
        Duration::from_secs(60),
        async || {
            let rows = rows(&tab).await?;
            let count = |row: &super::results::Row| {
                row.claims
                    .matches(&format!("by: {flapping}, campaign_ms"))
                    .count()
            };
            ensure!(
                rows.iter()
                    .any(|row| row.kind == "links" && count(row) >= 3),
                "{rows:#?}"
            );
            Ok(())
        },
    )
    .await?;
    tab.says_all(
        "results",
        &[
            &format!("Node {flapping} forced"),
            "Writes stopped",
            "of downtime in all",
        ],
    )
    .await?;
    tab.picture("results-flapping").await?;

    let find = "harness.flap = [...document.querySelectorAll('[data-kind=links]')].at(-1);
        harness.flap.querySelector('.line').click()";
    tab.execute(find).await?;
    tab.until("harness.flap.matches('.chosen')").await?;
    let top =
        "await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
        return harness.flap.getBoundingClientRect().top";
    let before: f64 = tab.query(top).await?;
    tab.call("configure", json!([{ "preVote": "on" }])).await?;
    tab.call("heal", json!([])).await?;
    load.stop().await?;
    let leader = tab.agreement(3).await.and(tab.healthy(3).await)?;
    tab.call("crash", json!([leader])).await?;
    tab.claims("failover", "Crashed").await?;
    tab.until("the('results-newer').offsetHeight && harness.flap.matches('.open')")
        .await?;
    let after: f64 = tab.query(top).await?;
    ensure!(
        (after - before).abs() < 2.0,
        "the open row has moved from {before} to {after}"
    );
    tab.picture("results-pinned").await?;

    tab.press("results-newer").await?;
    let list = "the('results').querySelector('ol')";
    tab.until(&format!("{list}.scrollTop === 0 && {list}.children[3].querySelector('.cause').getBoundingClientRect().bottom <= {list}.getBoundingClientRect().bottom"))
        .await?;
    tab.picture("results-four-rows").await?;
    let live = texts(&tab).await?;
    tab.execute("await tabraft.openRun(await tabraft.exportRun())")
        .await?;
    tab.claims("failover", "Saved").await?;
    let saved = texts(&tab).await?;
    ensure!(saved == live, "{saved:#?} should be {live:#?}");
    Ok(())
}

pub async fn an_old_value_is_called_outdated(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    let follower = tab.healthy(3).await? % 3 + 1;
    tab.put("city", "Bern").await?;
    tab.agreement(3).await?;
    tab.fill("key", "city").await?;
    tab.choose("write-from", &follower.to_string()).await?;
    tab.choose("write-read", "stale").await?;
    tab.press("get").await?;
    tab.says_all("result", &["Bern", "may be outdated"]).await?;
    tab.isolate(follower, 3).await?;
    for city in ["Rome", "Oslo"] {
        tab.put("city", city).await?;
    }
    tab.until("document.querySelector('.ring').textContent.includes('Oslo')")
        .await?;
    tab.press("get").await?;
    tab.claims("result", "Outdated").await?;
    tab.says_all("result", &["Bern", "Oslo", "2 entries behind"])
        .await?;
    tab.picture("stale-read").await
}
