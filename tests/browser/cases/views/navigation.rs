//! What the page opens, closes and highlights. The rules themselves have native tests in `view-model`.

use tabraft_browser_tests::prelude::*;

use crate::lessons::guided::begin;

/// Escape closes the menu of a node's view even if nothing has the focus.
pub async fn escape_works_in_a_nodes_view(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=1&host=1&view=node").await?;
    tab.healthy(1).await?;
    tab.press("more-1").await?;
    tab.until("document.activeElement.closest('.menu')").await?;
    tab.execute("document.activeElement.blur()").await?;
    tab.press_key(Key::Escape).await?;
    tab.until("!document.querySelector('.node-view .menu')")
        .await?;
    tab.until_focused("more-1").await
}

/// An experiment from a script highlights the same elements as in released builds, also for ids that no view knows.
pub async fn scripts_highlight_their_controls(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let add = "tabraftExperiments.add({
        id: 'mine', title: 'Mine', about: 'It only points.', nodes: 3, outcome: () => [],
        steps: [{ ask: 'Look.', at: () => harness.at, act: () => {}, seen: () => undefined }],
    })";
    tab.execute(&format!("harness.at = ''; {add}")).await?;
    begin(&tab, "mine").await?;
    for (at, highlighted) in [
        ("key put", "key,put"),
        ("crash-2", "card-crash-2,map-open-2"),
        ("map-node-3 log-1", "log-1,map-open-1,map-open-3"),
        ("node-2 no-such-control", "map-open-2"),
        ("settings-rules", "open-settings"),
        ("open-run", "clusters"),
        ("close-tab-1 entry-2 get", "get"),
    ] {
        tab.run("harness.at = args", json!(at)).await?;
        let found = "[...document.querySelectorAll('[data-pointed]')].map((element) => element.dataset.testid).sort().join()";
        tab.until(&format!("{found} === '{highlighted}'")).await?;
    }
    Ok(())
}
