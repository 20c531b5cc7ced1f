//! Slow and hanging disks, members that are removed at a bad moment, and long pauses. A cluster that can have
//! a leader gets one.

use tabraft_browser_tests::prelude::*;

/// With slow disks, writes take longer, but the leader stays. A leader whose disk hangs hands over.
pub async fn slow_and_hung_disks(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3").await?;
    let leader = tab.healthy(3).await?;
    let term = tab.status().await?.term;
    let slow = json!({ "delayMs": 1500 });
    for id in 1..=3 {
        tab.call("disk", json!([id, slow])).await?;
    }
    let patient = json!({ "timeoutMs": 20_000 });
    for key in ["a", "b"] {
        tab.call("put", json!([key, "1", patient])).await?;
    }
    let status = tab.status().await?;
    let now = (status.leader, status.term);
    ensure!(
        now == (leader, term),
        "the leader and the term are {now:?}, not {leader} and {term}"
    );

    for id in 1..=3 {
        let fault = match id == leader {
            true => json!({ "delayMs": 60_000 }),
            false => json!({}),
        };
        tab.call("disk", json!([id, fault])).await?;
    }
    tab.call("put", json!(["c", "1", patient])).await?;
    tab.leader_other_than(&[leader]).await?;
    tab.ensure_value("b", "1").await?;
    crate::views::results::has_row(&tab, "is_disk_handover: true").await
}

/// One of two voters is removed and ends. The other one crashes before it has stored the removal, but becomes
/// the leader after its restart.
pub async fn one_of_two_removed(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=2").await?;
    tab.healthy(2).await?;
    tab.put("before", "1").await?;
    tab.call("transferLeader", json!([2])).await?;
    tab.call("disk", json!([2, { "delayMs": 700 }])).await?;
    tab.execute("void tabraft.removeNode(1).catch(() => {})")
        .await?;
    tab.sees("node 1 to end", |status| {
        Ok(status.node(1)?.state != "running")
    })
    .await?;
    tab.call("crash", json!([2])).await?;
    // With two nodes, the page may already have revived the dead one.
    tab.execute("return tabraft.start(2).catch((error) => { if (error.code !== 'ALREADY_RUNNING') throw error; })")
    .await?;
    tab.call("put", json!(["after", "1", { "timeoutMs": 15_000 }]))
        .await?;
    tab.ensure_value("before", "1").await?;
    Ok(())
}

/// *Stop* stops a paused node and *Resume* resumes it, however long the pause was.
pub async fn stopped_after_a_long_pause(case: &Case) -> Result<()> {
    // With this setting, a node that was frozen for 3 seconds would be reopened from its disk. A pause must
    // not have that effect.
    let tab = case.open("main", "&nodes=3&reopen_ticks=60").await?;
    tab.healthy(3).await?;
    let paused = tab.status().await?.followers();
    tab.call_each("pause", paused.clone()).await?;
    tokio::time::sleep(Duration::from_millis(3_500)).await;
    let epoch = tab.status().await?.node(paused[0])?.epoch;
    tab.call("resume", json!([paused[0]])).await?;
    tab.call("stop", json!([paused[1]])).await?;
    tab.healthy(2).await?;
    tab.put("after", "1").await?;
    let status = tab.status().await?;
    let (resumed, stopped) = (status.node(paused[0])?, status.node(paused[1])?);
    ensure!(resumed.state == "running" && resumed.epoch == epoch);
    ensure!(stopped.state == "stopped", "it is {}", stopped.state);

    // This pause ends early. Its timer must not end the next pause.
    let id = paused[0];
    tab.call("pause", json!([id, 1_000])).await?;
    tab.call("resume", json!([id])).await?;
    tab.call("pause", json!([id])).await?;
    all_along(
        "the second pause",
        Duration::from_millis(1_500),
        async || {
            let state = tab.status().await?.node(id)?.state.clone();
            ensure!(state == "paused", "it is {state}");
            Ok(())
        },
    )
    .await?;
    Ok(())
}
