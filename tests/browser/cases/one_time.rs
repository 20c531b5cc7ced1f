//! All panels show the same moment: the present, the past, or a scene of a replay.

use tabraft_browser_tests::prelude::*;

/// What the panels say about one node.
#[derive(Debug, Deserialize)]
struct Said {
    id: u64,
    /// Role and term.
    map: [String; 2],
    table: [String; 2],
    /// The last entry that it knows to be committed, in the table and in the logs.
    commits: [String; 2],
    /// Its last entry.
    ends: [String; 2],
    /// What the map says about the write that a replay follows.
    entry: String,
}

/// Replays a write and an election scene by scene, looks back, goes to an event, and goes through simulated ones.
pub async fn panels_agree(case: &Case) -> Result<()> {
    // With long ticks, a busy machine causes no other election.
    let tab = case.open_healthy(3, "&revive=manual&tick_ms=200").await?;
    let leader = tab.healthy(3).await?;
    tab.allow_replays().await?;
    agree(&tab, "at first").await?;
    tab.press("put").await?;
    let scenes = scenes(&tab).await?;
    ensure!(scenes.len() == 5, "{scenes:?}");
    ensure!(
        scenes[2].contains("2 of 3 nodes are a majority"),
        "{scenes:?}"
    );
    agree(&tab, "after the write").await?;

    tab.press(&format!("crash-{leader}")).await?;
    let scenes = self::scenes(&tab).await?;
    let last = scenes.last().map_or("", |it| it);
    ensure!(last.contains("are a majority: node "), "{scenes:?}");
    agree(&tab, "after the election").await?;
    // Back to the beginning, where logs are empty or unknown.
    for _ in 0..12 {
        tab.press("mark-before").await?;
        agree(&tab, "in the past").await?;
    }
    tab.press("live").await?;
    tab.press("tab-events").await?;
    tab.execute("document.querySelector('[data-testid=events] li > button').click()")
        .await?;
    tab.press("tab-nodes").await?;
    tab.says("sentence", "as of ").await?;
    agree(&tab, "at an event").await?;

    let tab = case.open("simulated", "&engine=sim&nodes=3&seed=7").await?;
    tab.healthy(3).await?;
    tab.press("play").await?;
    tab.begin("return tabraft.put('k', '1')", Value::Null)
        .await?;
    for _ in 0..12 {
        tab.press("step").await?;
        agree(&tab, "after a step").await?;
    }
    for _ in 0..6 {
        tab.press("step-back").await?;
        agree(&tab, "after a step back").await?;
    }
    Ok(())
}

/// A write isn't replayed by itself to a person who has gone on, or who has switched that off.
pub async fn replay_only_if_wanted(case: &Case) -> Result<()> {
    // The button offers the replay at the moment at which it would begin.
    let only_offered = async |tab: &Tab| {
        let verb = "the('replay-play').textContent.trim()";
        tab.until(&format!("/Replay the write|Pause/.test({verb})"))
            .await?;
        ensure!(tab.text("replay").await?.is_empty(), "it is replayed");
        Ok(())
    };
    let tab = case.open("gone-on", "").await?;
    tab.healthy(3).await?;
    tab.allow_replays().await?;
    let put_and_delete = "const the = (id) => document.querySelector(`[data-testid=${id}]`);
        the('put').click();
        while (!the('result').textContent.includes('Written')) await new Promise((done) => setTimeout(done));
        the('delete').click()";
    tab.execute(put_and_delete).await?;
    only_offered(&tab).await?;

    // If the panel was drawn while replays were off, the first click switches them on.
    let stored = "return localStorage['tabraft.replays'] ?? ''";
    tab.press("settings-replays").await?;
    if tab.query::<String>(stored).await? == "on" {
        tab.press("settings-replays").await?;
    }
    tab.go_to(&case.url("off", "")).await?;
    tab.healthy(3).await?;
    tab.allow_replays().await?;
    tab.press("put").await?;
    only_offered(&tab).await
}

/// Waits for a replay and goes through it. Returns what it says.
async fn scenes(tab: &Tab) -> Result<Vec<String>> {
    // The page pauses it by itself, because a busy driver may be too late for the first scene.
    let pause = "const the = (id) => document.querySelector(`[data-testid=${id}]`);
        while (!the('replay').textContent) await new Promise((done) => setTimeout(done, 20));
        the('replay-play').click();
        return the('replay').textContent";
    let mut all: Vec<String> = vec![tab.query(pause).await?];
    loop {
        agree(tab, all.last().map_or("", |it| it)).await?;
        tab.press("mark-after").await?;
        match tab.text("replay").await? {
            end if end.is_empty() => return Ok(all),
            scene => all.push(scene),
        }
    }
}

/// Waits until no two panels contradict each other.
async fn agree(tab: &Tab, when: &str) -> Result<()> {
    let look = "const text = (it) => it?.textContent.trim() ?? '';\
        const of = (name) => document.querySelector(`[data-testid=${name}]`);\
        const nodes = [1, 2, 3].filter((id) => of(`node-${id}`)).map((id) => {\
          const row = of(`node-${id}`);\
          const cell = (name) => text(row.querySelector(`td.${name}`)).replaceAll(',', '');\
          const log = text(of(`log-${id}`)).replaceAll(',', '');\
          const without = /^node \\d+Nothing is known/.test(log) ? '–' : /An empty log/.test(log) ? 'empty' : log;\
          return { id, entry: text(of(`map-entry-${id}`)),\
            map: [text(of(`map-role-${id}`)), text(of(`map-term-${id}`)).replace('term ', '') || '–'],\
            table: [cell('role'), cell('term')],\
            commits: [cell('commit'), /(?:committed up to|after the snapshot at) (\\d+)/.exec(log)?.[1] ?? without],\
            ends: [cell('log').replace(/^\\d+–/, ''), /Entr\\w+ \\d+ to (\\d+)/.exec(log)?.[1] ?? without] };\
        });\
        return [nodes, of('sentence').innerText]";
    eventually(&format!("the panels to agree {when}"), SOON, async || {
        let (nodes, sentence): (Vec<Said>, String) = tab.query(look).await?;
        for it in &nodes {
            ensure!(it.map == it.table, "{it:?}");
            let is_uncommitted = ["in memory", "on disk"].contains(&it.entry.as_str());
            ensure!(
                it.entry.is_empty() || is_uncommitted == (it.commits[0] != it.ends[0]),
                "{it:?}"
            );
            ensure!(
                it.commits[0] == it.commits[1] && it.ends[0] == it.ends[1],
                "{it:?}"
            );
        }
        if when.contains("on their disks") {
            let stored = nodes.iter().filter(|it| it.entry == "on disk");
            ensure!(stored.count() == 2, "{nodes:?}");
            tab.until("the('tally').querySelectorAll('.stored').length === 2")
                .await?;
        }
        // The sentence names no leader unless a majority runs.
        let runs = |it: &&Said| !["stopped", "crashed"].contains(&it.table[0].as_str());
        let has_majority = nodes.iter().filter(runs).count() > 1;
        let leaders = nodes
            .iter()
            .filter(|it| it.map[0] == "leader" && has_majority);
        let leads = leaders.max_by_key(|it| it.map[1].parse::<u64>().ok());
        let said = leads.map(|it| format!("Node {} leads in term {}", it.id, it.map[1]));
        match said {
            Some(said) => ensure!(sentence.contains(&said), "{sentence:?}, not {said:?}"),
            None => ensure!(!sentence.contains(" leads"), "{sentence:?}, {nodes:?}"),
        }
        Ok(())
    })
    .await
}
