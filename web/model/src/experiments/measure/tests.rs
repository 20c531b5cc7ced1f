//! Runs trials on virtual time, against a store whose outages have a known length.

use std::collections::BTreeMap;

use super::conditions::Conditions;
use super::plan::Question;
use super::row::{Discarded, Outcome, Row};
use super::trial::{Observed, Output, Trial};
use crate::experiments::fault::{Failure, Fault, Target, Who};
use crate::experiments::set_up::SetUp;
use crate::settings::Settings;
use crate::{FaultyLink, LinkFault, NodeStatus, Role, State, Status};

const LATENCY_MS: u64 = 6;
const FOREVER: u64 = 1_000_000;

fn observed(status: &Status) -> Observed {
    Observed {
        status: status.clone(),
        faults: Fault::find(status, &[]),
        conditions: Conditions::new(&Settings::default(), status, &[]),
        obstacle: None,
    }
}

/// Node 1 leads three nodes. After its end, nothing is acknowledged for `outage_ms`, or until its repair.
struct World {
    trial: Trial,
    status: Status,
    outage_ms: u64,
    /// The timer doesn't tick while this is set.
    is_frozen: bool,
    /// Nothing is acknowledged while this is set.
    is_stalled: bool,
    queued_ms: f64,
    fault_ms: Option<u64>,
    repair_ms: Option<u64>,
    /// The writes that wait, each with the time of its sending.
    queue: Vec<(u64, u64)>,
    store: BTreeMap<String, String>,
}

impl World {
    fn new(planned: Option<Failure>, outage_ms: u64) -> Self {
        let node = |id| NodeStatus {
            state: State::Running,
            role: if id == 1 {
                Role::Leader
            } else {
                Role::Follower
            },
            term: 2,
            leader: 1,
            voters: vec![1, 2, 3],
            ..NodeStatus::unknown(id)
        };
        let status = Status {
            leader: 1,
            term: 2,
            nodes: [1, 2, 3].map(node).into(),
            ..Status::default()
        };
        let (cluster, prefix) = (observed(&status), "m/".to_owned());
        let trial = match planned.and_then(|failure| Target::choose(failure, &status, 0)) {
            Some(target) => Trial::planned(0.0, target, cluster, prefix, outage_ms * 7_919),
            None => Trial::by_hand(0.0, cluster, prefix),
        };
        Self {
            trial,
            status,
            outage_ms,
            is_frozen: false,
            is_stalled: false,
            queued_ms: 0.0,
            fault_ms: None,
            repair_ms: None,
            queue: Vec::new(),
            store: BTreeMap::new(),
        }
    }

    fn crash(outage_ms: u64) -> Self {
        Self::new(Some(Failure::of_leader(Fault::Crash)), outage_ms)
    }

    fn change(&mut self, now: u64, id: u64, change: impl FnOnce(&mut NodeStatus)) {
        change(&mut self.status.nodes[id as usize - 1]);
        self.trial.on_cluster(now as f64, observed(&self.status));
    }

    fn end(&mut self, now: u64, id: u64) {
        self.fault_ms.get_or_insert(now);
        self.change(now, id, |node| node.state = State::Stopped);
    }

    fn repair(&mut self, now: u64) {
        self.repair_ms = Some(now);
        self.change(now, 1, |node| {
            (node.state, node.epoch) = (State::Running, 1)
        });
    }

    /// `meddle` gets each millisecond, and the time since the fault.
    fn run(mut self, meddle: impl Fn(&mut Self, u64, Option<u64>)) -> Self {
        for now in 1..FOREVER {
            let since = self.fault_ms.map(|fault_ms| now - fault_ms);
            meddle(&mut self, now, since);
            if self
                .fault_ms
                .is_none_or(|fault_ms| now >= fault_ms + self.outage_ms)
                || self.repair_ms.is_some()
            {
                for (number, _) in self.queue.extract_if(.., |(_, sent)| {
                    now >= *sent + LATENCY_MS && !self.is_stalled
                }) {
                    self.store
                        .insert(self.trial.key(number), number.to_string());
                    self.trial.on_answer(now as f64, number, true);
                }
            }
            for output in if now % 20 == 0 && !self.is_frozen {
                self.trial.tick(now as f64, self.queued_ms)
            } else {
                Vec::new()
            } {
                match output {
                    Output::Write(number) => self.queue.push((number, now)),
                    Output::Inject => {
                        self.end(now, 1);
                        self.trial.on_injected(true);
                    }
                    Output::Repair => {
                        self.repair(now);
                        self.trial.on_repaired();
                    }
                }
            }
            if self.trial.is_over() {
                return self;
            }
        }
        panic!("the trial doesn't end");
    }

    fn outcome(&self) -> Outcome {
        self.trial.result().unwrap().outcome
    }

    fn held_ms(&self) -> u64 {
        self.repair_ms.unwrap() - self.fault_ms.unwrap()
    }
}

fn undisturbed(outage_ms: u64) -> World {
    World::crash(outage_ms).run(|_, _, _| ())
}

fn row(worlds: &[World]) -> Row {
    let first = worlds[0].trial.result().unwrap();
    let mut row = Row::new((0, 0), first.failure, first.conditions);
    row.planned = 10;
    for world in worlds {
        let (result, mut writes) = (world.trial.result().unwrap(), world.trial.writes());
        row.add(result.outcome, &result.latencies);
        for numbers in world.trial.writes().scans(0) {
            writes.on_scan(numbers, &Vec::from_iter(&world.store));
        }
        row.on_checked(&writes);
    }
    row
}

#[test]
fn the_wait_is_the_outage() {
    for outage_ms in (0..5_900).step_by(37) {
        let world = undisturbed(outage_ms);
        let Outcome {
            wait_ms,
            discarded,
            election,
            ..
        } = world.outcome();
        assert_eq!(
            (wait_ms, discarded, election),
            (Some(outage_ms.max(LATENCY_MS)), None, None)
        );
        assert!((0..=20).contains(&(world.held_ms() - outage_ms.max(2_000))));
    }
}

#[test]
fn an_outage_counts_for_each_write_that_it_delays() {
    // Of the 100 writes in two seconds, 75 wait for 1,500 ms down to 20 ms.
    let row = row(&[undisturbed(1_500)]);
    assert!(
        (490.0..530.0).contains(&row.p50_ms.unwrap())
            && (1_460.0..1_520.0).contains(&row.p99_ms.unwrap()),
        "{row:?}"
    );
}

#[test]
fn an_outage_until_the_repair_has_no_wait_and_sorts_last() {
    let world = undisturbed(FOREVER);
    assert_eq!(
        (
            world.outcome().wait_ms,
            world.outcome().until_repaired,
            world.held_ms()
        ),
        (None, true, 6_000)
    );
    let figures = |outages: &[u64]| {
        let row = row(&Vec::from_iter(outages.iter().copied().map(undisturbed)));
        (row.median_wait_ms, row.longest_wait_ms, row.needs_more())
    };
    assert_eq!(figures(&[300, 100]), (Some(200), Some(300), true));
    assert_eq!(figures(&[FOREVER, 300, 100]), (Some(300), None, true));
    assert_eq!(figures(&[FOREVER, 100, FOREVER]), (None, None, false));
}

#[test]
fn changes_of_roles_divide_the_wait() {
    let world = World::crash(660).run(|world, now, since| match since {
        Some(610) => world.change(now, 3, |node| node.role = Role::Precandidate),
        Some(615) => world.change(now, 3, |node| (node.role, node.term) = (Role::Candidate, 3)),
        Some(640) => world.change(now, 3, |node| node.role = Role::Leader),
        _ => {}
    });
    let parts = world.outcome().election.unwrap();
    assert_eq!(
        [
            parts.until_campaign_ms,
            parts.election_ms,
            parts.rest_ms,
            parts.winner
        ],
        [610, 30, 20, 3]
    );
}

#[test]
fn a_lost_write_is_reported_and_a_failed_one_is_not_lost() {
    let mut worlds = [World::crash(500).run(|world, now, since| {
        if since == Some(100) {
            world
                .trial
                .on_answer(now as f64, world.queue.remove(0).0, false);
        }
    })];
    let sound = row(&worlds);
    assert_eq!(
        (sound.failed, sound.missing.len(), sound.median_wait_ms),
        (1, 0, Some(500))
    );
    assert_eq!(
        [sound.checked, sound.acknowledged],
        [worlds[0].store.len() as u64; 2]
    );
    worlds[0].store.remove("m/0/3");
    worlds[0]
        .store
        .insert("m/1/104".to_owned(), "other".to_owned());
    assert_eq!(row(&worlds).missing, ["m/0/3", "m/1/104"]);
}

#[test]
fn a_disturbed_trial_does_not_count() {
    let frozen = |ms| {
        World::crash(900)
            .run(move |world, _, since| world.is_frozen = (Some(10)..Some(ms)).contains(&since))
    };
    let at_100 = |act: fn(&mut World, u64)| {
        World::crash(900).run(move |world, now, since| {
            if since == Some(100) {
                act(world, now)
            }
        })
    };
    let revive = |world: &mut World, now| {
        world.repair(now);
        world.trial.on_revived(1);
    };
    let worlds = [
        frozen(260),
        frozen(280),
        at_100(|world, now| world.end(now, 2)),
        at_100(World::repair),
        at_100(revive),
    ];
    let disturbed = Some(Discarded::Disturbed);
    assert_eq!(
        worlds.each_ref().map(|world| world.outcome().discarded),
        [None, Some(Discarded::LateTimer), disturbed, disturbed, None]
    );
    assert_eq!(row(&worlds).median_wait_ms, Some(500));
}

#[test]
fn a_late_status_of_a_dead_host_is_no_repair() {
    let world = World::crash(300).run(|world, now, since| match since {
        Some(5) => world.change(now, 1, |node| node.state = State::Running),
        Some(9) => world.end(now, 1),
        _ => {}
    });
    assert_eq!(
        (world.outcome().wait_ms, world.outcome().discarded),
        (Some(300), None)
    );
}

#[test]
fn a_failure_by_hand_becomes_a_trial() {
    assert!(
        World::new(None, 0)
            .run(|_, _, _| ())
            .trial
            .result()
            .is_none()
    );
    let closed = |outage_ms| {
        World::new(None, outage_ms).run(|world, now, _| match now {
            1_000 => world.end(now, 1),
            1_030 => world.trial.on_end(now as f64, 1, Fault::ClosedTab),
            2_500 => world.repair(now),
            _ => {}
        })
    };
    let result = closed(80).trial.result().unwrap();
    assert_eq!(
        (result.failure, result.outcome.wait_ms),
        (Failure::of_leader(Fault::ClosedTab), Some(80))
    );
    assert!(closed(FOREVER).outcome().until_repaired);
}

#[test]
fn a_leader_that_hands_over_before_its_stop_counts_as_the_leader() {
    let world = World::new(None, 50).run(|world, now, _| match now {
        1_000 => world.fault_ms = Some(now),
        1_040 => world.change(now, 2, |node| (node.role, node.term) = (Role::Leader, 3)),
        1_100 => world.end(now, 1),
        1_110 => world.trial.on_end(1_000.0, 1, Fault::Stop),
        _ => {}
    });
    let result = world.trial.result().unwrap();
    assert_eq!(
        (result.failure.who, result.outcome.wait_ms),
        (Who::Leader, Some(50))
    );
}

#[test]
fn a_tab_whose_end_is_noticed_after_the_failover_was_the_leaders() {
    for is_status_first in [false, true] {
        let world = World::new(None, 80).run(|world, now, _| match now {
            1_000 => world.fault_ms = Some(now),
            1_040 => world.change(now, 2, |node| (node.role, node.term) = (Role::Leader, 3)),
            1_500 if is_status_first => world.end(now, 1),
            1_510 => world.trial.on_end(now as f64, 1, Fault::ClosedTab),
            1_520 => world.end(now, 1),
            _ => {}
        });
        let result = world.trial.result().unwrap();
        assert_eq!(
            (result.failure, result.outcome.wait_ms),
            (Failure::of_leader(Fault::ClosedTab), Some(80))
        );
    }
}

#[test]
fn a_trial_of_a_page_that_falls_behind_does_not_count() {
    let world = World::crash(100).run(|world, now, _| world.queued_ms = now as f64 / 4.0);
    assert_eq!(world.outcome().discarded, Some(Discarded::LateTimer));
}

#[test]
fn writes_that_are_answered_after_the_repair_count_for_the_latency() {
    let world = World::crash(FOREVER).run(|world, now, since| {
        if since == Some(2_100) {
            let (newest, _) = world.queue.pop().unwrap();
            world.trial.on_answer(now as f64, newest, true);
        }
    });
    assert_eq!(world.outcome().wait_ms, Some(2_100));
    assert!(row(&[world]).p50_ms > Some(1_000.0));
}

#[test]
fn questions_work_with_any_timeout() {
    for settings in [10, 50, 501, 1_000].map(|tick_ms| Settings {
        tick_ms,
        ..Settings::default()
    }) {
        let rows = Question::Timeout.plan(&settings, Fault::Crash).rows;
        let ticks = Vec::from_iter(
            rows.iter()
                .map(|row| settings.changed(&row.change).unwrap().tick_ms),
        );
        assert_eq!([ticks[2], ticks[4]], [2 * ticks[1], 2 * ticks[3]]);
    }
}

#[test]
fn a_set_up_survives_its_link_or_is_refused() {
    let mut rng = fastrand::Rng::with_seed(1);
    for _ in 0..5_000 {
        let set_up = SetUp {
            who: rng.choice(Who::ALL).filter(|_| rng.bool()),
            fault: rng.choice(Fault::ALL).unwrap(),
            trials: rng.u64(1..=200),
            delay_ms: rng.u64(1..=60_000),
            link_delay_ms: rng.u16(..60_000).into(),
            loss_pct: f64::from(rng.u8(..198)) / 2.0,
        };
        let mut text = set_up.to_string();
        assert_eq!(SetUp::parse(&text), Some(set_up));
        text.insert(
            rng.usize(..text.len()),
            rng.choice(['9', '-', ',', 'é', 'e']).unwrap(),
        );
        assert!(
            SetUp::parse(&text)
                .is_none_or(|read| read.trials <= 200 && (0.0..100.0).contains(&read.loss_pct))
        );
    }
}

#[test]
fn an_election_that_the_repair_forces_is_reported() {
    let world =
        World::crash(0).run(
            |world, now, _| match world.repair_ms.map(|at_ms| now - at_ms) {
                Some(1) => {
                    world.change(now, 3, |node| (node.role, node.term) = (Role::Candidate, 5))
                }
                Some(400) => world.is_stalled = true,
                Some(1_000) => {
                    world.status.term = 6;
                    world.is_stalled = false;
                    (1..=3).for_each(|id| world.change(now, id, |node| node.term = 6));
                }
                _ => {}
            },
        );
    let trial = world.outcome();
    assert_eq!(
        (trial.wait_ms, trial.wait_after_repair_ms, trial.elections),
        (Some(LATENCY_MS), Some(600), Some(4))
    );
}

#[test]
fn a_repair_that_does_not_help_ends_the_row() {
    assert!(!undisturbed(FOREVER).outcome().outlasted_repair);
    let world = World::crash(FOREVER)
        .run(|world, _, since| world.is_stalled = (Some(0)..Some(20_000)).contains(&since));
    assert!(world.outcome().outlasted_repair && world.outcome().wait_after_repair_ms.is_none());
    assert!(!row(&[world]).needs_more());
}

#[test]
fn a_suspension_before_the_fault_does_not_end_the_trial() {
    let world = World::crash(100).run(|world, now, _| {
        world.is_frozen = (30..35_000).contains(&now);
        world.is_stalled = now < 35_100;
    });
    assert!(world.outcome().wait_ms.is_some());
}

#[test]
fn a_suspension_after_the_repair_is_no_failure_to_recover() {
    let world = World::crash(FOREVER).run(|world, now, _| {
        let since_repair = world.repair_ms.map(|repair_ms| now - repair_ms);
        world.is_frozen = since_repair.is_some_and(|ms| ms < 35_000);
        world.is_stalled = since_repair.is_some_and(|ms| ms < 35_100);
    });
    assert!(!world.outcome().outlasted_repair);
}

#[test]
fn a_short_election_is_shown_and_its_frame_is_no_wait() {
    let stalled_from = |from_ms: u64| {
        World::crash(25)
            .run(|world, now, since| {
                world.is_stalled = (Some(from_ms)..Some(from_ms + 60)).contains(&since);
                match since {
                    Some(5) => {
                        world.change(now, 3, |node| (node.role, node.term) = (Role::Candidate, 3))
                    }
                    Some(20) => world.change(now, 3, |node| node.role = Role::Leader),
                    _ => {}
                }
            })
            .outcome()
    };
    let trial = stalled_from(1_000);
    assert_eq!(
        (trial.wait_ms, trial.election.unwrap().wait_ms()),
        (Some(60), 25)
    );
    assert_eq!(
        stalled_from(super::trial::VIEWS_REST_MS as u64).wait_ms,
        Some(25)
    );
}

#[test]
fn a_trial_beside_a_load_or_with_unequal_nodes_does_not_count() {
    for obstacle in [Discarded::Load, Discarded::Disturbed].map(Some) {
        let world = World::crash(50).run(|world, now, since| {
            if since == Some(900) {
                world.trial.on_cluster(
                    now as f64,
                    Observed {
                        obstacle,
                        ..observed(&world.status)
                    },
                )
            }
        });
        assert_eq!(world.outcome().discarded, obstacle);
    }
}

#[test]
fn moving_a_node_is_no_failure() {
    for excused_ms in [990, 1_010, FOREVER] {
        let world = World::new(None, 0).run(|world, now, _| match now {
            1_000 => world.end(now, 1),
            1_200 => world.repair(now),
            _ if now == excused_ms => world.trial.on_excused(1),
            _ => {}
        });
        assert!(world.trial.result().is_none());
    }
}

#[test]
fn a_host_that_only_seemed_to_end_does_not_date_its_later_failure() {
    for has_late_status in [false, true] {
        let world = World::new(None, 80).run(|world, now, _| match now {
            500 => world.change(now, 2, |node| node.state = State::Stopped),
            520 => world.change(now, 2, |node| node.state = State::Running),
            600 => world.change(now, 2, |node| (node.role, node.term) = (Role::Leader, 3)),
            1_000 | 1_020 => world.end(now, 2),
            1_010 if has_late_status => world.change(now, 2, |node| node.state = State::Running),
            1_030 => world.trial.on_end(now as f64, 2, Fault::ClosedTab),
            _ => {}
        });
        let result = world.trial.result().unwrap();
        assert_eq!(
            (result.failure, result.outcome.wait_ms),
            (Failure::of_leader(Fault::ClosedTab), Some(80))
        );
    }
}

#[test]
fn links_that_are_cut_by_hand_become_trials() {
    let failure = |pairs: &[(u64, u64)]| {
        let world = World::new(None, 0).run(|world, now, _| {
            let cut = pairs
                .iter()
                .take(now as usize / 1_000)
                .flat_map(|&(a, b)| [(a, b), (b, a)]);
            let links = Vec::from_iter(cut.map(|(from, to)| FaultyLink {
                from,
                to,
                fault: LinkFault::CUT,
            }));
            if now % 1_000 == 0 {
                world.trial.on_cluster(
                    now as f64,
                    Observed {
                        faults: Fault::find(&world.status, &links),
                        ..observed(&world.status)
                    },
                );
            }
        });
        assert_eq!(world.outcome().discarded, None);
        let Failure { who, fault, .. } = world.trial.result().unwrap().failure;
        (who, fault)
    };
    assert_eq!(failure(&[(1, 3)]), (Who::Leader, Fault::Link));
    assert_eq!(failure(&[(2, 3)]), (Who::Follower, Fault::Link));
    assert_eq!(failure(&[(1, 3), (2, 3)]), (Who::Follower, Fault::Cut));
}

#[test]
fn a_flapping_node_is_watched_through_both_of_its_returns() {
    let world = World::new(None, 0).run(|world, now, _| {
        // The second return, 6 s after the first time down, costs an election.
        world.is_stalled = (7_000..7_700).contains(&now);
        if now == 1_000 {
            let links = FaultyLink::around(
                3,
                &[1, 2],
                LinkFault::flapping(Settings::default().flapping()),
            );
            let cluster = Observed {
                faults: Fault::find(&world.status, &links),
                ..observed(&world.status)
            };
            world.trial.on_cluster(now as f64, cluster);
        }
    });
    let Failure { who, fault, .. } = world.trial.result().unwrap().failure;
    assert_eq!((who, fault), (Who::Follower, Fault::Flap));
    assert_eq!(world.outcome().wait_ms, Some(700));
}
