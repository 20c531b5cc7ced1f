//! Says what a move has done.

use tabraft::node::{Reason, Refused, Role};
use tabraft::planted::Rule;
use tabraft::sim::World;

use super::game::Game;
use crate::board::nodes;
use model::lessons::puzzle::Move;
use model::recording::message::entries_label;
use model::recording::refusal;

/// What players see of a node, apart from its vote.
#[derive(PartialEq)]
pub struct Visible {
    role: Role,
    term: u64,
    commit: u64,
    /// The terms of its entries, from index 2 on.
    log: Vec<u64>,
    /// Its last refusal, with its number.
    refusal: Option<(u64, Refused)>,
}

impl Visible {
    pub fn all(world: &World) -> Vec<Self> {
        nodes(world)
            .iter()
            .map(|node| Self {
                role: node.role(),
                term: node.term(),
                commit: node.commit(),
                log: node.log().iter().map(|entry| entry.term).collect(),
                refusal: node.refusals().last(),
            })
            .collect()
    }

    pub fn refusal_since(&self, before: &Self) -> Option<Refused> {
        let (_, refused) = self.refusal?;
        (self.refusal != before.refusal).then_some(refused)
    }

    /// Whether it is in the same state and has refused as often, for whatever reasons.
    pub fn is_like(&self, other: &Self) -> bool {
        (self.role, self.term, self.commit, &self.log)
            == (other.role, other.term, other.commit, &other.log)
            && self.refusal.map(|(number, _)| number) == other.refusal.map(|(number, _)| number)
    }
}

pub fn describe(game: &Game, last: Move, before: &[Visible], world: &World) -> String {
    let (after, possible) = (Visible::all(world), game.possible(world));
    let of = |id: u64| (&before[id as usize - 1], &after[id as usize - 1]);
    let omitted = game.omitted;
    let mut text = match last {
        Move::TimeOut(id) => format!(
            "Node {id} starts term {} and asks for votes.",
            of(id).1.term
        ),
        Move::Restart(id) if omitted == Some(Rule::StoredVote) => {
            format!("Node {id} restarts, and remembers no vote.")
        }
        Move::Restart(id) if of(id).0.log != of(id).1.log => {
            format!("Node {id} restarts without the end of its log.")
        }
        Move::Restart(id) => {
            format!("Node {id} restarts as a follower, with its term, vote and log.")
        }
        Move::Put(id) => format!("Node {id} adds x = {} to its log.", game.puts),
        Move::Get(id) if game.answer.is_some() => format!("Node {id} answers at once."),
        Move::Get(id) => {
            format!("Node {id} doesn't answer until a majority confirms that it leads.")
        }
        Move::Deliver(from, to) => {
            reception(to, of(from).0.role, of(to), omitted) + &reaction(from, of(from))
        }
    };
    if let Move::Deliver(from, to) = last {
        if game.has_revoked {
            text = format!(
                "Node {to} has committed an entry that this leader lacks. Figure 2 would simply overwrite it; this library must restart first. {text}"
            );
        }
        let (leader, follower) = (of(from).1, of(to).1);
        if omitted == Some(Rule::StoredLog)
            && leader.role == Role::Leader
            && leader.log.len() > follower.log.len()
            && !possible.contains(&last)
        {
            text += &format!(" It doesn't send again what node {to} has acknowledged.");
        }
    }
    if let Some(value) = &game.answer {
        text += &format!(" The read returns x = {value}.");
    }
    text
}

fn reception(
    id: u64,
    sender: Role,
    (was, is): (&Visible, &Visible),
    omitted: Option<Rule>,
) -> String {
    let kept = was
        .log
        .iter()
        .zip(&is.log)
        .take_while(|(a, b)| a == b)
        .count();
    match is.refusal_since(was) {
        Some(Refused {
            reason: Reason::NewerLog { .. },
            ..
        }) if omitted == Some(Rule::TermsBeforeLength) => {
            format!("Node {id} refuses: its log is longer.")
        }
        Some(refused) => format!("Node {id} refuses: {}.", refusal::reason(id, &refused)),
        None if sender == Role::Candidate => format!("Node {id} grants its vote."),
        None if kept < was.log.len() => format!(
            "Node {id} replaces its entries from {0} on, because its entry {0} conflicts with the leader's.",
            kept + 2
        ),
        None if kept < is.log.len() => format!(
            "Node {id} adds {}.",
            entries_label(kept as u64 + 2, is.log.len() as u64 + 1)
        ),
        None => format!("Node {id} adds no entries."),
    }
}

fn reaction(id: u64, (was, is): (&Visible, &Visible)) -> String {
    match is.role {
        Role::Leader if was.role != Role::Leader => format!(
            " Node {id} leads term {}. Its first AppendEntries are empty, and only compare the logs.",
            is.term
        ),
        Role::Leader if is.commit > was.commit => {
            format!(" Node {id} commits up to index {}.", is.commit)
        }
        Role::Leader => format!(" Node {id} commits nothing new."),
        Role::Follower => format!(" Node {id} becomes a follower."),
        _ if is.commit > was.commit => {
            " Unlike in the paper, the reply also carries a commit index.".to_owned()
        }
        _ => String::new(),
    }
}
