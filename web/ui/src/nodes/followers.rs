//! What the leader knows about each member's progress.

use leptos::prelude::*;

use crate::parts::figures;
use crate::parts::look::Look;
use model::{NodeStatus, Progress, Status};

/// Whether a node reports the progress of the others. A stopped leader no longer does.
pub fn leads(node: &NodeStatus) -> bool {
    matches!(Look::of(node), Look::Leader | Look::Paused) && !node.progress.is_empty()
}

/// What the leader knows about another node's log.
pub fn known(status: &Status, id: u64) -> Option<Progress> {
    let leader = status.nodes.iter().find(|n| n.id == status.leader)?;
    let is_told = leads(leader) && leader.id != id;
    let progress = leader.progress.iter().find(|p| p.id == id);
    progress.copied().filter(|_| is_told)
}

/// The newest entry that the member is known to have. A new leader knows none before the first
/// answer.
pub fn answered(progress: &Progress) -> Option<u64> {
    (progress.matched > 0).then_some(progress.matched)
}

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
        <table class="followers"
            data-testid=format!("progress-{id}")
            hidden=move || others.with(Vec::is_empty)>
            <caption class="unseen">{format!("Followers of node {id}")}</caption>
            <thead>
                <tr>
                    <th scope="col">"follower"</th>
                    <th scope="col" title="The newest entry known to be on its disk">"match"</th>
                    <th scope="col" title="The next entry that the leader sends it">"next"</th>
                    <th scope="col" title="Entries it still lacks">"behind"</th>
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
    let learner = Memo::new(move |_| node.with(|n| n.learners.contains(&other)));
    view! {
        <tr data-follower=other>
            <th scope="row">"node " {other} {move || learner.get().then_some(", learner")}</th>
            <td translate="no">{matched}</td>
            <td translate="no">{next}</td>
            <td translate="no" class:behind=move || behind.with(|b| b != "0" && b != "–")>{behind}</td>
        </tr>
    }
}

/// One figure of a member's progress, or a dash if it is unknown. `of` also gets the leader's last
/// index.
fn figure(
    node: Memo<NodeStatus>,
    other: u64,
    of: impl Fn(u64, &Progress) -> Option<u64> + Send + Sync + 'static,
) -> Memo<String> {
    Memo::new(move |_| {
        node.with(|n| {
            let progress = n.progress.iter().find(|p| p.id == other);
            let figure = progress.and_then(|p| of(n.last_index, p));
            figure.map_or("–".to_owned(), figures::grouped)
        })
    })
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;
    use model::{Role, State};

    #[test]
    fn only_who_leads_knows_the_others() {
        let progress = |id, matched| Progress {
            id,
            matched,
            next: matched + 1,
        };
        let leader = |id, matched| NodeStatus {
            state: State::Running,
            role: Role::Leader,
            progress: vec![progress(1, matched), progress(2, matched), progress(3, 5)],
            ..NodeStatus::unknown(id)
        };
        // Node 1 is cut off and still leads an older term.
        let mut status = Status {
            leader: 2,
            nodes: vec![leader(1, 7), leader(2, 9), NodeStatus::unknown(3)],
            ..Status::default()
        };
        assert_eq!(known(&status, 1), Some(progress(1, 9)));
        assert_eq!(known(&status, 3), Some(progress(3, 5)));
        assert_eq!(known(&status, 2), None);
        assert_eq!(known(&status, 4), None);
        status.nodes[1].state = State::Stopped;
        assert_eq!(known(&status, 3), None);
        status.leader = 0;
        assert_eq!(known(&status, 3), None);
    }
}
