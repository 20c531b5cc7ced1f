//! A record that a server keeps, because the cluster's nodes are in several browsers.

use std::cell::RefCell;
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;
use wasm_bindgen::JsValue;

use model::ApiError;

/// Records are plain objects, as in IndexedDB, or `null`.
pub trait Remote {
    /// The record as the server has last announced it.
    fn known(&self) -> JsValue;

    fn read(&self) -> LocalBoxFuture<'_, Result<JsValue, ApiError>>;

    /// Fails if the record isn't `old` any more.
    fn swap(&self, old: JsValue, new: JsValue) -> LocalBoxFuture<'_, Result<(), ApiError>>;
}

thread_local! {
    static REMOTE: RefCell<Option<Rc<dyn Remote>>> = const { RefCell::new(None) };
}

/// From now on, this page has no other record.
pub fn keep_at(remote: Rc<dyn Remote>) {
    REMOTE.set(Some(remote));
}

pub(super) fn get() -> Option<Rc<dyn Remote>> {
    REMOTE.with_borrow(Clone::clone)
}
