//! A page without a browser, which carries out the commands of the navigation.

mod properties;
mod scenarios;

use std::sync::Arc;

use super::open::{Layer, Menu};
use super::page::{Facts, Moment, Page, Subject};
use super::panel::Panel;
use super::replays::{ReplayInput, Topic};
use super::{Command, Control, Input, Navigation, Timer};
use crate::replay::{Claim, Scene};

/// How many scenes each replay has.
const SCENES: usize = 3;

#[derive(Default)]
struct FakePage {
    facts: Facts,
    term: u64,
    lacks_recording: bool,
}

impl Page for FakePage {
    fn facts(&self) -> Facts {
        self.facts.clone()
    }

    /// The time of a scene is its index.
    fn scenes(&self, subject: Subject) -> Vec<Scene> {
        if self.lacks_recording {
            return Vec::new();
        }
        let scene = |index| Scene {
            at_ms: index as f64,
            ..Scene::default()
        };
        let mut scenes: Vec<_> = (0..SCENES).map(scene).collect();
        if subject.topic() == Topic::Election {
            let (node, term) = (1, self.term);
            scenes[SCENES - 1].claims = vec![Claim::Wins { node, term }];
        }
        if self.facts.last_closed_tab.is_some() {
            scenes[0].claims = vec![Claim::MajorityReturns];
        }
        scenes
    }

    fn replay_speed(&self) -> f64 {
        1.0
    }
}

#[derive(Default)]
struct Tab {
    navigation: Navigation,
    page: FakePage,
    now_ms: u64,
    /// When each timer expires.
    timers: Vec<(u64, Timer)>,
    scene: Option<Arc<Scene>>,
    focus_returned_from: Vec<Layer>,
    was_past_before_replay: bool,
}

impl Tab {
    /// Three nodes run in term 1.
    fn loaded() -> Self {
        let mut tab = Self::default();
        tab.change(|page| {
            page.facts.running_nodes = 3;
            page.term = 1;
        });
        tab
    }

    fn send(&mut self, input: Input) {
        for command in self.navigation.handle(input, &self.page) {
            match command {
                Command::RememberOrigin if self.scene.is_some() => {}
                Command::RememberOrigin => {
                    self.was_past_before_replay = self.page.facts.moment.is_past;
                }
                Command::ShowOrigin => self.show(self.was_past_before_replay, None),
                Command::ShowScene(scene) => self.show(true, Some(scene)),
                Command::ShowPresent => self.show(self.page.facts.moment.is_saved_run, None),
                Command::ReturnFocus(layer) => self.focus_returned_from.push(layer),
                Command::StartTimer(timer, ms) => self.timers.push((self.now_ms + ms, timer)),
            }
        }
    }

    fn show(&mut self, is_past: bool, scene: Option<Arc<Scene>>) {
        self.page.facts.moment = Moment {
            is_past,
            is_scene: scene.is_some(),
            ..self.page.facts.moment
        };
        self.scene = scene;
    }

    fn replay(&mut self, input: ReplayInput) {
        self.send(Input::Replay(input));
    }

    fn change(&mut self, change: impl FnOnce(&mut FakePage)) {
        change(&mut self.page);
        self.send(Input::PageChanged);
    }

    /// The visitor uses the bar for time.
    fn look_back(&mut self, is_past: bool) {
        self.show(is_past, None);
        self.send(Input::PageChanged);
    }

    fn wait(&mut self, ms: u64) {
        let end_ms = self.now_ms + ms;
        loop {
            self.timers
                .sort_by_key(|(at_ms, _)| std::cmp::Reverse(*at_ms));
            let Some((at_ms, timer)) = self.timers.pop_if(|(at_ms, _)| *at_ms <= end_ms) else {
                break;
            };
            self.now_ms = at_ms;
            self.send(Input::TimerExpired(timer));
        }
        self.now_ms = end_ms;
    }

    fn fail_over(&mut self) {
        self.page.term += 1;
        self.send(Input::Elected { is_failover: true });
    }

    fn write(&mut self) {
        self.replay(ReplayInput::WriteBegan);
        self.replay(ReplayInput::WriteCommitted(2));
    }

    /// The index of the scene that is shown.
    fn scene(&self) -> Option<usize> {
        self.scene.as_ref().map(|scene| scene.at_ms as usize)
    }

    fn offered(&self) -> Option<Topic> {
        self.navigation.replays().offered()
    }

    fn failover_term(&self) -> Option<u64> {
        Some(self.navigation.replays().failover()?.term)
    }

    /// The open layers, the topmost first.
    fn layers(&self) -> Vec<Layer> {
        let menu = self.navigation.menu().map(Layer::Menu);
        let panel = self.navigation.panel().map(Layer::Panel);
        let inside = self.navigation.inspected_node().map(Layer::Inside);
        [menu, panel, inside].into_iter().flatten().collect()
    }
}
