//! Asks for persistent storage when the nodes have data that no write in this browser has brought.

use std::rc::Rc;

use super::peers::Peers;
use crate::keeping;
use model::Update;

/// In a room, the data comes from other devices. After a restore of any kind, it comes from older disks or from a file.
/// Some restores reload the page, which would dismiss Firefox's prompt, so this waits for the new nodes.
pub(super) fn watch(peers: &'static Peers) {
    let has_arrived = || {
        let state = peers.state();
        let record = &state.record;
        // Nodes that were all replaced at once count as removed at index 0.
        let has_replaced_all = record.removals.values().any(|index| *index == 0);
        let is_restored = record.restoring || record.is_replaced(1) || has_replaced_all;
        let disks = peers.backend.disks();
        let ids = disks.as_ref().or(is_restored.then_some(&record.members));
        ids.is_some_and(|ids| ids.iter().any(|id| state.node(*id).keys > 0))
    };
    peers.page.updates.subscribe(Rc::new(move |update| {
        if matches!(update, Update::Status) && has_arrived() {
            keeping::ask(peers.page);
        }
    }));
}
