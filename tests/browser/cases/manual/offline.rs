//! The manual without its server.

use tabraft_browser_tests::prelude::*;

use crate::hosting::builds::Build;
use crate::hosting::service_worker::{keeps, looks_for_update, store};

/// Waits until the service worker has stored a chapter and its style sheets.
async fn until_stored(tab: &Tab, chapter: &str) -> Result<()> {
    for name in [chapter, "ground.css", "manual.css"] {
        tab.until(&format!("await caches.match('{name}')")).await?;
    }
    Ok(())
}

/// A chapter that was read stays available, in the version of the stored build. Other chapters get an explanation.
pub async fn manual_without_server(case: &Case) -> Result<()> {
    let first = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&first.folder);
    let page = case.open("main", "&nodes=1").await?;
    store(&page, &first).await?;
    let served = case.server.served();
    ensure!(
        !served.iter().any(|name| name.starts_with("manual")),
        "a visitor who reads no chapter has downloaded the manual: {served:?}"
    );
    let reader = Tab::open_blank(&case.browser).await?;
    let open = async |name: &str| {
        let url = case.server.page(&format!("manual/{name}"));
        reader.navigate(&url).await
    };
    open("limits.html").await?;
    until_stored(&reader, "limits.html").await?;

    // The server gets a new build. Its chapter is shown, but isn't stored with the old build.
    let second = first.another(&case.folder().join("second"), "second")?;
    let chapter = second.folder.join("manual/limits.html");
    let changed = std::fs::read_to_string(&chapter)?.replace("<main>", "<main data-testid=new>");
    std::fs::write(chapter, changed)?;
    case.server.serve_build(&second.folder);
    open("limits.html?again").await?;
    reader.until("the('new')").await?;
    looks_for_update(&page, "the new build", "Boolean(registration.waiting)").await?;

    case.server.switch_off().await?;
    open("storage.html").await?;
    reader
        .until("the('missing-chapter')?.querySelectorAll('a').length === 1")
        .await?;
    reader.picture("missing-chapter").await?;
    reader
        .execute("setTimeout(() => document.querySelector('a').click())")
        .await?;
    let is_styled =
        "getComputedStyle(document.querySelector('header') ?? document.body).position === 'sticky'";
    reader.until(&format!("{is_styled} && !the('new')")).await?;
    reader.picture("stored-chapter").await?;

    // The new build has stored its own version of the chapter.
    page.press("use-version").await?;
    // Asking the old service worker for its build would keep it busy, and the browser wouldn't replace it.
    page.until("window.edition === 'second'").await?;
    keeps(&page, &second).await?;
    open("limits.html?updated").await?;
    reader.until(&format!("{is_styled} && the('new')")).await?;
    case.server.switch_on().await?;
    // The browser has logged the status of the explanation, 503.
    case.forget_errors().await
}
