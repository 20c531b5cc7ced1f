//! The console's `reset`.

use js_sys::Object;
use wasm_bindgen::JsValue;

use super::method;
use super::results::plain;
use crate::cluster::Cluster;

/// # Errors
/// The browser's.
pub fn install(api: &Object, cluster: &Cluster) -> Result<(), JsValue> {
    method(api, cluster, "reset", |me, args| async move {
        args.check_names(0, &["confirm"])?;
        match args.flag(0, "confirm")? {
            Some(true) => plain(&me.reset.delete_all().await?),
            // Without confirmation, only list what would be deleted.
            _ => plain(&me.reset.kept().await?),
        }
    })
}
