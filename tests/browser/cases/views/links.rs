//! Making links slow, lossy or one-way with the page alone.

use tabraft_browser_tests::prelude::*;

/// Shorter than an election timeout, so that the leader doesn't change.
const LATE_MS: f64 = 250.0;

/// The user sets a fault for each direction of a link. The form, the list of links and the map show it, and
/// it takes effect: if the messages to all followers are late, commits are late, and if a direction is cut,
/// nothing arrives.
pub async fn link_faults_by_hand(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let leader = tab.healthy(3).await?;
    let others = others(leader, 3);
    let (near, far) = (others[0], others[1]);
    tab.claims("links-count", "impaired=0").await?;
    commits_in_time(&tab).await?;

    // The form refuses an invalid value and says why.
    open_form(&tab, leader, near).await?;
    tab.choose("link-state", "slow").await?;
    tab.fill("link-delay", "soon").await?;
    tab.press("link-set").await?;
    tab.fails("link-told", "BAD_ARGUMENT").await?;
    tab.says(&way(leader, near), "works").await?;

    // Delay the messages to both followers. With only one of them delayed, the other would complete the
    // quorum.
    for to in [near, far] {
        open_form(&tab, leader, to).await?;
        choose(&tab, leader, to, "slow", Some(("link-delay", LATE_MS))).await?;
        tab.shows_numbers("link-told", &[leader, to, 250]).await?;
        tab.shows_numbers(&way(leader, to), &[250]).await?;
        tab.says(&way(to, leader), "works").await?;
    }
    let slow = commit(&tab).await?;
    ensure!(
        slow >= LATE_MS,
        "{slow} ms, although both followers get messages late"
    );
    let words = map_words(&tab).await?;
    for to in [near, far] {
        let on_the_map = format!("{leader}→{to} 250 ms");
        ensure!(words.contains(&on_the_map), "{on_the_map} in {words:?}");
    }
    tab.shows_numbers("links-count", &[2, 6]).await?;
    pictures(&tab, "links-slow").await?;
    // The form begins with the current fault.
    open_form(&tab, near, far).await?;
    open_form(&tab, leader, far).await?;
    let typed: String = tab.property("link-delay", "value").await?;
    ensure!(typed == "250", "the form begins with {typed:?}");
    choose(&tab, leader, far, "works", None).await?;
    commits_in_time(&tab).await?;
    tab.press("heal").await?;
    tab.claims("links-count", "impaired=0").await?;

    // Cut one direction. The follower receives nothing, but the others receive its messages.
    open_form(&tab, leader, near).await?;
    choose(&tab, leader, near, "cut", None).await?;
    tab.succeeds("link-told").await?;
    tab.says(&way(leader, near), "cut").await?;
    tab.says(&way(near, leader), "works").await?;
    let words = map_words(&tab).await?;
    ensure!(words == [format!("{leader}→{near} cut")], "{words:?}");
    let button = format!("link-{}-{}", leader.min(near), leader.max(near));
    let label: String = tab.property(&button, "ariaLabel").await?;
    ensure!(
        has_numbers(&label, &[leader, near, leader, near]),
        "{label}"
    );
    pictures(&tab, "links-one-way").await?;
    commit(&tab).await?;
    tab.sees("the follower to fall behind", |it| {
        Ok(it.node(near)?.applied < it.node(leader)?.applied
            && it.node(far)?.applied == it.node(leader)?.applied)
    })
    .await?;
    // The link's menu on the map restores it.
    tab.press(&button).await?;
    tab.press("map-menu/cut-link").await?;
    tab.claims("links-count", "impaired=0").await?;
    tab.agreement(3).await?;

    // Combine all faults, in both directions, on a phone.
    tab.on_screen(Screen::new(390, 800, true)).await?;
    open_form(&tab, near, far).await?;
    tab.choose("link-direction", "both").await?;
    tab.choose("link-state", "mixed").await?;
    tab.fill("link-delay", "20").await?;
    tab.fill("link-jitter", "10").await?;
    tab.fill("link-lost", "5").await?;
    tab.fill("link-doubled", "50").await?;
    tab.press("link-set").await?;
    let (a, b) = (near.min(far), near.max(far));
    tab.shows_numbers("link-told", &[a, b, 20, 30, 5, 50])
        .await?;
    for (from, to) in [(a, b), (b, a)] {
        tab.shows_numbers(&way(from, to), &[20, 30, 5, 50]).await?;
    }
    pictures(&tab, "links-mixed").await?;
    tab.press("heal").await?;
    commit(&tab).await?;
    tab.agreement(3).await?;
    Ok(())
}

/// Nine nodes have 36 links. The list shows the links of one node, or only the impaired ones. With the
/// keyboard, the map can open the form of any link.
pub async fn many_links(case: &Case) -> Result<()> {
    let tab = case.open_healthy(9, "&revive=manual").await?;
    tab.until("the('link-8-9')").await?;
    ensure!(listed(&tab).await?.is_empty(), "{:?}", listed(&tab).await?);
    tab.choose("links-listed", "4").await?;
    let of_four = listed(&tab).await?;
    ensure!(
        of_four.len() == 8 && of_four.iter().all(|it| it.contains('4')),
        "{of_four:?}"
    );
    pictures(&tab, "links-of-nine").await?;
    open_form(&tab, 4, 9).await?;
    choose(&tab, 4, 9, "slow", Some(("link-delay", 50.0))).await?;
    tab.choose("links-listed", "impaired").await?;
    ensure!(listed(&tab).await? == ["4-9"], "{:?}", listed(&tab).await?);
    // Open a link's menu from the map with the keyboard. Escape closes it.
    tab.focus("link-1-2").await?;
    tab.type_keys("c").await?;
    tab.until_focused("link-direction").await?;
    tab.says("map-menu", "1–2").await?;
    tab.press_key(Key::Escape).await?;
    tab.until_focused("link-1-2").await?;
    tab.press("heal").await?;
    tab.choose("links-listed", "all").await?;
    ensure!(listed(&tab).await?.len() == 36);
    Ok(())
}

/// The links in the list, such as "1-2".
async fn listed(tab: &Tab) -> Result<Vec<String>> {
    let look =
        "return [...document.querySelectorAll('[data-testid=links] [data-testid^=edit-link-]')]
        .map((it) => it.dataset.testid.slice('edit-link-'.length))";
    tab.query(look).await
}

fn way(from: u64, to: u64) -> String {
    format!("way-{from}-{to}")
}

/// Opens a link's form if it isn't open.
async fn open_form(tab: &Tab, one: u64, other: u64) -> Result<()> {
    let name = format!("edit-link-{}-{}", one.min(other), one.max(other));
    if tab.property::<String>(&name, "ariaExpanded").await? == "false" {
        tab.press(&name).await?;
    }
    Ok(())
}

/// Fills in the open form for one direction and submits it.
async fn choose(
    tab: &Tab,
    from: u64,
    to: u64,
    state: &str,
    number: Option<(&str, f64)>,
) -> Result<()> {
    let direction = if from < to { "there" } else { "back" };
    tab.choose("link-direction", direction).await?;
    tab.choose("link-state", state).await?;
    if let Some((field, number)) = number {
        tab.fill(field, &number.to_string()).await?;
    }
    tab.press("link-set").await?;
    let words = if from < to {
        format!("{from}→{to}")
    } else {
        format!("{to}→{from}")
    };
    eventually(&words, SOON, async || {
        let said = tab.text("link-told").await?;
        ensure!(!said.is_empty() && said != "Waiting…", "{said:?}");
        Ok(())
    })
    .await
}

/// Puts a key with the form. Returns how long that took according to the page, in milliseconds.
async fn commit(tab: &Tab) -> Result<f64> {
    let before: Value = tab
        .query("return document.querySelector('[data-testid=result]').dataset.claims")
        .await?;
    tab.press("put").await?;
    tab.claims_that("result", "another write", |it| {
        has_claim(it, "Done entry") && before != it
    })
    .await?;
    let said = tab.text("result").await?;
    let time = said
        .rsplit(" in ")
        .next()
        .context("the result has no time")?;
    let (number, unit) = time
        .trim_end_matches('.')
        .split_once(' ')
        .with_context(|| format!("there is no time in {said:?}"))?;
    let number: f64 = number.parse()?;
    Ok(if unit == "s" {
        1_000.0 * number
    } else {
        number
    })
}

/// Waits until a write is committed faster than a slow link. On a busy machine, some take longer.
async fn commits_in_time(tab: &Tab) -> Result<()> {
    eventually("a write that doesn't wait for a link", SOON, async || {
        let ms = commit(tab).await?;
        ensure!(ms < LATE_MS, "it took {ms} ms");
        Ok(())
    })
    .await
}

/// The texts next to the links on the map.
async fn map_words(tab: &Tab) -> Result<Vec<String>> {
    let look = "return [...document.querySelectorAll('.ring .how')].map((it) => it.textContent)";
    tab.query(look).await
}

async fn pictures(tab: &Tab, name: &str) -> Result<()> {
    for screen in [Screen::new(1280, 900, false), Screen::new(390, 900, true)] {
        let width = tab.on_screen(screen).await?;
        ensure!(width <= screen.width, "{name} at {screen}: {width} wide");
        let show = "document.querySelector('.map').scrollIntoView()";
        tab.execute(show).await?;
        tab.picture(&format!("{name}-{screen}")).await?;
    }
    tab.on_own_screen().await
}
