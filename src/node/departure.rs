//! What a removed node does before it shuts down.
//!
//! It must not shut down as soon as it learns of its removal. The others may not know yet that the
//! removal is committed, and until then they count its vote. If one of two voters left too early,
//! the other could never get a majority again.
//!
//! So the removed node keeps voting and storing entries until a majority of the remaining voters
//! has applied the removal. Every majority then includes a voter that knows of it, and the others
//! learn from its vote requests what is committed.

use std::collections::BTreeSet;

use super::{ELECTION_TICKS, Event, Node};
use crate::wire::Quorum;
use crate::wire::{Address, Body, NodeId};

/// Ticks between requests for confirmation.
const ASK_TICKS: u64 = ELECTION_TICKS as u64 / 2;
/// How many ticks to wait for more confirmations after the first one. Some nodes may be gone for
/// good.
const PATIENCE_TICKS: u64 = 20 * ELECTION_TICKS as u64;

/// The state of a node that was removed and has not shut down yet.
pub(super) struct Departure {
    /// The index of the removal.
    index: u64,
    /// Voters that have applied the removal or a later entry.
    confirmed: BTreeSet<NodeId>,
    first_tick: Option<u64>,
    asked_tick: u64,
}

impl Node {
    /// Starts the departure: this node is not a member as of `index`.
    pub(super) fn depart(&mut self, index: u64) {
        if self.departure.is_some() || self.departed {
            return;
        }
        self.departure = Some(Departure {
            index,
            confirmed: BTreeSet::new(),
            first_tick: None,
            asked_tick: self.tick,
        });
        self.say_hello();
    }

    /// Cancels the departure, because this node is a member again.
    pub(super) fn stay(&mut self) {
        self.departure = None;
        self.departed = false;
    }

    /// Handles a message that says this node is not a member as of `applied`.
    pub(super) fn on_not_member(&mut self, from: NodeId, applied: u64) {
        // This node may have newer information: a learner finds out from a snapshot that it is a
        // member, while a follower that lags behind doesn't know it yet.
        let known = self.applied.max(self.log().first().saturating_sub(1));
        if self.departure.is_none() && applied > known && self.membership().has(self.config.id) {
            self.depart(applied);
        }
        let (tick, is_voter) = (self.tick, self.membership().voters.contains(&from));
        if let Some(departure) = self.departure.as_mut().filter(|it| applied >= it.index) {
            if is_voter {
                departure.confirmed.insert(from);
            }
            departure.first_tick.get_or_insert(tick);
            self.depart_if_confirmed();
        }
    }

    /// Asks the members that have not confirmed yet, every [`ASK_TICKS`].
    pub(super) fn pursue_departure(&mut self) {
        let Some(departure) = &mut self.departure else {
            return;
        };
        if self.tick >= departure.asked_tick + ASK_TICKS {
            departure.asked_tick = self.tick;
            let confirmed = departure.confirmed.clone();
            let mut others = self.membership().members();
            others.retain(|id| *id != self.config.id && !confirmed.contains(id));
            for id in others {
                self.send(Address::Node(id), Body::Hello);
            }
        }
        self.depart_if_confirmed();
    }

    fn depart_if_confirmed(&mut self) {
        let Some(departure) = &self.departure else {
            return;
        };
        let mut voters = self.membership().voters;
        voters.retain(|id| *id != self.config.id);
        let confirmed = voters.iter().filter(|id| departure.confirmed.contains(id));
        let by_majority = confirmed.count() >= Quorum::majority_of(voters.len());
        let patience_ends = departure.first_tick.map(|tick| tick + PATIENCE_TICKS);
        if by_majority || patience_ends.is_some_and(|tick| self.tick >= tick) {
            self.end_departure();
        }
    }

    fn end_departure(&mut self) {
        if let Some(departure) = self.departure.take() {
            self.departed = true;
            let index = departure.index;
            self.emit(Event::Removed { index });
        }
    }
}
