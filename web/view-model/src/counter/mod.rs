//! What *Keep writing* shows of its ledger: how many writes were committed, and whether any was lost. [`seconds`] has its bars.

pub mod seconds;

use crate::text::figures::{count, grouped};
use model::experiments::ledger::Ledger;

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
        match (ledger.lost, ledger.unchecked(), ledger.is_confirmed) {
            (lost @ 1.., ..) => Verdict::Lost(lost),
            (_, unchecked @ 1.., _) => Verdict::Unchecked(unchecked),
            (.., true) if is_checked => Verdict::NoneLost,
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
        _ if ledger.is_waiting => ", 1 waiting".to_owned(),
        Verdict::Unchecked(_) => ", no loss found".to_owned(),
        Verdict::NoneLost => ", none lost".to_owned(),
        Verdict::Unknown if ledger.saved == 0 => return String::new(),
        Verdict::Unknown if ledger.is_on => ", not checked yet".to_owned(),
        Verdict::Unknown => String::new(),
    };
    format!("{} committed{rest}", grouped(ledger.saved))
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

#[test]
fn none_is_called_lost_or_safe_while_writes_wait() {
    let mut ledger = Ledger::default();
    (ledger.is_on, ledger.saved, ledger.is_waiting) = (true, 42, true);
    let words = |ledger: &Ledger| total(ledger, Doubt(Some(0)).verdict(ledger, 0.0));
    assert_eq!(words(&ledger), "42 committed, 1 waiting");
    (ledger.is_waiting, ledger.is_confirmed) = (false, true);
    assert_eq!(words(&ledger), "42 committed, none lost");
    ledger.lost = 2;
    assert_eq!(words(&ledger), "42 committed, 2 lost");
}
