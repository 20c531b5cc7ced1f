//! What the page does when a simulated cluster goes to another moment: it forgets what hasn't
//! happened yet.

use tabraft::client::Input;
use wasm_bindgen_futures::spawn_local;

use crate::control::Control;
use crate::data::Data;
use browser::clock::{self, ticking_ms, wall_ms};
use model::api::notice::Cause;
use model::cluster::state::{ClusterRecord, ClusterState};
use model::protocol::names::PLACE;
use model::protocol::simulated::{IDENTITY, Jump};
use model::settings::merged;
use model::tab::{Command, Finding};
use model::{Change, FaultyLink, NodeStatus, Update};
use storage::registry::record::keep_unstored;

pub fn on_jump(control: &'static Control, data: &Data, jump: Jump) {
    let peers = control.peers;
    let (Some(connection), page, time) = (peers.connection(), peers.page, peers.time) else {
        return;
    };
    clock::set_cluster_ms(time.unix_ms(jump.ms));
    // Reads and writes go on if this moment comes after them in the same run. At its beginning, a run may be a new one.
    let goes_back = jump.keeps_ms >= jump.ms;
    let is_same_run = jump.ms > 0.0 && goes_back;
    if !is_same_run || !connection.requests.were_all_made_by(time.unix_ms(jump.ms)) {
        connection.requests.handle(Input::Cancel);
    }
    if !is_same_run {
        control.members.cancel();
    }
    data.checker().inspect(|checker| checker.restart());
    let keeps_ms = time.unix_ms(jump.keeps_ms);
    page.events.forget_after(keeps_ms);

    let mut state = ClusterState::default();
    state.record = record_at(&jump);
    keep_unstored(state.record.clone());
    let stamp = merged::stamp(
        wall_ms(),
        peers.links.borrow().newest(),
        &connection.tabs.tab,
    );
    let (single, all_links) = FaultyLink::split(&jump.links);
    state.links.set_all(&stamp, single);
    let mut past = Vec::new();
    for (ms, statuses) in jump.past {
        state.set_running(statuses.iter().map(|(status, ..)| status.id).collect());
        for (status, as_of, disk_fault) in statuses {
            state.on_status(
                ticking_ms(),
                PLACE.to_owned(),
                NodeStatus {
                    as_of,
                    disk_fault,
                    ..status
                },
            );
        }
        past.push((time.unix_ms(ms), state.status(&page.name, &[])));
    }
    for (status, as_of, disk_fault) in jump.last {
        state.on_status(
            ticking_ms(),
            PLACE.to_owned(),
            NodeStatus {
                as_of,
                disk_fault,
                ..status
            },
        );
    }
    // They report at once.
    state.set_running(
        jump.nodes
            .into_iter()
            .filter(|id| !jump.down.contains(id))
            .collect(),
    );
    peers.links.replace(state.links.clone());
    let jumped = peers
        .tab
        .ask(Command::Learn(Finding::Jump(Box::new(state))));

    let mut settings = page
        .settings()
        .with_live(jump.live)
        .with_conditions(jump.conditions);
    settings.all_links = all_links;
    let settings = Change::to(&settings);
    let messages = page
        .layers()
        .choose(wall_ms(), &connection.tabs.tab, settings);
    let handle = |message| page.settings.borrow_mut().handle(message);
    if let Err(wanted) = messages.into_iter().try_for_each(handle) {
        page.notices.add(
            Cause::SettingsIgnored,
            &format!("The settings of this moment were ignored: {wanted}."),
        );
    }
    for update in [
        Update::Jumped { keeps_ms, past },
        Update::Faults,
        Update::Settings,
        Update::Verdict,
    ] {
        page.updates.publish(update);
    }
    peers.configure();
    spawn_local(async move {
        if jumped.await.is_ok() && goes_back {
            control.outcomes.on_rewind();
        }
    });
}

fn record_at(jump: &Jump) -> ClusterRecord {
    let kept = |ids: &[u64]| {
        ids.iter()
            .copied()
            .filter(|id| !jump.removed.contains(id))
            .collect()
    };
    ClusterRecord {
        complete: true,
        removed: jump.removed.clone(),
        members: kept(&jump.nodes),
        stopped: kept(&jump.down),
        next_id: jump.nodes.iter().max().map_or(1, |id| id + 1),
        ..ClusterRecord::new(IDENTITY, 0, false)
    }
}
