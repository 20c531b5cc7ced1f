//! Exchanges messages with the page. A worker hosts only one node, and then ends.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use super::failure::Failure;
use super::hosting::{self, Took};
use super::replica::Replica;
use super::spare::Spare;
use super::to_page::say;
use model::protocol::{Assignment, BUILD, FromWorker, ToWorker};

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
            say(&FromWorker::Took { node });
            let slot = slot.clone();
            spawn_local(async move { host(took, &slot).await });
        }
    });
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        match serde_wasm_bindgen::from_value(event.data()) {
            Ok(ToWorker::Stand(orders)) => spare.stand(orders),
            Ok(ToWorker::Host(assignment)) => {
                spare.leave();
                let slot = slot.clone();
                spawn_local(async move { begin(*assignment, &slot).await });
            }
            Ok(word) => {
                if let Some(replica) = &*slot.borrow() {
                    replica.obey(word);
                }
            }
            Err(error) => say(&FromWorker::Failed {
                code: "PROTOCOL".into(),
                message: format!("The page sent a message that this worker does not know: {error}"),
            }),
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    // The worker listens for as long as it lives.
    on_message.forget();
    say(&FromWorker::Ready {
        build: BUILD.into(),
    });
}

async fn begin(assignment: Assignment, slot: &Slot) {
    match hosting::take_lock(&assignment).await {
        Ok(Some(lock)) => {
            let took = Took {
                assignment,
                lock,
                peek: None,
            };
            host(took, slot).await;
        }
        Ok(None) => say(&FromWorker::HostedElsewhere),
        Err(failure) => fail(failure),
    }
}

async fn host(took: Took, slot: &Slot) {
    match hosting::host(took).await {
        Ok(replica) => {
            *slot.borrow_mut() = Some(replica);
            say(&FromWorker::Started);
        }
        Err(failure) => fail(failure),
    }
}

fn fail(failure: Failure) {
    say(&FromWorker::Failed {
        code: failure.code,
        message: failure.message,
    });
}

/// Reports panics to the page. A panic ends the node like any crash.
fn report_panics() {
    std::panic::set_hook(Box::new(|panic| {
        say(&FromWorker::Failed {
            code: "PANIC".into(),
            message: format!("The node's code failed: {panic}"),
        });
    }));
}
