//! Compares other builds with the release, in turns: that of `make serve`, and any that `BENCH_BASELINE` names.

use std::path::{Path, PathBuf};

use anyhow::Result;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tabraft_browser_tests::case::{Case, dist, workspace};

use crate::cell::Durability;
use crate::options::Options;
use crate::report::Progress;
use crate::stage::{Check, Stage, play_with};
use crate::turns;

/// The nodes that get a tab. Node 1 leads.
const MOVED: [u64; 2] = [2, 3];

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Turn {
    pub puts_per_second: f64,
    /// From `openTab` until the node runs there.
    pub new_tab_ms: f64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Round {
    pub development: Turn,
    pub release: Turn,
    pub baseline: Option<Turn>,
}

pub async fn measure(options: &Options, progress: &Progress) -> Result<(Vec<Round>, Vec<Check>)> {
    let baseline = std::env::var_os("BENCH_BASELINE").map(PathBuf::from);
    let (mut rounds, mut checks) = (vec![], vec![]);
    let mut turn = async |build: &Path| {
        let (puts, check) =
            play_with(build, async |case| turns::of_tabraft(case, options).await).await?;
        checks.push(check);
        let (puts_per_second, new_tab_ms) = (
            puts.busy.per_second,
            play_with(build, async |case| new_tab_ms(case, build).await).await?,
        );
        progress.say(&format!(
            "{}: {puts_per_second:.0}/s, a new tab {new_tab_ms:.0} ms",
            build.display()
        ));
        anyhow::Ok(Turn {
            puts_per_second,
            new_tab_ms,
        })
    };
    for _ in 0..options.runs {
        rounds.push(Round {
            development: turn(&workspace().join("target/page")).await?,
            release: turn(&dist()).await?,
            baseline: match &baseline {
                Some(build) => Some(turn(build).await?),
                None => None,
            },
        });
    }
    Ok((rounds, checks))
}

/// The mean time to move a follower into a new tab, once the tabs before it have loaded.
async fn new_tab_ms(case: &Case, build: &Path) -> Result<f64> {
    // With its number, a release loads as it does for a visitor.
    case.server.serve_build(build);
    let first = Stage::one_tab(case, 3, Durability::Strict).await?.client;
    first.put("key", "value").await?;
    let open = "await new Promise((idle) => setTimeout(idle, 2000));
        const began = performance.now();
        await tabraft.openTab(args);
        return performance.now() - began";
    let (mut front, mut all_ms) = (first, 0.0);
    for id in MOVED {
        let before = case.browser.windows().await?;
        all_ms += front.eval::<f64>(open, json!(id)).await?;
        front = case.opened_tab(&before).await?;
        front.ready().await?;
    }
    Ok(all_ms / MOVED.len() as f64)
}
