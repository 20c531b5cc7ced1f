//! The load generator with an etcd cluster, from the page and from the console, and the linearizability check
//! of its operations.

use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::prelude::*;

use super::client::{leave, open};

/// The number of the load's acknowledged operations.
async fn acknowledged(tab: &Tab) -> Result<u64> {
    let look = "return (await tabraft.loadFigures())?.acknowledged ?? 0";
    tab.query(look).await
}

/// A load that was started with the page's form continues while a member is dead, and ends when it is
/// stopped. One that was started from the console has the requested mix of operations. The page also measures
/// etcd's speed.
pub async fn etcd_load(case: &Case) -> Result<()> {
    let mut trio = Trio::start(case, &["--cors=*"]).await?;
    let leader = trio.healthy().await?;
    let tab = open(case, &trio.urls()).await?;
    tab.choose("load-rate", "50").await?;
    tab.press("load-start").await?;
    let reaches = async |least: u64| {
        eventually("the load to continue", SOON, async || {
            let done = acknowledged(&tab).await?;
            ensure!(done >= least, "{done} of {least}");
            Ok(done)
        })
        .await
    };
    reaches(100).await?;
    tab.shows("load-reached", "the rate", |it| {
        it.parse().is_ok_and(|rate: u64| (20..=60).contains(&rate))
    })
    .await?;
    tab.refuses("load", json!([{}]), "BUSY").await?;
    trio.kill(leader).await?;
    let before = acknowledged(&tab).await?;
    reaches(before + 100).await?;
    trio.run(leader)?;
    trio.healthy().await?;
    tab.press("load-stop").await?;
    tab.shows_numbers("load-told", &[50]).await?;

    let mix = json!({ "put": 40, "get": 30, "stale": 10, "cas": 15, "delete": 5 });
    let wish = json!([{ "inFlight": 32, "mix": mix, "keys": 20, "valueBytes": 100, "seconds": 2 }]);
    let load = tab.begin("return tabraft.load(...args)", wish).await?;
    let told = load.outcome(Duration::from_secs(20)).await?;
    let sound = told["acknowledged"].as_u64() > Some(50)
        && told["errors"] == json!({})
        && told["inFlight"] == 0;
    ensure!(sound, "{told}");
    let kinds = "const kinds = {};\
                 for (const { op, key } of (await tabraft.history()).operations)\
                     if (key.startsWith('tabraft/load/')) kinds[op] = (kinds[op] ?? 0) + 1;\
                 return kinds";
    let kinds: Value = tab.query(kinds).await?;
    for kind in ["put", "get", "cas", "delete"] {
        ensure!(kinds[kind].as_u64() > Some(0), "{kind}: {kinds}");
    }
    // etcd has the load's keys and no others.
    let keys = trio.ctl(&["get", "", "--prefix", "--keys-only"]).await?;
    let mut keys = keys.split_whitespace().peekable();
    keys.peek().context("no key was written")?;
    ensure!(
        keys.all(|key| key.starts_with("tabraft/load/")),
        "there are other keys"
    );

    let verdict = tab
        .begin("return tabraft.check()", Value::Null)
        .await?
        .outcome(Duration::from_secs(20))
        .await?;
    ensure!(
        verdict["linearizable"] == true && verdict["leftOut"] == 0,
        "{verdict}"
    );
    ensure!(verdict["ops"].as_u64() > Some(200), "{verdict}");

    tab.choose("speed-in-flight", "1").await?;
    tab.press("measure").await?;
    tab.succeeds("speed-told").await?;
    let rows = tab.text("speed-bars").await?;
    ensure!(rows.contains("etcd"), "{rows}");
    ensure!(
        trio.ctl(&["get", "tabraft/bench/0"])
            .await?
            .contains("tabraft/bench/0")
    );
    leave(case, &[&tab]).await?;
    trio.end().await
}

/// More requests are in flight than the endpoints take at once. None of them may wait until the others have ended.
pub async fn etcd_requests_take_turns(case: &Case) -> Result<()> {
    let trio = Trio::start(case, &["--cors=*"]).await?;
    trio.healthy().await?;
    let tab = case.open_healthy(3, "").await?;
    let options = json!({ "endpoints": trio.urls(), "ops": 1_000, "inFlight": 32 });
    let measuring = tab.begin("return tabraft.beside(args)", options).await?;
    let told = measuring.outcome(Duration::from_secs(600)).await?;
    let figure = |name: &str| told["etcd"][name].as_f64().context("a figure is missing");
    // If they take turns, a request lasts about a thirtieth of the whole run. A starved one lasts all of it.
    let share = figure("p99Ms")? / (1_000.0 * figure("seconds")?);
    println!("  {}: p99 is {share:.2} of the run", case.name);
    ensure!(share < 0.8, "{told}");
    trio.end().await
}
