//! Everything that can be done to a node now: to its process, its network, its disk and its membership.

use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use leptos::web_sys::{Element, Event};

use super::NodeControls;
use super::actions::Actions;
use super::question::Question;
use super::sides::SideButtons;
use super::simulation::ExpireTimer;
use super::verb_button::VerbButton;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::control::selector;
use crate::widgets::focus::focus_first;
use model::experiments::fault::Failure;
use view_model::navigation::control::Control;
use view_model::nodes::verb::Verb;
use view_model::nodes::warning::warning;
use view_model::settings::disk_delay_ms;

const PROCESS: &[Verb] = &[
    Verb::Crash,
    Verb::Start,
    Verb::Stop,
    Verb::Pause,
    Verb::Resume,
    Verb::OpenTab,
];
const FAULTS: &[Verb] = &[
    Verb::HangDisk,
    Verb::FullDisk,
    Verb::FailNextWrite,
    Verb::Wipe,
];
const DAMAGE: &[Verb] = &[
    Verb::DamageWalLast,
    Verb::DamageWalMiddle,
    Verb::DamageSnapshot,
];
const SNAPSHOT: &[Verb] = &[Verb::Snapshot, Verb::Save];
const MEMBER: &[Verb] = &[
    Verb::TransferLeader,
    Verb::Promote,
    Verb::Replace,
    Verb::Remove,
];

/// A list of verbs that opens below *Disk*.
#[derive(Clone, Copy, PartialEq)]
enum DiskList {
    Break,
    Snapshot,
}

impl DiskList {
    fn id(self) -> &'static str {
        match self {
            Self::Break => "break-list",
            Self::Snapshot => "snapshot-list",
        }
    }
}

#[component]
pub fn NodeActions(node: NodeControls, actions: Actions) -> impl IntoView {
    let NodeControls {
        controls,
        id,
        allowed,
    } = node;
    let run = move |verb| actions.run(node.run(verb, actions.inside));
    let asked = RwSignal::new(None::<Verb>);
    let press = Callback::new(move |verb| match warning(verb, &allowed.read_untracked()) {
        Some(_) => asked.set(Some(verb)),
        None => run(verb),
    });
    let question = move |verb: Verb| {
        let button = move || Control::of_verb(verb, id);
        let answer = Callback::new(move |is_confirmed| {
            asked.set(None);
            request_animation_frame(move || {
                _ = focus_first(&format!(".menu {}", selector(&button())))
            });
            if is_confirmed {
                run(verb);
            }
        });
        let text = Signal::derive(move || warning(verb, &allowed.read()).unwrap_or_default());
        view! { <Question text verb=verb.confirmation() hook=button().test_id() answer /> }
    };
    let buttons = move |verbs: &[Verb]| {
        Vec::from_iter(
            verbs
                .iter()
                .map(|&verb| view! { <VerbButton node verb press /> }),
        )
    };
    let explained = move |verbs: &[Verb]| {
        Vec::from_iter(verbs.iter().map(|&verb| {
            view! {
                <div>
                    <VerbButton node verb press />
                    <span>{verb.meaning()}</span>
                </div>
            }
        }))
    };
    let is_member = Memo::new(move |_| allowed.read().member);
    // A removed node can only be wiped.
    let list = RwSignal::new((!is_member.get_untracked()).then_some(DiskList::Break));
    let opener = move |own: DiskList, label: &'static str, verbs: &'static [Verb]| {
        view! {
            <Show when=move || verbs.iter().any(|verb| node.allows(*verb))>
                <button
                    class="drops"
                    type="button"
                    data-testid=format!("{}-{id}", own.id())
                    aria-controls=own.id()
                    aria-expanded=move || (list.get() == Some(own)).to_string()
                    on:click=move |_| list.update(|open| *open = (*open != Some(own)).then_some(own))
                >
                    {label}
                </button>
            </Show>
        }
    };
    let put = move |_| {
        actions.navigation.close_menu();
        controls.put_at.set(Some(id));
    };
    let meaning = RwSignal::new(None);
    let explain =
        move |event: &Event| meaning.set(event_target::<Element>(event).get_attribute("title"));
    let problem = Memo::new(move |_| {
        let status = controls.live.status.read();
        status
            .node(id)
            .map(|node| node.problem.clone())
            .unwrap_or_default()
    });
    view! {
        <p class="problem" data-testid="menu-problem" hidden=move || problem.read().is_empty()>
            {problem}
        </p>
        <div
            class="node-actions"
            hidden=move || asked.get().is_some()
            on:pointerover=move |event| explain(&event)
            on:focusin=move |event| explain(&event)
        >
            <Group name="Process">
                {buttons(PROCESS)}
                {controls
                    .client
                    .capabilities()
                    .time
                    .then(|| view! { <ExpireTimer controls id then=move || actions.navigation.close_menu() /> })}
            </Group>
            <Group name="Network">
                <Show when=move || is_member.get()>
                    <SideButtons controls id actions />
                </Show>
                <Show when=move || node.allows(Verb::Crash)>
                    <button
                        type="button"
                        data-testid="put-here"
                        title="Sends the key and value under Data to this node"
                        on:click=put
                    >
                        "Write here"
                    </button>
                </Show>
            </Group>
            <Group name="Disk">
                {buttons(&[Verb::RepairDisk])}{opener(DiskList::Break, "Break", FAULTS)}
                {opener(DiskList::Snapshot, "Snapshot", SNAPSHOT)}
            </Group>
            <div class="verbs" id=DiskList::Break.id() hidden=move || list.get() != Some(DiskList::Break)>
                <Show when=move || node.allows(Verb::HangDisk)>
                    <SlowDisk id press />
                </Show>
                {explained(FAULTS)}
                <Group name="Damage">{buttons(DAMAGE)}</Group>
            </div>
            <div class="verbs" id=DiskList::Snapshot.id() hidden=move || list.get() != Some(DiskList::Snapshot)>
                {explained(SNAPSHOT)}
            </div>
            <Group name="Member">{buttons(MEMBER)}</Group>
            <p class="meaning" aria-hidden="true" hidden=move || list.get().is_some()>
                {meaning}
            </p>
        </div>
        {move || asked.get().map(question)}
        <ActionMessage action=actions.inside hook="menu-told" />
    }
}

/// The stylesheet hides a group without buttons.
#[component]
fn Group(name: &'static str, children: Children) -> impl IntoView {
    view! {
        <div role="group" aria-label=name>
            <span aria-hidden="true">{name}</span>
            <div class="acts">{children()}</div>
        </div>
    }
}

#[component]
fn SlowDisk(id: u64, press: Callback<Verb>) -> impl IntoView {
    let (typed, action) = (
        RwSignal::new(Failure::DEFAULT_DELAY_MS.to_string()),
        ActionStatus::keeping(),
    );
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        match disk_delay_ms(&typed.get_untracked()) {
            Ok(delay_ms) => press.run(Verb::SlowDisk { delay_ms }),
            Err(wanted) => action.refuse(wanted),
        }
    };
    view! {
        <form on:submit=submit>
            <button type="submit" data-testid=format!("slow-disk-{id}")>
                "Slow"
            </button>
            <span>
                "by "
                <input
                    data-testid=format!("disk-delay-{id}")
                    aria-label="Delay of each write, in ms"
                    inputmode="numeric"
                    autocomplete="off"
                    bind:value=typed
                />" ms per write"
            </span>
            <ActionMessage action hook="disk-delay-told" />
        </form>
    }
}
