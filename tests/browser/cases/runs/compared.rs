//! Changing an experiment in its card, and comparing its runs. `view-model` tests the changes and the figures themselves.

use tabraft_browser_tests::browser::Browser;
use tabraft_browser_tests::prelude::*;

use super::repeated::{RUN, begin, open_plan, run};
use crate::accessibility::axe::look;
use crate::views::timeline;

/// How many runs the browser keeps.
const KEPT: &str =
    "Object.keys(localStorage).filter((key) => key.startsWith('tabraft.run/')).length";

/// Lists the controls of the card that are covered, or that scrolling doesn't reach, and the texts that are cut off.
const CARD_PROBLEMS: &str = "
    const problems = document.documentElement.scrollWidth > innerWidth ? ['the page is too wide'] : [];
    const card = document.querySelector('.repeat');
    for (const control of card.querySelectorAll('button, input, select, summary')) {
        if (!control.checkVisibility({ visibilityProperty: true })) continue;
        control.scrollIntoView({ block: 'center' });
        const { x, y, width, height } = control.getBoundingClientRect();
        if (!control.contains(document.elementFromPoint(x + width / 2, y + height / 2))) problems.push(`${control.outerHTML} is covered`);
    }
    for (const part of [card, ...card.querySelectorAll('.plan, .run-list'), ...document.querySelectorAll('.timeline .room')]) {
        if (part.scrollWidth > part.clientWidth + 1) problems.push(`${part.className} is too wide`);
    }
    const heights = [];
    for (let frame = 0; frame < 8; frame++) heights.push(await new Promise(requestAnimationFrame) && document.documentElement.scrollHeight);
    if (new Set(heights).size > 1) problems.push(`the page's height changes: ${heights}`);
    return problems";

/// Waits until this many runs have ended, and their comparison is shown.
pub async fn shows_comparison(tab: &Tab, runs: usize) -> Result<()> {
    let timelines =
        "document.querySelectorAll('[data-testid=compared-timelines] [data-part=title]').length";
    let is_shown = format!("return {KEPT} === args && {timelines} === 2");
    eventually("the comparison", 2 * RUN, async || {
        ensure!(
            tab.eval::<bool>(&is_shown, json!(runs)).await?,
            "it isn't shown"
        );
        Ok(())
    })
    .await
}

/// The figures of the table's two lines, without their units.
async fn totals(tab: &Tab) -> Result<[Vec<f64>; 2]> {
    tab.query(
        "return [...document.querySelectorAll('.compared tbody tr')]
            .map((line) => [...line.querySelectorAll('td b')].map((figure) => parseFloat(figure.textContent.replace(/[≥,]/g, ''))))",
    )
    .await
}

/// Both timelines are shown. Without pre-vote, the follower has forced elections, and with it none.
async fn shows_outage_and_cure(tab: &Tab) -> Result<()> {
    shows_comparison(tab, 2).await?;
    tab.says_all(
        "compared-differences",
        &["A: without pre-vote", "B: with pre-vote"],
    )
    .await?;
    let [outage, cure] = totals(tab).await?;
    ensure!(
        outage[0] > 0.3 && outage[2] >= 1.0 && cure[2] == 0.0,
        "{outage:?} {cure:?}"
    );
    ensure!(
        [outage[6], cure[6]] == [0.0; 2],
        "writes were lost: {outage:?} {cure:?}"
    );
    tab.says("compared-notes", "too few runs").await.map(drop)
}

/// With the mouse alone: an outage becomes an experiment, and gets its cure beside it. The pair's link gives a new profile the same.
pub async fn an_outage_is_compared_with_its_cure(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    timeline::switch_pre_vote(&tab).await?;
    let follower = tab.healthy(3).await? % 3 + 1;
    timeline::choose_in_menu(&tab, follower, "flap").await?;
    tab.says("results", "forced 2 elections").await?;
    tab.press("results-share").await?;
    begin(&tab, "results-link-edit").await?;
    tab.says_all(
        "repeat-steps",
        &["without pre-vote", "Make the links of follower X flap"],
    )
    .await?;
    run(&tab, "Finished").await?;
    tab.press("step-start").await?;
    tab.press("plan-pre-vote").await?;
    tab.until("!location.hash.includes('pre_vote')").await?;
    begin(&tab, "repeat-run").await?;
    shows_outage_and_cure(&tab).await?;

    timeline::save(&tab, "timeline-svg").await?;
    let picture: String = tab.query("return harness.file.text()").await?;
    for words in ["What differs", "Follower X is node", "forced"] {
        ensure!(picture.contains(words), "the picture lacks {words:?}");
    }
    tab.press("results-share").await?;
    tab.until("[...document.querySelectorAll('.share > button')].every((it) => it.scrollWidth <= it.clientWidth)").await?;
    tab.press("results-link-pair").await?;
    tab.says("results-told", "#repeat=2/").await?;
    let link: String = tab
        .query("return document.querySelector('[data-testid=results-told] a').href")
        .await?;
    tab.close().await?;

    let folder = case.folder().join("other");
    std::fs::create_dir(&folder)?;
    let browser = Browser::start(case.kind(), &folder).await?;
    let other = Tab::open(&browser, &link).await?;
    other.says_exactly("repeat-run", "Run both").await?;
    begin(&other, "repeat-run").await?;
    shows_outage_and_cure(&other).await?;
    // The link finds its runs again.
    other.navigate(&case.server.blank()).await?;
    other.go_to(&link).await?;
    other.says_exactly("repeat-run", "Run both again").await?;
    browser.kill().await
}

/// Repeated runs get a verdict. A name stays text, and only a press deletes a run. The card and the comparison fit all screens.
pub async fn repeated_runs_get_a_verdict(case: &Case) -> Result<()> {
    let start = "nodes=3,succession=off,writes=20,seconds=3";
    let link = format!("?begin#repeat=2/{start}/1:stop:follower/versus/{start}/1:crash:leader&end");
    let tab = case.open_at(&case.server.page(&link)).await?;
    begin(&tab, "repeat-run").await?;
    shows_comparison(&tab, 2).await?;
    begin(&tab, "repeat-again").await?;
    // People look at another tab while they wait.
    let front = Tab::open_blank(&case.browser).await?;
    front.navigate(&case.server.blank()).await?;
    eventually("the runs of the hidden tab", 2 * RUN, async || {
        let kept: usize = front.query(&format!("return {KEPT}")).await?;
        ensure!(kept == 8, "{kept} are kept");
        Ok(())
    })
    .await?;
    front.close().await?;
    shows_comparison(&tab, 8).await?;
    // On a busy machine, a run may not count.
    let notes = tab.text("compared-notes").await?;
    let verdict = if notes.contains("too busy") {
        "too few runs"
    } else {
        "A had less downtime than B"
    };
    ensure!(notes.contains(verdict), "{notes}");

    let name = "<img src=x> & *so*";
    tab.press("run-more-B").await?;
    tab.set("run-rename-B", name).await?;
    tab.says_exactly("run-name-B", name).await?;
    tab.reload().await?;
    tab.says_exactly("run-name-B", name).await?;
    tab.until("the('compared-timelines').textContent.includes('<img src=x>') && !document.querySelector('img[src=x]')").await?;

    tab.bring_axe().await?;
    for opener in ["step-1", "run-more-A"] {
        tab.press(opener).await?;
    }
    look(&tab, "a comparison").await?;
    for (width, height, is_dark) in [(390, 664, false), (800, 580, true), (1366, 650, false)] {
        let screen = Screen::new(width, height, is_dark);
        tab.on_screen(screen).await?;
        eventually("the card to fit", SOON / 6, async || {
            let problems: Vec<String> = tab.query(CARD_PROBLEMS).await?;
            ensure!(problems.is_empty(), "at {screen}: {problems:?}");
            Ok(())
        })
        .await?;
    }

    for (answer, left) in [("keep-runs", 8), ("confirm-runs", 4)] {
        tab.press("run-delete-A").await?;
        tab.press(answer).await?;
        tab.until(&format!("!the('{answer}') && {KEPT} === {left}"))
            .await?;
    }
    Ok(())
}

/// The keyboard alone adds a step, changes it and runs it.
pub async fn the_keyboard_changes_an_experiment(case: &Case) -> Result<()> {
    let tab = open_plan(case, "nodes=3,writes=20,seconds=3/2:crash:leader").await?;
    tab.focus("step-add").await?;
    tab.press_key(Key::Enter).await?;
    tab.until_focused("step-2").await?;
    tab.says("step-2", "Restart leader L").await?;
    for _ in ["delete", "time"] {
        tab.press_key(Key::Tab).await?;
    }
    tab.until_focused("plan-time").await?;
    tab.type_keys("1").await?;
    tab.press_key(Key::Enter).await?;
    // The step has moved before the crash, and the focus with it.
    tab.until_focused("step-1").await?;
    tab.says("step-problem-1", "Leader L is already running")
        .await?;
    tab.focus("repeat-undo").await?;
    for _ in ["the time", "the step"] {
        tab.press_key(Key::Enter).await?;
    }
    tab.until_focused("repeat-run").await?;
    tab.until("location.hash.endsWith('seconds=3/2:crash:leader&end')")
        .await
}

/// No run begins while there is no space to keep it, and nothing is deleted to make some.
pub async fn runs_have_bounded_space(case: &Case) -> Result<()> {
    let tab = open_plan(case, "nodes=1,seconds=1").await?;
    tab.execute("localStorage.setItem('tabraft.run/1', 'A'.repeat(1_500_000))")
        .await?;
    tab.press("repeat-run").await?;
    tab.says("repeat-told", "The space for runs is used up")
        .await?;
    tab.until("localStorage.getItem('tabraft.run/1').length === 1_500_000")
        .await
}
