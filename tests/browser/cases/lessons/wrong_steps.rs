//! Experiments in which the user doesn't do what a step asks. They say so, lead back, and don't claim
//! anything that didn't happen.

use tabraft_browser_tests::prelude::*;

use super::close_tab::open_tab;
use super::experiments::choose;
use super::guided::{
    announces, begin, cut_off, done, explains, holds, points_at, show, waits, warns,
};

pub async fn experiments_gone_astray(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    not_begun(&tab).await?;
    woken_too_early(&tab).await?;
    crashed_and_healed(&tab).await?;

    retry_is_ignored(&tab).await?;
    ended_while_a_node_stops(&tab).await
}

/// While a node is stopped, an experiment says so and offers to start the node.
async fn not_begun(tab: &Tab) -> Result<()> {
    let stopped = tab.status().await?.followers()[0];
    tab.press(&format!("stop-{stopped}")).await?;
    choose(tab, "a-write").await?;
    tab.shows_numbers("obstacle", &[stopped]).await?;
    tab.press("remove-obstacle").await?;
    tab.agreement(3).await?;
    tab.says_exactly("obstacle", "").await.map(drop)
}

/// If the leader is resumed before the others have a new value, its old value isn't stale yet.
async fn woken_too_early(tab: &Tab) -> Result<()> {
    begin(tab, "paused-leader").await?;
    waits(tab, 0).await?;
    let value: String = tab.property("value", "value").await?;
    tab.press("put").await?;
    done(tab, 0).await?;
    let old = tab.status().await?.leader;
    waits(tab, 1).await?;
    tab.press(&format!("pause-{old}")).await?;
    done(tab, 1).await?;
    tab.press(&format!("resume-{old}")).await?;
    warns(tab, 1).await?;
    help_with(tab, 1..3).await?;
    // The old value is the right answer now.
    tab.put("greeting", &value).await?;
    help_with(tab, 3..4).await?;
    super::guided::show(tab, 4).await?;
    holds(tab).await.map(drop)
}

/// The leader is crashed in place of being cut off, the next one is connected too early, and the key is deleted.
async fn crashed_and_healed(tab: &Tab) -> Result<()> {
    begin(tab, "stale-leader").await?;
    waits(tab, 0).await?;
    tab.press("put").await?;
    done(tab, 0).await?;
    let old = tab.status().await?.leader;
    waits(tab, 1).await?;
    tab.press(&format!("crash-{old}")).await?;
    points_at(tab, 1, &format!("start-{old}")).await?;
    help_with(tab, 1..2).await?;
    tab.press("heal").await?;
    warns(tab, 1).await?;
    waits(tab, 1).await?;
    cut_off(tab, tab.status().await?.leader).await?;
    done(tab, 1).await?;
    help_with(tab, 2..3).await?;
    // The lesson has offered an unused key.
    let key: String = tab.property("key", "value").await?;
    let deleted: u64 = tab
        .eval("return (await tabraft.delete(args)).index", json!(key))
        .await?;
    tab.press("next-it").await?;
    done(tab, 3).await?;
    help_with(tab, 4..5).await?;
    let rows = holds(tab).await?;
    ensure!(has_numbers(&rows[2].1, &[deleted]), "{rows:?}");
    Ok(())
}

async fn help_with(tab: &Tab, steps: std::ops::Range<usize>) -> Result<()> {
    for n in steps {
        tab.press("help-it").await?;
        done(tab, n).await?;
    }
    Ok(())
}

/// A write that reaches the log twice counts once.
async fn retry_is_ignored(tab: &Tab) -> Result<()> {
    let judge = "
        const { putsOf, readKey } = await import(new URL('experiments/keys.js', document.baseURI));
        const { leader, nodes } = await tabraft.status();
        const follower = nodes.find(({ id }) => id !== leader).id;
        await tabraft.link(follower, leader, { duplicatePct: 100 });
        const { index } = await tabraft.put('twice', '1', { node: follower });
        await tabraft.heal();
        await tabraft.put('other', '1');
        const [retry, put] = await putsOf(leader, index - 1, index + 1);
        return [put.ignored, retry.ignored, (await readKey(await tabraft.status(), put, 0)).isRewritten]";
    let found: Vec<bool> = tab.query(judge).await?;
    ensure!(found == [false, true, false], "{found:?}");
    Ok(())
}

/// In the first experiment, a pop-up is blocked, the key is written again, and the wrong tab is closed.
pub async fn wrong_tab_closed(case: &Case) -> Result<()> {
    let first = case.open_healthy(3, "").await?;
    first.press("guide-me").await?;
    waits(&first, 0).await?;
    first.press("put").await?;
    done(&first, 0).await?;
    waits(&first, 1).await?;
    first
        .execute("harness.blocked = 0; window.open = () => void harness.blocked++")
        .await?;
    first.press("next-it").await?;
    let link = "document.querySelector('.missing a')?.href";
    first.until(&format!("!!{link}")).await?;
    let url: String = first.query(&format!("return {link}")).await?;
    eventually("a second try", Duration::from_secs(8), async || {
        first.press("next-it").await?;
        ensure!(first.query::<bool>("return harness.blocked > 1").await?);
        Ok(())
    })
    .await?;
    let second = case.open_at(&url).await?;
    let third = open_tab(case, &second).await?;
    waits(&third, 2).await?;
    // The experiment follows a person who passes quickly through the tabs.
    for tab in [&first, &second, &third] {
        tab.execute("").await?;
    }
    waits(&third, 2).await?;
    first.put("greeting", "again").await?;
    second.close().await?;
    warns(&third, 1).await?;
    let last = open_tab(case, &third).await?;
    waits(&last, 2).await?;
    // The first tab is the only one that is no longer needed.
    let status = last.status().await?;
    let own = status.nodes.iter().find(|node| node.tab == "A");
    let own = own.context("the first tab has no node")?.id;
    if status.leader != own {
        last.call("transferLeader", json!([own])).await?;
    }
    help_with(&last, 2..4).await?;
    let rows = holds(&last).await?;
    ensure!(rows[1].1.contains("“again”"), "{rows:?}");
    third
        .until("the('lesson').hasAttribute('data-ended-elsewhere')")
        .await
}

/// On a touch screen, the first button needs no other tab, and the guide's main button keeps its place.
pub async fn first_button_on_a_phone(case: &Case) -> Result<()> {
    let tab = Tab::open_blank(&case.browser).await?;
    tab.on_screen(Screen::new(390, 700, false)).await?;
    tab.cdp(
        "Emulation.setTouchEmulationEnabled",
        json!({ "enabled": true }),
    )
    .await?;
    tab.go_to(&case.url("main", "")).await?;
    tab.healthy(3).await?;
    tab.press("guide-me").await?;
    let top = "return document.querySelector('.guide .main').getBoundingClientRect().top";
    tab.until("the('lesson')?.dataset.experiment === 'leader-crash'")
        .await?;
    waits(&tab, 0).await?;
    let asking: f64 = tab.query(top).await?;
    tab.press("put").await?;
    explains(&tab, 0).await?;
    let explaining: f64 = tab.query(top).await?;
    ensure!(
        (asking - explaining).abs() < 1.0,
        "it moved from {asking} to {explaining}"
    );
    Ok(())
}

/// Actions of the user from just before the experiment ends are undone, too.
async fn ended_while_a_node_stops(tab: &Tab) -> Result<()> {
    let leave = r#"
        const began = new Promise((ok) => {
            // A step that waits for the user refers to the controls of the page.
            tabraftExperiments.run("first-election", false, (n, state, words, at) => state === "now" && at && ok())
                .then(() => ok("it came to its end"), ({ name }) => { globalThis.ended = name; });
        });
        const wrong = await began;
        const stopping = tabraft.stop(1);
        tabraftExperiments.stop();
        await stopping;
        return wrong ?? null"#;
    let wrong: Option<String> = tab.query(leave).await?;
    ensure!(wrong.is_none(), "{wrong:?}");
    tab.agreement(3).await?;
    tab.until("globalThis.ended === 'Stopped'").await
}

/// The user chooses another experiment while one is running, either by hand or automatically. The first one
/// ends, the page keeps working, and the second one can be completed.
pub async fn another_experiment(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    begin(&tab, "first-election").await?;
    points_at(&tab, 0, "stop-1").await?;
    choose(&tab, "leader-crash").await?;
    tab.press("do-it").await?;
    begin(&tab, "a-write").await?;
    points_at(&tab, 0, "put").await?;
    tab.press("help-it").await?;
    // A busy tab makes the cleanup time out once. That must not replace the outcome.
    let time_out = "const { heal } = tabraft; \
        tabraft.heal = async () => { tabraft.heal = heal; globalThis.timedOut = true; throw { code: 'TIMEOUT' }; }; \
        return tabraft.heal !== heal";
    ensure!(tab.query::<bool>(time_out).await?);
    done(&tab, 0).await?;
    tab.press("next-it").await?;
    done(&tab, 1).await?;
    tab.until("globalThis.timedOut").await?;
    holds(&tab).await?;
    tab.agreement(3).await?;
    Ok(())
}

/// If an experiment's tab is reloaded, closed or killed, the changes of the experiment end with it. Other tabs of the
/// cluster don't disturb it before that.
pub async fn experiment_cut_short(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let before = tab.settings().await?;
    take_two_steps(&tab).await?;
    tab.reload().await?;
    undone(&tab, &before).await?;

    // The nodes outlive this tab, but the fault of a disk doesn't.
    let client = case.open("main", "&host=none").await?;
    begin(&client, "full-disk").await?;
    show(&client, 0).await?;
    tab.has_event("disk-full", None).await?;
    client.close().await?;
    tab.until("!Object.keys(localStorage).some((it) => it.startsWith('tabraft.experiment/'))")
        .await?;
    tab.put("room", "1").await?;
    tab.agreement(3).await?;
    let events = tab.events_of("failed", None).await?;
    ensure!(events.is_empty(), "{events:#?}");

    let other = case.open("main", "").await?;
    take_two_steps(&tab).await?;
    ensure!(
        other.settings().await? != before,
        "the experiment changed nothing"
    );
    let refused = "return tabraftExperiments.run('a-write').catch((error) => error.message)";
    let refused: String = other.query(refused).await?;
    let title: String = other
        .query("return tabraftExperiments.of('far-behind').title")
        .await?;
    ensure!(refused.contains(&title), "{refused}");
    ensure!(
        other.settings().await? != before,
        "another tab has undone it"
    );
    tab.close().await?;
    undone(&other, &before).await?;

    // The next tab of the cluster finds what the last one left.
    take_two_steps(&other).await?;
    // The browser ends with its last tab.
    Tab::open_blank(&case.browser).await?;
    other.close().await?;
    undone(&case.open("main", "").await?, &before).await
}

async fn take_two_steps(tab: &Tab) -> Result<()> {
    begin(tab, "far-behind").await?;
    show(tab, 0).await?;
    waits(tab, 1).await?;
    help_with(tab, 1..2).await
}

async fn undone(tab: &Tab, before: &Value) -> Result<()> {
    eventually("the settings from before", SOON, async || {
        let now = tab.settings().await?;
        ensure!(now == *before, "{now}, not {before}");
        let look = "return tabraftExperiments.cutShort() ?? null";
        let left: Option<String> = tab.query(look).await?;
        ensure!(
            left.is_none(),
            "the changes of {left:?} are still being undone"
        );
        Ok(())
    })
    .await?;
    tab.agreement(3).await.map(drop)
}

/// The page offers to take its step only when it can. A press on a button that is withdrawn again would be lost.
pub async fn step_is_not_offered_early(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&nodes=3").await?;
    let leader = tab.healthy(3).await?;
    let run = "await tabraft.time({ plays: false });
        await tabraft.crash(args);
        await tabraft.start(args);
        tabraftExperiments.add((await import(new URL('experiments/split.js', document.baseURI))).splitVote);
        const { aLeader } = await import(new URL('experiments/needs.js', document.baseURI));
        const lack = aLeader({}, await tabraft.status());
        const told = [];
        return new Promise((done, failed) => {
            const tell = (_step, _state, words) => told.push(words) && words === lack.words && done(told);
            tabraftExperiments.run('split-vote', false, tell, true).catch(failed);
        })";
    let told: Vec<String> = tab.eval(run, json!(leader)).await?;
    ensure!(!told.contains(&String::new()), "{told:?}");
    Ok(())
}

/// A script's question is about the state that its last step left. The guide says when that is gone.
pub async fn script_is_overtaken(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&logs=1-1-1-1-1&experiment=figure-8")
        .await?;
    begin(&tab, "figure-8").await?;
    announces(&tab, 0).await?;
    tab.press("next-it").await?;
    done(&tab, 0).await?;
    announces(&tab, 1).await?;
    ensure!(tab.property::<bool>("guide-notice", "hidden").await?);
    tab.run("await tabraft.crash(args)", json!(5)).await?;
    warns(&tab, 1).await?;
    tab.press("next-it").await?;
    explains(&tab, 1).await?;
    let status = tab.status().await?;
    ensure!((status.leader, status.term) == (5, 3), "{status:?}");
    Ok(())
}

/// A script that has to begin again takes only the steps that lead to the next one. Earlier calls don't go on in the new run.
pub async fn script_begins_again(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&engine=sim&nodes=7&experiment=figure-7")
        .await?;
    let run = "let added;
        const tell = (step, state) => {
            if (step === 1 && state === 'done') added = tabraft.addNode().catch((error) => error.code);
        };
        const findings = await tabraftExperiments.run('figure-7', true, tell);
        return [findings.map(({ holds }) => holds), await added]";
    let ended: Value = tab.query(run).await?;
    ensure!(ended == json!([[true, true, true], "JUMPED"]), "{ended}");
    Ok(())
}

/// A simulation's table of keys and its form of logs show no more than the nodes have, and say what they show.
pub async fn simulated_tools_are_honest(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&nodes=3").await?;
    tab.healthy(3).await?;
    tab.reveal("keys-read").await?;
    tab.until("the('keys-read').disabled && the('keys-read').value === 'stale'")
        .await?;

    // The leader's last entry never reaches its disk.
    let crash = "await tabraft.put('a', '1');
        const { leader, nodes } = await tabraft.status();
        await tabraft.time({ plays: false });
        const last = async () => (await tabraft.status()).nodes.find(({ id }) => id === leader).lastIndex;
        const stored = await last();
        tabraft.put('b', '2').catch(() => {});
        while ((await last()) === stored) await tabraft.time({ step: true });
        await tabraft.crash(leader);
        return [nodes.findIndex(({ id }) => id === leader), stored]";
    let (line, stored): (usize, usize) = tab.query(crash).await?;
    tab.shows_badge("Electing").await?;
    tab.press("edit-logs").await?;
    let logs = "return document.querySelector('[data-testid=logs-text]').value.split('\\n')";
    tab.until("the('logs-text')").await?;
    let logs: Vec<String> = tab.query(logs).await?;
    ensure!(logs[line].split(' ').count() == stored, "{logs:?}");
    Ok(())
}
