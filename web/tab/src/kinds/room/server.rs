//! The room's program, as `www/room/page.js` offers it.

use std::cell::RefCell;
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;
use js_sys::{Array, Object, Reflect};
use serde::Deserialize;
use wasm_bindgen::prelude::*;

use model::{ApiError, Code};
use storage::registry::remote::Remote;

#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Room {
    pub cluster: String,
    pub code: String,
    /// Where people join.
    pub url: String,
    pub tick_ms: u64,
    /// This device's name.
    pub me: String,
    pub is_teacher: bool,
    /// Whether this is the device's oldest page, which runs its nodes.
    pub is_first: bool,
    /// If not, the rest is what was last known.
    pub is_connected: bool,
    /// In the order in which they came.
    pub devices: Vec<Device>,
}

#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Device {
    pub name: String,
    /// Such as "iPhone". `None` while it is away.
    pub kind: Option<String>,
    pub is_teacher: bool,
    pub round_trip_ms: Option<f64>,
    /// All ids that it ever had.
    pub nodes: Vec<u64>,
}

impl Device {
    pub fn is_present(&self) -> bool {
        self.kind.is_some()
    }
}

impl Room {
    /// The device that has a node's disk.
    pub fn owner(&self, id: u64) -> Option<&Device> {
        self.devices.iter().find(|it| it.nodes.contains(&id))
    }

    pub fn own_nodes(&self) -> &[u64] {
        let me = self.devices.iter().find(|it| it.name == self.me);
        me.map_or(&[], |it| &it.nodes)
    }
}

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = tabraftRoom, js_name = ask, catch)]
    async fn ask_room(ask: JsValue) -> Result<JsValue, JsValue>;
}

thread_local! {
    static ROOM: RefCell<Option<Rc<Room>>> = const { RefCell::new(None) };
}

fn field(of: &JsValue, name: &str) -> JsValue {
    Reflect::get(of, &name.into()).unwrap_or_default()
}

fn offered(name: &str) -> JsValue {
    field(&field(&js_sys::global(), "tabraftRoom"), name)
}

/// Updates [`room`] from what the page's script knows.
pub(super) fn read_room() {
    if let Ok(mut room) = serde_wasm_bindgen::from_value::<Room>(offered("state")) {
        room.devices
            .sort_unstable_by_key(|device| (device.name.len(), device.name.clone()));
        ROOM.set(Some(Rc::new(room)));
    }
}

pub(crate) fn room() -> Option<Rc<Room>> {
    ROOM.with_borrow(Clone::clone)
}

/// Whether the teacher is adding a node on this device.
pub(super) fn is_adding() -> bool {
    offered("additions").is_truthy()
}

/// Makes a request of `web/program/src/room/protocol.rs`.
pub(super) async fn ask(name: &str, arguments: &[JsValue]) -> Result<JsValue, ApiError> {
    let asked = async {
        if arguments.is_empty() {
            return ask_room(name.into()).await;
        }
        let ask = Object::new();
        Reflect::set(&ask, &name.into(), &arguments.iter().collect::<Array>())?;
        ask_room(ask.into()).await
    };
    asked.await.map_err(|error| {
        let text = |name| field(&error, name).as_string().unwrap_or_default();
        ApiError::new(Code::named(&text("code")), text("message"))
    })
}

/// Has a device make a call. The error names the device.
pub(super) async fn call(device: &str, name: &str, argument: JsValue) -> Result<JsValue, ApiError> {
    let call = [device.into(), name.into(), Array::of1(&argument).into()];
    ask("call", &call).await.map_err(|it| of_device(device, it))
}

/// Makes an error name the device that has failed, unless this one has lost its connection.
pub(super) fn of_device(device: &str, mut error: ApiError) -> ApiError {
    let named = format!("Device {device}");
    if room().is_some_and(|it| it.is_connected) && !error.message.starts_with(&named) {
        error.message = format!("{named}: {}", error.message);
    }
    error
}

pub(super) struct Server;

impl Remote for Server {
    fn known(&self) -> JsValue {
        field(&offered("state"), "record")
    }

    fn read(&self) -> LocalBoxFuture<'_, Result<JsValue, ApiError>> {
        Box::pin(ask("record", &[]))
    }

    fn swap(&self, old: JsValue, new: JsValue) -> LocalBoxFuture<'_, Result<(), ApiError>> {
        Box::pin(async move { ask("swap", &[old, new]).await.map(drop) })
    }
}
