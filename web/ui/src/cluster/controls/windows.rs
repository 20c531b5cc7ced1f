//! The buttons that open, raise and close the nodes' windows, and that switch between a node's view and the whole page.

use leptos::prelude::*;

use super::Controls;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_control;
use crate::widgets::input::is_touch_screen;
use model::cluster::windows::NODES;
use model::label;
use model::settings::activity::Kind;
use model::{ApiError, Code, NodeStatus};
use tab::control::windows::Windows;
use view_model::navigation::control::Control;
use view_model::node_view::outside::next_window;
use view_model::text::node_names::with_verb;

impl Controls {
    pub(super) fn windows(self) -> Result<&'static Windows, ApiError> {
        Ok(self.client.cluster().control()?.windows)
    }

    /// A move restarts a node, which a node with a damaged disk may not survive. Nobody expects that of a move, so it is refused.
    pub(super) fn check_movable(self, moves: impl Fn(&NodeStatus) -> bool) -> Result<(), ApiError> {
        let status = untrack(|| self.live.status_with_wiped());
        let damaged = status.ids(|node| node.as_of.has_unread_damage && moves(node));
        damaged.first().map_or(Ok(()), |id| {
            let sentence = format!(
                "Node {id} can't move, because a move restarts it, and its disk was damaged."
            );
            Err(ApiError::new(Code::Conflict, sentence))
        })
    }

    /// A handler of clicks. The windows themselves show a success.
    fn with_windows(
        self,
        action: ActionStatus,
        act: impl AsyncFn(&'static Windows) -> Result<(), ApiError> + Copy + 'static,
    ) -> impl Fn(leptos::ev::MouseEvent) {
        move |_| action.run(async move { act(self.windows()?).await.map(|()| String::new()) })
    }

    pub fn is_in_lesson(self) -> bool {
        self.activities
            .read()
            .iter()
            .any(|activity| matches!(activity.kind, Kind::Experiment { .. }))
    }

    /// Whether this page offers new windows.
    pub fn opens_windows(self) -> Memo<bool> {
        let has_desktop = self.client.capabilities().disks
            && !is_touch_screen()
            && browser::frame::own_address_if_apart().is_none();
        Memo::new(move |_| has_desktop && !self.is_in_lesson() && !self.is_measuring())
    }

    /// Whether this page offers to open the first window.
    pub fn offers_first_window(self, action: ActionStatus) -> Memo<bool> {
        let opens_windows = self.opens_windows();
        Memo::new(move |_| {
            let has_room = match self.live.members.read().len() {
                // Otherwise the welcome's buttons would move when the nodes have started.
                0 => NODES.contains(&(self.settings.read().nodes as usize)),
                _ => self.next_window().is_some(),
            };
            let is_first = self.live.windows.read().open.is_empty();
            has_room && is_first && opens_windows.get() && !action.is_refused()
        })
    }

    fn next_window(self) -> Option<u64> {
        next_window(&self.live.status.read(), &self.live.windows.read())
    }
}

/// Opens the first node's window. That window then offers to open the next one.
#[component]
pub fn OpenWindows(
    controls: Controls,
    action: ActionStatus,
    hook: &'static str,
    #[prop(optional)] is_primary: bool,
) -> impl IntoView {
    let is_offered = controls.offers_first_window(action);
    let begin = async move |windows: &'static Windows| match untrack(|| controls.next_window()) {
        Some(id) => {
            controls.check_movable(|node| node.id == id)?;
            windows.begin(id).await
        }
        None => Ok(()),
    };
    view! {
        <Show when=move || is_offered.get()>
            <button
                class="side-by-side"
                class:primary=is_primary
                class:main=is_primary
                type="button"
                data-testid=hook
                aria-disabled=move || controls.live.members.read().is_empty().then_some("true")
                on:click=controls.with_windows(action, begin)
            >
                "Open a window for each node"
            </button>
        </Show>
    }
}

/// Raises a node's window, or opens it.
#[component]
pub fn ShowWindow(
    controls: Controls,
    id: u64,
    action: ActionStatus,
    hook: &'static str,
    #[prop(into)] label: String,
) -> impl IntoView {
    let is_open = move || controls.live.windows.read().open.contains(&id);
    let meaning = move || {
        format!(
            "{} the window of node {id}",
            if is_open() { "Show" } else { "Open" }
        )
    };
    let show = async move |windows: &'static Windows| {
        controls.check_movable(|node| node.id == id && !untrack(is_open))?;
        windows.show(id).await
    };
    view! {
        <button
            class="show-window"
            class:unopened=move || !is_open()
            type="button"
            data-testid=format!("{hook}-{id}")
            title=meaning
            aria-label=meaning
            on:click=controls.with_windows(action, show)
        >
            {label}
        </button>
    }
}

/// A number for each member but the one that this page shows.
#[component]
pub fn WindowNumbers(controls: Controls, action: ActionStatus) -> impl IntoView {
    let (live, opens) = (controls.live, controls.opens_windows());
    let ids = move || {
        let (mut ids, windows) = (live.members.get(), live.windows.read());
        ids.retain(|id| windows.viewed != Some(*id) && (opens.get() || windows.open.contains(id)));
        ids
    };
    view! {
        <For each=ids key=|id| *id let:id>
            <ShowWindow controls id action hook="window" label=id.to_string() />
        </For>
    }
}

/// On the whole page, which covers the windows when it comes to the front.
#[component]
pub fn WindowBar(controls: Controls) -> impl IntoView {
    let (open, action) = (
        Memo::new(move |_| controls.live.windows.read().open.clone()),
        ActionStatus::passing().until_any_action(),
    );
    view! {
        <Show when=move || !open.read().is_empty()>
            <section class="window-bar" aria-label="Windows">
                <p>{move || with_verb(&open.read(), "has its own window.", "have their own windows.")}" Show the window of node"</p>
                <WindowNumbers controls action />
                <ActionMessage action hook="windows-told" />
                <BringBack controls action hook="bring-back" />
            </section>
        </Show>
    }
}

/// Closes the nodes' windows.
#[component]
pub fn BringBack(controls: Controls, action: ActionStatus, hook: &'static str) -> impl IntoView {
    let bring_back = async move |windows: &'static Windows| {
        let known = controls.live.windows.get_untracked();
        controls.check_movable(|node| {
            known.open.contains(&node.id) || !node.here && known.viewed.is_none()
        })?;
        windows.bring_back().await?;
        focus_control(Control::KeyField);
        Ok(())
    };
    view! {
        <button
            class="bring-back"
            type="button"
            data-testid=hook
            title=concat!("Moves the running nodes into one page, closes all windows, and switches ", label!(keep_writing), " off")
            on:click=controls.with_windows(action, bring_back)
        >
            "Back to one page"
        </button>
    }
}

/// Switches to the view of this tab's only node.
#[component]
pub fn ShowNode(controls: Controls, action: ActionStatus) -> impl IntoView {
    let live = controls.live;
    let own = Memo::new(move |_| {
        live.windows
            .read()
            .only_node()
            .filter(|_| !controls.is_in_lesson() && !action.is_refused())
    });
    move || {
        own.get().map(|id| {
            view! {
                <button
                    class="show-node"
                    type="button"
                    data-testid=Control::ShowNode.test_id()
                    title="This tab runs the node. Shows what the node itself knows, in place of the cluster"
                    on:click=controls
                        .with_windows(
                            action,
                            async move |windows| {
                                windows.show_node(id);
                                Ok(())
                            },
                        )
                >
                    {format!("Show only node {id}")}
                </button>
            }
        })
    }
}

/// Switches to the whole page.
#[component]
pub fn ShowCluster(controls: Controls, action: ActionStatus) -> impl IntoView {
    let show = async |windows: &'static Windows| {
        windows.show_cluster();
        request_animation_frame(|| _ = focus_control(Control::ShowNode));
        Ok(())
    };
    view! {
        <button
            type="button"
            data-testid="show-cluster"
            title="Shows the whole page in this window"
            on:click=controls.with_windows(action, show)
        >
            "Show the cluster's map"
        </button>
    }
}
