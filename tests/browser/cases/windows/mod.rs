//! A window for each node. WebDriver switches the pop-up blocker off, and doesn't show what covers what.

mod moves;
mod outage;
mod screens;
mod suggestions;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::prelude::*;

use crate::views::results::has_row;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM of BOTH, self::side_by_side).quick(),
    entry!(CHROMIUM, suggestions::four_presses_show_a_failover),
    entry!(CHROMIUM, suggestions::three_presses_give_two_leaders),
    entry!(
        CHROMIUM,
        suggestions::closed_windows_leave_no_setting_behind
    ),
    entry!(CHROMIUM of ALL, self::view_of_a_node),
    entry!(CHROMIUM, self::windows_fail_at_random),
    entry!(CHROMIUM, self::windows_of_a_pair),
    entry!(CHROMIUM of BOTH, self::nodes_return_to_the_first_page),
    entry!(CHROMIUM, self::a_loading_window_is_closed_too),
    entry!(CHROMIUM, moves::nodes_return_to_the_page_they_left),
    entry!(CHROMIUM of BOTH, moves::hung_disk_keeps_only_its_node_in_a_window),
    entry!(BOTH, moves::transactions_survive_the_opening_of_a_window),
    entry!(CHROMIUM of ALL, moves::names_of_closed_tabs_are_not_reused),
    entry!(CHROMIUM, moves::hung_disk_keeps_a_node_in_its_page),
    entry!(CHROMIUM, moves::hung_disk_does_not_hold_up_a_lesson),
    entry!(CHROMIUM, moves::frozen_tab_keeps_only_its_node),
    entry!(ALL, outage::windows_agree_on_an_outage).waiting(),
    entry!(ALL, outage::tabs_agree_although_the_writing_one_stalls).waiting(),
    entry!(CHROMIUM, outage::writes_reach_every_timeline).quick(),
    entry!(CHROMIUM, screens::windows_on_hidden_screens),
    entry!(CHROMIUM, screens::small_windows_keep_their_controls),
];

async fn open_window(case: &Case, from: &Tab, button: &str) -> Result<Tab> {
    let window = from.press_for_window(button).await?;
    case.keep(&window);
    Ok(window)
}

/// After an election or a hand-over, the button is on the map.
async fn open_first(case: &Case, page: &Tab) -> Result<Tab> {
    let shown = "[...document.querySelectorAll('.side-by-side')].find((it) => it.offsetWidth)?.dataset.testid";
    // A node that is still drawn as down would get the first window.
    page.shows_badge("healthy").await?;
    page.until(shown).await?;
    let button: String = page.query(&format!("return {shown}")).await?;
    open_window(case, page, &button).await
}

/// One press for each node.
pub async fn open_all(case: &Case, page: &Tab, nodes: usize) -> Result<Vec<Tab>> {
    let mut windows = vec![open_first(case, page).await?];
    for id in 2..=nodes {
        let last = &windows[id - 2];
        last.claims("help", &format!("OpenWindow({id})")).await?;
        windows.push(open_window(case, last, "help").await?);
    }
    Ok(windows)
}

pub async fn counts_on(window: &Tab) -> Result<()> {
    let before = window.says("own-data", "count").await?;
    window
        .shows("own-data", "the next number", |text| text != before)
        .await?;
    window.claims("counter", "NoneLost").await.map(drop)
}

async fn are_closed(case: &Case, tabs: &[Tab]) -> Result<()> {
    eventually("the tabs to close", SOON, async || {
        let open = case.browser.windows().await?;
        ensure!(!tabs.iter().any(|tab| open.contains(&tab.window)));
        Ok(())
    })
    .await
}

/// The windows work without the first page, the leader's comes back with one press, and one of them takes the nodes back.
/// A node that was crashed stays down.
pub async fn side_by_side(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=200").await?;
    let mut windows = open_all(case, &page, 3).await?;
    page.close().await?;
    let leader = windows[0].healthy(3).await?;
    windows.remove(leader as usize - 1).close().await?;
    let last = windows.remove(0);
    last.leader_other_than(&[leader]).await?;
    counts_on(&last).await?;
    last.claims("help", &format!("OpenWindow({leader})"))
        .await?;
    windows.push(open_window(case, &last, "help").await?);
    counts_on(&windows[1]).await?;

    last.call("crash", json!([leader])).await?;
    last.shows_badge("degraded").await?;
    last.press("outside-bring-back").await?;
    are_closed(case, &windows).await?;
    last.sees("only the crashed node to be missing", |status| {
        Ok((status.nodes.iter()).all(|node| node.here == (node.id != leader)))
    })
    .await?;
    last.says(&format!("map-role-{leader}"), "crashed").await?;
    last.until(&format!("the('card-reopen-{leader}')")).await?;
    last.picture("back-with-a-crashed-node").await?;
    last.press(&format!("card-start-{leader}")).await?;
    last.healthy(3).await?;
    last.claims("counter", "on=false").await?;
    has_row(&last, "CounterStopped").await?;
    last.until("!/host=|view=/.test(location.search) && !window.name && !the('bring-back')")
        .await
}

/// Otherwise two whole pages would remain, and closing the wrong one would crash all nodes.
pub async fn nodes_return_to_the_first_page(case: &Case) -> Result<()> {
    for (name, reloads) in [("main", false), ("reloaded", true)] {
        let page = case.open(name, "&tick_ms=200").await?;
        page.healthy(3).await?;
        let windows = open_all(case, &page, 3).await?;
        if reloads {
            page.reload().await?;
            page.until("the('bring-back')").await?;
        }
        windows[1].press("outside-bring-back").await?;
        are_closed(case, &windows).await?;
        page.sees("all nodes to run here", |status| {
            Ok(status.nodes.iter().all(|node| node.here))
        })
        .await?;
        page.claims("counter", "on=false").await?;
        page.healthy(3).await?;
    }
    Ok(())
}

/// An empty window stands in for one that hasn't loaded yet.
pub async fn a_loading_window_is_closed_too(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=200").await?;
    let first = open_first(case, &page).await?;
    first.claims("help", "OpenWindow(2)").await?;
    first
        .execute("const { open } = window; window.open = (_, ...rest) => (window.loading = open('', ...rest))")
        .await?;
    let before = case.browser.windows().await?;
    first.press("help").await?;
    first.until("window.loading").await?;
    page.press("bring-back").await?;
    eventually("both windows to close", SOON, async || {
        ensure!(case.browser.windows().await?.len() == before.len() - 1);
        Ok(())
    })
    .await?;
    page.healthy(3).await.map(drop)
}

/// The view and the icon show what the node believes. Switching views doesn't reload, and a blocked window moves no node.
pub async fn view_of_a_node(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=200").await?;
    page.execute("window.open = () => null").await?;
    page.press("side-by-side").await?;
    page.fails("welcome-told", "POPUP_BLOCKED").await?;
    ensure!(page.hosts(1).await?, "node 1 has left");
    // The error outlasts a change of the cluster.
    for (call, badge) in [("pause", "degraded"), ("resume", "healthy")] {
        page.call(call, json!([2])).await?;
        page.shows_badge(badge).await?;
    }
    page.fails("welcome-told", "POPUP_BLOCKED").await?;

    let view = case.open("main", "&tick_ms=200&host=3&view=node").await?;
    let shows = async |word: &str, class: &str| {
        view.says_exactly("own-role", word).await?;
        view.until(&format!(
            "document.querySelector('[rel=icon]').href.includes('{class}')"
        ))
        .await?;
        if case.kind() == Kind::Chromium {
            view.bring_axe().await?;
            for screen in [Screen::new(450, 290, true), Screen::new(640, 520, false)] {
                view.on_screen(screen).await?;
                let violations = view.violations().await?;
                ensure!(violations.is_empty(), "{word}: {violations:#?}");
            }
            view.on_own_screen().await?;
        }
        anyhow::Ok(())
    };
    shows("follower", "follower").await?;
    ensure!(!view.has("guide").await?, "it has built the whole page");
    view.press_put().await?;
    view.until("the('own-data').textContent.includes('ahoj')")
        .await?;
    view.press("card-cut-off-3").await?;
    page.put("greeting", "later").await?;
    shows("pre-vote", "precandidate").await?;
    view.until("the('own-data').textContent.includes('ahoj')")
        .await?;
    view.press("card-crash-3").await?;
    shows("crashed", "stopped").await?;
    view.until("the('own-log').textContent.includes('ahoj')")
        .await?;
    view.press("card-start-3").await?;
    view.press("card-reconnect-3").await?;
    view.until("the('own-data').textContent.includes('later')")
        .await?;

    view.execute("window.isSamePage = true").await?;
    view.press("show-cluster").await?;
    view.until("the('guide') && !location.search.includes('view=')")
        .await?;
    view.press("show-node").await?;
    view.until("window.isSamePage && the('own-role') && !the('guide').offsetWidth && location.search.includes('view=node')").await
}

/// Windows are closed, reopened, paused and cut off at random, and no acknowledged write is lost.
pub async fn windows_fail_at_random(case: &Case) -> Result<()> {
    let seed = fastrand::u64(..1_000_000);
    println!("  {}: seed {seed}", case.name);
    let mut random = fastrand::Rng::with_seed(seed);
    let page = case.open_healthy(3, "&tick_ms=100").await?;
    let mut windows = open_all(case, &page, 3).await?;
    let load = Load::start(
        &page,
        "load",
        Shape {
            in_flight: 2,
            pause_ms: 100,
            ..Shape::default()
        },
    )
    .await?;
    let mut faults = [
        None,
        Some(("pause", "resume")),
        Some(("cut-off", "reconnect")),
    ]
    .repeat(3);
    random.shuffle(&mut faults);
    for fault in faults {
        let position = random.usize(..3);
        let (id, window) = (position + 1, &windows[position]);
        match fault {
            Some((cause, _)) => window.force_click(&format!("card-{cause}-{id}")).await?,
            None => window.close().await?,
        }
        load.goes_on(&case.server, 10).await?;
        match fault {
            Some((_, repair)) => window.force_click(&format!("card-{repair}-{id}")).await?,
            None => windows[position] = open_window(case, &windows[id % 3], "help").await?,
        }
        windows[position].shows_badge("healthy").await?;
    }
    load.stop().await?;
    load::verify(&case.server, &page, "load").await?;
    counts_on(&windows[0]).await
}

/// A tab that was opened for a node gives it up and closes. A closed window's node restarts in the other one, and windows outlast *Empty this cluster*.
pub async fn windows_of_a_pair(case: &Case) -> Result<()> {
    let page = case.open_healthy(2, "&tick_ms=200").await?;
    let before = case.browser.windows().await?;
    let leader = page.healthy(2).await?;
    page.call("openTab", json!([2])).await?;
    let tab = case.opened_tab(&before).await?;
    if leader == 2 {
        // The result of the hand-over takes the place of the welcome's button.
        page.until("the('failover')").await?;
    }
    let windows = open_all(case, &page, 2).await?;
    are_closed(case, &[tab]).await?;
    // Until the first page knows that node 2 runs again, it would restart node 1 itself.
    page.healthy(2).await?;
    counts_on(&windows[1]).await?;
    windows[0].close().await?;
    windows[1].says("outside", "restarted here").await?;
    let reopened = open_window(case, &windows[1], "help").await?;
    counts_on(&reopened).await?;

    page.press("restart-cluster").await?;
    page.press("confirm-cluster").await?;
    for window in [&reopened, &windows[1]] {
        window.until("the('own-other-data')?.textContent === 'no keys' && /leader|follower/.test(the('own-role').textContent)").await?;
    }
    page.press("bring-back").await?;
    are_closed(case, &[reopened, windows[1].clone()]).await?;
    page.healthy(2).await.map(drop)
}
