//! The small page in `web/example`.

use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;

async fn open(case: &Case) -> Result<Tab> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    tab.navigate(&case.server.page("")).await?;
    Ok(tab)
}

/// Waits until the page shows a leader other than `not`, and returns its id.
async fn leader(tab: &Tab, not: u64) -> Result<u64> {
    eventually("a leader", SOON, async || {
        for id in (1..=3).filter(|id| *id != not) {
            if tab.text(&format!("node-{id}")).await?.contains("Leader") {
                return Ok(id);
            }
        }
        bail!("no other node leads")
    })
    .await
}

async fn add(tab: &Tab, others: &Tab, count: &str) -> Result<()> {
    tab.press("add").await?;
    for tab in [tab, others] {
        tab.says_exactly("count", count).await?;
    }
    Ok(())
}

/// The example keeps a key and its counter through a leader's crash and a reload, and two tabs share that counter.
pub async fn example_page(case: &Case) -> Result<()> {
    let build = workspace().join("target/example");
    ensure!(
        build.join("index.html").is_file(),
        "the example isn't built: run `trunk build --config web/example`"
    );
    case.server.serve_build(&build);
    let first = open(case).await?;
    let old = leader(&first, 0).await?;
    first.fill("value", "<b>kept</b>").await?;
    first.press("write").await?;
    first.says("result", "committed").await?;
    let second = open(case).await?;
    add(&second, &first, "1").await?;

    let (row, button) = (format!("node-{old}"), format!("toggle-{old}"));
    second.says(&row, "Leader").await?;
    second.press(&button).await?;
    first.says(&row, "is down").await?;
    leader(&first, old).await?;
    add(&first, &second, "2").await?;
    first.press(&button).await?;
    second.says(&row, "Follower").await?;

    second.close().await?;
    // This reload crashes all nodes.
    first.navigate(&case.server.page("")).await?;
    first.says_exactly("count", "2").await?;
    first.press("read").await?;
    first.says("result", "<b>kept</b>").await.map(drop)
}
