//! The dark strip: the cluster's status, the next step, *Keep writing*, and the way to the other windows.

use leptos::html;
use leptos::prelude::*;

use crate::app::bar::{Announcement, Remedy, StatusBadge};
use crate::cluster::controls::Controls;
use crate::cluster::controls::windows::{BringBack, ShowCluster, WindowNumbers};
use crate::data::write::counter::Counter;
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::{focus_shown, is_lost};
use model::experiments::ledger::Ledger;
use view_model::navigation::result::SideResult;
use view_model::node_view::outside::{headline, next_step};
use view_model::summary::{Badge, Help, Summary};

#[component]
pub fn Outside(
    id: u64,
    client: Client,
    shown: Shown,
    controls: Controls,
    summary: Memo<Summary>,
    ledger: RwSignal<Ledger>,
) -> impl IntoView {
    let (badge, opens_windows) = (
        Memo::new(move |_| summary.read().badge),
        controls.opens_windows(),
    );
    let navigation = Navigation::get();
    let headline = Memo::new(move |_| {
        controls.what_runs(false).or_else(|| {
            shown.status(|status| {
                headline(
                    id,
                    status,
                    badge.get(),
                    &shown.windows(),
                    navigation.result().as_ref().and_then(SideResult::failover),
                )
            })
        })
    });
    let help = Memo::new(move |_| {
        if controls.is_measuring() || controls.is_in_lesson() {
            return None;
        }
        let help = if opens_windows.get() {
            shown.status(|status| next_step(status, &summary.read(), &shown.windows()))
        } else {
            summary.read().help
        };
        // If two nodes moved at once, the cluster could lose its majority. But a move may be waiting for a disk's repair.
        help.filter(|help| shown.starting().is_empty() || matches!(help, Help::RepairDisks(_)))
    });
    // The windows cover the first page's button.
    let offers_way_back = move || {
        let is_idle = help.read().is_none() && shown.starting().is_empty();
        is_idle && opens_windows.get() && badge.get() == Badge::Healthy
    };
    // Enter then opens one window after the other.
    Effect::new(move |_| {
        if help.get().is_some() {
            request_animation_frame(|| _ = is_lost() && focus_shown(".outside .primary"));
        }
    });
    let (action, words) = (
        ActionStatus::passing().until_any_action(),
        NodeRef::<html::P>::new(),
    );
    view! {
        <section class="outside" aria-label="The cluster">
            <div class="outside-status">
                <StatusBadge badge is_measuring=move || controls.is_measuring() />
                <p tabindex="-1" node_ref=words data-testid="outside">
                    <b>{headline}</b>
                    " "
                    <span>{move || summary.read().text()}</span>
                </p>
                <Remedy controls help action words />
                <Show when=offers_way_back>
                    <BringBack controls action hook="outside-bring-back" />
                </Show>
            </div>
            <ActionMessage action hook="outside-told" />
            <div class="outside-buttons">
                <Counter client shown ledger summary is_guided=RwSignal::new(false) />
                <nav aria-label="Windows">
                    <span class="hint">"Show"</span>
                    <WindowNumbers controls action />
                    <ShowCluster controls action />
                </nav>
            </div>
            <Announcement shown summary />
        </section>
    }
}
