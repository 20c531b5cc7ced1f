//! Shows the last election or write again in slow motion, from what the nodes recorded. The real
//! one takes some milliseconds, and nobody could follow it. All views show its scenes, like any
//! other moment of the past.

use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::guide::GuideState;
use crate::live::{Client, Live};
use crate::parts::program::is_whole;
use crate::preference::REPLAYS;
use crate::shown::player::Player;
use browser::clock;
use model::{NodeStatus, Role, State};
use view_model::replay::election::Known;
use view_model::replay::{Scene, write};

/// Afterwards, wait for what the nodes and the browser report.
const REPORTED: Duration = Duration::from_millis(600);
/// If the guide waits for an action, this may be what it waits for. It notices that within this
/// time.
const NOTICED: Duration = Duration::from_millis(800);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum What {
    Election,
    Write,
}

/// What was recorded.
#[derive(Clone, Debug, PartialEq)]
struct Tape {
    what: What,
    scenes: Vec<Arc<Scene>>,
}

#[derive(Clone, Copy)]
pub struct Replay {
    client: Client,
    live: Live,
    player: Player,
    guide: GuideState,
    /// Whether the tools cover the map.
    tools: RwSignal<bool>,
    latest: RwSignal<Option<Tape>>,
    /// The one that is shown, and the place of the scene.
    shown: RwSignal<Option<(Tape, usize)>>,
    /// Whether the next scene comes by itself.
    runs: RwSignal<bool>,
    /// Number of timers that were set. Older ones are ignored.
    timer: StoredValue<u64>,
    /// What has been replayed without a request.
    seen: StoredValue<Vec<What>>,
    /// Number of calls to [`Replay::give_way`].
    requests: StoredValue<u64>,
}

impl Replay {
    /// Replays the first election and the first write from now on, in a room all elections, and in
    /// an experiment everything. That doesn't happen while the page is busy, shows the past or
    /// waits for an action, or simulated time is slow.
    pub fn new(
        client: Client,
        live: Live,
        player: Player,
        guide: GuideState,
        tools: RwSignal<bool>,
    ) -> Self {
        let replay = Self {
            client,
            live,
            player,
            guide,
            tools,
            latest: RwSignal::new(None),
            shown: RwSignal::new(None),
            runs: RwSignal::new(false),
            timer: StoredValue::new(0),
            seen: StoredValue::new(Vec::new()),
            requests: StoredValue::new(0),
        };
        Effect::new(move |before: Option<u64>| {
            let now = live.elected.get();
            // The first one formed the cluster while the page was opened.
            let is_watched = before.is_some_and(|count| count > 0 && count < now);
            if now > 0 {
                replay.soon(move || {
                    // The first write may be kept before the first election, but it happened later.
                    if now > 1 || replay.latest.with_untracked(Option::is_none) {
                        replay.keep(replay.election(), is_watched);
                    }
                });
            }
            now
        });
        Effect::new(move |_| {
            if guide.asks.get() {
                replay.end();
            }
        });
        // What changes now is what people want to see.
        let present = Memo::new(move |_| {
            live.status.with(|status| {
                let runs = |n: &&NodeStatus| n.state == State::Running;
                (
                    status.leader,
                    status.term,
                    status.nodes.iter().filter(runs).count(),
                )
            })
        });
        Effect::new(move |before: Option<(u64, u64, usize)>| {
            let now = present.get();
            let (leader, term, running) = before.unwrap_or(now);
            if (leader, term) != (now.0, now.1) || running > now.2 {
                replay.end();
            }
            now
        });
        Effect::new(move |before: Option<usize>| {
            let now = guide.step.get();
            // What the guide says next is about the present.
            if before.is_some_and(|step| step < now) && !replay.runs.get_untracked() {
                replay.end();
            }
            now
        });
        replay
    }

    /// Calls `f` once the nodes have reported what has just happened, and the page's whole program
    /// is there.
    fn soon(self, f: impl FnOnce() + 'static) {
        let guide_asks = self.guide.asks;
        set_timeout(
            move || {
                if !is_whole() {
                    return self.soon(f);
                }
                match guide_asks.get_untracked() {
                    true => set_timeout(f, NOTICED),
                    false => f(),
                }
            },
            REPORTED,
        );
    }

    fn election(self) -> Tape {
        let live = self.live;
        let (voters, cluster) = live.status.with_untracked(|status| {
            let votes = |n: &&NodeStatus| n.member && n.role != Role::Learner;
            (
                status.nodes.iter().filter(votes).count(),
                status.cluster.clone(),
            )
        });
        let known = Known {
            history: &live.history.read_value(),
            events: &live.events.read_untracked(),
            voters,
            cluster: &cluster,
        };
        Tape::new(What::Election, live.elections.read_value().last(known))
    }

    /// A person reads or writes a key, and wants to see the result. An earlier write isn't replayed
    /// by itself any more.
    pub fn give_way(self) {
        self.requests.update_value(|count| *count += 1);
        self.end();
    }

    /// Follows a write that this page has just made, to the entry at this index. `began_ms` is when
    /// it was made.
    pub fn follow(self, index: u64, began_ms: f64) {
        let live = self.live;
        if !self.client.offers().logs || live.busy.get_untracked() {
            return;
        }
        let requests = self.requests.get_value();
        self.soon(move || {
            spawn_local(async move {
                let Ok(control) = self.client.cluster().control() else {
                    return;
                };
                // Without answers, there is nothing to show.
                let told = control.nodes.entry(index).await.unwrap_or_default();
                // What the page shows may be older than the write.
                let Ok(now) = self.client.cluster().fresh_status().await else {
                    return;
                };
                let before = live.history.with_value(|history| {
                    let sample = history.at(began_ms)?;
                    Some(sample.status(&now.cluster))
                });
                let known = write::Known {
                    told: &told,
                    before: before.as_ref().unwrap_or(&now),
                    now: &now,
                    now_ms: clock::cluster_ms(),
                };
                let tape = Tape::new(What::Write, write::scenes(index, known));
                self.keep(tape, self.requests.get_value() == requests);
            });
        });
    }

    /// Keeps what was recorded, and shows it if people expect that.
    fn keep(self, tape: Tape, is_watched: bool) {
        if tape.scenes.is_empty() {
            return;
        }
        let what = tape.what;
        self.latest.set(Some(tape));
        let live = self.live;
        // Where time can be stopped or slowed down, people follow the real messages.
        let is_slow = untrack(|| {
            live.virtual_time
                .with(|moment| !moment.plays || moment.speed < 1.0)
        });
        let is_first = self.seen.with_value(|seen| !seen.contains(&what));
        let is_for_all = what == What::Election && self.client.cluster().room().is_some();
        let is_expected = self.guide.experiment.with_untracked(Option::is_some)
            || (is_first || is_for_all) && REPLAYS.is_on().unwrap_or(true);
        let is_free = untrack(|| !self.player.shown.is_past())
            && !live.busy.get_untracked()
            && !self.guide.asks.get_untracked()
            && !self.tools.get_untracked()
            && !document().hidden();
        // If the cluster has failed in the meantime, that is what people must see.
        let works = live.status.with_untracked(|status| {
            let running = status.nodes.iter().filter(|n| n.state == State::Running);
            status.leader != 0 && running.count() as u64 >= status.quorum
        });
        if is_watched && !is_slow && is_expected && is_free && works {
            self.seen.update_value(|seen| seen.push(what));
            self.play();
        }
    }

    /// Shows the latest one from its beginning.
    fn play(self) {
        let latest = self.latest.get_untracked();
        self.shown.set(latest.map(|tape| (tape, 0)));
        self.runs.set(true);
        self.show();
    }

    fn show(self) {
        let scene = self.shown.with_untracked(|shown| {
            let (tape, at) = shown.as_ref()?;
            tape.scenes.get(*at).cloned()
        });
        let Some(scene) = scene else {
            return self.end();
        };
        let shown_ms = scene.read_ms();
        self.player.show_scene(scene);
        let mine = self.timer.try_update_value(|n| {
            *n += 1;
            *n
        });
        let next = move || {
            let is_latest = mine.is_some() && self.timer.try_get_value() == mine;
            if is_latest && self.runs.get_untracked() && untrack(|| self.is_on()) {
                self.go(1);
            }
        };
        set_timeout(next, Duration::from_millis(shown_ms));
    }

    /// Goes on by this many scenes. After the last one, the page shows the present.
    fn go(self, by: isize) {
        self.shown.update(|shown| {
            if let Some((_, at)) = shown {
                *at = at.saturating_add_signed(by);
            }
        });
        self.show();
    }

    /// Goes to the next or previous scene, which then stays.
    pub fn step(self, by: isize) {
        self.runs.set(false);
        self.go(by);
    }

    /// Starts it, stops it where it is, or lets it continue.
    pub fn toggle(self) {
        if !untrack(|| self.is_on()) {
            return self.play();
        }
        let runs = !self.runs.get_untracked();
        self.runs.set(runs);
        if runs {
            self.go(1);
        }
    }

    pub fn end(self) {
        self.runs.set(false);
        if untrack(|| self.is_on()) {
            self.player.back_to_now();
        }
    }

    /// Whether the page shows one of its scenes.
    pub fn is_on(self) -> bool {
        self.player.shown.scene().is_some()
    }

    /// All scenes, if the page shows one of them.
    pub fn scenes(self) -> Vec<Arc<Scene>> {
        let shown = self
            .shown
            .get_untracked()
            .filter(|_| untrack(|| self.is_on()));
        shown.map_or_else(Vec::new, |(tape, _)| tape.scenes)
    }

    /// What the button does.
    pub fn verb(self) -> &'static str {
        let latest = self
            .latest
            .with(|latest| latest.as_ref().map(|tape| tape.what));
        match (self.is_on(), self.runs.get(), latest) {
            (true, true, _) => "Pause",
            (true, false, _) => "Continue",
            (false, _, Some(What::Write)) => "Replay the write",
            (false, _, _) => "Replay the election",
        }
    }

    /// Whether there is anything to show. An earlier moment has its own controls.
    pub fn is_offered(self) -> bool {
        self.is_on() || !self.player.shown.is_past() && self.latest.with(Option::is_some)
    }

    /// "Slow replay, 2 of 5". `None` if it isn't shown.
    pub fn place(self) -> Option<String> {
        if !self.is_on() {
            return None;
        }
        let place = |(tape, at): &(Tape, usize)| {
            format!("Slow replay, {} of {}", at + 1, tape.scenes.len())
        };
        self.shown.with(|shown| shown.as_ref().map(place))
    }

    pub fn words(self) -> String {
        let Some(scene) = self.player.shown.scene() else {
            return String::new();
        };
        match scene.after_ms < 0.5 {
            true => scene.words.clone(),
            false => format!("{} (after {:.0} ms)", scene.words, scene.after_ms),
        }
    }
}

impl Tape {
    fn new(what: What, scenes: Vec<Scene>) -> Self {
        Self {
            what,
            scenes: scenes.into_iter().map(Arc::new).collect(),
        }
    }
}
