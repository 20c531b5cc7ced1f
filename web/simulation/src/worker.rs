//! Exchanges messages with the page, and lets virtual time pass.

use std::cell::RefCell;
use std::rc::Rc;

use gloo_timers::callback::Interval;
use js_sys::Array;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::stage::Stage;
use super::{bugs, port};
use browser::channel::bytes_of;
use browser::clock;
use model::protocol::simulated::{CHANNEL, FromSimulation, ToSimulation};

/// How often time moves on, in milliseconds: about once per frame.
const FRAME_MS: u32 = 16;

/// Starts to receive messages from the page and reports that it is ready. Earlier messages are lost.
pub fn run() {
    std::panic::set_hook(Box::new(|panic| {
        send(&FromSimulation::Failed(format!(
            "The simulation failed: {panic}"
        )));
        // Otherwise every further frame would fail, too.
        let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
        scope.close();
    }));
    let stage: Rc<RefCell<Option<Stage>>> = Rc::default();
    let shared = stage.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let parts: Array = event.data().unchecked_into();
        let name = parts.get(0).as_string().unwrap_or_default();
        let mut stage = shared.borrow_mut();
        if name != CHANNEL {
            if let Some(stage) = &mut *stage {
                if let Some(bytes) = bytes_of(&parts.get(1)) {
                    stage.on_bytes(&name, &bytes);
                } else if let Ok(envelope) = serde_wasm_bindgen::from_value(parts.get(1)) {
                    stage.on_tab_message(envelope);
                }
                stage.publish();
            }
            return;
        }
        match serde_wasm_bindgen::from_value(parts.get(1)) {
            Ok(ToSimulation::Begin(begin)) => {
                let mut new = Stage::new(*begin);
                new.open_scenario();
                *stage = Some(new);
            }
            Ok(ToSimulation::Ack) => {
                if let Some(stage) = &mut *stage {
                    stage.reports.ack();
                }
                return;
            }
            Ok(command) => {
                if let Some(stage) = &mut *stage {
                    stage.handle(command);
                }
            }
            Err(error) => send(&FromSimulation::Failed(format!(
                "The page sent a message that the simulation does not know: {error}"
            ))),
        }
        if let Some(stage) = &mut *stage {
            stage.publish();
        }
    });
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    // The worker listens for as long as it lives.
    on_message.forget();
    let mut last_ms = clock::ticking_ms();
    Interval::new(FRAME_MS, move || {
        let now_ms = clock::ticking_ms();
        if let Some(stage) = &mut *stage.borrow_mut() {
            if stage.reports.is_page_behind() {
                return;
            }
            stage.pass(now_ms - last_ms);
            stage.prepare();
            stage.publish();
        }
        last_ms = now_ms;
    })
    .forget();
    send(&FromSimulation::Ready(bugs::all()));
}

fn send(message: &FromSimulation) {
    port::send(CHANNEL, message);
}
