//! Describes a plan, its progress and what it lacks.

use super::capture::{Capture, GAP_MAX_MS, Remark};
use crate::results::conditions::{describe_live_settings, describe_settings};
use crate::settings::{form, labels};
use crate::text::figures::count;
use model::experiments::repeat::{Action, Node, Plan, Progress, Verb, Ways};
use model::experiments::write_rate::WriteRate;
use model::settings::{Setting, Settings};
use model::{Change, DiskFault, LinkFault};

const NUMBERS: [&str; 9] = [
    "one", "two", "three", "four", "five", "six", "seven", "eight", "nine",
];
const ORDINALS: [&str; 4] = ["first", "second", "third", "fourth"];

/// One line in the list of a plan's steps.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    pub time: String,
    pub text: String,
}

/// What *Run it* will do.
pub fn introduction(plan: &Plan) -> String {
    let nodes = plan.settings.nodes as usize;
    format!(
        "It takes {}, and runs on {} real {} in a temporary cluster. Your own data stays as it is.",
        duration(plan.duration_ms),
        number(nodes),
        if nodes == 1 { "node" } else { "nodes" }
    )
}

/// How a run differs from the original.
pub fn caveat(plan: &Plan) -> String {
    let shortened = plan.is_shortened.then(|| shortened_gaps() + " ");
    shortened.unwrap_or_default() + "Real timing varies, so each run has its own figures."
}

/// The conditions at the start.
pub fn start(plan: &Plan) -> String {
    let mut parts = vec![capitalized(&describe_settings(&plan.settings))];
    parts.push(
        plan.writes
            .map_or("no writes".to_owned(), writes_per_second),
    );
    parts.join(", ")
}

pub fn steps(plan: &Plan) -> Vec<Line> {
    let mut settings = plan.settings.clone();
    let lines = plan.steps.iter().map(|step| Line {
        time: seconds(step.at_ms.into()),
        text: match &step.action {
            Action::Writes(None) => "Stop writing".to_owned(),
            Action::Writes(Some(rate)) => format!("Send {}", writes_per_second(*rate)),
            Action::Configure(change) => configure(change, &mut settings),
            Action::Nodes(verb, nodes) => act(*verb, &names(nodes, plan)),
            Action::Disk(node, fault) => disk(&names(&[*node], plan), fault),
            Action::Links(ways, fault) => links(ways, fault, plan),
            Action::HealAll => "Heal all links".to_owned(),
            Action::AddLearner => "Add a learner".to_owned(),
        },
    });
    lines.collect()
}

/// The settings that the visitor has fixed in this plan. `None` if there are none.
pub fn fixed(plan: &Plan, fixed: &Change) -> Option<String> {
    let settings = fixed.names().filter_map(Setting::named);
    let phrases = Vec::from_iter(settings.map(|setting| labels::phrase(setting, &plan.settings)));
    (!phrases.is_empty()).then(|| {
        format!(
            "Your own settings hold for the whole run: {}.",
            phrases.join(", ")
        )
    })
}

pub fn progress(progress: &Progress, plan: &Plan) -> String {
    let step = |position: usize| {
        let text = steps(plan).swap_remove(position).text;
        format!("Step {} of {}: {text}.", position + 1, plan.steps.len())
    };
    match progress {
        Progress::Waiting => String::new(),
        Progress::Preparing => "Preparing the cluster…".to_owned(),
        Progress::Running(0) => "The experiment has begun.".to_owned(),
        Progress::Running(done) => step(done - 1),
        Progress::Finished => "The experiment is over.".to_owned(),
        Progress::Stopped => "You stopped it. Its faults stay until you repair them.".to_owned(),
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
        [] => "Keep your own setting".to_owned(),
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

fn act(verb: Verb, nodes: &str) -> String {
    let words = match verb {
        Verb::Crash => "Crash",
        Verb::ShutDown => "Shut down",
        Verb::Restart => "Restart",
        Verb::Pause => "Pause",
        Verb::Resume => "Resume",
        Verb::Wipe => "Wipe the disk of",
        Verb::DamageWal => "Damage the last WAL record of",
        Verb::DamageSnapshot => "Damage the snapshot of",
        Verb::Lead => "Transfer the leadership to",
        Verb::Promote => "Promote",
        Verb::Remove => "Remove",
        Verb::Replace => "Replace",
    };
    format!("{words} {nodes}")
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

fn links(ways: &Ways, fault: &LinkFault, plan: &Plan) -> String {
    let group = |nodes: &[Node]| match nodes {
        [] => "the other nodes".to_owned(),
        _ => names(nodes, plan),
    };
    let (from, to) = (group(&ways.from), group(&ways.to));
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

/// "the leader and two followers". The order stays, because later steps count the nodes.
fn names(nodes: &[Node], plan: &Plan) -> String {
    let runs = nodes.chunk_by(|one, next| (*one, *next) == (Node::Follower, Node::Follower));
    let name = |run: &[Node]| match run[0] {
        Node::Leader => "the leader".to_owned(),
        Node::Follower if run.len() == 1 => "a follower".to_owned(),
        Node::Follower => format!("{} followers", number(run.len())),
        Node::OfStep { step, place } => {
            let is_alone = plan
                .steps
                .get(step)
                .is_none_or(|it| it.action.places() == 1);
            let role = plan
                .steps
                .get(step)
                .and_then(|it| it.action.nodes().get(place).copied());
            match ORDINALS.get(place) {
                _ if is_alone => format!("the node of step {}", step + 1),
                _ if role == Some(Node::Leader) => format!("the leader of step {}", step + 1),
                Some(ordinal) => format!("the {ordinal} node of step {}", step + 1),
                None => format!("the {}th node of step {}", place + 1, step + 1),
            }
        }
    };
    listed(runs.map(name).collect())
}

fn listed(mut parts: Vec<String>) -> String {
    let last = parts.pop().unwrap_or_default();
    if parts.is_empty() {
        last
    } else {
        format!("{} and {last}", parts.join(", "))
    }
}

fn writes_per_second(rate: WriteRate) -> String {
    count(rate.per_second().into(), "write", "writes") + " per second"
}

fn number(count: usize) -> String {
    let word = NUMBERS.get(count.wrapping_sub(1));
    word.map_or_else(|| count.to_string(), |word| (*word).to_owned())
}

fn seconds(ms: f64) -> String {
    format!("{} s", ms / 1_000.0)
}

fn duration(ms: u32) -> String {
    match u64::from(ms.div_ceil(1_000)) {
        seconds @ ..120 => count(seconds, "second", "seconds"),
        seconds => format!("about {} minutes", (seconds + 30) / 60),
    }
}

fn capitalized(text: &str) -> String {
    let (first, rest) = text.split_at_checked(1).unwrap_or(("", text));
    first.to_ascii_uppercase() + rest
}
