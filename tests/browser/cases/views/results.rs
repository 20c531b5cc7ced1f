//! The list *What happened*. `view-model` tests its rules, and `write_outcomes.rs` its rows for writes.

use serde::Deserialize;
use tabraft_browser_tests::prelude::*;

#[derive(Debug, Deserialize)]
pub struct Row {
    pub kind: String,
    pub claims: String,
    pub text: String,
}

/// Oldest first.
pub async fn rows(tab: &Tab) -> Result<Vec<Row>> {
    let look = "return [...document.querySelectorAll('[data-testid=results-row]')].reverse()
        .map((row) => ({ ...row.dataset, text: row.textContent }))";
    tab.query(look).await
}

/// Waits for a row whose claims contain this text.
pub async fn has_row(tab: &Tab, claim: &str) -> Result<()> {
    eventually(claim, SOON, async || {
        let rows = rows(tab).await?;
        ensure!(
            rows.iter().any(|row| row.claims.contains(claim)),
            "{rows:#?}"
        );
        Ok(())
    })
    .await
}

/// Waits until the list has exactly as many rows as there are texts, and each row says its text.
async fn lists(tab: &Tab, texts: &[&str]) -> Result<Vec<Row>> {
    eventually("the rows", SOON, async || {
        let rows = rows(tab).await?;
        let says = |(row, text): (&Row, &&str)| row.text.contains(*text);
        let are_right = rows.len() == texts.len() && rows.iter().zip(texts).all(says);
        ensure!(are_right, "{rows:#?} should say {texts:#?}");
        Ok(rows)
    })
    .await
}

async fn form_top(tab: &Tab) -> Result<f64> {
    let look =
        "return document.querySelector('[data-testid=key]').getBoundingClientRect().top + scrollY";
    tab.query(look).await
}

/// Both failover times are on the screen together, with the changed setting between them. The table has all of it.
pub async fn two_failovers_are_compared(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=100").await?;
    let first = tab.healthy(3).await?;
    tab.until("the('results')?.hidden && the('guide-me').offsetHeight")
        .await?;
    let top = form_top(&tab).await?;
    tab.press(&format!("crash-{first}")).await?;
    tab.claims("failover", "Succession").await?;
    tab.says("results-announced", "by instant failover").await?;
    tab.call("start", json!([first])).await?;
    let second = tab.agreement(3).await.and(tab.healthy(3).await)?;
    tab.call("configure", json!([{ "succession": false }]))
        .await?;
    tab.press(&format!("crash-{second}")).await?;
    let rows = lists(
        &tab,
        &[
            "by instant failover",
            "restarted, and caught up",
            "“Instant failover” was switched off",
            "election timeout ran out",
        ],
    )
    .await?;
    ensure!(
        rows[3]
            .text
            .contains(&format!("Node {second}, the leader, crashed"))
    );
    tab.until("[...the('results').querySelectorAll('.figure')].filter((it) => it.offsetHeight && /^\\d\\.\\d+ s$/.test(it.textContent)).length === 2")
        .await?;
    let announced = tab
        .says("results-announced", "after an election timeout")
        .await?;
    ensure!(!announced.contains("by instant failover"), "{announced}");
    ensure!(form_top(&tab).await? == top, "the form has moved");
    tab.picture("results-two-failovers").await?;

    tab.execute("navigator.clipboard.writeText = async (text) => { window.copied = text }")
        .await?;
    tab.press("results-share").await?;
    tab.press("results-table").await?;
    tab.says("results-told", "Copied").await?;
    let copied: String = tab.query("return window.copied").await?;
    for fact in [
        ", UTC",
        "- Browser: ",
        "election timeout: 1,000 ms",
        &format!("| Node {first}, the leader, crashed. |"),
        "\n| 4 | ",
    ] {
        ensure!(copied.contains(fact), "{copied} lacks {fact}");
    }
    tab.execute("navigator.clipboard.writeText = () => Promise.reject()")
        .await?;
    tab.press("results-table").await?;
    tab.says("table-text", "## What happened").await?;
    tab.press_key(Key::Escape).await?;
    tab.until_focused("results-share").await?;

    tab.press("results-clear").await?;
    tab.until("the('results').hidden && the('guide-me').offsetHeight")
        .await?;
    ensure!(form_top(&tab).await? == top, "the form has moved");
    Ok(())
}

/// After a crash, the page draws nothing for a moment, so that it doesn't delay the failover. The list waits with the map.
pub async fn a_crash_is_listed_when_the_map_shows_it(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=100").await?;
    let leader = tab.healthy(3).await?;
    tab.until("the('results')?.hidden").await?;
    // The settings are announced again without a change, as when a node restarts. The views of one frame are all updated
    // before the next task.
    let crash = "const list = document.querySelector('[data-testid=results] ol');
        const listed = new Promise((done) => new MutationObserver(() => setTimeout(done)).observe(list, { childList: true }));
        const role = listed.then(() => document.querySelector(`[data-testid=map-role-${args}]`).textContent);
        await Promise.all([tabraft.crash(args), tabraft.configure({ succession: true })]);
        return role";
    let role: String = tab.eval(crash, json!(leader)).await?;
    ensure!(role == "crashed", "the map still says {role:?}");
    Ok(())
}

/// That an old leader has stepped down by itself isn't said under a later fault.
pub async fn a_remark_stays_in_its_row(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=100").await?;
    let first = tab.healthy(3).await?;
    tab.isolate(first, 3).await?;
    tab.claims("differences", &format!("CheckQuorum {{ node: {first}"))
        .await?;
    tab.leader_other_than(&[first]).await?;
    tab.call("heal", json!([])).await?;
    let second = tab.agreement(3).await.and(tab.healthy(3).await)?;
    tab.call("configure", json!([{ "checkQuorum": "off" }]))
        .await?;
    tab.isolate(second, 3).await?;
    let texts = [
        &format!("Node {first}, the leader, was cut off."),
        &format!("Node {first} was reconnected, and caught up."),
        "“Check quorum” was switched off.",
        "election timeout ran out",
    ];
    let rows = lists(&tab, &texts).await?;
    ensure!(rows[0].claims.contains("SteppedDown") && !rows[3].claims.contains("SteppedDown"));
    ensure!(!tab.text("guide").await?.contains("stepped down"));
    tab.execute("document.querySelector('[data-testid=results-row]:last-child .line').click()")
        .await?;
    tab.says(
        "differences",
        &format!("Node {first} stepped down by itself"),
    )
    .await
    .map(drop)
}

pub async fn a_recovery_from_a_damaged_snapshot_is_listed(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    let old = tab.healthy(3).await?;
    for value in ["1", "2"] {
        tab.put("k", value).await?;
        tab.agreement(3).await?;
        tab.call("snapshot", json!([old])).await?;
    }
    tab.call("crash", json!([old])).await?;
    tab.claims("failover", "Crashed").await?;
    tab.call("corrupt", json!([old, { "what": "snapshot" }]))
        .await?;
    tab.call("start", json!([old])).await?;
    let texts = [
        "crashed",
        "snapshot was corrupted",
        "was damaged, so it loaded the older one",
    ];
    lists(&tab, &texts).await?;
    tab.picture("results-recovery").await?;
    tab.press("results-inside").await?;
    tab.until(&format!(
        "the('inside').dataset.id === '{old}' && !the('inside').hidden"
    ))
    .await
}

/// A snapshot's index is only in a row, which has a time, and never beside a later snapshot.
pub async fn no_note_names_an_old_snapshot(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    let id = tab.healthy(3).await?;
    tab.press(&format!("inside-{id}")).await?;
    let mut titles = Vec::new();
    for value in ["1", "2"] {
        let index = tab.put("k", value).await?["index"].clone();
        tab.press(&format!("snapshot-{id}")).await?;
        titles.push(format!("Node {id} took a snapshot at index {index}."));
        lists(&tab, &Vec::from_iter(titles.iter().map(String::as_str))).await?;
        let note = tab.says("inside-told", "compact").await?;
        ensure!(!note.contains("index"), "{note}");
    }
    tab.press(&format!("crash-{id}")).await?;
    tab.claims("failover", "Crashed").await?;
    tab.says_exactly("inside-told", "").await.map(drop)
}

/// The tab that stays lists the closed tab as the cause of the failover, and both tabs list a change that one of them has made.
pub async fn another_tab_sees_the_leaders_tab_close(case: &Case) -> Result<()> {
    let tabs = case.open_three("main", "&tick_ms=200").await?;
    let leader = tabs[0].healthy(3).await?;
    let (closing, staying) = (&tabs[leader as usize - 1], &tabs[leader as usize % 3]);
    closing
        .call("configure", json!([{ "preVote": "off" }]))
        .await?;
    has_row(closing, "pre_vote=off").await?;
    closing.close().await?;
    has_row(staying, "pre_vote=off").await?;
    staying.claims("failover", "TabClosed").await?;
    let title = format!("Node {leader}, the leader, crashed with its tab.");
    staying.says_all("failover", &[&title, "won term"]).await?;
    let first = &rows(staying).await?[0];
    ensure!(
        first.kind == "setting",
        "a first start is no restart: {first:?}"
    );
    staying.picture("results-tab-closed").await?;
    staying.press("failover-replay").await?;
    staying.shows_past(true).await
}

pub async fn a_new_member_is_listed(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    let new = tab.add_node(None, false).await?;
    tab.claims("installed", &format!("node={new}")).await?;
    tab.call("removeNode", json!([new])).await?;
    let texts = [
        "Node 4 joined as a learner.",
        "Node 4 became a voter.",
        "Node 4 was removed.",
    ];
    lists(&tab, &texts).await.map(drop)
}

/// A hidden tab lists a hundred crashes under heavy load like the tab that causes them, and both keep only the newest rows.
pub async fn the_list_stays_bounded(case: &Case) -> Result<()> {
    let hidden = case.open_healthy(3, "&tick_ms=400").await?;
    let front = case.open("main", "&host=none").await?;
    let follower = front.healthy(3).await? % 3 + 1;
    let shape = Shape {
        in_flight: 64,
        ring: 100,
        ..Shape::default()
    };
    let load = Load::start(&front, "load", shape).await?;
    load.reaches(2_000).await?;
    // A command for the first tab would show it again, so this tab causes all faults.
    let crash_often = "for (let round = 0; round < 100; round++) { await tabraft.crash(args); await tabraft.start(args) }";
    let crashing = front.begin(crash_often, json!(follower)).await?;
    crashing.outcome(Duration::from_secs(400)).await?;
    load.stop().await?;
    for tab in [&front, &hidden] {
        eventually("the newest 100 rows", SOON, async || {
            let mut rows = rows(tab).await?;
            ensure!(rows.len() == 100, "there are {}", rows.len());
            // On a slow machine, the load can also cause snapshots and elections.
            rows.retain(|row| matches!(&*row.kind, "down" | "repair"));
            let is_round = |[restart, crash]: &[Row; 2]| {
                crash.text.contains(&format!("Node {follower}"))
                    && crash.claims.contains("Crashed")
                    && restart.kind == "repair"
            };
            rows.reverse();
            let wrong = rows.as_chunks().0.iter().find(|round| !is_round(round));
            ensure!(rows.len() > 80 && wrong.is_none(), "{wrong:#?}");
            Ok(())
        })
        .await?;
    }
    Ok(())
}

/// Going back in time removes the rows of the future. A saved recording has its own rows, which can be replayed.
pub async fn the_list_follows_a_simulation_and_its_recording(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&seed=3").await?;
    let leader = tab.healthy(3).await?;
    tab.call("crash", json!([leader])).await?;
    tab.claims("failover", "Crashed").await?;
    tab.put("k", "1").await?;
    let moment = tab.call("time", json!([{ "plays": false }])).await?;
    tab.call("time", json!([{ "plays": true }])).await?;
    tab.put("k", "2").await?;
    tab.call("configure", json!([{ "preVote": "off" }])).await?;
    tab.call("start", json!([leader])).await?;
    lists(&tab, &["crashed", "Pre-vote", "restarted, and caught up"]).await?;
    tab.until("the('edit-logs').offsetHeight").await?;
    tab.picture("results-simulation").await?;
    tab.call(
        "time",
        json!([{ "plays": false, "to": moment["ms"].as_f64().map(f64::round) }]),
    )
    .await?;
    lists(&tab, &["took over"]).await?;

    let viewer = case.open_healthy(3, "&tick_ms=200").await?;
    let leader = viewer.healthy(3).await?;
    viewer.call("crash", json!([leader])).await?;
    viewer.claims("failover", "Crashed").await?;
    viewer
        .execute("window.saved = await tabraft.exportRun()")
        .await?;
    viewer.call("start", json!([leader])).await?;
    lists(&viewer, &["crashed", "restarted"]).await?;
    viewer
        .execute("await tabraft.openRun(window.saved)")
        .await?;
    lists(&viewer, &["took over"]).await?;
    viewer.press("failover-replay").await?;
    viewer.says("replay", "the leader, crashes").await?;
    viewer.press("replay-skip").await?;
    viewer.press("close-run").await?;
    lists(&viewer, &["crashed", "restarted"]).await.map(drop)
}

/// A new row waits while the pointer is on the list, and doesn't close the row that has the keyboard's focus.
pub async fn rows_stay_under_the_pointer_and_the_focus(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    let leader = tab.healthy(3).await?;
    tab.call("crash", json!([leader])).await?;
    tab.claims("failover", "Crashed").await?;
    tab.point_at("failover").await?;
    tab.point_at("failover-replay").await?;
    tab.call("start", json!([leader])).await?;
    tab.until("the('results-news').offsetHeight").await?;
    lists(&tab, &["crashed"]).await?;
    tab.point_at("key").await?;
    lists(&tab, &["crashed", "restarted"]).await?;

    tab.focus("results-clear").await?;
    while !tab
        .query::<bool>("return !!document.activeElement.closest('[data-testid=failover]')")
        .await?
    {
        tab.press_key(Key::Tab).await?;
        tab.until("the('results').contains(document.activeElement)")
            .await?;
    }
    tab.press_key(Key::Enter).await?;
    tab.until("the('failover-replay')").await?;
    tab.press_key(Key::Tab).await?;
    tab.until_focused("failover-replay").await?;
    tab.call("configure", json!([{ "salvage": false }])).await?;
    lists(&tab, &["crashed", "restarted", "switched off"]).await?;
    tab.until_focused("failover-replay").await?;
    tab.press_key(Key::Enter).await?;
    tab.shows_past(true).await?;
    tab.until("!the('diagram').hidden").await?;
    tab.press_key(Key::Escape).await?;
    tab.until("the('diagram').hidden").await?;
    tab.until_focused("failover-replay").await
}

/// The newest row is in view with its buttons, the form stays in place, and axe finds nothing. A phone shows the other rows on request.
pub async fn the_list_fits_every_screen(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=100").await?;
    let is_seen = "harness.isSeen = (element) => {
        const { left, top, width, height } = element.getBoundingClientRect();
        return [2, height - 2].every((down) => element.contains(document.elementFromPoint(left + width / 2, top + down)));
    }";
    tab.execute(is_seen).await?;
    tab.bring_axe().await?;
    for (width, height) in [(1280, 800), (800, 580), (390, 664)] {
        if width < 720 {
            tab.with_fingers().await?;
        }
        tab.on_screen(Screen::new(width, height, false)).await?;
        let (leader, top) = (tab.healthy(3).await?, form_top(&tab).await?);
        for is_on in [true, false] {
            tab.call(
                "configure",
                json!([{ "salvage": !is_on, "succession": is_on }]),
            )
            .await?;
        }
        tab.call("crash", json!([leader])).await?;
        tab.claims("failover", "Timeout").await?;
        for dark in [false, true] {
            tab.on_screen(Screen::new(width, height, dark)).await?;
            tab.picture(&format!("results-{width}-{dark}")).await?;
            tab.until("[the('results-share'), the('failover'), the('failover-replay'), the('key')].every(harness.isSeen)").await?;
            let violations = tab.violations().await?;
            ensure!(violations.is_empty(), "{violations:#?}");
        }
        ensure!(
            form_top(&tab).await? == top,
            "the form has moved at {width}"
        );
        if width < 720 {
            tab.press("results-others").await?;
            tab.until(
                "[...the('results').querySelectorAll('li')].every((row) => row.offsetHeight)",
            )
            .await?;
            tab.picture("results-phone-all").await?;
        }
        tab.call("start", json!([leader])).await?;
        tab.agreement(3).await?;
        tab.press("results-clear").await?;
    }
    Ok(())
}

/// A node fails while its tab is busy. The rows have the order and the meaning that they would have had otherwise.
pub async fn a_failure_in_a_busy_tab_is_no_failed_start(case: &Case) -> Result<()> {
    let host = case.open_healthy(3, "&tick_ms=200&revive=manual").await?;
    let other = case
        .open("main", "&host=none&tick_ms=200&revive=manual")
        .await?;
    let follower = other.healthy(3).await? % 3 + 1;
    other.put("k", "1").await?;
    let write = "new BroadcastChannel('busy').onmessage = () => tabraft.put('k', '2')";
    other.execute(write).await?;
    let fill_disk = format!("await tabraft.disk({follower}, {{ full: true }}); {BUSY}");
    host.execute(&fill_disk).await?;
    let failed = format!("Node {follower} failed.");
    lists(&host, &["was filled up", &failed]).await?;
    host.picture("results-busy-failure").await?;
    lists(&other, &["was filled up", &failed]).await.map(drop)
}

/// Tells the other tabs, and then blocks this one for 8 seconds.
const BUSY: &str = "new BroadcastChannel('busy').postMessage(0);
    for (const end = Date.now() + 8_000; Date.now() < end; );";

/// Another tab ends its measurement by changing a setting, and crashes a node while this one is busy. Both tabs have the same rows.
pub async fn a_busy_tab_lists_a_measurement_like_the_others(case: &Case) -> Result<()> {
    let (host, busy) = case.open_with_client().await?;
    let measure = "new BroadcastChannel('busy').onmessage = () => tabraft.configure({ salvage: false });
        tabraft.measure({ fault: 'none', trials: 100 }).catch(() => {}).then(() => tabraft.crash(args))";
    host.run(measure, json!(host.healthy(3).await? % 3 + 1))
        .await?;
    lists(&busy, &["is running"]).await?;
    busy.execute(BUSY).await?;
    let own = lists(&host, &["A measurement ran for", "switched off", "crashed"]).await?;
    let (title, _) = own[0].text.split_once('.').context("no title")?;
    lists(&busy, &[title, "switched off", "crashed"]).await?;
    busy.picture("results-busy-measurement").await
}
