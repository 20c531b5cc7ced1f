//! The marks in the table of keys that show where replicas differ.

use tabraft_browser_tests::prelude::*;

/// While a follower is paused or cut off, it has older values, lacks new keys and still has deleted ones.
/// Each row says so, and a sentence counts them. When the follower has caught up, no row is marked any more.
pub async fn replicas_differ(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("a", "1").await?;
    tab.put("b", "1").await?;
    tab.agreement(3).await?;
    tab.until("the('keys').querySelector('[data-key=b]')")
        .await?;
    tab.until("!the('keys').querySelector('.marks')").await?;
    tab.press("keys-compare").await?;
    all_hold(&tab, 2).await?;
    for key in ["a", "b"] {
        row(&tab, key, "same=true").await?;
    }

    // The paused follower doesn't answer, but what it had is known.
    let follower = tab.status().await?.followers()[0];
    tab.call("pause", json!([follower])).await?;
    tab.sees_state(follower, "paused").await?;
    tab.put("a", "2").await?;
    tab.put("c", "3").await?;
    tab.call("delete", json!(["b"])).await?;
    for (key, difference) in [("a", "Older"), ("b", "StillThere"), ("c", "NotThere")] {
        row(&tab, key, &format!("[({follower}, {difference})]")).await?;
    }
    tab.shows_numbers("keys-compared", &[follower, 3, 3])
        .await?;
    ensure!(value(&tab, "a").await?.contains("“1”"));

    tab.call("resume", json!([follower])).await?;
    all_hold(&tab, 2).await?;
    row(&tab, "a", "same=true").await?;
    row(&tab, "c", "same=true").await?;
    ensure!(
        tab.row("b").await?.is_none(),
        "the deleted key still has a row"
    );

    // The page must ask a running node, because it doesn't know yet what the node has under the new prefix.
    tab.isolate(follower, 3).await?;
    tab.put("a", "4").await?;
    tab.fill("prefix", "a").await?;
    row(&tab, "a", &format!("[({follower}, Older)]")).await?;
    ensure!(value(&tab, "a").await?.contains("“2”"));
    tab.shows_numbers("keys-compared", &[follower, 1, 1])
        .await?;
    tab.call("heal", json!([])).await?;
    all_hold(&tab, 2).await?;
    row(&tab, "a", "same=true").await
}

async fn all_hold(tab: &Tab, keys: u64) -> Result<()> {
    tab.shows("keys-compared", "three equal nodes", |it| {
        numbers(it) == [3, keys]
    })
    .await
    .map(drop)
}

/// Waits until the marks of a key make this claim.
async fn row(tab: &Tab, key: &str, claim: &str) -> Result<()> {
    tab.until(&format!(
        "the('keys').querySelector('[data-key={key}] .marks')?.dataset.claims.includes('{claim}')"
    ))
    .await
}

/// The tooltip of the marks in a key's row.
async fn value(tab: &Tab, key: &str) -> Result<String> {
    let look = "const rows = [...document.querySelectorAll('[data-testid=keys] [data-key]')];\
                return rows.find((it) => it.dataset.key === args).querySelector('.marks').title";
    tab.eval(look, json!(key)).await
}
