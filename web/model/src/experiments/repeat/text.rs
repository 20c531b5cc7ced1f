//! A plan as the value of a link's parameter `repeat`. Links are stored, so what version 1 means must never change.
//!
//! ```text
//! 1/nodes=3,writes=20,seconds=30/5:set:pre_vote=off/10:impair:follower-rest:down_ms=2000,up_ms=2000/20:heal/25:crash:leader
//! ```
//!
//! Slashes separate the version, the start and the steps. The start names the settings that differ from their defaults. A step
//! has its time in seconds, its action and that action's arguments, with colons between them.
//!
//! | Action | Arguments |
//! |---|---|
//! | `writes` | `0`, `1` or `20` per second |
//! | `set` | settings, as in a URL |
//! | one of [`VERBS`] | nodes: `leader`, `follower`, `step2`, or `step2.3` for the third node of step 2 |
//! | `disk` | a node, and `delay_ms`, `fail_next` or `full=1`. Without these, the disk is repaired |
//! | `cut`, `heal` | nodes on two sides, as `leader-rest`, or `leader-to-rest` for one direction. `heal` alone heals all links |
//! | `impair` | the same, and `loss_pct`, `duplicate_pct`, `delay_ms`, `jitter_ms`, or `down_ms` with `up_ms` |
//! | `add` | none |

use tabraft::sim::flapping::Flapping;
use tabraft::text::shortened;

use super::{Action, DURATION_MAX_MS, Node, Plan, Step, Verb, Ways};
use crate::experiments::write_rate::WriteRate;
use crate::settings::{Durability, Setting, Settings};
use crate::{Change, DiskFault, LinkFault};

const VERSION: &str = "1/";
/// The most nodes in one list of a step.
pub const NODES_MAX: usize = 16;

const VERBS: [(&str, Verb); 12] = [
    ("crash", Verb::Crash),
    ("stop", Verb::ShutDown),
    ("restart", Verb::Restart),
    ("pause", Verb::Pause),
    ("resume", Verb::Resume),
    ("wipe", Verb::Wipe),
    ("damage_wal", Verb::DamageWal),
    ("damage_snapshot", Verb::DamageSnapshot),
    ("lead", Verb::Lead),
    ("promote", Verb::Promote),
    ("remove", Verb::Remove),
    ("replace", Verb::Replace),
];

/// A number's name, and its maximum.
type Field = (&'static str, f64);

const DISK_FIELDS: [Field; 3] = [
    ("delay_ms", DiskFault::HANG_MS),
    ("fail_next", 1e6),
    ("full", 1.0),
];
const LINK_FIELDS: [Field; 6] = [
    ("loss_pct", 100.0),
    ("duplicate_pct", 100.0),
    ("delay_ms", 60_000.0),
    ("jitter_ms", 60_000.0),
    ("down_ms", *Flapping::PHASE_MS.end() as f64),
    ("up_ms", *Flapping::PHASE_MS.end() as f64),
];

impl Plan {
    /// # Errors
    /// What is wrong with the text, as a sentence.
    pub fn parse(text: &str) -> Result<Self, String> {
        let rest = text.strip_prefix(VERSION);
        Self::parse_without_version(rest.ok_or("It must begin with its version, such as 1.")?)
    }

    pub(super) fn parse_without_version(text: &str) -> Result<Self, String> {
        let mut parts = text.split('/');
        let start = parse_start(parts.next().unwrap_or_default());
        let mut plan = start.map_err(|why| format!("Its start is invalid: {why}."))?;
        for part in parts {
            let step = parse_step(part, &plan);
            let number = plan.steps.len() + 1;
            plan.steps
                .push(step.map_err(|why| format!("Step {number} is invalid: {why}."))?);
        }
        plan.check_limits()?;
        Ok(plan)
    }

    pub fn write(&self) -> String {
        format!("{VERSION}{}", self.write_without_version())
    }

    pub(super) fn write_without_version(&self) -> String {
        let mut start = vec![format!("nodes={}", self.settings.nodes)];
        let defaults = Settings::default();
        for ((name, value), (_, default)) in self.settings.values().zip(defaults.values()) {
            if value != default && !["cluster", "nodes"].contains(&name) {
                start.push(format!("{name}={value}"));
            }
        }
        start.extend(
            self.writes
                .map(|rate| format!("writes={}", rate.per_second())),
        );
        start.push(format!("seconds={}", seconds(self.duration_ms)));
        start.extend(self.is_shortened.then(|| "shortened=1".to_owned()));
        let mut text = start.join(",");
        for step in &self.steps {
            text += &format!("/{}:{}", seconds(step.at_ms), write_action(&step.action));
        }
        text
    }
}

fn parse_start(text: &str) -> Result<Plan, String> {
    let mut plan = Plan {
        settings: Settings::default(),
        writes: None,
        steps: Vec::new(),
        duration_ms: 0,
        is_shortened: false,
    };
    for pair in text.split(',') {
        match name_and_value(pair)? {
            ("writes", rate) => plan.writes = parse_rate(rate)?,
            ("seconds", time) => plan.duration_ms = parse_time(time)?,
            ("shortened", "1") => plan.is_shortened = true,
            (name, value) => _ = set(&mut plan.settings, name, value)?,
        }
    }
    if plan.duration_ms == 0 {
        return Err("it lacks the duration, such as seconds=60".to_owned());
    }
    if plan.settings.archive && plan.settings.durability == Durability::Relaxed {
        return Err("a cluster with an archive must flush every write".to_owned());
    }
    Ok(plan)
}

/// `plan` has the steps before this one.
fn parse_step(text: &str, plan: &Plan) -> Result<Step, String> {
    let fields = Vec::from_iter(text.split(':'));
    let [time, name, arguments @ ..] = &fields[..] else {
        return Err(format!(
            "{} is no step, such as 5:crash:leader",
            quoted(text)
        ));
    };
    let at_ms = parse_time(time)?;
    if plan.steps.last().is_some_and(|last| last.at_ms > at_ms) {
        return Err("its time is before that of the previous step".to_owned());
    }
    if at_ms > plan.duration_ms {
        return Err("its time is after the end".to_owned());
    }
    let action = parse_action(name, arguments)?;
    for node in action.nodes() {
        if let Node::OfStep { step, place } = node
            && plan
                .steps
                .get(step)
                .is_none_or(|it| place >= it.action.places())
        {
            return Err(format!("no earlier step has the node {}", write_node(node)));
        }
    }
    Ok(Step { at_ms, action })
}

fn parse_action(name: &str, arguments: &[&str]) -> Result<Action, String> {
    let verb = VERBS.iter().find(|(word, _)| *word == name);
    Ok(match (name, arguments, verb) {
        (_, [nodes], Some((_, verb))) => Action::Nodes(*verb, parse_nodes(nodes)?),
        ("writes", [rate], _) => Action::Writes(parse_rate(rate)?),
        ("set", [settings], _) => Action::Configure(parse_change(settings)?),
        ("disk", [node], _) => Action::Disk(parse_node(node)?, DiskFault::default()),
        ("disk", [node, fault], _) => Action::Disk(parse_node(node)?, parse_disk_fault(fault)?),
        ("cut", [ways], _) => Action::Links(parse_ways(ways)?, LinkFault::CUT),
        ("heal", [ways], _) => Action::Links(parse_ways(ways)?, LinkFault::default()),
        ("impair", [ways, fault], _) => Action::Links(parse_ways(ways)?, parse_link_fault(fault)?),
        ("heal", [], _) => Action::HealAll,
        ("add", [], _) => Action::AddLearner,
        ("writes" | "set" | "disk" | "cut" | "heal" | "impair" | "add", ..) | (.., Some(_)) => {
            return Err(format!("“{name}” has the wrong number of arguments"));
        }
        _ => {
            return Err(format!(
                "{} is unknown. A link can only cause faults, repair them, and change settings and members",
                quoted(name)
            ));
        }
    })
}

fn write_action(action: &Action) -> String {
    match action {
        Action::Writes(rate) => format!("writes:{}", rate.map_or(0, WriteRate::per_second)),
        Action::Configure(change) => {
            let pairs = change
                .values()
                .map(|(name, value)| format!("{name}={value}"));
            format!("set:{}", Vec::from_iter(pairs).join(","))
        }
        Action::Nodes(verb, nodes) => {
            let word = VERBS.iter().find(|(_, other)| other == verb);
            format!(
                "{}:{}",
                word.map_or("", |(word, _)| word),
                write_nodes(nodes)
            )
        }
        Action::Disk(node, fault) => {
            let numbers = [
                fault.delay_ms,
                fault.fail_next.into(),
                u8::from(fault.full).into(),
            ];
            format!(
                "disk:{}{}",
                write_node(*node),
                write_numbers(&DISK_FIELDS, &numbers)
            )
        }
        Action::Links(ways, fault) => {
            let arrow = if ways.is_two_way { "-" } else { "-to-" };
            let ways = format!(
                "{}{arrow}{}",
                write_nodes(&ways.from),
                write_nodes(&ways.to)
            );
            let flapping = fault.flapping.unwrap_or(Flapping::new(0, 0));
            let numbers = [
                fault.loss_pct,
                fault.duplicate_pct,
                fault.delay_ms,
                fault.jitter_ms,
                flapping.down_ms.into(),
                flapping.up_ms.into(),
            ];
            match *fault {
                LinkFault::CUT => format!("cut:{ways}"),
                fault if fault == LinkFault::default() => format!("heal:{ways}"),
                _ => format!("impair:{ways}{}", write_numbers(&LINK_FIELDS, &numbers)),
            }
        }
        Action::HealAll => "heal".to_owned(),
        Action::AddLearner => "add".to_owned(),
    }
}

fn parse_ways(text: &str) -> Result<Ways, String> {
    let sides = Vec::from_iter(text.split('-'));
    let (from, to) = match sides[..] {
        [from, to] | [from, "to", to] if (from, to) != ("rest", "rest") => (from, to),
        _ => {
            return Err(format!(
                "{} are no links, such as leader-rest",
                quoted(text)
            ));
        }
    };
    let group = |text| match text {
        "rest" => Ok(Vec::new()),
        _ => parse_nodes(text),
    };
    Ok(Ways {
        from: group(from)?,
        to: group(to)?,
        is_two_way: sides.len() == 2,
    })
}

fn parse_nodes(text: &str) -> Result<Vec<Node>, String> {
    if text.split(',').count() > NODES_MAX {
        return Err(format!("it names more than {NODES_MAX} nodes"));
    }
    text.split(',').map(parse_node).collect()
}

fn parse_node(text: &str) -> Result<Node, String> {
    let of_step = || {
        let numbers = text.strip_prefix("step")?;
        let (step, place) = numbers.split_once('.').unwrap_or((numbers, "1"));
        let position = |number: &str| usize::from(number.parse::<u16>().ok()?).checked_sub(1);
        Some(Node::OfStep {
            step: position(step)?,
            place: position(place)?,
        })
    };
    match text {
        "leader" => Ok(Node::Leader),
        "follower" => Ok(Node::Follower),
        _ => of_step().ok_or_else(|| {
            format!(
                "{} is no node, such as leader, follower or step2",
                quoted(text)
            )
        }),
    }
}

fn write_nodes(nodes: &[Node]) -> String {
    match nodes {
        [] => "rest".to_owned(),
        _ => Vec::from_iter(nodes.iter().copied().map(write_node)).join(","),
    }
}

fn write_node(node: Node) -> String {
    match node {
        Node::Leader => "leader".to_owned(),
        Node::Follower => "follower".to_owned(),
        Node::OfStep { step, place: 0 } => format!("step{}", step + 1),
        Node::OfStep { step, place } => format!("step{}.{}", step + 1, place + 1),
    }
}

fn parse_disk_fault(text: &str) -> Result<DiskFault, String> {
    let [delay_ms, fail_next, full] = parse_numbers(text, DISK_FIELDS)?;
    Ok(DiskFault {
        delay_ms,
        fail_next: fail_next as u32,
        full: full > 0.0,
    })
}

fn parse_link_fault(text: &str) -> Result<LinkFault, String> {
    let [loss_pct, duplicate_pct, delay_ms, jitter_ms, down_ms, up_ms] =
        parse_numbers(text, LINK_FIELDS)?;
    let flapping = (down_ms + up_ms > 0.0).then(|| Flapping::new(down_ms as u32, up_ms as u32));
    if flapping.is_some_and(|flapping| !flapping.is_valid()) {
        let least = Flapping::PHASE_MS.start();
        return Err(format!("down_ms and up_ms must both be at least {least}"));
    }
    Ok(LinkFault {
        loss_pct,
        duplicate_pct,
        delay_ms,
        jitter_ms,
        flapping,
    })
}

/// Returns the number of each field, or 0 if the text doesn't name it.
fn parse_numbers<const N: usize>(text: &str, fields: [Field; N]) -> Result<[f64; N], String> {
    let mut numbers = [0.0; N];
    for pair in text.split(',') {
        let (name, value) = name_and_value(pair)?;
        let position = fields.iter().position(|(field, _)| *field == name);
        let position = position.ok_or_else(|| format!("this fault has no {}", quoted(name)))?;
        let most = fields[position].1;
        numbers[position] = parse_number(value, most)
            .ok_or_else(|| format!("{name} must be a number from 0 to {most}"))?;
    }
    Ok(numbers)
}

/// The numbers that aren't 0, as one more argument of a step. Empty if there are none.
fn write_numbers(fields: &[Field], numbers: &[f64]) -> String {
    let mut text = String::new();
    for ((name, _), number) in fields.iter().zip(numbers) {
        if *number > 0.0 {
            let separator = if text.is_empty() { ':' } else { ',' };
            text += &format!("{separator}{name}={}", thousandths(*number));
        }
    }
    text
}

fn parse_change(text: &str) -> Result<Change, String> {
    let (mut change, mut settings) = (Change::default(), Settings::default());
    for pair in text.split(',') {
        let (name, value) = name_and_value(pair)?;
        let setting = set(&mut settings, name, value)?;
        if !setting.is_live {
            return Err(format!("{name} can't change while the cluster runs"));
        }
        change.set(setting, setting.get(&settings));
    }
    Ok(change)
}

/// Sets any setting but the cluster's name, and returns which one it was.
fn set(settings: &mut Settings, name: &str, value: &str) -> Result<&'static Setting, String> {
    let setting = Setting::named(name).filter(|_| name != "cluster");
    let setting = setting.ok_or_else(|| format!("a link can't set {}", quoted(name)))?;
    let wanted = setting.set(settings, value);
    wanted.map_err(|wanted| format!("{name} must be {wanted}"))?;
    Ok(setting)
}

fn parse_rate(text: &str) -> Result<Option<WriteRate>, String> {
    let mut rates = WriteRate::ALL.into_iter();
    let rate = rates.find(|rate| text.parse() == Ok(rate.per_second()));
    if rate.is_none() && text != "0" {
        return Err("the writes per second must be 0, 1 or 20".to_owned());
    }
    Ok(rate)
}

fn parse_time(text: &str) -> Result<u32, String> {
    let most = f64::from(DURATION_MAX_MS / 1_000);
    let seconds = parse_number(text, most)
        .ok_or_else(|| format!("{} is no time from 0 to {most} seconds", quoted(text)))?;
    Ok((seconds * 1_000.0).round() as u32)
}

fn parse_number(text: &str, most: f64) -> Option<f64> {
    let number = tabraft::decimal::parse(text).filter(|number| (0.0..=most).contains(number));
    number.map(thousandths)
}

/// Keeps a number short.
fn thousandths(number: f64) -> f64 {
    (number * 1_000.0).round() / 1_000.0
}

fn seconds(ms: u32) -> f64 {
    f64::from(ms) / 1_000.0
}

fn name_and_value(text: &str) -> Result<(&str, &str), String> {
    text.split_once('=')
        .ok_or_else(|| format!("{} is no name with a value, such as nodes=3", quoted(text)))
}

/// A part of the link, for a message. It is too short to carry a message of the sender's.
fn quoted(text: &str) -> String {
    format!("“{}”", shortened(text, 20))
}
