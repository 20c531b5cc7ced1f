//! What the reader can do after taking over. Messages then arrive by themselves.

use tabraft::node::Node;
use tabraft::wire::{Answer, Read};

use super::player::Player;
use crate::board::nodes;
use model::lessons::story::scene::Choice;
use model::word;
use tabraft::text::shortened;

const TRIED_MAX: usize = 40;

/// The client on this node's side of the picture.
fn client_of(id: u64) -> u64 {
    if id < 3 { 1 } else { 2 }
}

/// The verb and the node of a choice such as `crash-2`.
fn split(name: &str) -> (&str, u64) {
    let (verb, id) = name.split_once('-').unwrap_or((name, ""));
    (verb, id.parse().unwrap_or(0))
}

impl Player {
    /// What is possible after this many choices.
    pub fn choices(&self, count: usize) -> Vec<Choice> {
        if count >= TRIED_MAX {
            return Vec::new();
        }
        let mut all = vec![Choice {
            node: 0,
            label: word!("Let time pass"),
            name: "wait".to_owned(),
        }];
        let write = word!("Write x = {value}", value = self.highest_value + 1);
        for &node in self.world.hosts.keys() {
            let is_up = self.node(node).is_some();
            let is_linked = |&other: &u64| {
                other != node && self.knows(node, other) && !self.cuts.contains(&(node, other))
            };
            let verbs = [
                ("put", write.clone(), is_up),
                ("get", word!("Read x"), is_up),
                ("crash", word!("Crash"), is_up),
                ("restart", word!("Restart"), !is_up && !self.is_wiped(node)),
                (
                    "timeout",
                    word!("Start election"),
                    self.parts.timers && self.ticks_left(node).is_some(),
                ),
                (
                    "cut",
                    word!("Cut off"),
                    self.world.hosts.keys().any(is_linked),
                ),
                ("heal", word!("Heal all links"), !self.cuts.is_empty()),
            ];
            let possible = verbs.into_iter().filter(|(.., is_possible)| *is_possible);
            all.extend(possible.map(|(verb, label, _)| Choice {
                node,
                label,
                name: format!("{verb}-{node}"),
            }));
        }
        all
    }

    pub fn choose(&mut self, name: &str, count: usize) -> Result<(), String> {
        if !self.choices(count).iter().any(|choice| choice.name == name) {
            return Err(format!(
                "This link is not valid: “{}” is not possible here.",
                shortened(name, 24)
            ));
        }
        self.stalled.clear();
        self.elections.clear();
        self.settle();
        let (verb, id) = split(name);
        // A backup answers from its own copy, as in the story.
        let read = if self.parts.backup {
            Read::Stale
        } else {
            Read::Linearizable
        };
        match verb {
            "put" => self.put(client_of(id), self.highest_value + 1, vec![id]),
            "get" => self.get(client_of(id), read, id),
            "crash" => self.crash(&[id]),
            "restart" => self.restart(&[id]),
            "timeout" => self.time_out(&[id]),
            "cut" => self.cut(&[id]),
            "heal" => self.heal(),
            _ => {}
        }
        self.run();
        self.heartbeat();
        // The story has no elections among fewer than three servers. After a restart, the first one resumes its work.
        if self.world.hosts.len() < 3 && !self.parts.roles {
            let frames = self.frames.take();
            for _ in 0..2 {
                let waiting = self
                    .without_leader()
                    .filter(|id| *id == 1 || !self.parts.backup);
                self.time_out(waiting.as_slice());
                self.run();
            }
            self.frames = frames;
            self.heartbeat();
            return Ok(());
        }
        let is_fault = !matches!(verb, "put" | "get" | "timeout");
        if (verb == "wait" || is_fault && self.parts.timers) && self.without_leader().is_some() {
            (self.parts.roles, self.parts.timers) = (true, true);
            self.pause();
            self.wait();
            self.run();
            self.heartbeat();
        }
        Ok(())
    }

    /// A node whose election timer runs, and which no leader reaches.
    fn without_leader(&self) -> Option<u64> {
        let all = nodes(&self.world);
        let leads = |leader: &Node, id| {
            leader.is_leader()
                && self.knows(leader.id(), id)
                && !self.cuts.contains(&(leader.id(), id))
        };
        let mut ids = all.iter().map(|node| node.id());
        ids.find(|&id| self.ticks_left(id).is_some() && !all.iter().any(|leader| leads(leader, id)))
    }

    /// A sentence about the last choice, and then its result.
    pub fn remark(&self, tried: &[String]) -> (String, String) {
        let (noun, nouns) = if self.world.hosts.len() < 3 {
            (word!("server"), word!("servers"))
        } else {
            (word!("node"), word!("nodes"))
        };
        let Some((verb, id)) = tried.last().map(|name| split(name)) else {
            return (
                word!(
                    "Your turn. Press a {node}, and choose what happens to it.",
                    node = noun
                ),
                String::new(),
            );
        };
        if tried.len() >= TRIED_MAX {
            return (
                word!(
                    "The limit is {count} moves. Undo one, or go back to the story.",
                    count = TRIED_MAX
                ),
                String::new(),
            );
        }
        let node = format!("{noun} {id}");
        let remark = match verb {
            "put" => word!(
                "The client sends x = {value} to {node}.",
                value = self.highest_value,
                node = node
            ),
            "get" => word!("The client asks {node} for x.", node = node),
            "crash" => word!("You crashed {node}.", node = node),
            "restart" => word!("You restarted {node}.", node = node),
            "timeout" => word!("The timer of {node} ran out.", node = node),
            "cut" => word!("You cut off {node}.", node = node),
            "heal" => word!("All links work again."),
            _ => word!("Time passes."),
        };
        let answer = self
            .clients
            .get(&client_of(id))
            .and_then(|client| client.answer.as_ref());
        let result = match (verb, answer) {
            ("put", Some(Answer::Applied(_))) => word!("The write is saved."),
            ("get", Some(Answer::Value(_))) => word!("It has its answer."),
            ("put", None) => word!(
                "It waits, because too few {nodes} have that write.",
                nodes = nouns
            ),
            ("get", None) => word!(
                "It waits, because {node} can't confirm that its value is the newest.",
                node = node
            ),
            ("put", _) if self.clients[&client_of(id)].was_logged => {
                word!("It isn't told whether the write has happened.")
            }
            ("put" | "get", _) => format!(
                "{} {}",
                word!("It is told to try again."),
                self.leadership(&noun, &nouns)
            ),
            _ => self.leadership(&noun, &nouns),
        };
        (remark, result)
    }

    fn leadership(&self, noun: &str, nouns: &str) -> String {
        let all = nodes(&self.world);
        let leaders = Vec::from_iter(
            all.iter()
                .filter(|node| node.is_leader())
                .map(|node| node.id().to_string()),
        );
        let can_win = |node: &&Node| {
            let reached = all
                .iter()
                .map(|other| other.id())
                .filter(|id| !self.cuts.contains(&(node.id(), *id)));
            node.membership()
                .quorum()
                .is_majority(&Vec::from_iter(reached))
        };
        match (&leaders[..], self.parts.roles) {
            _ if !all.iter().any(can_win) && all.len() > 1 => {
                word!(
                    "Too few {nodes} reach each other to save a write.",
                    nodes = nouns
                )
            }
            _ if !all.iter().any(can_win) => word!("No write can be saved now."),
            ([], true) => word!("Nobody leads. Let time pass for an election."),
            ([], false) => word!("Nobody takes writes now. Let time pass."),
            ([id], true) => word!("The leader is {node} {id}.", node = noun, id = id),
            (_, true) => word!(
                "Now {nodes} {ids} each think that they lead.",
                nodes = nouns,
                ids = leaders.join(&format!(" {} ", word!("and")))
            ),
            (_, false) => word!(
                "Writes go to {node} {ids}.",
                node = noun,
                ids = leaders.join(&format!(" {} ", word!("or")))
            ),
        }
    }
}
