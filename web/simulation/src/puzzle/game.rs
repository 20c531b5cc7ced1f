//! The moves of a game, on three real nodes. No time passes, and disks write at once.

use tabraft::node::{Role, Rules};
use tabraft::planted::{self, Rule};
use tabraft::sim::World;
use tabraft::sim::agenda::Happening;
use tabraft::sim::meddling::Meddling;
use tabraft::wire::{Address, Answer, Body, Envelope, RaftKind, Read};

use super::goal::{Evidence, Goal, has_committed_in_own_term};
use super::list::{Puzzle, RELEASED_TERMS};
use crate::board::{self, Board, meddle_all, nodes, revoke_commit};
use model::lessons::puzzle::{MOVES_MAX, Move, Outcome, parse};

/// Three new nodes that nobody watches.
pub fn new_world() -> World {
    let mut world = board::empty_world(1, Rules::PAPER);
    world.add_logs(&[vec![1], vec![1], vec![1]]);
    world
}

pub struct Game {
    pub puzzle: &'static Puzzle,
    pub is_rule_restored: bool,
    pub moves: Vec<Move>,
    pub evidence: Evidence,
    pub win: Option<Outcome>,
    /// The rule that was missing during the last move.
    pub omitted: Option<Rule>,
    /// How many values have been put.
    pub puts: u64,
    /// The value that a read has returned during the last move.
    pub answer: Option<String>,
    /// Whether the last move has made a node [revoke a commit](revoke_commit).
    pub has_revoked: bool,
}

impl Game {
    pub fn new(puzzle: &'static Puzzle, is_rule_restored: bool, board: &mut impl Board) -> Self {
        let mut game = Self {
            puzzle,
            is_rule_restored,
            moves: Vec::new(),
            evidence: Evidence::default(),
            win: None,
            omitted: None,
            puts: 0,
            answer: None,
            has_revoked: false,
        };
        for next in parse(puzzle.setup).unwrap_or_default() {
            game.play(board, next);
        }
        game.moves.clear();
        game
    }

    pub fn possible(&self, world: &World) -> Vec<Move> {
        let mut moves = Vec::new();
        if self.win.is_some() || self.moves.len() == MOVES_MAX {
            return moves;
        }
        for node in nodes(world) {
            let id = node.id();
            moves.push(if node.is_leader() {
                Move::Put(id)
            } else {
                Move::TimeOut(id)
            });
            // Before that, a leader must not answer reads. That is another rule than the puzzle's.
            if self.puzzle.goal == Goal::StaleRead
                && node.is_leader()
                && has_committed_in_own_term(node)
            {
                moves.push(Move::Get(id));
            }
            moves.push(Move::Restart(id));
        }
        for waiting in world
            .agenda
            .coming()
            .filter_map(|(.., event)| Waiting::of(event))
        {
            let next = Move::Deliver(waiting.from, waiting.to);
            moves.extend((!moves.contains(&next)).then_some(next));
        }
        moves
    }

    /// The move must be [possible](Self::possible).
    pub fn play(&mut self, board: &mut impl Board, next: Move) {
        self.has_revoked =
            matches!(next, Move::Deliver(from, to) if revoke_commit(board, from, to).is_some());
        self.omitted = self.rule_to_omit(board.world(), next);
        planted::omit(self.omitted);
        match next {
            Move::TimeOut(id) => board::time_out(board, id),
            Move::Restart(id) => board::restart(board, id),
            Move::Put(id) => {
                self.puts += 1;
                board.request(id, board::put(1, 1_000 + self.puts, self.puts));
            }
            Move::Get(id) => {
                let number = self.evidence.reads.len() as u64;
                board.request(id, board::get(1, number, Read::Linearizable));
                let overwritten = self.evidence.writes.values().rev().skip(1);
                self.evidence
                    .reads
                    .push(overwritten.map(|write| write.value.clone()).collect());
            }
            Move::Deliver(from, to) => {
                _ = meddle_all(board, Meddling::Now, |_, event| {
                    Waiting::of(event).is_some_and(|it| (it.from, it.to) == (from, to))
                })
            }
        }
        settle(board);
        meddle_all(board, Meddling::Drop, |world, event| {
            Waiting::of(event).is_some_and(|it| it.is_outdated(world))
        });
        planted::omit(None);
        self.moves.push(next);
        self.judge(board.world());
    }

    fn rule_to_omit(&self, world: &World, next: Move) -> Option<Rule> {
        let rule = self.puzzle.rule.filter(|_| !self.is_rule_restored)?;
        let length = |id| world.hosts[&id].node().map(|node| node.log().last());
        // A voter that compares the lengths first still looks at the terms of equally long logs.
        let terms_decide = rule == Rule::TermsBeforeLength
            && self.puzzle.id != RELEASED_TERMS.id
            && matches!(next, Move::Deliver(from, to) if length(from) == length(to));
        (!terms_decide).then_some(rule)
    }

    fn judge(&mut self, world: &mut World) {
        self.answer = None;
        for Envelope { from, body, .. } in std::mem::take(&mut world.mailbox) {
            let (Address::Node(node), Body::Replies { replies, .. }) = (from, body) else {
                continue;
            };
            for reply in replies {
                if let (Answer::Value(Some(value)), Some(overwritten)) =
                    (reply.answer, self.evidence.reads.get(reply.id as usize))
                {
                    let value = self
                        .answer
                        .insert(String::from_utf8_lossy(&value).into_owned());
                    if overwritten.contains(value) {
                        self.evidence.stale = Some((node, value.clone()));
                    }
                }
            }
        }
        let nodes = nodes(world);
        nodes
            .iter()
            .for_each(|node| self.evidence.add_commits(node));
        self.win = self.puzzle.goal.reached(&nodes, &self.evidence);
    }
}

/// Lets everything happen that doesn't wait for the player.
fn settle(board: &mut impl Board) {
    board.on_change();
    while meddle_all(board, Meddling::Now, |_, event| {
        !matches!(event, Happening::Tick(_)) && Waiting::of(event).is_none()
    }) {}
}

/// A request that waits for the player. Everything else happens by itself.
struct Waiting {
    from: u64,
    to: u64,
    /// The role and the term in which it was sent.
    sender: (Role, u64),
}

impl Waiting {
    fn of(event: &Happening) -> Option<Self> {
        let Happening::Arrive { bytes, .. } = event else {
            return None;
        };
        let Body::Raft(messages) = Envelope::decode(bytes).ok()?.body else {
            return None;
        };
        messages.iter().find_map(|message| {
            let role = match message.kind {
                RaftKind::RequestVote => Role::Candidate,
                RaftKind::Append | RaftKind::Heartbeat => Role::Leader,
                _ => return None,
            };
            Some(Self {
                from: message.from,
                to: message.to,
                sender: (role, message.term),
            })
        })
    }

    /// The network loses these, so that each link has one kind of request.
    fn is_outdated(&self, world: &World) -> bool {
        world.hosts[&self.from]
            .node()
            .is_none_or(|node| (node.role(), node.term()) != self.sender)
    }
}
