//! Measurements, experiments and loads: their conditions, and what they leave behind.

use tabraft_browser_tests::prelude::*;

const MEASURE: &str = "harness.row = tabraft.measure(args).catch((error) => error.code)";
const IS_CLEAN: &str = "!(await tabraft.scan('tabraft/measure/')).length";

async fn until_stopped(tab: &Tab) -> Result<()> {
    tab.until("(await tabraft.status()).nodes.some((node) => node.state === 'stopped')")
        .await
}

pub async fn conditions_reach_all_nodes_and_end(case: &Case) -> Result<()> {
    let host = case.open_healthy(3, "&durability=relaxed").await?;
    let own = host.settings().await?;
    let other = case
        .open("main", "&host=none&tick_ms=60&succession=off")
        .await?;
    other.healthy(3).await?;
    let row = other
        .call("measure", json!([{ "fault": "none", "trials": 1 }]))
        .await?;
    ensure!(
        row["conditions"].to_string().contains("durability=relaxed"),
        "{row}"
    );
    other.run(MEASURE, json!({ "trials": 100 })).await?;
    host.until("(await tabraft.settings()).tickMs === 60")
        .await?;
    host.says("activity", "tab B").await?;
    host.until("the('sentence').dataset.claims.includes('Absent') && the('help').hidden && !the('hint').textContent")
        .await?;
    host.refuses("bench", json!([]), "BUSY").await?;
    other.close().await?;
    host.until("!the('activity')").await?;
    ensure!(host.settings().await? == own);
    host.healthy(3).await?;
    host.until(IS_CLEAN).await
}

/// Lets a test hold back the announcements of activities. `harness.announce()` sends them, and stops holding them back.
const DELAY_ANNOUNCEMENTS: &str = "const { postMessage } = BroadcastChannel.prototype;
    const held = [];
    BroadcastChannel.prototype.postMessage = function (data) {
        if (data?.word?.Settings?.Activity) held.push([this, data]);
        else postMessage.call(this, data);
    };
    harness.announce = () => {
        BroadcastChannel.prototype.postMessage = postMessage;
        for (const [channel, data] of held) channel.postMessage(data);
        return held.length;
    }";

/// The second tab starts before it has heard of the first tab's activity.
pub async fn a_refused_start_leaves_the_conditions_alone(case: &Case) -> Result<()> {
    let first = case.open_healthy(3, "").await?;
    let second = case.open("main", "&host=none").await?;
    second.healthy(3).await?;
    first.execute(DELAY_ANNOUNCEMENTS).await?;
    let experiment = "const look = () => new Promise((end) => (harness.end = end));
        tabraftExperiments.add({ id: 'wait', title: 'Wait', about: '', nodes: 3, settings: { tickMs: 60 }, steps: [{ look }], outcome: () => [] });
        harness.run = tabraftExperiments.run('wait')";
    first.execute(experiment).await?;
    first.until("harness.end").await?;
    second.refuses("measure", json!([]), "BUSY").await?;
    ensure!(
        first.settings().await?["tickMs"] == 60,
        "the experiment has lost its conditions"
    );
    ensure!(first.query::<u64>("return harness.announce()").await? > 0);
    second
        .until("(await tabraft.settings()).tickMs === 60")
        .await?;
    first.execute("harness.end(''); await harness.run").await?;
    second
        .until("(await tabraft.settings()).tickMs !== 60")
        .await?;

    // A load that begins while a measurement waits for its lock doesn't keep that measurement from starting.
    let both = "const row = tabraft.measure({ fault: 'none', trials: 1 });
        tabraft.load({ rate: 20, seconds: 600 });
        return (await row).trials[0].discarded";
    ensure!(first.execute(both).await? == "load");
    Ok(())
}

/// Each of these may not begin beside the other. The tabs don't hear of each other's activities in time.
pub async fn only_one_of_two_rivals_starts(case: &Case) -> Result<()> {
    let (first, second) = case.open_with_client().await?;
    first.healthy(3).await?;
    let measure = "tabraft.measure({ fault: 'none', trials: 2 })";
    let bench = "tabraft.bench({ ops: 300, floor: false })";
    for calls in [[measure, bench], [bench, measure]] {
        let both = format!(
            "return (await Promise.allSettled([{}])).map(({{ reason }}) => reason?.code ?? 'ran')",
            calls.join(", ")
        );
        let outcomes = first.execute(&both).await?;
        ensure!(outcomes == json!(["ran", "BUSY"]), "{calls:?}: {outcomes}");
    }

    first.execute(DELAY_ANNOUNCEMENTS).await?;
    first
        .run(MEASURE, json!({ "fault": "none", "trials": 100 }))
        .await?;
    second
        .until("(await tabraft.scan('tabraft/measure/')).length")
        .await?;
    second.refuses("bench", json!([]), "BUSY").await?;
    let take_over = second
        .execute("await tabraftActivity.begin('Tour', true, true)")
        .await;
    ensure!(code_of(take_over)? == "BUSY");
    Ok(())
}

/// Holds back the news that this tab has got the exclusive lock, or has lost it, until `harness.go()` is called.
const DELAY_EXCLUSIVE_LOCK: &str = "const request = navigator.locks.request.bind(navigator.locks);
    const gate = new Promise((open) => (harness.go = open));
    navigator.locks.request = (name, options, hold) => {
        if (!options.steal) return request(name, options, hold);
        const holdLater = (lock) => (harness.hasStolen = true) && gate.then(() => hold(lock));
        return request(name, options, holdLater).finally(() => gate);
    }";

/// The visitor passes through a slow tab on the way to another one. Both take the experiment over.
pub async fn the_last_tab_keeps_an_experiment(case: &Case) -> Result<()> {
    let (passed, front) = case.open_with_client().await?;
    front.healthy(3).await?;
    let take_over = "harness.id = tabraftActivity.begin('Tour', true, true); harness.id.then(() => (harness.hasBegun = true))";
    passed.execute(DELAY_EXCLUSIVE_LOCK).await?;
    passed.execute(take_over).await?;
    passed.until("harness.hasStolen").await?;
    front.execute(take_over).await?;
    front.until("harness.hasBegun || (await navigator.locks.query()).pending.some(({ name }) => name.endsWith(':admission'))").await?;
    // This change travels behind the slow tab's announcement.
    passed.execute("harness.go(); await tabraftActivity.lost(await harness.id); await tabraft.configure({ catchupEntries: 9 })").await?;
    front
        .until("(await tabraft.settings()).catchupEntries === 9")
        .await?;
    front
        .execute("await tabraftActivity.replace(await harness.id, { tickMs: 60 })")
        .await?;
    passed
        .until("(await tabraft.settings()).tickMs === 60")
        .await
}

pub async fn starting_over_keeps_no_conditions(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let own = tab.settings().await?;
    tab.press("question-0").await?;
    tab.press("restart-cluster").await?;
    tab.until("(await tabraft.scan('tabraft/measure/')).length")
        .await?;
    // In the same turn, because the next row has other conditions.
    tab.until("!(await tabraft.settings()).succession && (window.isOld = true) && !the('confirm-cluster').click()").await?;
    tab.until("!window.isOld && the('badge')").await?;
    tab.ready().await?;
    ensure!(tab.settings().await? == own);
    Ok(())
}

pub async fn a_change_ends_a_measurement_and_stays(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.press("question-2").await?;
    tab.until("(await tabraft.scan('tabraft/measure/')).length")
        .await?;
    tab.call("configure", json!([{ "tickMs": 70 }])).await?;
    tab.fails("measure-told", "CONFLICT").await?;
    ensure!(tab.settings().await?["tickMs"] == 70);

    tab.run(MEASURE, json!({ "fault": "stop" })).await?;
    until_stopped(&tab).await?;
    tab.call("link", json!([1, 2, { "delayMs": 5 }])).await?;
    ensure!(tab.execute("return harness.row").await? == "CONFLICT");
    tab.until("(await tabraft.links()).length === 1").await
}

pub async fn a_trial_beside_a_load_does_not_count(case: &Case) -> Result<()> {
    let (tab, other) = case.open_with_client().await?;
    tab.healthy(3).await?;
    tab.run(MEASURE, json!({ "fault": "none", "trials": 4 }))
        .await?;
    other
        .execute("tabraft.load({ rate: 20, seconds: 600 })")
        .await?;
    let row = tab.execute("return harness.row").await?;
    ensure!(row["trials"][3]["discarded"] == "load", "{row}");
    tab.refuses("measure", json!([]), "BUSY").await
}

/// A killed browser loses its last changes to `localStorage`, and a stopped node stays stopped.
pub async fn a_killed_browser_leaves_no_fault(case: &Case) -> Result<()> {
    let experiment = "const look = () => tabraft.stop(3).then(() => new Promise(() => {}));
        tabraftExperiments.add({ id: 'stop', title: 'Stop', about: '', nodes: 3, steps: [{ look }], outcome: () => [] });
        tabraftExperiments.run('stop')";
    let mut tab = case.open_healthy(3, "&tick_ms=150").await?;
    for start in [MEASURE, experiment] {
        tab.run(start, json!({ "fault": "stop" })).await?;
        until_stopped(&tab).await?;
        case.browser.kill().await?;
        case.browser.restart().await?;
        tab = case.open_healthy(3, "").await?;
        tab.until(IS_CLEAN).await?;
    }
    Ok(())
}

pub async fn keys_are_deleted_once_a_majority_is_back(case: &Case) -> Result<()> {
    let tab = case
        .open_healthy(3, "&measure=hand,crash,1,200,0,0")
        .await?;
    tab.press("measure-start").await?;
    tab.until("(await tabraft.scan('tabraft/measure/')).length")
        .await?;
    tab.call_each("stop", [1, 2]).await?;
    tab.press("measure-start").await?;
    tab.succeeds("measure-told").await?;
    // A delete that is still waiting would succeed with the majority.
    tab.until("(await tabraft.traffic()).waiting + (await tabraft.traffic()).underWay === 0")
        .await?;
    tab.call_each("start", [1, 2]).await?;
    tab.until(IS_CLEAN).await
}

pub async fn notes_of_released_builds_are_obeyed(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let leave = "await tabraft.configure({ succession: false });
        await tabraft.stop(3);
        localStorage[`tabraft.experiment/${(await tabraft.status()).cluster}`] = JSON.stringify(args)";
    let settings = json!({ "succession": true });
    tab.put("measure/1/0/0", "0").await?;
    for note in [
        json!({ "title": "Measure", "measure": { "settings": settings, "links": [], "node": 3, "counter": false, "prefix": "measure/1/" } }),
        json!({ "title": "A lesson", "settings": settings, "turn": 1, "atMs": 1 }),
    ] {
        tab.run(leave, note).await?;
        tab.reload().await?;
        tab.healthy(3).await?;
        tab.until(
            "(await tabraft.settings()).succession && !(await tabraft.scan('measure/')).length && !tabraftExperiments.cutShort()"
        )
        .await?;
    }
    Ok(())
}

pub async fn an_experiment_stores_no_setting(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.call("configure", json!([{ "linkDelayMs": 5 }])).await?;
    let own = tab.settings().await?;
    let run = "let seen;
        const look = async () => {
            await tabraft.configure({ tickMs: 70, catchupEntries: 9 });
            const { cluster, tickMs, catchupEntries, linkDelayMs } = await tabraft.settings();
            seen = [tickMs, catchupEntries, linkDelayMs, localStorage[`tabraft:${cluster}:settings`].slice(17)];
        };
        tabraftExperiments.add({ id: 'own', title: 'Own', about: '', nodes: 3, settings: { tickMs: 60 }, steps: [{ look }], outcome: () => [] });
        await tabraftExperiments.run('own');
        return seen";
    let seen = tab.execute(run).await?;
    ensure!(seen == json!([70, 9, 0, r#"{"linkDelayMs":5}"#]), "{seen}");
    ensure!(tab.settings().await? == own);
    Ok(())
}

pub async fn test_keys_come_last(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    for key in ["zebra", "bench/1"] {
        tab.put(key, "hello").await?;
    }
    tab.call("bench", json!([{ "ops": 300, "floor": false }]))
        .await?;
    tab.reload().await?;
    tab.until("/^zebra.*bench\\/1 .*tabraft\\/bench\\/\\d/.test(the('recent-keys').textContent)")
        .await?;
    tab.press("delete-test-keys").await?;
    tab.until("(await tabraft.scan('')).length === 2 && !the('delete-test-keys')")
        .await
}
