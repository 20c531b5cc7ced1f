//! Measures the browser's CPU time during an ordinary experiment: idle, and at 1 and 20 writes a second. Each view of tabraft
//! takes turns with the baseline, and with a release in `BENCH_BASELINE`.

use std::path::{Path, PathBuf};

use serde::Serialize;
use tabraft_browser_tests::browser::Purpose;
use tabraft_browser_tests::case::dist;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::processes::processor_time;
use tabraft_browser_tests::server::file;

use crate::cell::median;
use crate::options::Options;
use crate::report::Progress;
use crate::stage::{blank, in_worker, play_for};
use crate::{limit, windows};

/// Writes per second, in the order in which they are measured.
const RATES: [u32; 3] = [20, 1, 0];
/// How long a new rate lasts before it is measured, and how long it is measured.
const SETTLE: Duration = Duration::from_secs(3);
const SAMPLE: Duration = Duration::from_secs(5);

const COUNT: &str = include_str!("count.js");

/// The browser compiles the busy code during these writes. They are too fast to be recorded, so the pause lets the nodes
/// resume recording.
const WARM_UP: &str = "
    for (let n = 0; n < 400; n++) await tabraft.put('key', String(n));
    await new Promise((over) => setTimeout(over, 1000));";

/// The pointer's movement keeps the map's heartbeats moving.
const SET_RATE: &str = "
    clearInterval(window.writer);
    window.writes ??= { sent: 0, acknowledged: 0 };
    const write = () => tabraft.put('key', String(++writes.sent)).then(() => writes.acknowledged++);
    if (args) window.writer = setInterval(write, 1000 / args);
    dispatchEvent(new Event('pointermove'));";

/// Adds up the counts of the page and its workers. Three workers run nodes, and others may be spares.
const COUNTS: &str = "
    const [channel, reports] = [new BroadcastChannel('bench-counts'), []];
    const { acknowledged } = writes;
    channel.postMessage('report');
    await new Promise((complete) => (channel.onmessage = ({ data }) => data.messages && reports.push(data) === 4 && complete()));
    channel.close();
    const sum = (name) => reports.reduce((sum, counts) => sum + counts[name], 0);
    return [acknowledged, sum('flushes'), sum('messages')]";

/// What the visitor sees.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum View {
    None,
    Logs,
    Timeline,
    Messages,
    Inside,
    Windows,
}

impl View {
    pub const ALL: [Self; 6] = [
        Self::None,
        Self::Logs,
        Self::Timeline,
        Self::Messages,
        Self::Inside,
        Self::Windows,
    ];

    fn label(self) -> &'static str {
        match self {
            Self::None => "No views (`view=none`)",
            Self::Logs => "The map and *Logs*",
            Self::Timeline => "*Timeline*",
            Self::Messages => "*Messages*",
            Self::Inside => "*Inside a node*",
            Self::Windows => "A window for each node",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
enum Subject {
    /// The baseline's nodes run in the client's tab, or else in a tab each.
    Baseline {
        is_one_tab: bool,
    },
    Release(View),
    /// The build in `BENCH_BASELINE`.
    OtherRelease(View),
}

impl Subject {
    fn label(self) -> String {
        match self {
            Self::Baseline { is_one_tab: true } => "The baseline in one tab".into(),
            Self::Baseline { is_one_tab: false } => "The baseline with a tab for each node".into(),
            Self::Release(view) => view.label().into(),
            Self::OtherRelease(view) => format!("{}, in the other release", view.label()),
        }
    }

    fn baseline(self) -> Self {
        match self {
            Self::Baseline { .. } => self,
            Self::Release(view) | Self::OtherRelease(view) => Self::Baseline {
                is_one_tab: view != View::Windows,
            },
        }
    }

    fn is_counted(self) -> bool {
        matches!(
            self,
            Self::Baseline { is_one_tab: true }
                | Self::Release(View::None)
                | Self::OtherRelease(View::None)
        )
    }
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Turn {
    /// The CPU time per second at each of the [`RATES`].
    cpu_ms: [f64; 3],
    /// The flushes and the messages of one write, at the highest rate.
    per_write: Option<[f64; 2]>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Row {
    subject: Subject,
    turns: Vec<Turn>,
}

impl Row {
    pub fn is_of_other_release(&self) -> bool {
        matches!(self.subject, Subject::OtherRelease(_))
    }
}

pub async fn measure(options: &Options, progress: &Progress) -> Result<Vec<Row>> {
    let other = std::env::var_os("BENCH_BASELINE").map(PathBuf::from);
    let mut rows = Vec::<Row>::new();
    for &view in &options.views {
        let ours = Subject::Release(view);
        let theirs = other.is_some().then_some(Subject::OtherRelease(view));
        for subject in [ours.baseline(), ours].into_iter().chain(theirs) {
            if rows.iter().all(|row| row.subject != subject) {
                let turns = vec![];
                rows.push(Row { subject, turns });
            }
        }
    }
    for _ in 0..options.runs {
        for row in &mut rows {
            let build = other.clone().filter(|_| row.is_of_other_release());
            let build = build.unwrap_or_else(dist);
            let play = async |case: &Case| turn(case, &build, row.subject).await;
            let turn = play_for(Purpose::Animated, &build, play).await?;
            progress.say(&format!("{}: {turn:.1?}", row.subject.label()));
            row.turns.push(turn);
        }
    }
    Ok(rows)
}

async fn turn(case: &Case, build: &Path, subject: Subject) -> Result<Turn> {
    let client = match subject {
        Subject::Baseline { is_one_tab: false } => limit::start(case).await?,
        Subject::Baseline { is_one_tab: true } => baseline_in_one_tab(case).await?,
        Subject::Release(view) | Subject::OtherRelease(view) => open(case, build, view).await?,
    };
    if subject.is_counted() {
        client.execute(COUNT).await?;
    }
    client.execute(WARM_UP).await?;
    let (mut cpu_ms, mut per_write) = ([0.0; 3], None);
    for (rate, cpu_ms) in RATES.into_iter().zip(&mut cpu_ms) {
        client.run(SET_RATE, json!(rate)).await?;
        tokio::time::sleep(SETTLE).await;
        let counts = async || match subject.is_counted() && rate == RATES[0] {
            true => client.query::<[f64; 3]>(COUNTS).await.map(Some),
            false => Ok(None),
        };
        let before = counts().await?;
        *cpu_ms = cpu_ms_per_second(case).await?;
        if let Some((before, after)) = before.zip(counts().await?) {
            per_write = Some([1, 2].map(|n| (after[n] - before[n]) / (after[0] - before[0])));
        }
    }
    let is_complete = "return writes.acknowledged === writes.sent";
    ensure!(
        client.query::<bool>(is_complete).await?,
        "a write has no answer"
    );
    Ok(Turn { cpu_ms, per_write })
}

/// The CPU time of all of the browser's processes, over one [`SAMPLE`].
pub async fn cpu_ms_per_second(case: &Case) -> Result<f64> {
    let pids = case.browser.pids().await?;
    let (before, began) = (processor_time(&pids), std::time::Instant::now());
    tokio::time::sleep(SAMPLE).await;
    let used = processor_time(&pids).saturating_sub(before);
    Ok(1e3 * used.div_duration_f64(began.elapsed()))
}

async fn baseline_in_one_tab(case: &Case) -> Result<Tab> {
    let (tab, node) = (blank(case).await?, [COUNT, limit::NODE].concat());
    for id in 1..=3 {
        in_worker::<Value>(&tab, &node, json!(id)).await?;
    }
    tab.execute(limit::CLIENT).await?;
    Ok(tab)
}

/// Starts a cluster of three nodes, and returns the tab that is in front.
async fn open(case: &Case, build: &Path, view: View) -> Result<Tab> {
    case.server.serve_build(build);
    if view == View::None {
        case.server.behave(|path, bytes| {
            let is_loader = path.ends_with("worker_loader.js");
            let prelude = if is_loader { COUNT } else { "" };
            let bytes = [prelude.as_bytes(), &bytes.unwrap_or_default()].concat();
            Some(file(path, bytes))
        });
        return case.open_healthy(3, "&view=none").await;
    }
    let tab = case.open_healthy(3, "").await?;
    let button = match view {
        View::None | View::Logs => return Ok(tab),
        View::Timeline => "show-timeline",
        View::Messages => "show-diagram",
        View::Inside => "show-inside",
        View::Windows => {
            let (mut windows, _) = windows::spread(case, tab, 3, windows::Place::Windows).await?;
            return windows.pop().context("no window was opened");
        }
    };
    tab.press(button).await?;
    Ok(tab)
}

/// The medians, in Markdown. A ratio is the median of the rounds' ratios.
pub fn table(rows: &[Row]) -> String {
    let cell = |values: Vec<f64>, digits: usize| {
        median(values).map_or_else(String::new, |value| format!("{value:.digits$}"))
    };
    let mut text = "| CPU time in ms per second | Idle | 1 write a second | 20 writes a second | Ratio to the baseline at 20 writes | Flushes per write | Messages per write |\n|---|---|---|---|---|---|---|".to_owned();
    for row in rows {
        let turns = || row.turns.iter();
        let baselines = rows.iter().filter(|other| {
            other.subject == row.subject.baseline() && other.subject != row.subject
        });
        let ratios = turns()
            .zip(baselines.flat_map(|baseline| &baseline.turns))
            .map(|(ours, baseline)| ours.cpu_ms[0] / baseline.cpu_ms[0]);
        let cpu = [2, 1, 0].map(|n| cell(turns().map(|turn| turn.cpu_ms[n]).collect(), 0));
        let counts = [0, 1].map(|n| {
            let counted = turns().filter_map(|turn| turn.per_write);
            cell(counted.map(|counts| counts[n]).collect(), 1)
        });
        text += &format!(
            "\n| {} | {} | {} | {} |",
            row.subject.label(),
            cpu.join(" | "),
            cell(ratios.collect(), 2),
            counts.join(" | ")
        );
    }
    text
}
