//! The options: command-line arguments and environment variables.

use std::time::Duration;

use anyhow::{Result, bail};
use tabraft_browser_tests::runner::number_from;

use crate::cpu::View;

#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Options {
    /// Whether to measure less of everything.
    pub quick: bool,
    /// The parts to measure. If empty, all but the [`GRID`] and `timeline`.
    pub only: Vec<String>,
    /// `BENCH_SECONDS`: how long each run of a cell is measured.
    pub run_ms: u64,
    /// `BENCH_RUNS`: the number of runs per cell.
    pub runs: u64,
    /// `BENCH_ROUNDS`: how many turns the limit, tabraft and etcd each get, and the pairs with and without an archive.
    #[serde(default)]
    pub rounds: u64,
    /// `BENCH_KILLS`: the number of deaths of each kind.
    pub kills: u64,
    /// `BENCH_WRITES`: the number of writes in the long run.
    pub writes: u64,
    /// `BENCH_ENTRIES`: the number of entries in the log of the restarted replica, each with its own key.
    pub entries: u64,
    /// `BENCH_HIDDEN_SECONDS`: how long all tabs are hidden.
    pub hidden_seconds: u64,
    /// `BENCH_TIMELINE_SECONDS`: how long *Keep writing* fills the timeline.
    #[serde(default)]
    pub timeline_seconds: u64,
    /// `BENCH_VIEWS`: the views whose CPU time is measured.
    #[serde(default)]
    pub views: Vec<View>,
}

/// The names of the parts, with descriptions.
pub const PARTS: [(&str, &str); 23] = [
    (
        "limit",
        "the limit of this browser, tabraft and etcd, in turns",
    ),
    ("etcd", "etcd, three processes"),
    (
        "tabs",
        "tabraft, three nodes in three tabs, the client in a fourth",
    ),
    ("one-tab", "tabraft, three nodes and the client in one tab"),
    ("plain", "plain IndexedDB, a transaction for each put"),
    ("dexie", "Dexie, a put at a time"),
    ("nodes", "tabraft, five nodes and nine, a tab each"),
    (
        "failover",
        "failover: the leader's worker or its renderer killed",
    ),
    (
        "faults",
        "the leader's crash and pause, in Measure and on etcd",
    ),
    (
        "pair",
        "two nodes: the leader, the follower and both killed",
    ),
    (
        "archive",
        "two nodes with and without an archive, in turns, and restores",
    ),
    ("idle", "a put after two idle seconds, beside the limit's"),
    ("restart", "a replica with a long log started again"),
    ("load", "download and cold load"),
    (
        "builds",
        "the build of `make serve` and the release, in turns",
    ),
    (
        "windows",
        "nodes in tabs and in windows, and the cost of Keep writing",
    ),
    (
        "cpu",
        "the CPU time of an ordinary experiment, in each view",
    ),
    ("long", "a long run"),
    ("hidden", "all tabs hidden"),
    ("front", "the page in front, and a client without views"),
    ("frames", "the frames of the page in front"),
    (
        "timeline",
        "what the timeline costs, also after an hour of writes",
    ),
    ("work", "the work behind a put, and behind an idle cluster"),
];

/// The parts that measure all sizes and loads. They take an hour, so they run only on request.
const GRID: [&str; 6] = ["etcd", "tabs", "one-tab", "plain", "dexie", "nodes"];

impl Options {
    pub fn parse(arguments: impl Iterator<Item = String>) -> Result<Self> {
        let (mut quick, mut only) = (false, vec![]);
        for argument in arguments {
            match argument.as_str() {
                "--quick" => quick = true,
                "grid" => only.extend(GRID.map(str::to_owned)),
                "floor" => only.push("limit".to_owned()),
                part if PARTS.iter().any(|it| it.0 == part) => only.push(argument),
                other => bail!(
                    "unknown argument: {other}; expected --quick, --publish FILE, grid, or a part: {}",
                    PARTS.map(|it| it.0).join(", ")
                ),
            }
        }
        let usual = |full, short| if quick { short } else { full };
        let seconds = std::env::var("BENCH_SECONDS").map_or(Ok(2.0), |it| it.parse::<f64>())?;
        if !(0.1..=60.0).contains(&seconds) {
            bail!("BENCH_SECONDS must be from 0.1 to 60");
        }
        let views = match std::env::var("BENCH_VIEWS") {
            Ok(names) => serde_json::from_value(names.split_whitespace().collect())?,
            Err(_) if quick => vec![View::None, View::Timeline],
            Err(_) => View::ALL.to_vec(),
        };
        Ok(Self {
            views,
            quick,
            only,
            run_ms: (seconds * 1_000.0) as u64,
            runs: number_from("BENCH_RUNS", 3)?.max(1),
            rounds: number_from("BENCH_ROUNDS", usual(7, 3))?.max(1),
            kills: number_from("BENCH_KILLS", usual(60, 20))?,
            writes: number_from("BENCH_WRITES", usual(300_000, 100_000))?.max(1_000),
            entries: number_from("BENCH_ENTRIES", 100_000)?.max(1),
            hidden_seconds: number_from("BENCH_HIDDEN_SECONDS", usual(30, 10))?.max(1),
            timeline_seconds: number_from("BENCH_TIMELINE_SECONDS", usual(3_600, 60))?,
        })
    }

    pub fn wants(&self, part: &str) -> bool {
        let takes_an_hour = GRID.contains(&part) || part == "timeline";
        self.only.is_empty() && !takes_an_hour || self.only.iter().any(|it| it == part)
    }

    /// The number of deaths after which it takes seconds to go on.
    pub fn slow_kills(&self) -> u64 {
        self.kills.div_ceil(6)
    }

    /// How long each run warms up before it is measured.
    pub fn warm_ms(&self) -> u64 {
        self.run_ms / 5
    }

    pub fn run(&self) -> Duration {
        Duration::from_millis(self.run_ms)
    }
}
