//! Decides which replay is offered, which scene it shows, and when it ends. Only the visitor opens one.
//!
//! A replay shows the last election or write in slow motion, because the real one takes only milliseconds. All views draw its
//! scenes like any other moment of the past.

use std::sync::Arc;

use super::page::{Facts, Page, Subject};
use super::panel::Panel;
use super::pending::{Pending, PendingReplays};
use super::{Command, Navigation, Timer};
use crate::replay::Scene;
use crate::replay::failover::Failover;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ReplayInput {
    /// The visitor has begun a read, and wants to see its result.
    ReadBegan,
    /// The visitor has begun a write. A replay of the write before would seem to be about this one, which may fail.
    WriteBegan,
    /// The visitor's write was committed as the entry with this index.
    WriteCommitted(u64),
    /// Shows the first scene of the replay that is offered.
    Open,
    /// Shows the first scene of the election that was won at this Unix time, in milliseconds. An open panel makes way for it.
    OpenElection(f64),
    /// The same for any subject.
    OpenSubject(Subject),
    /// Plays the replay that is offered, in place of the open panel.
    PlayFromPanel,
    /// Goes this many scenes forward or back, and stays there.
    Step(isize),
    /// Starts the replay that is offered, or pauses or continues the one that is shown.
    PlayOrPause,
    /// Stops the scenes from following each other while the UI saves them as a picture.
    Suspend,
    /// Shows the current scene again after [`Self::Suspend`].
    Resume,
    /// Returns to the moment and the panel from which the replay was opened.
    End,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    Election,
    Write,
}

impl Topic {
    /// The label of a button that opens such a replay.
    pub fn verb(self) -> &'static str {
        match self {
            Self::Election => "Replay the election",
            Self::Write => "Replay the write",
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Replay {
    pub topic: Topic,
    pub scenes: Vec<Arc<Scene>>,
}

#[derive(Default)]
pub struct Replays {
    pub(super) pending: PendingReplays,
    pub(super) failover: Option<Failover>,
    offered: Option<Replay>,
    /// The replay that was opened last, and the index of its current scene.
    opened: Option<(Replay, usize)>,
    is_playing: bool,
    scene_timer: Option<Timer>,
    /// The panel that made way for the replay that was opened last.
    pub(super) closed_panel: Option<Panel>,
}

impl Replays {
    /// The last election, if it replaced a leader that this tab had seen. The nodes' windows sum it up.
    pub fn failover(&self) -> Option<&Failover> {
        self.failover.as_ref()
    }

    /// What the replay is about that the visitor can open.
    pub fn offered(&self) -> Option<Topic> {
        self.offered.as_ref().map(|replay| replay.topic)
    }

    /// The replay that was opened last, and the index of its current scene.
    pub fn opened(&self) -> Option<&(Replay, usize)> {
        self.opened.as_ref()
    }

    /// Whether the next scene comes by itself.
    pub fn is_playing(&self) -> bool {
        self.is_playing
    }

    pub(super) fn withdraw_offer(&mut self) {
        self.offered = None;
    }

    /// Offers these scenes. Without any, it withdraws an earlier replay of this topic, which would pass for the new one.
    fn offer(&mut self, topic: Topic, scenes: Vec<Scene>) -> bool {
        if scenes.is_empty() {
            self.offered.take_if(|earlier| earlier.topic == topic);
            return false;
        }
        let scenes = scenes.into_iter().map(Arc::new).collect();
        self.offered = Some(Replay { topic, scenes });
        true
    }
}

impl Navigation {
    pub(super) fn on_election(&mut self, is_failover: bool) {
        self.replays.failover = None;
        if self.facts.lesson.skips_replays || self.facts.is_measuring {
            self.replays.pending.election = None;
            return self.replays.withdraw_offer();
        }
        let pending = self.new_pending(Subject::LastElection, !is_failover);
        self.replays.pending.election = Some(pending);
    }

    pub(super) fn on_replay_input(&mut self, input: ReplayInput, page: &dyn Page) {
        match input {
            ReplayInput::ReadBegan => self.show_present(),
            ReplayInput::WriteBegan => {
                self.replays.pending.write = None;
                self.replays.offer(Topic::Write, Vec::new());
                self.show_present();
            }
            // A busy cluster doesn't record its messages.
            ReplayInput::WriteCommitted(_) if self.facts.is_busy => {}
            ReplayInput::WriteCommitted(index) => {
                let pending = self.new_pending(Subject::Write(index), false);
                self.replays.pending.write = Some(pending);
            }
            ReplayInput::Open => self.open_replay(Opening::Paused, page),
            ReplayInput::OpenElection(won_ms) => {
                self.open_subject(Subject::ElectionWonAt(won_ms), page);
            }
            ReplayInput::OpenSubject(subject) => self.open_subject(subject, page),
            ReplayInput::PlayFromPanel => self.open_in_place_of_panel(Opening::Playing, page),
            ReplayInput::Step(by) => {
                self.replays.is_playing = false;
                self.go_by(by, page);
            }
            ReplayInput::PlayOrPause if !self.facts.moment.is_scene => {
                self.open_replay(Opening::Playing, page);
            }
            ReplayInput::PlayOrPause => {
                self.replays.is_playing = !self.replays.is_playing;
                if self.replays.is_playing {
                    self.go_by(1, page);
                }
            }
            ReplayInput::Suspend => self.replays.scene_timer = None,
            ReplayInput::Resume => self.go_by(0, page),
            ReplayInput::End => self.leave_replay(),
        }
    }

    /// Makes and offers the scenes of a replay that has waited long enough.
    pub(super) fn offer_replay(&mut self, pending: Pending, page: &dyn Page) {
        // The first election formed the cluster. A write that is already offered happened later.
        if pending.is_first_election && self.replays.offered.is_some() {
            return;
        }
        let (topic, scenes) = (pending.subject.topic(), page.scenes(pending.subject));
        if topic == Topic::Election && !pending.is_first_election {
            self.replays.failover = Failover::new(&scenes);
        }
        self.replays.offer(topic, scenes);
    }

    /// Ends the replay if the visitor would otherwise miss something in the present.
    pub(super) fn follow_with_replay(&mut self, before: &Facts, page: &dyn Page) {
        let lesson = &self.facts.lesson;
        let has_lost_node = self.facts.running_nodes < before.running_nodes;
        let is_new_request =
            lesson.asks && (!before.lesson.asks || lesson.step != before.lesson.step);
        if has_lost_node || is_new_request {
            self.end_replay();
        }
        if self.facts.last_closed_tab.is_some()
            && self.facts.last_closed_tab != before.last_closed_tab
        {
            self.renew_election(page);
        }
    }

    /// Makes the scenes of the last election again. A closed tab can be reported a while after the crash of its node, and it
    /// is the cause that the visitor wants to read.
    fn renew_election(&mut self, page: &dyn Page) {
        let scenes = page.scenes(Subject::LastElection);
        if let Some(old) = &mut self.replays.failover
            && let Some(new) = Failover::new(&scenes).filter(|new| new.term == old.term)
        {
            *old = new;
        }
        let scenes: Vec<_> = scenes.into_iter().map(Arc::new).collect();
        // Returns whether the replay has changed.
        let renew = |replay: &mut Replay| {
            let victory = |scenes: &[Arc<Scene>]| scenes.last().map(|scene| scene.claims.clone());
            let is_same_election =
                victory(&replay.scenes) == victory(&scenes) && replay.scenes.len() == scenes.len();
            let has_changed = is_same_election && replay.scenes != scenes;
            if has_changed {
                replay.scenes.clone_from(&scenes);
            }
            has_changed
        };
        if let Some(offered) = &mut self.replays.offered {
            renew(offered);
        }
        if let Some((opened, _)) = &mut self.replays.opened
            && renew(opened)
            && self.facts.moment.is_scene
        {
            self.go_by(0, page);
        }
    }

    fn open_subject(&mut self, subject: Subject, page: &dyn Page) {
        if self.replays.offer(subject.topic(), page.scenes(subject)) {
            self.open_in_place_of_panel(Opening::Paused, page);
        }
    }

    fn open_in_place_of_panel(&mut self, opening: Opening, page: &dyn Page) {
        self.open_replay(opening, page);
        if self.facts.moment.is_scene {
            self.replays.closed_panel = self.open.panel.take();
        }
    }

    fn open_replay(&mut self, opening: Opening, page: &dyn Page) {
        let Some(replay) = self.replays.offered.clone() else {
            return;
        };
        self.replays.opened = Some((replay, 0));
        self.replays.is_playing = opening == Opening::Playing;
        self.replays.closed_panel = None;
        self.commands.push(Command::RememberOrigin);
        self.go_by(0, page);
    }

    /// Shows the scene that is this many scenes further. After the last one, the replay ends.
    fn go_by(&mut self, by: isize, page: &dyn Page) {
        let scene = self.replays.opened.as_mut().and_then(|(replay, index)| {
            *index = index.saturating_add_signed(by);
            replay.scenes.get(*index).cloned()
        });
        let Some(scene) = scene else {
            return self.leave_replay();
        };
        let shown_ms = scene.read_ms() as f64 / page.replay_speed();
        self.facts.moment.is_past = true;
        self.facts.moment.is_scene = true;
        if !self.facts.moment.is_saved_run {
            self.open.menu.take_if(|menu| menu.acts_on_map());
        }
        self.commands.push(Command::ShowScene(scene));
        let is_playing = self.replays.is_playing;
        self.replays.scene_timer = is_playing.then(|| self.start_timer(shown_ms as u64));
    }

    pub(super) fn on_scene_timer(&mut self, timer: Timer, page: &dyn Page) {
        if self.replays.scene_timer == Some(timer)
            && self.replays.is_playing
            && self.facts.moment.is_scene
        {
            self.go_by(1, page);
        }
    }

    /// Ends the replay because the visitor is done with it, and returns to where it was opened.
    pub(super) fn leave_replay(&mut self) {
        if self.facts.moment.is_scene {
            self.open.panel = self.open.panel.or(self.replays.closed_panel);
            self.end_replay();
            self.commands.push(Command::ShowOrigin);
        }
    }

    /// Ends the replay because the visitor must see the present. A panel would cover that, so none is opened again.
    pub(super) fn end_replay(&mut self) {
        self.replays.is_playing = false;
        if std::mem::take(&mut self.facts.moment.is_scene) {
            self.facts.moment.is_past = self.facts.moment.is_saved_run;
            self.commands.push(Command::ShowPresent);
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Opening {
    /// The visitor wants to go through it scene by scene.
    Paused,
    Playing,
}
