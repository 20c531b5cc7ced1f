//! The console's calls for members, and for snapshots as files.

use js_sys::{Array, Object};
use wasm_bindgen::JsValue;

use super::arguments::{Arguments, Options, TIMED};
use super::node_method as method;
use super::results::{done, file, number, object};
use crate::cluster::Cluster;
use crate::cluster::nodes::members::MEMBERS_TIMEOUT_MS;
use crate::cluster::nodes::snapshots::SNAPSHOT_TIMEOUT_MS;
use crate::deadline::Deadline;
use model::ApiError;
use model::settings::NODES_MAX;

const ADD: Options = Options {
    decisive: &["learner"],
    other: &["timeoutMs"],
    optional: false,
};
const EXPORT: Options = Options {
    decisive: &["node"],
    other: &["timeoutMs"],
    optional: false,
};
const RESTORE: Options = Options {
    decisive: &["cluster", "nodes"],
    other: &[],
    optional: false,
};

/// # Errors
/// The browser's.
pub fn install(api: &Object, cluster: &Cluster) -> Result<(), JsValue> {
    method(api, cluster, "addNode", |me, args| async move {
        // The id may be left out.
        let (id, options) = match args.0.get(0) {
            first if first.is_object() => (None, 0),
            first if first.is_undefined() || first.is_null() => (None, 1),
            _ => (Some(args.node(0, "id")?), 1),
        };
        args.heed(options, &ADD)?;
        let learner = args.flag(options, "learner")?.unwrap_or(false);
        let deadline = args.deadline(options, MEMBERS_TIMEOUT_MS)?;
        Ok(number(me.add_node_by(id, learner, deadline).await?))
    })?;
    method(api, cluster, "promote", |me, args| async move {
        let (id, deadline) = (args.node(0, "id")?, members_deadline(&args, 1)?);
        done(me.promote_checked(id, deadline).await)
    })?;
    method(api, cluster, "removeNode", |me, args| async move {
        let (id, deadline) = (args.node(0, "id")?, members_deadline(&args, 1)?);
        done(me.remove_node_by(id, deadline).await)
    })?;
    method(api, cluster, "replace", |me, args| async move {
        let (id, deadline) = (args.node(0, "id")?, members_deadline(&args, 1)?);
        Ok(number(me.replace_by(id, deadline).await?))
    })?;
    method(api, cluster, "transferLeader", |me, args| async move {
        let (id, deadline) = (args.node(0, "id")?, members_deadline(&args, 1)?);
        done(me.transfer_leader_by(id, deadline).await)
    })?;
    method(api, cluster, "snapshot", |me, args| async move {
        args.heed(1, &TIMED)?;
        let id = args.node(0, "id")?;
        let deadline = args.deadline(1, SNAPSHOT_TIMEOUT_MS)?;
        let index = me.snapshot_checked(id, deadline).await?;
        object(&[("index", number(index))])
    })?;
    method(api, cluster, "exportSnapshot", |me, args| async move {
        args.heed(0, &EXPORT)?;
        let node = args.whole(0, "node", 1.0, 9e15)?.map(|id| id as u64);
        let deadline = args.deadline(0, SNAPSHOT_TIMEOUT_MS)?;
        let snapshot = me.export_snapshot_by(node, deadline).await?;
        file(snapshot.blob, snapshot.file_name)
    })?;
    method(api, cluster, "continueWithRest", |me, _| async move {
        let continued = me.continue_with_rest().await?;
        let nodes: Array = continued.nodes.iter().map(|it| number(*it)).collect();
        object(&[
            ("from", continued.from.map_or(JsValue::NULL, number)),
            ("keys", number(continued.keys)),
            ("nodes", nodes.into()),
        ])
    })?;
    method(api, cluster, "restore", |me, args| async move {
        let file = args.blob(0, "file")?;
        args.heed(1, &RESTORE)?;
        let name = args.option(1, "cluster")?;
        let name = name
            .as_string()
            .ok_or_else(|| ApiError::bad_argument("cluster must be the new cluster's name."))?;
        let nodes = args.whole(1, "nodes", 1.0, NODES_MAX as f64)?;
        let nodes = nodes.map(|nodes| nodes as u64);
        let restored = me.restore(file, &name, nodes).await?;
        object(&[
            ("cluster", restored.cluster.into()),
            ("url", restored.url.into()),
            ("index", number(restored.index)),
            ("keys", number(restored.keys)),
        ])
    })
}

fn members_deadline(args: &Arguments, at: u32) -> Result<Deadline, ApiError> {
    args.heed(at, &TIMED)?;
    args.deadline(at, MEMBERS_TIMEOUT_MS)
}
