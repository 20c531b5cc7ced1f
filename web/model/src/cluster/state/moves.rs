//! Says which nodes move to another tab or window, and why one has not moved yet.
//!
//! The node's next worker stays in the queue for the node's lock. So these errors have the code `TIMEOUT`: the move
//! still happens once the obstacle is gone.

use super::ClusterState;
use crate::{ApiError, Code, DiskFault};

impl ClusterState {
    /// The members that *Back to one page* takes, in order. A node that was crashed or shut down stays down, unless the
    /// cluster `revives` it anyway. One that has failed is taken, because only its own window would try it again.
    pub fn members_to_bring_back(&self, revives: bool) -> Vec<u64> {
        let mut members = self.members();
        members.retain(|id| {
            self.is_running(*id)
                || self.awaited.contains(id)
                || !self.record.stopped.contains(id) && (revives || self.failure(*id).is_some())
        });
        // Nodes that are down come first, so that a majority runs. The leader is last, so that it hands over only once.
        members.sort_by_key(|id| (self.is_running(*id), Some(*id) == self.leader()));
        members
    }

    /// Returns what keeps a node from leaving its tab, if the visitor has to act before it can.
    pub fn obstacle_to_move(&self, id: u64) -> Option<ApiError> {
        if !self.is_running(id) {
            return None;
        }
        // If no worker waits for the lock, the silent worker may be the new one, which is still reading the disk.
        if self.asleep.contains(&id) && self.awaited.contains(&id) {
            return Some(not_moved(id, &self.asleep_sentence(id)));
        }
        let report = self.report(id)?;
        if report.problem_code != Some(Code::StorageStuck) {
            return None;
        }
        let delay_ms = report.disk_fault.delay_ms;
        let cause = if delay_ms >= DiskFault::HANG_MS {
            "its disk hangs. Repair the disk, or crash the node."
        } else if delay_ms > 0.0 {
            "its disk is slow. Wait, or repair the disk."
        } else {
            "the browser's storage does not answer. Crash the node to give that write up."
        };
        let reason = format!("It must finish a write first, and {cause}");
        Some(not_moved(id, &reason))
    }

    /// Returns the error for a move that has taken too long, although the node's next tab is open.
    pub fn explain_late_move(&self, id: u64) -> ApiError {
        self.obstacle_to_move(id).unwrap_or_else(|| {
            let reason = if self.awaited.contains(&id) {
                "Its old tab has not handed it over. Shut the node down, or close that tab."
            } else {
                "Its new worker is still loading, or reading the node's disk. If that lasts, reload its new tab."
            };
            not_moved(id, reason)
        })
    }
}

fn not_moved(id: u64, reason: &str) -> ApiError {
    let sentence = format!("Node {id} has not moved yet. {reason}");
    ApiError::new(Code::Timeout, sentence).with_past(format!("Node {id} did not move in time."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::state::tests::cluster;

    /// Node 2 reports a write that doesn't end, while another tab waits for the node.
    fn with_stuck_write(fault: DiskFault) -> ClusterState {
        let mut cluster = cluster(3);
        let mut status = cluster.node(2);
        status.disk_fault = fault;
        status.set_problem(Code::StorageStuck, String::new());
        cluster.on_status(0.0, "A-1".to_owned(), status);
        cluster.awaited.insert(2);
        cluster
    }

    fn stay_silent(cluster: &mut ClusterState) {
        for second in 1..=8 {
            cluster.check_silence(f64::from(second) * 1_000.0, &[1, 3]);
        }
    }

    #[test]
    fn nodes_that_the_visitor_took_down_are_not_brought_back() {
        let mut cluster = cluster(5);
        cluster.on_ended(2, None);
        cluster.on_ended(3, None);
        cluster.set_stopped(3, true);
        cluster.on_ended(5, Some(ApiError::new(Code::StorageFull, "")));
        assert_eq!(cluster.members_to_bring_back(false), [5, 4, 1]);
        assert_eq!(cluster.members_to_bring_back(true), [2, 5, 4, 1]);
    }

    #[test]
    fn only_an_injected_disk_fault_can_be_repaired() {
        let injected = with_stuck_write(DiskFault::delay(DiskFault::HANG_MS));
        let sentence = injected.explain_late_move(2).message;
        assert!(sentence.contains("Repair the disk"), "{sentence}");
        assert_eq!(injected.obstacle_to_move(1), None);

        let slow = with_stuck_write(DiskFault::delay(5_000.0));
        assert!(slow.explain_late_move(2).message.contains("is slow"));

        let mut real = with_stuck_write(DiskFault::default());
        let sentence = real.explain_late_move(2).message;
        assert!(sentence.contains("Crash the node"), "{sentence}");
        real.on_ended(2, None);
        assert_eq!(real.obstacle_to_move(2), None);
        assert_eq!(real.node(2).problem_code, None);
    }

    #[test]
    fn the_old_tab_is_blamed_only_while_it_has_the_node() {
        let mut cluster = cluster(3);
        cluster.awaited.insert(2);
        let sentence = cluster.explain_late_move(2).message;
        assert!(sentence.contains("has not handed it over"), "{sentence}");
        stay_silent(&mut cluster);
        let sentence = cluster.explain_late_move(2).message;
        assert!(sentence.contains("Tab A does not answer"), "{sentence}");
        cluster.awaited.clear();
        let sentence = cluster.explain_late_move(2).message;
        assert!(sentence.contains("new worker"), "{sentence}");
    }

    #[test]
    fn the_waiting_tab_shows_the_obstacle() {
        let mut cluster = with_stuck_write(DiskFault::delay(DiskFault::HANG_MS));
        cluster.waiting.insert(2, "Close that tab.".to_owned());
        assert!(cluster.node(2).problem.contains("its disk hangs"));
    }

    #[test]
    fn asking_a_node_for_its_status_keeps_the_obstacle() {
        let cluster = with_stuck_write(DiskFault::default());
        let mut answer = cluster.node(2);
        answer.problem_code = None;
        let placed = cluster.place_answer(answer, cluster.node(2).as_of.turn);
        assert_eq!(placed.unwrap().problem_code, Some(Code::StorageStuck));
    }
}
