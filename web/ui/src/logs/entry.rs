//! One entry of the log as each node has it: its contents, and when it went through each step. The
//! nodes are asked only when a person chooses an entry. For a moment of the past, no node is asked,
//! and only what is known about that moment is shown.

use std::sync::Arc;

use leptos::prelude::*;

use super::trace::{self, COLUMNS};
use crate::feed::Feed;
use crate::feed::node_names::subject;
use crate::panes::{Pane, Panes};
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::figures::{bytes, grouped};
use crate::parts::visible_text;
use browser::clock;
use model::{EntryAt, NodeStatus, Status};

/// The chosen entry.
#[derive(Clone, Copy)]
pub struct Looked {
    feed: Feed,
    panes: Panes,
    action: ActionStatus,
    /// The position of the cursor.
    pub cursor: RwSignal<Option<u64>>,
    /// The entry that is shown, with the nodes' answers, or `None` if no node was asked.
    shown: RwSignal<Option<(u64, Option<Vec<EntryAt>>)>>,
}

impl Looked {
    pub fn new(feed: Feed, panes: Panes) -> Self {
        Self {
            feed,
            panes,
            action: ActionStatus::keeping(),
            cursor: RwSignal::new(None),
            shown: RwSignal::new(None),
        }
    }

    /// Asks the nodes for an entry and shows it. For the past, shows what is known.
    pub fn ask(self, index: u64) {
        let index = index.max(1);
        self.cursor.set(Some(index));
        self.panes.show(Pane::Entry);
        let is_past = self.feed.past.with_untracked(Option::is_some);
        let (false, Ok(nodes)) = (is_past, self.feed.cluster().nodes()) else {
            self.shown.set(Some((index, None)));
            return self.action.clear();
        };
        self.action.take(async move {
            let told = nodes.entry(index).await;
            // Otherwise, another entry or none has been chosen in the meantime.
            if self.cursor.try_get_untracked().flatten() == Some(index) {
                let found = told.as_deref().unwrap_or_default().to_vec();
                self.shown.set(Some((index, Some(found))));
            }
            let told = told?;
            // Compare with the answers: the page may learn only later that a node has stopped.
            let silent = self.feed.status.with_untracked(|s| {
                let ids = s.nodes.iter().map(|n| n.id);
                let answered = |id: &u64| told.iter().any(|it| it.node == *id);
                ids.filter(|id| !answered(id)).collect::<Vec<_>>()
            });
            Ok(match silent.as_slice() {
                [] => String::new(),
                _ => format!("{} did not answer.", subject(&silent)),
            })
        });
    }

    pub fn close(self) {
        self.cursor.set(None);
        self.shown.set(None);
        self.panes.close_entry();
        self.action.clear();
    }
}

/// What the statuses say about an entry, without a request: whether each node has it, and its term.
/// `command` has it for the nodes of another program.
fn known(status: &Status, index: u64, command: impl Fn(u64) -> Option<Arc<str>>) -> Vec<EntryAt> {
    let of = |n: &NodeStatus| {
        let is_there = (n.first_index..=n.last_index).contains(&index);
        let begun = n.terms.iter().rev().find(|(from, _)| *from <= index);
        let text = match is_there {
            _ if n.last_index == 0 => "has not reported its log",
            true if index <= n.applied => "in its log, applied",
            true if index <= n.commit => "in its log, committed",
            true => "in its log, not committed",
            false if index < n.first_index => "compacted: in the snapshot",
            false => "not in its log",
        };
        EntryAt {
            node: n.id,
            kind: String::new(),
            term: begun.filter(|_| is_there).map_or(0, |(_, term)| *term),
            bytes: 0,
            text: match command(n.id).filter(|_| is_there) {
                Some(command) => format!("{command}, {text}"),
                None => text.to_owned(),
            },
            steps: Vec::new(),
            earlier: Vec::new(),
            key: None,
        }
    };
    status.nodes.iter().filter(|n| n.member).map(of).collect()
}

/// One sentence for each group of nodes with the same entry: "Nodes 1 and 2: put “a” = “1”. Term 3,
/// 96 B."
fn sentences(told: &[EntryAt]) -> Vec<String> {
    let same = |a: &EntryAt, b: &EntryAt| (a.term, &a.text) == (b.term, &b.text);
    let mut sentences = Vec::new();
    for (n, one) in told.iter().enumerate() {
        if told[..n].iter().any(|before| same(before, one)) {
            continue;
        }
        let alike = told.iter().filter(|other| same(one, other));
        let ids: Vec<u64> = alike.map(|e| e.node).collect();
        let size = match one.term {
            0 => String::new(),
            term if one.bytes == 0 => format!(" Term {term}."),
            term => format!(" Term {term}, {} in memory.", bytes(one.bytes)),
        };
        sentences.push(format!("{}: {}.{size}", subject(&ids), one.text));
    }
    sentences
}

/// The row of one step, with a cell for each node.
#[derive(Clone, Debug, PartialEq)]
struct StepRow {
    words: &'static str,
    cells: Vec<String>,
}

/// Cells without a time.
const EARLIER: &str = "earlier";
const UNKNOWN: &str = "unknown";

/// The steps as rows and the nodes as columns, in the order of `told`.
fn table(told: &[EntryAt]) -> Vec<StepRow> {
    let steps: Vec<_> = told.iter().flat_map(|e| e.steps.clone()).collect();
    let known = trace::rows(&steps);
    // Whether it is known which node proposed the entry of this term.
    let has_leader = |term: u64| {
        let mut of_term = told.iter().filter(|e| e.term == term);
        of_term.any(|e| known.iter().any(|row| row.node == e.node && row.proposed))
    };
    let rows = COLUMNS
        .iter()
        .enumerate()
        .map(|(column, (_, names, words))| {
            let cells = told.iter().map(|e| {
                let row = known.iter().find(|row| row.node == e.node);
                let at_ms = row.and_then(|row| row.at_ms[column]);
                let earlier = |names: &[&str]| {
                    let mut all = e.earlier.iter();
                    all.any(|name| names.contains(&name.as_str()))
                };
                // Only the leader did these. A node that has started since doesn't know whether it led then.
                let may_have_led = match *names {
                    ["sent"] => earlier(&["received"]),
                    ["replied"] => earlier(&["applied"]),
                    _ => false,
                };
                match at_ms {
                    None if earlier(names) => EARLIER.to_owned(),
                    None if may_have_led && !has_leader(e.term) => UNKNOWN.to_owned(),
                    at_ms => trace::cell(at_ms),
                }
            });
            StepRow {
                words,
                cells: cells.collect(),
            }
        });
    rows.collect()
}

#[component]
pub fn Entry(looked: Looked) -> impl IntoView {
    let shown = looked.shown;
    let index = Memo::new(move |_| shown.with(|s| s.as_ref().map(|(index, _)| *index)));
    let title = move || index.get().map(|index| format!("Entry {}", grouped(index)));
    let step = move |by: i64| {
        if let Some(index) = index.get_untracked() {
            looked.ask(index.saturating_add_signed(by));
        }
    };
    let live = Memo::new(move |_| looked.feed.past.with(Option::is_none));
    // Back in the present, ask the nodes for the entry that was chosen in the past.
    Effect::new(move |_| {
        let unasked =
            shown.with_untracked(|s| s.as_ref().filter(|it| it.1.is_none()).map(|it| it.0));
        if let (true, Some(index)) = (live.get(), unasked) {
            looked.ask(index);
        }
    });
    view! {
        <div class="entry" data-testid="entry" hidden=move || index.get().is_none()>
            <div class="head">
                <h3>{title}</h3>
                <div class="acts">
                    <button type="button" data-testid="entry-before"
                        on:click=move |_| step(-1)>"Previous"</button>
                    <button type="button" data-testid="entry-after"
                        on:click=move |_| step(1)>"Next"</button>
                    <button type="button" data-testid="entry-close"
                        on:click=move |_| looked.close()>"Close"</button>
                </div>
            </div>
            {move || shown.with(|s| s.as_ref().map(|(index, told)| match told {
                Some(told) if live.get() => view! { <Inside told=told.clone() /> }.into_any(),
                _ => view! { <Known feed=looked.feed told=looked.feed.shown(|s| known(s, *index, |id| looked.feed.command(id, *index))) /> }.into_any(),
            }))}
        </div>
        <ActionMessage action=looked.action hook="entry-told" />
    }
}

/// What is known without a request.
#[component]
fn Known(feed: Feed, told: Vec<EntryAt>) -> impl IntoView {
    let sentences = sentences(&told).into_iter();
    view! {
        <div data-testid="entry-is">
            {sentences.map(|it| view! { <p>{visible_text::sentence(&it)}</p> }).collect_view()}
        </div>
        <p class="hint" hidden=feed.foreign>
            "You can see the content and steps only of the live cluster's entries."
        </p>
    }
}

#[component]
fn Inside(told: Vec<EntryAt>) -> impl IntoView {
    let steps = told.iter().flat_map(|e| &e.steps);
    let first_ms = steps.map(|s| s.at_ms).min_by(f64::total_cmp);
    let unit = first_ms.map(|at_ms| format!(", in ms after {}", clock::time_of_day(at_ms)));
    let sentences = sentences(&told).into_iter();
    let heads = told
        .iter()
        .map(|e| view! { <th scope="col">"node " {e.node}</th> });
    let table = table(&told);
    let has = |word: &str| {
        table
            .iter()
            .any(|row| row.cells.iter().any(|it| it == word))
    };
    let (has_earlier, has_unknown) = (has(EARLIER), has(UNKNOWN));
    let rows = table.into_iter().map(|row| {
        let cells = row.cells.into_iter().map(|cell| view! { <td>{cell}</td> });
        view! {
            <tr>
                <th scope="row">{row.words}</th>
                {cells.collect_view()}
            </tr>
        }
    });
    view! {
        <div data-testid="entry-is">
            {sentences.map(|it| view! { <p>{visible_text::sentence(&it)}</p> }).collect_view()}
        </div>
        <div class="way" hidden=told.is_empty()>
            <div class="scroll" role="region" tabindex="0" aria-label="Steps of the entry">
                <table data-testid="entry-steps">
                    <thead>
                        <tr>
                            <th scope="col">"Step" {unit}</th>
                            {heads.collect_view()}
                        </tr>
                    </thead>
                    <tbody>{rows.collect_view()}</tbody>
                </table>
            </div>
            <p class="hint">
                "A dash: not yet, or not a step of this node."
                {has_earlier.then_some(" “Earlier”: before the node last started, or before the oldest \
                                        moment it remembers.")}
                {has_unknown.then_some(" “Unknown”: only the leader does this, and the node no longer \
                                        knows whether it led then.")}
            </p>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;
    use model::Step;

    fn at(node: u64, term: u64, text: &str) -> EntryAt {
        EntryAt {
            node,
            kind: "put".into(),
            term,
            bytes: 96,
            text: text.into(),
            steps: vec![],
            earlier: vec![],
            key: None,
        }
    }

    #[test]
    fn nodes_that_have_the_same_share_a_sentence() {
        let told = [
            at(1, 3, "put"),
            at(2, 2, "put"),
            at(3, 3, "put"),
            at(4, 0, "gone"),
        ];
        let wanted = [
            "Nodes 1 and 3: put. Term 3, 96 B in memory.",
            "Node 2: put. Term 2, 96 B in memory.",
            "Node 4: gone.",
        ];
        assert_eq!(sentences(&told), wanted);
        assert!(sentences(&[]).is_empty());
    }

    #[test]
    fn a_status_tells_who_has_an_entry() {
        let mut status = Status::default();
        for (id, first, last, commit) in [(1, 1, 9, 8), (2, 6, 8, 8), (3, 1, 4, 4), (4, 0, 0, 0)] {
            let mut node = NodeStatus::unknown(id);
            (node.first_index, node.last_index, node.commit) = (first, last, commit);
            (node.applied, node.terms) = (commit, vec![(1, 1), (5, 3)]);
            status.nodes.push(node);
        }
        let wanted = [
            "Node 1: in its log, applied. Term 3.",
            "Node 2: compacted: in the snapshot.",
            "Node 3: not in its log.",
            "Node 4: has not reported its log.",
        ];
        assert_eq!(sentences(&known(&status, 5, |_| None)), wanted);
        let newest = &sentences(&known(&status, 9, |_| None))[0];
        assert_eq!(newest, "Node 1: in its log, not committed. Term 3.");
    }

    #[test]
    fn each_step_has_a_cell_for_each_node() {
        let mut told = [at(1, 1, "put"), at(2, 1, "put"), at(7, 1, "put")];
        let step = |step: &str, at_ms| Step {
            node: 1,
            step: step.into(),
            at_ms,
        };
        told[0].steps = vec![step("proposed", 10.0), step("committed", 12.5)];
        told[1].earlier = vec!["received".into(), "persisted".into()];
        let rows = table(&told);
        assert_eq!(rows.len(), COLUMNS.len());
        assert_eq!(rows[0].cells, ["0.0", "earlier", "-"]);
        assert_eq!(rows[1].cells, ["-", "earlier", "-"]);
        assert_eq!(rows[3].cells, ["2.5", "-", "-"]);
        assert_eq!(rows[2].cells, ["-", "-", "-"]);
        // If no node remembers that it led, node 2 may have been the leader.
        told[0].steps.clear();
        told[1].earlier.push("applied".into());
        let rows = table(&told);
        assert_eq!(rows[2].cells, ["-", "unknown", "-"]);
        assert_eq!(rows[5].cells, ["-", "unknown", "-"]);
    }
}
