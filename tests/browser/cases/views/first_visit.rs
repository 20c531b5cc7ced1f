//! The first visit of a new user, and what the page remembers at the next visit.

use crate::header::Header;
use model::api::notice::Cause;
use tabraft_browser_tests::prelude::*;

/// A new user only has the page's text. The first write takes one click, the page offers help after a crash,
/// and the experiment that it suggests runs to its end.
pub async fn first_visit(case: &Case) -> Result<()> {
    let began = Instant::now();
    let tab = case.open("main", "").await?;

    tab.press_put().await?;
    let first = began.elapsed();
    // The fields contain an example. Typing replaces it, even if the page is too busy to draw a frame.
    let hold_frames = "const [request, held] = [requestAnimationFrame, []];
        window.requestAnimationFrame = (draw) => -held.push(draw);
        harness.releaseFrames = () => {
            window.requestAnimationFrame = request;
            held.forEach((draw) => request(draw));
        }";
    tab.execute(hold_frames).await?;
    for (field, text) in [("key", "mine"), ("value", "1")] {
        tab.press(field).await?;
        tab.type_keys(text).await?;
        let typed: String = tab.property(field, "value").await?;
        ensure!(typed == text, "{field}: {typed}");
    }
    tab.execute("harness.releaseFrames()").await?;

    let began = Instant::now();
    let leader = tab.healthy(3).await?;
    tab.press(&format!("crash-{leader}")).await?;
    tab.leader_other_than(&[leader]).await?;
    tab.claims("help", &format!("Start({leader})")).await?;
    tab.press("put").await?;
    tab.press("help").await?;
    tab.agreement(3).await?;
    let crash = began.elapsed();
    // The list of results takes the place of the welcome.
    crate::views::results::has_row(&tab, "Restarted").await?;
    tab.press("results-clear").await?;

    // The button starts the experiment, wherever that is on the page.
    for screen in [Screen::new(1280, 800, false), Screen::new(390, 800, false)] {
        tab.on_screen(screen).await?;
        tab.press("guide-me").await?;
        eventually(
            "the experiment's first button to have the focus",
            SOON,
            async || {
                let look = "const it = document.activeElement.getBoundingClientRect();
                return [document.activeElement.dataset.testid,
                        it.top >= 0 && it.bottom <= innerHeight]";
                let seen: Value = tab.query(look).await?;
                ensure!(seen == json!(["next-it", true]), "{seen}");
                Ok(())
            },
        )
        .await?;
        tab.press("stop-it").await?;
        tab.press("guide-back").await?;
    }
    tab.on_own_screen().await?;
    tab.press("experiment-leader-crash").await?;
    tab.press("do-it").await?;
    crate::lessons::guided::holds(&tab).await?;
    println!("  {}: first write {first:?}, crash {crash:?}", case.name);
    Ok(())
}

/// Changed settings are stored. They apply at the next visit to the cluster, before a node starts. Settings
/// that match the URL aren't stored, and another cluster with the same name doesn't get them.
pub async fn settings_kept(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&catchup_entries=77").await?;
    tab.set("settings-snapshot-entries", "20").await?;
    tab.press("settings-salvage").await?;
    tab.until("!(await tabraft.settings()).salvage").await?;
    let stored = kept(&tab).await?;
    ensure!(stored.contains("\"snapshotEntries\":20"), "{stored}");
    tab.reload().await?;
    tab.healthy(3).await?;
    let now = in_force(&tab).await?;
    ensure!(now == json!([20, 77, false]), "{now}");
    // The nodes use these settings.
    for n in 0..60 {
        tab.put(&format!("k{n}"), "1").await?;
    }
    tab.sees("snapshots", |it| {
        Ok(it.nodes.iter().all(|it| it.snapshot_index > 20))
    })
    .await?;
    // Settings in a tab's URL don't change what is stored.
    let other = case.open("main", "&host=none&snapshot_entries=500").await?;
    other
        .until("(await tabraft.settings()).catchupEntries === 77")
        .await?;
    let step_down = json!([{ "stepDownTicks": 321 }]);
    other.call("configure", step_down).await?;
    let both = ["\"snapshotEntries\":20", "\"stepDownTicks\":321"];
    let after = kept(&other).await?;
    ensure!(both.iter().all(|it| after.contains(it)), "{after}");
    let now = in_force(&tab).await?;
    ensure!(now == json!([500, 77, false]), "{now}");
    other.close().await?;

    // Change the settings back to those of the URL. Then there is nothing to store.
    let back = json!([{ "snapshotEntries": 10_000, "salvage": true, "stepDownTicks": 200 }]);
    tab.call("configure", back).await?;
    ensure!(kept(&tab).await?.is_empty(), "{}", kept(&tab).await?);
    tab.call("configure", json!([{ "snapshotEntries": 30 }]))
        .await?;
    // The page ignores stored settings of another cluster with this name. If stored settings can't be read,
    // it says so.
    let wrong = "const key = `tabraft:${args}:settings`;
        localStorage.setItem(key, localStorage.getItem(key).replace(/^[0-9a-f]{16}/, '0123456789abcdef'))";
    let name = tab.status().await?.cluster;
    tab.run(wrong, json!(name)).await?;
    tab.reload().await?;
    tab.healthy(3).await?;
    let now = in_force(&tab).await?;
    ensure!(now[0] == json!(10_000), "{now}");
    tab.call("configure", json!([{ "snapshotEntries": 30 }]))
        .await?;
    let spoil = "const key = `tabraft:${args}:settings`;
        localStorage.setItem(key, localStorage.getItem(key).replace(':30', ':\"x'))";
    tab.run(spoil, json!(name)).await?;
    ensure!(kept(&tab).await?.contains(":\"x"), "{}", kept(&tab).await?);
    tab.shows_notices(&[]).await?;
    tab.reload().await?;
    tab.shows_notices(&[Cause::SettingsIgnored]).await
}

async fn kept(tab: &Tab) -> Result<String> {
    let name = tab.status().await?.cluster;
    let look = "return localStorage.getItem(`tabraft:${args}:settings`) ?? ''";
    tab.eval(look, json!(name))
        .await
        .context("reading the stored settings")
}

async fn in_force(tab: &Tab) -> Result<Value> {
    let look = "const it = await tabraft.settings();
        return [it.snapshotEntries, it.catchupEntries, it.salvage]";
    tab.execute(look).await
}

/// A new tab explains a failover even if a busy machine gave it no frame before.
pub async fn failover_before_the_first_frame(case: &Case) -> Result<()> {
    let host = case.open_healthy(3, "&revive=manual").await?;
    let leader = host.healthy(3).await?;
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    let hold_frames = "{
        const [request, held] = [requestAnimationFrame, []];
        window.requestAnimationFrame = (draw) => -held.push(draw);
        window.releaseFrames = () => held.forEach((draw) => (window.requestAnimationFrame = request)(draw));
    }";
    tab.cdp(
        "Page.addScriptToEvaluateOnNewDocument",
        json!({ "source": hold_frames }),
    )
    .await?;
    tab.go_to(&case.url("main", "&host=none&revive=manual"))
        .await?;
    tab.healthy(3).await?;
    tab.call("crash", json!([leader])).await?;
    tab.put("key", "value").await?;
    tab.agreement(2).await?;
    tab.execute("releaseFrames()").await?;
    tab.until("the('failover')").await
}

/// A panel is built when it is opened, and keeps its elements afterwards. The harness would build all panels if it missed an element.
pub async fn panels_are_built_when_opened(case: &Case) -> Result<()> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    tab.navigate(&case.url("main", "")).await?;
    tab.execute(
        "addEventListener('tabraftpanels', (event) => event.stopImmediatePropagation(), true)",
    )
    .await?;
    for id in ["settings", "inspect", "measure"] {
        ensure!(
            tab.query::<bool>(&format!("return !document.getElementById('{id}')"))
                .await?,
            "{id} was built early"
        );
        tab.press(&format!("open-{id}")).await?;
        tab.until_focused(&format!("close-{id}")).await?;
        tab.press(&format!("close-{id}")).await?;
        tab.until(&format!("document.getElementById('{id}').hidden"))
            .await?;
    }
    Ok(())
}
