//! What the map shows: messages in transit, votes, and which tab hosts which node.

use std::collections::BTreeSet;

use crate::header::Header;
use tabraft_browser_tests::prelude::*;

/// Records the labels of all messages that appear. Those of heartbeats are empty.
const WATCH: &str = "
    const stage = document.querySelector('.map .stage');
    harness.labels = [];
    harness.hadDots = false;
    new MutationObserver(() => {
        harness.hadDots ||= stage.querySelector('.heartbeats b') !== null;
        for (const { className, textContent } of stage.querySelectorAll('.flights.sampled > b')) harness.labels.push(`${textContent} ${className.replace(/pill ?/, '')}`.trim());
    }).observe(stage, { childList: true, subtree: true });";

/// The map shows the entries of a write with their labels, and which are lost. Recorded heartbeats appear only on request. A
/// partition is one gap.
pub async fn messages_on_the_map(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    let leader = tab.healthy(3).await?;
    tab.until("document.querySelector('.flights.sampled')")
        .await?;
    tab.execute(WATCH).await?;
    eventually("the messages of a write", SOON, async || {
        tab.put("a", "1").await?;
        ensure!(
            labels(&tab).await?.iter().any(|it| it.contains("entry ")),
            "none yet"
        );
        Ok(())
    })
    .await?;
    ensure!(
        !labels(&tab).await?.contains(""),
        "heartbeats that nobody asked for"
    );
    tab.press("heartbeats").await?;
    tab.until("harness.labels.includes('')").await?;

    tab.isolate(leader, 3).await?;
    tab.until("harness.labels.includes('undelivered')").await?;
    tab.until("document.querySelectorAll('.ring .wall').length === 1")
        .await?;
    tab.call("heal", json!([])).await?;
    tab.healthy(3).await?;

    // Each message is removed again.
    tab.press("heartbeats").await?;
    tab.until("!document.querySelector('.flights.sampled b')")
        .await?;
    sampled_heartbeats(&tab).await
}

/// Unless motion is reduced, dots go from the leader to the followers that hear it, and their timers drain.
async fn sampled_heartbeats(tab: &Tab) -> Result<()> {
    ensure!(
        !tab.query::<bool>("return harness.hadDots").await?,
        "dots despite reduced motion"
    );
    let motion =
        json!({ "features": [{ "name": "prefers-reduced-motion", "value": "no-preference" }] });
    tab.cdp("Emulation.setEmulatedMedia", motion).await?;
    let leader = tab.healthy(3).await?;
    let followers = others(leader, 3);
    let dots = "[...document.querySelectorAll('.heartbeats b')].map(({ dataset }) => [dataset.from, dataset.to]).join(' ')";
    tab.until(&format!(
        "{dots} === '{leader},{} {leader},{}'",
        followers[0], followers[1]
    ))
    .await?;
    tab.until("parseFloat(document.querySelector('.heartbeats i')?.style.getPropertyValue('--drained')) > 0").await?;
    tab.isolate(followers[0], 3).await?;
    tab.until(&format!("{dots} === '{leader},{}'", followers[1]))
        .await
}

/// The replay of an election ends when it would contradict the status line: here, because the new leader crashes, too.
pub async fn replay_of_an_election(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let first = tab.healthy(3).await?;
    tab.shows_leader(first).await?;
    tab.call("crash", json!([first])).await?;
    let (second, _) = tab.leader_other_than(&[first]).await?;
    tab.press("failover-replay").await?;
    tab.shows("replay", "the election", |it| !it.is_empty())
        .await?;
    // This scene stays. Another campaign may come before it.
    eventually("the winner's own vote", SOON, async || {
        tab.press("mark-after").await?;
        let vote: String = tab
            .property(&format!("map-vote-{second}"), "textContent")
            .await?;
        ensure!(numbers(&vote) == [second], "{vote:?}");
        Ok(())
    })
    .await?;
    tab.call("crash", json!([second])).await?;
    tab.shows("replay", "no replay", str::is_empty).await?;
    tab.says_exactly(&format!("map-role-{second}"), "crashed")
        .await?;
    Ok(())
}

async fn labels(tab: &Tab) -> Result<BTreeSet<String>> {
    tab.query("return harness.labels").await
}

/// Each node shows its term, and with *Details* its vote. Each tab has its own name, which is the same on the
/// map, on the cards, in the status and in the tab's title. A node that moves to another tab shows the new
/// tab's name. A tab keeps its name when it is reloaded.
pub async fn votes_and_tabs_on_the_map(case: &Case) -> Result<()> {
    let tabs = case.open_three("main", "&revive=manual").await?;
    let mut names = vec![];
    for tab in &tabs {
        tab.healthy(3).await?;
        names.push(name(tab).await?);
        shows(tab, "map-vote-1", "").await?;
        tab.press("details").await?;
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

    // Hold another election.
    let [one, two, three] = &tabs;
    let leader = three.healthy(3).await?;
    let next = if leader == 3 { 2 } else { 3 };
    one.call("transferLeader", json!([next])).await?;
    for tab in &tabs {
        tab.sees("the next leader", |it| Ok(it.leader == next))
            .await?;
        votes(tab).await?;
    }

    // A stopped node stays in its tab. Then another tab starts it, and hosts two nodes.
    one.call("stop", json!([2])).await?;
    for tab in [one, three] {
        shows(tab, "map-role-2", "stopped").await?;
        shows(tab, "node-2/where", &format!("tab {}", names[1])).await?;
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
    tab.until(&format!("[...document.querySelectorAll('.frame .tab > span')].some((it) => /\\b{host}\\b/.test(it.textContent) \
         && !!it.querySelector('.state').textContent === {})", host == own)).await?;
    tab.until(&format!(
        "/\\b{host}\\b/.test(the('node-{id}').querySelector('.where').textContent)"
    ))
    .await?;
    let told = tab.status().await?.node(id)?.tab.clone();
    ensure!(
        told == host,
        "the status says that node {id} is in {told:?}"
    );
    Ok(())
}

/// Waits until the map shows the terms and votes of the status.
async fn votes(tab: &Tab) -> Result<()> {
    eventually("the terms on the map", SOON, async || {
        let status = tab.status().await?;
        for id in 1..=3 {
            for (part, wanted) in [("term", status.term), ("vote", status.node(id)?.vote)] {
                let name = format!("map-{part}-{id}");
                let shown: String = tab.property(&name, "textContent").await?;
                ensure!(
                    numbers(&shown).pop().unwrap_or(0) == wanted,
                    "`{name}` has {shown:?}, not {wanted:?}"
                );
            }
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

/// A saved picture has the tabs, cut links, commands and messages of the screen. That of a playing replay has all scenes. A
/// right-to-left key stays to the left of its value.
pub async fn picture_of_the_screen(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let follower = others(tab.healthy(3).await?, 3)[0];
    tab.open_messages().await?;
    tab.put("גיל", "42").await?;
    tab.put("<a>", "&").await?;
    tab.until("['= 42', '<a> = &'].every((text) => the('logs').textContent.includes(text))")
        .await?;
    tab.says("recent-keys", "42").await?;
    let is_key_first = "const left = (letter) => {
            const texts = document.createTreeWalker(document.querySelector(args), NodeFilter.SHOW_TEXT);
            while (texts.nextNode()) {
                const [text, range] = [texts.currentNode, new Range()];
                if (!text.data.includes(letter)) continue;
                range.setStart(text, text.data.indexOf(letter));
                range.setEnd(text, text.data.indexOf(letter) + 1);
                return range.getBoundingClientRect().left;
            }
        };
        return left('ג') < left('42')";
    for view in [".logs .track", ".recent ul"] {
        ensure!(
            tab.eval::<bool>(is_key_first, json!(view)).await?,
            "the value is first in {view}"
        );
    }
    tab.says("diagram-list", "<a>").await?;
    let texts = saved_picture(&tab).await?.concat().replace('\u{a0}', " ");
    for wanted in [
        tab.shows("frame-1", "its name", |it| !it.is_empty())
            .await?
            .as_str(),
        "leader",
        "<a> = &",
        "\u{2068}גיל\u{2069} = 42",
        "Messages",
        "write <a>",
    ] {
        ensure!(texts.contains(wanted), "no {wanted:?} in {texts}");
    }
    tab.isolate(follower, 3).await?;
    tab.until("document.querySelector('.ring .split')").await?;
    let wall: String = tab
        .query("return document.querySelector('.ring .split').textContent")
        .await?;
    let frames = saved_picture(&tab).await?;
    ensure!(frames.len() == 1 && frames[0].contains(&wall), "{frames:?}");

    tab.press_put().await?;
    tab.press("replay-write").await?;
    tab.shows("replay", "the write", |scene| !scene.is_empty())
        .await?;
    tab.press("mark-after").await?;
    let paused = saved_picture(&tab).await?;
    let scene = tab.text("replay").await?;
    let beginning: String = scene.chars().take(20).collect();
    ensure!(
        paused.len() == 1 && paused[0].contains(&beginning),
        "{paused:?}"
    );
    tab.press("mark-before").await?;
    tab.press("replay-play").await?;
    let frames = saved_picture(&tab).await?;
    ensure!(frames.len() > 2 && frames[0] != frames[1], "{frames:?}");
    ensure!(
        frames.iter().all(|frame| frame.contains(&wall)),
        "{frames:?}"
    );
    Ok(())
}

/// Presses *Save picture*, and returns the texts in each frame of the file.
async fn saved_picture(tab: &Tab) -> Result<Vec<String>> {
    let keep = "harness.file = null;
        const create = URL.createObjectURL;
        URL.createObjectURL = (file) => create(harness.file = file)";
    tab.execute(keep).await?;
    tab.press("save-picture").await?;
    tab.until("harness.file").await?;
    let read =
        "const svg = new DOMParser().parseFromString(await harness.file.text(), 'image/svg+xml');
        if (svg.querySelector('parsererror')) throw new Error('the file is not XML');
        return [...svg.querySelectorAll('svg > g')].map((frame) => frame.textContent)";
    tab.query(read).await
}

/// With seven nodes, a menu covers neither its node nor its own buttons, and a whole card changes its side.
pub async fn nothing_is_covered(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&nodes=7&seed=7").await?;
    tab.healthy(7).await?;
    let define = "harness.isSeen = (element, across = 0.5) => {
            const { left, top, width, height } = element.getBoundingClientRect();
            return element.contains(document.elementFromPoint(left + width * across, top + height / 2));
        };
        harness.areSeen = (selector) => [...document.querySelectorAll(selector)].every((element) =>
            !element.checkVisibility() || (harness.isSeen(element, 0.1) && harness.isSeen(element, 0.9)));";
    tab.execute(define).await?;
    tab.with_fingers().await?;
    for screen in [Screen::new(1280, 800, false), Screen::new(390, 664, false)] {
        tab.on_screen(screen).await?;
        tab.until("document.querySelector('.ring svg').viewBox.baseVal.width === document.querySelector('.stage').clientWidth").await?;
        tab.press("map-open-2").await?;
        tab.until(
            "the('map-menu') && harness.areSeen('.menu .head button, [data-testid=map-open-2]')",
        )
        .await?;
        // The list scrolls, and then shows each of its items.
        tab.until("[...document.querySelectorAll('.menu-item')].filter((item) => item.checkVisibility()).every((item) => (item.scrollIntoView({ block: 'nearest' }), harness.isSeen(item, 0.1) && harness.isSeen(item, 0.9)))")
            .await?;
        tab.press("field-commitIndex").await?;
        tab.until("the('field-remark').textContent && harness.isSeen(the('field-remark'))")
            .await?;
        tab.press("cut-off-2").await?;
        tab.until("the('side-2') && harness.areSeen('.node-buttons button')")
            .await?;
        tab.press("heal").await?;
    }
    Ok(())
}

/// Nothing is drawn over the badge of a disk's fault, such as the border of the node that is inspected.
pub async fn badges_are_on_top(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.call("disk", json!([2, { "delayMs": 5 }])).await?;
    tab.until("the('map-fault-2')").await?;
    tab.press("inside-2").await?;
    // The browser finds the topmost element only among those that take clicks.
    let is_on_top = "((badge) => {
        badge.style.pointerEvents = document.querySelector('.node-buttons > .open').style.pointerEvents = 'auto';
        const { left, top, width } = badge.getBoundingClientRect();
        return [0.3, 0.5, 0.7].every((part) => document.elementFromPoint(left + width * part, top + 1) === badge);
    })(the('map-fault-2'))";
    for screen in [Screen::new(1280, 800, false), Screen::new(390, 664, false)] {
        tab.on_screen(screen).await?;
        tab.until(&format!(
            "document.querySelector('.in-row .node-buttons > .open') && {FITS} && {is_on_top}"
        ))
        .await?;
    }
    Ok(())
}

/// Whether the map has been drawn anew for its size.
const FITS: &str = "document.querySelector('.ring svg').viewBox.baseVal.width === document.querySelector('.stage').clientWidth";

/// On a phone, a long notice below the map covers neither the nodes nor the logs, whatever else is open.
pub async fn notice_covers_no_node(case: &Case) -> Result<()> {
    let is_clear = "((notice) => notice.height > 0
        && [...document.querySelectorAll('.labels > div')].every((card) => card.getBoundingClientRect().bottom <= notice.top)
        && notice.bottom <= document.querySelector('.map').getBoundingClientRect().bottom + 1
        && [...document.querySelectorAll('.lab > :is(.logs, .inside, .column)')]
            .every((below) => !below.offsetHeight || notice.bottom <= below.getBoundingClientRect().top + 1)
    )(the('map-told').getBoundingClientRect())";
    // Closing the last tab would end the browser.
    Tab::open_blank(&case.browser).await?;
    for (cluster, query) in [
        ("lesson", "&experiment=a-write"),
        ("archive", "&archive=on"),
        ("inside", ""),
    ] {
        let tab = case
            .open(cluster, &format!("&nodes=3&revive=all{query}"))
            .await?;
        tab.healthy(3).await?;
        tab.on_screen(Screen::new(390, 664, false)).await?;
        tab.until(FITS).await?;
        if cluster == "inside" {
            tab.press("inside-2").await?;
        }
        // The notice says that the node was restarted automatically.
        tab.call("crash", json!([2])).await?;
        tab.until(is_clear).await?;
        tab.close().await?;
    }
    Ok(())
}
