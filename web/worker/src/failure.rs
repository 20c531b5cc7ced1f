//! Why a node can't run, or has stopped.

use wasm_bindgen::JsValue;

use browser::lock::LockError;
use model::{ApiError, Code};

pub fn forgotten(node: u64) -> ApiError {
    ApiError::new(
        Code::Forgotten,
        format!(
            "Node {node}'s disk is empty. It has forgotten its vote, so it must not return under \
             the same id."
        ),
    )
}

pub fn lock_lost() -> ApiError {
    ApiError::new(
        Code::LockLost,
        "Another tab or worker took this node's lock, so the node stopped here.",
    )
}

pub fn no_lock(error: LockError) -> ApiError {
    ApiError::new(Code::NoLocks, error.to_string())
}

pub fn no_channel(error: JsValue) -> ApiError {
    ApiError::new(
        Code::NoChannels,
        format!("This browser does not let tabraft use BroadcastChannel: {error:?}"),
    )
}
