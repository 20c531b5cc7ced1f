//! What people do to the cluster, through the page: every act is recorded, so that the run can be repeated.

use super::events::{What, change, node_of};
use super::points::sent_at;
use super::recording::Act;
use super::stage::{Stage, fault_of, origin_of};
use model::protocol::messages::{TAB_PROTOCOL, TabEnvelope, TabMessage};
use model::protocol::names;
use model::recording::message::{CLIENT, Message};
use model::recording::point;
use model::settings::change::Live;
use model::{FaultyLink, LinkFault};
use tabraft::sim::agenda::{EventId, Happening};
use tabraft::sim::meddling::Meddling;
use tabraft::wire::{Address, Ask, Body, Envelope, NodeId, Read, Reply, Request, Role};

impl Stage {
    /// Handles a message on the tabs' channel.
    pub fn on_tab_message(&mut self, envelope: TabEnvelope) {
        match envelope.message {
            _ if envelope.protocol != TAB_PROTOCOL => {}
            TabMessage::Hello => self.reports.repeat(),
            TabMessage::Call { id, node, call, .. } => self.call(envelope.from, id, node, call),
            _ => {}
        }
    }

    /// Handles bytes on another channel, which may be a node's inbox.
    pub fn on_bytes(&mut self, channel: &str, bytes: &[u8]) {
        let to = self.world.hosts.keys().copied();
        let to = to
            .into_iter()
            .find(|id| channel == names::node_channel(&self.begin.cluster, *id));
        if let (Some(to), Ok(envelope)) = (to, Envelope::decode(bytes)) {
            self.receive(to, envelope);
        }
    }

    fn receive(&mut self, to: NodeId, mut envelope: Envelope) {
        if let Address::Client(id) = envelope.from {
            self.client = Some(id);
        }
        if let Body::Requests(requests) = &mut envelope.body {
            self.look_up(to, requests);
            if requests.is_empty() || self.has_only_moves() {
                return;
            }
        }
        let envelope = envelope.encode();
        self.act(Act::Send { to, envelope });
    }

    /// Answers the requests that only look at a node. They don't go through the simulated network, because
    /// looking must not change the run.
    fn look_up(&mut self, id: NodeId, requests: &mut Vec<Request>) {
        let host = self.world.hosts.get_mut(&id);
        let Some((node, _)) = host.and_then(|host| host.running()) else {
            // Nobody answers.
            return requests.retain(|request| !only_looks(&request.ask));
        };
        let mut replies = Vec::new();
        requests.retain(|request| match node.look_up(&request.ask) {
            Some(answer) => {
                let id = request.id;
                replies.push(Reply { id, answer });
                false
            }
            None => true,
        });
        if !replies.is_empty() {
            let leader = node.leader();
            let envelope = node.envelope(Body::Replies { leader, replies });
            self.world.mailbox.push(envelope);
        }
    }

    /// Does something at the present, and records it.
    pub(super) fn act(&mut self, act: Act) {
        self.runs.add(self.place(), act.clone());
        self.perform(act);
    }

    pub(super) fn perform(&mut self, act: Act) {
        self.changes += 1;
        match act {
            Act::Send { to, envelope } => {
                if let Ok(envelope) = Envelope::decode(&envelope) {
                    let sent = sent_at(self.world.agenda.now());
                    for request in Message::list(
                        envelope.from,
                        Address::Node(to),
                        &envelope.body,
                        sent,
                        false,
                    ) {
                        self.add_point(CLIENT, point::What::Sent(request));
                    }
                    if self.world.rules().is_paper {
                        self.deliver_request(to, envelope);
                    } else {
                        self.world.send(envelope, Address::Node(to));
                    }
                }
            }
            Act::Call(node, action) => {
                self.keep_statuses();
                // When a run is repeated, nobody waits for the answer.
                self.carry_out(None, node, action);
            }
            Act::Inform(live, links) => {
                self.configure(live);
                self.links = links;
                self.apply_links();
            }
            Act::Conditions(conditions) => self.set_conditions(conditions),
            Act::Meddle(event, how) => {
                let coming = self.world.agenda.coming().find(|(_, id, _)| *id == event);
                // It may have happened just before.
                if let Some(it) = coming.map(|(_, _, it)| it.clone())
                    && self.meddle(event, &it, how)
                {
                    if how == Meddling::Now {
                        self.finish_writes(node_of(&it));
                    }
                    self.remember_change(change(&it, how, self.world.rules()));
                }
            }
            Act::ExpireTimer(id) => {
                self.finish_writes(id);
                let candidacy = self.candidacy(id);
                if self.world.expire_timer(id) {
                    self.finish_writes(id);
                    // A node campaigns only once its disk says that a change of members is committed. That may have taken the first timeout.
                    if self.world.rules().is_paper && self.follows(id) {
                        self.world.expire_timer(id);
                        self.finish_writes(id);
                    }
                    let mut what = format!("At once: Node {id}: its election timer expires");
                    if self.follows(id) || candidacy.is_some() && candidacy == self.candidacy(id) {
                        what += ", but it can't start an election yet";
                    }
                    self.remember_change(What::Change(what));
                }
            }
        }
        self.record(None);
    }

    /// Call this when the links have changed, and when a node was added.
    pub(super) fn apply_links(&mut self) {
        let (single, _) = FaultyLink::split(&self.links);
        let ids = || self.world.hosts.keys().copied();
        let directions = ids().flat_map(|from| {
            ids()
                .filter(move |to| *to != from)
                .map(move |to| (from, to))
        });
        self.world.network.faulty = directions
            .chain(single.iter().map(|link| (link.from, link.to)))
            .map(|(from, to)| FaultyLink {
                from,
                to,
                fault: FaultyLink::in_force(&self.links, from, to),
            })
            .filter(|link| link.fault != LinkFault::default())
            .map(|link| fault_of(&link))
            .collect();
    }

    /// Whether a node runs, and neither leads nor campaigns.
    fn follows(&self, id: NodeId) -> bool {
        let node = self.world.hosts.get(&id).and_then(|host| host.node());
        node.is_some_and(|node| matches!(node.report().role, Role::Follower | Role::Learner))
    }

    /// The term in which a node is a candidate.
    fn candidacy(&self, id: NodeId) -> Option<u64> {
        let node = self.world.hosts.get(&id)?.node()?;
        (node.role() == Role::Candidate).then(|| node.term())
    }

    /// Changes a coming event. Returns whether that is possible.
    pub(super) fn meddle(&mut self, id: EventId, event: &Happening, how: Meddling) -> bool {
        match how {
            Meddling::Now => self.record_arrival(event, point::What::Received),
            Meddling::Drop => self.record_arrival(event, point::What::Lost),
            Meddling::Delay(_) | Meddling::Duplicate => {}
        }
        let is_done = self.world.meddle(id, how);
        if how == Meddling::Now {
            self.record(Some(event));
        }
        is_done
    }

    fn remember_change(&mut self, what: What) {
        if self.repetition.is_none() {
            self.moment.step = what.words(self.world.rules());
        }
        self.remember(self.place(), what);
    }

    pub(super) fn configure(&mut self, live: Live) {
        if live.limits != self.live.limits {
            self.world.configure(live.limits);
        }
        self.world.share(origin_of(&live));
        self.live = live;
    }
}

/// Whether a node can answer this from its own state.
fn only_looks(ask: &Ask) -> bool {
    *ask == Ask::Status || ask.read() == Some(Read::Stale)
}
