//! Infers the state of the nodes from their calls, to show it.

use super::entries::Entries;
use super::runs::{Rpc, Run};
use crate::log::Log;
use crate::node::{Call, CallKind, Fate, Message, Node, Role, Told, Vote};
use crate::read::calls::Moment;
use crate::read::rpc::{Kind, Position, Reply};

/// How many entries of a log are filled in beyond those that a call has.
const FILLED_MAX: usize = 1_024;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    Sent,
    Handled,
    Returned,
}

/// Something that happens to a call.
#[derive(Clone, Copy)]
pub struct Step<'a> {
    pub moment: Moment,
    phase: Phase,
    rpc: Rpc<'a>,
}

impl Step<'_> {
    pub fn call(&self) -> Call {
        let request = &self.rpc.request;
        let (kind, entries) = match &request.kind {
            Kind::PreVote => (CallKind::PreVote, None),
            Kind::Vote(_) => (CallKind::Vote, None),
            Kind::Snapshot(_) => (CallKind::Snapshot, None),
            Kind::Append(append) => {
                let count = append.list.entries.len() as i64;
                let entries = append
                    .end()
                    .map(|end| (end.index.saturating_sub(count - 1), end.index));
                (CallKind::Append, entries.filter(|_| count > 0))
            }
        };
        let reply = self.rpc.reply().filter(|_| self.phase != Phase::Sent);
        Call {
            kind,
            term: request.term,
            entries,
            agrees: reply.map(|reply| reply.agrees),
        }
    }
}

/// The nodes of a run, step by step.
pub struct Nodes<'a> {
    pub run: Run<'a>,
    entries: Entries<'a>,
    pub nodes: Vec<Node>,
    /// The index up to which the latest step has left its node's log as it was.
    pub unchanged: u64,
}

impl<'a> Nodes<'a> {
    pub fn new(run: Run<'a>) -> Self {
        let node = |name: &&str| Node {
            name: (*name).to_owned(),
            ..Node::default()
        };
        Self {
            entries: Entries::of(&run),
            nodes: run.names.iter().map(node).collect(),
            unchanged: 0,
            run,
        }
    }

    /// In order of time, or else of the lines.
    pub fn steps(&self) -> Vec<Step<'a>> {
        let mut steps = Vec::new();
        for &rpc in &self.run.calls {
            let step = |moment, phase| Step { moment, phase, rpc };
            steps.push(step(rpc.sent, Phase::Sent));
            if let Some((handled, _)) = rpc.handled {
                steps.push(step(handled, Phase::Handled));
                steps.extend(rpc.returned.map(|(at, _)| step(at, Phase::Returned)));
            }
        }
        steps.sort_by_key(|step| (step.moment.place, step.phase));
        if steps.iter().all(|step| step.moment.time_ms.is_some()) {
            let time_ms = |step: &Step| step.moment.time_ms.unwrap_or(0.0);
            steps.sort_by(|a, b| time_ms(a).total_cmp(&time_ms(b)));
        }
        steps
    }

    pub fn take(&mut self, step: Step) -> Told {
        let (rpc, reply) = (step.rpc, step.rpc.reply());
        let is_lost = rpc.is_dropped();
        let (sender, receiver) = (rpc.sender, rpc.receiver);
        let (who, from, to, fate) = match step.phase {
            Phase::Sent if reply.is_none() && (is_lost || !rpc.is_labrpc) => {
                (sender, sender, receiver, Fate::Lost)
            }
            Phase::Sent => (sender, sender, receiver, Fate::Sent),
            Phase::Handled => (receiver, receiver, sender, Fate::Sent),
            Phase::Returned if is_lost => (sender, receiver, sender, Fate::Lost),
            Phase::Returned => (sender, receiver, sender, Fate::Received),
        };
        self.unchanged = self.nodes[who].last.unwrap_or(0);
        match (step.phase, reply) {
            (Phase::Sent, _) => self.send(&rpc),
            (Phase::Handled, Some(reply)) => self.handle(&rpc, reply),
            (_, Some(reply)) if !is_lost && reply.term > self.nodes[who].term => {
                self.enter(who, reply.term.unwrap_or(0), Role::Follower)
            }
            _ => {}
        }
        self.nodes[who].place = step.moment.place;
        let shown_reply = reply.filter(|_| step.phase != Phase::Sent);
        let kind = match (shown_reply, rpc.request.leads()) {
            (None, _) => rpc.request.name(),
            (Some(reply), true) if reply.agrees => "accepted",
            (Some(reply), false) if reply.agrees => "vote granted",
            _ => "refused",
        };
        let [from, to] = [from, to].map(|node| Some(self.run.names[node].to_owned()));
        Told {
            node: who,
            place: step.moment.place,
            time_ms: step.moment.time_ms,
            event: Some(describe(&rpc)),
            message: Some(Message {
                from,
                to,
                kind: kind.to_owned(),
                fate,
            }),
        }
    }

    fn enter(&mut self, who: usize, term: u64, role: Role) {
        let node = &mut self.nodes[who];
        if node.term.replace(term) != Some(term) {
            node.vote = None;
        }
        node.role = Some(role);
    }

    fn send(&mut self, rpc: &Rpc) {
        let (who, term) = (rpc.sender, rpc.request.term);
        let node = &self.nodes[who];
        // A killed node may go on sending, and a request may be repeated after the election.
        let is_settled = node.term == Some(term)
            && node.role.is_some_and(|role| role != Role::Follower)
            && !rpc.request.leads();
        if node.term > Some(term) && rpc.handled.is_none()
            || is_settled
            || matches!(rpc.request.kind, Kind::PreVote)
        {
            return;
        }
        match rpc.request.leads() {
            true => self.enter(who, term, Role::Leader),
            false => self.enter(who, term, Role::Candidate),
        }
        self.nodes[who].vote = Some(Vote::Node(self.run.names[who].to_owned()));
        match &rpc.request.kind {
            Kind::Vote(Some(end)) | Kind::Snapshot(Some(end)) => self.extend(who, *end, 0),
            Kind::Append(append) => {
                append
                    .end()
                    .into_iter()
                    .for_each(|end| self.extend(who, end, append.list.entries.len()));
                self.commit(who, append.commit);
            }
            _ => {}
        }
    }

    fn handle(&mut self, rpc: &Rpc, reply: Reply) {
        let (who, asked) = (rpc.receiver, rpc.request.term);
        if matches!(rpc.request.kind, Kind::PreVote) {
            return;
        }
        let term = reply.term.unwrap_or(0).max(asked);
        if self.nodes[who].term != Some(term) || rpc.request.leads() && term == asked {
            self.enter(who, term, Role::Follower);
        }
        match &rpc.request.kind {
            _ if !reply.agrees => {}
            Kind::Vote(_) => {
                self.nodes[who].vote = Some(Vote::Node(self.run.names[rpc.sender].to_owned()))
            }
            Kind::Append(append) => {
                let Some(end) = append.accepted_by(reply).or(append.previous) else {
                    return;
                };
                self.extend(who, end, append.list.entries.len());
                self.commit(who, append.commit.map(|commit| commit.min(end.index)));
            }
            Kind::Snapshot(Some(end)) => {
                self.extend(who, *end, 0);
                self.commit(who, Some(end.index));
                let index = self.run.index(end.index);
                self.nodes[who]
                    .log
                    .get_or_insert_default()
                    .forget_until(index);
            }
            _ => {}
        }
    }

    fn commit(&mut self, who: usize, index: Option<i64>) {
        let index = index.map(|index| self.run.index(index));
        self.nodes[who].commit = self.nodes[who].commit.max(index);
    }

    /// Makes a node's log have an entry, and so all before it. The call has the last `sent` of them.
    fn extend(&mut self, who: usize, end: Position, sent: usize) {
        let (run, entries, node) = (&self.run, &self.entries, &mut self.nodes[who]);
        let log: &mut Log = node.log.get_or_insert_default();
        let mut missing = Vec::new();
        let mut next = Some(end);
        while let Some(position) =
            next.filter(|entry| entry.term > 0 && missing.len() < sent + FILLED_MAX)
        {
            let index = run.index(position.index);
            if index <= log.before || log.at(index).is_some_and(|own| own.term == position.term) {
                break;
            }
            missing.push(entries.get(position));
            let index = position.index - 1;
            next = entries
                .term_at(position, index)
                .map(|term| Position { index, term });
        }
        if !missing.is_empty() {
            missing.reverse();
            self.unchanged =
                log.replace_from(run.index(end.index) + 1 - missing.len() as u64, &missing);
        }
        node.last = Some(log.last());
        // Only a broken Raft replaces what is committed.
        if !missing.is_empty() {
            node.commit = node.commit.min(Some(self.unchanged.max(log.before)));
        }
    }
}

/// "AppendEntries of term 2: entries 5 to 7, commit 4".
fn describe(rpc: &Rpc) -> String {
    let details = match &rpc.request.kind {
        Kind::Vote(Some(last)) => format!(": last index {} of term {}", last.index, last.term),
        Kind::Snapshot(Some(last)) => format!(": up to index {}", last.index),
        Kind::Append(append) => {
            let entries = match (append.previous, append.list.entries.len(), append.end()) {
                (_, 1, Some(end)) => format!("entry {}", end.index),
                (Some(previous), 2.., Some(end)) => {
                    format!("entries {} to {}", previous.index + 1, end.index)
                }
                (Some(previous), ..) => format!("nothing after index {}", previous.index),
                _ => "a heartbeat".to_owned(),
            };
            match append.commit {
                Some(commit) => format!(": {entries}, commit {commit}"),
                None => format!(": {entries}"),
            }
        }
        _ => String::new(),
    };
    let (name, term) = (rpc.request.name(), rpc.request.term);
    format!("{name} of term {term}{details}")
}
