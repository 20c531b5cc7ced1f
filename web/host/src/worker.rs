//! Exchanges messages with the page. A worker hosts only one node, and then ends.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::hosting::{self, Took};
use super::replica::Replica;
use super::spare::Spare;
use super::to_page::{reply, send};
use model::protocol::messages::{
    Assignment, BUILD, CommandResult, FromWorker, START_CALL, ToWorker,
};
use model::{ApiError, Code};

/// The node, once it is running.
type Slot = Rc<RefCell<Option<Replica>>>;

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
                if let Some(replica) = &*slot.borrow() {
                    replica.handle(id, call);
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

async fn host(took: Took, slot: &Slot) {
    let started = match hosting::host(took).await {
        Ok(replica) => Ok(slot.replace(Some(replica))),
        Err(error) => Err(storage::quota::explain(error).await),
    };
    reply(START_CALL, started.map(|_| CommandResult::Nothing));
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
