//! The kinds of steps from which a visitor chooses. They are those of the nodes' and the links' menus, as far as a link stores them.

use crate::map::impairment::ImpairmentKind as Links;
use crate::nodes::verb::Verb as MenuVerb;
use crate::settings::form;
use model::experiments::fault::Failure;
use model::experiments::repeat::{Action, Node, Step, Verb, Ways};
use model::settings::{Setting, Settings};
use model::{Change, DiskFault, LinkFault};

#[derive(Clone, Copy, PartialEq)]
pub enum Kind {
    Nodes(Verb),
    Links(Links),
    HealAll,
    Disk(MenuVerb),
    AddLearner,
    Configure,
    Writes,
}

const SLOW_DISK: MenuVerb = MenuVerb::SlowDisk {
    delay_ms: Failure::DEFAULT_DELAY_MS,
};

/// Each kind with its heading and its label.
pub const KINDS: [(&str, &str, Kind); 28] = [
    ("Nodes", "Crash", Kind::Nodes(Verb::Crash)),
    (
        "Nodes",
        model::label!(shut_down),
        Kind::Nodes(Verb::ShutDown),
    ),
    ("Nodes", "Restart", Kind::Nodes(Verb::Restart)),
    ("Nodes", "Pause", Kind::Nodes(Verb::Pause)),
    ("Nodes", "Resume", Kind::Nodes(Verb::Resume)),
    ("Links", "Cut links", Kind::Links(Links::Cut)),
    ("Links", "Make links flap", Kind::Links(Links::Flapping)),
    ("Links", "Delay messages", Kind::Links(Links::Slow)),
    ("Links", "Lose messages", Kind::Links(Links::Lossy)),
    ("Links", "Double messages", Kind::Links(Links::Doubling)),
    ("Links", "Mix faults of links", Kind::Links(Links::Mixed)),
    ("Links", "Heal some links", Kind::Links(Links::Works)),
    ("Links", "Heal all links", Kind::HealAll),
    ("Disks", "Slow a disk down", Kind::Disk(SLOW_DISK)),
    ("Disks", "Make a disk hang", Kind::Disk(MenuVerb::HangDisk)),
    ("Disks", "Make a disk full", Kind::Disk(MenuVerb::FullDisk)),
    (
        "Disks",
        "Fail disk writes",
        Kind::Disk(MenuVerb::FailNextWrite),
    ),
    ("Disks", "Repair a disk", Kind::Disk(MenuVerb::RepairDisk)),
    ("Disks", "Corrupt a WAL", Kind::Nodes(Verb::DamageWal)),
    (
        "Disks",
        "Corrupt a snapshot",
        Kind::Nodes(Verb::DamageSnapshot),
    ),
    ("Disks", "Erase a disk", Kind::Nodes(Verb::Wipe)),
    (
        "Members",
        "Transfer the leadership",
        Kind::Nodes(Verb::Lead),
    ),
    ("Members", "Add a learner", Kind::AddLearner),
    ("Members", "Promote", Kind::Nodes(Verb::Promote)),
    ("Members", "Remove", Kind::Nodes(Verb::Remove)),
    ("Members", "Replace", Kind::Nodes(Verb::Replace)),
    ("Cluster", "Change a setting", Kind::Configure),
    ("Cluster", "Change the writes", Kind::Writes),
];

impl Kind {
    pub fn of(action: &Action) -> Self {
        match action {
            Action::Nodes(verb, _) => Self::Nodes(*verb),
            Action::Links(_, fault) => Self::Links(Links::from_fault(fault)),
            Action::HealAll => Self::HealAll,
            Action::Disk(_, fault) if fault.full => Self::Disk(MenuVerb::FullDisk),
            Action::Disk(_, fault) if fault.delay_ms >= DiskFault::HANG_MS => {
                Self::Disk(MenuVerb::HangDisk)
            }
            Action::Disk(_, fault) if fault.delay_ms > 0.0 => Self::Disk(SLOW_DISK),
            Action::Disk(_, fault) if fault.fail_next > 0 => Self::Disk(MenuVerb::FailNextWrite),
            Action::Disk(..) => Self::Disk(MenuVerb::RepairDisk),
            Action::AddLearner => Self::AddLearner,
            Action::Configure(_) => Self::Configure,
            Action::Writes(_) => Self::Writes,
        }
    }

    pub fn label(self) -> &'static str {
        let found = KINDS.iter().find(|(.., kind)| *kind == self);
        found.map_or("", |(_, label, _)| label)
    }

    /// An action of this kind with the usual numbers. It keeps the nodes of the `old` one.
    pub fn action(self, old: &Action, settings: &Settings) -> Action {
        let mut nodes = match old {
            Action::Links(ways, _) if !ways.from.is_empty() => ways.from.clone(),
            _ => old.nodes(),
        };
        if nodes.is_empty() {
            nodes.push(Node::Follower);
        }
        match self {
            Self::Nodes(verb) => Action::Nodes(verb, nodes),
            Self::Links(kind) => {
                let ways = match old {
                    Action::Links(ways, _) => ways.clone(),
                    _ => Ways {
                        from: nodes,
                        to: Vec::new(),
                        is_two_way: true,
                    },
                };
                let usual = kind.fault(|measure| measure.typed(&LinkFault::default()));
                Action::Links(ways, usual.unwrap_or_default())
            }
            Self::HealAll => Action::HealAll,
            Self::Disk(verb) => Action::Disk(nodes[0], verb.fault()),
            Self::AddLearner => Action::AddLearner,
            Self::Configure => {
                let pre_vote = Setting::named("pre_vote");
                Action::Configure(
                    pre_vote
                        .map(|it| first_change(it, settings))
                        .unwrap_or_default(),
                )
            }
            Self::Writes => Action::Writes(None),
        }
    }
}

/// How a step first changes a setting. A switch is toggled, and any other setting keeps its value until the visitor types one.
pub fn first_change(setting: &Setting, settings: &Settings) -> Change {
    let value = match form::is_on(setting, settings) {
        Some(_) => form::toggled(setting, settings).to_owned(),
        None => setting.get(settings),
    };
    Change::of(&[(setting.name, &value)])
}

/// The step that most likely follows: the repair of the last one, the same fault for the next node, or else a first fault.
pub fn likely_after(steps: &[Step]) -> Action {
    let position = steps.len().saturating_sub(1);
    let last = steps.last().map_or(&Action::HealAll, |step| &step.action);
    if let [.., fault, _] = steps
        && let Action::Nodes(Verb::Restart | Verb::Resume, _) = last
        && let Action::Nodes(verb @ (Verb::Crash | Verb::ShutDown | Verb::Pause), _) = fault.action
    {
        return Action::Nodes(verb, vec![Node::Follower]);
    }
    let places = 0..last.places();
    let same = Vec::from_iter(places.map(|place| Node::OfStep {
        step: position,
        place,
    }));
    match last {
        Action::Nodes(Verb::Crash | Verb::ShutDown, _) => Action::Nodes(Verb::Restart, same),
        Action::Nodes(Verb::Pause, _) => Action::Nodes(Verb::Resume, same),
        Action::Nodes(Verb::Wipe, _) => Action::Nodes(Verb::Replace, same),
        Action::AddLearner => Action::Nodes(Verb::Promote, same),
        Action::Disk(_, fault) if fault.kind().is_some() => {
            Action::Disk(same[0], DiskFault::default())
        }
        Action::Links(_, fault) if *fault != LinkFault::default() => Action::HealAll,
        _ => Action::Nodes(Verb::Crash, vec![Node::Leader]),
    }
}
