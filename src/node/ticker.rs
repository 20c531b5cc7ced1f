//! When a node gets its ticks. Tabs and the simulator use this. Other hosts may just tick at a fixed rate.
//!
//! Waking a worker costs more than a tick does. So an idle node gets several ticks at
//! once, and of a leader's heartbeats only the last is sent. Before an idle node handles an
//! input, it gets the ticks that it is owed. So its timers run as fast as ever.
//!
//! [`Ticker::idle_through_writes`] keeps a node idle while it serves reads and writes, because those need no ticks either.

use std::ops::RangeInclusive;

use super::{Input, Node};
use crate::wire::{Ask, Body, RaftKind, RaftMessage};

/// The time between two heartbeats of an idle leader, in milliseconds.
const HEARTBEAT_MS: u32 = 200;
/// Shorter ticks would leave too little of the election timeout, and longer ones are rare enough.
const IDLE_TICK_MS: RangeInclusive<u32> = 50..=100;
/// A node is idle after this many ticks with nothing but heartbeats.
const IDLE_TICKS: u32 = 20;
/// How many ticks an idle follower waits beyond the next heartbeat.
const SPARE_TICKS: u32 = 2;
/// Once all followers have stored a write, the heartbeat that tells them of its commit comes after this many ticks. If the next
/// write comes sooner, its entries tell them instead.
const COMMIT_HEARTBEAT_TICKS: u32 = 2;

/// What a node waits for.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Awaited {
    Tick,
    /// It leads, and has only heartbeats to send.
    OwnHeartbeat,
    /// It has just heard from its leader.
    LeadersHeartbeat,
    /// The same, but its host has something to do at the second tick from now.
    SecondTick,
}

impl Awaited {
    pub fn by(node: &Node) -> Self {
        if node.rules().is_paper {
            Self::Tick
        } else if node.is_leader() {
            Self::OwnHeartbeat
        } else if node.leader() != 0 && node.election().elapsed == 0 {
            Self::LeadersHeartbeat
        } else {
            Self::Tick
        }
    }
}

/// Times are in milliseconds. Ticks keep their phase, because followers that ticked in step would
/// split more votes.
pub struct Ticker {
    tick_ms: u32,
    next_ms: f64,
    /// How many ticks the timer waits for.
    planned: u32,
    idle_ticks: u32,
    is_idle_through_writes: bool,
    /// The ticks until a leader's next heartbeat, if the last input has left it idle.
    heartbeat_in: Option<u32>,
}

impl Ticker {
    pub fn new(now_ms: f64, tick_ms: u32) -> Self {
        Self {
            tick_ms,
            next_ms: now_ms + f64::from(tick_ms),
            planned: 1,
            idle_ticks: 0,
            is_idle_through_writes: false,
            heartbeat_in: None,
        }
    }

    /// Reads and writes that go well no longer count as activity.
    #[must_use]
    pub fn idle_through_writes(self) -> Self {
        Self {
            is_idle_through_writes: true,
            ..self
        }
    }

    pub fn is_idle(&self) -> bool {
        self.idle_ticks >= IDLE_TICKS && IDLE_TICK_MS.contains(&self.tick_ms)
    }

    /// Call this before the node gets an input. If it returns a number, first give that many ticks and
    /// drop their heartbeats. After the input, [`plan`](Self::plan) again.
    pub fn on_input(&mut self, now_ms: f64, node: &Node, input: &Input) -> Option<u32> {
        let is_heartbeat = input.is_heartbeat();
        if self.is_idle_through_writes && !is_heartbeat && is_routine(input) {
            return self
                .is_idle()
                .then(|| self.catch_up_for_routine(now_ms, node, input));
        }
        // An answer must not put off a leader's next heartbeat.
        let is_answer = is_heartbeat && node.is_leader();
        let owed = (self.is_idle() && !is_answer).then(|| self.catch_up(now_ms));
        if !is_heartbeat {
            self.on_activity();
        }
        owed
    }

    /// A leader's heartbeat stays due when it was, until all followers have acknowledged its entries. Sending them isn't
    /// enough: a follower with a slow disk answers only heartbeats, and one that is far behind gets no entries.
    fn catch_up_for_routine(&mut self, now_ms: f64, node: &Node, input: &Input) -> u32 {
        if !node.is_leader() {
            return self.catch_up(now_ms);
        }
        let owed = self.passed(now_ms).min(self.planned - 1);
        self.heartbeat_in = Some(if is_last_acknowledgement(node, input) {
            COMMIT_HEARTBEAT_TICKS
        } else {
            self.planned - owed
        });
        self.advance(owed)
    }

    fn on_activity(&mut self) {
        self.idle_ticks = 0;
    }

    /// How much later than a single tick the timer fires.
    pub fn extra_ms(&self) -> f64 {
        f64::from((self.planned - 1) * self.tick_ms)
    }

    /// Returns how long the timer must wait.
    pub fn plan(&mut self, now_ms: f64, awaited: Awaited) -> u32 {
        let heartbeat_ticks = HEARTBEAT_MS / self.tick_ms;
        let heartbeat_in = self.heartbeat_in.take().unwrap_or(heartbeat_ticks);
        self.planned = match awaited {
            Awaited::OwnHeartbeat if self.is_idle() => heartbeat_in,
            Awaited::LeadersHeartbeat if self.is_idle() => heartbeat_ticks + SPARE_TICKS,
            Awaited::SecondTick if self.is_idle() => 2,
            _ => 1,
        };
        (self.next_ms + self.extra_ms() - now_ms).round() as u32
    }

    /// Returns the ticks to give when the timer fires. A late timer doesn't make up for lost time.
    pub fn on_timer(&mut self, now_ms: f64) -> u32 {
        self.advance(self.passed(now_ms).max(self.planned))
    }

    /// Returns the ticks that are owed before the timer fires.
    fn catch_up(&mut self, now_ms: f64) -> u32 {
        self.advance(self.passed(now_ms))
    }

    fn passed(&self, now_ms: f64) -> u32 {
        ((now_ms - self.next_ms) / f64::from(self.tick_ms) + 1.0) as u32
    }

    fn advance(&mut self, passed: u32) -> u32 {
        let ticks = passed.min(std::mem::replace(&mut self.planned, 1));
        self.next_ms += f64::from(passed) * f64::from(self.tick_ms);
        self.idle_ticks = self.idle_ticks.saturating_add(ticks);
        ticks
    }
}

/// Whether an input is a step of a read or a write that goes well.
fn is_routine(input: &Input) -> bool {
    use RaftKind::{Append, AppendResponse, Heartbeat, HeartbeatResponse};
    let Input::Receive(envelope) = input else {
        return matches!(input, Input::Persisted(_) | Input::Again);
    };
    match &envelope.body {
        Body::Requests(requests) | Body::Forwarded { requests, .. } => requests
            .iter()
            .all(|request| !matches!(request.ask, Ask::Status | Ask::ChangeMembership(_))),
        Body::Raft(messages) => messages.iter().all(|message| {
            let kind = message.kind;
            !message.reject
                && matches!(
                    kind,
                    Append | AppendResponse | Heartbeat | HeartbeatResponse
                )
        }),
        _ => false,
    }
}

/// Whether a leader learns from this input that all followers have its whole log.
fn is_last_acknowledgement(leader: &Node, input: &Input) -> bool {
    let Input::Receive(envelope) = input else {
        return false;
    };
    let Body::Raft(messages) = &envelope.body else {
        return false;
    };
    let last = leader.log().last();
    let is_last = |message: &RaftMessage| {
        let progress = leader.raw.raft.prs().iter();
        let behind = progress.filter(|(id, it)| **id != leader.id() && it.matched < last);
        message.kind == RaftKind::AppendResponse
            && (message.term, message.index) == (leader.term(), last)
            && behind.map(|(id, _)| *id).eq([message.from])
    };
    messages.iter().any(is_last)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lets the timer fire until `end_ms`. Returns how often it did, and the ticks.
    fn run(ticker: &mut Ticker, mut now_ms: f64, end_ms: f64, awaited: Awaited) -> (u32, u32) {
        let (mut fired, mut ticks) = (0, 0);
        while now_ms < end_ms {
            now_ms += f64::from(ticker.plan(now_ms, awaited));
            (fired, ticks) = (fired + 1, ticks + ticker.on_timer(now_ms));
        }
        (fired, ticks)
    }

    /// A ticker at 1,000 ms.
    fn idle() -> Ticker {
        let mut ticker = Ticker::new(0.0, 50);
        assert_eq!(run(&mut ticker, 0.0, 1e3, Awaited::OwnHeartbeat), (20, 20));
        ticker
    }

    #[test]
    fn an_idle_leader_gets_all_ticks_in_fewer_turns() {
        let mut ticker = idle();
        assert_eq!(run(&mut ticker, 1e3, 2e3, Awaited::OwnHeartbeat), (5, 20));
        ticker.on_activity();
        assert_eq!(run(&mut ticker, 2e3, 3e3, Awaited::OwnHeartbeat), (20, 20));
    }

    #[test]
    fn a_follower_keeps_its_phase_and_times_out_as_early_as_ever() {
        let mut ticker = idle();
        assert_eq!(ticker.plan(1_000.0, Awaited::LeadersHeartbeat), 300);
        assert_eq!(ticker.catch_up(1_220.0), 4);
        assert_eq!(ticker.plan(1_220.0, Awaited::LeadersHeartbeat), 280);
        assert_eq!(ticker.on_timer(1_500.0), 6);
        assert_eq!(run(&mut ticker, 1_500.0, 1_700.0, Awaited::Tick), (4, 4));
    }

    #[test]
    fn time_asleep_gives_no_ticks() {
        let mut ticker = idle();
        ticker.plan(1_000.0, Awaited::LeadersHeartbeat);
        assert_eq!(ticker.catch_up(60_010.0), 6);
        assert_eq!(ticker.plan(60_010.0, Awaited::Tick), 40);
        assert_eq!(ticker.on_timer(90_000.0), 1);
    }

    #[test]
    fn very_short_and_long_ticks_come_one_by_one() {
        for tick_ms in [10, 1_000] {
            let (mut ticker, end_ms) = (Ticker::new(0.0, tick_ms), f64::from(100 * tick_ms));
            assert_eq!(
                run(&mut ticker, 0.0, end_ms, Awaited::OwnHeartbeat),
                (100, 100)
            );
        }
    }
}
