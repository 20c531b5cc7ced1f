//! Databases that fill up, close, disappear or can't be opened while the page is open.

use std::fs;

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::server::file;

use crate::header::Header;
use view_model::summary::Absence;

/// All disks are full for a while. The page doesn't treat the data as lost. One click starts all nodes,
/// including those of another tab. After a change of the setting, the page starts them by itself.
pub async fn full_disks(case: &Case) -> Result<()> {
    let query = "&nodes=3&revive=manual";
    let tab = case.open("main", &format!("{query}&host=auto")).await?;
    let client = case.open("main", &format!("{query}&host=none")).await?;
    client.healthy(3).await?;
    client.put("before", "1").await?;

    fill_all(&client).await?;
    tab.sees("all nodes to fail", |it| all_failed(it, "STORAGE_FULL"))
        .await?;
    for page in [&tab, &client] {
        page.shows_badge("NoQuorum").await?;
        page.shows_absent(&[1, 2, 3], Absence::Failed(model::Code::StorageFull))
            .await?;
        page.claims("help", "StartAll").await?;
        page.claims("problem-1", "STORAGE_FULL").await?;
    }
    client.press("help").await?;
    client.healthy(3).await?;
    ensure!(tab.hosts(1).await?, "node 1 has left its tab");
    client.ensure_value("before", "1").await?;

    client
        .call("configure", json!([{ "revive": "auto" }]))
        .await?;
    let epochs = epochs(&client.status().await?);
    // The last write is in flight when the disks fill up. It must not be lost.
    let write = "await Promise.all([1, 2, 3].map((it) => tabraft.disk(it, { full: true })));
                 return tabraft.put('during', '2', { timeoutMs: 20_000 })";
    let written = client.begin(write, Value::Null).await?;
    written.outcome(SOON).await?;
    // Two revived nodes can commit it before the third has failed.
    client
        .sees("all nodes to be revived", |status| {
            let now = self::epochs(status);
            Ok(now.iter().zip(&epochs).all(|(now, it)| now > it))
        })
        .await?;
    client.healthy(3).await?;
    tab.ensure_value("during", "2").await?;
    // A script may have been about to start a node that was revived in the meantime. So its first call
    // succeeds, and only the next one fails.
    for page in [&tab, &client] {
        page.call("start", json!([1])).await?;
        let refused = error_of(page.call("start", json!([1])).await)?;
        ensure!(refused.code == "ALREADY_RUNNING", "{refused}");
    }

    // A node that the user stops stays stopped.
    let victim = client.status().await?.followers()[0];
    client
        .call("disk", json!([victim, { "full": true }]))
        .await?;
    client.put("after", "3").await?;
    client.sees_state(victim, "failed").await?;
    client.press(&format!("stop-{victim}")).await?;
    for page in [&tab, &client] {
        page.sees_state(victim, "stopped").await?;
    }
    Ok(())
}

/// A node fails only when it has something to store. The put misses a node whose peers have failed before it, so each is also
/// asked for a snapshot.
async fn fill_all(tab: &Tab) -> Result<()> {
    let fill = "await Promise.all([1, 2, 3].map((it) => tabraft.disk(it, { full: true })));
                await tabraft.put('full', '1', { timeoutMs: 500 }).catch(() => {});
                await Promise.allSettled([1, 2, 3].map((it) => tabraft.snapshot(it)))";
    tab.execute(fill).await?;
    Ok(())
}

fn all_failed(status: &Status, code: &str) -> Result<bool> {
    let mut nodes = status.nodes.iter();
    Ok(nodes.all(|it| it.state == "failed" && it.problem_code == code))
}

fn epochs(status: &Status) -> Vec<u64> {
    status.nodes.iter().map(|it| it.epoch).collect()
}

/// The databases of all nodes are closed while they are in use, in both tabs, as browsers do in background
/// tabs. The nodes reopen them at once and continue.
pub async fn closed_databases(case: &Case) -> Result<()> {
    let one = case.open("main", "&nodes=3&host=1").await?;
    let other = case.open("main", "&nodes=3&host=2,3").await?;
    other.healthy(3).await?;
    other.put("kept", "1").await?;
    let before = epochs(&other.status().await?);
    // Opening a newer version forces all connections to the database to close. Then the upgrade is aborted.
    let close = "const { cluster, nodes } = await tabraft.status();
        await Promise.all(nodes.map(({ id }) => new Promise((done) => {
          const request = indexedDB.open(`tabraft:${cluster}:${id}`, 2);
          request.onupgradeneeded = () => request.transaction.abort();
          request.onerror = done;
        })))";
    one.execute(close).await?;
    one.has_event("restarted", None).await?;
    let status = one
        .sees("all nodes to be restarted", |it| {
            let now = epochs(it);
            Ok(it.ensure_healthy(3).is_ok() && now.iter().zip(&before).all(|(now, it)| now > it))
        })
        .await?;
    ensure!(
        status.node(1)?.here && !status.node(2)?.here,
        "nodes moved to another tab"
    );
    one.ensure_value("kept", "1").await?;
    Ok(())
}

/// The user clears the site's data while the page is open. The page says that the data is gone, and doesn't
/// start nodes that have forgotten their votes.
pub async fn cleared_site(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("gone", "1").await?;
    let page = case.server.page("");
    let origin = page.split('/').take(3).collect::<Vec<_>>();
    let clear = json!({ "origin": origin.join("/"), "storageTypes": "all" });
    tab.cdp("Storage.clearDataForOrigin", clear).await?;
    let status = tab
        .sees("all nodes to notice the loss", |it| {
            all_failed(it, "FORGOTTEN")
        })
        .await?;
    tab.claims("help", "Continue(Nothing)").await?;
    // The page doesn't try to start the old nodes.
    let later = tab.status().await?;
    ensure!(epochs(&later) == epochs(&status));
    tab.press("help").await?;
    tab.press("confirm-continue").await?;
    eventually("a new cluster", SOON, async || {
        let gone = tab.get("gone").await?;
        ensure!(gone.is_none(), "it has the old data");
        Ok(())
    })
    .await?;
    tab.put("new", "1").await?;
    Ok(())
}

/// A newer version of tabraft has changed the database. The page says so, and doesn't blame a private window.
pub async fn newer_database(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let name = tab.status().await?.cluster;
    let raise = "return new Promise((done, fail) => {
          const request = indexedDB.open(args, 2);
          request.onsuccess = () => { request.result.close(); done(); };
          request.onerror = () => fail(request.error);
        })";
    tab.run(raise, json!(format!("tabraft:{name}-later")))
        .await?;
    let later = Tab::open_blank(&case.browser).await?;
    case.keep(&later);
    let url = case.url("main-later", "&nodes=1&host=auto");
    later.navigate(&url).await?;
    later.until("the('notices')?.textContent").await?;
    let refused = error_of(later.execute("await tabraft.ready").await)?;
    ensure!(refused.code == "UNREADABLE_CLUSTER", "{refused}");
    later.says("notices", &refused.message).await?;
    Ok(())
}

/// If Chromium stores IndexedDB in SQLite, there is no LevelDB log to leave behind. So the page must not
/// write megabytes for that.
pub async fn sqlite_has_no_log(case: &Case) -> Result<()> {
    ensure!(
        written_at_first(case).await?,
        "it doesn't leave LevelDB's log behind"
    );
    case.browser.kill().await?;
    let profile = case.browser.profile();
    fs::remove_dir_all(&profile)?;
    fs::create_dir(&profile)?;
    let flags =
        json!({ "browser": { "enabled_labs_experiments": ["idb-sqlite-backing-store@1"] } });
    fs::write(profile.join("Local State"), flags.to_string())?;
    case.browser.restart().await?;
    ensure!(
        !written_at_first(case).await?,
        "it writes although there is no LevelDB log"
    );
    Ok(())
}

/// Whether the origin's first page writes data only to leave the browser's log behind.
async fn written_at_first(case: &Case) -> Result<bool> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    let count = "self.written = 0; self.deleted = [];
        const { put } = IDBObjectStore.prototype;
        IDBObjectStore.prototype.put = function (value, key) {
          // Nodes also store a few bytes with this function.
          if (value?.byteLength > 4096) self.written += value.byteLength;
          return put.call(this, value, key);
        };
        const { deleteDatabase } = IDBFactory.prototype;
        IDBFactory.prototype.deleteDatabase = function (name) {
          const request = deleteDatabase.call(this, name);
          request.addEventListener('success', () => self.deleted.push(name));
          return request;
        };";
    let script = json!({ "source": count });
    tab.cdp("Page.addScriptToEvaluateOnNewDocument", script)
        .await?;
    tab.navigate(&case.url("main", "&nodes=3&host=auto"))
        .await?;
    tab.ready().await?;
    let written = eventually("the check of the log to end", SOON, async || {
        let look = "return self.deleted.includes('tabraft-rotation') ? self.written : null";
        let written: Option<u64> = tab.query(look).await?;
        written.context("it is still running")
    })
    .await?;
    ensure!(written == 0 || written > 4 << 20, "{written} bytes");
    Ok(written > 0)
}

/// The page asks the browser to keep the data after the user's first write, but not before.
pub async fn data_is_kept(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.claims("kept", "MayGo").await?;
    let listen = "harness.asked = 0;
        navigator.storage.persist = async () => { harness.asked++; return true; };
        navigator.storage.persisted = async () => harness.asked > 0;
        return localStorage.getItem('tabraft.asked-to-keep')";
    let asked = tab.execute(listen).await?;
    ensure!(asked.is_null(), "the page asked when it was opened");
    tab.put("experiment/x", "1").await?;
    ensure!(tab.execute("return harness.asked").await? == json!(0));
    tab.put("mine", "1").await?;
    tab.put("mine", "2").await?;
    tab.claims("kept", "Kept").await?;
    ensure!(tab.execute("return harness.asked").await? == json!(1));
    Ok(())
}

/// After Safari's process for storage has ended, all workers of a page fail like this. Only a reload helps.
pub async fn dead_connection(case: &Case) -> Result<()> {
    const DEAD: &[u8] = b"IDBDatabase.prototype.transaction = () => {
        throw new DOMException('Connection to Indexed Database server lost.', 'UnknownError');
    };";
    case.server.behave(|path, found| {
        let before = if path.ends_with("worker_loader.js") {
            DEAD
        } else {
            b""
        };
        Some(file(path, [before, &found?].concat()))
    });
    let tab = case.open("main", "&nodes=1").await?;
    tab.says_all("notices", &["1", "Reload"]).await?;
    case.forget_errors().await
}

/// The page begins to read the archive after the browser has closed it, but before the page hears of that.
pub async fn cleared_during_a_read(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, "&archive=on").await?;
    tab.put("gone", "1").await?;
    tab.says("archive", "gone").await?;
    let other = Tab::open_blank(&case.browser).await?;
    other.navigate(&case.server.blank()).await?;
    // Only a cookie reaches a script that doesn't yield.
    let stall = "Object.defineProperty(document, 'hidden', { value: false });
        const { transaction } = IDBDatabase.prototype;
        IDBDatabase.prototype.transaction = function (...args) {
            if (this.name.endsWith(':archive') && document.cookie.includes('read=stall')) {
                document.cookie = 'read=waits; path=/';
                while (document.cookie.includes('read=waits'));
            }
            return transaction.apply(this, args);
        }";
    tab.execute(stall).await?;
    other
        .execute("document.cookie = 'read=stall; path=/'")
        .await?;
    other
        .until("document.cookie.includes('read=waits')")
        .await?;
    let clear =
        json!({ "origin": other.execute("return origin").await?, "storageTypes": "indexeddb" });
    other.cdp("Storage.clearDataForOrigin", clear).await?;
    other
        .execute("document.cookie = 'read=; path=/; max-age=0'")
        .await?;
    tab.claims("help", "Continue(Nothing)").await?;
    tab.press("help").await?;
    tab.press("confirm-continue").await?;
    eventually("a new cluster", SOON, async || {
        tab.ensure_absent("gone").await
    })
    .await?;
    tab.put("new", "1").await.map(drop)
}
