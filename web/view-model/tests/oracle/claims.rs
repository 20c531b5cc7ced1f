//! Checks what the map and the logs show of each node.

use std::collections::{BTreeMap, VecDeque};

use model::NodeStatus;
use model::recording::message::CLIENT;
use model::recording::point::{Point, What};
use model::recording::turn::Turn;
use model::worker::report::role_of;

use view_model::history::History;
use view_model::history::moment::PRESENT;
use view_model::nodes::log_range::is_log_unknown;

use crate::page::Page;
use crate::truth::{Fact, Truth};
use crate::{ensure, notes, status_line};

/// Whether all that is shown of a node is true of it. Of one that has ended, that is its disk.
fn is_true(shown: &NodeStatus, fact: &Fact) -> bool {
    let real = &fact.node;
    let real_term = |index| {
        real.terms
            .iter()
            .rfind(|(first, _)| *first <= index)
            .map(|(_, term)| *term)
    };
    let edges = shown
        .terms
        .iter()
        .chain(&real.terms)
        .map(|(first, _)| *first);
    let has_true_terms = edges.into_iter().all(|index| {
        shown
            .term_at(index)
            .zip(real_term(index))
            .is_none_or(|(shown, real)| shown == real)
    });
    let has_true_state = if shown.is_hosted() {
        (shown.state, shown.role, shown.vote, shown.leader)
            == (fact.state, role_of(real.role), real.vote, real.leader)
            && (is_log_unknown(shown)
                || (shown.last_index, shown.commit, shown.applied)
                    == (real.last_index, real.commit, real.applied))
    } else {
        shown.last_index <= fact.durable && shown.commit <= real.commit
    };
    shown.term == real.term && has_true_state && has_true_terms
}

/// Whether the parts of a status are true that only checkpoints and samples have.
fn has_true_details(shown: &NodeStatus, fact: &Fact) -> bool {
    let real = &fact.node;
    (shown.quorum(), &shown.learners) == (real.membership.quorum(), &real.membership.learners)
        && (shown.first_index, &shown.terms, shown.keys)
            == (real.first_index, &real.terms, real.keys)
}

/// Whether the card of a node shows only pairs that it has, and counts the others.
fn has_true_data(history: &History, shown: &NodeStatus, fact: &Fact) -> bool {
    let is_text_of = |text: &str, real: &[u8]| {
        let real = String::from_utf8_lossy(real);
        text.strip_suffix('…')
            .map_or(real == text, |beginning| real.starts_with(beginning))
    };
    let is_real = |(key, value): &(String, String)| {
        fact.pairs
            .iter()
            .any(|real| is_text_of(key, real.0.as_bytes()) && is_text_of(value, real.1))
    };
    history.previews.get(shown).is_none_or(|data| {
        shown.is_hosted() && data.keys == fact.pairs.len() as u64 && data.pairs.iter().all(is_real)
    })
}

/// While reports are on their way, the present may lag. But it shows only what has been true.
pub fn check_present(truth: &Truth, page: &Page) -> Result<(), String> {
    for shown in page
        .present()
        .nodes
        .iter()
        .filter(|node| !is_log_unknown(node))
    {
        let mut facts = truth.facts[&shown.id].iter().rev();
        ensure!(
            facts.any(|fact| is_true(shown, fact) && has_true_data(&page.history, shown, fact)),
            "the present shows what never was: {shown:?}"
        );
        let has_ended = truth.ended.contains_key(&(shown.id, shown.epoch));
        ensure!(
            shown.is_hosted() || has_ended,
            "the present shows node {} as down, but it runs",
            shown.id
        );
    }
    Ok(())
}

/// When all reports have arrived, the present is right.
pub fn check_settled(truth: &Truth, page: &Page) -> Result<(), String> {
    let present = page.present();
    for (id, facts) in &truth.facts {
        let last = facts.last().expect("it has started");
        let shown = present
            .nodes
            .iter()
            .find(|node| node.id == *id && node.is_hosted());
        if truth.ended.contains_key(&(*id, last.turn.epoch)) {
            ensure!(
                shown.is_none(),
                "node {id} has ended, but is shown as running"
            );
        } else {
            let is_right = shown.is_some_and(|shown| {
                is_true(shown, last)
                    && has_true_details(shown, last)
                    && page.history.previews.get(shown).is_some()
                    && has_true_data(&page.history, shown, last)
            });
            ensure!(is_right, "in the end, {last:?} is shown as {shown:?}");
        }
    }
    let links = page.history.faults_at(PRESENT);
    let ways = |has: fn(&model::LinkFault) -> bool| {
        Vec::from_iter(
            links
                .iter()
                .filter(|link| has(&link.fault))
                .map(|link| (link.from, link.to)),
        )
    };
    let (cuts, flaps) = (
        ways(model::LinkFault::is_cut),
        ways(model::LinkFault::flaps),
    );
    ensure!(
        flaps
            .iter()
            .eq(truth.flaps.last().into_iter().flat_map(|last| last.keys())),
        "in the end, {flaps:?} are shown as flapping"
    );
    ensure!(
        cuts == truth.cuts.last().cloned().unwrap_or_default(),
        "in the end, {cuts:?} are shown as cut"
    );
    Ok(())
}

/// The turns of a node that the diagram has before and after a moment.
#[derive(Default)]
struct Lane {
    last: Option<Turn>,
    later: VecDeque<Turn>,
    is_gap: bool,
    /// Whether the page has got all points so far.
    has_start: bool,
}

/// Goes through the record, and checks the moment after each turn that has changed a node. `is_whole` says
/// that the page was open from the beginning.
pub fn check_past(truth: &Truth, history: &History, is_whole: bool) -> Result<(), String> {
    let points: Vec<&Point> = history.points.iter().collect();
    let is_own = |point: &Point| point.node != CLIENT && !point.is_end();
    let mut lanes = BTreeMap::<u64, Lane>::new();
    for point in points.iter().filter(|point| is_own(point)) {
        lanes
            .entry(point.node)
            .or_default()
            .later
            .push_back(point.turn);
    }
    let mut has_changed = false;
    for point in points {
        if let Some(lane) = lanes.get_mut(&point.node).filter(|_| is_own(point)) {
            ensure!(
                lane.last <= Some(point.turn),
                "a node goes back in time: {point:?}"
            );
            lane.last = lane.later.pop_front();
            lane.has_start |= is_whole && point.what == What::Started;
            lane.is_gap = point.what == What::Gap;
        }
        check_detail(truth, point)?;
        has_changed |= point.message().is_none();
        let is_in_turn = lanes
            .values()
            .any(|lane| lane.last == lane.later.front().copied());
        if has_changed && !is_in_turn {
            has_changed = false;
            check_moment(truth, history, &lanes, point.at_ms)
                .map_err(|what| format!("{what}, after {point:?}"))?;
        }
    }
    Ok(())
}

/// What a node was from the end of one turn until another begins.
pub fn facts_between(truth: &Truth, id: u64, from: Option<Turn>, to: Option<Turn>) -> &[Fact] {
    let facts = &truth.facts[&id];
    let first = facts
        .partition_point(|fact| Some(fact.turn) <= from)
        .saturating_sub(1);
    &facts[first..facts.partition_point(|fact| to.is_none_or(|to| fact.turn < to))]
}

fn check_detail(truth: &Truth, point: &Point) -> Result<(), String> {
    if let Some(detail) = &point.detail {
        let fact = &facts_between(truth, point.node, Some(point.turn), None)[0];
        ensure!(
            notes::is_true_detail(truth, point, detail, fact),
            "{detail:?} is false of {fact:?} at {:?}",
            point.what
        );
    }
    Ok(())
}

fn check_moment(
    truth: &Truth,
    history: &History,
    lanes: &BTreeMap<u64, Lane>,
    at_ms: f64,
) -> Result<(), String> {
    let status = history.status_at(at_ms, "").ok_or("there is no status")?;
    let mut hosted = BTreeMap::new();
    for (&id, lane) in lanes {
        let next = lane.later.front().copied();
        let goes_on = lane
            .last
            .zip(next)
            .is_some_and(|(last, next)| last.epoch == next.epoch);
        let shown = status.nodes.iter().find(|node| node.id == id);
        ensure!(
            !goes_on || shown.is_some_and(NodeStatus::is_hosted),
            "node {id} is shown as down, but it runs"
        );
        let Some(shown) = shown.filter(|node| node.is_hosted() || !is_log_unknown(node)) else {
            continue;
        };
        let facts = facts_between(truth, id, lane.last, next);
        // The point of a gap has the state from before its turn.
        let facts = match lane.last.filter(|_| lane.is_gap) {
            Some(gap) => facts_between(
                truth,
                id,
                facts_between(truth, id, None, Some(gap))
                    .last()
                    .map(|fact| fact.turn),
                next,
            ),
            None => facts,
        };
        let Some(fact) = facts.iter().find(|fact| is_true(shown, fact)) else {
            return Err(format!("{:?} is shown as {shown:?}", facts.first()));
        };
        let data = history.previews.get(shown);
        ensure!(
            has_true_data(history, shown, fact),
            "the card of {fact:?} shows {data:?}"
        );
        if goes_on && !lane.is_gap {
            ensure!(
                data.is_some() || !lane.has_start,
                "without a gap, the card of {shown:?} has no data"
            );
            let missed = facts.iter().find(|fact| {
                !is_true(shown, fact) || !(is_log_unknown(shown) || has_true_details(shown, fact))
            });
            ensure!(
                missed.is_none(),
                "without a gap, {missed:?} is shown as {shown:?}"
            );
            for (sender, turn) in &fact.heard {
                let next = lanes.get(sender).and_then(|lane| lane.later.front());
                ensure!(
                    next.is_none_or(|next| next > turn),
                    "node {id} knows what node {sender} has yet to send"
                );
            }
        }
        hosted.extend(shown.is_hosted().then_some((id, fact)));
    }
    status_line::check(truth, history, at_ms, status, &hosted)
}
