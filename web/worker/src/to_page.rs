//! Sends messages to the page.

use serde::Serialize;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::DedicatedWorkerGlobalScope;

use browser::clock::unix_ms;
use model::protocol::messages::{FromWorker, Reply};

pub fn reply(call: u64, reply: Reply) {
    send(&FromWorker::Reply(call, reply));
}

pub fn send(message: &FromWorker) {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let sent = (message, unix_ms())
        .serialize(&serde_wasm_bindgen::Serializer::json_compatible())
        .map_err(JsValue::from)
        .and_then(|message| scope.post_message(&message));
    if let Err(error) = sent {
        web_sys::console::error_2(
            &"tabraft: the worker could not send a message to its page:".into(),
            &error,
        );
    }
}
