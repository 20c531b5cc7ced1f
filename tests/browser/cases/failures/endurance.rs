//! The experiment `endurance`: two nodes die again and again, and every acknowledged write is read back.

use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::processes;
use tabraft_browser_tests::runner::number_from;

use crate::lessons::experiments::{WHOLE, choose};
use crate::lessons::guided::holds;

#[derive(Debug, Deserialize)]
struct Figures {
    deaths: Vec<Death>,
    snapshots: Vec<Value>,
    acknowledged: u64,
    missing: Vec<String>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Death {
    nodes: Vec<u64>,
    kind: String,
    wiped: bool,
    wait_ms: Option<u64>,
}

const KINDS: [&str; 3] = ["leader", "follower", "both"];

/// Runs until `args` deaths, and keeps the newest figures in `harness.figures`.
const RUN: &str = "const onProgress = (figures) => (harness.figures = figures);
    const rows = await tabraftExperiments.run('endurance', { deaths: args, onProgress });
    return [rows.map((row) => row.holds), rows[0].figures]";

async fn reaches(tab: &Tab, deaths: u64) -> Result<()> {
    tab.until(&format!("harness.figures?.deaths.length >= {deaths}"))
        .await
}

async fn stored_writes(tab: &Tab) -> Result<u64> {
    tab.query("return (await tabraft.scan('endurance/', { limit: 100000 })).length")
        .await
}

/// One press starts it from a cluster of three. It follows a node to a new tab, and outlives that tab.
pub async fn endurance_by_hand(case: &Case) -> Result<()> {
    let first = case.open_healthy(3, "").await?;
    choose(&first, "endurance").await?;
    first.says_exactly("remove-obstacle", "Start").await?;
    first.press("remove-obstacle").await?;
    first.until("document.querySelector('.waited')").await?;

    let before = case.browser.windows().await?;
    first.press("endurance-move").await?;
    let second = case.opened_tab(&before).await?;
    second
        .until("the('endurance') && (await tabraft.status()).nodes[1].here")
        .await?;
    second.healthy(2).await?;
    second.close().await?;
    // Only a visible tab takes a run over.
    first.cdp("Page.bringToFront", json!({})).await?;
    first
        .until("the('endurance-lane-2')?.querySelector('.outside ~ .killed')")
        .await?;

    first.press("next-it").await?;
    holds(&first).await?;
    first.shows_numbers("endurance-missing", &[0]).await?;
    first
        .shows_numbers("endurance-acknowledged", &[stored_writes(&first).await?])
        .await?;
    first.focus("endurance-plot").await?;
    first.press_key(Key::Home).await?;
    first
        .until("the('endurance-plot').ariaValueNow === '1'")
        .await?;
    first.bring_axe().await?;
    for screen in [Screen::new(390, 664, true), Screen::new(1280, 800, false)] {
        ensure!(first.on_screen(screen).await? <= screen.width);
        let found = first.violations().await?;
        ensure!(!found.iter().any(|it| it.is_serious()), "{found:#?}");
    }
    first.press("guide-back").await?;
    first.until("the('learn')?.open").await?;
    let home = case.open_healthy(3, "").await?;
    ensure!(stored_writes(&home).await? == 0);
    Ok(())
}

/// A write that is deleted or changed after its first check is reported, also if the run is stopped.
pub async fn endurance_reports_losses(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, "&revive=manual").await?;
    let (settings, before) = (tab.settings().await?, tab.status().await?);
    let run = tab.begin(RUN, json!(1_000)).await?;
    for deaths in 1..=3 {
        reaches(&tab, deaths).await?;
    }
    // From then on, only the last reading looks at the first hundred.
    for writes in (10..=100).step_by(10) {
        tab.until(&format!("harness.figures.checked >= {writes}"))
            .await?;
    }
    let spoil = "const [[deleted], , [changed]] = await tabraft.scan(harness.figures.prefix);
        await tabraft.delete(deleted);
        await tabraft.put(changed, 'other');
        tabraftExperiments.stop();
        return [deleted, changed]";
    let spoilt: Vec<String> = tab.query(spoil).await?;
    let (held, figures): (Vec<bool>, Figures) = serde_json::from_value(run.outcome(WHOLE).await?)?;
    ensure!(
        held == [false, true] && figures.missing == spoilt,
        "{held:?}, {figures:?}"
    );
    tab.shows_numbers("endurance-missing", &[2]).await?;
    ensure!(stored_writes(&tab).await? == figures.acknowledged - 1);
    for kind in KINDS {
        ensure!(figures.deaths.iter().any(|death| death.kind == kind));
    }
    for node in &before.nodes {
        let counted = figures
            .deaths
            .iter()
            .filter(|death| death.nodes.contains(&node.id));
        let crashes = tab.events_of("crashed", Some(node.id)).await?;
        ensure!(counted.count() == crashes.len(), "{figures:?}, {crashes:?}");
    }
    ensure!(tab.settings().await? == settings);
    Ok(())
}

/// A round of six kills also wipes the leader, the follower and both, if the cluster was created for the run.
pub async fn endurance_with_an_archive(case: &Case) -> Result<()> {
    let link = "?cluster=try-endurance-lesson&nodes=2&archive=on&experiment=endurance";
    let tab = case.open_at(&case.server.page(link)).await?;
    tab.healthy(2).await?;
    let (held, figures): (Vec<bool>, Figures) =
        serde_json::from_value(tab.begin(RUN, json!(6)).await?.outcome(WHOLE).await?)?;
    ensure!(
        held == [true, true] && figures.deaths.len() == 6,
        "{held:?}, {figures:?}"
    );
    for kind in KINDS {
        ensure!(
            figures
                .deaths
                .iter()
                .any(|death| death.kind == kind && death.wiped),
            "{figures:?}"
        );
    }
    ensure!(stored_writes(&tab).await? == figures.acknowledged);
    tab.until("the('endurance-plot').querySelectorAll('.wiped').length === 4")
        .await
}

/// After a killed browser, the run knows its last writes: it reports them if they are gone, and doesn't write them again.
pub async fn endurance_outlives_the_browser(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, "").await?;
    tab.begin(RUN, json!(1_000)).await?;
    reaches(&tab, 2).await?;
    let spoil = "const { prefix, acknowledged } = harness.figures, key = `${prefix}${Math.floor((acknowledged - 1) / 100)}/${acknowledged - 1}`;
        await tabraft.delete(key);
        return [prefix, key]";
    let [prefix, key]: [String; 2] = tab.query(spoil).await?;
    case.browser.kill().await?;
    case.browser.restart().await?;
    let tab = case.open_healthy(2, "").await?;
    // A script's run ends with its tab, so this takes the steps of one that goes on.
    let go_on = "await tabraftEndurance.open(args);
        await tabraftEndurance.write();
        await tabraftEndurance.readBack(true);
        return tabraftEndurance.show('done', '')";
    let figures: Figures = tab.eval(go_on, json!(prefix)).await?;
    ensure!(
        figures.missing == [key] && stored_writes(&tab).await? == figures.acknowledged - 1,
        "{figures:?}"
    );
    Ok(())
}

/// `DEATHS` deaths lose nothing, and the logs stay short. Prints waits, memory and disk for each tenth of them.
pub async fn endurance_long(case: &Case) -> Result<()> {
    /// Twice the entries between the experiment's snapshots, and as many to spare.
    const LOG_MAX: u64 = 1_000;
    let deaths = number_from("DEATHS", 100)?;
    let tenth = deaths.div_ceil(10);
    let tab = case.open_healthy(2, "").await?;
    let renderer = case.browser.renderer_of(&tab.window).await?;
    let run = tab.begin(RUN, json!(deaths)).await?;
    for death in 1..=deaths {
        reaches(&tab, death).await?;
        if death % tenth != 0 {
            continue;
        }
        let look = "const { nodes } = await tabraft.status();
            return [harness.figures, (await navigator.storage.estimate()).usageDetails.indexedDB,
                Math.max(...nodes.map((node) => node.walBytes)),
                Math.max(...nodes.map((node) => node.lastIndex + 1 - node.firstIndex))]";
        let (figures, disk, wal, entries): (Figures, u64, u64, u64) = tab.query(look).await?;
        let last = &figures.deaths[(death - tenth) as usize..death as usize];
        println!(
            "  {death} deaths, {} writes: median waits {}; memory {} MiB, IndexedDB {} KiB, WAL {} KiB",
            figures.acknowledged,
            KINDS.map(|kind| median_wait(last, kind)).join(", "),
            processes::memory_bytes(renderer) >> 20,
            disk >> 10,
            wal >> 10,
        );
        ensure!(entries < LOG_MAX, "a log has {entries} entries");
    }
    let (held, figures): (Vec<bool>, Figures) = serde_json::from_value(run.outcome(WHOLE).await?)?;
    ensure!(held == [true, true], "missing: {:?}", figures.missing);
    ensure!(figures.deaths.len() as u64 == deaths && !figures.snapshots.is_empty());
    tab.agreement(2).await?;
    let keys: u64 = tab
        .query("return (await tabraft.status()).nodes[0].keys")
        .await?;
    ensure!(keys == figures.acknowledged, "there are {keys} keys");
    let longest = figures
        .deaths
        .iter()
        .filter_map(|death| death.wait_ms)
        .max();
    println!("  longest wait: {} ms", longest.unwrap_or_default());
    Ok(())
}

fn median_wait(deaths: &[Death], kind: &str) -> String {
    let of_kind = deaths.iter().filter(|death| death.kind == kind);
    let mut waits: Vec<u64> = of_kind.filter_map(|death| death.wait_ms).collect();
    waits.sort_unstable();
    match waits.get(waits.len() / 2) {
        Some(ms) => format!("{kind} {ms} ms"),
        None => format!("{kind} none"),
    }
}

/// Makes the README's picture of a whole run.
pub async fn pictures_of_endurance(case: &Case) -> Result<()> {
    let tab = case.open_at(&case.server.page("?nodes=2")).await?;
    tab.on_screen(Screen::new(1280, 720, false)).await?;
    tab.healthy(2).await?;
    choose(&tab, "endurance").await?;
    tab.press("let-me").await?;
    for deaths in 1..=100 {
        tab.until(&format!(
            "parseInt(the('endurance-deaths')?.textContent) >= {deaths}"
        ))
        .await?;
    }
    holds(&tab).await?;
    tab.shows_numbers("endurance-missing", &[0]).await?;
    tab.agreement(2).await?;
    tab.until("the('inside-1').textContent === the('inside-2').textContent")
        .await?;
    tab.screenshot(&workspace().join("docs/pictures/endurance.png"))
        .await
}
