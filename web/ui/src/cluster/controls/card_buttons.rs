//! The buttons on a node's card and in its view: what makes it fail, or what brings it back.

use leptos::prelude::*;

use super::sides::SideChange;
use super::{Controls, NodeControls};
use crate::widgets::action::ActionStatus;
use model::State;
use model::label;
use model::settings::Hosting;
use view_model::navigation::control::Control;
use view_model::nodes::look::is_deposed;
use view_model::nodes::verb::Verb;
use view_model::partition::sides;

#[derive(Clone, Copy, PartialEq)]
enum Button {
    Verb(Verb),
    Reopen,
    ReopenWindow,
    MoveHere,
    RestartHere,
    CutOff,
    Reconnect,
    /// Sends the form's write to this node. An ordinary write goes to the newest leader.
    Write,
}

impl Button {
    /// Its label and its test id.
    fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::Verb(verb) => (verb.short_label(), verb.hook()),
            Self::Reopen => ("Reopen tab", "reopen"),
            Self::ReopenWindow => ("Reopen", "reopen"),
            Self::MoveHere => ("Bring it here", "move-here"),
            Self::RestartHere => ("Restart here", Verb::Start.hook()),
            Self::CutOff => (label!(cut_off), "cut-off"),
            Self::Reconnect => ("Reconnect", "reconnect"),
            Self::Write => ("Write to it", "put-here"),
        }
    }
}

#[component]
pub fn CardButtons(
    controls: Controls,
    id: u64,
    action: ActionStatus,
    is_tab_closed: Memo<bool>,
    is_wiped: Memo<bool>,
) -> impl IntoView {
    let (live, has_tabs) = (controls.live, controls.client.capabilities().disks);
    // A tab keeps the nodes that it was opened for.
    let is_pinned = move || {
        matches!(&controls.settings.read().host, Hosting::Nodes(ids) if ids.contains(&id))
            || live.windows.read().open.contains(&id)
    };
    let all_sides = move || sides(&live.members.read(), &live.faults.read());
    let buttons = Memo::new(move |_| {
        let status = live.status.read();
        let Some(node) = status.node(id) else {
            return [None; 2];
        };
        let shares_tab = status
            .nodes
            .iter()
            .any(|other| other.id != id && other.is_hosted() && other.tab == node.tab)
            || node.here && live.windows.read().here.len() > 1;
        let second = match all_sides() {
            all if all.contains(&vec![id]) => (all.len() > 1).then_some(Button::Reconnect),
            _ if has_tabs && shares_tab && !is_pinned() => Some(Button::Verb(Verb::OpenTab)),
            _ => Some(Button::CutOff),
        };
        match node.state {
            State::Running if is_deposed(&status, id) => [Some(Button::Write), second],
            State::Running => [Some(Button::Verb(Verb::Crash)), second],
            State::Paused if node.problem_code == Some(model::Code::TabAsleep) => [None; 2],
            State::Paused => [Some(Button::Verb(Verb::Resume)), second],
            _ if live.starting.read().contains(&id) => [None; 2],
            // What helps a node without a disk depends on the others, so the header offers it.
            _ if node.has_lost_its_disk() || is_wiped.get() => [None; 2],
            _ if is_tab_closed.get() && live.windows.read().reopens_as_window(id) => {
                [Some(Button::ReopenWindow), Some(Button::RestartHere)]
            }
            _ if has_tabs && is_tab_closed.get() => {
                [Some(Button::Reopen), Some(Button::RestartHere)]
            }
            _ => [Some(Button::Verb(Verb::Start)), None],
        }
    });
    view! {
        <p class="card-buttons" on:pointerdown=|event| event.stop_propagation()>
            {row(controls, id, action, buttons)}
        </p>
    }
}

#[component]
pub fn NodeViewButtons(node: NodeControls, action: ActionStatus) -> impl IntoView {
    let (NodeControls { controls, id, .. }, live) = (node, node.controls.live);
    let buttons = Memo::new(move |_| {
        let first_of = |verbs: [Verb; 2]| {
            verbs
                .into_iter()
                .find(|verb| node.allows(*verb))
                .map(Button::Verb)
        };
        let (members, status) = (live.members.read(), live.status.read());
        let is_alone = sides(&members, &live.faults.read()).contains(&vec![id]);
        let link = (members.len() > 1 && members.contains(&id)).then_some(if is_alone {
            Button::Reconnect
        } else {
            Button::CutOff
        });
        if live.starting.read().contains(&id) {
            [None; 3]
        } else if status
            .node(id)
            .is_some_and(|node| node.is_hosted() && !node.here)
        {
            [Some(Button::MoveHere), None, None]
        } else {
            [
                first_of([Verb::Crash, Verb::Start]),
                first_of([Verb::Pause, Verb::Resume]),
                link,
            ]
        }
    });
    row(controls, id, action, buttons)
}

fn row<const N: usize>(
    controls: Controls,
    id: u64,
    action: ActionStatus,
    buttons: Memo<[Option<Button>; N]>,
) -> impl IntoView {
    let all_sides = move || sides(&controls.live.members.read(), &controls.live.faults.read());
    let press = move |button| {
        action.run(async move {
            let change_side = async |change| controls.change_side(id, change).await.map(drop);
            match button {
                Button::Verb(verb) => _ = controls.run(verb, id, action).await?,
                Button::Reopen => _ = controls.run(Verb::OpenTab, id, action).await?,
                Button::ReopenWindow => controls.windows()?.show(id).await?,
                Button::MoveHere => {
                    controls.check_movable(|node| node.id == id)?;
                    controls.windows()?.move_here(id).await?
                }
                Button::RestartHere => _ = controls.run(Verb::Start, id, action).await?,
                Button::Write => controls.put_at.set(Some(id)),
                Button::CutOff => change_side(SideChange::CutOffWith(Vec::new())).await?,
                Button::Reconnect => {
                    let others = untrack(all_sides)
                        .into_iter()
                        .filter(|side| !side.contains(&id));
                    change_side(SideChange::Join(
                        others.max_by_key(Vec::len).unwrap_or_default(),
                    ))
                    .await?;
                }
            }
            // The card shows the result.
            Ok(String::new())
        })
    };
    // Each stays the same element, so that it keeps the focus.
    let button = move |place: usize| {
        let button = move || buttons.get()[place];
        let words = move || button().map(Button::words);
        let reopens = move || matches!(button(), Some(Button::Reopen | Button::ReopenWindow));
        view! {
            <button
                type="button"
                hidden=move || words().is_none()
                data-testid=move || words().map(|(_, hook)| Control::of_node(hook, id).on_card().test_id())
                class:reopen=reopens
                class:pause=move || button() == Some(Button::Verb(Verb::Pause))
                data-opens-tab=move || reopens() || button() == Some(Button::Verb(Verb::OpenTab))
                aria-label=move || words().map(|(label, _)| format!("{label}: node {id}"))
                on:click=move |_| _ = untrack(button).map(press)
            >
                {move || words().map(|(label, _)| label)}
            </button>
        }
    };
    (0..N).map(button).collect_view()
}
