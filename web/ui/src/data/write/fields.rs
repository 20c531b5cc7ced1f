//! The form's fields.

use leptos::html;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{HtmlInputElement, HtmlTextAreaElement, KeyboardEvent};

use super::example::Example;
use super::form::Form;
use crate::state::shown::Shown;
use crate::widgets::focus::focus;
use crate::widgets::input::is_touch_screen;
use browser::frame;
use view_model::keys::edit::{edited, field_text};
use view_model::navigation::control::Control;

#[component]
pub fn KeyField(shown: Shown, key: RwSignal<String>, example: Example) -> impl IntoView {
    // The field has the focus, but nobody has chosen it. So `?` still lists the shortcuts.
    let is_unchosen = RwSignal::new(false);
    let key_field = NodeRef::<html::Input>::new();
    Effect::new(move |begun: Option<bool>| {
        let Some(field) = key_field.get() else {
            return false;
        };
        // Until the nodes are drawn, the field isn't at its final position.
        if begun == Some(true) || shown.ids.with(Vec::is_empty) {
            return begun.unwrap_or_default();
        }
        request_animation_frame(move || {
            if shown.viewed_node.get_untracked().is_none() && is_first(&field) {
                focus(Some(&field));
                field.select();
                is_unchosen.set(true);
            }
        });
        true
    });
    view! {
        <label class="field">
            <span>"Key"</span>
            <input
                class="data"
                data-testid=Control::KeyField.test_id()
                bind:value=key
                data-unchosen=is_unchosen
                on:beforeinput=move |_| is_unchosen.set(false)
                on:blur=move |_| is_unchosen.set(false)
                on:focus=move |_| example.enter()
                on:keydown:target=move |event| example.finish_click(|| event.target().select())
                on:click:target=move |event| {
                    let field = event.target();
                    is_unchosen.set(false);
                    example.click(&field.value(), move || field.select());
                }
                node_ref=key_field
                spellcheck="false"
                autocapitalize="off"
            />
        </label>
    }
}

#[component]
pub fn ValueField(
    /// The text to write. Unlike the field, it can have Windows line endings.
    value: RwSignal<String>,
    example: Example,
    #[prop(optional)] field: NodeRef<html::Textarea>,
) -> impl IntoView {
    let on_input = move |field: HtmlTextAreaElement| {
        example.at.set_value(None);
        let cursor = field.selection_end().ok().flatten().unwrap_or_default();
        value.update(|value| *value = edited(value, &field.value(), cursor));
    };
    view! {
        <label class="field">
            <span>"Value"</span>
            <textarea
                class="data"
                rows="1"
                data-testid="value"
                node_ref=field
                title="Shift+Enter: new line"
                prop:value=move || field_text(&value.read())
                on:keydown=submit_by_enter
                on:keydown:target=move |event| example.finish_click(|| event.target().select())
                on:focus=move |_| example.enter()
                on:input:target=move |event| on_input(event.target())
                on:click:target=move |event| {
                    let field = event.target();
                    example.click(&field.value(), move || field.select());
                }
                spellcheck="false"
                autocapitalize="off"
            ></textarea>
        </label>
    }
}

/// Shows a value for editing, with the cursor at its end and nothing selected.
pub fn focus_at_end(field: NodeRef<html::Textarea>, value: &str) {
    let Some(field) = field.get_untracked() else {
        return;
    };
    field.set_value(&field_text(value));
    focus(Some(&field));
    // The browser limits these positions to the end of the text. Only other kinds of field refuse a selection.
    _ = field.set_selection_range(i32::MAX as u32, i32::MAX as u32);
    field.set_scroll_top(field.scroll_height());
    if !value.contains('\n') {
        field.set_scroll_left(field.scroll_width());
    }
}

#[component]
pub fn CompareAndSwap(form: Form) -> impl IntoView {
    let expected = RwSignal::new(String::new());
    let absent = RwSignal::new(false);
    let swap = move || form.swap((!absent.get_untracked()).then(|| expected.get_untracked()));
    // Submitting the form would put the value without its condition.
    let swap_by_enter = move |event: KeyboardEvent| {
        if is_plain_enter(&event) && !event.repeat() {
            event.prevent_default();
            swap();
        }
    };
    view! {
        <div class="swap">
            <label>
                <span>"Expected value"</span>
                <textarea
                    class="data"
                    rows="1"
                    data-testid="expected"
                    bind:value=expected
                    on:keydown=swap_by_enter
                    disabled=move || absent.get()
                    spellcheck="false"
                    autocapitalize="off"
                ></textarea>
            </label>
            <label class="check">
                <input type="checkbox" data-testid="expect-absent" bind:checked=absent on:keydown=swap_by_enter />
                <span>"Key must not exist"</span>
            </label>
            <button
                type="button"
                data-testid="cas"
                aria-disabled=move || form.action.disabled()
                on:click=move |_| swap()
            >
                "Compare and swap"
            </button>
        </div>
    }
}

/// Whether to focus a field when the page opens: only if it is in view and nothing else has the focus.
/// Not on a touch screen, where a keyboard would cover the page, and not in a frame of another page, which would lose the
/// focus.
fn is_first(field: &HtmlInputElement) -> bool {
    let nothing = document()
        .active_element()
        .is_none_or(|it| it.tag_name() == "BODY");
    let height = window().inner_height().ok().and_then(|it| it.as_f64());
    let place = field.get_bounding_client_rect();
    let is_in_view = field.offset_width() > 0 && Some(place.bottom()) <= height;
    nothing && !frame::is_framed() && !is_touch_screen() && is_in_view
}

fn is_plain_enter(event: &KeyboardEvent) -> bool {
    event.key() == "Enter" && !event.shift_key()
}

/// Keeps a held Enter key from sending a form's request again and again.
pub fn ignore_held_enter(event: &KeyboardEvent) {
    if is_plain_enter(event) && event.repeat() {
        event.prevent_default();
    }
}

/// A value may have several lines, so its field is one for long texts. There, Enter would begin a new line.
fn submit_by_enter(event: KeyboardEvent) {
    let field: Option<HtmlTextAreaElement> = event.target().and_then(|it| it.dyn_into().ok());
    if is_plain_enter(&event)
        && !event.repeat()
        && let Some(form) = field.and_then(|it| it.form())
    {
        event.prevent_default();
        // It fails only if the form can't be submitted.
        let _refused = form.request_submit();
    }
}

pub fn focused_textarea() -> Option<HtmlTextAreaElement> {
    document().active_element()?.dyn_into().ok()
}
