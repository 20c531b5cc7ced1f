//! The form for one part of a plan. [`edit`](super::edit) takes what the visitor enters.

use std::ops::Range;

use super::kind::{KINDS, Kind};
use super::names::{Names, Place};
use super::words;
use crate::map::impairment::{ImpairmentKind, MEASURES, Measure};
use crate::settings::{self, Unit, form, labels};
use model::api::status::NODES_MAX;
use model::experiments::repeat::{Action, Node, Plan, Step, text};
use model::experiments::write_rate::WriteRate;
use model::settings::{Behaviour, Setting, Settings};
use model::{Change, DiskFault, LinkFault};

/// The values of a node's list that aren't the position of a [name](Names::all).
pub(super) const LEADER: &str = "leader";
pub(super) const FOLLOWER: &str = "follower";
pub(super) const NONE: &str = "none";
pub(super) const BOTH_WAYS: &str = "both";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    Start,
    Step(usize),
    End,
}

/// What a field changes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Key {
    Time,
    Writes,
    Preset,
    /// The value of the setting with this name.
    Setting(&'static str),
    /// Which setting a step changes instead of this one. The empty name adds a setting.
    Instead(&'static str),
    Kind,
    /// A place among a step's nodes, or among the receivers of its links. The place after the last adds a node.
    Node {
        is_receiver: bool,
        place: usize,
    },
    Direction,
    Link(Measure),
    DiskDelay,
    FailedWrites,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Field {
    pub key: Key,
    pub label: &'static str,
    pub value: String,
    pub input: Input,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    Number {
        unit: &'static str,
    },
    /// Entering any value toggles it.
    Switch {
        is_on: bool,
    },
    List(Vec<Choice>),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Choice {
    /// Empty in a list without headings.
    pub heading: &'static str,
    pub value: String,
    pub label: String,
}

impl Key {
    /// For `data-testid`. No two fields of a part have the same.
    pub fn hook(self) -> String {
        let name = match self {
            Self::Setting(name) => name.to_owned(),
            Self::Instead(name) => format!("instead-{name}"),
            Self::Node { is_receiver, place } => {
                format!("{}-{place}", if is_receiver { "to" } else { "node" })
            }
            Self::Link(measure) => measure.label().to_owned(),
            other => format!("{other:?}"),
        };
        format!("plan-{}", name.to_ascii_lowercase().replace('_', "-"))
    }
}

/// Empty for a step that the plan doesn't have.
pub fn fields(plan: &Plan, part: Part) -> Vec<Field> {
    match part {
        Part::Start => of_start(plan),
        Part::Step(position) if position < plan.steps.len() => of_step(plan, position),
        Part::Step(_) => Vec::new(),
        Part::End => vec![time(plan.duration_ms)],
    }
}

/// The settings that the first `steps` steps leave.
pub(super) fn settings_after(plan: &Plan, steps: usize) -> Settings {
    let change = |settings: Settings, step: &Step| match &step.action {
        Action::Configure(change) => settings.changed(change).unwrap_or(settings),
        _ => settings,
    };
    plan.steps[..steps]
        .iter()
        .fold(plan.settings.clone(), change)
}

fn of_start(plan: &Plan) -> Vec<Field> {
    let settings = &plan.settings;
    let sizes = (1..=NODES_MAX).map(|size| choice(&size.to_string(), &size.to_string()));
    let preset = settings.behaviour();
    let presets = Behaviour::ALL.map(|it| choice(it.name(), it.label()));
    let changed = preset
        .is_none()
        .then(|| choice("", &labels::preset(settings)));
    let mut fields = vec![
        list(
            Key::Setting("nodes"),
            "Nodes",
            &settings.nodes.to_string(),
            sizes.collect(),
        ),
        writes(plan.writes),
        list(
            Key::Preset,
            "Preset",
            preset.map_or("", Behaviour::name),
            presets.into_iter().chain(changed).collect(),
        ),
    ];
    let groups = [
        form::EXTENSIONS,
        form::TIMING,
        form::OPTIMIZATIONS,
        form::OWN_EXTENSIONS,
        &["archive", "durability"],
        form::SNAPSHOTS,
        form::PAUSES,
    ];
    let offered = groups
        .into_iter()
        .flat_map(|group| form::offered(group, settings));
    let in_force = offered.filter(|setting| !form::is_ignored(setting, settings));
    fields.extend(in_force.map(|setting| of_setting(setting, settings)));
    fields
}

fn of_step(plan: &Plan, position: usize) -> Vec<Field> {
    let step = &plan.steps[position];
    let kinds = KINDS.iter().map(|(heading, label, _)| Choice {
        heading,
        ..choice(label, label)
    });
    let kind = list(
        Key::Kind,
        "Action",
        Kind::of(&step.action).label(),
        kinds.collect(),
    );
    let mut fields = vec![time(step.at_ms), kind];
    let group = |label, is_receiver, places, may_be_empty| {
        let group = Group {
            names: Names::new(plan),
            position,
            named: step.action.nodes().len(),
            places,
            is_receiver,
            may_be_empty,
        };
        group.fields(label)
    };
    match &step.action {
        Action::Nodes(_, nodes) => fields.extend(group("Node", false, 0..nodes.len(), false)),
        Action::Disk(_, fault) => {
            fields.extend(group("Node", false, 0..1, false).into_iter().take(1));
            fields.extend(of_disk(fault));
        }
        Action::Links(ways, fault) => {
            let (senders, all) = (ways.from.len(), ways.from.len() + ways.to.len());
            fields.extend(of_link(fault));
            fields.extend(group("From", false, 0..senders, !ways.to.is_empty()));
            fields.extend(group("To", true, senders..all, !ways.from.is_empty()));
            let value = if ways.is_two_way { BOTH_WAYS } else { "one" };
            let choices = vec![choice(BOTH_WAYS, "both"), choice("one", "only this one")];
            fields.push(list(Key::Direction, "Direction", value, choices));
        }
        Action::Configure(change) => {
            fields.extend(of_change(change, &settings_after(plan, position + 1)))
        }
        Action::Writes(rate) => fields.push(writes(*rate)),
        Action::HealAll | Action::AddLearner => {}
    }
    fields
}

/// The nodes of a step, or those on one side of its links.
struct Group<'a> {
    names: Names<'a>,
    position: usize,
    /// How many nodes the whole step names, and which of these places are the group's.
    named: usize,
    places: Range<usize>,
    is_receiver: bool,
    /// An empty group stands for all other nodes.
    may_be_empty: bool,
}

impl Group<'_> {
    /// A list for each of its nodes, and one that adds a node.
    fn fields(&self, label: &'static str) -> Vec<Field> {
        let size = self.places.len();
        let field = |place| {
            let own = (place < size).then(|| (self.position, self.places.start + place));
            let (value, mut choices) = self.choices(own);
            if place == 0 && size <= 1 {
                choices.extend(self.may_be_empty.then(|| choice(NONE, "the other nodes")));
            } else {
                choices.push(choice(NONE, "no further node"));
            }
            let key = Key::Node {
                is_receiver: self.is_receiver,
                place,
            };
            list(key, if place == 0 { label } else { "and" }, &value, choices)
        };
        (0..=size).take(text::NODES_MAX).map(field).collect()
    }

    /// The value of the node at a place, and the nodes that could stand there.
    fn choices(&self, own: Option<Place>) -> (String, Vec<Choice>) {
        let names = &self.names;
        let first_named_here = own
            .map(|own| (own, names.at(own)))
            .filter(|(own, name)| name.origin == *own);
        let first_named_here = first_named_here.map(|(_, name)| name);
        let has_followers = names
            .all
            .iter()
            .any(|name| name.role == Some(Node::Follower) && name.origin.0 <= self.position);
        let follower = if has_followers {
            "another follower"
        } else {
            "a follower"
        };
        let mut value = own.map_or(NONE.to_owned(), |own| names.position(own).to_string());
        let mut choices = Vec::new();
        for (role, word, label) in [
            (Node::Leader, LEADER, "the leader"),
            (Node::Follower, FOLLOWER, follower),
        ] {
            let own = first_named_here.filter(|name| name.role == Some(role));
            choices.push(choice(word, own.map_or(label, |name| &name.words)));
            if own.is_some() {
                word.clone_into(&mut value);
            }
        }
        let places = (0..self.named).map(|place| (self.position, place));
        let taken = Vec::from_iter(
            places
                .filter(|place| Some(*place) != own)
                .map(|it| names.position(it)),
        );
        for (position, name) in names.all.iter().enumerate() {
            let is_own = value == position.to_string();
            if name.origin.0 < self.position && (is_own || !taken.contains(&position)) {
                let label = match name.letter {
                    Some(_) => name.words.clone(),
                    None => format!("the leader of step {}", name.origin.0 + 1),
                };
                choices.push(choice(&position.to_string(), &label));
            }
        }
        (value, choices)
    }
}

fn of_disk(fault: &DiskFault) -> impl Iterator<Item = Field> {
    let is_slow = fault.delay_ms > 0.0 && fault.delay_ms < DiskFault::HANG_MS;
    let delay = is_slow.then(|| number(Key::DiskDelay, "Delay", fault.delay_ms, "ms"));
    let failures = (fault.fail_next > 0).then(|| {
        number(
            Key::FailedWrites,
            "Failed writes",
            fault.fail_next.into(),
            "",
        )
    });
    delay.into_iter().chain(failures)
}

fn of_link(fault: &LinkFault) -> impl Iterator<Item = Field> {
    let usual = ImpairmentKind::from_fault(fault).measures();
    let is_shown = move |it: &Measure| usual.contains(it) || it.get(fault) > 0.0 && !fault.is_cut();
    let shown = MEASURES.into_iter().filter(is_shown);
    shown.map(|it| number(Key::Link(it), it.label(), it.get(fault), it.unit()))
}

/// `settings` are those after the change.
fn of_change(change: &Change, settings: &Settings) -> Vec<Field> {
    let chooser = |own: &'static str, label| {
        let free = Setting::live().filter(|it| it.name == own || !change.has(it.name));
        let mut choices = Vec::from_iter(free.map(|it| choice(it.name, labels::label(it))));
        let may_be_none = own.is_empty() || change.names().count() > 1;
        choices.extend(may_be_none.then(|| choice("", "no further setting")));
        list(Key::Instead(own), label, own, choices)
    };
    let changed = change.names().filter_map(Setting::named);
    let pairs = changed.flat_map(|it| [chooser(it.name, "Setting"), of_setting(it, settings)]);
    pairs.chain([chooser("", "and")]).collect()
}

fn of_setting(setting: &'static Setting, settings: &Settings) -> Field {
    let choices = setting.values.choices();
    let (value, input) = match form::is_on(setting, settings) {
        Some(is_on) => (String::new(), Input::Switch { is_on }),
        None if choices.is_empty() => {
            let unit = Unit::of(setting, settings).word();
            (settings::format(setting, settings), Input::Number { unit })
        }
        None => {
            let choices = choices
                .iter()
                .map(|it| choice(it, labels::choice_label(setting, it)));
            (
                form::choice(setting, settings),
                Input::List(choices.collect()),
            )
        }
    };
    Field {
        key: Key::Setting(setting.name),
        label: labels::label(setting),
        value,
        input,
    }
}

fn time(at_ms: u32) -> Field {
    number(Key::Time, "Time", f64::from(at_ms) / 1_000.0, "s")
}

fn writes(rate: Option<WriteRate>) -> Field {
    let value = |rate: Option<WriteRate>| rate.map_or(0, WriteRate::per_second).to_string();
    let rates = [None].into_iter().chain(WriteRate::ALL.map(Some));
    let choices = rates.map(|rate| choice(&value(rate), &words::writes(rate)));
    list(Key::Writes, "Writes", &value(rate), choices.collect())
}

fn number(key: Key, label: &'static str, value: f64, unit: &'static str) -> Field {
    Field {
        key,
        label,
        value: value.to_string(),
        input: Input::Number { unit },
    }
}

fn list(key: Key, label: &'static str, value: &str, choices: Vec<Choice>) -> Field {
    Field {
        key,
        label,
        value: value.to_owned(),
        input: Input::List(choices),
    }
}

fn choice(value: &str, label: &str) -> Choice {
    Choice {
        heading: "",
        value: value.to_owned(),
        label: label.to_owned(),
    }
}
