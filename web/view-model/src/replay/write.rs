//! A write step by step, as scenes of a replay: from the leader's log to the answer.

use tabraft::wire::Quorum;

use super::{
    Claim, Delivery, Scene, WriteProgress, after_sending, majority, messages, quorum_at,
    without_cut_links,
};
use crate::history::History;
use crate::history::moment::PRESENT;
use model::recording::message::{CLIENT, Message, MessageKind};
use model::recording::point::{Point, What};

/// How many points are searched for the write, and for what follows it.
const SEARCHED: usize = 2_048;

/// Follows the entry at an index. Empty if there is only one voter, if an election or a change of voters
/// came in between, or if too little was recorded.
pub fn scenes(history: &History, index: u64) -> Vec<Scene> {
    scenes_until(history, index, PRESENT)
}

/// The same for an entry that was appended shortly before this moment.
pub fn scenes_until(history: &History, index: u64, at_ms: f64) -> Vec<Scene> {
    let scenes = Write::find(history, index, at_ms).map(|write| write.scenes());
    without_cut_links(history, scenes.unwrap_or_default())
}

struct Write<'a> {
    /// At the first, the leader appends the entry.
    points: Vec<&'a Point>,
    index: u64,
    term: u64,
    quorum: Quorum,
    /// The positions at which the leader has sent and committed it.
    sent: usize,
    committed: usize,
}

impl<'a> Write<'a> {
    fn find(history: &'a History, index: u64, at_ms: f64) -> Option<Self> {
        let mut newest = history.points.until(at_ms).take(SEARCHED);
        let first = newest.find(|point| point.is_of_leader() && point.appends(index))?;
        let since = history.points.after(first.at_ms.next_down()).take(SEARCHED);
        let points = Vec::from_iter(since.filter(|point| point.what != What::Changed));
        let carries = |message: &Message| message.from == first.node && message.has_entry(index);
        let sent = points
            .iter()
            .position(|point| point.departure().is_some_and(carries))?;
        let committed = points
            .iter()
            .position(|point| point.node == first.node && point.commits(index))?;
        let (last, sent) = (points[committed], after_sending(&points, sent));
        let (term, quorum) = (first.state?.term, quorum_at(history, first));
        let is_plain =
            last.is_of_leader() && last.state?.term == term && quorum == quorum_at(history, last);
        let write = Self {
            points,
            index,
            term,
            quorum,
            sent,
            committed,
        };
        let ids = write.confirmed();
        let is_recorded = sent < committed && ids.len() > 1 && write.quorum.is_majority(&ids);
        (is_plain && is_recorded).then_some(write)
    }

    /// The copies that the leader knows of when it commits. It doesn't wait for the others.
    fn confirmed(&self) -> Vec<u64> {
        let (leader, points) = (self.points[0].node, self.points[..self.committed].iter());
        let arrivals = points.filter_map(|point| point.arrival());
        let responses = arrivals
            .filter(|it| (it.to, it.term) == (leader, self.term) && it.entries.1 >= self.index);
        let mut ids = self.stored(self.committed);
        ids.retain(|id| *id == leader || responses.clone().any(|response| response.from == *id));
        ids
    }

    /// The voters that have the entry on their disks by this position. An old leader can store another one at its index.
    fn stored(&self, until: usize) -> Vec<u64> {
        let stores = |point: &Point| {
            point.what == What::Stored
                && point
                    .state
                    .is_some_and(|state| state.stored >= self.index && state.last_term == self.term)
        };
        let mut voters = self.quorum.voters();
        voters.retain(|id| {
            self.points[..=until]
                .iter()
                .any(|point| point.node == *id && stores(point))
        });
        voters
    }

    fn scenes(&self) -> Vec<Scene> {
        let (points, sent, committed) = (&self.points, self.sent, self.committed);
        let (node, index, term) = (points[0].node, self.index, self.term);
        let is_append =
            |message: &Message| (message.kind, message.term) == (MessageKind::Append, term);
        let appends = messages(&points[..=sent], |message| {
            is_append(message) && message.from == node && message.has_entry(index)
        });
        let responses = messages(&points[sent..committed], |message| {
            is_append(message) && message.to == node && message.entries.1 >= index
        });
        let to = Vec::from_iter(appends.iter().map(|(message, _)| message.to));
        let lost = appends
            .iter()
            .filter(|(_, delivery)| *delivery == Delivery::Lost);
        let lost = Vec::from_iter(lost.map(|(message, _)| message.to));
        let ids = self.confirmed();
        let mut late = ids.clone();
        late.retain(|id| *id != node && (lost.contains(id) || !to.contains(id)));
        let lost = (!lost.is_empty()).then_some(Claim::MessageLost { to: lost });
        let late = (!late.is_empty()).then_some(Claim::SendsLater { to: late });
        let majority = majority(&self.quorum, &ids);
        // A leader with a slow disk replies later, when it has stored the entry itself.
        let replied = after_sending(points, committed);
        let mut departures = points[..=replied]
            .iter()
            .filter_map(|point| point.departure());
        let reply = departures
            .any(|message| (message.from, message.to) == (node, CLIENT) && message.has_entry(index))
            .then_some(Claim::Replies { node });
        let mut scenes = vec![
            self.scene(0, &[Some(Claim::Appends { node, term })], vec![]),
            self.scene(
                sent,
                &[Some(Claim::Sends { node, index, to }), lost],
                appends,
            ),
            self.scene(
                committed - 1,
                &[late, Some(Claim::Stored { ids }), majority],
                responses,
            ),
            self.scene(replied, &[Some(Claim::Committed), reply], vec![]),
        ];
        scenes.extend(self.followers_learn(replied));
        scenes
    }

    fn followers_learn(&self, after: usize) -> Option<Scene> {
        let learns = |point: &Point| {
            point.commits(self.index) && point.state.is_some_and(|state| state.term == self.term)
        };
        let last = (after + 1..self.points.len()).rfind(|at| learns(self.points[*at]))?;
        let learners = self.points[after + 1..]
            .iter()
            .filter(|point| learns(point));
        let mut ids = Vec::from_iter(learners.map(|point| point.node));
        ids.sort_unstable();
        ids.dedup();
        Some(self.scene(last, &[Some(Claim::LearnCommit { ids })], vec![]))
    }

    fn scene(
        &self,
        at: usize,
        claims: &[Option<Claim>],
        messages: Vec<(Message, Delivery)>,
    ) -> Scene {
        Scene {
            at_ms: self.points[at].at_ms,
            claims: claims.iter().flatten().cloned().collect(),
            quorum: self.quorum.clone(),
            write: Some(WriteProgress {
                index: self.index,
                copies: self.stored(at).len(),
                is_committed: at >= self.committed,
            }),
            messages,
            ..Scene::default()
        }
    }
}
