//! Measures the wait after each kind of death in a cluster of two. One page hosts both nodes, revives them,
//! and writes all the time.

use anyhow::Result;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tabraft_browser_tests::case::Case;

use crate::cell::Durability;
use crate::failover::{begin, end};
use crate::options::Options;
use crate::report::Progress;
use crate::stage::{Check, Stage};

/// The time from the end of one wait to the next death, in milliseconds.
const BETWEEN_MS: u64 = 400;

/// The waits after one death of each kind.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Round {
    pub leader_ms: f64,
    pub follower_ms: f64,
    pub both_ms: f64,
}

pub async fn measure(
    case: &Case,
    options: &Options,
    progress: &Progress,
) -> Result<(Vec<Round>, Check)> {
    let stage = Stage::one_tab(case, 2, Durability::Strict).await?;
    begin(&stage.client).await?;
    let (mut rounds, count) = (vec![], options.kills.div_ceil(2));
    for done in 1..=count {
        rounds.push(
            stage
                .client
                .eval(include_str!("pair.js"), json!(BETWEEN_MS))
                .await?,
        );
        progress.step(done, count);
    }
    let (acked, keys) = end(&stage.client).await?;
    Ok((rounds, stage.check("two nodes", acked, keys).await?))
}
