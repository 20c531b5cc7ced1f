//! A row: the parts of one node's log, how far it has applied, and what the leader knows about it.

use std::sync::Arc;

use leptos::prelude::*;

use crate::shown::Shown;
use model::{NodeStatus, Progress, State};
use view_model::logs::segments::{LOOKS, Segment, SegmentKind, known_words, segments, words};
use view_model::logs::window::Window;
use view_model::nodes::progress;
use view_model::run::trace::commands::brief;
use view_model::text::figures::{grouped, short_id};

/// With at most this many entries in the window, each is drawn by itself.
const CELLS_MAX: u64 = 64;
/// With at most this many, there is room for their commands.
const COMMANDS_MAX: u64 = 32;

#[component]
pub fn Row(shown: Shown, id: u64, window: Memo<Window>, follows: Memo<bool>) -> impl IntoView {
    let node = shown.node(id, follows);
    let known = Memo::new(move |before: Option<&Option<Progress>>| {
        if let (false, Some(before)) = (follows.get(), before) {
            return *before;
        }
        shown.status(|s| progress::known(s, id))
    });
    let parts = Memo::new(move |_| {
        let (window, node) = (window.get(), node.get());
        if window.entries() > COMMANDS_MAX || !shown.has_commands() {
            return segments(&node, window)
                .into_iter()
                .map(|it| (it, None))
                .collect();
        }
        with_commands(&node, window, |index| shown.command(id, index))
    });
    // A mark is on the line after an entry, or before it.
    let mark = move |class: &'static str, line: Option<u64>| {
        let place = window.get().line(line?)?;
        Some(view! { <i class=class style:left=format!("{place:.3}%")></i> })
    };
    let after = |index: u64| (index > 0).then(|| index.saturating_add(1));
    let applied = move || mark("applied", after(node.with(|n| n.applied)));
    let matched = move || mark("match", known.get().and_then(|p| after(p.matched)));
    let next = move || mark("next", known.get().map(|p| p.next));
    let cells = move || match window.get().entries() {
        many if many <= CELLS_MAX => "track cells",
        _ => "track",
    };
    let gone = move || node.with(|n| matches!(n.state, State::Stopped | State::Failed));
    view! {
        <li class:gone=gone data-node=id data-testid=format!("log-{id}")>
            <span class="name"><span class="unseen">"node "</span>{short_id(id)}</span>
            <div class=cells aria-hidden="true">
                {move || parts.get().into_iter().map(draw).collect_view()}
                {applied}
                {matched}
                {next}
            </div>
            <span class="unseen">
                {move || node.with(words)}
                {move || known.with(|k| k.as_ref().map(known_words))}
            </span>
        </li>
    }
}

/// A part of the row, and its command if it is one entry.
type Part = (Segment, Option<Arc<str>>);

fn with_commands(
    node: &NodeStatus,
    window: Window,
    command: impl Fn(u64) -> Option<Arc<str>>,
) -> Vec<Part> {
    let folded = segments(node, window)
        .into_iter()
        .filter(|it| matches!(it.kind, SegmentKind::Folded { .. }));
    let entries = (window.from.max(node.first_index)..=window.to).filter_map(|index| {
        let (from, to) = (index, index);
        let mut entry = segments(node, Window { from, to }).pop()?;
        (entry.left, entry.width) = window.place(from, to)?;
        Some((entry, command(index)))
    });
    folded.map(|it| (it, None)).chain(entries).collect()
}

fn draw((segment, command): Part) -> impl IntoView {
    let Segment {
        left,
        width,
        entries,
        kind,
    } = segment;
    // Set one by one, because the page's security policy forbids style attributes.
    let (left, width) = (format!("{left:.3}%"), format!("{width:.3}%"));
    let entries = entries.to_string();
    let (class, text, title) = match kind {
        SegmentKind::Folded { snapshot } => (
            "folded".to_owned(),
            // Non-breaking, so that it is shown completely or not at all.
            format!("snapshot\u{a0}{}", grouped(snapshot)),
            format!("Compacted into the snapshot at {}", grouped(snapshot)),
        ),
        SegmentKind::Committed { term } => (
            format!("term-{}", term % LOOKS),
            term.to_string(),
            format!("Term {term}, committed"),
        ),
        SegmentKind::Uncommitted { term } => (
            format!("open term-{}", term % LOOKS),
            term.to_string(),
            format!("Term {term}, not known to be committed"),
        ),
    };
    let (class, text, title) = match command {
        Some(it) => (
            class + " command",
            format!("{text}: {}", brief(&it)),
            format!("{title}: {it}"),
        ),
        None => (class, text, title),
    };
    view! {
        <b class=class title=title
            style:left=left style:width=width style=("--entries", entries)>{text}</b>
    }
}
