//! Says what has just happened and lists what comes next, in words.

use tabraft::kv::Op;
use tabraft::node::{Refused, Rules};
use tabraft::sim::World;
use tabraft::sim::agenda::Happening;
use tabraft::sim::meddling::Meddling;
use tabraft::sim::narrate;
use tabraft::wire::{
    Address, Answer, Ask, Body, Envelope, NodeId, RaftKind, RaftMessage, Reply, Request,
};

use super::points::arriving;
use super::recording::Place;
use super::stage::Stage;
use model::protocol::simulated::Coming;
use model::recording::message::{CLIENT, Message};

/// The most future events to list.
const COMING_MAX: usize = 40;

/// Something that has happened, and the place in the run just before it.
pub struct Seen {
    pub place: Place,
    pub what: What,
}

pub enum What {
    Event(Happening),
    /// A node's election timer has expired.
    Timeout(NodeId),
    /// A scenario has caused or repaired a fault.
    Fault(String),
    /// Somebody has changed a single event.
    Change(String),
}

impl What {
    pub fn words(&self, rules: Rules) -> String {
        match self {
            What::Event(it) => words(it, rules).0,
            What::Timeout(id) => format!("Node {id}: its election timer expires"),
            What::Fault(it) => format!("Scenario: {it}"),
            What::Change(what) => what.clone(),
        }
    }
}

/// Whether people want to know of an event. The others only matter inside the simulation.
pub fn is_told(it: &Happening, world: &World) -> bool {
    // A write ends with its node.
    if let Happening::Written { id, life, .. } = it {
        return world
            .hosts
            .get(id)
            .is_some_and(|host| host.life() == *life && host.node().is_some());
    }
    !matches!(
        it,
        Happening::Again { .. } | Happening::Wake(_) | Happening::ArriveAtZombie { .. }
    )
}

/// Says what somebody does with a coming event.
pub fn change(it: &Happening, how: Meddling, rules: Rules) -> What {
    let how = match how {
        Meddling::Now => "At once",
        Meddling::Delay(_) => "Later",
        Meddling::Duplicate => "Twice",
        Meddling::Drop => "Lost",
    };
    What::Change(format!("{how}: {}", words(it, rules).0))
}

impl Stage {
    /// The newest event that changed anything and happened by itself.
    pub(super) fn newest(&self) -> Option<&Seen> {
        let mut newest = self.seen.iter().rev();
        newest.find(|it| !matches!(it.what, What::Change(..)))
    }

    pub(super) fn newest_event(&self) -> String {
        let newest = self.newest();
        newest.map_or_else(String::new, |it| it.what.words(self.world.rules()))
    }

    /// Why the first message of an envelope would be refused if it arrived now.
    fn would_refuse(&self, event: &Happening) -> Option<Refused> {
        let Happening::Arrive { bytes, .. } = event else {
            return None;
        };
        let Body::Raft(messages) = Envelope::decode(bytes).ok()?.body else {
            return None;
        };
        self.world
            .hosts
            .get(&node_of(event))?
            .node()?
            .would_refuse(messages.first()?)
    }

    /// Lists the next events, unless time passes too fast to follow them.
    pub(super) fn list_events(&mut self) {
        let listed = self.moment.is_slow().then_some(self.changes);
        if std::mem::replace(&mut self.listed, listed) == listed {
            return;
        }
        if listed.is_none() {
            self.moment.coming.clear();
            return;
        }
        let coming = self.world.agenda.coming();
        let coming = coming
            .filter(|(_, _, it)| is_told(it, &self.world) && !matches!(it, Happening::Tick(_)));
        // One move of a puzzle delivers all that waits on a link.
        let mut links = std::collections::BTreeSet::new();
        let coming = coming.filter(|(.., it)| {
            self.game.is_none()
                || links.insert(sent_message(it).map(|(_, message)| (message.from, message.to)))
        });
        let coming = coming.take(COMING_MAX).map(|(at_ms, id, it)| {
            let (what, exactly) = words(it, self.world.rules());
            Coming {
                id,
                at_ms: at_ms as f64,
                what,
                exactly,
                is_message: matches!(it, Happening::Arrive { .. }),
                node: node_of(it),
                message: sent_message(it)
                    .map(|(ms, message)| (ms, message.labelled_for(self.world.rules()))),
                refused: self.would_refuse(it),
            }
        });
        self.moment.coming = coming.collect();
    }
}

/// The first message of an envelope that is on its way, and when it was sent.
pub fn sent_message(it: &Happening) -> Option<(f64, Message)> {
    let Happening::Arrive { sent_at, .. } = it else {
        return None;
    };
    Some((*sent_at as f64, arriving(it, true).into_iter().next()?))
}

pub fn node_of(it: &Happening) -> u64 {
    match *it {
        Happening::Arrive {
            to: Address::Node(id),
            ..
        }
        | Happening::Written { id, .. }
        | Happening::Start(id)
        | Happening::Revival(id)
        | Happening::Death { of: id, .. }
        | Happening::Fetched { to: id, .. } => id,
        _ => CLIENT,
    }
}

/// Describes an event in a sentence, and in the terms of the protocol if that says more.
fn words(it: &Happening, rules: Rules) -> (String, String) {
    let plain = |sentence: String| (sentence, String::new());
    match it {
        Happening::Arrive { to, bytes, .. } => match Envelope::decode(bytes) {
            Ok(envelope) => {
                let mut lines = Vec::new();
                narrate::sent(&envelope, *to, &mut lines);
                let way = format!("{} → {}", name(envelope.from), short(*to));
                (
                    format!("{way}: {}", message(&envelope.body, rules)),
                    lines.join("\n"),
                )
            }
            Err(_) => plain(format!("A damaged message arrives at {}", name(*to))),
        },
        Happening::Written { id, .. } => plain(format!("Node {id}: its disk write finishes")),
        Happening::Tick(id) => plain(format!("Node {id}: its timer ticks")),
        Happening::Start(id) | Happening::Revival(id) => plain(format!("Node {id} starts")),
        Happening::Death { of, .. } => plain(format!("The browser reports that node {of} is down")),
        Happening::Fetched { to, from, .. } => {
            plain(format!("Node {to} has read node {from}'s snapshot"))
        }
        Happening::Again { .. } | Happening::Wake(_) | Happening::ArriveAtZombie { .. } => {
            plain(String::new())
        }
    }
}

fn name(address: Address) -> String {
    match address {
        Address::Node(id) => format!("Node {id}"),
        Address::Client(_) => "Client".to_owned(),
    }
}

fn short(address: Address) -> String {
    match address {
        Address::Node(id) => id.to_string(),
        Address::Client(_) => "client".to_owned(),
    }
}

fn message(body: &Body, rules: Rules) -> String {
    match body {
        Body::Raft(messages) => {
            let words: Vec<String> = messages.iter().map(|it| raft_message(it, rules)).collect();
            words.join(", ")
        }
        Body::Requests(requests) | Body::Forwarded { requests, .. } => match &requests[..] {
            [one] => request(one),
            many => format!("{} requests", many.len()),
        },
        Body::Replies { replies, .. } => match &replies[..] {
            [one] => reply(one),
            many => format!("{} answers", many.len()),
        },
        Body::Hello => "“Hello”".to_owned(),
        Body::Snapshot { .. } => "a snapshot".to_owned(),
        Body::SnapshotAnswer { .. } => "an answer about a snapshot".to_owned(),
        Body::NotMember { .. } => "“You are not on my list of members”".to_owned(),
    }
}

fn raft_message(message: &RaftMessage, rules: Rules) -> String {
    let call = match message.kind {
        RaftKind::RequestVote if rules.is_paper => "RequestVote, ",
        RaftKind::Append if rules.is_paper => "AppendEntries, ",
        _ => "",
    };
    format!("{call}{}", meaning(message))
}

fn meaning(message: &RaftMessage) -> String {
    let RaftMessage { term, index, .. } = message;
    match message.kind {
        RaftKind::RequestPreVote => format!("“Could I win term {term}?”"),
        RaftKind::RequestVote => format!("“Vote for me in term {term}”"),
        RaftKind::RequestPreVoteResponse if message.reject => {
            "“I would not vote for you”".to_owned()
        }
        RaftKind::RequestPreVoteResponse => "“I would vote for you”".to_owned(),
        RaftKind::RequestVoteResponse if message.reject => "“You don't get my vote”".to_owned(),
        RaftKind::RequestVoteResponse => format!("“You have my vote in term {term}”"),
        RaftKind::Append => match &message.entries[..] {
            [] => format!("no new entries, {} committed", message.commit),
            [one] => format!("entry {}", one.index),
            [first, .., last] => format!("entries {} to {}", first.index, last.index),
        },
        RaftKind::AppendResponse if message.reject => {
            format!("“My log doesn't match yours at index {index}”")
        }
        RaftKind::AppendResponse if *index == 0 => format!("“No, I am in term {term}”"),
        RaftKind::AppendResponse => format!("“I have stored entries up to {index}”"),
        RaftKind::Heartbeat => format!("heartbeat of term {term}"),
        RaftKind::HeartbeatResponse => "answer to a heartbeat".to_owned(),
        RaftKind::Snapshot => "a snapshot".to_owned(),
        RaftKind::ReadIndex => "“What is committed?”".to_owned(),
        RaftKind::ReadIndexResp => format!("“Entries up to {index} are committed”"),
        // The sender is whoever is to lead.
        RaftKind::TransferLeader => format!("“Let node {} lead”", message.from),
        RaftKind::TimeoutNow => "“Start an election now”".to_owned(),
    }
}

fn request(request: &Request) -> String {
    match &request.ask {
        Ask::OpenSession => "“I am a new client”".to_owned(),
        Ask::Write {
            session, seq, op, ..
        } if model::outcome::is_give_up(*session, *seq) => {
            format!("“Cancel my write to {}”", op.key())
        }
        Ask::Write {
            op: Op::Delete { key },
            ..
        } => format!("“Delete {key}”"),
        Ask::Write { op, .. } => format!("“Write {}”", op.key()),
        Ask::Get { key, .. } => format!("“Read {key}”"),
        Ask::Scan { .. } | Ask::Page { .. } => "“Read the keys”".to_owned(),
        Ask::Status => "“How are you?”".to_owned(),
        Ask::ChangeMembership(_) => "“Change the members”".to_owned(),
    }
}

fn reply(reply: &Reply) -> String {
    match &reply.answer {
        Answer::Applied(applied) => format!("“Done, as entry {}”", applied.index),
        Answer::Retry => "“Try again”".to_owned(),
        Answer::Refused(_) => "“No”".to_owned(),
        Answer::Value(_) | Answer::Page(_) | Answer::Status(_) => "an answer".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stage::tests::stage;
    use model::protocol::simulated::ToSimulation;

    #[test]
    fn events_are_told_in_words() {
        let written = Happening::Written {
            id: 2,
            life: 1,
            seq: 1,
        };
        assert_eq!(
            words(&written, Rules::PAPER).0,
            "Node 2: its disk write finishes"
        );
        let garbage = Happening::Arrive {
            to: Address::Node(3),
            bytes: vec![1, 2, 3],
            sent_at: 0,
        };
        assert_eq!(
            words(&garbage, Rules::PAPER).0,
            "A damaged message arrives at Node 3"
        );
        assert_eq!(sent_message(&garbage), None);
    }

    #[test]
    fn only_slow_time_lists_events() {
        let mut stage = stage();
        // Until a heartbeat is on its way.
        while stage.world.agenda.now() < 2_000 || stage.newest_event().is_empty() {
            stage.proceed(u64::MAX);
        }
        stage.list_events();
        assert!(stage.moment.coming.is_empty());
        stage.handle(ToSimulation::Step);
        stage.list_events();

        assert!(!stage.moment.coming.is_empty());
    }
}
