//! The words for faults, conditions and trials.

use crate::settings::form::{PAUSES, TIMING};
use crate::settings::labels;
use crate::text::figures::{count, grouped, seconds};
use model::account::list::Situation;
use model::api::status::NODES_MAX;
use model::experiments::fault::{Failure, Fault, Who};
use model::experiments::measure::plan::Question;
use model::experiments::measure::row::{Discarded, Election, Outcome, Row};
use model::label;
use model::settings::{ALL, Behaviour, Setting, Settings};

pub const UNTIL_REPAIRED: &str = "until repaired";
pub const NO_RECOVERY: &str = "no recovery";
/// Explains the columns of a table.
pub const LEGEND: &str = "Downtime is the longest time in which writes were waiting and none was acknowledged. It is measured again from the repair until all nodes follow one leader. p50 is the median latency, and p99 the 99th percentile.";

/// Follows "The leader".
pub fn verb(fault: Fault) -> &'static str {
    match fault {
        Fault::None => "doesn't fail",
        Fault::Crash => "crashes",
        Fault::Stop => "shuts down",
        Fault::Pause => "is paused",
        Fault::Cut => "is cut off",
        Fault::Deaf => "can't receive",
        Fault::Link => "loses one link",
        Fault::Flap => "has a flapping network",
        Fault::SlowDisk => "has a slow disk",
        Fault::HungDisk => "has a hung disk",
        Fault::ClosedTab => "loses its tab",
    }
}

/// The subject of a sentence.
pub fn noun(failure: Failure) -> &'static str {
    match failure.fault {
        Fault::None => "no fault",
        Fault::Crash => "a crash",
        Fault::Stop => "a clean shutdown",
        Fault::Pause => "a pause",
        Fault::Cut => "a cut-off leader",
        Fault::Deaf => "a leader that can't receive",
        Fault::Link => "a broken link",
        Fault::Flap => "a flapping network",
        Fault::SlowDisk => "a slow disk",
        Fault::HungDisk => "a hung disk",
        Fault::ClosedTab => "a closed tab",
    }
}

/// What a fault does, for the form.
pub fn meaning(fault: Fault) -> &'static str {
    match fault {
        Fault::None => "Shows how long writes take without a fault.",
        Fault::Crash => "The node ends at once, and loses its memory.",
        Fault::Stop => "The node ends cleanly, like a planned restart.",
        Fault::Pause => "The node freezes, and keeps its memory.",
        Fault::Cut => "All Raft messages to and from the node are lost.",
        Fault::Deaf => "The node can still send, but hears nothing.",
        Fault::Link => "The leader and one follower lose contact.",
        Fault::Flap => "The node's links go down and come back, twice.",
        Fault::SlowDisk => "Each of the node's disk writes is delayed.",
        Fault::HungDisk => "None of the node's disk writes finishes.",
        Fault::ClosedTab => "Each failure that you cause is a trial.",
    }
}

/// An estimate: "about 35 s", "about 2 min".
pub fn about(ms: f64) -> String {
    if ms <= 90_000.0 {
        format!("about {} s", 5.0 * (ms / 5_000.0).round().max(1.0))
    } else {
        format!("about {} min", (ms / 60_000.0).round())
    }
}

/// The rows of a comparison, without the one that only shows the machine's noise beside them.
pub fn subjects(rows: &[Row]) -> impl Iterator<Item = &Row> {
    rows.iter().skip(usize::from(
        rows.len() > 1 && rows[0].failure.fault == Fault::None,
    ))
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
        Fault::Flap => format!("{who}'s network flaps"),
        Fault::SlowDisk => format!("{who}'s disk is slow"),
        Fault::HungDisk => format!("{who}'s disk hangs"),
        Fault::ClosedTab => format!("{who}'s tab is closed"),
        _ => format!("{who} {}", verb(fault)),
    }
}

/// `fault` is that of [`Question::Servers`].
pub fn question(question: Question, fault: Fault) -> &'static str {
    match question {
        Question::Servers if matches!(fault, Fault::Crash | Fault::None) => {
            "What does a leader's crash cost, here and on ordinary servers?"
        }
        Question::Servers => "What does this failure cost, here and on ordinary servers?",
        Question::Rules => "What do pre-vote and check quorum prevent?",
        Question::Flapping => "Does pre-vote cure a flapping network?",
        Question::Worst => "Which failure of the leader is worst?",
        Question::Timeout => "What does the election timeout change?",
        Question::SlowDisk => "Does one slow disk hurt?",
        Question::Loss => "What do lost messages cost?",
    }
}

/// One condition of a row, and whether a row needs to name it.
type Part = (String, bool);

/// The same conditions for every row, in the same order.
fn parts(row: &Row) -> Vec<Part> {
    let (of, (settings, rest)) = (&row.conditions, row.conditions.settings());
    let behaviour = settings.closest_behaviour();
    let defaults = Settings::default();
    let preset = defaults
        .changed(&defaults.change_only_behaviour(behaviour))
        .unwrap_or(defaults);
    let timeout = of.timeout_ms as f64 / 1_000.0;
    let either =
        |is_so: bool, yes: &str, no: &str| (if is_so { yes } else { no }.to_owned(), is_so);
    let mut parts = vec![
        (count(of.nodes as u64, "node", "nodes"), true),
        (behaviour.label().to_lowercase(), true),
    ];
    let with_preset = setting_words(&settings).zip(setting_words(&preset));
    parts.extend(with_preset.map(|(own, usual)| {
        let is_named = own != usual;
        (own, is_named)
    }));
    parts.extend([
        (
            format!("election timeout {timeout}–{} s", 2.0 * timeout),
            true,
        ),
        (
            format!("{} ms one-way delay", of.link_delay_ms),
            of.link_delay_ms > 0.0,
        ),
        (format!("{} % message loss", of.loss_pct), of.loss_pct > 0.0),
        (
            format!("{} ms disk delay", grouped(row.failure.delay_ms)),
            row.failure.delay_ms > 0,
        ),
        (
            format!("in {}", count(row.tabs as u64, "tab", "tabs")),
            row.tabs > 1,
        ),
        either(row.by_hand, "caused by you", "caused automatically"),
        either(!rest.is_empty(), &rest.join(", "), "nothing else unusual"),
    ]);
    parts
}

/// The settings that have no part of their own.
fn setting_words(settings: &Settings) -> impl Iterator<Item = String> {
    let has_part = |name| ["cluster", "nodes", "rules"].contains(&name) || TIMING.contains(&name);
    let others = ALL.iter().filter(move |setting| !has_part(setting.name));
    // Times are counted in ticks, so they would differ from the preset's whenever the election timeout does.
    let is_default_time = |setting: &Setting| {
        PAUSES.contains(&setting.name) && setting.get(settings) == setting.get(&Settings::default())
    };
    others.map(move |setting| {
        if is_default_time(setting) {
            format!("{}: default", labels::label(setting).to_lowercase())
        } else {
            labels::phrase(setting, settings)
        }
    })
}

/// Its size, behaviour and timeout, and what differs from that behaviour.
fn conditions(row: &Row) -> Vec<String> {
    parts(row)
        .into_iter()
        .filter_map(|(words, is_named)| is_named.then_some(words))
        .collect()
}

pub fn common_conditions(rows: &[Row]) -> Vec<String> {
    rows.iter()
        .map(conditions)
        .reduce(|mut common, other| {
            common.retain(|part| other.contains(part));
            common
        })
        .unwrap_or_default()
}

/// The conditions of a row that the `other` doesn't have.
pub fn contrast(row: &Row, other: &Row) -> Vec<String> {
    parts(row)
        .into_iter()
        .zip(parts(other))
        .filter(|(own, other)| own.0 != other.0 && (own.1 || other.1))
        .map(|(own, _)| own.0)
        .collect()
}

/// What sets a row apart from the `common` conditions of its comparison.
pub fn details(row: &Row, common: &[String]) -> Vec<String> {
    let (of, mut parts) = (&row.conditions, conditions(row));
    parts.retain(|part| !common.contains(part));
    let notes = [
        (
            row.question == Some(Question::Rules) && of.behaviour.is_some(),
            "with pre-vote and check quorum",
        ),
        (
            row.question == Some(Question::Flapping) && of.behaviour.is_some(),
            "with pre-vote",
        ),
        (
            row.failure.fault == Fault::None
                && of.link_delay_ms + of.loss_pct == 0.0
                && of
                    .other
                    .iter()
                    .all(|setting| setting == "disk_handover=off"),
            "this machine's normal delays",
        ),
        (
            row.counted().any(|trial| trial.revived),
            "restarted automatically",
        ),
    ];
    parts.extend(
        notes
            .into_iter()
            .filter(|(is_so, _)| *is_so)
            .map(|(_, note)| note.to_owned()),
    );
    parts
}

/// The conditions of a measurement that its link doesn't have, as a sentence. Empty if it has all.
pub fn link_lacks(situation: &Situation, tabs: usize) -> String {
    // A measurement repairs the other faults before it begins.
    let has_slow_links =
        situation.faults.links != situation.faults.clone().without_slow_links().links;
    let lacking = [
        (has_slow_links, "the delays and losses of single links"),
        (!situation.learners.is_empty(), "the learners"),
        (
            situation.voters.len() as u64 > NODES_MAX,
            "some of the voters",
        ),
        (tabs > 1, "the spread of the nodes over several tabs"),
    ];
    let lacking = Vec::from_iter(
        lacking
            .iter()
            .filter(|(is_so, _)| *is_so)
            .map(|(_, words)| *words),
    );
    match lacking[..] {
        [] => String::new(),
        _ => format!(
            "The result also depends on what the link lacks: {}.",
            lacking.join(", and ")
        ),
    }
}

pub fn trial_wait(trial: &Outcome) -> String {
    match trial.discarded {
        Some(_) => "not counted".to_owned(),
        None if trial.outlasted_repair => NO_RECOVERY.to_owned(),
        None => wait(trial.wait_ms),
    }
}

pub fn wait(ms: Option<u64>) -> String {
    ms.map_or(UNTIL_REPAIRED.to_owned(), |ms| seconds(ms as f64))
}

pub fn discarded(why: Discarded) -> &'static str {
    match why {
        Discarded::LateTimer => "this page was too busy to write on time",
        Discarded::Disturbed => "something else changed in the cluster",
        Discarded::Load => concat!("a load or “", label!(keep_writing), "” ran beside it"),
        Discarded::NotInjected => "the fault could not be caused",
    }
}

/// `place` counts from 0.
pub fn trial(place: usize, trial: &Outcome) -> String {
    let after = trial
        .wait_after_repair_ms
        .filter(|ms| trial.discarded.is_none() && trial.wait_ms.is_some_and(|during| *ms > during));
    let after = after.map(|ms| format!(", and {} after the repair", seconds(ms as f64)));
    format!(
        "Trial {}: {}{}",
        place + 1,
        trial_wait(trial),
        after.unwrap_or_default()
    )
}

/// What a trial's figures don't say.
pub fn trial_note(trial: &Outcome) -> Option<String> {
    if let Some(why) = trial.discarded {
        return Some(format!(
            "This trial is not counted, because {}.",
            discarded(why)
        ));
    }
    let election_ms = trial.election.map(Election::wait_ms);
    let note = if trial.outlasted_repair {
        "Writes didn't resume, not even after the fault was repaired."
    } else if trial.until_repaired {
        "Writes didn't resume until the fault was repaired."
    } else if election_ms.is_none() {
        "No new leader was seen in this trial."
    } else if election_ms == trial.wait_ms {
        return None;
    } else if election_ms > trial.wait_ms {
        "This election came after the fault was repaired."
    } else {
        "This election didn't cause the trial's downtime, which came at another moment."
    };
    Some(note.to_owned())
}

/// What doesn't carry over from a row to real servers.
pub fn caveats(row: &Row) -> impl Iterator<Item = &'static str> + use<> {
    let has_crashed = row.failure.who == Who::Leader
        && matches!(row.failure.fault, Fault::Crash | Fault::ClosedTab);
    let all = [
        (
            row.question == Some(Question::Rules),
            "Pre-vote keeps a node that can't win from starting a new term. Check quorum makes a leader without a majority step down.",
        ),
        (
            row.failure.fault == Fault::Flap && !row.by_hand,
            "The node's links were down for four election timeouts, then up for four, and did so twice in each trial.",
        ),
        (
            has_crashed
                && row.conditions.nodes > 2
                && matches!(
                    row.conditions.behaviour,
                    Some(Behaviour::Tabs | Behaviour::Servers)
                ),
            concat!(
                "“",
                label!(browser_tabs),
                "” are told of a crash at once. “",
                label!(ordinary_servers),
                "” are the same nodes, but wait for their election timeout."
            ),
        ),
        (
            row.trials.iter().any(|trial| trial.election.is_some()),
            "This page's client learns of a new leader at once. Real clients also wait for their own timeouts.",
        ),
        (
            row.conditions.loss_pct > 0.0,
            "Links drop whole Raft messages. That isn't packet loss, which TCP turns into delay.",
        ),
        (
            matches!(row.failure.fault, Fault::SlowDisk | Fault::HungDisk),
            "Disk results are specific to tabraft: its leader keeps sending heartbeats while it waits for its disk. etcd's leader doesn't, so its followers replace it if a flush outlasts the election timeout.",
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
        Some(key) => format!("The acknowledged write “{key}” was lost."),
        None if all == 0 => {
            "No write was acknowledged, so none could be checked for loss.".to_owned()
        }
        None if checked < all => format!(
            "Only {} of {} acknowledged writes could be checked for loss.",
            grouped(checked),
            grouped(all)
        ),
        None => format!("None of the {} acknowledged writes was lost.", grouped(all)),
    };
    let noise = trials
        - subjects(rows)
            .map(|row| row.trials.len() as u64)
            .sum::<u64>();
    let noise = (noise > 0).then(|| format!(", {noise} of them without a fault"));
    format!(
        "{}{}. {verdict}",
        count(trials, "trial", "trials"),
        noise.unwrap_or_default()
    )
}
