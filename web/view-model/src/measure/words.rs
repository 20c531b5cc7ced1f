//! The words for faults, conditions and trials.

use crate::text::figures::{count, grouped, seconds};
use model::measure::conditions::Conditions;
use model::measure::fault::{Failure, Fault, Who};
use model::measure::plan::Question;
use model::measure::row::{Discarded, Outcome, Row};
use model::measure::trace::Period;
use model::settings::Behaviour;

pub const UNTIL_REPAIRED: &str = "until repaired";

/// Follows "The leader".
pub fn verb(fault: Fault) -> &'static str {
    match fault {
        Fault::None => "doesn't fail",
        Fault::Crash => "crashes",
        Fault::Stop => "is stopped",
        Fault::Pause => "is paused",
        Fault::Cut => "is cut off",
        Fault::Deaf => "can't receive",
        Fault::Link => "loses one link",
        Fault::SlowDisk => "has a slow disk",
        Fault::HungDisk => "has a hung disk",
        Fault::ClosedTab => "loses its tab",
    }
}

/// Labels the time for which a node has a fault.
pub fn state(
    &Period {
        node,
        fault,
        loss_pct,
        ..
    }: &Period,
) -> String {
    let state = match fault {
        Fault::None if loss_pct > 0.0 => return format!("{loss_pct} % loss"),
        Fault::None => return "no fault".to_owned(),
        Fault::Crash | Fault::Stop | Fault::ClosedTab => "down",
        Fault::Pause => "paused",
        Fault::Cut => "cut off",
        Fault::Deaf => "can't receive",
        Fault::Link => "link cut",
        Fault::SlowDisk => "slow disk",
        Fault::HungDisk => "hung disk",
    };
    format!("node {node} {state}")
}

pub fn title(row: &Row) -> String {
    let Failure { who, fault, .. } = row.failure;
    let who = if who == Who::Leader {
        "Leader"
    } else {
        "Follower"
    };
    match fault {
        Fault::None if row.conditions.loss_pct > 0.0 => "No node fails".to_owned(),
        Fault::None => "Nothing fails".to_owned(),
        Fault::Link if row.failure.who == Who::Follower => {
            "Link between followers breaks".to_owned()
        }
        Fault::SlowDisk => format!("{who}'s disk is slow"),
        Fault::HungDisk => format!("{who}'s disk hangs"),
        Fault::ClosedTab => format!("{who}'s tab is closed"),
        _ => format!("{who} {}", verb(fault)),
    }
}

/// `fault` is that of [`Question::Servers`].
pub fn question(question: Question, fault: Fault) -> &'static str {
    match question {
        Question::Servers if fault == Fault::Crash => {
            "What does a leader's crash cost, here and on ordinary servers?"
        }
        Question::Servers => "What does this failure cost, here and on ordinary servers?",
        Question::Rules => "What do pre-vote and check quorum prevent?",
        Question::Worst => "Which failure of the leader is worst?",
        Question::Timeout => "What does the election timeout change?",
        Question::SlowDisk => "Does one slow disk hurt?",
        Question::Loss => "What do lost messages cost?",
    }
}

/// The conditions that every row has.
pub fn main_conditions(of: &Conditions) -> [String; 3] {
    let timeout = of.timeout_ms as f64 / 1_000.0;
    [
        count(of.nodes as u64, "node", "nodes"),
        of.behaviour
            .map_or("custom rules", Behaviour::label)
            .to_lowercase(),
        format!("timeout {timeout}–{} s", 2.0 * timeout),
    ]
}

/// What sets a row apart, except for the `usual` conditions.
pub fn details(row: &Row, usual: &[String]) -> String {
    let (of, revived) = (&row.conditions, row.counted().any(|trial| trial.revived));
    let is_noise = row.failure.fault == Fault::None
        && of.link_delay_ms + of.loss_pct == 0.0
        && of.other.is_empty();
    let parts = [
        (of.link_delay_ms > 0.0).then(|| format!("{} ms link delay", of.link_delay_ms)),
        (of.loss_pct > 0.0).then(|| format!("{} % of messages lost", of.loss_pct)),
        (row.tabs > 1).then(|| format!("in {} tabs", row.tabs)),
        is_noise.then(|| "this machine's noise".to_owned()),
        row.by_hand.then(|| "by hand".to_owned()),
        revived.then(|| "restarted by the page".to_owned()),
    ];
    let delay =
        (row.failure.delay_ms > 0).then(|| format!("by {} ms", grouped(row.failure.delay_ms)));
    let main = main_conditions(of)
        .into_iter()
        .filter(|part| !usual.contains(part));
    Vec::from_iter(
        delay
            .into_iter()
            .chain(main)
            .chain(parts.into_iter().flatten())
            .chain(of.other.clone()),
    )
    .join(", ")
}

pub fn wait(ms: Option<u64>) -> String {
    ms.map_or(UNTIL_REPAIRED.to_owned(), |ms| seconds(ms as f64))
}

pub fn discarded(why: Discarded) -> &'static str {
    match why {
        Discarded::LateTimer => "this page was too busy to write on time",
        Discarded::Disturbed => "something else changed in the cluster",
        Discarded::Load => "a load or “Keep writing” ran beside it",
        Discarded::NotInjected => "the fault could not be caused",
    }
}

/// `place` counts from 0.
pub fn trial(place: usize, trial: &Outcome) -> String {
    let result = if trial.discarded.is_some() {
        "doesn't count".to_owned()
    } else {
        wait(trial.wait_ms)
    };
    format!("Trial {}: {result}", place + 1)
}

/// What doesn't carry over from a row to real servers.
pub fn caveats(row: &Row) -> impl Iterator<Item = &'static str> + use<> {
    let has_crashed = row.failure.who == Who::Leader
        && matches!(row.failure.fault, Fault::Crash | Fault::ClosedTab);
    let all = [
        (
            has_crashed
                && row.conditions.nodes > 2
                && matches!(
                    row.conditions.behaviour,
                    Some(Behaviour::Tabs | Behaviour::Servers)
                ),
            "Browser tabs are told of a crash. “Ordinary servers” are the same nodes without that help, so they wait for a timeout.",
        ),
        (
            row.trials.iter().any(|trial| trial.election.is_some()),
            "This client learns of a new leader at once. Real clients add their own timeouts.",
        ),
        (
            row.conditions.loss_pct > 0.0,
            "Links drop whole Raft messages. That isn't packet loss, which TCP turns into delay.",
        ),
        (
            matches!(row.failure.fault, Fault::SlowDisk | Fault::HungDisk),
            "Disk rows are tabraft's own: its leader answers only after its own flush, and hands over after four election timeouts.",
        ),
    ];
    all.into_iter()
        .filter_map(|(applies, line)| applies.then_some(line))
}

/// Says how a measurement has ended.
pub fn summary(rows: &[Row]) -> String {
    let sum = |of: fn(&Row) -> u64| rows.iter().map(of).sum::<u64>();
    let (trials, checked, all) = (
        sum(|row| row.trials.len() as u64),
        sum(|row| row.checked),
        sum(|row| row.acknowledged),
    );
    let verdict = match rows.iter().find_map(|row| row.missing.first()) {
        _ if trials == 0 => return "No trial was finished.".to_owned(),
        Some(key) => format!("The acknowledged write “{key}” is lost."),
        None if checked < all => format!(
            "Only {} of {} acknowledged writes could be read back.",
            grouped(checked),
            grouped(all)
        ),
        None => format!("All {} acknowledged writes were read back.", grouped(all)),
    };
    format!("{}. {verdict}", count(trials, "trial", "trials"))
}
