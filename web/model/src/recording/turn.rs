//! Names for the turns of a node. The order of the record follows from them.
//!
//! In a turn, a node handles one input. Its host stamps each turn with a logical clock (Lamport,
//! 1978): the stamp is later than that of the turn before, and than that of the turn which sent the
//! message. Within these rules, it follows the host's clock, so it also spaces and labels the record.

use serde::{Deserialize, Serialize};
use tabraft::frame::FrameError;
use tabraft::wire::Envelope;

/// A reading of a logical clock, in 1,024ths of a Unix millisecond.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Stamp(u64);

impl Stamp {
    const PER_MS: f64 = 1_024.0;
    /// In the year 2248. A JavaScript number can hold all stamps before it.
    pub const MAX: Self = Self(1 << 53);

    pub fn from_ms(unix_ms: f64) -> Self {
        Self((unix_ms * Self::PER_MS) as u64)
    }

    pub fn ms(self) -> f64 {
        self.0 as f64 / Self::PER_MS
    }

    pub fn next(self) -> Self {
        Self(self.0.saturating_add(1))
    }
}

/// One turn of a node. Later turns are greater, whatever the clocks of its hosts say.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Turn {
    /// The owner epoch, which grows whenever the node is started.
    pub epoch: u64,
    pub stamp: Stamp,
}

impl Turn {
    /// The size of a turn behind an envelope.
    const BYTES: usize = 16;

    /// Comes after all turns of an epoch.
    pub fn end_of(epoch: u64) -> Self {
        Self {
            epoch,
            stamp: Stamp::MAX,
        }
    }

    /// Encodes an envelope for another node, followed by the turn that sends it.
    pub fn encode_with(self, envelope: &Envelope) -> Vec<u8> {
        let mut bytes = envelope.encode();
        bytes.extend_from_slice(&self.epoch.to_le_bytes());
        bytes.extend_from_slice(&self.stamp.0.to_le_bytes());
        bytes
    }

    /// Decodes an envelope, and the turn that sent it. Clients send no turn.
    ///
    /// # Errors
    /// What is wrong with the envelope.
    pub fn decode_with(bytes: &[u8]) -> Result<(Envelope, Option<Self>), FrameError> {
        match Envelope::decode(bytes) {
            Err(FrameError::Long { found, wanted }) if found - wanted == Self::BYTES => {
                let (envelope, rest) = bytes.split_at(wanted);
                let numbers = rest.as_chunks().0;
                let turn = Self {
                    epoch: u64::from_le_bytes(numbers[0]),
                    stamp: Stamp(u64::from_le_bytes(numbers[1])),
                };
                Ok((
                    Envelope::decode(envelope)?,
                    (turn.stamp < Stamp::MAX).then_some(turn),
                ))
            }
            alone => Ok((alone?, None)),
        }
    }
}

/// A turn of another node, which comes before a point.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    pub node: u64,
    pub turn: Turn,
}

/// The place of a node's status in the record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AsOf {
    /// The status was taken at the end of this turn.
    pub turn: Turn,
    /// How many entries at the end of the log weren't on the disk yet.
    pub unstored: u64,
    /// Whether the node may have later entries that it hasn't reported. Only the record can tell.
    #[serde(skip)]
    pub may_have_more: bool,
    /// Whether the node doesn't run, and its disk was damaged since it last started. Only the record can tell.
    #[serde(skip)]
    pub is_damaged: bool,
    /// The same for a node that still runs, and so hasn't read the damage.
    #[serde(skip)]
    pub has_unread_damage: bool,
}

#[test]
fn an_envelope_is_read_with_its_whole_turn_or_without_one() {
    use tabraft::wire::{Address, Body};
    let envelope = Envelope {
        cluster: 1,
        from: Address::Node(2),
        body: Body::Hello,
    };
    let turn = Turn {
        epoch: 3,
        stamp: Stamp::from_ms(1.8e12),
    };
    let bytes = turn.encode_with(&envelope);
    let readable = (0..=bytes.len()).filter_map(|end| Turn::decode_with(&bytes[..end]).ok());
    assert!(readable.eq([(envelope.clone(), None), (envelope.clone(), Some(turn))]));
    let too_late = Turn::end_of(3).encode_with(&envelope);
    assert_eq!(Turn::decode_with(&too_late), Ok((envelope, None)));
}
