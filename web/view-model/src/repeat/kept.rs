//! What the browser keeps of a run: its steps, its timeline and its rows.
//!
//! That is a stored format, a [frame](tabraft::frame) of the kind `KeptRun`. A change of any type in it needs a new version.

use serde::{Deserialize, Serialize};
use tabraft::frame::{self, Kind};

use super::totals::Totals;
use super::words;
use crate::history::History;
use crate::history::writes::{Group, Outage};
use crate::results::row::Row;
use crate::results::saved::SavedList;
use crate::text::figures::seconds;
use crate::time_bar::axis::Span;
use crate::timeline::lanes::Lane;
use crate::timeline::marks::Mark;
use crate::timeline::{STALLED_MIN_MS, Timeline};
use model::account::list::{Deed, Done};
use model::experiments::ledger::Checked;
use model::experiments::repeat::cast::Cast;
use model::experiments::repeat::link::run_name;
use model::experiments::repeat::visit::RunId;
use model::experiments::repeat::{Plan, Progress};
use model::{Actor, ClusterAction};

/// Writes are stored in this many parts of a millisecond.
const PARTS: f64 = 10.0;

/// What is known of a run besides the recording.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Facts {
    pub id: RunId,
    /// The first run of its experiment.
    pub experiment: RunId,
    /// The run to whose figures it adds, if *Run both again* has made it.
    pub repeats: Option<RunId>,
    /// Counts the runs of an experiment from 0, and decides its letter.
    pub number: u32,
    /// Empty unless somebody has chosen one.
    pub name: String,
    /// The text of its plan.
    pub steps: String,
    /// Such as "build 5f3a in Firefox 140".
    pub software: String,
    /// In Unix milliseconds.
    pub from_ms: f64,
    pub to_ms: f64,
    pub cast: Cast,
    pub checked: Option<Checked>,
}

/// Why a run isn't what its plan says.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
enum Flaw {
    Stopped,
    /// The step at this position couldn't be done.
    Failed(usize),
    Disturbed(Disturbance),
}

/// What somebody else, or the browser, did to a run's cluster.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Disturbance {
    Action,
    Load,
    Move,
    ClosedTab,
    FrozenNode,
}

impl Disturbance {
    /// `None` for a link's own steps, and for the starts of nodes, which those cause too.
    pub fn of(done: &Done) -> Option<Self> {
        Some(match done.deed {
            Deed::Asked {
                by: Actor::Link, ..
            }
            | Deed::Started { .. } => return None,
            Deed::Asked {
                action: ClusterAction::MoveToTab(_),
                ..
            }
            | Deed::Moved { .. } => Self::Move,
            Deed::Asked { .. } => Self::Action,
            Deed::Load => Self::Load,
            Deed::TabEnded { .. } => Self::ClosedTab,
            Deed::Frozen { .. } => Self::FrozenNode,
        })
    }

    fn words(self) -> &'static str {
        match self {
            Self::Action => "a fault, a repair or a setting that isn't among its steps",
            Self::Load => "a generated load",
            Self::Move => "a node's move to another tab",
            Self::ClosedTab => "the end of a tab that ran a node",
            Self::FrozenNode => "the browser, which froze a node",
        }
    }
}

/// A [`Group`] in few bytes. Its times count from the run's start, and then from each other.
type Packed = [u32; 6];

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Stored {
    facts: Facts,
    flaw: Option<Flaw>,
    acknowledged: Vec<Packed>,
    failed: Vec<Packed>,
    outages: Vec<Outage>,
    unknown: Vec<(f64, f64)>,
    stalled_ms: f64,
    lanes: Vec<Lane>,
    rows: SavedList,
}

#[derive(Clone, Debug)]
pub struct KeptRun {
    stored: Stored,
    pub plan: Plan,
    pub rows: Vec<Row>,
    acknowledged: Vec<Group>,
    failed: Vec<Group>,
    pub(super) totals: Totals,
}

/// Only its name can change.
impl PartialEq for KeptRun {
    fn eq(&self, other: &Self) -> bool {
        self.facts() == other.facts()
    }
}

impl KeptRun {
    /// Takes the run's time out of the recording. `None` if the facts have no valid plan.
    pub fn new(facts: Facts, progress: &Progress, history: &History, rows: &[Row]) -> Option<Self> {
        let Facts { from_ms, to_ms, .. } = facts;
        let span = Span { from_ms, to_ms };
        let rows = Vec::from_iter(rows.iter().filter(|row| span.holds(row.at_ms)).cloned());
        let mut timeline = Timeline::new(history, &rows, span);
        // The total must include what the rows count. A handover's row can have a downtime that is too short for a shade.
        for outage in rows.iter().flat_map(|row| &row.downtime.outages) {
            if let Err(position) = timeline
                .outages
                .binary_search_by(|it| it.from_ms.total_cmp(&outage.from_ms))
            {
                timeline.outages.insert(position, *outage);
            }
        }
        let mut done = history
            .actions
            .entries()
            .iter()
            .filter(|done| span.holds(done.at_ms));
        let flaw = match *progress {
            Progress::Failed { step, .. } => Some(Flaw::Failed(step.unwrap_or_default())),
            Progress::Finished => done.find_map(Disturbance::of).map(Flaw::Disturbed),
            _ => Some(Flaw::Stopped),
        };
        let packed = |groups: &[Group]| groups.iter().map(|group| pack(group, from_ms)).collect();
        let outages = timeline.outages.iter().map(|outage| {
            let unknown = history
                .writes
                .unknown(outage.from_ms, to_ms.min(outage.to_ms));
            Outage {
                to_ms: to_ms.min(outage.to_ms),
                unknown_ms: outage
                    .unknown_ms
                    .min(unknown.map(|gap| gap.1 - gap.0).sum()),
                is_over: outage.is_over && outage.to_ms <= to_ms,
                ..*outage
            }
        });
        Self::open(Stored {
            facts,
            flaw,
            acknowledged: packed(timeline.acknowledged),
            failed: packed(timeline.failed),
            outages: outages.collect(),
            unknown: timeline.unknown,
            stalled_ms: timeline.stalled_ms,
            lanes: timeline.lanes,
            rows: SavedList::new(&rows, history),
        })
    }

    /// `None` for damaged bytes, and for those of a newer build.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        Self::open(frame::decode(Kind::KeptRun, bytes).ok()?)
    }

    pub fn encode(&self) -> Vec<u8> {
        frame::encode(Kind::KeptRun, &self.stored)
    }

    fn open(stored: Stored) -> Option<Self> {
        let unpacked = |all: &[Packed]| {
            all.iter()
                .map(|it| unpack(*it, stored.facts.from_ms))
                .collect()
        };
        let mut run = Self {
            plan: Plan::parse(&stored.facts.steps).ok()?,
            rows: stored.rows.clone().into_rows(),
            acknowledged: unpacked(&stored.acknowledged),
            failed: unpacked(&stored.failed),
            totals: Totals::default(),
            stored,
        };
        run.totals = Totals::new(&run.timeline());
        Some(run)
    }

    pub fn facts(&self) -> &Facts {
        &self.stored.facts
    }

    /// With an empty name, it is named by how it differs again.
    pub fn renamed(&self, name: &str) -> Self {
        let mut run = self.clone();
        run.stored.facts.name = run_name(name);
        run
    }

    pub fn timeline(&self) -> Timeline<'_> {
        let Facts { from_ms, to_ms, .. } = self.stored.facts;
        Timeline {
            span: Span { from_ms, to_ms },
            zero_ms: from_ms,
            acknowledged: &self.acknowledged,
            failed: &self.failed,
            outages: self.stored.outages.clone(),
            unknown: self.stored.unknown.clone(),
            stalled_ms: self.stored.stalled_ms,
            is_shared: true,
            lanes: self.stored.lanes.clone(),
            marks: self.rows.iter().map(Mark::new).collect(),
        }
    }

    /// A moment of the run, counted from its start.
    pub fn time(&self, at_ms: f64) -> String {
        words::seconds(((at_ms - self.facts().from_ms) / 100.0).round() * 100.0)
    }

    /// Why its figures may not be those of its plan. The words follow "It", and have no full stop.
    pub fn flaw(&self) -> Option<String> {
        let stalled_ms = self.stored.stalled_ms;
        Some(match self.stored.flaw {
            Some(Flaw::Stopped) => format!("was stopped after {}", self.time(self.facts().to_ms)),
            Some(Flaw::Failed(step)) => format!("ended early, because step {} failed", step + 1),
            Some(Flaw::Disturbed(by)) => format!("was disturbed by {}", by.words()),
            None if stalled_ms >= STALLED_MIN_MS => {
                format!(
                    "measured nothing for {}, because the tab was too busy or frozen",
                    seconds(stalled_ms)
                )
            }
            None => return None,
        })
    }
}

fn pack(group: &Group, start_ms: f64) -> Packed {
    let parts = |ms: f64| (ms * PARTS).round() as u32;
    [
        parts(group.from_ms - start_ms),
        parts(group.to_ms - group.from_ms),
        parts(group.slowest_sent_ms - group.from_ms),
        parts(group.fastest_ms.into()),
        parts((group.slowest_ms - group.fastest_ms).into()),
        group.writes,
    ]
}

fn unpack([times @ .., writes]: Packed, start_ms: f64) -> Group {
    let [from_ms, length_ms, slowest_after_ms, fastest_ms, spread_ms] =
        times.map(|parts| f64::from(parts) / PARTS);
    Group {
        from_ms: start_ms + from_ms,
        to_ms: start_ms + from_ms + length_ms,
        writes,
        fastest_ms: fastest_ms as f32,
        slowest_ms: (fastest_ms + spread_ms) as f32,
        slowest_sent_ms: start_ms + from_ms + slowest_after_ms,
    }
}
