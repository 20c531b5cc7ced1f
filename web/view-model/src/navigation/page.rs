//! What the navigation knows about the rest of the page.

use super::control::Control;
use super::replays::Topic;
use crate::history::History;
use crate::replay::{Scene, election, write};

/// The navigation's view of the page. None of these calls changes anything.
pub trait Page {
    /// The facts that the navigation reacts to. The UI sends an input whenever they change.
    fn facts(&self) -> Facts;

    /// Makes the scenes of a replay from the recording. There are none if the recording lacks its subject.
    fn scenes(&self, subject: Subject) -> Vec<Scene>;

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
    /// The same for an older write, which was committed shortly before this Unix time.
    WriteBefore(u64, f64),
}

impl Subject {
    pub fn topic(self) -> Topic {
        match self {
            Self::LastElection | Self::ElectionWonAt(_) => Topic::Election,
            Self::Write(_) | Self::WriteBefore(..) => Topic::Write,
        }
    }

    /// Makes the scenes of its replay. There are none if the recording lacks it.
    pub fn scenes(self, history: &History) -> Vec<Scene> {
        match self {
            Self::LastElection => election::scenes(history),
            Self::ElectionWonAt(won_ms) => election::scenes_until(history, won_ms),
            Self::Write(index) => write::scenes(history, index),
            Self::WriteBefore(index, at_ms) => write::scenes_until(history, index, at_ms),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Facts {
    /// How many nodes run now.
    pub running_nodes: usize,
    pub lesson: Lesson,
    pub moment: Moment,
    /// Whether the tab shows the view of one node in place of the whole page.
    pub is_node_view: bool,
    /// Whether the cluster has so much load that views are updated less often.
    pub is_busy: bool,
    pub is_measuring: bool,
    /// How many saved runs have been opened.
    pub runs_opened: u64,
    /// The sequence number of the newest event that reports a closed tab.
    pub last_closed_tab: Option<u64>,
}

/// The state of the guided experiment in the side column.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lesson {
    pub step: usize,
    /// Whether the step waits for the visitor to act. The map must show the present then.
    pub asks: bool,
    /// Whether it causes too many elections to make a replay of each, as the endurance run does.
    pub skips_replays: bool,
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
