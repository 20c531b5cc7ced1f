//! Passes the node's outputs through its [`Archiver`](crate::archive::Archiver), if the cluster has an archive.

use tabraft::node::Output;

use super::{Action, Host};
use crate::ApiError;
use crate::archive::Response;

impl Host {
    /// The node's next output. With an archive, a reply comes only when the archive has what it depends on.
    pub(super) fn next_output(&mut self) -> Option<Output> {
        let Some(archiver) = &mut self.archiver else {
            return self.node.poll();
        };
        while let Some(output) = self.node.poll() {
            if let Some(output) = archiver.filter(&self.node, output) {
                return Some(output);
            }
        }
        if self.is_paused {
            return None;
        }
        let released = archiver.pop_released(&self.node);
        if released.is_none()
            && let Some(request) = archiver.next_request(self.now.ticking_ms, &self.node)
        {
            self.act(Action::Archive(request));
        }
        released
    }

    pub(super) fn on_archived(&mut self, result: Result<Response, ApiError>) {
        let Some(archiver) = &mut self.archiver else {
            return;
        };
        archiver.on_response(self.now.ticking_ms, &self.node, result);
        if self.is_paused {
            return;
        }
        match archiver.proposal(&self.node) {
            Some(input) => self.submit(input),
            None => self.run_turn_without_input(),
        }
    }
}
