//! Races that once went wrong, each as a short story.

use model::account::list::Deed;
use model::protocol::messages::{FromWorker, NodeCall};
use model::recording::event::EventCode;
use model::settings::{Hosting, Revive};
use model::tab::{Command, Placement};
use model::{ApiError, Code};

use crate::call;
use crate::locks::{Mode, Name};
use crate::world::{Agent, PageId, World};

/// Page A hosts all three nodes, and page B none.
const A: PageId = 0;
const B: PageId = 1;

/// Plays a story with several seeds, each of which orders the messages differently, and then checks the rules.
fn play(revive: Revive, story: impl Fn(&mut World)) {
    for seed in 0..20 {
        let mut world = World::new(seed, 3, revive);
        world.open(Hosting::Auto);
        world.open(Hosting::Auto);
        for node in 1..=3 {
            world.ask(A, Command::Host(node)).unwrap();
        }
        world.run_for(500);
        story(&mut world);
        world.settle();
    }
}

impl World {
    fn placement(&self, page: PageId, node: u64) -> Placement {
        self.pages[&page].tab.placement(node)
    }

    fn error(&mut self, page: PageId, command: Command) -> ApiError {
        self.ask(page, command).unwrap_err()
    }

    fn hang_disk(&mut self, node: u64, ms: u64) {
        self.disks.get_mut(&node).unwrap().hangs_until_ms = self.now_ms + ms;
    }

    /// The times of the rows with this code in a page's list.
    fn times_of(&self, page: PageId, code: EventCode) -> Vec<u64> {
        let rows = self.lists.get(&page).into_iter().flatten();
        let rows = rows.filter(|row| row.code == Some(code));
        rows.map(|row| row.at_ms as u64).collect()
    }
}

#[test]
fn a_late_shutdown_fails_in_either_tab_and_then_lasts() {
    for page in [A, B] {
        play(Revive::All, |world| {
            world.hang_disk(2, 20_000);
            let repaired_ms = world.now_ms + 20_000;
            let error = world.error(page, Command::Stop(2));
            assert_eq!(error.code, Code::Timeout);
            assert_eq!(
                error.message,
                "Node 2 did not answer in time. It may still carry out the request. If the node shuts down later, it stays \
                 stopped."
            );
            // A caller that wants the node back must learn that it has to try again.
            assert_eq!(world.error(page, Command::Start(2)).code, Code::Timeout);
            world.settle();
            assert_eq!(world.host_of(2), None);
            let times = world.times_of(A, EventCode::Stopped);
            assert!(
                matches!(times[..], [at_ms] if at_ms.abs_diff(repaired_ms) < 5),
                "{times:?}"
            );
        });
    }
}

#[test]
fn a_move_ends_a_pause_and_the_list_has_the_move() {
    play(Revive::Manual, |world| {
        world.ask(B, call(2, NodeCall::Pause { ms: None })).unwrap();
        world.ask(B, Command::TakeOver(2)).unwrap();
        assert_eq!(world.placement(B, 2), Placement::Here);
        assert!(!world.workers[&world.host_of(2).unwrap()].is_paused);
        assert_eq!(world.times_of(A, EventCode::HandedOver).len(), 1);
    });
}

#[test]
fn a_tab_keeps_the_node_that_it_was_opened_for_after_a_restart() {
    for revive in [Revive::Manual, Revive::All] {
        play(revive, |world| {
            let own = world.open(Hosting::Nodes(vec![2]));
            world.ask(own, Command::TakeOver(2)).unwrap();
            // No other tab restarts it meanwhile.
            world.freeze(A, 2_000);
            world.freeze(B, 2_000);
            world.ask(own, call(2, NodeCall::Crash)).unwrap();
            if revive == Revive::Manual {
                world.ask(own, Command::Start(2)).unwrap();
            }
            world.run_for(3_000);
            assert_eq!(world.placement(own, 2), Placement::Here);

            let second = world.open(Hosting::Nodes(vec![2]));
            world.give(second, Command::TakeOver(2));
            world.run_for(2_000);
            assert_eq!(world.placement(second, 2), Placement::AwaitingLock);
        });
    }
}

#[test]
fn a_pause_without_an_end_replaces_a_short_one() {
    play(Revive::Manual, |world| {
        for (page, ms) in [(A, Some(2_000.0)), (B, None)] {
            world.ask(page, call(2, NodeCall::Pause { ms })).unwrap();
        }
        world.settle();
        assert!(world.workers[&world.host_of(2).unwrap()].is_paused);
    });
}

#[test]
fn of_two_starts_at_once_one_wins() {
    play(Revive::Manual, |world| {
        world.ask(A, Command::Stop(2)).unwrap();
        let starts = [A, B].map(|page| world.give(page, Command::Start(2)));
        let mut codes = starts.map(|start| world.answer(start).err().map(|error| error.code));
        codes.sort_by_key(Option::is_some);
        assert_eq!(codes, [None, Some(Code::AlreadyRunning)]);
        assert!(world.record.stopped.is_empty());
    });
}

#[test]
fn a_crash_does_not_hit_the_next_worker() {
    play(Revive::Manual, |world| {
        // The tab with the waiting worker gets the call only after the node has ended.
        world.hang_disk(2, 60_000);
        world.give(B, Command::TakeOver(2));
        world.run_for(200);
        world.freeze(B, 300);
        let third = world.open(Hosting::None);
        world.run_for(50);
        world.ask(third, call(2, NodeCall::Crash)).unwrap();
        world.run_for(2_000);
        assert_eq!(world.placement(B, 2), Placement::Here);
    });
}

#[test]
fn a_crash_of_a_worker_that_the_caller_has_never_heard_hits_one_worker() {
    play(Revive::Manual, |world| {
        world.hang_disk(2, 60_000);
        world.freeze(A, 3_000);
        let third = world.open(Hosting::None);
        world.give(third, Command::TakeOver(2));
        world.run_for(500);
        // The caller's own worker gets the node before the caller learns anything about the first one.
        world.delay(Agent::Page(A), Agent::Page(third), 3_500);
        world.delay(world.host_of(2).unwrap(), Agent::Page(third), 9_000);
        let crash = world.give(third, call(2, NodeCall::Crash));
        world.run_for(1_500);
        world.delay(Agent::Locks, Agent::Page(third), 3_000);
        world.answer(crash).unwrap();
        world.run_for(5_000);
        assert_eq!(world.disks[&2].epoch, 2);
        assert_eq!(world.placement(third, 2), Placement::Here);
    });
}

#[test]
fn a_tab_that_thaws_does_not_start_a_node_that_was_stopped_since() {
    play(Revive::Manual, |world| {
        world.ask(A, call(2, NodeCall::Crash)).unwrap();
        world.freeze(A, 10_000);
        let last_tab = world.pages[&A].name.clone();
        world.ask(B, Command::StartIn(2, last_tab)).unwrap();
        assert_eq!(world.placement(B, 2), Placement::Here);
        world.ask(B, Command::Stop(2)).unwrap();
        world.settle();
        assert_eq!(world.host_of(2), None);
    });
}

#[test]
fn a_stopped_node_that_a_reloaded_tab_takes_back_stops_again() {
    play(Revive::All, |world| {
        world.ask(A, Command::Stop(1)).unwrap();
        world.ask(A, Command::Host(1)).unwrap();
        assert!(world.host_of(1).is_some());
        world.settle();
        assert_eq!(world.host_of(1), None);
    });
}

#[test]
fn a_node_returns_if_the_tab_that_wanted_it_has_closed() {
    play(Revive::Manual, |world| {
        world.hang_disk(2, 30_000);
        world.give(B, Command::TakeOver(2));
        world.run_for(200);
        world.close(B, true);
        world.settle();
        assert_eq!(world.placement(A, 2), Placement::Here);
        assert_eq!(world.disks[&2].epoch, 2);
    });
}

#[test]
fn a_tab_that_closes_after_changing_the_record_leaves_no_stale_copy() {
    play(Revive::Manual, |world| {
        world.give(B, Command::Stop(2));
        while world.record.stopped.is_empty() {
            world.run_one_step();
        }
        world.close(B, true);
        world.run_for(100);
        assert_eq!(world.pages[&A].tab.cluster().record.stopped, [2]);
    });
}

#[test]
fn a_waiting_worker_that_fails_does_not_mark_the_running_node() {
    play(Revive::Manual, |world| {
        world.hang_disk(2, 3_000);
        world.give(B, Command::TakeOver(2));
        world.run_for(200);
        let waiter = *world.workers.iter().find(|(_, it)| it.waits).unwrap().0;
        world.give_up(waiter, FromWorker::Failed(ApiError::new(Code::Panic, "")));
        world.run_for(100);
        assert_eq!(world.pages[&A].tab.cluster().failure(2), None);
    });
}

#[test]
fn the_first_start_after_an_automatic_restart_succeeds() {
    play(Revive::Auto, |world| {
        let full = FromWorker::Failed(ApiError::new(Code::StorageFull, ""));
        world.give_up(world.host_of(2).unwrap(), full);
        world.run_for(11_000);
        for page in [A, B] {
            world.ask(page, Command::Start(2)).unwrap();
            assert_eq!(
                world.error(page, Command::Start(2)).code,
                Code::AlreadyRunning
            );
        }
    });
}

#[test]
fn a_call_passes_a_worker_that_the_browser_has_ended() {
    play(Revive::Manual, |world| {
        world.fall_silent(world.host_of(2).unwrap());
        world.run_for(20);
        world.ask(B, Command::Start(2)).unwrap();
        world.ask(A, Command::Stop(2)).unwrap();
        assert_eq!(world.host_of(2), None);
    });
}

#[test]
fn a_node_whose_lock_was_stolen_runs_in_one_tab() {
    play(Revive::Manual, |world| {
        world.request(Agent::Thief, Name::Node(2), Mode::Steal, None);
        world.run_for(1_000);
        assert_eq!(
            world.pages[&B].tab.cluster().failure(2).unwrap().code,
            Code::LockLost
        );
        world.ask(B, Command::Start(2)).unwrap();
        world.run_for(10);
        assert_eq!(
            [A, B].map(|page| world.placement(page, 2)),
            [Placement::Elsewhere, Placement::Here]
        );
    });
}

#[test]
fn too_many_open_commands_are_refused() {
    let mut world = World::new(0, 3, Revive::Manual);
    world.open(Hosting::None);
    let numbers = Vec::from_iter((0..1_100).map(|_| world.give(A, Command::ReadRecord)));
    assert_eq!(
        world.answers[&numbers[1_099]].as_ref().unwrap_err().code,
        Code::Busy
    );
    assert!(world.answer(numbers[0]).is_ok());
}

#[test]
fn a_closed_tab_enters_the_list_of_what_was_done_and_a_crash_does_not() {
    for is_killed in [false, true] {
        play(Revive::Manual, |world| {
            world.ask(B, call(3, NodeCall::Crash)).unwrap();
            world.close(A, is_killed);
            world.run_for(500);
            world.ask(B, Command::Start(1)).unwrap();
            let ended = |node| Deed::TabEnded { node, epoch: 1 };
            assert_eq!(
                world.noticed[&B],
                [ended(1), ended(2), Deed::Started { node: 1, epoch: 2 }]
            );
        });
    }
}
