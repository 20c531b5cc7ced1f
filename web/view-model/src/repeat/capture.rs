//! Makes the plan of a link from the [list of what was done](model::account::list), and says what the link can't repeat.
//!
//! The plan begins shortly before the first action, with the settings and the faults of that moment. It has only what somebody
//! or the browser did: the consequences must come about again by themselves.

use std::collections::BTreeSet;
use std::ops::Range;

use super::draft::{Draft, Naming};
pub use super::draft::{GAP_MAX_MS, Remark};
use model::account::list::{ActionList, Deed, Done, Outcome, Situation};
use model::experiments::repeat::Plan;
use model::settings::Settings;
use model::{ClusterAction, Faults};

#[derive(Clone, Debug, PartialEq)]
pub struct Capture {
    pub plan: Plan,
    pub remarks: BTreeSet<Remark>,
}

impl Capture {
    /// Repeats what was done in a `span` of Unix milliseconds. `now` and `settings` are those at its end.
    pub fn new(list: &ActionList, span: Range<f64>, now: &Situation, settings: &Settings) -> Self {
        let [brief, explicit] =
            [Naming::Brief, Naming::Explicit].map(|naming| Draft::new(settings, naming));
        let mut draft = Self::fill(brief, list, &span, now);
        if draft.is_ambiguous() {
            draft = Self::fill(explicit, list, &span, now);
        }
        let (plan, remarks) = draft.into_parts();
        Self { plan, remarks }
    }

    fn fill(mut draft: Draft, list: &ActionList, span: &Range<f64>, now: &Situation) -> Draft {
        let entries = in_order_of_effect(list);
        let first = entries.partition_point(|(at_ms, _)| *at_ms < span.start);
        if entries[..first].iter().any(|(_, done)| can_begin(done)) {
            draft.remark(Remark::Earlier);
        }
        if !list.is_complete_since(span.start) {
            draft.remark(Remark::Dropped);
        }
        for (position, &(at_ms, done)) in entries.iter().enumerate().skip(first) {
            if done.situation.has_load {
                draft.remark(Remark::Load);
            }
            if done.situation.is_guided {
                draft.skip_lesson(at_ms);
                continue;
            }
            if !draft.has_begun() && can_begin(done) {
                let (earlier, later) = entries.split_at(position);
                draft.begin(at_ms, &situation_before(&done.situation, earlier, later));
            }
            add(&mut draft, at_ms, done);
        }
        if now.has_load {
            draft.remark(Remark::Load);
        }
        if !draft.has_begun() {
            draft.begin(span.end, &situation_before(now, &entries, &[]));
        }
        draft.finish(span.end, now);
        draft
    }
}

/// The entries with their times. A stalled tab can notice the end of another tab after that tab's node has started again.
fn in_order_of_effect(list: &ActionList) -> Vec<(f64, &Done)> {
    let time_ms = |position: usize, done: &Done| {
        let Deed::TabEnded { node, epoch } = done.deed else {
            return done.at_ms;
        };
        let earlier = list.entries()[..position].iter().rev();
        let is_later_start = |it: &&Done| matches!(it.deed, Deed::Started { node: id, epoch: later } if id == node && later > epoch);
        let start = earlier
            .take_while(|it| !it.adds(node))
            .filter(is_later_start)
            .last();
        start.map_or(done.at_ms, |start| start.at_ms.next_down())
    };
    let entries = list.entries().iter().enumerate();
    let mut entries =
        Vec::from_iter(entries.map(|(position, done)| (time_ms(position, done), done)));
    entries.sort_by(|one, other| one.0.total_cmp(&other.0));
    entries
}

/// Nodes also start when a page loads, and writes that began before anything else happened run from the plan's start.
fn can_begin(done: &Done) -> bool {
    let action = done.action();
    action.is_some_and(|action| !matches!(action, ClusterAction::KeepWriting(_)))
        || matches!(done.deed, Deed::TabEnded { .. })
}

/// The situation in which the plan begins, between the `earlier` entries and the `later` ones.
fn situation_before(
    first: &Situation,
    earlier: &[(f64, &Done)],
    later: &[(f64, &Done)],
) -> Situation {
    let mut situation = first.clone();
    if first.is_guided {
        situation.faults = Default::default();
    }
    // A tab notices that nodes are down before it knows that their tab has ended.
    for (_, done) in later {
        let Deed::TabEnded { node, .. } = done.deed else {
            break;
        };
        situation.faults.forget(node);
        add_faults_of_worker(&mut situation.faults, node, earlier);
    }
    // An erased disk shows in a status only when its node tries to start.
    for id in situation.faults.down() {
        let mut own = earlier.iter().rev().take_while(|(_, done)| !done.adds(id));
        let wipes = [ClusterAction::Wipe(id), ClusterAction::WipeIfDown(id)];
        if own.any(|(_, done)| done.action().is_some_and(|it| wipes.contains(it))) {
            situation.faults.forget(id);
            situation.faults.lost.push(id);
        }
    }
    situation
}

/// Adds the pause and the disk fault that the `earlier` entries have left a node's worker with.
fn add_faults_of_worker(faults: &mut Faults, id: u64, earlier: &[(f64, &Done)]) {
    let is_start = |done: &Done| matches!(done.deed, Deed::Started { node, .. } if node == id);
    let since_start = earlier.iter().rev().take_while(|(_, done)| !is_start(done));
    let (mut is_paused, mut disk) = (None, None);
    for action in since_start.filter_map(|(_, done)| done.action()) {
        match *action {
            ClusterAction::Pause { node, ms } if node == id => {
                is_paused = is_paused.or(Some(ms.is_none()))
            }
            ClusterAction::Resume(node) if node == id => is_paused = is_paused.or(Some(false)),
            ClusterAction::Disk { node, fault } if node == id => disk = disk.or(Some(fault)),
            _ => {}
        }
    }
    faults
        .paused
        .extend((is_paused == Some(true)).then_some(id));
    faults.disks.extend(disk.map(|fault| (id, fault)));
}

fn add(draft: &mut Draft, at_ms: f64, done: &Done) {
    match done.deed {
        Deed::Load => return draft.remark(Remark::Load),
        Deed::Frozen { .. } => draft.remark(Remark::FrozenNode),
        Deed::Moved { .. } => draft.remark(Remark::MovedNode),
        _ => {}
    }
    if !draft.has_begun() {
        return;
    }
    draft.go_to(at_ms, &done.situation);
    match done.deed {
        Deed::Asked {
            outcome: Outcome::Failed,
            ..
        }
        | Deed::Load => {}
        Deed::Asked {
            ref action,
            outcome,
            ..
        } => draft.add_asked(action, outcome),
        Deed::TabEnded { node, .. } => draft.add_end_of_tab(node),
        Deed::Started { node, .. } => draft.add_start(node),
        Deed::Moved { node } | Deed::Frozen { node } => draft.add_new_worker(node),
    }
}
