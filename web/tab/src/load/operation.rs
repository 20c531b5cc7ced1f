//! Runs one operation of a load or a measurement. Only this module calls the cluster for them,
//! whether it consists of tabs or is etcd.

use crate::data::store::Store;
use model::experiments::load::OperationKind;
use model::experiments::load::plan::Operation;
use model::{ApiError, CallOptions, Consistency};

/// Runs the operation. Returns whether a write had an effect.
pub async fn perform(
    store: &dyn Store,
    operation: Operation,
    timeout_ms: f64,
) -> Result<bool, ApiError> {
    let Operation {
        kind,
        key,
        value,
        expected,
    } = operation;
    let consistency = match kind {
        OperationKind::StaleGet => Consistency::Stale,
        _ => Consistency::Linearizable,
    };
    let options = CallOptions {
        timeout_ms,
        consistency,
        ..CallOptions::default()
    };
    let written = match kind {
        OperationKind::Get | OperationKind::StaleGet => {
            return store.get(&key, options).await.map(|_| false);
        }
        OperationKind::Put => store.put(&key, value, options).await,
        OperationKind::Cas => store.cas(&key, expected, value, options).await,
        OperationKind::Delete => store.delete(&key, options).await,
    };
    written.map(|written| written.effect)
}
