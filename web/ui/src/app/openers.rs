//! The buttons that switch between the views below the map: the logs, the timeline, the diagram of messages and the inside of a node.

use leptos::prelude::*;

use crate::state::live::VirtualTime;
use crate::state::navigation::Navigation;
use crate::state::replay::Replay;
use crate::state::shown::Shown;
use crate::widgets::focus::{focus_first, is_shown};
use crate::widgets::signal::set_if_changed;
use crate::widgets::size::is_phone;
use browser::web_storage;
use model::protocol::storage_keys::session;
use model::settings::Settings;
use view_model::navigation::control::Control;

#[derive(Clone, Copy, PartialEq)]
enum State {
    Closed,
    /// The page has opened it. That doesn't count on a phone, where it would hide the logs and the form.
    Needed,
    /// A person has opened it.
    Chosen,
}

/// Whether the diagram is open. A tab remembers that across reloads.
#[derive(Clone, Copy)]
pub struct DiagramSwitch {
    state: StoredValue<State>,
    pub is_open: RwSignal<bool>,
}

impl DiagramSwitch {
    pub fn new(shown: Shown) -> Self {
        let stored =
            web_storage::session().and_then(|storage| storage.get_item(session::MESSAGES).ok()?);
        let state = match stored.as_deref() {
            // etcd has no logs to show instead.
            _ if !shown.capabilities.logs => State::Chosen,
            Some("closed") => State::Closed,
            Some("needed") => State::Needed,
            Some("chosen") => State::Chosen,
            _ => State::Closed,
        };
        let switch = Self {
            state: StoredValue::new(state),
            is_open: RwSignal::new(false),
        };
        switch.apply();
        window_event_listener_untyped("resize", move |_| switch.apply());
        switch
    }

    /// Opens it for an exercise, another program's trace, single steps, and a replay. A recording opens the timeline instead,
    /// until it is closed.
    /// Each does so when it begins, so that people can close it again. A replay that has opened it also closes it.
    pub fn open_when_needed(
        self,
        shown: Shown,
        settings: RwSignal<Settings>,
        virtual_time: VirtualTime,
    ) {
        let (replay, navigation) = (Replay::get(), Navigation::get());
        if settings.with_untracked(|settings| {
            !settings.question.is_empty() || settings.simulation.logs.is_some()
        }) {
            self.need();
        }
        let is_only_for_replay = StoredValue::new(false);
        let has_opened_timeline = StoredValue::new(false);
        Effect::new(move |before: Option<[bool; 3]>| {
            let [was_run, was_stepped, was_replay] = before.unwrap_or_default();
            let (is_run, is_replay) = (shown.viewing.get(), replay.is_on());
            let is_stepped = virtual_time.with(|moment| moment.is_copy || !moment.step.is_empty());
            let state = self.state.get_value();
            if is_replay && !was_replay {
                is_only_for_replay.set_value(state == State::Closed);
            }
            let has_left_replay = was_replay && !is_replay && !is_run && !is_stepped;
            if has_left_replay && is_only_for_replay.get_value() && state == State::Needed {
                self.set(State::Closed);
            }
            let has_opened = is_run && !was_run;
            let is_trace = shown.foreign.get_untracked();
            if has_opened && !is_trace {
                has_opened_timeline.set_value(!untrack(|| navigation.shows_timeline()));
                navigation.open_timeline();
            } else if was_run && !is_run && std::mem::take(&mut *has_opened_timeline.write_value())
            {
                navigation.leave_timeline();
            }
            if has_opened && is_trace || is_stepped && !was_stepped || is_replay && !was_replay {
                self.need();
            }
            [is_run, is_stepped, is_replay]
        });
    }

    /// Opens it, because the page is about to show something there.
    pub fn need(self) {
        if self.state.get_value() == State::Closed {
            self.set(State::Needed);
        }
    }

    fn toggle(self) {
        self.set(if self.is_open.get_untracked() {
            State::Closed
        } else {
            State::Chosen
        });
    }

    fn set(self, state: State) {
        self.state.set_value(state);
        self.apply();
        let word = match state {
            State::Closed => "closed",
            State::Needed => "needed",
            State::Chosen => "chosen",
        };
        if let Some(storage) = web_storage::session() {
            storage.set_item(session::MESSAGES, word).ok();
        }
    }

    fn apply(self) {
        let state = self.state.get_value();
        set_if_changed(
            self.is_open,
            state == State::Chosen || state == State::Needed && !is_phone(),
        );
    }
}

#[component]
pub fn Openers(shown: Shown, diagram: DiagramSwitch) -> impl IntoView {
    let navigation = Navigation::get();
    view! {
        <TimelineButton shown />
        <button
            type="button"
            data-testid="show-diagram"
            aria-controls="diagram"
            aria-expanded=move || diagram.is_open.get().to_string()
            on:click=move |_| diagram.toggle()
        >
            "Messages"
        </button>
        <button
            type="button"
            class="show-inside"
            data-testid="show-inside"
            hidden=move || !shown.has_inside()
            on:click=move |_| look_inside_leader(shown, navigation)
        >
            "Inside a node"
        </button>
    }
}

/// The trace of another program has neither writes nor faults to draw.
#[component]
pub fn TimelineButton(shown: Shown) -> impl IntoView {
    let navigation = Navigation::get();
    view! {
        <button
            type="button"
            data-testid=Control::ShowTimeline.test_id()
            hidden=move || shown.is_puzzle || shown.foreign.get()
            on:click=move |_| navigation.open_timeline()
        >
            "Timeline"
        </button>
    }
}

/// The same choice of views in the heading of the timeline.
#[component]
pub fn TimelineOpeners(shown: Shown, diagram: DiagramSwitch) -> impl IntoView {
    let navigation = Navigation::get();
    let has_logs = shown.capabilities.logs;
    let show_messages = move |_| {
        diagram.set(State::Chosen);
        navigation.close_timeline();
    };
    // The button that has opened the timeline is hidden now.
    request_animation_frame(|| {
        if document()
            .active_element()
            .is_none_or(|element| !is_shown(&element) || element.tag_name() == "BODY")
        {
            focus_first(".timeline .openers button");
        }
    });
    view! {
        <div class="openers">
            <button type="button" data-testid="close-timeline" on:click=move |_| navigation.close_timeline()>
                {if has_logs { "Logs" } else { "Messages" }}
            </button>
            <button type="button" aria-expanded="true" on:click=move |_| navigation.close_timeline()>
                "Timeline"
            </button>
            <button type="button" class="wide-only" hidden=!has_logs on:click=show_messages>
                "Messages"
            </button>
            <button
                type="button"
                class="wide-only"
                hidden=move || !shown.has_inside()
                on:click=move |_| look_inside_leader(shown, navigation)
            >
                "Inside a node"
            </button>
        </div>
    }
}

fn look_inside_leader(shown: Shown, navigation: Navigation) {
    let node = untrack(|| {
        shown.status(|status| Some(status.node(status.leader).or(status.nodes.first())?.id))
    });
    if let Some(id) = node {
        navigation.look_inside(id);
    }
}
