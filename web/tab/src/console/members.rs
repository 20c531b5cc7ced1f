//! The console's calls for members, and for snapshots as files.

use js_sys::Array;
use wasm_bindgen::JsValue;

use super::Api;
use super::arguments::{Arguments, TIMED};
use super::results::{file, number, object};
use crate::control::act::Answer;
use crate::control::{Control, snapshots};
use model::api::status::NODES_MAX;
use model::{Actor, ApiError, ClusterAction};

const ADD: &[&str] = &["learner", "timeoutMs"];
const EXPORT: &[&str] = &["node", "timeoutMs"];
const RESTORE: &[&str] = &["cluster", "nodes", "archive"];

pub fn install(api: &Api) {
    api.add_for_nodes("addNode", |me, args| async move {
        // The id may be left out.
        let (id, options) = match args.0.get(0) {
            first if first.is_object() => (None, 0),
            first if first.is_undefined() || first.is_null() => (None, 1),
            _ => (Some(args.node(0, "id")?), 1),
        };
        args.check_names(options, ADD)?;
        let learner = args.flag(options, "learner")?.unwrap_or(false);
        let timeout_ms = args.timeout_ms(options, me.members.default_timeout_ms())?;
        let add = ClusterAction::Add { id, learner };
        Ok(number(
            me.act_within(Actor::Script, add, Some(timeout_ms))
                .await?
                .number()?,
        ))
    });
    api.add_for_nodes("promote", |me, args| {
        change(me, args, ClusterAction::Promote)
    });
    api.add_for_nodes("removeNode", |me, args| {
        change(me, args, ClusterAction::Remove)
    });
    api.add_for_nodes("replace", |me, args| {
        change(me, args, ClusterAction::Replace)
    });
    api.add_for_nodes("transferLeader", |me, args| {
        change(me, args, ClusterAction::TransferLeader)
    });
    api.add_for_nodes("snapshot", |me, args| async move {
        args.check_names(1, TIMED)?;
        let id = args.node(0, "id")?;
        let timeout_ms = args.timeout_ms(1, snapshots::TIMEOUT_MS)?;
        let index = me
            .act_within(Actor::Script, ClusterAction::Snapshot(id), Some(timeout_ms))
            .await?
            .number()?;
        object(&[("index", number(index))])
    });
    api.add_for_nodes("exportSnapshot", |me, args| async move {
        args.check_names(0, EXPORT)?;
        let node = args.whole(0, "node", 1.0, 9e15)?.map(|id| id as u64);
        let timeout_ms = args.timeout_ms(0, snapshots::TIMEOUT_MS)?;
        file(me.snapshots.export(node, timeout_ms).await?.file)
    });
    api.add_for_nodes("continueWithRest", |me, _| async move {
        let Answer::Continued(continued) = me
            .act(Actor::Script, ClusterAction::ContinueWithRest)
            .await?
        else {
            return Err(ApiError::wrong_answer());
        };
        let from = continued.from;
        let nodes: Array = continued.nodes.iter().map(|it| number(*it)).collect();
        object(&[
            ("from", from.map_or(JsValue::NULL, |disk| number(disk.node))),
            ("index", number(from.map_or(0, |disk| disk.index))),
            ("keys", number(from.map_or(0, |disk| disk.keys))),
            ("nodes", nodes.into()),
        ])
    });
    api.add_for_nodes("restore", |me, args| async move {
        let file = args.blob(0, "file")?;
        args.check_names(1, RESTORE)?;
        let name = args.option(1, "cluster")?;
        let name = name
            .as_string()
            .ok_or_else(|| ApiError::bad_argument("cluster must be the new cluster's name."))?;
        let nodes = args.whole(1, "nodes", 1.0, NODES_MAX as f64)?;
        let nodes = nodes.map(|nodes| nodes as u64);
        let restored = me
            .restore_backup(file, &name, nodes, args.flag(1, "archive")?)
            .await?;
        object(&[
            ("cluster", restored.cluster.into()),
            ("url", restored.url.into()),
            ("index", number(restored.index)),
            ("keys", number(restored.keys)),
        ])
    });
}

/// A call with an id and a timeout. Only a replacement has a result: the new node.
async fn change(
    control: &'static Control,
    args: Arguments,
    action: fn(u64) -> ClusterAction,
) -> super::Outcome {
    let action = action(args.node(0, "id")?);
    args.check_names(1, TIMED)?;
    let timeout_ms = args.timeout_ms(1, control.members.default_timeout_ms())?;
    let has_result = matches!(action, ClusterAction::Replace(_));
    let answer = control
        .act_within(Actor::Script, action, Some(timeout_ms))
        .await?;
    Ok(answer
        .node()
        .filter(|_| has_result)
        .map_or(JsValue::UNDEFINED, number))
}
