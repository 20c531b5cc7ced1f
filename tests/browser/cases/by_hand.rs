//! Everything that can be done to a cluster with the page alone.

use std::path::PathBuf;

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage;

/// Takes a snapshot, adds a learner, promotes it, transfers leadership, removes, wipes, saves, restores and
/// replaces, all with the page's buttons. Each one describes its result in words.
pub async fn from_the_page(case: &Case) -> Result<()> {
    let query = "&nodes=3&host=auto&revive=manual";
    let tab = case.open("main", query).await?;
    let leader = tab.healthy(3).await?;
    for key in ["apple", "banana", "cherry"] {
        tab.fill("key", key).await?;
        tab.fill("value", "ripe").await?;
        tab.press_put().await?;
    }
    for id in 1..=3 {
        tab.press(&format!("more-{id}")).await?;
    }

    tab.press(&format!("snapshot-{leader}")).await?;
    tab.says(&format!("node-{leader}"), "Snapshot taken at index")
        .await?;

    tab.press("add-learner").await?;
    tab.says("nodes-told", "Node 4 has joined").await?;
    tab.shows("node-4/role", "a learner", |it| {
        let role = it.to_lowercase();
        role.contains("learner") || role.contains("listener")
    })
    .await?;
    tab.press("more-4").await?;
    tab.press("promote-4").await?;
    tab.says("node-4", "Promoted.").await?;
    tab.press("transfer-4").await?;
    tab.says("node-4", "It became leader.").await?;
    tab.says("sentence", "Node 4 leads").await?;

    // The page asks first. Answering no changes nothing.
    tab.press("remove-1").await?;
    tab.press("keep-remove-1").await?;
    ensure!(
        tab.status().await?.node(1)?.member,
        "the node was removed anyway"
    );
    tab.press("remove-1").await?;
    tab.press("confirm-remove-1").await?;
    tab.says("problem-1", "was removed from the cluster")
        .await?;
    tab.press("wipe-1").await?;
    tab.press("confirm-wipe-1").await?;
    tab.until("!the('node-1')").await?;

    // Damage a node's log, then replace the node.
    tab.press("stop-2").await?;
    tab.says("rows-told", "Stopped.").await?;
    tab.press("damage-wal-2").await?;
    tab.press("confirm-damage-wal-2").await?;
    tab.says("node-2", "One bit of the last record is flipped.")
        .await?;
    tab.press("start-2").await?;
    tab.says("problem-2", "damaged").await?;
    tab.press("replace-2").await?;
    tab.press("confirm-replace-2").await?;
    tab.sees("the new node to become a voter", |it| {
        Ok(it.voters()? == [3, 4, 5])
    })
    .await?;
    tab.shows("node-5/role", "a follower", |it| {
        it.to_lowercase().contains("follower")
    })
    .await?;

    let file = save(case, &tab).await?;
    tab.choose_file("restore-file", &file).await?;
    let cluster = format!("{}-again", tab.status().await?.cluster);
    tab.fill("restore-name", &cluster).await?;
    tab.press("restore-go").await?;
    tab.says("restore-told", "Restored: 3 keys").await?;
    let databases = storage::databases(&tab).await?;
    ensure!(databases.contains(&format!("tabraft:{cluster}")));
    let restored = case.open("main-again", query).await?;
    restored.healthy(3).await?;
    restored.ensure_value("cherry", "ripe").await?;
    // Restoring under the same name again is refused, and the page says why.
    tab.press("restore-go").await?;
    tab.says("restore-told", "CLUSTER_EXISTS").await?;

    tab.put("after all", "1").await?;
    tab.agreement(3).await?;
    for key in ["apple", "banana", "cherry"] {
        ensure!(tab.get_stale(key, 5).await?.as_deref() == Some("ripe"));
    }
    Ok(())
}

/// Clicks the button that saves a snapshot, and returns the file.
async fn save(case: &Case, tab: &Tab) -> Result<PathBuf> {
    let folder = case.folder().join("downloads");
    std::fs::create_dir_all(&folder)?;
    let allow = json!({ "behavior": "allow", "downloadPath": folder });
    tab.cdp("Browser.setDownloadBehavior", allow).await?;
    tab.press("export").await?;
    let text = tab.says("cluster-told", "Saved as").await?;
    eventually("the file", SOON, async || {
        let entry = std::fs::read_dir(&folder)?
            .next()
            .context("there is no file")??;
        let name = entry.file_name().to_string_lossy().into_owned();
        ensure!(text.contains(&name), "{name:?}, but the page says {text:?}");
        ensure!(entry.metadata()?.len() > 0, "the file is empty");
        Ok(entry.path())
    })
    .await
}
