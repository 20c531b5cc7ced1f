//! Leaders that don't know yet that they have been replaced.

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::tab::ApiError;

/// The timeout of calls that are expected to time out.
const VAIN_MS: u64 = 2_000;

/// A leader that is cut off from the majority acknowledges no write and answers no linearizable read.
/// Meanwhile, the others elect a new leader and continue. After healing, the entries that only the old leader
/// had are gone.
pub async fn leader_cut_off(case: &Case) -> Result<()> {
    let (tab, client) = case.open_with_client().await?;
    let old = client.healthy(3).await?;
    client.put("k", "before").await?;
    client.agreement(3).await?;

    // Otherwise, on a busy machine, the old leader could step down before the writes reach it.
    client
        .call("configure", json!([{ "checkQuorum": "off" }]))
        .await?;
    let in_vain = "await tabraft.partition(args.sides);\
                   const calls = [tabraft.put('k', 'cut off', args.toOld),\
                       tabraft.put('only there', 'cut off', args.toOld), tabraft.get('k', args.toOld)];\
                   return Promise.all(calls.map((it) => it.then(() => 'answered', ({ code }) => code)))";
    let to_old = json!({ "node": old, "timeoutMs": VAIN_MS });
    let sides = json!([[old], others(old, 3)]);
    let in_vain = client
        .begin(in_vain, json!({ "sides": sides, "toOld": to_old }))
        .await?;

    // Meanwhile, on the other side.
    let (new, _) = client.leader_other_than(&[old]).await?;
    ensure!(client.put("k", "after").await?["index"].as_u64() > Some(0));
    client.ensure_value("k", "after").await?;
    let via_other = json!({ "node": others(old, 3)[0] });
    ensure!(client.call("get", json!(["k", via_other])).await? == json!("after"));

    let codes = in_vain.outcome(SOON).await?;
    let [overwrites, adds, reads] = serde_json::from_value::<[String; 3]>(codes)?;
    ensure!(
        overwrites == "TIMEOUT" && adds == "TIMEOUT",
        "two writes to the cut off leader: {overwrites}, {adds}"
    );
    ensure!(
        reads == "TIMEOUT" || reads == "NO_LEADER",
        "a read from the cut off leader: {reads}"
    );
    // Ask again, when it has noticed that it is cut off.
    client
        .call("configure", json!([{ "checkQuorum": "auto" }]))
        .await?;
    client
        .sees("the old leader to step down", |status| {
            Ok(status.node(old)?.role != "leader")
        })
        .await?;
    let read = client
        .call("get", json!(["k", { "node": old, "timeoutMs": 500 }]))
        .await;
    let code = code_of(read).context("reading again, cut off")?;
    ensure!(
        code == "TIMEOUT" || code == "NO_LEADER",
        "the cut off leader answered {code}"
    );

    // It must have appended the writes to its log. Otherwise their absence later would prove nothing.
    let status = tab.status().await?;
    let node = status.node(old)?;
    ensure!(
        node.last_index > node.commit,
        "it accepted nothing: {status}"
    );
    ensure!(tab.get_stale("k", old).await?.as_deref() == Some("before"));
    // The page draws uncommitted entries as outlines.
    // The tab was hidden, and draws only now.
    tab.until(&format!("the('log-{old}').querySelector('.open')"))
        .await?;
    tab.shows(&format!("node-{new}/role"), "the new leader", |it| {
        it.to_lowercase().contains("leader")
    })
    .await?;

    client.call("heal", json!([])).await?;
    client.agreement(3).await?;
    for node in 1..=3 {
        let value = client.get_stale("k", node).await?;
        ensure!(
            value.as_deref() == Some("after"),
            "node {node} has {value:?}"
        );
        let value = client.get_stale("only there", node).await?;
        ensure!(
            value.is_none(),
            "node {node} kept a write that was never acknowledged: {value:?}"
        );
        let options = json!({ "node": node });
        ensure!(client.call("get", json!(["k", options])).await? == json!("after"));
    }
    Ok(())
}

/// Flips a key between two values with one `cas` after another, from a client that retries when the leader
/// changes. Meanwhile leaders are cut off or crash, and all links duplicate messages. If a write is applied
/// twice, this notices it: either the second `cas` fails, and the step reports `swapped: false`, or a late
/// copy flips the key back, and the next step fails.
pub async fn applied_once(case: &Case) -> Result<()> {
    let (tab, client) = case.open_with_client().await?;
    for from in 1..=3u64 {
        for to in others(from, 3) {
            let fault = json!({ "duplicatePct": 50, "jitterMs": 30 });
            client.call("link", json!([from, to, fault])).await?;
        }
    }
    client.healthy(3).await?;
    client.put("coin", "heads").await?;
    let flips = r#"
        const flips = { done: 0, bad: [], running: true };
        harness.flips = flips;
        const sides = ["heads", "tails"];
        flips.over = (async () => {
            while (flips.running && flips.bad.length === 0) {
                const [from, to] = [sides[flips.done % 2], sides[(flips.done + 1) % 2]];
                // Ask each replica in turn, so that some requests are forwarded. `undefined` asks the leader.
                const node = [undefined, 1, 2, 3][flips.done % 4];
                const options = { timeoutMs: 20000, ...(args && node ? { node } : {}) };
                try {
                    const answer = await tabraft.cas("coin", from, to, options);
                    if (!answer.swapped) flips.bad.push(`step ${flips.done}: not swapped`);
                } catch (error) {
                    flips.bad.push(`step ${flips.done}: ${error.code} ${error.message}`);
                }
                flips.done++;
            }
        })();
    "#;
    // First with all replicas running. Each of them is asked, and many messages are duplicated.
    client.run(flips, json!(true)).await?;
    flipped(&client, 60).await?;
    let steps = stop_flipping(&client).await?;
    client.put("coin", "heads").await?;

    // Then the leader changes several times.
    client.run(flips, json!(false)).await?;
    flipped(&client, 10).await?;
    for round in 0..3 {
        let leader =
            eventually("a leader", SOON, async || leading(&client.status().await?)).await?;
        if round == 1 {
            tab.call("crash", json!([leader])).await?;
        } else {
            client.isolate(leader, 3).await?;
        }
        client.leader_other_than(&[leader]).await?;
        flipped(&client, 10).await?;
        if round == 1 {
            tab.call("start", json!([leader])).await?;
        } else {
            client.call("heal", json!([])).await?;
        }
        client.healthy(3).await?;
        flipped(&client, 10).await?;
    }
    let more = stop_flipping(&client).await?;
    let expected = if more % 2 == 0 { "heads" } else { "tails" };
    let value = client.get("coin").await?;
    ensure!(
        value.as_deref() == Some(expected),
        "after {more} flips the coin shows {value:?}"
    );
    client.call("heal", json!([])).await?;
    client.agreement(3).await?;
    ensure!(client.get("coin").await? == value, "it flipped by itself");
    println!(
        "  {}: {steps} flips under duplication, {more} across leaders",
        case.name
    );
    Ok(())
}

fn leading(status: &Status) -> Result<u64> {
    let leader = status.node(status.leader)?;
    ensure!(
        leader.role == "leader" && leader.state == "running",
        "{status}"
    );
    Ok(leader.id)
}

async fn flipped(client: &Tab, more: u64) -> Result<()> {
    let look = "return [harness.flips.done, harness.flips.bad]";
    let (from, _): (u64, Vec<String>) = client.query(look).await?;
    let mut wrong = vec![];
    let went_on = eventually("more flips", SOON, async || {
        let (done, bad): (u64, Vec<String>) = client.query(look).await?;
        if !bad.is_empty() {
            wrong = bad;
            return Ok(());
        }
        ensure!(done >= from + more, "{} of {more} flips", done - from);
        Ok(())
    })
    .await;
    ensure!(wrong.is_empty(), "{wrong:?}");
    went_on
}

async fn stop_flipping(client: &Tab) -> Result<u64> {
    let stop = "harness.flips.running = false; await harness.flips.over; return harness.flips.bad";
    let bad = client
        .begin(stop, Value::Null)
        .await?
        .outcome(Duration::from_secs(30))
        .await?;
    ensure!(bad == json!([]), "{bad}");
    client.query("return harness.flips.done").await
}

/// A paused leader resumes and still believes that it leads. It must not answer linearizable reads with its
/// old data.
pub async fn paused_leader(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=3&host=auto").await?;
    let client = case.open("main", "&nodes=3&host=none").await?;
    for round in 0..4 {
        let old = client.healthy(3).await?;
        client.put("k", &format!("old {round}")).await?;
        client.agreement(3).await?;
        client.call("pause", json!([old])).await?;
        let state = format!("node-{old}");
        tab.shows(&state, "the pause", |it| {
            it.to_lowercase().contains("paused")
        })
        .await?;
        ensure!(tab.status().await?.node(old)?.state == "paused");
        client.leader_other_than(&[old]).await?;
        client.put("k", &format!("new {round}")).await?;

        // One read is already waiting for the paused leader. The others arrive just after it has resumed.
        let read = "return tabraft.get('k', { node: args, timeoutMs: 10000 })";
        let waiting = client.begin(read, json!(old)).await?;
        let burst = r#"
            await tabraft.resume(args);
            const answers = [];
            for (let n = 0; n < 100; n++) {
                const read = tabraft.get("k", { node: args, timeoutMs: 10000 });
                answers.push(await read.then((value) => value, (error) => `error ${error.code}`));
            }
            return [...new Set(answers)];
        "#;
        let started = client.begin(burst, json!(old)).await?;
        let answers: Vec<String> =
            serde_json::from_value(started.outcome(Duration::from_secs(60)).await?)?;
        let fresh = format!("new {round}");
        for answer in &answers {
            let honest = ["error NO_LEADER", "error TIMEOUT"].contains(&answer.as_str());
            ensure!(
                *answer == fresh || honest,
                "round {round}: node {old} served {answers:?}"
            );
        }
        ensure!(
            answers.contains(&fresh),
            "round {round}: it never answered: {answers:?}"
        );
        match waiting.outcome(Duration::from_secs(20)).await {
            Ok(value) => ensure!(value == json!(fresh), "the waiting read got {value}"),
            Err(error) => match error.downcast_ref::<ApiError>() {
                Some(it) if it.code == "TIMEOUT" || it.code == "NO_LEADER" => {}
                _ => bail!(error),
            },
        }
        client.agreement(3).await?;
    }
    Ok(())
}
