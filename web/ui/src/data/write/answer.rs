//! The answer to the last request, and what to do next with it.

use leptos::html;
use leptos::prelude::*;

use super::form::Form;
use super::last_request::RequestResult;
use crate::state::shown::Shown;
use crate::widgets::action::ActionStatus;
use crate::widgets::focus::focus_where_it_is;
use crate::widgets::visible_text;
use model::{NodeStatus, Status};
use view_model::navigation::replays::ReplayInput;
use view_model::navigation::replays::Topic;
use view_model::paper::differences::Difference;

#[component]
pub fn Answer(
    form: Form,
    shown: Shown,
    show_steps: impl Fn(u64) + Copy + Send + 'static,
    place: NodeRef<html::Div>,
    /// While this is set, a longer or shorter answer doesn't move what is below it.
    keeps_height: RwSignal<bool>,
) -> impl IntoView {
    let Form {
        client,
        replay,
        action,
        unanswered,
        last,
        remark,
        ..
    } = form;
    if shown.capabilities.time {
        // After a jump, the last answer may be from a future that no longer happens.
        Effect::new(move |_| {
            shown.track_jumps();
            action.forget_success();
        });
    }
    // A result may name a node that is no longer a member.
    Effect::new(move |before: Option<Vec<u64>>| {
        let (before, members) = (before.unwrap_or_default(), shown.members.get());
        if members.is_empty() || untrack(|| shown.is_past()) {
            return before;
        }
        if before.iter().any(|id| !members.contains(id)) {
            action.forget_result();
        }
        members
    });
    // Whether the moment that is shown comes before the answer.
    let is_early = Memo::new(move |_| {
        let is_before_answer = |at_ms| match action.entry().filter(|_| shown.capabilities.logs) {
            Some(index) => shown.status(|status| is_unanswered(status, index)),
            None => last.changed_ms() > Some(at_ms) || action.since_ms() > Some(at_ms),
        };
        !shown.viewing.get() && shown.past_ms().is_some_and(is_before_answer)
    });
    let kept_height = move || {
        let place = keeps_height.get().then(|| place.get_untracked())??;
        Some(format!("{}px", place.get_bounding_client_rect().height()))
    };
    view! {
        <div class="answer-place" tabindex="-1" node_ref=place style:height=kept_height>
            // The result contains keys and values.
            <div class="answer" translate="no" class:early=is_early>
                <p class="remark" role="status" data-testid="key-remark">
                    {move || remark.get().as_deref().map(visible_text::sentence)}
                </p>
                <p class="waits" hidden=move || !is_early.get()>
                    "The result of your last request comes after the moment that is shown."
                </p>
                <RequestResult last />
                <Retry shown action />
                <button
                    class="link again"
                    type="button"
                    data-testid="undo-delete"
                    title="Writes the deleted value again, unless the key has a new one"
                    hidden=move || form.undo_label().is_none() || action.is_waiting() || action.is_refused()
                    on:click=move |_| {
                        focus_where_it_is(place.get_untracked().as_ref());
                        form.undo_delete();
                    }
                >
                    {move || form.undo_label()}
                </button>
                <button
                    class="link again"
                    type="button"
                    data-testid="send-again"
                    title="Sends it to the leader, as a new command"
                    hidden=move || !shown.is_paper.get() || unanswered.read().is_none()
                    on:click=move |_| _ = unanswered.get_untracked().map(|write| form.put(write, None))
                >
                    "Send again"
                </button>
                {client
                    .capabilities()
                    .logs
                    .then(|| {
                        view! {
                            <button
                                class="link"
                                type="button"
                                data-testid="steps-open"
                                hidden=move || action.entry().is_none()
                                title="Shows when each node received, stored and applied it"
                                on:click=move |_| {
                                    if let Some(index) = untrack(|| action.entry()) {
                                        show_steps(index);
                                    }
                                }
                            >
                                "Show its messages"
                            </button>
                            <button
                                class="link replays"
                                type="button"
                                data-testid="replay-write"
                                title="Shows this write again, step by step"
                                hidden=move || {
                                    action.entry().is_none() || replay.offered() != Some(Topic::Write) || replay.is_on()
                                }
                                on:click=move |_| replay.send(ReplayInput::Open)
                            >
                                "Replay it"
                            </button>
                        }
                    })}
            </div>
        </div>
    }
}

/// Explains why a write has survived a leader that never committed it.
#[component]
fn Retry(shown: Shown, action: ActionStatus) -> impl IntoView {
    let retry = Memo::new(move |known: Option<&Option<(u64, u64)>>| {
        let index = action.entry().filter(|_| !shown.is_paper.get())?;
        // The search only reaches the newest events.
        let known = known.copied().flatten().filter(|(of, _)| *of == index);
        known.or_else(|| Some((index, shown.retry(index)?)))
    });
    move || {
        let (_, node) = retry.get()?;
        Some(view! {
            <p class="retry" data-testid="retry" data-claims=format!("Retry {{ node: {node} }}")>
                {Difference::Retry.sentence(node)}
            </p>
        })
    }
}

/// Whether a write has yet to be committed, or to be applied by the leader that took it.
fn is_unanswered(status: &Status, index: u64) -> bool {
    let owes_answer = |node: &NodeStatus| {
        node.id == status.leader && node.term_at(index) == Some(node.term) && node.applied < index
    };
    status.nodes.iter().all(|node| node.commit < index) || status.nodes.iter().any(owes_answer)
}
