//! The bars of *Keep writing*, one for each of the last seconds, and the line below them. They show the same
//! [writes](crate::history::writes) as the timeline.

use crate::history::History;
use crate::history::moment::PRESENT;
use crate::history::writes::{LAG_MAX_MS, Outage};
use crate::replay::outage::{has_majority, leader_at};
use crate::results::row::Row;
use crate::text::figures::seconds;
use model::experiments::ledger::Ledger;
use model::experiments::write_rate::WriteRate;

const BARS_MAX: u32 = 30;
const SECOND_MS: f64 = 1_000.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bar {
    Acknowledged,
    Downtime,
    /// No tab was both writing and awake.
    Unknown,
    /// The ledger has found that an acknowledged write is lost.
    Lost,
}

/// What the recording says about the cluster during a downtime.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    NoMajority,
    NoLeader,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Seconds {
    /// Oldest first.
    pub bars: Vec<Bar>,
    /// Describes the downtime that still lasts, or else the longest one among the bars.
    pub remark: Option<String>,
    pub cause: Option<Cause>,
}

impl Seconds {
    /// While the counter is off, they stay as they were at its last write.
    pub fn new(history: &History, rows: &[Row], ledger: &Ledger, now_ms: f64) -> Self {
        let writes = &history.writes;
        let observed = writes.observed(0.0, f64::INFINITY);
        let Some((&(first_ms, _), &(_, last_ms))) = observed.first().zip(observed.last()) else {
            return Self::default();
        };
        let to_ms = if ledger.is_on {
            last_ms.max(now_ms - LAG_MAX_MS)
        } else {
            last_ms.min(ledger.ticked_ms() + SECOND_MS)
        };
        let last_start_ms = (to_ms / SECOND_MS).floor() * SECOND_MS;
        let starts_ms = (0..BARS_MAX)
            .rev()
            .map(|age| last_start_ms - f64::from(age) * SECOND_MS);
        let mut outages =
            writes.outages(last_start_ms - f64::from(BARS_MAX - 1) * SECOND_MS, to_ms);
        outages.retain(|outage| writes.is_notable(outage));
        let bar = |from_ms: f64| {
            let second = from_ms..from_ms + SECOND_MS;
            if second.contains(&ledger.lost_ms) {
                Bar::Lost
            } else if writes
                .observed(second.start, second.end.next_down())
                .is_empty()
            {
                Bar::Unknown
            } else if outages
                .iter()
                .any(|it| it.from_ms < second.end && it.to_ms > second.start)
            {
                Bar::Downtime
            } else if writes
                .acknowledged(second.start - LAG_MAX_MS, second.end)
                .is_empty()
            {
                Bar::Unknown
            } else {
                Bar::Acknowledged
            }
        };
        let bars = starts_ms
            .filter(|from_ms| from_ms + SECOND_MS > first_ms)
            .map(bar)
            .collect();
        let lasting = outages
            .last()
            .filter(|it| ledger.is_on && !it.is_over && now_ms - it.to_ms < LAG_MAX_MS);
        let longest = || {
            outages
                .iter()
                .max_by(|one, other| one.length_ms().total_cmp(&other.length_ms()))
        };
        let (remark, cause) = match (lasting, longest()) {
            _ if ledger.is_stalled(now_ms) => (
                Some("The counter waits until the browser lets a tab write".to_owned()),
                None,
            ),
            (Some(outage), _) => {
                let whole = (outage.length_ms() / SECOND_MS).floor();
                let at_least = if outage.is_observed() {
                    ""
                } else {
                    "at least "
                };
                let cause = cause_at(history, PRESENT);
                let words = format!("No write for {at_least}{whole} s{}", because(cause, None));
                ((outage.length_ms() >= SECOND_MS).then_some(words), cause)
            }
            (None, Some(outage)) => {
                let without_majority_ms = without_majority_ms(rows, outage);
                let cause = without_majority_ms
                    .map(|_| Cause::NoMajority)
                    .or_else(|| cause_at(history, outage.from_ms.midpoint(outage.to_ms)));
                // While the counter is off, nothing would update the age.
                let age = ledger.is_on.then(|| {
                    format!(
                        ", {:.0} s ago",
                        (now_ms - outage.to_ms).max(0.0) / SECOND_MS
                    )
                });
                let (figure, age) = (outage.figure(), age.unwrap_or_default());
                (
                    Some(format!(
                        "{figure} of downtime{age}{}",
                        because(cause, without_majority_ms)
                    )),
                    cause,
                )
            }
            (None, None) => (None, None),
        };
        let remark = match remark {
            Some(remark) if !ledger.is_on => Some(format!("While it was on: {remark}")),
            None if ledger.is_on && ledger.rate == WriteRate::Fast => {
                Some("Only one write per second is counted here".to_owned())
            }
            remark => remark,
        };
        Self {
            bars,
            remark,
            cause,
        }
    }
}

fn cause_at(history: &History, at_ms: f64) -> Option<Cause> {
    if history.first_ms().is_none_or(|first_ms| at_ms < first_ms) {
        return None;
    }
    if !has_majority(history, at_ms) {
        return Some(Cause::NoMajority);
    }
    leader_at(history, at_ms)
        .is_none()
        .then_some(Cause::NoLeader)
}

/// How long the cluster had no majority, if that was the case once during the outage.
fn without_majority_ms(rows: &[Row], outage: &Outage) -> Option<f64> {
    let overlaps = |row: &&Row| {
        row.at_ms <= outage.to_ms
            && row
                .majority_returned_ms()
                .is_some_and(|ms| ms >= outage.from_ms)
    };
    match Vec::from_iter(rows.iter().filter(overlaps))[..] {
        [row] => row.without_majority_ms(),
        _ => None,
    }
}

fn because(cause: Option<Cause>, for_ms: Option<f64>) -> String {
    match (cause, for_ms) {
        (None, _) => String::new(),
        (Some(Cause::NoLeader), _) => ": no leader".to_owned(),
        (Some(Cause::NoMajority), None) => ": no majority".to_owned(),
        (Some(Cause::NoMajority), Some(ms)) => format!(": no majority for {}", seconds(ms)),
    }
}
