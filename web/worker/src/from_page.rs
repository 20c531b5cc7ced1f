//! Exchanges messages with the page. A worker hosts only one node, and then ends.

use std::cell::OnceCell;
use std::rc::Rc;

use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::events::Events;
use super::hosting::{self, Took};
use super::spare::Spare;
use super::to_page::{reply, send};
use model::protocol::messages::{
    Assignment, BUILD, CommandResult, FromWorker, START_CALL, ToWorker,
};
use model::worker::host::Event;
use model::{ApiError, Code};

/// The way to the node's loop, once it is running.
type Slot = Rc<OnceCell<Events>>;

/// Starts to receive messages from the page and reports that it is ready. Earlier messages are lost.
pub fn run() {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    report_panics();
    let slot = Slot::default();
    let spare = Spare::new({
        let slot = slot.clone();
        move |took| {
            let node = took.assignment.node;
            send(&FromWorker::Took(node));
            let slot = slot.clone();
            spawn_local(async move { host(took, &slot).await });
        }
    });
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        match serde_wasm_bindgen::from_value(event.data()) {
            Ok(ToWorker::StandBy(orders)) => spare.stand_by(orders),
            Ok(ToWorker::Host(assignment)) => {
                spare.leave();
                let slot = slot.clone();
                spawn_local(async move { begin(*assignment, &slot).await });
            }
            Ok(ToWorker::ReadDisk(request)) => spawn_local(async move {
                let page = super::read_disk::read(request).await;
                reply(
                    START_CALL,
                    page.map(|page| CommandResult::Disk(Box::new(page))),
                );
            }),
            Ok(ToWorker::Call(id, call)) => {
                if let Some(events) = slot.get() {
                    events.send(Event::Call(id, call));
                }
            }
            Err(error) => send(&FromWorker::Failed(ApiError::new(
                Code::Protocol,
                format!("The page sent an unknown message ({error}). Reload the page."),
            ))),
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    // The worker listens for as long as it lives.
    on_message.forget();
    send(&FromWorker::Ready {
        build: BUILD.into(),
    });
}

async fn begin(assignment: Assignment, slot: &Slot) {
    match hosting::take_lock(&assignment).await {
        Ok(Some(lock)) => {
            let took = Took {
                assignment,
                lock,
                reader: None,
            };
            host(took, slot).await;
        }
        Ok(None) => reply(START_CALL, Err(ApiError::already_running(assignment.node))),
        Err(failure) => reply(START_CALL, Err(failure)),
    }
}

/// If the node starts, its loop answers [`START_CALL`].
async fn host(took: Took, slot: &Slot) {
    match hosting::start(took).await {
        Ok(events) => drop(slot.set(events)),
        Err(error) => reply(START_CALL, Err(storage::quota::explain(error).await)),
    }
}

/// Reports panics to the page. A panic ends the node like any crash.
fn report_panics() {
    std::panic::set_hook(Box::new(|panic| {
        send(&FromWorker::Failed(ApiError::new(
            Code::Panic,
            format!("The node's code failed: {panic}"),
        )));
    }));
}
