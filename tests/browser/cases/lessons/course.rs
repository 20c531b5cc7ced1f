//! The course, from the first screen to its end.

use std::time::Duration;

use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;

use super::guided::{announces, done, explains, show, waits};

const LESSON: Duration = Duration::from_secs(180);

/// Presses the main button, or what stands in for a person. Returns what the lesson says, or nothing at its end.
const PRESS: &str = "
    const the = (id) => document.querySelector(`[data-testid=${id}]`);
    const free = (id) => the(id)?.checkVisibility() && !the(id).matches('[aria-disabled=true]') && the(id);
    if (the('remove-obstacle') && the('obstacle').textContent || the('story-error')) return 'refused: ' + document.body.innerText;
    if (free('next-experiment') || free('puzzle-next') || /^(\\d+) of \\1$/.test(the('story-count')?.textContent)) return '';
    if (the('guess-verdict')) localStorage.verdict = the('guess-verdict').dataset.claims;
    document.querySelector('.story-row input:enabled')?.click();
    the('guess-true')?.click();
    ['story-answer-1', 'story-next', 'let-me', 'next-it', 'help-it'].map(free).find(Boolean)?.click();
    return the('lesson')?.innerText || 'reading'";

pub fn lessons(list: &str) -> Result<Vec<String>> {
    let topics: Vec<Value> =
        serde_json::from_slice(&std::fs::read(workspace().join("www/course.json"))?)?;
    let names = topics
        .iter()
        .filter_map(|topic| topic[list].as_array())
        .flatten();
    Ok(names.filter_map(Value::as_str).map(str::to_owned).collect())
}

/// The main buttons lead through every lesson, and the visitor's cluster stays as it was.
pub async fn whole_course(case: &Case) -> Result<()> {
    let mut tab = case
        .open_at(case.url("main", "").split('?').next().unwrap_or_default())
        .await?;
    tab.healthy(3).await?;
    tab.put("greeting", "mine").await?;
    let before = tab.call("scan", json!([""])).await?;
    tab.press("story").await?;
    let path = lessons("path")?;
    for lesson in &path {
        tab.until(&format!("location.search.includes('{lesson}')"))
            .await?;
        if lesson == "experiment=close-tab" {
            tab = close_tab(case, tab).await?;
        }
        finish(&tab, lesson).await?;
        tab.press(match lesson.split('=').next() {
            Some("story") => "story-next",
            Some("puzzle") => "puzzle-next",
            _ => "next-experiment",
        })
        .await?;
    }
    tab.until("the('learn')?.open && the('course-summary') && localStorage.verdict")
        .await?;
    let done: usize = tab
        .query("return document.querySelectorAll('#learn-all .done').length")
        .await?;
    ensure!(
        done == path
            .iter()
            // The puzzles were skipped, and a single tick answers neither exercise.
            .filter(|lesson| !lesson.starts_with("puzzle"))
            .filter(|lesson| !["story=who-can-win", "story=repair"].contains(&lesson.as_str()))
            .count(),
        "{done} are ticked"
    );
    tab.healthy(3).await?;
    ensure!(tab.call("scan", json!([""])).await? == before);
    ensure!(
        tab.status()
            .await?
            .nodes
            .iter()
            .map(|node| node.id)
            .eq(1..=3)
    );
    Ok(())
}

pub async fn finish(tab: &Tab, lesson: &str) -> Result<()> {
    let refusal = eventually(lesson, LESSON, async || {
        let says: String = tab.query(PRESS).await?;
        ensure!(says.is_empty() || says.starts_with("refused"), "{says}");
        Ok(says)
    })
    .await?;
    ensure!(refusal.is_empty(), "{lesson}: {refusal}");
    Ok(())
}

/// Takes the steps that open and close tabs. Returns the tab in which the lesson goes on.
async fn close_tab(case: &Case, mut tab: Tab) -> Result<Tab> {
    tab.healthy(3).await?;
    tab.press("let-me").await?;
    for state in [
        "the('next-it')?.matches('[data-puts]')",
        "the('guide-now').matches('[data-done]')",
    ] {
        tab.until(state).await?;
        tab.press("next-it").await?;
    }
    for _ in 0..2 {
        tab.says("next-it", "Open a tab").await?;
        let before = case.browser.windows().await?;
        tab.press("next-it").await?;
        tab = case.opened_tab(&before).await?;
        eventually("the new tab's node", LESSON, async || {
            ensure!(
                tab.status().await?.nodes.iter().any(|node| node.here),
                "not yet"
            );
            Ok(())
        })
        .await?;
    }
    // Otherwise the last step would change no card.
    tab.until("the('value').value !== await tabraft.get('greeting')")
        .await?;
    Ok(tab)
}

/// A tab gives its nodes to another before it opens a lesson. The course names each experiment once.
pub async fn lesson_hands_nodes_over(case: &Case) -> Result<()> {
    let leaving = case.open("main", "&nodes=3&host=1,2&revive=manual").await?;
    let staying = case.open("main", "&nodes=3&host=3&revive=manual").await?;
    staying.healthy(3).await?;
    let mut listed = [lessons("path")?, lessons("more")?].concat();
    listed.retain(|lesson| lesson.starts_with("experiment="));
    listed.sort();
    let all: Vec<String> = staying
        .query("return tabraftExperiments.list().map(({ id }) => `experiment=${id}`).sort()")
        .await?;
    ensure!(listed == all, "{listed:?}");
    leaving.press("experiments").await?;
    leaving.press("learn-continue").await?;
    leaving.claims("story-step", "drawn=true").await?;
    staying.healthy(3).await?;
    ensure!(staying.status().await?.nodes.iter().all(|node| node.here));
    Ok(())
}

/// An experiment that needs another cluster, or replaces members, starts in its own with one press.
pub async fn experiments_get_their_cluster(case: &Case) -> Result<()> {
    for id in ["figure-7", "members"] {
        let tab = case.open(id, &format!("&nodes=3&experiment={id}")).await?;
        tab.says_exactly("remove-obstacle", "Start").await?;
        tab.press("remove-obstacle").await?;
        tab.until(&format!(
            "location.search.includes('try-{id}-lesson') && the('guide-now')"
        ))
        .await?;
        tab.press("stop-it").await?;
        if id == "members" {
            // It is the last lesson of its topic, and no other one is done. The link knows that once the catalog has loaded.
            tab.until("the('skip-lesson')?.search === '?story=raft'")
                .await?;
            tab.press("skip-lesson").await?;
            tab.until("location.search.startsWith('?story=raft')")
                .await?;
        }
        tab.close().await?;
    }
    Ok(())
}

pub async fn lesson_leads_home(case: &Case) -> Result<()> {
    // The clusters of lessons have such names, too.
    let tab = case.open_at(&case.server.page("?cluster=try-1")).await?;
    tab.healthy(3).await?;
    tab.put("x", "mine").await?;
    for button in [
        "experiments",
        "learn-continue",
        "story-leave",
        "learn-close",
    ] {
        tab.until(&format!("the('{button}')?.checkVisibility()"))
            .await?;
        tab.press(button).await?;
    }
    tab.until("[...document.querySelectorAll('.labels .strip')].filter((it) => it.textContent.includes('mine')).length === 3").await
}

/// The step comes back with the same keys, until the cluster starts over.
pub async fn lesson_survives_a_reload(case: &Case) -> Result<()> {
    let tab = case
        .open_at(
            &case
                .server
                .page("?cluster=try-compaction-lesson&experiment=compaction#start"),
        )
        .await?;
    show(&tab, 0).await?;
    waits(&tab, 1).await?;
    let keys = tab.call("scan", json!([""])).await?;
    tab.reload().await?;
    done(&tab, 0).await?;
    waits(&tab, 1).await?;
    ensure!(tab.call("scan", json!([""])).await? == keys);
    for button in ["clusters", "restart-cluster", "confirm-cluster"] {
        tab.press(button).await?;
    }
    tab.until("the('let-me') && !Object.keys({ ...localStorage, ...sessionStorage }).some((key) => /^tabraft.(experiment|written)/.test(key))").await
}

pub async fn reload_adds_no_node(case: &Case) -> Result<()> {
    let tab = case
        .open_at(
            &case
                .server
                .page("?cluster=try-members-lesson&experiment=members#start"),
        )
        .await?;
    tab.press("help-it").await?;
    done(&tab, 0).await?;
    waits(&tab, 1).await?;
    tab.reload().await?;
    waits(&tab, 1).await?;
    ensure!(tab.status().await?.nodes.len() == 4);
    tab.press("put").await?;
    done(&tab, 1).await?;
    done(&tab, 2).await.map(drop)
}

/// The leader's tab ends while the next one is too busy to take the experiment over.
pub async fn replay_in_a_late_tab(case: &Case) -> Result<()> {
    let first = case.open("main", "&experiment=close-tab").await?;
    let last = close_tab(case, first.clone()).await?;
    last.until("the('guide-now')?.dataset.step === '2'").await?;
    let own = last
        .status()
        .await?
        .nodes
        .iter()
        .find(|node| node.here)
        .context("it has no node")?
        .id;
    last.call("transferLeader", json!([own])).await?;
    first
        .execute("Object.defineProperty(document, 'hidden', { value: true, configurable: true })")
        .await?;
    last.until(&format!(
        "the('guide-now')?.dataset.at === 'close-tab-{own}'"
    ))
    .await?;
    last.close().await?;
    first.leader_other_than(&[own]).await?;
    first.execute("setTimeout(() => { delete document.hidden; document.dispatchEvent(new Event('visibilitychange')) }, 2000)").await?;
    first.press("step-replay").await?;
    first
        .claims("replay", &format!("LeaderLost {{ node: {own}"))
        .await
        .map(drop)
}

pub async fn lesson_on_a_phone(case: &Case) -> Result<()> {
    let tab = case
        .open_at(
            &case
                .server
                .page("?cluster=try-compaction-lesson&experiment=compaction#start"),
        )
        .await?;
    tab.on_screen(Screen::new(390, 664, false)).await?;
    announces(&tab, 0).await?;
    let place = "document.querySelector('.guide .main').getBoundingClientRect().top";
    let first = tab.execute(&format!("return {place}")).await?;
    show(&tab, 0).await?;
    waits(&tab, 1).await?;
    tab.press("help-it").await?;
    explains(&tab, 1).await?;
    tab.until(&format!("Math.abs({place} - {first}) < 2 && getComputedStyle(document.querySelector('.predict')).clipPath === 'none'")).await
}

/// More clicks come while the nodes are handed over: on a link, and on a button.
pub async fn double_click_opens_one_lesson(case: &Case) -> Result<()> {
    let clicks = "window.open = (address) => void (sessionStorage.opened = address);
        const button = document.querySelector(`[data-testid=${args}]`);
        const timer = setInterval(() => button.click(), 20);
        addEventListener('beforeunload', () => clearInterval(timer))";
    for (button, query) in [
        ("learn-continue", "#learn"),
        ("remove-obstacle", "&experiment=figure-7"),
    ] {
        let staying = case.open(button, "&nodes=3&host=3").await?;
        let leaving = case
            .open(button, &format!("&nodes=3&host=1,2{query}"))
            .await?;
        leaving.healthy(3).await?;
        leaving.says(button, "").await?;
        leaving.run(clicks, json!(button)).await?;
        leaving
            .until("!location.search.includes('host=1') || sessionStorage.opened")
            .await?;
        let opened = leaving
            .execute("return sessionStorage.opened ?? null")
            .await?;
        ensure!(
            opened.is_null(),
            "{button} has opened {opened} in a new tab"
        );
        staying.healthy(3).await?;
        leaving.ready().await?;
        staying.close().await?;
    }
    Ok(())
}

pub async fn double_click_follows_a_link_once(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.press("clusters").await?;
    tab.until("the('first-election')").await?;
    let count = "harness.followed = 0;
        addEventListener('click', (event) => { harness.followed += !event.defaultPrevented; event.preventDefault() })";
    tab.execute(count).await?;
    tab.double_click("first-election").await?;
    ensure!(tab.query::<u64>("return harness.followed").await? == 1);
    Ok(())
}

/// The tour is the second lesson. After it, *Next* and *Continue* lead to the first one, which then doesn't lead to the tour again.
pub async fn course_returns_to_its_beginning(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&experiment=close-tab").await?;
    // The real steps open and close tabs, which has no bearing on what follows them.
    let shorten = "tabraftExperiments.add({ ...tabraftExperiments.of('close-tab'),
        title: 'Short tour', steps: [{ look: () => 'Seen.' }], outcome: () => [] })";
    tab.execute(shorten).await?;
    tab.says("guide", "Short tour").await?;
    tab.press("let-me").await?;
    done(&tab, 0).await?;
    tab.until("the('next-experiment')").await?;
    tab.press("experiments").await?;
    tab.until("the('learn-continue')?.closest('a').search === '?story=raft'")
        .await?;
    tab.press("learn-close").await?;
    tab.press("next-experiment").await?;
    tab.until("location.search.startsWith('?story=raft')")
        .await?;
    finish(&tab, "the story").await?;
    // The tour is done, so the button must not announce it.
    tab.says("story-next", "Continue").await?;
    tab.press("story-next").await?;
    tab.until("location.search.startsWith('?story=three-or-five')")
        .await
}

/// An experiment runs neither in the cluster of another one, nor in the stopped simulation that a script has left behind.
pub async fn lesson_inherits_no_state(case: &Case) -> Result<()> {
    for (query, first) in [
        (
            "?cluster=try-pre-vote-lesson&engine=sim&experiment=pre-vote",
            "pre-vote",
        ),
        ("?cluster=own&engine=sim&experiment=pre-vote", "pre-vote"),
        ("?cluster=try-a-write-lesson&experiment=a-write", "a-write"),
    ] {
        let tab = case.open_at(&case.server.page(query)).await?;
        tab.press("let-me").await?;
        tab.until(&format!("the('lesson').matches('[data-experiment={first}]:is([data-phase=Asks], [data-phase=Announces])')"))
            .await?;
        // The first experiment is still running.
        tab.press("experiment-full-disk").await?;
        tab.says_exactly("remove-obstacle", "Start").await?;
        tab.press("remove-obstacle").await?;
        tab.until("location.search.includes('cluster=try-full-disk-')")
            .await?;
        show(&tab, 0).await?;
        tab.close().await?;
    }
    Ok(())
}

/// *Start* lets time pass in a simulation that the visitor has stopped.
pub async fn lesson_starts_a_stopped_simulation(case: &Case) -> Result<()> {
    let tab = case
        .open_healthy(3, "&engine=sim&experiment=full-disk")
        .await?;
    tab.call("time", json!([{ "plays": false }])).await?;
    tab.press("let-me").await?;
    tab.until("(await tabraft.time()).plays").await?;
    show(&tab, 0).await
}
