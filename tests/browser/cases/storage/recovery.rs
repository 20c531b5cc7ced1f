//! What is recovered from damaged disks, and what the page advises and asks on the way.

use crate::failures::repairs::hosts;
use crate::header::Header;
use model::api::notice::Cause;
use tabraft_browser_tests::prelude::*;

/// Restores the backup of one node under a new name, and returns its number of keys.
async fn keys_in_backup(tab: &Tab, node: u64) -> Result<u64> {
    let restore = "const file = await tabraft.exportSnapshot({ node: args });
        return (await tabraft.restore(file, { cluster: `of-node-${args}`, nodes: 1 })).keys";
    tab.eval(restore, json!(node)).await
}

/// Right after a write, no disk says yet that it is committed.
pub async fn a_backup_of_a_down_node_has_its_last_write(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let end_after_write = "const { index } = await tabraft.put(args.end, '1');
        while ((await tabraft.status()).nodes.find(({ id }) => id === args.id).applied < index);
        await tabraft[args.end](args.id)";
    for (id, end) in [(1, "crash"), (2, "stop")] {
        tab.run(end_after_write, json!({ "id": id, "end": end }))
            .await?;
        ensure!(keys_in_backup(&tab, id).await? == id, "after {end}");
    }
    Ok(())
}

/// No node can start, but each has a snapshot with all keys.
pub async fn damaged_disks_are_read(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    for key in ["a", "b", "c"] {
        tab.put(key, "1").await?;
    }
    tab.agreement(3).await?;
    tab.call_each("snapshot", 1..=3).await?;
    tab.call_each("crash", 1..=3).await?;
    for id in 1..=3 {
        tab.call("corrupt", json!([id, { "where": "middle" }]))
            .await?;
        tab.refuses("start", json!([id]), "DAMAGED").await?;
    }
    ensure!(keys_in_backup(&tab, 2).await? == 3);
    tab.claims("help", "Continue(Data)").await?;
    tab.execute("void tabraft.continueWithRest()").await?;
    hosts(&tab, &[4, 5, 6]).await?;
    tab.shows_notices(&[Cause::NewNodes]).await?;
    tab.ensure_value("c", "1").await
}

/// Chromium keeps a large record in a file of its own. Without that file, a read of all records fails.
pub async fn a_lost_file_costs_only_its_record(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "&revive=manual").await?;
    tab.put("a", "1").await?;
    tab.call("snapshot", json!([1])).await?;
    let random = "const parts = Array.from({ length: 8 }, () => crypto.getRandomValues(new Uint8Array(65536)).toBase64());
        await tabraft.put('large', parts.join(''))";
    tab.execute(random).await?;
    tab.call("stop", json!([1])).await?;
    for folder in std::fs::read_dir(case.browser.profile().join("Default/IndexedDB"))? {
        let folder = folder?.path();
        if folder.extension().is_some_and(|ending| ending == "blob") {
            std::fs::remove_dir_all(folder)?;
        }
    }
    tab.refuses("start", json!([1]), "DAMAGED").await?;
    ensure!(keys_in_backup(&tab, 1).await? == 1);
    Ok(())
}

/// Each button that can lose writes for good asks first, and offers the backups that can be saved at that moment.
pub async fn a_loss_is_confirmed_first(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    tab.put("a", "1").await?;
    tab.agreement(3).await?;
    for (button, cancel) in [
        ("restart-cluster", "keep-cluster"),
        ("open-reset", "reset-keep"),
    ] {
        tab.press(button).await?;
        tab.press("back-up").await?;
        tab.says("back-up-told", "1 key").await?;
        tab.picture(&format!("backup-before-{button}")).await?;
        tab.press(cancel).await?;
    }
    tab.call("crash", json!([1, { "wipe": true }])).await?;
    tab.press("map-open-2").await?;
    tab.press("wipe-2").await?;
    tab.until("the('back-up') ?? the('back-up-2')").await?;
    tab.picture("backup-before-wipe").await?;
    tab.press("confirm-wipe-2").await?;

    tab.claims("help", "Continue(Data)").await?;
    tab.press("help").await?;
    tab.says_all("rest", &["Node 1 has no data", "Node 3 has 1 key"])
        .await?;
    tab.until_focused("keep-continue").await?;
    tab.press("back-up-3").await?;
    tab.says("back-up-told", "1 key").await?;
    tab.picture("loss-dialog").await?;
    tab.press_key(Key::Escape).await?;
    tab.until_focused("help").await?;
    hosts(&tab, &[3]).await?;
    tab.press("help").await?;
    tab.press("confirm-continue").await?;
    hosts(&tab, &[4, 5, 6]).await?;
    tab.ensure_value("a", "1").await
}

/// Two of three disks are damaged while their nodes run. The advice never restarts a node that the majority needs.
pub async fn advice_keeps_the_majority(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("a", "1").await?;
    tab.agreement(3).await?;
    tab.call("corrupt", json!([1])).await?;
    tab.claims("help", "CrashAndStart(1)").await?;
    tab.press("map-open-2").await?;
    tab.press("damage-wal-2").await?;
    tab.says("map-menu", "the majority is lost").await?;
    tab.picture("second-corruption").await?;
    tab.press("confirm-damage-wal-2").await?;
    tab.says("sentence", "nodes 1 and 2").await?;
    // An impatient visitor presses each new advice in the moment in which it appears.
    let press_at_once = "const button = document.querySelector('[data-testid=help]');
        const press = () => button.dataset.claims?.match(/^(CrashAndStart|Replace)/) && button.click();
        new MutationObserver(press).observe(button, { attributeFilter: ['data-claims'] });
        press()";
    tab.execute(press_at_once).await?;
    tab.sees("two new voters", |status| Ok(status.voters()? == [3, 4, 5]))
        .await?;
    tab.ensure_value("a", "1").await
}

/// A move restarts a node, so no button moves a running node whose disk is damaged.
pub async fn a_damaged_node_is_not_moved(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("a", "1").await?;
    tab.agreement(3).await?;
    tab.call_each("corrupt", 1..=2).await?;
    tab.says("sentence", "nodes 1 and 2").await?;
    for (button, id) in [("card-open-tab-2", 2), ("map-side-by-side", 1)] {
        tab.press(button).await?;
        tab.until(&format!(
            "document.body.innerText.includes(`Node {id} can't move`)"
        ))
        .await?;
    }
    tab.healthy(3).await?;
    hosts(&tab, &[1, 2, 3]).await
}

/// Two nodes fail at their start in tabs of their own. Those tabs get their successors, and the first tab doesn't wait for them.
pub async fn successors_of_failed_nodes_have_one_tab(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("a", "1").await?;
    tab.agreement(3).await?;
    let mut others = Vec::new();
    for id in [2, 3] {
        tab.call("corrupt", json!([id])).await?;
        others.push(case.open_host("main", "", id).await?);
        tab.sees_state(id, "failed").await?;
    }
    tab.claims("help", "Continue(Data)").await?;
    // The other tabs get their nodes first, as they do when this one loads slowly.
    let lock = model::protocol::names::opening_lock(&tab.status().await?.cluster);
    let holder = Tab::open_blank(&case.browser).await?;
    holder.navigate(&case.server.blank()).await?;
    let hold =
        "await new Promise((held) => navigator.locks.request(args, () => new Promise(held)))";
    holder.run(hold, json!(lock)).await?;
    tab.press("help").await?;
    tab.press("confirm-continue").await?;
    for (other, id) in others.iter().zip([5, 6]) {
        hosts(other, &[id]).await?;
    }
    holder.close().await?;
    hosts(&tab, &[4]).await?;
    tab.healthy(3).await?;
    tab.call("crash", json!([5])).await?;
    let status = tab.sees_state(5, "stopped").await?;
    let waits = status
        .nodes
        .iter()
        .any(|node| node.problem_code == "HOSTED_ELSEWHERE");
    ensure!(!waits, "{status:?}");
    Ok(())
}
