//! Notices changes. Each of etcd's responses contains the revision of its data, and members are
//! asked for their status twice a second. So a new revision means that data has changed.
//!
//! etcd's own watch is only faster: it reports changes at once, even to pages in the background,
//! whose timers browsers slow down. It occupies a connection permanently, and browsers open only
//! six per server for all tabs together. So one page runs it and tells the others. If they miss
//! something, they find out by asking.

use std::rc::Rc;

use browser::channel::Channel;
use browser::lock::{self, Mode};
use futures_util::future::{FutureExt, abortable};
use gloo_timers::future::TimeoutFuture;
use model::{ApiError, Code};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;

use super::{Etcd, fetch};
use crate::endpoints::RequestKind;
use crate::json::{Request, parse_watch_line};

/// How long to check whether a page may read anything, in milliseconds.
const CHECK_MS: f64 = 1_000.0;
/// How long to wait before restarting a watch that broke, in milliseconds. Some proxies end idle
/// ones.
const RESTART_MS: u32 = 1_000;
/// The same after etcd has refused the watch.
const REFUSED_MS: u32 = 30_000;
/// How many bytes of a line are read. The values come later in the line.
const HEAD: usize = 512;

/// Ends a watch when it is dropped.
pub struct Watch {
    etcd: Etcd,
    changed: Rc<dyn Fn()>,
}

impl Drop for Watch {
    fn drop(&mut self) {
        let mut watchers = self.etcd.0.watchers.borrow_mut();
        watchers.retain(|watcher| !Rc::ptr_eq(watcher, &self.changed));
        if watchers.is_empty()
            && let Some(watching) = self.etcd.0.watching.take()
        {
            watching.abort();
        }
    }
}

impl Etcd {
    /// Checks whether this page may read anything. Otherwise a watch would never report a change.
    ///
    /// # Errors
    /// `SIGN_IN`, `DENIED`.
    pub async fn check_readable(&self) -> Result<(), ApiError> {
        let keys = self.readable().await;
        let request = Request::first_key(&keys[0], RequestKind::Stale);
        match self.send(&request, None, CHECK_MS).await {
            Err(error) if [Code::SignIn, Code::Denied].contains(&error.code) => Err(error),
            // No member answers right now. Changes are reported once one does.
            _ => Ok(()),
        }
    }

    /// Calls `changed` when the data may have changed.
    pub fn on_change(&self, changed: Rc<dyn Fn()>) -> Watch {
        self.0.watchers.borrow_mut().push(changed.clone());
        self.0.watching.borrow_mut().get_or_insert_with(|| {
            let (task, handle) = abortable(self.clone().keep_watching());
            spawn_local(task.map(drop));
            handle
        });
        let etcd = self.clone();
        Watch { etcd, changed }
    }

    /// Calls all watchers, once for all changes in the same task.
    pub(super) fn notify_watchers(&self) {
        if self.0.is_notifying.replace(true) {
            return;
        }
        let inner = self.0.clone();
        spawn_local(async move {
            inner.is_notifying.set(false);
            let watchers = inner.watchers.borrow().clone();
            watchers.iter().for_each(|changed| changed());
        });
    }

    /// Listens to the page that runs etcd's watch, and runs it when its turn comes.
    async fn keep_watching(self) -> Option<()> {
        // A user must sign in first.
        while self.id() == 0 {
            TimeoutFuture::new(RESTART_MS).await;
        }
        let name = format!("tabraft-etcd-revisions:{:x}", self.id());
        let etcd = self.clone();
        let on_message = move |message: JsValue| {
            let revision = message.as_f64().unwrap_or_default() as u64;
            etcd.update(|cluster| cluster.on_revision(revision));
        };
        let channel = Channel::receiver(&name, on_message).ok()?;
        let _lock = lock::acquire(&name, Mode::Wait).await.ok()?;
        loop {
            let mut pause_ms = RESTART_MS;
            if self.watch_until_refused(&channel).await.is_some() {
                // etcd 3.4 reports a bad token and missing permissions in the same way. Either may
                // have changed.
                self.forget_readable();
                if !(self.has_old_token() && self.try_renew().await) {
                    pause_ms = REFUSED_MS;
                }
            }
            TimeoutFuture::new(pause_ms).await;
        }
    }

    /// Runs one watch. Returns `None` if it breaks.
    async fn watch_until_refused(&self, channel: &Channel) -> Option<()> {
        let (mut path, mut body) = ("", Vec::new());
        for create_request in &self.readable().await {
            let request = Request::Watch { create_request };
            path = request.route().0;
            body.push(request.to_json());
        }
        let url = format!("{}{path}", self.cluster().pick_for_watch()?);
        let incoming = fetch::open(&url, &body.join("\n"), self.token().as_deref(), None).await;
        let incoming = incoming.ok().filter(fetch::Incoming::is_ok)?;
        let mut line = Vec::new();
        loop {
            for byte in incoming.next().await.ok()??.to_vec() {
                if byte != b'\n' {
                    line.extend((line.len() < HEAD).then_some(byte));
                    continue;
                }
                match parse_watch_line(&line) {
                    (_, true) => return Some(()),
                    (Some(revision), false) => {
                        self.update(|cluster| cluster.on_revision(revision));
                        // A page that misses this finds out by asking.
                        drop(channel.send(&JsValue::from_f64(revision as f64)));
                    }
                    (None, false) => {}
                }
                line.clear();
            }
        }
    }
}
