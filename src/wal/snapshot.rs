//! Snapshots. Each holds the state machine and the membership at one index.

use serde::{Deserialize, Serialize};

use crate::frame::{self, FrameError, Kind};
use crate::kv::Store;
use crate::kv::store::StoreImage;
use crate::wire::{ClusterId, Membership};

/// A complete state machine. It replaces the log up to `index`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Snapshot {
    pub cluster: ClusterId,
    /// Index and term of the last entry it covers.
    pub index: u64,
    pub term: u64,
    pub membership: Membership,
    pub store: Store,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Image {
    cluster: ClusterId,
    index: u64,
    term: u64,
    membership: Membership,
    store: StoreImage,
}

impl Snapshot {
    pub fn encode(&self) -> Vec<u8> {
        frame::encode(Kind::Snapshot, &self.image())
    }

    pub(super) fn image(&self) -> Image {
        Image {
            cluster: self.cluster,
            index: self.index,
            term: self.term,
            membership: self.membership.clone(),
            store: self.store.image(),
        }
    }

    /// Decodes a snapshot. Never panics, whatever the bytes are.
    ///
    /// # Errors
    /// What is wrong with the bytes. [`FrameError::Contents`] also if the pairs don't match their
    /// digest or the membership is invalid.
    pub fn decode(bytes: &[u8]) -> Result<Self, FrameError> {
        Self::of_image(frame::decode(Kind::Snapshot, bytes)?)
    }

    /// The snapshot of a node that is about to join a cluster. It lies before the first entry
    /// and has no members.
    pub fn nothing(cluster: ClusterId) -> Self {
        Self {
            cluster,
            index: 0,
            term: 0,
            membership: Membership::default(),
            store: Store::default(),
        }
    }

    pub fn is_nothing(&self) -> bool {
        self.index == 0
    }

    pub(super) fn of_image(image: Image) -> Result<Self, FrameError> {
        let snapshot = Self {
            cluster: image.cluster,
            index: image.index,
            term: image.term,
            membership: image.membership,
            store: Store::restore(image.store).ok_or(FrameError::Contents)?,
        };
        let sound = snapshot.index > 0 && snapshot.term > 0 && snapshot.membership.is_sound();
        (sound || snapshot == Self::nothing(snapshot.cluster))
            .then_some(snapshot)
            .ok_or(FrameError::Contents)
    }
}

/// The beginning of an encoded snapshot. Reading it copies no pairs, however many there are.
pub struct Outline<'a> {
    pub index: u64,
    pub term: u64,
    pub membership: Membership,
    pub keys: u64,
    pairs: &'a [u8],
}

impl<'a> Outline<'a> {
    /// Doesn't verify the checksum: [`frame::open`] does that. Never panics, whatever the bytes are.
    pub fn new(bytes: &'a [u8]) -> Option<Self> {
        Self::of_image(bytes.get(frame::HEADER..)?)
    }

    pub(super) fn of_image(image: &'a [u8]) -> Option<Self> {
        type Fields = (ClusterId, u64, u64, Membership, u64);
        let ((_, index, term, membership, keys), pairs) =
            postcard::take_from_bytes::<Fields>(image).ok()?;
        Some(Self {
            index,
            term,
            membership,
            keys,
            pairs,
        })
    }

    /// The pairs, in key order.
    pub fn pairs(&self) -> impl Iterator<Item = (&'a str, &'a [u8])> {
        let mut rest = self.pairs;
        (0..self.keys).map_while(move |_| {
            let pair;
            (pair, rest) = postcard::take_from_bytes(rest).ok()?;
            Some(pair)
        })
    }
}

/// Encodes a snapshot of `store`, at this index and term.
pub fn encode(
    cluster: ClusterId,
    (index, term): (u64, u64),
    membership: Membership,
    store: &Store,
) -> Vec<u8> {
    let image = Image {
        cluster,
        index,
        term,
        membership,
        store: store.image(),
    };
    frame::encode(Kind::Snapshot, &image)
}
