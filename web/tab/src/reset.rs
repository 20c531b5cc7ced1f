//! *Delete everything*: deletes everything that tabraft stores in this browser, for all tabs at
//! once.
//!
//! A tab that continued would write, or create databases again. So every page holds a shared lock
//! for as long as it may use databases. When it hears of a reset, it ends its workers, opens no
//! more databases and releases the lock. The resetting tab deletes nothing until it has that lock
//! exclusively: then no page of this build is left that could write. If a page doesn't release it,
//! because it is frozen, the reset waits for a while and then deletes nothing at all. Pages of an
//! older build don't know this protocol. Their hosts end when their databases are deleted.
//!
//! That tab doesn't queue for the shared lock but tries it repeatedly, because Chromium grants
//! nothing to requests that queued behind one that was withdrawn.
//!
//! The resetting tab also holds the resetter's lock. Newly opened pages wait for it, and the other
//! pages learn from it when the resetting tab has died. A slow page may still hold it after such a
//! wait, so a reset steals it. A third lock keeps two resets from running at once.

use std::cell::{Cell, OnceCell, RefCell};
use std::pin::pin;

use futures_util::future::{pending, select};
use gloo_timers::future::TimeoutFuture;
use serde::{Deserialize, Serialize};
use wasm_bindgen_futures::spawn_local;

use crate::error::warn_if_failed;
use crate::kinds::ClusterKind;
use crate::page::{address, popup, stored_data, window};
use crate::state::PageState;
use browser::channel::Channel;
use browser::deadline::Deadline;
use browser::lock::{self, LockState, Mode};
use model::api::notice::Cause;
use model::api::reset::{Deleted, Kept, Stage};
use model::protocol::names::{RESET_CHANNEL, RESET_LOCK, RESET_TURN_LOCK, RESETTER_LOCK};
use model::settings::Hosting;
use model::{ApiError, Code, Update};
use storage::idb;

/// How long pages may take to release the lock, in milliseconds. A page that isn't frozen does so
/// at once.
const LET_GO_MS: f64 = 8_000.0;
/// How often to try the lock and repeat the message, in milliseconds. A page may have been opened
/// in the meantime.
const TRY_EVERY_MS: u32 = 100;
/// How long a newly opened page waits before it looks for the reason, in milliseconds.
const PATIENCE_MS: u32 = 500;
/// How long after the lock's release the message about the outcome may arrive, in milliseconds.
const OUTCOME_MS: u32 = 1_000;
/// The version of the channel's protocol.
const PROTOCOL: u32 = 1;

const WAITING: &str =
    "Another tab is deleting everything that tabraft stores. This page continues afterwards.";

#[derive(Serialize, Deserialize)]
struct Envelope {
    protocol: u32,
    #[serde(rename = "word")]
    message: Message,
}

#[derive(Serialize, Deserialize)]
enum Message {
    Begin,
    Over(Deleted),
    GivenUp(String),
}

pub struct Reset {
    page: &'static PageState,
    kind: &'static dyn ClusterKind,
    /// Stops whatever else in this tab would go on writing.
    on_begin: OnceCell<Box<dyn Fn()>>,
    /// Announces resets.
    channel: OnceCell<Channel>,
    /// Shared by all pages that may use databases.
    share: Cell<Option<lock::Held>>,
    stage: RefCell<Option<Stage>>,
}

impl Reset {
    pub(crate) fn new(page: &'static PageState, kind: &'static dyn ClusterKind) -> Self {
        Self {
            page,
            kind,
            on_begin: OnceCell::new(),
            channel: OnceCell::new(),
            share: Cell::default(),
            stage: RefCell::default(),
        }
    }

    pub(crate) fn on_begin(&self, stop: impl Fn() + 'static) {
        self.on_begin.get_or_init(|| Box::new(stop));
    }

    /// Listens for resets, and waits while one is in progress.
    pub(crate) async fn join(&'static self) {
        let channel = Channel::receiver(RESET_CHANNEL, move |message| {
            if let Ok(envelope) = serde_wasm_bindgen::from_value::<Envelope>(message)
                && envelope.protocol == PROTOCOL
            {
                self.on_message(envelope.message);
            }
        });
        // Without channels or locks there is no cluster. Later steps report that.
        _ = channel.map(|channel| self.channel.set(channel));
        let waiting = lock::acquire(RESETTER_LOCK, Mode::Shared);
        select(pin!(waiting), pin!(self.explain_waiting())).await;
        self.page.notices.remove_cause(Cause::Reset);
        if let Ok(Some(share)) = lock::acquire(RESET_LOCK, Mode::Shared).await {
            self.share.set(Some(share));
        }
    }

    /// Shows a notice once another tab is seen to be resetting. On a busy machine, a free lock can take long too. Never returns.
    async fn explain_waiting(&self) {
        loop {
            TimeoutFuture::new(PATIENCE_MS).await;
            if is_resetting().await {
                self.page.notices.add(Cause::Reset, WAITING);
                return pending().await;
            }
        }
    }

    /// The progress of the reset that this page takes part in, if any.
    pub fn stage(&self) -> Option<Stage> {
        self.stage.borrow().clone()
    }

    fn set_stage(&self, stage: Stage) {
        self.stage.replace(Some(stage));
        self.page.updates.publish(Update::Reset);
    }

    fn send(&self, message: Message) {
        let envelope = Envelope {
            protocol: PROTOCOL,
            message,
        };
        if let Some(channel) = self.channel.get() {
            let sent = serde_wasm_bindgen::to_value(&envelope).map_err(Into::into);
            warn_if_failed(
                "send a message to other tabs",
                sent.and_then(|value| channel.send(&value)),
            );
        }
    }

    fn on_message(&'static self, message: Message) {
        match message {
            // A repeated message.
            Message::Begin if self.stage().is_some() => {}
            Message::Begin => {
                self.end_for_reset();
                spawn_local(self.await_reset());
                // Its node is about to be deleted.
                if popup::is_ours() {
                    window::try_close();
                }
            }
            // This page was opened during that reset, and has only waited for it.
            Message::Over(_) | Message::GivenUp(_) if self.stage().is_none() => {}
            Message::Over(deleted) => self.set_stage(Stage::Over(deleted)),
            Message::GivenUp(why) => self.set_stage(Stage::GivenUp(why)),
        }
    }

    /// Permanently ends everything in this page that uses a database, then signals that by
    /// releasing the lock.
    fn end_for_reset(&self) {
        self.on_begin.get().inspect(|stop| stop());
        self.kind.end();
        idb::close_for_good();
        let closed = ApiError::new(
            Code::Reset,
            "This page was reset. Reload it to start again.",
        );
        self.page.set_ready(Err(closed));
        stored_data::forget_session();
        // After a reload, one node alone would be no majority of the new cluster.
        if matches!(self.page.settings().host, Hosting::Nodes(_)) {
            address::set_host(&[]);
        }
        self.set_stage(Stage::Begun);
        self.share.take();
    }

    /// Waits for the end of another tab's reset, whatever its outcome.
    async fn await_reset(&self) {
        drop(lock::acquire(RESETTER_LOCK, Mode::Shared).await);
        TimeoutFuture::new(OUTCOME_MS).await;
        if self.stage() == Some(Stage::Begun) {
            self.set_stage(Stage::CutShort);
        }
    }

    /// What a reset would delete.
    pub async fn kept(&self) -> Result<Kept, ApiError> {
        let pages = pages().await?.saturating_sub(1);
        Ok(Kept {
            other_tabs: pages,
            ..stored_data::list().await?
        })
    }

    /// Ends all tabs' nodes, then deletes everything that tabraft stores in this browser.
    ///
    /// # Errors
    /// `TABS_SILENT`: a tab didn't answer, and nothing was deleted. `RESET_INCOMPLETE`: names what
    /// is left. `NO_LOCKS`. `RESET`: a reset had already been started.
    pub async fn delete_all(&self) -> Result<Deleted, ApiError> {
        self.page
            .check_offered(self.page.capabilities.reset, "A reset")?;
        if self.stage().is_some() {
            return Err(ApiError::new(
                Code::Reset,
                "This page has already started a reset. Reload it first.",
            ));
        }
        let refused = |error: lock::LockError| ApiError::new(Code::NoLocks, error.to_string());
        let turn = lock::acquire(RESET_TURN_LOCK, Mode::IfAvailable).await;
        let Some(turn) = turn.map_err(refused)? else {
            return Err(ApiError::new(
                Code::Reset,
                "Another tab is already deleting everything.",
            ));
        };
        let resetter = lock::acquire(RESETTER_LOCK, Mode::Steal).await;
        let resetter = resetter.map_err(refused)?;
        self.end_for_reset();
        let alone = match self.await_others().await {
            Ok(alone) => alone,
            Err(error) => {
                self.send(Message::GivenUp(error.message.clone()));
                self.set_stage(Stage::GivenUp(error.message.clone()));
                return Err(error);
            }
        };
        let deleted = stored_data::delete_all().await;
        self.send(Message::Over(deleted.clone()));
        self.set_stage(Stage::Over(deleted.clone()));
        drop((turn, alone, resetter));
        match deleted.left.is_empty() {
            true => Ok(deleted),
            false => Err(ApiError::new(
                Code::ResetIncomplete,
                deleted.left_in_words(),
            )),
        }
    }

    /// Waits until all other pages have released the shared lock, and takes it.
    async fn await_others(&self) -> Result<lock::Held, ApiError> {
        let deadline = Deadline::after(LET_GO_MS);
        loop {
            self.send(Message::Begin);
            match lock::acquire(RESET_LOCK, Mode::IfAvailable).await {
                Ok(Some(alone)) => return Ok(alone),
                Ok(None) if deadline.pause(TRY_EVERY_MS).await => {}
                Ok(None) => break,
                Err(error) => {
                    let why = format!("{error} Nothing was deleted.");
                    return Err(ApiError::new(Code::NoLocks, why));
                }
            }
        }
        let others = match pages().await? {
            0 | 1 => "A tab of this site does not answer. Close or show it".to_owned(),
            n => {
                format!("{n} tabs of this site do not answer. Close or show them")
            }
        };
        let why = format!("{others}, then try again. Nothing was deleted.");
        Err(ApiError::new(Code::TabsSilent, why))
    }
}

/// Whether a page is resetting everything now.
async fn is_resetting() -> bool {
    let is_resetter = |held: &lock::Entry| held.name == RESETTER_LOCK && !held.is_shared();
    let locks = lock::snapshot().await;
    locks.is_ok_and(|locks| locks.held.iter().any(is_resetter))
}

/// The number of pages that may use databases.
async fn pages() -> Result<usize, ApiError> {
    let locks = lock::query().await;
    let locks = locks.map_err(|error| ApiError::new(Code::NoLocks, error.to_string()))?;
    let held =
        |(name, state): &&(String, LockState)| name == RESET_LOCK && *state == LockState::Held;
    Ok(locks.iter().filter(held).count())
}
