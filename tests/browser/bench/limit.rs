//! The limit: the least that a browser must do for replicated, durable puts. It has tabraft's tabs, channels and
//! transactions, but no Raft.

use anyhow::Result;
use serde_json::{Value, json};
use tabraft_browser_tests::case::Case;
use tabraft_browser_tests::tab::Tab;

use crate::stage::{blank, in_worker};

pub const NODE: &str = include_str!("limit_node.js");
pub const CLIENT: &str = include_str!("limit_client.js");

/// Starts three nodes in a tab each, and returns the client's tab.
pub async fn start(case: &Case) -> Result<Tab> {
    for id in 1..=3 {
        let host = blank(case).await?;
        in_worker::<Value>(&host, NODE, json!(id)).await?;
    }
    let client = blank(case).await?;
    client.execute(CLIENT).await?;
    Ok(client)
}
