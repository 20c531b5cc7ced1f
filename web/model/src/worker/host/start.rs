//! Makes a [`Host`] from what a node's disk had.

use std::collections::VecDeque;

use tabraft::node::{COMMIT_DELAY_MS, Config, Node};
use tabraft::wal::Recovered;
use tabraft::wire::ClusterId;

use super::backlog::{Backlog, PAUSED_MAX};
use super::link_faults::LinkFaults;
use super::observe::Observer;
use super::snapshot_interval::stretched;
use super::succession::Succession;
use super::{Action, Host, Now, Phase, ticks};
use crate::archive::Archiver;
use crate::protocol::messages::{Assignment, CommandResult, START_CALL};
use crate::recording::event::Occurrence;
use crate::settings::change::Conditions;
use crate::worker::inside::DiskPage;
use crate::{ApiError, Code};

/// What a worker has found on a node's disk when it took the disk over.
pub struct OpenedDisk {
    pub cluster: ClusterId,
    pub epoch: u64,
    pub recovered: Recovered,
    /// What was read, and how long that took.
    pub summary: Occurrence,
    pub page: DiskPage,
}

impl Host {
    /// Starts the node and answers [`START_CALL`]. [`Host::poll`] then gives it the messages that arrived while its disk was
    /// being opened. The seed decides the phase of the ticks, and what link faults do.
    ///
    /// # Errors
    /// `DAMAGED` if raft-rs rejects the log.
    pub fn start(
        now: Now,
        assignment: &Assignment,
        disk: OpenedDisk,
        mut arrived: Backlog,
        seed: u64,
    ) -> Result<Self, ApiError> {
        let (cluster, epoch) = (disk.cluster, disk.epoch);
        let config = Config {
            cluster,
            id: assignment.node,
            epoch,
            seed: cluster.rotate_left(17) ^ epoch,
            shared_store: assignment.shared_store,
            limits: stretched(assignment.live.limits, disk.recovered.snapshot_keys),
        };
        let damaged_snapshot = disk.recovered.fell_back_from;
        let mut node = Node::with_rules(config, assignment.conditions.rules, disk.recovered)
            .map_err(|error| ApiError::new(Code::Damaged, error.to_string()))?;
        apply_conditions(&mut node, assignment.conditions);
        let mut random = fastrand::Rng::with_seed(seed);
        let tick_ms = assignment.conditions.tick_ms;
        let mut host = Self {
            node,
            phase: Phase::Running,
            is_paused: false,
            backlog: Backlog::new(PAUSED_MAX),
            writing: None,
            actions: VecDeque::new(),
            now,
            settings: assignment.live,
            tick_ms,
            ticker: ticks::with_random_phase(now, tick_ms, &mut random),
            timer_ms: None,
            ticked_ms: now.ticking_ms,
            drops_heartbeats: false,
            random,
            link_faults: LinkFaults {
                from: assignment.node,
                links: assignment.faults.clone(),
            },
            succession: Succession::default(),
            archiver: assignment
                .archive_first_id
                .map(|first_id| Archiver::new(cluster, first_id, epoch)),
            snapshot_calls: Vec::new(),
            disk_at_start: disk.page,
            observer: Observer::new(assignment, epoch),
        };
        host.announce_recovery(disk.summary, damaged_snapshot);
        host.set_timer();
        host.run_turn_without_input();
        while let Some(message) = arrived.pop() {
            host.backlog.push(message);
        }
        host.publish_now();
        host.act(Action::Reply(START_CALL, Ok(CommandResult::Epoch(epoch))));
        host.continue_shutdown();
        Ok(host)
    }
}

/// Passes on the settings that a node has besides its rules and limits. With the paper's rules, people watch each step, so
/// the commit index isn't delayed.
pub(super) fn apply_conditions(node: &mut Node, conditions: Conditions) {
    node.set_disk_handover(conditions.disk_handover);
    node.set_commit_delay(if conditions.rules.is_paper {
        0
    } else {
        COMMIT_DELAY_MS / conditions.tick_ms
    });
}
