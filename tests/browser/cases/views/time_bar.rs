//! The time bar, which can show the cluster as it was at an earlier moment.

use std::collections::BTreeMap;

use crate::header::Header;
use tabraft_browser_tests::prelude::*;

/// The terms in which a node led, according to the bar for time.
async fn terms(tab: &Tab, node: u64) -> Result<Vec<u64>> {
    let look = "return [...document.querySelectorAll(`.time .leads[title^='Node ${args} ']`)].map((it) => Number(it.title.split(' ').at(-1)))";
    tab.eval(look, json!(node)).await
}

/// The slider's text for screen readers.
async fn value(tab: &Tab) -> Result<String> {
    tab.property("time-slider", "ariaValueText").await
}

/// The time bar has the span that was chosen in the timeline.
async fn zoom(tab: &Tab, span: &str) -> Result<()> {
    for button in ["show-timeline", span, "close-timeline"] {
        tab.press(button).await?;
    }
    Ok(())
}

/// Presses a key on the slider.
async fn key(tab: &Tab, key: Key) -> Result<()> {
    tab.focus("time-slider").await?;
    let driver = tab.browser.driver_at(&tab.window).await?;
    driver.active_element().await?.send_keys("" + key).await?;
    Ok(())
}

/// What the map, the log and the table show for a node.
async fn views(tab: &Tab, node: u64) -> Result<[String; 3]> {
    let look = "const text = (what) => document.querySelector(what)?.textContent ?? 'nothing';\
                const role = document.querySelector(`[data-testid=map-role-${args}]`);\
                return [role?.parentElement.textContent ?? 'nothing',\
                        document.querySelector(`[data-testid=log-${args}]`).dataset.claims ?? '',\
                        text(`[data-testid=node-${args}] [data-testid=role]`)]";
    tab.eval(look, json!(node.to_string())).await
}

/// A leader crashes. The time bar shows its band, a mark for the crash, and the band of the next leader. Then
/// the user goes back to a moment before the crash. The sentence, the map, the log and the card show that
/// moment and say that it is in the past, but actions affect the present. *Live* returns to the present.
pub async fn look_back(case: &Case) -> Result<()> {
    // With long ticks, a busy machine causes no other election.
    let tab = case.open_healthy(3, "&revive=manual&tick_ms=200").await?;
    let old = tab.healthy(3).await?;
    let term = tab.status().await?.term;
    for n in 0..20 {
        tab.put("k", &n.to_string()).await?;
    }
    tab.agreement(3).await?;
    zoom(&tab, "zoom-30s").await?;
    eventually("the band of the leader", SOON, async || {
        let terms = terms(&tab, old).await?;
        ensure!(
            terms == [term],
            "it shows terms {terms:?}, but the node led in term {term}"
        );
        // It must have led for some seconds, so that there is a moment to go back to.
        let look = "const band = `.time .leads[title^='Node ${args} ']`;\
                    return parseFloat(document.querySelector(band).style.width)";
        let percent: f64 = tab.eval(look, json!(old)).await?;
        ensure!(percent > 10.0, "{percent} % of 30 s");
        Ok(())
    })
    .await?;
    tab.shows_past(false).await?;
    tab.shows_leader_in(old, term).await?;

    tab.reveal("logs").await?;
    tab.call("crash", json!([old])).await?;
    tab.press("failover-replay").await?;
    tab.shows("replay", "the election", |it| !it.is_empty())
        .await?;
    tab.press("live").await?;
    let (new, next) = tab.leader_other_than(&[old]).await?;
    tab.put("k", "after").await?;
    eventually("the crash and the next leader", SOON, async || {
        let led = [terms(&tab, old).await?, terms(&tab, new).await?];
        ensure!(
            led == [[term], [next]],
            "{led:?}, but they led in terms {term} and {next}"
        );
        tab.until("document.querySelector('.time .ended.crashed')")
            .await?;
        Ok(())
    })
    .await?;
    ensure!(
        !tab.is_enabled("live").await?,
        "the past is shown without being asked for"
    );

    // Go to the new leader, to the crash, and then to just before it.
    key(&tab, Key::PageDown).await?;
    key(&tab, Key::PageDown).await?;
    tab.shows_past(true).await?;
    key(&tab, Key::Left).await?;
    key(&tab, Key::Left).await?;
    tab.shows_leader_in(old, term).await?;
    tab.shows_past(true).await?;
    let said = value(&tab).await?;
    ensure!(has_numbers(&said, &[old]), "{said}");
    let [map, log, role] = views(&tab, old).await?;
    ensure!(
        map.contains("leader") && has_numbers(&map, &[term]),
        "{map}"
    );
    ensure!(has_claim(&log, &format!("term={term}")), "{log}");
    ensure!(role == "leader", "{role}");
    let [map, log, role] = views(&tab, new).await?;
    ensure!(
        map.contains("follower") && role == "follower",
        "{map}, {role}"
    );
    ensure!(!has_claim(&log, &format!("term={next}")), "{log}");
    tab.until(
        "the('past-moment').offsetWidth && /\\d+:\\d+:\\d+/.test(the('past-moment').innerText)",
    )
    .await?;

    // An action affects the present, so the page returns there.
    tab.press(&format!("start-{old}")).await?;
    let now = tab.healthy(3).await?;
    tab.shows_past(false).await?;
    tab.shows_leader_in(now, next).await?;
    let [map, log, _] = views(&tab, now).await?;
    ensure!(map.contains("leader"), "{map}");
    ensure!(has_claim(&log, &format!("term={next}")), "{log}");
    ensure!(numbers(&value(&tab).await?).is_empty() && !tab.is_enabled("live").await?);

    // Use the pointer to go to the time when the first leader led.
    let click = "const band = document.querySelector(`[data-testid=time] .leads[title$='term ${args}']`);\
                 const it = band.getBoundingClientRect();\
                 const slider = document.querySelector('[data-testid=time-slider]');\
                 const at = { clientX: it.left + it.width / 2, clientY: it.top + 4, pointerId: 1, button: 0, bubbles: true };\
                 slider.dispatchEvent(new PointerEvent('pointerdown', at));\
                 slider.dispatchEvent(new PointerEvent('pointerup', at))";
    zoom(&tab, "zoom-2min").await?;
    tab.run(click, json!(term)).await?;
    tab.shows_leader_in(old, term).await?;
    key(&tab, Key::Escape).await?;
    tab.shows_leader_in(now, next).await?;

    if tab.browser.kind == Kind::Chromium {
        tab.touch(&[("time-slider", 0.9)]).await?;
        tab.shows_past(true).await?;
        tab.press("live").await?;
    }

    // The previous event can be shown from the first moment on.
    let always: bool = tab.eval(PREVIOUS_AT_ONCE, json!(now)).await?;
    ensure!(always, "the page stayed in the present");
    Ok(())
}

/// Crashes a node and keeps pressing *Previous event* for a second. Returns whether it always left the present.
const PREVIOUS_AT_ONCE: &str = "\
    const button = (name) => document.querySelector(`[data-testid=${name}]`);
    await tabraft.crash(args);
    for (const end = performance.now() + 1_000; performance.now() < end;) {
        button('mark-before').click();
        await new Promise((done) => setTimeout(done));
        if (button('live').ariaDisabled) return false;
        button('live').click();
        await new Promise((done) => setTimeout(done));
    }
    return true";

/// The rows of the table of keys, and what the page says about them.
async fn keys(tab: &Tab) -> Result<(BTreeMap<String, String>, String)> {
    let look = "const rows = [...document.querySelectorAll('[data-testid=keys] tbody tr')];\
                const pair = (row) => [row.dataset.key, row.querySelector('td').textContent];\
                return [Object.fromEntries(rows.map(pair)),\
                        document.querySelector('[data-testid=keys-told]').dataset.claims ?? '']";
    tab.query(look).await
}

async fn keys_become(tab: &Tab, wanted: &[(&str, &str)]) -> Result<()> {
    eventually("the keys in the table", SOON, async || {
        let (rows, told) = keys(tab).await?;
        ensure!(rows == pairs(wanted), "{rows:?}, {told}");
        Ok(())
    })
    .await
}

fn pairs(all: &[(&str, &str)]) -> BTreeMap<String, String> {
    let owned = |(key, value): &(&str, &str)| ((*key).to_owned(), (*value).to_owned());
    all.iter().map(owned).collect()
}

/// Waits for a moment, so that the time bar has a moment to go back to.
async fn time_passes(tab: &Tab) -> Result<()> {
    let now = "return performance.now()";
    let began: f64 = tab.query(now).await?;
    eventually("a second and a half to pass", SOON, async || {
        let passed: f64 = tab.query::<f64>(now).await? - began;
        ensure!(passed > 1_500.0, "{passed} ms");
        Ok(())
    })
    .await
}

/// The user goes from the first moment to the present in steps. At each step, the table of keys shows what it
/// showed then, and says when that was read. Later writes only appear in the present. A saved run contains
/// the keys, too.
pub async fn look_back_at_keys(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let stages = [
        vec![("a", "1"), ("b", "1")],
        vec![("a", "2"), ("b", "1"), ("c", "<i>3</i>")],
        vec![("b", "1"), ("c", "<i>3</i>")],
    ];
    tab.put("a", "1").await?;
    tab.put("b", "1").await?;
    keys_become(&tab, &stages[0]).await?;
    time_passes(&tab).await?;
    tab.put("a", "2").await?;
    tab.put("c", "<i>3</i>").await?;
    keys_become(&tab, &stages[1]).await?;
    time_passes(&tab).await?;
    tab.call("delete", json!(["a"])).await?;
    keys_become(&tab, &stages[2]).await?;
    time_passes(&tab).await?;

    zoom(&tab, "zoom-30s").await?;
    key(&tab, Key::Home).await?;
    tab.claims("keys-told", "Unread").await?;
    let file = tab.query::<String>(SAVE).await?;
    tab.put("d", "later").await?;
    let seen = scrub_through(&tab).await?;
    let wanted: Vec<_> = stages.iter().map(|it| pairs(it)).collect();
    let mut found = wanted.iter().peekable();
    for (rows, told) in &seen {
        // A stage consists of several writes, so the table may also have shown the contents between them.
        found.next_if(|it| *it == rows);
        ensure!(!rows.contains_key("d") || rows.len() == 3, "{seen:?}");
        let says = ["Was", "HadBeen", "Unread"].contains(&told.as_str());
        ensure!(says, "{told}");
    }
    ensure!(found.next().is_none(), "{seen:?}");
    let held =
        |(rows, told): &&(BTreeMap<String, String>, String)| *rows == wanted[0] && told == "Was";
    ensure!(seen.iter().any(|it| held(&it)), "{seen:?}");
    let idle = "return document.querySelector('[data-testid=keys-from]').disabled";
    ensure!(
        !tab.query::<bool>(idle).await?,
        "the choice of a node is disabled in the present"
    );

    // In the past, the prefix filters what was read at that time.
    key(&tab, Key::Home).await?;
    ensure!(
        tab.query::<bool>(idle).await?,
        "the choice of a node is enabled in the past"
    );
    tab.fill("prefix", "b").await?;
    let seen = scrub_through(&tab).await?;
    let only = |(rows, _): &(BTreeMap<String, String>, String)| *rows == pairs(&[("b", "1")]);
    ensure!(seen.iter().any(only), "{seen:?}");
    let other = |(rows, _): &(BTreeMap<String, String>, String)| rows.keys().any(|key| key != "b");
    ensure!(!seen.iter().any(other), "{seen:?}");
    tab.focus("prefix").await?;
    tab.press_key(Key::Backspace).await?;
    keys_become(&tab, &[("b", "1"), ("c", "<i>3</i>"), ("d", "later")]).await?;

    tab.run(OPEN, json!(file)).await?;
    keys_become(&tab, &stages[2]).await?;
    key(&tab, Key::Home).await?;
    keys_become(&tab, &[]).await?;
    tab.call("closeRun", json!([])).await?;
    keys_become(&tab, &[("b", "1"), ("c", "<i>3</i>"), ("d", "later")]).await
}

const SAVE: &str = "const bytes = new Uint8Array(await (await tabraft.exportRun()).arrayBuffer());\
                    return btoa(Array.from(bytes, (it) => String.fromCharCode(it)).join(''))";
const OPEN: &str =
    "await tabraft.openRun(new Blob([Uint8Array.from(atob(args), (it) => it.charCodeAt(0))]))";

/// Steps from the displayed moment to the present. Returns each different state of the table of keys.
async fn scrub_through(tab: &Tab) -> Result<Vec<(BTreeMap<String, String>, String)>> {
    let mut seen = vec![keys(tab).await?];
    tab.focus("time-slider").await?;
    for _ in 0..400 {
        if !tab.is_enabled("live").await? {
            return Ok(seen);
        }
        // Time goes on, so one step per command would be too slow.
        tab.type_keys(&Key::Right.value().to_string().repeat(3))
            .await?;
        let now = keys(tab).await?;
        if seen.last() != Some(&now) && tab.is_enabled("live").await? {
            seen.push(now);
        }
    }
    bail!("the steps didn't reach the present: {seen:?}")
}
