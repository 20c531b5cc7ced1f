//! What a node's menu offers now, and in which words.
//!
//! The menu shows one list at a time: the main list, or a [`Submenu`] in its place. A list consists of [`Group`]s, and a group
//! has an [`Item`] for each action that applies to the node now. [`compaction`] has the words for snapshots and the log.

pub mod compaction;
mod items;
pub mod submenu;

use self::submenu::Submenu;
use super::allowed_verbs::AllowedVerbs;
use super::look::Look;
use super::verb::Verb;
use crate::text::figures::head;
use model::{FaultyLink, Flapping, LinkFault, NodeStatus};

/// How many characters of a key or a value a label shows.
const SHOWN_CHARACTERS: usize = 12;

/// Everything that the menu's items depend on.
#[derive(Clone, Debug, PartialEq)]
pub struct MenuFacts {
    pub allowed: AllowedVerbs,
    /// The groups of members that can reach each other. There is one group unless the network is partitioned.
    pub sides: Vec<Vec<u64>>,
    pub links: Vec<FaultyLink>,
    /// The times with which the menu lets links flap.
    pub flapping: Flapping,
    pub is_simulated: bool,
    pub has_paper_rules: bool,
    /// Whether tabs restart crashed nodes automatically.
    pub restarts_crashed_nodes: bool,
    /// How many entries a log keeps although its snapshot covers them: the setting `catchup_entries`.
    pub kept_entries: u64,
    /// Whether the node runs in a window of its own.
    pub has_window: bool,
    /// Whether the page has room to show the node's memory and disk. A node's window doesn't.
    pub can_look_inside: bool,
    /// Whether the node's term, vote and indexes are known.
    pub has_state: bool,
    /// The lesson in which a follower needs a snapshot, if the lessons have loaded.
    pub snapshot_lesson: Option<LessonLink>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct LessonLink {
    pub title: String,
    pub url: String,
}

/// The items below one heading. A group without items isn't shown.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Group {
    Recover,
    Simulate,
    Faults,
    Manage,
    Inspect,
    RepairableDiskFaults,
    PermanentDiskFaults,
    Snapshots,
    Compaction,
    Membership,
}

impl Group {
    /// The groups of the main list.
    pub const MAIN: [Self; 5] = [
        Self::Recover,
        Self::Simulate,
        Self::Faults,
        Self::Manage,
        Self::Inspect,
    ];

    pub fn heading(self) -> &'static str {
        match self {
            Self::Recover => "Recover",
            Self::Simulate => "In this simulation",
            Self::Faults => "Inject a fault",
            Self::Manage => "Manage",
            Self::Inspect => "Inspect",
            Self::RepairableDiskFaults => "Can be repaired",
            Self::PermanentDiskFaults | Self::Membership => "Permanent",
            Self::Snapshots => "This node",
            Self::Compaction => "Make a follower need a snapshot",
        }
    }
}

/// One row of the menu.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Item {
    pub action: Action,
    pub test_id: String,
    pub label: String,
    /// The line below the label. It is empty if the label says it all.
    pub explanation: String,
    /// Whether the action can't be undone. Such an item is red, and the menu asks before it acts.
    pub is_permanent: bool,
}

/// What pressing an item does.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    Verb(Verb),
    Open(Submenu),
    CutOff,
    /// Sets [`MenuFacts::links_to_flap`].
    Flap,
    /// Sets [`MenuFacts::links_to_steady`].
    StopFlapping,
    /// Connects the node with these nodes, and with no others.
    Join(Vec<u64>),
    ExpireTimer,
    /// Sends the key and the value of the write form to this node.
    SendWrite,
    LookInside,
    /// Takes a snapshot, and makes all logs drop the entries that their snapshots cover.
    Compact,
    /// Makes all logs keep this many of the entries that their snapshots cover.
    KeepEntries(u64),
    /// Opens this URL in a new tab.
    OpenLesson(String),
}

impl MenuFacts {
    /// The node's links, flapping. A partition stays as it is.
    pub fn links_to_flap(&self) -> Vec<FaultyLink> {
        FaultyLink::around(
            self.allowed.id,
            &self.neighbours(),
            LinkFault::flapping(self.flapping),
        )
    }

    /// The node's links that flap now, without their flapping.
    pub fn links_to_steady(&self) -> Vec<FaultyLink> {
        let mut links = self.links.clone();
        links.retain(|link| link.fault.flaps() && [link.from, link.to].contains(&self.allowed.id));
        for link in &mut links {
            link.fault.flapping = None;
        }
        links
    }

    /// The other nodes that this node can reach.
    pub fn neighbours(&self) -> Vec<u64> {
        let id = self.allowed.id;
        let own_side = self.sides.iter().find(|side| side.contains(&id));
        own_side
            .into_iter()
            .flatten()
            .copied()
            .filter(|other| *other != id)
            .collect()
    }
}

/// What the menu's header says about the node, such as "follower, term 5".
pub fn role_and_term(node: &NodeStatus) -> String {
    match Look::from_node(node) {
        Look::Stopped | Look::Failed => "down".to_owned(),
        look if look == Look::Removed || node.term == 0 => look.word().to_owned(),
        look => format!("{}, term {}", look.word(), node.term),
    }
}

/// A write as the menu's label shows it, such as "city = Oslo".
pub fn short_write(key: &str, value: &str) -> String {
    let shortened = |text| match head(text, SHOWN_CHARACTERS) {
        (start, true) => format!("{start}…"),
        (whole, false) => whole.to_owned(),
    };
    format!("{} = {}", shortened(key), shortened(value))
}

#[cfg(test)]
mod tests;
