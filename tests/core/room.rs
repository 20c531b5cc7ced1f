//! Simulates what a room adds to a cluster of tabs. Its server passes on a sleeping device's lock late, and while the
//! node still runs. It forgets all locks and messages when it restarts. A device may start a node whose old host hasn't
//! noticed anything yet. And no node can read another's disk.

use fastrand::Rng;
use tabraft::check::linear::{Initial, Operation, Verdict, check};
use tabraft::sim::client::{Client, Plan};
use tabraft::sim::fault::{Fault, Faults};
use tabraft::sim::origin::Notice;

use crate::steer::{Steered, origin, settings};

const DEVICES: u64 = 5;
const SEEDS: u64 = 150;

/// One fault, and the recovery from it.
fn strike(room: &mut Steered, rng: &mut Rng) {
    let any = rng.u64(1..=DEVICES);
    let id = room.leader().filter(|_| rng.bool()).unwrap_or(any);
    match rng.u8(..4) {
        // A device sleeps or leaves the Wi-Fi. When it is back, its old host runs beside the new one for a moment.
        0 | 1 => {
            room.isolate(id);
            if rng.bool() {
                room.world.pause(id);
            }
            room.run(rng.u64(..1_500));
            room.world.succeed(id % DEVICES + 1, id);
            room.run(rng.u64(..500));
            room.world.take_over(id, rng.bool());
            room.world.thaw(id);
        }
        // Its browser is killed.
        2 => {
            room.world.crash_told(id, rng.bool(), Notice::Late);
            room.run(rng.u64(..1_500));
            room.world.start(id);
        }
        // The server restarts. Each device notices that in its own time, and finds the leader's lock free.
        _ => {
            (1..=DEVICES).for_each(|it| room.isolate(it));
            for it in 1..=DEVICES {
                room.run(rng.u64(..50));
                room.world.crash_told(it, rng.bool(), Notice::Never);
            }
            room.world.network.heal();
            for it in (0..DEVICES).map(|n| (any + n) % DEVICES + 1) {
                room.world.start(it);
                room.run(rng.u64(..200));
                room.world.succeed(it, id);
            }
        }
    }
    room.world.network.heal();
    room.run(rng.u64(..600));
}

fn lesson(seed: u64) -> Faults {
    let mut settings = settings(seed);
    settings.origin = origin((true, false));
    settings.limits.snapshot_entries = 40;
    settings.limits.catchup_entries = 10;
    let mut room = Steered::led(settings, DEVICES);
    for id in 1..=3 {
        let plan = Plan {
            operations: u64::MAX,
            in_flight: 1,
            reads_pct: 40,
            keys: 3,
            patience_ms: 200,
            think_ms: 60,
        };
        room.world.add_client(Client::new(id, seed, plan));
    }
    let mut rng = Rng::with_seed(seed);
    (0..8).for_each(|_| strike(&mut room, &mut rng));
    room.world.clients.values_mut().for_each(Client::stop);
    room.until("all is answered", |it| {
        it.clients.values().all(Client::is_done)
    });
    room.all_is_there();
    let seen: Vec<Operation> = Vec::from(&room.world.history);
    let verdict = check(&seen, Initial::Absent, 10_000_000);
    assert!(
        matches!(verdict, Verdict::Linearizable { .. }),
        "seed {seed}: {verdict:?}"
    );
    room.world.faults
}

#[test]
fn a_room_keeps_rafts_promises() {
    let mut faults = Faults::default();
    (0..SEEDS).for_each(|seed| faults.add(&lesson(seed)));
    for fault in [
        Fault::LateNotice,
        Fault::StolenLock,
        Fault::ZombieThawed,
        Fault::ZombieFenced,
    ] {
        assert!(faults.of(fault) >= SEEDS / 2, "too rare: {}", fault.name());
    }
}
