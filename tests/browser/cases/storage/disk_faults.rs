//! Disks that are full, slow or fail now and then, and the steps of a write.

use std::collections::BTreeMap;

use tabraft_browser_tests::prelude::*;

/// A replica repeats aborted disk writes. One with a slow disk doesn't slow the others down. One with a full
/// disk says so and ends, whether it leads or not. It can be started again when there is space.
pub async fn disk_faults(case: &Case) -> Result<()> {
    let (tab, client) = case.open_with_client().await?;
    let load = Load::start(&client, "load", Shape::default()).await?;
    load.goes_on(&case.server, 50).await?;
    let follower = client.status().await?.followers()[0];
    let epoch = client.status().await?.node(follower)?.epoch;

    client
        .call("disk", json!([follower, { "failNext": 2 }]))
        .await?;
    let applied = client.status().await?.node(follower)?.applied;
    client
        .sees("the follower to continue", |status| {
            let node = status.node(follower)?;
            ensure!(node.state == "running" && node.epoch == epoch);
            Ok(node.applied > applied + 20)
        })
        .await?;

    client
        .call("disk", json!([follower, { "delayMs": 400 }]))
        .await?;
    load.goes_on(&case.server, 10).await?;
    // On a busy machine, writes sometimes wait for other reasons.
    eventually("writes that don't wait for the disk", SOON, async || {
        load.forget_gap().await?;
        load.goes_on(&case.server, 100).await?;
        let gap = load.tally().await?.gap_ms;
        ensure!(gap < 400.0, "writes waited {gap} ms for the slow disk");
        Ok(())
    })
    .await?;
    client.call("disk", json!([follower, {}])).await?;

    full(&tab, &client, follower).await?;
    load.goes_on(&case.server, 50).await?;
    client.call("start", json!([follower])).await?;
    let leader = client.healthy(3).await?;
    full(&tab, &client, leader).await?;
    client.leader_other_than(&[leader]).await?;
    load.goes_on(&case.server, 50).await?;
    client.call("start", json!([leader])).await?;
    client.healthy(3).await?;
    load.goes_on(&case.server, 50).await?;
    load.stop_and_verify(&case.server, &client, 3).await
}

/// Fills a replica's disk and waits until the replica has failed and the page says why.
async fn full(tab: &Tab, client: &Tab, id: u64) -> Result<()> {
    client.call("disk", json!([id, { "full": true }])).await?;
    let status = client.sees_state(id, "failed").await?;
    let problem = status.node(id)?.problem.clone();
    ensure!(
        status.node(id)?.problem_code == "STORAGE_FULL" && !problem.is_empty(),
        "{status}"
    );
    tab.says(&format!("problem-{id}"), &problem).await?;
    Ok(())
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Step {
    node: u64,
    step: String,
    at_ms: f64,
}

/// The steps of a chosen write are known for each replica, and are in the right order.
pub async fn steps_of_a_write(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=1,2").await?;
    case.open("main", "&nodes=3&host=3").await?;
    let leader = tab.healthy(3).await?;
    tab.put("before", "1").await?;
    let written = tab.put("chosen", "1").await?;
    let index = written["index"]
        .as_u64()
        .context("the answer has no index")?;
    tab.put("after", "1").await?;
    tab.agreement(3).await?;

    let of_leader = [
        ("proposed", "sent"),
        ("proposed", "persisted"),
        ("sent", "committed"),
        ("committed", "applied"),
        ("applied", "replied"),
    ];
    let of_follower = [("received", "persisted"), ("received", "applied")];
    let steps = eventually("all steps", SOON, async || {
        let look = "return tabraft.events({ index: args })";
        let steps: Vec<Step> = tab.eval(look, json!(index)).await?;
        let mut by_node = BTreeMap::<u64, BTreeMap<String, f64>>::new();
        for it in steps {
            let known = by_node.entry(it.node).or_default();
            ensure!(
                known.insert(it.step.clone(), it.at_ms).is_none(),
                "a step was reported twice"
            );
        }
        ensure!(by_node.len() == 3, "{by_node:?}");
        for (id, at) in &by_node {
            let due: &[(&str, &str)] = match *id == leader {
                true => &of_leader,
                false => &of_follower,
            };
            for (before, after) in due {
                let (Some(one), Some(other)) = (at.get(*before), at.get(*after)) else {
                    bail!("node {id} lacks {before} or {after}: {at:?}");
                };
                ensure!(one <= other, "node {id}: {before} after {after}: {at:?}");
            }
        }
        Ok(by_node)
    })
    .await?;
    // All tabs share the machine's clock. So no follower has the entry before it was sent, and a majority has
    // stored it before it is committed.
    let sent = steps[&leader]["proposed"];
    let committed = steps[&leader]["committed"];
    let kept = |at: &BTreeMap<String, f64>| at["persisted"] <= committed + 1.0;
    let majority = steps.values().filter(|at| kept(at)).count();
    ensure!(
        majority >= 2,
        "it was committed before a majority had stored it: {steps:?}"
    );
    for (id, at) in &steps {
        let first = at.values().copied().fold(f64::INFINITY, f64::min);
        ensure!(
            first >= sent - 1.0,
            "node {id} had it before it was sent: {steps:?}"
        );
    }
    Ok(())
}

pub async fn hidden_tab_gets_a_last_status(case: &Case) -> Result<()> {
    let hidden = case.open("main", "&nodes=1&host=none&view=none").await?;
    hidden
        .execute("Object.defineProperty(document, 'hidden', { value: true })")
        .await?;
    let tab = case.open("main", "&host=1&view=none").await?;
    tab.healthy(1).await?;
    let fail = "const { index } = await tabraft.put('x', '1');
        await tabraft.disk(1, { full: true });
        await tabraft.put('x', '2', { timeoutMs: 300 }).catch(() => {});
        return index";
    let index: u64 = tab.query(fail).await?;
    hidden.sees_state(1, "failed").await?;
    hidden
        .until(&format!(
            "(await tabraft.status()).nodes[0].applied === {index}"
        ))
        .await
}
