//! Puts back what a measurement has changed. If its tab ends, another tab or the next visit does that from the stored note.

use futures_util::future::try_join_all;
use gloo_timers::future::TimeoutFuture;
use tabraft::kv::page::{Query, Values};
use tabraft::wire::SCAN_MAX;

use crate::control::Control;
use crate::data::Data;
use crate::page::experiment_note;
use browser::lock::{self, Mode};
use model::experiments::fault::Fault;
use model::experiments::measure::undo::Undo;
use model::protocol::names;
use model::{Actor, ApiError, CallOptions, ClusterAction, DiskFault, FaultyLink, LinkFault};
use storage::ledger;

const RETRY_MS: u32 = 2_000;

pub async fn store(control: &Control, undo: &Undo) -> Result<(), ApiError> {
    let identity = control.peers.connected().await?.identity;
    ledger::change(&control.peers.page.name, identity, &|stored: &mut Undo| {
        stored.clone_from(undo)
    })
    .await?;
    Ok(())
}

async fn load(control: &Control) -> Result<Undo, ApiError> {
    control.peers.connected().await?;
    Ok(ledger::read(&control.peers.page.name).await?)
}

/// Tries until the stored note is empty, or the page is closed.
pub async fn when_possible(control: &'static Control, data: &Data) {
    while load(control)
        .await
        .is_ok_and(|undo| undo != Undo::default())
    {
        let held = lock::acquire(&names::faults_lock(&control.peers.page.name), Mode::Wait).await;
        if held.is_err() || finish_stored(control, data).await == Ok(Undo::default()) {
            return;
        }
        drop(held);
        TimeoutFuture::new(RETRY_MS).await;
    }
}

/// The caller holds the lock. Returns what is left.
pub async fn finish_stored(control: &'static Control, data: &Data) -> Result<Undo, ApiError> {
    let cluster = &control.peers.page.name;
    let mut undo = load(control).await?;
    if let Some(mut earlier) = experiment_note::earlier_measurement(cluster) {
        let members = control.peers.state().members();
        earlier
            .links
            .retain(|link| members.contains(&link.from) && members.contains(&link.to));
        let actions = [
            ClusterAction::Configure(earlier.settings),
            ClusterAction::Links(earlier.links),
        ];
        control.act_all(Actor::Measurement, &actions).await?;
        // It doesn't name the fault.
        for fault in [Fault::Pause, Fault::HungDisk, Fault::Stop] {
            repair(
                control,
                &Undo {
                    fault: earlier.node.map(|id| (id, fault)),
                    ..Undo::default()
                },
            )
            .await?;
        }
        undo.counter |= earlier.counter;
        undo.prefixes.extend(earlier.prefix);
        store(control, &undo).await?;
        experiment_note::remove(cluster);
    }
    finish(control, data, undo).await
}

/// Keys that can't be deleted now stay in the note, which it returns.
pub async fn finish(
    control: &'static Control,
    data: &Data,
    mut undo: Undo,
) -> Result<Undo, ApiError> {
    if undo.counter || undo.fault.is_some() {
        repair(control, &undo).await?;
        if undo.counter {
            control
                .act(Actor::Measurement, control.counter.switching(true))
                .await?;
        }
        undo = Undo {
            prefixes: undo.prefixes,
            ..Undo::default()
        };
        store(control, &undo).await?;
    }
    let can_write = || {
        let state = control.peers.state();
        state.leader().is_some() && state.check_quorum("").is_ok()
    };
    while let Some(prefix) = undo.prefixes.last()
        && can_write()
        && delete_keys(data, prefix, usize::MAX, CallOptions::default())
            .await
            .is_ok()
    {
        undo.prefixes.pop();
        store(control, &undo).await?;
    }
    Ok(undo)
}

/// Ends a trial's fault, if it is still there. What a person has changed meanwhile stays.
pub async fn repair(control: &'static Control, undo: &Undo) -> Result<(), ApiError> {
    let peers = control.peers;
    let Some((id, fault)) = undo
        .fault
        .filter(|(id, _)| peers.state().members().contains(id))
    else {
        return Ok(());
    };
    peers.query_locks().await;
    let runs = peers.state().is_running(id);
    let action = match fault {
        Fault::Cut | Fault::Deaf | Fault::Link | Fault::Flap => {
            let (now, mut links) = (super::health::links(control), undo.links.clone());
            let is_own = if fault == Fault::Flap {
                LinkFault::flaps
            } else {
                LinkFault::is_cut
            };
            links.retain(|link| is_own(&FaultyLink::in_force(&now, link.from, link.to)));
            ClusterAction::Links(links)
        }
        Fault::Crash | Fault::Stop => ClusterAction::Restart(id),
        Fault::Pause if runs => ClusterAction::Resume(id),
        Fault::SlowDisk | Fault::HungDisk if runs => ClusterAction::disk(id, DiskFault::default()),
        _ => return Ok(()),
    };
    control
        .act_all(Actor::Measurement, &[action])
        .await
        .map(drop)
}

pub async fn delete_keys(
    data: &Data,
    prefix: &str,
    at_once: usize,
    options: CallOptions,
) -> Result<(), ApiError> {
    // Writes that still wait after a stop come before this one, so the scan sees them.
    data.delete(prefix, options).await?;
    loop {
        let query = Query::new(prefix, SCAN_MAX, Values::Previews);
        let rows = data.page(query, options).await?.rows;
        if rows.is_empty() {
            return Ok(());
        }
        for rows in rows.chunks(at_once) {
            try_join_all(rows.iter().map(async |row| {
                data.delete(&String::from_utf8_lossy(&row.key), options)
                    .await
            }))
            .await?;
        }
    }
}
