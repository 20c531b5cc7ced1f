//! What a kind of cluster offers, and what the page says about it.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Capabilities {
    /// Nodes that this page can start, stop, cut off, add and remove, and whose settings it can
    /// change.
    pub control: bool,
    /// The nodes' logs.
    pub logs: bool,
    /// The votes, number of keys and digest of each node.
    pub details: bool,
    /// The nodes' disks. They are in this browser, so the page can read, damage and copy them.
    pub disks: bool,
    /// Time that can be stopped, and that can go back.
    pub time: bool,
    /// Users who can sign in.
    pub users: bool,
    /// Deleting everything that tabraft stores in this browser.
    pub reset: bool,
    pub words: Words,
}

/// What the page says about a kind of cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Words {
    /// Where the cluster is, next to its name. If it is empty, the tab's name is there.
    pub place: &'static str,
    /// What its nodes are.
    pub nodes: &'static str,
    /// What writes are numbered by.
    pub position: &'static str,
    /// What is measured in a speed test.
    pub measured: &'static str,
    /// What a link to the cluster opens.
    pub link: &'static str,
    /// Why a call is refused that needs more than this kind offers, to follow the call's name.
    pub refusal: &'static str,
}
