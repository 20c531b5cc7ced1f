//! The linearizability check of a tab's operations in the page.

use tabraft::check::edn;
use tabraft::check::linear::{Verdict, check};
use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::prelude::*;

use crate::etcd::client::{leave, open};

/// The timeout for a verdict, which waits for reports from other tabs.
const VERDICT: Duration = Duration::from_secs(20);
/// Keeps a tab from telling the others which keys it writes.
const STOP_ANNOUNCING: &str = "const post = BroadcastChannel.prototype.postMessage;
    BroadcastChannel.prototype.postMessage = function (message) {
        if (!this.name.endsWith(':writes')) post.call(this, message);
    }";

async fn verdict(tab: &Tab) -> Result<Value> {
    let check = tab.begin("return tabraft.check()", Value::Null).await?;
    check.outcome(VERDICT).await
}

/// What `tabraft check` finds in the history that the tab saves.
async fn verdict_on_file(tab: &Tab) -> Result<Verdict> {
    let look = "return (await tabraft.exportHistory()).text()";
    let text: String = tab.query(look).await?;
    let saved = edn::read(&text)?;
    Ok(check(&saved.operations, saved.initial, 1_000_000))
}

/// A tab's operations are recorded, checked, shown, and saved in Jepsen's format. Stale reads aren't
/// included, and neither are operations whose error guarantees that nothing happened.
pub async fn verdict_of_a_tab(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.until("the('verdict').hidden").await?;
    let found = verdict(&tab).await?;
    ensure!(
        found["linearizable"].is_null() && found["ops"] == 0,
        "a check of nothing says {found}"
    );
    let work = r#"
        for (let n = 0; n < 40; n++) {
            const key = `k${n % 4}`;
            await Promise.all([
                tabraft.put(key, `${n}`), tabraft.get(key), tabraft.cas(key, `${n}`, `${n}b`),
                n % 7 ? tabraft.get(key) : tabraft.delete(key),
            ]);
            await tabraft.get(key, { consistency: "stale" });
        }
        await tabraft.put("", "x").catch(() => {});
        await tabraft.put("k", "x".repeat(2 ** 20 + 1)).catch(() => {});
    "#;
    tab.execute(work).await?;
    let found = verdict(&tab).await?;
    ensure!(
        found == json!({ "linearizable": true, "ops": 160, "leftOut": 0 }),
        "{found}"
    );
    tab.until("!the('verdict').open").await?;
    tab.says_exactly("verdict-summary", "All checked replies were linearizable.")
        .await?;
    tab.press("verdict-summary").await?;
    tab.shows_numbers("verdict", &[160]).await?;
    tab.claims("verdict", "Linearizable").await?;

    let look = "const { operations, clockErrorMs } = await tabraft.history();\
                return [operations.length, operations[0], clockErrorMs]";
    let (count, first, error_ms): (usize, Value, f64) = tab.query(look).await?;
    ensure!(count == 160, "{count} operations");
    let told = [
        "client",
        "key",
        "op",
        "value",
        "invokedMs",
        "returnedMs",
        "index",
        "term",
    ];
    ensure!(
        told.iter().all(|it| !first[*it].is_null()) && first["op"] == "put",
        "{first}"
    );
    ensure!(error_ms < 1_000.0, "{error_ms} ms from the wall clock");

    let look = "const file = await tabraft.exportHistory(); return [file.name, await file.text()]";
    let (name, text): (String, String) = tab.query(look).await?;
    ensure!(name.ends_with("-history.edn"), "{name}");
    let lines: Vec<&str> = text.lines().collect();
    ensure!(lines.len() == 1 + 2 * 160, "{} lines", lines.len());
    ensure!(
        lines[1].contains(":type :invoke, :f :write, :value [\"k0\" \"0\"]"),
        "{}",
        lines[1]
    );
    let on_file = verdict_on_file(&tab).await?;
    ensure!(
        matches!(on_file, Verdict::Linearizable { operations: 160 }),
        "{on_file:?}"
    );
    tab.press("save-history").await?;
    tab.shows("history-told", "a saved history", |it| {
        it.ends_with("-history.edn: 160 operations.")
    })
    .await?;
    Ok(())
}

/// A tab's history doesn't contain what other tabs write. So keys that another tab has written are left out,
/// and no correct read is reported as a contradiction. If the other tab doesn't announce its write, the check
/// must report a contradiction.
pub async fn keys_of_others(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    let other = case.open("main", "&nodes=3&host=none").await?;
    tab.healthy(3).await?;
    for key in ["ours", "mine"] {
        tab.put(key, "1").await?;
        tab.put(key, "2").await?;
    }
    other.put("ours", "1").await?;
    for key in ["ours", "mine"] {
        tab.get(key).await?;
    }
    let found = verdict(&tab).await?;
    // What was checked before the other tab's write still counts. The read after it is left out.
    let (ops, left_out) = (found["ops"].as_u64(), found["leftOut"].as_u64());
    ensure!(found["linearizable"] == json!(true), "{found}");
    ensure!(
        matches!((ops, left_out), (Some(3..=5), Some(1..=3))),
        "{found}"
    );

    // A tab that opens later must announce even its first write.
    tab.put("late", "1").await?;
    tab.put("late", "2").await?;
    let late = case.open("main", "&nodes=3&host=none").await?;
    late.put("late", "1").await?;
    tab.ensure_value("late", "1").await?;
    let found = verdict(&tab).await?;
    ensure!(found["linearizable"] == json!(true), "{found}");
    late.close().await?;

    other.execute(STOP_ANNOUNCING).await?;
    other.put("mine", "1").await?;
    tab.ensure_value("mine", "1").await?;
    let found = verdict(&tab).await?;
    ensure!(found["linearizable"] == json!(false), "{found}");
    let reason = found["reason"].as_str().unwrap_or_default();
    let read = r#"get("mine")"#;
    ensure!(reason.contains(read), "{reason}");
    let on_file = verdict_on_file(&tab).await?;
    ensure!(
        matches!(&on_file, Verdict::NotLinearizable { key, .. } if key == "mine"),
        "{on_file:?}"
    );
    tab.claims("verdict", "Broken").await?;
    tab.says("verdict", read).await?;
    // The bar for time shows when the contradiction was found. It is only drawn in a visible tab.
    tab.cdp("Page.bringToFront", json!({})).await?;
    tab.until("the('time').querySelector('.broken')").await?;
    Ok(())
}

/// A tab that announces nothing stands in for a cluster that loses a write.
pub async fn a_lost_overwrite_is_reported(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let other = case.open("main", "&nodes=1&host=none").await?;
    other.execute(STOP_ANNOUNCING).await?;

    tab.put("surprise", "mine").await?;
    other.put("surprise", "never seen").await?;
    tab.ensure_value("surprise", "never seen").await?;
    let found = verdict(&tab).await?;
    let reason = found["reason"].as_str().unwrap_or_default();
    ensure!(
        found["linearizable"].is_null() && reason.contains("never seen"),
        "{found}"
    );
    tab.claims("verdict", "Unexplained").await?;
    tab.says("verdict-summary", "closed before").await?;

    other.put("k", "old").await?;
    tab.ensure_value("k", "old").await?;
    tab.put("k", "new").await?;
    other.put("k", "old").await?;
    tab.ensure_value("k", "old").await?;
    let found = verdict(&tab).await?;
    ensure!(found["linearizable"] == false, "{found}");
    tab.claims("verdict", "Broken").await.map(drop)
}

async fn a_missing_key_is_left_out(tab: &Tab) -> Result<()> {
    tab.ensure_absent("k").await?;
    let found = verdict(tab).await?;
    ensure!(
        found["linearizable"] != false && found["leftOut"] != 0,
        "{found}"
    );
    Ok(())
}

/// A new tab deletes a key and closes, without having heard from the first tab, as if that were blocked by a dialog.
pub async fn a_delete_of_an_unknown_tab(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.put("k", "1").await?;
    tab.execute(STOP_ANNOUNCING).await?;
    let other = case.open("main", "&nodes=1&host=none").await?;
    other.call("delete", json!(["k"])).await?;
    other.close().await?;
    a_missing_key_is_left_out(&tab).await
}

pub async fn a_delete_of_etcdctl(case: &Case) -> Result<()> {
    let trio = Trio::of(case, 1, &[]).await?;
    trio.healthy().await?;
    let tab = open(case, &trio.urls()).await?;
    tab.put("k", "1").await?;
    trio.ctl(&["del", "k"]).await?;
    a_missing_key_is_left_out(&tab).await?;
    leave(case, &[&tab]).await?;
    trio.end().await
}
