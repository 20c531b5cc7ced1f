//! A cluster with an archive loses its disks, its archive or its record.

use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::processes;
use tabraft_browser_tests::runner::number_from;
use tabraft_browser_tests::storage::databases;
use view_model::summary::{Absence, Claim, Left};

use crate::failures::repairs::hosts;
use crate::header::Header;
use crate::lessons::experiments::WHOLE;
use crate::lessons::guided::{announces, begin, done, explains, show, waits};

pub const ON: &str = "&archive=on";
pub const WIPE_ALL: &str = "await Promise.all((await tabraft.status()).nodes.map(({ id }) => tabraft.crash(id, { wipe: true })))";

/// Waits until the cluster has only its record, its archive and the disks of these nodes.
pub async fn has_only_disks(tab: &Tab, ids: &[u64]) -> Result<()> {
    let prefix = format!("tabraft:{}:", tab.status().await?.cluster);
    eventually("no old disks", SOON, async || {
        let mut found = Vec::from_iter(
            databases(tab)
                .await?
                .iter()
                .filter_map(|name| name.strip_prefix(&prefix)?.parse::<u64>().ok()),
        );
        found.sort_unstable();
        ensure!(found == ids, "there are {found:?}");
        Ok(())
    })
    .await
}

/// One press restores, and each tab gets a new node. A write that has waited meanwhile keeps its session.
pub async fn archive_brings_both_nodes_back(case: &Case) -> Result<()> {
    let first = case.open_healthy(2, ON).await?;
    let second = case.open_host("main", "", 2).await?;
    second.put("x", "1").await?;
    second
        .call("snapshot", json!([second.healthy(2).await?]))
        .await?;
    second.says("archive-snapshot", "x = 1").await?;
    second.put("y", "2").await?;
    second.says("archive-wal", "y = 2").await?;
    second
        .refuses("restoreFromArchive", json!([]), "NOT_LOST")
        .await?;

    second.press("wipe-disks").await?;
    second.press("confirm-wipe-disks").await?;
    second.shows_absent(&[1, 2], Absence::LostData).await?;
    second.claims("help", "Restore").await?;
    second
        .refuses("continueWithRest", json!([]), "NOT_LOST")
        .await?;
    let swap = second
        .begin(
            "return (await tabraft.cas('y', '2', '3', { timeoutMs: 60000 })).swapped",
            json!(null),
        )
        .await?;
    second.press("help").await?;
    ensure!(swap.outcome(SOON).await? == true);
    hosts(&first, &[3]).await?;
    hosts(&second, &[4]).await?;
    second.until("new URLSearchParams(location.search).get('host') === '4' && (await tabraft.traffic()).sessions === 1").await?;

    // One lost disk of two needs it, too. Of two calls at once, one does the work.
    second.call("crash", json!([3, { "wipe": true }])).await?;
    second
        .execute("await Promise.all([tabraft.restoreFromArchive(), tabraft.restoreFromArchive()])")
        .await?;
    hosts(&second, &[6]).await?;
    second.shows_badge("Healthy").await?;
    second.ensure_value("x", "1").await?;
    first.ensure_value("y", "3").await?;
    second.refuses("addNode", json!([1]), "ID_USED").await?;
    has_only_disks(&second, &[5, 6]).await
}

/// Replies wait while it is broken, the leader fills it after a loss, and nobody restores from a damaged one.
pub async fn archive_fails(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, ON).await?;
    tab.put("x", "1").await?;
    tab.press("break-archive").await?;
    tab.claims("help", "RepairArchive").await?;
    let put = tab
        .begin(
            "return tabraft.put('x', '2', { timeoutMs: 60000 })",
            json!(null),
        )
        .await?;
    tab.until("await tabraft.get('x', { consistency: 'stale' }) === '2'")
        .await?;
    tab.refuses("get", json!(["x", { "timeoutMs": 500 }]), "TIMEOUT")
        .await?;
    ensure!(
        !put.is_over().await?,
        "the write was acknowledged without the archive"
    );
    tab.press("help").await?;
    put.outcome(SOON).await?;

    for harm in ["wipe", "corrupt"] {
        tab.call(harm, json!(["archive"])).await?;
        tab.until("(await tabraft.archive()).state === 'complete'")
            .await?;
        tab.says("archive-snapshot", "x = 2").await?;
    }

    tab.put("y", "lost").await?;
    tab.execute(WIPE_ALL).await?;
    for button in ["archive-inside", "damage-archive", "confirm-archive"] {
        tab.press(button).await?;
    }
    tab.shows_claim(Claim::MajorityLost(Left::Data)).await?;
    tab.refuses("restoreFromArchive", json!([]), "ARCHIVE_LOST")
        .await?;
    tab.press("help").await?;
    tab.press("confirm-continue").await?;
    hosts(&tab, &[3, 4]).await?;
    tab.ensure_value("x", "2").await?;
    tab.ensure_absent("y").await?;
    tab.claims("archive", "Complete").await.map(drop)
}

/// A restore is interrupted after each step, and then the browser loses every database but the archive.
pub async fn archive_outlives_tabs_and_records(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, ON).await?;
    tab.put("x", "1").await?;
    tab.execute(WIPE_ALL).await?;
    for step in ["shut-out", "snapshot", "wal"] {
        tab.call("restoreFromArchive", json!([{ "until": step }]))
            .await?;
        tab.reload().await?;
        tab.shows_badge("Restoring").await?;
    }
    has_only_disks(&tab, &[1, 2, 7, 8]).await?;
    tab.press("help").await?;
    tab.ensure_value("x", "1").await?;
    has_only_disks(&tab, &[9, 10]).await?;

    let name = format!("tabraft:{}", tab.status().await?.cluster);
    tab.call_each("stop", [9, 10]).await?;
    let delete = "for (const end of [':9', ':10', '']) await new Promise((done) => (indexedDB.deleteDatabase(args + end).onsuccess = done))";
    tab.run(delete, json!(name)).await?;
    tab.go_to(&case.url("main", "&host=1,2")).await?;
    tab.claims("help", "Restore").await?;
    tab.press("help").await?;
    hosts(&tab, &[11, 12]).await?;
    tab.ensure_value("x", "1").await?;
    tab.shows_notices(&[]).await
}

pub async fn archive_is_refused(case: &Case) -> Result<()> {
    case.open_healthy(3, "").await?;
    for query in ["&engine=sim", ""] {
        let tab = case.open("main", &format!("{ON}{query}")).await?;
        tab.shows_notices(&[model::api::notice::Cause::BadParameter])
            .await?;
        tab.refuses("breakArchive", json!([]), "UNSUPPORTED")
            .await?;
    }
    Ok(())
}

pub async fn archive_of_many_keys(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, ON).await?;
    let fill = "for (let first = 0; first < 100000; first += 2000) {
            await Promise.all(Array.from({ length: 2000 }, (_, n) => tabraft.put(`load/${first + n}`, `${first + n}`, { timeoutMs: 60000 })));
        }";
    tab.begin(fill, json!(null)).await?.outcome(WHOLE).await?;
    tab.execute(WIPE_ALL).await?;
    tab.call("restoreFromArchive", json!([])).await?;
    let count = "return (await tabraft.scan('load/', { limit: 100000, timeoutMs: 60000 })).filter(([key, value]) => key === `load/${value}`).length";
    ensure!(tab.query::<u64>(count).await? == 100_000);
    Ok(())
}

/// Nodes in two tabs lose both disks `RESTORES` times under writes. Nothing is lost or applied twice, and nothing piles up.
pub async fn archive_long(case: &Case) -> Result<()> {
    /// Each writer counts with compare-and-swap, and stores each number under a key of its own, too.
    const WRITE: &str = "harness.saved = [];
        await Promise.all(['a', 'b', 'c'].map(async (name) => {
            for (let n = 1, patient = { timeoutMs: 60000 }; !harness.isOver; n++) {
                if (!(await tabraft.cas(name, n > 1 ? `${n - 1}` : null, `${n}`, patient)).swapped) throw new Error(`${name} is not ${n - 1}`);
                await tabraft.put(`load/${name}${n}`, 'saved', patient);
                harness.saved.push(`load/${name}${n}`);
            }
        }));
        const found = new Map(await tabraft.scan('load/', { limit: 100000 }));
        return [2 * harness.saved.length, harness.saved.filter((key) => !found.has(key)), (await tabraft.check()).linearizable]";
    let restores = number_from("RESTORES", 100)?;
    case.open_healthy(2, &format!("{ON}&snapshot_entries=250"))
        .await?;
    let tab = case.open_host("main", "&snapshot_entries=250", 2).await?;
    let renderer = case.browser.renderer_of(&tab.window).await?;
    let writes = tab.begin(WRITE, json!(null)).await?;
    let mut memory = Vec::new();
    for round in 1..=restores {
        let saved: u64 = tab.query("return harness.saved.length").await?;
        tab.until(&format!("harness.saved.length > {saved} + 6"))
            .await?;
        tab.execute(&format!("{WIPE_ALL}; await tabraft.restoreFromArchive()"))
            .await?;
        if round % restores.div_ceil(5) == 0 {
            tab.cdp("HeapProfiler.collectGarbage", json!({})).await?;
            memory.push(processes::memory_bytes(renderer) >> 20);
        }
    }
    tab.execute("harness.isOver = true").await?;
    let (saved, missing, is_linearizable): (u64, Vec<String>, bool) =
        serde_json::from_value(writes.outcome(WHOLE).await?)?;
    println!("  {restores} restores, {saved} writes; the tab had {memory:?} MiB");
    ensure!(
        missing.is_empty() && is_linearizable,
        "missing: {missing:?}"
    );
    ensure!(memory[memory.len() - 1] < memory[0] * 3 / 2 && tab.status().await?.nodes.len() == 2);
    has_only_disks(&tab, &[2 * restores + 1, 2 * restores + 2]).await
}

/// Makes the manual's picture of a restore.
pub async fn pictures_of_the_archive(case: &Case) -> Result<()> {
    let tab = case
        .open_at(
            &case
                .server
                .page("?cluster=try-both-disks-lesson&nodes=2&archive=on&experiment=both-disks"),
        )
        .await?;
    tab.on_screen(Screen::new(1280, 720, false)).await?;
    tab.healthy(2).await?;
    begin(&tab, "both-disks").await?;
    show(&tab, 0).await?;
    waits(&tab, 1).await?;
    tab.press("wipe-disks").await?;
    tab.press("confirm-wipe-disks").await?;
    done(&tab, 1).await?;
    show(&tab, 2).await?;
    announces(&tab, 3).await?;
    tab.press("next-it").await?;
    explains(&tab, 3).await?;
    tab.screenshot(&workspace().join("docs/pictures/archive.png"))
        .await
}
