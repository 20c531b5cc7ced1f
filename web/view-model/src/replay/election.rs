//! An election step by step, as scenes of a replay. A real one takes some milliseconds.

use std::collections::BTreeMap;

use super::{Scene, after_sending, messages, voters_of, without_cut_links};
use crate::history::History;
use crate::text::node_names::{nodes, subject};
use model::message::{Message, MessageKind, TAKE_OVER};
use model::point::{Ending, NodeState, Point, What};
use model::{Role, State};

/// How many points before a victory are searched for its election.
const SEARCHED: usize = 2_048;
/// A campaign that failed belongs to the same replay if it began at most this many milliseconds
/// before the victory.
const FAILED_BEFORE_MS: f64 = 10_000.0;
/// How many terms without a winner are shown.
const FAILED_MAX: u64 = 2;

/// A node's attempt to win a term.
#[derive(Clone, Copy)]
struct Campaign {
    node: u64,
    term: u64,
    /// The place of the point at which it became a candidate.
    at: usize,
    state: NodeState,
    /// How many voters it knows. While the members change, its rivals may know others.
    voters: usize,
}

impl Campaign {
    fn needed(&self) -> usize {
        self.voters / 2 + 1
    }
}

/// The points of an election. The last one is the victory.
struct Election<'a> {
    history: &'a History,
    points: Vec<&'a Point>,
    campaigns: Vec<Campaign>,
    /// Those that the winner knows.
    voters: Vec<u64>,
}

/// The last election that a node won, as scenes. It begins with its cause, if that is known. Empty
/// if there was none, or if the winner's campaign wasn't recorded.
pub fn scenes(history: &History) -> Vec<Scene> {
    let scenes = Election::last(history).and_then(|it| it.scenes());
    without_cut_links(history, scenes.unwrap_or_default())
}

impl<'a> Election<'a> {
    fn last(history: &'a History) -> Option<Self> {
        let wins = |point: &Point| point.became(Role::Leader).is_some();
        let mut earlier = history.points.iter().rev().skip_while(|it| !wins(it));
        let won = earlier.next()?;
        let mut points: Vec<&Point> = earlier.take(SEARCHED).take_while(|it| !wins(it)).collect();
        points.retain(|point| point.what != What::Changed);
        points.reverse();
        points.push(won);
        let last_term = won.state?.term;
        let nodes_at = |at_ms| history.status_at(at_ms, "").unwrap_or_default().nodes;
        // A node that is cut off may campaign for a term that another has won.
        let is_led = |term: u64, at_ms: f64| {
            nodes_at(at_ms)
                .iter()
                .any(|node| node.role == Role::Leader && node.term >= term)
        };
        let campaign = |(at, point): (usize, &&Point)| {
            let state = point.became(Role::Candidate)?;
            let is_near =
                won.at_ms - point.at_ms < FAILED_BEFORE_MS && state.term + FAILED_MAX >= last_term;
            (is_near && state.term <= last_term && !is_led(state.term, point.at_ms)).then(|| {
                Campaign {
                    node: point.node,
                    term: state.term,
                    at,
                    state,
                    voters: voters_of(&nodes_at(point.at_ms), point.node).len(),
                }
            })
        };
        let mut campaigns = Vec::from_iter(points.iter().enumerate().filter_map(campaign));
        // The terms are told in order. A node that is behind may begin one that the others have left.
        campaigns.dedup_by(|later, earlier| later.term < earlier.term);
        let nodes = history.status_at(won.at_ms, "")?.nodes;
        let voters = voters_of(&nodes, won.node);
        Some(Self {
            history,
            points,
            campaigns,
            voters,
        })
    }

    fn scenes(&self) -> Option<Vec<Scene>> {
        let (points, won) = (&self.points, self.points.len() - 1);
        let winner = *self
            .campaigns
            .iter()
            .rfind(|it| it.node == points[won].node)?;
        let first = *self.campaigns.first()?;
        // The place of each scene's point, its words, and the messages that they are about.
        let mut cuts = Vec::new();
        let asked = self.pre_vote(first);
        let begins = asked.map_or(first.at, |(became, _)| became);
        let waited = asked.is_some() || self.has_timed_out(first) == Some(true);
        // A silence has no points, so the point before its end may be much older.
        let moment = |at: usize| {
            if waited && at + 1 == begins {
                points[begins].at_ms.next_down()
            } else {
                points[at].at_ms
            }
        };
        if let Some(before) = begins.checked_sub(1) {
            let cause = self.cause(before, moment(before), first.node, waited);
            cuts.extend(cause.map(|words| (before, words, Vec::new())));
        }
        if let Some((became, sent)) = asked.filter(|_| self.campaigns.len() == 1) {
            let (id, is_pre_vote) = (first.node, |it: &Message| it.kind == MessageKind::PreVote);
            let questions = messages(&points[became..=sent], |it| {
                is_pre_vote(it) && it.from == id
            });
            cuts.push((
                sent,
                format!("Node {id} asks the others whether they would vote for it."),
                questions,
            ));
        }
        for (n, campaign) in self.campaigns.iter().enumerate() {
            let Campaign { node, term, at, .. } = *campaign;
            let earlier = &self.campaigns[..n];
            if let Some(failed) = earlier.last().filter(|it| it.term < term) {
                let ends = self.pre_vote(*campaign).map_or(at, |(became, _)| became) - 1;
                cuts.push((
                    ends,
                    self.failure(failed.term, ends),
                    self.answers(failed.term, ends),
                ));
            }
            // A rival may begin before this one's requests leave.
            let next = self.campaigns.get(n + 1).map_or(won, |it| it.at);
            let sent = after_sending(points, at).min(next - 1);
            // A rival's earlier request is only drawn while it is on its way.
            let arrives_later = |it: &Message| {
                points[sent + 1..]
                    .iter()
                    .any(|point| point.node == it.to && point.is_of(it))
            };
            let asks = |it: &Message| {
                it.kind == MessageKind::Vote
                    && it.agrees.is_none()
                    && it.term == term
                    && (it.from == node || arrives_later(it))
            };
            let requests = messages(&points[..=sent], asks);
            let words = if earlier.iter().any(|it| it.term == term) {
                format!(
                    "Node {node} starts term {term}, too. It votes for itself, so it can't vote for its rival."
                )
            } else if n > 0 && self.has_timed_out(*campaign) == Some(false) {
                format!(
                    "Node {node} starts term {term} and votes for itself. As the old leader's successor, it needs no pre-vote."
                )
            } else if requests.is_empty() {
                format!("Node {node} starts term {term} and votes for itself.")
            } else {
                format!("Node {node} starts term {term}, votes for itself and asks for more votes.")
            };
            cuts.push((sent, words, requests));
        }
        let (id, term, all) = (winner.node, winner.term, self.voters.len());
        cuts.push((
            won - 1,
            self.answer_words(winner, won - 1),
            self.answers(term, won - 1),
        ));
        let votes = self.votes(won).remove(&id).unwrap_or_default();
        let words = match votes.len() {
            count if 2 * count > all && votes.iter().all(|voter| self.voters.contains(voter)) => {
                format!(
                    "{count} of {all} votes have arrived, a majority: node {id} leads in term {term}."
                )
            }
            // Some weren't recorded, or the voters have changed meanwhile.
            _ => format!("Node {id} has a majority of the votes and leads in term {term}."),
        };
        cuts.push((won, words, Vec::new()));

        let mut scenes = Vec::<Scene>::new();
        for (at, words, messages) in cuts {
            let at_ms = moment(at);
            if !words.is_empty() && scenes.last().is_none_or(|last| last.at_ms < at_ms) {
                scenes.push(Scene {
                    at_ms,
                    words,
                    voters: all,
                    votes: self.votes(at),
                    write: None,
                    messages,
                });
            }
        }
        Some(scenes)
    }

    /// Where a candidate began to ask whether it could win, and where it last had asked everybody.
    fn pre_vote(&self, campaign: Campaign) -> Option<(usize, usize)> {
        // A successor doesn't wait for the answers to an earlier pre-vote.
        if self.has_timed_out(campaign) == Some(false) {
            return None;
        }
        let own = || {
            self.points[..campaign.at]
                .iter()
                .enumerate()
                .rev()
                .filter(|(_, it)| it.node == campaign.node)
        };
        own()
            .find_map(|(_, it)| it.state)
            .filter(|it| it.role == Role::Precandidate)?;
        let asks = |it: &Point| {
            it.message().is_some_and(|it| {
                it.from == campaign.node && it.kind == MessageKind::PreVote && it.agrees.is_none()
            })
        };
        let (sent, _) = own().find(|(_, it)| asks(it))?;
        // Without a majority, it asks again and again. Only the last time counts.
        let last_time = own().skip_while(|(at, _)| *at > sent);
        let (began, _) = last_time
            .take_while(|(_, it)| asks(it) || it.became(Role::Precandidate).is_some())
            .last()?;
        Some((began, sent))
    }

    /// `None` if the candidate ended or gave up before its requests left.
    fn vote_request(&self, campaign: Campaign) -> Option<&'a Message> {
        let mut messages = self.points[campaign.at..]
            .iter()
            .filter_map(|point| point.message());
        messages.find(|it| {
            (it.kind, it.from, it.term) == (MessageKind::Vote, campaign.node, campaign.term)
                && it.agrees.is_none()
        })
    }

    /// Whether a candidate's own timeout began the election, if its requests say.
    fn has_timed_out(&self, campaign: Campaign) -> Option<bool> {
        Some(!self.vote_request(campaign)?.fields?.is_handover)
    }

    /// Whose votes have reached each candidate of the newest term by this place.
    fn votes(&self, until: usize) -> BTreeMap<u64, Vec<u64>> {
        let begun = self.campaigns.iter().filter(|it| it.at <= until);
        let votes = |campaign: &Campaign| {
            let mut voters = vec![campaign.node];
            for point in &self.points[campaign.at..=until] {
                if let What::Received(it) = &point.what
                    && (it.kind, it.agrees, it.to, it.term)
                        == (MessageKind::Vote, Some(true), campaign.node, campaign.term)
                    && !voters.contains(&it.from)
                {
                    voters.push(it.from);
                }
            }
            (campaign.node, voters)
        };
        begun.map(votes).collect()
    }

    fn answers(&self, term: u64, until: usize) -> Vec<(Message, bool)> {
        // An earlier campaign for the same term isn't part of the replay.
        let is_told = |id| {
            self.campaigns
                .iter()
                .any(|it| (it.node, it.term) == (id, term))
        };
        messages(&self.points[..=until], |it| {
            it.kind == MessageKind::Vote && it.agrees.is_some() && it.term == term && is_told(it.to)
        })
    }

    /// How many nodes have voted for a candidate, whether or not their votes have arrived.
    fn votes_given(&self, id: u64, term: u64) -> usize {
        let answers = self.answers(term, self.points.len() - 1);
        let is_vote = |it: &Message| it.to == id && it.agrees == Some(true);
        1 + answers.iter().filter(|(it, _)| is_vote(it)).count()
    }

    /// "Node 1 votes for node 2. Node 3 refuses: it voted for itself."
    fn answer_words(&self, campaign: Campaign, until: usize) -> String {
        let mut by_answer = BTreeMap::<_, Vec<u64>>::new();
        for point in &self.points[campaign.at..=until] {
            if let What::Sent(it) = &point.what
                && (it.kind, it.to) == (MessageKind::Vote, campaign.node)
                && it.term >= campaign.term
                && let Some(agrees) = it.agrees
            {
                let known = self.history.points.lanes.at(point.node, point.at_ms);
                let voter = known.and_then(|known| known.state).map(|(_, state)| state);
                let why = (!agrees).then(|| refusal(voter, campaign));
                let voters = by_answer.entry(why).or_default();
                voters.extend((!voters.contains(&it.from)).then_some(it.from));
            }
        }
        let lanes = &self.history.points.lanes;
        let is_storing = |id: &u64| {
            let known = lanes.at(*id, self.points[until].at_ms);
            let state = known
                .filter(|it| it.ending.is_none() && !it.is_gap)
                .and_then(|it| it.state);
            let has_answered = self.points[campaign.at..=until].iter().any(|point| {
                point
                    .message()
                    .is_some_and(|it| (it.kind, it.from) == (MessageKind::Vote, *id))
            });
            !has_answered
                && state.is_some_and(|(_, it)| {
                    it.role == Role::Follower
                        && (it.term, it.vote) == (campaign.term, campaign.node)
                })
        };
        let storing = Vec::from_iter(lanes.ids().filter(is_storing));
        let unsent =
            (!storing.is_empty()).then(|| format!("No answer has left {} yet.", nodes(&storing)));
        let sentence = |(why, ids): (Option<&str>, Vec<u64>)| {
            let (who, s) = (subject(&ids), if ids.len() == 1 { "s" } else { "" });
            match why {
                None => format!("{who} vote{s} for node {}.", campaign.node),
                Some(why) => format!("{who} refuse{s}{why}."),
            }
        };
        by_answer
            .into_iter()
            .map(sentence)
            .chain(unsent)
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Whether the record shows that a candidate gave up. One that has crashed may have won just before.
    fn has_lost(&self, campaign: &Campaign) -> bool {
        let (lanes, began) = (&self.history.points.lanes, self.points[campaign.at]);
        let recorded = lanes
            .after(campaign.node, began.at_ms)
            .take_while(|known| known.position.epoch == began.turn.epoch && !known.is_gap);
        recorded
            .filter_map(|known| known.state)
            .map(|(_, state)| (state.role, state.term))
            .find(|now| *now != (Role::Candidate, campaign.term))
            .is_some_and(|(role, _)| role != Role::Leader)
    }

    /// Why the known candidates of a term don't win it. At the scene's moment, they may still be waiting.
    fn failure(&self, term: u64, until: usize) -> String {
        let votes = self.votes(until);
        let campaigns = Vec::from_iter(self.campaigns.iter().filter(|it| it.term == term));
        if !campaigns.iter().all(|campaign| self.has_lost(campaign)) {
            return format!("No winner of term {term} is known.");
        }
        let rivals = Vec::from_iter(campaigns.iter().map(|it| it.node));
        let counts = rivals.iter().filter_map(|id| votes.get(id)).map(Vec::len);
        if let Some(unlucky) = campaigns
            .iter()
            .find(|it| self.votes_given(it.node, term) >= it.needed())
        {
            let (id, needed) = (unlucky.node, unlucky.needed());
            return format!(
                "Node {id} needs {needed} votes in term {term}, but too few reach it in time."
            );
        }
        let needed = campaigns[0].needed();
        let links = self.history.faults_at(self.points[campaigns[0].at].at_ms);
        let then = if links.iter().any(|link| link.fault.is_cut()) {
            "Links were cut when this term began."
        } else {
            "Election timeouts are random, so another split is unlikely."
        };
        match rivals[..] {
            [one] => format!("Node {one} needs {needed} votes in term {term}, but gets fewer."),
            _ if campaigns.iter().any(|it| it.needed() != needed) => format!(
                "{} know different voters. None of them gets a majority in term {term}.",
                subject(&rivals)
            ),
            // A single candidate would have failed, too.
            _ if counts.sum::<usize>() < needed => format!(
                "{} each need {needed} votes in term {term}, but get fewer.",
                subject(&rivals)
            ),
            _ => format!(
                "A split vote: {} share the votes, and none has the {needed} that it needs. {then}",
                nodes(&rivals)
            ),
        }
    }

    /// Why node `id` began the election, as far as this page knows. Only a node whose election
    /// timeout has ended has `waited`.
    fn cause(&self, before: usize, at_ms: f64, id: u64, waited: bool) -> Option<String> {
        let status = self.history.status_at(at_ms, "")?;
        let others = status
            .nodes
            .iter()
            .filter(|it| it.role == Role::Leader && it.id != id);
        let Some(old) = others
            .max_by_key(|it| it.term)
            .filter(|it| it.term == status.term)
        else {
            return waited.then(|| format!("Node {id} hears from no leader."));
        };
        let leader = old.id;
        let is_asked = |point: &&Point| matches!(&point.what, What::Received(message) if message.to == id && message.label == TAKE_OVER);
        let was_asked = self.points[..=before].iter().any(is_asked);
        let fate = match (old.state, self.history.ending(leader, at_ms)) {
            (State::Running, _) if waited => {
                return Some(format!(
                    "Node {id} hears nothing from node {leader}, the leader, until its election timeout ends."
                ));
            }
            (State::Running, _) => {
                return was_asked.then(|| format!(
                    "Node {leader}, the leader, gives up the lead. It asks node {id} to take over."
                ));
            }
            (State::Paused, _) => "is paused",
            (State::Failed, _) => "has failed",
            (State::Stopped, Ending::Crashed) => "has crashed",
            (State::Stopped, Ending::TabClosed) => "has ended with its tab",
            (State::Stopped, Ending::Stopped | Ending::Unknown) => "is down",
        };
        let then = if waited {
            format!("Node {id} hears nothing from it until its election timeout ends.")
        } else if was_asked {
            format!("It had asked node {id} to take over.")
        } else {
            format!("The browser tells node {id}, which then needs no election timeout.")
        };
        let has_salvaged = self.points[..=before]
            .iter()
            .any(|point| point.node == id && point.is_salvage());
        let salvage = if has_salvaged {
            " It reads missing entries from the leader's disk."
        } else {
            ""
        };
        Some(format!(
            "Node {leader}, the leader, {fate}. {then}{salvage}"
        ))
    }
}

/// Why a node in this state refuses its vote, to continue a sentence.
fn refusal(voter: Option<NodeState>, campaign: Campaign) -> &'static str {
    let log = |it: &NodeState| (it.last_term, it.last);
    match voter {
        Some(it) if it.term > campaign.term => ", being in a later term",
        Some(it) if it.vote != 0 => ", having voted already",
        Some(it) if log(&it) > log(&campaign.state) => ", having a newer log",
        _ => "",
    }
}
