//! Lets a follower take over when its leader dies.
//!
//! Every host holds a second lock (`alive`) for as long as it lives. Followers queue for their leader's. When
//! the leader's worker or its process ends for any reason, the browser passes the lock to the first follower
//! in the queue. This is the successor. There is only one, so votes aren't split. It reads what the dead
//! leader had stored but not yet sent, campaigns, and keeps the lock until there is a leader or it has tried
//! for long enough. Then the next follower in the queue checks whether there is anything left to do.

use futures_channel::oneshot;
use futures_util::future::{Either, select};
use gloo_timers::future::TimeoutFuture;
use tabraft::node::{Input, Role};
use wasm_bindgen_futures::spawn_local;

use super::replica::{Replica, Watched};
use browser::lock::{self, Held, Mode};
use model::protocol::names;
use model::recording::event::Occurrence;
use model::{ApiError, Code};
use storage::disk::DiskError;
use storage::disk::reader::{DiskReader, Tail};

/// How many sequence numbers of a dead leader's log to read at first. This is multiplied by four until the
/// records reach back to what this node knows to be committed. Followers usually lack only the last few.
const TAIL_RECORDS: u32 = 8;
const TAIL_RECORDS_MAX: u32 = 1 << 14;

/// How long to wait after a new leader appears before anything reads a log, in milliseconds. Until then, the disk
/// has more urgent work.
const QUIET_MS: u32 = 100;

impl Replica {
    /// Waits for the death of the current leader only. While there is no leader, keeps waiting for the last
    /// one's death.
    pub(super) fn watch_leader(&self) {
        let (id, role, leader, term) = {
            let node = self.0.node.borrow();
            (node.id(), node.role(), node.leader(), node.term())
        };
        let mut succession = self.0.succession.borrow_mut();
        let follows = !matches!(role, Role::Leader | Role::Learner);
        let settings = self.0.settings.get();
        if !follows || !(settings.succession || settings.salvage) {
            succession.watched = None;
            return;
        }
        let known = succession.watched.as_ref().map(|watched| watched.leader);
        let is_over = succession.dead_leader == Some((leader, term));
        if leader == 0 || leader == id || known == Some(leader) || is_over {
            return;
        }
        let (wait, cancelled) = oneshot::channel();
        succession.watched = Some(Watched {
            leader,
            _wait: wait,
        });
        // The host of this epoch has the lock now, or has already ended.
        let heard = succession.heard.filter(|heard| heard.node == leader);
        drop(succession);
        let me = self.clone();
        spawn_local(async move {
            let name = names::alive_lock_for_followers(&me.0.cluster, leader);
            let mut log = me.open_log_soon(leader);
            let death = Box::pin(lock::acquire(&name, Mode::Wait));
            match select(death, cancelled).await {
                Either::Left((Ok(Some(held)), _)) => {
                    if let Some(heard) = heard {
                        me.record_end(leader, heard.turn.epoch);
                    }
                    let log = log.try_recv().ok().flatten();
                    me.on_death(leader, held, log).await;
                }
                Either::Left((Err(error), _)) => me.tell(Occurrence::Problem(ApiError::new(
                    Code::LockError,
                    error.to_string(),
                ))),
                // There is another leader.
                _ => {}
            }
        });
    }

    /// Opens the leader's log in advance, in case it must be read.
    fn open_log_soon(&self, leader: u64) -> oneshot::Receiver<DiskReader> {
        let (mut opened, log) = oneshot::channel();
        if !self.0.settings.get().salvage {
            return log;
        }
        let me = self.clone();
        spawn_local(async move {
            let wait = TimeoutFuture::new(QUIET_MS);
            if let Either::Right(_) = select(wait, opened.cancellation()).await {
                return;
            }
            match DiskReader::open(&me.0.cluster, leader).await {
                // If nobody is waiting any more, this closes the log again.
                Ok(Some(log)) => drop(opened.send(log)),
                Ok(None) => {}
                // Not fatal: the log is opened again when needed, and an error is reported then.
                Err(error) => web_sys::console::warn_1(&format!("tabraft: {error}").into()),
            }
        });
        log
    }

    /// This node has got the dead leader's lock, and so is its successor.
    async fn on_death(&self, leader: u64, held: Held, log: Option<DiskReader>) {
        self.forget_watch(leader);
        let (known, term) = {
            let node = self.0.node.borrow();
            (node.leader(), node.term())
        };
        if (known != leader && known != 0) || !self.lives() {
            return;
        }
        self.0.succession.borrow_mut().dead_leader = Some((leader, term));
        let settings = self.0.settings.get();
        // A paused node starts no election now, and may have missed a later leader.
        if self.0.backlog.borrow().is_none() {
            self.tell(Occurrence::LeaderEnded {
                leader,
                succeeds: settings.succession,
            });
        }
        if settings.salvage
            && let Err(error) = self.salvage(leader, log).await
        {
            let sentence = format!("Node {leader}'s log could not be read. {error}");
            self.tell(Occurrence::Problem(ApiError::new(
                Code::StorageError,
                sentence,
            )));
        }
        if !settings.succession {
            return;
        }
        self.0.succession.borrow_mut().held = Some(held);
        self.input(Input::Succeed(leader));
        self.end_succession();
    }

    fn forget_watch(&self, leader: u64) {
        let mut succession = self.0.succession.borrow_mut();
        succession
            .watched
            .take_if(|watched| watched.leader == leader);
    }

    /// Passes the end of a dead leader's log to the node, because it may have entries that no follower got. Reads further
    /// back until those records connect to the node's own log.
    async fn salvage(&self, leader: u64, log: Option<DiskReader>) -> Result<(), DiskError> {
        let log = match log.filter(DiskReader::is_open) {
            Some(log) => Some(log),
            None => DiskReader::open(&self.0.cluster, leader).await?,
        };
        let mut many = TAIL_RECORDS;
        loop {
            let tail = match &log {
                Some(log) => log.tail(many).await?,
                None => Tail::of_nothing(),
            };
            let (records, all) = (tail.records, tail.all || many >= TAIL_RECORDS_MAX);
            if all || self.0.node.borrow().reaches_back(leader, &records) {
                self.input(Input::Salvage { leader, records });
                return Ok(());
            }
            many *= 4;
        }
    }

    /// Releases the dead leader's lock soon after there is a leader, or when this node has given up. If it did so at
    /// once, the next follower in the queue might not know the new leader yet, and would read the dead leader's log too.
    pub(super) fn end_succession(&self) {
        let Ok(mut succession) = self.0.succession.try_borrow_mut() else {
            return;
        };
        let is_over = !self.0.node.borrow().is_succeeding();
        if let Some(held) = succession.held.take_if(|_| is_over) {
            spawn_local(async move {
                TimeoutFuture::new(QUIET_MS).await;
                drop(held);
            });
        }
    }
}
