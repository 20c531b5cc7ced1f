//! Says how one plan differs from another.

use std::collections::BTreeMap;

use super::kind::Kind;
use super::words::{self, Line};
use crate::results::words::changed_settings;
use crate::settings::labels;
use model::experiments::repeat::{Action, Plan};
use model::settings::{Setting, Settings};

/// Phrases that are true of one plan, but not of another. There are none if the two do the same.
#[derive(Default)]
pub struct Contrast {
    /// What the plan has.
    pub own: Vec<String>,
    /// The steps that only the other plan has.
    pub missing: Vec<String>,
}

impl Contrast {
    pub fn all(self) -> Vec<String> {
        [self.own, self.missing].concat()
    }
}

pub fn contrast(plan: &Plan, other: &Plan) -> Contrast {
    let (mut own, steps) = (Vec::new(), of_steps(plan, other));
    own.extend((plan.settings.nodes != other.settings.nodes).then(|| words::size(plan)));
    own.extend(of_settings(&plan.settings, &other.settings));
    own.extend((plan.writes != other.writes).then(|| words::writes(plan.writes)));
    own.extend(steps.own);
    let end = format!("ends at {}", words::seconds(plan.duration_ms.into()));
    own.extend((plan.duration_ms != other.duration_ms).then_some(end));
    Contrast { own, ..steps }
}

fn of_settings(own: &Settings, other: &Settings) -> Vec<String> {
    let (preset, mut phrases) = (own.closest_behaviour(), Vec::new());
    let mut changed = changed_settings(other, own);
    // The name of a preset stands for the settings that it explains.
    if preset != other.closest_behaviour() {
        phrases.push(format!("preset “{}”", preset.label()));
        let unexplained = |of: &Settings| {
            let usual = of.changed(&of.change_to_behaviour(of.closest_behaviour()));
            let changed = usual.iter().flat_map(|usual| changed_settings(usual, of));
            Vec::from_iter(changed.map(|setting| setting.name))
        };
        let (of_preset, unexplained) = (
            own.change_to_behaviour(preset),
            [own, other].map(unexplained).concat(),
        );
        changed.retain(|it| {
            it.name == "tick_ms" || !of_preset.has(it.name) || unexplained.contains(&it.name)
        });
    }
    let fixed = ["archive", "durability"]
        .into_iter()
        .filter_map(Setting::named);
    changed.extend(fixed.filter(|setting| setting.get(own) != setting.get(other)));
    phrases.extend(
        changed
            .into_iter()
            .map(|setting| labels::phrase(setting, own)),
    );
    phrases
}

fn of_steps(plan: &Plan, other: &Plan) -> Contrast {
    let (lines, others) = (words::steps(plan), words::steps(other));
    let quoted = |line: &Line| format!("“{}” at {}", line.text, line.time);
    if lines.len() != others.len() {
        let only = |these: &[Line], mut those: Vec<Line>, word: &str| {
            let mut is_new = |line: &Line| {
                let twin = those.iter().position(|other| other == line);
                twin.map(|at| those.remove(at)).is_none()
            };
            Vec::from_iter(
                these
                    .iter()
                    .filter(|line| is_new(line))
                    .map(|line| format!("{word} {}", quoted(line))),
            )
        };
        return Contrast {
            own: only(&lines, others.clone(), "with"),
            missing: only(&others, lines, "without"),
        };
    }
    let mut phrases = Vec::new();
    // One phrase stands for all steps whose action was exchanged in the same way.
    let mut exchanged = BTreeMap::<_, Vec<String>>::new();
    for (position, (own, theirs)) in plan.steps.iter().zip(&other.steps).enumerate() {
        match (&own.action, &theirs.action) {
            _ if own == theirs => {}
            (one @ Action::Nodes(_, nodes), other @ Action::Nodes(_, same))
                if nodes == same && own.at_ms == theirs.at_ms =>
            {
                let labels = [one, other].map(|action| Kind::of(action).label());
                exchanged
                    .entry(labels)
                    .or_default()
                    .push((position + 1).to_string());
            }
            _ => phrases.push(quoted(&lines[position])),
        }
    }
    phrases.extend(exchanged.into_iter().map(|([own, theirs], numbers)| {
        let steps = if numbers.len() == 1 { "step" } else { "steps" };
        format!(
            "“{own}” instead of “{theirs}” in {steps} {}",
            words::listed(numbers)
        )
    }));
    Contrast {
        own: phrases,
        missing: Vec::new(),
    }
}
