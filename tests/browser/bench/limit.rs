//! The limit: the least that a browser must do for replicated, durable puts. It has tabraft's tabs, channels and
//! transactions, but no Raft.

use anyhow::Result;
use serde_json::{Value, json};
use tabraft_browser_tests::case::Case;
use tabraft_browser_tests::tab::Tab;

use crate::stage::{blank, in_worker};

/// Starts three nodes in a tab each, and returns the client's tab.
pub async fn start(case: &Case) -> Result<Tab> {
    for id in 1..=3 {
        let host = blank(case).await?;
        in_worker::<Value>(&host, include_str!("limit_node.js"), json!(id)).await?;
    }
    let client = blank(case).await?;
    client.execute(include_str!("limit_client.js")).await?;
    Ok(client)
}
