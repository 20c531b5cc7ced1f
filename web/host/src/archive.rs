//! Gives the node's [`Archiver`] its database.

use std::cell::RefCell;
use std::rc::Rc;

use browser::clock::ticking_ms;
use model::archive::{Archiver, Request, Storage};
use storage::disk::archive::ArchiveDisk;
use storage::quota;
use tabraft::node::{Node, Output};
use wasm_bindgen_futures::spawn_local;

use crate::replica::Replica;

pub struct Archive {
    pub archiver: RefCell<Archiver>,
    pub disk: ArchiveDisk,
}

impl Replica {
    /// The next output to carry out. With an archive, replies come when it has what they depend on.
    pub(super) fn poll(&self, node: &mut Node) -> Option<Output> {
        let Some(archive) = &self.0.archive else {
            return node.poll();
        };
        let mut archiver = archive.archiver.borrow_mut();
        while let Some(output) = node.poll() {
            if let Some(output) = archiver.filter(node, output) {
                return Some(output);
            }
        }
        if self.is_paused() {
            return None;
        }
        let released = archiver.pop_released(node);
        if released.is_none()
            && let Some(request) = archiver.next_request(ticking_ms(), node)
        {
            spawn_local(self.clone().transact(archive.clone(), request));
        }
        released
    }

    async fn transact(self, archive: Rc<Archive>, request: Request) {
        let result = match archive.disk.transact(&request).await {
            Err(error) => Err(quota::explain(error).await),
            response => response,
        };
        archive
            .archiver
            .borrow_mut()
            .on_response(ticking_ms(), &self.0.node.borrow(), result);
        if self.lives() && !self.is_paused() && self.wake() {
            let proposal = archive
                .archiver
                .borrow_mut()
                .proposal(&self.0.node.borrow());
            match proposal {
                Some(input) => self.input(input),
                None => self.act(),
            }
        }
    }
}
