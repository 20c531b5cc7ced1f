//! *Reset everything* lists what it will delete, then deletes it for all tabs at once, and never reports a
//! partial reset as complete.

use model::protocol::names::RESETTER_LOCK;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage;

/// Longer than a reset waits for a database that is still open.
const BLOCKED: Duration = Duration::from_secs(40);

/// Data of other programs on this site, which must stay.
const FOREIGN: &str = r#"
    localStorage.setItem("other", "1");
    await new Promise((ok, fail) => {
        const opening = indexedDB.open("other");
        opening.onsuccess = () => { opening.result.close(); ok(); };
        opening.onerror = () => fail(opening.error);
    });
    await (await caches.open("other")).put("/x", new Response("x"));
"#;

/// The keys of the site's local storage, and the names of its caches.
async fn kept(tab: &Tab) -> Result<(Vec<String>, Vec<String>)> {
    let look = "return [Object.keys(localStorage).sort(), await caches.keys()]";
    tab.query(look).await
}

/// There are two clusters in four tabs, and a client. The page lists everything and asks first. Then nothing
/// of tabraft is left. No tab continues or creates anything again, and each says so. Other data stays. A tab
/// that starts anew has an empty cluster.
pub async fn reset_everything(case: &Case) -> Result<()> {
    let [one, two, three] = case.open_three("main", "").await?;
    let other = case.open("more", "&nodes=1&host=auto").await?;
    let client = case.open("main", "&nodes=3&host=none").await?;
    other.healthy(1).await?;
    client.healthy(3).await?;
    client.put("k", "v").await?;
    client.execute(FOREIGN).await?;
    let cluster = client.status().await?.cluster;
    let more = other.status().await?.cluster;

    let listed = client.call("reset", json!([])).await?;
    let names = |what: &str| listed[what].to_string();
    for name in [&cluster, &more] {
        ensure!(
            names("databases").contains(&format!("\"tabraft:{name}\"")),
            "{listed}"
        );
        ensure!(
            names("databases").contains(&format!("\"tabraft:{name}:1\"")),
            "{listed}"
        );
        ensure!(
            names("stored").contains(&format!("tabraft:{name}:identity")),
            "{listed}"
        );
    }
    ensure!(!names("databases").contains("other") && !names("stored").contains("other"));
    ensure!(listed["otherTabs"] == json!(4), "{listed}");
    // Nothing is deleted without confirmation.
    client.ensure_value("k", "v").await?;

    client.press("open-reset").await?;
    let asked = client.shows_numbers("reset-list", &[1, 2, 3, 4]).await?;
    // The question is no higher than what it contains.
    client.until("[...document.querySelectorAll('#reset .question')].some((it) => \
        it.offsetHeight < [...it.children].reduce((sum, part) => sum + part.offsetHeight + 12, 24))").await?;
    ensure!(
        asked
            .lines()
            .any(|it| it.contains(&more) && numbers(it) == [1]),
        "{asked}"
    );
    client.press("reset-keep").await?;
    ensure!(!client.has("reset-list").await?);
    client.press("open-reset").await?;
    client.press("reset-confirm").await?;
    for tab in [&client, &one, &two, &three, &other] {
        tab.claims("reset-said", "Over left=0").await?;
        let code = code_of(tab.put("k", "again").await)?;
        ensure!(code == "RESET", "{code}");
    }
    all_along("nothing comes back", Duration::from_secs(3), async || {
        let left = storage::databases(&client).await?;
        ensure!(left == ["other"], "{left:?}");
        let (stored, caches) = kept(&client).await?;
        ensure!(
            stored == ["other"] && caches == ["other"],
            "{stored:?} {caches:?}"
        );
        Ok(())
    })
    .await?;

    other.press("start-anew").await?;
    other.ready().await?;
    other.healthy(1).await?;
    ensure!(!other.has("reset-said").await? || other.text("reset-said").await?.is_empty());
    other.ensure_absent("k").await?;
    client.press("start-anew").await?;
    client.ready().await?;
    let notices: Vec<String> = client
        .query("return [...document.querySelectorAll('.notice')].map((it) => it.innerText)")
        .await?;
    ensure!(notices.is_empty(), "{notices:?}");
    Ok(())
}

/// If a tab doesn't answer, nothing is deleted. If a database is still open somewhere, the error names it,
/// and everything else is deleted.
pub async fn reset_half_done(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("k", "v").await?;
    let before = storage::databases(&tab).await?;
    ensure!(before.len() == 4, "{before:?}");

    let frozen = case.open("main", "&nodes=3&host=none").await?;
    let hold = "navigator.locks.request('tabraft:reset', { mode: 'shared' },\
                    () => new Promise((done) => { window.letGo = done; }))";
    frozen.execute(&format!("{{ {hold} }}")).await?;
    let error = error_of(tab.call("reset", json!([{ "confirm": true }])).await)?;
    ensure!(error.code == "TABS_SILENT", "{error}");
    ensure!(
        storage::databases(&tab).await? == before,
        "something was deleted"
    );
    for it in [&tab, &frozen] {
        it.claims("reset-said", "GivenUp").await?;
    }
    tab.press("start-anew").await?;
    tab.ready().await?;
    tab.healthy(3).await?;
    tab.ensure_value("k", "v").await?;

    // Close the frozen tab. Now another connection keeps a database open.
    frozen.close().await?;
    let cluster = tab.status().await?.cluster;
    let name = format!("tabraft:{cluster}:2");
    let keep = "await new Promise((ok, fail) => {\
                    const opening = indexedDB.open(args);\
                    opening.onsuccess = () => { window.kept = opening.result; ok(); };\
                    opening.onerror = () => fail(opening.error);\
                })";
    tab.run(keep, json!(name)).await?;
    let reset = tab
        .begin("return tabraft.reset({ confirm: true })", Value::Null)
        .await?;
    tab.claims("reset-said", "Begun").await?;
    let error = error_of(reset.outcome(BLOCKED).await)?;
    ensure!(
        error.code == "RESET_INCOMPLETE" && error.message.contains(&name),
        "{error}"
    );
    tab.claims("reset-said", "Over left=1").await?;
    let more = tab.text("reset-more").await?;
    ensure!(more.contains(&name), "{more}");
    let left = storage::databases(&tab).await?;
    ensure!(left.iter().all(|it| *it == name), "{left:?}: {more}");
    tab.execute("window.kept.close()").await?;
    Ok(())
}

/// A tab that has taken part in a reset doesn't get in the way of the next one, however slow it is.
pub async fn a_second_reset_follows_at_once(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let slow = case.open("main", "&host=none").await?;
    let never_release = "const request = navigator.locks.request.bind(navigator.locks);
        navigator.locks.request = (name, options, hold) => request(name, options, (lock) => {
            if (name !== args) return hold(lock);
            harness.isHolding = true;
            return new Promise(() => {});
        })";
    slow.run(never_release, json!(RESETTER_LOCK)).await?;
    let confirmed = json!([{ "confirm": true }]);
    tab.call("reset", confirmed.clone()).await?;
    slow.until("harness.isHolding").await?;
    tab.reload().await?;
    tab.call("reset", confirmed).await.map(drop)
}

/// Begins to open the page, after `script` has run in it.
async fn open_after(case: &Case, script: &str) -> Result<Tab> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    let script = json!({ "source": script });
    tab.cdp("Page.addScriptToEvaluateOnNewDocument", script)
        .await?;
    tab.navigate(&case.url("main", "&nodes=1")).await?;
    Ok(tab)
}

/// A new tab says that another one is deleting everything only if that is so. It then opens as usual.
pub async fn only_a_real_reset_is_reported(case: &Case) -> Result<()> {
    const IS_REPORTED: &str = "document.querySelector('.notice[data-claims=Reset]')";
    let hold_back_lock = format!(
        "{{ const request = navigator.locks.request.bind(navigator.locks);
            navigator.locks.request = (name, options, hold) => request(name, options, async (lock) => {{
                if (name === '{RESETTER_LOCK}' && options.mode === 'shared') await new Promise((go) => {{ self.go = go; }});
                return hold(lock);
            }}); }}"
    );
    let busy = open_after(case, &hold_back_lock).await?;
    busy.until("self.go").await?;
    all_along("no reset is reported", Duration::from_secs(2), async || {
        let look = format!("return Boolean({IS_REPORTED})");
        ensure!(!busy.query::<bool>(&look).await?, "there is a notice");
        Ok(())
    })
    .await?;
    busy.execute("self.go()").await?;
    busy.ready().await?;

    // This reset stops in the middle of its deletions.
    let reset = "const databases = indexedDB.databases.bind(indexedDB);
        const gate = new Promise((open) => { harness.go = open; });
        indexedDB.databases = () => (harness.isDeleting = true) && gate.then(databases);
        return tabraft.reset({ confirm: true })";
    let reset = busy.begin(reset, Value::Null).await?;
    busy.until("harness.isDeleting").await?;
    let late = open_after(case, "").await?;
    late.until(IS_REPORTED).await?;
    let refusal = error_of(late.call("reset", json!([{ "confirm": true }])).await)?;
    ensure!(refusal.code == "RESET", "{refusal}");
    busy.execute("harness.go()").await?;
    reset.outcome(SOON).await?;
    late.ready().await?;
    late.put("k", "v").await?;
    late.until(&format!("!{IS_REPORTED}")).await?;
    // It has had no part in that reset, so it can start one.
    late.call("reset", json!([{ "confirm": true }])).await?;
    Ok(())
}
