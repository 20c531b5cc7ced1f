//! Figure 2 as a student writes it, in a network like that of MIT's course: it delays, loses and cuts, and killed nodes
//! go on running.

use fastrand::Rng;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bug {
    CommitsOldTerms,
    MatchFromLength,
    VotesByLength,
    SnapshotOffByOne,
    CountsOldVotes,
    CutsForLateAppend,
    VoteNotStored,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

/// A term and a command.
pub type Entry = (u64, u64);

#[derive(Clone, Debug, Default)]
pub struct Node {
    pub id: usize,
    pub instance: u64,
    pub role: Role,
    pub term: u64,
    pub vote: Option<usize>,
    /// Begins with the last entry of the snapshot, whose index is `snapshot`.
    pub log: Vec<Entry>,
    pub snapshot: usize,
    pub commit: usize,
    pub applied: usize,
    votes: Vec<bool>,
    next: Vec<usize>,
    matched: Vec<usize>,
}

#[derive(Clone, Debug)]
pub enum Request {
    /// The index and term of the last entry.
    Vote(usize, u64),
    /// The index and term of the previous entry, the new ones, and the commit index.
    Append(usize, u64, Vec<Entry>, usize),
    Snapshot(usize, Entry),
}

#[derive(Clone, Debug)]
pub struct Call {
    pub n: usize,
    pub from: usize,
    pub instance: u64,
    pub to: usize,
    pub term: u64,
    pub request: Request,
    pub sent: usize,
    /// The receiver's term, whether it agrees, and its instance.
    pub reply: Option<(u64, bool, u64)>,
}

#[derive(Clone, Debug)]
pub enum Event {
    /// `start`, `change` or `down`; `half` in the middle of a step; `killed` from an instance that is down.
    State(&'static str, Node),
    Sent(Call),
    Handled(Call),
    Returned(Call, bool),
}

pub struct Cluster {
    nodes: Vec<Node>,
    killed: Vec<Node>,
    is_cut: Vec<bool>,
    calls: Vec<Call>,
    events: Vec<Event>,
    rng: Rng,
    bug: Option<Bug>,
}

impl Node {
    fn last(&self) -> usize {
        self.snapshot + self.log.len() - 1
    }

    fn term_at(&self, index: usize) -> Option<u64> {
        Some(self.log.get(index.checked_sub(self.snapshot)?)?.0)
    }
}

/// Runs a test with so many nodes.
pub fn simulate(seed: u64, size: usize, has_snapshots: bool, bug: Option<Bug>) -> Vec<Event> {
    let mut rng = Rng::with_seed(seed);
    let node = |id| Node {
        id,
        instance: rng.u64(..),
        log: vec![(0, 0)],
        ..Node::default()
    };
    let nodes: Vec<Node> = (0..size).map(node).collect();
    let events = nodes
        .iter()
        .map(|it| Event::State("start", it.clone()))
        .collect();
    let mut cluster = Cluster {
        nodes,
        killed: Vec::new(),
        is_cut: vec![false; size],
        calls: Vec::new(),
        events,
        rng,
        bug,
    };
    for _ in 0..1_200 {
        cluster.step(has_snapshots);
    }
    cluster.events
}

impl Cluster {
    fn step(&mut self, has_snapshots: bool) {
        let id = self.rng.usize(..self.nodes.len());
        let leads = self.nodes[id].role == Role::Leader;
        let has_leader = self
            .nodes
            .iter()
            .any(|it| it.role == Role::Leader && !self.is_cut[it.id]);
        match self.rng.u32(..200) {
            0..100 if !self.calls.is_empty() => self.deliver(),
            100..140 if leads => (0..self.nodes.len())
                .filter(|it| *it != id)
                .for_each(|to| self.replicate(id, to)),
            140..175 if leads => {
                let entry = (self.nodes[id].term, self.rng.u64(1..1_000));
                self.nodes[id].log.push(entry);
                self.print("change", id);
            }
            roll @ 175..185 if !leads && (!has_leader || roll < 177) => self.campaign(id),
            185..188 => self.is_cut[id] = self.rng.u32(..3) == 0,
            188..190 => self.restart(id),
            190..194 if has_snapshots => self.compact(id),
            194..198 if id < self.killed.len() => {
                let node = &mut self.killed[id];
                if node.role != Role::Leader {
                    (node.term, node.role) = (node.term + 1, Role::Candidate);
                    node.vote = Some(node.id);
                }
                self.events.push(Event::State("killed", node.clone()));
            }
            _ => {}
        }
    }

    fn print(&mut self, event: &'static str, id: usize) {
        self.events
            .push(Event::State(event, self.nodes[id].clone()));
    }

    fn restart(&mut self, id: usize) {
        self.print("down", id);
        self.killed.insert(0, self.nodes[id].clone());
        let node = &mut self.nodes[id];
        (node.instance, node.role) = (self.rng.u64(..), Role::Follower);
        (node.commit, node.applied) = (0, node.snapshot);
        node.vote = node.vote.filter(|_| self.bug != Some(Bug::VoteNotStored));
        self.print("start", id);
    }

    fn compact(&mut self, id: usize) {
        let node = &mut self.nodes[id];
        if node.applied > node.snapshot + 1 && node.applied <= node.last() {
            let kept = usize::from(self.bug == Some(Bug::SnapshotOffByOne));
            node.log.drain(..node.applied - node.snapshot - kept);
            node.snapshot = node.applied;
            self.print("change", id);
        }
    }

    fn campaign(&mut self, id: usize) {
        let size = self.nodes.len();
        let node = &mut self.nodes[id];
        (node.term, node.role) = (node.term + 1, Role::Candidate);
        self.print("half", id);
        let node = &mut self.nodes[id];
        (node.vote, node.votes) = (Some(id), (0..size).map(|it| it == id).collect());
        let request = Request::Vote(node.last(), node.log[node.log.len() - 1].0);
        self.print("change", id);
        (0..size)
            .filter(|it| *it != id)
            .for_each(|to| self.send(id, to, request.clone()));
    }

    fn replicate(&mut self, id: usize, to: usize) {
        let node = &self.nodes[id];
        let previous = node.next[to].min(node.last() + 1) - 1;
        let request = match node.term_at(previous) {
            Some(term) => Request::Append(
                previous,
                term,
                node.log[previous + 1 - node.snapshot..].to_vec(),
                node.commit,
            ),
            None => Request::Snapshot(node.snapshot, node.log[0]),
        };
        self.send(id, to, request);
    }

    fn send(&mut self, from: usize, to: usize, request: Request) {
        let Node { term, instance, .. } = self.nodes[from];
        let n = self.events.len();
        let call = Call {
            n,
            from,
            instance,
            to,
            term,
            request,
            sent: n,
            reply: None,
        };
        self.events.push(Event::Sent(call.clone()));
        self.calls.push(call);
    }

    fn deliver(&mut self) {
        let mut call = self.calls.swap_remove(self.rng.usize(..self.calls.len()));
        let is_gone = self.nodes[call.from].instance != call.instance
            || call
                .reply
                .is_some_and(|it| it.2 != self.nodes[call.to].instance);
        if is_gone || self.is_cut[call.from] || self.is_cut[call.to] || self.rng.u32(..12) == 0 {
            self.events.push(Event::Returned(call, false));
        } else if let Some((term, agrees, _)) = call.reply {
            self.events.push(Event::Returned(call.clone(), true));
            self.handle_reply(&call, term, agrees);
        } else {
            self.step_down(call.to, call.term);
            let agrees = call.term == self.nodes[call.to].term && self.handle(&call);
            self.print("change", call.to);
            call.reply = Some((
                self.nodes[call.to].term,
                agrees,
                self.nodes[call.to].instance,
            ));
            self.events.push(Event::Handled(call.clone()));
            self.calls.push(call);
        }
    }

    fn step_down(&mut self, id: usize, term: u64) {
        if term > self.nodes[id].term {
            self.nodes[id].term = term;
            self.print("half", id);
            (self.nodes[id].role, self.nodes[id].vote) = (Role::Follower, None);
            self.print("change", id);
        }
    }

    fn handle(&mut self, call: &Call) -> bool {
        let node = &mut self.nodes[call.to];
        match &call.request {
            Request::Vote(index, term) => {
                let is_recent = match self.bug {
                    Some(Bug::VotesByLength) => *index >= node.last(),
                    _ => (Some(*term), *index) >= (node.term_at(node.last()), node.last()),
                };
                is_recent && *node.vote.get_or_insert(call.from) == call.from
            }
            Request::Append(previous, term, entries, commit) => {
                node.role = Role::Follower;
                if node.term_at(*previous) != Some(*term) {
                    return false;
                }
                let is_new = (previous + 1..)
                    .zip(entries)
                    .any(|(index, it)| node.term_at(index) != Some(it.0));
                if is_new || self.bug == Some(Bug::CutsForLateAppend) {
                    node.log.truncate(previous + 1 - node.snapshot);
                    node.log.extend(entries);
                }
                node.commit = node.commit.max((previous + entries.len()).min(*commit));
                node.applied = node.applied.max(node.commit);
                true
            }
            Request::Snapshot(index, entry) => {
                node.role = Role::Follower;
                if *index > node.snapshot && node.term_at(*index) != Some(entry.0) {
                    (node.log, node.snapshot) = (vec![*entry], *index);
                    (node.commit, node.applied) = (*index, *index);
                }
                true
            }
        }
    }

    fn handle_reply(&mut self, call: &Call, term: u64, agrees: bool) {
        let (id, size) = (call.from, self.nodes.len());
        self.step_down(id, term);
        let node = &mut self.nodes[id];
        let is_current = call.term == node.term;
        let end = match &call.request {
            Request::Vote(..) => {
                if agrees
                    && node.role == Role::Candidate
                    && (is_current || self.bug == Some(Bug::CountsOldVotes))
                {
                    node.votes[call.to] = true;
                    if node.votes.iter().filter(|it| **it).count() > size / 2 {
                        (node.role, node.next, node.matched) =
                            (Role::Leader, vec![node.last() + 1; size], vec![0; size]);
                        self.print("change", id);
                        (0..size)
                            .filter(|it| *it != id)
                            .for_each(|to| self.replicate(id, to));
                    }
                }
                return;
            }
            _ if !is_current || node.role != Role::Leader => return,
            _ if !agrees => {
                node.next[call.to] = (node.next[call.to] / 2).max(node.matched[call.to]) + 1;
                return;
            }
            _ if self.bug == Some(Bug::MatchFromLength) => node.last(),
            Request::Append(previous, _, entries, _) => previous + entries.len(),
            Request::Snapshot(index, _) => *index,
        };
        node.matched[call.to] = node.matched[call.to].max(end);
        node.next[call.to] = node.matched[call.to] + 1;
        node.matched[id] = node.last();
        let mut matched = node.matched.clone();
        matched.sort_unstable();
        let index = matched[(size - 1) / 2];
        if index > node.commit
            && (node.term_at(index) == Some(node.term) || self.bug == Some(Bug::CommitsOldTerms))
        {
            (node.commit, node.applied) = (index, node.applied.max(index));
            self.print("change", id);
        }
    }
}
