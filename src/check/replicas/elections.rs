//! Checks elections: the leader of each term, the leader's log, and the votes.

use super::{CheckedDisk, Replicas};
use crate::node::Node;
use crate::wire::{NodeId, RaftKind, RaftMessage};

impl Replicas {
    /// Election safety: each term has at most one leader, and its followers agree on it. A leader
    /// is recorded before its messages are checked, or from those messages if it led for less than
    /// a turn.
    pub fn leads(&mut self, id: NodeId, node: &Node) {
        let (leader, term) = (node.leader(), node.term());
        if !node.is_leader() {
            let leads = self.leaders.get(&term).copied().unwrap_or(0);
            if leader != 0 && leads != leader {
                self.violated(format!(
                    "node {id} follows {leader} in term {term}, but the leader of that term is \
                     {leads} (0 means none)"
                ));
            }
            return;
        }
        match self.leaders.get(&term) {
            Some(leader) if *leader == id => {}
            Some(leader) => {
                let what = format!("nodes {id} and {leader} both lead term {term}");
                self.violated(what);
            }
            None => {
                self.leaders.insert(term, id);
                self.has_all_committed(id, node);
            }
        }
    }

    /// Leader completeness: an entry committed in one term is in the logs of the leaders of all
    /// later terms. Checking the newest such entry is enough, because two logs that share an entry
    /// are equal up to it (log matching).
    fn has_all_committed(&mut self, id: NodeId, node: &Node) {
        let term = node.term();
        let before = self.committed_by.iter().rposition(|by| *by < term);
        let Some(entry) = before.map(|place| &self.committed[place]) else {
            return;
        };
        let log = node.log();
        let compacted = entry.index + 1 < log.first();
        if !compacted && log.term_at(entry.index) != Some(entry.term) {
            let (index, of) = (entry.index, entry.term);
            let has = match log.term_at(index) {
                Some(term) => format!("an entry of term {term}"),
                None => "no entry".to_owned(),
            };
            self.violated(format!(
                "node {id} leads term {term}, but its log has {has} at index {index}, where \
                 an entry of term {of} was committed"
            ));
        }
    }

    /// Checks that everything a node promises in messages is already on its disk. Only a
    /// leader's new entries may be sent earlier.
    pub fn promised(&mut self, id: NodeId, messages: &[RaftMessage], disk: &impl CheckedDisk) {
        let durable = disk.durable();
        for message in messages.iter().filter(|message| !message.reject) {
            let promises = matches!(
                message.kind,
                RaftKind::RequestVote | RaftKind::RequestVoteResponse | RaftKind::AppendResponse
            );
            if promises && self.forgetful.contains(&id) {
                let (kind, term) = (message.kind, message.term);
                self.violated(format!(
                    "node {id} sent {kind:?} in term {term}, although it has lost its disk and may \
                     have promised something else"
                ));
            }
            let vote = match message.kind {
                RaftKind::Append | RaftKind::Heartbeat | RaftKind::Snapshot => {
                    self.sent_as_leader(id, message.term);
                    // It has voted for itself.
                    id
                }
                RaftKind::HeartbeatResponse => {
                    if durable.term < message.term {
                        let (term, leader) = (message.term, message.to);
                        self.violated(format!(
                            "node {id} accepted {leader} as leader of term {term}, but its disk \
                             has only {durable}"
                        ));
                    }
                    continue;
                }
                // A candidate's own vote only counts once it leads. A request that is sent before
                // that vote is durable promises its log. A later one may be released after another
                // leader has replaced entries, like the response below.
                RaftKind::RequestVote => {
                    if durable.term < message.term && durable.last_index < message.index {
                        let (term, index) = (message.term, message.index);
                        self.violated(format!(
                            "node {id} asked for votes in term {term} with a log up to index {index}, but \
                             its disk has only {durable}"
                        ));
                    }
                    continue;
                }
                RaftKind::RequestVoteResponse => message.to,
                RaftKind::AppendResponse => {
                    // A response may be released late, after the leader of a newer term has
                    // replaced the entries and the disk is in that term. This is the same as a
                    // response that the network delayed.
                    let lacks = durable.last_index < message.index;
                    if durable.term < message.term || (durable.term == message.term && lacks) {
                        let (term, index) = (message.term, message.index);
                        self.violated(format!(
                            "node {id} acknowledged index {index} in term {term}, but its disk has \
                             only {durable}"
                        ));
                    }
                    continue;
                }
                _ => continue,
            };
            // A disk that is already in a later term can't vote in this one again.
            if durable.term < message.term || (durable.term == message.term && durable.vote != vote)
            {
                let term = message.term;
                self.violated(format!(
                    "node {id} voted for {vote} in term {term}, but its disk has {durable}"
                ));
            }
            let cast = *self.votes.entry((id, message.term)).or_insert(vote);
            if cast != vote {
                let term = message.term;
                self.violated(format!(
                    "node {id} voted for both {cast} and {vote} in term {term}"
                ));
            }
        }
    }

    fn sent_as_leader(&mut self, id: NodeId, term: u64) {
        let leader = *self.leaders.entry(term).or_insert(id);
        if leader != id {
            self.violated(format!(
                "node {id} sent messages as the leader of term {term}, but {leader} leads that term"
            ));
        }
    }

    /// Records a term in which the newest entry was already committed.
    pub(super) fn committed_in(&mut self, term: u64) {
        debug_assert_eq!(self.committed_by.len() + 1, self.committed.len());
        self.committed_by.push(term);
    }
}
