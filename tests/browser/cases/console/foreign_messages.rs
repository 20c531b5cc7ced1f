//! Messages from outside the cluster, on each of its channels.

use std::collections::BTreeSet;

use crate::header::Header;
use model::Code;
use model::api::notice::Cause;
use tabraft_browser_tests::prelude::*;

/// While the cluster works, each channel gets garbage, truncated and bit-flipped copies of real messages, and
/// messages of other versions. The cluster isn't harmed and reports no errors.
pub async fn foreign_messages(case: &Case) -> Result<()> {
    let (tab, client) = case.open_with_client().await?;
    client.put("k", "v").await?;

    // This tab has the same origin, but isn't part of the cluster.
    let stranger = case.open("elsewhere", "&nodes=3&host=none").await?;
    let cluster = client.status().await?.cluster;
    let mut names: BTreeSet<String> = BTreeSet::new();
    for one in [&tab, &client] {
        let created: Vec<String> = one.query("return [...harness.channels]").await?;
        names.extend(created.into_iter().filter(|it| it.contains(&cluster)));
    }
    let nodes = [
        "node:1",
        "node:2",
        "node:3",
        "nodes",
        "nodes:1-2",
        "nodes:1-3",
        "nodes:2-3",
    ];
    names.extend(nodes.map(|name| format!("tabraft:{cluster}:{name}")));
    for kind in [":node:", ":client:", ":tabs"] {
        let known = names.iter().any(|it| it.contains(kind));
        ensure!(known, "{cluster} has no channel {kind} among {names:?}");
    }

    let shape = Shape {
        in_flight: 4,
        ..Shape::default()
    };
    let load = Load::start(&client, "load", shape).await?;
    let listen = r#"
        harness.heard = {};
        harness.open = args.map((name) => {
            const channel = new BroadcastChannel(name);
            harness.heard[name] = [];
            channel.onmessage = ({ data }) => {
                const heard = harness.heard[name];
                if (heard.length < 200) heard.push(data);
            };
            return channel;
        });
    "#;
    stranger.run(listen, json!(names)).await?;
    eventually("real messages", SOON, async || {
        let counts: serde_json::Map<String, Value> = stranger
            .query("return Object.fromEntries(Object.entries(harness.heard).map(([k, v]) => [k, v.length]))")
            .await?;
        // The leader gets requests, and the answers of its followers.
        for kind in [":node:", ":nodes", ":nodes:", ":client:"] {
            let some = counts.iter().any(|(name, n)| name.contains(kind) && n.as_u64() > Some(20));
            ensure!(some, "too few messages on {kind}: {counts:?}");
        }
        Ok(())
    })
    .await?;

    let posted = stranger.execute(POST_GARBAGE).await?;
    ensure!(
        posted["frames"].as_u64() > Some(60),
        "no frames to distort: {posted}"
    );
    ensure!(posted["posted"].as_u64() > Some(1000), "{posted}");

    // There is still one leader, writes work, the replicas are equal, and no false data was accepted.
    load.goes_on(&case.server, 200).await?;
    load.stop_without_failures().await?;
    client.agreement(3).await?;
    load::verify(&case.server, &tab, "load").await?;
    client.ensure_value("k", "v").await?;
    let keys = client.status().await?.node(1)?.keys;
    let acked = case.server.acked_count("load") as u64;
    // The keys are "k" and those of the acknowledged writes. There are no others.
    ensure!(
        keys == acked + 1,
        "{keys} keys after {acked} writes of the load and one more"
    );
    for tab in [&tab, &client] {
        tab.put("after", "1").await?;
        tab.ensure_value("after", "1").await?;
    }
    Ok(())
}

/// Runs in the tab outside the cluster. Posts strings, numbers, objects, random bytes, and distorted copies
/// of the messages from all channels, on every channel.
const POST_GARBAGE: &str = r#"
    // This uses a seed, so that a failure can be reproduced.
    let state = 42;
    const random = (below) => {
        state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
        return Math.floor((state / 2 ** 32) * below);
    };
    const bytes = (length) => Uint8Array.from({ length }, () => random(256));
    const all = Object.values(harness.heard).flat();
    const frames = all.filter((it) => it instanceof Uint8Array && it.length > 6);
    const objects = all.filter((it) => !(it instanceof Uint8Array));

    const flipped = (frame) => {
        const copy = frame.slice();
        for (let n = 0; n <= random(4); n++) copy[random(copy.length)] ^= 1 << random(8);
        return copy;
    };
    const cut = (frame) => frame.slice(0, random(frame.length));
    const grown = (frame) => Uint8Array.from([...frame, ...bytes(1 + random(64))]);
    // A frame begins with four magic bytes, the kind and the version.
    const ofVersion = (frame, version) => {
        const copy = frame.slice();
        copy[5] = version;
        return copy;
    };
    const ofKind = (frame, kind) => {
        const copy = frame.slice();
        copy[4] = kind;
        return copy;
    };
    const wrong = [undefined, null, true, -1, NaN, 2 ** 70, "", "x", [], {}, new Date(0), bytes(9)];
    // Replaces one field by a value of another type.
    const spoiled = (object) => {
        if (object === null || typeof object !== "object") return wrong[random(wrong.length)];
        const copy = structuredClone(object);
        const fields = Object.keys(copy);
        if (fields.length > 0) copy[fields[random(fields.length)]] = wrong[random(wrong.length)];
        return copy;
    };

    const magic = Uint8Array.from([0x54, 0x42, 0x52, 0x46]);
    const nested = { a: { b: [{ c: [[[[null]]]] }] }, type: "put", key: 1 };
    nested.self = nested;
    const fixed = [
        ...wrong, "garbage", 0, 7, -0.5, 10n, nested, new Map([[1, 2]]), new Set([1]), /x/,
        new ArrayBuffer(16), new Uint16Array(8), bytes(0), bytes(1), magic,
        Uint8Array.from([...magic, ...bytes(2)]), Uint8Array.from([...magic, ...bytes(500)]),
        bytes(100), bytes(70000), "x".repeat(100000), { version: 99 }, { cluster: "other" },
    ];
    let posted = 0;
    for (const channel of harness.open) {
        const post = (message) => {
            channel.postMessage(message);
            posted++;
        };
        fixed.forEach(post);
        for (let n = 0; n < 40; n++) post(bytes(random(300)));
        for (let n = 0; n < 120 && frames.length > 0; n++) {
            const frame = frames[random(frames.length)];
            post(flipped(frame));
            post(cut(frame));
            post(grown(frame));
            post(ofVersion(frame, random(256)));
            post(ofKind(frame, random(256)));
        }
        for (let n = 0; n < 60 && objects.length > 0; n++) {
            post(spoiled(objects[random(objects.length)]));
        }
        // Let these messages be handled before posting to the next channel.
        await new Promise((resolve) => setTimeout(resolve, 20));
    }
    for (const channel of harness.open) channel.close();
    return { posted, frames: frames.length, objects: objects.length };
"#;

/// Tabs of builds with different messages can't see each other's nodes, so the page says what is wrong.
pub async fn a_tab_of_another_build_is_named(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let answer =
        "const channel = new BroadcastChannel(`tabraft:${(await tabraft.status()).cluster}:tabs`);
        const { data } = await new Promise((heard) => (channel.onmessage = heard));
        channel.postMessage({ ...data, protocol: data.protocol + 1, word: 'Unknown' })";
    tab.execute(answer).await?;
    tab.shows_notices(&[Cause::Error(Code::Protocol)]).await
}
