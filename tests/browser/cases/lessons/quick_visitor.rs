//! An action counts if it was made after the guide asked for it, however soon after.

use tabraft_browser_tests::prelude::*;

use super::experiments::WHOLE;

/// Takes a lesson in a new cluster, and checks how many of its steps the script took at once.
async fn take_at_once(case: &Case, id: &str, nodes: usize, steps: usize) -> Result<Tab> {
    // A lesson that changes the members starts only in a cluster that was made for it.
    let query = format!("?cluster=try-{id}-lesson&nodes={nodes}&experiment={id}");
    let tab = case.open_at(&case.server.page(&query)).await?;
    tab.healthy(nodes).await?;
    tab.until("the('let-me') && !the('let-me').ariaDisabled")
        .await?;
    let visit = tab
        .begin(include_str!("quick_visitor.js"), json!(id))
        .await?;
    match visit.outcome(WHOLE).await {
        Ok(taken) => ensure!(
            taken.as_array().map(Vec::len) == Some(steps),
            "{id}: {taken}"
        ),
        Err(error) => bail!("{id}: {error}. {}", tab.text("lesson").await?),
    }
    Ok(tab)
}

pub async fn quick_visitor_begins_the_tour(case: &Case) -> Result<()> {
    take_at_once(case, "close-tab", 3, 1).await.map(drop)
}

/// The steps of these lessons note the cluster's state first, and compare it with the state after the action.
pub async fn quick_visitor_takes_lessons(case: &Case) -> Result<()> {
    let lessons = [
        ("a-write", 3, 1),
        ("leader-crash", 3, 2),
        ("stale-leader", 3, 3),
        ("paused-leader", 3, 3),
        ("members", 3, 4),
        ("two-nodes", 2, 5),
    ];
    // Closing the last tab would end the browser.
    Tab::open_blank(&case.browser).await?;
    for (id, nodes, steps) in lessons {
        take_at_once(case, id, nodes, steps).await?.close().await?;
    }
    Ok(())
}
