//! `window.tabraft`: the console API. Every call returns a promise. It rejects with an `Error` that
//! has a `code`, and also a `node` if repeating the call would continue with that node.
//!
//! `arguments.rs` reads their arguments, and `results.rs` makes their results. The other files have the calls.

mod activity;
mod archive;
mod arguments;
mod data;
mod endurance;
mod history;
mod load;
mod measure;
mod members;
mod moving;
mod page;
mod replicas;
mod results;
mod running_time;
mod time;

use std::future::ready;

use futures_util::future::LocalBoxFuture;
use js_sys::{Array, Object, Promise, Proxy, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, future_to_promise, spawn_local};

use self::arguments::Arguments;
use super::cluster::Cluster;
use super::control::Control;
use crate::error::warn_if_failed;
use model::{Actor, ApiError, ClusterAction};

type Outcome = Result<JsValue, ApiError>;

/// A call without its type, so that the program contains what handles promises only once.
type Call = Box<dyn Fn(Arguments) -> LocalBoxFuture<'static, Outcome>>;

/// The object `window.tabraft`, while it is being filled.
struct Api {
    cluster: Cluster,
    object: Object,
}

impl Api {
    fn add<R>(&self, name: &'static str, run: impl Fn(Cluster, Arguments) -> R + 'static)
    where
        R: Future<Output = Outcome> + 'static,
    {
        let cluster = self.cluster;
        self.insert(name, Box::new(move |args| Box::pin(run(cluster, args))));
    }

    /// The same for a call that needs control of the nodes.
    fn add_for_nodes<R>(
        &self,
        name: &'static str,
        run: impl Fn(&'static Control, Arguments) -> R + 'static,
    ) where
        R: Future<Output = Outcome> + 'static,
    {
        let Cluster { kind, page, .. } = self.cluster;
        let call: Call = Box::new(move |args| match kind.control() {
            Some(control) => Box::pin(run(control, args)),
            None => Box::pin(ready(Err(page.unsupported(name)))),
        });
        self.insert(name, call);
    }

    /// Adds a call that carries out the action which `read` makes of its arguments, and returns nothing.
    fn add_action(
        &self,
        name: &'static str,
        read: fn(&Arguments) -> Result<ClusterAction, ApiError>,
    ) {
        self.add_for_nodes(name, move |me, args| async move {
            me.act(Actor::Script, read(&args)?).await?;
            Ok(JsValue::UNDEFINED)
        });
    }

    fn insert(&self, name: &'static str, call: Call) {
        let page = self.cluster.page;
        let function = variadic(move |arguments| {
            // Some calls need only the cluster's name, and don't wait for `ready`.
            if let Err(error) = page.check_target() {
                return Promise::reject(&thrown(&error));
            }
            let result = call(Arguments(arguments));
            future_to_promise(async move { result.await.map_err(|error| thrown(&error)) })
        });
        set(&self.object, name, &function);
    }
}

fn set(object: &JsValue, name: &str, value: &JsValue) {
    warn_if_failed(
        "set a property",
        Reflect::set(object, &name.into(), value).map(drop),
    );
}

/// A JavaScript function with any number of arguments. It is made without evaluating text, which
/// the page's content security policy forbids. It lives as long as the page.
fn variadic(call: impl Fn(Array) -> Promise + 'static) -> JsValue {
    let apply = Closure::<dyn Fn(JsValue, JsValue, Array) -> Promise>::new(
        move |_target, _this, arguments| call(arguments),
    );
    let apply = apply.into_js_value();
    let traps = Object::new();
    set(&traps, "apply", &apply);
    Proxy::new(&apply, &traps).into()
}

/// The `Error` that a promise rejects with.
fn thrown(error: &ApiError) -> JsValue {
    let thrown = js_sys::Error::new(&match &error.remedy {
        Some(call) => format!("{} In a script, call tabraft.{call}.", error.message),
        None => error.message.clone(),
    });
    set(&thrown, "code", &error.code.name().into());
    if let Some(node) = error.node {
        set(&thrown, "node", &results::number(node));
    }
    thrown.into()
}

/// Opens the cluster that the page's URL names, and puts the API on `window`.
pub fn open() -> Cluster {
    running_time::install();
    let (cluster, object) = (Cluster::open(), Object::new());
    let ready = future_to_promise(async move {
        cluster.page.ready().await.map_err(|error| thrown(&error))?;
        drop(cluster.page.preparing.lock().await);
        Ok(JsValue::UNDEFINED)
    });
    // The page shows the error, and scripts that await this promise get it as well. Handle it here in
    // case there are none.
    let shown = JsFuture::from(ready.clone());
    spawn_local(async move { drop(shown.await) });
    set(&object, "ready", &ready);
    let api = Api { cluster, object };
    data::install(&api);
    replicas::install(&api);
    members::install(&api);
    archive::install(&api);
    history::install(&api);
    moving::install(&api);
    load::install(&api);
    measure::install(&api);
    page::install(&api);
    time::install(&api);
    set(&js_sys::global(), "tabraft", &api.object);
    for (name, install) in [
        ("tabraftEndurance", endurance::install as fn(&Api)),
        ("tabraftActivity", activity::install),
    ] {
        let api = Api {
            cluster,
            object: Object::new(),
        };
        install(&api);
        set(&js_sys::global(), name, &api.object);
    }
    // Some scripts are loaded earlier, and wait for this.
    if let (Some(window), Ok(event)) = (web_sys::window(), web_sys::Event::new("tabraft")) {
        warn_if_failed(
            "announce the console API",
            window.dispatch_event(&event).map(drop),
        );
    }
    cluster
}
