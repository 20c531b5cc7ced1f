//! Opens what a released build has stored.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use tabraft_browser_tests::case::{dist, workspace};
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::server::{MOUNT, Server};

/// Puts an origin's stored data into this one.
const FILL: &str = r#"
    const bytes = (text) => Uint8Array.from(atob(text), (it) => it.charCodeAt(0));
    for (const [name, { version, stores }] of Object.entries(args.databases)) {
        const opening = indexedDB.open(name, version);
        opening.onupgradeneeded = () => Object.keys(stores).forEach((it) => opening.result.createObjectStore(it));
        const database = await new Promise((ok, fail) => {
            opening.onsuccess = () => ok(opening.result);
            opening.onerror = () => fail(opening.error);
        });
        const writing = database.transaction(Object.keys(stores), "readwrite");
        for (const [store, rows] of Object.entries(stores)) {
            for (const [key, value] of rows) {
                writing.objectStore(store).put(value?.bytes ? bytes(value.bytes) : value, key);
            }
        }
        await new Promise((ok, fail) => {
            writing.oncomplete = ok;
            writing.onabort = () => fail(writing.error);
        });
        database.close();
    }
    Object.entries(args.localStorage).forEach(([key, value]) => localStorage.setItem(key, value));
"#;
/// Makes a file from an array of bytes.
const FILE: &str = "const file = new Blob([Uint8Array.from(args)]);";

fn released() -> Result<Vec<PathBuf>> {
    let folders = fs::read_dir(workspace().join("tests/released"))?;
    let mut folders: Vec<PathBuf> = folders.map(|it| Ok(it?.path())).collect::<Result<_>>()?;
    folders.retain(|it| it.is_dir());
    ensure!(!folders.is_empty(), "there are no released builds");
    Ok(folders)
}

fn json_of(path: &PathBuf) -> Result<Value> {
    Ok(serde_json::from_slice(&fs::read(path)?)?)
}

/// Clusters, backups and saved runs of released builds open completely.
pub async fn released_data(case: &Case) -> Result<()> {
    for folder in released()? {
        let expected = json_of(&folder.join("expected.json"))?;
        // Each build's data needs an origin of its own.
        let server = Server::start(&dist(), MOUNT).await?;
        let blank = Tab::open_blank(&case.browser).await?;
        blank.navigate(&server.blank()).await?;
        let origin = json_of(&folder.join("origin.json"))?;
        blank.run(FILL, origin.clone()).await?;

        // All nodes had been stopped.
        let tab = open_all(case, &server, "kept", 3).await?;
        let status = tab.status().await?;
        let node = status.node(status.leader)?;
        ensure!(
            json!(node.keys) == expected["kept"]["keys"],
            "{} keys",
            node.keys
        );
        ensure!(
            json!(node.digest) == expected["kept"]["digest"],
            "digest {}",
            node.digest
        );
        let samples: BTreeMap<String, Option<String>> =
            serde_json::from_value(expected["samples"].clone())?;
        for (key, value) in samples {
            let found = tab.get(&key).await?;
            ensure!(found == value, "{key} is {found:?}, not {value:?}");
        }
        tab.put("written later", "1").await?;
        tab.close().await?;

        let pair = open_all(case, &server, "pair", 2).await?;
        ensure!(json!(pair.get("pair").await?) == expected["pair"]["pair"]);

        let restore =
            format!("{FILE} return (await tabraft.restore(file, {{ cluster: 'restored' }})).keys");
        let keys: Value = pair
            .eval(&restore, json!(fs::read(folder.join("backup.tbrf"))?))
            .await?;
        ensure!(
            keys == expected["backup"]["keys"],
            "the backup has {keys} keys"
        );
        let show = format!("{FILE} await tabraft.openRun(file); await tabraft.closeRun()");
        pair.run(&show, json!(fs::read(folder.join("run.tbrf"))?))
            .await?;
        if let Ok(Value::Array(rows)) = json_of(&folder.join("measured.json")) {
            pair.press("open-measure").await?;
            // Only the newest result shows its table at first.
            pair.until(&format!(
                "document.querySelectorAll('.measured').length === {}",
                rows.len()
            ))
            .await?;
            pair.execute("document.querySelectorAll('[data-testid=group-title][aria-expanded=false]').forEach((title) => title.click())").await?;
            for row in rows {
                // A row whose trials were all discarded has no median.
                let figure = match row["medianWaitMs"].as_f64() {
                    Some(ms) => format!("{:.2} s", ms / 1_000.0),
                    None => format!("{0} of {0} trials not counted", row["planned"]),
                };
                pair.until(&format!(
                    "document.querySelector('.results').textContent.includes('{figure}')"
                ))
                .await?;
            }
        }
        pair.close().await?;
        if expected["archived"].is_object() {
            archive_and_ledger(case, &server, &expected["archived"]).await?;
        }
        if origin["databases"]["tabraft:measured"].is_object() {
            undo_note(case, &server).await?;
        }
        if let Ok(progress) = json_of(&folder.join("progress.json")) {
            blank
                .run(
                    "Object.assign(localStorage, args)",
                    progress["localStorage"].clone(),
                )
                .await?;
            course_progress(case, &server, &progress).await?;
        }
        if let Ok(simulated) = json_of(&folder.join("simulated.json")) {
            simulated_run(case, &server, &simulated).await?;
        }
    }
    Ok(())
}

/// New nodes continue from the archive alone, and the counter from its ledger.
async fn archive_and_ledger(case: &Case, server: &Server, expected: &Value) -> Result<()> {
    let tab = case.open_at(&server.page("?cluster=archived")).await?;
    let restore =
        "for (const id of args) await tabraft.wipe(id); await tabraft.restoreFromArchive()";
    tab.run(restore, expected["nodes"].clone()).await?;
    let keys: BTreeMap<String, String> = serde_json::from_value(expected["keys"].clone())?;
    for (key, value) in &keys {
        tab.ensure_value(key, value).await?;
    }
    let count: u64 = keys["count"].parse()?;
    tab.claims("counter", &format!("saved={count} lost=0"))
        .await?;
    tab.press("keep-writing").await?;
    tab.until(&format!("await tabraft.get('count') > {count}"))
        .await?;
    tab.claims("counter", "lost=0").await?;
    tab.close().await
}

/// A cluster that was measured has a note of what to undo. A new measurement can only begin if it can read that note.
async fn undo_note(case: &Case, server: &Server) -> Result<()> {
    let tab = open_all(case, server, "measured", 3).await?;
    tab.call("measure", json!([{ "fault": "none", "trials": 1 }]))
        .await?;
    tab.close().await
}

/// *Learn* ticks the same lessons as in that build, and continues at the same place.
async fn course_progress(case: &Case, server: &Server, expected: &Value) -> Result<()> {
    let tab = case
        .open_at(&server.page("?nodes=1&host=none#learn"))
        .await?;
    let done = "[...document.querySelectorAll('#learn-all .done > *')].map((it) => it.dataset.testid).sort().join()";
    tab.until(&format!("{done} === {}.join()", expected["done"]))
        .await?;
    tab.until(&format!(
        "the('learn-continue').closest('a').search === {}",
        expected["next"]
    ))
    .await?;
    tab.close().await
}

/// A link to a simulated run leads to the same moment as in the build that made it.
async fn simulated_run(case: &Case, server: &Server, expected: &Value) -> Result<()> {
    let link = expected["link"].as_str().context("there is no link")?;
    let tab = case.open_at(&server.page(link)).await?;
    let look = "const { leader, nodes } = await tabraft.status();
        return { leader, nodes: nodes.map(({ id, state, term, lastIndex, digest }) =>
            ({ id, state, term, lastIndex, digest })) }";
    eventually("the released run", SOON, async || {
        let found: Value = tab.query(look).await?;
        let is_same = found["leader"] == expected["leader"] && found["nodes"] == expected["nodes"];
        ensure!(is_same, "{found}, not {expected}");
        Ok(())
    })
    .await?;
    tab.close().await
}

/// Opens a stored cluster and starts its nodes, which had been stopped.
async fn open_all(case: &Case, server: &Server, cluster: &str, nodes: usize) -> Result<Tab> {
    let url = server.page(&format!("?cluster={cluster}"));
    let tab = case.open_at(&url).await?;
    tab.call_each("start", 1..=nodes as u64).await?;
    tab.agreement(nodes).await?;
    Ok(tab)
}
