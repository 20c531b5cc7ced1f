//! A write step by step, as scenes of a replay: from the leader's log to the answer.

use super::{Scene, WriteProgress, after_sending, messages, voters_of, without_cut_links};
use crate::history::History;
use crate::text::node_names::{are, nodes, subject};
use model::Role;
use model::message::CLIENT;
use model::point::{Point, What};

/// How many of the newest points are searched for the write.
const SEARCHED: usize = 2_048;

/// Follows the entry at an index. Empty if there is only one voter, if an election or a change of voters
/// came in between, or if too little was recorded.
pub fn scenes(history: &History, index: u64) -> Vec<Scene> {
    without_cut_links(history, follow(history, index).unwrap_or_default())
}

fn follow(history: &History, index: u64) -> Option<Vec<Scene>> {
    let all = &history.points;
    let points: Vec<&Point> = all
        .iter()
        .skip(all.iter().len().saturating_sub(SEARCHED))
        .filter(|point| point.what != What::Changed)
        .collect();
    let leads = |point: &Point| point.state.is_some_and(|it| it.role == Role::Leader);
    let appends = |point: &Point| matches!(point.what, What::Appended { first, .. } if first <= index && Some(index) <= point.state.map(|it| it.last));
    let commits = |point: &Point| matches!(point.what, What::Committed { first } if first <= index && Some(index) <= point.state.map(|it| it.commit));
    let points = &points[points.iter().rposition(|it| leads(it) && appends(it))?..];
    let (leader, term) = (points[0].node, points[0].state?.term);
    let committed = points
        .iter()
        .position(|it| it.node == leader && commits(it))?;
    // After an election, it is committed with an entry of the new term, and a retry gets the answer.
    if points[committed].state?.term != term {
        return None;
    }
    let sent = points.iter().position(|it| {
        it.message()
            .is_some_and(|it| it.from == leader && it.has_entry(index))
    })?;
    let sent = after_sending(
        points,
        sent.checked_sub(1)
            .filter(|at| points[*at].node == leader)
            .unwrap_or(sent),
    )
    .max(sent);
    let learned = points.iter().rposition(|it| commits(it))?;

    let status = history.status_at(points[committed].at_ms, "")?;
    let members = || status.nodes.iter().filter(|node| node.member);
    let voters = voters_of(&status.nodes, leader);
    if voters != voters_of(&history.status_at(points[0].at_ms, "")?.nodes, leader) {
        return None;
    }
    // An old leader may store another entry at this index.
    let stored = |until: usize| {
        let has_stored = |id: &u64| {
            points[..=until].iter().any(|it| {
                it.node == *id
                    && it.what == What::Stored
                    && it
                        .state
                        .is_some_and(|it| it.stored >= index && it.last_term == term)
            })
        };
        voters
            .iter()
            .copied()
            .filter(has_stored)
            .collect::<Vec<_>>()
    };
    let (majority, all) = (stored(committed), voters.len());
    if all < 2 || 2 * majority.len() <= all || sent >= committed {
        return None;
    }
    let scene = |at: usize, words: String, messages| Scene {
        at_ms: points[at].at_ms,
        words,
        voters: all,
        write: Some(WriteProgress {
            index,
            copies: stored(at).len(),
            is_committed: at >= committed,
        }),
        messages,
        ..Scene::default()
    };
    let entries = messages(&points[..=sent], |it| it.has_entry(index));
    let receivers: Vec<u64> = entries.iter().map(|(message, _)| message.to).collect();
    let lost = entries.iter().filter(|(_, is_lost)| *is_lost);
    let lost: Vec<u64> = lost.map(|(message, _)| message.to).collect();
    let down = Vec::from_iter(receivers.iter().copied().filter(|id| {
        history
            .points
            .lanes
            .at(*id, points[sent].at_ms)
            .is_some_and(|known| known.ending.is_some())
    }));
    let loss = if lost.is_empty() && down.is_empty() {
        String::new()
    } else if lost.is_empty() {
        format!(" But {}.", are(&down, "down").to_lowercase())
    } else {
        format!(" It is lost on the way to {}.", nodes(&lost))
    };
    let answers = messages(&points[sent..committed], |it| {
        it.agrees == Some(true) && it.entries.1 >= index
    });
    // A leader with a slow disk answers later, when it has stored the entry itself.
    let has_replied = points[..=after_sending(points, committed)]
        .iter()
        .filter_map(|point| point.message())
        .any(|message| message.to == CLIENT && message.has_entry(index));
    let reply = if has_replied {
        format!(" Node {leader} answers you.")
    } else {
        String::new()
    };
    let was_missed = |id: &u64| {
        *id != leader && (lost.contains(id) || down.contains(id) || !receivers.contains(id))
    };
    let missed = Vec::from_iter(majority.iter().copied().filter(was_missed));
    let resent = if missed.is_empty() {
        String::new()
    } else {
        format!("It reaches {} later. ", nodes(&missed))
    };
    let count = majority.len();
    let has_learners = members().count() > all;
    let counted = if has_learners { "voters" } else { "nodes" };
    let mut scenes = vec![
        scene(
            0,
            format!(
                "Node {leader}, the leader, adds your write to its log. It isn't committed yet."
            ),
            Vec::new(),
        ),
        scene(
            sent,
            format!(
                "Node {leader} sends entry {index} to {}.{loss}",
                nodes(&receivers)
            ),
            entries,
        ),
        scene(
            committed - 1,
            format!(
                "{resent}{} have it on their disks: {count} of {all} {counted} are a majority.",
                subject(&majority)
            ),
            answers,
        ),
        scene(
            after_sending(points, committed),
            format!("So it is committed, and survives a crash.{reply}"),
            Vec::new(),
        ),
    ];
    if learned > after_sending(points, committed) {
        let away: Vec<u64> = members()
            .filter(|node| {
                !points
                    .iter()
                    .any(|point| point.node == node.id && commits(point))
            })
            .map(|node| node.id)
            .collect();
        let later = match away.len() {
            0 => String::new(),
            1 => format!(" {} doesn't know of it yet.", subject(&away)),
            _ => format!(" {} don't know of it yet.", subject(&away)),
        };
        scenes.push(scene(
            learned,
            format!("Followers learn of the commit from the leader's later messages.{later}"),
            Vec::new(),
        ));
    }
    Some(scenes)
}
