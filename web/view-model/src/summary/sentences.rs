//! Builds each kind of sentence from the facts.

use std::cmp::Reverse;

use super::facts::{Facts, failed, lost};
use super::words::{are_asleep, have_crashed, have_failed, have_lost, were_closed};
use super::{Badge, Help, Summary};
use crate::map::impairment::{ImpairmentKind, deed};
use crate::map::ways::Ways;
use crate::text::node_names::{are, nodes, subject};
use model::{Code, FaultyLink, NodeStatus, Role, State};

/// Whether it is paused because the browser has frozen its tab.
fn is_asleep(node: &NodeStatus) -> bool {
    node.problem_code == Some(Code::TabAsleep)
}

impl Facts<'_> {
    /// What to call a voter. Learners and removed nodes are nodes too, but don't count for a majority.
    fn voter(&self) -> &'static str {
        let drawn = self
            .status
            .nodes
            .iter()
            .filter(|node| node.member || node.is_hosted());
        if drawn.count() > self.voters.len() {
            "voter"
        } else {
            "node"
        }
    }

    pub fn too_few(&self) -> Summary {
        let running = self.running.len() as u64;
        let total = self.voters.len();
        let missing = self.quorum - running;
        let is = if running == 1 { "is" } else { "are" };
        let voter = self.voter();
        let mut text = format!("{running} of {total} {voter}s {is} running.");
        text += &self.state_words(&self.voters, &[State::Paused, State::Failed]);
        if !self.can_recover() {
            return self.lost_majority(text);
        }
        let asleep: Vec<_> = self.voters.iter().filter(|n| is_asleep(n)).collect();
        if let [first, others @ ..] = &asleep[..] {
            text += if others
                .iter()
                .all(|n| !n.tab.is_empty() && n.tab == first.tab)
            {
                " No new write succeeds until that tab is shown."
            } else {
                " No new write succeeds until those tabs are shown."
            };
            return Summary::new(Badge::NoQuorum, text);
        }
        let help = self.revive();
        let has_cuts = self.faults.iter().any(|link| link.fault.is_cut());
        text += &match (help, missing) {
            // More nodes may not be enough.
            _ if has_cuts => " Links are cut, too. No new write succeeds.".to_owned(),
            (Some(Help::Resume(id)), 1) => {
                format!(" No new write succeeds until node {id} or another runs.")
            }
            (Some(Help::Resume(_)), more) => {
                format!(" No new write succeeds until {more} more {voter}s run.")
            }
            (_, 1) => format!(" No new write succeeds until one more {voter} starts."),
            (_, more) => format!(" No new write succeeds until {more} more {voter}s start."),
        };
        Summary::new(Badge::NoQuorum, text).with_help(help)
    }

    /// Whether enough voters still have their data to form a majority again.
    fn can_recover(&self) -> bool {
        (self.voters.len() - lost(&self.voters).len()) as u64 >= self.quorum
    }

    /// New nodes can continue with the newest data that is left.
    fn lost_majority(&self, text: String) -> Summary {
        let sound = self.voters.iter().filter(|n| !n.has_lost_its_disk());
        let newest = sound.max_by_key(|n| n.commit).map(|n| n.id);
        let rest = match newest {
            Some(id) => format!(
                " New nodes can continue with that of node {id}. Writes that it lacks are lost."
            ),
            None => " No node has its data any more. New nodes can begin without any.".to_owned(),
        };
        Summary::new(Badge::NoQuorum, text + &rest)
            .with_help(Some(Help::Continue(newest)))
            .with_hint("keep a snapshot: Tools, Save and share.".to_owned())
    }

    pub fn torn(&self) -> Summary {
        // Starting a node may help, too.
        let (running, until) = if self.down.is_empty() {
            ("", " until links are restored")
        } else {
            ("running ", "")
        };
        let text = format!(
            "Links are cut: no {} {running}{}s can reach each other.{} No new write succeeds{until}.",
            self.quorum,
            self.voter(),
            self.down_words()
        );
        Summary::new(Badge::NoQuorum, text).with_help(Some(Help::Heal))
    }

    /// If a leader can commit although the voters lack a majority, it has yet to apply a change of members.
    pub fn led_by_old_voters(&self) -> Option<Summary> {
        let text = format!(
            "The members are changing. Node {} still reaches a majority of the old voters, but not of the new ones.",
            self.committer()?.id
        );
        Some(Summary::new(Badge::Degraded, text))
    }

    pub fn leaderless(&self) -> Summary {
        // One of these may lead.
        let unheard = self.running.iter().filter(|n| n.role == Role::Unknown);
        let unheard: Vec<u64> = unheard.map(|n| n.id).collect();
        if !unheard.is_empty() {
            let text = format!("This tab has not heard from {} yet.", nodes(&unheard));
            return Summary::new(Badge::Starting, text);
        }
        let deposed = self
            .running
            .iter()
            .filter(|n| n.role == Role::Leader)
            .max_by_key(|n| n.term);
        if let Some(node) = deposed.filter(|node| self.prevents_election(node))
            && self.committer().is_none()
        {
            let text = format!(
                "Node {} leads in term {}, but no majority answers it. Its heartbeats keep others from taking over. No new write succeeds.",
                node.id, node.term
            );
            return Summary::new(Badge::NoQuorum, text).with_help(Some(Help::Heal));
        }
        // An old leader may still bring a log up to date.
        if deposed.is_none() && self.committer().is_none() && !self.can_elect() {
            let text = format!(
                "Links are cut, and each node that is linked both ways with a majority has too old a log to get its votes.{}",
                self.down_words()
            );
            return Summary::new(Badge::NoQuorum, text).with_help(Some(Help::Heal));
        }
        let asking = self.asking();
        let frozen = self
            .voters
            .iter()
            .filter(|n| {
                n.state == State::Paused && (n.id == self.status.leader || n.role == Role::Leader)
            })
            .max_by_key(|n| n.term);
        let mut help = None;
        let why = if let Some(dead) = self.dead_leader() {
            match &asking {
                Some((Role::Candidate, ids, _)) => {
                    let role = if ids.len() == 1 {
                        "is a candidate"
                    } else {
                        "are candidates"
                    };
                    format!(
                        "Node {}, the leader, is down; {} {role}.",
                        dead.id,
                        nodes(ids)
                    )
                }
                _ => format!("Node {}, the leader, is down.", dead.id),
            }
        } else if let Some((role, ids, term)) = &asking {
            let (who, one) = (subject(ids), ids.len() == 1);
            match (role, one) {
                (Role::Candidate, true) => format!("{who} is a candidate in term {term}."),
                (Role::Candidate, false) => format!("{who} are candidates in term {term}."),
                (_, true) => format!("{who} asks whether it could win an election."),
                (_, false) => format!("{who} ask whether they could win an election."),
            }
        } else if let Some(node) = frozen {
            help = (!is_asleep(node)).then_some(Help::Resume(node.id));
            format!(
                "Node {}, the leader of term {}, is paused.",
                node.id, node.term
            )
        } else if let Some(node) = deposed.filter(|node| self.is_outdated(node)) {
            format!(
                "Node {}, the leader of term {}, has not heard of term {} yet.",
                node.id, node.term, self.status.term
            )
        } else if let Some(node) = deposed {
            help = Some(Help::Heal);
            format!(
                "Node {}, the leader of term {}, is cut off.",
                node.id, node.term
            )
        } else if self.status.term == 0 {
            "No node knows of a leader.".to_owned()
        } else {
            format!("Term {} has no leader now.", self.status.term)
        };
        let text = match self.committer() {
            Some(old) => format!(
                "{why} Node {} can still commit in term {}.",
                old.id, old.term
            ),
            None => format!("{why} Writes need a new leader."),
        };
        let summary = Summary::new(Badge::Electing, text).with_help(help);
        let is_slow = |link: &FaultyLink| link.fault.delay_ms + link.fault.jitter_ms > 0.0;
        if self.faults.iter().any(is_slow) {
            let hint = "if no election succeeds, heal the slow links. A candidate needs its votes before its next timeout.";
            return summary.with_hint(hint.to_owned());
        }
        summary
    }

    /// The candidates of the highest term, and that term. If there are none, the nodes that ask
    /// whether they could win (PreVote, thesis 9.6), which doesn't begin a term.
    fn asking(&self) -> Option<(Role, Vec<u64>, u64)> {
        let of = |role: Role| {
            let all = || self.running.iter().filter(move |n| n.role == role);
            let term = all().map(|n| n.term).max()?;
            let asking = all().filter(|n| n.term == term || role == Role::Precandidate);
            let ids = asking.map(|n| n.id).collect();
            Some((role, ids, term))
        };
        of(Role::Candidate).or_else(|| of(Role::Precandidate))
    }

    pub fn led_by(&self, leader: &NodeStatus) -> Summary {
        let leads = format!("Node {} leads in term {}", leader.id, leader.term);
        let away: Vec<u64> = self
            .status
            .nodes
            .iter()
            .filter(|n| n.member && n.state == State::Running)
            .filter(|n| !self.connected(leader.id, n.id))
            .map(|n| n.id)
            .collect();
        if !away.is_empty() {
            let do_not = if away.len() == 1 {
                "does not"
            } else {
                "do not"
            };
            let is_mute = |id: &u64| {
                self.faults
                    .iter()
                    .any(|link| (link.from, link.to) == (*id, leader.id) && link.fault.is_cut())
            };
            let reach = if away.iter().all(is_mute) {
                "reach"
            } else {
                "have a two-way link to"
            };
            let mut majority = self.running.iter().filter(|n| !away.contains(&n.id));
            let who = if majority.any(|n| away.iter().any(|id| self.connected(n.id, *id))) {
                subject(&away)
            } else {
                format!("A minority is cut off: {}", nodes(&away))
            };
            let mut text = format!(
                "{who} {do_not} {reach} the leader. {leads} and has a majority for writes."
            );
            if let Some(old) = self.running.iter().find(|node| {
                node.role == Role::Leader && node.term < leader.term && away.contains(&node.id)
            }) {
                text = format!(
                    "{leads} and has a majority for writes. Node {} is cut off from it, and still leads term {}.",
                    old.id, old.term
                );
            }
            text += &self.down_words();
            // A node that only can't answer still gets entries.
            let is_deaf = |id: &u64| Ways::new((leader.id, *id), self.faults).there.is_cut();
            let hint = if away.iter().all(is_deaf) {
                let away = nodes(&away);
                format!("put a key and watch {away} fall behind, then heal the links.")
            } else {
                "put a key and compare the logs, then heal the links.".to_owned()
            };
            return Summary::new(Badge::Degraded, text)
                .with_help(Some(Help::Heal))
                .with_hint(hint);
        }
        if !self.down.is_empty() {
            let spare = self.reach(leader.id) - self.quorum;
            let left = match spare {
                0 if self.voter() != "node" => "Losing one more voter stops writes.".to_owned(),
                0 => "One more loss stops writes.".to_owned(),
                // Another leader might reach fewer nodes.
                _ if self.faults.iter().any(|link| link.fault.is_cut()) => {
                    "Links are cut, too.".to_owned()
                }
                1 => "One more voter may fail.".to_owned(),
                n => format!("Up to {n} more voters may fail."),
            };
            let text = format!("{leads}.{} {left}", self.down_words());
            let help = self.revive();
            let hint = match (lost(&self.down).first(), help) {
                (Some(id), _) => {
                    format!("replace node {id}: a new node copies the data from the others.")
                }
                (_, Some(Help::Start(id) | Help::Resume(id))) if !self.connected(leader.id, id) => {
                    format!("heal the links, then let node {id} run again.")
                }
                // Only a start finds out whether a disk is damaged.
                (_, Some(Help::Start(id))) => {
                    format!("put a key, then start node {id}. With an intact disk, it catches up.")
                }
                (_, Some(Help::Resume(id))) => {
                    format!("put a few keys, then resume node {id} and watch it catch up.")
                }
                _ => String::new(),
            };
            return Summary::new(Badge::Degraded, text)
                .with_help(help)
                .with_hint(hint);
        }
        let stuck = self
            .running
            .iter()
            .filter(|n| n.problem_code == Some(Code::StorageStuck));
        let stuck: Vec<u64> = stuck.map(|n| n.id).collect();
        if !stuck.is_empty() {
            let able = self.running.len() - stuck.len();
            let writes = if able as u64 >= self.quorum {
                "the others are a majority"
            } else {
                "writes wait"
            };
            let (disks, do_not) = match stuck.len() {
                1 => ("disk of", "does not"),
                _ => ("disks of", "do not"),
            };
            return Summary::new(
                Badge::Degraded,
                format!(
                    "{leads}. The {disks} {} {do_not} answer; {writes}.",
                    nodes(&stuck)
                ),
            );
        }
        if let Some(trouble) = self.link_words() {
            let text = format!("{leads}. {trouble}");
            return Summary::new(Badge::Degraded, text).with_help(Some(Help::Heal));
        }
        self.all_run(leader, &leads)
    }

    /// Every member is running and reaches the leader. Also mentions nodes that join or have left.
    fn all_run(&self, leader: &NodeStatus, leads: &str) -> Summary {
        let (behind, removed) = (self.catching_up(leader), self.removed());
        let mut text = format!("{leads}.");
        for old in &self.running {
            if old.role == Role::Leader && old.term < leader.term {
                text += &format!(
                    " Node {} has not heard of that term yet, and still leads term {}.",
                    old.id, old.term
                );
            }
        }
        let is_rival =
            |node: &&&NodeStatus| node.role == Role::Candidate && node.term <= leader.term;
        let rivals = Vec::from_iter(self.running.iter().filter(is_rival).map(|node| node.id));
        if !rivals.is_empty() {
            let has = if rivals.len() == 1 { "has" } else { "have" };
            text += &format!(" {} {has} not heard who won yet.", subject(&rivals));
        }
        if !behind.is_empty() {
            let (learner, catch) = match behind.len() {
                1 => ("a learner", "is catching"),
                _ => ("learners", "are catching"),
            };
            text += &format!(" {}, {learner}, {catch} up.", subject(&behind));
        }
        if !removed.is_empty() {
            let was = if removed.len() == 1 { "was" } else { "were" };
            text += &format!(" {} {was} removed.", subject(&removed));
        }
        let learner = self.learners(leader).find(|id| !behind.contains(id));
        let mut guide = None;
        let hint = if let Some(id) = removed.first() {
            format!("take node {id} off the list with Wipe (in Tools, under Nodes).")
        } else if let Some(id) = learner {
            format!("promote node {id} (click it, then More) to let it vote.")
        } else if self.voters.len() > 1 {
            guide = (self.voters.len() == 3).then_some("leader-crash");
            "crash the leader and watch another take over.".to_owned()
        } else {
            "crash the node and start it again: it goes on from its log.".to_owned()
        };
        Summary {
            badge: Badge::Healthy,
            text,
            help: None,
            hint,
            guide,
        }
    }

    /// " Node 1 has crashed. Node 3 is paused.": begins with a space, and is empty if all nodes are
    /// running.
    fn down_words(&self) -> String {
        self.state_words(&self.down, &[State::Stopped, State::Paused, State::Failed])
    }

    /// The same for the nodes in each of the given states.
    fn state_words(&self, nodes: &[&NodeStatus], states: &[State]) -> String {
        let mut words = String::new();
        let mut say = |ids: Vec<u64>, sentence: &dyn Fn(&[u64]) -> String| {
            if !ids.is_empty() {
                words += &format!(" {}.", sentence(&ids));
            }
        };
        for &state in states {
            let of_state = nodes.iter().filter(|n| n.state == state);
            let ids: Vec<u64> = of_state.map(|n| n.id).collect();
            match state {
                State::Running => {}
                State::Stopped => {
                    let (closed, ids): (Vec<u64>, Vec<u64>) =
                        ids.into_iter().partition(|id| self.closed.contains(id));
                    say(closed, &were_closed);
                    let (crashed, stopped) =
                        ids.into_iter().partition(|id| self.crashed.contains(id));
                    say(crashed, &have_crashed);
                    say(stopped, &|ids| are(ids, "down"));
                }
                State::Paused => {
                    let tabs = || {
                        nodes
                            .iter()
                            .filter(|n| is_asleep(n))
                            .map(|n| n.tab.as_str())
                    };
                    let is_of_tab = |id: &u64| nodes.iter().any(|n| n.id == *id && is_asleep(n));
                    let (asleep, paused) = ids.into_iter().partition(is_of_tab);
                    say(asleep, &|ids| are_asleep(tabs().collect(), ids));
                    say(paused, &|ids| are(ids, "paused"));
                }
                State::Failed => {
                    say(failed(nodes), &have_failed);
                    say(lost(nodes), &have_lost);
                }
            }
        }
        words
    }

    /// Links that are cut or disturbed without separating any node from the leader.
    fn link_words(&self) -> Option<String> {
        if let [one] = self.faults {
            let (from, to) = (one.from, one.to);
            let words = match ImpairmentKind::from_fault(&one.fault) {
                ImpairmentKind::Works => return None,
                ImpairmentKind::Cut => {
                    format!("The link from {from} to {to} is cut; writes do not need it.")
                }
                _ => format!("The link from {from} to {to} {}.", deed(&one.fault)),
            };
            return Some(words);
        }
        let mut cut = Vec::new();
        let mut disturbed = Vec::new();
        for f in self.faults {
            let pair = (f.from.min(f.to), f.from.max(f.to));
            let into = if f.fault.is_cut() {
                &mut cut
            } else {
                &mut disturbed
            };
            if !into.contains(&pair) {
                into.push(pair);
            }
        }
        let words = match (cut.as_slice(), disturbed.as_slice()) {
            ([], []) => return None,
            ([(a, b)], _) => format!("The link {a}–{b} is cut; writes do not need it."),
            ([], [(a, b)]) => format!("Messages on the link {a}–{b} are lost, doubled or late."),
            ([], more) => format!(
                "Messages on {} links are lost, doubled or late.",
                more.len()
            ),
            (more, _) => format!("{} links are cut; writes do not need them.", more.len()),
        };
        Some(words)
    }

    /// Resuming is cheapest. A node that failed may fail again, but if several failed at once, they
    /// have a common cause, and one click brings all of them back.
    fn revive(&self) -> Option<Help> {
        let missing = self.quorum.saturating_sub(self.running.len() as u64);
        // Only its own tab can wake a node whose tab sleeps, and a learner brings no majority back.
        let first = |state| {
            let helps = |node: &NodeStatus| {
                missing == 0 || self.voters.iter().any(|voter| voter.id == node.id)
            };
            let down = self
                .down
                .iter()
                .filter(|n| n.state == state && !is_asleep(n) && helps(n));
            // A node behind cut links helps less.
            down.map(|n| n.id).min_by_key(|id| Reverse(self.reach(*id)))
        };
        let failed = failed(&self.down);
        if let Some(id) = first(State::Paused) {
            return Some(Help::Resume(id));
        }
        if failed.len() > 1 || missing > 1 {
            return Some(Help::StartAll);
        }
        let stopped = first(State::Stopped);
        stopped.or(failed.first().copied()).map(Help::Start)
    }
}
