//! What *Stop time in a copy* does to the real cluster.

use tabraft_browser_tests::prelude::*;

/// Presses the button, and returns the new tab with the copy.
pub async fn open_copy(case: &Case, tab: &Tab) -> Result<Tab> {
    let before = case.browser.windows().await?;
    tab.press("stop-time").await?;
    case.opened_tab(&before).await
}

/// The link to a copy contains the real cluster's disks, so the page asks before it copies or shows that link.
pub async fn a_link_with_real_data_needs_consent(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.put("secret", "1").await?;
    tab.call("delete", json!(["secret"])).await?;
    let copy = open_copy(case, &tab).await?;
    copy.claims("copy-note", "Succession").await?;
    copy.press("copy-steps").await?;
    let question = copy.says("saved-told", "even deleted").await?;
    ensure!(!question.contains("run="), "{question}");
    copy.picture("link-with-data").await?;
    copy.press("told-next").await?;
    copy.says("saved-told", "run=").await.map(drop)
}

pub async fn the_real_cluster_keeps_running(case: &Case) -> Result<()> {
    // With long ticks, a busy machine causes no election.
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    let follower = tab.status().await?.followers()[0];
    tab.call("crash", json!([follower])).await?;
    tab.call("start", json!([follower])).await?;
    let leader = tab.healthy(3).await?;
    tab.call("link", json!([leader, follower, { "delayMs": 20 }]))
        .await?;
    tab.put("early", "1").await?;
    tab.agreement(3).await?;
    let has_crash = "the('time').querySelector('.ended')";
    tab.until(has_crash).await?;
    let before = tab.status().await?;
    let write_after_click = "addEventListener('click', () => setTimeout(async () => {
        const began = performance.now();
        await tabraft.put('late', '1');
        window.waitedMs = performance.now() - began;
    }), { once: true })";
    tab.execute(write_after_click).await?;

    let copy = open_copy(case, &tab).await?;
    copy.claims(
        "copy-note",
        "[Succession, Salvage, DiskHandover, LinkFaults]",
    )
    .await?;
    copy.says("copy-note", "Ordinary servers").await?;
    copy.says(&format!("map-role-{leader}"), "leader").await?;
    copy.picture("copy").await?;
    copy.call("time", json!([{ "plays": true, "speed": 4 }]))
        .await?;
    copy.ensure_value("early", "1").await?;
    let rows = crate::views::results::rows(&copy).await?;
    ensure!(
        rows.iter().all(|row| row.kind != "repair"),
        "the copy has restarted nothing: {rows:?}"
    );
    copy.ensure_absent("late").await?;
    copy.call("crash", json!([leader])).await?;
    copy.leader_other_than(&[leader]).await?;
    copy.until(
        "the('guide').firstElementChild === the('copy-note') && the('copy-note').offsetHeight",
    )
    .await?;

    // The copy has ended the wait, and not its time limit of 10 s.
    tab.until("window.waitedMs < 9900").await?;
    tab.ensure_value("late", "1").await?;
    let after = tab.status().await?;
    ensure!(
        (after.leader, after.term) == (before.leader, before.term),
        "{after}"
    );
    tab.until(has_crash).await
}

pub async fn a_phone_asks_first(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.with_fingers().await?;
    tab.on_screen(Screen::new(390, 664, false)).await?;
    tab.put("early", "1").await?;
    let tabs = case.browser.windows().await?.len();
    tab.press("stop-time").await?;
    tab.until_focused("keep-stop-time").await?;
    tab.picture("copy-question").await?;
    tab.press("keep-stop-time").await?;
    tab.until_focused("stop-time").await?;
    tab.put("early", "2").await?;
    tab.agreement(3).await?;

    tab.press("stop-time").await?;
    tab.press("confirm-stop-time").await?;
    tab.until("the('copy-note')?.offsetHeight").await?;
    tab.says("log-1", "early = 2").await?;
    tab.picture("copy-phone").await?;
    ensure!(case.browser.windows().await?.len() == tabs);
    tab.press("real-cluster").await?;
    tab.until("the('stop-time')").await?;
    tab.ready().await?;
    tab.ensure_value("early", "2").await
}

/// The real cluster's tab refuses the copy, and says how large the disks are.
pub async fn a_large_cluster_is_not_copied(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    let fill = "for (let n = 0; n < 12; n++) await tabraft.put(`k${n}`, new Uint8Array(1 << 20))";
    tab.execute(fill).await?;
    tab.agreement(3).await?;
    let tabs = case.browser.windows().await?.len();
    tab.press("stop-time").await?;
    // Three nodes have 12 MiB each. The logs can have more, for example if the client has sent a write again.
    tab.says("notices", "the limit is 32 MiB").await?;
    let size = r"return Number(/([\d.]+) MiB together/.exec(document.body.textContent)[1])";
    let mib: f64 = tab.query(size).await?;
    ensure!((36.0..48.0).contains(&mib), "it says {mib} MiB");
    ensure!(case.browser.windows().await?.len() == tabs);
    tab.call("put", json!(["k0", "", { "timeoutMs": 5_000 }]))
        .await
        .map(drop)
}

pub async fn a_refused_copy_is_not_starting(case: &Case) -> Result<()> {
    let tab = Tab::open_blank(&case.browser).await?;
    tab.navigate(&case.url("main", "&engine=sim&copy=none"))
        .await?;
    tab.shows_badge("Offline").await.map(drop)
}

/// The way back closes the copy, and leaves the real cluster with its one tab.
pub async fn a_copy_leads_back(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let before = case.browser.windows().await?;
    let copy = open_copy(case, &tab).await?;
    copy.until("the('real-cluster')").await?;
    copy.execute(
        "setTimeout(() => document.querySelector('[data-testid=real-cluster]').click(), 100)",
    )
    .await?;
    eventually("the copy to close", SOON, async || {
        ensure!(case.browser.windows().await?.len() == before.len());
        Ok(())
    })
    .await
}
