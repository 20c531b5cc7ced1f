//! Measures the limit, tabraft and etcd in turns. A machine's speed changes within minutes, so only the figures of one
//! round are compared with each other.

use anyhow::{Result, ensure};
use serde::{Deserialize, Serialize};
use tabraft_browser_tests::case::Case;
use tabraft_browser_tests::tab::Tab;

use crate::cell::{BUSY, Durability, Figures, LONE, Shape};
use crate::options::Options;
use crate::report::Progress;
use crate::stage::{Check, Stage, play};
use crate::summary::figure;
use crate::{etcd, limit, tabraft};

/// The runs of a turn. The first only warms up, because newly compiled code is slow.
const RUNS: [Shape; 3] = [BUSY, BUSY, LONE];

/// One contender's figures: with 256 puts in flight, and with one.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Turn {
    pub busy: Figures,
    pub lone: Figures,
}

impl Turn {
    fn of(runs: Vec<Figures>) -> Result<Self> {
        let failed: Vec<&String> = runs.iter().flat_map(|it| &it.failed).collect();
        ensure!(failed.is_empty(), "writes failed: {failed:?}");
        let [busy, lone] = [1, 2].map(|n| runs[n].clone());
        Ok(Self { busy, lone })
    }

    pub fn in_short(&self) -> String {
        format!(
            "{}/s and {} ms",
            figure(self.busy.per_second),
            figure(self.lone.p50_ms.unwrap_or(f64::NAN))
        )
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Round {
    pub limit: Turn,
    pub ours: Turn,
    pub etcd: Option<Turn>,
}

/// Each turn has new processes, so that no idle contender disturbs another.
pub async fn measure(
    options: &Options,
    has_etcd: bool,
    progress: &Progress,
) -> Result<(Vec<Round>, Vec<Check>)> {
    let (mut rounds, mut checks) = (vec![], vec![]);
    for _ in 0..options.rounds {
        // tabraft runs between the two that it is compared with.
        let limit =
            play(async |case| Ok(runs(&limit::start(case).await?, options).await?.0)).await?;
        let (ours, check) = play(async |case| of_tabraft(case, options).await).await?;
        checks.push(check);
        let mut etcd = None;
        if has_etcd {
            let (turn, check) = of_etcd(options).await?;
            etcd = Some(turn);
            checks.push(check);
        }
        let of_etcd = etcd.as_ref().map(|it| format!(", etcd {}", it.in_short()));
        progress.say(&format!(
            "limit {}, tabraft {}{}",
            limit.in_short(),
            ours.in_short(),
            of_etcd.unwrap_or_default()
        ));
        rounds.push(Round { limit, ours, etcd });
    }
    Ok((rounds, checks))
}

async fn of_etcd(options: &Options) -> Result<(Turn, Check)> {
    etcd::Trio::with(&[], async |trio| {
        let (cells, check) = etcd::measure_shapes(trio, &RUNS, 1, options).await?;
        let runs = cells.into_iter().flat_map(|it| it.runs);
        Ok((Turn::of(runs.collect())?, check))
    })
    .await
}

pub async fn of_tabraft(case: &Case, options: &Options) -> Result<(Turn, Check)> {
    let stage = Stage::tabs(case, 3, Durability::Strict, "").await?;
    on(&stage, "tabraft, a turn", options).await
}

/// Measures a turn of any cluster. `what` names its check.
pub async fn on(stage: &Stage<'_>, what: &str, options: &Options) -> Result<(Turn, Check)> {
    let (turn, acked, keys) = runs(&stage.client, options).await?;
    Ok((turn, stage.check(what, acked, keys).await?))
}

/// Also returns the numbers of acknowledged puts and of their keys.
async fn runs(client: &Tab, options: &Options) -> Result<(Turn, u64, u64)> {
    let (mut all, mut acked, mut keys) = (vec![], 0, 0);
    for shape in RUNS {
        let told = tabraft::run(client, shape, options).await?;
        (acked, keys) = (acked + told.acked, told.keys);
        all.push(told.figures);
    }
    Ok((Turn::of(all)?, acked, keys))
}
