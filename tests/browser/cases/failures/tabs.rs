//! Which tab hosts which replica: reloads, two tabs that want the same replica, and replicas that move.

use std::process::Command;

use crate::failures::repairs::hosts;
use crate::header::Header;
use tabraft_browser_tests::prelude::*;

use crate::views::results::has_row;
use view_model::summary::Absence;

/// After a reload, the data is still there, and writes work.
pub async fn reload(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("before", "1").await?;
    for n in 0..3 {
        tab.reload().await?;
        tab.healthy(3).await?;
        tab.ensure_value("before", "1").await?;
        tab.put(&format!("after {n}"), "1").await?;
        eventually("the old key in the page's table", SOON, async || {
            ensure!(
                tab.row("before").await?.is_some(),
                "it is missing after reload {n}"
            );
            Ok(())
        })
        .await?;
    }
    for n in 0..3 {
        tab.ensure_value(&format!("after {n}"), "1").await?;
    }
    tab.agreement(3).await?;
    // They must be the same replicas as before, not new ones.
    let status = tab.status().await?;
    let epochs: Vec<u64> = status.nodes.iter().map(|it| it.epoch).collect();
    ensure!(
        epochs.iter().all(|it| *it >= 4),
        "the replicas were opened {epochs:?} times instead of 4"
    );
    tab.call("partition", json!([[[1], [2, 3]]])).await?;
    tab.reload().await?;
    has_row(&tab, "HealedByReload").await?;
    tab.healthy(3).await.map(drop)
}

/// The browser freezes the tab that hosts all nodes. The others say so within seconds, and what helps.
pub async fn tab_asleep(case: &Case) -> Result<()> {
    let host = case.open("main", "&nodes=3").await?;
    host.healthy(3).await?;
    let client = case.open("main", "").await?;
    client.put("before", "1").await?;
    let renderer = case.browser.renderer_of(&host.window).await?;
    let newcomer = case.open("main", "").await?;
    newcomer.healthy(3).await?;
    signal(renderer, "STOP")?;
    // It has no session yet, and gives up before the nodes count as asleep.
    let first = newcomer
        .call("put", json!(["first", "1", { "timeoutMs": 3_000 }]))
        .await;
    let told = client.shows_absent(&[1, 2, 3], Absence::TabAsleep).await;
    let refused = client
        .call("put", json!(["after", "1", { "timeoutMs": 2_000 }]))
        .await;
    signal(renderer, "CONT")?;
    told?;
    for refused in [first, refused] {
        let message = error_of(refused)?.message;
        ensure!(has_claim(&message, "A"), "the tab isn't named: {message}");
    }
    client.healthy(3).await?;
    client.put("after", "2").await.map(drop)
}

pub fn signal(process: u32, what: &str) -> Result<()> {
    let arguments = [format!("-{what}"), process.to_string()];
    let sent = Command::new("kill").args(arguments).status()?;
    ensure!(sent.success(), "{process} got no {what}");
    Ok(())
}

/// The tab with all nodes is closed. Another one needs a single press to go on.
pub async fn next_tab_goes_on(case: &Case) -> Result<()> {
    let host = case.open("main", "&nodes=3").await?;
    host.healthy(3).await?;
    host.put("k", "1").await?;
    let next = case.open("main", "").await?;
    host.close().await?;
    next.claims("help", "StartAll").await?;
    next.press("help").await?;
    next.healthy(3).await?;
    next.ensure_value("k", "1").await?;
    Ok(())
}

/// A node moves on from a tab that was opened for it, whether the visitor asks for that in this tab or in another one.
pub async fn a_node_leaves_its_own_tab(case: &Case) -> Result<()> {
    let first = case.open_healthy(3, "").await?;
    let second = case.open_host("main", "", 2).await?;
    for asking in [&second, &first] {
        let before = case.browser.windows().await?;
        asking.press("open-tab-2").await?;
        hosts(&case.opened_tab(&before).await?, &[2]).await?;
        first.healthy(3).await?;
    }
    // Otherwise, a reload of that tab would wait for the node.
    second.until("!location.search.includes('host=')").await
}

/// Two tabs want to host the same replica at the same time. One runs it. The other one says what it is
/// waiting for, and takes over when the first one closes. They never both run it.
pub async fn two_hosts(case: &Case) -> Result<()> {
    let base = case.open("main", "&nodes=3&host=1,3").await?;
    let before = case.browser.windows().await?;
    // Open both in the same turn of the event loop, so that neither has much of a head start.
    let url = case.url("main", "&nodes=3&host=2");
    let twice = "for (let n = 0; n < 2; n++) window.open(args, '_blank', 'noopener')";
    base.run(twice, json!(url)).await?;
    let mut tabs = vec![];
    eventually("two more tabs", SOON, async || {
        let windows = case.browser.windows().await?;
        let new: Vec<_> = windows
            .into_iter()
            .filter(|it| !before.contains(it))
            .collect();
        ensure!(new.len() == 2, "there are {} new tabs", new.len());
        tabs = new
            .into_iter()
            .map(|window| Tab {
                browser: case.browser.clone(),
                window,
            })
            .collect::<Vec<_>>();
        Ok(())
    })
    .await?;
    for tab in &tabs {
        case.keep(tab);
        tab.ready().await?;
    }
    base.healthy(3).await?;

    // Find out which of the two runs it. From then on, only that one may.
    let (holder, waiter) = eventually("one of them to run it", SOON, async || {
        let here = [tabs[0].hosts(2).await?, tabs[1].hosts(2).await?];
        ensure!(
            here[0] != here[1],
            "the first runs it: {}, the second: {}",
            here[0],
            here[1]
        );
        Ok(if here[0] {
            (&tabs[0], &tabs[1])
        } else {
            (&tabs[1], &tabs[0])
        })
    })
    .await?;
    // A page is ready before its worker has asked for the lock.
    waiter
        .sees("it to wait", |it| {
            Ok(it.node(2)?.problem_code == "HOSTED_ELSEWHERE")
        })
        .await?;
    let status = base.status().await?;
    let epoch = status.node(2)?.epoch;
    let lock = format!("tabraft:{}:node:2", status.cluster);
    all_along("only one host", Duration::from_secs(3), async || {
        ensure!(holder.hosts(2).await?, "the host lost it");
        ensure!(!waiter.hosts(2).await?, "both run it");
        let locks = locks(waiter, &lock).await?;
        ensure!(
            locks.held == 1 && locks.pending > 0,
            "the lock doesn't have one holder and a waiter: {locks:?}"
        );
        ensure!(
            base.status().await?.node(2)?.epoch == epoch,
            "it was opened again"
        );
        Ok(())
    })
    .await?;

    let status = waiter.status().await?;
    let problem = status.node(2)?.problem.clone();
    ensure!(
        !problem.is_empty(),
        "node 2 doesn't say what it is waiting for: {status}"
    );
    waiter.says("problem-2", &problem).await?;
    ensure!(
        holder.status().await?.node(2)?.problem.is_empty(),
        "the host says that it is waiting"
    );

    // Both tabs can write. Then the host closes.
    waiter.put("from the waiter", "1").await?;
    holder.put("from the holder", "1").await?;
    holder.close().await?;
    eventually("the other tab to run it", SOON, async || {
        let status = waiter.status().await?;
        let node = status.node(2)?;
        ensure!(node.here && node.state == "running", "{status}");
        ensure!(node.epoch > epoch, "epoch {} after {epoch}", node.epoch);
        ensure!(node.problem.is_empty(), "it still says {:?}", node.problem);
        Ok(())
    })
    .await?;
    waiter.agreement(3).await?;
    for key in ["from the waiter", "from the holder"] {
        waiter.ensure_value(key, "1").await?;
    }
    Ok(())
}

/// One tab hosts all replicas, and another tab is opened for the leader. The leader moves there under load.
/// No write is lost or refused.
pub async fn hand_over(case: &Case) -> Result<()> {
    let first = case.open("main", "&nodes=3&host=auto").await?;
    let leader = first.healthy(3).await?;
    first.put("before", "1").await?;
    let epoch = first.status().await?.node(leader)?.epoch;
    let load = Load::start(&first, "load", Shape::default()).await?;
    load.goes_on(&case.server, 50).await?;

    let second = case
        .open("main", &format!("&nodes=3&host={leader}"))
        .await?;
    moves(leader, &first, &second).await?;
    first
        .sees("it to run", |status| Ok(status.is_running(leader)))
        .await?;
    first.healthy(3).await?;
    load.goes_on(&case.server, 50).await?;
    let tally = load.stop_without_failures().await?;
    second.agreement(3).await?;

    let status = second.status().await?;
    ensure!(
        status.node(leader)?.epoch > epoch,
        "it wasn't opened again: {status}"
    );
    let others: Vec<bool> = (1..=3)
        .filter(|id| *id != leader)
        .map(|id| status.node(id).map(|it| it.here))
        .collect::<Result<_>>()?;
    ensure!(
        others == [false, false],
        "the second tab hosts more than it was opened for"
    );
    second.ensure_value("before", "1").await?;
    let count = load::verify(&case.server, &second, "load").await?;
    println!(
        "  {}: {count} writes, the longest took {:.0} ms",
        case.name, tally.longest_ms
    );

    // The page has a button that does the same.
    let other = (1..=3)
        .find(|id| *id != leader)
        .context("there is no other node")?;
    let before = case.browser.windows().await?;
    // Browsers only let a page open a tab when the user clicks.
    first.press(&format!("open-tab-{other}")).await?;
    let third = case.opened_tab(&before).await?;
    moves(other, &first, &third).await?;
    let opener = third.execute("return window.opener === null").await?;
    ensure!(
        opener == json!(true),
        "the new tab has an opener, so the tabs share a process"
    );
    third.agreement(3).await?;
    third.ensure_value("before", "1").await?;
    Ok(())
}

/// Waits until a node has moved from one tab to another.
pub async fn moves(node: u64, from: &Tab, to: &Tab) -> Result<()> {
    eventually(&format!("node {node} to move"), SOON, async || {
        let (new, old) = (to.status().await?, from.status().await?);
        ensure!(new.node(node)?.here, "it hasn't arrived: {new}");
        ensure!(!old.node(node)?.here, "it hasn't left: {old}");
        Ok(())
    })
    .await
}

/// How many callers hold a Web Lock of this origin, and how many wait for it.
#[derive(Debug, serde::Deserialize)]
struct Locks {
    held: u64,
    pending: u64,
}

async fn locks(tab: &Tab, name: &str) -> Result<Locks> {
    let look = "const { held, pending } = await navigator.locks.query();\
                const count = (locks) => locks.filter((it) => it.name === args).length;\
                return { held: count(held), pending: count(pending) }";
    tab.eval(look, json!(name)).await
}

/// Safari blocks a new tab if the page has waited for an answer of the browser since the click.
pub async fn tab_opens_at_once(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=1").await?;
    tab.healthy(1).await?;
    let never = "navigator.locks.query = navigator.locks.request = () => new Promise(() => {});
        window.open = (url) => { window.opened = url; }";
    tab.execute(never).await?;
    tab.press("open-tab-1").await?;
    tab.until("window.opened?.includes('host=1')").await
}

pub async fn events_list_pauses_and_stops(case: &Case) -> Result<()> {
    let codes = "(await tabraft.events({})).map((it) => it.code).filter((it) => /^(paused|resumed|stopped)$/.test(it)).join()";
    for engine in ["", "&engine=sim"] {
        let tab = case.open("main", engine).await?;
        tab.healthy(3).await?;
        for call in ["resume", "pause", "pause", "resume", "stop"] {
            tab.call(call, json!([2])).await?;
        }
        tab.until(&format!("{codes} === 'paused,resumed,stopped'"))
            .await?;
    }
    Ok(())
}

pub async fn a_tab_for_one_node_says_that_a_reload_healed_the_links(case: &Case) -> Result<()> {
    let tab = case.open("main", "&host=1").await?;
    tab.call("partition", json!([[[1], [2, 3]]])).await?;
    tab.reload().await?;
    has_row(&tab, "HealedByReload").await?;
    Ok(())
}
