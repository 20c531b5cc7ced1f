//! The figures that a node reports.

use leptos::prelude::*;

use model::NodeStatus;
use view_model::nodes::log_range::log_range;
use view_model::text::figures;

/// How many digits of the digest are shown. The tooltip has all of them.
const DIGEST_SHOWN: usize = 8;

#[component]
pub fn Facts(node: Memo<NodeStatus>) -> impl IntoView {
    // If this page has heard nothing from a node, show dashes: a 0 would look like lost data.
    let is_unread = move || node.with(|n| !n.is_hosted() && n.epoch == 0);
    let known = move |value: String| match is_unread() {
        true => "–".to_owned(),
        false => value,
    };
    let dash_for_0 = |figure: u64| match figure {
        0 => "–".to_owned(),
        figure => figure.to_string(),
    };
    let vote = move || dash_for_0(node.read().vote);
    let snapshot = move || dash_for_0(node.read().snapshot_index);
    let snapshot_title = move || {
        node.with(|n| match n.snapshot_index {
            0 if n.epoch == 0 => "Not reported".to_owned(),
            0 => "No snapshot yet".to_owned(),
            index => format!("Snapshot at index {index} of term {}", n.snapshot_term),
        })
    };
    let wal = move || {
        let node = node.read();
        // Its last report may count a write that never finished.
        if !node.is_hosted() {
            return "–".to_owned();
        }
        let records = figures::grouped(node.wal_records);
        format!("{records} · {}", figures::bytes(node.wal_bytes))
    };
    let digest = move || {
        node.with(|n| match figures::head(&n.digest, DIGEST_SHOWN) {
            ("", _) => "–".to_owned(),
            (head, true) => format!("{head}…"),
            (head, false) => head.to_owned(),
        })
    };
    view! {
        <dl class="facts" title=move || is_unread().then_some("Not read while the node is down")>
            <Fact name="term" hook="term" value=move || known(node.with(|n| n.term.to_string())) />
            <Fact name="vote" hook="vote" value=vote />
            <Fact
                name="epoch"
                hook="epoch"
                value=move || known(node.with(|n| n.epoch.to_string()))
                title=|| "How often its disk was opened".to_owned()
            />
            <Fact name="commit" hook="commit" value=move || known(node.with(|n| n.commit.to_string())) />
            <Fact name="applied" hook="applied" value=move || known(node.with(|n| n.applied.to_string())) />
            <Fact name="keys" hook="keys-count" value=move || known(node.with(|n| figures::grouped(n.keys))) />
            <Fact
                name="log"
                hook="log"
                value=move || node.with(log_range)
                wide=true
                title=|| "First and last index of its log".to_owned()
            />
            <Fact name="snapshot" hook="snapshot" value=snapshot title=snapshot_title />
            <Fact
                name="log on disk"
                hook="wal"
                value=wal
                wide=true
                title=|| "Records and bytes of its write-ahead log".to_owned()
            />
            <Fact name="digest" hook="digest" value=digest title=move || node.with(|n| n.digest.clone()) />
        </dl>
        <p class="hint" hidden=move || !node.read().as_of.may_have_more>
            "As of its last report."
        </p>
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
            <dd translate="no" data-testid=hook>
                {value}
            </dd>
        </div>
    }
}
