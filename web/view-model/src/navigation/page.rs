//! What the navigation knows about the rest of the page.

use super::control::Control;
use crate::replay::Scene;
use model::{State, Status};

/// The navigation's view of the page. None of these calls changes anything.
pub trait Page {
    /// The facts that the navigation reacts to. The UI sends an input whenever they change.
    fn facts(&self) -> Facts;

    /// Makes the scenes of a replay from the recording. There are none if the recording lacks its subject.
    fn scenes(&self, subject: Subject) -> Vec<Scene>;

    /// Whether the views have drawn the leader and the running nodes that the client knows.
    fn is_status_drawn(&self) -> bool;

    /// Whether an experiment that can move between tabs is under way in any of them.
    fn has_portable_experiment(&self) -> bool;

    /// Whether the visitor lets replays open by themselves.
    fn allows_automatic_replays(&self) -> bool;

    fn is_hidden(&self) -> bool;

    /// How fast the scenes of a replay follow each other. 1 leaves time to read them.
    fn replay_speed(&self) -> f64;
}

/// What a replay is about.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Subject {
    LastElection,
    /// The election that was won at this Unix time, in milliseconds.
    ElectionWonAt(f64),
    /// The write of the log entry with this index.
    Write(u64),
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Facts {
    pub cluster: Cluster,
    pub lesson: Lesson,
    pub moment: Moment,
    /// Whether the tab shows the view of one node in place of the whole page.
    pub is_node_view: bool,
    /// Whether the cluster has so much load that views are updated less often.
    pub is_busy: bool,
    pub is_measuring: bool,
    /// Whether visitors can follow the real messages, because time is slow or stopped, or the paper's rules apply.
    pub is_slow: bool,
    /// How many saved runs have been opened.
    pub runs_opened: u64,
    /// The sequence number of the newest event that reports a closed tab.
    pub last_closed_tab: Option<u64>,
}

/// The cluster as it is now.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Cluster {
    /// 0 if there is none.
    pub leader: u64,
    pub term: u64,
    pub running: usize,
    /// Whether there is a leader, and a majority of the voters runs.
    pub can_commit: bool,
    /// The last index of the leader's log.
    pub log_end: Option<u64>,
}

impl Cluster {
    pub fn new(status: &Status) -> Self {
        let running = status.ids(|node| node.state == State::Running);
        Self {
            leader: status.leader,
            term: status.term,
            running: running.len(),
            can_commit: status.leader != 0 && status.newest_quorum().is_majority(&running),
            log_end: status.node(status.leader).map(|leader| leader.last_index),
        }
    }

    /// Whether both have the same leader and term, and as many running nodes.
    pub fn has_same_roles(&self, other: &Self) -> bool {
        (self.leader, self.term, self.running) == (other.leader, other.term, other.running)
    }
}

/// The state of the guided experiment in the side column.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lesson {
    /// Whether one is open. It may not have started yet.
    pub is_open: bool,
    pub is_running: bool,
    /// Whether it takes all its steps without the visitor.
    pub runs_by_itself: bool,
    pub step: usize,
    /// Whether the step waits for the visitor to act. The map must show the present then.
    pub asks: bool,
    /// Whether the step is done, and the visitor reads what happened.
    pub explains: bool,
    /// Whether its replays don't open by themselves: the course has shown them already, or there would be too many.
    pub skips_replays: bool,
    /// Whether it is the tour. That must stay short, so its steps only offer their replays.
    pub is_tour: bool,
    pub highlighted: Vec<Control>,
}

/// Which moment the views show.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Moment {
    pub is_past: bool,
    /// Whether that past moment is a scene of a replay.
    pub is_scene: bool,
    pub is_saved_run: bool,
}
