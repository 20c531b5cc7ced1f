//! Faults that need an exact order, each with many seeds.

use model::archive::Request;
use tabraft::node::{Input, Limits};

use crate::number_from;
use crate::world::World;

/// Clusters that have answered some calls, and take no snapshot by themselves. That would repair the archive.
fn worlds() -> impl Iterator<Item = (u64, World)> {
    (0..number_from("ARCHIVE_SEEDS").unwrap_or(500) / 10).map(|seed| {
        let mut world = World::new(seed, None);
        (world.limits, world.faults_ms) = (Limits::default(), u64::MAX);
        world.answer(20);
        (seed, world)
    })
}

impl World {
    fn total(&self, name: &str) -> u64 {
        self.counts.get(name).copied().unwrap_or(0)
    }

    #[track_caller]
    fn run_until(&mut self, is_done: impl Fn(&Self) -> bool) {
        let end_ms = self.now_ms + 30_000;
        while !is_done(self) {
            assert!(self.now_ms < end_ms, "{:?}", self.counts);
            self.run_for(1);
        }
    }

    #[track_caller]
    fn answer(&mut self, calls: u64) {
        let wanted = self.total("answered") + calls;
        self.run_until(|world| world.total("answered") >= wanted && world.leader().is_some());
    }
}

#[test]
fn damage_is_found_amid_frequent_elections() {
    for (seed, mut world) in worlds() {
        world.hit_archive(true);
        let is_repaired = (0..30).any(|_| {
            world.hosts.clear();
            world.run_for(1_500);
            world.databases().is_complete()
        });
        assert!(is_repaired, "seed {seed}");
        world.clients.check().unwrap();
    }
}

#[test]
fn damage_that_a_page_has_found_reaches_the_leader() {
    for (seed, mut world) in worlds() {
        world.hit_archive(true);
        world.databases().transact(&Request::Verify).unwrap();
        // Each of the three clients can have a reply on its way.
        world.answer(4);
        assert!(world.databases().is_complete(), "seed {seed}");
    }
}

#[test]
fn appends_go_on_without_room_for_a_snapshot() {
    for (_, mut world) in worlds() {
        world.databases().is_nearly_full = true;
        world.step(world.leader().unwrap(), Some(Input::Snapshot));
        world.answer(60);
    }
}

#[test]
fn nodes_that_have_lost_their_last_records_answer_nothing() {
    for (seed, mut world) in worlds() {
        let earlier = world.databases().disks.clone();
        // The nodes also forget these terms.
        for _ in 0..seed % 4 {
            world.hosts.clear();
            world.answer(4);
        }
        world.answer(30);
        world.hosts.clear();
        world.drop_messages();
        world.databases().disks = earlier;
        let (answered, last_index) = (world.total("answered"), world.databases().last_index());
        world.run_for(8_000);
        assert_eq!(
            (world.total("answered"), world.databases().last_index()),
            (answered, last_index),
            "seed {seed}"
        );
        // A leader of a forgotten term only finds out with a write.
        let is_reported = |world: &World| {
            world
                .hosts
                .values()
                .any(|host| host.archiver.problem(0.0, &host.node).is_some())
        };
        world.run_until(|world| {
            world.total("found ahead") > 0 || seed % 4 > 0 && is_reported(world)
        });
    }
}

#[test]
fn an_archive_that_is_too_long_to_restore_is_replaced_by_a_snapshot() {
    let (_, mut world) = worlds().next().unwrap();
    let bytes = |world: &World| {
        Some(
            world
                .databases()
                .owner
                .head
                .as_ref()?
                .content
                .as_ref()?
                .bytes,
        )
    };
    {
        let mut databases = world.databases();
        let head = databases.owner.head.as_mut().unwrap();
        head.content.as_mut().unwrap().bytes = 1 << 30;
    }
    world.answer(10);
    assert!(bytes(&world).unwrap() < 1 << 20);
    world.clients.check().unwrap();
}
