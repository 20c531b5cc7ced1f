//! `window.tabraft`: the console API. Every call returns a promise. It rejects with an `Error` that
//! has a `code`, and also a `node` if repeating the call would continue with that node.
//!
//! - [`data`], [`replicas`], [`members`], [`judge`], [`bench`], [`load`], [`moving`], [`sharing`],
//!   [`reset`], [`time`]: the calls
//! - [`arguments`]: their arguments; [`results`]: their results

mod arguments;
mod bench;
mod data;
mod judge;
mod load;
mod members;
mod moving;
mod replicas;
mod reset;
mod results;
mod sharing;
mod time;

use std::future::ready;

use futures_util::future::LocalBoxFuture;
use js_sys::{Array, Object, Promise, Proxy, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, future_to_promise, spawn_local};

use self::arguments::Arguments;
use super::cluster::Cluster;
use super::control::Control;
use model::ApiError;

type Outcome = Result<JsValue, ApiError>;

/// Puts the API on `window`.
///
/// # Errors
/// The browser's.
pub fn install(cluster: &Cluster) -> Result<(), JsValue> {
    let api = Object::new();
    let page = cluster.page;
    let ready = future_to_promise(async move {
        page.ready().await.map_err(|error| thrown(&error))?;
        Ok(JsValue::UNDEFINED)
    });
    // The page shows the error, and scripts that await this promise get it as well. Handle it here
    // in case there are none.
    let shown = JsFuture::from(ready.clone());
    spawn_local(async move { drop(shown.await) });
    Reflect::set(&api, &"ready".into(), &ready)?;
    data::install(&api, cluster)?;
    replicas::install(&api, cluster)?;
    members::install(&api, cluster)?;
    judge::install(&api, cluster)?;
    bench::install(&api, cluster)?;
    moving::install(&api, cluster)?;
    load::install(&api, cluster)?;
    sharing::install(&api, cluster)?;
    reset::install(&api, cluster)?;
    time::install(&api, cluster)?;
    Reflect::set(&js_sys::global(), &"tabraft".into(), &api)?;
    // Some scripts are loaded earlier, and wait for this.
    if let Some(window) = web_sys::window() {
        window.dispatch_event(&web_sys::Event::new("tabraft")?)?;
    }
    Ok(())
}

/// A call without its type, so that the program contains what handles promises only once.
type Call = dyn Fn(Cluster, Arguments) -> LocalBoxFuture<'static, Outcome>;

fn method<F, R>(api: &Object, cluster: &Cluster, name: &'static str, run: F) -> Result<(), JsValue>
where
    F: Fn(Cluster, Arguments) -> R + 'static,
    R: Future<Output = Outcome> + 'static,
{
    let run: Box<Call> = Box::new(move |me, args| Box::pin(run(me, args)));
    add(api, *cluster, name, run)
}

/// The same for a call that needs control of the nodes.
fn node_method<F, R>(
    api: &Object,
    cluster: &Cluster,
    name: &'static str,
    run: F,
) -> Result<(), JsValue>
where
    F: Fn(&'static Control, Arguments) -> R + 'static,
    R: Future<Output = Outcome> + 'static,
{
    let run: Box<Call> = Box::new(move |me, args| match me.kind.control() {
        Some(control) => Box::pin(run(control, args)),
        None => Box::pin(ready(Err(me.page.unsupported(name)))),
    });
    add(api, *cluster, name, run)
}

fn add(api: &Object, me: Cluster, name: &'static str, run: Box<Call>) -> Result<(), JsValue> {
    let function = variadic(move |arguments| {
        let result = run(me, Arguments(arguments, name));
        future_to_promise(async move { result.await.map_err(|error| thrown(&error)) })
    })?;
    Reflect::set(api, &name.into(), &function)?;
    Ok(())
}

/// A JavaScript function with any number of arguments. It is made without evaluating text, which
/// the page's content security policy forbids. It lives as long as the page.
fn variadic(call: impl Fn(Array) -> Promise + 'static) -> Result<JsValue, JsValue> {
    let apply = Closure::<dyn Fn(JsValue, JsValue, Array) -> Promise>::new(
        move |_target, _this, arguments| call(arguments),
    );
    let apply = apply.into_js_value();
    let traps = Object::new();
    Reflect::set(&traps, &"apply".into(), &apply)?;
    Ok(Proxy::new(&apply, &traps).into())
}

/// The `Error` that a promise rejects with.
fn thrown(error: &ApiError) -> JsValue {
    let thrown = js_sys::Error::new(&error.message);
    let node = error.node.map(|node| ("node", results::number(node)));
    for (name, value) in [("code", error.code.name().into())].into_iter().chain(node) {
        if let Err(failed) = Reflect::set(&thrown, &name.into(), &value) {
            web_sys::console::error_1(&failed);
        }
    }
    thrown.into()
}

/// Opens the cluster that the page's URL names, and puts the API on `window`. If that fails, the
/// console says why.
pub fn open() -> Cluster {
    let cluster = Cluster::open();
    if let Err(error) = install(&cluster) {
        web_sys::console::error_2(&"tabraft: could not set up the console API:".into(), &error);
    }
    cluster
}
