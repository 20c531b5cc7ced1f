//! Decides which nodes this tab hosts when it opens, and takes them over from other tabs.

use futures_util::future::join_all;
use wasm_bindgen_futures::spawn_local;

use crate::control::Control;
use crate::control::peers::Peers;
use crate::page::reload;
use browser::clock::wall_ms;
use browser::clock::within;
use browser::lock::{self, Mode};
use model::Event;
use model::api::notice::Cause;
use model::cluster::state::ClusterRecord;
use model::protocol::names;
use model::recording::event::Occurrence;
use model::settings::Hosting;
use model::tab::{Command, Finding, Placement};
use model::{ApiError, Code};
use storage::disk;

/// How long a reloaded tab waits for its former workers to release their locks, in milliseconds.
const RELOAD_MS: u32 = 2_000;
/// How long other tabs wait while one decides what to host, in milliseconds.
const DECISION_MS: u32 = 10_000;

pub async fn decide(control: &'static Control, record: &ClusterRecord) -> Result<(), ApiError> {
    let peers = control.peers;
    // Other nodes report a wiped disk when they try to start.
    for &id in &record.stopped {
        if disk::is_empty(&peers.page.name, id).await == Ok(true) {
            peers
                .tab
                .ask(Command::Learn(Finding::Wiped(id, wall_ms())))
                .await?;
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
            take_over(control, id);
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
    let (peers, nodes) = (control.peers, control.nodes);
    let name = names::opening_lock(&peers.page.name);
    // Another tab may freeze while it decides. Each node's own lock still prevents two hosts.
    let decision = within(lock::acquire(&name, Mode::Wait), DECISION_MS)
        .await
        .transpose();
    let _decision = decision.map_err(|error| ApiError::new(Code::NoLocks, error.to_string()))?;

    let is_free = |id: &u64| peers.tab.get().is_free(*id);
    // The former tab is this one, whose workers may not have ended yet, or the one that it was
    // duplicated from.
    let is_in_other_tab = |id: &u64| {
        peers.state().is_running(*id)
            && peers
                .state()
                .tab_of(*id)
                .is_some_and(|tab| *tab != before.tab)
    };
    let all_free = || {
        members
            .as_ref()
            .filter(|members| members.iter().all(is_free))
    };
    let is_settled = |id: &u64| is_free(id) || is_in_other_tab(id);
    let is_decided = || all_free().is_some() || before.hosted.iter().all(is_settled);
    peers.query_locks().await;
    peers.page.updates.wait_until(RELOAD_MS, is_decided).await;
    let ids = match all_free() {
        Some(members) => members.clone(),
        None => before.hosted.iter().copied().filter(is_free).collect(),
    };
    for id in before.hosted.iter().copied().filter(is_in_other_tab) {
        // On a new visit, the other tab may have had them for a long time.
        if !reload::is_new_visit() && !before.stand_in.contains(&id) {
            take_over(control, id);
        }
    }
    join_all(ids.iter().map(|id| nodes.try_to_host(*id))).await;
    if members.is_some_and(|members| ids.len() == members.len()) {
        peers.tab.tell(Command::Elect);
        notify_of_healed_links(peers);
    }
    Ok(())
}

/// Says so if the links were faulty before this tab's reload, and no other tab has kept their faults.
fn notify_of_healed_links(peers: &Peers) {
    if reload::had_faulty_links(&peers.page.name) && peers.links.borrow().newest() == 0 {
        reload::remember_faulty_links(&peers.page.name, false);
        let event = Event::of(0, 0, wall_ms(), &Occurrence::HealedByReload);
        peers.page.events.add(event);
    }
}

fn take_over(control: &'static Control, id: u64) {
    let (peers, nodes) = (control.peers, control.nodes);
    spawn_local(async move {
        if let Err(error) = nodes.take_over(id).await {
            nodes.show_start_error(id, &error);
        } else if peers
            .state()
            .running()
            .all(|other| peers.placement(other) != Placement::Elsewhere)
        {
            notify_of_healed_links(peers);
        }
    });
}
