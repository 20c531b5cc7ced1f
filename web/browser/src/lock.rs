//! Web Locks, which are shared by all tabs and workers of an origin.
//!
//! A lock is released as soon as its holder's tab or worker ends, for any reason. A lock alone is not a
//! fence: it can be stolen, and the old holder may continue for a while before it notices.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::pin::pin;
use std::rc::Rc;

use futures_channel::oneshot;
use futures_util::future::{Either, FutureExt, Shared, pending, select};
use js_sys::{Function, Object, Promise, Reflect};
use serde::Deserialize;
use thiserror::Error;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{AbortController, AbortSignal};

use super::frame;

// web-sys offers these only behind an unstable compiler flag.
#[wasm_bindgen]
extern "C" {
    type LockManager;

    #[wasm_bindgen(method, catch)]
    fn request(
        this: &LockManager,
        name: &str,
        options: &LockOptions,
        callback: &Function,
    ) -> Result<Promise, JsValue>;

    #[wasm_bindgen(method, catch)]
    fn query(this: &LockManager) -> Result<Promise, JsValue>;

    #[wasm_bindgen(extends = Object)]
    type LockOptions;

    #[wasm_bindgen(method, setter, js_name = "ifAvailable")]
    fn set_if_available(this: &LockOptions, value: bool);

    #[wasm_bindgen(method, setter)]
    fn set_steal(this: &LockOptions, value: bool);

    #[wasm_bindgen(method, setter)]
    fn set_mode(this: &LockOptions, value: &str);

    #[wasm_bindgen(method, setter)]
    fn set_signal(this: &LockOptions, value: &AbortSignal);
}

/// Why a lock couldn't be requested.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum LockError {
    #[error(
        "This browser does not support Web Locks, which tabs need to share nodes. Use Chrome or \
         Edge 105, Firefox 126, Safari 16.4, or later."
    )]
    Unavailable,
    #[error(
        "Tabs can share nodes only on pages from https or localhost. Open this page with https://, \
         or as http://localhost on the machine that serves it."
    )]
    Insecure,
    /// The page's own address, at which it can be opened outside the frame.
    #[error("{}", frame::sentence(.0))]
    Framed(String),
    #[error("The browser refused the lock ({0}). Reload the page.")]
    Refused(String),
}

/// How to request a lock that may be taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Wait in the queue, first come, first served.
    Wait,
    /// Wait in the queue for a lock that several holders can share.
    Shared,
    /// Give up at once if it is taken.
    IfAvailable,
    /// Take it, ahead of the queue. The previous holder's [`Held::lost`] becomes ready.
    Steal,
}

thread_local! {
    /// Functions that release the locks held here and withdraw pending requests.
    static ENDS: RefCell<BTreeMap<u64, Function>> = const { RefCell::new(BTreeMap::new()) };
    static NEXT_END: Cell<u64> = const { Cell::new(0) };
    static HAS_LEFT: Cell<bool> = const { Cell::new(false) };
}

/// From now on, no request of this page returns. After a reload, WebKit reports the old page's locks as lost, and grants
/// what that page then requests in the name of the new one, which would never release it.
pub fn stop_requests() {
    HAS_LEFT.set(true);
}

/// Releases all locks of this page and withdraws its requests. Later requests never return.
pub fn leave() {
    stop_requests();
    for end in ENDS.take().into_values() {
        // This resolves a promise or aborts a request, and neither throws.
        drop(end.call0(&JsValue::UNDEFINED));
    }
}

/// Registers a function for [`leave`] to call, until this is dropped.
struct End(u64);

impl End {
    fn of(function: Function) -> Self {
        let id = NEXT_END.get();
        NEXT_END.set(id + 1);
        ENDS.with_borrow_mut(|ends| ends.insert(id, function));
        Self(id)
    }
}

impl Drop for End {
    fn drop(&mut self) {
        ENDS.with_borrow_mut(|ends| ends.remove(&self.0));
    }
}

/// A lock that is held until this is dropped.
pub struct Held {
    release: Function,
    lost: Shared<oneshot::Receiver<()>>,
    _end: End,
}

impl Held {
    /// Becomes ready only if the lock is stolen. Can be awaited anywhere and any number of times.
    pub fn lost(&self) -> impl Future<Output = ()> + use<> {
        let lost = self.lost.clone();
        async move {
            // If the sender was dropped without a message, the lock was released, not stolen.
            if lost.await.is_err() {
                pending::<()>().await;
            }
        }
    }

    /// Releases the lock. The first request in the queue gets it.
    pub fn release(self) {
        drop(self);
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        // Resolving a promise doesn't throw.
        if let Err(error) = self.release.call0(&JsValue::UNDEFINED) {
            web_sys::console::error_1(&error);
        }
    }
}

/// Withdraws a request from the queue when its future is dropped.
struct Withdraw(Option<(AbortController, End)>);

impl Withdraw {
    fn later(&mut self, controller: AbortController) {
        let abort = js_sys::Reflect::get(&controller, &"abort".into());
        let abort: Function = abort.unwrap_or_default().unchecked_into();
        let end = End::of(abort.bind0(&controller));
        self.0 = Some((controller, end));
    }
}

impl Drop for Withdraw {
    fn drop(&mut self) {
        if let Some((controller, _)) = &self.0 {
            controller.abort();
        }
    }
}

type Answer = Result<Option<Held>, LockError>;
type Answering = Rc<RefCell<Option<oneshot::Sender<Answer>>>>;

/// Requests a lock. It is exclusive except in mode `Shared`. Returns `None` only in mode `IfAvailable`, if
/// the lock is taken. Dropping the future withdraws the request.
///
/// # Errors
/// The browser has no Web Locks, or refused for a reason other than the lock being taken.
pub async fn acquire(name: &str, mode: Mode) -> Result<Option<Held>, LockError> {
    if !HAS_LEFT.get() {
        let answer = request(name, mode).await;
        if !HAS_LEFT.get() {
            return answer;
        }
    }
    pending().await
}

/// Waits for a lock, and calls `on_queued` once the browser has put the request into the lock's queue. From then on,
/// a later request can only overtake it by stealing. The call is skipped if the lock is granted first.
///
/// # Errors
/// As [`acquire`].
pub async fn wait_in_queue(
    name: &str,
    on_queued: impl FnOnce(),
) -> Result<Option<Held>, LockError> {
    // `select` polls the request first, and the browser handles requests and queries in the order of their calls.
    match select(pin!(acquire(name, Mode::Wait)), pin!(query())).await {
        Either::Left((answer, _)) => answer,
        Either::Right((queried, answer)) => {
            queried?;
            on_queued();
            answer.await
        }
    }
}

async fn request(name: &str, mode: Mode) -> Result<Option<Held>, LockError> {
    let manager = manager()?;
    let options: LockOptions = Object::new().unchecked_into();
    let mut withdraw = Withdraw(None);
    match mode {
        Mode::Wait | Mode::Shared => {
            if mode == Mode::Shared {
                options.set_mode("shared");
            }
            let controller = AbortController::new().map_err(|error| refused(&error))?;
            options.set_signal(&controller.signal());
            withdraw.later(controller);
        }
        Mode::IfAvailable => options.set_if_available(true),
        Mode::Steal => options.set_steal(true),
    }

    let (answer, answered) = oneshot::channel();
    let answer: Answering = Rc::new(RefCell::new(Some(answer)));
    let (say_lost, lost) = oneshot::channel();
    let lost = lost.shared();
    let granted = Closure::<dyn FnMut(JsValue) -> Promise>::new({
        let answer = answer.clone();
        move |lock: JsValue| {
            if lock.is_null() {
                tell(&answer, Ok(None));
                return Promise::resolve(&JsValue::UNDEFINED);
            }
            // The browser holds the lock until this promise is settled.
            let mut release = None;
            let held = Promise::new(&mut |resolve, _| release = Some(resolve));
            if let Some(release) = release {
                let held = Held {
                    _end: End::of(release.clone()),
                    release,
                    lost: lost.clone(),
                };
                tell(&answer, Ok(Some(held)));
            }
            held
        }
    });
    let settled = manager
        .request(name, &options, granted.as_ref().unchecked_ref())
        .map_err(|error| refused(&error))?;
    spawn_local(async move {
        let outcome = JsFuture::from(settled).await;
        drop(granted);
        if let Err(error) = outcome {
            if answer.borrow().is_some() {
                tell(&answer, Err(refused(&error)));
            } else {
                // Fails if the lock isn't held any more. Then nobody needs to know.
                say_lost.send(()).ok();
            }
        }
    });
    let answer = answered.await;
    // The request has been answered and can no longer be withdrawn.
    withdraw.0 = None;
    answer.unwrap_or_else(|_| Err(LockError::Refused("it did not answer".into())))
}

/// Sends the first answer only. If the future has been dropped meanwhile, dropping the answer releases the
/// lock.
fn tell(answering: &Answering, answer: Answer) {
    if let Some(sender) = answering.take() {
        drop(sender.send(answer));
    }
}

/// The state of a lock or request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockState {
    Held,
    /// A request is waiting for it.
    Pending,
}

/// All locks of the origin at one moment.
#[derive(Deserialize)]
pub struct Snapshot {
    pub held: Vec<Entry>,
    /// The requests that wait, in queue order.
    pub pending: Vec<Entry>,
}

#[derive(Deserialize)]
pub struct Entry {
    pub name: String,
    /// A room's locks have none.
    mode: Option<String>,
}

impl Entry {
    pub fn is_shared(&self) -> bool {
        self.mode.as_deref() == Some("shared")
    }
}

/// # Errors
/// As [`acquire`].
pub async fn snapshot() -> Result<Snapshot, LockError> {
    let asked = manager()?.query().map_err(|error| refused(&error))?;
    let snapshot = JsFuture::from(asked)
        .await
        .map_err(|error| refused(&error))?;
    serde_wasm_bindgen::from_value(snapshot).map_err(|error| LockError::Refused(error.to_string()))
}

/// Lists all locks of the origin: first those that are held, then the pending requests in queue order.
///
/// # Errors
/// As [`acquire`].
pub async fn query() -> Result<Vec<(String, LockState)>, LockError> {
    let snapshot = snapshot().await?;
    let held = snapshot.held.into_iter().map(|e| (e.name, LockState::Held));
    let pending = snapshot.pending.into_iter();
    Ok(held
        .chain(pending.map(|e| (e.name, LockState::Pending)))
        .collect())
}

/// Works in pages and workers, which both have `navigator.locks`.
fn manager() -> Result<LockManager, LockError> {
    let locks = Reflect::get(&js_sys::global(), &"navigator".into())
        .and_then(|navigator| Reflect::get(&navigator, &"locks".into()))
        .map_err(|_| LockError::Unavailable)?;
    if locks.is_object() {
        return Ok(locks.unchecked_into());
    }
    let is_secure = Reflect::get(&js_sys::global(), &"isSecureContext".into());
    Err(match is_secure.is_ok_and(|it| it.is_truthy()) {
        true => LockError::Unavailable,
        false => LockError::Insecure,
    })
}

fn refused(error: &JsValue) -> LockError {
    if let Some(address) = frame::own_address() {
        return LockError::Framed(address);
    }
    let error: &js_sys::Error = error.unchecked_ref();
    LockError::Refused(String::from(error.to_string()))
}
