//! The timeline, with the outage that a flapping follower causes without pre-vote.

use crate::accessibility::axe::look;
use tabraft_browser_tests::prelude::*;

/// The labels of the downtimes, in seconds.
const DOWNTIMES: &str = "[...document.querySelectorAll('[data-part=downtimes] text')].map((label) => parseFloat(label.textContent))";

/// Lists the parts of the timeline that are cut off or covered, and the texts of its drawing that overlap.
const PROBLEMS: &str = "
    const problems = [];
    const timeline = document.querySelector('.timeline:not([hidden])');
    const room = timeline.querySelector('.room');
    if (room.scrollHeight > room.clientHeight + 1) problems.push('the drawing scrolls');
    if (document.documentElement.scrollWidth > innerWidth) problems.push('the page is too wide');
    for (const button of timeline.querySelectorAll('button')) {
        if (!button.checkVisibility()) continue;
        const { x, y, width, height } = button.getBoundingClientRect();
        if (document.elementFromPoint(x + width / 2, y + height / 2) !== button) problems.push(`${button.outerHTML} is covered`);
    }
    const frame = room.getBoundingClientRect();
    const texts = [...room.querySelectorAll('text')].map((text) => [text.textContent, text.getBoundingClientRect()]);
    for (const [index, [words, box]] of texts.entries()) {
        if (box.left < frame.left - 1 || box.right > frame.right + 1 || box.top < frame.top - 1) problems.push(`${words} is cut off`);
        for (const [other, beside] of texts.slice(0, index)) {
            const overlap = (from, to) => Math.min(box[to], beside[to]) - Math.max(box[from], beside[from]);
            if (overlap('left', 'right') > 1 && overlap('top', 'bottom') > 4) problems.push(`${words} covers ${other}`);
        }
    }
    return problems";

pub async fn switch_pre_vote(tab: &Tab) -> Result<()> {
    for button in ["open-settings", "settings-pre-vote", "close-settings"] {
        tab.press(button).await?;
    }
    Ok(())
}

pub async fn choose_in_menu(tab: &Tab, node: u64, item: &str) -> Result<()> {
    tab.press(&format!("map-open-{node}")).await?;
    tab.press(&format!("map-menu/{item}-{node}")).await
}

/// Waits until the timeline shows this many more writes, at 20 per second.
pub async fn writes_go_on(tab: &Tab, more: u64) -> Result<()> {
    let count =
        "parseInt(document.querySelector('.timeline .plot > svg')?.ariaLabel.replace(',', ''))";
    tab.until(count).await?;
    let before: u64 = tab.query(&format!("return {count}")).await?;
    tab.until(&format!("{count} >= {}", before + more)).await
}

/// Lets a follower's network flap without pre-vote until it has forced some elections. Then switches pre-vote on, heals the
/// network, and crashes and restarts the leader. Uses only the mouse. Returns that follower, and the leader that has crashed.
async fn flapping_follower(tab: &Tab) -> Result<(u64, u64)> {
    for button in ["open-settings", "behave-servers", "close-settings"] {
        tab.press(button).await?;
    }
    // The preset stays, and its row goes.
    tab.reload().await?;
    let follower = tab.healthy(3).await? % 3 + 1;
    for button in ["show-timeline", "timeline-write"] {
        tab.press(button).await?;
    }
    writes_go_on(tab, 40).await?;
    switch_pre_vote(tab).await?;
    writes_go_on(tab, 40).await?;
    choose_in_menu(tab, follower, "flap").await?;
    // A busy machine has downtimes without elections, too.
    let forced = r"the('results').textContent.match(/forced (\d+) election/)?.[1]";
    tab.until(&format!("{forced} >= 2")).await?;
    tab.until(&format!("{DOWNTIMES}.some((seconds) => seconds > 0.3)"))
        .await?;
    switch_pre_vote(tab).await?;
    // The follower may still have raised its term before the change. After that, its network goes down twice more.
    writes_go_on(tab, 60).await?;
    let term = tab.status().await?.term;
    writes_go_on(tab, 160).await?;
    ensure!(
        tab.status().await?.term == term,
        "there was an election despite pre-vote"
    );
    choose_in_menu(tab, follower, "stop-flapping").await?;
    writes_go_on(tab, 60).await?;
    let leader = tab.healthy(3).await?;
    choose_in_menu(tab, leader, "crash").await?;
    writes_go_on(tab, 60).await?;
    choose_in_menu(tab, leader, "start").await?;
    writes_go_on(tab, 40).await?;
    Ok((follower, leader))
}

/// Presses a button that saves a file, and keeps that file in `harness.file`.
pub async fn save(tab: &Tab, button: &str) -> Result<()> {
    let keep = "harness.file = null;
        const create = URL.createObjectURL;
        URL.createObjectURL = (file) => create(harness.file = file)";
    tab.execute(keep).await?;
    tab.press(button).await?;
    tab.until("harness.file").await
}

/// The timeline shows the outages and the crash, and one row names the node that has forced the elections. A mark and its row
/// choose each other. The picture can be saved, and it fits all screens.
pub async fn timeline_shows_a_flapping_follower(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.on_screen(Screen::new(1366, 650, false)).await?;
    let (follower, leader) = flapping_follower(&tab).await?;
    let lane = |id| format!("document.querySelector('[data-lane=\"{id}\"]').textContent");
    tab.until(&format!("{}.includes('flapping network')", lane(follower)))
        .await?;
    tab.press("zoom-30s").await?;
    tab.until(&format!("/crashed/.test({})", lane(leader)))
        .await?;
    // The oldest row is more than 30 seconds ago. Choosing it moves the span, and leaves out the crash.
    let choose_oldest = "document.querySelector('.result-list li:last-child .line').click()";
    tab.until("!the('timeline-mark-1')").await?;
    tab.execute(choose_oldest).await?;
    tab.until(&format!(
        "the('timeline-mark-1') && !/crashed/.test({})",
        lane(leader)
    ))
    .await?;
    tab.execute(choose_oldest).await?;
    tab.until("the('zoom-30s').ariaPressed === 'true'").await?;
    tab.press("zoom-all").await?;

    tab.press("timeline-mark-2").await?;
    let open_row = "document.querySelector('.result-list li.open')";
    tab.until(&format!(
        "/Node {follower} forced \\d+ elections/.test({open_row}.textContent)"
    ))
    .await?;
    tab.press("results-row").await?;
    tab.until("the('timeline-mark-2').ariaPressed === 'false'")
        .await?;

    tab.press_at("timeline-area", 0.5).await?;
    tab.shows_past(true).await?;
    tab.press("live").await?;

    save(&tab, "timeline-svg").await?;
    let read =
        "const svg = new DOMParser().parseFromString(await harness.file.text(), 'image/svg+xml');
        if (svg.querySelector('parsererror')) throw new Error('the file is not XML');
        return svg.documentElement.textContent";
    let text: String = tab.query(read).await?;
    for words in [
        "Ordinary servers",
        "UTC",
        "no write was acknowledged",
        &format!("Node {follower} forced"),
    ] {
        ensure!(text.contains(words), "the picture lacks {words:?}: {text}");
    }
    save(&tab, "timeline-png").await?;
    tab.until("(await createImageBitmap(harness.file)).width > 2000")
        .await?;

    tab.press("keep-writing").await?;
    for (width, height) in [(1366, 650), (800, 580), (390, 664)] {
        for is_dark in [false, true] {
            tab.on_screen(Screen::new(width, height, is_dark)).await?;
            let fits = eventually("the timeline to fit", SOON / 6, async || {
                let problems: Vec<String> = tab.query(PROBLEMS).await?;
                ensure!(problems.is_empty(), "at {width} × {height}: {problems:?}");
                Ok(())
            });
            let fits = fits.await;
            tab.picture(&format!("timeline-{width}-{is_dark}")).await?;
            fits?;
        }
    }
    tab.bring_axe().await?;
    look(&tab, "timeline").await?;
    tab.press("results-clear").await?;
    tab.until(&format!("{DOWNTIMES}.length === 0")).await
}

/// A simulated write takes simulated time. A recording has the same timeline, and its picture can be saved.
pub async fn timeline_of_a_simulation_and_its_recording(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&seed=3").await?;
    let leader = tab.healthy(3).await?;
    tab.call("crash", json!([leader])).await?;
    tab.execute("for (let n = 0; n < 30; n++) await tabraft.put('k', `${n}`)")
        .await?;
    tab.press("show-timeline").await?;
    let has_writes = "the('timeline').firstElementChild.ariaLabel.startsWith('30 writes')";
    tab.until(has_writes).await?;
    let above_floor = "const box = (it) => it.getBoundingClientRect();
        const plot = document.querySelector('.timeline .plot');
        const floor = box([...plot.querySelectorAll('text')].find((it) => it.textContent.startsWith('≤')));
        return floor.top + floor.height / 2 - box(plot.querySelector('[data-part=writes] > path')).bottom";
    let pixels: f64 = tab.query(above_floor).await?;
    ensure!(pixels > 3.0, "the fastest write is {pixels} px above 1 ms");

    let viewer = case.open_healthy(3, "").await?;
    viewer
        .execute("for (let n = 0; n < 30; n++) await tabraft.put('k', `${n}`)")
        .await?;
    viewer
        .call("crash", json!([viewer.healthy(3).await?]))
        .await?;
    viewer.claims("failover", "Crashed").await?;
    viewer.execute("const saved = await tabraft.exportRun(); await tabraft.put('k', 'later'); await tabraft.openRun(saved)").await?;
    viewer.until(has_writes).await?;
    viewer.press("timeline-mark-1").await?;
    save(&viewer, "timeline-svg").await?;
    let text: String = viewer.query("return harness.file.text()").await?;
    ensure!(
        text.contains("A recording of") && text.contains("the leader, crashed"),
        "{text}"
    );
    Ok(())
}
