//! Describes the nodes and clients as they are now, with the visible parts only.

use tabraft::node::Node;
use tabraft::wal::{self, Recovered};
use tabraft::wire::{Answer, EntryKind, LogEntry};

use super::labels::{self, QUESTION, assignment, write_of};
use super::player::{Client, Player, TIMEOUT_MAX};
use crate::board::{KEY, nodes};
use model::Role;
use model::lessons::story::scene::{ClientView, EntryView, Frame, NodeView, Tone};
use model::protocol::simulated::IDENTITY;
use model::word;
use model::worker::report::role_of;

/// The stylesheet's colours for terms, in the order of their use.
const COLOURS: [usize; 6] = [2, 3, 1, 4, 0, 5];

/// How many members have stored an entry.
pub struct Copies {
    pub count: usize,
    pub members: usize,
    text: String,
    is_committed: bool,
}

impl Player {
    /// `None` if it is down.
    pub fn node(&self, id: u64) -> Option<&Node> {
        self.world.hosts.get(&id)?.node()
    }

    fn disk(&self, id: u64) -> Option<Recovered> {
        wal::replay(IDENTITY, id, &self.world.hosts.get(&id)?.disk.tables).ok()
    }

    pub fn is_wiped(&self, id: u64) -> bool {
        self.world.hosts[&id].disk.tables.is_empty()
    }

    pub fn knows(&self, id: u64, other: u64) -> bool {
        let members = self
            .node(id)
            .map(Node::membership)
            .or_else(|| Some(self.disk(id)?.membership));
        members.is_some_and(|members| members.has(other))
    }

    pub fn picture(&self) -> Frame {
        let ids = || self.world.hosts.keys().copied();
        let pairs = ids().flat_map(|b| (1..b).map(move |a| (a, b)));
        let linked = pairs.filter(|&(a, b)| self.knows(a, b) || self.knows(b, a));
        Frame {
            nodes: ids()
                .map(|id| {
                    self.node(id)
                        .map_or_else(|| self.crashed_view(id), |node| self.node_view(node))
                })
                .collect(),
            clients: self
                .clients
                .iter()
                .map(|(id, client)| client_view(*id, client, self.is_lost(client)))
                .collect(),
            links: linked
                .map(|(a, b)| (a, b, self.cuts.contains(&(a, b))))
                .collect(),
            messages: self.held_messages(),
            ..Frame::default()
        }
    }

    /// Whether its write was saved, but the cluster has a later leader, and no running node has it.
    fn is_lost(&self, client: &Client) -> bool {
        let Some(Answer::Applied(write)) = &client.answer else {
            return false;
        };
        let all = nodes(&self.world);
        all.iter().any(|node| {
            node.is_leader()
                && node.term() > write.term
                && client.nodes.iter().all(|id| self.knows(node.id(), *id))
        }) && all
            .iter()
            .all(|node| node.log().term_at(write.index) != Some(write.term))
    }

    /// Only its disk is left.
    fn crashed_view(&self, id: u64) -> NodeView {
        let commit = self.commits_at_crash.get(&id).copied().unwrap_or(0);
        let log = self.disk(id).map(|disk| {
            let entries = disk.entries.iter().filter_map(|it| {
                self.entry_view((it.index, it.term), self.text_in_log(id, it)?, commit)
            });
            self.first_entry(id)
                .into_iter()
                .chain(entries.filter(|entry| entry.index > disk.snapshot.0))
                .collect()
        });
        NodeView {
            word: if self.is_wiped(id) {
                word!("wiped")
            } else {
                word!("crashed")
            },
            snapshot: self
                .disk(id)
                .and_then(|disk| self.snapshot_view(disk.snapshot.0)),
            log: log.unwrap_or_default(),
            ..NodeView::default()
        }
    }

    /// All nodes begin with entry 1 of term 1 in their first snapshot. It shows in rows, and if it holds a joint configuration.
    fn first_entry(&self, id: u64) -> Option<EntryView> {
        let text = match self.first_members.get(&id).filter(|_| self.parts.members) {
            Some(first) if !first.voters_outgoing.is_empty() => format!(
                "{} & {}",
                id_range(&first.voters_outgoing),
                id_range(&first.voters)
            ),
            _ => self.parts.rows.then(String::new)?,
        };
        self.entry_view((1, 1), text, 1)
    }

    /// An empty change of members leaves a joint configuration for its new voters.
    pub fn text_in_log(&self, id: u64, entry: &LogEntry) -> Option<String> {
        let leaves_joint =
            self.parts.members && entry.kind != EntryKind::Normal && entry.data.is_empty();
        match self.first_members.get(&id) {
            Some(first) if leaves_joint => Some(id_range(&first.voters)),
            _ => self.entry_text(entry.index, &entry.data),
        }
    }

    fn snapshot_view(&self, index: u64) -> Option<String> {
        let text = self
            .snapshots
            .get(&index)
            .map_or(word!("snapshot"), |data| {
                word!("snapshot {data}", data = data)
            });
        (self.parts.snapshots && index > 1).then_some(text)
    }

    fn notes(&self, node: &Node) -> Vec<String> {
        if let Some(disk) = self.disk(node.id()).filter(|disk| {
            self.parts.snapshot_fields && self.snapshots.contains_key(&disk.snapshot.0)
        }) {
            let (index, term) = disk.snapshot;
            return vec![word!(
                "up to entry {index} of term {term}, nodes {ids}",
                index = index,
                term = term,
                ids = id_range(&disk.membership.voters)
            )];
        }
        let followers = node
            .report()
            .progress
            .into_iter()
            .filter(|it| self.parts.progress && it.id != node.id());
        followers
            .map(|it| {
                format!(
                    "{}: matchIndex {}, nextIndex {}",
                    word!("node {id}", id = it.id),
                    it.matched,
                    it.next
                )
            })
            .collect()
    }

    fn entry_view(
        &self,
        (index, term): (u64, u64),
        text: String,
        commit: u64,
    ) -> Option<EntryView> {
        // An entry from before the scene's first leader gets the last colour, so that it doesn't look like that leader's.
        let led = self.terms.iter().position(|other| *other == term);
        let place = self.parts.terms.then(|| led.unwrap_or(COLOURS.len() - 1));
        let (text, place) = if self.parts.rows {
            (term.to_string(), Some(term as usize - 1))
        } else {
            (text, place)
        };
        self.parts.log.then_some(EntryView {
            index,
            term,
            text,
            colour: COLOURS[place.unwrap_or(0) % COLOURS.len()],
            is_committed: index <= commit,
        })
    }

    fn node_view(&self, node: &Node) -> NodeView {
        let (parts, id, election) = (self.parts, node.id(), node.election());
        let role = if parts.roles {
            role_of(node.role())
        } else {
            Role::Follower
        };
        let is_deposed = role == Role::Leader && self.terms.iter().any(|term| *term > node.term());
        let word = match role {
            _ if is_deposed => word!("old leader"),
            Role::Leader => word!("leader"),
            Role::Candidate => word!("candidate"),
            Role::Precandidate => word!("pre-vote"),
            _ if parts.roles => word!("follower"),
            _ if parts.backup && id > 1 => word!("backup"),
            _ if self.world.hosts.len() < 3 => word!("server"),
            _ => word!("node"),
        };
        let (data, has_data) = self.data(node);
        let voters = node.membership().quorum().voters().len();
        let entries = node.log().iter().filter_map(|it| {
            self.entry_view(
                (it.index, it.term),
                self.text_in_log(id, &it.clone().into())?,
                node.commit(),
            )
        });
        NodeView {
            role: Some(role),
            is_deposed,
            word,
            snapshot: self.snapshot_view(node.log().first() - 1),
            lines: self.lines(node),
            has_data,
            data,
            timer: self
                .ticks_left(id)
                .filter(|_| parts.timers)
                .map(|left| (f64::from(left) / f64::from(TIMEOUT_MAX)).min(1.0)),
            log: self.first_entry(id).into_iter().chain(entries).collect(),
            count: match (self.elections.get(&id), role) {
                (Some((ids, wins)), _) => {
                    let ids = Vec::from_iter(ids.iter().map(u64::to_string)).join(", ");
                    Some((
                        if *wins {
                            word!("wins with votes from {ids}", ids = ids)
                        } else {
                            word!("loses with votes from {ids}", ids = ids)
                        },
                        *wins,
                    ))
                }
                // In joint consensus, most of all votes can still lose.
                (_, Role::Candidate) if 2 * election.granted as usize > voters => Some((
                    word!(
                        "{count} of {all}: not enough",
                        count = election.granted,
                        all = voters
                    ),
                    false,
                )),
                (_, Role::Candidate) => Some((
                    word!(
                        "{count} of {all} votes",
                        count = election.granted,
                        all = voters
                    ),
                    false,
                )),
                (_, Role::Follower) if parts.roles => {
                    self.replacement(node).map(|text| (text, false))
                }
                _ => self.count(node).filter(|_| parts.count),
            },
            notes: self.notes(node),
        }
    }

    fn lines(&self, node: &Node) -> Vec<String> {
        if self.parts.commit_index {
            return vec![
                format!("commitIndex {}", node.commit()),
                format!("lastApplied {}", node.applied()),
            ];
        }
        let term = self
            .parts
            .terms
            .then(|| word!("term {term}", term = node.term()));
        let vote = self.parts.votes.then(|| match node.vote() {
            0 => word!("not voted"),
            id => word!("voted for {id}", id = id),
        });
        term.into_iter().chain(vote).collect()
    }

    /// Until logs are visible, a node shows the newest value that it has stored. Then it shows the applied one.
    /// Also returns whether the text is a value that counts.
    pub fn data(&self, node: &Node) -> (String, bool) {
        if self.parts.members {
            let members = node.membership();
            let groups = [members.voters_outgoing, members.voters]
                .into_iter()
                .filter(|ids| !ids.is_empty());
            return (
                Vec::from_iter(groups.map(|ids| id_range(&ids)))
                    .join(&format!(" {} ", word!("and"))),
                true,
            );
        }
        let stored = node
            .log()
            .iter()
            .filter_map(|entry| Some((entry, write_of(&entry.data)?)))
            .last();
        match (stored, node.store().get(KEY)) {
            (Some((entry, write)), _) if !self.parts.log => {
                match self.committed.contains(&(entry.index, entry.term)) {
                    true => (write, true),
                    false => (word!("{write}, not saved", write = write), false),
                }
            }
            (_, Some(value)) => (assignment(value), true),
            (_, None) => (word!("empty"), false),
        }
    }

    /// The copies in words, and whether their entry is committed.
    pub fn count(&self, node: &Node) -> Option<(String, bool)> {
        let copies = self.copies(node)?;
        let text = word!(
            "{count} of {all} have {write}",
            count = copies.count,
            all = copies.members,
            write = copies.text
        );
        Some((text, copies.is_committed))
    }

    /// Of a leader's last write, if that is of its own term.
    pub fn copies(&self, node: &Node) -> Option<Copies> {
        let last = node
            .log()
            .iter()
            .filter_map(|entry| Some((entry, write_of(&entry.data)?)))
            .last();
        let (entry, text) =
            last.filter(|(entry, _)| node.is_leader() && entry.term == node.term())?;
        let members = node.membership().members();
        let disks = members.iter().filter_map(|id| self.disk(*id));
        let count = disks
            .filter(|disk| {
                disk.entries
                    .iter()
                    .any(|it| (it.index, it.term) == (entry.index, entry.term))
            })
            .count();
        Some(Copies {
            count,
            members: members.len(),
            text,
            is_committed: entry.index <= node.commit(),
        })
    }
}

fn id_range(ids: &[u64]) -> String {
    match ids {
        [first, .., last] if (*first..=*last).eq(ids.iter().copied()) => format!("{first}–{last}"),
        _ => Vec::from_iter(ids.iter().map(u64::to_string)).join(" "),
    }
}

fn client_view(id: u64, client: &Client, is_lost: bool) -> ClientView {
    let (outcome, tone) = match &client.answer {
        _ if client.request == 0 => (String::new(), Tone::Reply),
        _ if is_lost => (word!("is lost"), Tone::Bad),
        Some(answer) => labels::answer(answer, client.was_logged),
        None => (word!("waiting…"), Tone::Request),
    };
    let request = match client.value {
        Some(value) => format!("x = {value}"),
        None if client.request == 0 => String::new(),
        None if tone == Tone::Reply => word!("got"),
        None => QUESTION.to_owned(),
    };
    let tone = if client.is_outdated && tone == Tone::Reply {
        Tone::Bad
    } else {
        tone
    };
    ClientView {
        id,
        nodes: client.nodes.clone(),
        request,
        outcome,
        tone,
    }
}

/// A frame in sentences.
pub fn describe(frame: &Frame) -> String {
    let nodes = (1..).zip(&frame.nodes).map(|(id, node)| {
        let entries = node.log.iter().map(|entry| {
            if entry.is_committed {
                entry.text.clone()
            } else {
                word!("{entry} (not committed)", entry = entry.text)
            }
        });
        let log = (!node.log.is_empty())
            .then(|| format!("{}: {}", word!("log"), Vec::from_iter(entries).join(", ")));
        let facts = [&node.word, &node.data]
            .into_iter()
            .chain(&node.lines)
            .chain(&node.snapshot)
            .chain(&log)
            .chain(node.count.iter().map(|(count, _)| count))
            .chain(&node.notes);
        word!(
            "Number {id}: {facts}.",
            id = id,
            facts = Vec::from_iter(facts.filter(|fact| !fact.is_empty()).cloned()).join("; ")
        )
    });
    let clients = frame
        .clients
        .iter()
        .filter(|it| !it.request.is_empty())
        .map(|it| format!("{}: {} {}.", word!("client"), it.request, it.outcome));
    let cuts = Vec::from_iter(
        frame
            .links
            .iter()
            .filter(|link| link.2)
            .map(|(a, b, _)| word!("{from} to {to}", from = a, to = b)),
    );
    let cuts = (!cuts.is_empty()).then(|| word!("Cut links: {links}.", links = cuts.join(", ")));
    Vec::from_iter(nodes.chain(clients).chain(cuts)).join(" ")
}
