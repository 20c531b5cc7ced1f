//! The less common actions on a node, in groups: membership, disk, and damage to its data.

use leptos::prelude::*;

use crate::feed::Feed;
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::question::{Asked, Question};
use crate::parts::verb_button::VerbButton;
use view_model::nodes::allowed_verbs::AllowedVerbs;
use view_model::nodes::verb::Verb;

const CLUSTER: [Verb; 4] = [
    Verb::TransferLeader,
    Verb::Promote,
    Verb::Remove,
    Verb::Replace,
];
const SNAPSHOT: [Verb; 2] = [Verb::Snapshot, Verb::Save];
const DISK: [Verb; 5] = [
    Verb::SlowDisk,
    Verb::FullDisk,
    Verb::FailNextWrite,
    Verb::MendDisk,
    Verb::Wipe,
];
const DAMAGE: [Verb; 3] = [
    Verb::DamageWalLast,
    Verb::DamageWalMiddle,
    Verb::DamageSnapshot,
];

#[component]
pub fn More(feed: Feed, allowed: Memo<AllowedVerbs>) -> impl IntoView {
    view! {
        <div class="groups">
            <Group feed allowed name="Cluster" verbs=&CLUSTER />
            <Group feed allowed name="Snapshot" verbs=&SNAPSHOT />
            <Group feed allowed name="Disk" verbs=&DISK />
            <Group feed allowed name="Damage" verbs=&DAMAGE />
        </div>
    }
}

#[component]
fn Group(
    feed: Feed,
    allowed: Memo<AllowedVerbs>,
    name: &'static str,
    verbs: &'static [Verb],
) -> impl IntoView {
    let id = allowed.with_untracked(|s| s.id);
    let action = ActionStatus::keeping();
    let asked = Asked::new(None);
    // The remedy is already next to the problem, and two buttons with the same name would be
    // confusing.
    let remedy = Memo::new(move |_| allowed.with(AllowedVerbs::remedy));
    let buttons = move |verb: Verb| {
        view! {
            <Show when=move || remedy.get() != Some(verb)>
                <VerbButton feed allowed action asked verb />
            </Show>
        }
    };
    view! {
        <div class="group" role="group" aria-label=format!("{name} of node {id}")>
            <span class="label" aria-hidden="true">{name}</span>
            <div class="acts">
                {verbs.iter().map(|verb| buttons(*verb)).collect_view()}
                <ActionMessage action />
            </div>
            <Question feed allowed asked action />
        </div>
    }
}
