//! Changes a plan. Each node keeps its identity when steps are added, moved or deleted.

use std::collections::BTreeMap;

use super::check::{self, Problem};
use super::fields::{self, Key, Part, settings_after};
use super::kind::{self, KINDS};
use super::names::Names;
use super::words;
use crate::settings::{self, form};
use crate::text::number;
use model::Change;
use model::experiments::repeat::link::Link;
use model::experiments::repeat::{Action, DURATION_MAX_MS, Node, Plan, Step};
use model::experiments::write_rate::WriteRate;
use model::settings::{Behaviour, Setting, Settings};

/// The usual time before the first step, between two steps, and after the last one, in milliseconds.
const GAP_MS: u32 = 5_000;
const DURATION_MIN_MS: u32 = 1_000;
const FAILED_WRITES_MAX: u64 = 1_000_000;

#[derive(Clone, Debug)]
pub enum Edit {
    Add,
    Delete(usize),
    /// What the visitor has typed or chosen in a [field](fields::Field).
    Enter(Part, Key, String),
    /// The visitor has changed these settings of the cluster itself.
    Configure(Change),
}

/// Changes one plan of a link. Returns the link's new text, and where the added or changed part now is.
///
/// # Errors
/// Why the change is refused, as sentences.
pub fn apply(link: &Link, side: usize, edit: &Edit) -> Result<(String, Option<Part>), String> {
    let mut link = link.clone();
    let plan = link.plan_mut(side);
    let part = match *edit {
        Edit::Add => {
            add_step(plan);
            Sheet::new(plan).write_into(plan, Some(plan.steps.len() - 1))
        }
        Edit::Delete(position) => {
            let mut sheet = Sheet::new(plan);
            sheet.steps.retain(|(was, _)| *was != position);
            sheet.write_into(plan, None)
        }
        Edit::Enter(Part::Step(position), key, ref value) => {
            let mut sheet = Sheet::new(plan);
            sheet.enter(plan, position, key, value)?;
            sheet.write_into(plan, Some(position))
        }
        Edit::Enter(part, key, ref value) => {
            enter_in_frame(plan, key, value)?;
            Some(part)
        }
        Edit::Configure(ref change) => {
            plan.settings = plan.settings.changed(change)?;
            None
        }
    };
    let text = link.write();
    let text = text.map_err(|why| format!("The experiment can't be changed like that. {why}"))?;
    Ok((text, part))
}

/// The plan of the visitor's own actions, as the card first shows it. Settings and writes from before the first fault hold from the
/// start, so no time passes for them. Only writes give a run its totals.
pub fn for_card(mut plan: Plan) -> Plan {
    let is_preparation =
        |step: &&Step| matches!(step.action, Action::Configure(_) | Action::Writes(_));
    let prepared = plan.steps.iter().take_while(is_preparation).count();
    if let Some(first) = plan.steps.get(prepared).filter(|_| prepared > 0) {
        let idle_ms = first.at_ms.saturating_sub(GAP_MS);
        plan.settings = settings_after(&plan, prepared);
        let mut sheet = Sheet::new(&plan);
        for (_, step) in sheet.steps.drain(..prepared) {
            if let Action::Writes(rate) = step.action {
                plan.writes = rate;
            }
        }
        sheet
            .steps
            .iter_mut()
            .for_each(|(_, step)| step.at_ms -= idle_ms);
        plan.duration_ms = (plan.duration_ms - idle_ms).next_multiple_of(1_000);
        sheet.write_into(&mut plan, None);
    }
    if !plan.has_writes() {
        plan.writes = Some(WriteRate::Fast);
    }
    plan
}

/// Adds the likeliest step, in the rhythm of the last two. So repeated presses restart one node after the other.
fn add_step(plan: &mut Plan) {
    let (last_ms, gap_ms) = match &plan.steps[..] {
        [.., before, last] if before.at_ms < last.at_ms => (last.at_ms, last.at_ms - before.at_ms),
        steps => (steps.last().map_or(0, |step| step.at_ms), GAP_MS),
    };
    let at_ms = (last_ms + gap_ms).min(DURATION_MAX_MS);
    plan.duration_ms = plan.duration_ms.max(at_ms + gap_ms).min(DURATION_MAX_MS);
    let action = kind::likely_after(&plan.steps);
    plan.steps.push(Step { at_ms, action });
    if check::problems(plan).last() == Some(&Some(Problem::NoFreshFollower))
        && let Some(step) = plan.steps.last_mut()
    {
        step.action
            .nodes_mut()
            .into_iter()
            .for_each(|node| *node = Node::Leader);
    }
}

/// Changes the start or the end.
fn enter_in_frame(plan: &mut Plan, key: Key, value: &str) -> Result<(), String> {
    match key {
        Key::Time => {
            let last_ms = plan.steps.last().map_or(0, |step| step.at_ms);
            plan.duration_ms = time_ms(value, last_ms.max(DURATION_MIN_MS))?;
        }
        Key::Writes => plan.writes = rate(value),
        Key::Preset => {
            let preset = Behaviour::ALL.into_iter().find(|it| it.name() == value);
            let change = preset.map(|preset| plan.settings.change_to_behaviour(preset));
            plan.settings = plan.settings.changed(&change.unwrap_or_default())?;
        }
        Key::Setting(name) => {
            plan.settings = plan
                .settings
                .changed(&entered(name, value, &plan.settings)?)?
        }
        _ => {}
    }
    Ok(())
}

/// The steps of a plan in a form that can be rearranged. Each node is spelled as the place where the plan first named it.
struct Sheet {
    /// Each with the position that it had.
    steps: Vec<(usize, Step)>,
    /// The role by which a run chooses each of those nodes.
    roles: BTreeMap<Node, Node>,
}

impl Sheet {
    fn new(plan: &Plan) -> Self {
        let names = Names::new(plan);
        let mut steps = Vec::from_iter(plan.steps.iter().cloned().enumerate());
        for (position, step) in &mut steps {
            for (place, node) in step.action.nodes_mut().into_iter().enumerate() {
                *node = node_at(names.at((*position, place)).origin);
            }
        }
        let roles = names
            .all
            .iter()
            .filter_map(|name| Some((node_at(name.origin), name.role?)));
        Self {
            steps,
            roles: roles.collect(),
        }
    }

    /// Puts the steps in the order of their times. Returns where the step is that was at the `followed` position.
    fn write_into(mut self, plan: &mut Plan, followed: Option<usize>) -> Option<Part> {
        self.steps.sort_by_key(|(_, step)| step.at_ms);
        let mut first_places = BTreeMap::new();
        for (position, (was, step)) in self.steps.iter_mut().enumerate() {
            // A step can refer only to earlier steps.
            let earlier = first_places.clone();
            if step.action == Action::AddLearner {
                first_places
                    .entry(node_at((*was, 0)))
                    .or_insert(node_at((position, 0)));
            }
            for (place, node) in step.action.nodes_mut().into_iter().enumerate() {
                if matches!(node, Node::OfStep { .. }) {
                    first_places
                        .entry(*node)
                        .or_insert(node_at((position, place)));
                    // An added node whose step is gone has no role.
                    *node = *earlier
                        .get(node)
                        .or(self.roles.get(node))
                        .unwrap_or(&Node::Follower);
                }
            }
        }
        let position = self
            .steps
            .iter()
            .position(|(was, _)| Some(*was) == followed);
        plan.steps = self.steps.into_iter().map(|(_, step)| step).collect();
        if let Some(step) = position.map(|position| &plan.steps[position])
            && step.at_ms >= plan.duration_ms
        {
            plan.duration_ms = (step.at_ms + GAP_MS).min(DURATION_MAX_MS);
        }
        position.map(Part::Step)
    }

    fn enter(&mut self, plan: &Plan, position: usize, key: Key, value: &str) -> Result<(), String> {
        let (_, step) = self
            .steps
            .get_mut(position)
            .ok_or("That step was deleted.")?;
        let before = settings_after(plan, position);
        match (key, &mut step.action) {
            (Key::Time, _) => step.at_ms = time_ms(value, 0)?,
            (Key::Kind, action) => {
                if let Some((.., kind)) = KINDS.iter().find(|(_, label, _)| *label == value) {
                    *action = kind.action(action, &before);
                }
            }
            (Key::Node { is_receiver, place }, _) => {
                self.choose_node(&Names::new(plan), position, is_receiver, place, value)
            }
            (Key::Direction, Action::Links(ways, _)) => {
                ways.is_two_way = value == fields::BOTH_WAYS
            }
            (Key::Link(measure), Action::Links(_, fault)) => {
                *fault = measure.changed(*fault, value)?
            }
            (Key::DiskDelay, Action::Disk(_, fault)) => {
                fault.delay_ms = settings::disk_delay_ms(value)? as f64
            }
            (Key::FailedWrites, Action::Disk(_, fault)) => {
                fault.fail_next =
                    settings::whole(value, number::COUNT, &(1..=FAILED_WRITES_MAX))? as u32
            }
            (Key::Writes, Action::Writes(old)) => *old = rate(value),
            (Key::Setting(name), Action::Configure(change)) => {
                *change = change
                    .clone()
                    .then(entered(name, value, &before.changed(change)?)?)
            }
            (Key::Instead(name), Action::Configure(change)) => {
                let new = Setting::named(value).map(|setting| kind::first_change(setting, &before));
                *change = change
                    .only(|other| other != name)
                    .then(new.unwrap_or_default());
            }
            _ => {}
        }
        Ok(())
    }

    /// If a step is the first to name a node, the later steps follow its change: whoever crashes instead is restarted instead.
    fn choose_node(
        &mut self,
        names: &Names,
        position: usize,
        is_receiver: bool,
        place: usize,
        value: &str,
    ) {
        let new = match value {
            fields::LEADER => Some(Node::Leader),
            fields::FOLLOWER => Some(Node::Follower),
            _ => value
                .parse()
                .ok()
                .and_then(|at: usize| Some(node_at(names.all.get(at)?.origin))),
        };
        let action = &mut self.steps[position].1.action;
        let (offset, size) = match action {
            Action::Links(ways, _) if is_receiver => (ways.from.len(), ways.to.len()),
            Action::Links(ways, _) => (0, ways.from.len()),
            _ => (0, action.nodes().len()),
        };
        let group = match action {
            Action::Links(ways, _) if is_receiver => Some(&mut ways.to),
            Action::Links(ways, _) => Some(&mut ways.from),
            Action::Nodes(_, nodes) => Some(nodes),
            _ => None,
        };
        let Some(new) = new.filter(|_| place < size) else {
            match group {
                Some(group) if place < size => _ = group.remove(place),
                Some(group) => group.extend(new),
                None => {}
            }
            return;
        };
        let old = action.nodes()[offset + place];
        if old != node_at((position, offset + place)) {
            *action.nodes_mut()[offset + place] = new;
        } else if matches!(new, Node::OfStep { .. }) {
            let all = self
                .steps
                .iter_mut()
                .flat_map(|(_, step)| step.action.nodes_mut());
            all.filter(|node| **node == old)
                .for_each(|node| *node = new);
        } else {
            self.roles.insert(old, new);
        }
    }
}

fn node_at((step, place): (usize, usize)) -> Node {
    Node::OfStep { step, place }
}

/// The change that a setting's field asks for.
fn entered(name: &str, value: &str, settings: &Settings) -> Result<Change, String> {
    let setting = Setting::named(name).ok_or("There is no such setting.")?;
    let value = match form::is_on(setting, settings) {
        Some(_) => form::toggled(setting, settings).to_owned(),
        None => settings::parse(value, setting, settings)?,
    };
    Ok(Change::of(&[(name, &value)]))
}

fn rate(value: &str) -> Option<WriteRate> {
    WriteRate::ALL
        .into_iter()
        .find(|rate| value.parse() == Ok(rate.per_second()))
}

fn time_ms(typed: &str, least_ms: u32) -> Result<u32, String> {
    let [least, most] = [least_ms, DURATION_MAX_MS].map(|ms| f64::from(ms) / 1_000.0);
    let seconds = number::decimal(typed, number::SECONDS, &(least..=most)).map_err(|unclear| {
        let most = words::seconds(DURATION_MAX_MS.into());
        unclear.unwrap_or_else(|| format!("Type a time from {least} to {most}."))
    })?;
    Ok((seconds * 1_000.0).round() as u32)
}
