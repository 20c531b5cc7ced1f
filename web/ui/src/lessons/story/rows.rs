//! Draws a frame as the paper draws logs: a row for each node, and only the term of each entry.

use leptos::prelude::*;
use tabraft::wire::Address;

use super::menu::Choices;
use super::picture::{role_class, tone_class};
use super::reader::Reader;
use model::lessons::story::question::{Mark, Pick};
use model::lessons::story::scene::{Fate, Frame, MessageView, Tone};
use model::word;

/// Longer logs show their end.
const COLUMNS: u64 = 6;

#[component]
pub fn Rows(reader: Reader, frame: Memo<Frame>) -> impl IntoView {
    let indexes = Memo::new(move |_| {
        let last = frame
            .read()
            .nodes
            .iter()
            .filter_map(|node| Some(node.log.last()?.index))
            .max()
            .unwrap_or(0);
        Vec::from_iter(last.saturating_sub(COLUMNS) + 1..=last)
    });
    view! {
        <div class="story-rows">
            <p aria-hidden="true">
                <span>{word!("entry")}</span>
                {move || indexes.get().into_iter().map(|index| view! { <i>{index}</i> }).collect_view()}
            </p>
            <For each=move || 1..=frame.read().nodes.len() as u64 key=|id| *id let:id>
                <Row reader frame indexes id />
            </For>
        </div>
    }
}

#[component]
fn Row(reader: Reader, frame: Memo<Frame>, indexes: Memo<Vec<u64>>, id: u64) -> impl IntoView {
    let node = Memo::new(move |_| {
        frame
            .read()
            .nodes
            .get(id as usize - 1)
            .cloned()
            .unwrap_or_default()
    });
    let cells = move || {
        let entries = node
            .get()
            .log
            .into_iter()
            .filter(|entry| indexes.read().contains(&entry.index));
        entries
            .map(|entry| {
                let label = word!(
                    "node {id}, entry {index} of term {term}",
                    id = id,
                    index = entry.index,
                    term = entry.term
                );
                view! {
                    <b
                        class=format!("log-entry term-{}", entry.colour)
                        class:committed=entry.is_committed
                        data-committed=entry.is_committed
                    >
                        {entry.text}
                        {checkbox(
                            reader,
                            Pick {
                                node: id,
                                index: Some(entry.index),
                            },
                            label,
                        )}
                    </b>
                }
            })
            .collect_view()
    };
    // A request and its reply both stand in the row of the node that is asked.
    let message = move |message: &MessageView| {
        let (own, other) = if message.tone == Tone::Request {
            (message.to, message.from)
        } else {
            (message.from, message.to)
        };
        let (true, Address::Node(other)) =
            (own == Address::Node(id) && !message.label.is_empty(), other)
        else {
            return None;
        };
        let text = match message.tone {
            Tone::Request => word!("from {id}: {message}", id = other, message = message.label),
            _ => word!("to {id}: {message}", id = other, message = message.label),
        };
        Some(view! {
            <em class=tone_class(message.tone) class:is-lost={message.fate == Fate::IsLost}>
                {text}
            </em>
        })
    };
    let is_cut_off = move || {
        frame
            .read()
            .links
            .iter()
            .filter(|(a, b, _)| [*a, *b].contains(&id))
            .all(|link| link.2)
    };
    view! {
        <div class=move || format!("card story-row {}", role_class(&node.read())) data-testid=format!("story-row-{id}")>
            <span>
                <strong>{word!("node {id}", id = id)}</strong>
                <small>
                    {move || Vec::from_iter([node.get().word].into_iter().chain(node.get().lines)).join(", ")}
                </small>
            </span>
            {cells}
            <p>
                {move || marks(reader, id)}
                {move || is_cut_off().then(|| view! { <em class="no">{word!("cut off")}</em> })}
                {move || node.get().count.map(|(count, is_enough)| view! { <em class:good=is_enough>{count}</em> })}
                {move || frame.read().messages.iter().filter_map(message).collect_view()}
            </p>
            {checkbox(reader, Pick { node: id, index: None }, word!("node {id}", id = id))}
            <Show when=move || reader.is_trying()>
                <div class="story-node" class:lower={id > 2}>
                    <Choices reader id />
                </div>
            </Show>
        </div>
    }
}

/// Marks the reader's answer in one row. It names the entries, because they may be gone by now.
fn marks(reader: Reader, id: u64) -> Option<impl IntoView> {
    let picks = reader.response().picks;
    if picks.is_empty() || reader.question.read().is_some() {
        return None;
    }
    let marks = reader.step().question?.marks(&picks, id);
    let marks = marks.into_iter().map(|(mark, indexes)| {
        let (name, mark) = match mark {
            Mark::Right => ("right", word!("right tick")),
            Mark::Wrong => ("wrong", word!("wrong tick")),
            Mark::Missing => ("missing", word!("missing tick")),
        };
        let indexes = Vec::from_iter(indexes.iter().map(u64::to_string)).join(", ");
        let text = if indexes.is_empty() {
            mark
        } else {
            word!("{mark}: entry {indexes}", mark = mark, indexes = indexes)
        };
        view! {
            <em class="mark" data-mark=name>
                {text}
            </em>
        }
    });
    Some(marks.collect_view())
}

/// It covers what it picks. A picked node keeps its tick beside the result.
fn checkbox(reader: Reader, pick: Pick, label: String) -> impl IntoView {
    let is_picked = move || reader.response().picks.contains(&pick);
    let is_offered = move || {
        reader
            .question
            .read()
            .as_ref()
            .is_some_and(|question| question.offers(pick))
    };
    let is_hidden = move || !(is_offered() || is_picked() && pick.index.is_none());
    view! {
        <label hidden=is_hidden>
            <input
                type="checkbox"
                aria-label=label
                data-testid=format!("story-pick-{pick}")
                prop:checked=is_picked
                disabled=move || !is_offered()
                on:change=move |_| reader.toggle(pick)
            />
        </label>
    }
}
