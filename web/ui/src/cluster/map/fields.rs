//! The fields of a message, as in the paper's figure 2, and why a request is refused.

use leptos::prelude::*;
use tabraft::node::Refused;

use crate::state::shown::Shown;
use model::recording::message::{CLIENT, Message};
use model::recording::refusal;
use view_model::paper::figure2::{self, Field};
use view_model::text::bidi::isolated;

fn field_list(fields: Vec<Field>, deciding: &str) -> impl IntoView + use<> {
    let row = |(name, value): Field| {
        view! {
            <div class:bad=name == deciding>
                <dt>{name}</dt>
                <dd>{isolated(&value)}</dd>
            </div>
        }
    };
    let rows = fields.into_iter().map(row).collect_view();
    view! {
        <dl class="figure-2" translate="no" data-testid="fields">
            {rows}
        </dl>
    }
}

/// With `is_coming`, the message hasn't arrived.
#[component]
pub fn MessageFields(
    shown: Shown,
    message: Message,
    refused: Memo<Option<Refused>>,
    is_coming: bool,
) -> impl IntoView {
    let Message {
        from,
        to,
        term,
        agrees,
        ..
    } = message;
    let who = |id| {
        if id == CLIENT {
            "the client".to_owned()
        } else {
            format!("node {id}")
        }
    };
    let way = format!(
        "“{}” from {} to {}",
        isolated(&message.label),
        who(from),
        who(to)
    );
    let remark = figure2::remark(&message);
    // A leader doesn't change its entries while its term lasts.
    let entry = move |index| {
        shown.status(|status| {
            let sender = status
                .nodes
                .iter()
                .find(|node| node.id == from && node.term == term)?;
            Some(format!(
                "{} (term {})",
                shown
                    .command(sender, index)
                    .map(|it| it.to_string())
                    .unwrap_or_default(),
                sender.term_at(index)?
            ))
        })
    };
    let reason = move || {
        refused.get().map(|refused| {
            let (node, verb) = (
                if agrees.is_some() { from } else { to },
                refusal::verb(&refused),
            );
            let verdict = if is_coming && agrees.is_none() {
                format!("Node {node} would {verb} it now: ")
            } else {
                format!("Node {node} {verb}s: ")
            };
            view! {
                <p data-testid="reason" data-claims=format!("{refused:?}")>
                    <b>{verdict}</b>
                    {refusal::reason(node, &refused)}
                    "."
                </p>
                <p class="hint">{refusal::source(&refused)}</p>
            }
        })
    };
    view! {
        <p class="hint" hidden=is_coming>
            {way}
        </p>
        {move || field_list(
            figure2::message_fields(&message, entry),
            refused.get().as_ref().map_or("", figure2::deciding_field),
        )}
        {reason}
        <p class="hint">{remark}</p>
    }
}
