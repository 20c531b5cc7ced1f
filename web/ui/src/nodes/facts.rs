//! The figures that a node reports.

use leptos::prelude::*;

use crate::parts::figures;
use model::{NodeStatus, State};

/// How many digits of the digest are shown. The tooltip has all of them.
const DIGEST_SHOWN: usize = 8;
/// How many characters of the log's range fit into the table's column.
const RANGE_SHOWN: usize = 10;

#[component]
pub fn Facts(node: Memo<NodeStatus>) -> impl IntoView {
    // If this page has heard nothing from a node, show dashes: a 0 would look like lost data.
    let is_unread = move || node.with(|n| n.state == State::Stopped && n.epoch == 0);
    let known = move |value: String| match is_unread() {
        true => "–".to_owned(),
        false => value,
    };
    let vote = move || {
        node.with(|n| match n.vote {
            0 => "–".to_owned(),
            vote => vote.to_string(),
        })
    };
    let snapshot = move || {
        node.with(|n| match n.snapshot_index {
            0 => "–".to_owned(),
            index => index.to_string(),
        })
    };
    let snapshot_title = move || {
        node.with(|n| match n.snapshot_index {
            0 => "No snapshot yet".to_owned(),
            index => format!("Snapshot at index {index} of term {}", n.snapshot_term),
        })
    };
    let wal = move || {
        node.with(|n| {
            format!(
                "{} · {}",
                figures::grouped(n.wal_records),
                figures::bytes(n.wal_bytes)
            )
        })
    };
    let digest = move || {
        node.with(|n| match figures::head(&n.digest, DIGEST_SHOWN) {
            ("", _) => "–".to_owned(),
            (head, true) => format!("{head}…"),
            (head, false) => head.to_owned(),
        })
    };
    view! {
        <dl class="facts" title=move || is_unread().then_some("Not read while the node is stopped")>
            <Fact name="term" hook="term" value=move || known(node.with(|n| n.term.to_string())) />
            <Fact name="vote" hook="vote" value=vote />
            <Fact name="epoch" hook="epoch" value=move || known(node.with(|n| n.epoch.to_string()))
                title=|| "How often a host has opened its database".to_owned() />
            <Fact name="commit" hook="commit" value=move || known(node.with(|n| n.commit.to_string())) />
            <Fact name="applied" hook="applied" value=move || known(node.with(|n| n.applied.to_string())) />
            <Fact name="keys" hook="keys-count"
                value=move || known(node.with(|n| figures::grouped(n.keys))) />
            <Fact name="log" hook="log" value=move || node.with(log_range) wide=true
                title=|| "First and last index of its log".to_owned() />
            <Fact name="snapshot" hook="snapshot" value=snapshot title=snapshot_title />
            <Fact name="WAL" hook="wal" value=move || known(wal()) wide=true
                title=|| "Records and bytes of its write-ahead log".to_owned() />
            <Fact name="digest" hook="digest" value=digest
                title=move || node.with(|n| n.digest.clone()) />
        </dl>
    }
}

/// Whether the node has never said anything about its log. That isn't the same as an empty one.
pub fn is_log_unknown(node: &NodeStatus) -> bool {
    node.epoch == 0 && node.first_index == 0 && node.last_index == 0
}

/// "2–40": the first and last index of its log.
pub fn log_range(node: &NodeStatus) -> String {
    if is_log_unknown(node) {
        "–".to_owned()
    } else if node.last_index < node.first_index || node.last_index == 0 {
        "empty".to_owned()
    } else {
        format!("{}–{}", node.first_index, node.last_index)
    }
}

/// The same for the table: "105k–113k" if there is no room for all digits.
pub fn short_log_range(node: &NodeStatus) -> String {
    let exact = log_range(node);
    match exact.chars().count() <= RANGE_SHOWN {
        true => exact,
        false => format!("{}–{}", short(node.first_index), short(node.last_index)),
    }
}

fn short(index: u64) -> String {
    match index {
        0..10_000 => index.to_string(),
        10_000..1_000_000 => format!("{}k", index / 1_000),
        _ => format!("{:.1}M", index as f64 / 1e6),
    }
}

#[component]
pub fn Fact(
    name: &'static str,
    hook: &'static str,
    value: impl Fn() -> String + Send + 'static,
    #[prop(optional, into)] title: Option<TextProp>,
    #[prop(optional)] wide: bool,
) -> impl IntoView {
    view! {
        <div class:wide=wide title=move || title.as_ref().map(TextProp::get)>
            <dt>{name}</dt>
            <dd translate="no" data-testid=hook>{value}</dd>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn a_long_range_is_shortened() {
        let of = |first_index, last_index| {
            short_log_range(&NodeStatus {
                state: State::Running,
                first_index,
                last_index,
                ..NodeStatus::unknown(1)
            })
        };
        assert_eq!(of(2, 40), "2–40");
        assert_eq!(of(5_015, 13_040), "5015–13040");
        assert_eq!(of(9_015, 113_040), "9015–113k");
        assert_eq!(of(995_015, 1_240_000), "995k–1.2M");
        assert_eq!(of(1, 0), "empty");
    }
}
