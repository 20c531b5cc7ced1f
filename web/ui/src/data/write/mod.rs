//! The form to put, get, delete and compare-and-swap a key.

mod answer;
pub mod counter;
mod delete;
mod example;
mod fields;
mod form;
pub mod here;
pub mod judge;
pub mod last_request;
pub mod requests;
mod result;
mod stale;

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::SubmitEvent;

use self::answer::Answer;
use self::example::Example;
use self::fields::{
    CompareAndSwap, KeyField, ValueField, focus_at_end, focused_textarea, ignore_held_enter,
};
use self::form::Form;
use self::last_request::LastRequest;
use self::requests::Requests;
use crate::cluster::controls::Controls;
use crate::cluster::controls::read_target::ReplicaChooser;
use crate::data::keys::recent::{KeyList, KeyPress};
use crate::state::choice::Choice;
use crate::state::live::Client;
use crate::state::replay::Replay;
use crate::state::shown::Shown;
use crate::widgets::action::ActionStatus;
use crate::widgets::focus::focus_where_it_is;
use model::label;
use model::{Consistency, NodeStatus};
use view_model::navigation::control::Control;
use view_model::nodes::menu::short_write;
use view_model::text::figures;

/// After each committed put, the form offers the next of these, so that the next put changes what the nodes show.
const EXAMPLE_VALUES: &[&str] = &["hello", "hola", "ciao", "salut", "ahoj", "hej"];

/// `show_steps` shows how the entry with this index went through the cluster.
#[component]
pub fn Write(
    client: Client,
    shown: Shown,
    controls: Controls,
    /// Gets the key of each put.
    typed: StoredValue<String>,
    list: KeyList,
    requests: Requests,
    show_steps: impl Fn(u64) + Copy + Send + 'static,
) -> impl IntoView {
    let (a_key, a_value) = (Example::new(&["greeting"]), Example::new(EXAMPLE_VALUES));
    let key = RwSignal::new(a_key.texts[0].to_owned());
    let value = RwSignal::new(a_value.texts[0].to_owned());
    let choice = Choice::new();
    let action = ActionStatus::keeping().until_outdated();
    let more = RwSignal::new(false);
    let form = Form {
        client,
        requests,
        replay: Replay::get(),
        key,
        value,
        example: a_value,
        choice,
        action,
        last: LastRequest::new(client, shown, action),
        typed,
        unanswered: RwSignal::new(None),
        edit: StoredValue::default(),
        deletes: RwSignal::default(),
        remark: RwSignal::new(None),
    };
    // Another tab or an earlier visit may have written the first example.
    Effect::new(move |_| {
        let has_example = |node: &NodeStatus| {
            shown.data(node).is_some_and(|data| {
                data.pairs
                    .iter()
                    .any(|(key, value)| key == a_key.texts[0] && value == a_value.texts[0])
            })
        };
        if typed.read_value().is_empty()
            && a_value.at.get_value() == Some(0)
            && shown.status(|status| status.node(status.leader).is_some_and(has_example))
        {
            form.next_example();
        }
    });
    let send_typed = move |node| form.put((key.get_untracked(), value.get_untracked()), node);
    let put = move |event: SubmitEvent| {
        event.prevent_default();
        send_typed(choice.node.get_untracked());
    };
    Effect::new(move |_| {
        if shown.viewed_node.get().is_none() {
            controls
                .typed_write
                .set(Some(short_write(&key.read(), &value.read())));
        }
    });
    controls.on_put_at(
        move || shown.viewed_node.get().is_none(),
        move |id| send_typed(Some(id)),
    );
    let value_field = NodeRef::<html::Textarea>::new();
    let answer = NodeRef::<html::Div>::new();
    let take_from_list = move |press| match press {
        KeyPress::Edit(pair) => {
            a_value.dismiss();
            action.forget_result();
            form.remark.set(pair.remark());
            focus_at_end(value_field, &pair.value);
            // The remark says that a value of the past replaces the present one.
            let original = (pair.key.clone(), pair.value.clone());
            form.edit
                .write_value()
                .on_copy((!pair.is_from_past).then_some(original));
            key.set(pair.key);
            value.set(pair.value);
        }
        KeyPress::Delete(key) => {
            // The row is about to go. From the answer, Tab leads to Undo, and a second Enter does nothing.
            focus_where_it_is(answer.get().as_ref());
            form.delete_listed(key);
        }
        KeyPress::Refused(reason) => {
            action.forget_result();
            form.remark.set(Some(reason));
        }
    };
    Effect::new(move |_| {
        if let Some(press) = list.pressed.get() {
            untrack(|| take_from_list(press));
        }
    });
    // Browsers select the text of an `input` that Tab enters, but not that of a `textarea`.
    let is_tabbing = StoredValue::new(false);
    let select_after_tab = move |_| {
        if is_tabbing.try_update_value(std::mem::take) == Some(true)
            && let Some(field) = focused_textarea()
        {
            field.select();
        }
    };
    view! {
        <section class="write" aria-labelledby="write-title">
            <div class="head">
                <h2 id="write-title">"Data"</h2>
                <Routed choice />
                <Pace shown />
            </div>
            <form
                on:keydown=move |event| {
                    ignore_held_enter(&event);
                    is_tabbing.set_value(event.key() == "Tab");
                }
                on:pointerdown=move |_| is_tabbing.set_value(false)
                on:focusin=select_after_tab
                on:submit=put
                on:input=move |_| action.forget_bad_argument()
                autocomplete="off"
            >
                <div class="fields">
                    <KeyField shown key example=a_key />
                    <ValueField value example=a_value field=value_field />
                    <button
                        type="submit"
                        data-testid=Control::WriteButton.test_id()
                        aria-disabled=move || action.disabled()
                    >
                        {label!(write)}
                    </button>
                    <button
                        type="button"
                        data-testid="get"
                        aria-disabled=move || action.disabled()
                        on:click=move |_| form.get()
                    >
                        "Read"
                    </button>
                    <button
                        class="quiet"
                        type="button"
                        data-testid="write-more"
                        aria-controls="write-panel"
                        aria-expanded=move || more.get().to_string()
                        on:click=move |_| more.update(|open| *open = !*open)
                    >
                        "More"
                    </button>
                </div>
                <Answer form shown show_steps place=answer keeps_height=list.is_in_use />
                <div id="write-panel" hidden=move || !more.get()>
                    <div class="choosers">
                        <button
                            type="button"
                            data-testid="delete"
                            aria-disabled=move || action.disabled()
                            on:click=move |_| form.delete_typed()
                        >
                            "Delete"
                        </button>
                        <ReplicaChooser controls choice of="write" />
                    </div>
                    <CompareAndSwap form />
                </div>
            </form>
        </section>
    }
}

/// Says where requests go if a person has chosen that under *More*, which may be closed. A click undoes it.
#[component]
fn Routed(choice: Choice) -> impl IntoView {
    let words = move || {
        let stale = choice.consistency.get() == Consistency::Stale;
        match (choice.node.get(), stale) {
            (None, false) => String::new(),
            (None, true) => "stale reads".to_owned(),
            (Some(id), false) => format!("to node {id}"),
            (Some(id), true) => format!("to node {id}, stale reads"),
        }
    };
    view! {
        <button
            class="routed"
            type="button"
            data-testid="write-routed"
            hidden=move || words().is_empty()
            title="Back to the leader and linearizable reads"
            on:click=move |_| choice.reset()
        >
            {words}
            " ✕"
        </button>
    }
}

/// How fast this tab's writes are.
#[component]
fn Pace(shown: Shown) -> impl IntoView {
    let rate = move || figures::grouped(shown.pace().writes_per_s.round() as u64);
    let median = move || {
        shown
            .pace()
            .median_ms
            .map_or("–".to_owned(), figures::duration)
    };
    view! {
        <p
            class="pace"
            hidden=move || shown.pace().writes_per_s < 3.0
            title="Writes by this tab in the last 3 seconds, and their median latency"
        >
            "last 3 s: "
            <span data-testid="rate">{rate}</span>
            " writes/s, "
            <span data-testid="latency">{median}</span>
        </p>
    }
}
