//! The main loop of the first [edition](crate::edition), for its saved runs.

use super::Node;

impl Node {
    /// As `run_ready_loop`, but what a successor decides waits for the next turn.
    pub(super) fn run_first_edition_loop(&mut self) {
        let mut may_apply = self.begin_turn();
        while self.step(&mut may_apply) {}
        self.send_raft();
        self.watch_succession();
        self.end_turn(may_apply);
    }
}
