//! The buttons that open, raise and close the nodes' windows, and that switch between a node's view and the whole page.

use leptos::prelude::*;

use super::Controls;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_control;
use crate::widgets::input::{is_touch_screen, once_per_click};
use client::control::windows::Windows;
use model::ApiError;
use model::settings::activity::Kind;
use view_model::navigation::control::Control;
use view_model::node_view::outside::next_window;
use view_model::nodes::look::Look;
use view_model::text::node_names::with_verb;

impl Controls {
    pub(super) fn windows(self) -> Result<&'static Windows, ApiError> {
        Ok(self.client.cluster().control()?.windows)
    }

    /// A handler of clicks. The windows themselves show a success.
    fn with_windows(
        self,
        action: ActionStatus,
        act: impl AsyncFn(&'static Windows) -> Result<(), ApiError> + Copy + 'static,
    ) -> impl Fn(leptos::ev::MouseEvent) {
        once_per_click(move || {
            action.run(async move { act(self.windows()?).await.map(|()| String::new()) })
        })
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
}

/// Opens the first window.
#[component]
pub fn SideBySide(controls: Controls, action: ActionStatus, hook: &'static str) -> impl IntoView {
    let (live, is_offered) = (controls.live, controls.opens_windows());
    let first = Memo::new(move |_| {
        let windows = live.windows.read();
        next_window(&live.status.read(), &windows)
            .filter(|_| is_offered.get() && windows.open.is_empty() && !action.is_refused())
    });
    move || {
        first.get().map(|id| view! {
            <button
                class="side-by-side"
                type="button"
                data-testid=hook
                title="Gives each node a small window of its own"
                on:click=controls.with_windows(action, async move |windows| windows.begin(id).await)
            >
                "Side by side"
            </button>
        })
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
    view! {
        <button
            class="show-window"
            class:unopened=move || !is_open()
            type="button"
            data-testid=format!("{hook}-{id}")
            title=meaning
            aria-label=meaning
            on:click=controls.with_windows(action, async move |windows| windows.show(id).await)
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
                <p>{move || with_verb(&open.read(), "has its own window.", "have their own windows.")}" Show:"</p>
                <WindowNumbers controls action />
                <ActionMessage action hook="windows-told" />
                <span class="hint">"To close them:"</span>
                <BringBack controls action hook="bring-back" />
            </section>
        </Show>
    }
}

/// Closes the nodes' windows.
#[component]
pub fn BringBack(controls: Controls, action: ActionStatus, hook: &'static str) -> impl IntoView {
    let bring_back = async |windows: &'static Windows| {
        windows.bring_back().await?;
        focus_control(Control::KeyField);
        Ok(())
    };
    view! {
        <button
            class="bring-back"
            type="button"
            data-testid=hook
            title="Runs all nodes in one page, and closes their windows"
            on:click=controls.with_windows(action, bring_back)
        >
            "Bring the nodes back"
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
            let look = move || {
                live.status
                    .read()
                    .node(id)
                    .map_or(Look::Unknown, Look::from_node)
            };
            view! {
                <button
                    class=move || format!("show-node {}", look().class())
                    type="button"
                    data-testid=Control::ShowNode.test_id()
                    title="Shows only what this node knows"
                    on:click=controls
                        .with_windows(
                            action,
                            async move |windows| {
                                windows.show_node(id);
                                Ok(())
                            },
                        )
                >
                    {format!("This tab is node {id}")}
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
            "Cluster"
        </button>
    }
}
