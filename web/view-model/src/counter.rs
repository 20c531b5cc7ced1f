//! What *Keep writing* shows of its ledger.

use std::iter::repeat_n;

use crate::text::figures::grouped;
use model::ledger::{Ledger, Outcome, PERIODS_MAX};

/// One for each of the last seconds, oldest first.
pub fn bars(ledger: &Ledger) -> Vec<Outcome> {
    let seconds = ledger
        .periods
        .iter()
        .rev()
        .flat_map(|(outcome, seconds)| repeat_n(*outcome, *seconds as usize));
    let mut bars = Vec::from_iter(seconds.take(PERIODS_MAX));
    bars.reverse();
    bars
}

pub fn is_waiting(ledger: &Ledger) -> bool {
    ledger.is_on
        && ledger
            .periods
            .back()
            .is_some_and(|(outcome, _)| outcome.is_wait())
}

/// What the page knows about the saved writes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Verdict {
    NoneLost,
    Lost(u64),
    /// So many went to a key that somebody else has taken.
    Unchecked(u64),
    /// The next saved write will tell.
    Unknown,
}

/// How many writes had been saved at the last sign of a loss. A page doesn't know what happened before it opened.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct Doubt(Option<u64>);

impl Doubt {
    pub fn next(self, ledger: &Ledger, is_majority_lost: bool) -> Self {
        let is_first = self.0.is_none() && ledger.revision > 0;
        if is_first || is_majority_lost {
            Self(Some(ledger.saved))
        } else {
            self
        }
    }

    /// Only a write that has just been saved shows that none is lost.
    pub fn verdict(self, ledger: &Ledger, now_ms: f64) -> Verdict {
        let is_checked = ledger.is_on
            && !ledger.is_stalled(now_ms)
            && self.0.is_some_and(|saved| saved < ledger.saved);
        match (ledger.lost, ledger.unchecked(), ledger.periods.back()) {
            (lost @ 1.., ..) => Verdict::Lost(lost),
            (_, unchecked @ 1.., _) => Verdict::Unchecked(unchecked),
            (.., Some((Outcome::Saved, _))) if is_checked => Verdict::NoneLost,
            _ => Verdict::Unknown,
        }
    }
}

pub fn total(ledger: &Ledger, verdict: Verdict) -> String {
    let rest = match verdict {
        Verdict::Lost(lost) if ledger.unchecked() > 0 => {
            format!(", {} or more lost", grouped(lost))
        }
        Verdict::Lost(lost) => format!(", {} lost", grouped(lost)),
        _ if is_waiting(ledger) => ", 1 waiting".to_owned(),
        Verdict::Unchecked(count) => format!(", {} unchecked", grouped(count)),
        Verdict::NoneLost => ", none lost".to_owned(),
        Verdict::Unknown if ledger.saved == 0 => return String::new(),
        Verdict::Unknown if ledger.is_on => ", not checked yet".to_owned(),
        Verdict::Unknown => String::new(),
    };
    format!("{} saved{rest}", grouped(ledger.saved))
}

/// The line below the bars.
pub fn remark(ledger: &Ledger, now_ms: f64) -> Option<String> {
    if ledger.is_stalled(now_ms) {
        return Some("Paused until a tab gets to write".to_owned());
    }
    let (first, key) = (Ledger::default().key(), ledger.key());
    last_wait(ledger)
        .or_else(|| (key != first).then(|| format!("“{first}” is taken, so it writes “{key}”")))
}

/// The last wait among the bars, with its present reason or, once it is over, its main one.
fn last_wait(ledger: &Ledger) -> Option<String> {
    bars(ledger).iter().find(|outcome| outcome.is_wait())?;
    let periods = ledger
        .periods
        .iter()
        .rev()
        .skip_while(|(outcome, _)| !outcome.is_wait());
    let mut wait = periods.take_while(|(outcome, _)| outcome.is_wait());
    let seconds: u64 = wait.clone().map(|(_, seconds)| seconds).sum();
    let (verb, (reason, _)) = if is_waiting(ledger) {
        ("Waiting", wait.next()?)
    } else {
        ("Waited", wait.max_by_key(|(_, seconds)| seconds)?)
    };
    let reason = match reason {
        Outcome::NoMajority => "no majority",
        Outcome::LinksCut => "links cut",
        Outcome::NoLeader => "no leader",
        Outcome::ArchiveFailed => "the archive fails",
        _ => "no answer",
    };
    Some(format!("{verb} {seconds} s: {reason}"))
}

#[test]
fn none_is_called_lost_or_safe_while_writes_wait() {
    let mut ledger = Ledger::default();
    (ledger.is_on, ledger.saved) = (true, 42);
    ledger.periods.extend([
        (Outcome::Saved, 42),
        (Outcome::NoMajority, 6),
        (Outcome::NoLeader, 1),
    ]);
    let words = |ledger: &Ledger| {
        [
            total(ledger, Doubt(Some(0)).verdict(ledger, 0.0)),
            last_wait(ledger).unwrap_or_default(),
        ]
    };
    assert_eq!(
        words(&ledger),
        ["42 saved, 1 waiting", "Waiting 7 s: no leader"]
    );
    ledger.periods.push_back((Outcome::Saved, 1));
    assert_eq!(
        words(&ledger),
        ["42 saved, none lost", "Waited 7 s: no majority"]
    );
    ledger.periods.push_back((Outcome::Saved, 29));
    ledger.lost = 2;
    assert_eq!(words(&ledger), ["42 saved, 2 lost", ""]);
}
