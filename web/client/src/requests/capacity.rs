//! Refuses writes to a cluster that holds as much data as it can.

use tabraft::kv::Op;

use model::{ApiError, Code};

/// The maximum length of all keys and values. A snapshot of more than 1 GiB couldn't be read back.
const DATA_BYTES_MAX: u64 = 512 << 20;

/// Refuses a write that might enlarge a full cluster. `held` is the size of its data in bytes, as its leader last reported
/// it, so a cluster may exceed the limit by what is written in about a second.
///
/// # Errors
/// `CLUSTER_FULL`.
pub fn check(op: &Op, held: u64) -> Result<(), ApiError> {
    let added = match op {
        Op::Put { key, value } | Op::Cas { key, value, .. } => key.len() + value.len(),
        Op::Delete { .. } => return Ok(()),
    };
    if held.saturating_add(added as u64) <= DATA_BYTES_MAX {
        return Ok(());
    }
    let most = DATA_BYTES_MAX >> 20;
    Err(ApiError::new(
        Code::ClusterFull,
        format!(
            "The cluster can't hold more than {most} MiB of keys and values. Delete some to make \
             room. Nothing was written."
        ),
    ))
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn a_full_cluster_only_accepts_deletes() {
        let put = Op::Put {
            key: "key".into(),
            value: Bytes::from_static(b"value"),
        };
        assert_eq!(check(&put, DATA_BYTES_MAX - 8), Ok(()));
        for held in [DATA_BYTES_MAX - 7, u64::MAX] {
            let refused = check(&put, held).map_err(|error| error.code);
            assert_eq!(refused, Err(Code::ClusterFull));
        }
        let delete = Op::Delete { key: "key".into() };
        assert_eq!(check(&delete, u64::MAX), Ok(()));
    }
}
