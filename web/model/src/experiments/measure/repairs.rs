//! The faults that a measurement repairs before its first trial, because a trial needs a healthy cluster.

use super::conditions::all_links;
use crate::{FaultyLink, State, Status};

/// The page announces this list, and the measurement carries it out.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Repairs {
    /// The members that are down, except those that have lost their data and so can't restart.
    pub down: Vec<u64>,
    pub paused: Vec<u64>,
    /// The nodes whose disks are slow, full or failing.
    pub faulty_disks: Vec<u64>,
    /// Each cut or flapping direction between two members, as sender and receiver.
    pub cut_links: Vec<(u64, u64)>,
}

impl Repairs {
    pub fn find(status: &Status, links: &[FaultyLink]) -> Self {
        Self {
            down: status.ids(|node| node.member && !node.is_hosted() && !node.has_lost_its_disk()),
            paused: status.ids(|node| node.member && node.state == State::Paused),
            faulty_disks: status.ids(|node| node.is_hosted() && node.disk_fault.kind().is_some()),
            cut_links: all_links(status, links)
                .iter()
                .filter(|link| link.fault.is_cut() || link.fault.flaps())
                .map(|link| (link.from, link.to))
                .collect(),
        }
    }
}
