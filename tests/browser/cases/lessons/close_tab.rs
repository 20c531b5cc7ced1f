//! The first experiment, as a new user takes it: each node gets a tab, and the leader's is closed.

use tabraft_browser_tests::prelude::*;

use super::guided::holds;
use crate::header::Header;
use view_model::summary::Absence;

/// The most controls and words on the first screen.
const FIRST_SCREEN_MAX: (usize, usize) = (37, 119);

/// Lists what people can press and read. Numbers and signs aren't words.
const FIRST_SCREEN: &str = "
    const isSeen = (it) => it.checkVisibility({ visibilityProperty: true }) && !it.closest('.unseen, .sampled, title');
    const controls = [...document.querySelectorAll('a, button, input, select, textarea, [role=slider]')].filter(isSeen);
    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const words = [];
    while (texts.nextNode()) {
        const { data, parentElement } = texts.currentNode;
        if (isSeen(parentElement)) words.push(...data.split(/\\s+/).filter((it) => /\\p{L}/u.test(it)));
    }
    return [controls.map((it) => it.dataset.testid), words]";

/// The node that this tab was opened for, and the one that would get the next tab with the status in `args`.
const OWN_AND_NEXT: &str = "
    const { closeTab } = await import(new URL('experiments/tabs.js', document.baseURI));
    const lab = {};
    closeTab.steps[1].seen(lab, { ...args, nodes: args.nodes.map((it) => ({ ...it, here: false })) });
    return [Number(new URLSearchParams(location.search).get('host')), lab.moving]";

/// After the next click, the guide's read takes 1.5 s, and frames are held back. `slowFrame()` waits 1.5 s, and releases them.
const SLOW_AFTER_CLICK: &str = "
    const [{ get }, request, held] = [tabraft, requestAnimationFrame, []];
    const delay = () => new Promise((over) => setTimeout(over, 1500));
    tabraft.get = async (...all) => {
        tabraft.get = get;
        await delay();
        return get(...all);
    };
    addEventListener('click', () => (window.requestAnimationFrame = (draw) => -held.push(draw)), { capture: true, once: true });
    window.slowFrame = async () => {
        await delay();
        window.requestAnimationFrame = request;
        await new Promise((drawn) => [...held, drawn].forEach((draw) => request(draw)));
    }";

pub async fn first_screen_is_quiet(case: &Case) -> Result<()> {
    // On a slow machine, a second node could time out while the others start. The page would then explain that contest.
    let tab = case.open("main", "&tick_ms=1000").await?;
    tab.shows_badge("healthy").await?;
    tab.claims("log-1", "commit=2").await?;
    tab.until("the('diagram')?.hidden").await?;
    let (controls, words): (Vec<String>, Vec<String>) = tab.query(FIRST_SCREEN).await?;
    println!(
        "  {}: {} controls, {} words",
        case.name,
        controls.len(),
        words.len()
    );
    ensure!(
        controls.len() <= FIRST_SCREEN_MAX.0 && words.len() <= FIRST_SCREEN_MAX.1,
        "{controls:?} {words:?}"
    );
    Ok(())
}

/// After six presses, each node has a tab, the leader's is really closed, and the page has shown who took over and that the
/// write is still there. The experiment goes on in each new tab.
pub async fn close_the_leaders_tab(case: &Case) -> Result<()> {
    let first = case.open("main", "").await?;
    first.shows_badge("healthy").await?;
    first.claims("log-1", "commit=2").await?;
    first.press("guide-me").await?;
    first.until(ASKS_FOR_PUT).await?;
    first.press("put").await?;
    first.until(EXPLAINS).await?;
    first.press("next-it").await?;
    let unmoved = first.call("status", json!([])).await?;
    let second = open_tab(case, &first).await?;
    // A quick user presses again before the new tab's node has arrived.
    let (own, next): (u64, u64) = second.eval(OWN_AND_NEXT, unmoved).await?;
    ensure!(own != next, "node {own} would get a second tab");
    let tab = open_tab(case, &second).await?;
    tab.until(ASKS_TO_CLOSE).await?;
    tab.shows("own-tab", "a hint", |it| !it.is_empty()).await?;
    let status = tab.status().await?;
    let old = status.leader;
    ensure!(!tab.hosts(old).await?, "the new tab has the leader");

    // The replay is also offered on a slow machine, and stays open.
    tab.execute(SLOW_AFTER_CLICK).await?;
    tab.press(&format!("close-tab-{old}")).await?;
    tab.until("the('step-2').matches('.done')").await?;
    tab.execute("await slowFrame()").await?;
    tab.press("step-replay").await?;
    crate::views::same_moment::replay_waits(&tab).await?;
    tab.claims(
        "replay",
        &format!("LeaderLost {{ node: {old}, how: Ended(TabClosed)"),
    )
    .await?;
    tab.claims("diagram-list", &format!("TabClosed node={old}"))
        .await?;
    tab.press("replay-skip").await?;
    // The second half of a double click may land on one of the experiment's buttons.
    tab.until("the('guide-seen')?.offsetHeight").await?;
    tab.execute("for (const id of ['next-it', 'stop-it']) document.querySelector(`[data-testid=${id}]`).dispatchEvent(new MouseEvent('click', { bubbles: true, detail: 2 }))").await?;
    let (new, _) = tab.leader_other_than(&[old]).await?;
    tab.says("guide-now", "“hello”").await?;
    tab.shows_numbers("guide-now", &[new]).await?;
    tab.until(&format!("the('frame-{old}')?.matches('.closed')"))
        .await?;
    tab.shows_absent(&[old], Absence::TabClosed).await?;

    let locks = "return (await navigator.locks.query()).held.map((it) => it.name).filter((it) => it.includes(':tab:')).length";
    ensure!(
        tab.query::<usize>(locks).await? == 2,
        "the tab hasn't ended"
    );

    // An underlined word opens its definition.
    tab.execute("document.querySelector('.why .defined').click()")
        .await?;
    tab.shows("lesson/definition", "a definition", |it| !it.is_empty())
        .await?;
    tab.press("next-it").await?;
    tab.until(ASKS_FOR_PUT).await?;
    let double_click = "let puts = 0;
        document.querySelector('[data-testid=put]').addEventListener('click', () => puts++);
        const button = document.querySelector('[data-puts]');
        for (const detail of [1, 2]) button.dispatchEvent(new MouseEvent('click', { bubbles: true, detail }));
        return puts";
    ensure!(
        tab.query::<u64>(double_click).await? == 1,
        "a double click must write once"
    );
    tab.until(EXPLAINS).await?;
    tab.press("next-it").await?;
    let rows = holds(&tab).await?;
    ensure!(rows.len() == 3, "{rows:?}");
    tab.agreement(3).await?;
    ensure!(
        tab.settings().await?["revive"] == "auto",
        "the settings weren't restored"
    );

    // A tab that the page has opened disappears.
    let status = tab.status().await?;
    let other = status
        .nodes
        .iter()
        .find(|it| !it.here)
        .context("all nodes are here")?;
    let before = case.browser.windows().await?.len();
    tab.call("closeTab", json!([other.id])).await?;
    eventually("the tab to disappear", SOON, async || {
        ensure!(
            case.browser.windows().await?.len() < before,
            "it is still open"
        );
        Ok(())
    })
    .await
}

/// No replay opens by itself, the tour has as many steps as it promises, and it keeps the visitor's own value. Its last button
/// names the next lesson.
pub async fn tour_takes_at_most_ten_presses(case: &Case) -> Result<()> {
    let mut tab = case.open("main", "").await?;
    tab.healthy(3).await?;
    tab.put("greeting", "mine").await?;
    let mut presses = 0;
    let mut press = async |tab: &Tab, button: &str| {
        presses += 1;
        tab.press(button).await
    };
    press(&tab, "guide-me").await?;
    tab.until(&format!(
        "{ASKS_FOR_PUT} && the('key').value === 'greeting2'"
    ))
    .await?;
    tab.says("guide", "Step 1 of 4").await?;
    press(&tab, "next-it").await?;
    tab.until(&format!("{EXPLAINS} && the('step-replay')"))
        .await?;
    press(&tab, "next-it").await?;
    for _ in 0..2 {
        tab.until(OFFERS_TAB).await?;
        let before = case.browser.windows().await?;
        press(&tab, "next-it").await?;
        tab = case.opened_tab(&before).await?;
    }
    tab.until(ASKS_TO_CLOSE).await?;
    let leader = tab.status().await?.leader;
    press(&tab, &format!("close-tab-{leader}")).await?;
    tab.until(&format!("{EXPLAINS} && the('step-replay')"))
        .await?;
    press(&tab, "next-it").await?;
    tab.until(&format!(
        "{ASKS_FOR_PUT} && the('key').value === 'greeting3'"
    ))
    .await?;
    tab.says("guide", "Step 4 of 4").await?;
    press(&tab, "next-it").await?;
    tab.until(EXPLAINS).await?;
    press(&tab, "next-it").await?;
    holds(&tab).await?;
    ensure!(presses <= 10, "{presses} presses");
    tab.ensure_value("greeting", "mine").await?;
    // This visitor hasn't read the story, with which the course begins.
    tab.says("next-experiment", "Raft from zero").await?;
    tab.says("next-effect", "replaces").await?;
    tab.press("next-experiment").await?;
    tab.until("location.search.includes('story=raft')").await
}

/// Lets the page take each step of the tour, and leaves the tour in the last tab that it has opened. Returns that tab.
pub async fn take_tour(case: &Case, first: &Tab) -> Result<Tab> {
    let help_to_write = async |tab: &Tab| {
        tab.until(ASKS_FOR_PUT).await?;
        tab.press("help-it").await?;
        tab.until(EXPLAINS).await?;
        tab.press("next-it").await
    };
    first.press("guide-me").await?;
    help_to_write(first).await?;
    let tab = open_tab(case, &open_tab(case, first).await?).await?;
    tab.until(ASKS_TO_CLOSE).await?;
    let leader = tab.status().await?.leader;
    tab.press(&format!("close-tab-{leader}")).await?;
    tab.until(EXPLAINS).await?;
    tab.press("next-it").await?;
    help_to_write(&tab).await?;
    holds(&tab).await?;
    tab.press("guide-back").await?;
    Ok(tab)
}

/// After the tour, its tabs are ordinary ones. Each can run the whole cluster when it is the only one left.
pub async fn tour_leaves_a_healthy_cluster(case: &Case) -> Result<()> {
    let first = case.open("main", "").await?;
    first.healthy(3).await?;
    first.press("keep-writing").await?;
    first.claims("counter", "on=true").await?;
    let tab = take_tour(case, &first).await?;
    tab.until("!location.search.includes('host=')").await?;
    tab.healthy(3).await?;
    tab.claims("counter", "on=true").await?;
    let left = tab.call("scan", json!(["experiment/"])).await?;
    ensure!(left == json!([]), "the tour has left {left}");
    tab.reload().await?;
    tab.healthy(3).await?;
    let status = tab.status().await?;
    let other = status.nodes.iter().find(|node| !node.here);
    tab.call("closeTab", json!([other.context("no other tab")?.id]))
        .await?;
    tab.reload().await?;
    tab.healthy(3).await.map(drop)
}

/// On a phone, another experiment takes the place of the tour.
pub async fn tour_on_a_phone_earns_its_tick(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.on_screen(Screen::new(390, 664, false)).await?;
    tab.with_fingers().await?;
    tab.press("guide-me").await?;
    tab.until("the('lesson')?.dataset.experiment === 'leader-crash'")
        .await?;
    super::course::finish(&tab, "the tour").await?;
    tab.press("experiments").await?;
    tab.until("the('experiment-close-tab')?.closest('.done')")
        .await
}

/// The × of a crashed node's tab also works in a tab that was opened after the crash.
pub async fn close_the_tab_of_a_crashed_node(case: &Case) -> Result<()> {
    let first = case.open("main", "&host=1&revive=manual").await?;
    let second = case.open("main", "&host=2,3&revive=manual").await?;
    second.healthy(3).await?;
    first.call("crash", json!([1])).await?;
    let tab = case.open("main", "&host=none&revive=manual").await?;
    tab.until("the('frame-1')?.matches(':not(.closed)')")
        .await?;
    tab.press("close-tab-1").await?;
    tab.until("the('frame-1')?.matches('.closed')").await?;
    Ok(())
}

/// Otherwise, the past would have a moment at which that tab is both open and closed.
pub async fn nodes_end_together_with_their_tab(case: &Case) -> Result<()> {
    const ENDS: &str = "[...the('diagram').querySelectorAll('path.end')]";
    let tab = case.open("main", "&host=none&revive=manual").await?;
    let host = case.open("main", "&host=1,2,3&revive=manual").await?;
    tab.healthy(3).await?;
    // Nothing else may happen while the tab ends. Even a paused node would notice its leader's end.
    tab.call(
        "configure",
        json!([{ "succession": false, "salvage": false }]),
    )
    .await?;
    for id in 1..=3 {
        tab.call("pause", json!([id])).await?;
    }
    // The tab's last message may be lost.
    host.execute("BroadcastChannel.prototype.postMessage = () => {}")
        .await?;
    host.execute(
        "history.replaceState(null, '', location.href.replace(/host=[^&]*/, 'host=none'))",
    )
    .await?;
    host.reload().await?;
    tab.open_messages().await?;
    tab.until(&format!(
        "{ENDS}.length === 3 && new Set({ENDS}.map((it) => it.getBBox().x)).size === 1"
    ))
    .await
}

const ASKS_FOR_PUT: &str =
    "the('put').closest('[data-pointed]') && the('help-it')?.ariaDisabled === null";
const ASKS_TO_CLOSE: &str = "document.querySelector('[data-testid^=close-tab-][data-pointed]')";
const EXPLAINS: &str = "the('guide-now')?.querySelector('.why').checkVisibility()";
/// Only a step with a button of its own enables both.
const OFFERS_TAB: &str =
    "[the('next-it'), the('help-it')].every((it) => it && it.ariaDisabled !== 'true')";

pub async fn open_tab(case: &Case, tab: &Tab) -> Result<Tab> {
    tab.until(OFFERS_TAB).await?;
    let before = case.browser.windows().await?;
    tab.press("next-it").await?;
    case.opened_tab(&before).await
}
