//! A simulated cluster behind the same page and the same calls.

use crate::header::Header;
use model::api::notice::Cause;
use tabraft_browser_tests::prelude::*;
use view_model::summary::Absence;

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Time {
    ms: f64,
    plays: bool,
    step: String,
    violation: String,
    run: u64,
    runs: Vec<u64>,
    end_ms: f64,
    coming: Vec<Coming>,
}

#[derive(Debug, Deserialize)]
struct Coming {
    id: u64,
    exactly: String,
}

async fn time(tab: &Tab, options: Value) -> Result<Time> {
    tab.eval("return tabraft.time(args)", options).await
}

/// Waits until the last step's description meets the condition.
async fn stepped(tab: &Tab, wanted: impl Fn(&str) -> bool) -> Result<()> {
    eventually("the step to be described", SOON, async || {
        let now = time(tab, json!({})).await?;
        ensure!(wanted(&now.step), "{now:?}");
        Ok(())
    })
    .await
}

/// The cluster elects, writes, crashes and recovers like one of real tabs. While time stands still, a write
/// waits, however long that takes. Steps show one event each. What needs real tabs says so.
pub async fn simulated_cluster(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&nodes=5&seed=7").await?;
    let old = tab.healthy(5).await?;
    tab.put("k", "1").await?;
    tab.ensure_value("k", "1").await?;

    tab.press("play").await?;
    let stopped = time(&tab, json!({})).await?.ms;
    let write = "return tabraft.put('k', '2', { timeoutMs: 300 })";
    let write = tab.begin(write, Value::Null).await?;
    all_along("the write waits", Duration::from_secs(1), async || {
        ensure!(!write.is_over().await?, "it ended while time stood still");
        Ok(())
    })
    .await?;
    let still = time(&tab, json!({})).await?.ms;
    ensure!(still == stopped, "time went from {stopped} to {still}");
    tab.press("step").await?;
    stepped(&tab, |it| !numbers(it).is_empty()).await?;
    tab.press("play").await?;
    write.outcome(SOON).await?;
    tab.ensure_value("k", "2").await?;

    tab.reveal("logs").await?;
    tab.press(&format!("map-open-{old}")).await?;
    tab.press(&format!("crash-{old}")).await?;
    tab.leader_other_than(&[old]).await?;
    tab.ensure_value("k", "2").await?;
    // A step after a replay is taken in the present.
    tab.press("failover-replay").await?;
    tab.shows("replay", "the election", |it| !it.is_empty())
        .await?;
    tab.press("replay-skip").await?;
    let now = time(&tab, json!({})).await?.ms;
    tab.press("step").await?;
    stepped(&tab, |it| !it.is_empty()).await?;
    let stepped_to = time(&tab, json!({})).await?;
    ensure!(
        stepped_to.ms >= now && stepped_to.run == 1,
        "from {now} to {stepped_to:?}"
    );
    tab.press("play").await?;

    tab.press(&format!("start-{old}")).await?;
    tab.agreement(5).await?;
    let new = tab.add_node(None, false).await?;
    ensure!(new == 6, "the new node is {new}");
    tab.healthy(6).await?;

    tab.refuses("openTab", json!([1]), "UNSUPPORTED").await?;
    let none = "return indexedDB.databases().then((all) => all.length)";
    let stored: u64 = tab.query(none).await?;
    ensure!(stored == 0, "{stored} databases were created");

    // Without running nodes there is no next event, and the page still answers.
    tab.call_each("crash", 1..=new).await?;
    tab.press("step").await?;
    stepped(&tab, |it| !it.is_empty() && numbers(it).is_empty()).await?;
    ensure!(time(&tab, json!({})).await?.coming.is_empty());
    Ok(())
}

/// Before the first election, no leader can say that the keys are gone.
pub async fn keys_of_the_future(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&nodes=3&seed=7").await?;
    tab.healthy(3).await?;
    tab.put("later", "1").await?;
    tab.says("recent-keys", "later").await?;
    time(&tab, json!({ "to": 0 })).await?;
    tab.until("the('recent-keys').textContent === ''").await
}

/// People go back to before a crash and continue differently. Both runs stay as they were, and a link opens one
/// of them elsewhere at the same moment.
pub async fn back_in_time(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&nodes=3&seed=7").await?;
    let old = tab.healthy(3).await?;
    tab.put("k", "old").await?;
    let before = time(&tab, json!({ "plays": false })).await?.ms;
    tab.call("crash", json!([old])).await?;
    time(&tab, json!({ "plays": true })).await?;
    let (new, _) = tab.leader_other_than(&[old]).await?;
    tab.put("k", "new").await?;
    let first = time(&tab, json!({ "plays": false })).await?;
    let digest = digest(&tab, new).await?;

    // A call that waits fails, because it was never made there.
    let waiting = "return tabraft.put('k', 'never').catch((it) => it.code)";
    let waiting = tab.begin(waiting, Value::Null).await?;
    let back = time(&tab, json!({ "to": before as u64 - 1 })).await?;
    ensure!(
        back.ms <= before && back.runs == [1, 2] && back.run == 2,
        "{back:?}"
    );
    ensure!(waiting.outcome(SOON).await? == json!("JUMPED"));
    tab.sees("the old leader", |it| {
        Ok(it.leader == old && it.node(old)?.state == "running")
    })
    .await?;

    time(&tab, json!({ "plays": true })).await?;
    tab.put("k", "other").await?;
    let second = time(&tab, json!({ "plays": false })).await?;
    ensure!(second.runs == [1, 2] && second.run == 2, "{second:?}");
    ensure!(tab.status().await?.leader == old, "the crash was repeated");

    tab.choose("run", "1").await?;
    tab.sees("the new leader", |it| Ok(it.leader == new))
        .await?;
    let again = time(&tab, json!({})).await?;
    ensure!(
        again.ms == again.end_ms && again.ms >= first.ms.floor(),
        "{again:?}"
    );
    ensure!(tab.get_stale("k", new).await?.as_deref() == Some("new"));
    ensure!(self::digest(&tab, new).await? == digest);

    let link: String = tab.query("return tabraft.shareLink()").await?;
    let other = case.open_at(&link).await?;
    other
        .sees("the same leader", |it| Ok(it.leader == new))
        .await?;
    let there = time(&other, json!({})).await?;
    ensure!((there.ms, there.plays) == (again.ms, false), "{there:?}");
    ensure!(self::digest(&other, new).await? == digest);

    // Part of a link opens nothing.
    let cut = &link[..link.len() - 20];
    let damaged = case.open_at(cut).await?;
    damaged.healthy(3).await?;
    damaged.shows_notices(&[Cause::BadParameter]).await?;
    damaged.ensure_absent("k").await?;
    Ok(())
}

/// In a scenario, the map shows the links that a fault has cut.
pub async fn scenarios_cut_links(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&scenario=2").await?;
    eventually("the run to get past its first fault", SOON, async || {
        ensure!(time(&tab, json!({})).await?.ms > 1_200.0);
        Ok(())
    })
    .await?;
    // One of three nodes is cut off from 620 to 1,509 ms.
    time(&tab, json!({ "to": 1_200, "plays": false })).await?;
    tab.until("(await tabraft.links()).some(({ fault }) => fault.lossPct === 100)")
        .await?;
    tab.until("document.querySelector('path.wall')").await
}

/// A simulated cluster runs in a frame on somebody else's page, which keeps the focus.
pub async fn simulated_in_a_frame(case: &Case) -> Result<()> {
    let query = "&engine=sim&nodes=1";
    let tab = case.open("main", query).await?;
    tab.navigate(&case.server.blank()).await?;
    let frame =
        "document.body.innerHTML = '<input autofocus><iframe width=900 height=520></iframe>';
        document.querySelector('input').focus();
        document.querySelector('iframe').src = args";
    tab.run(frame, json!(case.url("framed", query))).await?;
    let look = "const shown = frames[0].document.querySelector('[data-testid=sentence]');
        return [shown?.dataset.claims ?? '', document.activeElement.tagName]";
    eventually("a leader in the frame", SOON, async || {
        let (shown, focused): (String, String) = tab.query(look).await?;
        ensure!(has_claim(&shown, "Leads"), "it shows {shown:?}");
        ensure!(focused == "INPUT", "{focused} has the focus");
        Ok(())
    })
    .await
}

/// Links with a run are short, and work when they are pasted into an open page.
pub async fn links_to_runs(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&speed=5&seed=7").await?;
    let old = tab.healthy(3).await?;
    let puts = "for (let n = 0; n < 100; n++) await tabraft.put(`key ${n % 20}`, `value ${n}`)";
    tab.execute(puts).await?;
    tab.call("crash", json!([old])).await?;
    let (new, _) = tab.leader_other_than(&[old]).await?;
    // Simulated time goes in whole milliseconds. The rest is only what has passed since then.
    let then = time(&tab, json!({ "plays": false })).await?.ms.floor();
    let share = "return tabraft.shareLink({ experiment: 'leader-crash' })";
    let link: String = tab.query(share).await?;
    println!("  links_to_runs: {} characters for 100 writes", link.len());
    ensure!(link.len() < 4_000, "the link has {} characters", link.len());
    ensure!(
        link.contains("speed=5") && link.contains("experiment=leader-crash"),
        "{link}"
    );

    let shown = async |tab: &Tab| {
        eventually("the same moment", SOON, async || {
            let (leader, ms) = (tab.status().await?.leader, time(tab, json!({})).await?.ms);
            ensure!(
                (leader, ms) == (new, then),
                "node {leader} at {ms} ms, not {new} at {then} ms"
            );
            Ok(())
        })
        .await
    };
    let other = case.open_at(&link).await?;
    shown(&other).await?;
    other.close().await?;

    let other = case.open("other", "&engine=sim").await?;
    other.healthy(3).await?;
    let paste = "location.hash = args";
    let (_, hash) = link.split_once('#').context("the link has no run")?;
    other.run(paste, json!(hash)).await?;
    shown(&other).await
}

async fn digest(tab: &Tab, id: u64) -> Result<String> {
    Ok(tab.status().await?.node(id)?.digest.clone())
}

/// A copy of a real cluster continues with its data, members and leader, and changes nothing there.
pub async fn stop_time(case: &Case) -> Result<()> {
    // With long ticks, a busy machine causes no election.
    let query = "&nodes=3&snapshot_entries=5&tick_ms=200";
    let tab = case.open("main", query).await?;
    tab.healthy(3).await?;
    for n in 0..20 {
        tab.put("k", &n.to_string()).await?;
    }
    let added = tab.add_node(None, false).await?;
    tab.agreement(4).await?;
    let before = tab.status().await?;
    tab.focus("stop-time").await?;
    let link: String = tab.property("stop-time", "href").await?;

    let copy = case.open_at(&link).await?;
    let slow = time(&copy, json!({})).await?;
    ensure!(!slow.plays && slow.ms == 0.0, "{slow:?}");
    time(&copy, json!({ "plays": true, "speed": 4 })).await?;
    copy.agreement(4).await?;
    let there = copy.status().await?;
    ensure!((there.leader, there.term) == (before.leader, before.term));
    ensure!(there.node(added)?.digest == before.node(added)?.digest);
    copy.ensure_value("k", "19").await?;
    // It warns that the link has deleted values, too.
    copy.until("the('copy-steps').textContent.includes('deleted')")
        .await?;
    copy.put("k", "elsewhere").await?;
    copy.call("crash", json!([before.leader])).await?;
    copy.leader_other_than(&[before.leader]).await?;

    // Going back runs the copied cluster again, not an empty one.
    time(&copy, json!({ "to": 1 })).await?;
    time(&copy, json!({ "plays": true })).await?;
    copy.healthy(4).await?;
    copy.ensure_value("k", "19").await?;

    tab.ensure_value("k", "19").await?;
    let after = tab.status().await?;
    ensure!(
        (after.leader, after.term) == (before.leader, before.term),
        "{after}"
    );
    let none = case.open("none", "&engine=sim&copy=none").await;
    let refused = code_of(none.map(|_| ()))?;
    ensure!(refused == "NO_SUCH_CLUSTER", "{refused}");
    Ok(())
}

/// A copy doesn't offer to start nodes whose disks are wiped or damaged, also after a jump in time.
pub async fn copy_of_lost_disks(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=5").await?;
    tab.agreement(5).await?;
    for id in [4, 5] {
        tab.call("stop", json!([id])).await?;
    }
    tab.call("wipe", json!([4])).await?;
    tab.call("corrupt", json!([5, { "what": "wal", "where": "last" }]))
        .await?;
    tab.focus("stop-time").await?;
    let link: String = tab.property("stop-time", "href").await?;

    let copy = case.open_at(&link).await?;
    for ms in [6_000, 3_000] {
        time(&copy, json!({ "to": ms })).await?;
        copy.shows_absent(&[4, 5], Absence::LostData).await?;
    }
    Ok(())
}

/// A page that is too busy to handle the simulation's reports gets only a few of them.
pub async fn time_waits_for_the_page(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&nodes=3").await?;
    tab.healthy(3).await?;
    let block = "const before = await tabraft.time({ plays: true, speed: 1 });
        for (const end = performance.now() + 3000; performance.now() < end; );
        return (await tabraft.time({ plays: false })).ms - before.ms";
    let passed_ms: f64 = tab.query(block).await?;
    ensure!(passed_ms < 1_500.0, "{passed_ms} ms have passed");
    Ok(())
}

/// A lost request for a vote changes who wins. A planted bug stops time at the failed check.
pub async fn single_events(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&nodes=3&seed=7").await?;
    let old = tab.healthy(3).await?;
    // A node whose disk is still writing doesn't start an election. It stores the commit index a tick after it learns it.
    tab.agreement(3).await?;
    let agreed_ms = time(&tab, json!({})).await?.ms;
    eventually("the disks to finish", SOON, async || {
        let now = time(&tab, json!({})).await?;
        ensure!(now.ms >= agreed_ms + 500.0, "{now:?}");
        Ok(())
    })
    .await?;
    time(&tab, json!({ "plays": false })).await?;
    tab.call("crash", json!([old])).await?;
    let [one, other] = others(old, 3)[..] else {
        bail!("node {old} leads");
    };
    // A heartbeat that is still on its way would end the election.
    for message in time(&tab, json!({})).await?.coming {
        if message.exactly.starts_with(&format!("{old} >")) {
            time(&tab, json!({ "event": message.id, "action": "drop" })).await?;
        }
    }
    tab.press(&format!("map-open-{one}")).await?;
    tab.press(&format!("expire-{one}")).await?;
    tab.until(&format!("the('map-node-{one}').matches('.precandidate')"))
        .await?;
    tab.shows_numbers("stepped", &[one]).await?;
    let mut lost = 0;
    eventually("the other node to lead", SOON, async || {
        let now = time(&tab, json!({})).await?;
        let asks = now.coming.iter().find(|it| {
            it.exactly.starts_with(&format!("{one} > {other}"))
                && it.exactly.contains("RequestPreVote ")
        });
        match asks {
            Some(message) => {
                time(&tab, json!({ "event": message.id, "action": "drop" })).await?;
                lost += 1;
            }
            None => {
                time(&tab, json!({ "step": true })).await?;
            }
        }
        let status = tab.status().await?;
        ensure!(status.leader == other, "{status}");
        Ok(())
    })
    .await?;
    ensure!(lost > 0, "node {one} never asked for a vote");

    tab.bring_axe().await?;
    let serious: Vec<_> = tab.violations().await?;
    let serious: Vec<_> = serious.iter().filter(|it| it.is_serious()).collect();
    ensure!(serious.is_empty(), "{serious:?}");

    let before = time(&tab, json!({})).await?.step;
    tab.choose("break", "VoteNotPersisted").await?;
    stepped(&tab, |it| !it.is_empty() && it != before).await?;
    tab.press("play").await?;
    tab.shows_badge("broken").await?;
    tab.says("broken", "vote").await?;
    let now = time(&tab, json!({})).await?;
    ensure!(!now.plays && !now.violation.is_empty(), "{now:?}");
    Ok(())
}

/// The experiments that don't need real tabs reach the same verdicts.
pub async fn simulated_experiments(case: &Case) -> Result<()> {
    same_verdicts(case, false, 10).await
}

/// The same for those that are about single messages. Their links slow down time.
pub async fn slow_experiments(case: &Case) -> Result<()> {
    same_verdicts(case, true, 2).await
}

async fn same_verdicts(case: &Case, are_slow: bool, at_least: usize) -> Result<()> {
    // WebKit slows down the workers of a tab that isn't in front. So there is only one.
    let tab = case.open("list", "&engine=sim&nodes=1").await?;
    let links: Vec<(String, String)> = tab
        .query("return tabraftExperiments.list().map(({ id, link }) => [id, link])")
        .await?;
    let mut taken = 0;
    let wanted = |link: &str| link.contains("engine=sim") && link.contains("speed=") == are_slow;
    for (id, link) in links.iter().filter(|(_, link)| wanted(link)) {
        tab.go_to(&case.server.page(link)).await?;
        let run = "return (await tabraftExperiments.run(args)).map(({ theory, seen, holds }) => [theory + ' ' + seen, holds])";
        let run = tab.begin(run, json!(id)).await?;
        let rows: Vec<(String, bool)> =
            serde_json::from_value(run.outcome(Duration::from_secs(120)).await?)?;
        ensure!(rows.len() >= 2, "{id}: {rows:?}");
        ensure!(rows.iter().all(|(_, holds)| *holds), "{id}: {rows:?}");
        taken += 1;
    }
    ensure!(taken >= at_least, "only {taken} experiments were run");
    Ok(())
}

/// A node may fail before the guide has seen its full disk. The guide must not start it again then.
pub async fn disk_fails_at_once(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim").await?;
    let run = "const { disk } = tabraft;
        tabraft.disk = async (id, fault) => {
          await disk(id, fault);
          const runs = async () => (await tabraft.status()).nodes[id - 1].state === 'running';
          while (fault?.full && await runs()) await tabraft.put('early', '1');
        };
        return (await tabraftExperiments.run('full-disk')).map(({ holds }) => holds)";
    let run = tab.begin(run, json!(null)).await?;
    let holds = run.outcome(Duration::from_secs(120)).await?;
    ensure!(holds == json!([true, true, true]), "{holds}");
    Ok(())
}
