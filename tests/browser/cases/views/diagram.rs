//! The diagram of messages, in a live cluster and in a simulated one.

use crate::header::Header;
use tabraft_browser_tests::prelude::*;
use view_model::summary::Absence;

const IS_CLOSED: &str = "the('diagram')?.hidden && !the('diagram').querySelector('.lane')";
const IS_OPEN: &str = "the('diagram')?.querySelector('.lane')?.checkVisibility()";

/// The diagram shows the real messages of a write, and those that are lost. Heartbeats appear on request. Under load, it says
/// that messages weren't recorded, and records again afterwards. It scrolls, zooms and is saved with a run.
pub async fn diagram_of_a_live_cluster(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual&tick_ms=100").await?;
    // A follower that is behind would get several entries in one message.
    tab.agreement(3).await?;
    let leader = tab.healthy(3).await?;
    let follower = others(leader, 3)[0];
    let index = tab.put("<b>", "1").await?["index"].clone();
    tab.says("logs", "<b> = 1").await?;
    tab.until(IS_CLOSED).await?;
    tab.press("show-diagram").await?;
    tab.until("the('diagram-legend').checkVisibility()").await?;
    for step in [
        format!("Received Client node={leader}"),
        format!("Received Append node={follower} to={follower} last={index}"),
        format!("Committed node={leader} last={index}"),
    ] {
        tab.claims("diagram-list", &step).await?;
    }
    tab.says("diagram-list", "<b>").await?;
    ensure!(
        !has_claim(&tab.claims("diagram-list", "Sent").await?, "Heartbeat"),
        "heartbeats aren't hidden"
    );

    tab.call("link", json!([leader, follower, { "lossPct": 100 }]))
        .await?;
    tab.put("k", "lost").await?;
    tab.until("the('diagram').querySelector('.dropped .lost')")
        .await?;
    tab.claims(
        "diagram-list",
        &format!("Lost Append node={leader} to={follower}"),
    )
    .await?;
    tab.call("heal", json!([])).await?;
    tab.agreement(3).await?;

    tab.press("heartbeats").await?;
    tab.claims("diagram-list", "Received Heartbeat").await?;
    tab.press("heartbeats").await?;

    let many = "await Promise.all([0, 1, 2, 3].map(async () => { for (let n = 0; n < 150; n++) await tabraft.put('k', 'v') }))";
    tab.execute(many).await?;
    tab.claims("diagram-note", "gap=true").await?;
    // Each node ends its own gap.
    let again = format!("GapEnd node={}", tab.healthy(3).await?);
    tab.claims("diagram-list", &again).await?;
    tab.put("later", "1").await?;
    tab.says("diagram-list", "later”").await?;

    // Go to the first messages, zoom out, and return.
    tab.focus("diagram-cursor").await?;
    tab.press_key(Key::Home).await?;
    tab.claims("diagram-list", "Sent Vote").await?;
    tab.press("diagram-newest").await?;
    tab.says("diagram-list", "later”").await?;
    tab.focus("diagram-cursor").await?;
    tab.type_keys("-----").await?;
    tab.until("the('diagram').querySelector('.tick')").await?;
    tab.type_keys("+++++").await?;
    tab.press_at("diagram-cursor", 0.5).await?;
    tab.shows_past(true).await?;
    tab.press("live").await?;
    tab.press("save-diagram").await?;
    tab.succeeds("diagram-told").await?;

    let other = "const run = await tabraft.exportRun(); await tabraft.put('unsaved', '1'); await tabraft.openRun(run)";
    tab.press("show-diagram").await?;
    tab.until(IS_CLOSED).await?;
    tab.execute(other).await?;
    for button in ["close-timeline", "show-diagram"] {
        tab.press(button).await?;
    }
    tab.until(IS_OPEN).await?;
    tab.until("the('run-about')").await?;
    let list = tab.says("diagram-list", "later”").await?;
    ensure!(!list.contains("unsaved"), "{list}");
    tab.says("logs", "later = 1").await.map(drop)
}

/// A tab shows a read and a crash that happened before it was opened. After a reload, its diagram is still open, or closed.
pub async fn a_new_tab_shows_what_was_before(case: &Case) -> Result<()> {
    let first = case.open_healthy(3, "&revive=manual&tick_ms=100").await?;
    let follower = others(first.healthy(3).await?, 3)[0];
    first.put("early", "1").await?;
    first.shows_agreement(3).await?;
    first.call("crash", json!([follower])).await?;
    first.call("get", json!(["early"])).await?;
    let read = format!("Received Read node={}", first.status().await?.leader);
    first.claims("diagram-list", &read).await?;

    let second = case.open("main", "&host=none&revive=manual").await?;
    second.claims("diagram-list", &read).await?;
    second.says("diagram-list", "early”").await?;
    second.shows_absent(&[follower], Absence::Crashed).await?;
    second.says(&format!("log-{follower}"), "early = 1").await?;

    for state in [IS_OPEN, IS_CLOSED] {
        second.reload().await?;
        second.until(state).await?;
        second.press("show-diagram").await?;
    }
    Ok(())
}

/// A click on a coming message loses it. A step back undoes that and says so, and the write that waits goes on.
pub async fn diagram_of_a_simulation(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&nodes=3&seed=7").await?;
    tab.healthy(3).await?;
    let index = tab.put("first", "1").await?["index"]
        .as_u64()
        .context("no index")?
        + 1;
    tab.press("play").await?;
    tab.press("put").await?;
    tab.until(IS_CLOSED).await?;
    let find =
        "return (await tabraft.time()).coming.find((it) => it.what.endsWith(`entry ${args}`))?.id";
    let id = eventually("the entry to be sent", SOON, async || {
        tab.press("step").await?;
        tab.eval::<Option<u64>>(find, json!(index))
            .await?
            .context("not yet")
    })
    .await?;
    tab.until("the('diagram').querySelector('.arrow.coming')")
        .await?;
    tab.press(&format!("coming-{id}")).await?;
    tab.press(&format!("lose-{id}")).await?;
    tab.claims("diagram-list", "Lost").await?;

    tab.press("step-back").await?;
    let undone = tab.call("time", json!([{}])).await?;
    tab.says("stepped", undone["step"].as_str().context("no step")?)
        .await?;
    tab.until(&format!("the('coming-{id}')")).await?;
    tab.press("step-back").await?;
    tab.press("play").await?;
    tab.claims("result", &format!("Done entry={index}")).await?;
    let list = tab.claims("diagram-list", "Received Client node=0").await?;
    ensure!(!has_claim(&list, "Lost"), "{list}");
    Ok(())
}
