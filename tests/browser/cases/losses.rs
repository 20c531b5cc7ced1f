//! Stored data that the browser loses.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use serde_json::json;
use tabraft_browser_tests::case::Case;
use tabraft_browser_tests::load::{self, Load, Shape};
use tabraft_browser_tests::storage;
use tabraft_browser_tests::tab::{code_of, error_of};
use tabraft_browser_tests::wait::{SOON, eventually};

/// The header of a LevelDB record of 112 bytes. The contents are missing.
const TORN: [u8; 7] = [0x11, 0x22, 0x33, 0x44, 0x70, 0x00, 0x01];

/// Chromium is killed after it has written a record's header to its log, but not the contents. After a
/// restart it would append to this log, and at the next start it would delete all data of the origin. To
/// prevent that, the page makes Chromium begin a new log.
pub async fn torn_browser_log(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    tab.healthy(3).await?;
    let load = Load::start(&tab, "first", Shape::default()).await?;
    load.goes_on(&case.server, 100).await?;
    case.browser.kill().await?;
    let torn = log_of(case)?;
    let mut bytes = fs::read(&torn)?;
    bytes.extend(TORN);
    fs::write(&torn, bytes)?;

    case.browser.restart().await?;
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    tab.healthy(3).await?;
    load::verify(&case.server, &tab, "first").await?;
    // Many writes would also make Chromium begin a new log, but this tab writes nothing.
    eventually("the torn log to be deleted", SOON, async || {
        ensure!(!torn.exists(), "it still exists");
        Ok(())
    })
    .await?;
    let load = Load::start(&tab, "second", Shape::default()).await?;
    load.goes_on(&case.server, 100).await?;
    case.browser.kill().await?;

    case.browser.restart().await?;
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    tab.healthy(3).await?;
    for load in ["first", "second"] {
        load::verify(&case.server, &tab, load).await?;
    }
    Ok(())
}

/// The log to which Chromium currently writes the databases of this test's origin.
fn log_of(case: &Case) -> Result<PathBuf> {
    let url = case.server.blank();
    let port = url.split([':', '/']).nth(4).context("no port")?;
    let folder = format!("Default/IndexedDB/http_127.0.0.1_{port}.indexeddb.leveldb");
    let folder = case.browser.profile().join(folder);
    let files = fs::read_dir(&folder).context("this browser has no LevelDB")?;
    let files = files.flatten().map(|it| it.path());
    let log = files.filter(|it| it.extension().is_some_and(|it| it == "log"));
    log.max()
        .with_context(|| format!("there is no log in {}", folder.display()))
}

/// Deletes the databases for which `is_wanted`, an expression, is true.
fn deletion(is_wanted: &str) -> String {
    format!(
        "for (const {{ name }} of await indexedDB.databases()) {{
          if (!({is_wanted})) continue;
          await new Promise((ok, fail) => {{
            const request = indexedDB.deleteDatabase(name);
            request.onsuccess = ok;
            request.onerror = () => fail(request.error);
          }});
        }}"
    )
}

/// Only the cluster's own database is gone. Its nodes still know who belongs to it, so nothing is lost.
pub async fn lost_record(case: &Case) -> Result<()> {
    let other = case.open("other", "&nodes=1").await?;
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    tab.healthy(3).await?;
    let new = tab.add_node(None, false).await?;
    tab.call("removeNode", json!([1])).await?;
    tab.put("a", "1").await?;
    tab.agreement(3).await?;
    let name = tab.status().await?.cluster;
    tab.close().await?;
    other
        .run(&deletion("name === `tabraft:${args}`"), json!(name))
        .await?;
    let tab = case.open("main", "").await?;
    tab.healthy(3).await?;
    ensure!(tab.get("a").await?.as_deref() == Some("1"));
    ensure!(
        tab.add_node(None, false).await? == new + 1,
        "an id was used again"
    );
    Ok(())
}

/// A majority has lost its data. One button continues with what is left, or without anything, and changes no
/// other cluster.
pub async fn lost_majority(case: &Case) -> Result<()> {
    let other = case.open("other", "&nodes=1").await?;
    other.healthy(1).await?;
    other.put("mine", "1").await?;
    let tab = case.open("main", "&nodes=3&revive=manual").await?;
    tab.healthy(3).await?;
    tab.put("a", "1").await?;
    tab.agreement(3).await?;
    let refused = code_of(tab.call("continueWithRest", json!([])).await)?;
    ensure!(refused == "NOT_LOST", "{refused}");
    for id in [1, 2] {
        tab.call("stop", json!([id])).await?;
        tab.call("corrupt", json!([id, { "what": "wal", "where": "last" }]))
            .await?;
        ensure!(code_of(tab.call("start", json!([id])).await)? == "DAMAGED");
    }
    let told = error_of(tab.call("replace", json!([1])).await)?.message;
    ensure!(told.contains("tabraft.continueWithRest()"), "{told}");
    let put = tab.call("put", json!(["b", "1", { "timeoutMs": 500 }]));
    let told = error_of(put.await)?.message;
    ensure!(told.contains("tabraft.continueWithRest()"), "{told}");
    tab.shows("problem-1", "the damage", |it| {
        it.contains("What is left of its data")
    })
    .await?;
    // The messages leave room for all rows.
    tab.until("the('node-3').getBoundingClientRect().bottom <= the('node-3').closest('.rows').getBoundingClientRect().bottom + 1").await?;
    tab.shows("sentence", "what is left", |it| {
        it.contains("New nodes can continue with that of node 3.")
    })
    .await?;
    let client = case.open("main", "&host=none").await?;
    tab.press("help").await?;
    // Both tabs have been reloaded.
    for tab in [&tab, &client] {
        eventually("the new nodes", SOON, async || {
            let status = tab.status().await?;
            let members: Vec<u64> = status
                .nodes
                .iter()
                .filter(|it| it.member)
                .map(|it| it.id)
                .collect();
            ensure!(members == [4, 5, 6] && status.leader > 3, "{members:?}");
            Ok(())
        })
        .await?;
        ensure!(tab.get("a").await?.as_deref() == Some("1"));
    }
    client.close().await?;

    let name = tab.status().await?.cluster;
    tab.close().await?;
    other
        .run(
            &deletion("name.startsWith(`tabraft:${args}:`)"),
            json!(name),
        )
        .await?;
    let tab = case.open("main", "").await?;
    tab.shows("sentence", "that nothing is left", |it| {
        it.contains("No node has its data")
    })
    .await?;
    tab.press("help").await?;
    eventually("the new nodes", SOON, async || {
        let leader = tab.status().await?.leader;
        ensure!(leader > 6, "{leader}");
        Ok(())
    })
    .await?;
    tab.put("a", "2").await?;
    ensure!(other.get("mine").await?.as_deref() == Some("1"));
    Ok(())
}

/// All databases of a cluster are gone at once. The page starts a new cluster and says what happened.
pub async fn lost_databases(case: &Case) -> Result<()> {
    let other = case.open("other", "&nodes=1&host=auto").await?;
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    tab.healthy(3).await?;
    tab.put("a", "1").await?;
    let before = storage::registry(&other, &tab.status().await?.cluster).await?;
    let name = tab.status().await?.cluster;
    tab.close().await?;
    let delete = deletion("name === `tabraft:${args}` || name.startsWith(`tabraft:${args}:`)");
    other.run(&delete, json!(name)).await?;

    let tab = case.open("main", "&nodes=3&host=auto").await?;
    tab.shows("notices", "that the cluster was lost", |it| {
        it.contains(&name) && it.contains("is gone")
    })
    .await?;
    tab.healthy(3).await?;
    ensure!(storage::registry(&other, &name).await? != before);
    ensure!(
        tab.get("a").await?.is_none(),
        "the old cluster's value is still there"
    );
    tab.put("a", "2").await?;
    // The page says it only once.
    tab.reload().await?;
    tab.healthy(3).await?;
    ensure!(tab.get("a").await?.as_deref() == Some("2"));
    let look = "return document.querySelector('[data-testid=notices]')?.innerText ?? ''";
    let notices: String = tab.eval(look, json!(null)).await?;
    ensure!(!notices.contains("is gone"), "{notices}");
    Ok(())
}
