//! When the page is stored for offline use, and how it works without that copy.

use tabraft_browser_tests::prelude::*;

use super::builds::{Build, until_settled};
use super::loading::{Stall, begin_visit};
use super::service_worker::{keeps, reload, store};

/// Serves a release build, and opens it.
async fn open_release(case: &Case) -> Result<(Build, Tab)> {
    let build = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&build.folder);
    Ok((build, case.open_healthy(1, "").await?))
}

/// Checks that the browser has no copy, and that the page doesn't make one.
async fn stays_unstored(tab: &Tab) -> Result<()> {
    until_settled(tab).await?;
    all_along("nothing is stored", Duration::from_secs(2), async || {
        let look = "return [(await navigator.serviceWorker.getRegistrations()).length, (await caches.keys()).length]";
        let (workers, caches): (usize, usize) = tab.query(look).await?;
        ensure!(
            workers + caches == 0,
            "{workers} service workers and {caches} caches"
        );
        Ok(())
    })
    .await
    .map(drop)
}

async fn remove(tab: &Tab) -> Result<()> {
    tab.press("open-about").await?;
    tab.press("remove-offline-copy").await?;
    tab.until("the('store-offline-copy')").await?;
    tab.press("close-about").await
}

/// A visit stores nothing. The visitor can store the page and remove the copy, while the cluster goes on.
pub async fn stored_only_on_request(case: &Case) -> Result<()> {
    let (build, tab) = open_release(case).await?;
    tab.put("before", "1").await?;
    stays_unstored(&tab).await?;
    for _ in 0..2 {
        store(&tab, &build).await?;
        remove(&tab).await?;
        tab.call("crash", json!([1])).await?;
        tab.call("start", json!([1])).await?;
        tab.ensure_value("before", "1").await?;
    }
    reload(&tab).await?;
    stays_unstored(&tab).await?;
    tab.ensure_value("before", "1").await
}

/// The page is stored when it is installed, or else when it first opens as an app. A removed copy stays removed.
pub async fn an_installed_page_is_stored(case: &Case) -> Result<()> {
    let (build, tab) = open_release(case).await?;
    stays_unstored(&tab).await?;
    tab.execute("dispatchEvent(new Event('appinstalled'))")
        .await?;
    keeps(&tab, &build).await?;
    tab.call("reset", json!([{ "confirm": true }])).await?;

    // Safari has no such event, and gives the app a storage of its own.
    let as_app = "{ const match = matchMedia; matchMedia = (query) => match(query.replace('(display-mode: standalone)', 'all')); }";
    let script = json!({ "source": as_app });
    tab.cdp("Page.addScriptToEvaluateOnNewDocument", script)
        .await?;
    reload(&tab).await?;
    keeps(&tab, &build).await?;
    remove(&tab).await?;
    reload(&tab).await?;
    stays_unstored(&tab).await
}

/// Earlier builds stored the page without being asked. Such a copy still opens the page, and can be removed.
pub async fn an_unrequested_copy_goes_on(case: &Case) -> Result<()> {
    let (build, tab) = open_release(case).await?;
    tab.execute("await navigator.serviceWorker.register('./sw.js')")
        .await?;
    keeps(&tab, &build).await?;
    case.server.switch_off().await?;
    reload(&tab).await?;
    tab.put("offline", "1").await?;
    case.server.switch_on().await?;
    remove(&tab).await?;
    reload(&tab).await?;
    stays_unstored(&tab).await?;
    tab.ensure_value("offline", "1").await?;
    case.forget_unreachable().await
}

/// A service worker would run in the first tab's process, and take the second tab's download with it.
pub async fn a_tab_loads_while_another_is_killed(case: &Case) -> Result<()> {
    let (_, first) = open_release(case).await?;
    until_settled(&first).await?;
    let is_installed =
        "(await navigator.serviceWorker.getRegistrations()).every(({ active }) => active)";
    first.until(is_installed).await?;
    let process = case.browser.renderer_of(&first.window).await?;
    // Only the second tab asks for the page by this name.
    let stall = Stall::of(&case.server, |path| path.ends_with("/index.html"));
    let kill = async {
        eventually("the second tab's download", SOON, async || {
            ensure!(stall.is_waiting(), "it hasn't begun");
            Ok(())
        })
        .await?;
        case.browser.kill_process(process).await?;
        stall.release();
        anyhow::Ok(())
    };
    let visit = begin_visit(case, case.server.page("index.html"));
    let (second, ()) = tokio::try_join!(visit, kill)?;
    second.ready().await?;
    second.healthy(3).await.map(drop)
}

/// Tabs of different builds both say so. One press gives all of them the server's build.
pub async fn new_version_without_a_copy(case: &Case) -> Result<()> {
    let (first, old) = open_release(case).await?;
    old.put("before", "1").await?;
    until_settled(&old).await?;
    let second = first.another(&case.folder().join("second"), "second")?;
    case.server.serve_build(&second.folder);
    let new = case.open("main", "&host=none").await?;
    old.says("version", "A new version").await?;
    new.says("version", "Other tabs").await?;
    new.execute("window.hasStayed = true").await?;
    new.press("use-version").await?;
    old.until("window.edition === 'second'").await?;
    old.ready().await?;
    old.ensure_value("before", "1").await?;
    new.until("window.hasStayed && !the('use-version')").await?;

    // The notice about other tabs ends with them.
    until_settled(&old).await?;
    new.close().await?;
    let third = first.another(&case.folder().join("third"), "third")?;
    case.server.serve_build(&third.folder);
    let newest = case.open("main", "&host=none").await?;
    newest.says("version", "Other tabs").await?;
    old.close().await?;
    newest.until("!the('use-version')").await
}
