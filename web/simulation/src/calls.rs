//! Carries out what the page asks of a node, as a tab does that hosts it.

use std::collections::BTreeMap;

use tabraft::node::Input;
use tabraft::sim::agenda::Happening;
use tabraft::sim::host::{Host, State as HostState};
use tabraft::sim::meddling::Meddling;
use tabraft::wire::NodeId;

use super::events::sent_message;
use super::recording::Act;
use super::stage::{ONLY_MOVES, Stage};
use model::experiments::load::test_keys;
use model::protocol::messages::{CommandResult, NodeCall, NodeCommand, Reply, TabMessage};
use model::protocol::names::TabId;
use model::protocol::simulated::IDENTITY;
use model::recording::event::Occurrence;
use model::worker::inside::{DiskPage, Memory};
use model::worker::{effect, entry};
use model::{ApiError, Code, DiskFault};

/// A call that waits for its answer.
pub struct Call {
    from: TabId,
    id: u64,
}

/// What waits for virtual time to pass.
#[derive(Default)]
pub struct Postponed {
    /// Paused nodes and when they are resumed, in virtual milliseconds.
    resumes: BTreeMap<NodeId, u64>,
    /// Calls that wait for a snapshot that covers an index.
    snapshots: Vec<(Call, NodeId, u64)>,
}

impl Stage {
    pub(super) fn call(&mut self, from: TabId, id: u64, node: NodeId, action: NodeCall) {
        let call = Call { from, id };
        if let Some(refusal) = self.refusal(node, action) {
            return self.answer(call, refusal);
        }
        // Looking changes nothing, so it isn't part of the run.
        if !matches!(
            action,
            NodeCall::Sync
                | NodeCall::ReadDisk(_)
                | NodeCall::Do(
                    NodeCommand::Memory(_)
                        | NodeCommand::Entry(_)
                        | NodeCommand::NewestKeys
                        | NodeCommand::OtherKeys
                        | NodeCommand::FindWrite(_)
                        | NodeCommand::Commands(..)
                )
        ) {
            if self.has_only_moves() {
                return self.answer(call, Err(ApiError::new(Code::Unsupported, ONLY_MOVES)));
            }
            self.runs.add(self.place(), Act::Call(node, action));
        }
        self.changes += 1;
        let delay_ms = self
            .world
            .hosts
            .get(&node)
            .map_or(0, |host| host.disk.delay_ms);
        self.carry_out(Some(call), node, action);
        self.record(None);
        if matches!(action, NodeCall::Do(NodeCommand::Disk(fault)) if (fault.delay_ms as u64) < delay_ms)
        {
            self.release_write(node);
        }
    }

    /// Ends the write that a repaired disk has delayed. That is an act of its own, so saved runs without it stay the same.
    fn release_write(&mut self, node: NodeId) {
        let current = self.world.hosts.get(&node).map(|host| (node, host.life()));
        let write = self.world.agenda.coming().find_map(|(_, event, what)| {
            matches!(*what, Happening::Written { id, life, .. } if Some((id, life)) == current)
                .then_some(event)
        });
        if let Some(event) = write {
            self.act(Act::Meddle(event, Meddling::Now));
        }
    }

    /// `call` is who waits for the answer.
    pub(super) fn carry_out(&mut self, call: Option<Call>, node: NodeId, action: NodeCall) {
        let done = match action {
            NodeCall::Do(NodeCommand::Snapshot) => return self.take_snapshot(call, node),
            NodeCall::Do(command) => self.command(node, command),
            _ => self.control(node, action),
        };
        if let Some(call) = call {
            self.answer(call, done);
        }
    }

    fn answer(&mut self, call: Call, result: Reply) {
        let (to, id) = (call.from, call.id);
        // The page must know what runs before it gets the answer.
        self.publish_moment();
        self.send(TabMessage::Result { to, id, result });
    }

    /// Why a call has no effect.
    fn refusal(&self, id: NodeId, action: NodeCall) -> Option<Reply> {
        match (self.running().contains(&id), action) {
            (true, NodeCall::Start) => Some(Err(ApiError::already_running(id))),
            (true, _) | (false, NodeCall::Start | NodeCall::ReadDisk(_)) => None,
            (false, _) => Some(Err(ApiError::not_running(id))),
        }
    }

    fn control(&mut self, id: NodeId, action: NodeCall) -> Reply {
        match action {
            NodeCall::Start => {
                self.stopped.remove(&id);
                // As in a new worker, the disk works again.
                self.set_disk(id, DiskFault::default());
                match self.world.hosts.contains_key(&id) {
                    true => self.world.start(id),
                    false => {
                        self.world.add_joiner(id);
                        self.apply_links();
                    }
                }
                if !self.running().contains(&id) {
                    let sentence =
                        format!("Node {id} can't start: its disk is full, damaged or lost.");
                    return Err(ApiError::new(Code::Failed, sentence));
                }
            }
            NodeCall::Crash => {
                self.world.crash(id, false);
                self.record(None);
                self.event(id, 0, Occurrence::Crashed, self.stamp().next());
                self.lose_messages_in_old_editions(id);
            }
            // Like a tab that is closed in the ordinary way: the current write is completed.
            NodeCall::Stop | NodeCall::HandOver => {
                self.world.crash(id, true);
                self.stopped.insert(id);
                self.record(None);
                self.event(id, 0, Occurrence::Stopped, self.stamp().next());
                self.lose_messages_in_old_editions(id);
            }
            NodeCall::Pause { ms } => {
                if !self.is_paused(id) {
                    self.event(id, 0, Occurrence::Paused, self.stamp().next());
                }
                self.world.pause(id);
                let now = self.world.agenda.now();
                let at = ms.map_or(u64::MAX, |ms| now + ms as u64);
                self.postponed.resumes.insert(id, at);
            }
            NodeCall::Resume => {
                self.postponed.resumes.remove(&id);
                self.resume_node(id);
            }
            NodeCall::ReadArchive(_) | NodeCall::ArchiveStatus { .. } => {
                return Err(ApiError::wrong_answer());
            }
            NodeCall::ReadDisk(query) => {
                let page = self.world.hosts.get(&id).map(|host| {
                    DiskPage::from_tables(IDENTITY, id, host.life(), &host.disk.tables, query)
                });
                return Ok(CommandResult::Disk(Box::new(page.unwrap_or_default())));
            }
            // The page has already said everything, and commands are carried out elsewhere.
            NodeCall::Sync | NodeCall::Do(_) => {}
        }
        Ok(CommandResult::Nothing)
    }

    fn is_paused(&self, id: NodeId) -> bool {
        self.world
            .hosts
            .get(&id)
            .is_some_and(|host| matches!(host.state, HostState::Paused(_)))
    }

    fn resume_node(&mut self, id: NodeId) {
        if self.is_paused(id) {
            self.event(id, 0, Occurrence::Resumed, self.stamp());
        }
        self.world.resume(id);
    }

    /// Before edition 5, a node's end lost its messages on slow links and, with the paper's rules,
    /// those of its last millisecond.
    fn lose_messages_in_old_editions(&mut self, id: NodeId) {
        if self.begin.start.edition >= 5 {
            return;
        }
        let faulty = &self.world.network.faulty;
        let is_slow = |to: NodeId| faulty.get(&(id, to)).is_some_and(|it| it.delay_ms > 0);
        let coming = self.world.agenda.coming();
        let lost = coming.filter_map(|(_, event, it)| {
            let (sent_ms, message) = sent_message(it)?;
            let is_unsent =
                self.world.rules().is_paper && sent_ms == self.world.agenda.now() as f64;
            (message.from == id && (is_unsent || is_slow(message.to))).then(|| (event, it.clone()))
        });
        for (event, it) in lost.collect::<Vec<_>>() {
            self.meddle(event, &it, Meddling::Drop);
        }
    }

    fn take_snapshot(&mut self, call: Option<Call>, id: NodeId) {
        let node = self.world.hosts.get(&id).and_then(Host::node);
        if let (Some(call), Some(node)) = (call, node) {
            let applied = node.applied();
            self.postponed.snapshots.push((call, id, applied));
        }
        self.world.input(id, Input::Snapshot);
    }

    fn command(&mut self, id: NodeId, command: NodeCommand) -> Reply {
        match command {
            NodeCommand::Configure(live) => self.configure(live),
            // A simulation has no trials, so nobody asks for the second.
            NodeCommand::Snapshot | NodeCommand::ExtraTimeout => {}
            NodeCommand::Transfer(to) => self.world.input(id, Input::TransferLeader(Some(to))),
            NodeCommand::Disk(fault) => self.set_disk(id, fault),
            NodeCommand::Memory(to_index) => {
                let memory = self
                    .world
                    .hosts
                    .get(&id)
                    .and_then(|host| Memory::of_simulated(host, to_index));
                return Ok(CommandResult::Memory(Box::new(
                    memory.ok_or_else(|| ApiError::not_running(id))?,
                )));
            }
            NodeCommand::Entry(_)
            | NodeCommand::NewestKeys
            | NodeCommand::OtherKeys
            | NodeCommand::FindWrite(_)
            | NodeCommand::Commands(..) => {
                let node = self.world.hosts.get(&id).and_then(Host::node);
                let Some(node) = node else {
                    return Err(ApiError::not_running(id));
                };
                let steps = self.steps.entry(id).or_default();
                return Ok(match command {
                    NodeCommand::Entry(index) => {
                        CommandResult::Entry(Box::new(entry::told(node, steps, index)))
                    }
                    NodeCommand::Commands(first, last) => {
                        CommandResult::Commands(entry::commands(node, first, last))
                    }
                    NodeCommand::FindWrite(search) => CommandResult::Finding(search.run(node)),
                    NodeCommand::OtherKeys => CommandResult::Keys(test_keys::others(node)),
                    _ => CommandResult::Keys(effect::newest_keys(node)),
                });
            }
        }
        Ok(CommandResult::Nothing)
    }

    fn set_disk(&mut self, id: NodeId, fault: DiskFault) {
        if let Some(host) = self.world.hosts.get_mut(&id) {
            host.disk.delay_ms = fault.delay_ms as u64;
            host.disk.aborts = fault.fail_next;
            host.disk.full = fault.full;
        }
    }

    /// Resumes nodes whose pause is over.
    pub(super) fn end_pauses(&mut self) {
        let now = self.world.agenda.now();
        let resumes = &mut self.postponed.resumes;
        if resumes.values().all(|at| *at > now) {
            return;
        }
        let due: Vec<NodeId> = resumes
            .extract_if(.., |_, at| *at <= now)
            .map(|(id, _)| id)
            .collect();
        for id in due {
            self.resume_node(id);
        }
    }

    /// Answers the calls whose snapshot is on disk, or whose node has ended.
    pub(super) fn answer_snapshots(&mut self) {
        for (call, id, wanted) in std::mem::take(&mut self.postponed.snapshots) {
            let host = self.world.hosts.get(&id);
            let state = host.map(|host| (&host.state, host.node().map(|node| node.snapshot().0)));
            match state {
                Some((HostState::Down, _)) | None => {
                    self.answer(call, Err(ApiError::ended(id)));
                }
                Some((_, Some(index))) if index >= wanted => {
                    self.answer(call, Ok(CommandResult::Index(index)));
                }
                _ => self.postponed.snapshots.push((call, id, wanted)),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stage::tests::{run, stage};
    use tabraft::sim::network::LinkFault;

    #[test]
    fn messages_survive_their_sender() {
        for action in [NodeCall::Crash, NodeCall::Stop] {
            let mut stage = stage();
            stage.restart("1-1-1".to_owned());
            let slow = LinkFault {
                delay_ms: 50,
                ..LinkFault::default()
            };
            stage.world.network.faulty.insert((1, 3), slow);
            stage.act(Act::ExpireTimer(1));
            stage.act(Act::Call(1, action));
            run(&mut stage, 60);
            assert_eq!(
                [2, 3].map(|id| stage.world.hosts[&id].disk.durable.vote),
                [1, 1]
            );
        }
    }

    #[test]
    fn only_a_stop_finishes_the_current_disk_write() {
        for (action, vote) in [(NodeCall::Crash, 0), (NodeCall::Stop, 1)] {
            let mut stage = stage();
            stage.restart("1-1-1".to_owned());
            stage.finish_writes(1);
            stage.world.expire_timer(1);
            stage.act(Act::Call(1, action));
            assert_eq!(stage.world.hosts[&1].disk.durable.vote, vote);
        }
    }
}
