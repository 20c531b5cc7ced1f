//! The dialog that asks before new nodes continue with the rest of the data.

use leptos::html;
use leptos::prelude::*;

use super::Controls;
use super::backups::Backups;
use super::question::Question;
use crate::widgets::action::ActionStatus;
use model::Rest;
use view_model::summary::loss::{self, Source};

impl Controls {
    /// Reads what is left on the disks, and puts it into `asked`. A failure is shown at `action`.
    pub fn ask_about_rest(self, action: ActionStatus, asked: RwSignal<Option<Rest>>) {
        action.run(async move {
            let rest = if self.client.capabilities().time {
                Rest::default()
            } else {
                self.client.cluster().control()?.rest().await?
            };
            asked.try_set(Some(rest));
            Ok(String::new())
        });
    }
}

/// `answer` gets whether the visitor has confirmed.
#[component]
pub fn LossDialog(controls: Controls, rest: Rest, answer: Callback<bool>) -> impl IntoView {
    let dialog = NodeRef::<html::Dialog>::new();
    // The question can take the focus only once the dialog is open.
    let is_open = RwSignal::new(false);
    Effect::new(
        move |_| match dialog.get().map(|dialog| dialog.show_modal()) {
            Some(Ok(())) => is_open.set(true),
            Some(Err(error)) => leptos::logging::warn!("the question is not shown: {error:?}"),
            None => {}
        },
    );
    // Closing it gives the focus back to the button that has opened it.
    let close = Callback::new(move |is_confirmed| {
        if let Some(dialog) = dialog.get_untracked() {
            dialog.close();
        }
        answer.run(is_confirmed);
    });
    let status = controls.live.status.get_untracked();
    let (text, lines) = if controls.client.capabilities().time {
        (loss::IN_SIMULATION.to_owned(), Vec::new())
    } else {
        (loss::question(&rest, &status), loss::lines(&rest, &status))
    };
    let verb = match rest.best {
        Some(_) => "Continue",
        None => "Start empty nodes",
    };
    let sources = Vec::from_iter(rest.disks.iter().map(|disk| Source::Disk(disk.node)));
    let question = move || {
        let lines = lines.clone();
        let sources = sources.clone();
        view! {
            <Question text=text.clone() verb hook="continue" answer=close>
                <ul class="lost" data-testid="rest">
                    {lines.into_iter().map(|line| view! { <li>{line}</li> }).collect_view()}
                </ul>
                <Backups controls sources />
            </Question>
        }
    };
    view! {
        <dialog
            class="card raised loss"
            aria-label="Replace all nodes"
            data-testid="loss-dialog"
            node_ref=dialog
            on:cancel=move |_: leptos::ev::Event| close.run(false)
        >
            {move || is_open.get().then(|| untrack(&question))}
        </dialog>
    }
}
