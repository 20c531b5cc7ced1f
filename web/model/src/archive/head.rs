//! The archive's head, and how it is stored.

use serde::{Deserialize, Serialize};
use tabraft::frame::{self, FrameError, Kind};
use tabraft::wire::{ClusterId, NodeId};

use super::Swap;

/// The version of the head's format. It doesn't follow that of WAL records.
const VERSION: u8 = 2;

/// Says what the archive has. An archive without a head is lost.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Head {
    /// New after each loss: the node that noticed it, its epoch, and the number of its request.
    pub fill: (NodeId, u64, u64),
    /// `None` until it is complete again.
    pub content: Option<Content>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Content {
    pub cluster: ClusterId,
    /// Nodes with lower ids are shut out, because a restore has replaced them.
    pub first_id: NodeId,
    /// In case the cluster's record is lost.
    pub voters: Vec<NodeId>,
    pub snapshot_index: u64,
    pub last_index: u64,
    pub last_seq: u64,
    pub bytes: u64,
    /// The leader and the term that the last writer knew.
    pub leader: NodeId,
    pub term: u64,
}

impl Head {
    pub fn encode(&self) -> Vec<u8> {
        frame::encode_version(Kind::Record, VERSION, self)
    }

    /// `None` if the bytes are damaged.
    ///
    /// # Errors
    /// If they are intact, but in an unknown format. Such an archive isn't lost, and must stay as it is.
    pub fn decode(bytes: &[u8]) -> Result<Option<Self>, FrameError> {
        match frame::decode_version(Kind::Record, VERSION, bytes) {
            Err(
                error
                @ (FrameError::Newer { .. } | FrameError::Older { .. } | FrameError::Contents),
            ) => Err(error),
            result => Ok(result.ok()),
        }
    }

    /// Only a new snapshot replaces rows.
    pub fn has_rows_of(&self, earlier: &Self) -> bool {
        let snapshot = |head: &Self| {
            head.content
                .as_ref()
                .map(|content| (content.cluster, content.snapshot_index))
        };
        self.fill == earlier.fill && snapshot(self) == snapshot(earlier)
    }

    /// Refuses all ids below `first_id`, and names as many new voters.
    pub(super) fn shut_out(&self, content: &Content, first_id: NodeId, voters: u64) -> Swap {
        let voters = Vec::from_iter(first_id..first_id + voters);
        Swap {
            expected: Some(self.clone()),
            head: self.with(Content {
                first_id,
                voters,
                ..*content
            }),
            batch: None,
            last_entry: None,
        }
    }

    pub(super) fn with(&self, content: Content) -> Self {
        Self {
            fill: self.fill,
            content: Some(content),
        }
    }
}

#[test]
fn a_damaged_head_is_lost_and_a_newer_one_is_refused() {
    let head = Head {
        fill: (1, 2, 3),
        content: None,
    };
    for at in 0..head.encode().len() {
        let mut damaged = head.encode();
        damaged[at] ^= 1;
        assert_eq!(Head::decode(&damaged), Ok(None));
    }
    assert!(Head::decode(&frame::encode_version(Kind::Record, VERSION + 1, &head)).is_err());
    assert_eq!(Head::decode(&head.encode()), Ok(Some(head)));
}
