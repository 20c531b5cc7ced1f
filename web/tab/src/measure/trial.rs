//! Carries out one [`Trial`]: its writes, its fault and the repair.

use std::cell::RefCell;
use std::rc::Rc;

use futures_util::future::{FutureExt, RemoteHandle};
use wasm_bindgen_futures::spawn_local;

use super::health::{links, observe};
use super::run::Run;
use super::undo::repair;
use crate::control::Control;
use crate::data::store::Store;
use crate::state::updates::Subscriber;
use browser::clock::{unix_ms, wall_ms};
use browser::random::random_number;
use model::experiments::fault::{Fault, Target};
use model::experiments::measure::trial::{Output, Trial};
use model::recording::event::EventCode;
use model::recording::point::Point;
use model::{Actor, ApiError, ClusterAction, DiskFault, LinkFault, Update};

pub type Shared = Rc<RefCell<Trial>>;

impl Run<'_> {
    /// Returns when the trial is over, or the measurement is stopped. Without a target, a person causes one.
    pub async fn trial(&self, target: Option<Target>) -> Result<Shared, ApiError> {
        let control = self.control;
        if let Some(target) = target {
            let cut = links(control)
                .into_iter()
                .filter(|link| target.cuts(link))
                .collect();
            self.note(|undo| {
                (undo.fault, undo.links) = (Some((target.node, target.failure.fault)), cut)
            })
            .await?;
        }
        let (now_ms, cluster, prefix) = (unix_ms(), observe(control), self.next_prefix());
        let trial = Rc::new(RefCell::new(match target {
            Some(target) => Trial::planned(now_ms, target, cluster, prefix, random_number()),
            None => Trial::by_hand(now_ms, cluster, prefix),
        }));
        let subscriber: Subscriber = Rc::new({
            let trial = trial.clone();
            move |update| on_update(control, &trial, update)
        });
        self.measure.page.updates.subscribe(subscriber.clone());
        let result = self.drive(&trial, target).await;
        self.measure.page.updates.unsubscribe(&subscriber);
        result?;
        if target.is_some() && trial.borrow().is_over() {
            self.note(|undo| (undo.fault, undo.links) = (None, Vec::new()))
                .await?;
        }
        Ok(trial)
    }

    async fn drive(&self, trial: &Shared, target: Option<Target>) -> Result<(), ApiError> {
        let (control, measure) = (self.control, self.measure);
        let (store, options) = (measure.data.store().await?, self.call_options());
        // The injection, and later the repair.
        let mut task = None;
        while !trial.borrow().is_over() && !self.is_stopped() {
            let queued_ms = self.tick().await;
            if self.is_stopped() {
                break;
            }
            let now_ms = unix_ms();
            let outputs = trial.borrow_mut().tick(now_ms, queued_ms);
            for output in outputs {
                let trial = trial.clone();
                match (output, target) {
                    (Output::Write(number), _) => {
                        let write = store.put(
                            &trial.borrow().key(number),
                            number.to_string().into(),
                            options,
                        );
                        spawn_local(async move {
                            let (is_acknowledged, now_ms) = (write.await.is_ok(), unix_ms());
                            trial
                                .borrow_mut()
                                .on_answer(now_ms, number, is_acknowledged);
                        });
                    }
                    (Output::Inject, Some(target)) => {
                        measure.page.updates.publish(Update::Injecting);
                        task = Some(spawn(async move {
                            let has_worked = inject(control, target).await.is_ok();
                            trial.borrow_mut().on_injected(has_worked);
                            Ok(())
                        }));
                    }
                    (Output::Repair, _) => {
                        let undo = self.undo.borrow().clone();
                        let suspensions = self.suspensions.clone();
                        task = Some(spawn(async move {
                            suspensions
                                .retry(async || repair(control, &undo).await)
                                .inspect(|_| trial.borrow_mut().on_repaired())
                                .await
                        }));
                    }
                    (_, None) => {}
                }
            }
        }
        // Otherwise the fault could come after its undoing.
        match task {
            Some(task) => task.await,
            None => Ok(()),
        }
    }
}

/// The writes go on meanwhile.
fn spawn<T>(future: impl Future<Output = T> + 'static) -> RemoteHandle<T>
where
    T: 'static,
{
    let (task, handle) = future.remote_handle();
    spawn_local(task);
    handle
}

fn on_update(control: &Control, trial: &Shared, update: &Update) {
    // Events have the time of the wall clock.
    let on_end = |at_ms: f64, node, kind| {
        let at_ms = unix_ms() - (wall_ms() - at_ms).max(0.0);
        trial.borrow_mut().on_end(at_ms, node, kind);
    };
    match update {
        Update::Status | Update::Faults | Update::Settings => {
            let (now_ms, cluster) = (unix_ms(), observe(control));
            trial.borrow_mut().on_cluster(now_ms, cluster);
        }
        Update::Event(event) => match event.code {
            Some(EventCode::Revived) => trial.borrow_mut().on_revived(event.node),
            Some(EventCode::Crashed | EventCode::Failed) => {
                on_end(event.at_ms, event.node, Fault::Crash)
            }
            Some(EventCode::HandedOver | EventCode::Removed) => {
                trial.borrow_mut().on_excused(event.node)
            }
            Some(EventCode::Stopped) => on_end(event.at_ms, event.node, Fault::Stop),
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

async fn inject(control: &'static Control, target: Target) -> Result<(), ApiError> {
    let (id, failure) = (target.node, target.failure);
    let mut links = links(control);
    links.retain(|link| target.cuts(link));
    let action = match failure.fault {
        Fault::None | Fault::ClosedTab => return Ok(()),
        Fault::Crash => ClusterAction::Crash(id),
        Fault::Stop => ClusterAction::ShutDown(id),
        Fault::Pause => ClusterAction::pause(id),
        Fault::Cut | Fault::Deaf | Fault::Link => ClusterAction::links(
            links.iter().map(|link| (link.from, link.to)),
            LinkFault::CUT,
        ),
        Fault::Flap => {
            let flapping = control.peers.page.settings().flapping();
            for link in &mut links {
                link.fault.flapping = Some(flapping);
            }
            ClusterAction::Links(links)
        }
        Fault::SlowDisk => ClusterAction::disk(id, DiskFault::delay(failure.delay_ms as f64)),
        Fault::HungDisk => ClusterAction::disk(id, DiskFault::delay(DiskFault::HANG_MS)),
    };
    control.act(Actor::Measurement, action).await.map(drop)
}
