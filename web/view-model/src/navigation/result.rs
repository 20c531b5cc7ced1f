//! The result at the top of the side column: a failover with its duration, or an installed snapshot.
//!
//! There is one place for it. A result that was replaced, closed or outdated is dropped, so it can't return.

use std::collections::VecDeque;
use std::sync::Arc;

use super::page::Facts;
use crate::replay::failover::Failover;
use model::Event;
use model::recording::event::EventCode;

#[derive(Clone, Debug, PartialEq)]
pub enum SideResult {
    Failover(Failover),
    Snapshot(Installed),
}

impl SideResult {
    pub fn failover(&self) -> Option<&Failover> {
        match self {
            Self::Failover(failover) => Some(failover),
            Self::Snapshot(_) => None,
        }
    }
}

/// The event that reports that a node has installed a snapshot.
#[derive(Clone, Debug, PartialEq)]
pub struct Installed(pub Arc<Event>);

impl Installed {
    /// Finds the last installed snapshot among `events`, which are newest first. It is no longer news if another node has
    /// changed its role since.
    pub fn find(events: &VecDeque<Arc<Event>>) -> Option<Self> {
        let is_installed = |event: &&Arc<Event>| event.code == Some(EventCode::SnapshotInstalled);
        let event = events.iter().find(is_installed)?;
        let mut newer = events.iter().take_while(|other| other.seq > event.seq);
        let is_outdated =
            newer.any(|other| other.code == Some(EventCode::Role) && other.node != event.node);
        (!is_outdated).then(|| Self(event.clone()))
    }
}

#[derive(Default)]
pub(super) struct Results {
    result: Option<SideResult>,
    /// Whether the map agrees with the result. The recording can have a victory before the map has its leader.
    is_confirmed: bool,
    /// The sequence number of the newest snapshot event that has been shown.
    last_snapshot: Option<u64>,
}

impl Results {
    pub fn current(&self) -> Option<&SideResult> {
        self.result.as_ref().filter(|_| self.is_confirmed)
    }

    pub fn clear(&mut self) {
        self.result = None;
    }

    pub fn clear_failover(&mut self) {
        self.result
            .take_if(|result| matches!(result, SideResult::Failover(_)));
    }

    /// Announces a failover, unless a snapshot was installed after it.
    pub fn announce(&mut self, failover: Failover, facts: &Facts) {
        if self.result.is_none() {
            self.result = Some(SideResult::Failover(failover));
            self.is_confirmed = false;
            self.follow(facts);
        }
    }

    /// Replaces the description of the announced failover, after more of its cause was recorded.
    pub fn renew(&mut self, new: Failover) {
        if let Some(SideResult::Failover(old)) = &mut self.result
            && old.term == new.term
        {
            *old = new;
        }
    }

    /// Announces a new snapshot, and drops a result that would contradict the map.
    pub fn follow(&mut self, facts: &Facts) {
        if let Some(installed) = &facts.installed
            && Some(installed.0.seq) > self.last_snapshot
        {
            self.last_snapshot = Some(installed.0.seq);
            self.result = Some(SideResult::Snapshot(installed.clone()));
        }
        let is_true = match &self.result {
            Some(SideResult::Failover(failover)) => facts.working_leader == Some(failover.winner),
            Some(SideResult::Snapshot(installed)) => facts.installed.as_ref() == Some(installed),
            None => false,
        };
        if self.is_confirmed && !is_true {
            self.result = None;
        }
        self.is_confirmed = is_true;
    }
}
