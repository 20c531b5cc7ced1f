//! Checks the page's accessibility with axe-core, in each of its states.

use tabraft_browser_tests::axe::Violation;
use tabraft_browser_tests::prelude::*;

use crate::lessons::experiments::outcome;
use crate::lessons::guided::{cut_off, done};

const SIZES: [(u32, u32); 3] = [(1920, 1080), (1280, 900), (390, 800)];

/// There are no serious or critical violations, whatever the cluster's state and whatever is open, on wide
/// and narrow screens, dark and light.
pub async fn axe_finds_nothing(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let leader = tab.healthy(3).await?;
    for key in ["apple", "banana", "cherry"] {
        tab.put(key, &format!("a value for {key}")).await?;
    }
    tab.agreement(3).await?;
    tab.bring_axe().await?;
    let mut looks = look(&tab, "healthy").await?;
    looks += panels(&tab).await?;
    tab.press("keys-compare").await?;
    looks += look(&tab, "replicas compared").await?;

    tab.press(&format!("crash-{leader}")).await?;
    let (next, _) = tab.leader_other_than(&[leader]).await?;
    tab.shows_badge("degraded").await?;
    looks += look(&tab, "leader crashed").await?;
    tab.press(&format!("crash-{next}")).await?;
    tab.shows_badge("NoQuorum").await?;
    looks += look(&tab, "no majority").await?;
    tab.press(&format!("start-{leader}")).await?;
    tab.press(&format!("start-{next}")).await?;
    let leader = tab.healthy(3).await?;

    tab.until("!the('map-menu')").await?;
    cut_off(&tab, leader).await?;
    tab.leader_other_than(&[leader]).await?;
    tab.shows_badge("degraded").await?;
    looks += look(&tab, "partition").await?;
    tab.press("heal").await?;
    tab.healthy(3).await?;

    planted(&tab).await?;
    tab.call("reset", json!([{ "confirm": true }])).await?;
    tab.claims("reset-said", "Over left=0").await?;
    looks += look(&tab, "reset").await?;
    println!("  {}: {looks} looks", case.name);
    Ok(())
}

/// Does the same for nine nodes, a notice, a guided experiment while it waits for the user and after its end,
/// and a moment of the past.
pub async fn axe_finds_nothing_elsewhere(case: &Case) -> Result<()> {
    let tab = case.open("nine", "&nodes=9&host=auto&sped=2").await?;
    tab.says("notices", "sped").await?;
    tab.healthy(9).await?;
    tab.bring_axe().await?;
    let mut looks = look(&tab, "nine nodes, a notice").await?;

    let query = "&nodes=3&host=auto&experiment=leader-crash";
    let tab = case.open("main", query).await?;
    tab.healthy(3).await?;
    tab.bring_axe().await?;

    tab.press("let-me").await?;
    crate::lessons::guided::waits(&tab, 0).await?;
    looks += look(&tab, "a guide waits").await?;
    for n in 0..4 {
        // The page takes the third step, which only watches.
        if n != 2 {
            tab.press("help-it").await?;
        }
        done(&tab, n).await?;
    }
    outcome(&tab).await?;
    looks += look(&tab, "a guide has ended").await?;

    tab.press_at("time-slider", 0.5).await?;
    tab.shows_past(true).await?;
    looks += look(&tab, "the past").await?;
    tab.press("live").await?;
    println!("  {}: {looks} looks", case.name);
    Ok(())
}

/// Checks everything that can be opened.
async fn panels(tab: &Tab) -> Result<usize> {
    tab.press("list-keys").await?;
    let mut looks = look(tab, "keys dialog").await?;
    tab.press("keys-close").await?;

    tab.press("edit-link-1-2").await?;
    tab.choose("link-direction", "there").await?;
    tab.choose("link-state", "mixed").await?;
    tab.press("link-set").await?;
    tab.claims("links-count", "impaired=1").await?;
    looks += look(tab, "links").await?;
    tab.press("heal").await?;
    tab.press("link-1-2").await?;
    looks += look(tab, "a link on the map").await?;
    tab.press("map-menu-close").await?;
    for name in ["clusters", "help-open", "open-about", "open-glossary"] {
        tab.press(name).await?;
        looks += look(tab, name).await?;
    }

    tab.press("more-1").await?;
    tab.press("break-list-1").await?;
    looks += look(tab, "a node's menu").await?;
    tab.press("remove-1").await?;
    looks += look(tab, "question").await?;
    tab.press("keep-remove-1").await?;
    tab.press("more-1").await?;

    tab.reveal("settings-pre-vote").await?;
    looks += look(tab, "settings").await?;
    tab.set("settings-snapshot-entries", "0").await?;
    tab.fails("settings-snapshot-entries-notes", "BAD_ARGUMENT")
        .await?;
    looks += look(tab, "a submenu of the settings").await?;
    tab.press_put().await?;
    tab.press("steps-open").await?;
    tab.until("the('diagram-only').checkVisibility()").await?;
    looks += look(tab, "steps of a write").await?;
    tab.press_at("log-cursor", 0.02).await?;
    tab.until("the('entry').checkVisibility()").await?;
    tab.choose("logs-window", "all").await?;
    tab.choose("speed-in-flight", "1").await?;
    tab.press("measure").await?;
    tab.succeeds("speed-told").await?;
    looks += look(tab, "speed").await?;

    tab.press("load-start").await?;
    tab.shows("load-reached", "a rate", |it| it != "–" && it != "0")
        .await?;
    tab.press("open-reset").await?;
    tab.says("reset-list", &tab.status().await?.cluster).await?;
    looks += look(tab, "reset asked").await?;
    tab.press("reset-keep").await?;
    tab.press("share").await?;
    tab.says("share-told", "http").await?;
    looks += look(tab, "link").await?;
    tab.press("load-stop").await?;
    tab.shows_numbers("load-told", &[200]).await?;
    let open = "await tabraft.openRun(await tabraft.exportRun())";
    tab.execute(open).await?;
    tab.until("the('run-about')").await?;
    looks += look(tab, "saved run").await?;
    tab.press("close-run").await?;
    Ok(looks)
}

/// Tests the check itself: it must find a button without a name.
async fn planted(tab: &Tab) -> Result<()> {
    let plant = "const it = document.createElement('button'); it.id = 'planted';\
                 document.querySelector('main').append(it)";
    tab.execute(plant).await?;
    let found = tab.violations().await?;
    let named = |it: &Violation| {
        it.is_serious() && it.id == "button-name" && it.places.iter().any(|p| p.contains("planted"))
    };
    ensure!(
        found.iter().any(named),
        "the button wasn't found: {found:#?}"
    );
    let uproot = "document.querySelector('#planted').remove()";
    tab.execute(uproot).await?;
    Ok(())
}

/// Checks a state on one screen, which differs between states. With `EVERY_SCREEN=1`, checks it on all
/// screens, which takes minutes. Returns the number of checks. Less serious violations are only printed.
pub async fn look(tab: &Tab, state: &str) -> Result<usize> {
    let mut serious = vec![];
    let mut screens: Vec<Screen> = SIZES
        .iter()
        .flat_map(|(width, height)| [false, true].map(|dark| Screen::new(*width, *height, dark)))
        .collect();
    if std::env::var_os("EVERY_SCREEN").is_none() {
        let one = screens[state.len() % screens.len()];
        screens = vec![one];
    }
    for screen in screens.iter().copied() {
        tab.on_screen(screen).await?;
        for found in tab.violations().await? {
            if found.is_serious() {
                serious.push(format!("{state} at {screen}: {found:#?}"));
            } else {
                println!("  {state} at {screen}: {}, {}", found.id, found.help);
            }
        }
        let name = state.replace([' ', ','], "-");
        tab.picture(&format!("axe-{name}-{screen}")).await?;
    }
    tab.on_own_screen().await?;
    ensure!(serious.is_empty(), "{}", serious.join("\n"));
    Ok(screens.len())
}
