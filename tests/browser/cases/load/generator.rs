//! The load generator has the requested mix and rate, limits its operations in flight, and is checked for
//! linearizability.

use std::collections::BTreeMap;

use tabraft_browser_tests::prelude::*;

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Figures {
    running: bool,
    wanted: Option<f64>,
    seconds: f64,
    acknowledged: u64,
    per_second: f64,
    p50_ms: f64,
    p99_ms: f64,
    errors: BTreeMap<String, u64>,
    unknown: u64,
    in_flight: u64,
}

/// How many operations of each kind this tab's history contains for the load's keys.
async fn kinds(tab: &Tab) -> Result<BTreeMap<String, u64>> {
    let count = "const kinds = {};\
                 for (const { op, key } of (await tabraft.history()).operations)\
                     if (key.startsWith('tabraft/load/')) kinds[op] = (kinds[op] ?? 0) + 1;\
                 return kinds";
    tab.query(count).await
}

async fn now(tab: &Tab) -> Result<Option<Figures>> {
    tab.query("return tabraft.loadFigures()").await
}

/// Runs a mix of operations at a fixed rate for three seconds. There are as many operations of each kind as
/// requested, and they are linearizable. With one operation at a time, the load can't reach a high rate, and
/// says so. Wrong options are refused.
pub async fn load_of_a_mix(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    ensure!(
        now(&tab).await?.is_none(),
        "there are figures without a load"
    );
    let mix = json!({ "put": 50, "get": 20, "stale": 10, "cas": 15, "delete": 5 });
    // With this limit, no operation has to wait for another.
    let wish = json!([{ "rate": 40, "inFlight": 1_000, "mix": mix, "keys": 20, "valueBytes": 100, "seconds": 3 }]);
    let (told, longest_ms): (Figures, f64) = tab.eval(WATCHED_LOAD, wish).await?;
    let sound = !told.running
        && told.wanted == Some(40.0)
        && (2.9..10.0).contains(&told.seconds)
        && (told.per_second * told.seconds - told.acknowledged as f64).abs() < 1.0
        && told.p50_ms > 0.0
        && told.p99_ms >= told.p50_ms
        && told.errors.is_empty()
        && (told.unknown, told.in_flight) == (0, 0);
    ensure!(sound, "{told:?}");
    // Even on a slow machine, all operations that are due are made. The exception is when the page itself was
    // frozen for longer than a load can catch up.
    let all = told.acknowledged == 120;
    ensure!(
        all || (longest_ms > 900.0 && told.acknowledged < 120),
        "{told:?}, the page was frozen for {longest_ms} ms"
    );
    // Stale reads aren't in the history.
    let kinds = kinds(&tab).await?;
    let share = |kind: &str| kinds.get(kind).copied().unwrap_or(0) * 100 / told.acknowledged;
    let shares = ["put", "get", "cas", "delete"].map(share);
    let near = |(found, wanted): (&u64, u64)| found.abs_diff(wanted) <= 3;
    ensure!(
        shares.iter().zip([50, 20, 15, 5]).all(near),
        "{kinds:?} of {}",
        told.acknowledged
    );
    let verdict = tab.call("check", json!([])).await?;
    ensure!(verdict["linearizable"] == json!(true), "{verdict}");
    ensure!(
        verdict["ops"].as_u64() >= Some(told.acknowledged * 85 / 100),
        "{verdict}"
    );

    let wish = json!([{ "rate": 100_000, "inFlight": 1, "seconds": 1 }]);
    // A disk that stalls can take up the whole second.
    eventually("more than ten operations in a second", SOON, async || {
        let told: Figures = serde_json::from_value(tab.call("load", wish.clone()).await?)?;
        ensure_kept!(told.per_second < 10_000.0, "{told:?}");
        ensure!(told.acknowledged > 10, "{told:?}");
        Ok(())
    })
    .await?;

    for wrong in [
        json!([{ "rate": 0 }]),
        json!([{ "inFlight": 5_000 }]),
        json!([{ "mix": { "put": 50 } }]),
        json!([{ "mix": { "puts": 100 } }]),
        json!([{ "seconds": -1 }]),
        json!([{ "inFlight": 1_024, "valueBytes": 1_048_576 }]),
        json!([{ "speed": 1 }]),
    ] {
        tab.refuses("load", wrong, "BAD_ARGUMENT").await?;
    }
    Ok(())
}

/// Runs a load. Also returns the longest time for which the page's timers didn't run.
const WATCHED_LOAD: &str = "let last = performance.now(), longest = 0;\
    const look = () => { const now = performance.now(); longest = Math.max(longest, now - last); last = now; };\
    const watch = setInterval(look, 10);\
    const told = await tabraft.load(...args);\
    clearInterval(watch);\
    look();\
    return [told, longest]";

/// Without a quorum, a load waits, and never has more operations in flight than allowed. It continues when
/// there is a quorum again, and ends when it is stopped. While it runs, there can be no other load and no
/// measurement.
pub async fn load_piles_nothing_up(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let leader = tab.healthy(3).await?;
    let wish = json!([{ "rate": 500, "inFlight": 8, "seconds": 600 }]);
    let load = tab.begin("return tabraft.load(...args)", wish).await?;
    let reaches = async |least: u64| {
        eventually("the load to continue", SOON, async || {
            let told = now(&tab).await?;
            ensure!(
                told.as_ref().is_some_and(|it| it.acknowledged >= least),
                "{told:?}"
            );
            Ok(told.map_or(0, |it| it.acknowledged))
        })
        .await
    };
    reaches(200).await?;
    let busy = [
        ("load", json!([{}])),
        ("bench", json!([{ "floor": false }])),
    ];
    for (call, args) in busy {
        tab.refuses(call, args, "BUSY").await?;
    }

    tab.call_each("crash", others(leader, 3)).await?;
    eventually("operations to fail", SOON, async || {
        let told = now(&tab).await?;
        let told = told.filter(|it| !it.errors.is_empty());
        let Some(told) = told else {
            bail!("no errors yet");
        };
        // Each of the eight parallel operations fails once in five seconds and then pauses.
        let failed: u64 = told.errors.values().sum();
        ensure!(told.in_flight <= 8 && failed <= 16, "{told:?}");
        Ok(())
    })
    .await?;
    let before = now(&tab).await?.map_or(0, |it| it.acknowledged);
    tab.call_each("start", others(leader, 3)).await?;
    reaches(before + 500).await?;
    tab.call("stopLoad", json!([])).await?;
    let told: Figures = serde_json::from_value(load.outcome(Duration::from_secs(20)).await?)?;
    ensure!(!told.running && told.in_flight == 0, "{told:?}");
    let verdict = tab.call("check", json!([])).await?;
    ensure!(verdict["linearizable"] == json!(true), "{verdict}");
    tab.agreement(3).await?;
    Ok(())
}

/// Checks that a load never makes more operations than are due by the page's clock, and makes all of them
/// when no timer is late.
async fn keeps_to_its_rate(tab: &Tab, rate: f64) -> Result<()> {
    eventually("as many operations as are due", SOON, async || {
        let told = now(tab).await?;
        let told = told.filter(|it| it.running && it.seconds > 2.0);
        let Some(told) = told else {
            bail!("it hasn't run for long enough");
        };
        let begun = told.acknowledged + told.in_flight + told.errors.values().sum::<u64>();
        let due = (rate * told.seconds).floor() as u64 + 1;
        ensure!(begun == due, "{begun} of {due}: {told:?}");
        Ok(())
    })
    .await?;
    for _ in 0..20 {
        let Some(told) = now(tab).await? else {
            bail!("no load is running");
        };
        let made = told.acknowledged + told.in_flight;
        ensure!(made as f64 <= rate * told.seconds + 1.0, "{told:?}");
    }
    Ok(())
}

/// Configures, starts, watches and stops a load with the page.
pub async fn load_from_the_page(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.force_click("load-stop").await?;
    tab.succeeds("load-told").await?;
    tab.fill("load-put", "60").await?;
    tab.press("load-start").await?;
    tab.shows_numbers("load-told", &[110]).await?;
    tab.fill("load-put", "50").await?;
    tab.choose("load-rate", "50").await?;
    tab.press("load-start").await?;
    keeps_to_its_rate(&tab, 50.0).await?;
    tab.shows("load-reached", "the rate", |it| {
        it.parse().is_ok_and(|rate: u64| (49..=51).contains(&rate))
    })
    .await?;
    tab.shows_numbers("load-wanted", &[50]).await?;
    tab.force_click("load-start").await?;
    tab.fails("load-told", "BAD_ARGUMENT").await?;
    tab.press("load-stop").await?;
    tab.shows_numbers("load-told", &[50]).await?;
    let errors = tab.text("load-errors").await?;
    ensure!(numbers(&errors).is_empty(), "{errors}");
    tab.agreement(3).await?;
    Ok(())
}

/// A call that ends something also ends it while it is still starting.
pub async fn an_early_stop_is_not_lost(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let at_start = "addEventListener('tabraft', () => {
            window.earlyLoad = tabraft.load({ rate: 20, seconds: 3 });
            tabraft.stopLoad();
        })";
    tab.cdp(
        "Page.addScriptToEvaluateOnNewDocument",
        json!({ "source": at_start }),
    )
    .await?;
    tab.reload().await?;
    let figures = tab.execute("return earlyLoad").await?;
    ensure!(
        figures["acknowledged"] == 0 && figures["errors"] == json!({}),
        "{figures}"
    );

    // The page's buttons refuse to act while it shows a recording.
    tab.healthy(1).await?;
    let close_early =
        "await Promise.all([tabraft.openRun(await tabraft.exportRun()), tabraft.closeRun()])";
    tab.execute(close_early).await?;
    tab.press("load-start").await?;
    tab.until("(await tabraft.loadFigures()).running").await
}

/// A visitor can't write a key that a speed test would overwrite, but can delete one and undo that.
pub async fn reserved_keys_are_refused(case: &Case) -> Result<()> {
    const KEY: &str = "tabraft/bench/1";
    let tab = case.open_healthy(1, "").await?;
    tab.refuses("put", json!([KEY, "mine"]), "BAD_ARGUMENT")
        .await?;
    tab.refuses("cas", json!([KEY, null, "mine"]), "BAD_ARGUMENT")
        .await?;
    tab.fill("key", KEY).await?;
    tab.press("put").await?;
    tab.fails("result", "BAD_ARGUMENT").await?;
    tab.ensure_absent(KEY).await?;

    tab.call("bench", json!([{ "ops": 10, "floor": false }]))
        .await?;
    let value = tab.get(KEY).await?.context("the speed test left no key")?;
    tab.press("delete").await?;
    tab.until("!the('undo-delete').hidden").await?;
    tab.ensure_absent(KEY).await?;
    tab.press("undo-delete").await?;
    tab.says_all("result", &["restore", "is committed"]).await?;
    tab.ensure_value(KEY, &value).await
}

/// Loads and speed tests write only keys that begin with `tabraft/`, and *Delete them* deletes no others.
pub async fn a_visitors_keys_stay(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    for key in ["bench/1", "load/1"] {
        tab.put(key, "mine").await?;
    }
    let write = "await tabraft.load({ keys: 5, seconds: 0.3, mix: { put: 80, delete: 20 } });
        await tabraft.bench({ ops: 10, floor: false });
        return (await tabraft.scan()).filter(([key]) => !key.startsWith('tabraft/'))";
    let own = json!([["bench/1", "mine"], ["load/1", "mine"]]);
    let found = tab.execute(write).await?;
    ensure!(found == own, "{found}");
    tab.press("delete-test-keys").await?;
    tab.until("!(await tabraft.scan('tabraft/')).length")
        .await?;
    let found = tab.call("scan", json!([])).await?;
    ensure!(found == own, "{found}");
    Ok(())
}
