//! Finds out whether a stale read has returned an old value.

use bytes::Bytes;

use super::requests::asked_node;
use super::result::quoted;
use crate::state::live::Client;
use model::{CallOptions, Consistency};
use view_model::stale_read::Lag;

/// How long the result waits for the node that is ahead, in milliseconds.
const TIMEOUT_MS: f64 = 1_000.0;

/// If a node that is ahead has another value than `found`, returns the sentences that say so. `node` has answered the read.
///
/// The second read is a stale one too, so it needs no majority, and adds nothing to the log.
pub async fn newer_value(
    client: Client,
    key: &str,
    node: Option<u64>,
    found: Option<Bytes>,
) -> Option<String> {
    let cluster = client.cluster();
    let lag = Lag::of(&cluster.kind.status(), node.unwrap_or(asked_node(client)))?;
    let options = CallOptions {
        node: Some(lag.ahead),
        consistency: Consistency::Stale,
        timeout_ms: TIMEOUT_MS,
        ..CallOptions::default()
    };
    let newer = cluster.data.get(key, options).await.ok()?;
    (newer != found).then(|| lag.sentences(newer.as_deref().map(quoted)))
}
