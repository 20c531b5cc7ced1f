//! Deaths of a worker, of the process behind a tab, and of the whole browser.

use crate::header::Header;
use tabraft_browser_tests::prelude::*;

/// Turns off everything that helps after a death, except Raft itself.
const PLAIN: &str = "&succession=off&salvage=off";

/// Opens a tab of a cluster of three nodes.
async fn open(case: &Case, host: impl std::fmt::Display, query: &str) -> Result<Tab> {
    let query = format!("&nodes=3&host={host}{query}");
    case.open("main", &query).await
}

/// The leader's worker is terminated. Writes continue from the same tab, and the replica catches up after its
/// restart.
pub async fn crash_leader_worker(case: &Case) -> Result<()> {
    crash_leader_worker_with(case, "").await
}

/// Does the same with only Raft's election timeouts.
pub async fn crash_leader_worker_plain(case: &Case) -> Result<()> {
    crash_leader_worker_with(case, PLAIN).await
}

/// Does the same if followers read the dead leader's log but wait for their election timeout.
pub async fn crash_leader_worker_without_succession(case: &Case) -> Result<()> {
    crash_leader_worker_with(case, "&succession=off").await
}

async fn crash_leader_worker_with(case: &Case, query: &str) -> Result<()> {
    let tab = open(case, "auto", query).await?;
    let old = tab.healthy(3).await?;
    let old_term = tab.status().await?.node(old)?.term;
    let load = Load::start(&tab, "load", Shape::default()).await?;
    load.goes_on(&case.server, 50).await?;

    tab.call("crash", json!([old])).await?;
    let (new, new_term) = tab.leader_other_than(&[old]).await?;
    ensure!(
        new_term > old_term,
        "node {new} leads term {new_term} after {old_term}"
    );
    ensure!(
        tab.status().await?.node(old)?.state == "stopped",
        "the crashed node isn't stopped"
    );
    tab.shows_leader(new).await?;
    load.goes_on(&case.server, 100).await?;

    tab.call("start", json!([old])).await?;
    tab.healthy(3).await?;
    load.goes_on(&case.server, 50).await?;
    let tally = load.stop_without_failures().await?;
    let agreement = tab.agreement(3).await?;
    ensure!(
        agreement.applied >= tally.acked,
        "{agreement:?} after {} writes",
        tally.acked
    );
    load::verify(&case.server, &tab, "load").await?;
    Ok(())
}

/// The process behind the leader's tab is killed with SIGKILL. Writes continue from another tab. When the tab
/// is reopened, its replica catches up.
pub async fn kill_leader_renderer(case: &Case) -> Result<()> {
    kill_leader_renderer_with(case, "").await
}

/// Does the same with only Raft's election timeouts.
pub async fn kill_leader_renderer_plain(case: &Case) -> Result<()> {
    kill_leader_renderer_with(case, &format!("{PLAIN}&view=none")).await
}

async fn kill_leader_renderer_with(case: &Case, query: &str) -> Result<()> {
    let mut tabs = Vec::from(case.open_three("main", query).await?);
    let mut client = open(case, "none", query).await?;
    let leader = client.healthy(3).await?;
    let load = Load::start(&client, "load", Shape::default()).await?;
    load.goes_on(&case.server, 50).await?;

    let victim = tabs[leader as usize - 1].clone();
    let epoch = client.status().await?.node(leader)?.epoch;
    victim.kill_renderer().await?;

    // Firefox has fewer processes than tabs, so other tabs may have died, too. If too many have, the cluster
    // can't continue until they are reopened.
    let mut died = vec![];
    for (n, tab) in tabs.iter().enumerate() {
        if !tab.answers().await {
            died.push(n);
        }
    }
    ensure!(
        died.contains(&(leader as usize - 1)),
        "the leader's tab is still alive"
    );
    let client_lives = client.answers().await;
    if client_lives && died.len() == 1 {
        client.leader_other_than(&[leader]).await?;
        load.goes_on(&case.server, 100).await?;
        ensure!(
            client.status().await?.node(leader)?.state != "running",
            "the dead replica is reported as running"
        );
        let survivor = tabs.iter().enumerate().find(|(n, _)| !died.contains(n));
        let (_, survivor) = survivor.context("no tab survived")?;
        survivor.put("from a survivor", "1").await?;
    } else {
        println!(
            "  {}: tabs {died:?} died together, client lives: {client_lives}",
            case.name
        );
    }

    for n in died {
        tabs[n].close().await?;
        tabs[n] = open(case, n + 1, query).await?;
    }
    if client_lives {
        load.goes_on(&case.server, 20).await?;
        load.stop_without_failures().await?;
    } else {
        client.close().await?;
        client = open(case, "none", query).await?;
    }
    client.agreement(3).await?;
    let reopened = &tabs[leader as usize - 1];
    let status = reopened.status().await?;
    let node = status.node(leader)?;
    ensure!(
        node.here && node.epoch > epoch,
        "it wasn't opened again: {status}"
    );
    load::verify(&case.server, reopened, "load").await?;
    reopened.put("after all", "1").await?;
    client.ensure_value("after all", "1").await?;
    Ok(())
}

/// Two of three replicas die at once, because their tabs share a process, as a tab does with the one that
/// opened it. The remaining replica acknowledges nothing and says why. When the tabs are reopened, writes
/// continue. No write is lost or refused.
pub async fn kill_two_at_once(case: &Case) -> Result<()> {
    kill_two_at_once_with(case, "").await
}

/// Does the same with only Raft's election timeouts.
pub async fn kill_two_at_once_plain(case: &Case) -> Result<()> {
    kill_two_at_once_with(case, PLAIN).await
}

async fn kill_two_at_once_with(case: &Case, query: &str) -> Result<()> {
    let one = open(case, "1", query).await?;
    let before = case.browser.windows().await?;
    let url = case.url("main", &format!("&nodes=3&host=2{query}"));
    one.run("window.open(args)", json!(url)).await?;
    let two = case.opened_tab(&before).await?;
    let three = open(case, "3", query).await?;
    let client = open(case, "none", query).await?;
    client.healthy(3).await?;
    let mut pids = vec![];
    for tab in [&one, &two, &three, &client] {
        pids.push(case.browser.renderer_of(&tab.window).await?);
    }
    let [first, second, others @ ..] = &pids[..] else {
        unreachable!()
    };
    ensure!(
        first == second && !others.contains(first),
        "only the first two tabs should share a process: {pids:?}"
    );

    let shape = Shape {
        timeout_ms: 60_000,
        ..Shape::default()
    };
    let load = Load::start(&client, "load", shape).await?;
    load.goes_on(&case.server, 50).await?;
    one.kill_renderer().await?;
    // Firefox reloads a crashed tab when it comes to the front, so this doesn't ask the second tab.
    three.sees_state(2, "stopped").await?;
    three.shows_badge("NoQuorum").await?;
    let write = "return tabraft.put('alone', '1', { timeoutMs: 1500 })";
    let code = code_of(client.execute(write).await).context("a write without quorum")?;
    ensure!(
        code == "TIMEOUT" || code == "NO_LEADER",
        "a write without quorum: {code}"
    );
    let acked = case.server.acked_count("load");
    let read = json!(["k", { "node": 3, "timeoutMs": 1000 }]);
    let code = code_of(three.call("get", read).await).context("a read without quorum")?;
    ensure!(
        code == "TIMEOUT" || code == "NO_LEADER",
        "a read without quorum: {code}"
    );
    let later = case.server.acked_count("load");
    ensure!(
        later == acked,
        "{} writes were acknowledged by one replica of three",
        later - acked
    );

    for tab in [one, two] {
        tab.close().await?;
    }
    for id in [1, 2] {
        open(case, id, query).await?;
    }
    client.healthy(3).await?;
    load.goes_on(&case.server, 50).await?;
    load.stop_and_verify(&case.server, &three, 3).await
}

/// All processes of the browser are killed with SIGKILL during writes. This happens twice: with all replicas
/// in one tab, and with one tab for each replica. Afterwards, every acknowledged write is there, and the
/// replicas agree.
pub async fn kill_whole_browser(case: &Case) -> Result<()> {
    kill_whole_browser_with(case, "").await
}

/// Does the same with only Raft's election timeouts.
pub async fn kill_whole_browser_plain(case: &Case) -> Result<()> {
    kill_whole_browser_with(case, &format!("{PLAIN}&view=none")).await
}

async fn kill_whole_browser_with(case: &Case, query: &str) -> Result<()> {
    let tab = open(case, "auto", query).await?;
    tab.healthy(3).await?;
    let shape = Shape {
        in_flight: 16,
        ..Shape::default()
    };
    let load = Load::start(&tab, "first", shape).await?;
    load.goes_on(&case.server, 300).await?;
    case.browser.kill().await?;

    case.browser.restart().await?;
    let tabs = case.open_three("main", query).await?;
    let client = open(case, "none", query).await?;
    let first = all_there(case, &client, "first").await?;
    let load = Load::start(&client, "second", shape).await?;
    load.goes_on(&case.server, 300).await?;
    case.browser.kill().await?;
    drop(tabs);

    case.browser.restart().await?;
    let tab = open(case, "auto", query).await?;
    ensure!(
        all_there(case, &tab, "first").await? == first,
        "the first load's writes changed"
    );
    all_there(case, &tab, "second").await?;
    tab.put("after all", "1").await?;
    tab.ensure_value("after all", "1").await?;
    Ok(())
}

async fn all_there(case: &Case, tab: &Tab, load: &str) -> Result<usize> {
    tab.agreement(3).await?;
    let count = load::verify(&case.server, tab, load).await?;
    // Each replica must also have as many keys as the leader.
    eventually("the same number of keys everywhere", SOON, async || {
        let status = tab.status().await?;
        let keys = status.node(status.leader)?.keys;
        let equal = status
            .nodes
            .iter()
            .all(|it| it.keys == keys && keys >= count as u64);
        ensure!(
            equal,
            "{:?}",
            status.nodes.iter().map(|it| it.keys).collect::<Vec<_>>()
        );
        Ok(())
    })
    .await?;
    Ok(count)
}

pub async fn failover_waits_for_a_majority(case: &Case) -> Result<()> {
    let tab = case
        .open_healthy(3, "&succession=off&salvage=off&revive=manual")
        .await?;
    let status = tab.status().await?;
    let follower = status.followers()[0];
    tab.call_each("crash", [follower, status.leader]).await?;
    // Most of the outage passes while this write waits.
    error_of(
        tab.call("put", json!(["x", "1", { "timeoutMs": 8_000 }]))
            .await,
    )?;
    tab.call("start", json!([follower])).await?;
    tab.claims("failover", "Crashed").await?;
    tab.says("failover", "majority").await.map(drop)
}
