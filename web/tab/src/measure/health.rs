//! Whether the cluster is fit for a trial.

use crate::control::Control;
use model::archive::ArchiveState;
use model::experiments::fault::Fault;
use model::experiments::measure::conditions::{Conditions, all_links};
use model::experiments::measure::row::Discarded;
use model::experiments::measure::trial::Observed;
use model::recording::event::EventCode;
use model::settings::Settings;
use model::{ApiError, Code, FaultyLink};

pub fn observe(control: &Control) -> Observed {
    let (status, links) = (control.status(), control.peers.links.borrow().faults());
    let layers = control.peers.page.layers();
    let has_load = control.counter.is_on()
        || layers
            .activities()
            .iter()
            .any(|activity| !activity.kind.is_exclusive());
    let is_confirmed = layers.confirms(&status.ids(|node| node.member && node.is_hosted()));
    Observed {
        faults: Fault::find(&status, &links),
        conditions: conditions(control, layers.get(), &status),
        obstacle: has_load
            .then_some(Discarded::Load)
            .or((!is_confirmed).then_some(Discarded::Disturbed)),
        status,
    }
}

pub fn conditions(control: &Control, settings: &Settings, status: &model::Status) -> Conditions {
    Conditions::new(settings, status, &control.peers.links.borrow().faults())
}

/// Each direction between two members, with its own fault.
pub fn links(control: &Control) -> Vec<FaultyLink> {
    all_links(&control.status(), &control.peers.links.borrow().faults())
}

pub fn conflict(what: &str) -> ApiError {
    ApiError::new(
        Code::Conflict,
        format!("{what}. A trial needs a healthy cluster."),
    )
}

/// A fault that a person has caused is theirs to repair.
pub fn check_no_fault(control: &Control) -> Result<(), ApiError> {
    let mut faults = control.faults().without_slow_links();
    control
        .starting()
        .into_iter()
        .for_each(|id| faults.forget(id));
    let problem = if faults.links.iter().any(|link| link.fault.is_cut()) {
        "A link is cut".to_owned()
    } else if !faults.links.is_empty() {
        "A link flaps".to_owned()
    } else if let Some(id) = faults.down().first().or(faults.lost.first()) {
        format!("Node {id} is down")
    } else if let Some(id) = faults.paused.first() {
        format!("Node {id} is paused")
    } else if let Some((id, _)) = faults.disks.first() {
        format!("Node {id}'s disk has a fault")
    } else {
        return Ok(());
    };
    Err(conflict(&problem))
}

/// A node finds damage only when it starts. So a trial's crash would cost its data.
pub async fn check_no_damage(control: &Control) -> Result<(), ApiError> {
    let events = control.peers.page.events.since(0);
    for id in control.status().ids(|node| node.member) {
        let disk = control.disks.replay(id).await?;
        // A node survives a damaged snapshot if it has an older one. That is no fault once it has started again.
        let last = events.iter().rfind(|event| {
            event.node == id
                && matches!(
                    event.code,
                    Some(EventCode::Corrupted | EventCode::Recovered)
                )
        });
        let is_unread = last.is_some_and(|event| event.code == Some(EventCode::Corrupted));
        if disk.damage.is_some()
            || is_unread && disk.snapshots.iter().any(|row| row.damage.is_some())
        {
            return Err(conflict(&format!("Node {id}'s disk is damaged")));
        }
    }
    match control.archive.status() {
        Some(archive) if archive.state == ArchiveState::Broken => {
            Err(conflict("The archive is broken"))
        }
        _ => Ok(()),
    }
}
