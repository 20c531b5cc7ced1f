//! The panel with a node's memory and disk, and `tabraft.readDisk`.

use tabraft::wal::{Record, Snapshot};
use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage;

const MARKUP: &str = "<img src=x>";

/// Both tables of node `args`, read without tabraft.
const STORED: &str = r#"
    const done = (request) => new Promise((ok) => { request.onsuccess = () => ok(request.result); });
    const database = await done(indexedDB.open(`tabraft:${(await tabraft.status()).cluster}:${args}`));
    const read = (name) => done(database.transaction(name).objectStore(name).getAll());
    const tables = [await read("wal"), await read("snapshots")];
    database.close();
    return tables.map((rows) => rows.map((bytes) => [...bytes]));
"#;

/// The numbers of each record that is drawn, and the index and the pairs of each snapshot.
const DRAWN: &str = r#"
    const all = (root, selector, read) => [...root.querySelectorAll(selector)].map(read);
    return [
        all(document, "[data-testid=records] [data-seq]", (row) => [+row.dataset.seq,
            ...all(row, ".number", (it) => +it.textContent.replace(/\D/g, "")), ...all(row, ".cell", (it) => +it.dataset.index)]),
        all(document, ".inside .snapshot", (row) => [+row.dataset.index, all(row, "code", (it) => it.textContent)]).reverse(),
    ];
"#;

async fn shows_stored(tab: &Tab, id: u64) -> Result<()> {
    eventually("the panel to show the database", SOON, async || {
        let [records, snapshots]: [Vec<Vec<u8>>; 2] = tab.eval(STORED, json!(id)).await?;
        let (rows, boxes): (Vec<Vec<u64>>, Value) = tab.query(DRAWN).await?;
        ensure!(rows.len() >= 3);
        for (row, bytes) in rows.iter().rev().zip(records.iter().rev()).take(4) {
            let Record {
                seq,
                hard_state,
                entries,
                ..
            } = Record::decode(bytes)?;
            let mut stored = vec![seq, hard_state.term, hard_state.vote, hard_state.commit];
            stored.extend(entries.iter().map(|entry| entry.index));
            ensure!(*row == stored, "{row:?} is drawn for {stored:?}");
        }
        let mut stored = Vec::new();
        for bytes in &snapshots {
            let Snapshot { index, store, .. } = Snapshot::decode(bytes)?;
            let pairs = store
                .scan("", 9)
                .into_iter()
                .map(|(key, value)| format!("{key} = {}", String::from_utf8_lossy(&value)));
            stored.push((index, Vec::from_iter(pairs)));
        }
        ensure!(boxes == json!(stored), "{boxes} is drawn for {stored:?}");
        Ok(())
    })
    .await
}

async fn draws(tab: &Tab, selector: &str) -> Result<()> {
    tab.until(&format!(
        "!!document.querySelector('.inside:not([hidden]) {selector}')"
    ))
    .await
}

async fn shows_sources(tab: &Tab, sources: &str) -> Result<()> {
    tab.until(&format!("[...document.querySelectorAll('.memory .pair')].map((it) => it.dataset.source).join() === '{sources}'")).await
}

/// Returns a follower that has `x` in its snapshot and `y` in its WAL.
async fn prepare(tab: &Tab) -> Result<u64> {
    let id = others(tab.healthy(3).await?, 3)[0];
    tab.put_stored(id, "x", MARKUP).await?;
    tab.call("snapshot", json!([id])).await?;
    tab.put_stored(id, "y", "2").await?;
    Ok(id)
}

async fn crash_and_recover(tab: &Tab, id: u64) -> Result<()> {
    tab.call("crash", json!([id])).await?;
    draws(tab, ".memory.empty").await?;
    tab.says("disk-snapshot", MARKUP).await?;
    tab.put("z", "3").await?;
    tab.call("start", json!([id])).await?;
    shows_sources(tab, "Snapshot,Wal,Leader").await?;
    for (step, sources) in [
        (1, "Snapshot"),
        (3, "Snapshot,Wal"),
        (2, "Snapshot"),
        (4, "Snapshot,Wal,Leader"),
    ] {
        tab.press(&format!("recovery-{step}")).await?;
        shows_sources(tab, sources).await?;
    }
    Ok(())
}

/// A tab that hosts no node shows the real rows, by keyboard. Looking changes neither the disk nor the cluster.
pub async fn inside_shows_indexed_db(case: &Case) -> Result<()> {
    let _host = case.open_healthy(3, "&revive=manual&view=none").await?;
    let tab = case
        .open("main", "&nodes=3&host=none&revive=manual")
        .await?;
    let id = prepare(&tab).await?;
    let before = (storage::replica(&tab, id).await?, tab.status().await?.term);
    tab.focus(&format!("inside-{id}")).await?;
    tab.press_key(Key::Enter).await?;
    shows_stored(&tab, id).await?;
    tab.says("memory-data", MARKUP).await?;
    ensure!(before == (storage::replica(&tab, id).await?, tab.status().await?.term));
    tab.call("crash", json!([id])).await?;
    draws(&tab, ".memory.empty").await?;
    shows_stored(&tab, id).await?;
    ensure!(before.0 == storage::replica(&tab, id).await?);
    tab.call("start", json!([id])).await?;
    crash_and_recover(&tab, id).await?;
    shows_stored(&tab, id).await?;
    tab.press_key(Key::Escape).await?;
    tab.until_focused(&format!("inside-{id}")).await
}

pub async fn inside_a_simulated_node(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim&revive=manual").await?;
    let id = prepare(&tab).await?;
    tab.press(&format!("inside-{id}")).await?;
    crash_and_recover(&tab, id).await?;
    tab.bring_axe().await?;
    for screen in [Screen::new(390, 664, true), Screen::new(1280, 800, false)] {
        ensure!(tab.on_screen(screen).await? <= screen.width);
        let found = tab.violations().await?;
        ensure!(!found.iter().any(|it| it.is_serious()), "{found:?}");
    }
    tab.call("disk", json!([id, { "full": true }])).await?;
    tab.put("w", "4").await?;
    draws(&tab, ".wall.full").await
}

/// A slow write, a full disk, a second host and damage each have their own picture.
pub async fn inside_of_broken_disks(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let id = prepare(&tab).await?;
    tab.press(&format!("inside-{id}")).await?;
    tab.call("disk", json!([id, { "delayMs": 60_000 }])).await?;
    tab.put("slow", "1").await?;
    draws(&tab, ".writing .cell").await?;
    tab.call("crash", json!([id])).await?;
    for wall in ["full", "fenced"] {
        tab.call("start", json!([id])).await?;
        tab.put_stored(id, "y", wall).await?;
        if wall == "full" {
            tab.call("disk", json!([id, { "full": true }])).await?;
        } else {
            storage::claim(&tab, id).await?;
        }
        let index = tab.put(wall, "1").await?["index"].clone();
        draws(&tab, &format!(".wall.{wall}")).await?;
        draws(&tab, &format!(".refused [data-index=\"{index}\"]")).await?;
    }
    tab.call("corrupt", json!([id, { "what": "snapshot" }]))
        .await?;
    draws(&tab, ".snapshot.damaged").await?;
    tab.call("start", json!([id])).await?;
    draws(&tab, ".recovery:not([hidden])").await?;
    tab.press("recovery-1").await?;
    draws(&tab, ".snapshot.damaged + .older.active").await?;
    tab.call("stop", json!([id])).await?;
    tab.call("corrupt", json!([id, { "where": "middle" }]))
        .await?;
    tab.refuses("start", json!([id]), "DAMAGED").await?;
    let seq = tab.call("readDisk", json!([id])).await?["damage"]["seq"].clone();
    draws(&tab, &format!(".damaged[data-seq=\"{seq}\"]")).await
}

/// Pages stay small with values of 1 MiB, and together they have every record and every key.
pub async fn read_disk_in_bounded_pages(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "&view=none").await?;
    tab.execute("for (let n = 0; n < 14; n++) await tabraft.put(`key${n}`, 'v'.repeat(1 << 20)); await tabraft.snapshot(1); await tabraft.stop(1)").await?;
    let (mut options, mut listed) = (json!({}), Vec::new());
    loop {
        let page = tab.call("readDisk", json!([1, options])).await?;
        ensure!(page.to_string().len() < 20_000 && (page["older"] != 0 || !listed.is_empty()));
        let records = page["records"].as_array().context("no records")?;
        listed.splice(..0, records.iter().map(|record| record["seq"].to_string()));
        if page["older"] == 0 {
            break;
        }
        options = json!({ "before": records[0]["seq"] });
    }
    ensure!(
        storage::replica(&tab, 1).await?["wal"]
            .iter()
            .map(|(seq, _)| seq)
            .eq(&listed),
        "{listed:?}"
    );
    let page = tab
        .call("readDisk", json!([1, { "skipPairs": 13 }]))
        .await?;
    let data = &page["snapshots"][1]["content"]["data"];
    ensure!(
        data["keys"] == 14
            && data["pairs"][0]["key"] == "key9"
            && data["pairs"][0]["bytes"] == 1 << 20,
        "{data}"
    );
    tab.refuses("readDisk", json!([9]), "NO_SUCH_NODE").await?;
    tab.refuses("readDisk", json!([1, { "limit": 0 }]), "BAD_ARGUMENT")
        .await
}

/// Makes the README's picture of a recovery.
pub async fn pictures_of_a_disk(case: &Case) -> Result<()> {
    let tab = case.open_at(&case.server.page("")).await?;
    tab.on_screen(Screen::new(1280, 800, false)).await?;
    let id = others(tab.healthy(3).await?, 3)[0];
    tab.put_stored(id, "x", "1").await?;
    tab.call("snapshot", json!([id])).await?;
    tab.put_stored(id, "y", "2").await?;
    tab.press(&format!("inside-{id}")).await?;
    tab.call("crash", json!([id])).await?;
    draws(&tab, ".memory.empty").await?;
    tab.put("z", "3").await?;
    tab.call("start", json!([id])).await?;
    shows_sources(&tab, "Snapshot,Wal,Leader").await?;
    shows_stored(&tab, id).await?;
    tab.screenshot(&workspace().join("docs/pictures/disk.png"))
        .await
}
