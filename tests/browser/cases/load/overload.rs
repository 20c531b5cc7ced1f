//! More requests than a cluster can handle at once. They wait, none is lost, memory use stays limited, and
//! heartbeats continue.

use tabraft_browser_tests::prelude::*;

/// More calls than a page can hold.
const SMALL: u64 = 70_000;
/// More megabytes than a page can hold.
const LARGE: u64 = 80;

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Traffic {
    under_way: u64,
    waiting: u64,
    repeated: u64,
    sessions: u64,
}

async fn traffic(tab: &Tab) -> Result<Traffic> {
    tab.query("return await tabraft.traffic()").await
}

/// Makes many calls without waiting for any. All are answered, each write is applied once, and the number of
/// requests in flight stays within its limit.
pub async fn many_at_once(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let before = tab.agreement(3).await?.applied;
    for (what, many, bytes) in [("small", SMALL, 16), ("large", LARGE, 1 << 20)] {
        let begin = "const value = 'x'.repeat(args.bytes);
            const options = { timeoutMs: 120_000 };
            const all = Array.from({ length: args.many }, (_, n) =>
              tabraft.put(`${args.what}/${n % 1000}`, value, options));
            harness.pressed = { over: false };
            Promise.allSettled(all).then((outcomes) => {
              const failed = outcomes.filter(({ status }) => status === 'rejected');
              harness.pressed = { over: true, failed: failed.map(({ reason }) => String(reason)) };
            });";
        let task = json!({ "what": what, "many": many, "bytes": bytes });
        tab.run(begin, task).await?;
        let mut waited = 0;
        eventually("all calls to be answered", SOON * 8, async || {
            let seen = traffic(&tab).await?;
            let most = [2_048, 8][usize::from(bytes > 16)];
            // The page's own views also send a few requests.
            ensure_kept!(seen.under_way <= most + 4, "{what}: {seen:?}");
            waited = seen.waiting.max(waited);
            let look = "return harness.pressed";
            let pressed: Value = tab.query(look).await?;
            ensure!(
                pressed["over"] == true,
                "{what}: not all were answered: {seen:?}"
            );
            ensure!(pressed["failed"] == json!([]), "{what}: {pressed}");
            Ok(())
        })
        .await?;
        ensure!(waited > 0, "{what}: no call had to wait");
    }
    let seen = eventually("all requests to end", SOON, async || {
        // The page's own views still send requests now and then.
        let seen = traffic(&tab).await?;
        ensure!((seen.under_way, seen.waiting) == (0, 0), "{seen:?}");
        Ok(seen)
    })
    .await?;
    let status = tab.status().await?;
    let applied = tab.agreement(3).await?.applied - before;
    let entries = applied.checked_sub(SMALL + LARGE);
    let entries = entries.with_context(|| format!("there are only {applied} entries"))?;
    let beside = seen.repeated + seen.sessions + status.term;
    ensure!(
        entries <= beside,
        "there are {entries} more entries than writes: {seen:?}"
    );
    Ok(())
}

/// Large values, and snapshots of them, leave room for heartbeats, so there is no election.
pub async fn large_values_and_heartbeats(case: &Case) -> Result<()> {
    let query = "&nodes=3&host=auto&snapshot_entries=400&catchup_entries=100";
    let tab = case.open("main", query).await?;
    tab.healthy(3).await?;
    let shape = Shape {
        in_flight: 256,
        value_bytes: 64 << 10,
        ring: 256,
        timeout_ms: 60_000,
        ..Shape::default()
    };
    let load = Load::start(&tab, "large", shape).await?;
    load.reaches(200).await?;
    let before = tab
        .sees("a leader", |it| Ok(it.ensure_healthy(3).is_ok()))
        .await?;
    let (follower, term) = (before.followers()[0], before.term);
    tab.call("crash", json!([follower])).await?;
    // The follower's last status may be old, but it has no more than its leader.
    let status = tab.status().await?;
    let last = status.node(status.leader)?.last_index;
    tab.sees("the leader to drop what the follower needs", |status| {
        Ok(status.node(status.leader)?.first_index > last + 1)
    })
    .await?;
    tab.call("start", json!([follower])).await?;
    tab.has_event("snapshot-installed", Some(follower)).await?;
    all_along("there is no election", Duration::from_secs(3), async || {
        let seen = tab.status().await?.term;
        ensure!(seen == term, "term {seen} after {term}");
        Ok(())
    })
    .await?;
    load.stop_without_failures().await?;
    tab.agreement(3).await?;
    Ok(())
}
