//! A link can't make the page read from another origin, or offer that origin as its own.

use axum::response::{IntoResponse, Redirect};
use tabraft_browser_tests::case::dist;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::server::{Server, file};

pub async fn links_stay_on_this_origin(case: &Case) -> Result<()> {
    let other = Server::start(&dist(), "/").await?;
    let elsewhere = other.page("licences.txt");
    case.server.behave(move |path, found| {
        Some(match path.ends_with("moved.txt") {
            true => Redirect::temporary(&elsewhere).into_response(),
            false => file(path, found?),
        })
    });
    let moved = case.open("main", "&engine=sim&open=moved.txt").await?;
    moved.says("notices", "could not be read").await?;
    ensure!(other.served().is_empty(), "{:?}", other.served());

    // Browsers read this path as a URL of another origin. It is refused without a request.
    let record_requests = "const { fetch } = window; window.requested = [];
        window.fetch = (what, how) => String(what).includes('trace.txt')
            ? (requested.push(String(what)), Promise.reject(new TypeError('not sent')))
            : fetch(what, how)";
    let source = json!({ "source": record_requests });
    moved
        .cdp("Page.addScriptToEvaluateOnNewDocument", source)
        .await?;
    let query = "&engine=sim&open=%20/%5C127.0.0.1/trace.txt";
    moved.go_to(&case.url("main", query)).await?;
    moved.says("notices", "trace.txt").await?;
    let requested: Vec<String> = moved.query("return requested").await?;
    ensure!(requested.is_empty(), "{requested:?}");
    case.forget_errors().await
}

/// A notice quotes a parameter. In this one, the page's origin is only the user name of another URL.
pub async fn notices_link_only_to_this_origin(case: &Case) -> Result<()> {
    let query = format!(
        "&engine=sim&seed=x+http://{}@127.0.0.1/+y",
        case.server.address()
    );
    let tab = case.open("main", &query).await?;
    tab.says("notices", "@127.0.0.1").await?;
    let links: Vec<String> = tab
        .query("return [...document.querySelectorAll('[data-testid=notices] a')].map((link) => link.href)")
        .await?;
    ensure!(links.is_empty(), "{links:?}");
    Ok(())
}
