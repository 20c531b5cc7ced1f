//! The page on ordinary static servers, in frames, after the Back button and in prerendered tabs.

use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::server::{MOUNT, file};

use super::builds::Build;
use super::service_worker::{ask_for_copy, keeps, store};

/// Waits until the page's text contains each of `words`.
async fn says(tab: &Tab, words: &str) -> Result<()> {
    eventually(words, SOON, async || {
        let text: String = tab.query("return document.body.innerText").await?;
        ensure!(
            words.split(' ').all(|word| text.contains(word)),
            "it says {text:?}"
        );
        Ok(())
    })
    .await
}

/// The builds that the browser has stored.
async fn kept(tab: &Tab) -> Result<Vec<String>> {
    let look = "return (await caches.keys()).map((it) => it.split(' ').pop())";
    tab.query(look).await
}

fn page(title: &str) -> Response {
    let page = format!(
        "<!doctype html><title>{title}</title><link rel=icon href=data:><p>{title}</p><script src=version.js></script>"
    );
    file("index.html", page)
}

/// If something else is served at tabraft's address, the browser shows that. If nothing is served, tabraft
/// still opens.
pub async fn another_project_at_the_address(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&build.folder);
    let tab = case.open("main", "&nodes=1").await?;
    tab.put("before", "1").await?;
    store(&tab, &build).await?;
    let url = case.url("main", "&nodes=1");

    // A login page is served at every path. The stored files must survive it.
    case.server.behave(|_, _| Some(page("login-page")));
    for _ in 0..2 {
        tab.navigate(&url).await?;
        says(&tab, "login-page").await?;
    }
    case.server.switch_off().await?;
    tab.navigate(&url).await?;
    tab.ready().await.context("without the server")?;
    tab.ensure_value("before", "1").await?;

    // A server that accepts connections but never answers is treated like one that is off.
    case.server.switch_on().await?;
    case.server.behave(|_, _| None);
    tab.navigate(&url).await?;
    tab.ready().await.context("with a server that hangs")?;
    // Restart the server to close the connections that hang.
    case.server.switch_off().await?;
    case.server.switch_on().await?;
    case.server
        .behave(|_, _| Some((StatusCode::BAD_GATEWAY, "no upstream").into_response()));
    tab.navigate(&url).await?;
    tab.ready()
        .await
        .context("with a proxy before a server that is off")?;

    // The time limit is for the beginning of an answer. A large file may take longer.
    const LARGE: usize = 20 << 20;
    case.server.behave(|path, found| {
        let large = path.ends_with("floor.js").then(|| vec![b' '; LARGE]);
        Some(file(path, large.or(found)?))
    });
    let read_late = "const answer = await fetch('floor.js');
        await new Promise((over) => setTimeout(over, 2000));
        return (await answer.text()).length";
    ensure!(tab.query::<usize>(read_late).await? == LARGE);

    // Another project has its own page and files. Some of them have the same names as tabraft's.
    case.server.behave(|path, _| {
        Some(match path.strip_prefix(MOUNT) {
            Some("") => page("another-project"),
            Some("version.js") => file(path, "document.title = 'its own script'"),
            Some("below/") => page("project-below"),
            _ => StatusCode::NOT_FOUND.into_response(),
        })
    });
    tab.navigate(&case.server.page("below/")).await?;
    says(&tab, "project-below").await?;
    for _ in 0..2 {
        tab.navigate(&url).await?;
        says(&tab, "another-project").await?;
        eventually("the other project's script", SOON, async || {
            let title: String = tab.query("return document.title").await?;
            ensure!(title == "its own script", "{title:?}");
            Ok(())
        })
        .await?;
    }
    eventually("tabraft's leftovers to be removed", SOON, async || {
        let look = "return (await navigator.serviceWorker.getRegistrations()).length";
        let workers: usize = tab.query(look).await?;
        ensure!(
            workers == 0 && kept(&tab).await?.is_empty(),
            "tabraft's files or {workers} service workers are left"
        );
        Ok(())
    })
    .await?;

    // If tabraft is served there again, its data is still there, and the copy that the visitor has asked for returns.
    case.server.behave_well();
    tab.go_to(&url).await?;
    keeps(&tab, &build).await?;
    tab.ensure_value("before", "1").await?;
    // Now the server has nothing at this address.
    case.server.behave(|path, _| {
        Some(match path {
            // The browser may ask for this after the case has cleared its errors.
            "/favicon.ico" => StatusCode::NO_CONTENT.into_response(),
            _ => (StatusCode::NOT_FOUND, "no-such-page").into_response(),
        })
    });
    tab.navigate(&url).await?;
    says(&tab, "no-such-page").await?;
    case.forget_errors().await
}

fn with(mut response: Response, name: HeaderName, value: &'static str) -> Response {
    response
        .headers_mut()
        .insert(name, HeaderValue::from_static(value));
    response
}

/// A part of a path, what the page says when files with this path are served in another way, and a function
/// that does that.
type Fault = (&'static str, &'static str, fn(&str, Vec<u8>) -> Response);

const FAULTS: &[Fault] = &[
    ("start-", "“text/plain”", |path, bytes| {
        with(file(path, bytes), header::CONTENT_TYPE, "text/plain")
    }),
    ("start-", "start- 404", |_, _| {
        StatusCode::NOT_FOUND.into_response()
    }),
    ("start-", "start- missing", |_, _| page("Not found")),
    ("app-", "app- missing", |_, _| page("Not found")),
    ("_bg.wasm", "(404)", |_, _| {
        StatusCode::NOT_FOUND.into_response()
    }),
    (".js", "app- incomplete", |path, bytes| {
        let half = if path.contains("app-") {
            bytes.len() / 2
        } else {
            bytes.len()
        };
        file(path, &bytes[..half])
    }),
    ("_bg.wasm", "app- incomplete", |path, bytes| {
        file(path, &bytes[..bytes.len() / 2])
    }),
    (MOUNT, "WebAssembly 'wasm-unsafe-eval'", |path, bytes| {
        with(
            file(path, bytes),
            header::CONTENT_SECURITY_POLICY,
            "default-src 'self'",
        )
    }),
    (
        MOUNT,
        // Here and in the next fault, no script runs that could say more.
        "Content-Security-Policy",
        |path, bytes| {
            let policy = "script-src 'nonce-x'; connect-src 'self'";
            with(file(path, bytes), header::CONTENT_SECURITY_POLICY, policy)
        },
    ),
    (".js", "text/javascript", |path, bytes| {
        let plain = with(file(path, bytes), header::CONTENT_TYPE, "text/plain");
        with(plain, header::X_CONTENT_TYPE_OPTIONS, "nosniff")
    }),
];

/// If the page can't start, it says why.
pub async fn causes_of_no_start(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&build.folder);
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    for (part, words, serve) in FAULTS {
        serve_with(case, part, *serve);
        tab.navigate(&case.url("main", "")).await?;
        says(&tab, words)
            .await
            .with_context(|| format!("with a changed {part}"))?;
    }
    // Firefox's driver allows pages that are opened as files to load scripts, so the page would start.
    if case.kind() == Kind::Chromium {
        let index = build.folder.join("index.html");
        tab.navigate(&format!("file://{}", index.display())).await?;
        says(&tab, "http.server").await?;
    }

    // Without the experiments, the page opens and says so. If the worker's file is missing, starting a node
    // says so. This uses a development build, because browsers don't store its files.
    let folder = build.for_development(&case.folder().join("development"))?;
    case.server.serve_build(&folder);
    // A release has joined the scripts.
    let is_joined =
        !std::fs::read_to_string(folder.join("experiments/index.js"))?.contains("./log.js");
    let absent = if is_joined { "index.js" } else { "log.js" };
    serve_with(case, absent, |_, _| StatusCode::NOT_FOUND.into_response());
    tab.navigate(&case.url("main", "&host=none")).await?;
    tab.says_all("hosting", &[absent, "404"]).await?;
    tab.ready().await?;
    serve_with(case, "worker.js", |_, _| page("Not found"));
    tab.navigate(&case.url("main", "&host=none")).await?;
    tab.ready().await?;
    let error = error_of(tab.call("start", json!([1])).await)?;
    ensure!(error.message.contains("worker.js"), "{error}");
    case.forget_errors().await
}

/// Serves all files whose path contains `part` with `serve`, and the others as usual.
fn serve_with(case: &Case, part: &'static str, serve: fn(&str, Vec<u8>) -> Response) {
    case.server.behave(move |path, found| {
        Some(match found {
            Some(bytes) if path.contains(part) => serve(path, bytes),
            Some(bytes) => file(path, bytes),
            None => StatusCode::NOT_FOUND.into_response(),
        })
    });
}

/// Some hosts change line endings, add markup to the page, send unknown types, forbid caching, or serve a
/// folder without its slash. The page still opens at every visit, even without the server.
pub async fn hosts_that_change_files(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&build.folder);
    let without_slash = MOUNT.trim_end_matches('/');
    let index = std::fs::read(build.folder.join("index.html"))?;
    let url = case.url("main", "&nodes=1");
    let there = url.clone();
    case.server.behave(move |path, found| {
        let bytes = if path == without_slash {
            Some(index.clone())
        } else {
            found
        };
        let Some(bytes) = bytes else {
            return Some(page("No such page"));
        };
        if path.ends_with("/index.html") {
            return Some(
                (
                    StatusCode::MOVED_PERMANENTLY,
                    [(header::LOCATION, there.clone())],
                )
                    .into_response(),
            );
        }
        let is_page = path.ends_with('/') || path == without_slash;
        let answer = match String::from_utf8(bytes) {
            Ok(text) if is_page => {
                let added = "<script src='/analytics.js'></script><script>alert(1)</script></body>";
                file(
                    "index.html",
                    text.replace("</body>", added).replace('\n', "\r\n"),
                )
            }
            Ok(text) => file(path, text.replace('\n', "\r\n")),
            Err(binary) => {
                let sent = file(path, binary.into_bytes());
                with(sent, header::CONTENT_TYPE, "application/octet-stream")
            }
        };
        let answer = with(answer, header::CACHE_CONTROL, "no-store");
        Some(with(answer, header::VARY, "*"))
    });
    let tab = case.open("main", "&nodes=1").await?;
    tab.healthy(1).await?;
    store(&tab, &build).await?;
    for url in [url.replace("/?", "?"), url.replace("/?", "/index.html?")] {
        tab.navigate(&url).await?;
        tab.ready().await.with_context(|| format!("at {url}"))?;
        tab.healthy(1).await?;
    }
    ensure!(
        tab.text("hosting").await?.is_empty(),
        "the page complains about its host"
    );
    case.server.switch_off().await?;
    tab.navigate(&url).await?;
    tab.ready().await.context("without the server")?;
    tab.healthy(1).await?;

    // The browser loses the copy. If the host now changes a file of the program, the page opens, but says that it needs its server.
    case.server.switch_on().await?;
    let clear = "for (const it of await caches.keys()) await caches.delete(it);\
                 for (const it of await navigator.serviceWorker.getRegistrations()) await it.unregister();";
    tab.execute(clear).await?;
    serve_with(case, "", |path, bytes| {
        let added: &[u8] = match path {
            _ if path.ends_with("/worker.js") => b"\n// minified",
            // An empty custom section.
            _ if path.contains("/app-") && path.ends_with("_bg.wasm") => b"\0\x01\0",
            _ => b"",
        };
        file(path, [&bytes, added].concat())
    });
    tab.navigate(&url).await?;
    tab.healthy(1).await?;
    // It names the first file, not the one that arrives first, so that it stays dismissed.
    let says_why = |text: &str| text.contains("app-");
    tab.shows("hosting", "why it needs its server", says_why)
        .await?;
    // The button says the same.
    ask_for_copy(&tab).await?;
    tab.shows("offline-copy-told", "the same", says_why).await?;
    case.forget_errors().await
}

/// After the user leaves a page, the browser may keep it in memory. It must not prevent the next page from
/// hosting the nodes.
pub async fn left_and_shown_again(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3").await?;
    tab.healthy(3).await?;
    tab.put("before", "1").await?;
    // Go to another page in the same tab, as a link does.
    let leave = "window.isOld = true; setTimeout(() => { location.href = args; })";
    let other = case.url("main", "&nodes=3&view=none");
    tab.run(leave, json!(other)).await?;
    eventually("the other page", SOON, async || {
        let look = "return window.isOld !== true && location.search.includes('view=none')";
        ensure!(tab.query::<bool>(look).await?, "it is still the old one");
        Ok(())
    })
    .await?;
    tab.ready().await?;
    tab.healthy(3).await?;
    for node in 1..=3 {
        ensure!(tab.hosts(node).await?, "it doesn't host node {node}");
    }
    tab.put("between", "2").await?;
    tab.browser.driver_at(&tab.window).await?.back().await?;
    eventually("the first page", SOON, async || {
        let look = "return window.isOld !== true && !location.search.includes('view=none')";
        ensure!(tab.query::<bool>(look).await?, "it isn't there yet");
        Ok(())
    })
    .await?;
    tab.ready().await?;
    tab.healthy(3).await?;
    ensure!(tab.hosts(1).await? && tab.hosts(2).await? && tab.hosts(3).await?);
    tab.ensure_value("between", "2").await?;
    tab.put("after", "3").await?;
    tab.agreement(3).await?;
    Ok(())
}

/// In a sandboxed frame, the page says why it can't start, with a link to itself. In another frame of another
/// site it runs a cluster, but can't open tabs that take over nodes.
pub async fn in_a_frame(case: &Case) -> Result<()> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    // This is the same server, but browsers treat `localhost` as another site.
    tab.navigate(&case.server.blank().replace("127.0.0.1", "localhost"))
        .await?;
    let frame = "const frame = document.createElement('iframe');\
                 if (args.sandbox) frame.sandbox = args.sandbox;\
                 frame.src = args.url;\
                 document.body.replaceChildren(frame);";
    let url = case.url("main", "&nodes=3");
    tab.run(frame, json!({ "url": url, "sandbox": "allow-scripts" }))
        .await?;
    in_frame(
        &tab,
        "the cause in a sandbox",
        "return document.body.innerText.includes('sandboxed') \
        && document.querySelector('#loading-text a')?.href === location.href",
    )
    .await?;
    tab.run(frame, json!({ "url": url })).await?;
    in_frame(
        &tab,
        "a cluster",
        "return Boolean(window.tabraft) && (await tabraft.status()).leader > 0",
    )
    .await?;
    let open = "return tabraft.openTab(2).then(() => false, (error) => error.code === 'FRAMED' && error.message.includes(location.origin))";
    in_frame(&tab, "why it can't open a tab for a node", open).await?;
    case.forget_errors().await
}

/// Waits until the body of an async function returns true in the tab's frame.
async fn in_frame(tab: &Tab, what: &str, body: &str) -> Result<()> {
    let script = format!(
        "const done = arguments[0]; (async () => {{ {body} }})().then(done, (error) => done(String(error)));"
    );
    eventually(what, SOON, async || {
        let driver = tab.browser.driver_at(&tab.window).await?;
        driver.enter_frame(0).await?;
        let seen = driver.execute_async(script.clone(), vec![]).await;
        driver.enter_default_frame().await?;
        let seen = seen?.json().clone();
        ensure!(seen == json!(true), "{seen}");
        Ok(())
    })
    .await
}

/// A prerendered page hosts nothing until it is shown.
pub async fn prerendered(case: &Case) -> Result<()> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    tab.navigate(&case.server.blank()).await?;
    let url = case.url("main", "&nodes=1");
    let ahead = "const rules = document.createElement('script');\
                 rules.type = 'speculationrules';\
                 rules.textContent = JSON.stringify({ prerender: [{ urls: [args], eagerness: 'immediate' }] });\
                 document.head.append(rules);";
    tab.run(ahead, json!(url)).await?;
    eventually("the page's program to be loaded", SOON, async || {
        let served = case.server.served();
        ensure!(
            served.iter().any(|it| it.ends_with("_bg.wasm")),
            "{served:?}"
        );
        Ok(())
    })
    .await?;
    // If the page hosted anything, it would begin at once, so a short wait is enough.
    tokio::time::sleep(Duration::from_millis(500)).await;
    let look = "return [(await indexedDB.databases()).length, (await navigator.locks.query()).held.length]";
    let effects: (usize, usize) = tab.query(look).await?;
    ensure!(effects == (0, 0), "databases and locks: {effects:?}");
    // The driver loses a tab that switches to a prerendered page. So the visit uses another tab.
    let visit = case.open("main", "&nodes=1").await?;
    visit.healthy(1).await?;
    Ok(())
}

/// Social networks add parameters to links. The page doesn't report that as the visitor's mistake.
pub async fn links_changed_by_others(case: &Case) -> Result<()> {
    let query = "&nodes=5&utm_source=mail&fbclid=IwAR0&mc_cid=1a2b";
    let tab = case.open("main", query).await?;
    tab.healthy(5).await?;
    ensure!(
        tab.text("notices").await?.is_empty(),
        "the page reports a mistake"
    );
    Ok(())
}

/// A question appears only over its own cluster, and a damaged link stores nothing.
pub async fn damaged_links(case: &Case) -> Result<()> {
    let query = "?question=a)+%26amp%3B&logs=112-11-1113-111-1";
    let tab = case.open_at(&case.server.page(query)).await?;
    tab.says_exactly("question", "a) &amp;").await?;
    tab.claims("log-3", "term=3 from=4").await?;
    for query in [
        "?begin&cluster=cut&question=Who",
        "?question=Who&answer=&engine=sim#run=eJyV",
    ] {
        let tab = case.open_at(&case.server.page(query)).await?;
        tab.says("notices", "damaged").await?;
        tab.healthy(3).await?;
        tab.until("!document.querySelector('[data-testid=question]')")
            .await?;
        tab.close().await?;
    }
    let stored = "return [...(await indexedDB.databases()).map((it) => it.name), ...Object.keys(localStorage)]";
    let stored: Vec<String> = tab.query(stored).await?;
    ensure!(stored.is_empty(), "the links have stored {stored:?}");
    Ok(())
}
