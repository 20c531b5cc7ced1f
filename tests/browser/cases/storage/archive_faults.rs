//! An archive that is damaged, ahead or nearly full, and what else happens around a restore.

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::processes;
use tabraft_browser_tests::runner::number_from;
use view_model::summary::{Claim, Observation};

use super::archive::{ON, WIPE_ALL, has_only_disks};
use crate::failures::repairs::hosts;
use crate::header::Header;
use crate::lessons::experiments::WHOLE;

/// Changes the WAL of a disk without tabraft.
const CHANGE_WAL: &str = "const changeWal = async (disk, change) => {
        const opening = indexedDB.open(`tabraft:${(await tabraft.status()).cluster}:${disk}`);
        await new Promise((done) => (opening.onsuccess = done));
        const writing = opening.result.transaction('wal', 'readwrite');
        change(writing.objectStore('wal'));
        await new Promise((done) => (writing.oncomplete = done));
        opening.result.close();
    };";

/// The leader's own check of a large archive is a minute away.
pub async fn archive_is_checked_before_a_wipe(case: &Case) -> Result<()> {
    // The run erases disks only in a cluster of its own.
    let link = format!("?cluster=try-endurance-lesson&nodes=2{ON}&experiment=endurance");
    let tab = case.open_at(&case.server.page(&link)).await?;
    tab.healthy(2).await?;
    tab.execute("await tabraft.put('large', 'x'.repeat(1 << 20))")
        .await?;
    tab.execute(&format!(
        "{CHANGE_WAL} await changeWal('archive', (wal) => wal.put(new Uint8Array(20), 2))"
    ))
    .await?;
    tab.put("x", "saved").await?;
    let run = "return (await tabraftExperiments.run('endurance', { deaths: 6 })).every((row) => row.holds)";
    ensure!(
        tab.begin(run, json!(null))
            .await?
            .outcome(2 * WHOLE)
            .await?
            == true
    );
    tab.ensure_value("x", "saved").await
}

/// A freeze only blocks a database if it falls between a request and its commit, which the next case rarely hits.
pub async fn reader_begins_no_transaction(case: &Case) -> Result<()> {
    let host = case.open_healthy(2, &format!("{ON}&view=none")).await?;
    let index = &host.put("x", "saved").await?["index"];
    let reader = Tab::open_blank(&case.browser).await?;
    case.keep(&reader);
    let source = "window.reads = [];
        const { transaction } = IDBDatabase.prototype, { postMessage } = Worker.prototype;
        IDBDatabase.prototype.transaction = function (...args) {
            if (this.objectStoreNames.contains('wal')) reads.push(this.name);
            return transaction.apply(this, args);
        };
        Worker.prototype.postMessage = function (message) {
            if (message.ReadDisk) reads.push(`disk ${message.ReadDisk.node}`);
            postMessage.call(this, message);
        }";
    reader
        .cdp(
            "Page.addScriptToEvaluateOnNewDocument",
            json!({ "source": source }),
        )
        .await?;
    reader.go_to(&case.url("main", "&host=none")).await?;
    reader.says("archive", "saved").await?;
    ensure!(reader.call("archive", json!([])).await?["lastIndex"] == *index);
    for disk in [json!([1]), json!(["archive"])] {
        let read = reader.call("readDisk", disk).await?;
        ensure!(read.to_string().contains("saved"), "{read}");
    }
    let reads: Vec<String> = reader.query("return reads").await?;
    ensure!(reads.is_empty(), "it has read {reads:?}");
    // Without a writer, it reads for itself.
    host.close().await?;
    ensure!(reader.call("archive", json!([])).await?["state"] == "complete");
    Ok(())
}

/// The tab shows the archive and reads a disk.
pub async fn frozen_reader_blocks_nothing(case: &Case) -> Result<()> {
    let host = case.open_healthy(2, &format!("{ON}&view=none")).await?;
    host.execute("for (const key of 'ab') (async () => { for (;;) await tabraft.put(key, 'x', { timeoutMs: 120000 }) })()").await?;
    let reader = case.open("main", "&host=none").await?;
    let renderer = case.browser.renderer_of(&reader.window).await?;
    // The driver hides it for the calls below.
    reader.execute("Object.defineProperty(document, 'hidden', { value: false }); setInterval(() => tabraft.readDisk(1).catch(() => {}), 500)").await?;
    let put = || {
        host.execute(
            "for (let n = 0; n < 5; n++) await tabraft.put('x', '1', { timeoutMs: 15000 })",
        )
    };
    for round in 1..=number_from("FREEZES", 40)? {
        put().await?;
        processes::freeze(&[renderer], true);
        let result = put().await;
        processes::freeze(&[renderer], false);
        result.with_context(|| format!("freeze {round}"))?;
    }
    Ok(())
}

pub async fn restore_ends_an_addition(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, ON).await?;
    tab.put("x", "1").await?;
    tab.call("link", json!([1, 2, { "delayMs": 200 }])).await?;
    let script = "const added = tabraft.addNode().catch((error) => error.code);
        while (!(await tabraft.status()).nodes.some(({ id, state }) => id === 3 && state === 'running'));
        await Promise.all([1, 2].map((id) => tabraft.crash(id, { wipe: true })));
        await tabraft.restoreFromArchive();
        return added";
    tab.begin(script, json!(null)).await?.outcome(WHOLE).await?;
    ensure!(tab.add_node(None, false).await? == 6);
    tab.healthy(3).await?;
    has_only_disks(&tab, &[4, 5, 6]).await
}

pub async fn archive_is_ahead(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, ON).await?;
    tab.put("x", "old").await?;
    let script = "const last = await Promise.all([1, 2].map(async (id) => (await tabraft.readDisk(id)).records.at(-1).seq));
        for (const value of ['a', 'b', 'new']) await tabraft.put('x', value);
        for (const id of [1, 2]) await tabraft.stop(id);
        for (const id of [1, 2]) await changeWal(id, (wal) => wal.delete(IDBKeyRange.lowerBound(last[id - 1], true)))";
    tab.execute(&format!("{CHANGE_WAL} {script}")).await?;
    tab.reload().await?;
    tab.call_each("start", [1, 2]).await?;
    let script = "await tabraft.put('y', '1', { timeoutMs: 60000 }); return tabraft.get('x')";
    let read = tab.begin(script, json!(null)).await?;
    tab.shows_claim(Claim::Page(Observation::ArchiveIsAhead))
        .await?;
    tab.picture("archive-ahead").await?;
    tab.press("help").await?;
    ensure!(read.outcome(SOON).await? == "new");
    tab.shows_badge("Healthy").await.map(drop)
}

/// The counter goes on, too, although its ledger was in the lost database.
pub async fn restore_without_a_record(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, ON).await?;
    tab.press("keep-writing").await?;
    tab.until("await tabraft.get('count') > 1").await?;
    let name = format!("tabraft:{}", tab.status().await?.cluster);
    tab.execute(WIPE_ALL).await?;
    let delete = "for (const end of [':1', ':2', '']) await new Promise((done) => (indexedDB.deleteDatabase(args + end).onsuccess = done))";
    tab.run(delete, json!(name)).await?;
    tab.claims("help", "Restore").await?;
    tab.press("help").await?;
    hosts(&tab, &[3, 4]).await?;
    tab.claims("counter", "NoneLost").await.map(drop)
}

pub async fn backup_gets_an_archive(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, "").await?;
    tab.put("x", "1").await?;
    let restore = "const cluster = `${(await tabraft.status()).cluster}-2`;
        return (await tabraft.restore(await tabraft.exportSnapshot(), { cluster, archive: true })).url";
    tab.go_to(&tab.query::<String>(restore).await?).await?;
    tab.put("y", "2").await?;
    tab.execute(&format!("{WIPE_ALL}; await tabraft.restoreFromArchive()"))
        .await?;
    tab.ensure_value("x", "1").await
}

pub async fn old_addresses_find_their_nodes(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, ON).await?;
    tab.call("replace", json!([2])).await?;
    tab.put("x", "1").await?;
    tab.execute(&format!("{WIPE_ALL}; await tabraft.restoreFromArchive()"))
        .await?;
    hosts(&case.open("main", "&host=4").await?, &[7]).await
}
