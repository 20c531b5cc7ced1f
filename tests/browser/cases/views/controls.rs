//! Everything that can be done to a cluster with the page alone.

use std::path::PathBuf;

use crate::header::Header;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage;

/// Takes a snapshot, adds a learner, promotes it, transfers leadership, removes, wipes, saves, restores and
/// replaces, all with the page's buttons. Each one describes its result in words.
pub async fn from_the_page(case: &Case) -> Result<()> {
    let query = "&nodes=3&host=auto&revive=manual";
    let tab = case.open("main", query).await?;
    let leader = tab.healthy(3).await?;
    for key in ["apple", "banana", "cherry"] {
        tab.fill("key", key).await?;
        tab.fill("value", "ripe").await?;
        tab.press_put().await?;
    }

    tab.press(&format!("snapshot-{leader}")).await?;
    tab.succeeds("map-told").await?;
    tab.sees("a snapshot", |it| Ok(it.node(leader)?.snapshot_index > 1))
        .await?;

    tab.press("add-learner").await?;
    tab.succeeds("map-told").await?;
    tab.shows("node-4/role", "a learner", |it| {
        let role = it.to_lowercase();
        role.contains("learner") || role.contains("listener")
    })
    .await?;
    tab.press("promote-4").await?;
    tab.succeeds("map-told").await?;
    tab.sees("a new voter", |it| Ok(it.voters()?.contains(&4)))
        .await?;
    tab.press("transfer-4").await?;
    tab.shows_leader(4).await?;
    tab.succeeds("map-told").await?;

    // The page asks first. Answering no changes nothing.
    tab.press("remove-1").await?;
    tab.press("keep-remove-1").await?;
    ensure!(
        tab.status().await?.node(1)?.member,
        "the node was removed anyway"
    );
    tab.press("remove-1").await?;
    tab.press("confirm-remove-1").await?;
    tab.reveal("node-1").await?;
    tab.until("the('problem-1').matches('.removed') && the('problem-1').checkVisibility()")
        .await?;
    tab.press("wipe-1").await?;
    tab.press("confirm-wipe-1").await?;
    tab.until("!the('node-1')").await?;

    // Damage a node's log, then replace the node.
    tab.press("stop-2").await?;
    tab.says("map-role-2", "stopped").await?;
    tab.press("damage-wal-2").await?;
    tab.press("confirm-damage-wal-2").await?;
    tab.has_event("corrupted", Some(2)).await?;
    tab.succeeds("map-told").await?;
    tab.press("start-2").await?;
    tab.claims("problem-2", "DAMAGED").await?;
    tab.press("replace-2").await?;
    tab.press("confirm-replace-2").await?;
    tab.sees("the new node to become a voter", |it| {
        Ok(it.voters()? == [3, 4, 5])
    })
    .await?;
    tab.shows("node-5/role", "a follower", |it| {
        it.to_lowercase().contains("follower")
    })
    .await?;

    let file = save(case, &tab).await?;
    tab.choose_file("restore-file", &file).await?;
    let cluster = format!("{}-again", tab.status().await?.cluster);
    tab.fill("restore-name", &cluster).await?;
    tab.press("restore-go").await?;
    tab.succeeds("restore-told").await?;
    tab.shows_numbers("restore-told", &[3]).await?;
    let databases = storage::databases(&tab).await?;
    ensure!(databases.contains(&format!("tabraft:{cluster}")));
    let restored = case.open("main-again", query).await?;
    restored.healthy(3).await?;
    restored.ensure_value("cherry", "ripe").await?;

    tab.put("after all", "1").await?;
    tab.agreement(3).await?;
    for key in ["apple", "banana", "cherry"] {
        ensure!(tab.get_stale(key, 5).await?.as_deref() == Some("ripe"));
    }
    Ok(())
}

/// Clicks the button that saves a backup, and returns the file.
async fn save(case: &Case, tab: &Tab) -> Result<PathBuf> {
    let folder = case.folder().join("downloads");
    std::fs::create_dir_all(&folder)?;
    let allow = json!({ "behavior": "allow", "downloadPath": folder });
    tab.cdp("Browser.setDownloadBehavior", allow).await?;
    tab.press("export").await?;
    let text = tab.succeeds("cluster-told").await?;
    eventually("the file", SOON, async || {
        let entry = std::fs::read_dir(&folder)?
            .next()
            .context("there is no file")??;
        let name = entry.file_name().to_string_lossy().into_owned();
        ensure!(text.contains(&name), "{name:?}, but the page says {text:?}");
        ensure!(entry.metadata()?.len() > 0, "the file is empty");
        Ok(entry.path())
    })
    .await
}

/// A disk's fault shows in every tab and in a saved run. The header repairs it, which releases the waiting write.
pub async fn disk_faults_show(case: &Case) -> Result<()> {
    let simulation = case.open("sim", "&engine=sim").await?;
    simulation.healthy(3).await?;
    hang_and_repair(&simulation).await?;

    let tab = case.open_healthy(3, "").await?;
    simulation.close().await?;
    tab.press("map-open-2").await?;
    tab.set("disk-delay-2", "soon").await?;
    tab.fails("disk-delay-told", "BAD_ARGUMENT").await?;
    tab.set("disk-delay-2", "0.25 s").await?;
    tab.shows_numbers("map-fault-2", &[250]).await?;
    let late = case.open("main", "&host=none").await?;
    late.shows_numbers("map-fault-2", &[250]).await?;
    late.shows_badge("degraded").await?;
    late.execute("await tabraft.openRun(await tabraft.exportRun())")
        .await?;
    late.until("the('run-about') && the('map-fault-2')").await?;
    late.close().await?;
    hang_and_repair(&tab).await
}

async fn hang_and_repair(tab: &Tab) -> Result<()> {
    tab.put("k", "1").await?;
    for id in 1..=3 {
        tab.press(&format!("hang-disk-{id}")).await?;
        tab.says(&format!("map-fault-{id}"), "hangs").await?;
    }
    tab.refuses("put", json!(["k", "2", { "timeoutMs": 500 }]), "TIMEOUT")
        .await?;
    tab.claims("help", "RepairDisks(None)").await?;
    tab.press("help").await?;
    tab.put("k", "3").await?;
    tab.shows_badge("healthy").await?;
    tab.until("!document.querySelector('.fault')").await
}

pub async fn settings_as_typed(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("k", "1").await?;

    tab.set("settings-tick-ms", "1,000 ms").await?;
    tab.shows_numbers("settings-tick-ms-notes", &[100]).await?;
    tab.set("settings-tick-ms", "50").await?;
    tab.fails("settings-tick-ms-notes", "BAD_ARGUMENT").await?;
    tab.set("settings-link-loss-pct", "20 %").await?;
    tab.claims("sentence", "LinkLoss").await?;
    tab.press("behave-servers").await?;
    tab.claims("open-settings", "servers").await?;
    let chosen = tab.settings().await?;
    ensure!(
        chosen["tickMs"] == 100 && chosen["succession"] == false && chosen["revive"] == "manual",
        "{chosen}"
    );

    tab.execute("window.isOld = true").await?;
    tab.press("restart-cluster").await?;
    tab.press("confirm-cluster").await?;
    tab.until("!window.isOld && the('settings-revive')").await?;
    tab.ready().await?;
    let kept = tab.settings().await?;
    ensure!(kept == chosen, "{kept}");
    tab.choose("settings-revive", "all").await?;
    tab.claims("open-settings", "custom").await?;
    tab.press("settings-defaults").await?;
    tab.until("the('behave-tabs').checked && the('settings-tick-ms').value === '500'")
        .await
}

/// On a low screen, a submenu's button is at the end of a list that scrolls. The submenu must still begin in view.
pub async fn further_settings_come_into_view(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.on_screen(Screen::new(1366, 680, false)).await?;
    tab.press("open-settings").await?;
    tab.press("settings-snapshots").await?;
    tab.until_focused("settings-back").await?;
    tab.until("the('settings-back').getBoundingClientRect().top >= the('close-settings').getBoundingClientRect().bottom && the('settings-catchup-entries').offsetWidth && !the('settings-pre-vote').offsetWidth").await?;
    tab.press_key(Key::Escape).await?;
    tab.until_focused("settings-snapshots").await
}

pub async fn switches_show_the_value_in_force(case: &Case) -> Result<()> {
    let tab = case.open("main", "&rules=paper").await?;
    tab.ready().await?;
    tab.press("settings-pre-vote").await?;
    tab.says("behave-custom", "The paper").await?;
    ensure!(tab.settings().await?["preVote"] == "on");
    tab.until("the('settings-succession').disabled && the('settings-succession').ariaChecked === 'false' && the('settings-revive').value === 'manual'").await?;
    tab.press("settings-pre-vote").await?;
    tab.until("the('behave-paper').checked && (await tabraft.settings()).preVote === 'auto'")
        .await?;
    tab.press("behave-tabs").await?;
    tab.until("!the('settings-succession').disabled && ['pre-vote', 'succession'].every((name) => the(`settings-${name}`).ariaChecked === 'true')").await
}

/// A snapshot's result compacts the log, which can be undone. A follower that was down then installs the snapshot, and the page says so.
pub async fn a_follower_needs_a_snapshot(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    let leader = tab.healthy(3).await?;
    let follower = leader % 3 + 1;
    tab.call("crash", json!([follower])).await?;
    tab.put("k", "1").await?;
    tab.press(&format!("snapshot-{leader}")).await?;
    tab.press("told-next").await?;
    tab.until("(await tabraft.settings()).catchupEntries === 0")
        .await?;
    tab.says("map-told", "5,000").await?;
    tab.press("told-next").await?;
    tab.until("(await tabraft.settings()).catchupEntries === 5000")
        .await?;
    // The menu has the same action, and still offers the way back when the result is gone.
    tab.press(&format!("map-open-{leader}")).await?;
    tab.press(&format!("compact-{leader}")).await?;
    tab.until("(await tabraft.settings()).catchupEntries === 0 && !the('map-menu')")
        .await?;
    tab.press("help").await?;
    tab.claims("installed", &format!("node={follower}")).await?;
    tab.press("results-clear").await?;
    tab.until("!the('installed')").await?;
    tab.press(&format!("map-open-{leader}")).await?;
    tab.press(&format!("keep-entries-{leader}")).await?;
    tab.until("(await tabraft.settings()).catchupEntries === 5000")
        .await
}

/// The buttons that add a node are busy until it has joined.
pub async fn a_second_press_adds_no_second_node(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    tab.shows_badge("healthy").await?;
    tab.reveal("add-node").await?;
    let press = "for (const id of ['add-node', 'add-node', 'add-learner']) {
        document.querySelector(`[data-testid=${id}]`).click();
        await new Promise((later) => setTimeout(later));
    }";
    tab.execute(press).await?;
    tab.says("map-told", "has joined").await?;
    // Changes of the members wait for each other, so this one comes after all that the presses have begun.
    let id = tab.add_node(None, true).await?;
    ensure!(id == 5, "the next node has the id {id}");
    Ok(())
}
