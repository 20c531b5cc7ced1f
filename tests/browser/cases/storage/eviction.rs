//! The browser deletes nothing of the visitor's by itself, and neither does the page.

use super::archive::WIPE_ALL;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::room::with_room;

/// The page stores the time of its request just before it calls `navigator.storage.persist()`.
pub const HAS_ASKED: &str = "localStorage.getItem('tabraft.asked-to-keep') !== null";

const MEASURE: &str = "return (await tabraft.measure({ fault: 'none', trials: 1 })).startedMs";
const STORED_ROWS: &str =
    "Object.keys(localStorage).filter((key) => key.startsWith('tabraft.measurement/'))";

/// Makes the tab's origin one that has never asked. A profile that many tests have used may have granted its request already.
pub async fn forget_asking(tab: &Tab) -> Result<()> {
    if tab.browser.kind == Kind::Chromium {
        let origin = tab.execute("return origin").await?;
        let refusal = json!({ "origin": origin, "permission": { "name": "persistent-storage" }, "setting": "denied" });
        tab.cdp("Browser.setPermission", refusal).await?;
    }
    tab.execute("localStorage.removeItem('tabraft.asked-to-keep')")
        .await?;
    tab.until("!await navigator.storage.persisted()").await
}

/// Opens a cluster that has a key, in a page that has never asked for persistent storage.
async fn open_unasked(case: &Case, nodes: usize, query: &str) -> Result<Tab> {
    let tab = case.open_healthy(nodes, query).await?;
    tab.put("mine", "1").await?;
    tab.agreement(nodes).await?;
    tab.until(HAS_ASKED).await?;
    forget_asking(&tab).await?;
    tab.reload().await?;
    tab.healthy(nodes).await?;
    Ok(tab)
}

pub async fn a_restored_backup_is_kept(case: &Case) -> Result<()> {
    let tab = open_unasked(case, 1, "").await?;
    tab.execute("await tabraft.restore(await tabraft.exportSnapshot(), { cluster: 'kept' })")
        .await?;
    tab.until(HAS_ASKED).await
}

pub async fn data_from_the_archive_is_kept(case: &Case) -> Result<()> {
    let tab = open_unasked(case, 2, "&archive=on").await?;
    tab.execute(&format!("{WIPE_ALL}; await tabraft.restoreFromArchive()"))
        .await?;
    tab.until(HAS_ASKED).await
}

pub async fn the_rest_of_the_data_is_kept(case: &Case) -> Result<()> {
    let tab = open_unasked(case, 2, "&revive=manual").await?;
    tab.call("crash", json!([1, { "wipe": true }])).await?;
    tab.call("continueWithRest", json!([])).await?;
    tab.until(HAS_ASKED).await
}

/// A write that times out may still be committed.
pub async fn an_unanswered_write_is_kept(case: &Case) -> Result<()> {
    let tab = case.open_healthy(2, "").await?;
    tab.isolate(1, 2).await?;
    error_of(
        tab.call("put", json!(["load/1", "mine", { "timeoutMs": 200 }]))
            .await,
    )?;
    tab.until(HAS_ASKED).await
}

pub async fn a_node_in_a_room_is_kept(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let teacher = room.teacher().await?;
        teacher.put("mine", "1").await?;
        teacher.until(HAS_ASKED).await
    })
    .await
}

/// A new row deletes no older one, not even one that this build can't read.
pub async fn measured_rows_stay(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.execute(MEASURE).await?;
    let add_older = format!(
        "const row = JSON.parse(localStorage[{STORED_ROWS}[0]]);
        for (let n = 0; n < 100; n++) localStorage[`tabraft.measurement/${{--row.startedMs}}.000`] = JSON.stringify(row);
        localStorage[`tabraft.measurement/${{--row.startedMs}}.000`] = 'unreadable'"
    );
    tab.execute(&add_older).await?;
    tab.execute(MEASURE).await?;
    let stored: usize = tab.query(&format!("return {STORED_ROWS}.length")).await?;
    ensure!(stored == 103, "{stored} rows are stored");
    tab.press("open-measure").await?;
    let shown = "document.querySelectorAll('[data-testid=group]').length";
    tab.until(&format!("{shown} === 10")).await?;
    tab.press("older-rows").await?;
    tab.until(&format!("{shown} === 20")).await?;
    tab.until(HAS_ASKED).await
}

/// A row that doesn't fit into the storage is shown, and is stored once the visitor has deleted another one.
pub async fn a_row_outlives_full_storage(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.execute(MEASURE).await?;
    // Trailing spaces make the first row take all the room.
    let fill = format!(
        "const [key] = {STORED_ROWS};
        for (let size = 1 << 23; size >= 1; size /= 2) try {{ localStorage[key] += ' '.repeat(size); }} catch {{}}
        return key"
    );
    let first = tab.execute(&fill).await?;
    let error = error_of(tab.execute(MEASURE).await)?;
    tab.press("open-measure").await?;
    tab.until("document.querySelectorAll('[data-testid=group]').length === 2")
        .await?;
    ensure!(error.message.contains("until you close"), "{error}");

    let delete_first = "const older = document.querySelectorAll('[data-testid=group]')[1];
        older.querySelector('[data-testid=group-title]').click();
        while (!older.querySelector('td > button')) await new Promise(requestAnimationFrame);
        older.querySelector('td > button').click()";
    tab.execute(delete_first).await?;
    tab.until(&format!(
        "{STORED_ROWS}.length === 1 && {STORED_ROWS}[0] !== {first}"
    ))
    .await
}
