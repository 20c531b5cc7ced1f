//! *Measure* and `tabraft.measure`. A busy machine spoils trials, so these cases check what happens, and the benchmark how long it takes.

use std::time::Duration;

use crate::header::Header;
use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;

use crate::views::results::{self, has_row};
use tabraft_browser_tests::processes;
use tabraft_browser_tests::runner::number_from;

const SHORT: &str = "&tick_ms=30";
const IS_CLEAN: &str = "!(await tabraft.scan('tabraft/measure/')).length";

/// A row with one trial that counts, all of whose writes were read back.
async fn measure(tab: &Tab, who: &str, fault: &str) -> Result<Value> {
    for _ in 0..5 {
        let row = tab
            .call(
                "measure",
                json!([{ "who": who, "fault": fault, "trials": 1 }]),
            )
            .await?;
        ensure!(
            row["missing"] == json!([])
                && row["acknowledged"].as_u64() > Some(0)
                && row["checked"] == row["acknowledged"],
            "{row}"
        );
        if row["trials"][0]["discarded"] != "late-timer" {
            ensure!(row["trials"][0]["discarded"].is_null(), "{row}");
            return Ok(row["trials"][0].clone());
        }
    }
    anyhow::bail!("the machine is too busy to measure")
}

/// The panel keeps its results meanwhile, and with them the selected trial.
pub async fn a_replay_returns_to_its_trial(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    measure(&tab, "leader", "crash").await?;
    tab.press("open-measure").await?;
    for leave in ["replay-skip", "live"] {
        tab.press("trial-replay").await?;
        tab.until(
            "document.activeElement === the('replay-next') && !the('trial').checkVisibility()",
        )
        .await?;
        tab.press(leave).await?;
        tab.until("document.activeElement === the('trial-replay')")
            .await?;
        tab.shows_past(false).await?;
    }
    Ok(())
}

pub async fn each_fault_is_measured(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("measure", "mine").await?;
    tab.call("link", json!([1, 2, { "delayMs": 1 }])).await?;
    let links = tab.call("links", json!([])).await?;
    // No machine can be faster than the timeouts and the delay.
    for (fault, least_ms) in [
        ("none", 0),
        ("crash", 0),
        ("stop", 0),
        ("pause", 300),
        ("cut", 300),
        ("deaf", 600),
        ("link", 0),
        ("flap", 300),
        ("slow-disk", 150),
        ("hung-disk", 1_500),
    ] {
        let trial = measure(&tab, "leader", fault).await?;
        ensure!(
            trial["waitMs"].as_u64() >= Some(least_ms),
            "{fault}: {trial}"
        );
    }
    ensure!(measure(&tab, "follower", "hung-disk").await?["untilRepaired"] == false);
    ensure!(tab.call("links", json!([])).await? == links);
    tab.ensure_value("measure", "mine").await?;
    tab.until(IS_CLEAN).await
}

pub async fn pairs_and_tabs_are_measured(case: &Case) -> Result<()> {
    let pair = case.open_healthy(2, SHORT).await?;
    ensure!(measure(&pair, "leader", "crash").await?["revived"] == true);
    let cut = measure(&pair, "leader", "cut").await?;
    ensure!(
        cut["untilRepaired"] == true && cut["waitMs"].is_null(),
        "{cut}"
    );
    let recovers = async |tab: &Tab, nodes| {
        tab.healthy(nodes).await?;
        for fault in ["crash", "cut"] {
            let trial = measure(tab, "leader", fault).await?;
            ensure!(trial["waitMs"].is_u64(), "{trial}");
        }
        tab.agreement(nodes).await.map(drop)
    };
    let five = case.open("five", "&nodes=5").await?;
    pair.close().await?;
    recovers(&five, 5).await?;
    let [_, _, third] = case.open_three("tabs", "").await?;
    five.close().await?;
    recovers(&third, 3).await
}

pub async fn no_fault_stays_behind(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=100").await?;
    for bad in [
        json!({ "fault": "fire" }),
        json!({ "trials": 0 }),
        json!({ "signal": true }),
        json!({ "trails": 3 }),
    ] {
        tab.refuses("measure", json!([bad]), "BAD_ARGUMENT").await?;
    }
    let start = "harness.stop = new AbortController(); harness.row = tabraft.measure({ fault: args, signal: harness.stop.signal })";
    let has =
        |state| format!("(await tabraft.status()).nodes.some((node) => node.state === '{state}')");
    let is_repaired = async || {
        tab.until(IS_CLEAN).await?;
        tab.shows_badge("healthy").await
    };
    tab.run(start, json!("pause")).await?;
    tab.refuses("measure", json!([]), "BUSY").await?;
    tab.until(&has("paused")).await?;
    tab.execute("harness.stop.abort(); await harness.row")
        .await?;
    is_repaired().await?;

    tab.run(start, json!("stop")).await?;
    tab.until(&has("stopped")).await?;
    tab.reload().await?;
    is_repaired().await?;

    for (fault, sign) in [
        ("cut", "(await tabraft.links()).length"),
        (
            "hung-disk",
            "(await tabraft.events()).some((event) => event.text.includes('60000'))",
        ),
    ] {
        let other = case.open("main", "&host=none&tick_ms=100").await?;
        other.healthy(3).await?;
        other.run(start, json!(fault)).await?;
        other.until(sign).await?;
        other.close().await?;
        is_repaired().await?;
    }
    Ok(())
}

/// The stored result names the true reason for its missing trials.
pub async fn a_new_member_ends_a_measurement(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let add = "const measured = tabraft.measure({ fault: 'none', trials: 5 }).catch((error) => error.code);
        while (!(await tabraft.scan('tabraft/measure/')).some(([key]) => key.split('/')[3] === '1'));
        await tabraft.addNode({ learner: true });
        return measured";
    let code = tab.execute(add).await?;
    ensure!(code == "CONFLICT", "{code}");
    tab.reload().await?;
    tab.press("open-measure").await?;
    tab.until("document.body.textContent.includes('The membership was changed')")
        .await
}

/// Deleting a key behind its back plants a loss.
pub async fn a_lost_write_is_reported(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let plant = "const row = tabraft.measure({ fault: 'none' });
        let pairs = [];
        while (!pairs.length) pairs = await tabraft.scan('tabraft/measure/');
        const key = pairs[0][0];
        await tabraft.delete(key);
        return [[key], (await row).missing, (await tabraft.scan('tabraft/measure/')).length > 0]";
    let (planted, missing, are_keys_kept): (Value, Value, bool) = tab.query(plant).await?;
    ensure!(planted == missing && are_keys_kept, "{planted}, {missing}");
    tab.press("open-measure").await?;
    tab.until("the('rows')?.querySelector('.bad')?.textContent === '1'")
        .await
}

pub async fn from_a_failover_to_its_rows(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let (leader, settings) = (tab.healthy(3).await?, tab.settings().await?);
    tab.shows_leader(leader).await?;
    tab.press(&format!("crash-{leader}")).await?;
    tab.claims("failover", "Crashed").await?;
    tab.shows_past(false).await?;
    tab.press("failover-measure").await?;
    for rows in 1..=3 {
        tab.until(&format!("the('rows')?.tBodies[0].rows.length >= {rows}"))
            .await?;
    }
    tab.says("rows", "ordinary servers").await?;
    tab.until("!the('trial-choice') && the('rows').querySelector('th button').ariaLabel.includes('lost writes: 0')").await?;
    tab.press("measure-start").await?;
    tab.succeeds("measure-told").await?;
    ensure!(tab.settings().await? == settings);
    has_row(&tab, "Series(Measurement) [Ended]").await?;
    let kinds = Vec::from_iter(results::rows(&tab).await?.into_iter().map(|row| row.kind));
    ensure!(kinds == ["down", "series"], "{kinds:?}");
    tab.says("group-title", "crash cost").await?;
    tab.says("group-answer", "of 5 trials").await?;
    tab.bring_axe().await?;
    let violations = tab.violations().await?;
    ensure!(violations.is_empty(), "{violations:?}");

    tab.press("row-tick").await?;
    tab.says("ticked-answer", "Tick a second row").await?;
    tab.execute("document.querySelectorAll('[data-testid=row-tick]')[1].click()")
        .await?;
    // On a busy machine, a row may have no trial that counts, and so no downtime.
    let have_figures = "return [...document.querySelector('.waits tbody').rows].slice(0, 2).every((row) => row.cells[2].textContent !== '–')";
    let answer: &[&str] = if tab.query(have_figures).await? {
        &["Nothing fails", "Leader crashes", "a typical write took"]
    } else {
        &["no trial that counts"]
    };
    tab.says_all("ticked-answer", answer).await?;

    tab.choose("measure-fault", "pause").await?;
    tab.set("measure-link-loss-pct", "5 %").await?;
    tab.until("(await tabraft.settings()).linkLossPct").await?;
    tab.press("results-share").await?;
    tab.press("measure-link").await?;
    tab.until("the('results-told').querySelector('a')").await?;
    let link: String = tab
        .query("return document.querySelector('[data-testid=results-told] a').href")
        .await?;
    tab.go_to(&link).await?;
    tab.until("the('measure-fault')?.value === 'pause' && the('measure-link-loss-pct').value === '5' && the('rows').tBodies[0].rows.length === 3").await
}

pub async fn repairs_are_announced(case: &Case) -> Result<()> {
    let tab = case.open_healthy(5, "").await?;
    let leader = tab.healthy(5).await?;
    let follower = leader % 5 + 1;
    tab.shows_leader(leader).await?;
    tab.call("stop", json!([follower])).await?;
    tab.press(&format!("crash-{leader}")).await?;
    tab.claims("failover", "Crashed").await?;
    let down = [leader.min(follower), leader.max(follower)];
    tab.shows_numbers("failover-repairs", &down).await?;
    tab.press("failover-measure").await?;
    tab.until("(await tabraft.scan('tabraft/measure/')).length")
        .await?;
    tab.shows_numbers("measure-repairs", &down).await?;
    tab.press("measure-start").await?;
    tab.succeeds("measure-told").await?;
    tab.until("the('measure-repairs').hidden").await?;

    // Neither the last result nor the choice "By hand" hides the notice, because the questions still repair.
    tab.call("pause", json!([follower])).await?;
    for who in ["leader", "hand"] {
        tab.choose("measure-who", who).await?;
        tab.shows_numbers("measure-repairs", &[follower]).await?;
        tab.until("the('measure-repairs').checkVisibility()")
            .await?;
    }
    Ok(())
}

pub async fn a_closed_tab_is_a_trial(case: &Case) -> Result<()> {
    let tab = case
        .open_healthy(3, "&measure=hand,crash,1,200,0,0")
        .await?;
    tab.choose("measure-who", "leader").await?;
    tab.press("question-by-hand").await?;
    tab.until("(await tabraft.scan('tabraft/measure/')).length")
        .await?;
    let before = case.browser.windows().await?;
    tab.press("measure-move").await?;
    let other = case.opened_tab(&before).await?;
    tab.until(
        "(await tabraft.status()).nodes.some((node) => node.role === 'leader' && !node.here)",
    )
    .await?;
    other.close().await?;
    tab.says("rows", "Leader's tab is closed").await?;
    // Moving the leader has stopped a node too.
    tab.until("the('rows').tBodies[0].rows.length === 1")
        .await?;
    tab.press("measure-start").await?;
    tab.succeeds("measure-told").await?;
    tab.until(IS_CLEAN).await
}

pub async fn any_injected_fault_refuses_a_trial(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.put_stored(1, "k", "v").await?;
    for fault in [json!({ "failNext": 1 }), json!({ "full": true })] {
        tab.call("disk", json!([1, fault])).await?;
        tab.refuses("measure", json!([]), "CONFLICT").await?;
        tab.call("disk", json!([1, {}])).await?;
    }
    tab.call("corrupt", json!([1, { "what": "wal" }])).await?;
    // A new tab hasn't heard of it.
    let other = case.open("main", "&host=none").await?;
    other.healthy(1).await?;
    other.refuses("measure", json!([]), "CONFLICT").await?;
    tab.ensure_value("k", "v").await
}

pub async fn a_returning_follower_forces_an_election(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&pre_vote=off").await?;
    let trial = measure(&tab, "follower", "cut").await?;
    ensure!(
        trial["elections"].as_u64() >= Some(1) && trial["waitMs"].is_u64(),
        "{trial}"
    );
    Ok(())
}

pub async fn slow_links_are_named_as_the_cause(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.call("configure", json!([{ "tickMs": 10, "linkDelayMs": 150 }]))
        .await?;
    tab.claims("sentence", "SlowLinks").await?;
    tab.press("measure-start").await?;
    tab.until(
        "document.getElementById('measure').textContent.includes('A round trip takes 300 ms')",
    )
    .await?;
    tab.press("help").await?;
    tab.until(IS_CLEAN).await
}

/// While the measurement waits for a follower to catch up, the browser is suspended for longer than that wait may take.
pub async fn a_suspension_does_not_end_a_measurement(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, SHORT).await?;
    let follower = tab.healthy(3).await? % 3 + 1;
    for other in [follower % 3 + 1, (follower + 1) % 3 + 1] {
        tab.call("link", json!([other, follower, { "delayMs": 60_000 }]))
            .await?;
    }
    tab.put("k", "v").await?;
    let start = "harness.stop = new AbortController();
        harness.row = tabraft.measure({ signal: harness.stop.signal }).catch((error) => (harness.error = error.message))";
    tab.execute(start).await?;
    let keeps_waiting = async || {
        let error = tab.execute("return harness.error").await?;
        ensure!(error.is_null(), "{error}");
        Ok(())
    };
    all_along("the measurement", Duration::from_secs(3), keeps_waiting).await?;
    let pids = case.browser.pids().await?;
    processes::freeze(&pids, true);
    tokio::time::sleep(Duration::from_secs(27)).await;
    processes::freeze(&pids, false);
    all_along("the measurement", Duration::from_secs(3), keeps_waiting).await?;
    tab.execute("harness.stop.abort(); await harness.row")
        .await?;
    keeps_waiting().await
}

pub async fn messages_move_no_control(case: &Case) -> Result<()> {
    let tab = case
        .open_healthy(1, "&measure=leader,none,1,200,0,0")
        .await?;
    tab.reveal("measure-trials").await?;
    let look = "const top = (id) => document.querySelector(`[data-testid=${id}]`).getBoundingClientRect().top;
        return ['measure-start', 'question-0'].map((id) => Math.round(top(id) - top('measure-who')))";
    let places = tab.execute(look).await?;
    tab.set("measure-trials", "500").await?;
    tab.fails("measure-trials-notes", "BAD_ARGUMENT").await?;
    ensure!(tab.execute(look).await? == places);
    tab.set("measure-trials", "2").await?;
    tab.press("measure-start").await?;
    tab.succeeds("measure-told").await?;
    ensure!(tab.execute(look).await? == places);
    Ok(())
}

/// `MEASURE_TRIALS=200` makes it a long run.
pub async fn trials_pile_nothing_up(case: &Case) -> Result<()> {
    let (tab, trials) = (
        case.open_healthy(3, SHORT).await?,
        number_from("MEASURE_TRIALS", 8)?,
    );
    let run = "const workers = new Set();
        window.Worker = class extends Worker {
          constructor(...all) { super(...all); workers.add(this); }
          terminate() { workers.delete(this); super.terminate(); }
        };
        return [(await tabraft.measure({ trials: args })).trials.length, workers.size]";
    let seen = tab
        .begin(run, json!(trials))
        .await?
        .outcome(Duration::from_secs(10 * trials))
        .await?;
    // One for each node, and a spare.
    ensure!(seen[0] == trials && seen[1].as_u64() <= Some(4), "{seen}");
    tab.until(IS_CLEAN).await
}

pub async fn pictures_of_a_measurement(case: &Case) -> Result<()> {
    let tab = case.open_at(&case.server.page("")).await?;
    // On a lower screen, the form would scroll, and the picture would cut a control in half.
    tab.on_screen(Screen::new(1280, 920, false)).await?;
    tab.healthy(3).await?;
    tab.press("question-0").await?;
    for trials in 1..=15 {
        tab.until(&format!(
            "[...document.querySelectorAll('td.trials .unseen')].reduce((sum, count) => sum + Number(count.textContent), 0) >= {trials}"
        ))
        .await?;
    }
    tab.succeeds("measure-told").await?;
    tab.shows_badge("healthy").await?;
    tab.screenshot(&workspace().join("docs/pictures/measure.png"))
        .await
}
