//! Frames whose version this build doesn't know. With a valid checksum, they come from a newer build: the page must say so,
//! and must not touch them. With a wrong checksum, they are damaged.

use std::fs;

use crate::header::Header;
use model::Code;
use model::archive::ArchiveState;
use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage::{self, Rows};
use view_model::summary::{Absence, Claim, Observation};

const CHANGE_VERSION: &str = include_str!("change_version.js");
const NEWER: &str = "UNREADABLE_CLUSTER";

/// `disk` is a node's id, or "archive". In the store `owner`, this changes the archive's head.
async fn change_row(tab: &Tab, disk: impl ToString, store: &str, is_newer: bool) -> Result<()> {
    let database = format!(
        "tabraft:{}:{}",
        tab.status().await?.cluster,
        disk.to_string()
    );
    let key = (store == "owner").then_some("head");
    let row = json!({ "database": database, "store": store, "key": key, "isNewer": is_newer });
    let change = format!("{CHANGE_VERSION} await harness.changeRow(args)");
    tab.run(&change, row).await.map(drop)
}

/// The records and snapshots of a database. Its owner's epoch changes whenever a node tries to start.
async fn rows(tab: &Tab, database: &str) -> Result<Rows> {
    let mut rows = storage::registry(tab, database).await?;
    rows.remove("owner");
    Ok(rows)
}

async fn offers_no_repair(tab: &Tab) -> Result<()> {
    let is_lost = |claim: &Claim| matches!(claim, Claim::MajorityLost(_));
    tab.shows_claims(|claims| !claims.iter().any(is_lost))
        .await?;
    tab.until("the('help').hidden").await
}

/// Opens a cluster with the key `a`, and stops its nodes.
async fn stopped_cluster(case: &Case, name: &str, nodes: u64, query: &str) -> Result<Tab> {
    let tab = case.open(name, &format!("&nodes={nodes}{query}")).await?;
    tab.healthy(nodes as usize).await?;
    tab.put("a", "1").await?;
    tab.agreement(nodes as usize).await?;
    tab.call_each("snapshot", 1..=nodes).await?;
    tab.call_each("stop", 1..=nodes).await?;
    Ok(tab)
}

pub async fn newer_disks_are_left_alone(case: &Case) -> Result<()> {
    let tab = stopped_cluster(case, "main", 3, "").await?;
    let cluster = tab.status().await?.cluster;
    let mut before = Vec::new();
    for (id, store) in [(1, "wal"), (2, "wal"), (3, "snapshots")] {
        change_row(&tab, id, store, true).await?;
        before.push(rows(&tab, &format!("{cluster}:{id}")).await?);
    }
    tab.refuses("continueWithRest", json!([]), NEWER).await?;
    for id in 1..=3 {
        tab.refuses("start", json!([id]), NEWER).await?;
    }
    let why = Absence::Failed(Code::UnreadableCluster);
    tab.shows_absent(&[1, 2, 3], why).await?;
    tab.says("sentence", "newer version").await?;
    offers_no_repair(&tab).await?;
    tab.picture("newer-disks").await?;
    let disk = tab.call("readDisk", json!([3])).await?;
    ensure!(disk["snapshots"][1]["isNewer"] == true, "{disk}");

    // The simulation would call the copied disks damaged.
    let copy = format!("?engine=sim&copy={cluster}");
    let simulation = Tab::open_blank(&case.browser).await?;
    simulation.navigate(&case.server.page(&copy)).await?;
    simulation.says("notices", "newer version").await?;
    simulation.close().await?;

    for (id, before) in (1..).zip(before) {
        ensure!(rows(&tab, &format!("{cluster}:{id}")).await? == before);
    }
    Ok(())
}

pub async fn flipped_versions_on_disks_are_damage(case: &Case) -> Result<()> {
    let tab = stopped_cluster(case, "main", 3, "").await?;
    change_row(&tab, 1, "wal", false).await?;
    change_row(&tab, 2, "snapshots", false).await?;
    tab.refuses("start", json!([1]), "DAMAGED").await?;
    tab.call_each("start", [2, 3]).await?;
    tab.ensure_value("a", "1").await?;
    tab.claims("help", "Replace(1)").await.map(drop)
}

/// Without its record, a cluster is made again from its nodes. A new identity would make their disks foreign.
pub async fn newer_disks_get_no_new_identity(case: &Case) -> Result<()> {
    let other = case.open("other", "&nodes=1&host=none").await?;
    let tab = case.open_healthy(1, "").await?;
    let cluster = tab.status().await?.cluster;
    tab.close().await?;
    let change = format!(
        "{CHANGE_VERSION} await harness.changeRow({{ database: `tabraft:${{args}}:1`, store: 'wal', key: 1, isNewer: true }});
        await new Promise((ok) => (indexedDB.deleteDatabase(`tabraft:${{args}}`).onsuccess = ok))"
    );
    other.run(&change, json!(cluster)).await?;
    let later = Tab::open_blank(&case.browser).await?;
    later.navigate(&case.url("main", "&nodes=1")).await?;
    later.says("notices", "newer version").await?;
    ensure!(storage::count(&storage::registry(&other, &cluster).await?, "meta") == 0);
    Ok(())
}

pub async fn a_newer_archive_is_left_alone(case: &Case) -> Result<()> {
    for store in ["wal", "snapshots", "owner"] {
        for is_newer in [true, false] {
            let name = format!("{store}-{is_newer}");
            let tab = stopped_cluster(case, &name, 2, "&archive=on").await?;
            let archive = format!("{}:archive", tab.status().await?.cluster);
            change_row(&tab, "archive", store, is_newer).await?;
            let before = rows(&tab, &archive).await?;
            tab.call_each("wipe", [1, 2]).await?;
            if is_newer {
                tab.shows_claim(Claim::Page(Observation::Archive(ArchiveState::Newer)))
                    .await?;
                offers_no_repair(&tab).await?;
                tab.picture(&format!("newer-archive-{store}")).await?;
                for call in ["archive", "restoreFromArchive", "continueWithRest"] {
                    tab.refuses(call, json!([]), NEWER).await?;
                }
                ensure!(rows(&tab, &archive).await? == before);
            } else {
                tab.refuses("restoreFromArchive", json!([]), "ARCHIVE_LOST")
                    .await?;
            }
            tab.close().await?;
        }
    }
    Ok(())
}

/// A leader refills a damaged archive, and a restore deletes the old nodes' disks.
pub async fn repairs_of_the_archive_spare_newer_data(case: &Case) -> Result<()> {
    let tab = stopped_cluster(case, "leader", 2, "&archive=on").await?;
    let archive = format!("{}:archive", tab.status().await?.cluster);
    change_row(&tab, "archive", "snapshots", true).await?;
    let before = rows(&tab, &archive).await?;
    tab.call_each("start", [1, 2]).await?;
    tab.shows_badge("Waiting").await?;
    tab.says("sentence", "newer version").await?;
    ensure!(rows(&tab, &archive).await?["snapshots"] == before["snapshots"]);

    let tab = stopped_cluster(case, "restore", 2, "&archive=on").await?;
    change_row(&tab, 1, "wal", true).await?;
    tab.call("wipe", json!([2])).await?;
    tab.refuses("restoreFromArchive", json!([]), NEWER).await?;
    tab.says("sentence", "newer version").await?;
    offers_no_repair(&tab).await
}

pub async fn newer_files_and_links_are_not_called_damaged(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let simulation = case.open_at(&case.server.page("?engine=sim")).await?;
    let released = |name| fs::read(workspace().join("tests/released/e73ef3f").join(name));
    for (is_newer, words) in [(true, "newer version"), (false, "damaged")] {
        let changed =
            format!("{CHANGE_VERSION} const bytes = harness.changeVersion(args, {is_newer});");
        for (tab, name, call) in [
            (
                &tab,
                "backup.tbrf",
                "restore(new Blob([bytes]), { cluster: 'restored' })",
            ),
            (&tab, "run.tbrf", "openRun(new Blob([bytes]))"),
            (&simulation, "simulated.tbrf", "openRun(new Blob([bytes]))"),
        ] {
            let open = format!("{changed} await tabraft.{call}");
            let error = error_of(tab.run(&open, json!(released(name)?)).await).context(name)?;
            ensure!(
                error.code == "BAD_FILE" && error.message.contains(words),
                "{name}: {error}"
            );
        }
        let follow_link = format!(
            "{changed} location.hash = 'run=' + btoa(String.fromCharCode(...bytes)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')"
        );
        simulation
            .run(&follow_link, json!(released("simulated.tbrf")?))
            .await?;
        simulation.says("notices", words).await?;
    }
    Ok(())
}
