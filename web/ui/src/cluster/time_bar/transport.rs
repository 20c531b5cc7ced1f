//! Back, play, forward and speed: the same four controls for every kind of time.

use std::time::Duration;

use leptos::prelude::*;

use super::scrub::to_mark;
use crate::state::live::{Client, VirtualTime};
use crate::state::replay::Replay;
use crate::state::shown::player::Player;
use model::label;
use model::protocol::simulated::ToSimulation;
use view_model::diagram::Filter;
use view_model::navigation::replays::ReplayInput;
use view_model::time_bar::picture::Picture;

/// The speeds of a simulated cluster relative to real time, and those of everything else.
const SIMULATED_SPEEDS: &[&str] = &["0.001", "0.01", "0.05", "0.1", "0.2", "1", "10"];
const SPEEDS: &[&str] = &["0.5", "1", "2", "4"];
/// How long each moment is shown while the past plays, in milliseconds.
const MOMENT_MS: f64 = 400.0;

/// What the controls move through.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Time {
    /// The present of a real cluster. *Play* replays the last write or election.
    Present,
    /// What was recorded before it, here or in a saved run.
    Past,
    Replay,
    Simulated,
    /// The lines of another program's run.
    Lines,
}

impl Time {
    /// The test ids of back, play and forward, and what one step is.
    fn names(self) -> [&'static str; 4] {
        match self {
            Self::Present | Self::Past => ["mark-before", "replay-play", "mark-after", "event"],
            Self::Replay => ["mark-before", "replay-play", "mark-after", "scene"],
            Self::Simulated => ["step-back", "play", "step", "step"],
            Self::Lines => ["line-before", "line-play", "line-after", "line"],
        }
    }
}

#[component]
pub fn Transport(
    player: Player,
    client: Client,
    virtual_time: VirtualTime,
    picture: RwSignal<Picture>,
) -> impl IntoView {
    let replay = Replay::get();
    let shown = player.shown;
    let time = Memo::new(move |_| match () {
        () if replay.is_on() => Time::Replay,
        () if shown.foreign.get() => Time::Lines,
        () if shown.capabilities.time && !shown.viewing.get() => Time::Simulated,
        () if shown.is_past() => Time::Past,
        () => Time::Present,
    });
    let past_plays = play_past(player, time, replay.speed());
    let plays = Memo::new(move |_| match time.get() {
        Time::Replay => replay.is_playing(),
        Time::Simulated => virtual_time.with(|moment| moment.plays) && !shown.is_past(),
        _ => past_plays.get(),
    });
    let speed = Memo::new(move |_| match time.get() {
        Time::Simulated => virtual_time
            .with(|moment| Some(moment.speed))
            .unwrap_or(1.0),
        _ => replay.speed().get(),
    });
    // If the views show the past, simulated time continues from there.
    let direct = move |command: &ToSimulation| {
        if let Some(ms) = player.past_run_ms() {
            client.direct(&ToSimulation::GoTo(ms));
        }
        client.direct(command);
    };
    let go = move |later: bool| {
        past_plays.set(false);
        match time.get_untracked() {
            Time::Present | Time::Past => to_mark(player, picture, later),
            Time::Replay => replay.send(ReplayInput::Step(if later { 1 } else { -1 })),
            Time::Simulated => direct(if later {
                &ToSimulation::Step
            } else {
                &ToSimulation::StepBack
            }),
            Time::Lines => player.step_line(later),
        }
    };
    let toggle = move |_| match time.get_untracked() {
        Time::Present | Time::Replay => replay.send(ReplayInput::PlayOrPause),
        Time::Past | Time::Lines => past_plays.update(|it| *it = !*it),
        Time::Simulated => direct(&ToSimulation::Play(
            !plays.get_untracked(),
            speed.get_untracked(),
        )),
    };
    let choose = move |event| match (
        tabraft::decimal::parse(&event_target_value(&event)),
        time.get_untracked(),
    ) {
        (Some(speed), Time::Simulated) => {
            client.direct(&ToSimulation::Play(plays.get_untracked(), speed))
        }
        (Some(speed), _) => replay.speed().set(speed),
        (None, _) => {}
    };
    let verb = move || match (plays.get(), time.get()) {
        (true, _) => "Pause",
        (false, Time::Present) => replay.verb(),
        (false, _) => label!(play),
    };
    let options = move || {
        let all = if time.get() == Time::Simulated {
            SIMULATED_SPEEDS
        } else {
            SPEEDS
        };
        let option = |value: &&'static str| {
            view! {
                <option value=*value prop:selected=tabraft::decimal::parse(value) == Some(speed.get())>
                    {format!("{value}×")}
                </option>
            }
        };
        all.iter().map(option).collect_view()
    };
    let (name, is_present) = (
        move |n: usize| time.get().names()[n],
        move || time.get() == Time::Present,
    );
    // Until a real cluster has a write or a fault, there is nothing to go back to.
    let is_new = Memo::new(move |was_new: Option<&bool>| {
        was_new != Some(&false)
            && is_present()
            && shown.capabilities.disks
            && !shown.is_paper.get()
            && shown.faults(<[_]>::is_empty)
            && shown.status(|status| {
                status.nodes.iter().all(|node| {
                    node.last_index <= 2 && (node.term == 0 || node.state == model::State::Running)
                })
            })
    });
    let (before, after) = (
        move || format!("Previous {}", name(3)),
        move || format!("Next {}", name(3)),
    );
    view! {
        <div class="transport" class:idle=is_new role="group" aria-label="Move through time">
            <button
                class="quiet"
                type="button"
                data-testid=move || name(0)
                aria-label=before
                title=before
                data-repeats
                on:click=move |_| go(false)
            >
                <Icon path=|| "M3 3h2v10H3zM13 3v10L6 8z" />
            </button>
            <button
                class="quiet"
                type="button"
                data-testid=move || name(1)
                title=verb
                data-claims=move || format!("{:?}", replay.offered())
                on:click=toggle
                aria-disabled=move || (is_present() && replay.offered().is_none()).then_some("true")
            >
                <Icon path=move || if plays.get() { "M4 2h3v12H4zM9 2h3v12H9z" } else { "M4 2l10 6-10 6z" } />
                <span class="unseen">{verb}</span>
            </button>
            <button
                class="quiet"
                type="button"
                data-testid=move || name(2)
                aria-label=after
                title=after
                class:idle=is_present
                data-repeats
                on:click=move |_| go(true)
            >
                <Icon path=|| "M11 3h2v10h-2zM3 3v10l7-5z" />
            </button>
            <select data-testid="speed" aria-label="Speed" class:idle=is_present on:change=choose>
                {options}
            </select>
        </div>
    }
}

#[component]
fn Icon(path: impl Fn() -> &'static str + Send + Sync + 'static) -> impl IntoView {
    view! {
        <svg viewBox="0 0 16 16" aria-hidden="true">
            <path d=path></path>
        </svg>
    }
}

/// Returns the switch that shows one recorded moment after the other.
fn play_past(player: Player, time: Memo<Time>, speed: RwSignal<f64>) -> RwSignal<bool> {
    let plays = RwSignal::new(false);
    let step = move || {
        let before = player.shown.past_ms();
        match player.history(|history| Filter::default().beside(history, before, true)) {
            _ if time.get() == Time::Lines => player.step_line(true),
            Some(at_ms) => player.look_at_point(at_ms),
            None => player.back_to_now(),
        }
        if player.shown.past_ms() == before {
            plays.set(false);
        }
    };
    Effect::new(move |timer: Option<Option<IntervalHandle>>| {
        if let Some(timer) = timer.flatten() {
            timer.clear();
        }
        if !matches!(time.get(), Time::Past | Time::Lines) && plays.get_untracked() {
            plays.set(false);
        }
        let every = Duration::from_millis((MOMENT_MS / speed.get()) as u64);
        plays
            .get()
            .then(|| set_interval_with_handle(move || untrack(step), every).ok())
            .flatten()
    });
    plays
}
