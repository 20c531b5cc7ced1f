//! What the map shows: messages in transit, votes, and which tab hosts which node.

use std::collections::BTreeSet;

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::status::NodeStatus;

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
    tab.execute(WATCH).await?;
    // The votes of the first election may still be on their way to the map.
    for _ in 0..2 {
        comes(&tab, "heartbeat").await?;
        tab.execute("harness.dots.length = 0").await?;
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
    tab.isolate(leader, 3).await?;
    comes(&tab, "heartbeat lost").await?;
    comes(&tab, "vote").await?;
    tab.call("heal", json!([])).await?;
    tab.healthy(3).await?;
    // Each dot is removed again.
    tab.until("harness.dot = document.querySelector('.dots').lastElementChild")
        .await?;
    tab.until("!harness.dot.isConnected").await?;
    Ok(())
}

/// The replay of an election ends when it would contradict the status line: here, because the new leader crashes, too.
pub async fn replay_of_an_election(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let first = tab.healthy(3).await?;
    tab.says("sentence", " leads").await?;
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
    tab.says_exactly(&format!("map-role-{second}"), "crashed")
        .await?;
    Ok(())
}

async fn dots(tab: &Tab) -> Result<BTreeSet<String>> {
    tab.query("return harness.dots").await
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
        let title: String = tab.query(look).await?;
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
    let said = tab.says("tab-name", "tab ").await?;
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
        ensure!(count >= 2, "{count} votes: {status}");
        for node in &status.nodes {
            let vote = match node.vote {
                0 => "hasn't voted".to_owned(),
                vote => format!("voted for {vote}"),
            };
            let wanted = format!("term {}, {vote}", node.term);
            let text = async |part: &str| {
                let name = format!("map-{part}-{}", node.id);
                tab.property::<String>(&name, "textContent").await
            };
            let shown = format!("{}, {}", text("term").await?, text("vote").await?);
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
        let shown: String = tab.property(name, "textContent").await?;
        ensure!(shown == wanted, "it has {shown:?}");
        Ok(())
    })
    .await
}
