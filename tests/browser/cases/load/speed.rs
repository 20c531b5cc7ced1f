//! `tabraft.bench` measures what it claims to measure.

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::{processes, storage};

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Figures {
    ops: u64,
    seconds: f64,
    ops_per_second: f64,
    p50_ms: f64,
    p99_ms: f64,
    floor: Option<Floor>,
    plain: Option<Plain>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Floor {
    round_trip_ms: f64,
    worker_round_trip_ms: f64,
    transaction_ms: f64,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Plain {
    ops_per_second: f64,
    p50_ms: f64,
    p99_ms: f64,
}

/// The page measures on request, describes the result in words, and draws bars for tabraft and for IndexedDB
/// alone.
pub async fn measured_from_the_page(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let before = tab.agreement(3).await?.applied;
    let choose = "const it = document.querySelector('[data-testid=speed-in-flight]'); it.value = '1';\
                  it.dispatchEvent(new Event('change', { bubbles: true }))";
    tab.execute(choose).await?;
    tab.press("measure").await?;
    let said = tab.succeeds("speed-told").await?;
    ensure!(said.contains("IndexedDB"), "{said}");
    let rows = tab.text("speed-bars").await?;
    ensure!(
        rows.contains("tabraft") && rows.contains("IndexedDB"),
        "{rows}"
    );
    let writes = tab.agreement(3).await?.applied - before;
    ensure!((300..310).contains(&writes), "300 writes applied {writes}");
    Ok(())
}

/// The log contains as many writes as the benchmark reports, reads add no entries, and the databases that it
/// opened to measure the floor are deleted afterwards.
pub async fn bench(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let before = tab.agreement(3).await?.applied;
    let options = json!([{ "ops": 300, "inFlight": 16, "valueBytes": 100 }]);
    let told: Figures = serde_json::from_value(tab.call("bench", options).await?)?;
    let after = tab.agreement(3).await?.applied;
    let sound = told.ops == 300
        && told.p50_ms > 0.0
        && told.p99_ms >= told.p50_ms
        && (told.ops_per_second * told.seconds - 300.0).abs() < 1.0;
    ensure!(sound, "{told:?}");
    let beside = told.floor.as_ref().zip(told.plain.as_ref());
    let measured = beside.is_some_and(|(floor, plain)| {
        floor.round_trip_ms > 0.0
            && floor.worker_round_trip_ms > 0.0
            && floor.transaction_ms > 0.0
            && plain.ops_per_second > 0.0
            && plain.p99_ms >= plain.p50_ms
    });
    ensure!(measured, "{told:?}");
    ensure!(
        (300..310).contains(&(after - before)),
        "{} entries for 300 writes",
        after - before
    );
    // The page also draws what was measured from the console.
    tab.until("the('speed-bars')?.tBodies[0].rows.length === 3")
        .await?;
    let value = tab.get("tabraft/bench/299").await?;
    ensure!(
        value.as_ref().is_some_and(|it| it.len() == 100),
        "{value:?}"
    );

    let options = json!([{ "ops": 50, "op": "get", "floor": false }]);
    let told: Figures = serde_json::from_value(tab.call("bench", options).await?)?;
    ensure!(told.ops == 50 && told.floor.is_none(), "{told:?}");
    // These are the writes of the keys that it reads.
    let reading = tab.agreement(3).await?.applied - after;
    ensure!(reading == 50, "{reading} entries for 50 reads");

    let left = storage::databases(&tab).await?;
    let foreign = left.iter().find(|name| name.starts_with("bench:"));
    ensure!(foreign.is_none(), "left behind: {left:?}");
    for wrong in [
        json!([{ "ops": 0 }]),
        json!([{ "op": "scan" }]),
        json!([{ "inflight": 1 }]),
    ] {
        tab.refuses("bench", wrong, "BAD_ARGUMENT").await?;
    }
    Ok(())
}

/// The nodes are paused, so that each speed test lasts until the other work has begun.
pub async fn a_disturbed_speed_test_says_so(case: &Case) -> Result<()> {
    const BENCH: &str = "tabraft.bench({ ops: 20, floor: false })";
    let tab = case.open_healthy(1, "").await?;
    let other = case.open("main", "&host=none").await?;
    other.healthy(1).await?;
    let undisturbed = format!("return (await {BENCH}).disturbedBy");
    ensure!(tab.execute(&undisturbed).await? == json!([]));
    other.until("the('delete-test-keys')").await?;

    for (start, expected, claim) in [
        (
            "document.querySelector('[data-testid=delete-test-keys]').click()",
            "key-deletion",
            "KeyDeletion",
        ),
        (BENCH, "speed-test", "SpeedTest"),
        ("tabraft.load({ rate: 20, seconds: 0.2 })", "load", "Load"),
    ] {
        tab.call("pause", json!([1])).await?;
        tab.execute(&format!("harness.speed = {BENCH}")).await?;
        other.until("the('activity')").await?;
        other.execute(&format!("void {start}")).await?;
        other.call("resume", json!([1])).await?;
        let found = tab
            .execute("return (await harness.speed).disturbedBy")
            .await?;
        ensure!(found == json!([expected]), "{found} instead of {expected}");
        tab.claims("speed-disturbed", claim).await?;
        tab.until("!(await navigator.locks.query()).held.some((lock) => lock.name.includes(':activity:'))").await?;
        other.until("!the('activity')").await?;
    }

    tab.call("pause", json!([1])).await?;
    let start = "window.Worker = class extends Worker {
            constructor(url, ...rest) {
                super(url, ...rest);
                if (`${url}`.includes('timer.js')) this.addEventListener('message', () => (harness.hasTicked = true));
            }
        };
        harness.speed = tabraft.bench({ ops: 20, floor: false })";
    tab.execute(start).await?;
    tab.until("harness.hasTicked").await?;
    let pids = case.browser.pids().await?;
    processes::freeze(&pids, true);
    tokio::time::sleep(Duration::from_millis(2_500)).await;
    processes::freeze(&pids, false);
    let found = tab
        .execute("await tabraft.resume(1); return (await harness.speed).disturbedBy")
        .await?;
    ensure!(found == json!(["suspension"]), "{found}");

    ensure!(tab.execute(&undisturbed).await? == json!([]));
    tab.until("!the('speed-disturbed')").await
}
