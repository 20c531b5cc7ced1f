//! The less common actions on a node, in groups: membership, disk, and damage to its data.

use leptos::prelude::*;

use super::NodeControls;
use super::question::{Asked, Question};
use super::verb_button::VerbButton;
use crate::parts::action::{ActionMessage, ActionStatus};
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
pub fn More(node: NodeControls) -> impl IntoView {
    view! {
        <div class="groups">
            <Group node name="Cluster" verbs=&CLUSTER />
            <Group node name="Snapshot" verbs=&SNAPSHOT />
            <Group node name="Disk" verbs=&DISK />
            <Group node name="Damage" verbs=&DAMAGE />
        </div>
    }
}

#[component]
fn Group(node: NodeControls, name: &'static str, verbs: &'static [Verb]) -> impl IntoView {
    let NodeControls { id, allowed, .. } = node;
    let action = ActionStatus::keeping();
    // "Disk filled" no longer holds when the node has started again.
    let epoch = Memo::new(move |_| {
        let status = node.controls.live.status.read();
        status
            .nodes
            .iter()
            .find(|it| it.id == id)
            .map(|it| it.epoch)
    });
    Effect::watch(
        move || epoch.get(),
        move |_, _, _| action.forget_success(),
        false,
    );
    let asked = Asked::new(None);
    // The remedy is already next to the problem, and two buttons with the same name would be
    // confusing.
    let remedy = Memo::new(move |_| allowed.with(AllowedVerbs::remedy));
    let buttons = move |verb: Verb| {
        view! {
            <Show when=move || remedy.get() != Some(verb)>
                <VerbButton node action asked verb />
            </Show>
        }
    };
    view! {
        <div class="group" role="group" aria-label=format!("{name} of node {id}")>
            <span class="label" aria-hidden="true"><b>{format!("Node {id}")}</b>" "{name}</span>
            <div class="acts">
                {verbs.iter().map(|verb| buttons(*verb)).collect_view()}
                <ActionMessage action />
            </div>
            <Question node asked action />
        </div>
    }
}
