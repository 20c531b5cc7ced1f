//! *Inspect*: tables of the nodes, the links, the keys and the events.

use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::cluster::controls::link_list::LinkList;
use crate::cluster::nodes::Nodes;
use crate::cluster::time_bar::events::Events;
use crate::data::keys::{Keys, OtherAddress};
use crate::panels::frame::PanelFrame;
use crate::state::live::Client;
use crate::state::shown::keys::KeySource;
use crate::state::shown::player::Player;
use view_model::navigation::panel::Panel;

#[component]
pub fn Inspect(
    client: Client,
    player: Player,
    controls: Controls,
    keys: KeySource,
) -> impl IntoView {
    let (shown, front) = (player.shown, RwSignal::new("Nodes"));
    let links = || {
        view! {
            <p class="live-only" hidden=move || !shown.viewing.get()>
                "These are the links of the live cluster, not of the recording."
            </p>
            <LinkList controls viewing=shown.viewing />
        }
    };
    let all = [
        Some(("Nodes", view! { <Nodes shown /> }.into_any())),
        shown
            .capabilities
            .control
            .then(|| ("Links", links().into_any())),
        Some((
            "Keys",
            view! {
                <Keys shown controls source=keys />
                <OtherAddress shown />
            }
            .into_any(),
        )),
        Some(("Events", view! { <Events player client /> }.into_any())),
    ];
    let tab = |(label, table): (&'static str, AnyView)| {
        let id = format!("inspect-{}", label.to_lowercase());
        let button = view! {
            <button
                class="quiet"
                type="button"
                aria-controls=id.clone()
                data-testid=format!("open-{id}")
                aria-expanded=move || (front.get() == label).to_string()
                on:click=move |_| front.set(label)
            >
                {label}
            </button>
        };
        (
            button,
            view! {
                <div id=id hidden=move || front.get() != label>
                    {table}
                </div>
            },
        )
    };
    let (tabs, tables): (Vec<_>, Vec<_>) = all.into_iter().flatten().map(tab).unzip();
    view! {
        <PanelFrame panel=Panel::Inspect viewing=shown.viewing tabs=tabs.into_any()>
            {tables}
        </PanelFrame>
    }
}
