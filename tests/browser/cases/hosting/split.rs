//! The page's program is in two files. The first write needs only one of them.

use std::fs;

use axum::http::StatusCode;
use axum::response::IntoResponse;
use tabraft_browser_tests::build::numberless;
use tabraft_browser_tests::case::dist;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::runner::Missing;
use tabraft_browser_tests::server::{MOUNT, Server, file, with_collector};

use super::builds::Build;

pub const REST: &str = "_rest.wasm";
/// Never answers the page's request for the second file, which it makes when it is idle.
const NEVER: &str = "window.waitsForRest = true;
    const really = fetch;
    window.fetch = (what, ...more) => {
      if (!String(what).endsWith('_rest.wasm')) return really(what, ...more);
      window.asked = true;
      return new Promise(() => {});
    };";

/// The first write doesn't need the second file. What a visit calls depends on the order of events, so a rare one calls a
/// function that no counted visit called. The split is wrong if all visits do.
pub async fn first_write_without_the_rest(case: &Case) -> Result<()> {
    const VISITS: usize = 4;
    needs_split()?;
    let mut waited = 0;
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    for _ in 0..VISITS {
        // With another port, the browser has stored nothing yet.
        let server = Server::start(&dist(), MOUNT).await?;
        serve(&server, true);
        tab.go_to(&server.page("")).await?;
        tab.press_put().await?;
        waited += waits(&tab).await?;
    }
    println!("  {}: {waited} of {VISITS} visits waited", case.name);
    ensure!(waited < VISITS, "each visit waited for the second file");
    Ok(())
}

/// The welcome's primary button doesn't need the second file either.
pub async fn first_window_without_the_rest(case: &Case) -> Result<()> {
    const VISITS: usize = 3;
    needs_split()?;
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    for _ in 0..VISITS {
        let server = Server::start(&dist(), MOUNT).await?;
        serve(&server, true);
        tab.go_to(&server.page("")).await?;
        let window = tab.press_for_window("side-by-side").await?;
        if waits(&tab).await? == 0 {
            return Ok(());
        }
        window.close().await?;
    }
    bail!("each visit waited for the second file")
}

/// If somebody calls a function of the second file before that is there, the page waits for it. If the file is missing, the
/// page says so.
pub async fn program_in_parts(case: &Case) -> Result<()> {
    needs_split()?;
    serve(&case.server, true);
    let tab = case.open("main", "").await?;
    tab.press_put().await?;
    eventually("the page to ask for the second file", SOON, async || {
        let asked = tab.execute("return window.asked").await?;
        ensure!(asked == json!(true) || waits(&tab).await? > 0);
        Ok(())
    })
    .await?;
    let history: String = tab
        .query("return (await tabraft.exportHistory()).text()")
        .await?;
    ensure!(history.contains(":invoke"), "{history}");
    ensure!(waits(&tab).await? == 1, "the page didn't wait");
    tab.call("crash", json!([1])).await?;
    ensure!(
        waits(&tab).await? == 1,
        "the page loaded the second file again"
    );

    // The news of a crashed node would need the file while the next page opens.
    tab.call("start", json!([1])).await?;
    tab.healthy(3).await?;
    serve(&case.server, false);
    // In a page that only watches, no election or write happens that could need the file.
    let tab = case.open("main", "&host=none").await?;
    ensure!(tab.call("exportHistory", json!([])).await.is_err());
    eventually("the page to say what is missing", SOON, async || {
        let look = "return document.querySelector('.halted')?.textContent";
        let said: Option<String> = tab.query(look).await?;
        let said = said.context("it says nothing")?;
        ensure!(said.contains("404"), "{said}");
        Ok(())
    })
    .await?;
    ensure!(
        tab.execute("return tabraft.ready.catch((error) => error.code)")
            .await?
            == "FAILED"
    );
    case.forget_errors().await
}

/// A service worker takes over a page only once its whole program is there. Chromium would never end the request with
/// which the page waits for its second file.
pub async fn undisturbed_loading(case: &Case) -> Result<()> {
    needs_split()?;
    let build = Build::first(&case.folder().join("build"))?;
    case.server.serve_build(&build.folder);
    let never = case.server.script("never.js", NEVER.to_owned());
    case.server.behave(move |path, found| {
        let found = found?;
        let page = (path == MOUNT).then(|| with_collector(&found, &never).ok());
        Some(file(path, page.flatten().map_or(found, String::into_bytes)))
    });
    let tab = case.open("loading", "").await?;
    let activate = "const { installing } = await navigator.serviceWorker.register('./sw.js');
        await new Promise((done) => {
          installing.onstatechange = () => installing.state === 'activated' && done();
        });
        return Boolean(navigator.serviceWorker.controller)";
    let is_taken: bool = tab.query(activate).await?;
    ensure!(
        !is_taken,
        "a service worker took over a page that was still loading"
    );
    Ok(())
}

/// Hidden views are in the second file. Whoever opens one before that is there gets it all the same.
pub async fn views_before_the_rest(case: &Case) -> Result<()> {
    serve(&case.server, true);
    let tab = case.open("main", "").await?;
    ensure!(tab.has("events").await? != is_split()?, "the panels");
    tab.press("open-inspect").await?;
    tab.until("the('node-1')?.offsetWidth").await?;
    let tab = case.open("main", "").await?;
    tab.type_keys("?").await?;
    tab.until("the('keys-dialog')?.open").await
}

fn is_split() -> Result<bool> {
    Ok(fs::read_dir(dist())?
        .filter_map(|it| it.ok()?.file_name().into_string().ok())
        .any(|it| it.ends_with(REST)))
}

pub fn needs_split() -> Result<()> {
    let lack = || Missing("this build isn't split: run `make build`".into());
    Ok(is_split()?.then_some(()).ok_or_else(lack)?)
}

/// Serves the build with [`NEVER`] in its page, and with or without the second file.
fn serve(server: &Server, complete: bool) {
    let script = server.script("never.js", NEVER.to_owned());
    server.behave(move |path, found| {
        let found = found?;
        if path.ends_with(REST) && !complete {
            return Some(StatusCode::NOT_FOUND.into_response());
        }
        if path != MOUNT {
            return Some(file(path, found));
        }
        let page = with_collector(&found, &script)
            .and_then(|it| with_collector(it.as_bytes(), "/_harness/script/collector.js"))
            .and_then(|it| numberless(&it));
        page.ok().map(|it| file(path, it))
    });
}

/// How often the page stood still to load a file.
async fn waits(tab: &Tab) -> Result<usize> {
    let look = "const all = performance.getEntriesByType('resource');
                return all.filter((it) => it.initiatorType === 'xmlhttprequest').length";
    tab.query(look).await
}
