//! What a backup contains, and what the form *Restore* does with it.

use crate::failures::repairs::hosts;
use crate::header::Header;
use model::api::notice::Cause;
use tabraft_browser_tests::prelude::*;

/// Saves a backup of the tab's cluster in the case's folder, and chooses it in the form of the tab `form`.
async fn choose_backup(case: &Case, tab: &Tab, form: &Tab) -> Result<()> {
    let export = "return [...new Uint8Array(await (await tabraft.exportSnapshot()).arrayBuffer())]";
    let path = case.folder().join("backup.tbrf");
    std::fs::write(&path, tab.query::<Vec<u8>>(export).await?)?;
    form.choose_file("restore-file", &path).await
}

pub async fn a_backup_keeps_its_size(case: &Case) -> Result<()> {
    let five = case.open_healthy(5, "").await?;
    let tab = case.open("other", "&nodes=1").await?;
    choose_backup(case, &five, &tab).await?;
    tab.until("the('restore-nodes').value === '5'").await?;
    let restore = "return (await tabraft.restore(document.querySelector('[data-testid=restore-file]').files[0], { cluster: 'five' })).url";
    let url: String = tab.query(restore).await?;
    five.close().await?;
    tab.go_to(&url).await?;
    tab.healthy(5).await.map(drop)
}

/// Neither a double click nor a later press replaces the success with an error.
pub async fn restore_is_pressed_again(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.put("a", "1").await?;
    choose_backup(case, &tab, &tab).await?;
    tab.execute("const button = document.querySelector('[data-testid=restore-go]'); button.click(); button.click()")
        .await?;
    tab.succeeds("restore-told").await?;
    tab.press("restore-go").await?;
    tab.says("restore-told", "already restored").await?;
    tab.until("the('restore-told').querySelector('a')").await?;
    tab.fill("restore-name", &tab.status().await?.cluster)
        .await?;
    tab.press("restore-go").await?;
    tab.fails("restore-told", "CLUSTER_EXISTS").await.map(drop)
}

/// After a cluster's data was deleted, the page has an empty cluster of the same name. A backup can take its place.
pub async fn a_backup_replaces_an_empty_cluster(case: &Case) -> Result<()> {
    let full = case.open("full", "&nodes=3").await?;
    full.put("a", "1").await?;
    let tab = case.open_healthy(2, "&archive=on").await?;
    tab.put("a", "deleted").await?;
    tab.call("delete", json!(["a"])).await?;
    tab.agreement(2).await?;
    choose_backup(case, &full, &tab).await?;
    tab.fill("restore-name", &tab.status().await?.cluster)
        .await?;
    tab.press("restore-go").await?;
    tab.until("(await globalThis.tabraft?.get('a').catch(() => {})) === '1'")
        .await?;
    tab.healthy(3).await?;

    // A cluster that no tab has open is replaced too, but only if it has no keys.
    let name = tab.status().await?.cluster;
    tab.put("b", "2").await?;
    tab.close().await?;
    let restore = "await tabraft.restore(await tabraft.exportSnapshot(), { cluster: args })";
    let is_closed = format!(
        "(await navigator.locks.query()).held.every((lock) => !lock.name.startsWith('tabraft:{name}:'))"
    );
    full.until(&is_closed).await?;
    let refused = code_of(full.run(restore, json!(name)).await)?;
    ensure!(refused == "CLUSTER_EXISTS", "{refused}");
    let tab = case.open_healthy(3, "").await?;
    tab.ensure_value("b", "2").await?;
    for key in ["a", "b"] {
        tab.call("delete", json!([key])).await?;
    }
    tab.agreement(3).await?;
    tab.close().await?;
    full.until(&is_closed).await?;
    full.run(restore, json!(name)).await?;
    case.open_healthy(3, "").await?.ensure_value("a", "1").await
}

pub async fn a_backup_has_no_temporary_keys(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.put("mine", "1").await?;
    let back_up = "const stop = new AbortController();
        const measured = tabraft.measure({ fault: 'none', trials: 5, signal: stop.signal });
        while ((await tabraft.scan('')).length < 4);
        const file = await tabraft.exportSnapshot();
        stop.abort();
        await measured;
        return (await tabraft.restore(file, { cluster: 'measured' })).keys";
    let keys: u64 = tab.query(back_up).await?;
    ensure!(keys == 1, "the backup has {keys} keys");
    Ok(())
}

pub async fn a_larger_backup_fills_a_spread_cluster(case: &Case) -> Result<()> {
    let five = case.open("five", "&nodes=5").await?;
    five.put("a", "1").await?;
    let [one, two, three] = case.open_three("main", "").await?;
    choose_backup(case, &five, &one).await?;
    five.close().await?;
    one.fill("restore-name", &one.status().await?.cluster)
        .await?;
    one.press("restore-go").await?;
    hosts(&one, &[1, 4]).await?;
    hosts(&two, &[2, 5]).await?;
    hosts(&three, &[3]).await?;
    one.healthy(5).await?;
    one.shows_notices(&[Cause::NewNodes]).await?;
    one.ensure_value("a", "1").await
}

/// The open cluster has a name of the greatest length and no archive. The backup's cluster has one.
pub async fn the_form_follows_the_backup(case: &Case) -> Result<()> {
    let pair = case.open_healthy(2, "&archive=on").await?;
    let query = format!("?nodes=1&cluster={}", "x".repeat(64));
    let tab = case.open_at(&case.server.page(&query)).await?;
    tab.fill("restore-nodes", "3").await?;
    tab.press_key(Key::Backspace).await?;
    choose_backup(case, &pair, &tab).await?;
    tab.until("the('restore-nodes').value === '2' && the('restore-archive').checked")
        .await?;
    tab.press("restore-go").await?;
    tab.succeeds("restore-told").await?;
    let link = "return document.querySelector('[data-testid=restore-told] a').href";
    tab.go_to(&tab.query::<String>(link).await?).await?;
    tab.healthy(2).await?;
    tab.claims("archive", "Complete").await.map(drop)
}
