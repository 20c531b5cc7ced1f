//! Carries out one [`Trial`]: its writes, its fault and the repair.

use std::cell::RefCell;
use std::rc::Rc;

use futures_channel::oneshot;
use wasm_bindgen_futures::spawn_local;

use super::run::{Run, observe};
use crate::control::Control;
use crate::data::store::Store;
use crate::state::updates::Subscriber;
use browser::clock::{unix_ms, wall_ms};
use browser::random::random_number;
use model::event::EventCode;
use model::measure::conditions::all_links;
use model::measure::fault::{Failure, Fault};
use model::measure::trial::{Output, Trial};
use model::point::Point;
use model::{ApiError, DiskFault, FaultyLink, LinkFault, Update};

pub type Shared = Rc<RefCell<Trial>>;

impl Run<'_> {
    /// Returns when the trial is over, or the measurement is stopped. Without a failure, a person causes one.
    pub async fn trial(&self, failure: Option<Failure>) -> Result<Shared, ApiError> {
        let control = self.control;
        let trial = Rc::new(RefCell::new(Trial::new(
            unix_ms(),
            failure,
            observe(control),
            self.next_prefix(),
            random_number(),
        )));
        let subscriber: Subscriber = Rc::new({
            let trial = trial.clone();
            move |update| on_update(control, &trial, update)
        });
        self.measure.page.updates.subscribe(subscriber.clone());
        let result = self.drive(&trial, failure).await;
        self.measure.page.updates.unsubscribe(&subscriber);
        result.map(|()| trial)
    }

    async fn drive(&self, trial: &Shared, failure: Option<Failure>) -> Result<(), ApiError> {
        let (control, measure) = (self.control, self.measure);
        let (store, options) = (measure.data.store().await?, self.call_options());
        let links = all_links(&control.status(), &control.peers.state().links.faults());
        let mut injection = None;
        while !trial.borrow().is_over() && !self.is_stopped() {
            let queued_ms = self.tick().await;
            let now_ms = unix_ms();
            let outputs = trial.borrow_mut().tick(now_ms, queued_ms);
            for output in outputs {
                let trial = trial.clone();
                match (output, failure) {
                    (Output::Write(number), _) => {
                        let write = store.put(
                            &trial.borrow().writes.key(number),
                            number.to_string().into(),
                            options,
                        );
                        spawn_local(async move {
                            let (is_acknowledged, now_ms) = (write.await.is_ok(), unix_ms());
                            measure.trace.borrow_mut().answers.extend(
                                trial
                                    .borrow_mut()
                                    .on_answer(now_ms, number, is_acknowledged),
                            );
                        });
                    }
                    (Output::Inject(id), Some(failure)) => {
                        self.note(|undo| undo.node = Some(id))?;
                        let (links, (done, is_done)) = (links.clone(), oneshot::channel::<()>());
                        injection = Some(is_done);
                        // The writes go on meanwhile.
                        spawn_local(async move {
                            let has_worked = inject(control, id, failure, links).await.is_ok();
                            trial.borrow_mut().on_injected(has_worked);
                            drop(done);
                        });
                    }
                    (Output::Repair(id), Some(failure)) => {
                        repair(control, id, failure.fault, links.clone()).await?;
                        self.note(|undo| undo.node = None)?;
                    }
                    (_, None) => {}
                }
            }
            measure.trace.borrow_mut().advance(
                now_ms,
                trial.borrow().period(),
                trial.borrow().faults(),
            );
        }
        // Otherwise the fault could come after its undoing.
        if let Some(is_done) = injection {
            _ = is_done.await;
        }
        Ok(())
    }
}

fn on_update(control: &Control, trial: &Shared, update: &Update) {
    // Events have the time of the wall clock.
    let on_end = |at_ms: f64, node, kind| {
        let at_ms = unix_ms() - (wall_ms() - at_ms).max(0.0);
        trial.borrow_mut().on_end(at_ms, node, kind);
    };
    match update {
        Update::Status | Update::Faults => {
            let (now_ms, cluster) = (unix_ms(), observe(control));
            trial.borrow_mut().on_cluster(now_ms, cluster);
        }
        Update::Event(event) => match event.code {
            Some(EventCode::Revived) => trial.borrow_mut().on_revived(event.node),
            Some(EventCode::Crashed) => on_end(event.at_ms, event.node, Fault::Crash),
            Some(EventCode::Stopped | EventCode::HandedOver) => {
                on_end(event.at_ms, event.node, Fault::Stop)
            }
            _ => {}
        },
        Update::Points(points) => {
            for Point { turn, node, .. } in points.iter().filter(|point| point.is_tab_end()) {
                on_end(turn.stamp.ms(), *node, Fault::ClosedTab);
            }
        }
        _ => {}
    }
}

async fn inject(
    control: &Control,
    id: u64,
    failure: Failure,
    mut links: Vec<FaultyLink>,
) -> Result<(), ApiError> {
    match failure.fault {
        Fault::None | Fault::ClosedTab => Ok(()),
        Fault::Crash => control.nodes.crash(id).await,
        Fault::Stop => control.nodes.stop(id).await,
        Fault::Pause => control.nodes.pause(id, None).await,
        Fault::Cut | Fault::Deaf => {
            links.retain(|link| link.to == id || link.from == id && failure.fault == Fault::Cut);
            links
                .iter_mut()
                .for_each(|link| link.fault = LinkFault::CUT);
            control.links.set(links).await
        }
        Fault::SlowDisk => {
            control
                .disks
                .set_fault(id, DiskFault::delay(failure.delay_ms as f64))
                .await
        }
        Fault::HungDisk => {
            control
                .disks
                .set_fault(id, DiskFault::delay(DiskFault::HANG_MS))
                .await
        }
    }
}

/// `links` are those from before the fault.
async fn repair(
    control: &Control,
    id: u64,
    fault: Fault,
    links: Vec<FaultyLink>,
) -> Result<(), ApiError> {
    let runs = control.peers.state().is_running(id);
    match fault {
        Fault::Cut | Fault::Deaf => control.links.set(links).await,
        Fault::Crash | Fault::Stop => control.nodes.restart_each(&[id]).await,
        Fault::Pause if runs => control.nodes.resume(id).await,
        Fault::SlowDisk | Fault::HungDisk if runs => {
            control.disks.set_fault(id, DiskFault::default()).await
        }
        _ => Ok(()),
    }
}
