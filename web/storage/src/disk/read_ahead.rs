//! Reads a disk before it is needed.
//!
//! The value under a key doesn't change while the key exists: a host adds each record under a new number, and
//! a snapshot is the state at its index. So rows that were read once needn't be read again when the disk is
//! taken over, provided that they still exist and that the [`Stamp`] matches. It shows that no other host has
//! had the disk in between, and that nobody has emptied or damaged it.

use futures_util::future::try_join;
use indexed_db_futures::error::Error;
use indexed_db_futures::prelude::*;
use indexed_db_futures::transaction::TransactionRef;
use js_sys::Number;
use tabraft::wal::{Replay, Tables};
use tabraft::wire::{ClusterId, NodeId};

use super::rows::{self, whole};
use super::{DiskError, EPOCH, OWNER};
use crate::idb::{Connection, Pending};

/// Gets a new random number whenever existing rows change, other than by adding or deleting some.
const REWRITTEN: &str = "rewritten";
/// The most bytes to keep. A spare should start fast, not use a lot of memory.
const KNOWN_MAX: usize = 16 << 20;

/// Identifies the host that wrote the rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Stamp {
    pub epoch: u64,
    rewritten: u64,
}

/// Rows that were read, and the stamp they had at the time.
#[derive(Default)]
pub struct Known {
    pub stamp: Stamp,
    pub tables: Tables,
    /// The replayed state of these rows. Some of the newest may be missing from it.
    pub replay: Option<Replay>,
}

impl Known {
    /// Reads what was added since.
    ///
    /// # Errors
    /// The browser's.
    pub async fn refreshed(self, connection: &Connection) -> Result<Self, DiskError> {
        let mut known = self;
        loop {
            let reuses_rows = !known.tables.is_empty();
            let (stamp, mut tables) =
                rows::read_at_once(connection, known.tables, Stamp::request).await?;
            if stamp == known.stamp || !reuses_rows {
                tables.snapshots = Vec::from_iter(tables.snapshots.pop());
                let replay = known.replay.filter(|_| stamp == known.stamp);
                return Ok(Self {
                    stamp,
                    tables,
                    replay,
                });
            }
            known = Self::default();
        }
    }

    /// Reads what is stored, and reuses these rows if they are still valid. `whose` gets the stamp found on
    /// the disk and returns the stamp that these rows must have.
    pub async fn completed(
        self,
        reading: &TransactionRef<'_>,
        whose: impl FnOnce(Stamp) -> Stamp,
    ) -> Result<Self, DiskError> {
        let (mut stamp, mut replay) = (Stamp::default(), self.replay);
        let holds = async {
            stamp = Stamp::request(reading)?.await?;
            let holds = self.stamp == whose(stamp);
            replay.take_if(|_| !holds);
            Ok(holds)
        };
        let tables = rows::read(reading, self.tables, holds).await?;
        Ok(Self {
            stamp,
            tables,
            replay,
        })
    }

    /// Replays the rows, so that a node of this cluster can continue from them.
    pub fn replay_ahead(&mut self, cluster: ClusterId, node: NodeId) {
        let mut replay = self.replay.take().unwrap_or(Replay::new(cluster, node));
        // If a row is damaged, the next host finds that again and reports it.
        self.replay = replay.follow(&self.tables).is_ok().then_some(replay);
    }

    pub fn is_too_large(&self) -> bool {
        let Tables { records, snapshots } = &self.tables;
        let rows = records.iter().chain(snapshots);
        rows.map(|(_, bytes)| bytes.len()).sum::<usize>() > KNOWN_MAX
    }
}

impl Stamp {
    pub fn request(transaction: &TransactionRef<'_>) -> Result<Pending<Self>, DiskError> {
        let owner = transaction.object_store(OWNER)?;
        let epoch = owner.get::<f64, &str, _>(EPOCH).primitive()?;
        let rewritten = owner.get::<f64, &str, _>(REWRITTEN).primitive()?;
        Ok(Box::pin(async {
            let (epoch, rewritten) = try_join(epoch, rewritten).await?;
            Ok(Self {
                epoch: epoch.map_or(Ok(0), whole)?,
                rewritten: rewritten.map_or(Ok(0), whole)?,
            })
        }))
    }

    /// The stamp of the previous host.
    pub fn before(self) -> Self {
        Self {
            epoch: self.epoch.saturating_sub(1),
            ..self
        }
    }
}

/// Invalidates everything that was read before this transaction.
pub fn note_rewritten(transaction: &TransactionRef<'_>) -> Result<(), Error> {
    let number = (js_sys::Math::random() * Number::MAX_SAFE_INTEGER).floor();
    let owner = transaction.object_store(OWNER)?;
    let _put = owner.put(number).with_key(REWRITTEN).primitive()?;
    Ok(())
}
