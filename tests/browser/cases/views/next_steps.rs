//! The page offers the next step where it is needed, and says what its controls are.

use tabraft_browser_tests::prelude::*;

/// An ordinary write would go to the new leader.
pub async fn an_old_leader_offers_a_write(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&check_quorum=off").await?;
    let old = tab.healthy(3).await?;
    tab.fill("key", "city").await?;
    tab.fill("value", "Oslo").await?;
    let offer = format!("card-put-here-{old}");
    ensure!(!tab.has(&offer).await?);
    let index = tab.agreement(3).await?.applied + 1;
    tab.isolate(old, 3).await?;
    tab.press(&offer).await?;
    let copy = format!("LogCopy {{ node: {old}, index: {index} }}");
    let held = format!("Open(Held {{ copies: [{copy}], is_only: true");
    tab.claims("result", &format!("Failed TIMEOUT outcome={held}"))
        .await?;
    tab.picture("old-leader").await?;
    tab.press(&format!("card-reconnect-{old}")).await?;
    tab.says("result", "city = Oslo was discarded").await?;
    tab.until(&format!("the('card-crash-{old}') && !the('{offer}')"))
        .await?;
    tab.ensure_absent("city").await
}

/// Each prediction is compared with a real restart.
pub async fn corrupting_a_snapshot_is_predicted(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=200").await?;
    let [with_older, without] = tab.status().await?.followers()[..] else {
        bail!("there aren't two followers");
    };
    tab.put("city", "Oslo").await?;
    tab.agreement(3).await?;
    tab.call("snapshot", json!([with_older])).await?;
    for (id, words) in [
        (
            with_older,
            "can recover from its older snapshot, at index 1,",
        ),
        (without, "has no intact older snapshot"),
    ] {
        tab.press(&format!("map-open-{id}")).await?;
        tab.press(&format!("damage-snapshot-{id}")).await?;
        tab.says("map-menu", words).await?;
        tab.picture(&format!("corrupt-snapshot-{id}")).await?;
        tab.press(&format!("confirm-damage-snapshot-{id}")).await?;
        tab.until("!the('map-menu')").await?;
        tab.call("crash", json!([id])).await?;
        if id == with_older {
            tab.call("start", json!([id])).await?;
            tab.agreement(3).await?;
        } else {
            tab.refuses("start", json!([id]), "DAMAGED").await?;
        }
    }
    Ok(())
}

pub async fn fields_and_time_have_labels(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.press_put().await?;
    tab.press("keep-writing").await?;
    tab.claims("counter", "NoneLost").await?;
    let are_in_view = "[the('key').labels[0].firstElementChild, the('value').labels[0].firstElementChild, the('time-label')]
        .every((it) => it.innerText && it.offsetWidth >= it.scrollWidth && it.getBoundingClientRect().bottom <= innerHeight)";
    for screen in [
        Screen::new(1280, 800, false),
        Screen::new(800, 580, true),
        Screen::new(390, 664, false),
    ] {
        tab.on_screen(screen).await?;
        tab.picture(&format!("labels-{screen}")).await?;
        tab.until(are_in_view).await?;
    }
    Ok(())
}

pub async fn a_dot_marks_changed_settings(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.press("open-settings").await?;
    tab.until("/every 50 ms.*only every 200 ms/.test(the('settings-tick-ms')?.closest('.setting').innerText)").await?;
    tab.until("the('settings-dot').hidden").await?;
    tab.press("settings-pre-vote").await?;
    tab.until("the('settings-dot').offsetWidth && the('settings-dot').ariaLabel === 'Preset: Browser tabs, changed'")
        .await?;
    tab.says("behave-custom", "Browser tabs, changed").await?;
    tab.picture("settings-dot").await?;
    tab.press("behave-tabs").await?;
    tab.until("the('settings-dot').hidden").await
}
