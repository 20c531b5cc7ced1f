//! The nodes' windows: which are open, and where they go on the [`screen`].

pub mod screen;

use std::ops::RangeInclusive;

/// For how many nodes a screen has room.
pub const NODES: RangeInclusive<usize> = 2..=6;

/// What a page knows about the windows. The lists have ids of nodes, ascending.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct WindowStatus {
    pub open: Vec<u64>,
    /// The nodes that ran last in a window that is closed now.
    pub closed: Vec<u64>,
    /// The members that run in this page, or ran here last.
    pub here: Vec<u64>,
    /// The node that this page shows in place of the cluster.
    pub viewed: Option<u64>,
    /// The node whose window this page is, whatever it shows.
    pub own: Option<u64>,
}

impl WindowStatus {
    /// Whether a node that has lost its tab comes back in a window.
    pub fn reopens_as_window(&self, id: u64) -> bool {
        !self.open.is_empty() || self.closed.contains(&id)
    }

    /// The node that this page stands for.
    pub fn only_node(&self) -> Option<u64> {
        match self.here[..] {
            [id] => self.own.or(Some(id)),
            _ => self.own,
        }
    }
}
