//! One entry of the log: its contents on each node, and when it went through each step.

use tabraft_browser_tests::prelude::*;

#[derive(Debug, Deserialize)]
struct EntryAt {
    node: u64,
    kind: String,
    term: u64,
    bytes: u64,
    text: String,
}

/// Clicking an entry or pressing Enter shows its contents and its steps on each node. This works for every
/// kind of entry, for one that nodes disagree about, and for one of a crashed node. Before
/// that, and while the past is shown, the page asks no node.
pub async fn entry_of_the_log(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let leader = tab.healthy(3).await?;
    let written = tab.put("greeting", "hello").await?;
    let index = written["index"]
        .as_u64()
        .context("the answer has no index")?;
    tab.agreement(3).await?;

    click(&tab, index).await?;
    let told = is(&tab, index, "put").await?;
    let term = written["term"].as_u64().context("no term")?;
    ensure!(
        told.contains("“greeting” = “hello”") && has_numbers(&told, &[1, 2, 3, term]),
        "{told}"
    );
    ensure!(
        !tab.has("entry-purpose").await?,
        "a write is no bookkeeping"
    );
    // Narrow bookkeeping, then the wide write. On a slow machine, the client repeats its requests.
    tab.until("[...the('log-1').querySelectorAll('b')].map((it) => +(it.offsetWidth > 100)).join('').match(/^000+1+$/)").await?;
    // The diagram shows only its steps.
    for id in 1..=3 {
        tab.claims("diagram-list", &format!("Stored node={id} last={index}"))
            .await?;
    }
    let steps = tab
        .claims("diagram-list", &format!("Sent Client node={leader}"))
        .await?;
    let first = steps.lines().next().unwrap_or_default();
    ensure!(
        has_claim(first, &format!("Received Client node={leader}")),
        "{steps}"
    );
    tab.press("entry-close").await?;
    ensure!(!open(&tab).await?, "it is still open");

    by_keys(&tab).await?;
    every_kind(&tab).await?;
    disagreed(&tab).await?;
    forgotten(&tab, index).await?;
    of_the_past(&tab).await?;
    tab.refuses("entry", json!([0]), "BAD_ARGUMENT").await?;
    Ok(())
}

/// Visits the first entries of the log with the keyboard. Moving the cursor alone asks no node.
async fn by_keys(tab: &Tab) -> Result<()> {
    tab.focus("log-cursor").await?;
    for key in [Key::Home, Key::Right, Key::Left] {
        tab.press_key(key).await?;
    }
    tab.until("the('log-cursor').ariaValueNow === '2'").await?;
    ensure!(!open(tab).await?, "it opened before an entry was chosen");
    tab.press_key(Key::Enter).await?;
    is(tab, 2, "empty").await?;
    tab.claims("entry-purpose", "NoOp").await?;
    tab.press("entry-before").await?;
    is(tab, 1, "compacted").await?;
    tab.claims("entry-purpose", "FirstSnapshot").await?;
    tab.press("entry-after").await?;
    tab.press("entry-after").await?;
    is(tab, 3, "session").await?;
    tab.claims("entry-purpose", "Session").await?;
    tab.focus("log-cursor").await?;
    tab.press_key(Key::Escape).await?;
    tab.until("!the('entry').checkVisibility()").await
}

async fn every_kind(tab: &Tab) -> Result<()> {
    let long = "ü".repeat(3_000);
    for (call, args, text) in [
        ("put", json!(["long", long]), "6000"),
        ("cas", json!(["n", null, "1"]), "“n” = “1”"),
        ("delete", json!(["<b>bold</b>"]), "“<b>bold</b>”"),
    ] {
        let index = tab.call(call, args).await?["index"].as_u64();
        let index = index.context("the answer has no index")?;
        let found = entry(tab, index).await?;
        ensure!(found.len() == 3, "{found:?}");
        ensure!(
            found
                .iter()
                .any(|it| it.kind == call && it.text.contains(text) && it.bytes > 64),
            "{found:?}"
        );
        click(tab, index).await?;
        is(tab, index, call).await?;
    }
    let before = last(tab).await?;
    tab.call("addNode", json!([])).await?;
    let joined = tab.agreement(4).await?.applied;
    let mut changes = vec![];
    for index in before + 1..=joined {
        let found = entry(tab, index).await?;
        changes.extend(
            found
                .into_iter()
                .filter(|it| it.kind == "membership" && it.node == 1),
        );
    }
    let texts: Vec<_> = changes.iter().map(|it| it.text.as_str()).collect();
    ensure!(
        ["learner", "voter"].iter().all(|role| texts
            .iter()
            .any(|it| it.contains(role) && has_numbers(it, &[4]))),
        "{texts:?}"
    );
    let beyond = entry(tab, joined + 1_000).await?;
    ensure!(
        beyond.iter().all(|it| it.kind == "none" && it.term == 0),
        "{beyond:?}"
    );
    Ok(())
}

/// An entry that only a leader without a majority has, and the others' entry with the same index.
async fn disagreed(tab: &Tab) -> Result<()> {
    let leader = tab.healthy(4).await?;
    let index = last(tab).await? + 1;
    // In one script, because the leader steps down soon.
    let alone = "await tabraft.partition([[args[0]], args[1]]);
        return tabraft.put('who', 'alone', { node: args[0], timeoutMs: 300 })";
    let code = code_of(tab.run(alone, json!([leader, others(leader, 4)])).await)?;
    ensure!(code == "TIMEOUT", "a write without a majority: {code}");
    let (next, term) = tab.leader_other_than(&[leader]).await?;
    tab.call("put", json!(["who", "others", { "node": next }]))
        .await?;
    click(tab, index).await?;
    let told = is(tab, index, "put").await?;
    ensure!(told.contains("“who” = “alone”"), "{told}");
    ensure!(
        told.lines()
            .any(|it| !it.contains("alone") && has_numbers(it, &[next, term])),
        "{told}"
    );
    tab.press("heal").await?;
    tab.agreement(4).await?;
    let found = entry(tab, index).await?;
    let same = |it: &EntryAt| it.term == term && !it.text.contains("alone");
    ensure!(found.iter().all(same), "{found:?}");
    // The open entry follows.
    tab.shows("entry-is", "one entry on all nodes", |it| {
        it.lines().any(|it| has_numbers(it, &[1, 2, 3, 4, term]))
    })
    .await
    .map(drop)
}

/// A node that has crashed doesn't answer, but the page still knows its steps.
async fn forgotten(tab: &Tab, index: u64) -> Result<()> {
    let victim = tab.status().await?.followers()[0];
    tab.press(&format!("crash-{victim}")).await?;
    tab.sees_state(victim, "stopped").await?;
    click(tab, index).await?;
    tab.shows_numbers("entry-told", &[victim]).await?;
    tab.claims(
        "diagram-list",
        &format!("Appended node={victim} first={index}"),
    )
    .await?;
    tab.press(&format!("start-{victim}")).await?;
    tab.healthy(4).await.map(drop)
}

/// While the past is shown, the page asks no node. It asks when the present is shown again.
async fn of_the_past(tab: &Tab) -> Result<()> {
    tab.focus("time-slider").await?;
    for key in [Key::PageDown, Key::PageDown] {
        tab.press_key(key).await?;
    }
    tab.until("the('live').ariaDisabled !== 'true'").await?;
    tab.focus("log-cursor").await?;
    tab.press_key(Key::Enter).await?;
    tab.claims("entry-is", "answers=false").await?;
    tab.press("live").await?;
    tab.claims("entry-is", "answers=true").await.map(drop)
}

/// Clicks an entry until the page shows it. The first click may miss, because text that appears above the
/// logs moves them.
async fn click(tab: &Tab, index: u64) -> Result<()> {
    let title = format!("Entry {index}");
    eventually(&title, SOON, async || {
        let look = "const range = document.querySelector('[data-testid=logs-range]').textContent;
            return range.replaceAll(',', '').split(' to ').map(Number)";
        let [first, last]: [f64; 2] = tab.query(look).await?;
        // Bring it into view.
        if !(first..=last).contains(&(index as f64)) {
            tab.fill("logs-index", &index.to_string()).await?;
            tab.press_key(Key::Enter).await?;
            bail!("it isn't in view");
        }
        let look =
            "const labels = [...document.querySelectorAll('[data-testid=logs-indices] span')];
            return parseFloat(labels.find((it) => it.textContent == args).style.left) / 100";
        let part: f64 = tab.eval(look, json!(index)).await?;
        tab.press_at("log-cursor", part).await?;
        let look = "return document.querySelector('[data-testid=entry] h2').textContent";
        let shown: String = tab.query(look).await?;
        ensure!(shown == title, "it shows {shown:?}");
        Ok(())
    })
    .await
}

/// Waits until the page describes an entry of this kind as the console does. Returns the whole description.
async fn is(tab: &Tab, index: u64, kind: &str) -> Result<String> {
    tab.until(&format!("the('entry').dataset.index === '{index}'"))
        .await?;
    let all = entry(tab, index).await?;
    let found = all
        .iter()
        .find(|it| it.kind == kind)
        .with_context(|| format!("no {kind} in {all:?}"))?;
    tab.says("entry-is", &found.text).await
}

async fn open(tab: &Tab) -> Result<bool> {
    let look = "return document.querySelector('[data-testid=entry]').checkVisibility()";
    tab.query(look).await
}

async fn entry(tab: &Tab, index: u64) -> Result<Vec<EntryAt>> {
    tab.eval("return tabraft.entry(args)", json!(index)).await
}

/// The highest index in any node's log.
async fn last(tab: &Tab) -> Result<u64> {
    let look = "return Math.max(...(await tabraft.status()).nodes.map((it) => it.lastIndex))";
    tab.query(look).await
}
