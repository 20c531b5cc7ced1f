//! A cluster of two nodes. A single survivor is no majority. So its tab revives the dead node from its
//! database, which both tabs can open.

use tabraft_browser_tests::prelude::*;

use super::tabs::moves;

/// Two tabs with one replica each, and one without a replica.
struct Pair {
    tabs: [Tab; 2],
    client: Tab,
}

impl Pair {
    async fn open(case: &Case) -> Result<Self> {
        let one = case.open_host("main", "&nodes=2", 1).await?;
        let two = case.open_host("main", "&nodes=2", 2).await?;
        let client = case.open("main", "&nodes=2&host=none").await?;
        client.healthy(2).await?;
        Ok(Self {
            tabs: [one, two],
            client,
        })
    }

    /// The tab that was opened for a replica.
    fn of(&self, id: u64) -> &Tab {
        &self.tabs[id as usize - 1]
    }
}

/// For writes that must wait while no node can answer.
const PATIENT: Shape = Shape {
    in_flight: 8,
    ring: 0,
    writes: 0,
    value_bytes: 64,
    pause_ms: 0,
    timeout_ms: 60_000,
};

/// The process behind one of the two tabs is killed with SIGKILL. The survivor's tab revives its replica, and
/// writes continue. When the replica's own tab is reopened, it takes the replica back. This happens once to
/// the leader and once to the follower.
pub async fn two_one_dies(case: &Case) -> Result<()> {
    let mut pair = Pair::open(case).await?;
    let load = Load::start(&pair.client, "load", PATIENT).await?;
    for leads in [true, false] {
        load.goes_on(&case.server, 50).await?;
        let status = pair.client.status().await?;
        let dies = match leads {
            true => status.leader,
            false => status.followers()[0],
        };
        let (survivor, epoch) = (3 - dies, status.node(dies)?.epoch);
        let victim = pair.of(dies).clone();
        let own = case.browser.renderer_of(&victim.window).await?;
        for other in [pair.of(survivor), &pair.client] {
            let other = case.browser.renderer_of(&other.window).await?;
            ensure!(own != other, "another tab shares its process");
        }
        victim.kill_renderer().await?;

        let survivors_tab = pair.of(survivor);
        survivors_tab
            .sees("it to be opened again in the survivor's tab", |status| {
                let node = status.node(dies)?;
                Ok(node.here && node.state == "running" && node.epoch > epoch)
            })
            .await?;
        load.goes_on(&case.server, 100).await?;

        victim.close().await?;
        let again = case.open_host("main", "&nodes=2", dies).await?;
        moves(dies, survivors_tab, &again).await?;
        pair.tabs[dies as usize - 1] = again;
        pair.client.healthy(2).await?;
    }
    load.goes_on(&case.server, 50).await?;
    load.stop_and_verify(&case.server, &pair.client, 2).await
}

/// Both tabs die, and the open page has `host=none`. A new tab revives both replicas from their databases, and no acknowledged write is missing.
pub async fn two_both_die(case: &Case) -> Result<()> {
    let pair = Pair::open(case).await?;
    let load = Load::start(&pair.client, "load", PATIENT).await?;
    load.goes_on(&case.server, 200).await?;
    let before = pair.client.status().await?;
    let mut pids = vec![];
    for tab in &pair.tabs {
        pids.push(case.browser.renderer_of(&tab.window).await?);
    }
    tabraft_browser_tests::processes::kill(&pids).await?;
    pair.client
        .sees("no replica to run", |it| Ok(it.running().count() == 0))
        .await?;
    for tab in &pair.tabs {
        tab.close().await?;
    }

    let tab = case.open_healthy(2, "").await?;
    let status = tab.status().await?;
    for node in &status.nodes {
        let epoch = before.node(node.id)?.epoch;
        ensure!(node.here && node.epoch > epoch, "{status}");
    }
    load.goes_on(&case.server, 50).await?;
    load.stop_and_verify(&case.server, &tab, 2).await
}

/// The open page revives both nodes: after their tabs are closed, and after they crash in its own tab. Nodes that were
/// stopped stay stopped.
pub async fn page_revives_both(case: &Case) -> Result<()> {
    let page = case.open_healthy(2, "").await?;
    let host = case.open("main", "&nodes=2&host=1,2&view=none").await?;
    for id in [1, 2] {
        moves(id, &page, &host).await?;
    }
    let load = Load::start(&page, "load", PATIENT).await?;
    for death in 0..4 {
        load.goes_on(&case.server, 50).await?;
        let before = page.status().await?;
        if death == 0 {
            host.close().await?;
        } else {
            page.execute("await Promise.all([tabraft.crash(1), tabraft.crash(2)])")
                .await?;
        }
        for old in &before.nodes {
            page.sees("the node to be revived", |status| {
                let node = status.node(old.id)?;
                Ok(node.here && node.epoch > old.epoch)
            })
            .await?;
        }
    }
    load.goes_on(&case.server, 50).await?;
    load.stop_and_verify(&case.server, &page, 2).await?;

    for id in [1, 2] {
        page.call("stop", json!([id])).await?;
        page.sees_state(id, "stopped").await?;
    }
    all_along("both stay stopped", Duration::from_secs(1), async || {
        ensure!(page.status().await?.running().count() == 0);
        Ok(())
    })
    .await?;
    Ok(())
}

/// A replica without data joins in another tab. It reads the newest snapshot directly from the leader's
/// database, so the snapshot isn't sent through its inbox. Then it gets the remaining entries and becomes a
/// voter.
pub async fn newcomer_without_storage(case: &Case) -> Result<()> {
    let query = "&nodes=2&snapshot_entries=100&catchup_entries=10";
    let tab = case.open("main", &format!("{query}&host=auto")).await?;
    let other = case.open("main", &format!("{query}&host=none")).await?;
    tab.healthy(2).await?;
    let shape = Shape {
        in_flight: 32,
        writes: 1_000,
        ..Shape::default()
    };
    Load::complete(&tab, "before", shape).await?;
    let first = tab.status().await?;
    let first = first.node(first.leader)?.first_index;
    ensure!(first > 500, "the log still begins at {first}");

    // If a snapshot is replaced before the newcomer has read it, the leader rightly sends one.
    let calm = Shape {
        in_flight: 4,
        pause_ms: 50,
        ..Shape::default()
    };
    let load = Load::start(&tab, "during", calm).await?;
    load.goes_on(&case.server, 20).await?;
    // The names of its channels are known before it exists.
    let listen = r#"
        const { cluster } = await tabraft.status();
        harness.largest = 0;
        harness.links = ["nodes", "nodes:1-3", "nodes:2-3"].map((name) => {
            const link = new BroadcastChannel(`tabraft:${cluster}:${name}`);
            link.onmessage = ({ data }) => {
                harness.largest = Math.max(harness.largest, data.byteLength ?? 0);
            };
            return link;
        });
    "#;
    other.execute(listen).await?;
    let new = other.add_node(None, false).await?;
    other.has_event("snapshot-installed", Some(new)).await?;
    let status = other
        .sees("a third voter", |it| Ok(it.voters()?.len() == 3))
        .await?;
    ensure!(
        status.node(new)?.here,
        "the tab that added it doesn't host it"
    );
    let heard = "for (const link of harness.links) link.close(); return harness.largest";
    let largest: u64 = other.query(heard).await?;
    // The snapshot has a thousand values of 64 bytes.
    ensure!(0 < largest && largest < 64_000, "{largest} bytes at once");
    load.goes_on(&case.server, 50).await?;
    load.stop_without_failures().await?;
    tab.agreement(3).await?;
    ensure!(other.get_stale("before/0/0", new).await?.is_some());
    load::verify(&case.server, &other, "before").await?;
    load::verify(&case.server, &other, "during").await?;
    Ok(())
}

/// A tab with two of three replicas dies. The remaining tab revives both: one with its spare worker, the
/// other with a new worker. No acknowledged write is lost.
pub async fn two_of_three_die(case: &Case) -> Result<()> {
    const QUERY: &str = "&nodes=3&revive=all";
    let both = case.open("main", &format!("{QUERY}&host=1,2")).await?;
    let left = case.open("main", &format!("{QUERY}&host=3")).await?;
    let client = case.open("main", &format!("{QUERY}&host=none")).await?;
    client.healthy(3).await?;
    let load = Load::start(&client, "load", PATIENT).await?;
    load.goes_on(&case.server, 50).await?;
    let before = client.status().await?;
    both.kill_renderer().await?;
    for dead in [1, 2] {
        let epoch = before.node(dead)?.epoch;
        client
            .sees("the dead replica to be revived", |status| {
                let node = status.node(dead)?;
                Ok(node.state == "running" && node.epoch > epoch)
            })
            .await?;
        ensure!(
            left.hosts(dead).await?,
            "the remaining tab doesn't host node {dead}"
        );
    }
    load.goes_on(&case.server, 50).await?;
    load.stop_and_verify(&case.server, &client, 3).await
}

/// A busy tab passes on late that a node must stay down. Its spare worker still can't take the node before its wipe.
pub async fn no_spare_takes_a_node_before_its_wipe(case: &Case) -> Result<()> {
    let first = case.open_healthy(2, "").await?;
    let freeze_orders = "const { postMessage, terminate } = Worker.prototype;
        const spares = new Set();
        Worker.prototype.postMessage = function (message) {
            if (message.StandBy && spares.has(this)) return;
            if (message.StandBy?.some((order) => order.assignment.node == 2 && order.read_ahead)) spares.add(this);
            postMessage.call(this, message);
        };
        Worker.prototype.terminate = function () {
            if (!spares.has(this)) terminate.call(this);
        };
        harness.spares = spares";
    first.execute(freeze_orders).await?;
    let second = case.open_host("main", "", 2).await?;
    // New settings give every spare worker new orders.
    second
        .call("configure", json!([{ "snapshotEntries": 500 }]))
        .await?;
    first.until("harness.spares.size").await?;
    second.healthy(2).await?;
    let starts = async || second.events_of("recovered", Some(2)).await;
    let before = starts().await?;
    second.call("crash", json!([2, { "wipe": true }])).await?;
    second.has_event("wiped", Some(2)).await?;
    let after = starts().await?;
    ensure!(!before.is_empty() && after == before, "{after:?}");
    Ok(())
}

/// A replica that was stopped on purpose stays stopped. One that crashed is revived.
pub async fn stopped_is_not_revived(case: &Case) -> Result<()> {
    let pair = Pair::open(case).await?;
    let client = &pair.client;
    client.put("before", "1").await?;
    let follower = client.status().await?.followers()[0];
    client.call("stop", json!([follower])).await?;
    // A spare worker that learns of the stop late holds the lock for a moment.
    client.sees_state(follower, "stopped").await?;
    all_along("it stays stopped", Duration::from_secs(3), async || {
        let status = client.status().await?;
        let node = status.node(follower)?;
        ensure!(node.state == "stopped", "{status}");
        Ok(())
    })
    .await?;
    // A tab that was opened later doesn't revive it either.
    let late = case.open("main", "&nodes=2&host=none").await?;
    all_along("it stays stopped", Duration::from_secs(2), async || {
        ensure!(late.status().await?.node(follower)?.state == "stopped");
        Ok(())
    })
    .await?;
    let starts = pair.of(follower);
    starts.call("start", json!([follower])).await?;
    client.healthy(2).await?;

    for crashes in [follower, client.status().await?.leader] {
        let epoch = client.status().await?.node(crashes)?.epoch;
        client.call("crash", json!([crashes])).await?;
        client
            .sees("the crashed replica to be revived", |status| {
                let node = status.node(crashes)?;
                Ok(node.state == "running" && node.epoch > epoch)
            })
            .await?;
        client.healthy(2).await?;
    }
    // A tab that is opened for a stopped node undoes the stop, too.
    client.call("stop", json!([follower])).await?;
    client.sees_state(follower, "stopped").await?;
    case.open("main", &format!("&nodes=2&host={follower}"))
        .await?;
    client.healthy(2).await?;
    let epoch = client.status().await?.node(follower)?.epoch;
    client.call("crash", json!([follower])).await?;
    client
        .sees("it to be revived", |status| {
            Ok(status.node(follower)?.epoch > epoch)
        })
        .await?;
    client.healthy(2).await?;
    client.put("after", "1").await?;
    client.agreement(2).await?;
    let value = client.get("before").await?.context("the key was lost")?;
    ensure!(value == "1");
    Ok(())
}
