//! The moves of a game, on three real nodes. No time passes, and disks write at once.

use tabraft::kv::{NO_SESSION, Op};
use tabraft::node::{Input, Node, Role, Rules};
use tabraft::planted;
use tabraft::sim::agenda::{EventId, Happening};
use tabraft::sim::meddling::Meddling;
use tabraft::sim::{Settings, World};
use tabraft::wal::Record;
use tabraft::wire::{Address, Answer, Ask, Body, Envelope, RaftKind, Read, Request};

use super::goal::{Evidence, Goal, has_committed_in_own_term};
use super::list::Puzzle;
use model::puzzle::{MOVES_MAX, Move, parse};
use model::simulated::IDENTITY;

/// A world, and whoever wants to see each change in it.
pub trait Board {
    fn world(&mut self) -> &mut World;
    fn on_change(&mut self) {}
    fn meddle(&mut self, id: EventId, _event: &Happening, how: Meddling) {
        self.world().meddle(id, how);
    }
    fn request(&mut self, to: u64, envelope: Envelope) {
        self.world().input(to, Input::Receive(envelope));
    }
}

impl Board for World {
    fn world(&mut self) -> &mut World {
        self
    }
}

/// Three new nodes that nobody watches.
pub fn new_world() -> World {
    let mut world = World::new(Settings {
        seed: 1,
        cluster: IDENTITY,
        limits: Default::default(),
        tick_ms: None,
        origin: Default::default(),
        durability: Default::default(),
    });
    world.set_rules(Rules::PAPER);
    world.add_logs(&[vec![1], vec![1], vec![1]]);
    world
}

pub fn nodes(world: &World) -> Vec<&Node> {
    world
        .hosts
        .values()
        .filter_map(|host| host.node())
        .collect()
}

pub struct Game {
    pub puzzle: &'static Puzzle,
    pub is_rule_restored: bool,
    pub moves: Vec<Move>,
    pub evidence: Evidence,
    pub win: Option<String>,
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
        planted::omit(self.puzzle.rule.filter(|_| !self.is_rule_restored));
        let key = "x".to_owned();
        match next {
            Move::TimeOut(id) => {
                let term = |world: &World| world.hosts[&id].node().map(Node::term);
                let before = term(board.world());
                board.world().expire_timer(id);
                // Its first tick may have begun to store a commit index, and a node doesn't campaign while its disk is busy.
                if term(board.world()) == before {
                    settle(board);
                    board.world().expire_timer(id);
                }
            }
            Move::Restart(id) => {
                board.world().crash(id, true);
                board.on_change();
                board.world().start(id);
            }
            Move::Put(id) => {
                self.puts += 1;
                let op = Op::Put {
                    key,
                    value: self.puts.to_string().into(),
                };
                board.request(
                    id,
                    request(
                        1_000 + self.puts,
                        Ask::Write {
                            session: NO_SESSION,
                            seq: 0,
                            answered_below: 0,
                            op,
                        },
                    ),
                );
            }
            Move::Get(id) => {
                board.request(
                    id,
                    request(
                        self.evidence.reads.len() as u64,
                        Ask::Get {
                            key,
                            read: Read::Linearizable,
                        },
                    ),
                );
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

/// Restarts a node with a lower commit index, if its leader lacks an entry that it has committed.
///
/// Figure 2 replaces any conflicting entry. But raft-rs knows that every leader has the committed ones, and would
/// reply with success without comparing them.
fn revoke_commit(board: &mut impl Board, from: u64, to: u64) -> Option<()> {
    let world = board.world();
    let node = world.hosts[&to].node()?;
    let leader = world.hosts[&from]
        .node()
        .filter(|sender| sender.is_leader() && sender.term() >= node.term())?;
    let conflict = (2..=node.commit())
        .find(|index| node.log().term_at(*index) != leader.log().term_at(*index))?;
    world.crash(to, true);
    for (_, bytes) in &mut world.hosts.get_mut(&to)?.disk.tables.records {
        let mut record = Record::decode(bytes).ok()?;
        record.hard_state.commit = record.hard_state.commit.min(conflict - 1);
        *bytes = record.encode();
    }
    board.on_change();
    board.world().start(to);
    board.on_change();
    Some(())
}

fn request(id: u64, ask: Ask) -> Envelope {
    Envelope {
        cluster: IDENTITY,
        from: Address::Client(1),
        body: Body::Requests(vec![Request { id, ask }]),
    }
}

/// Changes the wanted events in the order in which they were caused. Returns whether there were any.
fn meddle_all(
    board: &mut impl Board,
    how: Meddling,
    is_wanted: impl Fn(&World, &Happening) -> bool,
) -> bool {
    let world = &*board.world();
    let mut events = Vec::from_iter(
        world
            .agenda
            .coming()
            .filter(|(.., event)| is_wanted(world, event))
            .map(|(_, id, event)| (id, event.clone())),
    );
    events.sort_by_key(|(id, _)| *id);
    events
        .iter()
        .for_each(|(id, event)| board.meddle(*id, event, how));
    !events.is_empty()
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
