//! The dark strip: the cluster's status, the next step, *Keep writing*, and the way to the other windows.

use leptos::html;
use leptos::prelude::*;

use super::suggestion::Suggestions;
use crate::app::bar::{Announcement, Remedy, StatusBadge};
use crate::cluster::controls::Controls;
use crate::cluster::controls::windows::{BringBack, ShowCluster, WindowNumbers};
use crate::data::write::counter::Counter;
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::{focus_shown, focus_where_it_is, is_lost};
use model::experiments::ledger::Ledger;
use view_model::node_view::outside::{headline, next_step};
use view_model::summary::{Help, Summary};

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
                    navigation.failover().as_ref(),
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
    let has_room = Memo::new(move |_| {
        let is_idle =
            headline.read().is_none() && help.read().is_none() && shown.starting().is_empty();
        let has_all_windows = shown
            .members
            .read()
            .iter()
            .all(|id| shown.windows().open.contains(id));
        is_idle && has_all_windows && opens_windows.get() && shown.members.read().len() > 1
    });
    let suggestions = Suggestions::new(client, shown, controls, summary, has_room);
    let prompt = suggestions.prompt;
    let first_words = move || headline.get().or_else(|| Some(prompt.get()?.text));
    let can_skip = move || prompt.read().as_ref().is_some_and(|prompt| prompt.can_skip);
    let setting_button = Memo::new(move |_| prompt.get()?.button);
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
    let change_setting = move |_| {
        if let Some((_, change)) = setting_button.get_untracked() {
            // The button is about to disappear.
            focus_where_it_is(words.get_untracked().as_ref());
            suggestions.apply(change);
        }
    };
    let claims = move || Some(prompt.get()?.suggestion.name());
    view! {
        <section class="outside" aria-label="The cluster">
            <div class="outside-status">
                <StatusBadge badge is_measuring=move || controls.is_measuring() />
                <p tabindex="-1" node_ref=words data-testid="outside" data-claims=claims>
                    <b>{first_words}</b>
                    " "
                    <span>{move || summary.read().text()}</span>
                    <Show when=can_skip>
                        <button
                            class="link"
                            type="button"
                            data-testid="skip-suggestion"
                            title="Shows the next suggestion"
                            on:click=move |_| suggestions.advance()
                        >
                            "Skip"
                        </button>
                    </Show>
                </p>
                <Remedy controls help action words />
                <Show when=move || setting_button.read().is_some()>
                    <button
                        class="primary"
                        type="button"
                        data-testid="suggested-setting"
                        on:click=change_setting
                    >
                        {move || setting_button.get().map(|(label, _)| label)}
                    </button>
                </Show>
            </div>
            <ActionMessage action hook="outside-told" />
            <div class="outside-buttons">
                <Counter client shown ledger summary />
                <Show when=move || opens_windows.get()>
                    <BringBack controls action hook="outside-bring-back" />
                </Show>
            </div>
            <nav aria-label="Windows">
                <span class="hint">"Go to node"</span>
                <WindowNumbers controls action />
                <ShowCluster controls action />
            </nav>
            <Announcement shown summary />
        </section>
    }
}
