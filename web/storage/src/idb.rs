//! A connection to an IndexedDB database.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use browser::running_time::timeout;
use futures_util::future::{Either, LocalBoxFuture, abortable, select};
use gloo_timers::future::TimeoutFuture;
use indexed_db_futures::database::{Database, VersionChangeEvent};
use indexed_db_futures::error::{Error, UnexpectedDataError};
use indexed_db_futures::factory::DBFactory;
use indexed_db_futures::internals::SystemRepr;
use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::{
    Transaction, TransactionDurability, TransactionMode, TransactionOptions, TransactionRef,
};
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::spawn_local;

use super::error::{DiskError, unlisted, unopened};
use model::settings::Durability;

/// The version of every database that this build creates. A later format raises it.
const VERSION: u32 = 1;

/// How long opening or deleting a database may take, in milliseconds. A running tab closes its connection at
/// once; a frozen one doesn't.
const WAIT_MS: u32 = 10_000;

/// How long to wait before each retry when a database can't be opened for a reason that may pass, in
/// milliseconds.
const RETRIES_MS: [u32; 2] = [100, 400];

thread_local! {
    /// Whether this page or worker has stopped opening databases.
    static CLOSED: Cell<bool> = const { Cell::new(false) };
}

/// Stops this page or worker from opening any more databases, because all of them are being deleted.
pub fn close_for_good() {
    CLOSED.set(true);
}

/// An open database. It is closed when dropped, when another tab wants to delete it, or by the browser.
pub struct Connection {
    db: Database,
    end: Rc<End>,
    _on_version_change: Closure<dyn FnMut()>,
    _on_close: Closure<dyn FnMut()>,
}

type Callback = Box<dyn FnOnce(&DiskError)>;

/// Why a connection can't be used any more, and the callback to run then.
#[derive(Default)]
struct End {
    error: RefCell<Option<DiskError>>,
    callback: RefCell<Option<Callback>>,
}

impl End {
    /// Keeps the first error.
    fn set(&self, error: DiskError) {
        if self.error.borrow().is_some() {
            return;
        }
        *self.error.borrow_mut() = Some(error.clone());
        if let Some(callback) = self.callback.take() {
            callback(&error);
        }
    }
}

impl Connection {
    /// Opens a database. Creates it with these object stores if it doesn't exist.
    ///
    /// # Errors
    /// `Unavailable`, `Newer` or `Full`; `Unopened` after three attempts; `Blocked` after ten seconds;
    /// `Closed` if this page or worker has stopped opening databases.
    pub async fn open(name: &str, stores: &'static [&'static str]) -> Result<Self, DiskError> {
        Self::retry_open(name, Some(stores)).await
    }

    /// Without `stores`, a database that doesn't exist isn't created.
    async fn retry_open(
        name: &str,
        stores: Option<&'static [&'static str]>,
    ) -> Result<Self, DiskError> {
        for wait in RETRIES_MS {
            match Self::try_open(name, stores).await {
                Err(DiskError::Unopened(_)) => TimeoutFuture::new(wait).await,
                outcome => return outcome,
            }
        }
        Self::try_open(name, stores).await
    }

    async fn try_open(
        name: &str,
        stores: Option<&'static [&'static str]>,
    ) -> Result<Self, DiskError> {
        if CLOSED.get() {
            return Err(DiskError::Closed);
        }
        let create = move |_: VersionChangeEvent, db: Database| {
            // Closing the connection during the upgrade would still create the database. Aborting doesn't.
            let Some(stores) = stores else {
                return Ok(db.as_sys().create_object_store("")?.transaction().abort()?);
            };
            for store in stores {
                db.create_object_store(*store).build()?;
            }
            Ok(())
        };
        let request = Database::open(name)
            .with_version(VERSION)
            .with_on_upgrade_needed(create)
            .build()
            .map_err(unopened)?;
        match select(request, Box::pin(timeout(WAIT_MS))).await {
            Either::Left((opened, _)) => Ok(Self::watch(opened.map_err(unopened)?)),
            Either::Right(((), late)) => {
                // If it opens later, close it. Otherwise it would block any tab that wants to delete it.
                spawn_local(async move {
                    if let Ok(db) = late.await {
                        db.close();
                    }
                });
                Err(DiskError::Blocked)
            }
        }
    }

    /// Opens a database if it exists.
    ///
    /// # Errors
    /// As [`Connection::open`].
    pub async fn open_existing(name: &str) -> Result<Option<Self>, DiskError> {
        if !exists(name).await? {
            return Ok(None);
        }
        match Self::retry_open(name, None).await {
            // It was deleted in between.
            Err(_) if !exists(name).await? => Ok(None),
            opened => opened.map(Some),
        }
    }

    fn watch(db: Database) -> Self {
        let end = Rc::new(End::default());
        // Another tab wants to delete the database and waits until it is closed here.
        let on_version_change = Closure::<dyn FnMut()>::new({
            let (end, db) = (end.clone(), db.as_sys().clone());
            move || {
                db.close();
                end.set(DiskError::Closed);
            }
        });
        // The browser has closed the database.
        let on_close = Closure::<dyn FnMut()>::new({
            let end = end.clone();
            move || end.set(DiskError::Closed)
        });
        let sys = db.as_sys();
        sys.set_onversionchange(Some(on_version_change.as_ref().unchecked_ref()));
        sys.set_onclose(Some(on_close.as_ref().unchecked_ref()));
        Self {
            db,
            end,
            _on_version_change: on_version_change,
            _on_close: on_close,
        }
    }

    /// Begins a transaction that can write. It is aborted if dropped.
    ///
    /// # Errors
    /// Why the connection can't be used any more, or the browser's reason.
    pub fn write(
        &self,
        stores: &[&str],
        durability: Durability,
    ) -> Result<Transaction<'_>, DiskError> {
        if let Some(error) = self.ended() {
            return Err(error);
        }
        let transaction = self.db.transaction(stores);
        let transaction = transaction.with_mode(TransactionMode::Readwrite);
        Ok(match durability {
            Durability::Strict => {
                let strict = TransactionDurability::Strict;
                let options = TransactionOptions::new().with_durability(strict);
                transaction.with_options(options).build()?
            }
            // Not "relaxed": with that, Firefox may lose the whole database in a power cut. The default costs
            // hardly more.
            Durability::Relaxed => transaction.build()?,
        })
    }

    /// Begins a strict transaction whose writes depend on what it reads first. Returns it with the result of `read`.
    ///
    /// While `window.open` runs, Firefox delivers the results of requests, but delays the promises that wait for them. A
    /// transaction then commits before its next request. It has only read so far, so it is begun again.
    ///
    /// # Errors
    /// As [`Connection::write`], or those of `read`.
    pub async fn read_then_write<T, E: From<DiskError>>(
        &self,
        stores: &[&str],
        read: impl AsyncFn(&TransactionRef<'_>) -> Result<T, E>,
    ) -> Result<(Transaction<'_>, T), E> {
        loop {
            let transaction = self.write(stores, Durability::Strict)?;
            let found = read(&transaction).await;
            let has_ended = transaction.object_store(stores[0]).is_err();
            if !has_ended || transaction.as_sys().error().is_some() {
                return Ok((transaction, found?));
            }
        }
    }

    /// Issues requests in a read-only transaction, and commits it in the same turn of the event loop. Writers wait for a
    /// transaction until it is committed, and a tab can freeze between two turns. A stopped process can still leave it open, because
    /// the requests and the commit are separate messages to the browser.
    ///
    /// # Errors
    /// The browser's reason.
    pub async fn read_at_once<T, const N: usize>(
        &self,
        stores: [&str; N],
        request: impl FnOnce(&TransactionRef<'_>) -> Result<T, DiskError>,
    ) -> Result<T, DiskError> {
        let transaction = self.read(stores)?;
        let requests = request(&transaction)?;
        match commit(transaction).await {
            Err(DiskError::Closed) => Err(DiskError::Closed),
            // If it is aborted, the requests have the reason.
            _ => Ok(requests),
        }
    }

    /// Reads one value, or `undefined`.
    ///
    /// # Errors
    /// The browser's reason.
    pub async fn get(&self, store: &str, key: impl Into<JsValue>) -> Result<JsValue, DiskError> {
        self.read_at_once([store], |transaction| {
            request_value(transaction, store, key.into())
        })
        .await?
        .await
    }

    /// Begins a read-only transaction whose requests can depend on each other. It is only for a disk whose host has ended.
    ///
    /// # Errors
    /// The browser's reason.
    pub fn read<const N: usize>(&self, stores: [&str; N]) -> Result<Transaction<'_>, DiskError> {
        let transaction = self.db.transaction(stores).build()?;
        Ok(transaction)
    }

    pub fn ended(&self) -> Option<DiskError> {
        self.end.error.borrow().clone()
    }

    /// Closes the connection. From now on, every use fails with this error.
    pub fn end(&self, error: DiskError) {
        self.db.as_sys().close();
        self.end.set(error);
    }

    /// Calls back once if the connection is ended by anyone but its owner, or immediately if it has ended.
    pub fn on_end(&self, callback: impl FnOnce(&DiskError) + 'static) {
        match self.ended() {
            Some(error) => callback(&error),
            None => *self.end.callback.borrow_mut() = Some(Box::new(callback)),
        }
    }

    /// Closes the connection without calling back. A transaction in progress still finishes.
    pub fn close(&self) {
        drop(self.end.callback.take());
        self.end(DiskError::Closed);
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        let sys = self.db.as_sys();
        sys.set_onversionchange(None);
        sys.set_onclose(None);
        sys.close();
    }
}

/// The result of a request that has been issued.
pub type Pending<T> = LocalBoxFuture<'static, Result<T, DiskError>>;

/// # Errors
/// The browser's reason.
pub fn request_value(
    transaction: &TransactionRef<'_>,
    store: &str,
    key: JsValue,
) -> Result<Pending<JsValue>, DiskError> {
    let value = transaction
        .object_store(store)?
        .get::<JsValue, JsValue, _>(key)
        .primitive()?;
    Ok(Box::pin(async { Ok(value.await?.unwrap_or_default()) }))
}

/// Commits a transaction and waits for its `complete` event. It isn't durable before that.
///
/// # Errors
/// Why it was aborted. The library only reports that it was, but the browser's transaction object knows the
/// cause, such as `QuotaExceededError`. `Closed` if the browser closes the database meanwhile.
pub async fn commit(transaction: Transaction<'_>) -> Result<(), DiskError> {
    let sys = transaction.as_sys().clone();
    let db = transaction.db();
    let (committed, waiting) = abortable(transaction.commit());
    // When Chromium closes a database, a transaction that is committing may get no event, and nor may its requests.
    let _listener = CloseListener::new(db, move || waiting.abort());
    committed
        .await
        .map_err(|_| DiskError::Closed)?
        .map_err(|error| match error {
            Error::MissingData(UnexpectedDataError::TransactionAborted) => sys.error().map_or_else(
                || DiskError::Aborted("it gave no reason".into()),
                |exception| DiskError::from_exception(&exception),
            ),
            other => other.into(),
        })
}

/// Calls back if the browser closes a database before this is dropped.
struct CloseListener<'a> {
    db: &'a Database,
    callback: Closure<dyn Fn()>,
}

impl<'a> CloseListener<'a> {
    fn new(db: &'a Database, callback: impl Fn() + 'static) -> Self {
        let callback = Closure::<dyn Fn()>::new(callback);
        // Adding and removing a listener doesn't throw.
        _ = db
            .as_sys()
            .add_event_listener_with_callback("close", callback.as_ref().unchecked_ref());
        Self { db, callback }
    }
}

impl Drop for CloseListener<'_> {
    fn drop(&mut self) {
        let callback = self.callback.as_ref().unchecked_ref();
        _ = self
            .db
            .as_sys()
            .remove_event_listener_with_callback("close", callback);
    }
}

/// Deletes a database. The browser asks all tabs that have it open to close it.
///
/// # Errors
/// As for opening. `Blocked` if a tab hasn't closed it after ten seconds; it is then deleted as soon as that
/// tab wakes up or ends.
pub async fn delete(name: &str) -> Result<(), DiskError> {
    let request = Database::delete_by_name(name).map_err(unopened)?;
    match select(request, Box::pin(timeout(WAIT_MS))).await {
        Either::Left((deleted, _)) => deleted.map_err(unlisted),
        Either::Right(_) => Err(DiskError::Blocked),
    }
}

/// Whether a database exists. Opening it to find out would create it.
///
/// # Errors
/// As [`names`].
pub async fn exists(name: &str) -> Result<bool, DiskError> {
    Ok(names().await?.iter().any(|it| it == name))
}

/// The names of all databases of the origin.
///
/// # Errors
/// `Unavailable`, `Unopened`.
pub async fn names() -> Result<Vec<String>, DiskError> {
    let factory = DBFactory::new().map_err(unopened)?;
    let listed = factory.databases().map_err(unlisted)?;
    let mut names = Vec::new();
    for database in listed.await.map_err(unlisted)? {
        names.push(database?.name().to_owned());
    }
    Ok(names)
}
