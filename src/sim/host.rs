//! The host of one node. It is running, paused (like a frozen tab) or down.

use std::collections::VecDeque;

use super::disk::{Completed, Disk};
use super::ticks::Timer;
use crate::node::{Input, Limits, Node};
use crate::wal::Tables;
use crate::wire::NodeId;

/// Maximum number of inputs that wait for a paused node. A browser's queue is longer. Ticks are
/// not queued.
const WAITING_MAX: usize = 10_000;

#[derive(Default)]
pub enum State {
    #[default]
    Down,
    Up(Box<Node>),
    Paused(Box<Node>),
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        std::mem::discriminant(self) == std::mem::discriminant(other)
    }
}

/// A node's host and disk.
pub struct Host {
    pub id: NodeId,
    /// The tab that contains it. All hosts in a tab end together.
    pub tab: u64,
    pub state: State,
    pub disk: Disk,
    /// What was on the disk when the node last started.
    pub tables_at_start: Tables,
    /// The number and the bytes of the record that didn't fit on the disk, if the node has ended for that reason.
    pub failed_record: Option<(u64, Vec<u8>)>,
    /// The limits with which the node last started.
    pub limits: Option<Limits>,
    /// Speed of its clock, in percent.
    pub pace_pct: u64,
    /// Whether its clock stopped during the pause. The host then doesn't notice that it was paused.
    pub clock_stopped: bool,
    /// Number of messages sent, and of inputs that made the node apply something. Planned
    /// crashes refer to these.
    pub sends: u64,
    pub applies: u64,
    /// Whether the node reported that it was removed. It shuts down as soon as no write is in
    /// progress.
    pub leaves: bool,
    /// How often the current write was aborted.
    pub tries: usize,
    /// Set from the node's first tick on, if it may idle.
    pub(super) timer: Option<Timer>,
    /// When it was paused, in virtual milliseconds.
    paused_at: u64,
    waiting: VecDeque<Input>,
}

impl Host {
    pub fn new(id: NodeId, disk: Disk) -> Self {
        Self {
            id,
            tab: id,
            state: State::Down,
            disk,
            tables_at_start: Tables::default(),
            failed_record: None,
            limits: None,
            pace_pct: 100,
            clock_stopped: false,
            sends: 0,
            applies: 0,
            leaves: false,
            tries: 0,
            timer: None,
            paused_at: 0,
            waiting: VecDeque::new(),
        }
    }

    pub fn node(&self) -> Option<&Node> {
        match &self.state {
            State::Up(node) | State::Paused(node) => Some(node),
            State::Down => None,
        }
    }

    /// The current or last life of the node.
    pub fn life(&self) -> u64 {
        self.disk.owner()
    }

    pub fn running(&mut self) -> Option<(&mut Node, &mut Disk)> {
        match &mut self.state {
            State::Up(node) => Some((node, &mut self.disk)),
            _ => None,
        }
    }

    /// Passes an input to the node, or keeps it while the node is paused. Returns whether
    /// there may be outputs to carry out.
    pub fn take(&mut self, input: Input) -> bool {
        match &mut self.state {
            State::Up(node) => {
                node.handle(input);
                true
            }
            State::Paused(_) => {
                if input != Input::Tick && self.waiting.len() < WAITING_MAX {
                    self.waiting.push_back(input);
                }
                false
            }
            State::Down => false,
        }
    }

    pub fn pause(&mut self, now: u64) {
        self.paused_at = now;
        self.state = match std::mem::take(&mut self.state) {
            State::Up(node) => State::Paused(node),
            state => state,
        };
    }

    /// Ends a pause. Returns the inputs for the node: first how long it slept, then those that
    /// were kept.
    pub fn resume(&mut self, now: u64, tick_ms: Option<u64>) -> VecDeque<Input> {
        self.state = match std::mem::take(&mut self.state) {
            State::Paused(node) => State::Up(node),
            state => {
                self.state = state;
                return VecDeque::new();
            }
        };
        let mut inputs = std::mem::take(&mut self.waiting);
        let slept = self.slept(now, tick_ms);
        if let Some(ticks) = slept.filter(|ticks| *ticks > 0) {
            inputs.push_front(Input::Woke { ticks });
        }
        inputs
    }

    /// For how many ticks the host thinks it was asleep.
    fn slept(&mut self, now: u64, tick_ms: Option<u64>) -> Option<u64> {
        let stopped = std::mem::take(&mut self.clock_stopped);
        let slept = tick_ms.map(|tick_ms| (now - self.paused_at) / tick_ms);
        slept.filter(|_| !stopped)
    }

    /// Takes a running node away from its host. The node doesn't notice. Also returns the
    /// current write if it was completed.
    pub fn disown(&mut self, write_survives: bool) -> Option<(Disowned, Option<Completed>)> {
        let completed = self.disk.lose_host(write_survives);
        let waiting = std::mem::take(&mut self.waiting);
        let (node, frozen) = match std::mem::take(&mut self.state) {
            State::Up(node) => (node, None),
            State::Paused(node) => (node, Some((self.paused_at, waiting))),
            State::Down => return None,
        };
        Some((Disowned { node, frozen }, completed))
    }

    /// Ends the node. Returns the current write if it reached the disk.
    pub fn crash(&mut self, write_survives: bool) -> Option<Completed> {
        let completed = match self.state {
            State::Down => None,
            _ => self.disk.lose_host(write_survives),
        };
        self.state = State::Down;
        self.waiting.clear();
        self.leaves = false;
        self.tries = 0;
        completed
    }
}

/// A node that has lost its host and disk, but is still running.
pub struct Disowned {
    pub node: Box<Node>,
    /// Set if it was paused: when the pause began, and the inputs that wait.
    pub frozen: Option<(u64, VecDeque<Input>)>,
}
