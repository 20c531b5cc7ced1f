//! What the leader knows about each member's progress.

use leptos::prelude::*;

use model::{NodeStatus, Progress};
use view_model::nodes::progress::{answered, leads};
use view_model::text::figures;

/// The leader's table. Empty for other nodes.
#[component]
pub fn Followers(node: Memo<NodeStatus>) -> impl IntoView {
    let id = node.with_untracked(|n| n.id);
    let others = Memo::new(move |_| {
        node.with(|n| {
            let known = n.progress.iter().filter(|_| leads(n)).map(|p| p.id);
            known.filter(|other| *other != id).collect::<Vec<u64>>()
        })
    });
    view! {
        <table class="followers" data-testid=format!("progress-{id}") hidden=move || others.with(Vec::is_empty)>
            <caption class="unseen">{format!("Followers of node {id}")}</caption>
            <thead>
                <tr>
                    <th scope="col">"follower"</th>
                    <th scope="col" title="The newest entry known to be on its disk">
                        "match"
                    </th>
                    <th scope="col" title="The next entry that the leader sends it">
                        "next"
                    </th>
                    <th scope="col" title="Entries not confirmed">
                        "behind"
                    </th>
                </tr>
            </thead>
            <tbody>
                <For each=move || others.get() key=|id| *id let:other>
                    <Follower node other />
                </For>
            </tbody>
        </table>
    }
}

#[component]
fn Follower(node: Memo<NodeStatus>, other: u64) -> impl IntoView {
    let (matched, next, behind) = (
        figure(node, other, |_, p| answered(p)),
        figure(node, other, |_, p| Some(p.next)),
        figure(node, other, |last, p| {
            Some(last.saturating_sub(answered(p)?))
        }),
    );
    let words =
        |figure: Memo<Option<u64>>| move || figure.get().map_or("–".to_owned(), figures::grouped);
    let learner = Memo::new(move |_| node.with(|n| n.learners.contains(&other)));
    view! {
        <tr data-follower=other>
            <th scope="row">"node " {other} {move || learner.get().then_some(", learner")}</th>
            <td translate="no">{words(matched)}</td>
            <td translate="no">{words(next)}</td>
            <td translate="no" class:behind=move || behind.get().is_some_and(|it| it != 0)>
                {words(behind)}
            </td>
        </tr>
    }
}

/// One figure of a member's progress, or a dash if it is unknown. `of` also gets the leader's last
/// index.
fn figure(
    node: Memo<NodeStatus>,
    other: u64,
    of: impl Fn(u64, &Progress) -> Option<u64> + Send + Sync + 'static,
) -> Memo<Option<u64>> {
    Memo::new(move |_| {
        node.with(|n| {
            let progress = n.progress.iter().find(|p| p.id == other);
            progress.and_then(|p| of(n.last_index, p))
        })
    })
}
