//! Exports a cluster's state as a file, and restores it as a new cluster.

use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage;

const KEYS: usize = 2_000;

/// Returns an exported snapshot, and a WAL record of replica 1 to try as a wrong file.
const EXPORT: &str = r#"
    const asText = (blob) => new Promise((ok, fail) => {
        const reader = new FileReader();
        reader.onload = () => ok(reader.result.slice(reader.result.indexOf(",") + 1));
        reader.onerror = () => fail(reader.error);
        reader.readAsDataURL(blob);
    });
    const done = (request) => new Promise((ok, fail) => {
        request.onsuccess = () => ok(request.result);
        request.onerror = () => fail(request.error);
    });
    const { cluster } = await tabraft.status();
    const database = await done(indexedDB.open(`tabraft:${cluster}:1`));
    const [record] = await done(database.transaction("wal").objectStore("wal").getAll(null, 1));
    database.close();
    const blob = await tabraft.exportSnapshot();
    if (!(blob instanceof Blob)) throw new Error("not a Blob");
    return [await asText(blob), await asText(new Blob([record]))];
"#;

/// Exports 2,000 keys and restores them in another tab as a new cluster. A wrong file, a damaged file and the
/// name of an existing cluster are refused with an error that says which of them it was, and nothing is
/// created.
pub async fn export_restore(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let fill = "for (let n = 0; n < args; n += 200) await Promise.all(\
                    Array.from({ length: 200 }, (_, k) => tabraft.put(`key/${n + k}`, `value ${n + k}`)))";
    tab.run(fill, json!(KEYS)).await?;
    let old = tab.status().await?.cluster;
    let rows = rows(&tab).await?;
    ensure!(rows.len() == KEYS, "{} keys", rows.len());
    let (file, record): (String, String) = tab.query(EXPORT).await?;

    let other = case.open("main", "&nodes=3&host=none").await?;
    let copy = format!("{old}-copy");
    let wrong = [
        (
            "text",
            json!({ "text": "This is no snapshot." }),
            "BAD_FILE",
        ),
        ("nothing", json!({ "text": "" }), "BAD_FILE"),
        ("a part", json!({ "file": file, "keep": 0.5 }), "BAD_FILE"),
        ("one bit", json!({ "file": file, "flip": 0.5 }), "BAD_FILE"),
        ("a record", json!({ "file": record }), "BAD_FILE"),
    ];
    let before = storage::databases(&other).await?;
    let mut said = vec![];
    for (what, with, code) in wrong {
        let error = error_of(restore(&other, &with, &copy).await).context(what)?;
        ensure!(error.code == code, "{what}: {error}");
        said.push(error.message);
        ensure!(
            storage::databases(&other).await? == before,
            "{what} left a database"
        );
    }
    // Each error has its own text.
    for n in [1, 2, 3, 4] {
        ensure!(
            !said[..n].contains(&said[n]),
            "two errors have the same text: {said:#?}"
        );
    }
    let whole = json!({ "file": file });
    let record_of_old = storage::registry(&other, &old).await?;
    let error = error_of(restore(&other, &whole, &old).await)?;
    ensure!(
        error.code == "CLUSTER_EXISTS",
        "restoring under its own name: {error}"
    );
    ensure!(storage::registry(&other, &old).await? == record_of_old);
    tab.put("unharmed", "1").await?;
    tab.agreement(3).await?;

    let made = restore(&other, &whole, &copy).await?;
    ensure!(made["cluster"] == json!(copy), "{made}");
    ensure!(made["keys"] == json!(KEYS), "{made}");
    let restored = case.open("main-copy", "&nodes=3&host=auto").await?;
    restored.healthy(3).await?;
    ensure!(
        restored.status().await?.cluster == copy,
        "this isn't the copy"
    );
    ensure!(
        self::rows(&restored).await? == rows,
        "the copy has other pairs"
    );
    let identity = identity(&other, &old).await?;
    let its = self::identity(&other, &copy).await?;
    ensure!(
        identity != its,
        "both clusters have the identity {identity}"
    );

    // From now on, the clusters are independent of each other.
    restored.put("only in the copy", "1").await?;
    restored.put("key/0", "changed").await?;
    tab.put("only in the old", "1").await?;
    tab.ensure_absent("only in the copy").await?;
    tab.ensure_value("key/0", "value 0").await?;
    restored.ensure_absent("only in the old").await?;
    restored.ensure_value("key/0", "changed").await?;
    let error = error_of(restore(&other, &whole, &copy).await)?;
    ensure!(
        error.code == "CLUSTER_EXISTS",
        "restoring under the copy's name: {error}"
    );
    tab.agreement(3).await?;
    restored.agreement(3).await?;
    Ok(())
}

async fn rows(tab: &Tab) -> Result<Vec<(String, String)>> {
    let args = json!(["key/", { "limit": 10_000 }]);
    Ok(serde_json::from_value(tab.call("scan", args).await?)?)
}

/// Restores a file, given as text or as base64. `keep` truncates it, and `flip` flips a bit.
async fn restore(tab: &Tab, with: &Value, cluster: &str) -> Result<Value> {
    let body = r#"
        const { with: { text, file, keep, flip }, cluster } = args;
        let bytes = new TextEncoder().encode(text ?? "");
        if (file) bytes = Uint8Array.from(atob(file), (it) => it.charCodeAt(0));
        if (keep) bytes = bytes.slice(0, Math.floor(bytes.length * keep));
        if (flip) bytes[Math.floor(bytes.length * flip)] ^= 4;
        const { cluster: name, keys, index } = await tabraft.restore(new Blob([bytes]), { cluster });
        return { cluster: name, keys, index };
    "#;
    tab.run(body, json!({ "with": with, "cluster": cluster }))
        .await
}

/// The identity in the origin's record of a cluster.
async fn identity(tab: &Tab, cluster: &str) -> Result<String> {
    let record = storage::registry(tab, cluster).await?;
    let values = record.values().flatten().map(|(_, value)| value);
    let found = values
        .filter_map(|it| serde_json::from_str::<Value>(it).ok())
        .find_map(|it| it["identity"].as_str().map(str::to_owned));
    found.with_context(|| format!("there is no identity in {record:?}"))
}

/// With more data than one answer holds, a scan without a limit is refused, and a backup from a node's menu shows its progress.
pub async fn much_data(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let fill = "for (let n = 0; n < 40; n++) await tabraft.put(`key/${n}`, 'x'.repeat(1 << 20), { timeoutMs: 60000 })";
    let filling = tab.begin(fill, Value::Null).await?;
    filling.outcome(Duration::from_secs(120)).await?;
    let scan = "return (await tabraft.scan('', { ...args, timeoutMs: 20000 })).length";
    let refused = code_of(tab.run(scan, json!({})).await)?;
    ensure!(refused == "ANSWER_TOO_LARGE", "{refused}");
    ensure!(tab.run(scan, json!({ "limit": 1000 })).await? == 40);

    tab.press("map-open-1").await?;
    let watch = "window.drawn = new Set();
        const look = () => {
          for (const bar of document.querySelectorAll('[data-testid=working] progress[value]')) if (bar.checkVisibility()) drawn.add(bar.value);
          requestAnimationFrame(look);
        };
        look()";
    tab.execute(watch).await?;
    tab.press("save-1").await?;
    tab.until("drawn.has(33)").await
}

/// A large file of another kind is refused after a look at its beginning.
pub async fn large_junk_is_refused_unread(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let open = "const part = new Blob([args.line.repeat((1 << 20) / args.line.length)]);
        const junk = new Blob(Array(100).fill(part));
        const { arrayBuffer } = Blob.prototype;
        let read = 0;
        Blob.prototype.arrayBuffer = function () { read += this.size; return arrayBuffer.call(this) };
        const { code } = await tabraft[args.call](junk, ...(args.call === 'restore' ? [{ cluster: 'junk' }] : [])).catch((error) => error);
        Blob.prototype.arrayBuffer = arrayBuffer;
        return [code, read >> 20]";
    for call in ["openRun", "restore"] {
        for line in ["\0\u{1}", &format!("{}\n", "x".repeat(127))] {
            let (code, mib): (String, u64) = tab
                .eval(open, json!({ "call": call, "line": line }))
                .await?;
            ensure!(
                code == "BAD_FILE" && mib <= 8,
                "{call}: {code} after {mib} MiB"
            );
        }
    }
    Ok(())
}
