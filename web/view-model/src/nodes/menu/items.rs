//! Chooses the items of each group of a node's menu.

use super::submenu::{
    MEMBERSHIP, PERMANENT_DISK_FAULTS, REPAIRABLE_DISK_FAULTS, SNAPSHOTS, Submenu,
};
use super::{Action, Group, Item, MenuFacts, compaction};
use crate::nodes::verb::Verb;
use crate::nodes::warning::warning;
use crate::text::figures::count;
use crate::text::node_names::nodes;
use crate::text::time::rhythm;
use model::State;
use model::label;
use model::settings::Settings;

impl MenuFacts {
    /// The items of a group that apply to the node now.
    pub fn items(&self, group: Group) -> Vec<Item> {
        let allowed = &self.allowed;
        let mut items = Vec::new();
        match group {
            Group::Recover => {
                items = self.verbs(&[Verb::Start, Verb::Resume, Verb::RepairDisk]);
                if allowed.is_lost {
                    items.extend(self.verbs(&[Verb::Replace]));
                }
                items.extend(self.reconnections());
                items.extend(self.stop_flapping());
            }
            Group::Simulate => items.extend(self.expire_timer()),
            Group::Faults => {
                items = self.verbs(&[Verb::Crash, Verb::Pause, Verb::Stop]);
                items.extend(self.cut_off());
                items.extend(self.opener(Submenu::Partition));
                items.extend(self.flap());
                items.extend(self.opener(Submenu::Disk));
            }
            Group::Manage => {
                items = self.verbs(&[Verb::TransferLeader, Verb::Promote]);
                if matches!(allowed.state, State::Running | State::Paused) {
                    let label = "Send the form's write to it";
                    let explanation = if allowed.acts_as_leader {
                        ""
                    } else if self.has_paper_rules {
                        "A node that doesn't lead refuses the write."
                    } else {
                        "A follower forwards the write to its leader."
                    };
                    items.push(item(Action::SendWrite, "put-here", label, explanation));
                }
                // A window keeps its node.
                if !self.has_window {
                    items.extend(self.verbs(&[Verb::OpenTab]));
                }
                items.extend(self.opener(Submenu::Snapshot));
                items.extend(self.opener(Submenu::Membership));
                // For a removed node, erasing its disk is tidying up, and no fault.
                if !allowed.member {
                    items.extend(self.verbs(&[Verb::Wipe]));
                }
            }
            Group::Inspect => {
                if self.can_look_inside {
                    let label = "Its data, WAL and snapshots";
                    items.push(item(Action::LookInside, "look-inside", label, ""));
                }
                items.extend(self.opener(Submenu::State));
            }
            _ if !allowed.member => {}
            Group::RepairableDiskFaults => items = self.verbs(REPAIRABLE_DISK_FAULTS),
            Group::PermanentDiskFaults => items = self.verbs(PERMANENT_DISK_FAULTS),
            Group::Snapshots => items = self.verbs(SNAPSHOTS),
            Group::Compaction if allowed.contains(Verb::Snapshot) => items = self.compaction(),
            Group::Compaction => {}
            // The main list offers the replacement as the node's recovery.
            Group::Membership if allowed.is_lost => items = self.verbs(&[Verb::Remove]),
            Group::Membership => items = self.verbs(MEMBERSHIP),
        }
        items
    }

    /// Whether a submenu has anything to offer now.
    pub fn offers(&self, submenu: Submenu) -> bool {
        match submenu {
            // One neighbour goes along, and another stays behind.
            Submenu::Partition => self.neighbours().len() >= 2,
            Submenu::State => self.has_state,
            _ => submenu
                .groups()
                .iter()
                .any(|group| !self.items(*group).is_empty()),
        }
    }

    /// The label and the explanation of the item that cuts the node off together with the `chosen` neighbours.
    /// Returns `None` if no neighbour would stay behind.
    pub fn cut_off_with(&self, chosen: &[u64]) -> Option<(String, String)> {
        let mut behind = self.neighbours();
        behind.retain(|other| !chosen.contains(other));
        let mut leaving = [chosen, &[self.allowed.id]].concat();
        leaving.sort_unstable();
        let explanation = if chosen.is_empty() {
            format!("It will no longer reach {}.", nodes(&behind))
        } else {
            format!("They will no longer reach {}.", nodes(&behind))
        };
        (!behind.is_empty()).then(|| (format!("Cut off {}", nodes(&leaving)), explanation))
    }

    fn verbs(&self, verbs: &[Verb]) -> Vec<Item> {
        let allowed = verbs.iter().filter(|verb| self.allowed.contains(**verb));
        allowed.map(|verb| self.verb(*verb)).collect()
    }

    fn verb(&self, verb: Verb) -> Item {
        let is_permanent = warning(verb, &self.allowed).is_some();
        let ellipsis = if is_permanent { "…" } else { "" };
        let label = match (verb, self.allowed.state) {
            (Verb::OpenTab, State::Stopped) => "Restart it in a new tab",
            _ => verb.label(),
        };
        Item {
            action: Action::Verb(verb),
            test_id: self.test_id(verb.hook()),
            label: format!("{label}{ellipsis}"),
            explanation: self.explanation(verb).to_owned(),
            is_permanent,
        }
    }

    /// What a verb does to this node, in this kind of cluster.
    fn explanation(&self, verb: Verb) -> &'static str {
        let allowed = &self.allowed;
        let runs = allowed.state == State::Running;
        let passes_on_lead =
            runs && allowed.voters > 1 && !self.is_simulated && !self.has_paper_rules;
        match verb {
            Verb::Crash if self.restarts_crashed_nodes && allowed.member => {
                "Ends at once. A tab then restarts it automatically."
            }
            Verb::Stop if allowed.state == State::Failed => {
                "Keeps it down, so that it doesn't restart by itself."
            }
            Verb::Stop if passes_on_lead => {
                "Ends cleanly. A leader first hands over to another node."
            }
            Verb::OpenTab if allowed.acts_as_leader && allowed.voters > 1 => {
                "It restarts there, so it gives up the lead."
            }
            Verb::Wipe if !allowed.member => "Deletes the data that this removed node still has.",
            _ => verb.meaning(),
        }
    }

    fn opener(&self, submenu: Submenu) -> Option<Item> {
        let label = match submenu {
            Submenu::Snapshot if !self.allowed.contains(Verb::Snapshot) => Verb::Save.label(),
            Submenu::Snapshot if !self.allowed.contains(Verb::Save) => Verb::Snapshot.label(),
            Submenu::Membership if self.allowed.is_lost => "Remove it",
            Submenu::Membership if !self.allowed.contains(Verb::Remove) => "Replace it",
            _ => submenu.label(),
        };
        let test_id = self.test_id(submenu.hook());
        self.offers(submenu)
            .then(|| item(Action::Open(submenu), &test_id, label, ""))
    }

    fn cut_off(&self) -> Option<Item> {
        let explanation = if self.allowed.state == State::Running {
            "Keeps running, but its Raft messages are lost."
        } else {
            "All Raft messages to it and from it are lost."
        };
        let label = "Cut off from the other nodes";
        let can_be_cut_off = !self.neighbours().is_empty();
        can_be_cut_off.then(|| item(Action::CutOff, &self.test_id("cut-off"), label, explanation))
    }

    fn flap(&self) -> Option<Item> {
        let explanation = format!("Its links repeat: {}.", rhythm(self.flapping));
        let has_steady_links = self.links_to_steady().len() < self.links_to_flap().len();
        has_steady_links.then(|| {
            item(
                Action::Flap,
                &self.test_id("flap"),
                "Make its network flap",
                &explanation,
            )
        })
    }

    fn stop_flapping(&self) -> Option<Item> {
        let label = "Stop its links from flapping";
        (!self.links_to_steady().is_empty()).then(|| {
            item(
                Action::StopFlapping,
                &self.test_id("stop-flapping"),
                label,
                "",
            )
        })
    }

    /// An item for each side of a partition that the node isn't on.
    fn reconnections(&self) -> Vec<Item> {
        let neighbours = self.neighbours();
        let explanation = if neighbours.is_empty() {
            "Restores those links, in both directions.".to_owned()
        } else {
            format!(
                "The node changes sides, and loses its links to {}.",
                nodes(&neighbours)
            )
        };
        let reconnect = |side: &Vec<u64>| {
            let label = format!("Reconnect to {}", nodes(side));
            item(
                Action::Join(side.clone()),
                &format!("join-{}", side[0]),
                &label,
                &explanation,
            )
        };
        let is_other_side =
            |side: &&Vec<u64>| self.allowed.member && !side.contains(&self.allowed.id);
        self.sides
            .iter()
            .filter(is_other_side)
            .map(reconnect)
            .collect()
    }

    fn expire_timer(&self) -> Option<Item> {
        let allowed = &self.allowed;
        let has_timer =
            allowed.state == State::Running && !allowed.acts_as_leader && !allowed.learner;
        let explanation = "Its election timer expires now, so it asks for votes.";
        (self.is_simulated && has_timer).then(|| {
            item(
                Action::ExpireTimer,
                &self.test_id("expire"),
                label!(time_out),
                explanation,
            )
        })
    }

    fn compaction(&self) -> Vec<Item> {
        let mut items = Vec::new();
        if let Some(lesson) = &self.snapshot_lesson {
            items.push(item(
                Action::OpenLesson(lesson.url.clone()),
                "snapshot-lesson",
                &format!("Lesson: {}", lesson.title),
                "Shows it step by step, in a new tab with its own cluster.",
            ));
        }
        let setting = compaction::setting_label();
        items.push(if self.kept_entries > 0 {
            let explanation = format!(
                "Takes a snapshot and deletes the log entries that it covers. “{setting}” stays 0 on all nodes until you undo that. \
                 Crash a follower, write a key, and then use this on the leader."
            );
            item(Action::Compact, &self.test_id("compact"), compaction::COMPACT, &explanation)
        } else {
            let usual = Settings::default().limits.catchup_entries;
            let label = format!("Keep {} again", count(usual, "entry", "entries"));
            let explanation = format!("“{setting}” is 0 now. This sets it to its default for all nodes.");
            item(Action::KeepEntries(usual), &self.test_id("keep-entries"), &label, &explanation)
        });
        items
    }

    fn test_id(&self, hook: &str) -> String {
        format!("{hook}-{}", self.allowed.id)
    }
}

/// An item whose action can be undone.
fn item(action: Action, test_id: &str, label: &str, explanation: &str) -> Item {
    Item {
        action,
        test_id: test_id.to_owned(),
        label: label.to_owned(),
        explanation: explanation.to_owned(),
        is_permanent: false,
    }
}
