//! Copies pairs from a cluster of tabs to etcd and back, with interruptions.
//!
//! `MOVED=100000` sets the number of pairs. The default is small, to keep the test short.

use crate::storage::eviction::{HAS_ASKED, forget_asking};
use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::runner::number_from;

const PAIRS: u64 = 20_000;
const LONG: Duration = Duration::from_secs(600);

/// Puts `pairs` pairs under `house/`. Some values are bytes that aren't text.
async fn furnish(tab: &Tab, pairs: u64) -> Result<()> {
    let work = r#"
        let n = 0;
        const lane = async () => {
            while (n < args) {
                const mine = n++;
                const value = mine % 100 ? `${mine}:`.padEnd(100, "x") : new window.Uint8Array([255, mine % 256, 0]);
                await tabraft.put(`house/${mine}`, value, { timeoutMs: 60000 });
            }
        };
        await Promise.all(Array.from({ length: 256 }, lane));
    "#;
    tab.begin(work, json!(pairs)).await?.outcome(LONG).await?;
    Ok(())
}

async fn moved(tab: &Tab, call: &str, options: Value) -> Result<Value> {
    let body = format!("return tabraft.{call}(args)");
    tab.begin(&body, options).await?.outcome(LONG).await
}

/// Copies pairs to etcd, and from there into a new cluster. The number of pairs and their digest stay the
/// same, and `etcdctl` counts the same number.
pub async fn etcd_there_and_back(case: &Case) -> Result<()> {
    let pairs = number_from("MOVED", PAIRS)?;
    let trio = Trio::start(case, &["--cors=*"]).await?;
    trio.healthy().await?;
    let tab = case.open("here", "&nodes=3&host=auto").await?;
    tab.healthy(3).await?;
    furnish(&tab, pairs).await?;
    tab.put("elsewhere", "stays").await?;
    let options = json!({ "endpoints": trio.urls(), "prefix": "house/" });
    let began = Instant::now();
    let there = moved(&tab, "exportTo", options.clone()).await?;
    let there_s = began.elapsed();
    ensure!(
        there["pairs"] == pairs && there["written"] == pairs,
        "{there}"
    );
    ensure!(
        trio.count().await? == pairs,
        "etcdctl counts another number"
    );
    let value = trio.ctl(&["get", "house/100", "-w", "json"]).await?;
    ensure!(value.contains("\"value\":\"/2QA\""), "{value}");
    // A second export has nothing left to write.
    let again = moved(&tab, "exportTo", options.clone()).await?;
    ensure!(
        again["written"] == 0 && again["digest"] == there["digest"],
        "{again}"
    );

    // A key that is overwritten keeps its lease.
    let lease = trio.ctl(&["lease", "grant", "600"]).await?;
    let lease = lease.split(' ').nth(1).unwrap_or_default();
    trio.ctl(&["put", "elsewhere", "old", &format!("--lease={lease}")])
        .await?;
    let over = json!({ "endpoints": trio.urls(), "prefix": "elsewhere", "overwrite": true });
    ensure!(moved(&tab, "exportTo", over).await?["written"] == 1);
    let leased = trio.ctl(&["lease", "timetolive", lease, "--keys"]).await?;
    ensure!(leased.contains("elsewhere"), "{leased}");

    let other = case.open("there", "&nodes=3&host=auto").await?;
    other.healthy(3).await?;
    forget_asking(&other).await?;
    let began = Instant::now();
    let back = moved(&other, "importFrom", options).await?;
    let back_s = began.elapsed();
    other.until(HAS_ASKED).await?;
    ensure!(
        back["digest"] == there["digest"] && back["written"] == pairs,
        "{back} {there}"
    );
    let look = "const got = await tabraft.get('house/100'); return [...got]";
    ensure!(other.execute(look).await? == json!([255, 100, 0]));
    other.ensure_absent("elsewhere").await?;
    let verdict = other
        .begin("return tabraft.check({ timeoutMs: 60000 })", Value::Null)
        .await?;
    let verdict = verdict.outcome(LONG).await?;
    ensure!(verdict["linearizable"] == true, "{verdict}");
    println!(
        "  {pairs} pairs there in {there_s:.1?}, back in {back_s:.1?}; digests {} and {}",
        there["digest"], back["digest"]
    );
    trio.end().await
}

/// A copy replaces the key of *Keep writing* by a number that the counter has written before. The key is the visitor's from then on.
pub async fn etcd_copy_takes_the_counters_key(case: &Case) -> Result<()> {
    let trio = Trio::start(case, &["--cors=*"]).await?;
    trio.healthy().await?;
    trio.ctl(&["put", "count", "1"]).await?;
    let tab = case.open_healthy(3, "").await?;
    tab.press("keep-writing").await?;
    tab.until("await tabraft.get('count') >= 2").await?;
    tab.press("keep-writing").await?;
    tab.claims("counter", "on=false").await?;
    let options = json!({ "endpoints": trio.urls(), "overwrite": true });
    moved(&tab, "importFrom", options).await?;
    tab.press("keep-writing").await?;
    tab.until("await tabraft.get('count2') || await tabraft.get('count') !== '1'")
        .await?;
    tab.ensure_value("count", "1").await?;
    trio.end().await
}

/// Runs the same load on tabs and on etcd with a verdict for each, both from the console and on the page.
/// Also copies a pair with the page's form.
pub async fn etcd_beside_tabs(case: &Case) -> Result<()> {
    let trio = Trio::start(case, &["--cors=*"]).await?;
    trio.healthy().await?;
    let tab = case.open_healthy(3, "").await?;
    let options = json!({ "endpoints": trio.urls(), "ops": 400, "inFlight": 8 });
    let told = moved(&tab, "beside", options).await?;
    for side in ["tabs", "etcd"] {
        let it = &told[side];
        // These are the operations, and the deletion of each key.
        ensure!(
            it["linearizable"] == true && it["judged"] == 464,
            "{side}: {told}"
        );
        ensure!(
            it["ops"] == 400 && it["opsPerSecond"].as_f64() > Some(1.0),
            "{told}"
        );
    }
    ensure!(trio.count().await? == 0, "keys were left behind");

    tab.put("by/hand", "yes").await?;
    tab.fill("endpoints", &trio.urls()).await?;
    tab.fill("moving-prefix", "by/").await?;
    tab.press("export-to").await?;
    tab.succeeds("moving-told").await?;
    tab.shows_numbers("moving-told", &[1]).await?;
    let value = trio.ctl(&["get", "by/hand", "--print-value-only"]).await?;
    ensure!(value.trim() == "yes", "{value}");
    tab.press("beside").await?;
    eventually("both measurements", LONG, async || {
        let told = tab.text("moving-told").await?;
        ensure!(tab.has("sides").await?, "{told}");
        Ok(())
    })
    .await?;
    let sides = tab.text("sides").await?;
    let both = sides.contains("tabs") && sides.contains("etcd");
    ensure!(
        both && sides.matches("Linearizable").count() == 2,
        "{sides}"
    );
    let link = "return document.querySelector('[data-testid=open-etcd]').href";
    let link: String = tab.query(link).await?;
    let page = case.open_at(&link).await?;
    page.ensure_value("by/hand", "yes").await?;
    super::client::leave(case, &[&page]).await?;
    trio.end().await
}

/// The exporting tab is closed halfway, and another tab completes the export. A member that dies during that
/// doesn't stop it.
pub async fn etcd_export_killed(case: &Case) -> Result<()> {
    const SOME: u64 = 10_000;
    let mut trio = Trio::start(case, &["--cors=*"]).await?;
    let leader = trio.healthy().await?;
    let host = case.open_healthy(3, "").await?;
    furnish(&host, SOME).await?;
    let options = json!({ "endpoints": trio.urls(), "prefix": "house/" });
    let mover = case.open("main", "&nodes=3&host=none").await?;
    let start = "window.told = 0;\
                 tabraft.exportTo({ ...args, onProgress: (done) => {\
                     window.told = done;\
                     if (done < 3000) return;\
                     window.fetch = () => new Promise(() => {});\
                     location.replace('about:blank');\
                 } }).catch(() => {})";
    mover.run(start, options.clone()).await?;
    eventually("the tab to leave halfway", SOON, async || {
        let gone: bool = mover.query("return !window.tabraft").await?;
        ensure!(gone, "it is still copying");
        Ok(())
    })
    .await?;
    let half = trio.count().await?;
    ensure!(half > 0 && half < SOME, "{half} pairs are there");

    let again =
        "return tabraft.exportTo({ ...args, onProgress: (done) => { window.told = done } })";
    let going = host.begin(again, options.clone()).await?;
    eventually("the export to continue", SOON, async || {
        let told: u64 = host.query("return window.told ?? 0").await?;
        ensure!(told > half || going.is_over().await?, "{told}");
        Ok(())
    })
    .await?;
    trio.kill(leader).await?;
    let done = going.outcome(LONG).await?;
    let written = done["written"].as_u64().context("there is no count")?;
    ensure!(done["pairs"] == SOME, "{done}");
    // Writes that were in flight when the tab left may have been applied after the count.
    ensure!(
        written > 0 && written <= SOME - half,
        "{half} were there: {done}"
    );
    trio.run(leader)?;
    trio.healthy().await?;
    ensure!(trio.count().await? == SOME);
    let back = moved(&host, "importFrom", options).await?;
    ensure!(
        back["written"] == 0 && back["digest"] == done["digest"],
        "{back}"
    );
    case.forget_errors().await?;
    trio.end().await
}

/// If something can't be copied, the error names it, and nothing is written. This holds in both directions.
pub async fn etcd_nothing_half_done(case: &Case) -> Result<()> {
    let trio = Trio::of(case, 1, &["--cors=*"]).await?;
    trio.healthy().await?;
    let tab = case.open("main", "&nodes=1&host=auto").await?;
    let fill = "await Promise.all(Array.from({ length: 300 }, (_, n) =>\
                    tabraft.put(`p/${String(n).padStart(3, '0')}`, 'ours', { timeoutMs: 60000 })))";
    tab.execute(fill).await?;
    let options = json!({ "endpoints": trio.urls(), "prefix": "p/" });
    let refused = async |call: &str, options: &Value, code: &str, words: &str| -> Result<()> {
        let error = error_of(moved(&tab, call, options.clone()).await)?;
        ensure!(
            error.code == code && error.message.contains(words),
            "{error}"
        );
        Ok(())
    };
    // etcd has another value for a key, or a key that the cluster of tabs doesn't have.
    trio.ctl(&["put", "p/150", "theirs"]).await?;
    refused("exportTo", &options, "CONFLICT", "\"p/150\"").await?;
    ensure!(trio.count().await? == 1);
    trio.ctl(&["put", "p/150x", "theirs"]).await?;
    let mut over = options.clone();
    over["overwrite"] = json!(true);
    refused("exportTo", &over, "CONFLICT", "\"p/150x\"").await?;
    ensure!(trio.count().await? == 2);
    trio.ctl(&["del", "p/150x"]).await?;
    let done = moved(&tab, "exportTo", over).await?;
    ensure!(done["pairs"] == 300 && done["written"] == 300, "{done}");
    let told = trio.ctl(&["get", "p/150", "--print-value-only"]).await?;
    ensure!(told.trim() == "ours", "{told}");

    // Among the pairs are keys and values that a cluster of tabs can't store. They come after some that it
    // can.
    let long = format!("p/z{}", "k".repeat(1_100));
    trio.ctl(&["put", "p/new", "1"]).await?;
    trio.ctl(&["put", &long, "1"]).await?;
    refused("importFrom", &options, "KEY_TOO_LARGE", "p/z").await?;
    trio.ctl(&["del", &long]).await?;
    trio.put_bytes(b"p/z\xff", b"1").await?;
    refused("importFrom", &options, "KEY_NOT_TEXT", "p/z").await?;
    trio.ctl(&["del", "p/z", "--prefix"]).await?;
    trio.put_bytes(b"p/z", &vec![b'x'; (1 << 20) + 1]).await?;
    refused("importFrom", &options, "VALUE_TOO_LARGE", "p/z").await?;
    // No pair was written.
    tab.ensure_absent("p/new").await?;
    trio.ctl(&["del", "p/z"]).await?;
    let done = moved(&tab, "importFrom", options).await?;
    ensure!(done["pairs"] == 301 && done["written"] == 1, "{done}");
    let bad = json!({ "endpoints": "127.0.0.1:2379" });
    refused("exportTo", &bad, "BAD_ARGUMENT", "endpoints").await?;
    let misspelt = json!({ "endpoints": trio.urls(), "prefx": "p/" });
    refused("exportTo", &misspelt, "BAD_ARGUMENT", "prefx").await?;
    trio.end().await
}

/// The pairs together exceed the largest answer. Copying reads them in smaller parts. A scan that requests
/// too many fails, and says so.
pub async fn etcd_large_values(case: &Case) -> Result<()> {
    const SMALL: u64 = 60;
    const LARGE: u64 = 28;
    let trio = Trio::of(case, 1, &["--cors=*", "--max-request-bytes=2000000"]).await?;
    trio.healthy().await?;
    for n in 0..SMALL {
        trio.put_bytes(format!("p/a{n:02}").as_bytes(), b"small")
            .await?;
    }
    for n in 0..LARGE {
        let value = vec![b'a' + n as u8 % 26; 1 << 20];
        trio.put_bytes(format!("p/b{n:02}").as_bytes(), &value)
            .await?;
    }
    // The table of keys would read all the large values again and again.
    let page = super::client::open(case, &format!("{}&view=none", trio.urls())).await?;
    // Return only the number of pairs, in case this succeeds.
    let all = "return (await tabraft.scan('p/', { limit: 1000, timeoutMs: 60000 })).length";
    let error = error_of(page.execute(all).await)?;
    ensure!(error.code == "ANSWER_TOO_LARGE", "{error}");
    let some = "return (await tabraft.scan('p/b', { limit: 3, timeoutMs: 60000 })).map(([, it]) => it.length)";
    let some = page.execute(some).await?;
    ensure!(some == json!([1 << 20, 1 << 20, 1 << 20]), "{some}");
    super::client::leave(case, &[&page]).await?;
    let tab = case.open("main", "&nodes=1&host=auto").await?;
    let options = json!({ "endpoints": trio.urls(), "prefix": "p/" });
    let done = moved(&tab, "importFrom", options.clone()).await?;
    ensure!(done["written"] == SMALL + LARGE, "{done}");
    let again = moved(&tab, "exportTo", options).await?;
    ensure!(
        again["written"] == 0 && again["digest"] == done["digest"],
        "{again}"
    );
    trio.end().await
}
