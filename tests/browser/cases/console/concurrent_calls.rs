//! Console calls while nodes end, while another tab makes the same changes, and with wrong arguments.

use tabraft_browser_tests::prelude::*;

/// A call that concerns all nodes reaches those that are left when one ends at the same time, and also one
/// that is just starting, whichever tab hosts them.
pub async fn everybody_hears(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&nodes=3&host=auto&revive=manual")
        .await?;
    let client = case.open("main", "&host=none").await?;
    for caller in [&tab, &client] {
        for ends in 1..=3 {
            tab.healthy(3).await?;
            caller.call("partition", json!([[[1], [2], [3]]])).await?;
            let both = "const began = performance.now();
                const done = await Promise.allSettled([tabraft.heal(), tabraft.crash(args)]);
                return [done.map((it) => it.reason?.message ?? 'done'), performance.now() - began]";
            let (said, took): (Vec<String>, f64) = caller.eval(both, json!(ends)).await?;
            ensure!(said == ["done", "done"], "without node {ends}: {said:?}");
            ensure!(took < 3_000.0, "without node {ends} it took {took} ms");
            caller.put("k", &format!("without {ends}")).await?;

            // A node that is starting also gets the changes made since its start began.
            let both = "const started = tabraft.start(args);
                await tabraft.partition([[args], [1, 2, 3].filter((id) => id !== args)]);
                await started; await tabraft.configure({ catchupEntries: 1000 + args })";
            tab.run(both, json!(ends)).await?;
            let put = caller.put("k", "not there").await?;
            let index = put["index"].as_u64().context("no index")?;
            let node = caller.status().await?.node(ends)?.clone();
            ensure!(node.commit < index, "node {ends} isn't cut off");
            caller.call("heal", json!([])).await?;
        }
    }
    tab.agreement(3).await?;
    Ok(())
}

/// When two tabs change settings and links at the same time, both changes last: in all open tabs, in tabs
/// that are opened later, and in the stored settings.
pub async fn changes_from_two_tabs(case: &Case) -> Result<()> {
    let one = case.open("main", "&nodes=3&host=auto").await?;
    let other = case.open("main", "&host=none").await?;
    one.healthy(3).await?;
    // Both tabs make their change at the same time, to about a millisecond.
    let at_once = "while (Date.now() < args.at) await new Promise((done) => setTimeout(done, 0));
        await Promise.all([tabraft.link(...args.link), tabraft.configure(args.change)])";
    for n in 1..=5 {
        let at = one.query::<f64>("return Date.now() + 150").await?;
        let fault = json!({ "delayMs": n });
        let one_changes =
            json!({ "at": at, "link": [1, 2, fault], "change": { "snapshotEntries": 9_000 + n } });
        let other_changes =
            json!({ "at": at, "link": [2, 1, fault], "change": { "catchupEntries": 4_000 + n } });
        let begun = one.begin(at_once, one_changes).await?;
        other.run(at_once, other_changes).await?;
        begun.outcome(SOON).await?;
        let late = case.open("main", "&host=none").await?;
        for tab in [&one, &other, &late] {
            eventually("both changes", Duration::from_secs(3), async || {
                ensure!(
                    changed(tab).await? == json!([[[1, 2, n], [2, 1, n]], 9_000 + n, 4_000 + n]),
                    "change {n}: {}",
                    changed(tab).await?
                );
                Ok(())
            })
            .await?;
        }
        late.close().await?;
    }
    // A tab with settings in its URL uses those.
    let named = case.open("main", "&host=none&snapshot_entries=77").await?;
    ensure!(changed(&named).await?[1] == json!(77));
    other.close().await?;
    named.close().await?;

    one.reload().await?;
    let kept = changed(&one).await?;
    ensure!(kept == json!([[], 9_005, 4_005]), "after a reload: {kept}");
    Ok(())
}

/// The links with their delays, and two settings.
async fn changed(tab: &Tab) -> Result<Value> {
    let look = "const { snapshotEntries, catchupEntries } = await tabraft.settings();
        const links = (await tabraft.links()).map((it) => [it.from, it.to, it.fault.delayMs]);
        return [links.sort(), snapshotEntries, catchupEntries]";
    tab.execute(look).await
}

/// A node whose addition was lost isn't described as removed, doesn't start at the next visit, and can be
/// removed.
pub async fn never_joined(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("k", "v").await?;
    // All nodes crash before a disk has stored the addition.
    slow(&tab, 60_000.0).await?;
    let add = "return tabraft.addNode({ learner: true, timeoutMs: 1000 })
        .catch((error) => { harness.named = error.node; throw error; })";
    // The second call continues the first.
    for _ in 0..2 {
        let error = error_of(tab.execute(add).await)?;
        ensure!(
            error.message.contains("addNode(4, {learner: true})"),
            "{error}"
        );
    }
    tab.until("harness.named === 4").await?;
    tab.call_each("crash", 1..=3).await?;
    tab.call_each("start", 1..=3).await?;
    let never_joined = |status: &Status| {
        let node = status.node(4)?;
        Ok(!node.member && node.problem_code == "NOT_JOINED")
    };
    tab.put("after", "1").await?;
    tab.sees("a node that hasn't joined", never_joined).await?;
    ensure!(tab.events_of("removed", Some(4)).await?.is_empty());
    for _ in 0..2 {
        tab.reload().await?;
        tab.healthy(3).await?;
        tab.put("after", "1").await?;
        let status = tab.sees("a node that hasn't joined", never_joined).await?;
        ensure!(status.node(4)?.state == "stopped", "it was started again");
    }
    tab.call("removeNode", json!([4])).await?;
    tab.sees("it to disappear", |it| Ok(it.node(4).is_err()))
        .await?;
    let added = tab.add_node(None, true).await?;
    ensure!(added == 5, "{added}");
    Ok(())
}

/// Errors name the cause, and arrive as soon as the cause is known.
pub async fn causes(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let client = case.open("main", "&host=none").await?;
    client.healthy(3).await?;

    // There is a leader. Only its slow disk delays the first write. Idle nodes report once a second.
    slow(&tab, 4_000.0).await?;
    let first = "return tabraft.put('k', 'v', { timeoutMs: 3000 })";
    let error = error_of(client.execute(first).await)?;
    // Of the causes of this code, only a session that opens too slowly names a node. A further cause would add numbers.
    let leader = tab.status().await?.leader;
    ensure!(
        error.code == "BUSY" && numbers(&error.message) == [leader],
        "{error}"
    );

    // A node crashes while it carries out a request.
    slow(&tab, 1_500.0).await?;
    let victim = tab.status().await?.followers()[0];
    let patient = json!({ "timeoutMs": 20_000 });
    tab.call("put", json!(["k", "v", patient])).await?;
    let asks = client
        .begin("await tabraft.snapshot(args)", json!(victim))
        .await?;
    let crashed = Instant::now();
    tab.call("crash", json!([victim])).await?;
    let error = error_of(asks.outcome(SOON).await)?;
    ensure!(error.code == "NOT_RUNNING", "{error}");
    ensure!(
        crashed.elapsed() < Duration::from_secs(4),
        "the error came after {:?}",
        crashed.elapsed()
    );
    tab.call("start", json!([victim])).await?;
    slow(&tab, 0.0).await?;
    tab.healthy(3).await?;

    // The browser has granted the membership lock, but a busy page hears of that late. Each error names the right tab.
    let delay_grants = "const request = navigator.locks.request.bind(navigator.locks);
        const heard = new Promise((resolve) => harness.hearGrant = resolve);
        navigator.locks.request = (name, options, callback) => request(name, options, (lock) => {
            if (!name.includes('membership')) return callback(lock);
            harness.isGranted = true;
            return heard.then(() => callback(lock));
        });
        harness.added = tabraft.addNode({ learner: true, timeoutMs: 60_000 })";
    tab.execute(delay_grants).await?;
    tab.until("harness.isGranted").await?;
    for (caller, is_adding) in [(&tab, true), (&client, false)] {
        let error = error_of(caller.call("addNode", json!([{ "timeoutMs": 1 }])).await)?;
        ensure!(error.code == "BUSY", "{error}");
        ensure!(error.message.contains("adding") == is_adding, "{error}");
    }
    let id: u64 = tab
        .query("harness.hearGrant(); return harness.added")
        .await?;

    tab.call("removeNode", json!([id])).await?;
    let asked = Instant::now();
    let error = error_of(tab.call("openTab", json!([id])).await)?;
    ensure!(error.code == "REMOVED", "{error}");
    ensure!(
        asked.elapsed() < Duration::from_secs(2),
        "the error came after {:?}",
        asked.elapsed()
    );
    Ok(())
}

/// A call refuses an option that it doesn't have. Calls that request bytes get keys and values as bytes.
pub async fn options(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.call("link", json!([1, 2, { "lossPct": 100 }])).await?;
    for (call, meant) in [
        ("tabraft.link(1, 2, { loss: 100 })", "lossPct"),
        ("tabraft.link(1, 2, { delay: 100 })", "delayMs"),
        ("tabraft.link(1, 2, { latency: 100 })", "delayMs"),
        ("tabraft.addNode({ lerner: true })", "learner"),
        ("tabraft.addNode(7, { lerner: true })", "learner"),
        ("tabraft.disk(1, { delay: 5 })", "delayMs"),
        (
            "tabraft.corrupt(1, { what: 'wal', were: 'middle' })",
            "where",
        ),
        (
            "tabraft.configure({ snapshotEntrys: 5 })",
            "snapshotEntries",
        ),
        ("tabraft.exportSnapshot({ nod: 2 })", "node"),
        ("tabraft.get('k', { consistancy: 'stale' })", "consistency"),
        ("tabraft.scan('', { limt: 1 })", "limit"),
        ("tabraft.scan('', { limit: 1, reverse: true })", "reverse"),
        ("tabraft.put('k', 'v', { ifAbsent: true })", "ifAbsent"),
        ("tabraft.put('k', 'v', { timeout: 9000 })", "timeoutMs"),
        ("tabraft.delete('k', { expected: 'v' })", "expected"),
        ("tabraft.load({ rates: 5 })", "rate"),
        ("tabraft.reset({ confrm: true })", "confirm"),
    ] {
        let error = error_of(tab.execute(&format!("return {call}")).await)?;
        ensure!(error.code == "BAD_ARGUMENT", "{call}: {error}");
        ensure!(error.message.contains(meant), "{call}: {error}");
    }
    let links = tab.call("links", json!([])).await?;
    ensure!(links.as_array().is_some_and(|it| it.len() == 1), "{links}");
    ensure!(tab.status().await?.nodes.len() == 3, "a node was added");
    tab.call("heal", json!([])).await?;

    let heard = "const heard = [], warn = console.warn;
        console.warn = (...words) => heard.push(words.join(' '));
        try {
            tabraftExperiments.add({ id: 'mine', title: 'Mine', about: '', nodes: 3, author: 'me', steps: [],
                outcome: () => [] });
        } finally { console.warn = warn; }
        return heard";
    let heard: Vec<String> = tab.query(heard).await?;
    let is_right = heard.len() == 1 && heard[0].contains("author");
    ensure!(is_right, "{heard:#?}");
    let wrong =
        "tabraftExperiments.add({ id: 'mine', title: 'Mine', about: '', nodes: 3, steps: [],
        outcome: () => [], afer: () => tabraft.heal() })";
    let said = error_of(tab.execute(wrong).await)?;
    ensure!(said.message.contains("after"), "{said}");

    let bytes = "const sent = new TextEncoder().encode('caf\u{e9}');
        await tabraft.put('bytes/1', sent);
        await tabraft.put('bytes/2', new Uint8Array([255, 0]));
        const kind = (it) => it instanceof Uint8Array ? [...it].join() : it;
        const pairs = (rows) => rows.map((row) => row.map(kind));
        return [kind(await tabraft.get('bytes/1')), kind(await tabraft.get('bytes/1', { bytes: true })),
            await tabraft.get('bytes/none', { bytes: true }),
            pairs(await tabraft.scan('bytes/')), pairs(await tabraft.scan('bytes/', { bytes: true, limit: 1 }))]";
    let got = tab.execute(bytes).await?;
    let wanted = json!([
        "caf\u{e9}",
        "99,97,102,195,169",
        null,
        [["bytes/1", "caf\u{e9}"], ["bytes/2", "255,0"]],
        [["98,121,116,101,115,47,49", "99,97,102,195,169"]]
    ]);
    ensure!(got == wanted, "{got}");
    Ok(())
}

/// Delays the writes of all disks.
async fn slow(tab: &Tab, delay_ms: f64) -> Result<()> {
    let all = "const { nodes } = await tabraft.status();
        await Promise.all(nodes.filter((it) => it.state === 'running').map((it) => tabraft.disk(it.id, { delayMs: args })))";
    tab.run(all, json!(delay_ms)).await.map(drop)
}
