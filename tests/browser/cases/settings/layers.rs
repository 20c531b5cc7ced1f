//! Settings in addresses, in storage and in several tabs.

use tabraft_browser_tests::prelude::*;

const TICK: &str = "(await tabraft.settings()).tickMs";

async fn open_tab(case: &Case, from: &Tab, id: u64) -> Result<Tab> {
    let before = case.browser.windows().await?;
    from.call("openTab", json!([id])).await?;
    case.opened_tab(&before).await
}

pub async fn a_new_cluster_stores_what_it_inherits(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.call("configure", json!([{ "tickMs": 200 }])).await?;
    tab.press("clusters").await?;
    tab.press("new-cluster-3").await?;
    tab.until("(await tabraft.settings()).cluster === 'alpha'")
        .await?;
    tab.healthy(3).await?;
    tab.go_to(&case.server.page("?cluster=alpha")).await?;
    tab.until(&format!("{TICK} === 200")).await
}

pub async fn a_change_leaves_every_address(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=80").await?;
    let second = open_tab(case, &tab, 2).await?;
    second.until(&format!("{TICK} === 80")).await?;
    second.call("configure", json!([{ "tickMs": 50 }])).await?;
    for tab in [&tab, &second] {
        tab.reload().await?;
        ensure!(tab.settings().await?["tickMs"] == 50);
    }
    Ok(())
}

/// The tab with the URL runs no node.
pub async fn a_urls_settings_reach_all_nodes(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let own = tab.settings().await?;
    let linked = case
        .open("main", "&snapshot_entries=5&catchup_entries=2")
        .await?;
    tab.until("(await tabraft.settings()).snapshotEntries === 5")
        .await?;
    for n in 0..10 {
        linked.put(&format!("k{n}"), "1").await?;
    }
    tab.sees("snapshots", |status| {
        Ok(status.nodes.iter().all(|node| node.snapshot_index > 5))
    })
    .await?;
    linked.close().await?;
    tab.until("(await tabraft.settings()).snapshotEntries !== 5")
        .await?;
    ensure!(tab.settings().await? == own);
    Ok(())
}

pub async fn a_link_opens_the_same_set_up_again(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let link: String = tab.query("return tabraft.shareLink()").await?;
    tab.go_to(&link).await?;
    let first = tab.settings().await?;
    tab.call(
        "configure",
        json!([{ "succession": false, "rules": "paper" }]),
    )
    .await?;
    tab.go_to(&link).await?;
    ensure!(tab.settings().await? == first);
    Ok(())
}

/// No machine can commit faster than a round trip.
pub async fn the_delay_lies_below_faults(case: &Case) -> Result<()> {
    let write = "const now = async () => (args ? (await tabraft.time()).ms : performance.now());
        const times = [];
        while (times.length < 3) {
            const began = await now();
            await tabraft.put('k', 'v');
            times.push((await now()) - began);
        }
        return Math.min(...times)";
    for engine in ["tabs", "sim"] {
        let tab = case
            .open_healthy(
                2,
                &format!("&engine={engine}&measure=leader,crash,1,200,60,0"),
            )
            .await?;
        tab.isolate(1, 2).await?;
        tab.call("heal", json!([])).await?;
        tab.healthy(2).await?;
        tab.add_node(None, false).await?;
        let took_ms: f64 = tab.eval(write, json!(engine == "sim")).await?;
        ensure!(took_ms >= 118.0, "{engine}: {took_ms} ms");
        ensure!(tab.call("links", json!([])).await? == json!([]));
    }
    Ok(())
}
