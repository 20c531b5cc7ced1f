//! Describes a plan, its progress and what it lacks.

use super::capture::{Capture, GAP_MAX_MS, Remark};
use super::names::Names;
use crate::results::conditions::{describe_live_settings, describe_settings};
use crate::settings::{form, labels};
use crate::text::figures::count;
use model::experiments::repeat::visit::Queue;
use model::experiments::repeat::{Action, Plan, Progress, Verb, Ways};
use model::experiments::write_rate::WriteRate;
use model::settings::{Setting, Settings};
use model::{Change, DiskFault, LinkFault};

/// About how long it takes to load the page, to start a cluster, and to check a run's writes.
const BETWEEN_RUNS_MS: u32 = 3_000;

/// One line in the list of a plan's steps.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Line {
    pub time: String,
    pub text: String,
}

/// What a visitor should know before a run. `is_first` says that the experiment has had none yet.
pub fn introduction(plan: &Plan, is_first: bool) -> String {
    let sentences = [
        is_first.then(|| "Each run gets a new, temporary cluster of real nodes. Your own data stays as it is.".to_owned()),
        (!plan.has_writes()).then(|| "Without writes, a run measures no downtime.".to_owned()),
        (is_first && plan.is_shortened).then(shortened_gaps),
    ];
    Vec::from_iter(sentences.into_iter().flatten()).join(" ")
}

pub fn start_line(plan: &Plan) -> Line {
    Line {
        time: "Start".to_owned(),
        text: start(plan),
    }
}

pub fn end_line(plan: &Plan) -> Line {
    Line {
        time: seconds(plan.duration_ms.into()),
        text: "End the run".to_owned(),
    }
}

/// The conditions at the start.
pub fn start(plan: &Plan) -> String {
    let settings = describe_settings(&plan.settings);
    format!("{}, {settings}, {}", size(plan), writes(plan.writes))
}

pub(super) fn size(plan: &Plan) -> String {
    count(plan.settings.nodes, "node", "nodes")
}

pub fn steps(plan: &Plan) -> Vec<Line> {
    let (names, mut settings) = (Names::new(plan), plan.settings.clone());
    let lines = plan.steps.iter().enumerate().map(|(position, step)| {
        let places = 0..step.action.places();
        let nodes = Vec::from_iter(places.map(|place| names.at((position, place)).words.clone()));
        let text = match &step.action {
            Action::Writes(None) => "Stop writing".to_owned(),
            Action::Writes(rate) => format!("Send {}", writes(*rate)),
            Action::Configure(change) => configure(change, &mut settings),
            Action::Nodes(verb, _) => format!("{} {}", verb_words(*verb), listed(nodes)),
            Action::Disk(_, fault) => disk(&nodes[0], fault),
            Action::Links(ways, fault) => links(ways, fault, &nodes),
            Action::HealAll => "Heal all links".to_owned(),
            Action::AddLearner => format!("Add {} as a learner", nodes[0]),
        };
        let time = seconds(step.at_ms.into());
        Line { time, text }
    });
    lines.collect()
}

/// How long these runs take together: "about 3 minutes".
pub fn time_of(plans: &[&Plan], rounds: usize) -> String {
    let round_ms: u32 = plans
        .iter()
        .map(|plan| plan.duration_ms + BETWEEN_RUNS_MS)
        .sum();
    match rounds as u64 * u64::from(round_ms) / 1_000 {
        seconds @ ..90 => format!("about {} seconds", seconds.next_multiple_of(5)),
        seconds => format!("about {} minutes", (seconds + 30) / 60),
    }
}

/// Which of several runs this is. Empty for a single one.
pub fn turn(queue: &Queue) -> String {
    match queue.orders.len() {
        1 => String::new(),
        all => format!("Run {} of {all}.", queue.position + 1),
    }
}

pub fn progress(progress: &Progress, plan: &Plan) -> String {
    let step = |position: usize| {
        let text = steps(plan).swap_remove(position).text;
        format!("Step {} of {}: {text}.", position + 1, plan.steps.len())
    };
    match progress {
        Progress::Waiting => String::new(),
        Progress::Preparing => "Starting a new cluster…".to_owned(),
        Progress::Running(0) => "The run has begun.".to_owned(),
        Progress::Running(done) => step(done - 1),
        Progress::Finished => "The run is over.".to_owned(),
        Progress::Stopped => "The run was stopped.".to_owned(),
        Progress::Failed { step: None, why } => format!("It could not begin. {why}"),
        Progress::Failed {
            step: Some(position),
            why,
        } => {
            format!(
                "It stopped at step {}, “{}”. {why}",
                position + 1,
                steps(plan)[*position].text
            )
        }
    }
}

/// What the link leaves out or repeats differently, as sentences.
pub fn remarks(capture: &Capture) -> Vec<String> {
    let sentence = |remark: &Remark| match remark {
        Remark::Earlier => concat!(
            "What was done before this tab was loaded, or before you pressed “",
            model::label!(clear),
            "” here, is left out. The link starts with the faults that were left."
        ),
        Remark::Dropped => {
            "The first actions are left out, because this tab no longer remembers them."
        }
        Remark::Unanswered => {
            "An action has got no answer, so the link may not do what that action did."
        }
        Remark::OtherMembers => "Some changes of the members are left out.",
        Remark::NoLeader => {
            "Your cluster had no leader when the list began, but the link begins with one."
        }
        Remark::Lesson => "Lessons and measurements are left out.",
        Remark::Load => "The generated load is left out.",
        Remark::ClosedTab => "A closed tab becomes a crash of its nodes.",
        Remark::MovedNode => "Moves to other tabs are left out.",
        Remark::FrozenNode => "The browser's freezing of a node is left out.",
        Remark::Snapshot => "Snapshots that you took are left out.",
        Remark::Archive => "Faults and restores of the archive are left out.",
        Remark::DamagedWal => "Damage to a WAL always hits its last record.",
        Remark::StrayRepair => "A restart is left out, because no step brings that node down.",
    };
    let sentences = capture
        .remarks
        .iter()
        .map(|remark| sentence(remark).to_owned());
    sentences
        .chain(capture.plan.is_shortened.then(shortened_gaps))
        .collect()
}

fn shortened_gaps() -> String {
    format!(
        "Long gaps without a step are shortened to {}.",
        seconds(GAP_MAX_MS)
    )
}

/// Applies the change to `settings`, and describes it.
fn configure(change: &Change, settings: &mut Settings) -> String {
    let after = settings
        .changed(change)
        .unwrap_or_else(|_| settings.clone());
    *settings = after;
    let changed = Vec::from_iter(change.names().filter_map(Setting::named));
    match changed[..] {
        [setting] if let Some(is_on) = form::is_on(setting, settings) => {
            format!(
                "Switch {} “{}”",
                if is_on { "on" } else { "off" },
                labels::label(setting)
            )
        }
        [setting] if setting.name != "rules" => {
            format!("Set {}", labels::phrase(setting, settings))
        }
        _ => format!(
            "Change the settings to {}",
            describe_live_settings(settings)
        ),
    }
}

fn verb_words(verb: Verb) -> &'static str {
    match verb {
        Verb::Crash => "Crash",
        Verb::ShutDown => "Shut down",
        Verb::Restart => "Restart",
        Verb::Pause => "Pause",
        Verb::Resume => "Resume",
        Verb::Wipe => "Erase the disk of",
        Verb::DamageWal => "Corrupt the last WAL record of",
        Verb::DamageSnapshot => "Corrupt the newest snapshot of",
        Verb::Lead => "Transfer the leadership to",
        Verb::Promote => "Promote",
        Verb::Remove => "Remove",
        Verb::Replace => "Replace",
    }
}

fn disk(node: &str, fault: &DiskFault) -> String {
    let mut parts = Vec::new();
    if fault.delay_ms >= DiskFault::HANG_MS {
        parts.push("hang".to_owned());
    } else if fault.delay_ms > 0.0 {
        parts.push(format!("take {} ms longer for each write", fault.delay_ms));
    }
    if fault.full {
        parts.push("refuse writes as if it were full".to_owned());
    }
    if fault.fail_next > 0 {
        parts.push(format!(
            "fail {}",
            count(fault.fail_next.into(), "write", "writes")
        ));
    }
    if parts.is_empty() {
        format!("Repair the disk of {node}")
    } else {
        format!("Make the disk of {node} {}", listed(parts))
    }
}

/// `names` are those of the senders, and then those of the receivers.
fn links(ways: &Ways, fault: &LinkFault, names: &[String]) -> String {
    let [from, to] = <[_; 2]>::from(names.split_at(ways.from.len())).map(|group| match group {
        [] => "the other nodes".to_owned(),
        _ => listed(group.to_vec()),
    });
    let is_around = ways.is_two_way && ways.to.is_empty();
    let noun = if (ways.from.len(), ways.to.len()) == (1, 1) {
        "link"
    } else {
        "links"
    };
    let links = if is_around && ways.from.len() == 1 {
        format!("the links of {from}")
    } else if ways.is_two_way && ways.from.len() + ways.to.len() == 2 && !is_around {
        format!("the {noun} between {from} and {to}")
    } else if ways.is_two_way {
        format!("the {noun} in both directions from {from} to {to}")
    } else {
        format!("the {noun} from {from} to {to}")
    };
    let figures = [
        (fault.delay_ms, "ms delay"),
        (fault.jitter_ms, "ms jitter"),
        (fault.loss_pct, "% loss"),
        (fault.duplicate_pct, "% duplicates"),
    ];
    let set = figures.iter().filter(|(figure, _)| *figure > 0.0);
    let mut parts = Vec::from_iter(set.map(|(figure, words)| format!("{figure} {words}")));
    if fault.is_cut() && is_around {
        format!("Cut off {from} from the others")
    } else if fault.is_cut() {
        format!("Cut {links}")
    } else if let Some(flapping) = fault.flapping {
        let [down, up] = [flapping.down_ms, flapping.up_ms].map(|ms| seconds(ms.into()));
        parts.insert(0, format!("{down} down, {up} up"));
        format!("Make {links} flap: {}", parts.join(", "))
    } else if parts.is_empty() {
        format!("Heal {links}")
    } else {
        format!("Give {links} {}", listed(parts))
    }
}

pub(super) fn listed(mut parts: Vec<String>) -> String {
    let last = parts.pop().unwrap_or_default();
    if parts.is_empty() {
        last
    } else {
        format!("{} and {last}", parts.join(", "))
    }
}

pub(super) fn writes(rate: Option<WriteRate>) -> String {
    match rate {
        Some(rate) => count(rate.per_second().into(), "write", "writes") + " per second",
        None => "no writes".to_owned(),
    }
}

/// "5 s", "0.25 s".
pub fn seconds(ms: f64) -> String {
    format!("{} s", ms / 1_000.0)
}
