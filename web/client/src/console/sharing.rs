//! The console's calls for what others can open: saved runs and links.

use js_sys::Object;
use wasm_bindgen::JsValue;

use super::method;
use super::results::{done, file};
use crate::cluster::Cluster;
use model::ApiError;

/// # Errors
/// The browser's.
pub fn install(api: &Object, cluster: &Cluster) -> Result<(), JsValue> {
    method(api, cluster, "exportRun", |me, _| async move {
        file(me.runs.export().await?)
    })?;
    method(api, cluster, "openRun", |me, args| async move {
        done(me.runs.open(&args.blob(0, "file")?).await)
    })?;
    method(api, cluster, "closeRun", |me, _| async move {
        done(me.runs.close())
    })?;
    method(api, cluster, "shareLink", |me, args| async move {
        args.check_names(0, &["experiment"])?;
        let experiment = args.option(0, "experiment")?;
        let name = match experiment.is_undefined() {
            true => None,
            false => Some(experiment.as_string().ok_or_else(|| {
                ApiError::bad_argument("experiment must be the name of an experiment.")
            })?),
        };
        Ok(me.kind.link(name.as_deref()).await?.into())
    })
}
