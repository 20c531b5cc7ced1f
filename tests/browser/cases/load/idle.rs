//! A cluster in which nothing happens.

use tabraft_browser_tests::prelude::*;

/// Counts the messages to all nodes in two seconds. In an idle cluster, these are the leader's heartbeats.
const HEARTBEATS: &str =
    "const channel = new BroadcastChannel(`tabraft:${(await tabraft.status()).cluster}:nodes`);
    await new Promise((over) => setTimeout(over, 1500));
    let count = 0;
    channel.onmessage = () => count++;
    await new Promise((over) => setTimeout(over, 2000));
    channel.close();
    return count";

/// An idle leader sends a quarter of the heartbeats. Its followers still notice when they end.
pub async fn idle_heartbeats(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=auto&view=none").await?;
    tab.healthy(3).await?;
    tab.put("k", "1").await?;
    eventually("about ten heartbeats in place of forty", SOON, async || {
        let count: u32 = tab.query(HEARTBEATS).await?;
        ensure!((8..=12).contains(&count), "{count} heartbeats");
        Ok(())
    })
    .await?;

    // Pausing releases no lock, and asking for a status would end the followers' idleness. So only their timers are left.
    let pause = "const { leader, term } = await tabraft.status();
        await new Promise((over) => setTimeout(over, 1500));
        await tabraft.pause(leader);
        const isElection = (it) => it.term > term && it.node !== leader;
        while (!(await tabraft.events()).some(isElection)) await new Promise((over) => setTimeout(over, 50));
        return leader";
    let old: u64 = tab.query(pause).await?;
    tab.leader_other_than(&[old]).await?;
    tab.ensure_value("k", "1").await
}
