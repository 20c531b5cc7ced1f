//! Puts back what a measurement has changed.
//!
//! It uses the lock and the note of the guided experiments. So only one of them runs at a time, and if this tab ends,
//! `www/experiments/changes.js` has another tab or the next visit finish the note.

use futures_util::future::try_join_all;
use serde::{Deserialize, Serialize};
use tabraft::wire::SCAN_MAX;

use crate::control::Control;
use crate::data::Data;
use crate::error::browser_error;
use crate::page::json;
use browser::clock::within;
use browser::lock::{self, Held, Mode};
use model::measure::conditions::all_links;
use model::{ApiError, CallOptions, Change, Code, DiskFault, FaultyLink, State};
use storage::registry::RegistryError;

/// Other tabs take the lock for a moment after each experiment.
const LOCK_WAIT_MS: u32 = 1_000;

#[derive(Serialize, Deserialize)]
struct Note {
    title: String,
    measure: Option<Undo>,
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Undo {
    pub settings: Change,
    pub links: Vec<FaultyLink>,
    /// The node that has a fault now.
    pub node: Option<u64>,
    /// Whether *Keep writing* was on.
    pub counter: bool,
    /// Of the keys to delete.
    pub prefix: Option<String>,
}

fn key(control: &Control) -> String {
    model::storage_keys::experiment(&control.peers.page.name)
}

impl Undo {
    pub async fn lock(control: &'static Control, data: &Data) -> Result<Held, ApiError> {
        let name = format!("tabraft/experiment/{}", control.peers.page.name);
        let held = within(lock::acquire(&name, Mode::Wait), LOCK_WAIT_MS)
            .await
            .transpose()
            .map_err(RegistryError::from)?;
        let busy = match (held.flatten(), json::load(&key(control))) {
            (
                _,
                Some(Note {
                    title,
                    measure: None,
                }),
            ) => format!("“{title}” is running. End it first."),
            (None, _) => {
                "Another measurement or experiment of this cluster has not ended yet.".to_owned()
            }
            (Some(held), _) => return Self::finish_stored(control, data).await.map(|()| held),
        };
        Err(ApiError::new(Code::Busy, busy))
    }

    pub fn store(&self, control: &Control) -> Result<(), ApiError> {
        if control.peers.page.is_closed() {
            return Err(ApiError::closed());
        }
        let note = Note {
            title: "Measure".to_owned(),
            measure: Some(self.clone()),
        };
        json::store(&key(control), &note)
            .map_err(browser_error("The measurement could not note what to undo"))
    }

    pub async fn finish_stored(control: &'static Control, data: &Data) -> Result<(), ApiError> {
        match json::load::<Note>(&key(control)).and_then(|note| note.measure) {
            Some(undo) => undo.finish(control, data).await,
            None => Ok(()),
        }
    }

    /// Tries all parts, and returns the first error. Keys that can't be deleted now stay in the note.
    pub async fn finish(mut self, control: &'static Control, data: &Data) -> Result<(), ApiError> {
        let mut result = control.settings.configure(self.settings).await;
        let members = control.peers.state().members();
        self.links
            .retain(|link| members.contains(&link.from) && members.contains(&link.to));
        result = result.and(control.links.set(self.links).await);
        if let Some(id) = self.node.filter(|id| members.contains(id)) {
            result = result.and(repair(control, id).await);
        }
        if self.counter {
            result = result.and(control.counter.switch(true).await);
        }
        if let Some(prefix) = self.prefix {
            Self {
                prefix: Some(prefix.clone()),
                ..Self::default()
            }
            .store(control)?;
            if delete_keys(data, &prefix, usize::MAX, CallOptions::default())
                .await
                .is_err()
            {
                return result;
            }
        }
        json::remove(&key(control));
        result
    }
}

/// Makes all members work, and connects them. Links keep the delay and the loss that the others have.
pub async fn repair_all(control: &Control) -> Result<(), ApiError> {
    let (status, faulty) = (control.status(), control.peers.state().links.faults());
    let (mut cut, others): (Vec<_>, Vec<_>) = all_links(&status, &faulty)
        .into_iter()
        .partition(|link| link.fault.is_cut());
    let common = others
        .first()
        .map(|link| link.fault)
        .filter(|fault| others.iter().all(|link| link.fault == *fault));
    cut.iter_mut()
        .for_each(|link| link.fault = common.unwrap_or_default());
    control.links.set(cut).await?;
    for id in status.ids(|node| {
        node.member && (node.state != State::Running || node.disk_fault.kind().is_some())
    }) {
        repair(control, id).await?;
    }
    Ok(())
}

/// Makes a node and its disk work. A new page doesn't know yet what is wrong with it.
async fn repair(control: &Control, id: u64) -> Result<(), ApiError> {
    control.peers.query_locks().await;
    let is_down =
        !control.peers.state().is_running(id) || control.peers.state().record.stopped.contains(&id);
    if is_down {
        return control.nodes.restart_each(&[id]).await;
    }
    control.nodes.resume(id).await?;
    control.disks.set_fault(id, DiskFault::default()).await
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
        let pairs = data.scan(prefix, SCAN_MAX, options).await?;
        if pairs.is_empty() {
            return Ok(());
        }
        for pairs in pairs.chunks(at_once) {
            try_join_all(
                pairs.iter().map(async |(key, _)| {
                    data.delete(&String::from_utf8_lossy(key), options).await
                }),
            )
            .await?;
        }
    }
}
