//! Tests of the test framework. A passing test only means something if it would fail with a bad page.

use tabraft_browser_tests::load::verify;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::server::COLLECTOR;
use tabraft_browser_tests::wait::is_broken;

const DEEDS: [&str; 6] = [
    "printed in the page",
    "thrown in the page",
    "rejected in the page",
    "did not load",
    "printed in a worker",
    "thrown in a worker",
];

/// Checks that whatever must fail a test is noticed: printed errors, uncaught errors and rejections in the
/// page and in a worker, missing files, API errors that aren't `Error` objects, and lost writes.
pub async fn harness_notices(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    case.ensure_clean().await?;

    let in_page = r#"console.error("printed in the page");
        setTimeout(() => { throw new Error("thrown in the page"); });
        Promise.reject(new Error("rejected in the page"));"#;
    let in_page = case.server.script("misbehave.js", in_page.into());
    let misbehave = r#"
        // Run this as a file, because browsers only report "Script error" for errors in the driver's scripts.
        const script = document.createElement("script");
        script.src = args;
        document.head.append(script);
        const image = new Image();
        image.src = "nowhere.png";
        document.body.append(image);
    "#;
    tab.run(misbehave, json!(in_page)).await?;
    // Include the collector, as in the served worker.
    let in_worker = r#"console.error("printed in a worker");
        setTimeout(() => { throw new Error("thrown in a worker"); });"#;
    let in_worker = format!("{COLLECTOR}\n{in_worker}");
    let in_worker = case.server.script("bad_worker.js", in_worker);
    let start = r#"
        harness.worker = new Worker(args, { name: "bad" });
        // Otherwise the page's collector would also report the error, after the worker's own collector.
        harness.worker.addEventListener("error", (event) => event.preventDefault());
    "#;
    tab.run(start, json!(in_worker)).await?;

    eventually("all errors to be noticed", SOON, async || {
        let errors = case.server.errors().join("\n");
        for expected in DEEDS {
            ensure!(errors.contains(expected), "no {expected:?} in {errors}");
        }
        let missing = case.server.missing();
        ensure!(
            missing.iter().any(|it| it.ends_with("/nowhere.png")),
            "{missing:?}"
        );
        Ok(())
    })
    .await?;
    ensure!(
        case.ensure_clean().await.is_err(),
        "the test would have passed"
    );
    case.server.forget();

    errors_are_errors(&tab).await?;
    lost_writes_are_noticed(case, &tab).await?;

    // This happens when the tab is closed, and must not fail the next test in this browser.
    let late = "addEventListener('visibilitychange', () => console.error('after the test'))";
    tab.execute(late).await?;
    // Discard these errors, so that they don't fail this test.
    case.forget_errors().await?;
    Ok(())
}

async fn errors_are_errors(tab: &Tab) -> Result<()> {
    let fine = code_of(tab.execute("return 1").await);
    ensure!(fine.is_err(), "an answer counts as an error");
    let no_error = code_of(tab.execute("throw { code: 'TIMEOUT', message: 'x' }").await);
    ensure!(no_error.is_err(), "a plain object counts as an Error");
    let error = "throw Object.assign(new Error('late'), { code: args })";
    ensure!(code_of(tab.run(error, json!("TIMEOUT")).await)? == "TIMEOUT");
    Ok(())
}

/// Verifying a load fails if a write is missing, has another value, or wasn't made by the load.
async fn lost_writes_are_noticed(case: &Case, tab: &Tab) -> Result<()> {
    let check = async |load: &str| verify(&case.server, tab, load).await;
    for load in ["fine", "missing", "wrong", "phantom"] {
        tab.put(&format!("{load}/0/0"), &format!("{load}:0:x"))
            .await?;
        case.server
            .pretend_acked(load, &format!("{load}/0/0"), &format!("{load}:0:x"));
    }
    case.server
        .pretend_acked("missing", "missing/0/1", "missing:1:x");
    tab.put("wrong/0/0", "wrong:0:").await?;
    tab.put("phantom/0/7", "phantom:8:x").await?;
    ensure!(check("fine").await? == 1);
    for load in ["missing", "wrong", "phantom"] {
        let noticed = check(load).await.is_err_and(|it| is_broken(&it));
        ensure!(noticed, "{load}: not noticed");
    }
    ensure!(
        check("never").await.is_err(),
        "a load without writes can be verified"
    );

    // One violation is enough to fail, even if the next check would succeed.
    let mut looks = 0;
    let ended = eventually("content", SOON, async || {
        looks += 1;
        ensure_kept!(looks > 1, "seen once");
        Ok(())
    });
    ensure!(ended.await.is_err_and(|it| is_broken(&it)) && looks == 1);
    Ok(())
}
