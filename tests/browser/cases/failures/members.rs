//! Members join and leave. A member that has forgotten its vote can't return.

use crate::header::Header;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage;
use tabraft_browser_tests::wait::CALL_TIMEOUT_MS;
use view_model::summary::Absence;

/// Under load, a learner joins and is promoted, a follower is removed and wiped, the leader is removed, and
/// leadership is transferred. No write fails or is lost.
pub async fn members_change(case: &Case) -> Result<()> {
    let (tab, client) = case.open_with_client().await?;
    let shape = Shape {
        timeout_ms: CALL_TIMEOUT_MS,
        ..Shape::default()
    };
    let options = json!({ "timeoutMs": CALL_TIMEOUT_MS });
    let load = Load::start(&client, "load", shape).await?;
    load.goes_on(&case.server, 50).await?;

    let new = client.add_node(None, true).await?;
    ensure!(new == 4, "the first new id is {new} instead of 4");
    client
        .sees("a learner that keeps up", |status| {
            let node = status.node(new)?;
            let close = status.progress_of(new)?.matched + 100 >= status.progress_of(1)?.matched;
            let knows = status.node(status.leader)?.learners == [new];
            Ok(node.role == "learner" && node.here && node.member && close && knows)
        })
        .await?;
    load.goes_on(&case.server, 50).await?;
    client.call("promote", json!([new, options])).await?;
    has_voters(&client, &[1, 2, 3, 4]).await?;
    client.healthy(4).await?;

    let status = client.status().await?;
    let leaving = status.followers().into_iter().find(|id| *id != new);
    let leaving = leaving.context("there is no follower")?;
    remove(&client, leaving).await?;
    tab.claims(&format!("problem-{leaving}"), "REMOVED").await?;
    client.refuses("start", json!([leaving]), "REMOVED").await?;
    client.call("wipe", json!([leaving])).await?;
    for one in [&tab, &client] {
        one.sees("it to disappear", |it| Ok(it.node(leaving).is_err()))
            .await?;
    }
    load.goes_on(&case.server, 50).await?;

    let old = client.healthy(3).await?;
    remove(&client, old).await?;
    let (next, _) = client.leader_other_than(&[old]).await?;
    load.goes_on(&case.server, 50).await?;
    client.call("wipe", json!([old])).await?;

    let status = client
        .sees("two voters", |it| Ok(it.voters()?.len() == 2))
        .await?;
    let heir = status.followers().first().copied();
    let heir = heir.context("there is no follower")?;
    client
        .call("transferLeader", json!([heir, options]))
        .await?;
    let leads = client.status().await?.leader;
    ensure!(
        leads == heir,
        "node {leads} leads after {next} instead of {heir}"
    );
    load.goes_on(&case.server, 50).await?;

    load.stop_without_failures().await?;
    client.agreement(2).await?;
    load::verify(&case.server, &tab, "load").await?;
    Ok(())
}

/// Waits until the leader has exactly these voters.
async fn has_voters(tab: &Tab, wanted: &[u64]) -> Result<()> {
    let what = format!("the voters {wanted:?}");
    tab.sees(&what, |status| Ok(status.voters()? == wanted))
        .await?;
    Ok(())
}

/// Removes a node and waits until its status says so.
async fn remove(tab: &Tab, id: u64) -> Result<()> {
    tab.call("removeNode", json!([id, { "timeoutMs": CALL_TIMEOUT_MS }]))
        .await?;
    tab.sees("the node to be removed", |status| {
        let node = status.node(id)?;
        let says = node.problem_code == "REMOVED";
        let out = !status.voters()?.contains(&id);
        Ok(!node.member && says && out && node.state != "running")
    })
    .await?;
    Ok(())
}

/// The smallest and the largest possible cluster become healthy.
pub async fn sizes(case: &Case) -> Result<()> {
    for size in [1, 9] {
        let query = format!("&nodes={size}&host=auto");
        let tab = case.open(&format!("of-{size}"), &query).await?;
        tab.healthy(size).await?;
        tab.put("k", "v").await?;
        tab.ensure_value("k", "v").await?;
        let status = tab.status().await?;
        ensure!(status.quorum == size as u64 / 2 + 1, "{}", status.quorum);
        tab.agreement(size).await?;
    }
    Ok(())
}

/// A member that has lost its disk can neither start with its old id nor join again with it.
pub async fn forgotten_never_votes(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("before", "1").await?;
    tab.agreement(3).await?;
    let lost = tab.status().await?.followers()[0];

    tab.call("crash", json!([lost])).await?;
    tab.call("wipe", json!([lost])).await?;
    tab.shows_absent(&[lost], Absence::LostData).await?;
    for _ in 0..2 {
        tab.refuses("start", json!([lost]), "FORGOTTEN").await?;
    }
    let node = format!("problem-{lost}");
    tab.claims(&node, "FORGOTTEN").await?;
    tab.put("without it", "1").await?;
    let code = code_of(tab.add_node(Some(lost), false).await)?;
    // Both codes are right: it is still a member, and its id has been used.
    ensure!(
        ["ID_USED", "ALREADY_MEMBER"].contains(&code.as_str()),
        "adding it: {code}"
    );
    let disk = storage::replica(&tab, lost).await?;
    ensure!(storage::count(&disk, "wal") == 0, "it wrote to its log");

    tab.call("removeNode", json!([lost])).await?;
    let left = others(lost, 3);
    has_voters(&tab, &left).await?;
    tab.refuses("start", json!([lost]), "REMOVED").await?;
    tab.agreement(2).await?;
    tab.ensure_value("before", "1").await?;
    Ok(())
}

/// A flipped bit in a replica's newest snapshot does no harm, because the older snapshot and the log replace
/// it. But a flipped bit in a log record stops the replica for good. The error names the record, the stored
/// bytes stay as they are, and a new replica takes its place.
pub async fn damaged_replaced(case: &Case) -> Result<()> {
    let query = "&nodes=3&host=auto&snapshot_entries=50&catchup_entries=20";
    let tab = case.open("main", query).await?;
    tab.healthy(3).await?;
    let shape = Shape {
        writes: 200,
        ..Shape::default()
    };
    Load::complete(&tab, "load", shape).await?;
    tab.agreement(3).await?;

    let victim = tab.status().await?.followers()[0];
    let stored = storage::replica(&tab, victim).await?;
    ensure!(storage::count(&stored, "snapshots") == 2, "{stored:?}");
    tab.call("stop", json!([victim])).await?;
    let newest = json!([victim, { "what": "snapshot", "where": "last" }]);
    tab.call("corrupt", newest).await?;
    tab.call("start", json!([victim])).await?;
    tab.has_problem(victim, "DAMAGED").await?;
    tab.put("after the snapshot", "1").await?;
    tab.agreement(3).await?;

    tab.call("stop", json!([victim])).await?;
    let last = json!([victim, { "what": "wal", "where": "last" }]);
    tab.call("corrupt", last).await?;
    let damaged = storage::replica(&tab, victim).await?;
    let mut said = vec![];
    for _ in 0..2 {
        let error = error_of(tab.call("start", json!([victim])).await)?;
        ensure!(error.code == "DAMAGED", "starting it: {error}");
        ensure!(
            error.message.contains("record"),
            "the error doesn't name the record: {error}"
        );
        said.push(error.message);
    }
    let later = case.open("main", "&host=none").await?;
    later.shows_absent(&[victim], Absence::LostData).await?;
    later.close().await?;
    ensure!(said[0] == said[1], "{said:?}");
    let kept = storage::replica(&tab, victim).await?;
    ensure!(kept["wal"] == damaged["wal"], "its log was changed");
    ensure!(
        kept["snapshots"] == damaged["snapshots"],
        "its snapshots were changed"
    );
    tab.says(&format!("problem-{victim}"), &said[0]).await?;

    let new: u64 = tab
        .eval("return tabraft.replace(args)", json!(victim))
        .await?;
    ensure!(new == 4, "the new replica is {new} instead of 4");
    tab.sees("the new replica to take its place", |status| {
        let voters = status.voters()?;
        Ok(voters.contains(&new) && !voters.contains(&victim) && !status.node(victim)?.member)
    })
    .await?;
    tab.put("after all", "1").await?;
    tab.agreement(3).await?;
    load::verify(&case.server, &tab, "load").await?;
    Ok(())
}

pub async fn hopeless_transfers_are_refused(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let id = tab.status().await?.followers()[0];
    let refuses = async |reason| {
        let error = error_of(tab.call("transferLeader", json!([id])).await)?;
        ensure!(
            error.code == "TRANSFER_FAILED" && error.message.contains(reason),
            "{error}"
        );
        tab.put("x", reason).await.map(drop)
    };
    tab.isolate(id, 3).await?;
    refuses("cut off").await?;
    tab.call("heal", json!([])).await?;
    tab.call("disk", json!([id, { "delayMs": 60_000 }])).await?;
    tab.claims("sentence", "Hung").await?;
    refuses("disk").await
}

/// A round trip between two nodes takes 1.6 seconds. The calls that need a majority still work, with their default timeouts.
pub async fn members_change_over_slow_links(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let slow = json!([{ "tickMs": 500, "linkDelayMs": 800 }]);
    tab.call("configure", slow).await?;
    let calls = "await tabraft.exportSnapshot();
        await tabraft.removeNode(await tabraft.addNode())";
    let calls = tab.begin(calls, Value::Null).await?;
    calls.outcome(4 * SOON).await.map(drop)
}
