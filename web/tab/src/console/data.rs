//! The console's calls for reads, writes and the status.

use std::cell::Cell;
use std::rc::Rc;

use bytes::Bytes;
use js_sys::{Array, Reflect};
use serde::Serialize;
use tabraft::wire::SCAN_MAX;
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;

use super::arguments::{Arguments, READ, SCAN, WRITE};
use super::results::{done, effect, number, placed, plain, raw, settings, shown, unmade};
use super::{Api, Outcome};
use crate::kinds::facts::{NodeFacts, Value};
use model::{ApiError, Event, Recovery};

const EVENTS: &[&str] = &["index", "since"];

/// The conversion of a read's keys and values: to strings where possible, or always to bytes.
fn shape(args: &Arguments, at: u32) -> Result<fn(&[u8]) -> JsValue, ApiError> {
    Ok(if args.wants_bytes(at)? { raw } else { shown })
}

/// An event with what saved runs don't contain.
#[derive(Serialize)]
struct WholeEvent<'a> {
    #[serde(flatten)]
    event: &'a Event,
    code: Option<model::recording::event::EventCode>,
    #[serde(flatten)]
    recovery: Option<Recovery>,
    #[serde(skip_serializing_if = "Option::is_none")]
    fault: Option<model::DiskFault>,
    #[serde(rename = "problemCode", skip_serializing_if = "Option::is_none")]
    problem_code: Option<model::Code>,
}

pub fn install(api: &Api) {
    api.add("put", |me, args| async move {
        let (key, value) = (args.text(0, "key")?, args.bytes(1, "value")?);
        Ok(placed(
            me.data.put(&key, value, args.call(2, WRITE)?).await?,
        ))
    });
    api.add("get", |me, args| async move {
        let (call, shown) = (args.call(1, READ)?, shape(&args, 1)?);
        let value = me.data.get(&args.text(0, "key")?, call).await?;
        Ok(value.map_or(JsValue::NULL, |value| shown(&value)))
    });
    api.add("delete", |me, args| async move {
        let written = me
            .data
            .delete(&args.text(0, "key")?, args.call(1, WRITE)?)
            .await?;
        effect(written, "existed")
    });
    api.add("cas", |me, args| async move {
        let (key, value) = (args.text(0, "key")?, args.bytes(2, "value")?);
        let expected = match args.0.get(1) {
            none if none.is_null() || none.is_undefined() => None,
            _ => Some(args.bytes(1, "expected")?),
        };
        let call = args.call(3, WRITE)?;
        let written = me.data.cas(&key, expected, value, call).await?;
        effect(written, "swapped")
    });
    api.add("scan", |me, args| async move {
        let prefix = match args.0.get(0) {
            none if none.is_undefined() => String::new(),
            _ => args.text(0, "prefix")?,
        };
        let limit = args.whole(1, "limit", 1.0, SCAN_MAX.into())?;
        let limit = limit.map(|limit| limit as u32);
        let after = match args.option(1, "after")? {
            none if none.is_undefined() => Bytes::new(),
            key => Arguments(Array::of1(&key)).bytes(0, "after")?,
        };
        let (call, shown) = (args.call(1, SCAN)?, shape(&args, 1)?);
        let pairs = me.data.scan_after(&prefix, after, limit, call).await?;
        let rows = pairs.iter().map(|(key, value)| {
            let row = Array::of2(&shown(key), &shown(value));
            JsValue::from(row)
        });
        Ok(rows.collect::<Array>().into())
    });
    api.add("status", |me, _| async move {
        let status = plain(&me.fresh_status().await?)?;
        with_facts(status, &me.kind.facts())
    });
    api.add_for_nodes("traffic", |me, _| async move { plain(&me.traffic()) });
    api.add("watch", |me, args| async move {
        let called = args.function(0, "changed")?;
        let watch = me.data.watch(Rc::new(move || {
            if let Err(error) = called.call0(&JsValue::UNDEFINED) {
                web_sys::console::error_1(&error);
            }
        }));
        let watch = Rc::new(Cell::new(Some(watch.await?)));
        // The watch continues until it is ended, even if the script doesn't keep the function that
        // ends it.
        std::mem::forget(watch.clone());
        let end = Closure::<dyn Fn()>::new(move || drop(watch.take()));
        Ok(end.into_js_value())
    });
    api.add("signIn", |me, args| async move {
        let (name, password) = (args.text(0, "name")?, args.text(1, "password")?);
        done(me.kind.sign_in(&name, &password).await)
    });
    api.add("events", |me, args| async move {
        args.check_names(0, EVENTS)?;
        if let Some(index) = args.whole(0, "index", 1.0, 9e15)? {
            return plain(&me.control()?.nodes.steps(index as u64).await?);
        }
        let since = args.whole(0, "since", 0.0, 9e15)?;
        let events = me.page.events.since(since.unwrap_or(0.0) as u64);
        let whole = events.iter().map(|event| WholeEvent {
            event,
            code: event.code,
            recovery: event.recovery,
            fault: event.fault,
            problem_code: event.problem_code,
        });
        plain(&whole.collect::<Vec<_>>())
    });
    api.add("entry", |me, args| async move {
        plain(&me.control()?.nodes.entry(args.node(0, "index")?).await?)
    });
    api.add("settings", |me, _| async move { settings(&me) });
}

/// Adds the facts that aren't part of a status, in the order of the nodes.
fn with_facts(status: JsValue, all: &[NodeFacts]) -> Outcome {
    let nodes = Reflect::get(&status, &"nodes".into()).map_err(unmade)?;
    for (node, of_one) in Array::from(&nodes).iter().zip(all) {
        Reflect::set(&node, &"name".into(), &of_one.name.as_str().into()).map_err(unmade)?;
        for fact in &of_one.facts {
            let value = match &fact.value {
                Value::Text(text) => text.into(),
                Value::Number(value) | Value::Bytes(value) => number(*value),
            };
            Reflect::set(&node, &fact.field.into(), &value).map_err(unmade)?;
        }
    }
    Ok(status)
}
