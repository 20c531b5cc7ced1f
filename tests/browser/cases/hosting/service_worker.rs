//! The page as an app: its security policy, its use without a server, and its updates.

use tabraft_browser_tests::prelude::*;
use thirtyfour::prelude::*;

use super::builds::Build;

const MARKUP: [&str; 4] = [
    "<img src=x onerror=\"window.ran='an image'\">",
    "<script>window.ran='a script'</script>",
    "<svg onload=\"window.ran='a drawing'\"><b>bold</b></svg>",
    "\"><iframe srcdoc=\"<script>parent.ran='a frame'</script>\"></iframe>&lt;i&gt;",
];

/// Keys and values are displayed as text, whatever they contain. If a script gets into the page anyway, the
/// security policy stops it.
pub async fn nothing_inline(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    for (n, markup) in MARKUP.iter().enumerate() {
        if n % 2 == 0 {
            tab.put(markup, markup).await?;
        } else {
            tab.fill("key", markup).await?;
            tab.fill("value", markup).await?;
            tab.press("put").await?;
        }
        eventually("the key as text", SOON, async || {
            let row = tab.row(markup).await?.context("there is no row")?;
            ensure!(row.matches(markup).count() == 2, "the row shows {row:?}");
            Ok(())
        })
        .await?;
        tab.fill("key", markup).await?;
        tab.press("get").await?;
        tab.shows("result", "the value as text", |it| {
            it.matches(markup).count() == 2
        })
        .await?;
    }
    let look = "return [window.ran ?? '', document.querySelectorAll('main :is(img, script, iframe, b[onload], [onerror])').length]";
    let (ran, elements): (String, usize) = tab.query(look).await?;
    ensure!(ran.is_empty(), "{ran} ran");
    ensure!(elements == 0, "the markup created {elements} elements");
    case.ensure_clean().await?;

    let ours = case
        .server
        .script("ours.js", "window.ran = 'a file of ours'".into());
    let inject = r#"
        const refused = [];
        document.addEventListener("securitypolicyviolation", ({ effectiveDirective }) => {
          refused.push(effectiveDirective);
        });
        const inline = document.createElement("script");
        inline.textContent = "window.ran = 'an inline script'";
        document.head.append(inline);
        const holder = document.createElement("div");
        holder.innerHTML = `<img src="nowhere:" onerror="window.ran = 'a handler'">`;
        document.body.append(holder);
        const foreign = document.createElement("script");
        foreign.src = "data:text/javascript,window.ran = 'an address'";
        document.head.append(foreign);
        // This file calls `eval`.
        const evaluated = document.createElement("script");
        evaluated.src = args.evaluates;
        const over = new Promise((done) => { evaluated.onload = done; });
        document.head.append(evaluated);
        await over;
        const before = window.ran ?? "";
        const file = document.createElement("script");
        file.src = args.ours;
        const loaded = new Promise((done, fail) => { file.onload = done; file.onerror = fail; });
        document.head.append(file);
        await loaded;
        return { before, after: window.ran ?? "", refused, evaluates: window.evaluates ?? "" };
    "#;
    let evaluates = "try { window.ran = (0, eval)('\"an evaluation\"'); } \
                     catch (error) { window.evaluates = error.name; }";
    let evaluates = case.server.script("evaluates.js", evaluates.into());
    #[derive(Deserialize)]
    struct Injected {
        before: String,
        after: String,
        refused: Vec<String>,
        evaluates: String,
    }
    let args = json!({ "ours": ours, "evaluates": evaluates });
    let seen: Injected = tab.eval(inject, args).await?;
    ensure!(seen.before.is_empty(), "{} ran", seen.before);
    // An allowed script must run. Otherwise this test would prove nothing.
    ensure!(seen.after == "a file of ours", "{:?} ran", seen.after);
    ensure!(seen.evaluates == "EvalError", "{:?}", seen.evaluates);
    for directive in ["script-src-elem", "script-src-attr"] {
        let refused = seen.refused.iter().any(|it| it == directive);
        ensure!(refused, "{directive} wasn't refused: {:?}", seen.refused);
    }
    // The browser also logged what it refused.
    case.forget_errors().await
}

const GIVEN_UP: Duration = Duration::from_secs(10);
/// Browsers may put off an update while there is other work.
const FOUND: Duration = Duration::from_secs(180);

/// The state of a tab and its service worker.
#[derive(Debug, Deserialize)]
struct Seen {
    /// The build number in the page.
    page: String,
    /// The edition that the page's program reports, if the build was modified.
    edition: String,
    /// The build that the active service worker serves.
    kept: String,
    /// Whether another service worker is being installed or is waiting.
    waits: bool,
    controlled: bool,
    /// The builds whose files are stored.
    caches: Vec<String>,
    notice: String,
}

async fn seen(tab: &Tab) -> Result<Seen> {
    let look = r#"
        const registration = await navigator.serviceWorker.getRegistration();
        const active = registration?.active;
        // A worker that is being replaced may never answer.
        const kept = active && await new Promise((done) => {
          const { port1, port2 } = new MessageChannel();
          port1.onmessage = ({ data }) => done(data);
          setTimeout(() => done("no answer"), 2_000);
          active.postMessage("which", [port2]);
        });
        return {
          page: document.querySelector("meta[name=build]").content,
          edition: window.edition ?? "",
          kept: kept ?? "",
          waits: Boolean(registration?.waiting ?? registration?.installing),
          controlled: Boolean(navigator.serviceWorker.controller),
          caches: (await caches.keys()).map((it) => it.split(" ").pop()),
          notice: document.getElementById("version").innerText,
        };
    "#;
    tab.query(look).await
}

/// Asks for an offline copy, as a visitor does.
pub async fn ask_for_copy(tab: &Tab) -> Result<()> {
    tab.press("open-about").await?;
    tab.press("store-offline-copy").await
}

/// Asks for an offline copy, and waits until the browser has stored this build.
pub async fn store(tab: &Tab, build: &Build) -> Result<()> {
    ask_for_copy(tab).await?;
    tab.claims("offline-copy-told", "Done").await?;
    tab.press("close-about").await?;
    keeps(tab, build).await
}

/// Waits until the tab runs this build, and the browser stores this build and no other.
pub async fn keeps(tab: &Tab, build: &Build) -> Result<()> {
    eventually("the build to be stored", SOON, async || {
        let seen = seen(tab).await?;
        ensure!(
            seen.page == build.number
                && seen.kept == build.number
                && seen.caches == [build.number.clone()]
                && seen.controlled
                && !seen.waits,
            "{seen:?}, expected build {}",
            build.number
        );
        Ok(())
    })
    .await
}

/// Reloads the page like a user. Firefox's driver would bypass the stored files.
pub async fn reload(tab: &Tab) -> Result<()> {
    load_anew(tab).await?;
    tab.ready().await
}

/// Does the same as [`reload`], for a page that may then reload itself once more.
async fn load_anew(tab: &Tab) -> Result<()> {
    let reload = "window.isOld = true; setTimeout(() => location.reload())";
    tab.execute(reload).await?;
    tab.until("window.isOld !== true").await
}

/// Reloads the page and waits until nothing of an older build is stored. This doesn't ask the service worker,
/// because browsers don't replace a worker that keeps getting work.
async fn give_up(tab: &Tab) -> Result<()> {
    load_anew(tab).await?;
    eventually("the older build to be deleted", GIVEN_UP, async || {
        let look =
            "return !navigator.serviceWorker.controller && (await caches.keys()).length === 0";
        ensure!(tab.query::<bool>(look).await?, "it is still there");
        Ok(())
    })
    .await
}

/// With an offline copy, the page opens, accepts writes and starts nodes without its server.
pub async fn without_server(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&build.folder);
    let tab = case.open_healthy(3, "").await?;
    tab.put("before", "1").await?;
    store(&tab, &build).await?;
    case.ensure_clean().await?;

    case.server.switch_off().await?;
    // The page that is already open still works, and can start workers.
    let leader = tab.healthy(3).await?;
    tab.call("crash", json!([leader])).await?;
    let start = tab.call("start", json!([leader]));
    start.await.context("starting a node without the server")?;
    tab.healthy(3).await?;
    // The page can also be opened again.
    reload(&tab).await.context("without the server")?;
    tab.healthy(3).await?;
    tab.ensure_value("before", "1").await?;
    tab.put("after", "2").await?;
    let other = case.open("main", "&nodes=3&host=none").await?;
    other.ensure_value("after", "2").await?;
    let leader = other.healthy(3).await?;
    other.call("crash", json!([leader])).await?;
    other.call("start", json!([leader])).await?;
    other.agreement(3).await?;
    let another = case.open("another", "&nodes=3&host=auto").await?;
    another.healthy(3).await?;
    another.put("a new cluster", "3").await?;

    case.server.switch_on().await?;
    reload(&tab).await?;
    tab.healthy(3).await?;
    keeps(&tab, &build).await?;
    case.forget_unreachable().await
}

/// The copy includes the lessons, and an edited story still shows.
pub async fn lessons_without_server(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&build.folder);
    let tab = case.open("main", "&nodes=1").await?;
    store(&tab, &build).await?;
    case.server.switch_off().await?;
    tab.go_to(&case.url("main", "&story=raft")).await?;
    tab.claims("story-step", "drawn=true").await?;
    case.server.switch_on().await?;
    let text = "story: raft\nsay: x = 1 נשמר 2*f\nstart: nodes 1\nword: server => שרת";
    std::fs::write(build.folder.join("story.txt"), text)?;
    for is_online in [true, false] {
        if !is_online {
            case.server.switch_off().await?;
        }
        reload(&tab).await?;
        tab.says("map-role-1", "שרת").await?;
        tab.until("the('story-text').querySelector('[dir=rtl]').textContent.endsWith('2*f')")
            .await?;
    }
    tab.go_to(&case.url("main", "&puzzle=one-vote&solution=T1X12T3X32"))
        .await?;
    tab.claims("puzzle", "won=true").await?;
    case.server.switch_on().await?;
    case.forget_unreachable().await
}

/// Has the browser look for another build until `sign` is true in the page.
pub async fn looks_for_update(tab: &Tab, what: &str, sign: &str) -> Result<()> {
    // The promise of `update` may take long, and the call fails while a worker is starting.
    let look = format!(
        "const registration = await navigator.serviceWorker.getRegistration();\
         registration.update().catch(() => {{}});\
         for (let left = 20; left > 0 && !({sign}); left--) {{\
             await new Promise((done) => setTimeout(done, 100));\
         }}\
         return {sign}"
    );
    eventually(what, FOUND, async || {
        ensure!(tab.query::<bool>(&look).await?, "not yet");
        Ok(())
    })
    .await
}

/// A new version waits until the user accepts it in one tab. Then it runs in all tabs, with the same data.
/// Until then, a reload loads the complete old version. An incomplete version isn't offered.
pub async fn new_version(case: &Case) -> Result<()> {
    let first = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&first.folder);
    let one = case.open("main", "&nodes=3&host=1,2").await?;
    let two = case.open("main", "&nodes=3&host=3").await?;
    one.healthy(3).await?;
    one.put("before", "1").await?;
    store(&one, &first).await?;
    keeps(&two, &first).await?;
    case.ensure_clean().await?;

    // This build is incomplete: its service worker is there, but one file doesn't match its digest.
    let half = first.another(&case.folder().join("half"), "half")?;
    let file = half.folder.join("worker.js");
    let worker = std::fs::read_to_string(&file)?;
    std::fs::write(&file, worker + "\n")?;
    let listen = "const registration = await navigator.serviceWorker.getRegistration();\
                  window.found = false;\
                  registration.onupdatefound = () => { window.found = true; }";
    one.execute(listen).await?;
    case.server.serve_build(&half.folder);
    looks_for_update(&one, "the incomplete build to be found", "window.found").await?;
    keeps(&one, &first).await?;
    ensure!(
        seen(&one).await?.notice.is_empty(),
        "an incomplete build is offered"
    );
    case.forget_errors().await?;

    let second = first.another(&case.folder().join("second"), "second")?;
    ensure!(first.number != second.number);
    case.server.serve_build(&second.folder);
    // The browser may still be trying the incomplete build, and then has to look again.
    let offered = "document.getElementById('version').hasChildNodes()";
    looks_for_update(&two, "the new build to be offered", offered).await?;
    for tab in [&one, &two] {
        tab.until("the('use-version')?.checkVisibility()").await?;
    }
    reload(&two).await?;
    one.healthy(3).await?;
    for tab in [&one, &two] {
        let seen = seen(tab).await?;
        let old = seen.page == first.number && seen.kept == first.number;
        ensure!(old && seen.edition.is_empty(), "{seen:?}");
    }
    let editions = |case: &Case| {
        let lines = case.server.lines().into_iter();
        lines.filter(|it| it.text.contains("edition")).count()
    };
    ensure!(editions(case) == 0, "a worker of the new build ran");
    one.put("meanwhile", "2").await?;

    two.until("the('use-version')?.checkVisibility()").await?;
    {
        let driver = two.browser.driver_at(&two.window).await?;
        let button = driver
            .find(By::Css("#version[role=status] [data-testid=use-version]"))
            .await?;
        button.focus().await?;
        button.send_keys(Key::Enter).await?;
    }
    for tab in [&one, &two] {
        eventually("the new version", SOON, async || {
            let seen = seen(tab).await?;
            ensure!(seen.edition == "second", "{seen:?}");
            Ok(())
        })
        .await?;
        tab.ready().await?;
    }
    one.healthy(3).await?;
    for tab in [&one, &two] {
        keeps(tab, &second).await?;
        ensure!(seen(tab).await?.notice.is_empty(), "it is still offered");
        tab.ensure_value("before", "1").await?;
        tab.ensure_value("meanwhile", "2").await?;
    }
    ensure!(one.hosts(1).await? && one.hosts(2).await? && two.hosts(3).await?);
    ensure!(
        editions(case) >= 3,
        "only {} workers of the new build ran",
        editions(case)
    );
    two.put("after", "3").await?;
    two.agreement(3).await?;
    Ok(())
}

/// The stored files of a release build don't prevent a development build, served in its place, from loading.
pub async fn development_is_fresh(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&build.folder);
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    store(&tab, &build).await?;
    tab.put("before", "1").await?;
    let development = build.for_development(&case.folder().join("development"))?;
    case.server.serve_build(&development);
    // Chromium sometimes leaves the other service worker waiting for as long as the page is open.
    let mut given_up = give_up(&tab).await;
    for _ in 0..2 {
        if given_up.is_err() {
            given_up = give_up(&tab).await;
        }
    }
    given_up?;
    // A page that is left while it is loading reports errors.
    case.forget_errors().await?;
    eventually("the other build", SOON, async || {
        let seen = seen(&tab).await?;
        let fresh = seen.page.is_empty() && seen.kept.is_empty() && seen.caches.is_empty();
        ensure!(fresh && !seen.controlled, "{seen:?}");
        Ok(())
    })
    .await?;
    tab.ready().await?;
    tab.healthy(3).await?;
    tab.ensure_value("before", "1").await?;
    // The browser doesn't store this build, so a change is visible at the next reload.
    let page = std::fs::read_to_string(development.join("index.html"))?;
    let changed = page.replace(
        "<title>tabraft</title>",
        "<title>tabraft</title><!-- new -->",
    );
    ensure!(page != changed);
    std::fs::write(development.join("index.html"), changed)?;
    reload(&tab).await?;
    let look = "return document.head.innerHTML.includes('<!-- new -->')";
    ensure!(tab.query::<bool>(look).await?, "the page is an old one");
    Ok(())
}

/// If a node's worker can't be loaded, starting the node fails with an error instead of waiting forever.
pub async fn worker_missing(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    let folder = build.for_development(&case.folder().join("development"))?;
    std::fs::remove_file(folder.join("worker_loader.js"))?;
    case.server.serve_build(&folder);
    let tab = case.open("main", "&nodes=3&host=none").await?;
    case.ensure_clean().await?;
    let error = error_of(tab.call("start", json!([1])).await)?;
    ensure!(error.message.contains("404"), "{error}");
    case.forget_errors().await
}

/// The page keeps the workers' wasm module, but each new worker loads its script from the server. If that is from
/// another build, the page says so and offers a reload.
pub async fn rebuilt_under_an_open_page(case: &Case) -> Result<()> {
    let build = Build::first(&case.folder().join("first"))?;
    let folder = build.for_development(&case.folder().join("development"))?;
    case.server.serve_build(&folder);
    let tab = case.open_healthy(1, "&revive=manual").await?;
    tab.call("crash", json!([1])).await?;
    let script = std::fs::read_to_string(folder.join("worker.js"))?;
    // An import has another name; so have the exports for closures; numbered imports are swapped and garble a message.
    for changed in [
        script.replace("__wbg_postMessage", "__wbg_postMessage_new"),
        script.replace("wasm_bindgen_", "wasm_bindgen_new"),
        format!("{script}\npostMessage('garbled');"),
    ] {
        std::fs::write(folder.join("worker.js"), changed)?;
        let error = error_of(tab.call("start", json!([1])).await)?;
        ensure!(error.message.contains("Reload the page"), "{error}");
        // The status line and the node's menu give the same cause and advice.
        tab.says("sentence", &error.message).await?;
        tab.claims("help", "Reload").await?;
    }
    tab.press("map-open-1").await?;
    tab.says("menu-problem", "Reload the page").await?;

    std::fs::write(folder.join("worker.js"), script)?;
    tab.execute("harness.isOld = true").await?;
    tab.press("help").await?;
    tab.until("!harness.isOld").await?;
    tab.ready().await?;
    tab.healthy(1).await?;
    case.forget_errors().await
}

/// The page meets the browser's requirements for installation.
pub async fn installable(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    let told = tab.cdp("Page.getAppManifest", json!({})).await?;
    ensure!(told["errors"] == json!([]), "{}", told["errors"]);
    let url = told["url"].as_str().unwrap_or_default();
    ensure!(url.ends_with("/some/where/manifest.webmanifest"), "{url}");
    let manifest: Value =
        serde_json::from_str(told["data"].as_str().context("there is no manifest")?)?;
    ensure!(manifest["display"] == "standalone");
    eventually("the browser to accept the page", SOON, async || {
        let wrong = tab.cdp("Page.getInstallabilityErrors", json!({})).await?;
        ensure!(wrong["installabilityErrors"] == json!([]), "{wrong}");
        Ok(())
    })
    .await?;
    let sizes = "return Promise.all(args.map(async ({ src, type, sizes }) => {
          const image = new Image();
          image.src = src;
          await image.decode();
          const right = type === 'image/svg+xml' || sizes === `${image.naturalWidth}x${image.naturalHeight}`;
          return right ? '' : `${src} is ${image.naturalWidth} wide`;
        }))";
    let wrong: Vec<String> = tab.eval(sizes, manifest["icons"].clone()).await?;
    ensure!(
        wrong.len() >= 4 && wrong.iter().all(String::is_empty),
        "{wrong:?}"
    );
    Ok(())
}

/// The next build's story has a line that this one can't read.
pub async fn story_survives_an_update(case: &Case) -> Result<()> {
    let first = Build::first(&case.folder().join("first"))?;
    case.server.serve_build(&first.folder);
    let tab = case.open("main", "&nodes=1").await?;
    store(&tab, &first).await?;
    tab.go_to(&case.url("main", "&story=raft")).await?;
    let second = first.another(&case.folder().join("second"), "second")?;
    std::fs::write(second.folder.join("story.txt"), "novelty: 1")?;
    case.server.serve_build(&second.folder);
    reload(&tab).await?;
    tab.claims("story-step", "drawn=true").await?;
    looks_for_update(
        &tab,
        "the offer",
        "document.getElementById('version').hasChildNodes()",
    )
    .await?;
    tab.press("use-version").await?;
    tab.until("window.edition === 'second'").await
}
