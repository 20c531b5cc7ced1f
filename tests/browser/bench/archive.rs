//! Measures a pair with an archive and a plain pair in turns, and how long a restore from the archive takes. One page
//! hosts both nodes and writes.

use anyhow::Result;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tabraft_browser_tests::case::Case;

use crate::cell::Durability;
use crate::options::Options;
use crate::report::Progress;
use crate::restart::fill;
use crate::stage::{Check, Stage, play};
use crate::turns::{self, Turn};

const ARCHIVE: &str = "&archive=on";

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Round {
    pub plain: Turn,
    pub archived: Turn,
    /// From the call until the first acknowledged put, with 1,000 keys.
    pub small_restore_ms: f64,
    /// The same with 100,000 keys.
    pub large_restore_ms: f64,
}

pub async fn measure(options: &Options, progress: &Progress) -> Result<(Vec<Round>, Vec<Check>)> {
    let (mut rounds, mut checks) = (vec![], vec![]);
    let mut turn = async |what: &str, query: &str| {
        let (turn, check) =
            play(async |case| turns::on(&pair(case, query).await?, what, options).await).await?;
        progress.say(&format!("{what}: {}", turn.in_short()));
        checks.push(check);
        anyhow::Ok(turn)
    };
    for _ in 0..options.rounds {
        rounds.push(Round {
            plain: turn("a plain pair", "").await?,
            archived: turn("a pair with an archive", ARCHIVE).await?,
            small_restore_ms: play(async |case| restore_ms(case, 1_000, progress).await).await?,
            large_restore_ms: play(async |case| restore_ms(case, 100_000, progress).await).await?,
        });
    }
    Ok((rounds, checks))
}

async fn pair<'a>(case: &'a Case, query: &str) -> Result<Stage<'a>> {
    Stage::one_tab_with(case, 2, Durability::Strict, query).await
}

/// Each restore has a new cluster, because a second one would find no entries to apply.
async fn restore_ms(case: &Case, keys: u64, progress: &Progress) -> Result<f64> {
    let stage = pair(case, ARCHIVE).await?;
    fill(&stage, keys, progress).await?;
    stage.settled().await?;
    let ms: f64 = stage
        .client
        .eval(include_str!("archive.js"), json!(keys))
        .await?;
    progress.say(&format!("a restore of {keys} keys: {ms:.0} ms"));
    Ok(ms)
}
