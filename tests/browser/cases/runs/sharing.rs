//! What users can take away: a run as a file, and a link.

use crate::header::Header;
use tabraft_browser_tests::browser::Browser;
use tabraft_browser_tests::prelude::*;

/// Longer than one large step of the time bar's slider when it shows two minutes.
const LEADS: Duration = Duration::from_millis(2_500);

/// Calls the function with the given name, and returns its file as base64.
const EXPORT: &str = r#"
    const blob = await tabraft[args]();
    if (!(blob instanceof Blob)) throw new Error("not a Blob");
    const bytes = new Uint8Array(await blob.arrayBuffer());
    return btoa(Array.from(bytes, (it) => String.fromCharCode(it)).join(""));
"#;

/// Opens a file, given as base64, after truncating it, extending it or changing a byte.
const OPEN: &str = r#"
    let bytes = Uint8Array.from(atob(args.file), (it) => it.charCodeAt(0));
    if (args.keep) bytes = bytes.slice(0, Math.floor(bytes.length * args.keep));
    if (args.more) bytes = Uint8Array.from([...bytes, 0]);
    if (args.at) bytes[args.at] ^= 4;
    await tabraft.openRun(new Blob([bytes]));
"#;

async fn cluster_shown(tab: &Tab) -> Result<String> {
    let look = "return document.querySelector('[data-testid=clusters] > span').textContent";
    tab.query(look).await
}

/// Waits until the page shows its own cluster and no saved run.
async fn live_is_shown(tab: &Tab, own: &str) -> Result<()> {
    eventually("the live cluster on the page", SOON, async || {
        let shown = cluster_shown(tab).await?;
        ensure!(shown == own && !tab.has("run").await?, "{shown}");
        Ok(())
    })
    .await
}

async fn export(tab: &Tab, call: &str) -> Result<String> {
    tab.eval(EXPORT, json!(call)).await
}

/// A crash is recorded and saved, and the file is opened with the button on another cluster's page. The
/// sentence, the map, the cards, the keys, the logs, the time bar and the events are those of the run.
/// Nothing can be changed while the run is shown, and the live cluster continues. Each wrong file is refused
/// with its own error and changes nothing.
pub async fn saved_run(case: &Case) -> Result<()> {
    let old = case
        .open("old", "&nodes=3&host=auto&revive=manual&tick_ms=60")
        .await?;
    let leader = old.healthy(3).await?;
    let term = old.status().await?.term;
    old.shows_leader_in(leader, term).await?;
    // The node must lead for longer than one large step of the time bar's slider.
    let began = Instant::now();
    let mut n = 0;
    while n < 20 || began.elapsed() < LEADS {
        old.put("k", &n.to_string()).await?;
        n += 1;
    }
    old.agreement(3).await?;
    old.press(&format!("crash-{leader}")).await?;
    let (next, later) = old.leader_other_than(&[leader]).await?;
    old.put("k", "after").await?;
    old.shows_leader_in(next, later).await?;
    old.says("keys", "after").await?;
    let then = old.status().await?;
    old.press("save-run").await?;
    old.says("saved-told", ".tbrf").await?;
    let file = export(&old, "exportRun").await?;
    let backup = export(&old, "exportSnapshot").await?;

    let tab = case.open("new", "&nodes=1&host=auto").await?;
    tab.healthy(1).await?;
    tab.put("mine", "1").await?;
    tab.press("put").await?;
    tab.shows_write().await?;
    let own = tab.status().await?.cluster;
    live_is_shown(&tab, &own).await?;
    refusals(&tab, &file, &backup).await?;
    live_is_shown(&tab, &own).await?;

    let path = case.folder().join("a.tbrf");
    std::fs::write(&path, decoded(&tab, &file).await?)?;
    tab.choose_file("run-file", &path).await?;
    tab.until("document.querySelector('#files').hidden").await?;
    tab.says("run-about", &then.cluster).await?;
    tab.press("close-timeline").await?;
    ensure!(cluster_shown(&tab).await? == then.cluster);
    tab.shows_leader_in(next, later).await?;
    tab.shows_past(true).await?;
    tab.says(&format!("map-role-{next}"), "leader").await?;
    tab.claims(&format!("log-{next}"), &format!("term={later}"))
        .await?;
    tab.says_exactly(&format!("node-{next}/role"), "leader")
        .await?;
    let crash = old.has_event("crashed", Some(leader)).await?;
    tab.says("events", &crash).await?;
    tab.shows("keys", "the run's", |it| {
        it.contains("after") && !it.contains("mine")
    })
    .await?;
    let look = "return document.querySelector('[data-testid=run] .hint').title";
    let settings: String = tab.query(look).await?;
    ensure!(settings.contains("election timeout: 600 ms"), "{settings}");

    tab.shows_write().await?;
    tab.claims("result", "Live").await?;
    tab.shows("measure-live", "a warning", |it| !it.is_empty())
        .await?;

    // Go to the new leader, to the crash, to a moment before it, and to the end.
    tab.focus("time-slider").await?;
    tab.type_keys(&Key::PageDown.value().to_string().repeat(2))
        .await?;
    tab.type_keys(&Key::Left.value().to_string().repeat(2))
        .await?;
    tab.shows_leader_in(leader, term).await?;
    tab.press_key(Key::End).await?;
    tab.shows_leader_in(next, later).await?;

    nothing_can_be_changed(&tab, next).await?;
    // A wrong file doesn't close the run.
    let wrong = tab.run(OPEN, json!({ "file": backup })).await;
    ensure!(code_of(wrong)? == "BAD_FILE");
    ensure!(
        cluster_shown(&tab).await? == then.cluster,
        "the run isn't shown any more"
    );
    tab.put("mine", "2").await?;

    tab.press("close-run").await?;
    // The refusal ends with its cause.
    tab.shows("result", "no refusal", str::is_empty).await?;
    tab.shows_past(false).await?;
    tab.shows_leader(1).await?;
    live_is_shown(&tab, &own).await?;
    tab.ensure_value("mine", "2").await?;

    tab.run(OPEN, json!({ "file": file })).await?;
    ensure!(cluster_shown(&tab).await? == then.cluster);
    tab.call("closeRun", json!([])).await?;
    tab.run(OPEN, json!({ "file": file })).await?;
    tab.reload().await?;
    live_is_shown(&tab, &own).await.context("after a reload")
}

/// Decodes a file from base64.
async fn decoded(tab: &Tab, file: &str) -> Result<Vec<u8>> {
    let bytes = "return Array.from(atob(args), (it) => it.charCodeAt(0))";
    tab.eval(bytes, json!(file)).await
}

/// Each wrong file is refused with its own error.
async fn refusals(tab: &Tab, file: &str, backup: &str) -> Result<()> {
    let text = "VGhpcyBpcyBubyBydW4uIEl0IGlzIHRleHQu";
    let wrong = [
        ("nothing", json!({ "file": "" })),
        ("text", json!({ "file": text })),
        ("a part", json!({ "file": file, "keep": 0.5 })),
        ("too much", json!({ "file": file, "more": true })),
        ("one bit", json!({ "file": file, "at": 300 })),
        ("a backup", json!({ "file": backup })),
    ];
    let mut reasons = std::collections::BTreeSet::new();
    for (what, with) in wrong {
        let error = error_of(tab.run(OPEN, with).await).context(what)?;
        ensure!(error.code == "BAD_FILE", "{what}: {error}");
        ensure!(
            reasons.insert(error.message),
            "{what} has no reason of its own: {reasons:?}"
        );
    }
    Ok(())
}

/// Every action is refused with a reason, and the live cluster doesn't change.
async fn nothing_can_be_changed(tab: &Tab, node: u64) -> Result<()> {
    let before = tab.status().await?.node(1)?.applied;
    let acts = [
        ("put", "result"),
        ("load-start", "load-told"),
        ("measure", "speed-told"),
        ("save-run", "saved-told"),
    ];
    for (act, told) in acts {
        ensure!(!tab.is_enabled(act).await?, "{act} is enabled");
        tab.force_click(act).await?;
        tab.fails(told, "SAVED_RUN").await?;
    }
    tab.until(&format!("!the('add-node') && the('more-{node}').hidden && the('settings-tick-ms').matches(':disabled')")).await?;
    let after = tab.status().await?;
    ensure!(
        after.node(1)?.applied == before && after.nodes.len() == 1,
        "{after}"
    );
    Ok(())
}

/// A link contains the settings that differ from the defaults, including those that were changed while the
/// cluster ran, and also the number of voters and the open experiment. In another browser, it opens the same.
pub async fn link_for_others(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&nodes=2&tick_ms=70&host=auto&salvage=off")
        .await?;
    tab.healthy(2).await?;
    tab.call(
        "configure",
        json!([{ "snapshotEntries": 123, "revive": "manual" }]),
    )
    .await?;
    tab.add_node(None, false).await?;
    tab.healthy(3).await?;
    tab.press("experiment-leader-crash").await?;
    let mut links = vec![];
    for (button, told) in [
        ("share", "share-told"),
        ("share-experiment", "experiment-told"),
    ] {
        tab.press(button).await?;
        tab.says(told, "http").await?;
        let look = "return document.querySelector(`[data-testid=${args}] a`).href";
        links.push(tab.eval::<String>(look, json!(told)).await?);
    }
    let told = tab.text("experiment-told").await?;
    let about: String = tab.property("share", "title").await?;
    ensure!(!about.is_empty() && told.contains(&about), "{told}");
    ensure!(links[0] == links[1], "{links:?}");
    let called = tab
        .call("shareLink", json!([{ "experiment": "leader-crash" }]))
        .await?;
    ensure!(called == json!(links[0]), "{called}");
    let bare = tab.call("shareLink", json!([])).await?;
    ensure!(!bare.to_string().contains("experiment"), "{bare}");
    let wrong = json!([{ "experiment": "a b" }]);
    tab.refuses("shareLink", wrong, "BAD_ARGUMENT").await?;
    for absent in ["host=", "durability"] {
        ensure!(!links[0].contains(absent), "{}", links[0]);
    }

    let folder = case.folder().join("other");
    std::fs::create_dir(&folder)?;
    let browser = Browser::start(case.kind(), &folder).await?;
    let other = Tab::open(&browser, &links[0]).await?;
    other.healthy(3).await?;
    let (mut settings, mut names) = (vec![], vec![]);
    for tab in [&tab, &other] {
        let mut it = tab.call("settings", json!([])).await?;
        let it_has = it.as_object_mut();
        let it_has = it_has.context("the settings aren't an object")?;
        // This is the number of nodes with which each cluster began. The first one has had a node added
        // since.
        it_has.remove("nodes");
        // The other person may have a cluster with the same name.
        let name = it_has.remove("cluster").context("there is no name")?;
        names.push(name);
        settings.push(it);
    }
    ensure!(settings[0] == settings[1], "{settings:#?}");
    ensure!(names[0] != names[1], "both have the name {}", names[0]);
    let title = "return document.getElementById('guide-title').textContent";
    other
        .says("guide", &tab.query::<String>(title).await?)
        .await?;
    browser.kill().await?;
    Ok(())
}
