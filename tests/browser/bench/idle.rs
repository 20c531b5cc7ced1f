//! Measures a put after two idle seconds, as people make it by hand. The limit and tabraft take turns.

use anyhow::Result;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tabraft_browser_tests::tab::Tab;

use crate::cell::Durability;
use crate::limit;
use crate::options::Options;
use crate::report::Progress;
use crate::stage::{Check, Stage, play};

/// The measured puts of a turn.
const PUTS: u64 = 5;
const IDLE_MS: u64 = 2_000;

/// The latency of each put.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Round {
    pub limit_ms: Vec<f64>,
    pub ours_ms: Vec<f64>,
}

pub async fn measure(options: &Options, progress: &Progress) -> Result<(Vec<Round>, Vec<Check>)> {
    let (mut rounds, mut checks) = (vec![], vec![]);
    for _ in 0..options.runs {
        let limit_ms = play(async |case| puts(&limit::start(case).await?).await).await?;
        let ours_ms = play(async |case| {
            let stage = Stage::tabs(case, 3, Durability::Strict, "").await?;
            let latencies = puts(&stage.client).await?;
            checks.push(stage.check("idle", PUTS + 1, 1).await?);
            Ok(latencies)
        })
        .await?;
        progress.say(&format!(
            "limit {limit_ms:.1?} ms, tabraft {ours_ms:.1?} ms"
        ));
        rounds.push(Round { limit_ms, ours_ms });
    }
    Ok((rounds, checks))
}

async fn puts(client: &Tab) -> Result<Vec<f64>> {
    let body = concat!(include_str!("values.js"), include_str!("idle.js"));
    client
        .eval(body, json!({ "puts": PUTS, "idleMs": IDLE_MS }))
        .await
}
