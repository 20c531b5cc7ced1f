//! The whole browser stands still, as when a computer sleeps. The cluster must not be blamed for that time.

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::processes;

use crate::lessons::experiments::WHOLE;

/// The length of the time limits in these cases.
const LIMIT_MS: u64 = 6_000;

/// An experiment that waits until it has seen `harness.isReleased` twice, for `args` milliseconds at most. Returns whether it has.
const WAIT_IN_AN_EXPERIMENT: &str = "
    const look = async (lab) => {
        harness.isWaiting = true;
        let sightings = 0;
        await lab.until('nothing happens', () => harness.isReleased && ++sightings === 2, args);
    };
    tabraftExperiments.add({ id: 'waits', title: 'Waits', about: '', nodes: 3, steps: [{ look }], outcome: () => true });
    return tabraftExperiments.run('waits').catch(() => false)";

async fn suspend(case: &Case, duration: Duration) -> Result<()> {
    let pids = case.browser.pids().await?;
    processes::freeze(&pids, true);
    tokio::time::sleep(duration).await;
    processes::freeze(&pids, false);
    Ok(())
}

/// An experiment, a write and a change of the leader all wait when the browser is suspended. They succeed afterwards.
pub async fn limits_outlast_a_suspension(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&view=none").await?;
    let experiment = tab.begin(WAIT_IN_AN_EXPERIMENT, json!(LIMIT_MS)).await?;
    tab.until("harness.isWaiting").await?;
    let start_calls = "
        await tabraft.partition([[1], [2], [3]]);
        const follower = (await tabraft.status()).leader % 3 + 1;
        const options = { timeoutMs: args };
        const calls = [tabraft.put('key', 'value', options), tabraft.transferLeader(follower, options)];
        harness.codes = Promise.all(calls.map((call) => call.then(() => 'ok', (error) => error.code)))";
    tab.run(start_calls, json!(LIMIT_MS)).await?;
    suspend(case, Duration::from_millis(LIMIT_MS)).await?;
    let codes: Vec<String> = tab
        .query("await tabraft.heal(); harness.isReleased = true; return harness.codes")
        .await?;
    let has_seen = experiment.outcome(WHOLE).await?;
    ensure!(
        codes == ["ok", "ok"] && has_seen == true,
        "the calls ended with {codes:?}, and the experiment with {has_seen}"
    );
    Ok(())
}

/// A hidden tab's timers are slow, but that is no suspension: a limit still expires in time.
pub async fn limits_expire_in_a_hidden_tab(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&view=none").await?;
    let wait_when_hidden = format!(
        "await new Promise((hidden) => document.addEventListener('visibilitychange', hidden));
        const beganMs = performance.now();
        const hasSeen = await (async () => {{ {WAIT_IN_AN_EXPERIMENT} }})();
        const told = JSON.stringify([hasSeen, document.hidden, performance.now() - beganMs]);
        await fetch('/_harness/told/expired', {{ method: 'POST', body: told }})"
    );
    tab.begin(&wait_when_hidden, json!(LIMIT_MS)).await?;
    // A command for the first tab would show it again, so that tab reports to the server.
    let in_front = Tab::open_blank(&case.browser).await?;
    in_front.navigate(&case.server.blank()).await?;
    let told = eventually("the limit to expire", WHOLE, async || {
        case.server.told("expired").pop().context("it hasn't yet")
    })
    .await?;
    let (has_seen, is_hidden, took_ms): (bool, bool, f64) = serde_json::from_str(&told)?;
    let limit_ms = LIMIT_MS as f64;
    ensure!(
        !has_seen && is_hidden && (limit_ms..3.0 * limit_ms).contains(&took_ms),
        "{told}"
    );
    Ok(())
}

/// The browser is suspended just after a kill, for longer than the experiment `endurance` waits for the cluster.
pub async fn endurance_outlasts_a_suspension(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, "").await?;
    // The first kill also cuts the link, so that the cluster can't recover before the suspension.
    let run = "
        const { crash } = tabraft;
        tabraft.crash = async (id, options) => {
            tabraft.crash = crash;
            await tabraft.partition([[1], [2]]);
            await crash(id, options);
            harness.hasKilled = true;
        };
        return tabraftExperiments.run('endurance', { deaths: 3 })";
    let run = tab.begin(run, Value::Null).await?;
    tab.until("harness.hasKilled").await?;
    suspend(case, Duration::from_secs(32)).await?;
    tab.call("heal", json!([])).await?;
    let rows: Vec<Value> = serde_json::from_value(run.outcome(WHOLE).await?)?;
    ensure!(
        rows.len() == 2 && rows.iter().all(|row| row["holds"] == true),
        "{rows:?}"
    );
    Ok(())
}
