//! Reading the story on the page. Native tests check what its steps show.

use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;

use crate::accessibility::axe::look;
use crate::header::Header;

/// The reader goes back and forth, takes over, and returns. No database is opened.
pub async fn story_by_keyboard(case: &Case) -> Result<()> {
    let tab = case.open("main", "&story=raft&step=999").await?;
    tab.shows_numbers("story-error", &[999]).await?;
    tab.go_to(&case.url("main", "&story=raft&step=22&engine=tabs"))
        .await?;
    tab.claims("story-step", "step=22 tried=none drawn=true")
        .await?;
    for key in [Key::Right, Key::Right, Key::Left] {
        tab.press_key(key).await?;
    }
    tab.claims("story-step", "step=23 tried=none drawn=true playing=false")
        .await?;
    tab.until("location.search === '?story=raft&step=23'")
        .await?;
    tab.says("map-role-1", "leader").await?;
    for button in ["story-try", "story-node-1", "story-crash-1"] {
        tab.until(&format!("the('{button}')")).await?;
        tab.focus(button).await?;
        tab.press_key(Key::Enter).await?;
    }
    tab.until_focused("story-node-1").await?;
    tab.says("map-role-1", "crashed").await?;
    let (leader, _) = tab.leader_other_than(&[1]).await?;
    tab.reload().await?;
    tab.says(&format!("map-role-{leader}"), "leader").await?;
    tab.shows_numbers(&format!("story-log-{leader}"), &[1, 2])
        .await?;
    tab.press("story-next").await?;
    tab.claims("story-step", "step=23 tried=none").await?;
    tab.says("map-role-1", "leader").await?;
    tab.shows_notices(&[]).await?;
    let databases: usize = tab
        .query("return (await indexedDB.databases()).length")
        .await?;
    ensure!(databases == 0, "the story has made {databases} databases");
    Ok(())
}

/// On a phone, while the browser translates the page.
pub async fn story_by_finger(case: &Case) -> Result<()> {
    let tab = case.open("main", "&story=raft&step=16").await?;
    tab.with_fingers().await?;
    tab.on_screen(Screen::new(390, 664, false)).await?;
    tab.until("document.querySelector('.ring.upright')").await?;
    tab.run(
        include_str!("../accessibility/translator.js"),
        json!("fonts"),
    )
    .await?;
    for word in ["FOLLOWERS", "ENTRY"] {
        tab.touch(&[("story-next", 0.5)]).await?;
        tab.says("story-text", word).await?;
    }
    for button in ["story-try", "story-node-3", "story-crash-3", "story-node-2"] {
        tab.touch(&[(button, 0.5)]).await?;
        tab.claims("story-step", "drawn=true").await?;
    }
    tab.says("map-role-3", "CRASHED").await?;
    // The translator's language doesn't exist.
    tab.execute("document.documentElement.lang = 'en'").await?;
    tab.bring_axe().await?;
    look(&tab, "a story").await?;
    Ok(())
}

/// The first mark of each row.
const MARKS: &str = "[...document.querySelectorAll('.story-row')].map((row) => row.querySelector('.mark')?.dataset.mark).join()";

/// Questions by keyboard and finger, and what a slide player takes.
pub async fn story_takes_answers(case: &Case) -> Result<()> {
    let tab = case.open("main", "&story=who-can-win").await?;
    tab.claims("story-step", "drawn=true").await?;
    for (picks, verdict, marks) in [
        (&[1, 2, 3][..], "right=false", "right,wrong,right,missing,"),
        // The ticks are still there.
        (&[2, 4], "right=true", "right,,right,right,"),
    ] {
        for key in [Key::Home, Key::Space] {
            tab.press_key(key).await?;
        }
        tab.claims(
            "story-step",
            "step=1 tried=none drawn=true playing=false asks=true",
        )
        .await?;
        for key in [Key::Space, Key::Down] {
            tab.press_key(key).await?;
        }
        for id in picks {
            tab.focus(&format!("story-pick-{id}")).await?;
            tab.press_key(Key::Space).await?;
        }
        for key in [Key::Down, Key::PageDown] {
            tab.press_key(key).await?;
        }
        tab.claims("story-step", "asks=true").await?;
        tab.bring_axe().await?;
        look(&tab, "an exercise").await?;
        tab.press_key(Key::Enter).await?;
        tab.claims("story-verdict", verdict).await?;
        if verdict == "right=false" {
            // The second try has the same ticks.
            look(&tab, "a second try").await?;
            tab.press_key(Key::Enter).await?;
        }
        tab.until(&format!("{MARKS} === '{marks}'")).await?;
        look(&tab, "a marked answer").await?;
    }
    // A remote control's arrow passes the question, and doesn't hand the ticks in.
    for key in [Key::Home, Key::Right, Key::Right] {
        tab.press_key(key).await?;
    }
    tab.claims("story-step", "step=2 ").await?;
    tab.until("!the('story-verdict')").await?;
    tab.go_to(&case.url("main", "&story=raft")).await?;
    tab.press("story-chapter-5").await?;
    for key in [Key::Down, Key::Space] {
        tab.press_key(key).await?;
    }
    tab.claims("story-step", "step=7 ").await?;
    tab.with_fingers().await?;
    tab.touch(&[
        ("story-text", 0.8),
        ("story-text", 0.5),
        ("story-text", 0.2),
    ])
    .await?;
    tab.claims("story-step", "asks=true").await?;
    tab.press("story-answer-1").await?;
    tab.press("story-next").await?;
    tab.press("story-back").await?;
    tab.claims("story-verdict", "right=true").await?;
    tab.until("the('story-text').querySelector('.reply b').textContent.includes('x = 1')")
        .await?;
    // Reading counts after a jump, too.
    tab.press("story-leave").await?;
    tab.until("the('course-story-raft')?.search.endsWith('step=9')")
        .await
}

/// At the end of each step, nothing scrolls, overlaps or has moved.
pub async fn story_fits_every_screen(case: &Case) -> Result<()> {
    let book = std::fs::read_to_string(workspace().join("www/story.txt"))?;
    let tab = case.open("main", "&story=raft").await?;
    let mut faults = Vec::new();
    for id in book.lines().filter_map(|line| {
        line.strip_prefix("story: ")
            .or(line.strip_prefix("exercise: "))
    }) {
        tab.go_to(&case.url("main", &format!("&story={id}")))
            .await?;
        tab.claims("story-step", "drawn=true").await?;
        for (width, height) in [
            (1280, 800),
            (390, 664),
            (800, 580),
            (1920, 1080),
            (844, 340),
        ] {
            tab.on_screen(Screen::new(width, height, false)).await?;
            let found: Vec<String> = tab
                .query(concat!(include_str!("story.js"), "return faults"))
                .await?;
            faults.extend(
                found
                    .iter()
                    .map(|fault| format!("{id} at {width}: {fault}")),
            );
        }
    }
    ensure!(faults.is_empty(), "{}", faults.join("\n"));
    Ok(())
}

/// Makes the picture of the README.
pub async fn pictures_of_the_story(case: &Case) -> Result<()> {
    let tab = case.open("main", "&story=raft&step=41").await?;
    tab.on_screen(Screen::new(1280, 720, false)).await?;
    tab.claims("story-step", "drawn=true playing=false").await?;
    tab.says("story-client-2", "saved").await?;
    tab.screenshot(&workspace().join("docs/pictures/story.png"))
        .await
}

pub async fn story_zoomed_and_printed(case: &Case) -> Result<()> {
    let tab = case.open("main", "&story=raft&step=20").await?;
    tab.claims("story-step", "drawn=true").await?;
    let size = "return parseFloat(getComputedStyle(document.querySelector('.story-text')).fontSize) / innerWidth";
    tab.on_screen(Screen::new(853, 533, false)).await?;
    let zoomed: f64 = tab.query(size).await?;
    tab.on_screen(Screen::new(1280, 800, false)).await?;
    ensure!(zoomed > 1.2 * tab.query::<f64>(size).await?);
    // Printing keeps the script's layout for the screen. A4 has room for 718 pixels.
    tab.cdp("Emulation.setEmulatedMedia", json!({ "media": "print" }))
        .await?;
    tab.until("document.querySelector('.ring:not(.upright)').getBoundingClientRect().width < 718")
        .await
}
