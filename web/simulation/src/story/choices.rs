//! What the reader can do after taking over. Messages then arrive by themselves.

use tabraft::node::Node;
use tabraft::wire::{Answer, Read};

use super::player::Player;
use crate::board::nodes;
use model::message::shortened;
use model::story::scene::Choice;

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
            label: "Let time pass".to_owned(),
            name: "wait".to_owned(),
        }];
        let write = format!("Write x = {}", self.highest_value + 1);
        for &node in self.world.hosts.keys() {
            let is_up = self.node(node).is_some();
            let is_linked = |&other: &u64| {
                other != node && self.knows(node, other) && !self.cuts.contains(&(node, other))
            };
            let verbs = [
                ("put", write.as_str(), is_up),
                ("get", "Read x", is_up),
                ("crash", "Crash", is_up),
                ("restart", "Restart", !is_up),
                (
                    "timeout",
                    "Start election",
                    self.parts.timers && self.ticks_left(node).is_some(),
                ),
                ("cut", "Cut off", self.world.hosts.keys().any(is_linked)),
                ("heal", "Heal all links", !self.cuts.is_empty()),
            ];
            let possible = verbs.into_iter().filter(|(.., is_possible)| *is_possible);
            all.extend(possible.map(|(verb, label, _)| Choice {
                node,
                label: label.to_owned(),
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
    pub fn remark(&self, tried: &[String]) -> String {
        let noun = if self.world.hosts.len() < 3 {
            "server"
        } else {
            "node"
        };
        let Some((verb, id)) = tried.last().map(|name| split(name)) else {
            return format!("Your turn. Press a {noun}, and choose what happens to it.");
        };
        if tried.len() >= TRIED_MAX {
            return format!("The limit is {TRIED_MAX} moves. Undo one, or go back to the story.");
        }
        let answer = self
            .clients
            .get(&client_of(id))
            .and_then(|client| client.answer.as_ref());
        let (write, read) = (
            format!(
                "The client sends x = {} to {noun} {id}.",
                self.highest_value
            ),
            format!("The client asks {noun} {id} for x."),
        );
        let result = match (verb, answer) {
            ("put", Some(Answer::Applied(_))) => return format!("{write} The write is saved."),
            ("get", Some(Answer::Value(_))) => return format!("{read} It has its answer."),
            ("put", None) => {
                return format!("{write} It waits, because too few {noun}s have that write.");
            }
            ("get", None) => {
                return format!(
                    "{read} It waits, because {noun} {id} can't confirm that its value is the newest."
                );
            }
            ("put", _) => format!("{write} It is told to try again."),
            ("get", _) => format!("{read} It is told to try again."),
            ("crash", ..) => format!("You crashed {noun} {id}."),
            ("restart", ..) => format!("You restarted {noun} {id}."),
            ("timeout", ..) => format!("The timer of {noun} {id} ran out."),
            ("cut", ..) => format!("You cut off {noun} {id}."),
            ("heal", ..) => "All links work again.".to_owned(),
            _ => "Time passes.".to_owned(),
        };
        format!("{result} {}", self.leadership(noun))
    }

    fn leadership(&self, noun: &str) -> String {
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
                format!("Too few {noun}s reach each other to save a write.")
            }
            _ if !all.iter().any(can_win) => "No write can be saved now.".to_owned(),
            ([], true) => "Nobody leads. Let time pass for an election.".to_owned(),
            ([], false) => "Nobody takes writes now. Let time pass.".to_owned(),
            ([id], true) => format!("The leader is {noun} {id}."),
            (_, true) => format!(
                "Now {noun}s {} each think that they lead.",
                leaders.join(" and ")
            ),
            (_, false) => format!("Writes go to {noun} {}.", leaders.join(" or ")),
        }
    }
}
