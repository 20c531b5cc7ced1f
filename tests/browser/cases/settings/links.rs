//! A link can't weaken a cluster, leave settings behind, or lead to data that it doesn't name.

use model::api::notice::Cause;
use tabraft_browser_tests::prelude::*;

use crate::header::Header;

async fn durability(tab: &Tab) -> Result<Value> {
    Ok(tab.settings().await?["durability"].clone())
}

pub async fn a_link_cannot_relax_a_cluster(case: &Case) -> Result<()> {
    let first = case.open_healthy(3, "").await?;
    let linked = case.open_host("main", "&durability=relaxed", 2).await?;
    ensure!(durability(&linked).await? == "strict");
    linked.shows_notices(&[Cause::BadParameter]).await?;
    first.shows_notices(&[]).await
}

/// The size with which a URL has created the cluster is no mistake, even after that size has changed.
pub async fn a_link_cannot_resize_a_cluster(case: &Case) -> Result<()> {
    let first = case.open_healthy(3, "").await?;
    let linked = case.open("main", "&nodes=5").await?;
    ensure!(linked.settings().await?["nodes"] == 3);
    linked.says("notices", "nodes=5").await?;
    linked.close().await?;

    first.add_node(None, false).await?;
    let windows = case.browser.windows().await?;
    first.call("openTab", json!([2])).await?;
    let opened = case.opened_tab(&windows).await?;
    ensure!(opened.settings().await?["nodes"] == 4);
    opened.shows_notices(&[]).await
}

pub async fn every_tab_shows_a_relaxed_cluster(case: &Case) -> Result<()> {
    let first = case.open_healthy(3, "&durability=relaxed").await?;
    let window = case.open_host("main", "&view=node", 2).await?;
    for tab in [&first, &window] {
        ensure!(durability(tab).await? == "relaxed");
        tab.shows_notices(&[Cause::Relaxed]).await?;
    }
    window.close().await?;
    first.go_to(&case.url("main", "")).await?;
    ensure!(durability(&first).await? == "relaxed");

    let restore = "const file = await tabraft.exportSnapshot();
        return (await tabraft.restore(file, { cluster: 'restored' })).url";
    first
        .go_to(&case.url("main", "&durability=relaxed"))
        .await?;
    first.go_to(&first.query::<String>(restore).await?).await?;
    ensure!(durability(&first).await? == "strict");
    first.shows_notices(&[]).await
}

pub async fn a_links_settings_end_with_its_tab(case: &Case) -> Result<()> {
    let has = |loss: u64, tick: u64| {
        format!(
            "await tabraft.settings().then((it) => it.linkLossPct === {loss} && it.tickMs === {tick})"
        )
    };
    let plain = case.open_healthy(3, "").await?;
    plain.call("configure", json!([{ "tickMs": 60 }])).await?;
    let stored = "return localStorage[`tabraft:${(await tabraft.status()).cluster}:settings`]";
    let before = plain.execute(stored).await?;
    ensure!(before.is_string(), "no settings were stored");

    let linked = case.open("main", "&link_loss_pct=3&tick_ms=70").await?;
    plain.until(&has(3, 70)).await?;
    let windows = case.browser.windows().await?;
    linked.call("openTab", json!([2])).await?;
    let moved = case.opened_tab(&windows).await?;
    linked.close().await?;
    moved.until(&has(3, 70)).await?;
    moved.close().await?;
    plain.until(&has(0, 60)).await?;
    ensure!(plain.execute(stored).await? == before);
    plain.reload().await?;
    plain.until(&has(0, 60)).await
}

pub async fn a_mistyped_link_joins_nothing(case: &Case) -> Result<()> {
    let visitor = case.open_at(&case.server.page("")).await?;
    visitor.put("key", "mine").await?;
    let script = Tab::open_blank(&case.browser).await?;
    let overwrite = "const calls = [tabraft.ready, tabraft.put('key', 'overwritten'), tabraft.crash(1, { wipe: true })];
        return Promise.all(calls.map((call) => call.then(() => 'done', (error) => error.code)))";
    for (query, named) in [
        ("?cluster=a b/c", "cluster=a b/c"),
        ("?clustr=test", "clustr"),
        ("?nodes=3&amp;cluster=test", "amp;cluster"),
        ("?engine=simulated", "engine=simulated"),
    ] {
        script.navigate(&case.server.page(query)).await?;
        script.until("window.tabraft").await?;
        let codes: Vec<String> = script.query(overwrite).await?;
        ensure!(codes == ["BAD_ARGUMENT"; 3], "{query}: {codes:?}");
        script.says("no-cluster", named).await?;
    }
    visitor.ensure_value("key", "mine").await?;
    visitor.healthy(3).await.map(drop)
}
