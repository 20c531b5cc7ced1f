//! Links that come and go.

use tabraft_browser_tests::prelude::*;

const QUERY: &str = "&nodes=3&tick_ms=30&pre_vote=off";
/// Four election timeouts, which the menu of a node chooses.
const PHASE_MS: u64 = 1_200;

/// The workers keep the time of a flapping link. So it outlives the tab that began it, and a restart of the node.
pub async fn a_flapping_follower_deposes_leaders(case: &Case) -> Result<()> {
    let tab = case.open("main", &format!("{QUERY}&host=auto")).await?;
    let id = others(tab.healthy(3).await?, 3)[0];
    let other = case.open("main", &format!("{QUERY}&host=none")).await?;
    other.healthy(3).await?;
    other.press(&format!("map-open-{id}")).await?;
    other.press(&format!("flap-{id}")).await?;
    tab.claims("sentence", "FlappingNode").await?;
    other.close().await?;
    crate::views::results::has_row(&tab, &format!("flapping_node: Some({id})")).await?;
    let links = tab.call("links", json!([])).await?;
    let flapping = &links[0]["fault"]["flapping"];
    ensure!(flapping["downMs"] == PHASE_MS, "{links}");
    ensure!(
        (0..4).all(|n| links[n]["fault"]["flapping"] == *flapping),
        "{links}"
    );

    tab.call("crash", json!([id])).await?;
    tab.call("start", json!([id])).await?;
    // The others learn of its terms only if the links were down, and have come back.
    let steady = others(id, 3)[0];
    for _ in 0..2 {
        let term = tab.status().await?.node(steady)?.term;
        tab.sees("the flapping node to raise the term", |status| {
            Ok(status.node(steady)?.term > term)
        })
        .await?;
        tab.put("k", "v").await?;
    }
    ensure!(tab.call("links", json!([])).await? == links);
    tab.press(&format!("map-open-{id}")).await?;
    tab.press(&format!("stop-flapping-{id}")).await?;
    tab.agreement(3).await?;
    tab.shows_badge("healthy").await?;

    // Two directions that are set one after the other have the same phase.
    tab.press("link-1-2").await?;
    tab.choose("link-direction", "there").await?;
    tab.choose("link-state", "flapping").await?;
    tab.fill("link-down", "100").await?;
    tab.press("link-set").await?;
    tab.claims("sentence", "FlappingLinks").await?;
    tab.call("link", json!([2, 1, { "flapping": { "downMs": 100 } }]))
        .await?;
    let links = tab.call("links", json!([])).await?;
    ensure!(links[0]["fault"] == links[1]["fault"], "{links}");
    Ok(())
}
