//! What the cards and the logs show of a node's data and its disk.

use tabraft_browser_tests::prelude::*;

const PHONE: Screen = Screen::new(390, 664, false);
const LAPTOP: Screen = Screen::new(1280, 800, false);

async fn shows_data(tab: &Tab, id: u64, pairs: &[(&str, &str)]) -> Result<()> {
    let wanted =
        Vec::from_iter(pairs.iter().map(|(key, value)| format!("{key} = {value}"))).join(", ");
    tab.until(&format!(
        "the('map-data-{id}')?.checkVisibility() && the('map-data-{id}').textContent === {wanted:?}"
    ))
    .await
}

/// Each card has what its own node has applied, as text. A crash empties it.
pub async fn data_on_the_cards(case: &Case) -> Result<()> {
    for (nodes, screen, query) in [(3, PHONE, ""), (5, LAPTOP, "&engine=sim")] {
        let tab = case
            .open("main", &format!("&nodes={nodes}&revive=manual{query}"))
            .await?;
        tab.on_screen(screen).await?;
        let leader = tab.healthy(nodes as usize).await?;
        let other = leader % nodes + 1;
        let [old, new] = ["3", "<b>"].map(|x| [("x", x), ("y", "4")]);
        for (key, value) in old {
            tab.put(key, value).await?;
        }
        shows_data(&tab, other, &old).await?;
        tab.isolate(other, nodes).await?;
        tab.put("x", "<b>").await?;
        shows_data(&tab, leader, &new).await?;
        shows_data(&tab, other, &old).await?;
        tab.call("crash", json!([other])).await?;
        tab.until(&format!(
            "the('map-data-{other}').closest('.stopped .none')"
        ))
        .await?;
        tab.call("heal", json!([])).await?;
        tab.call("start", json!([other])).await?;
        shows_data(&tab, other, &new).await?;
        tab.put("greeting", "hi").await?;
        shows_data(&tab, other, &[("greeting", "hi")]).await?;
        tab.shows_numbers(&format!("map-more-{other}"), &[2])
            .await?;
    }
    Ok(())
}

/// A card's data opens the inside. Then another card switches to its node, and the open one has the menu.
pub async fn cards_open_the_inside(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.press("inside-2").await?;
    tab.until("the('map-open-2').closest('.open')").await?;
    tab.press("map-open-3").await?;
    tab.until("the('map-open-3').closest('.open') && !the('map-menu')")
        .await?;
    tab.press("map-open-3").await?;
    tab.until("the('map-menu')").await?;
    tab.press("map-menu-close").await?;
    tab.isolate(2, 3).await?;
    tab.until("document.querySelectorAll('.ring .wall').length === 1")
        .await?;
    tab.press("heal").await?;
    tab.until("!document.querySelector('.ring .wall')").await
}

/// From the flipped bit on, a log has no entries, even before the node notices. A removed node has no row.
pub async fn a_damaged_log_is_not_drawn(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let id = tab.healthy(3).await? % 3 + 1;
    let row = format!("the('log-{id}')");
    let is_damaged = format!("{row}.querySelector('.damaged') && !{row}.querySelector('b')");
    tab.put("x", "1").await?;
    tab.agreement(3).await?;
    tab.call("stop", json!([id])).await?;
    tab.until(&format!("{row}.querySelector('.gone b')"))
        .await?;
    tab.call("corrupt", json!([id, { "what": "wal", "where": "last" }]))
        .await?;
    tab.until(&is_damaged).await?;
    tab.refuses("start", json!([id]), "DAMAGED").await?;
    tab.call("removeNode", json!([id])).await?;
    tab.until(&format!("!the('map-open-{id}') && !{row}")).await
}
