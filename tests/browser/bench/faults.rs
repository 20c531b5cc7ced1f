//! What the leader's crash and pause cost, by `tabraft.measure` and on a real etcd. A second writer in another tab, which
//! shares no accounting with the page, checks its figures.

use std::ops::Range;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tabraft_browser_tests::case::Case;

use crate::cell::{median, sorted};
use crate::etcd::{self, Signal};
use crate::options::Options;
use crate::report::Progress;
use crate::stage::{now_and_then, play};

const SERVERS: &str = "&succession=off&salvage=off&revive=manual&disk_handover=off";
/// The page holds a fault for at least four election timeouts.
pub const HOLD_MS: f64 = 2_000.0;

const SECOND_WRITER: &str = "const writes = (harness.writes = []);
    harness.timer = new Worker('timer.js');
    harness.timer.onmessage = () => {
      const write = [Date.now(), null];
      tabraft.put(`faults/${writes.push(write) % 100}`, String(writes.length)).then(() => (write[1] = Date.now()), () => {});
    };
    harness.timer.postMessage(20)";

/// When it was sent and acknowledged, in milliseconds.
pub type Write = (f64, Option<f64>);

/// The longest time that overlaps `during`, in which a write was waiting and none was acknowledged.
pub fn longest_wait(writes: &[Write], during: Range<f64>) -> f64 {
    let answers = sorted(writes.iter().filter_map(|write| write.1));
    let gaps = answers
        .windows(2)
        .filter(|gap| gap[1] > during.start && gap[0] < during.end);
    let wait = |gap: &[f64]| {
        let (first_ms, _) = writes
            .iter()
            .find(|write| write.1.is_none_or(|answered_ms| answered_ms > gap[0]))?;
        Some(gap[1] - first_ms.max(gap[0]))
    };
    gaps.filter_map(wait).fold(0.0, f64::max)
}

/// The waits of one fault, in milliseconds.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Waits {
    pub page_ms: Vec<f64>,
    /// The part of each wait from the first campaign on.
    pub after_campaign_ms: Vec<f64>,
    pub second_writer_ms: Vec<f64>,
    pub etcd_ms: Vec<f64>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Faults {
    /// These two are of ordinary servers.
    pub crash: Waits,
    pub pause: Waits,
    pub crash_in_tabs: Waits,
}

impl Faults {
    /// Fails unless both writers see the same medians, within 15 % or 30 ms.
    pub fn check(&self) -> Result<()> {
        for waits in [&self.crash, &self.pause, &self.crash_in_tabs] {
            let [page, second] =
                [&waits.page_ms, &waits.second_writer_ms].map(|all| median(all.iter().copied()));
            if let Some((page, second)) = page.zip(second) {
                ensure!(
                    (page - second).abs() <= f64::max(30.0, 0.15 * second),
                    "the page measures {page} ms, but the second writer {second} ms"
                );
            }
        }
        Ok(())
    }
}

pub async fn measure(options: &Options, has_etcd: bool, progress: &Progress) -> Result<Faults> {
    let trials = options.kills.div_ceil(2);
    let both = async |fault, query, signal: Option<Signal>| {
        let mut waits = play(async |case| in_browser(case, fault, query, trials).await).await?;
        if let Some(signal) = signal.filter(|_| has_etcd) {
            waits.etcd_ms = etcd::waits(signal, trials).await?;
        }
        progress.say(&format!("{fault}{query}: {waits:.0?}"));
        anyhow::Ok(waits)
    };
    Ok(Faults {
        crash: both("crash", SERVERS, Some(Signal::Kill)).await?,
        pause: both("pause", SERVERS, Some(Signal::Stop)).await?,
        crash_in_tabs: both("crash", "", None).await?,
    })
}

/// The page in front hosts the nodes and shows *Measure*, as for a visitor.
async fn in_browser(case: &Case, fault: &str, query: &str, trials: u64) -> Result<Waits> {
    let second = case
        .open("main", &format!("{query}&host=none&view=none"))
        .await?;
    second.execute(&format!("const start = new BroadcastChannel('bench'); harness.start = start; start.onmessage = () => {{ {SECOND_WRITER} }}")).await?;
    let page = case.open_healthy(3, query).await?;
    page.force_click("open-measure").await?;
    let start = "new BroadcastChannel('bench').postMessage(null); tabraft.measure(args).catch(String).then((row) => (harness.row = row))";
    page.run(start, json!({ "fault": fault, "trials": trials }))
        .await?;
    let look = async || page.query("return harness.row ?? null").await;
    let row: Value = now_and_then(
        "the trials",
        Duration::from_secs(5),
        Duration::from_secs(30 * trials),
        look,
    )
    .await?;
    ensure!(
        row["missing"] == json!([]) && row["checked"] == row["acknowledged"],
        "{row}"
    );
    let writes: Vec<Write> = second
        .query("harness.timer.terminate(); return harness.writes")
        .await?;
    let mut waits = Waits::default();
    for trial in row["trials"]
        .as_array()
        .into_iter()
        .flatten()
        .filter(|trial| trial["discarded"].is_null())
    {
        let (from_ms, wait_ms) = trial["atMs"]
            .as_f64()
            .zip(trial["waitMs"].as_f64())
            .context("the cluster didn't recover")?;
        waits.page_ms.push(wait_ms);
        let part = |name: &str| trial["election"][name].as_f64();
        waits.after_campaign_ms.extend(
            part("electionMs")
                .zip(part("restMs"))
                .map(|(election, rest)| election + rest),
        );
        waits
            .second_writer_ms
            .push(longest_wait(&writes, from_ms..from_ms + HOLD_MS));
    }
    Ok(waits)
}
