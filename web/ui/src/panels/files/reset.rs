//! Resets everything: asks first, listing what will be lost, and then shows the progress in every
//! tab.

use leptos::prelude::*;
use leptos::web_sys::HtmlDialogElement;
use leptos::{ev, html};

use crate::cluster::controls::Controls;
use crate::cluster::controls::backups::Backups;
use crate::state::navigation::Navigation;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus;
use model::api::reset::{Kept, Stage};
use view_model::navigation::panel::Panel;
use view_model::reset::{head, lines, more};

#[component]
pub fn Reset(controls: Controls) -> impl IntoView {
    let client = controls.client;
    let navigation = Navigation::get();
    let action = ActionStatus::keeping();
    let asked = RwSignal::new(None::<Kept>);
    Effect::new(move |_| {
        asked.set(None);
        if navigation.panel() == Some(Panel::Reset) {
            action.run_anyway(async move {
                asked.set(Some(client.cluster().reset.kept().await?));
                Ok(String::new())
            });
        }
    });
    let close = move || navigation.close_panel(Panel::Reset);
    view! {
        <div class="part">
            <p>"This deletes everything that tabraft keeps in this browser, for all clusters."</p>
            {move || asked.get().map(|kept| view! { <Question controls kept action close /> })}
            <ActionMessage action hook="reset-told" />
        </div>
    }
}

#[component]
fn Question(
    controls: Controls,
    kept: Kept,
    action: ActionStatus,
    close: impl Fn() + Copy + Send + 'static,
) -> impl IntoView {
    let keep = NodeRef::<html::Button>::new();
    Effect::new(move |_| focus(keep.get().as_ref()));
    let confirm = move |_| {
        let cluster = controls.client.cluster();
        // Each tab shows the result on its own reset screen.
        action.run_anyway(async move { cluster.reset.delete_all().await.map(|_| String::new()) });
    };
    let lines = lines(&kept);
    view! {
        <div class="question" role="group" aria-labelledby="reset-asks">
            <p id="reset-asks">"Delete all of this? This cannot be undone."</p>
            <ul class="lost" data-testid="reset-list">
                {lines.into_iter().map(|line| view! { <li>{line}</li> }).collect_view()}
            </ul>
            <Backups controls />
            <div class="acts">
                <button class="danger" type="button" data-testid="reset-confirm" on:click=confirm>
                    "Delete everything"
                </button>
                <button type="button" data-testid="reset-keep" node_ref=keep on:click=move |_| close()>
                    "Keep"
                </button>
            </div>
        </div>
    }
}

/// Covers the page in every tab once a reset has begun.
#[component]
pub fn ResetScreen(reset: RwSignal<Option<Stage>>) -> impl IntoView {
    let dialog = NodeRef::<html::Dialog>::new();
    let button = NodeRef::<html::Button>::new();
    let over = Memo::new(move |_| !matches!(reset.get(), None | Some(Stage::Begun)));
    Effect::new(move |_| {
        let begun = reset.with(Option::is_some);
        let Some(dialog) = dialog.get().filter(|it| begun && !it.open()) else {
            return;
        };
        let dialog: &HtmlDialogElement = &dialog;
        if let Err(error) = dialog.show_modal() {
            leptos::logging::warn!("what came of the reset is not shown: {error:?}");
        }
    });
    Effect::new(move |_| {
        if over.get() {
            focus(button.get().as_ref());
        }
    });
    let stay = move |event: ev::Event| event.prevent_default();
    let claims = move || {
        reset.get().map(|stage| match stage {
            Stage::Begun => "Begun".to_owned(),
            Stage::Over(deleted) => format!("Over left={}", deleted.left.len()),
            Stage::GivenUp(_) => "GivenUp".to_owned(),
            Stage::CutShort => "CutShort".to_owned(),
        })
    };
    let reload = move |_| {
        if let Err(error) = window().location().reload() {
            leptos::logging::warn!("the page does not reload: {error:?}");
        }
    };
    view! {
        <dialog
            class="card raised reset"
            aria-labelledby="reset-said"
            data-testid="reset-screen"
            node_ref=dialog
            on:cancel=stay
        >
            <h2 id="reset-said" data-testid="reset-said" data-claims=claims>
                <span role="status">{move || reset.get().map(|stage| head(&stage))}</span>
            </h2>
            <p data-testid="reset-more">{move || reset.get().map(|stage| more(&stage))}</p>
            <button
                class="primary"
                type="button"
                data-testid="start-anew"
                node_ref=button
                hidden=move || !over.get()
                on:click=reload
            >
                "Reload the page"
            </button>
        </dialog>
    }
}
