//! `tabraft.d.ts` has the calls of the real page and the fields of their results, and no others.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use tabraft_browser_tests::case::Case;
use tabraft_browser_tests::etcd::Trio;

use crate::etcd::client::leave;

/// The pages of `types.js`, and their engines.
const PAGES: [(&str, &str); 5] = [
    ("archive", "tabs&nodes=1&archive=on"),
    ("etcd", "etcd"),
    ("tabs", "tabs"),
    ("sim", "sim"),
    ("reset", "tabs"),
];

pub async fn types_of_scripts(case: &Case) -> Result<()> {
    let etcd = Trio::of(case, 1, &["--cors=*"]).await?;
    etcd.healthy().await?;
    let script = concat!(include_str!("types.js"), "return usePage(...args)");
    let (mut missing, mut seen) = (Vec::<String>::new(), Vec::<String>::new());
    for (page, engine) in PAGES {
        let query = format!("&engine={engine}&revive=manual&endpoints={}", etcd.urls());
        let tab = case.open(page, &query).await?;
        let started = tab.begin(script, json!([page, etcd.urls(), seen])).await?;
        let found = started.outcome(Duration::from_secs(600)).await?;
        let wrong: Vec<String>;
        (wrong, missing, seen) = serde_json::from_value(found)?;
        ensure!(wrong.is_empty(), "on the page {page}: {wrong:?}");
        leave(case, &[&tab]).await?;
    }
    ensure!(missing.is_empty(), "no page has {missing:?}");
    Ok(())
}
