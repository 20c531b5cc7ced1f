//! A row: the parts of one node's log, how far it has applied, and what the leader knows about it.

use std::ops::Range;

use leptos::prelude::*;

use super::drawn::add_first_entry;
use super::scroll::Scroll;
use crate::state::shown::Shown;
use crate::state::shown::marked::Marked;
use model::recording::command::Command;
use model::recording::refusal::deciding_index;
use model::{NodeStatus, Progress, State};
use view_model::logs::columns::{CELLS_MAX, Columns};
use view_model::logs::command::{cell_text, description};
use view_model::logs::segments::{
    Segment, SegmentKind, damage_words, known_words, segments, words,
};
use view_model::logs::window::Window;
use view_model::nodes::log_range::is_log_unknown;
use view_model::nodes::progress;
use view_model::term_colours::TermColours;
use view_model::text::bidi::isolated;
use view_model::text::figures::{grouped, short_id};

#[component]
pub fn Row(
    shown: Shown,
    id: u64,
    labels: RwSignal<Vec<String>>,
    scroll: Scroll,
    follows: Memo<bool>,
    marked: Marked,
) -> impl IntoView {
    let Scroll {
        window, columns, ..
    } = scroll;
    let stored = shown.node(id, follows);
    let node = Memo::new(move |_| {
        let mut node = stored.get();
        if shown.is_paper.get() {
            add_first_entry(&mut node);
        }
        node
    });
    let known = Memo::new(move |before: Option<&Option<Progress>>| {
        if let (false, Some(before)) = (follows.get(), before) {
            return *before;
        }
        shown.status(|s| progress::known(s, id))
    });
    let parts = Memo::new(move |_| {
        let (columns, node) = (columns.get(), node.get());
        if damage_words(&node).is_some() {
            return Vec::new();
        }
        if columns.window.entries() > CELLS_MAX {
            return segments(&node, columns)
                .into_iter()
                .map(|it| (it, None, ""))
                .collect();
        }
        let has_commands = scroll.has_commands.get();
        cells(&node, columns, marked.lost.get(), |index| {
            has_commands.then(|| shown.command(&node, index)).flatten()
        })
    });
    // A mark is on the line after an entry, or before it.
    let mark = move |class: &'static str, line: Option<u64>| {
        let place = columns.get().line(line?)?;
        Some(view! { <i class=class style:left=format!("{place:.3}%")></i> })
    };
    let after = |index: u64| (index > 0).then(|| index.saturating_add(1));
    let applied = move || {
        mark(
            "applied",
            after(node.with(|n| n.applied)).filter(|_| node.with(damage_words).is_none()),
        )
    };
    let matched = move || mark("match", known.get().and_then(|p| after(p.matched)));
    let next = move || mark("next", known.get().map(|p| p.next));
    let decided = move || {
        let index = deciding_index(&marked.of(id)?)?;
        let (left, width) = columns.get().place(index, index)?;
        Some(view! {
            <span
                class="decided"
                data-index=index
                style:left=format!("{left:.3}%")
                style:width=format!("{width:.3}%")
            ></span>
        })
    };
    let remark = move || {
        let (node, window) = (node.read(), window.get());
        let next = node.last_index.saturating_add(1);
        // If the log ends before the window, an empty row would look like an empty log.
        let is_behind = (1..window.from).contains(&node.last_index);
        let words = match (is_behind, node.as_of.may_have_more) {
            _ if damage_words(&node).is_some() => return None,
            (true, true) => format!("ends at {} or later", grouped(node.last_index)),
            (true, false) => format!("ends at {}", grouped(node.last_index)),
            (false, true) => "may have more".to_owned(),
            (false, false) => return None,
        };
        let (left, _) = columns.get().place(next, window.to.max(next))?;
        Some(view! {
            <span class="unread more" style:left=format!("{left:.3}%")>
                {words}
            </span>
        })
    };
    let gone = move || node.with(|n| matches!(n.state, State::Stopped | State::Failed));
    // An empty row would say that its entries are gone.
    let is_unknown =
        Memo::new(move |_| node.with(|node| is_log_unknown(node) && node.state == State::Stopped));
    let why_unknown = move || {
        if shown.is_wiped(id) {
            "its disk is wiped"
        } else if shown.status(|status| status.nodes.iter().all(is_log_unknown)) {
            // The nodes may be starting.
            "not read yet"
        } else {
            "not known while it is down"
        }
    };
    let label = move || {
        let place = usize::try_from(id.checked_sub(1)?).ok()?;
        labels.read().get(place).map(|label| format!(" {label}"))
    };
    view! {
        <li class:gone=gone data-node=id data-testid=format!("log-{id}") data-claims=move || node.with(claims)>
            <span class="name">
                <span class={if id < 100 { "noun" } else { "unseen" }}>"node "</span>
                {short_id(id)}
                <span>{label}</span>
            </span>
            <div class="track" aria-hidden="true" translate="no">
                {move || draw_all(parts.get(), &shown.term_colours.read())}
                {move || is_unknown.get().then(|| view! { <span class="unread">{why_unknown}</span> })}
                {move || node.with(damage_words).map(|words| view! { <span class="unread damaged">{words}</span> })}
                {remark}
                {decided}
                {applied}
                {matched}
                {next}
            </div>
            <span class="unseen">
                {move || node.with(words)}
                <span data-testid="known">{move || known.with(|k| k.as_ref().map(known_words))}</span>
            </span>
        </li>
    }
}

/// A part of the row. If it is one entry, also its command and further classes.
type Part = (Segment, Option<Command>, &'static str);

/// `lost` is an index and a term.
fn cells(
    node: &NodeStatus,
    columns: Columns,
    lost: Option<(u64, u64)>,
    command: impl Fn(u64) -> Option<Command>,
) -> Vec<Part> {
    let folded = segments(node, columns)
        .into_iter()
        .filter(|it| matches!(it.kind, SegmentKind::Snapshot { .. }));
    let entries =
        (columns.window.from.max(node.first_index)..=columns.window.to).filter_map(|index| {
            let (from, to) = (index, index);
            let mut entry = segments(node, Columns::even(Window { from, to })).pop()?;
            (entry.left, entry.width) = columns.place(from, to)?;
            let is_lost = node
                .term_at(index)
                .is_some_and(|term| lost == Some((index, term)));
            let classes = match (columns.is_narrow(index), is_lost) {
                (true, true) => " minor lost-entry",
                (true, false) => " minor",
                (false, true) => " lost-entry",
                (false, false) => "",
            };
            Some((entry, command(index), classes))
        });
    folded.map(|it| (it, None, "")).chain(entries).collect()
}

fn draw_all(parts: Vec<Part>, colours: &TermColours) -> impl IntoView + use<> {
    let kept = match &parts[..] {
        [(first, ..), (next, ..), ..] if matches!(first.kind, SegmentKind::Snapshot { .. }) => {
            next.left..first.left + first.width
        }
        _ => 0.0..0.0,
    };
    parts
        .into_iter()
        .map(|part| draw(part, &kept, colours))
        .collect_view()
}

/// `kept` is where entries lie within the snapshot, in percent of the row.
fn draw(
    (segment, command, classes): Part,
    kept: &Range<f64>,
    colours: &TermColours,
) -> impl IntoView + use<> {
    let Segment {
        left, width, kind, ..
    } = segment;
    let is_kept = segment.entries == 1 && kept.contains(&(left + width / 2.0));
    // Set one by one, because the page's security policy forbids style attributes.
    let (left, width) = (format!("{left:.3}%"), format!("{width:.3}%"));
    let (term, class, title) = match kind {
        SegmentKind::Snapshot { index } => {
            let end = format!("up to {}", grouped(index));
            let covered = format!("{:.3}%", (kept.end - kept.start).max(0.0));
            return view! {
                <b
                    class={if index > 1 { "log-entry folded" } else { "log-entry folded minor" }}
                    title=format!("Snapshot {end}")
                    style:left=left
                    style:width=width
                    style:padding-right=covered
                >
                    <span>"snapshot"</span>
                    <span>{end.clone()}</span>
                </b>
            }
            .into_any();
        }
        SegmentKind::Committed { term } if is_kept => (
            term,
            "committed kept",
            "in the snapshot, and kept for slow followers",
        ),
        SegmentKind::Committed { term } => (term, "committed", "committed"),
        SegmentKind::Uncommitted { term } => (term, "open", "not known to be committed"),
    };
    let title = format!(
        "Term {term}, {title}{}",
        command.as_ref().map_or(String::new(), |it| format!(
            ": {}",
            isolated(&description(it))
        ))
    );
    view! {
        <b
            class=format!("log-entry {class}{classes} term-{}", colours.of(term))
            title=title
            style:left=left
            style:width=width
        >
            {command.map(command_text)}
            <i>
                <span>"t"</span>
                {term}
            </i>
        </b>
    }
    .into_any()
}

/// The key is an element of its own, because it gives way before the value does.
pub fn command_text(command: Command) -> impl IntoView {
    let (key, rest) = cell_text(&command);
    view! {
        <span class="command">
            <span class="key">{isolated(&key)}</span>
            <span>{isolated(&rest)}</span>
        </span>
    }
}

fn claims(node: &NodeStatus) -> Option<String> {
    if damage_words(node).is_some() {
        return Some("damaged".to_owned());
    }
    let NodeStatus {
        first_index,
        last_index,
        commit,
        ..
    } = node;
    let mut claims = format!("first={first_index} last={last_index} commit={commit}");
    for (from, term) in &node.terms {
        claims += &format!(" term={term} from={from}");
    }
    (!is_log_unknown(node)).then_some(claims)
}
