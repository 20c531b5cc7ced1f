//! Cuts single nodes off from all others, and reconnects them.

use leptos::prelude::*;

use super::selected::Actions;
use crate::feed::Feed;
use client::cluster::Cluster;
use model::{ApiError, FaultyLink, LinkFault};
use view_model::map::sides::to_reconnect;
use view_model::text::node_names::nodes;

/// One button per node that cuts it off from all others, or reconnects it.
#[component]
pub fn CutOff(feed: Feed, actions: Actions) -> impl IntoView {
    let apart = apart(feed);
    view! {
        <div class="cut-off" role="group" aria-label="Cut off nodes">
            <span class="label">"Cut off node"</span>
            <For each=move || feed.members.get() key=|id| *id let:id>
                <CutOffButton feed id actions apart />
            </For>
        </div>
    }
}

/// The nodes that are cut off from all others.
pub fn apart(feed: Feed) -> Memo<Vec<u64>> {
    Memo::new(move |_| {
        let ids = feed.members.get();
        feed.faults.with(|faults| {
            ids.into_iter()
                .filter(|id| alone(*id, feed, faults))
                .collect()
        })
    })
}

/// With `words`, the button says what it does. Otherwise it shows the node's number.
#[component]
pub fn CutOffButton(
    feed: Feed,
    id: u64,
    actions: Actions,
    apart: Memo<Vec<u64>>,
    #[prop(optional)] words: bool,
) -> impl IntoView {
    let cut = Memo::new(move |_| apart.with(|a| a.contains(&id)));
    let label = move || {
        if cut.get() {
            format!("Reconnect node {id}")
        } else {
            format!("Cut off node {id}")
        }
    };
    let short = move || match (words, cut.get()) {
        (false, _) => id.to_string(),
        (true, false) => "Cut off".to_owned(),
        (true, true) => "Reconnect".to_owned(),
    };
    let act = move |_| {
        let cluster = feed.cluster();
        let ids = feed.members.get_untracked();
        let apart = apart.get_untracked();
        if cut.get_untracked() {
            actions.take(reconnect(cluster, id, ids, apart));
        } else {
            actions.take(cut_off(cluster, id, ids, apart));
        }
    };
    view! {
        <button class:toggle=!words type="button" data-testid=format!("cut-off-{id}") title=label
            aria-label=label on:click=act class:on=move || cut.get()>
            {short}
        </button>
    }
}

/// Whether every link of `id` is cut in both directions.
fn alone(id: u64, feed: Feed, faults: &[FaultyLink]) -> bool {
    let is_cut = |from: u64, to: u64| {
        faults
            .iter()
            .any(|f| (f.from, f.to) == (from, to) && f.fault.is_cut())
    };
    feed.members.with(|ids| {
        ids.len() > 1
            && ids
                .iter()
                .all(|&o| o == id || (is_cut(id, o) && is_cut(o, id)))
    })
}

/// Nodes that are cut off already stay so: each of them is a group of its own.
async fn cut_off(
    cluster: Cluster,
    id: u64,
    ids: Vec<u64>,
    apart: Vec<u64>,
) -> Result<String, ApiError> {
    let (out, rest): (Vec<u64>, Vec<u64>) =
        ids.into_iter().partition(|n| *n == id || apart.contains(n));
    let mut groups: Vec<Vec<u64>> = out.into_iter().map(|n| vec![n]).collect();
    if !rest.is_empty() {
        groups.push(rest);
    }
    cluster.nodes()?.partition(groups).await?;
    Ok(format!("Node {id} is cut off."))
}

async fn reconnect(
    cluster: Cluster,
    id: u64,
    ids: Vec<u64>,
    apart: Vec<u64>,
) -> Result<String, ApiError> {
    let others = to_reconnect(id, &ids, &apart);
    let directions = others.iter().flat_map(|&other| [(id, other), (other, id)]);
    let fault = LinkFault::default();
    let links = directions.map(|(from, to)| FaultyLink { from, to, fault });
    cluster.nodes()?.set_links(links.collect()).await?;
    Ok(format!(
        "Node {id} is connected again, to {}.",
        nodes(&others)
    ))
}
