//! Checks the rules of one worker from the outside, by comparing each event with the actions that follow it.

use std::collections::VecDeque;

use model::Code;
use model::protocol::messages::{FromWorker, NodeCommand, TabMessage, WorkerCall};
use model::recording::event::Occurrence;
use model::worker::host::backlog::PAUSED_MAX;
use model::worker::host::{Action, Event, Host, Now};
use tabraft::wire::{Address, Body, Envelope};

use crate::world::{Counts, PROBER, REOPEN_MS, STEP_DOWN_MS};

/// The longest time that an idle node waits for its timer on purpose.
const IDLE_MS: f64 = 300.0;

/// What the worker's events and actions have shown so far.
#[derive(Default)]
pub struct Checker {
    is_paused: bool,
    is_writing: bool,
    is_stopping: bool,
    /// The time of the last event that the node got without a pause.
    awake_ms: Option<f64>,
    /// The probes that have arrived and aren't answered yet.
    probes: VecDeque<u64>,
}

impl Checker {
    /// Lets the host handle an event, and returns its actions. Panics if they break a rule.
    pub fn handle(
        &mut self,
        host: &mut Host,
        now: Now,
        event: Event,
        counts: &mut Counts,
    ) -> Vec<Action> {
        let mut count = |name, has_occurred: bool| {
            if has_occurred {
                *counts.entry(name).or_default() += 1;
            }
        };
        let is_fatal = matches!(event, Event::Fatal(_) | Event::WriteFailed(_));
        let is_stop = matches!(event, Event::Call(_, WorkerCall::Stop));
        let was_paused = self.is_paused;
        let stays_paused = was_paused && !matches!(event, Event::Call(_, WorkerCall::Resume));
        let away_ms = now.unix_ms - self.awake_ms.unwrap_or(now.unix_ms) - IDLE_MS;
        count(
            "fatal event after a sleep",
            is_fatal && !was_paused && away_ms > STEP_DOWN_MS,
        );
        count(
            "fatal event during a shutdown",
            is_fatal && self.is_stopping,
        );
        count("fatal event while paused", is_fatal && was_paused);
        count("shutdown during a write", is_stop && self.is_writing);
        count("shutdown while paused", is_stop && was_paused);

        let mut prompt_call = None;
        match &event {
            Event::Message(bytes) if self.probes.len() < PAUSED_MAX => {
                self.probes.extend(probe_in(bytes))
            }
            Event::Call(_, WorkerCall::Stop) => self.is_stopping = true,
            Event::Call(_, WorkerCall::Command(NodeCommand::Snapshot)) => {}
            Event::Call(number, call) => {
                prompt_call = Some(*number);
                self.is_paused = stays_paused || matches!(call, WorkerCall::Pause);
            }
            Event::Written(_) | Event::WriteFailed(_) => {
                count("write ended while paused", was_paused);
                self.is_writing = false;
            }
            Event::LeaderCrashed(_) => {
                count("leader crashed", true);
                count("leader crashed while paused", was_paused);
            }
            Event::HandoverTimeout => count("handover timed out", true),
            Event::Fetched { .. } => count("snapshot fetched", true),
            _ => {}
        }
        let state = |host: &Host| (host.node().term(), host.node().role(), host.node().marks());
        let state_before = state(host);
        let can_step_down = host.node().is_leader() && !host.node().rules().is_paper;

        host.handle(now, event);
        let actions = self.take_actions(host, now);
        let end = match actions.last() {
            Some(Action::End(message)) => Some(message),
            _ => None,
        };
        let is_silent = !actions.iter().any(leaves_the_worker);

        if is_fatal {
            assert!(end.is_some(), "the node runs on after a fatal event");
            assert!(
                is_silent,
                "something was sent or written after a fatal event"
            );
            return actions;
        }
        if let Some(FromWorker::Overslept { .. }) = end {
            count("overslept", true);
            assert!(
                !self.is_stopping,
                "the page would restart a node that it has shut down"
            );
            assert!(!was_paused, "a pause has counted as a sleep");
            assert!(is_silent, "an overslept node has sent or written something");
            return actions;
        }
        assert!(
            was_paused || self.is_stopping || away_ms < REOPEN_MS,
            "an overslept node runs on"
        );
        if stays_paused {
            assert!(is_silent, "a paused node has sent or written something");
            assert!(
                end.is_some() || state(host) == state_before,
                "a paused node has changed"
            );
        } else {
            if can_step_down && away_ms >= STEP_DOWN_MS {
                count("stepped down after a pause", was_paused);
                count("stepped down after a sleep", !was_paused);
                let first = actions
                    .iter()
                    .find(|action| leaves_the_worker(action) || is_step_down(action));
                assert!(
                    first.is_some_and(is_step_down),
                    "a leader has acted before it learned of its sleep"
                );
            }
            assert!(
                end.is_some() || self.probes.is_empty(),
                "a running node has kept inputs waiting"
            );
            self.awake_ms = Some(now.unix_ms);
        }
        let is_answer = |action: &Action| matches!(action, Action::Reply(call, _) if Some(*call) == prompt_call);
        assert!(
            prompt_call.is_none() || actions.iter().any(is_answer),
            "a call must act at once"
        );
        actions
    }

    /// Checks the rules that hold whatever the event was.
    pub fn take_actions(&mut self, host: &mut Host, now: Now) -> Vec<Action> {
        let actions = Vec::from_iter(std::iter::from_fn(|| {
            host.poll(|| Now {
                missed_sleep_ms: 0.0,
                ..now
            })
        }));
        for (position, action) in actions.iter().enumerate() {
            match action {
                Action::Write(_) => {
                    assert!(!self.is_writing, "two writes run at once");
                    self.is_writing = true;
                }
                Action::Send {
                    to: Address::Client(PROBER),
                    envelope:
                        Envelope {
                            body: Body::Replies { replies, .. },
                            ..
                        },
                    ..
                } => {
                    for reply in replies {
                        assert_eq!(
                            self.probes.pop_front(),
                            Some(reply.id),
                            "inputs were reordered or dropped"
                        );
                    }
                }
                Action::End(message) => {
                    let is_shutdown = match message {
                        FromWorker::Failed(error) => error.code == Code::Removed,
                        message => matches!(message, FromWorker::Reply(..)),
                    };
                    assert!(
                        !(is_shutdown && self.is_writing),
                        "a shutdown didn't wait for its write"
                    );
                    assert_eq!(position + 1, actions.len(), "an action follows the end");
                }
                _ => {}
            }
        }
        actions
    }

    pub fn expect_probe(&mut self, id: u64) {
        self.probes.push_back(id);
    }
}

fn probe_in(bytes: &[u8]) -> Option<u64> {
    match Envelope::decode(bytes) {
        Ok(Envelope {
            from: Address::Client(PROBER),
            body: Body::Requests(requests),
            ..
        }) => Some(requests[0].id),
        _ => None,
    }
}

fn leaves_the_worker(action: &Action) -> bool {
    matches!(
        action,
        Action::Send { .. } | Action::Write(_) | Action::Archive(_)
    )
}

fn is_step_down(action: &Action) -> bool {
    matches!(
        action,
        Action::Publish(
            _,
            TabMessage::Event {
                what: Occurrence::SteppedDown { .. },
                ..
            }
        )
    )
}
