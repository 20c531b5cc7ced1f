//! Solving puzzles on the page.

use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;

/// A win is remembered, is verified from its link, and doesn't happen with the rule.
pub async fn puzzle_by_keyboard(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&puzzle=stored-vote&solution=T1X12R")
        .await?;
    tab.shows_numbers("puzzle-error", &[3]).await?;
    tab.refuses("crash", json!([1]), "UNSUPPORTED").await?;
    for (button, count) in [
        ("move-T1", 1),
        ("move-X12", 2),
        ("move-T2", 3),
        ("puzzle-undo", 2),
        ("move-R2", 3),
        ("move-T3", 4),
        ("move-X32", 5),
    ] {
        tab.focus(button).await?;
        tab.press_key(Key::Enter).await?;
        tab.claims("puzzle", &format!("moves={count}")).await?;
    }
    tab.claims("puzzle", "won=true").await?;
    tab.shows_numbers("puzzle-goal", &[1, 3, 2]).await?;
    tab.says("map-role-3", "leader").await?;
    for leader in ["puzzle-mark-1", "puzzle-mark-3"] {
        tab.claims(leader, "harm=true").await?;
    }
    tab.until_focused("puzzle-replay").await?;
    tab.press_key(Key::Enter).await?;
    // The replay waits before the move that goes differently.
    tab.claims("puzzle", "moves=4 won=false over=false").await?;
    tab.until_focused("puzzle-step").await?;
    tab.press_key(Key::Enter).await?;
    tab.claims("puzzle", "moves=5 won=false over=true").await?;
    tab.claims("puzzle-mark-2", "harm=false").await?;
    // Node 2 refuses, because of its vote for node 1.
    tab.shows_numbers("puzzle-last", &[2, 1]).await?;
    tab.says("map-role-3", "candidate").await?;
    tab.press("puzzle-share").await?;
    tab.says(
        "puzzle-told",
        "puzzle=stored-vote&solution=T1X12R2T3X32&end",
    )
    .await?;

    for leave in ["puzzle-next", "puzzle-reset"] {
        tab.press(leave).await?;
        tab.claims("puzzle", "moves=0").await?;
        tab.press("puzzle-undo").await?;
        tab.claims("puzzle", "moves=5 won=true").await?;
    }

    let other = case
        .open("main", "&puzzle=one-vote&solution=T1X12T3X32")
        .await?;
    other.claims("puzzle", "won=true").await?;
    for (button, claim) in [("puzzle-reset", "won=false"), ("puzzle-undo", "won=true")] {
        other.press(button).await?;
        other.claims("puzzle", claim).await?;
    }
    other
        .until("the('puzzle-choice').querySelector('[value=stored-vote]').text.includes('✓')")
        .await?;
    let list = other.text("puzzle-choice").await?;
    ensure!(
        list.matches('✓').count() == 1,
        "a link counts as solved: {list}"
    );
    other.choose("puzzle-choice", "stored-vote").await?;
    other.press("puzzle-own").await?;
    other.says("puzzle-told", "solution=T1X12R2T3X32").await?;
    Ok(())
}

/// The longest puzzle fits a phone.
pub async fn puzzle_by_finger(case: &Case) -> Result<()> {
    let tab = case.open("main", "&puzzle=figure-8").await?;
    tab.with_fingers().await?;
    tab.on_screen(Screen::new(390, 664, false)).await?;
    tab.until("document.querySelector('.ring svg')?.viewBox.baseVal.width === document.querySelector('.stage').clientWidth").await?;
    let place: f64 = tab
        .query("return document.querySelector('.go-on').getBoundingClientRect().top")
        .await?;
    for (count, next) in (1..).zip("P1 T3 X32 X12 T1 X12 X12 X12 X32 T3 X32 X32 X32".split(' ')) {
        tab.until(&format!("the('move-{next}')?.offsetHeight >= 44"))
            .await?;
        tab.touch(&[(&format!("move-{next}"), 0.5)]).await?;
        tab.claims("puzzle", &format!("moves={count}")).await?;
    }
    tab.claims("puzzle", "won=true").await?;
    tab.claims("puzzle-mark-3", "harm=true").await?;
    tab.until("the('lost-entry')?.dataset.index === '3'")
        .await?;
    tab.until(&format!(
        "the('puzzle-replay').getBoundingClientRect().top === {place}"
    ))
    .await?;
    tab.until("document.documentElement.scrollHeight <= innerHeight && document.documentElement.scrollWidth <= innerWidth").await
}

/// The goal of a puzzle is a failure of Raft, but reaching it is the player's success.
pub async fn solved_looks_like_a_success(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&puzzle=one-vote&solution=T1X12T3X32")
        .await?;
    tab.claims("puzzle", "won=true").await?;
    tab.until("the('puzzle-goal').matches('.good:not(.bad)')")
        .await
}

/// The first wrong answer doesn't give the right one away. Only a right answer earns the tick in *Learn*.
pub async fn exercise_offers_a_second_try(case: &Case) -> Result<()> {
    // Closing the last tab would end the browser.
    Tab::open_blank(&case.browser).await?;
    for (second, is_right) in [("story-answer-2", false), ("story-answer-3", true)] {
        let tab = case.open("main", "&story=no-majority").await?;
        tab.press("story-next").await?;
        tab.double_click("story-answer-1").await?;
        tab.claims("story-verdict", "right=false").await?;
        tab.claims("story-step", "asks=true").await?;
        tab.press(second).await?;
        tab.claims("story-step", "step=2").await?;
        tab.claims("story-verdict", &format!("right={is_right}"))
            .await?;
        tab.press("story-leave").await?;
        tab.until(&format!(
            "the('learn-story-no-majority')?.parentElement.matches('.done') === {is_right}"
        ))
        .await?;
        tab.close().await?;
    }
    Ok(())
}

/// Makes the picture of docs/course.md.
pub async fn pictures_of_a_puzzle(case: &Case) -> Result<()> {
    let tab = case.open("main", "&puzzle=restriction&moves=P1X12").await?;
    tab.on_screen(Screen::new(1280, 720, false)).await?;
    tab.press("move-T3").await?;
    tab.says("map-role-3", "candidate").await?;
    tab.screenshot(&workspace().join("docs/pictures/puzzle.png"))
        .await
}
