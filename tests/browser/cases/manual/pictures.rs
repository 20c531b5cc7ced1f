//! Makes the manual's pictures of the main page. Those of a feature are made beside its cases.

use crate::hosting::builds::serve_with_number;
use crate::windows::{counts_on, open_all};
use crate::{runs::compared, runs::repeated, views::timeline};
use base64::prelude::*;
use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;

/// Puts a number at each selector's first visible element, and returns the box around `args.crop` and these numbers.
const MARK: &str = "
    const box = (selector) => {
        const found = [...document.querySelectorAll(selector)].find((element) => element.checkVisibility());
        if (!found) throw new Error(`nothing shows ${selector}`);
        return found.getBoundingClientRect();
    };
    const boxes = args.marks.map((selector, index) => {
        const { left, top } = box(selector);
        const mark = document.body.appendChild(document.createElement('mark'));
        mark.textContent = index + 1;
        mark.style.cssText = `position: fixed; z-index: 99; left: ${Math.max(0, left - 8)}px; top: ${Math.max(0, top - 19)}px;
            width: 22px; border-radius: 50%; background: #c2188f; color: white; font: bold 15px/22px var(--sans); text-align: center`;
        return mark.getBoundingClientRect();
    }).concat(box(args.crop));
    const [x, y] = ['left', 'top'].map((side) => Math.min(...boxes.map((box) => box[side])));
    const [right, bottom] = ['right', 'bottom'].map((side) => Math.max(...boxes.map((box) => box[side])));
    await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(drawn))));
    return { x, y, width: right - x, height: bottom - y, scale: 1 }";

fn path(name: &str) -> std::path::PathBuf {
    workspace().join(format!("docs/pictures/{name}.png"))
}

async fn save_marked(tab: &Tab, name: &str, crop: &str, marks: &[&str]) -> Result<()> {
    let clip = tab
        .run(MARK, json!({ "crop": crop, "marks": marks }))
        .await?;
    let picture = tab
        .cdp("Page.captureScreenshot", json!({ "clip": clip }))
        .await?;
    let bytes = BASE64_STANDARD.decode(picture["data"].as_str().context("there is no picture")?)?;
    Ok(std::fs::write(path(name), bytes)?)
}

async fn write_three_keys(tab: &Tab) -> Result<()> {
    tab.on_screen(Screen::new(1280, 800, false)).await?;
    tab.healthy(3).await?;
    tab.call("transferLeader", json!([1])).await?;
    for (key, value) in [("x", "1"), ("y", "2"), ("z", "3")] {
        tab.put(key, value).await?;
    }
    for log in ["log-1", "log-2", "log-3"] {
        tab.says(log, "z = 3").await?;
    }
    tab.says("recent-keys", "z = 3").await.map(drop)
}

/// The numbers are those of the lists in docs/page.md. Each picture has its own tab: a second one would show the first one's marks.
pub async fn pictures_with_marks(case: &Case) -> Result<()> {
    let tab = case.open_at(&case.server.page("")).await?;
    write_three_keys(&tab).await?;
    save_marked(
        &tab,
        "page",
        "body",
        &[
            "[data-testid=clusters]",
            "[data-testid=badge]",
            "#bar-entries",
            "section.map",
            "[data-testid=guide]",
            "section.write",
            "section.logs",
            "section.time",
        ],
    )
    .await?;

    let tab = case.open("map", "").await?;
    write_three_keys(&tab).await?;
    tab.call("crash", json!([3])).await?;
    for (from, to) in [(2, 3), (3, 2)] {
        tab.call("link", json!([from, to, { "lossPct": 100 }]))
            .await?;
    }
    tab.until("document.querySelector('.link.cut') && the('card-start-3')")
        .await?;
    save_marked(
        &tab,
        "map",
        "section.map",
        &[
            ".map .node.leader",
            ".map .node.follower",
            "[data-testid=map-node-3]",
            "[data-testid=inside-1]",
            ".map .link.cut .mark",
            ".map .frame .tab",
            "[data-testid=client]",
        ],
    )
    .await?;

    let tab = case
        .open_healthy(3, "&check_quorum=off&catchup_entries=0")
        .await?;
    tab.on_screen(Screen::new(1280, 800, false)).await?;
    tab.call("transferLeader", json!([1])).await?;
    tab.put("x", "1").await?;
    tab.call("snapshot", json!([1])).await?;
    tab.put("y", "2").await?;
    tab.shows_agreement(3).await?;
    for id in [2, 3] {
        tab.call("crash", json!([id])).await?;
    }
    tab.execute("tabraft.put('z', '3').catch(() => {})").await?;
    tab.says("log-1", "z = 3").await?;
    save_marked(
        &tab,
        "logs",
        "section.logs",
        &[
            "[data-testid=log-1] .name",
            "[data-testid=logs-indices] span:last-of-type",
            ".log-entry.folded:not(.minor)",
            ".log-entry.committed:not(.kept, .minor, .folded)",
            ".log-entry.open",
            "[data-testid=show-diagram]",
            "[data-testid=details]",
        ],
    )
    .await?;

    let page = case.open("windows", "").await?;
    page.healthy(3).await?;
    let window = &open_all(case, &page, 3).await?[1];
    window.on_screen(Screen::new(480, 560, false)).await?;
    counts_on(window).await?;
    save_marked(
        window,
        "window",
        "body",
        &[
            ".own-role",
            ".own-data",
            ".own-log",
            ".own-buttons",
            ".outside-status",
            ".outside nav",
        ],
    )
    .await
}

/// The first write, and a failover.
pub async fn pictures_of_the_tour(case: &Case) -> Result<()> {
    let tab = case.open_at(&case.server.page("")).await?;
    tab.on_screen(Screen::new(1280, 800, false)).await?;
    let leader = tab.healthy(3).await?;
    tab.shows_agreement(3).await?;

    tab.press("put").await?;
    tab.shows_write().await?;
    tab.agreement(3).await?;
    for log in ["log-1", "log-2", "log-3"] {
        tab.claims(log, "commit=4").await?;
    }
    tab.until("document.body.innerText.includes('Replay it')")
        .await?;
    tab.screenshot(&path("tour")).await?;

    tab.open_messages().await?;
    tab.call("crash", json!([leader])).await?;
    let (next, _) = tab.leader_other_than(&[leader]).await?;
    tab.claims(&format!("log-{next}"), "commit=5").await?;
    tab.claims("diagram-list", "Leader term=3").await?;
    tab.screenshot(&path("failover")).await
}

/// A crash and a restart in the list, in the timeline, in the menu *Share* and in the card.
pub async fn pictures_of_an_experiment(case: &Case) -> Result<()> {
    let tab = case.open_at(&case.server.page("?succession=off")).await?;
    tab.on_screen(Screen::new(1280, 800, false)).await?;
    let leader = tab.healthy(3).await?;
    for button in ["show-timeline", "timeline-write"] {
        tab.press(button).await?;
    }
    for action in ["crash", "start"] {
        timeline::writes_go_on(&tab, 180).await?;
        timeline::choose_in_menu(&tab, leader, action).await?;
    }
    timeline::writes_go_on(&tab, 180).await?;
    save_marked(&tab, "downtime", ".lab > .timeline", &[]).await?;
    tab.press("timeline-mark-1").await?;
    save_marked(&tab, "list", ".guide", &[]).await?;
    tab.press("results-share").await?;
    save_marked(&tab, "share", ".share-menu", &[]).await?;
    repeated::begin(&tab, "results-link-edit").await?;
    tab.press("step-1").await?;
    tab.until("the('plan-kind')").await?;
    // The picture gets a margin.
    tab.execute("document.querySelector('.repeat').style = 'padding: 8px'")
        .await?;
    save_marked(&tab, "experiment", ".repeat", &[]).await
}

/// The picture that *Save picture* makes of the README's pair of runs, and the page that shows them.
pub async fn pictures_of_the_timeline(case: &Case) -> Result<()> {
    let readme = std::fs::read_to_string(path("timeline").with_file_name("../../README.md"))?;
    let link = readme
        .find("?begin#repeat=")
        .and_then(|at| readme[at..].split(')').next());
    // The saved picture names its build.
    serve_with_number(case);
    let tab = case
        .open_at(&case.server.page(link.context("the README has no link")?))
        .await?;
    tab.on_screen(Screen::new(1280, 800, false)).await?;
    repeated::begin(&tab, "repeat-run").await?;
    compared::shows_comparison(&tab, 2).await?;
    tab.screenshot(&path("compare")).await?;
    timeline::save(&tab, "timeline-svg").await?;
    let svg: String = tab.query("return harness.file.text()").await?;
    Ok(std::fs::write(path("timeline").with_extension("svg"), svg)?)
}
