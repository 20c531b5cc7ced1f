//! What a running node has in memory, and how it got there from its disk.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use tabraft::node::Node;
use tabraft::node::facts::{Recovery, Salvage};
use tabraft::sim::host::Host;
use tabraft::wal::HardState;

use super::{Data, DiskPage, ENTRIES_MAX, Entry, PAIRS_MAX, Pair, RecordRow};
use crate::worker::entry::commands;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Memory {
    pub epoch: u64,
    pub hard_state: HardState,
    pub first_index: u64,
    pub last_index: u64,
    pub entries: Vec<Entry>,
    pub applied: u64,
    /// Its first pairs, and the last written ones.
    pub data: Data,
    /// The index of its newest durable snapshot.
    pub snapshot: u64,
    /// See [`Node::snapshot_progress`].
    pub snapshot_progress: Option<[(u64, u64); 2]>,
    /// The record that its host is writing.
    pub writing: Option<RecordRow>,
    /// These three are about the time since it started.
    pub installed_snapshot: Option<u64>,
    pub salvage: Option<Salvage>,
    pub has_led: bool,
    /// `None` if it started from a new disk.
    pub start: Option<Start>,
}

/// What a node has recovered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Start {
    pub recovery: Recovery,
    pub disk: DiskPage,
    pub first_index: u64,
    /// The state at the recovered commit index.
    pub data: Data,
}

impl Memory {
    /// `None` if the node is down.
    pub fn of_simulated(host: &Host, to_index: Option<u64>) -> Option<Self> {
        let node = host.node()?;
        // The first start only sets the scene, even if its disk is a copy of a real one.
        let disk_at_start = if host.life() > 1 {
            DiskPage::at_start(&host.tables_at_start, node.recovery().snapshot)
        } else {
            DiskPage::default()
        };
        Some(Self::new(
            node,
            &disk_at_start,
            host.disk.record_in_flight(),
            to_index,
        ))
    }

    /// `writing` is the encoded record that the host is writing. Lists the last entries up to `to_index`.
    pub fn new(
        node: &Node,
        disk_at_start: &DiskPage,
        writing: Option<&[u8]>,
        to_index: Option<u64>,
    ) -> Self {
        let report = node.report();
        let last = report.last_index.min(to_index.unwrap_or(u64::MAX));
        let mut pairs = node.store().scan("", PAIRS_MAX);
        let newest = node
            .store()
            .last_written_first()
            .take(crate::recording::preview::PAIRS_MAX);
        for (key, value) in newest {
            if let Err(position) = pairs.binary_search_by(|(other, _)| other.cmp(key)) {
                pairs.insert(position, (key.clone(), value.clone()));
            }
        }
        let has_run_before = disk_at_start.records.last().is_some_and(|row| row.seq > 1);
        Self {
            epoch: report.epoch,
            hard_state: HardState {
                term: report.term,
                vote: report.vote,
                commit: report.commit,
            },
            first_index: report.first_index,
            last_index: report.last_index,
            entries: commands(node, last.saturating_sub(ENTRIES_MAX - 1), last)
                .into_iter()
                .map(Entry::from)
                .collect(),
            applied: report.applied,
            data: data(report.keys, &pairs),
            snapshot: report.snapshot.0,
            snapshot_progress: Some(node.snapshot_progress()),
            writing: node
                .write_in_progress()
                .zip(writing)
                .map(|(write, bytes)| RecordRow::decode(write.seq, bytes, to_index)),
            installed_snapshot: node.installed_snapshot(),
            salvage: node.last_salvage(),
            has_led: node.has_led(),
            start: node
                .recovered_state()
                .filter(|_| has_run_before)
                .map(|state| Start {
                    recovery: node.recovery(),
                    disk: disk_at_start.clone(),
                    first_index: state.first_index,
                    data: data(state.keys, &state.pairs),
                }),
        }
    }
}

fn data(keys: u64, pairs: &[(String, Bytes)]) -> Data {
    Data {
        keys,
        pairs: pairs
            .iter()
            .map(|(key, value)| Pair::new(key, value))
            .collect(),
    }
}
