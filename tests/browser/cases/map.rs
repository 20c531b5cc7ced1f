//! What the map shows: messages in transit, votes, and which tab hosts which node.

use std::collections::BTreeSet;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tabraft_browser_tests::case::Case;
use tabraft_browser_tests::status::NodeStatus;
use tabraft_browser_tests::tab::Tab;
use tabraft_browser_tests::wait::{SOON, eventually};

/// Records the classes of all dots that appear.
const WATCH: &str = "
    const sky = document.querySelector('.dots');
    harness.dots = [];
    new MutationObserver((changes) => {
        for (const { addedNodes } of changes)
            for (const { className } of addedNodes) harness.dots.push(className);
    }).observe(sky, { childList: true });";

/// The dots are messages: heartbeats at any time, entries after a write, and votes in an election. On a cut
/// link they disappear halfway. Each dot is removed at its end.
pub async fn messages_on_the_map(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    let leader = tab.healthy(3).await?;
    tab.run(WATCH, Value::Null).await?;
    // The votes of the first election may still be on their way to the map.
    for _ in 0..2 {
        comes(&tab, "heartbeat").await?;
        tab.run("harness.dots.length = 0", Value::Null).await?;
    }
    comes(&tab, "heartbeat").await?;
    eventually("dots of a write", SOON, async || {
        tab.put("a", "1").await?;
        ensure!(dots(&tab).await?.contains("append"), "none yet");
        Ok(())
    })
    .await?;
    ensure!(
        !dots(&tab).await?.contains("vote"),
        "votes without an election"
    );
    let others: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
    tab.call("partition", json!([[[leader], others]])).await?;
    comes(&tab, "heartbeat lost").await?;
    comes(&tab, "vote").await?;
    tab.call("heal", json!([])).await?;
    tab.healthy(3).await?;
    // Each dot is removed again.
    eventually("a dot", SOON, async || {
        let take =
            "harness.dot = document.querySelector('.dots').lastElementChild; return !!harness.dot";
        let taken: bool = tab.eval(take, Value::Null).await?;
        ensure!(taken, "there is none");
        Ok(())
    })
    .await?;
    eventually("the dot to be removed", SOON, async || {
        let gone: bool = tab
            .eval("return !harness.dot.isConnected", Value::Null)
            .await?;
        ensure!(gone, "it is still there");
        Ok(())
    })
    .await?;
    Ok(())
}

/// The replay of an election ends when it would contradict the status line: here, because the new leader crashes, too.
pub async fn replay_of_an_election(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&nodes=3&host=auto&revive=manual")
        .await?;
    let first = tab.healthy(3).await?;
    tab.shows("sentence", "the leader", |it| it.contains(" leads"))
        .await?;
    tab.allow_replays().await?;
    tab.press(&format!("crash-{first}")).await?;
    let (second, _) = tab.leader_other_than(&[first]).await?;
    tab.shows("replay", "the election", |it| !it.is_empty())
        .await?;
    // This scene stays.
    tab.press("mark-after").await?;
    tab.until("document.querySelector('.map .dots').hidden")
        .await?;
    tab.call("crash", json!([second])).await?;
    tab.shows("replay", "no replay", str::is_empty).await?;
    tab.shows(&format!("map-role-{second}"), "the crash", |it| {
        it == "crashed"
    })
    .await?;
    Ok(())
}

async fn dots(tab: &Tab) -> Result<BTreeSet<String>> {
    tab.eval("return harness.dots", Value::Null).await
}

async fn comes(tab: &Tab, class: &str) -> Result<()> {
    eventually(&format!("a dot: {class}"), SOON, async || {
        let seen = dots(tab).await?;
        ensure!(seen.contains(class), "only {seen:?}");
        Ok(())
    })
    .await
}

/// Each node shows its term, and whom it voted for in it. Each tab has its own name, which is the same on the
/// map, on the cards, in the status and in the tab's title. A node that moves to another tab shows the new
/// tab's name. A tab keeps its name when it is reloaded.
pub async fn votes_and_tabs_on_the_map(case: &Case) -> Result<()> {
    let tabs = case.open_three("main", "&revive=manual").await?;
    let mut names = vec![];
    for tab in &tabs {
        tab.healthy(3).await?;
        names.push(name(tab).await?);
    }
    let once: BTreeSet<&String> = names.iter().collect();
    ensure!(once.len() == 3, "tabs share a name: {names:?}");
    for (tab, own) in tabs.iter().zip(&names) {
        votes(tab).await?;
        for (id, host) in (1..).zip(&names) {
            is_hosted(tab, id, host, own).await?;
        }
        let look = "return document.title";
        let title: String = tab.eval(look, Value::Null).await?;
        ensure!(title.starts_with(&format!("{own} · ")), "{title}");
    }

    // Hold another election. The next leader must have most of the votes.
    let [one, two, three] = &tabs;
    let leader = three.healthy(3).await?;
    let next = if leader == 3 { 2 } else { 3 };
    one.call("transferLeader", json!([next])).await?;
    for tab in &tabs {
        tab.sees("the next leader", |it| Ok(it.leader == next))
            .await?;
        votes(tab).await?;
    }

    // A stopped node is in no tab. Then another tab starts it, and hosts two nodes.
    one.call("stop", json!([2])).await?;
    for tab in [one, three] {
        shows(tab, "map-role-2", "stopped").await?;
        shows(tab, "map-tab-2", "").await?;
        shows(tab, "node-2/where", "nowhere").await?;
    }
    one.call("start", json!([2])).await?;
    one.healthy(3).await?;
    for (tab, own) in [(one, &names[0]), (two, &names[1]), (three, &names[2])] {
        is_hosted(tab, 1, &names[0], own).await?;
        is_hosted(tab, 2, &names[0], own).await?;
    }

    three.reload().await?;
    three.healthy(3).await?;
    let again = name(three).await?;
    ensure!(again == names[2], "tab {} is now called {again}", names[2]);
    Ok(())
}

/// The tab's name according to the page.
async fn name(tab: &Tab) -> Result<String> {
    let said = tab
        .shows("tab-name", "its name", |it| it.contains("tab "))
        .await?;
    let name = said.rsplit(' ').next().context("the page shows no name")?;
    Ok(name.to_owned())
}

/// Checks that the tab called `own` shows a node in the tab called `host`.
async fn is_hosted(tab: &Tab, id: u64, host: &str, own: &str) -> Result<()> {
    let words = if host == own {
        format!("this tab ({own})")
    } else {
        format!("tab {host}")
    };
    shows(tab, &format!("map-tab-{id}"), &words).await?;
    shows(tab, &format!("node-{id}/where"), &words).await?;
    let told = tab.status().await?.node(id)?.tab.clone();
    ensure!(
        told == host,
        "the status says that node {id} is in {told:?}"
    );
    Ok(())
}

/// Waits until the map shows the terms and votes of the status, and most nodes have voted for the leader.
async fn votes(tab: &Tab) -> Result<()> {
    eventually("the votes on the map", SOON, async || {
        let status = tab.status().await?;
        let leader = status.node(status.leader)?;
        let voted = |it: &&NodeStatus| (it.vote, it.term) == (leader.id, leader.term);
        let count = status.nodes.iter().filter(voted).count();
        ensure!(count >= 2, "{count} votes: {}", status.in_short());
        for node in &status.nodes {
            let vote = match node.vote {
                0 => "hasn't voted".to_owned(),
                vote => format!("voted for {vote}"),
            };
            let wanted = format!("term {}, {vote}", node.term);
            let term = content(tab, &format!("map-term-{}", node.id)).await?;
            let shown = content(tab, &format!("map-vote-{}", node.id)).await?;
            let shown = format!("{term}, {shown}");
            ensure!(
                shown == wanted,
                "the map shows {shown:?} instead of {wanted:?}"
            );
        }
        Ok(())
    })
    .await
}

/// Waits until an element has exactly this text, even if it isn't visible.
async fn shows(tab: &Tab, name: &str, wanted: &str) -> Result<()> {
    eventually(&format!("{wanted:?} in `{name}`"), SOON, async || {
        let shown = content(tab, name).await?;
        ensure!(shown == wanted, "it has {shown:?}");
        Ok(())
    })
    .await
}

/// An element's text. This also works for text in an SVG image.
async fn content(tab: &Tab, name: &str) -> Result<String> {
    let look = "const path = args.split('/').map((it) => `[data-testid=${it}]`).join(' ');\
                return document.querySelector(path)?.textContent ?? null";
    let found: Option<String> = tab.eval(look, json!(name)).await?;
    found.with_context(|| format!("finding `{name}` on the page"))
}
