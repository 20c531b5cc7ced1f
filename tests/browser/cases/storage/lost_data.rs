//! Stored data that the browser loses.

use std::fs;
use std::path::PathBuf;

use crate::header::Header;
use model::api::notice::Cause;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage;

/// The header of a LevelDB record of 112 bytes. The contents are missing.
const TORN: [u8; 7] = [0x11, 0x22, 0x33, 0x44, 0x70, 0x00, 0x01];

/// Chromium is killed after it has written a record's header to its log, but not the contents. After a
/// restart it would append to this log, and at the next start it would delete all data of the origin. To
/// prevent that, the page makes Chromium begin a new log.
pub async fn torn_browser_log(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let load = Load::start(&tab, "first", Shape::default()).await?;
    load.goes_on(&case.server, 100).await?;
    case.browser.kill().await?;
    let torn = log_of(case)?;
    let mut bytes = fs::read(&torn)?;
    bytes.extend(TORN);
    fs::write(&torn, bytes)?;

    case.browser.restart().await?;
    let tab = case.open_healthy(3, "").await?;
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
    let tab = case.open_healthy(3, "").await?;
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
    let tab = case.open_healthy(3, "").await?;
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
    tab.ensure_value("a", "1").await?;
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
    tab.refuses("continueWithRest", json!([]), "NOT_LOST")
        .await?;
    for id in [1, 2] {
        tab.call("stop", json!([id])).await?;
        tab.call("corrupt", json!([id, { "what": "wal", "where": "last" }]))
            .await?;
        tab.refuses("start", json!([id]), "DAMAGED").await?;
    }
    let told = error_of(tab.call("replace", json!([1])).await)?.message;
    ensure!(told.contains("tabraft.continueWithRest()"), "{told}");
    let put = tab.call("put", json!(["b", "1", { "timeoutMs": 500 }]));
    let told = error_of(put.await)?.message;
    ensure!(told.contains("tabraft.continueWithRest()"), "{told}");
    tab.claims("problem-1", "DAMAGED").await?;
    // The messages leave room for all rows.
    tab.until("the('node-3').getBoundingClientRect().bottom <= the('node-3').closest('.rows').getBoundingClientRect().bottom + 1").await?;
    tab.claims("help", "Continue(Data)").await?;
    let client = case.open("main", "&host=none").await?;
    tab.press("help").await?;
    tab.press("confirm-continue").await?;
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
        tab.ensure_value("a", "1").await?;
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
    tab.claims("help", "Continue(Nothing)").await?;
    tab.press("help").await?;
    tab.press("confirm-continue").await?;
    tab.until("(await tabraft.status()).leader > 6").await?;
    tab.put("a", "2").await?;
    other.ensure_value("mine", "1").await?;
    Ok(())
}

/// All databases of a cluster are gone at once. The page starts a new cluster and says what happened.
pub async fn lost_databases(case: &Case) -> Result<()> {
    let other = case.open("other", "&nodes=1&host=auto").await?;
    let tab = case.open_healthy(3, "").await?;
    tab.put("a", "1").await?;
    let before = storage::registry(&other, &tab.status().await?.cluster).await?;
    let name = tab.status().await?.cluster;
    tab.close().await?;
    let delete = deletion("name === `tabraft:${args}` || name.startsWith(`tabraft:${args}:`)");
    other.run(&delete, json!(name)).await?;

    let tab = case.open("main", "&nodes=3&host=auto").await?;
    tab.shows_notices(&[Cause::LostCluster]).await?;
    tab.healthy(3).await?;
    ensure!(storage::registry(&other, &name).await? != before);
    tab.ensure_absent("a").await?;
    tab.put("a", "2").await?;
    // The page says it only once.
    tab.reload().await?;
    tab.healthy(3).await?;
    tab.ensure_value("a", "2").await?;
    tab.shows_notices(&[]).await
}
