//! Choosing the sides of a partition on the page.

use tabraft_browser_tests::prelude::*;

/// Partitions the cluster with the page alone. At first, the form has the leader in a minority. The user
/// chooses sides in the form, or by clicking and dragging on the map, and both show the same. After the cut,
/// the majority elects another leader. After healing, all nodes follow one leader. If there is already a
/// partition, the form begins with its sides.
pub async fn sides_by_choosing(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let old = tab.healthy(3).await?;
    let others = others(old, 3);
    let (near, far) = (others[0], others[1]);
    let leads = format!("Node {old} leads");
    tab.says("sentence", &leads).await?;
    tab.press(&format!("map-open-{old}")).await?;
    tab.press("menu-partition").await?;
    are_on(&tab, [(old, 1), (near, 2), (far, 2)]).await?;
    let outlook = "Side 2 has 2 of 3 votes";
    tab.says_first("partition-outlook", outlook).await?;

    // In the form: first all nodes on one side, which is refused, then three sides without a majority.
    tab.press(&format!("side-{old}-2")).await?;
    are_on(&tab, [(old, 2), (near, 2), (far, 2)]).await?;
    tab.press("partition-cut").await?;
    let refusal = "All nodes are on one side. Put at least one on another. BAD_ARGUMENT";
    tab.says_exactly("map-told", refusal).await?;
    tab.press(&format!("side-{old}-3")).await?;
    tab.press(&format!("side-{near}-1")).await?;
    are_on(&tab, [(old, 3), (near, 1), (far, 2)]).await?;
    tab.says_first("partition-outlook", "No side has a majority of 3 votes")
        .await?;

    // On the map: two clicks, and then drags from one node to another.
    tab.press(&format!("map-side-{old}")).await?;
    tab.press(&format!("map-side-{near}")).await?;
    are_on(&tab, [(old, 1), (near, 2), (far, 2)]).await?;
    drag(&tab, old, far).await?;
    are_on(&tab, [(old, 1), (near, 2), (far, 1)]).await?;
    drag(&tab, near, far).await?;
    are_on(&tab, [(old, 1), (near, 2), (far, 2)]).await?;

    // By finger: two taps, and then a drag.
    touch(&tab, &[old]).await?;
    touch(&tab, &[far]).await?;
    are_on(&tab, [(old, 2), (near, 2), (far, 1)]).await?;
    touch(&tab, &[far, old]).await?;
    are_on(&tab, [(old, 1), (near, 2), (far, 1)]).await?;
    touch(&tab, &[near, far]).await?;
    are_on(&tab, [(old, 1), (near, 2), (far, 2)]).await?;

    // With the keyboard: an arrow key selects the next side.
    tab.focus(&format!("side-{old}-1")).await?;
    tab.press_key(Key::Right).await?;
    are_on(&tab, [(old, 2), (near, 2), (far, 2)]).await?;
    tab.press_key(Key::Left).await?;
    are_on(&tab, [(old, 1), (near, 2), (far, 2)]).await?;

    tab.press("partition-cut").await?;
    let said = format!("Network split: node {old} | nodes {near}, {far}.");
    tab.says_exactly("map-told", &said).await?;
    tab.says_exactly("links-count", "4 of 6 directions impaired")
        .await?;
    let (new, _) = tab.leader_other_than(&[old]).await?;
    ensure!(tab.put("k", "1").await?["index"].as_u64() > Some(0));

    // Closing the form discards sides that were chosen but not cut.
    tab.press("partition").await?;
    tab.press(&format!("side-{new}-3")).await?;
    tab.press("partition").await?;
    ensure!(
        !tab.has(&format!("map-side-{old}")).await?,
        "the map shows sides although the form is closed"
    );
    tab.press("partition").await?;
    // The form puts the first node on side 1.
    let (few, many) = if old == 1 { (1, 2) } else { (2, 1) };
    are_on(&tab, [(old, few), (near, many), (far, many)]).await?;

    for screen in [Screen::new(1280, 900, false), Screen::new(390, 900, true)] {
        let width = tab.on_screen(screen).await?;
        ensure!(width <= screen.width, "at {screen}: {width} wide");
        let show = "document.querySelector('.map').scrollIntoView()";
        tab.execute(show).await?;
        tab.picture(&format!("sides-{screen}")).await?;
    }
    tab.on_own_screen().await?;
    tab.press("heal").await?;
    tab.agreement(3).await?;
    Ok(())
}

async fn are_on(tab: &Tab, sides: [(u64, u64); 3]) -> Result<()> {
    for (id, side) in sides {
        is_on(tab, id, side).await?;
    }
    Ok(())
}

/// Waits until both the form and the map show a node on a side.
async fn is_on(tab: &Tab, id: u64, side: u64) -> Result<()> {
    let look = "const id = args;\
        const of = (name) => document.querySelector(`[data-testid=${name}]`);\
        const chosen = [1, 2, 3].filter((n) => of(`side-${id}-${n}`).checked);\
        return { chosen, word: of(`map-term-${id}`).textContent, shape: of(`map-side-${id}`).className.baseVal }";
    eventually(&format!("node {id} on side {side}"), SOON, async || {
        let seen: Value = tab.eval(look, json!(id)).await?;
        let word = seen["word"].as_str().unwrap_or_default();
        ensure!(
            seen["chosen"] == json!([side])
                && word == format!("side {side}")
                && seen["shape"] == json!(format!("side side-{side}")),
            "{seen}"
        );
        Ok(())
    })
    .await
}

/// Drags from one node to another on the map.
async fn drag(tab: &Tab, from: u64, to: u64) -> Result<()> {
    let drag = "const at = (id) => document.querySelector(`[data-testid=map-side-${id}]`);\
        at(args[0]).dispatchEvent(new PointerEvent('pointerdown', { bubbles: true, buttons: 1 }));\
        at(args[1]).dispatchEvent(new PointerEvent('pointerenter', { buttons: 1 }));\
        at(args[1]).dispatchEvent(new PointerEvent('pointerup', { bubbles: true }));";
    tab.run(drag, json!([from, to])).await?;
    Ok(())
}

/// Puts a finger on the first node of the map, moves it to the others, and lifts it.
async fn touch(tab: &Tab, nodes: &[u64]) -> Result<()> {
    let names: Vec<_> = nodes.iter().map(|id| format!("map-side-{id}")).collect();
    let places: Vec<_> = names.iter().map(|it| (&it[..], 0.5)).collect();
    tab.touch(&places).await
}
