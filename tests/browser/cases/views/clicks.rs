//! The clicks that a visitor didn't mean: `www/clicks.js`.

use tabraft_browser_tests::prelude::*;

/// Gives the page as long as a person needs to see a control and aim at it. This timer ends after the page's own.
const AIM: &str = "await new Promise((done) => setTimeout(done, 1000));";

/// From now on, `harness.clicks` lists the controls that a click has reached.
const LIST_CLICKS: &str = "harness.clicks = [];
    document.addEventListener('click', ({ target }) => harness.clicks.push(target.closest('[data-testid]').dataset.testid), true)";

async fn ensure_clicks(tab: &Tab, expected: &[&str]) -> Result<()> {
    let clicks: Vec<String> = tab.query("return harness.clicks.splice(0)").await?;
    ensure!(clicks == expected, "clicks have reached {clicks:?}");
    Ok(())
}

/// A double click writes once, and two presses write twice. A button that steps takes both halves of a double click.
pub async fn a_double_click_acts_once(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.double_click("put").await?;
    tab.shows_write().await?;
    tab.ensure_value("greeting", "hello").await?;

    tab.execute(LIST_CLICKS).await?;
    tab.click_like_a_person().await?;
    for _ in 0..2 {
        tab.execute(AIM).await?;
        tab.click_in_place().await?;
    }
    ensure_clicks(&tab, &["put", "put"]).await?;
    tab.double_click("keep-writing").await?;
    ensure_clicks(&tab, &["keep-writing"]).await?;

    tab.open_messages().await?;
    tab.reveal("diagram-in").await?;
    tab.execute("harness.clicks = []").await?;
    tab.double_click("diagram-in").await?;
    ensure_clicks(&tab, &["diagram-in", "diagram-in"]).await
}

/// A node resumes just before the visitor presses *Resume*. That must not crash it. Deliberate presses still act.
pub async fn a_changed_button_does_nothing(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    tab.call("pause", json!([2])).await?;
    tab.until("the('card-resume-2')").await?;
    tab.execute(LIST_CLICKS).await?;
    tab.click_like_a_person().await?;
    tab.point_at("card-resume-2").await?;
    // A click through the driver could come so late that a person would have seen the change.
    let click_after_change = "const button = document.querySelector('[data-testid=card-resume-2]');
        const { x, y } = button.getBoundingClientRect();
        const resumed = new Promise((done) => new MutationObserver(done).observe(button, { attributeFilter: ['data-testid'] }));
        tabraft.resume(2);
        await resumed;
        button.dispatchEvent(new MouseEvent('click', { clientX: x + 9, clientY: y + 9, detail: 1, bubbles: true, cancelable: true }))";
    tab.execute(&format!("{AIM}{click_after_change}")).await?;
    tab.until("the('card-crash-2')").await?;
    ensure_clicks(&tab, &[]).await?;
    tab.until("the('click-note').textContent").await?;

    tab.execute(AIM).await?;
    tab.click_in_place().await?;
    tab.until("the('card-start-2')").await?;
    tab.execute(AIM).await?;
    tab.click_in_place().await?;
    ensure_clicks(&tab, &["card-crash-2", "card-start-2"]).await?;

    // Whoever has pressed a button expects it to change, even if that takes long. The same goes for a disabled button.
    let slow_button = format!(
        "const button = document.body.appendChild(document.createElement('button'));
        Object.assign(button.style, {{ position: 'fixed', top: 0, left: 0 }});
        const click = (id) => {{
          button.dataset.testid = id;
          button.dispatchEvent(new MouseEvent('click', {{ clientX: 2, clientY: 2, detail: 1, bubbles: true }}));
        }};
        click('before'); {AIM} click('after');
        Object.assign(button, {{ ariaDisabled: 'true', textContent: 'Wait' }});
        {AIM} button.ariaDisabled = null; click('enabled')"
    );
    tab.execute(&slow_button).await?;
    ensure_clicks(&tab, &["before", "after", "enabled"]).await
}

/// If the page moves by a row, a click isn't meant for the key that is now under the pointer. A new value in a row changes nothing.
pub async fn a_moved_row_does_nothing(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    for key in ["a", "b"] {
        tab.put(key, "1").await?;
    }
    tab.says("edit-key-b", "1").await?;
    tab.execute(LIST_CLICKS).await?;
    tab.click_like_a_person().await?;
    tab.point_at("edit-key-b").await?;
    tab.execute(AIM).await?;
    tab.hold_mouse_button(true).await?;
    tab.put("b", "2").await?;
    tab.says("edit-key-b", "2").await?;
    tab.hold_mouse_button(false).await?;
    ensure_clicks(&tab, &["edit-key-b"]).await?;

    // A finger gives no sign before it lands.
    let tap = "const { x, y } = document.querySelector('[data-testid=delete-key-b]').getBoundingClientRect();
        const place = { clientX: x + 9, clientY: y + 9, detail: 1, bubbles: true, cancelable: true };
        document.querySelector('.recent ul').style.translate = '0 -1.5rem';
        const hit = document.elementFromPoint(place.clientX, place.clientY);
        hit.dispatchEvent(new PointerEvent('pointerdown', { ...place, pointerType: 'touch' }));
        hit.dispatchEvent(new MouseEvent('click', place));
        return hit.dataset.testid";
    let hit: String = tab.query(&format!("{AIM}{tap}")).await?;
    ensure!(hit == "delete-key-a", "the tap has hit {hit}");
    ensure_clicks(&tab, &[]).await
}
