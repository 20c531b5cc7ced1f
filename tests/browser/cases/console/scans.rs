//! A scan never leaves out keys without saying so, in any kind of cluster.

use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::prelude::*;

use crate::etcd::client::{leave, open};

/// Reads 1,100 keys at once and in parts. With `bytes`, the key to continue after is a `Uint8Array`.
async fn all_keys_are_returned(tab: &Tab) -> Result<()> {
    let scan = "const timeoutMs = 60000;
        const keys = ['a', 'z', ...Array.from({ length: 1100 }, (_, n) => `key/${n}`)];
        await Promise.all(keys.map((key) => tabraft.put(key, '', { timeoutMs })));
        const count = async (options) => (await tabraft.scan('key/', options)).length;
        const counts = [await count(), await count({ after: 'a' }), await count({ after: 'z' })];
        for (let after, part = 0; part < 3; part++) {
            const pairs = await tabraft.scan('key/', { limit: 500, after, bytes: part === 1 });
            counts.push(pairs.length);
            after = pairs.at(-1)[0];
        }
        return counts";
    let scanning = tab.begin(scan, Value::Null).await?;
    let counts = scanning.outcome(Duration::from_secs(90)).await?;
    ensure!(
        counts == json!([1_100, 1_100, 0, 500, 500, 100]),
        "{counts}"
    );
    Ok(())
}

pub async fn scans_of_tabs(case: &Case) -> Result<()> {
    all_keys_are_returned(&case.open_healthy(1, "&view=none").await?).await
}

pub async fn scans_of_a_simulation(case: &Case) -> Result<()> {
    all_keys_are_returned(&case.open_healthy(1, "&engine=sim").await?).await
}

pub async fn scans_of_etcd(case: &Case) -> Result<()> {
    let trio = Trio::of(case, 1, &[]).await?;
    trio.healthy().await?;
    let tab = open(case, &format!("{}&view=none", trio.urls())).await?;
    all_keys_are_returned(&tab).await?;
    leave(case, &[&tab]).await?;
    trio.end().await
}
