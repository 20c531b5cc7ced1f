//! The submenu with a node's term, vote and indexes.

use leptos::prelude::*;

use crate::widgets::focus::bring_into_view;
use view_model::paper::figure2::{self, Field};

/// A click on a field that differs from the paper's says how.
#[component]
pub(super) fn NodeFields(fields: Memo<Vec<Field>>) -> impl IntoView {
    let opened = RwSignal::new("");
    let remark = NodeRef::<leptos::html::P>::new();
    let names = move || Vec::from_iter(fields.read().iter().map(|(name, _)| *name));
    let row = move |name: &'static str| {
        let value = move || {
            fields
                .get()
                .into_iter()
                .find(|field| field.0 == name)
                .map(|field| field.1)
        };
        let toggle = move |_| {
            opened.update(|open| *open = if *open == name { "" } else { name });
            request_animation_frame(move || {
                if let Some(remark) = remark.try_get_untracked().flatten() {
                    bring_into_view(&remark);
                }
            });
        };
        let term = match figure2::field_remark(name) {
            Some(_) => view! {
                <button
                    class="bare defined"
                    type="button"
                    data-testid=format!("field-{name}")
                    title="Differs from the paper"
                    aria-expanded=move || (opened.get() == name).to_string()
                    on:click=toggle
                >
                    {name}
                </button>
            }
            .into_any(),
            None => name.into_any(),
        };
        view! {
            <div>
                <dt>{term}</dt>
                <dd>{value}</dd>
            </div>
        }
    };
    view! {
        <h3>"Named as in figure 2 of the Raft paper"</h3>
        <dl class="figure-2" translate="no" data-testid="fields">
            <For each=names key=|name| *name children=row />
        </dl>
        <p class="hint" role="status" data-testid="field-remark" node_ref=remark>
            {move || figure2::field_remark(opened.get())}
        </p>
    }
}
