//! What the page says about a write that got no answer. The oracle in `view-model` checks these claims in simulated runs.

use tabraft_browser_tests::prelude::*;

/// Waits until the rows of writes in *What happened* make claims that begin like these, newest first. Returns the rows' texts.
async fn write_rows(tab: &Tab, expected: &[&str]) -> Result<Vec<String>> {
    let look =
        "const rows = document.querySelectorAll('[data-testid=results-row][data-kind=write]');
        return [...rows].map((row) => [row.dataset.claims, row.textContent])";
    eventually("the rows of writes", SOON, async || {
        let rows: Vec<(String, String)> = tab.query(look).await?;
        let mut pairs = rows.iter().zip(expected);
        ensure!(
            rows.len() == expected.len() && pairs.all(|((claims, _), it)| claims.starts_with(it)),
            "{rows:?}"
        );
        Ok(rows.into_iter().map(|(_, text)| text).collect())
    })
    .await
}

/// A cut-off leader has the write in its log. Once it is reconnected, the page says that the write was discarded, although the
/// visitor has read the key meanwhile.
pub async fn a_replaced_write_is_discarded(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&check_quorum=off").await?;
    let old = tab.healthy(3).await?;
    // An earlier write with the same text must not be mistaken for the later one.
    tab.put("city", "Oslo").await?;
    tab.put("city", "Rome").await?;
    let index = tab.agreement(3).await?.applied + 1;
    tab.isolate(old, 3).await?;
    tab.fill("key", "city").await?;
    tab.fill("value", "Oslo").await?;
    tab.press(&format!("more-{old}")).await?;
    tab.press("put-here").await?;
    tab.fails("result", "TIMEOUT").await?;
    tab.says("result", "city = Oslo timed out").await?;
    let copy = format!("LogCopy {{ node: {old}, index: {index} }}");
    let held = format!("Open(Held {{ copies: [{copy}], is_only: true");
    write_rows(&tab, &[&held]).await?;
    tab.picture("write-timed-out").await?;
    tab.press("get").await?;
    tab.says("result", "Rome").await?;
    let only = format!("Only node {old} has it, as entry {index}.");
    tab.says_all("results", &["city = Oslo", "Still open", &only])
        .await?;

    tab.call("heal", json!([])).await?;
    write_rows(&tab, &[&format!("Discarded(Replaced({copy}))")]).await?;
    tab.says("result", "Rome").await?;
    tab.picture("write-discarded").await?;
    tab.says(&format!("log-{old}"), "cancel write: city")
        .await?;
    tab.ensure_value("city", "Rome").await
}

/// Without a majority, a delete waits in the leader's log. It is committed when a follower returns.
pub async fn a_late_delete_is_committed(case: &Case) -> Result<()> {
    let tab = case
        .open_healthy(3, "&check_quorum=off&revive=manual")
        .await?;
    let leader = tab.healthy(3).await?;
    tab.put("city", "Oslo").await?;
    let index = tab.agreement(3).await?.applied + 1;
    let followers = Vec::from_iter((1..=3).filter(|id| *id != leader));
    tab.call_each("crash", followers.clone()).await?;
    tab.fill("key", "city").await?;
    tab.press("delete").await?;
    let open = ["delete city timed out", "may still take effect"];
    tab.says_all("result", &open).await?;

    tab.call("start", json!([followers[0]])).await?;
    tab.says("result", "delete city was committed after all")
        .await?;
    let committed = format!("Failed TIMEOUT outcome=Committed {{ index: {index},");
    tab.claims("result", &committed).await?;
    tab.ensure_absent("city").await
}

/// After a reload, the list still follows the open writes. One is in the leader's log and is committed. The other one reached no
/// log, so the new page has to cancel it in the name of the old one.
pub async fn open_writes_outlast_a_reload(case: &Case) -> Result<()> {
    let nodes = case.open_healthy(3, "&check_quorum=off").await?;
    let tab = case.open("main", "&host=none").await?;
    let leader = tab.healthy(3).await?;
    tab.put("city", "Bern").await?;
    let index = tab.agreement(3).await?.applied + 1;
    let followers = Vec::from_iter((1..=3).filter(|id| *id != leader));
    tab.call_each("pause", followers.clone()).await?;
    tab.fill("key", "city").await?;
    tab.fill("value", "Oslo").await?;
    tab.press("put").await?;
    write_rows(&tab, &["Open(Held"]).await?;
    tab.execute("BroadcastChannel.prototype.postMessage = () => {}")
        .await?;
    tab.fill("value", "Rome").await?;
    tab.press("put").await?;
    tab.says("result", "city = Rome").await?;

    tab.reload().await?;
    write_rows(&tab, &["Open(NotFound", "Open(Held"]).await?;
    tab.picture("writes-after-reload").await?;
    // These rows last through a second reload, too.
    tab.reload().await?;
    nodes.call_each("resume", followers).await?;
    let committed = format!("Committed {{ index: {index},");
    let rows = write_rows(&tab, &["Discarded(GivenUp", &committed]).await?;
    ensure!(rows[1].contains("city = Oslo"), "{rows:?}");
    tab.ensure_value("city", "Oslo").await
}

/// A node's view follows its writes too, also after the next one.
pub async fn a_nodes_view_follows_its_write(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&check_quorum=off").await?;
    let old = page.healthy(3).await?;
    let view = case.open("main", &format!("&host={old}&view=node")).await?;
    view.sees("the node in its own tab", |status: &Status| {
        Ok(status.node(old)?.here)
    })
    .await?;
    if view.healthy(3).await? != old {
        view.call("transferLeader", json!([old])).await?;
    }
    view.press("put").await?;
    view.shows_write().await?;
    view.isolate(old, 3).await?;
    view.press("put").await?;
    let held = format!("Only node {old} has it");
    view.says_all("result", &["greeting = ", "timed out", &held])
        .await?;
    view.picture("window-timed-out").await?;
    view.fill("key", "city").await?;
    view.press("put").await?;
    view.says_all("result", &["city = ", "timed out"]).await?;
    view.says("earlier-write", "greeting = ").await?;
    view.claims("earlier-write", "Open(Held").await?;
    view.picture("window-two-writes").await?;
    view.call("heal", json!([])).await?;
    view.claims("earlier-write", "Discarded(Replaced").await?;
    view.says("result", "was discarded").await.map(drop)
}

/// While an earlier call of the tab is open, no request can cancel a later write. So the tab must not send one.
pub async fn an_open_call_defers_the_cancellation(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let leader = tab.healthy(3).await?;
    let follower = leader % 3 + 1;
    tab.put("city", "Rome").await?;
    tab.call("link", json!([follower, leader, { "delayMs": 10_000 }]))
        .await?;
    tab.run(
        "tabraft.put('a', '1', { node: args, timeoutMs: 60_000 })",
        json!(follower),
    )
    .await?;
    tab.fill("key", "city").await?;
    tab.fill("value", "Oslo").await?;
    tab.press(&format!("more-{follower}")).await?;
    tab.press("put-here").await?;
    tab.fails("result", "TIMEOUT").await?;
    let log = tab.says(&format!("log-{leader}"), "a = 1").await?;
    let (before, _) = log.split_once("a = 1").context("no entry")?;
    ensure!(!before.contains("cancel"), "{log}");
    // Once that call has ended, the delayed write and its cancellation race each other.
    tab.until("/was discarded|was committed/.test(the('result').textContent)")
        .await?;
    let is_discarded = tab.text("result").await?.contains("was discarded");
    tab.ensure_value("city", if is_discarded { "Rome" } else { "Oslo" })
        .await
}

/// A write waits in a paused follower, and is committed after the form's next write to that key. The form says so.
pub async fn an_overtaken_write_is_reported(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let follower = tab.healthy(3).await? % 3 + 1;
    tab.press_put().await?;
    tab.call("pause", json!([follower])).await?;
    tab.choose("write-from", &follower.to_string()).await?;
    // One script does all this, because the first write times out after 5 seconds. Its value is the form's example.
    let write_twice = "const the = (id) => document.querySelector(`[data-testid=${id}]`);
        const turn = () => new Promise((done) => setTimeout(done, 10));
        for (const id of ['put', 'write-routed']) the(id).click(), await turn();
        the('value').value = 'ciao';
        the('value').dispatchEvent(new Event('input', { bubbles: true }));
        the('put').click();
        await turn();
        while (the('result').dataset.claims.startsWith('Waiting')) await turn();
        const claims = the('write-order')?.dataset.claims;
        await tabraft.resume(args);
        return claims ?? ''";
    let before_answer: String = tab.eval(write_twice, json!(follower)).await?;
    tab.until("await tabraft.get('greeting') === 'hola'")
        .await?;
    tab.says("result", "greeting = ciao").await?;
    ensure!(before_answer == "certain=false", "the form gave no warning");
    tab.claims("write-order", "certain=true").await?;
    tab.says_all("write-order", &["greeting = hola", "greeting = ciao"])
        .await?;
    tab.press_put().await?;
    tab.until("!the('write-order').textContent").await
}

/// A delete that is discarded doesn't take away the offer to undo an earlier delete of the same key.
pub async fn a_discarded_delete_leaves_an_earlier_undo(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&check_quorum=off").await?;
    let old = tab.healthy(3).await?;
    tab.put("city", "Oslo").await?;
    tab.fill("key", "city").await?;
    tab.press("delete").await?;
    tab.says("undo-delete", "city").await?;
    tab.isolate(old, 3).await?;
    tab.choose("write-from", &old.to_string()).await?;
    tab.press("delete").await?;
    tab.fails("result", "TIMEOUT").await?;
    tab.call("heal", json!([])).await?;
    tab.says("result", "was discarded").await?;
    let is_hidden: bool = tab.property("undo-delete", "hidden").await?;
    ensure!(!is_hidden, "the first delete can't be undone");
    tab.press("undo-delete").await?;
    tab.until("await tabraft.get('city') === 'Oslo'").await
}

/// The answer to a write doesn't settle a later write with the same text, which can still be sent again.
pub async fn an_answer_settles_only_its_own_write(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&rules=paper").await?;
    let leader = tab.healthy(3).await?;
    let follower = leader % 3 + 1;
    tab.fill("value", "same").await?;
    tab.press_put().await?;
    tab.call("pause", json!([follower])).await?;
    tab.reveal("write-from").await?;
    tab.until("the('write-from')").await?;
    // The first write goes to the leader, and the second one waits in the paused node.
    let write_twice = "const the = (id) => document.querySelector(`[data-testid=${id}]`);
        the('key').value = 'twice';
        the('key').dispatchEvent(new Event('input', { bubbles: true }));
        the('put').click();
        the('write-from').value = args;
        the('write-from').dispatchEvent(new Event('change', { bubbles: true }));
        the('put').click()";
    tab.run(write_twice, json!(follower)).await?;
    tab.until("await tabraft.get('twice') === 'same'").await?;
    let is_hidden: bool = tab.property("send-again", "hidden").await?;
    ensure!(!is_hidden, "the second write can't be sent again");
    Ok(())
}

/// For the same reason, the next write doesn't cancel one that has timed out. So the form warns that their order may change.
pub async fn an_open_call_keeps_a_timed_out_write_alive(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let follower = tab.healthy(3).await? % 3 + 1;
    tab.press_put().await?;
    tab.call("pause", json!([follower])).await?;
    tab.run(
        "tabraft.put('a', '1', { node: args, timeoutMs: 600_000 })",
        json!(follower),
    )
    .await?;
    tab.choose("write-from", &follower.to_string()).await?;
    tab.press("put").await?;
    tab.fails("result", "TIMEOUT").await?;
    tab.press("write-routed").await?;
    tab.press_put().await?;
    tab.claims("write-order", "certain=false").await.map(drop)
}

/// The visitor presses *Compare and swap* again after a timeout. The second one changes nothing, because the first was committed.
pub async fn a_repeated_swap_keeps_the_first_outcome(case: &Case) -> Result<()> {
    let tab = case
        .open_healthy(3, "&check_quorum=off&revive=manual")
        .await?;
    let leader = tab.healthy(3).await?;
    tab.put("city", "Bern").await?;
    let index = tab.agreement(3).await?.applied + 1;
    let followers = Vec::from_iter((1..=3).filter(|id| *id != leader));
    tab.call_each("pause", followers.clone()).await?;
    for (field, text) in [("key", "city"), ("value", "Oslo"), ("expected", "Bern")] {
        tab.fill(field, text).await?;
    }
    tab.press("cas").await?;
    write_rows(&tab, &["Open(Held"]).await?;
    // One script does both, because the second call times out after 5 seconds.
    let again = "document.querySelector('[data-testid=cas]').click();
        await tabraft.resume(args)";
    tab.run(again, json!(followers[0])).await?;
    tab.says("result", "city: Bern → Oslo changed nothing")
        .await?;
    let rows = write_rows(&tab, &[&format!("Committed {{ index: {index},")]).await?;
    ensure!(rows[0].contains("The comparison matched"), "{rows:?}");
    tab.picture("repeated-swap").await?;
    tab.ensure_value("city", "Oslo").await
}

/// Two writes wait at once. Going back in time takes back their outcomes, and then the writes themselves.
pub async fn outcomes_go_back_in_time(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&engine=sim&nodes=3&seed=7&check_quorum=off")
        .await?;
    let time = async |options: Value| -> Result<u64> {
        let script = "return Math.floor((await tabraft.time(args)).ms)";
        tab.eval(script, options).await
    };
    let leader = tab.healthy(3).await?;
    tab.put("city", "Bern").await?;
    let followers = Vec::from_iter((1..=3).filter(|id| *id != leader));
    tab.call_each("pause", followers.clone()).await?;
    let before = time(json!({ "plays": false })).await?;
    for value in ["Oslo", "Rome"] {
        tab.fill("value", value).await?;
        tab.press("put").await?;
        tab.says("result", value).await?;
    }
    time(json!({ "plays": true, "speed": 10 })).await?;
    write_rows(&tab, &["Open(Held"; 2]).await?;
    let while_open = time(json!({ "plays": false })).await?;
    tab.call("resume", json!([followers[0]])).await?;
    time(json!({ "plays": true })).await?;
    write_rows(&tab, &["Committed"; 2]).await?;

    time(json!({ "to": while_open - 1 })).await?;
    write_rows(&tab, &["Open(Held"; 2]).await?;
    time(json!({ "to": before - 1 })).await?;
    write_rows(&tab, &[]).await.map(drop)
}

/// Holding Enter sends one write. An edit that has changed its key is shown on the map as committed.
pub async fn a_held_key_sends_one_edit(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.put("city", "Oslo").await?;
    tab.says("recent-keys", "Oslo").await?;
    tab.press("edit-key-city").await?;
    tab.until_focused("value").await?;
    tab.type_keys("!").await?;
    let index = tab.agreement(1).await?.applied;
    for is_repeated in [false, true, true, true] {
        let key =
            json!({ "type": "keyDown", "key": "Enter", "text": "\r", "autoRepeat": is_repeated });
        tab.cdp("Input.dispatchKeyEvent", key).await?;
    }
    tab.shows_write().await?;
    tab.claims("client", "Saved").await?;
    tab.ensure_value("city", "Oslo!").await?;
    let next = tab.put("next", "1").await?["index"].clone();
    ensure!(next == json!(index + 2), "{index} was followed by {next}");
    Ok(())
}

/// A later write makes the nodes drop the answers to two swaps. Their rows still have both values and the result.
pub async fn late_swaps_have_their_results(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&check_quorum=off").await?;
    let followers = others(tab.healthy(3).await?, 3);
    tab.put("city", "Bern").await?;
    tab.call_each("pause", followers.clone()).await?;
    for (field, text) in [("key", "city"), ("expected", "Bern")] {
        tab.fill(field, text).await?;
    }
    for (count, value) in [(1, "Oslo"), (2, "Rome")] {
        tab.fill("value", value).await?;
        tab.press("cas").await?;
        write_rows(&tab, &vec!["Open(Held"; count]).await?;
    }
    let write_and_heal = "await Promise.all([tabraft.put('other', '1'), tabraft.resume(args)])";
    tab.run(write_and_heal, json!(followers[0])).await?;
    let rows = write_rows(&tab, &["Committed"; 2]).await?;
    tab.picture("late-swaps").await?;
    let wanted = [
        ("city: Bern → Rome", "The comparison failed."),
        ("city: Bern → Oslo", "The comparison matched."),
    ];
    let has = |(row, (label, result)): (&String, _)| {
        row.contains::<&str>(label) && row.contains::<&str>(result)
    };
    ensure!(rows.iter().zip(wanted).all(has), "{rows:?}");
    tab.claims("client", "Unchanged").await.map(drop)
}

/// After a timeout, the form keeps its example. The map shows what became of the write, and then drops it.
pub async fn the_form_and_the_map_follow_a_discarded_write(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&check_quorum=off").await?;
    let old = tab.healthy(3).await?;
    tab.press_put().await?;
    tab.until("the('value').value === 'hola'").await?;
    tab.isolate(old, 3).await?;
    tab.press(&format!("more-{old}")).await?;
    tab.press("put-here").await?;
    tab.fails("result", "TIMEOUT").await?;
    let example: String = tab.property("value", "value").await?;
    tab.call("heal", json!([])).await?;
    tab.claims("client", "Discarded").await?;
    tab.picture("map-discarded").await?;
    ensure!(example == "hola", "the example became {example}");
    tab.until("!the('client').dataset.claims").await
}
