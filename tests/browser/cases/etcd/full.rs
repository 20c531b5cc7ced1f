//! An etcd that has reached its quota, and one that has more data than the tabs can store.

use tabraft::node::capacity::DATA_BYTES_MAX;
use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::prelude::*;

use super::client::{leave, open};

/// Puts `args` values of 1 MiB.
const FILL: &str = "const value = 'x'.repeat(2 ** 20);
    for (let n = 0; n < args; n++) await tabraft.put(`large/${n}`, value, { timeoutMs: 30000 })";
const LONG: Duration = Duration::from_secs(600);

pub async fn etcd_alarm_is_shown(case: &Case) -> Result<()> {
    let trio = Trio::of(case, 1, &["--quota-backend-bytes", "2000000"]).await?;
    trio.healthy().await?;
    let tab = open(case, &trio.urls()).await?;
    tab.shows_badge("healthy").await?;
    ensure!(code_of(tab.run(FILL, json!(50)).await)? == "STORAGE_FULL");
    tab.says("sentence", "NOSPACE").await?;
    tab.shows_badge("degraded").await?;
    trio.ctl(&["alarm", "disarm"]).await?;
    tab.shows_badge("healthy").await?;
    leave(case, &[&tab]).await?;
    trio.end().await
}

pub async fn etcd_has_too_much_to_copy(case: &Case) -> Result<()> {
    let trio = Trio::of(case, 1, &[]).await?;
    trio.healthy().await?;
    let source = open(case, &format!("{}&view=none", trio.urls())).await?;
    let filling = source.begin(FILL, json!(DATA_BYTES_MAX >> 20)).await?;
    filling.outcome(LONG).await?;

    let tab = case.open_healthy(1, "").await?;
    let copy =
        "const { code } = await tabraft.importFrom({ endpoints: args }).catch((error) => error);
        return [code, (await tabraft.status()).nodes[0].keys]";
    let copying = tab.begin(copy, json!(trio.urls())).await?;
    let outcome = copying.outcome(LONG).await?;
    ensure!(outcome == json!(["CLUSTER_FULL", 0]), "{outcome}");
    leave(case, &[&source, &tab]).await?;
    trio.end().await
}
