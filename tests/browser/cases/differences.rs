//! The marks in the table of keys that show where replicas differ.

use tabraft_browser_tests::prelude::*;

/// While a follower is paused or cut off, it has older values, lacks new keys and still has deleted ones.
/// Each row says so, and a sentence counts them. When the follower has caught up, no row is marked any more.
pub async fn replicas_differ(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("a", "1").await?;
    tab.put("b", "1").await?;
    tab.agreement(3).await?;
    row(&tab, "b", "1").await?;
    ensure!(
        !says(&tab, "b").await?.contains("same"),
        "replicas were compared without being asked to"
    );
    tab.press("keys-compare").await?;
    all_hold(&tab, "2 keys").await?;
    for key in ["a", "b"] {
        row(&tab, key, "= same").await?;
    }

    // The paused follower doesn't answer, but what it had is known.
    let follower = tab.status().await?.followers()[0];
    tab.call("pause", json!([follower])).await?;
    tab.sees_state(follower, "paused").await?;
    tab.put("a", "2").await?;
    tab.put("c", "3").await?;
    tab.call("delete", json!(["b"])).await?;
    let node = format!("node {follower}");
    row(&tab, "a", &format!("≠ {node}: older")).await?;
    row(&tab, "b", &format!("≠ {node}: still there")).await?;
    row(&tab, "c", &format!("≠ {node}: not there")).await?;
    let begin = format!("Node {follower} is paused, ");
    let end = " behind: 3 of 3 keys differ.";
    tab.shows("keys-compared", end, |it| {
        it.starts_with(&begin) && it.ends_with(end)
    })
    .await?;
    ensure!(value(&tab, "a").await? == format!("Node {follower} has “1”."));

    tab.call("resume", json!([follower])).await?;
    all_hold(&tab, "2 keys").await?;
    row(&tab, "a", "= same").await?;
    row(&tab, "c", "= same").await?;
    ensure!(
        tab.row("b").await?.is_none(),
        "the deleted key still has a row"
    );

    // The page must ask a running node, because it doesn't know yet what the node has under the new prefix.
    tab.isolate(follower, 3).await?;
    tab.put("a", "4").await?;
    tab.fill("prefix", "a").await?;
    row(&tab, "a", &format!("≠ {node}: older")).await?;
    ensure!(value(&tab, "a").await? == format!("Node {follower} has “2”."));
    let words = "behind: 1 of 1 key differs.";
    tab.says("keys-compared", words).await?;
    tab.call("heal", json!([])).await?;
    all_hold(&tab, "2 keys").await?;
    row(&tab, "a", "= same").await
}

async fn all_hold(tab: &Tab, keys: &str) -> Result<()> {
    let words = format!("All 3 nodes hold the same {keys}, by their digests.");
    tab.says_exactly("keys-compared", &words).await?;
    Ok(())
}

/// Waits until the row of a key contains `words`.
async fn row(tab: &Tab, key: &str, words: &str) -> Result<()> {
    eventually(words, SOON, async || {
        let text = says(tab, key).await?;
        ensure!(text.contains(words), "the row of {key} is {text:?}");
        Ok(())
    })
    .await
}

async fn says(tab: &Tab, key: &str) -> Result<String> {
    tab.row(key)
        .await?
        .with_context(|| format!("there is no row for {key}"))
}

/// The tooltip of the marks in a key's row.
async fn value(tab: &Tab, key: &str) -> Result<String> {
    let look = "const rows = [...document.querySelectorAll('[data-testid=keys] [data-key]')];\
                return rows.find((it) => it.dataset.key === args).querySelector('.marks').title";
    tab.eval(look, json!(key)).await
}
