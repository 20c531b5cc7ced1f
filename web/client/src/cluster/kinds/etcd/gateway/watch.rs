//! Notices changes. Each of etcd's answers contains the revision of its data, and members are asked for their
//! status twice a second. So a new revision means that data has changed, and watches work even if etcd's own
//! watch fails ([`native_watch`](super::native_watch)), which is only faster.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;

use super::Etcd;
use super::endpoints::RequestKind;
use super::native_watch::{Following, follow};
use super::request::Request;
use crate::store::Watch;
use model::{ApiError, Code};

/// How long to check whether a page may read anything, in milliseconds.
const CHECK_MS: f64 = 1_000.0;

type Changed = Rc<dyn Fn()>;

/// The callbacks for changes.
#[derive(Default)]
pub struct Watches {
    all: RefCell<Vec<Changed>>,
    /// The newest known revision.
    revision: Cell<u64>,
    is_telling: Cell<bool>,
    /// Set while there are callbacks.
    following: RefCell<Option<Following>>,
}

impl Etcd {
    /// Checks whether this page may read anything. Otherwise a watch would never report a change.
    ///
    /// # Errors
    /// `SIGN_IN`, `DENIED`.
    pub(super) async fn check_readable(&self) -> Result<(), ApiError> {
        let request = Request {
            path: "/v3/kv/range",
            body: &self.readable().await[0].glance(),
            kind: RequestKind::Stale,
            target: None,
        };
        match self.call(&request, CHECK_MS).await {
            Err(error) if [Code::SignIn, Code::Denied].contains(&error.code) => Err(error),
            // No member answers right now. Changes are reported once one does.
            _ => Ok(()),
        }
    }

    /// Calls `changed` when the data may have changed, until the watch is dropped.
    pub(super) fn begin_watch(&self, changed: Changed) -> Watch {
        self.0.watches.all.borrow_mut().push(changed.clone());
        let mut following = self.0.watches.following.borrow_mut();
        following.get_or_insert_with(|| follow(self));
        drop(following);
        let inner = Rc::downgrade(&self.0);
        Watch::new(move || {
            if let Some(inner) = inner.upgrade() {
                let mut all = inner.watches.all.borrow_mut();
                all.retain(|it| !Rc::ptr_eq(it, &changed));
                if all.is_empty() {
                    inner.watches.following.take();
                }
            }
        })
    }

    /// The newest revision that any answer contained.
    pub(super) fn known_revision(&self) -> u64 {
        self.0.watches.revision.get()
    }

    /// Notes the revision of an answer.
    pub(super) fn note_revision(&self, revision: u64) {
        let before = self.0.watches.revision.get();
        if revision > before {
            self.0.watches.revision.set(revision);
            if before != 0 {
                self.tell_watches();
            }
        }
    }

    /// Calls all callbacks, once for all changes in the same task.
    pub(super) fn tell_watches(&self) {
        if self.0.watches.is_telling.replace(true) {
            return;
        }
        let me = self.clone();
        spawn_local(async move {
            me.0.watches.is_telling.set(false);
            let all = me.0.watches.all.borrow().clone();
            for changed in all {
                changed();
            }
        });
    }
}
