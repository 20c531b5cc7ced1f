//! What the page says about the cluster's state, and that it fits on the screen. `PICTURES=1` saves screenshots.

use crate::header::Header;
use tabraft_browser_tests::prelude::*;
use view_model::summary::{Absence, Claim};

/// The page's sentence distinguishes the states healthy, recovered, no quorum and partitioned. The page fits
/// on a wide screen and on a phone.
pub async fn page_states(case: &Case) -> Result<()> {
    // With `revive=manual`, no node is revived while the test examines the page.
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let leader = tab.healthy(3).await?;
    for key in ["apple", "banana", "cherry"] {
        tab.put(key, &format!("a value for {key}")).await?;
    }
    tab.agreement(3).await?;

    let healthy = leads(&tab, leader, "healthy").await?;
    pictures(&tab, "healthy").await?;

    tab.press(&format!("crash-{leader}")).await?;
    let (next, _) = tab.leader_other_than(&[leader]).await?;
    leads(&tab, next, "degraded").await?;
    tab.shows_absent(&[leader], Absence::Crashed).await?;
    let recovered = tab.text("sentence").await?;
    let role = format!("node-{leader}/role");
    tab.says_exactly(&role, "crashed").await?;
    pictures(&tab, "leader-crashed").await?;

    // Leave only one of three nodes running.
    tab.press(&format!("crash-{next}")).await?;
    tab.shows_claim(Claim::TooFew {
        running: 1,
        voters: 3,
        missing: 1,
    })
    .await?;
    let stuck = tab.text("sentence").await?;
    tab.shows_badge("NoQuorum").await?;
    pictures(&tab, "no-quorum").await?;

    tab.press(&format!("start-{leader}")).await?;
    tab.press(&format!("start-{next}")).await?;
    let leader = tab.healthy(3).await?;
    leads(&tab, leader, "healthy").await?;

    tab.isolate(leader, 3).await?;
    let (next, _) = tab.leader_other_than(&[leader]).await?;
    let parted = leads(&tab, next, "degraded").await?;
    tab.shows_claims(|all| matches!(all, [_, Claim::CutOff { ids, .. }, ..] if *ids == [leader]))
        .await?;
    pictures(&tab, "partition").await?;
    tab.press("heal").await?;
    let leader = tab.healthy(3).await?;
    leads(&tab, leader, "healthy").await?;

    tab.press(&format!("pause-{leader}")).await?;
    let (next, _) = tab.leader_other_than(&[leader]).await?;
    let paused = leads(&tab, next, "degraded").await?;
    tab.shows_absent(&[leader], Absence::Paused).await?;
    pictures(&tab, "paused").await?;
    tab.press(&format!("resume-{leader}")).await?;
    tab.healthy(3).await?;

    for text in [&healthy, &recovered, &stuck, &parted, &paused] {
        println!("  {}: {}", case.name, text.replace('\n', " "));
    }
    let events = tab.text("events").await?;
    ensure!(!events.is_empty(), "there are no events");
    Ok(())
}

/// Every view fits on a phone, a laptop and a wide screen. The page never scrolls.
pub async fn every_view(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&experiment=leader-crash").await?;
    for n in 0..40 {
        tab.put(&format!("fruit/{n}"), &format!("a value {n}"))
            .await?;
    }
    tab.press("do-it").await?;
    crate::lessons::guided::holds(&tab).await?;
    tab.press_put().await?;
    tab.press_at("log-cursor", 0.9).await?;
    tab.until("the('entry').checkVisibility()").await?;
    every_tab(&tab).await?;
    let nine = case.open("nine", "&nodes=9&host=auto").await?;
    nine.healthy(9).await?;
    nine.choose("links-listed", "9").await?;
    nine.call("partition", json!([[[1, 2, 3, 4, 5], [6, 7, 8, 9]]]))
        .await?;
    nine.shows_badge("degraded").await?;
    whole(&nine, "views-of-nine").await
}

/// Opens each panel, and each table of *Inspect*.
async fn every_tab(tab: &Tab) -> Result<()> {
    let list = "return [...document.querySelectorAll(args)].map((it) => it.dataset.testid)";
    let tabs = "[data-testid^=open-][aria-controls]";
    let names: Vec<String> = tab.eval(list, json!(tabs)).await?;
    ensure!(names.len() >= 12, "there are only {names:?}");
    for name in names {
        tab.press(&name).await?;
        whole(tab, &format!("views-{name}")).await?;
    }
    tab.press("close-inspect").await
}

/// The page must fit on each screen without scrolling.
pub async fn whole(tab: &Tab, name: &str) -> Result<()> {
    for screen in [
        Screen::new(390, 844, true),
        Screen::new(1280, 800, false),
        Screen::new(1920, 1080, true),
    ] {
        let wide = tab.on_screen(screen).await?;
        let look = "return document.documentElement.scrollHeight";
        let high: u32 = tab.query(look).await?;
        tab.picture(&format!("{name}-{screen}")).await?;
        ensure!(
            wide <= screen.width && high <= screen.height,
            "{name} at {screen} is {wide} × {high}"
        );
    }
    tab.on_own_screen().await
}

/// Waits until the page shows `badge` and says that `leader` leads. Returns the sentence.
async fn leads(tab: &Tab, leader: u64, badge: &str) -> Result<String> {
    tab.shows_badge(badge).await?;
    tab.shows_leader(leader).await?;
    tab.text("sentence").await
}

/// The page must fit on a wide screen and on a phone.
async fn pictures(tab: &Tab, name: &str) -> Result<()> {
    for screen in [Screen::new(1600, 1000, false), Screen::new(360, 800, true)] {
        let width = tab.on_screen(screen).await?;
        ensure!(
            width <= screen.width,
            "{name} at {screen}: {width} wide on {}",
            screen.width
        );
        tab.picture(&format!("{name}-{screen}")).await?;
    }
    tab.on_own_screen().await
}

/// An error counts the running nodes only until that changes. The request's outcome stays.
pub async fn advice_ends_with_its_cause(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    tab.call_each("crash", 1..=3).await?;
    tab.press("put").await?;
    let error = tab.fails("result", "NO_LEADER").await?;
    ensure!(has_numbers(&error, &[2, 3]), "{error}");
    tab.call_each("start", 1..=3).await?;
    tab.shows("result", "no counts", |it| !has_numbers(it, &[2, 3]))
        .await?;
    tab.fails("result", "NO_LEADER").await.map(drop)
}
