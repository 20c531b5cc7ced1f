//! Decides which nodes this tab hosts when it opens, and takes them over from other tabs.

use futures_util::future::join_all;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use crate::control::Control;
use crate::control::peers::Peers;
use crate::page::reload;
use browser::clock::wall_ms;
use browser::clock::within;
use browser::lock::{self, Mode};
use browser::running_time::running_ms;
use model::Event;
use model::api::notice::Cause;
use model::cluster::state::ClusterRecord;
use model::protocol::names;
use model::recording::event::Occurrence;
use model::settings::Hosting;
use model::{ApiError, Code};
use storage::disk;

/// How long a reloaded tab waits for its former workers to release their locks, in milliseconds.
const RELOAD_MS: f64 = 2_000.0;
/// How long other tabs wait while one decides what to host, in milliseconds.
const DECISION_MS: u32 = 10_000;

pub async fn decide(control: &'static Control, record: &ClusterRecord) -> Result<(), ApiError> {
    let peers = control.peers;
    // Other nodes report a wiped disk when they try to start.
    for &id in &record.stopped {
        if disk::is_empty(&peers.page.name, id).await == Ok(true) {
            peers.forget_node(id, wall_ms());
        }
    }
    let mut before = reload::hosted_before(&peers.page.name);
    before.hosted.retain(|id| record.to_run().contains(id));
    let ids = match peers.page.settings().host {
        Hosting::None => return Ok(()),
        // The header offers to finish the restore.
        _ if record.restoring_id().is_some() => return Ok(()),
        Hosting::Nodes(ids) => ids,
        Hosting::Auto if record.to_run().is_empty() && peers.state().survivors().is_some() => {
            return Ok(());
        }
        Hosting::Auto if record.to_run().is_empty() => {
            peers
                .page
                .notices
                .add(Cause::AllStopped, "You had stopped all nodes.");
            return Ok(());
        }
        Hosting::Auto => return host_free_nodes(control, Some(record.to_run()), before).await,
    };
    before.hosted.retain(|id| !ids.contains(id));
    for id in ids {
        if record.members.contains(&id) {
            take_over(control, id, true);
        } else if record.removed.contains(&id) {
            peers.page.notices.add(
                Cause::Error(Code::Removed),
                &format!("The URL says host={id}. {}", ApiError::removed(id).message),
            );
        } else {
            peers.page.notices.add(
                Cause::Error(Code::NoSuchNode),
                &format!("The URL says host={id}, but the cluster has no node {id}."),
            );
        }
    }
    if before.hosted.is_empty() || reload::is_new_visit() {
        return Ok(());
    }
    host_free_nodes(control, None, before).await
}

/// Hosts all `members` if no tab hosts any. Otherwise, a reloaded tab takes back the nodes that it
/// hosted before. One tab at a time decides.
async fn host_free_nodes(
    control: &'static Control,
    members: Option<Vec<u64>>,
    before: reload::Before,
) -> Result<(), ApiError> {
    let (peers, local) = (control.peers, control.local);
    let name = names::opening_lock(&peers.page.name);
    // Another tab may freeze while it decides. Each node's own lock still prevents two hosts.
    let decision = within(lock::acquire(&name, Mode::Wait), DECISION_MS)
        .await
        .transpose();
    let _decision = decision.map_err(|error| ApiError::new(Code::NoLocks, error.to_string()))?;

    let is_free = |id: &u64| !peers.state().is_running(*id);
    // The former tab is this one, whose workers may not have ended yet, or the one that it was
    // duplicated from.
    let is_in_other_tab = |id: &u64| {
        !is_free(id)
            && peers
                .state()
                .tab_of(*id)
                .is_some_and(|tab| *tab != before.tab)
    };
    let deadline = running_ms() + RELOAD_MS;
    let ids = loop {
        peers.query_locks().await;
        if let Some(members) = &members
            && members.iter().all(is_free)
        {
            break members.clone();
        }
        if before
            .hosted
            .iter()
            .all(|id| is_free(id) || is_in_other_tab(id))
            || running_ms() >= deadline
        {
            break before.hosted.iter().copied().filter(is_free).collect();
        }
        TimeoutFuture::new(20).await;
    };
    for id in before.hosted.iter().copied().filter(is_in_other_tab) {
        // On a new visit, the other tab may have had them for a long time.
        if !reload::is_new_visit() {
            take_over(control, id, false);
        }
    }
    join_all(ids.iter().map(|id| local.try_start(*id, false))).await;
    if members.is_some_and(|members| ids.len() == members.len()) {
        local.elect_at_once();
        notify_of_healed_links(peers);
    }
    Ok(())
}

/// Says so if the links were faulty before this tab's reload, and no other tab has kept their faults.
fn notify_of_healed_links(peers: &Peers) {
    if reload::had_faulty_links(&peers.page.name) && peers.state().links.newest() == 0 {
        reload::remember_faulty_links(&peers.page.name, false);
        let event = Event::of(0, 0, wall_ms(), &Occurrence::HealedByReload);
        peers.page.events.add(event);
    }
}

fn take_over(control: &'static Control, id: u64, pinned: bool) {
    let (peers, local) = (control.peers, control.local);
    spawn_local(async move {
        if let Err(error) = control.nodes.take_over(id, pinned).await {
            local.show_start_error(id, &error);
        } else if peers
            .state()
            .running()
            .all(|other| local.workers.has(other))
        {
            notify_of_healed_links(peers);
        }
    });
}
