//! Decides which replay is offered, when it opens by itself, which scene it shows, and when it ends.
//!
//! A replay shows the last election or write in slow motion, because the real one takes only milliseconds. All views draw its
//! scenes like any other moment of the past.

use std::sync::Arc;

use super::page::{Facts, Page, Subject};
use super::pending::{Pending, PendingReplays};
use super::{Command, Navigation, Timer};
use crate::replay::Scene;
use crate::replay::failover::Failover;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ReplayInput {
    /// The visitor has begun a read, and wants to see its result. So an earlier write no longer opens by itself.
    ReadBegan,
    /// The visitor has begun a write. A replay of the write before would seem to be about this one, which may fail.
    WriteBegan,
    /// The visitor's write was committed as the entry with this index.
    WriteCommitted(u64),
    /// Shows the first scene of the replay that is offered.
    Open,
    /// Shows the first scene of the election that was won at this Unix time, in milliseconds.
    OpenElection(f64),
    /// Goes this many scenes forward or back, and stays there.
    Step(isize),
    /// Starts the replay that is offered, or pauses or continues the one that is shown.
    PlayOrPause,
    /// Stops the scenes from following each other while the UI saves them as a picture.
    Suspend,
    /// Shows the current scene again after [`Self::Suspend`].
    Resume,
    End,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    Election,
    Write,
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
    offering_step: Option<usize>,
    /// The replay that was opened last, and the index of its current scene.
    opened: Option<(Replay, usize)>,
    is_playing: bool,
    is_chosen: bool,
    scene_timer: Option<Timer>,
    has_opened_a_write: bool,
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

    /// The step of the running tour that the offered replay is about. The guide shows a button for the replay there.
    pub fn offering_step(&self) -> Option<usize> {
        self.offering_step.filter(|_| self.offered.is_some())
    }

    /// The replay that was opened last, and the index of its current scene.
    pub fn opened(&self) -> Option<&(Replay, usize)> {
        self.opened.as_ref()
    }

    /// Whether the next scene comes by itself.
    pub fn is_playing(&self) -> bool {
        self.is_playing
    }

    /// Whether the visitor has opened, paused or stepped the replay. A new election doesn't end it then.
    pub fn is_chosen(&self) -> bool {
        self.is_chosen
    }

    /// Whether a replay may be about to open. A lesson holds back its explanation until this is over.
    pub fn is_due(&self) -> bool {
        self.pending.holds_lesson()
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
        self.offering_step = None;
        true
    }
}

impl Navigation {
    pub(super) fn on_election(&mut self, is_failover: bool, page: &dyn Page) {
        self.replays.failover = None;
        if self.facts.lesson.skips_replays || self.facts.is_measuring {
            self.replays.pending.election = None;
            return self.replays.withdraw_offer();
        }
        let pending = self.new_pending(Subject::LastElection, is_failover, page);
        self.replays.pending.election = Some(pending);
    }

    pub(super) fn on_replay_input(&mut self, input: ReplayInput, page: &dyn Page) {
        match input {
            ReplayInput::ReadBegan => {
                if let Some(write) = &mut self.replays.pending.write {
                    write.is_awaited = false;
                }
                self.show_present();
            }
            ReplayInput::WriteBegan => {
                self.replays.pending.write = None;
                self.replays.offer(Topic::Write, Vec::new());
                self.show_present();
            }
            // A busy cluster doesn't record its messages.
            ReplayInput::WriteCommitted(_) if self.facts.is_busy => {}
            ReplayInput::WriteCommitted(index) => {
                let pending = self.new_pending(Subject::Write(index), true, page);
                self.replays.pending.write = Some(pending);
            }
            ReplayInput::Open => self.open_replay(Opening::Chosen, page),
            ReplayInput::OpenElection(won_ms) => {
                let scenes = page.scenes(Subject::ElectionWonAt(won_ms));
                self.replays.offer(Topic::Election, scenes);
                self.open.panel = None;
                self.open_replay(Opening::Chosen, page);
            }
            ReplayInput::Step(by) => {
                self.replays.is_chosen = true;
                self.replays.is_playing = false;
                self.go_by(by, page);
            }
            ReplayInput::PlayOrPause if !self.facts.moment.is_scene => {
                self.open_replay(Opening::Played, page);
            }
            ReplayInput::PlayOrPause => {
                self.replays.is_chosen = true;
                self.replays.is_playing = !self.replays.is_playing;
                if self.replays.is_playing {
                    self.go_by(1, page);
                }
            }
            ReplayInput::Suspend => self.replays.scene_timer = None,
            ReplayInput::Resume => self.go_by(0, page),
            ReplayInput::End => self.end_replay(),
        }
    }

    /// Makes and offers the scenes of a replay that has waited long enough, and opens it if the visitor expects that.
    pub(super) fn make_replay(&mut self, pending: Pending, page: &dyn Page) {
        let topic = match pending.subject {
            Subject::Write(_) => Topic::Write,
            _ => Topic::Election,
        };
        // The first election formed the cluster. A write that is already offered happened later.
        if topic == Topic::Election && !pending.is_awaited && self.replays.offered.is_some() {
            return;
        }
        let scenes = page.scenes(pending.subject);
        // A running lesson explains the failover itself.
        if topic == Topic::Election && pending.is_awaited && !self.facts.lesson.is_running {
            self.replays.failover = Failover::new(&scenes);
        }
        if !self.replays.offer(topic, scenes) || !pending.is_awaited {
            return;
        }
        let lesson = &self.facts.lesson;
        if lesson.is_tour {
            self.replays.offering_step = lesson.is_running.then_some(lesson.step);
        } else if self.opens_by_itself(topic, page) {
            self.replays.has_opened_a_write |= topic == Topic::Write;
            self.open_replay(Opening::Automatic, page);
        }
    }

    /// Only lessons other than the tour open replays by themselves: each election, and the first write. Elsewhere, visitors
    /// want to see their value arrive, and the page only offers the replay.
    fn opens_by_itself(&self, topic: Topic, page: &dyn Page) -> bool {
        let Facts { lesson, .. } = &self.facts;
        let is_expected = match topic {
            Topic::Election => lesson.is_open,
            Topic::Write => lesson.is_running && !self.replays.has_opened_a_write,
        };
        let is_wanted =
            !lesson.skips_replays && !self.facts.is_slow && page.allows_automatic_replays();
        // A replay must not take away what the visitor is using, or hide that the cluster has failed again.
        let is_page_free = self.open.topmost(false).is_none()
            && !self.facts.moment.is_past
            && !lesson.asks
            && !self.facts.is_busy
            && self.facts.cluster.can_commit
            && !page.is_hidden();
        is_expected && is_wanted && is_page_free
    }

    /// Ends the replay if the visitor would otherwise miss something in the present.
    pub(super) fn follow_with_replay(&mut self, before: &Facts, page: &dyn Page) {
        let Facts {
            cluster, lesson, ..
        } = &self.facts;
        let Replays {
            is_chosen,
            is_playing,
            ..
        } = self.replays;
        if !lesson.is_running {
            self.replays.offering_step = None;
        }
        let has_lost_node = cluster.running < before.cluster.running;
        let has_election =
            (cluster.leader, cluster.term) != (before.cluster.leader, before.cluster.term);
        let is_new_request =
            lesson.asks && (!before.lesson.asks || lesson.step != before.lesson.step);
        // What the lesson says next is about the present.
        let is_overtaken = lesson.runs_by_itself && lesson.step > before.lesson.step && !is_playing;
        // A replay that nobody has touched would hide the writes of a script or another tab for good.
        let has_write = cluster.log_end.is_some() && cluster.log_end != before.cluster.log_end;
        let hides_write = has_write && !is_chosen && !is_playing && !lesson.is_running;
        if has_lost_node
            || has_election && !is_chosen
            || is_new_request
            || is_overtaken
            || hides_write
        {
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

    fn open_replay(&mut self, opening: Opening, page: &dyn Page) {
        self.replays.opened = self.replays.offered.clone().map(|replay| (replay, 0));
        self.replays.is_chosen = opening != Opening::Automatic;
        self.replays.is_playing = match opening {
            // If the lesson runs by itself, nobody may be there to press a button.
            Opening::Automatic => self.facts.lesson.runs_by_itself,
            Opening::Chosen => false,
            Opening::Played => true,
        };
        self.go_by(0, page);
    }

    /// Shows the scene that is this many scenes further. After the last one, the replay ends.
    fn go_by(&mut self, by: isize, page: &dyn Page) {
        let scene = self.replays.opened.as_mut().and_then(|(replay, index)| {
            *index = index.saturating_add_signed(by);
            replay.scenes.get(*index).cloned()
        });
        let Some(scene) = scene else {
            return self.end_replay();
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

    pub(super) fn end_replay(&mut self) {
        self.replays.is_playing = false;
        if std::mem::take(&mut self.facts.moment.is_scene) {
            self.facts.moment.is_past = self.facts.moment.is_saved_run;
            self.commands.push(Command::ShowPresent);
        }
    }
}

/// Why a replay opens.
#[derive(Clone, Copy, PartialEq)]
enum Opening {
    Automatic,
    /// The visitor wants to go through it scene by scene.
    Chosen,
    /// The visitor has pressed *Play*.
    Played,
}
