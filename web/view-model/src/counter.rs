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

/// Only a write that has just been saved shows that none is lost.
pub fn total(ledger: &Ledger) -> String {
    let saved = grouped(ledger.saved);
    match (ledger.lost, ledger.periods.back()) {
        (1.., _) => format!("{saved} saved, {} lost", grouped(ledger.lost)),
        _ if is_waiting(ledger) => format!("{saved} saved, 1 waiting"),
        (_, Some((Outcome::Saved, _))) if ledger.is_on => format!("{saved} saved, none lost"),
        _ if ledger.saved == 0 => String::new(),
        _ => format!("{saved} saved"),
    }
}

/// The line below the bars.
pub fn remark(ledger: &Ledger, now_ms: f64) -> Option<String> {
    if ledger.is_stalled(now_ms) {
        return Some("Paused until a tab gets to write".to_owned());
    }
    let (first, key) = (Ledger::default().key(), ledger.key());
    last_wait(ledger)
        .or_else(|| (key != first).then(|| format!("“{first}” is yours, so it writes “{key}”")))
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
    let words = |ledger: &Ledger| [total(ledger), last_wait(ledger).unwrap_or_default()];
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
