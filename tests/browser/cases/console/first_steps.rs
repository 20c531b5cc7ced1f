//! What every user does first.

use tabraft_browser_tests::case::dist;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::server::Server;

/// Opens the page, writes and reads, both with the API and with the page's form. This is done in one tab that
/// hosts all replicas, and in three tabs with one replica each.
pub async fn open_write_read(case: &Case) -> Result<()> {
    let tab = case.open("one", "&nodes=3&host=auto").await?;
    tab.healthy(3).await?;
    data_calls(&tab).await?;
    form(&tab, "by hand", "typed in").await?;
    let leader = tab.healthy(3).await?;

    let status = tab.status().await?;
    ensure!(status.quorum == 2, "quorum {} of 3", status.quorum);
    for node in &status.nodes {
        ensure!(node.here, "node {} isn't hosted by this tab", node.id);
        ensure!(
            node.voters == [1, 2, 3],
            "node {} has the voters {:?}",
            node.id,
            node.voters
        );
        let expected = if node.id == leader {
            "leader"
        } else {
            "follower"
        };
        let role = format!("node-{}/role", node.id);
        tab.shows(&role, "its role", |it| it.to_lowercase().contains(expected))
            .await?;
    }
    tab.agreement(3).await?;

    let tabs = case.open_three("three", "").await?;
    for (n, tab) in tabs.iter().enumerate() {
        let status = tab.status().await?;
        let here: Vec<u64> = status
            .nodes
            .iter()
            .filter(|it| it.here)
            .map(|it| it.id)
            .collect();
        ensure!(here == [n as u64 + 1], "tab {} hosts {here:?}", n + 1);
        tab.put(&format!("from {n}"), "value").await?;
        form(tab, &format!("typed in {n}"), "by hand").await?;
    }
    for tab in &tabs {
        for n in 0..tabs.len() {
            let value = tab.get(&format!("from {n}")).await?;
            ensure!(
                value.as_deref() == Some("value"),
                "read {value:?} from tab {n}"
            );
            let value = tab.get(&format!("typed in {n}")).await?;
            ensure!(
                value.as_deref() == Some("by hand"),
                "read {value:?} from tab {n}"
            );
        }
    }
    tabs[0].agreement(3).await?;
    Ok(())
}

/// Makes every data call, with its own keys.
async fn data_calls(tab: &Tab) -> Result<()> {
    let written = tab.put("k", "v1").await?;
    let first = written["index"]
        .as_u64()
        .context("the answer has no index")?;
    ensure!(
        first > 0 && written["term"].as_u64() > Some(0),
        "put answered {written}"
    );
    let written = tab.put("k", "v2 \u{1F980} \"quoted\" \u{0}").await?;
    ensure!(
        written["index"].as_u64() > Some(first),
        "put answered {written} after {first}"
    );
    tab.ensure_value("k", "v2 \u{1F980} \"quoted\" \u{0}")
        .await?;
    tab.ensure_absent("nobody wrote this").await?;
    tab.put("empty", "").await?;
    tab.ensure_value("empty", "").await?;

    let gone = tab.call("delete", json!(["empty"])).await?;
    ensure!(gone["existed"] == json!(true), "delete answered {gone}");
    let gone = tab.call("delete", json!(["empty"])).await?;
    ensure!(gone["existed"] == json!(false), "delete answered {gone}");
    tab.ensure_absent("empty").await?;

    for (expected, swapped, value) in [
        (Value::Null, true, "1"),
        (Value::Null, false, "1"),
        (json!("0"), false, "1"),
        (json!("1"), true, "2"),
    ] {
        let new = if swapped { value } else { "wrong" };
        let answer = tab.call("cas", json!(["n", expected, new])).await?;
        ensure!(
            answer["swapped"] == json!(swapped),
            "cas({expected}, {new}) answered {answer}"
        );
        tab.ensure_value("n", value).await?;
    }

    // A scan returns keys in the order of their bytes, and only those with the prefix.
    for key in ["s/b", "s/a", "s/é", "s/", "t", "s", "s0", "s/c"] {
        tab.put(key, key).await?;
    }
    let rows = tab.call("scan", json!(["s/", {}])).await?;
    let expected = json!([
        ["s/", "s/"],
        ["s/a", "s/a"],
        ["s/b", "s/b"],
        ["s/c", "s/c"],
        ["s/é", "s/é"]
    ]);
    ensure!(rows == expected, "scan answered {rows}");
    let rows = tab.call("scan", json!(["s/", { "limit": 2 }])).await?;
    ensure!(
        rows == json!([["s/", "s/"], ["s/a", "s/a"]]),
        "scan with limit 2 answered {rows}"
    );
    for node in 1..=3 {
        let options = json!({ "node": node });
        let value = tab.call("get", json!(["s/a", options])).await?;
        ensure!(value == json!("s/a"), "node {node} answered {value}");
    }
    Ok(())
}

/// Puts, gets and deletes a key with the page's form.
async fn form(tab: &Tab, key: &str, value: &str) -> Result<()> {
    tab.fill("key", key).await?;
    tab.fill("value", value).await?;
    tab.press("put").await?;
    tab.shows("result", "the write's result", |it| !it.is_empty())
        .await?;
    eventually("the row", SOON, async || {
        let row = tab.row(key).await?.context("there is no row")?;
        ensure!(row.contains(value), "the row shows {row:?}");
        Ok(())
    })
    .await?;
    tab.ensure_value(key, value).await?;

    tab.fill("key", key).await?;
    tab.press("get").await?;
    tab.says("result", value).await?;

    tab.fill("key", key).await?;
    tab.press("delete").await?;
    tab.shows_write().await?;
    eventually("the row to disappear", SOON, async || {
        ensure!(tab.row(key).await?.is_none(), "it is still there");
        Ok(())
    })
    .await?;
    tab.ensure_absent(key).await?;
    // Other tabs read this key later.
    tab.put(key, value).await?;
    Ok(())
}

/// A tab that hosts no replica is a normal client, and can also control the replicas of other tabs.
pub async fn client_only_tab(case: &Case) -> Result<()> {
    let tabs = case.open_three("main", "").await?;
    let client = case.open("main", "&nodes=3&host=none").await?;
    client.healthy(3).await?;
    let here = client.status().await?.nodes.iter().any(|it| it.here);
    ensure!(!here, "the client hosts a replica");
    data_calls(&client).await?;
    form(&client, "by hand", "typed in").await?;

    // Crash and start the leader, which another tab hosts.
    let leader = client.healthy(3).await?;
    client.call("crash", json!([leader])).await?;
    client.sees_state(leader, "stopped").await?;
    client.leader_other_than(&[leader]).await?;
    client.put("after the crash", "1").await?;
    client.call("start", json!([leader])).await?;
    let leader = client.healthy(3).await?;
    client.call("pause", json!([leader])).await?;
    client.sees_state(leader, "paused").await?;
    client.leader_other_than(&[leader]).await?;
    client.put("during the pause", "1").await?;
    client.call("resume", json!([leader])).await?;
    let leader = client.healthy(3).await?;
    client.isolate(leader, 3).await?;
    client.leader_other_than(&[leader]).await?;
    client.put("during the partition", "1").await?;
    client.call("heal", json!([])).await?;
    client.healthy(3).await?;

    let follower = others(leader, 3)[0];
    client.call("stop", json!([follower])).await?;
    client.sees_state(follower, "stopped").await?;
    client.call("start", json!([follower])).await?;
    client.healthy(3).await?;

    for key in [
        "after the crash",
        "during the pause",
        "during the partition",
    ] {
        tabs[0].ensure_value(key, "1").await?;
    }
    client.agreement(3).await?;
    Ok(())
}

/// The build works under any path, with or without the file's name.
pub async fn relocatable(case: &Case) -> Result<()> {
    for (mount, file) in [("/", ""), ("/a b/c%/d.e/", ""), ("/x/", "index.html")] {
        let mount = mount.replace('%', "%25").replace(' ', "%20");
        let server = Server::start(&dist(), &mount).await?;
        let url = server.page(&format!("{file}?cluster=moved&nodes=3&host=auto"));
        let tab = Tab::open(&case.browser, &url)
            .await
            .with_context(|| mount.clone())?;
        case.keep(&tab);
        tab.healthy(3).await?;
        tab.put("k", "v").await?;
        tab.ensure_value("k", "v").await?;
        ensure!(
            server.missing().is_empty(),
            "files weren't found under {mount}: {:?}",
            server.missing()
        );
        ensure!(server.errors().is_empty(), "{:?}", server.errors());
        let wasm = server
            .served()
            .iter()
            .filter(|it| it.ends_with(".wasm"))
            .count();
        ensure!(
            wasm > 0,
            "no WebAssembly was loaded from {mount}: {:?}",
            server.served()
        );
        // Leave the page, because it would print errors once its server has ended.
        tab.navigate("about:blank").await?;
    }
    Ok(())
}

/// Enter in a field of compare-and-swap must not put the value without its condition.
pub async fn enter_keeps_the_condition(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.put("greeting", "old").await?;
    tab.press("write-more").await?;
    let mut index = tab.agreement(1).await?.applied;
    for field in ["expected", "expect-absent"] {
        tab.press(field).await?;
        tab.press_key(Key::Enter).await?;
        index += 1;
        tab.claims("result", &format!("Done entry={index} unchanged=true"))
            .await?;
    }
    tab.ensure_value("greeting", "old").await?;
    tab.fill("key", "absent").await?;
    tab.press("cas").await?;
    tab.claims(
        "result",
        &format!("Done entry={} unchanged=false", index + 1),
    )
    .await?;
    tab.ensure_value("absent", "hello").await
}
