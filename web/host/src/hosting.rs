//! Starts hosting a node: takes its locks, opens its database and recovers its state.

use std::rc::Rc;

use futures_util::future::join;
use tabraft::node::{Config, Node};
use tabraft::wal::{self, Recovered, Replay};

use super::archive::Archive;
use super::failure::{forgotten, no_channel, no_lock};
use super::inbox::Inbox;
use super::net::Net;
use super::publisher::Publisher;
use super::replica::Replica;
use super::to_page::send;
use browser::clock;
use browser::lock::{self, Held, LockError, Mode};
use model::archive::Archiver;
use model::protocol::messages::{Assignment, FromWorker};
use model::protocol::names;
use model::recording::event::Occurrence;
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

/// Runs a node whose lock is held. Opens its database unless that is open already.
///
/// # Errors
/// Why the node can't run here.
pub async fn host(took: Took) -> Result<Replica, ApiError> {
    let Took {
        assignment,
        lock,
        reader,
    } = took;
    let cluster = assignment.cluster.as_str();
    let identity = parse_identity(&assignment.identity)?;
    let inbox = Inbox::open(cluster, assignment.node).map_err(no_channel)?;
    // Successors and tabs that revive nodes wait for the other two locks. This host steals them, because any
    // host or successor that still holds one is out of date.
    let life_locks = take_life_locks(cluster, assignment.node);
    let (life_locks, found) = join(life_locks, find(identity, &assignment, reader)).await;
    let (life_locks, found) = (life_locks?, found?);
    let Found {
        recovered,
        what,
        disk,
        page,
    } = found;
    let config = Config {
        cluster: identity,
        id: assignment.node,
        epoch: disk.epoch(),
        seed: identity.rotate_left(17) ^ disk.epoch(),
        shared_store: assignment.shared_store,
        limits: assignment.live.limits,
    };
    let publisher = Publisher::new(&assignment, disk.epoch()).map_err(no_channel)?;
    let term = recovered.hard_state.term;
    if let Some(index) = recovered.fell_back_from {
        let sentence = format!(
            "The snapshot at index {index} was damaged. The node used an older one and its log."
        );
        publisher.tell(
            Occurrence::Problem(ApiError::new(Code::Damaged, sentence)),
            term,
            clock::unix_ms(),
        );
    }
    let node = Node::with_rules(config, assignment.conditions.rules, recovered)
        .map_err(|error| ApiError::new(Code::Damaged, error.to_string()))?;
    publisher.tell(what, term, clock::unix_ms());
    let net = Net::new(cluster, assignment.node, inbox.links());
    net.set_faults(&assignment.faults);
    let locks = [lock].into_iter().chain(life_locks).collect();
    let archive = assignment.archive_first_id.map(|first_id| Archive {
        archiver: Archiver::new(identity, first_id, disk.epoch()).into(),
        disk: ArchiveDisk::new(cluster),
    });
    let replica = Replica::new(&assignment, node, disk, page, archive, net, publisher);
    replica.begin_life(inbox, locks)?;
    Ok(replica)
}

pub fn parse_identity(digits: &str) -> Result<u64, ApiError> {
    u64::from_str_radix(digits, 16)
        .map_err(|_| ApiError::new(Code::Protocol, "The page sent an invalid cluster identity."))
}

/// What was found on a disk when it was taken over.
struct Found {
    recovered: Recovered,
    /// What was read, and how long that took.
    what: Occurrence,
    disk: Disk,
    page: DiskPage,
}

/// Takes over the disk. If its newest snapshot is damaged, tries an older one.
async fn find(
    identity: u64,
    assignment: &Assignment,
    reader: Option<Rc<DiskReader>>,
) -> Result<Found, ApiError> {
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
    Ok(Found {
        page: DiskPage::at_start(&tables, recovered.snapshot.0),
        what: Occurrence::Recovered {
            records: tables.records.len() as u64,
            entries: recovered.entries.len() as u64,
            snapshots: tables.snapshots.len() as u64,
            kib: (bytes(&tables.records) + bytes(&tables.snapshots)).div_ceil(1 << 10) as u64,
            read_ms: read_ms - began_ms,
            replay_ms: clock::ticking_ms() - read_ms,
        },
        recovered,
        disk,
    })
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

/// Takes the locks whose release tells others that this host has ended.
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
