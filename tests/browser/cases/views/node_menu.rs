//! The submenus of a node's menu.

use tabraft_browser_tests::prelude::*;

use crate::lessons::guided::begin;

/// Taps twice where the item that opens the disk's submenu is. Each tap counts as a first one, as on an iPhone. Returns
/// whether the second tap hit an item and was dropped.
const DOUBLE_TAP: &str = "
    const opener = document.querySelector('[data-testid=break-list-1]');
    opener.scrollIntoView({ block: 'nearest' });
    const { x, y, height } = opener.getBoundingClientRect();
    const place = { clientX: x + 30, clientY: y + height / 2, detail: 1, bubbles: true, cancelable: true };
    const [first, second] = [0, 1].map(() => new MouseEvent('click', place));
    dispatchEvent(new Event('tabraftaim'));
    opener.dispatchEvent(new PointerEvent('pointerdown', { pointerType: 'touch' }));
    opener.dispatchEvent(first);
    while (opener.offsetWidth) await new Promise((done) => setTimeout(done));
    const item = document.elementFromPoint(place.clientX, place.clientY).closest('.menu-item');
    return item !== null && !item.dispatchEvent(second)";

/// In a node's window, keys lead into a submenu and out of it, and a double tap doesn't reach the submenu's items.
pub async fn submenus_replace_the_list(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=1&host=1&view=node").await?;
    tab.healthy(1).await?;
    tab.press("more-1").await?;
    tab.until_focused("map-menu-close").await?;
    for (key, focused) in [
        (Key::Down, "crash-1"),
        (Key::Down, "pause-1"),
        (Key::Down, "stop-1"),
        (Key::Down, "break-list-1"),
        (Key::Right, "menu-back"),
        (Key::End, "wipe-1"),
        (Key::Enter, "keep-wipe-1"),
        (Key::Escape, "wipe-1"),
        (Key::Escape, "break-list-1"),
    ] {
        tab.press_key(key).await?;
        tab.until_focused(focused).await?;
    }

    let is_dropped: bool = tab.query(DOUBLE_TAP).await?;
    ensure!(is_dropped, "the second tap has pressed an item");
    tab.until_focused("menu-back").await?;
    tab.press_key(Key::Left).await?;
    tab.until_focused("break-list-1").await?;
    tab.press_key(Key::Escape).await?;
    tab.until_focused("more-1").await
}

/// A lesson highlights the next thing to press on the way to an item of a submenu, even from another submenu.
pub async fn lessons_lead_through_submenus(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let add = "tabraftExperiments.add({
        id: 'mine', title: 'Mine', about: 'It only points.', nodes: 3, outcome: () => [],
        steps: [{ ask: 'Look.', at: 'wipe-2 confirm-wipe-2', act: () => {}, seen: () => undefined }],
    })";
    tab.execute(add).await?;
    begin(&tab, "mine").await?;
    for (pressed, highlighted) in [
        ("map-open-2", "break-list-2"),
        ("snapshot-list-2", "menu-back"),
        ("menu-back", "break-list-2"),
        ("break-list-2", "wipe-2"),
        ("wipe-2", "confirm-wipe-2"),
    ] {
        tab.press(pressed).await?;
        let found = "[...document.querySelectorAll('.menu [data-pointed]')].map((element) => element.dataset.testid).join()";
        tab.until(&format!("{found} === '{highlighted}'")).await?;
    }
    Ok(())
}

/// While the cluster changes an open menu, the focus stays on its item or moves to a neighbour, and the arrow keys keep working.
pub async fn a_changing_menu_keeps_the_focus(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let leader = tab.healthy(3).await?;
    let id = leader % 3 + 1;
    let transfer = format!("transfer-{id}");
    let focus_moves_on = async || {
        tab.until(
            "document.activeElement !== harness.old && document.activeElement !== document.body",
        )
        .await?;
        tab.query::<String>("return document.activeElement.dataset.testid ?? ''")
            .await
    };
    let remember_focus = "harness.old = document.activeElement";
    tab.press(&format!("map-open-{id}")).await?;
    tab.until_focused("map-menu-close").await?;

    // The item is gone.
    tab.until(&format!("the('{transfer}')")).await?;
    tab.focus(&transfer).await?;
    tab.execute(remember_focus).await?;
    tab.call("transferLeader", json!([id])).await?;
    let focused = focus_moves_on().await?;
    ensure!(focused == "put-here", "the focus is on `{focused}`");
    tab.press_key(Key::Home).await?;
    tab.until_focused(&format!("crash-{id}")).await?;

    // The item is drawn again, with another explanation. So far, the menu may have shown only the election.
    tab.until(
        "document.querySelector('.node-actions .head .hint').textContent.startsWith('leader')",
    )
    .await?;
    tab.focus("put-here").await?;
    tab.execute(remember_focus).await?;
    tab.call("transferLeader", json!([leader])).await?;
    let focused = focus_moves_on().await?;
    ensure!(focused == "put-here", "the focus is on `{focused}`");

    // A new member doesn't close the submenu.
    tab.press(&format!("break-list-{id}")).await?;
    tab.until_focused("menu-back").await?;
    tab.add_node(None, true).await?;
    tab.until("the('map-open-4')").await?;
    tab.until("the('menu-back').offsetWidth").await?;
    tab.until_focused("menu-back").await
}
