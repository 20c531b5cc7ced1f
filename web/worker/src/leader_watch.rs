//! Waits for a leader's Web Lock, and reads that leader's log after its crash. `succession.rs` in the model decides when.

use std::pin::pin;
use std::rc::Rc;

use futures_channel::oneshot;
use futures_util::future::{Either, select};
use gloo_timers::callback::Timeout;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::events::Events;
use browser::lock::{self, Held, Mode};
use model::protocol::names;
use model::worker::host::{Event, QUIET_MS};
use model::{ApiError, Code};
use storage::disk::DiskError;
use storage::disk::reader::{DiskReader, Tail};

/// Dropping it withdraws the request for the lock or releases the lock, and closes the log.
pub struct LeaderWatch {
    cluster: Rc<str>,
    leader: u64,
    /// The lock stays in this channel once it is granted.
    lock: oneshot::Receiver<Held>,
    /// The leader's database, once it is open and no round is reading it.
    log: oneshot::Receiver<DiskReader>,
}

impl LeaderWatch {
    pub fn new(cluster: Rc<str>, leader: u64, opens_log: bool, events: &Events) -> Self {
        let ((granted, lock), (opened, log)) = (oneshot::channel(), oneshot::channel());
        spawn_local(await_crash(
            cluster.clone(),
            leader,
            granted,
            events.clone(),
        ));
        if opens_log {
            spawn_local(open_log_soon(cluster.clone(), leader, opened));
        }
        Self {
            cluster,
            leader,
            lock,
            log,
        }
    }

    /// One round of reading the leader's log.
    pub fn read_log(&mut self, count: u32) -> impl Future<Output = Event> + use<> {
        let (cluster, leader) = (self.cluster.clone(), self.leader);
        let (keep, kept) = oneshot::channel();
        let log = std::mem::replace(&mut self.log, kept)
            .try_recv()
            .ok()
            .flatten();
        async move {
            let tail = read_tail(&cluster, leader, log, count, keep).await;
            Event::LogRead {
                leader,
                is_whole: tail.as_ref().is_ok_and(|tail| tail.all),
                records: tail.map(|tail| tail.records).map_err(ApiError::from),
            }
        }
    }

    pub fn release(self, after_ms: u32) {
        let lock = self.lock;
        if after_ms > 0 {
            Timeout::new(after_ms, move || drop(lock)).forget();
        }
    }
}

async fn await_crash(
    cluster: Rc<str>,
    leader: u64,
    mut granted: oneshot::Sender<Held>,
    events: Events,
) {
    let name = names::alive_lock_for_followers(&cluster, leader);
    let request = pin!(lock::acquire(&name, Mode::Wait));
    match select(request, granted.cancellation()).await {
        Either::Left((Ok(Some(lock)), _)) => match granted.send(lock) {
            Ok(()) => events.send(Event::LeaderCrashed(leader)),
            Err(unwanted) => unwanted.release(),
        },
        Either::Left((Err(error), _)) => {
            let error = ApiError::new(Code::LockError, error.to_string());
            events.send(Event::Problem(error));
        }
        // There is another leader.
        _ => {}
    }
}

/// Opening a database takes longer than reading the end of its log, so it is done before the leader crashes.
async fn open_log_soon(cluster: Rc<str>, leader: u64, mut opened: oneshot::Sender<DiskReader>) {
    if let Either::Right(_) = select(TimeoutFuture::new(QUIET_MS), opened.cancellation()).await {
        return;
    }
    match DiskReader::open(&cluster, leader).await {
        // If nobody is waiting any more, this closes the log again.
        Ok(Some(log)) => drop(opened.send(log)),
        Ok(None) => {}
        // Not fatal: the log is opened again when needed, and an error is reported then.
        Err(error) => web_sys::console::warn_1(&format!("tabraft: {error}").into()),
    }
}

async fn read_tail(
    cluster: &str,
    leader: u64,
    log: Option<DiskReader>,
    count: u32,
    keep: oneshot::Sender<DiskReader>,
) -> Result<Tail, DiskError> {
    let log = match log.filter(DiskReader::is_open) {
        Some(log) => Some(log),
        None => DiskReader::open(cluster, leader).await?,
    };
    let Some(log) = log else {
        return Ok(Tail::of_nothing());
    };
    let tail = log.tail(count).await;
    drop(keep.send(log));
    tail
}
