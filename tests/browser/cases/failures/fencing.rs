//! When a replica has two hosts, they never both write.

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage;

/// A host whose lock is stolen ends and says so, and another host takes the replica. A zombie is a host that
/// doesn't notice that it was replaced. It can't store anything once another host has opened the database.
pub async fn same_id_twice(case: &Case) -> Result<()> {
    let (tab, other) = case.open_with_client().await?;
    let load = Load::start(&other, "load", Shape::default()).await?;
    load.goes_on(&case.server, 50).await?;

    let status = other.status().await?;
    let id = status.followers()[0];
    let epoch = status.node(id)?.epoch;
    let lock = format!("tabraft:{}:node:{id}", status.cluster);
    let steal = "return new Promise((done) => navigator.locks.request(args, { steal: true }, () => {\
                     done(); return new Promise((release) => { harness.release = release; }); }))";
    other.run(steal, json!(lock)).await?;
    failed(&tab, id, "LOCK_LOST").await?;
    let left = storage::replica(&other, id).await?;
    load.goes_on(&case.server, 50).await?;
    let later = storage::replica(&other, id).await?;
    ensure!(left == later, "it kept writing without its lock");
    other.execute("harness.release()").await?;
    other.call("start", json!([id])).await?;
    other.healthy(3).await?;
    let now = other.status().await?;
    let node = now.node(id)?;
    ensure!(node.here && node.epoch > epoch, "{now}");
    ensure!(node.problem.is_empty(), "it still says {:?}", node.problem);

    // The host still has its lock, but another host has opened the database.
    for id in [now.followers()[0], now.leader] {
        let before = storage::claim(&other, id).await?;
        failed(&tab, id, "LOST_EPOCH").await?;
        load.goes_on(&case.server, 50).await?;
        let after = storage::replica(&other, id).await?;
        ensure!(before["wal"] == after["wal"], "the zombie wrote to its log");
        ensure!(
            before["snapshots"] == after["snapshots"],
            "the zombie wrote a snapshot"
        );
        let (one, two) = (storage::epoch(&before)?, storage::epoch(&after)?);
        ensure!(two == one + 1, "epoch {two} after {one}");
        other.call("start", json!([id])).await?;
        other.healthy(3).await?;
        let epoch = other.status().await?.node(id)?.epoch;
        ensure!(epoch == two + 1, "epoch {epoch} after {two}");
    }
    load.goes_on(&case.server, 50).await?;
    load.stop_and_verify(&case.server, &other, 3).await
}

/// Waits until a replica has failed with this code.
async fn failed(tab: &Tab, id: u64, code: &str) -> Result<()> {
    tab.sees(code, |status| {
        let node = status.node(id)?;
        Ok(node.state == "failed" && node.problem_code == code)
    })
    .await?;
    Ok(())
}
