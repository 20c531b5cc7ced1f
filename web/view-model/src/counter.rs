//! What *Keep writing* shows of its ledger.

use std::iter::repeat_n;

use crate::text::figures::{count, grouped};
use model::experiments::ledger::{Ledger, Outcome, PERIODS_MAX, TICK_MS};
use model::experiments::write_rate::WriteRate;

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
        _ if ledger.is_waiting() => ", 1 waiting".to_owned(),
        Verdict::Unchecked(_) => ", no loss found".to_owned(),
        Verdict::NoneLost => ", none lost".to_owned(),
        Verdict::Unknown if ledger.saved == 0 => return String::new(),
        Verdict::Unknown if ledger.is_on => ", not checked yet".to_owned(),
        Verdict::Unknown => String::new(),
    };
    format!("{} committed{rest}", grouped(ledger.saved))
}

/// The line below the bars.
pub fn remark(ledger: &Ledger, rate: WriteRate, now_ms: f64) -> Option<String> {
    if ledger.is_stalled(now_ms) {
        return Some("The counter waits until the browser lets a tab write".to_owned());
    }
    // The faster writes measure a downtime more exactly, and the list gives their figure.
    if rate == WriteRate::Fast && ledger.is_on && !ledger.is_waiting() {
        return Some("Only one write per second is counted here".to_owned());
    }
    main_wait(ledger, now_ms)
}

/// What is behind the [`total`]: how the counter finds a loss, and which writes it can't check.
pub fn details(ledger: &Ledger) -> String {
    let (first, key) = (Ledger::default().key(), ledger.key());
    let mut text = format!(
        "Each write adds 1 to the key “{key}”, and checks that it still has the last committed number."
    );
    if key != first {
        text += &format!(" The counter left “{first}”, because somebody else wrote that key.");
    }
    if ledger.unchecked() > 0 {
        let writes = count(ledger.unchecked(), "earlier write", "earlier writes");
        text += &format!(" So {writes} can no longer be checked.");
    }
    text
}

/// The present wait, or else the longest one among the bars.
fn main_wait(ledger: &Ledger, now_ms: f64) -> Option<String> {
    let (words, reason) = if ledger.is_waiting() {
        let periods = ledger
            .periods
            .iter()
            .rev()
            .take_while(|(outcome, _)| outcome.is_wait());
        (
            format!(
                "No write for {} s",
                periods.map(|(_, seconds)| seconds).sum::<u64>()
            ),
            ledger.periods.back()?.0,
        )
    } else {
        let recent = ledger
            .waits
            .iter()
            .filter(|wait| now_ms - wait.ended_ms < PERIODS_MAX as f64 * TICK_MS);
        let wait = recent.max_by(|a, b| a.ms.total_cmp(&b.ms))?;
        // While the counter is off, nothing would update the age.
        let age = ledger
            .is_on
            .then(|| format!(", {:.0} s ago", (now_ms - wait.ended_ms) / 1_000.0));
        (
            format!(
                "{:.1} s of downtime{}",
                wait.ms / 1_000.0,
                age.unwrap_or_default()
            ),
            wait.reason,
        )
    };
    let reason = match reason {
        Outcome::NoMajority => "no majority",
        Outcome::LinksCut => "links cut",
        Outcome::NoLeader => "no leader",
        Outcome::ArchiveFailed => "the archive fails",
        _ => "no answer",
    };
    Some(format!("{words}: {reason}"))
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
            main_wait(ledger, 0.0).unwrap_or_default(),
        ]
    };
    assert_eq!(
        words(&ledger),
        ["42 committed, 1 waiting", "No write for 7 s: no leader"]
    );
    ledger.periods.push_back((Outcome::Saved, 1));
    assert_eq!(words(&ledger), ["42 committed, none lost", ""]);
    ledger.periods.push_back((Outcome::Saved, 29));
    ledger.lost = 2;
    assert_eq!(words(&ledger), ["42 committed, 2 lost", ""]);
}

#[test]
fn a_short_wait_shows_but_does_not_replace_a_long_one() {
    let mut ledger = Ledger::default();
    ledger.switch(Some(WriteRate::Slow));
    let mut write = |second: u32, ms: u32, reason| {
        for tick in second..=second + ms / 1_000 {
            ledger.tick("A", f64::from(tick) * TICK_MS, reason);
        }
        let [sent_ms, now_ms] = [second * 1_000, second * 1_000 + ms].map(f64::from);
        while let Some(step) = ledger.step_for("A") {
            ledger.on_answer(&step, sent_ms, now_ms);
            ledger.on_value(
                &step,
                step.swap
                    .map(|(_, next)| next.to_string())
                    .as_deref()
                    .map(str::as_bytes),
            );
        }
        (
            bars(&ledger).iter().filter(|bar| bar.is_wait()).count(),
            remark(&ledger, WriteRate::Slow, now_ms).unwrap_or_default(),
        )
    };
    assert_eq!(write(1, 10, Outcome::NoAnswer), (0, String::new()));
    assert_eq!(
        write(2, 700, Outcome::LinksCut),
        (1, "0.7 s of downtime, 0 s ago: links cut".to_owned())
    );
    write(3, 6_300, Outcome::NoMajority);
    assert_eq!(
        write(11, 300, Outcome::NoAnswer),
        (8, "6.3 s of downtime, 2 s ago: no majority".to_owned())
    );
}
