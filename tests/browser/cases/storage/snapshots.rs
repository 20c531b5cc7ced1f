//! Snapshots: they are taken, sent to followers, and limit the size of the log.

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::runner::number_from;
use tabraft_browser_tests::storage;

/// A follower misses more entries than the leader's log still contains, so it gets the leader's snapshot.
/// This also works after it has crashed while storing one.
pub async fn far_behind(case: &Case) -> Result<()> {
    let query = "&nodes=3&host=auto&snapshot_entries=100&catchup_entries=50";
    let tab = case.open("main", query).await?;
    tab.healthy(3).await?;
    let follower = tab.status().await?.followers()[0];

    miss_writes(&tab, "first", follower).await?;
    tab.call("start", json!([follower])).await?;
    tab.has_event("snapshot-installed", Some(follower)).await?;
    tab.agreement(3).await?;

    // Do it again, but this time the follower crashes while it stores the snapshot on a slow disk. The link's
    // delay keeps the leader's messages away until the disk is slow.
    miss_writes(&tab, "second", follower).await?;
    let before = installs(&tab, follower).await?;
    let leader = tab.status().await?.leader;
    let late = json!([leader, follower, { "delayMs": 300 }]);
    tab.call("link", late).await?;
    let start = "await tabraft.start(args); await tabraft.disk(args, { delayMs: 5000 })";
    tab.run(start, json!(follower)).await?;
    tab.call("heal", json!([])).await?;
    tab.sees("the follower to find the leader", |status| {
        Ok(status.node(follower)?.leader == status.leader)
    })
    .await?;
    all_along(
        "it is still behind",
        Duration::from_millis(1500),
        async || {
            let kept = installs(&tab, follower).await?;
            ensure!(kept == before, "it has already installed the snapshot");
            Ok(())
        },
    )
    .await?;
    tab.call("crash", json!([follower])).await?;
    tab.put("meanwhile", "1").await?;
    tab.call("start", json!([follower])).await?;
    eventually("the follower to install the snapshot", SOON, async || {
        ensure!(installs(&tab, follower).await? > before);
        Ok(())
    })
    .await?;
    tab.agreement(3).await?;
    ensure!(tab.get_stale("meanwhile", follower).await?.as_deref() == Some("1"));
    load::verify(&case.server, &tab, "first").await?;
    load::verify(&case.server, &tab, "second").await?;
    Ok(())
}

/// Crashes a follower and writes until the leader's log no longer contains the entries that the follower
/// needs.
async fn miss_writes(tab: &Tab, load: &str, follower: u64) -> Result<()> {
    tab.call("crash", json!([follower])).await?;
    let last = tab.status().await?.node(follower)?.last_index;
    let shape = Shape {
        in_flight: 64,
        writes: 2_000,
        ..Shape::default()
    };
    Load::complete(tab, load, shape).await?;
    let first = tab.status().await?;
    let first = first.node(first.leader)?.first_index;
    ensure!(
        first > last + 1,
        "the log begins at {first}, and the follower's ends at {last}"
    );
    Ok(())
}

async fn installs(tab: &Tab, node: u64) -> Result<usize> {
    Ok(tab.events_of("snapshot-installed", Some(node)).await?.len())
}

/// The value of both `snapshot_entries` and `catchup_entries` in [`wal_bounded`].
const ENTRIES: u64 = 100;
const IN_FLIGHT: u64 = 32;

/// The maximum size of a log.
struct Allowed {
    records: u64,
    bytes: u64,
    /// The number of entries in memory.
    entries: u64,
}

impl Allowed {
    /// The limits for a node that missed `missed` entries during a pause. A node may apply all entries in
    /// flight at once. A follower that was away may at once apply the leader's whole log, from before and
    /// after its snapshot, and also the missed entries.
    const fn with(missed: u64) -> Allowed {
        let batch = 2 * ENTRIES + 2 * IN_FLIGHT + missed;
        // The log on disk reaches back to the older of two snapshots. Between these there are `ENTRIES`
        // entries and the batch that made the second one due. As many follow until a third snapshot replaces
        // the first, and the entries in flight arrive while it is written.
        let on_disk = 2 * (ENTRIES + batch) + IN_FLIGHT;
        // Each entry is in one record. A record may also contain only a change of the commit index or the
        // term, but there is at most one of those per entry.
        let records = 2 * on_disk;
        Allowed {
            records,
            // An entry's key, value, session and Raft fields take less than 192 bytes. A record's frame and
            // hard state take less than 96.
            bytes: on_disk * 192 + records * 96,
            // In memory, the log reaches back to the entries that are kept before the newest snapshot.
            entries: 2 * ENTRIES + batch + IN_FLIGHT,
        }
    }
}

/// Makes `BOUNDED_WRITES` writes while a follower is paused, crashed and restarted. The replicas end up
/// equal, and no log exceeds what the settings imply. When the follower resumes, it takes all messages that
/// arrived during its pause at once. Only then, its log may be larger.
pub async fn wal_bounded(case: &Case) -> Result<()> {
    let writes = number_from("BOUNDED_WRITES", 10_000)?;
    let query = format!("&nodes=3&snapshot_entries={ENTRIES}&catchup_entries={ENTRIES}");
    let tab = case.open("main", &format!("{query}&host=auto")).await?;
    tab.healthy(3).await?;
    let follower = tab.status().await?.followers()[0];
    let shape = Shape {
        in_flight: IN_FLIGHT,
        ring: 1_000,
        writes,
        timeout_ms: 60_000,
        ..Shape::default()
    };
    let load = Load::start(&tab, "load", shape).await?;
    let steps = [("pause", 1), ("resume", 2), ("crash", 3), ("start", 4)];
    let mut largest = [0; 2];
    let (mut at_pause, mut missed) = (0, 0);
    for (step, fifths) in steps {
        load.reaches(writes * fifths / 5).await?;
        let status = tab.status().await?;
        largest = larger(largest, bounded(&status, follower, missed)?);
        tab.call(step, json!([follower])).await?;
        let status = tab.status().await?;
        let last = status.node(status.leader)?.last_index;
        match step {
            "pause" => at_pause = status.node(follower)?.last_index,
            "resume" => missed = last - at_pause,
            _ => missed = 0,
        }
    }
    load.reaches(writes).await?;
    let tally = load.stop_without_failures().await?;
    ensure!(tally.acked == writes, "{tally:?}");
    tab.agreement(3).await?;
    let status = tab.status().await?;
    largest = larger(largest, bounded(&status, follower, 0)?);
    load::verify_ring(&tab, &load).await?;

    let mut rows = vec![];
    for id in 1..=3 {
        // Compacted records may not have been deleted yet.
        let wal = eventually("disk and status to agree", SOON, async || {
            let disk = storage::replica(&tab, id).await?;
            let wal = storage::count(&disk, "wal") as u64;
            let snapshots = storage::count(&disk, "snapshots");
            ensure!(snapshots <= 2, "{snapshots} snapshots on disk {id}");
            let told = tab.status().await?.node(id)?.wal_records;
            ensure!(
                wal == told,
                "{wal} records on disk {id}, but the status says {told}"
            );
            Ok(wal)
        })
        .await?;
        let fits = wal <= Allowed::with(0).records;
        ensure!(fits, "{wal} records on disk {id}");
        rows.push(wal);
    }
    let Allowed { records, bytes, .. } = Allowed::with(0);
    println!(
        "  {}: {writes} writes; at most {} records and {} bytes seen ({records} and {bytes} allowed, without what a pause left), {rows:?} records left",
        case.name, largest[0], largest[1]
    );
    Ok(())
}

/// The number of records and bytes of the largest log, according to the status. Fails if a log is too large.
/// During its pause, `follower` missed `missed` entries.
fn bounded(status: &Status, follower: u64, missed: u64) -> Result<[u64; 2]> {
    status.ensure_no_divergence()?;
    let mut largest = [0; 2];
    for node in status.running() {
        let waited = if node.id == follower { missed } else { 0 };
        let allowed = Allowed::with(waited);
        let (records, bytes) = (node.wal_records, node.wal_bytes);
        let fits = records <= allowed.records && bytes <= allowed.bytes;
        ensure!(fits, "node {}: {records} records, {bytes} bytes", node.id);
        let entries = node.last_index + 1 - node.first_index;
        let fits = entries <= allowed.entries;
        ensure!(fits, "node {}: {entries} entries", node.id);
        largest = larger(largest, [records, bytes]);
    }
    Ok(largest)
}

fn larger(one: [u64; 2], other: [u64; 2]) -> [u64; 2] {
    [one[0].max(other[0]), one[1].max(other[1])]
}

/// A change of settings takes effect in all tabs at once.
pub async fn configure_live(case: &Case) -> Result<()> {
    let one = case.open("main", "&nodes=3&host=1,2").await?;
    let two = case.open("main", "&nodes=3&host=3").await?;
    let client = case.open("main", "&nodes=3&host=none").await?;
    client.healthy(3).await?;
    let hundred = Shape {
        writes: 100,
        ..Shape::default()
    };
    Load::complete(&client, "before", hundred).await?;
    let status = client.status().await?;
    let none = status.nodes.iter().all(|it| it.snapshot_index <= 1);
    ensure!(none, "snapshots were taken too early: {status}");

    let change = json!([{ "snapshotEntries": 20, "catchupEntries": 5 }]);
    client.call("configure", change).await?;
    let look = "const s = await tabraft.settings(); return [s.snapshotEntries, s.catchupEntries]";
    for tab in [&one, &two, &client] {
        eventually("the new settings", SOON, async || {
            let seen = tab.execute(look).await?;
            ensure!(seen == json!([20, 5]), "{seen}");
            Ok(())
        })
        .await?;
    }
    Load::complete(&client, "after", hundred).await?;
    client
        .sees("snapshots on each node", |status| {
            let late = |it: u64| it + 40 > status.nodes[0].applied;
            let compact = |first: u64, last: u64| last - first < 60;
            Ok(status
                .nodes
                .iter()
                .all(|it| late(it.snapshot_index) && compact(it.first_index, it.last_index)))
        })
        .await?;
    client.agreement(3).await?;
    load::verify(&case.server, &client, "before").await?;
    load::verify(&case.server, &client, "after").await?;
    Ok(())
}
