//! What a tab remembers of an experiment. Each run begins with a reload, which these values survive.

use serde::{Deserialize, Serialize};

use super::Plan;
use super::link::Link;

/// How many changes can be undone. The link with which the visit began can always be reached.
const UNDO_MAX: usize = 50;

/// Later runs have higher ids.
pub type RunId = u64;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Visit {
    /// The text of the [link](Link) that the card shows.
    pub steps: String,
    /// The temporary cluster that the tab has open.
    pub cluster: String,
    /// The text of the plan with whose size and settings that cluster was created.
    pub created: String,
    /// The experiment whose runs the card lists. It is named after its first run, even if that has been deleted.
    pub experiment: Option<RunId>,
    /// The runs that the timeline shows, at most two.
    pub ticked: Vec<RunId>,
    /// Whether a run is under way. A page that finds this set has interrupted one.
    pub is_running: bool,
    /// What the card showed before, oldest first.
    earlier: Vec<String>,
}

/// A run that the visitor has asked for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Order {
    /// The text of its plan.
    pub steps: String,
    /// Empty unless somebody has chosen one.
    pub name: String,
    /// The run to whose figures it adds. Such a run has no line of its own in the card.
    pub repeats: Option<RunId>,
}

/// The runs of one press.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Queue {
    pub orders: Vec<Order>,
    /// The position of the one whose turn it is.
    pub position: usize,
}

impl Visit {
    pub fn new(steps: &str) -> Self {
        Self {
            steps: steps.to_owned(),
            ..Self::default()
        }
    }

    /// Lets the card show another link. The visitor can undo that.
    pub fn change(&mut self, steps: String) {
        if steps == self.steps {
            return;
        }
        if self.earlier.len() == UNDO_MAX {
            self.earlier.remove(1);
        }
        self.earlier.push(std::mem::replace(&mut self.steps, steps));
    }

    pub fn can_undo(&self) -> bool {
        !self.earlier.is_empty()
    }

    pub fn undo(&mut self) {
        if let Some(steps) = self.earlier.pop() {
            self.steps = steps;
        }
    }

    /// Lets the card show the run whose turn it is. Only the first of a queue can be undone.
    pub fn show(&mut self, queue: &Queue) {
        let steps = queue.order().steps.clone();
        match queue.position {
            0 => self.change(steps),
            _ => self.steps = steps,
        }
    }

    /// Goes to an earlier experiment, and ticks the first and the last of its `listed` runs.
    pub fn open(&mut self, experiment: RunId, steps: String, listed: &[RunId]) {
        self.change(steps);
        self.experiment = Some(experiment);
        self.ticked = Vec::from_iter(listed.first().into_iter().chain(listed.last()).copied());
        self.ticked.dedup();
    }

    /// A third tick replaces the newer of the other two, because the older run is usually the baseline.
    pub fn toggle(&mut self, run: RunId) {
        if self.ticked.contains(&run) {
            self.ticked.retain(|other| *other != run);
        } else {
            self.ticked.truncate(1);
            self.ticked.push(run);
            self.ticked.sort_unstable();
        }
    }

    /// Ticks a run that has just been kept, and the one to compare it with. That is the other run of a pair, or else its `baseline`.
    pub fn on_kept(&mut self, run: RunId, queue: &Queue, baseline: Option<RunId>) {
        self.experiment.get_or_insert(run);
        match (queue.order().repeats, queue.position) {
            (Some(_), _) => {}
            (None, 0) if queue.next().is_some() => self.ticked = vec![run],
            (None, 0) => self.ticked = baseline.map(|other| vec![other, run]).unwrap_or_default(),
            (None, _) => self.ticked.push(run),
        }
    }
}

impl Order {
    pub fn new(plan: &Plan, name: &str, repeats: Option<RunId>) -> Self {
        Self {
            steps: plan.write(),
            name: name.to_owned(),
            repeats,
        }
    }
}

impl Queue {
    /// One run of each plan of a link.
    pub fn of_link(link: &Link) -> Self {
        let orders = match link {
            Link::One(plan) => vec![Order::new(plan, "", None)],
            Link::Pair(pair) => {
                Vec::from_iter(pair.iter().map(|it| Order::new(&it.plan, &it.name, None)))
            }
        };
        Self {
            orders,
            position: 0,
        }
    }

    pub fn order(&self) -> &Order {
        &self.orders[self.position]
    }

    /// `None` after the last run.
    pub fn next(&self) -> Option<Self> {
        (self.position + 1 < self.orders.len()).then(|| Self {
            orders: self.orders.clone(),
            position: self.position + 1,
        })
    }
}
