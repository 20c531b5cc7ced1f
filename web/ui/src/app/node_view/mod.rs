//! A node's view: its [`own`] state, the buttons and the [`menu`] that act on it, and a strip with the cluster from [`outside`].

mod menu;
mod outside;
mod own;
mod suggestion;

use leptos::prelude::*;

use self::menu::NodeMenu;
use self::outside::Outside;
use self::own::{Data, Log, Role};
use crate::cluster::controls::Controls;
use crate::cluster::controls::card_buttons::NodeViewButtons;
use crate::cluster::map::node::LoneNode;
use crate::cluster::notices::Notices;
use crate::data::write::here::WriteHere;
use crate::data::write::last_request::{EarlierOutcome, LastRequest, RequestResult};
use crate::state::live::{Client, Live};
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use model::NodeStatus;
use model::api::notice::Notice;
use view_model::node_view::outside::link_fault;
use view_model::node_view::own::{OwnState, WorkerState};
use view_model::node_view::step_down::Leadership;
use view_model::nodes::look::disk_fault;
use view_model::summary::Summary;

#[component]
pub fn NodeView(
    id: u64,
    client: Client,
    live: Live,
    shown: Shown,
    controls: Controls,
    summary: Memo<Summary>,
    notices: RwSignal<Vec<Notice>>,
) -> impl IntoView {
    // The record would add what the other nodes imply about this one.
    let node = Memo::new(move |_| {
        live.status
            .read()
            .node(id)
            .cloned()
            .unwrap_or_else(|| NodeStatus::unknown(id))
    });
    let last_leadership = Memo::new(move |last: Option<&Option<Leadership>>| {
        Leadership::of(&node.read()).or(last.copied().flatten())
    });
    let step_down = Memo::new(move |_| {
        let events = live.events.read();
        last_leadership
            .get()?
            .end(&node.read(), events.iter().map(|event| &**event))
    });
    let own = Memo::new(move |_| {
        let members = live.members.read();
        let is_unknown = live.status.read().node(id).is_none() && !members.is_empty();
        let host = WorkerState {
            is_starting: members.is_empty() || live.starting.read().contains(&id),
            is_unknown,
            is_wiped: shown.is_wiped(id),
            ending: shown.ending(id),
            step_down: step_down.get(),
        };
        OwnState::new(&node.read(), host, &live.history.read_value().commands)
    });
    Effect::new(move |_| {
        let entries = &own.read().entries;
        shown.want_commands(
            entries
                .first()
                .zip(entries.last())
                .map(|(first, last)| (first.index, last.index)),
        );
    });
    // The windows make room for a new member.
    Effect::new(move |had_members| {
        if let (Some(true), Ok(control)) = (had_members, client.cluster().control())
            && live.members.read().contains(&id)
        {
            control.windows.move_to_place();
        }
        !live.members.read().is_empty()
    });
    let faults = Memo::new(move |_| {
        let of_links = link_fault(id, &live.members.read(), &live.faults.read());
        Vec::from_iter(
            of_links
                .into_iter()
                .chain(shown.status(|status| disk_fault(status.node(id)?))),
        )
    });
    let (look, node_controls) = (Memo::new(move |_| own.read().look), controls.node(id));
    let [written, action] = [(); 2].map(|()| ActionStatus::passing().until_any_action());
    let last = LastRequest::new(client, shown, written);
    view! {
        <main class="node-view">
            <Notices client notices />
            <div class="own">
                <Role id own faults>
                    <LoneNode shown node look />
                </Role>
                <div class="own-state">
                    <Data own />
                    <Log own />
                </div>
                <WriteHere client shown controls node last />
                <div class="own-results">
                    <RequestResult last is_detailed=true />
                    <EarlierOutcome last />
                    <ActionMessage action hook="node-told" />
                </div>
                <div class="own-buttons">
                    <NodeViewButtons node=node_controls action />
                    <NodeMenu node=node_controls below=action />
                </div>
            </div>
            <Outside id client shown controls summary ledger=live.ledger />
        </main>
    }
}
