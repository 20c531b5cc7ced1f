//! Checks that a node stands by its replies: it keeps what it has acknowledged, votes accordingly, and stays in its term.
//!
//! Two calls that overlap may have been handled in either order. So one is before another only if its term is lower, or if
//! it was answered before the other was sent.

use super::commits::append_of;
use super::runs::Rpc;
use super::{Checks, Terms, leaders};
use crate::check::trace::finding::{Promise, Rule};
use crate::check::trace::read::rpc::{Kind, Position};

/// MIT's tester may restart a node without cutting off the instance before it.
const REPLACED: &str =
    "Has it lost entries, or does a replaced instance still send? Its state settles it.";

/// An entry that a node has for sure, and the call that shows it.
#[derive(Clone, Copy)]
struct Held<'a> {
    position: Position,
    rpc: Rpc<'a>,
}

/// How up to date a log is that ends with an entry.
fn recency(position: Position) -> (u64, i64) {
    (position.term, position.index)
}

fn words(position: Position) -> String {
    format!("index {} of term {}", position.index, position.term)
}

/// The last entry that a call has made its receiver promise. Some programs accept any heartbeat.
fn acknowledged(rpc: &Rpc) -> Option<Position> {
    rpc.promise()
        .filter(|it| it.agrees && it.term <= Some(rpc.request.term))?;
    append_of(rpc)?.positions().next_back()
}

/// The index that a call says is committed.
fn told(rpc: &Rpc) -> Option<i64> {
    match &rpc.request.kind {
        Kind::Append(append) => append.commit,
        Kind::Snapshot(end) => Some(end.map_or(i64::MAX, |it| it.index)),
        _ => None,
    }
}

impl<'a> Checks<'a> {
    pub(super) fn check_followers(&mut self, terms: &Terms<'a>) {
        // Some programs send the length of their log, or count without its empty first entry.
        let empty = self.run.calls.iter().find_map(|it| match it.request.kind {
            Kind::Vote(last) => last.filter(|it| it.term == 0),
            _ => None,
        });
        let offset = empty.map_or(0, |it| (it.index - self.run.base).clamp(-1, 1));
        let last_of = |rpc: &Rpc| match rpc.request.kind {
            Kind::Vote(last) => last.map(|it| Position {
                index: it.index - offset,
                ..it
            }),
            _ => None,
        };
        let mut held: Vec<Option<Held>> = vec![None; self.run.names.len()];
        // For each node, the highest index that it may know as committed from earlier terms.
        let mut commits = vec![i64::MIN; held.len()];
        for (term, calls) in terms {
            // The requests of a killed node reach nobody.
            let requests = || {
                calls
                    .iter()
                    .filter(|it| it.handled.is_some())
                    .filter_map(|it| Some((it, last_of(it)?)))
            };
            let leaders = leaders(calls);
            let is_early = |rpc: &Rpc| {
                leaders.iter().all(|leader| {
                    rpc.handled
                        .is_some_and(|it| self.run.precedes(it.0, leader.sent))
                })
            };
            let (early, late): (Vec<_>, Vec<_>) = requests().partition(|it| is_early(it.0));
            early
                .into_iter()
                .for_each(|(rpc, last)| self.check_request(rpc, last, &held));
            // A leader may have changed a log, even if the reply is lost.
            for rpc in calls.iter().filter(|it| {
                it.request.leads() && it.reply().is_some_and(|it| it.term <= Some(*term))
            }) {
                let is_shared = |it: &Held| {
                    append_of(rpc).is_some()
                        && self.entries.term_in(*term, it.position.index) == Some(it.position.term)
                };
                held[rpc.receiver].take_if(|it| !is_shared(it));
            }
            late.into_iter()
                .for_each(|(rpc, last)| self.check_request(rpc, last, &held));
            let raise = |known: &mut Option<Held<'a>>, position, rpc: &Rpc<'a>| {
                if known.is_none_or(|it| recency(it.position) < recency(position)) {
                    *known = Some(Held {
                        position,
                        rpc: *rpc,
                    });
                }
            };
            let mut is_led = vec![false; held.len()];
            calls
                .iter()
                .filter(|it| it.request.leads() && it.handled.is_some())
                .for_each(|it| is_led[it.receiver] = true);
            for (rpc, last) in requests().filter(|it| !is_led[it.0.sender] && it.1.term > 0) {
                raise(&mut held[rpc.sender], last, rpc);
            }
            for rpc in calls {
                if let Some(position) = acknowledged(rpc) {
                    raise(&mut held[rpc.receiver], position, rpc);
                }
            }
            self.check_refusals(calls, &commits);
            for rpc in calls {
                // A leader may commit what it has sent, and never tell anybody.
                let sent = append_of(rpc).and_then(|it| it.end()).map(|it| it.index);
                for (node, index) in [
                    (rpc.sender, sent),
                    (rpc.sender, told(rpc)),
                    (rpc.receiver, told(rpc)),
                ] {
                    commits[node] = commits[node].max(index.unwrap_or(i64::MIN));
                }
            }
        }
        self.check_terms();
    }

    /// Compares a candidate's log with what it had before, and with that of its voter.
    fn check_request(&mut self, rpc: &Rpc, last: Position, held: &[Option<Held>]) {
        let term = rpc.request.term;
        let newer = |node: usize| held[node].filter(|it| recency(it.position) > recency(last));
        if let Some(own) = newer(rpc.sender) {
            let place = rpc.sent.place;
            let what = format!(
                "{} had {} ({}), but campaigns in term {term} with a log that ends with {} ({})",
                self.name(rpc.sender),
                words(own.position),
                self.line(own.rpc.place()),
                words(last),
                self.line(place)
            );
            let about = self.about(place, rpc.sender as u64, Some(own.position.index));
            self.findings.add(
                Rule::AcknowledgedStays,
                about,
                self.gaps.or(rpc.is_labrpc.then_some(REPLACED)),
                what,
            );
        } else if let Some(own) =
            newer(rpc.receiver).filter(|_| rpc.promise().is_some_and(|it| it.agrees))
        {
            let what = format!(
                "{} voted in term {term} for {} ({}), whose log is older: it ends with {}, its own has {} ({})",
                self.name(rpc.receiver),
                self.name(rpc.sender),
                self.line(rpc.place()),
                words(last),
                words(own.position),
                self.line(own.rpc.place())
            );
            self.findings.add(
                Rule::NoVoteForOlderLog,
                self.about(rpc.place(), term, None),
                self.gaps,
                what,
            );
        }
    }

    /// Finds a node that refuses entries after one that it has acknowledged in the same term. It may do so if the request
    /// is out of date, or if the entry may be in its snapshot.
    fn check_refusals(&mut self, calls: &[Rpc<'a>], commits: &[i64]) {
        let mut handled: Vec<_> = calls
            .iter()
            .filter(|it| it.request.leads())
            .filter_map(|it| Some((self.run.order(it.handled?.0)?, it)))
            .collect();
        handled.sort_by(|a, b| a.1.receiver.cmp(&b.1.receiver).then(a.0.total_cmp(&b.0)));
        for calls in handled.chunk_by(|a, b| a.1.receiver == b.1.receiver) {
            let mut promised: Option<Held> = None;
            // The highest index that it has accepted, and that it has heard of as committed.
            let (mut accepted, mut commit) = (i64::MIN, commits[calls[0].1.receiver]);
            for (at, (_, rpc)) in calls.iter().enumerate() {
                let (term, agrees) = (rpc.request.term, rpc.reply().is_some_and(|it| it.agrees));

                let end = append_of(rpc)
                    .and_then(|it| it.end())
                    .map_or(i64::MIN, |it| it.index);
                if agrees || append_of(rpc).is_none() {
                    (accepted, commit) =
                        (accepted.max(end), commit.max(told(rpc).unwrap_or(commit)));
                }
                if let Some(position) = acknowledged(rpc)
                    .filter(|new| promised.is_none_or(|it| new.index > it.position.index))
                {
                    promised = Some(Held {
                        position,
                        rpc: **rpc,
                    });
                }
                let refuses = rpc
                    .promise()
                    .is_some_and(|it| !it.agrees && it.term == Some(term));
                let (Some(previous), Some(held), true) =
                    (append_of(rpc).and_then(|it| it.previous), promised, refuses)
                else {
                    continue;
                };
                let is_after = held
                    .rpc
                    .handled
                    .is_some_and(|it| self.run.precedes(it.0, rpc.sent));
                let is_known =
                    self.entries.term_at(held.position, previous.index) == Some(previous.term);
                // Replies are printed a little after they are made, so the next ones may have come first.
                let overlapping = calls[at + 1..].iter().take(16).map(|it| it.1);
                let mut overlapping = overlapping.filter(|it| {
                    rpc.handled
                        .is_some_and(|own| !self.run.precedes(own.0, it.sent))
                });
                let is_overtaken = overlapping.any(|it| {
                    it.reply().is_some_and(|it| it.agrees) && told(it) >= Some(previous.index)
                });
                if is_after
                    && is_known
                    && previous.index > commit
                    && end >= accepted
                    && !is_overtaken
                {
                    let what = format!(
                        "{} acknowledged index {} in term {term} ({}), but then refuses entries after index {} ({})",
                        self.name(rpc.receiver),
                        held.position.index,
                        self.line(held.rpc.place()),
                        previous.index,
                        self.line(rpc.place())
                    );
                    let about = self.about(rpc.place(), rpc.receiver as u64, Some(previous.index));
                    self.findings
                        .add(Rule::AcknowledgedStays, about, self.gaps, what);
                }
            }
        }
    }

    /// Finds a node that agrees to a request of an old term, after it has agreed to one of a newer term.
    fn check_terms(&mut self) {
        let is_binding = |it: &&Rpc| {
            matches!(it.request.kind, Kind::Vote(_) | Kind::Append(_))
                && it.promise().is_some_and(|it| it.agrees)
        };
        let mut agreed: Vec<_> = self
            .run
            .calls
            .iter()
            .filter(is_binding)
            .filter_map(|it| Some((self.run.order(it.handled?.0)?, it)))
            .collect();
        agreed.sort_by(|a, b| a.0.total_cmp(&b.0));
        let mut newest: Vec<Option<&Rpc>> = vec![None; self.run.names.len()];
        for (_, rpc) in agreed {
            let known = *newest[rpc.receiver].get_or_insert(rpc);
            let (term, was) = (rpc.request.term, known.request.term);
            if term > was
                && rpc
                    .reply()
                    .is_some_and(|it| rpc.request.leads() || it.term == Some(term))
            {
                newest[rpc.receiver] = Some(rpc);
            } else if term < was
                && known
                    .handled
                    .is_some_and(|it| self.run.precedes(it.0, rpc.sent))
            {
                let what = format!(
                    "{} agrees to a request of term {term} ({}), but was in term {was} before ({})",
                    self.name(rpc.receiver),
                    self.line(rpc.place()),
                    self.line(known.place())
                );
                self.findings.add(
                    Promise::TermsGrow,
                    self.about(rpc.place(), rpc.receiver as u64, None),
                    None,
                    what,
                );
            }
        }
    }
}
