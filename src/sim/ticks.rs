//! Gives nodes their ticks. In scenarios, a [`Ticker`] lets idle nodes wake less often, as in tabs.
//! In other runs, people watch the timers, so every tick comes alone.

use super::World;
use super::host::{Host, State};
use crate::node::Input;
use crate::node::ticker::{Awaited, Ticker};
use crate::wire::NodeId;

/// A host's timer. It runs on the host's own clock, which may be too fast or too slow.
pub(super) struct Timer {
    ticker: Ticker,
    now_ms: f64,
    due_ms: f64,
}

impl World {
    /// One tick's time has passed on a host's clock.
    pub(super) fn tick(&mut self, id: NodeId) {
        let (true, Some(tick_ms), Some(host)) = (
            self.nodes_may_idle,
            self.settings.tick_ms,
            self.hosts.get_mut(&id),
        ) else {
            return self.step_node(id, Input::Tick);
        };
        let ticker = Ticker::new(0.0, tick_ms as u32);
        let timer = host.timer.get_or_insert(Timer {
            ticker: match self.saves_work {
                true => ticker.idle_through_writes(),
                false => ticker,
            },
            now_ms: 0.0,
            due_ms: 0.0,
        });
        timer.now_ms += tick_ms as f64;
        if timer.now_ms >= timer.due_ms {
            let ticks = timer.ticker.on_timer(timer.now_ms);
            self.step_after_ticks(id, ticks - 1, Input::Tick);
        }
    }

    /// Passes one input to a node and carries out the outputs. An idle node first gets the ticks that
    /// it is owed.
    pub fn input(&mut self, id: NodeId, input: Input) {
        let owed = match self.hosts.get_mut(&id) {
            // A node must learn of its sleep before anything else.
            _ if matches!(input, Input::Woke { .. }) => None,
            Some(Host {
                state: State::Up(node),
                timer: Some(timer),
                ..
            }) => timer.ticker.on_input(timer.now_ms, node, &input),
            _ => None,
        };
        match owed {
            Some(ticks) => self.step_after_ticks(id, ticks, input),
            None => self.step_node(id, input),
        }
    }

    /// Gives ticks whose heartbeats aren't sent, then the input, and sets the timer.
    fn step_after_ticks(&mut self, id: NodeId, ticks: u32, input: Input) {
        self.drops_heartbeats_of = Some(id);
        (0..ticks).for_each(|_| self.step_node(id, Input::Tick));
        self.drops_heartbeats_of = None;
        self.step_node(id, input);
        if let Some(Host {
            state,
            timer: Some(timer),
            ..
        }) = self.hosts.get_mut(&id)
        {
            let awaited = match state {
                State::Up(node) => Awaited::by(node),
                _ => Awaited::Tick,
            };
            timer.due_ms = timer.now_ms + f64::from(timer.ticker.plan(timer.now_ms, awaited));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::Rules;
    use crate::sim::campaign::{Director, Scenario, leader};

    /// How many envelopes the leader of two idle nodes sends in two seconds.
    fn heartbeats(rules: Rules, is_scenario: bool) -> usize {
        let scenario = Scenario {
            tabs: vec![1, 2],
            clients: 0,
            ..Scenario::of(0)
        };
        let mut world = World::new(scenario.settings);
        world.set_rules(rules);
        if is_scenario {
            Director::of(scenario, &mut world);
        } else {
            (1..=2).for_each(|id| world.add_host(id, &[1, 2]));
        }
        world.run(10_000);
        world.sent = Some(Vec::new());
        world.run(2_000);
        let leader = leader(&world).unwrap().id();
        world
            .sent
            .iter()
            .flatten()
            .filter(|sent| sent.from == leader)
            .count()
    }

    #[test]
    fn nodes_idle_only_in_scenarios_and_never_with_the_papers_rules() {
        assert_eq!(heartbeats(Rules::PRODUCTION, true), 10);
        assert!(heartbeats(Rules::PRODUCTION, false) >= 20);
        assert_eq!(
            heartbeats(Rules::PAPER, true),
            heartbeats(Rules::PAPER, false)
        );
    }
}
