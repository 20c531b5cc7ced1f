//! Splits calls into runs, one for each test and group, and finds out who sent them.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::ops::Deref;

use crate::Place;
use crate::read::Recording;
use crate::read::calls::{Call, Moment};
use crate::read::rpc::{Kind, Position};
use crate::read::runner::Boundary;
use crate::state::NODES_MAX;
use tabraft::wire::Quorum;

/// The calls of one cluster.
pub struct Run<'a> {
    pub names: Vec<&'a str>,
    pub calls: Vec<Rpc<'a>>,
    /// The index before the first entry, as the program counts.
    pub base: i64,
    /// By how much the `lastLogIndex` of candidates is too high. Some programs send the length of their log.
    vote_offset: i64,
    /// Whether calls are dropped, but never after a printed reply. Then only the callers may be printing.
    pub hides_lost_replies: bool,
    /// The first call that was answered but is left out, because its nodes are unknown.
    pub unknown: Option<Place>,
    /// How many nodes vote. The others are learners.
    pub voters: usize,
    order: Order,
}

/// What says which of two moments came first.
#[derive(Clone, Copy)]
enum Order {
    Lines,
    Times,
    Nothing,
}

/// A call between two known nodes.
#[derive(Clone, Copy)]
pub struct Rpc<'a> {
    call: &'a Call,
    pub sender: usize,
    pub receiver: usize,
}

impl Deref for Rpc<'_> {
    type Target = Call;

    fn deref(&self) -> &Call {
        self.call
    }
}

impl<'a> Run<'a> {
    pub fn all(recording: &'a Recording) -> Vec<Self> {
        let calls = &recording.calls;
        let mut numbers: HashMap<_, usize> = HashMap::new();
        let mut runs: Vec<Vec<&Call>> = Vec::new();
        for (call, net) in calls.all.iter().zip(networks(recording)) {
            let run = *numbers.entry((net, server(call).0)).or_insert(runs.len());
            runs.resize_with(runs.len().max(run + 1), Vec::new);
            runs[run].push(call);
        }
        let of = |run: Vec<&'a Call>| {
            let mut run = Self::of(&run);
            // The logs of single nodes, one after the other, don't tell what came first.
            let is_one_log = recording.files.len() <= 1
                && !calls.has_repeats
                && calls.turns > 2 * run.names.len();
            run.order = match run.calls.iter().all(|rpc| rpc.is_labrpc) {
                true if calls.has_late_lines => Order::Times,
                true if recording.files.len() <= 1 => Order::Lines,
                false if is_one_log => Order::Lines,
                _ => Order::Nothing,
            };
            run
        };
        runs.into_iter().map(of).collect()
    }

    /// Whether one moment is known to come before the other.
    pub fn precedes(&self, one: Moment, other: Moment) -> bool {
        self.order(one)
            .zip(self.order(other))
            .is_some_and(|(one, other)| one < other)
    }

    /// Whether the reply to one call is known to come before the request of another.
    pub fn ends_before(&self, one: &Call, other: &Call) -> bool {
        one.handled
            .is_some_and(|(at, _)| self.precedes(at, other.sent))
    }

    /// The last entry of a candidate's log, counted as in AppendEntries.
    pub fn last_of_candidate(&self, call: &Call) -> Option<Position> {
        let Kind::Vote(Some(mut last)) = call.request.kind else {
            return None;
        };
        last.index -= self.vote_offset;
        Some(last)
    }

    pub fn order(&self, moment: Moment) -> Option<f64> {
        match self.order {
            Order::Lines => Some(moment.count),
            Order::Times => moment.time_ms,
            Order::Nothing => None,
        }
    }

    pub fn majority(&self) -> usize {
        Quorum::majority_of(self.voters)
    }

    /// Converts an index of the program to one that begins at 1. 0 if there is none.
    pub fn index(&self, written: i64) -> u64 {
        u64::try_from(written - self.base).unwrap_or(0)
    }

    fn of(calls: &[&'a Call]) -> Self {
        let names = names(calls);
        let number = |name: &str| names.binary_search(&name).ok();
        let claims = claims(calls, &names);
        let claimed = |call: &Call| {
            claims
                .get(&(call.request.leads(), call.request.sender.as_deref()?))
                .copied()
        };
        // A candidate must say who it is. Leaders use the same connections, but may leave their id out.
        let votes = calls.iter().filter(|call| !call.request.leads());
        let mut connections: HashMap<&str, usize> = votes
            .filter_map(|call| Some((call.from.as_str(), claimed(call)?)))
            .collect();
        connections.remove("");
        let sender = |call: &Call| {
            let connection = || connections.get(call.from.as_str()).copied();
            number(&call.from)
                .or_else(connection)
                .or_else(|| claimed(call))
        };
        let leading = calls.iter().filter(|call| call.request.leads());
        let leaders: HashMap<u64, usize> = leading
            .filter_map(|call| Some((call.request.term, sender(call)?)))
            .collect();
        let (mut known, mut unknown) = (Vec::with_capacity(calls.len()), None);
        for call in calls {
            let leader = || {
                leaders
                    .get(&call.request.term)
                    .copied()
                    .filter(|_| call.request.leads())
            };
            match sender(call).or_else(leader).zip(number(server(call).1)) {
                Some((sender, receiver)) => known.push(Rpc {
                    call,
                    sender,
                    receiver,
                }),
                None => unknown = unknown.or(call.handled.map(|_| call.sent.place)),
            }
        }
        let votes = known.iter().filter(|rpc| !rpc.request.leads());
        let voters: HashSet<usize> = votes.flat_map(|rpc| [rpc.sender, rpc.receiver]).collect();
        let voters = match voters.len() {
            0 => names.len(),
            count => count,
        };
        let (base, vote_offset) = numbering(calls);
        let mut dropped = calls.iter().filter(|call| call.is_dropped()).peekable();
        let hides_lost_replies =
            dropped.peek().is_some() && dropped.all(|call| call.handled.is_none());
        Self {
            names,
            calls: known,
            base,
            vote_offset,
            hides_lost_replies,
            unknown,
            voters,
            order: Order::Nothing,
        }
    }
}

/// The names of the nodes, in order.
fn names<'a>(calls: &[&'a Call]) -> Vec<&'a str> {
    let mut names = BTreeSet::new();
    // A connection of labrpc has a random name, and leads to one node.
    let mut ends: HashMap<&str, &str> = HashMap::new();
    for call in calls {
        let from = call.from.as_str();
        let has_other_end = *ends.entry(from).or_insert(&call.to) != call.to;
        let is_id = from.parse::<u32>().is_ok() || call.request.sender.as_deref() == Some(from);
        if !from.is_empty() && (!call.is_labrpc || is_id || has_other_end) {
            names.insert(from);
        }
        names.insert(server(call).1);
    }
    // A node that leads from the beginning to the end may never be called.
    let unnamed_candidates: BTreeSet<&str> = calls
        .iter()
        .filter(|call| call.is_labrpc && !call.request.leads() && !names.contains(&*call.from))
        .filter_map(|call| call.request.sender.as_deref())
        .collect();
    if unnamed_candidates.len() == 1 {
        names.extend(unnamed_candidates);
    }
    names.into_iter().take(NODES_MAX).collect()
}

/// A run's `base` and `vote_offset`, from how leaders and candidates describe a log that no leader has added to.
fn numbering(calls: &[&Call]) -> (i64, i64) {
    // Programs don't always fill in a heartbeat, so a call with entries says more.
    let first = calls
        .iter()
        .filter_map(|call| Some((call.append()?.previous?, &call.append()?.list.entries)))
        .filter(|(previous, _)| previous.term == 0 && previous.index <= 1)
        .min_by_key(|(_, entries)| entries.is_empty());
    let (base, entries) = first.map_or((0, &[][..]), |(previous, list)| (previous.index, list));
    // Such a log may have real entries of term 0, for example the first members.
    let end = base + entries.iter().take_while(|entry| entry.term == 0).count() as i64;
    let offset = calls.iter().find_map(|call| match call.request.kind {
        Kind::Vote(Some(Position { index, term: 0 })) => Some(index - end),
        _ => None,
    });
    // If the beginning is cut off, there may be no leader's request to compare with.
    (base, first.and(offset).unwrap_or(0).clamp(-1, 1))
}

/// The group and the name of a call's receiver. MIT's tester calls it `2` or `server-0-2`.
fn server(call: &Call) -> (&str, &str) {
    let parts = call.to.strip_prefix("server-").filter(|_| call.is_labrpc);
    let parts = parts.and_then(|rest| rest.split_once('-'));
    parts.unwrap_or(("", &call.to))
}

/// The node behind each id that candidates (`false`) and leaders (`true`) give. A node calls all others, so an id that
/// calls itself belongs to the one that it never calls: programs count from 1, or never set the field.
fn claims<'a>(calls: &[&'a Call], names: &[&str]) -> HashMap<(bool, &'a str), usize> {
    let mut called: HashMap<(bool, &str), HashSet<&str>> = HashMap::new();
    for call in calls.iter().filter(|call| call.is_labrpc) {
        if let Some(id) = &call.request.sender {
            called
                .entry((call.request.leads(), id))
                .or_default()
                .insert(server(call).1);
        }
    }
    let counted_from = |first: u32, id: &str| match first {
        0 => names.binary_search(&id).ok(),
        _ => names
            .binary_search(&&*id.parse::<u32>().ok()?.checked_sub(first)?.to_string())
            .ok(),
    };
    let fits = |first: &u32| {
        let mut candidates = called.iter().filter(|((leads, _), _)| !leads);
        candidates.all(|((_, id), called)| {
            counted_from(*first, id).is_some_and(|node| !called.contains(names[node]))
        })
    };
    let first = [0, 1].into_iter().find(fits).unwrap_or(0);
    let node = |(&(leads, id), called): (&(bool, &'a str), &HashSet<&str>)| {
        let named = counted_from(first, id).filter(|node| !leads || !called.contains(names[*node]));
        let other = (called.len() + 1 == names.len())
            .then(|| names.iter().position(|name| !called.contains(name)));
        Some(((leads, id), other.flatten().or(named)?))
    };
    called.iter().filter_map(node).collect()
}

/// The network of each call. If lines don't say it, a network begins when a candidate with an empty log uses a new
/// connection: after a test has ended or, without a test runner, if it gets a vote for term 1 that nobody could give any more.
fn networks(recording: &Recording) -> Vec<u64> {
    let ends = recording
        .runner
        .marks
        .iter()
        .filter(|mark| mark.boundary != Boundary::Began);
    let mut ends = ends.map(|mark| mark.calls).peekable();
    let mut connections: HashMap<&str, u64> = HashMap::new();
    // The nodes that can't vote in term 1 any more.
    let mut voters: HashSet<&str> = HashSet::new();
    let (mut net, mut has_ended, mut began_ms) = (0, false, None);
    let has_runner = !recording.runner.marks.is_empty();
    let all = recording.calls.all.iter().enumerate();
    all.map(|(at, call)| {
        call.net.unwrap_or_else(|| {
            while ends.next_if(|end| *end <= at).is_some() {
                has_ended = true;
            }
            let agrees = call.is_accepted();
            let known = *connections.entry(&call.from).or_insert_with(|| {
                let is_empty = !matches!(
                    call.request.kind,
                    Kind::Vote(Some(Position { term: 1.., .. }))
                );
                let is_again = call.request.term == 1
                    && agrees
                    && !has_runner
                    && voters.contains(call.to.as_str());
                if is_empty && !call.request.leads() && (has_ended || is_again) {
                    (net, has_ended, began_ms) = (net + 1, false, call.sent.time_ms);
                    voters.clear();
                }
                // Lost requests are printed late.
                let is_old = !is_empty || call.is_stale && call.request.leads();
                net - u64::from(is_old && call.sent.time_ms < began_ms)
            });
            if known == net && agrees && (call.request.term > 1 || !call.request.leads()) {
                voters.insert(&call.to);
            }
            known
        })
    })
    .collect()
}
