//! Starts hosting a node: takes its locks, opens its database, recovers its state and starts the loop.

use std::pin::pin;
use std::rc::Rc;

use futures_util::future::{Either, join, select, select_all};
use futures_util::{FutureExt, StreamExt};
use tabraft::wal::{self, Replay};
use wasm_bindgen_futures::spawn_local;

use super::events::{Events, Queue};
use super::failure::{forgotten, lock_lost, no_channel, no_lock};
use super::net::Net;
use super::replica::{Replica, now};
use super::to_page::send;
use super::to_tabs::ToTabs;
use browser::lock::{self, Held, LockError, Mode};
use browser::{clock, next_turn};
use model::protocol::messages::{Assignment, FromWorker};
use model::protocol::names;
use model::recording::event::Occurrence;
use model::worker::host::backlog::{Backlog, OPENING_MAX, Pending};
use model::worker::host::{Event, Host, OpenedDisk};
use model::worker::inside::DiskPage;
use model::{ApiError, Code};
use storage::disk::archive::ArchiveDisk;
use storage::disk::{self, Disk, DiskReader, Opened};

/// What the next host of a node starts with.
pub struct Took {
    pub assignment: Assignment,
    pub lock: Held,
    /// The node's database, if it is already open.
    pub reader: Option<Rc<DiskReader>>,
}

/// Starts the loop of a node whose lock is held, and returns the way to send it events.
///
/// # Errors
/// Why the node can't run here.
pub async fn start(took: Took) -> Result<Events, ApiError> {
    let Took {
        assignment,
        lock,
        reader,
    } = took;
    let (cluster, node) = (Rc::<str>::from(&*assignment.cluster), assignment.node);
    let identity = parse_identity(&assignment.identity)?;
    let (events, mut queue) = Events::new();
    // The channels open before the disk does, so that early messages, such as requests for a vote, aren't lost.
    let net = Net::open(cluster.clone(), node, events.clone()).map_err(no_channel)?;
    let opening = join(
        take_life_locks(&cluster, node),
        open_disk(identity, &assignment, reader),
    );
    let ((life_locks, opened), arrived) = keep_messages_during(opening, &mut queue).await;
    let locks = Vec::from_iter([lock].into_iter().chain(life_locks?));
    let (disk, found) = opened?;
    watch_for_loss(&locks, &disk, &events)?;

    let again = events.clone();
    let replica = Replica {
        node,
        events: events.clone(),
        net,
        tabs: ToTabs::open(&assignment, events.clone()).map_err(no_channel)?,
        disk: Rc::new(disk),
        archive: Rc::new(ArchiveDisk::new(&cluster)),
        next_turn: next_turn::Turn::new(move || again.send(Event::Again)).map_err(no_channel)?,
        timer: None,
        leader_watch: None,
        _locks: locks,
        cluster,
    };
    let seed = js_sys::Math::random().to_bits();
    let host = Host::start(now(), &assignment, found, arrived, seed)?;
    spawn_local(replica.run(host, queue));
    Ok(events)
}

/// Moves messages from the queue into a bounded backlog until a future is ready. Nothing else sends events yet.
async fn keep_messages_during<T>(
    future: impl Future<Output = T>,
    queue: &mut Queue,
) -> (T, Backlog) {
    let (mut future, mut arrived) = (pin!(future), Backlog::new(OPENING_MAX));
    loop {
        match select(future.as_mut(), queue.next()).await {
            Either::Left((output, _)) => return (output, arrived),
            Either::Right((Some(Event::Message(bytes)), _)) => {
                arrived.push(Pending::Message(bytes))
            }
            Either::Right(_) => {}
        }
    }
}

/// Sends a fatal event when a lock or the database is lost. The node's next host takes all of its locks, some of them before
/// it reads the database.
///
/// # Errors
/// If that has already happened while the disk was being opened.
fn watch_for_loss(locks: &[Held], disk: &Disk, events: &Events) -> Result<(), ApiError> {
    let mut lost = select_all(locks.iter().map(|lock| Box::pin(lock.lost())));
    if (&mut lost).now_or_never().is_some() {
        return Err(lock_lost());
    }
    if let Some(error) = disk.ended() {
        return Err(error.into());
    }
    events.spawn(lost.map(|_| Event::Fatal(lock_lost())));
    let events = events.clone();
    disk.on_closed(move |error| events.send(Event::Fatal(error.clone().into())));
    Ok(())
}

pub fn parse_identity(digits: &str) -> Result<u64, ApiError> {
    u64::from_str_radix(digits, 16)
        .map_err(|_| ApiError::new(Code::Protocol, "The page sent an invalid cluster identity."))
}

/// Takes over the disk. If its newest snapshot is damaged, tries an older one.
async fn open_disk(
    identity: u64,
    assignment: &Assignment,
    reader: Option<Rc<DiskReader>>,
) -> Result<(Disk, OpenedDisk), ApiError> {
    let began_ms = clock::ticking_ms();
    let node = assignment.node;
    let opened = disk::take_over(reader, &assignment.cluster, node, assignment.durability).await;
    let Opened {
        disk,
        mut tables,
        replay,
    } = opened?;
    if tables.is_empty() {
        return Err(forgotten(node));
    }
    let read_ms = clock::ticking_ms();
    let replay = replay.unwrap_or(Replay::new(identity, node));
    let recovered = match replay.finish(&tables) {
        Ok(recovered) => recovered,
        Err(_) => {
            let all = disk.tables().await;
            tables = all?;
            wal::replay(identity, node, &tables)
                .map_err(|damage| ApiError::unreadable_disk(node, &damage))?
        }
    };
    let bytes = |rows: &[(u64, Vec<u8>)]| rows.iter().map(|(_, it)| it.len()).sum::<usize>();
    let found = OpenedDisk {
        cluster: identity,
        epoch: disk.epoch(),
        page: DiskPage::at_start(&tables, recovered.snapshot.0),
        summary: Occurrence::Recovered {
            records: tables.records.len() as u64,
            entries: recovered.entries.len() as u64,
            snapshots: tables.snapshots.len() as u64,
            kib: (bytes(&tables.records) + bytes(&tables.snapshots)).div_ceil(1 << 10) as u64,
            read_ms: read_ms - began_ms,
            replay_ms: clock::ticking_ms() - read_ms,
        },
        recovered,
    };
    Ok((disk, found))
}

/// Takes the node's lock. Returns `None` if another host holds it and the assignment says not to wait.
pub async fn take_lock(assignment: &Assignment) -> Result<Option<Held>, ApiError> {
    let free = lock_if_free(assignment).await.map_err(no_lock)?;
    if free.is_some() || !assignment.wait {
        return Ok(free);
    }
    // On `Waiting`, the page asks the old host to stop. If this worker weren't in the queue by then, a spare worker of
    // the old tab could take the free lock.
    let name = names::node_lock(&assignment.cluster, assignment.node);
    lock::wait_in_queue(&name, || send(&FromWorker::Waiting))
        .await
        .map_err(no_lock)
}

/// Like [`take_lock`], but never waits.
pub async fn lock_if_free(assignment: &Assignment) -> Result<Option<Held>, LockError> {
    let name = names::node_lock(&assignment.cluster, assignment.node);
    lock::acquire(&name, Mode::IfAvailable).await
}

/// Takes the locks whose release tells followers and tabs that this host has ended. It steals them, because any host or
/// successor that still holds one is out of date.
async fn take_life_locks(cluster: &str, node: u64) -> Result<[Held; 2], ApiError> {
    let take = async |name: String| {
        let taken = lock::acquire(&name, Mode::Steal).await;
        let held = taken.map_err(no_lock)?;
        held.ok_or_else(|| {
            ApiError::new(
                Code::LockError,
                format!("The browser did not provide {name}."),
            )
        })
    };
    let for_followers = take(names::alive_lock_for_followers(cluster, node));
    let for_pages = take(names::alive_lock_for_pages(cluster, node));
    let (for_followers, for_pages) = join(for_followers, for_pages).await;
    Ok([for_followers?, for_pages?])
}
