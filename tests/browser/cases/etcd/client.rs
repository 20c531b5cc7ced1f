//! The page as a client of etcd. It makes the same calls as for a cluster of tabs, but to three real etcd
//! processes, and `etcdctl` checks the results.

use tabraft::check::linear::{Initial, Return, Verdict, check, check_positions};
use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::operations::{Operations, history};
use tabraft_browser_tests::prelude::*;

use crate::views::results::has_row;
/// The maximum number of steps of the linearizability checker.
const WORK_MAX: u64 = 20_000_000;

/// Opens the page for an etcd cluster.
pub async fn open(case: &Case, endpoints: &str) -> Result<Tab> {
    let query = format!("?engine=etcd&endpoints={endpoints}");
    case.open_at(&case.server.page(&query)).await
}

/// Leaves the pages of an etcd cluster before it ends, because they keep requesting its status. Then discards
/// the errors in the browser's log, which come from refused requests and killed members.
pub async fn leave(case: &Case, tabs: &[&Tab]) -> Result<()> {
    for tab in tabs {
        tab.navigate(&case.server.blank()).await?;
    }
    case.forget_errors().await
}

/// Reads, writes and the status work as in a cluster of tabs. `etcdctl` can read what the page wrote, and the
/// other way round. Calls that only work with tabs say so.
pub async fn etcd_client(case: &Case) -> Result<()> {
    let trio = Trio::start(case, &["--cors=*"]).await?;
    trio.healthy().await?;
    let tab = open(case, &trio.urls()).await?;

    let work = r#"
        const seen = [];
        const first = await tabraft.put("a", "1");
        const second = await tabraft.put("a", "2");
        seen.push(second.index > first.index && second.term > 0);
        seen.push(await tabraft.get("a"), await tabraft.get("none"));
        seen.push((await tabraft.cas("a", "1", "3")).swapped, (await tabraft.cas("a", "2", "3")).swapped);
        seen.push((await tabraft.cas("b", null, "new")).swapped, (await tabraft.cas("b", null, "x")).swapped);
        // A key with an empty value exists.
        await tabraft.put("empty", "");
        seen.push((await tabraft.cas("empty", null, "x")).swapped, (await tabraft.cas("none", "", "x")).swapped);
        seen.push((await tabraft.delete("b")).existed, (await tabraft.delete("b")).existed);
        seen.push(await tabraft.get("a", { consistency: "stale", node: 3 }).then((it) => it === "3" || it === "2"));
        seen.push(await tabraft.get("a", { node: 2 }));
        for (const key of ["p/2", "p/1", "p0", "p/3"]) await tabraft.put(key, key);
        seen.push(await tabraft.scan("p/"), (await tabraft.scan("p/", { limit: 2 })).length);
        return seen;
    "#;
    let seen = tab.execute(work).await?;
    let pairs = json!([["p/1", "p/1"], ["p/2", "p/2"], ["p/3", "p/3"]]);
    let wanted = json!([
        true, "2", null, false, true, true, false, false, false, true, false, true, "3", pairs, 2
    ]);
    ensure!(seen == wanted, "{seen}");

    // Bytes that aren't text are stored and read unchanged.
    trio.ctl(&["put", "theirs", "grüße"]).await?;
    tab.ensure_value("theirs", "grüße").await?;
    let bytes = "await tabraft.put('bytes', new window.Uint8Array([0, 255, 10, 128]));\
                 const got = await tabraft.get('bytes');\
                 return got?.constructor?.name === 'Uint8Array' ? [...got] : got";
    let got = tab.execute(bytes).await?;
    ensure!(got == json!([0, 255, 10, 128]), "{got}");
    let told = trio.ctl(&["get", "bytes", "-w", "json"]).await?;
    ensure!(told.contains("\"value\":\"AP8KgA==\""), "{told}");
    let told = trio.ctl(&["get", "a", "--print-value-only"]).await?;
    ensure!(told.trim() == "3", "{told}");

    // A key that expires still does so after a write.
    let lease = trio.ctl(&["lease", "grant", "600"]).await?;
    let lease = lease.split(' ').nth(1).context("no lease")?;
    trio.ctl(&["put", "expires", "1", &format!("--lease={lease}")])
        .await?;
    tab.put("expires", "2").await?;
    ensure!((tab.call("cas", json!(["expires", "2", "3"])).await?)["swapped"] == true);
    // The largest values fit, although etcd accepts no request with two of them.
    let largest = "const [a, b] = ['a', 'b'].map((letter) => letter.repeat(2 ** 20));
        const seen = [];
        for (const key of ['expires', 'largest']) {
            await tabraft.put(key, a);
            seen.push((await tabraft.cas(key, a, b)).swapped, (await tabraft.cas(key, a, a)).swapped);
            seen.push((await tabraft.get(key)) === b);
            await tabraft.put(key, '3');
        }
        return seen";
    let seen = tab.execute(largest).await?;
    ensure!(
        seen == json!([true, false, true, true, false, true]),
        "{seen}"
    );
    let told = trio.ctl(&["lease", "timetolive", lease, "--keys"]).await?;
    ensure!(told.contains("expires"), "{told}");

    let status = tab.call("status", json!([])).await?;
    let told = trio.ctl(&["endpoint", "status", "-w", "json"]).await?;
    let told: Value = serde_json::from_str(&told)?;
    ensure!(
        status["nodes"].as_array().map(Vec::len) == Some(3),
        "{status}"
    );
    ensure!(status["term"] == told[0]["Status"]["raftTerm"], "{status}");
    for (n, node) in status["nodes"].as_array().into_iter().flatten().enumerate() {
        let running = node["state"] == "running" && node["version"] == told[n]["Status"]["version"];
        let named = node["name"] == format!("n{n}") && node["endpoint"] == trio.url(n);
        ensure!(
            running && named && node["revision"].as_u64() > Some(1),
            "{node}"
        );
    }

    let long = json!(["k".repeat(1_025), "x"]);
    tab.refuses("put", long, "KEY_TOO_LARGE").await?;
    let large = "return tabraft.put('large', 'x'.repeat(2 ** 20 + 1))";
    ensure!(code_of(tab.execute(large).await)? == "VALUE_TOO_LARGE");
    for call in [
        "crash(1)",
        "partition([[1], [2, 3]])",
        "wipe(1)",
        "corrupt(1)",
        "addNode()",
        "configure({})",
        "exportTo({ endpoints: 'http://127.0.0.1:1' })",
    ] {
        let result = tab.execute(&format!("return tabraft.{call}")).await;
        ensure!(code_of(result)? == "UNSUPPORTED", "{call}");
    }
    let none = tab.call("get", json!(["a", { "node": 9 }])).await;
    ensure!(code_of(none)? == "NO_SUCH_NODE");

    let verdict = tab.call("check", json!([])).await?;
    ensure!(verdict["linearizable"] == true, "{verdict}");
    // Keys that others have written are left out.
    ensure!(verdict["leftOut"].as_u64() >= Some(1), "{verdict}");

    on_the_page(&tab, &trio).await?;
    // The page finds all members with a single endpoint.
    let one = open(case, &trio.url(1)).await?;
    all_answer(&one, 3).await?;
    let elsewhere = one
        .call("get", json!(["a", { "node": 1, "timeoutMs": 300 }]))
        .await;
    ensure!(
        code_of(elsewhere)? == "UNREACHABLE",
        "data was requested from a member that isn't an endpoint"
    );
    leave(case, &[&tab, &one]).await?;
    trio.end().await
}

/// Waits until the page knows this many members, and all of them answer.
pub async fn all_answer(tab: &Tab, members: usize) -> Result<()> {
    tab.until(&format!(
        "document.querySelectorAll('.ring .node').length === {members}"
    ))
    .await?;
    tab.shows_badge("healthy").await.map(drop)
}

/// Uses the page like a user.
async fn on_the_page(tab: &Tab, trio: &Trio) -> Result<()> {
    tab.shows_badge("healthy").await?;
    all_answer(tab, 3).await?;
    for absent in [
        "more-1",
        "open-settings",
        "heal",
        "experiment-leader-crash",
        "add-node",
        "steps-open",
    ] {
        ensure!(!tab.has(absent).await?, "the page has {absent}");
    }
    tab.shows("node-1/endpoint", "a member's endpoint", |it| {
        it == trio.url(0)
    })
    .await?;
    tab.fill("key", "typed").await?;
    tab.fill("value", "by hand").await?;
    tab.press("put").await?;
    tab.shows_write().await?;
    tab.says("result", "revision").await?;
    let told = trio.ctl(&["get", "typed", "--print-value-only"]).await?;
    ensure!(told.trim() == "by hand", "{told}");
    tab.fill("key", "bytes").await?;
    tab.press("get").await?;
    tab.says_all("result", &["“bytes”", "0x00ff0a80"]).await?;
    // The table also shows what others write.
    trio.ctl(&["put", "later", "seen"]).await?;
    eventually("a row that another client wrote", SOON, async || {
        let row = tab.row("later").await?.context("there is no row")?;
        ensure!(row.contains("seen"), "{row}");
        Ok(())
    })
    .await?;
    let watch = "window.changes = 0; window.unwatch = await tabraft.watch(() => window.changes++)";
    tab.execute(watch).await?;
    eventually("the watch to report a change", SOON, async || {
        trio.ctl(&["put", "watched", "1"]).await?;
        let changes: u64 = tab.query("return window.changes").await?;
        ensure!(changes > 0, "it reported none");
        Ok(())
    })
    .await?;
    tab.execute("window.unwatch()").await?;
    Ok(())
}

/// The leader is killed with SIGKILL under load and started again, and then the next leader. Operations
/// continue. The page's check and a check with the complete history both find them linearizable.
pub async fn etcd_member_killed(case: &Case) -> Result<()> {
    let mut trio = Trio::start(case, &["--cors=*"]).await?;
    let first = trio.healthy().await?;
    let tab = open(case, &trio.urls()).await?;
    let operations = Operations::start(&tab, "load", 3).await?;
    goes_on(&operations, 100).await?;
    trio.kill(first).await?;
    tab.shows_badge("degraded").await?;
    let node = format!("node-{}/problem", first + 1);
    tab.says(&node, &trio.url(first)).await?;
    goes_on(&operations, 100).await?;
    has_row(&tab, &format!("nodes: [{}], how: Silent", first + 1)).await?;
    has_row(&tab, "Unknown [Elected").await?;
    tab.picture("results-etcd").await?;
    trio.run(first)?;
    let second = trio.healthy().await?;
    tab.shows_badge("healthy").await?;
    trio.kill(second).await?;
    goes_on(&operations, 100).await?;
    trio.run(second)?;
    trio.healthy().await?;
    goes_on(&operations, 50).await?;
    let done = operations.stop().await?;
    ensure!(done.wrong.is_empty(), "{:?}", done.wrong);

    let verdict = tab.begin("return tabraft.check()", Value::Null).await?;
    let verdict = verdict.outcome(Duration::from_secs(20)).await?;
    ensure!(verdict["linearizable"] == true, "{verdict}");
    // Nearly all operations are checked, including those with an unknown outcome whose effect was seen.
    ensure!(verdict["ops"].as_u64() > Some(300), "{verdict}");
    ensure!(verdict["leftOut"] == 0, "{verdict}");

    let mut history = history(&case.server)?;
    for operation in &mut history {
        let Some(returned) = &mut operation.returned else {
            continue;
        };
        // An operation that changes nothing has no revision of its own. The term is that of the member that
        // answered, so it can't be compared.
        let nothing = [Return::Swapped(false), Return::Deleted { existed: false }];
        match nothing.contains(&returned.answer) {
            true => returned.position = None,
            false => returned.position.iter_mut().for_each(|it| it.term = 0),
        }
    }
    let found = check(&history, Initial::Absent, WORK_MAX);
    ensure!(matches!(found, Verdict::Linearizable { .. }), "{found:?}");
    check_positions(&history).map_err(anyhow::Error::msg)?;
    println!(
        "  {} operations, {} of unknown outcome",
        history.len(),
        done.unknown
    );
    left_alone(&tab, &mut trio).await?;
    leave(case, &[&tab]).await?;
    trio.end().await
}

/// A member without the others answers stale reads, but no writes and no linearizable reads.
async fn left_alone(tab: &Tab, trio: &mut Trio) -> Result<()> {
    // A follower applies a write some time after it was answered, and never if the others die first. A linearizable read
    // waits for that. The member may also have just been started, or etcd may hold an election.
    eventually("the first member to have a value", SOON, async || {
        tab.put("alone", "known").await?;
        ensure!(tab.call("get", json!(["alone", { "node": 1 }])).await? == "known");
        Ok(())
    })
    .await?;
    trio.kill(1).await?;
    trio.kill(2).await?;
    eventually("a stale read from the first member", SOON, async || {
        let stale = json!(["alone", { "consistency": "stale", "node": 1, "timeoutMs": 1_000 }]);
        ensure!(tab.call("get", stale).await? == "known");
        Ok(())
    })
    .await?;
    for node in [json!(1), Value::Null] {
        let mut options = json!({ "timeoutMs": 1_000 });
        if node.is_u64() {
            options["node"] = node;
        }
        let sure = error_of(tab.call("get", json!(["alone", options])).await)?;
        let put = error_of(tab.call("put", json!(["alone", "new", options])).await)?;
        for error in [sure, put] {
            let unsure = ["TIMEOUT", "NO_LEADER"].contains(&error.code.as_str());
            ensure!(unsure, "without a quorum: {error}");
        }
    }
    Ok(())
}

async fn goes_on(operations: &Operations, more: u64) -> Result<()> {
    let from = operations.done().await?.done;
    eventually("operations to continue", SOON, async || {
        let now = operations.done().await?.done;
        ensure!(
            now >= from + more,
            "only {} of {more} further operations succeeded",
            now - from
        );
        Ok(())
    })
    .await
}

/// With authentication on, every call needs a name and a password. The page only keeps these in memory, and
/// uses them again when a token has become invalid.
pub async fn etcd_sign_in(case: &Case) -> Result<()> {
    const SECRET: &str = "correct-horse";
    let mut trio = Trio::start(case, &["--cors=*"]).await?;
    trio.healthy().await?;
    trio.ctl(&["user", "add", &format!("root:{SECRET}")])
        .await?;
    trio.ctl(&["user", "grant-role", "root", "root"]).await?;
    trio.ctl(&["auth", "enable"]).await?;
    let tab = open(case, &trio.urls()).await?;
    ensure!(code_of(tab.put("k", "v").await)? == "SIGN_IN");
    ensure!(code_of(tab.get("k").await)? == "SIGN_IN");
    let wrong = tab.call("signIn", json!(["root", "wrong"])).await;
    ensure!(code_of(wrong)? == "DENIED");
    tab.fill("etcd-user", "root").await?;
    tab.fill("etcd-password", SECRET).await?;
    tab.press("sign-in").await?;
    tab.succeeds("sign-in-told").await?;
    tab.put("k", "v").await?;
    let look = "const kept = JSON.stringify([location.href, { ...localStorage }, { ...sessionStorage },\
                    document.documentElement.outerHTML,\
                    [...document.querySelectorAll('input')].map((it) => it.value)]);\
                return kept";
    let kept: String = tab.query(look).await?;
    ensure!(!kept.contains(SECRET), "the page has stored the password");

    // A shared link opens the same cluster, but contains no credentials.
    let link = "return [...new URL(await tabraft.shareLink()).searchParams]";
    let link = tab.execute(link).await?;
    ensure!(
        link == json!([["engine", "etcd"], ["endpoints", trio.urls()]]),
        "{link}"
    );
    tab.press("share").await?;
    let told = tab.says("share-told", "engine=etcd").await?;
    ensure!(
        !told.contains("root") && !told.contains("correct"),
        "{told}"
    );

    // After a restart, members no longer know their old tokens.
    for at in 0..3 {
        trio.kill(at).await?;
        trio.run(at)?;
    }
    eventually("a new token", SOON, async || {
        tab.ensure_value("k", "v").await
    })
    .await?;
    let put = tab.put("k", "w").await;
    ensure!(put.is_ok(), "{put:?}");

    // etcd itself refuses users without permissions, and nothing changes.
    let as_root = format!("--user=root:{SECRET}");
    trio.ctl(&[&as_root, "user", "add", "guest:guest"]).await?;
    tab.call("signIn", json!(["guest", "guest"])).await?;
    ensure!(code_of(tab.put("k", "x").await)? == "DENIED");
    ensure!(code_of(tab.get("k").await)? == "DENIED");
    let told = trio
        .ctl(&[&as_root, "get", "k", "--print-value-only"])
        .await?;
    ensure!(told.trim() == "w", "{told}");
    leave(case, &[&tab]).await?;

    // Copying pairs also needs a name and a password.
    let tabs = case.open("main", "&nodes=1&host=auto").await?;
    tabs.put("moved", "in").await?;
    for (who, code) in [
        (json!({}), "SIGN_IN"),
        (json!({ "user": "root", "password": "wrong" }), "DENIED"),
        (json!({ "user": "guest", "password": "guest" }), "DENIED"),
    ] {
        let mut options = who;
        options["endpoints"] = json!(trio.urls());
        options["prefix"] = json!("moved");
        let error = error_of(tabs.call("exportTo", json!([options])).await)?;
        ensure!(error.code == code, "{error}");
    }
    let options = json!({
        "endpoints": trio.urls(), "prefix": "moved", "user": "root", "password": SECRET,
    });
    let done = tabs.call("exportTo", json!([options])).await?;
    ensure!(done["written"] == 1, "{done}");
    let told = ["get", "moved", "--print-value-only", &as_root];
    ensure!(trio.ctl(&told).await?.trim() == "in");
    case.forget_errors().await?;
    trio.end().await
}
