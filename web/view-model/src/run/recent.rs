//! The recent part of a tab's history, for a tab that has just been opened. It travels as a run.
//! It leaves out the earlier values of keys, except for those in the nodes' previews.

use std::collections::BTreeSet;
use std::mem::take;
use std::sync::Arc;

use super::{About, Run};
use crate::history::{History, SAMPLES_MAX, Sample};
use model::Event;

/// The most points, samples, previews and dots of writes that a new tab gets.
const POINTS_MAX: usize = 3_000;
const SHARED_SAMPLES_MAX: usize = 200;
const SHARED_PREVIEWS_MAX: usize = 512;
const SHARED_WRITES_MAX: usize = 4_096;

pub fn encode<'a>(history: &History, events: impl Iterator<Item = &'a Event>) -> Vec<u8> {
    let too_old = history.points.iter().nth_back(POINTS_MAX);
    let too_old_ms = too_old.map_or(0.0, |point| point.at_ms);
    let count = history.samples.len();
    let first = history
        .samples
        .partition_point(|sample| sample.at_ms <= too_old_ms);
    let first = first.clamp(
        count.saturating_sub(SHARED_SAMPLES_MAX),
        count.saturating_sub(1),
    );
    let mut recent = History {
        samples: history.samples.range(first..).cloned().collect(),
        writes: history.writes.recent(SHARED_WRITES_MAX),
        actions: history.actions.clone(),
        ..History::default()
    };
    let from_ms = recent
        .first_ms()
        .filter(|_| first > 0)
        .unwrap_or(0.0)
        .max(too_old_ms);
    recent.points.add(history.points.lanes.restate(from_ms));
    for point in history.points.after(from_ms) {
        recent.points.push(point.clone());
    }
    recent.marks.0.extend(
        history
            .marks
            .iter()
            .filter(|mark| mark.at_ms > from_ms)
            .cloned(),
    );
    recent.commands.add(history.commands.list());
    recent
        .previews
        .add_newest(&history.previews, SHARED_PREVIEWS_MAX);
    super::encode(
        About::default(),
        &recent,
        &[],
        events.filter(|event| event.at_ms > from_ms),
    )
}

/// Adds what another tab has seen before this one began. Returns the events of that time.
pub fn merge(history: &mut History, bytes: &[u8]) -> Vec<Event> {
    let (
        Ok(Run {
            history: mut other,
            events,
            ..
        }),
        Some(began_ms),
    ) = (Run::decode(bytes), history.first_ms())
    else {
        return Vec::new();
    };
    history.writes.merge(take(&mut other.writes));
    history.actions.merge(take(&mut other.actions));
    if !other.infers_points {
        let mut known = BTreeSet::new();
        known.extend(
            history
                .points
                .iter()
                .map(|point| (point.node, point.position())),
        );
        let mut points = Vec::from(other.points.rewind(0.0));
        // The other tab may know more about an end.
        points.retain(|point| point.is_end() || !known.contains(&(point.node, point.position())));
        history.points.add(points);
    }
    // At first, this tab had heard from no node.
    let is_blank = |sample: &mut Sample| sample.nodes.iter().all(|node| node.epoch == 0);
    while history.samples.len() > 1
        && other.first_ms() < Some(began_ms)
        && history.samples.pop_front_if(is_blank).is_some()
    {}
    let own_ms = history.first_ms().unwrap_or(began_ms);
    let earlier = other
        .samples
        .into_iter()
        .rev()
        .filter(|sample| sample.at_ms < own_ms);
    for mut sample in earlier.take(SAMPLES_MAX - history.samples.len()) {
        sample.until_ms = sample.until_ms.min(own_ms);
        for node in sample.nodes.iter_mut().filter(|node| node.here) {
            Arc::make_mut(node).here = false;
        }
        history.samples.push_front(sample);
    }
    for mark in other
        .marks
        .0
        .into_iter()
        .filter(|mark| mark.at_ms < began_ms)
    {
        history.marks.add(mark);
    }
    history.commands.add(other.commands.list());
    history
        .previews
        .add_newest(&other.previews, SHARED_PREVIEWS_MAX);
    let events = events.into_iter().filter(|event| event.at_ms < began_ms);
    events.map(Arc::unwrap_or_clone).collect()
}
