//! What a replay waits for between its election or write and the moment when its scenes are made.

use super::page::{Page, Subject};
use super::{Navigation, Timer};

/// How long the nodes and the browser get to report what has just happened, in milliseconds.
const REPORTS_MS: u64 = 500;
/// How long a lesson gets to notice that a write was the action that it asked for.
const NOTICE_WRITE_MS: u64 = 800;
/// The same for an election. It takes longer, because the step's first read can time out.
const NOTICE_ELECTION_MS: u64 = 8_000;
/// How long the views get to draw the present. On a slow machine, one frame can take seconds.
const FRAME_MS: u64 = 10_000;

/// The things that a replay waits for, in this order.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Wait {
    /// The reports of the nodes. Nothing says that they are complete, so this always takes its whole time.
    Reports,
    /// The second wasm file. Calling its code earlier would block the page.
    Program,
    /// An experiment that moves between tabs. It needs any amount of time to arrive here and to see the result of its step.
    Experiment,
    /// The lesson's step, which may have asked for exactly this election or write.
    Lesson,
    /// The frame that draws the election. If that came later, it would end the replay.
    Frame,
}

impl Wait {
    fn next(self) -> Option<Self> {
        match self {
            Self::Reports => Some(Self::Program),
            Self::Program => Some(Self::Experiment),
            Self::Experiment => Some(Self::Lesson),
            Self::Lesson => Some(Self::Frame),
            Self::Frame => None,
        }
    }

    /// After how many milliseconds this wait ends anyway.
    fn limit_ms(self, subject: Subject) -> Option<u64> {
        match (self, subject) {
            (Self::Reports, _) => Some(REPORTS_MS),
            (Self::Program | Self::Experiment, _) => None,
            (Self::Lesson, Subject::Write(_)) => Some(NOTICE_WRITE_MS),
            (Self::Lesson, _) => Some(NOTICE_ELECTION_MS),
            (Self::Frame, _) => Some(FRAME_MS),
        }
    }
}

/// A replay whose scenes haven't been made yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pending {
    pub subject: Subject,
    /// Whether the visitor is still waiting to see this. Only then may it open by itself.
    pub is_awaited: bool,
    /// Whether the lesson holds back its explanation until it is known whether this replay opens.
    holds_lesson: bool,
    /// The lesson's step when the election or the write happened.
    lesson_step: usize,
    wait: Wait,
    timer: Option<Timer>,
    has_expired: bool,
}

/// At most one election and one write are pending. A newer one replaces the older one of its kind.
#[derive(Default)]
pub(super) struct PendingReplays {
    pub election: Option<Pending>,
    pub write: Option<Pending>,
}

impl PendingReplays {
    pub fn holds_lesson(&self) -> bool {
        let mut both = self.election.iter().chain(&self.write);
        both.any(|pending| pending.holds_lesson)
    }

    pub fn on_timer(&mut self, timer: Timer) {
        for pending in self.election.iter_mut().chain(&mut self.write) {
            pending.has_expired |= pending.timer == Some(timer);
        }
    }
}

impl Navigation {
    pub(super) fn new_pending(
        &self,
        subject: Subject,
        is_awaited: bool,
        page: &dyn Page,
    ) -> Pending {
        Pending {
            subject,
            is_awaited,
            holds_lesson: page.allows_automatic_replays(),
            lesson_step: self.facts.lesson.step,
            wait: Wait::Reports,
            timer: None,
            has_expired: false,
        }
    }

    /// Makes the replays that have nothing left to wait for.
    pub(super) fn advance_pending(&mut self, page: &dyn Page) {
        let PendingReplays { election, write } = std::mem::take(&mut self.replays.pending);
        self.replays.pending = PendingReplays {
            election: election.and_then(|pending| self.advance(pending, page)),
            write: write.and_then(|pending| self.advance(pending, page)),
        };
    }

    /// Returns the replay if it must go on waiting.
    fn advance(&mut self, mut pending: Pending, page: &dyn Page) -> Option<Pending> {
        while pending.has_expired || self.is_wait_over(&pending, page) {
            let Some(wait) = pending.wait.next() else {
                self.make_replay(pending, page);
                return None;
            };
            pending = Pending {
                wait,
                timer: None,
                has_expired: false,
                ..pending
            };
        }
        if pending.timer.is_none() {
            let limit_ms = pending.wait.limit_ms(pending.subject);
            pending.timer = limit_ms.map(|ms| self.start_timer(ms));
        }
        Some(pending)
    }

    fn is_wait_over(&self, pending: &Pending, page: &dyn Page) -> bool {
        let lesson = &self.facts.lesson;
        match pending.wait {
            Wait::Reports => false,
            Wait::Program => self.is_program_loaded,
            Wait::Experiment => {
                pending.subject != Subject::LastElection
                    || lesson.explains
                    || !page.has_portable_experiment()
            }
            Wait::Lesson => !lesson.asks || lesson.step != pending.lesson_step,
            Wait::Frame => page.is_status_drawn(),
        }
    }
}
