//! The moves that puzzles and stories make on real nodes. Nothing happens between two moves.

use tabraft::kv::{NO_SESSION, Op};
use tabraft::node::{Input, Node, Rules};
use tabraft::sim::agenda::{EventId, Happening};
use tabraft::sim::meddling::Meddling;
use tabraft::sim::{Settings, World};
use tabraft::wal::Record;
use tabraft::wire::{Address, Ask, Body, ClientId, Envelope, Read, Request};

use model::protocol::simulated::IDENTITY;

/// The only key.
pub const KEY: &str = "x";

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

/// A world without nodes, and without a clock.
pub fn empty_world(seed: u64, rules: Rules) -> World {
    let mut world = World::new(Settings {
        seed,
        cluster: IDENTITY,
        limits: Default::default(),
        tick_ms: None,
        origin: Default::default(),
        durability: Default::default(),
    });
    world.set_rules(rules);
    world
}

pub fn nodes(world: &World) -> Vec<&Node> {
    world
        .hosts
        .values()
        .filter_map(|host| host.node())
        .collect()
}

pub fn time_out(board: &mut impl Board, id: u64) {
    let term = |world: &World| world.hosts[&id].node().map(Node::term);
    let before = term(board.world());
    board.world().expire_timer(id);
    // Its first tick may have begun to store a commit index, and a node doesn't campaign while its disk is busy.
    let is_own_write = |_: &World, event: &Happening| matches!(event, Happening::Written { id: writer, .. } if *writer == id);
    if term(board.world()) == before && meddle_all(board, Meddling::Now, is_own_write) {
        board.world().expire_timer(id);
    }
}

pub fn restart(board: &mut impl Board, id: u64) {
    board.world().crash(id, true);
    board.on_change();
    board.world().start(id);
}

pub fn put(client: ClientId, id: u64, value: u64) -> Envelope {
    let op = Op::Put {
        key: KEY.to_owned(),
        value: value.to_string().into(),
    };
    request(
        client,
        id,
        Ask::Write {
            session: NO_SESSION,
            seq: 0,
            answered_below: 0,
            op,
        },
    )
}

pub fn get(client: ClientId, id: u64, read: Read) -> Envelope {
    let key = KEY.to_owned();
    request(client, id, Ask::Get { key, read })
}

pub fn request(client: ClientId, id: u64, ask: Ask) -> Envelope {
    Envelope {
        cluster: IDENTITY,
        from: Address::Client(client),
        body: Body::Requests(vec![Request { id, ask }]),
    }
}

/// Changes the wanted events in the order in which they were caused. Returns whether there were any.
pub fn meddle_all(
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

/// Restarts a node with a lower commit index, if its leader lacks an entry that it has committed.
///
/// Figure 2 replaces any conflicting entry. But raft-rs knows that every leader has the committed ones, and would
/// reply with success without comparing them.
pub fn revoke_commit(board: &mut impl Board, from: u64, to: u64) -> Option<()> {
    let world = board.world();
    let node = world.hosts[&to].node()?;
    let leader = world.hosts[&from]
        .node()
        .filter(|sender| sender.is_leader() && sender.term() >= node.term())?;
    let conflict = (2..=node.commit())
        // A snapshot has replaced the entries before these.
        .skip_while(|index| index + 1 < node.log().first().max(leader.log().first()))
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
