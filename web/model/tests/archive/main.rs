//! Simulated clusters with an archive lose leaders, disks and the archive at any moment, also during a restore.
//!
//! Nodes, clients, [`Archiver`](model::archive::Archiver) and [`Restore`](model::archive::Restore) are those of the tabs.
//! `ARCHIVE_SEEDS=10000` sets the number of runs, and `ARCHIVE_SEED=17` repeats one.

mod clients;
mod databases;
mod faults;
mod members;
mod scenarios;
mod world;

use std::collections::BTreeMap;

use world::World;

/// A deliberate mistake of the simulated databases or hosts.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Bug {
    RepliesBeforeArchived,
    /// A leader fills a lost archive without waiting for its proposal.
    DeposedLeaderRefills,
    DropsSessions,
    /// Old nodes don't notice that they are shut out.
    IgnoresSeal,
}

/// How often each situation has occurred.
type Counts = BTreeMap<&'static str, u64>;

fn number_from(name: &str) -> Option<u64> {
    Some(std::env::var(name).ok()?.parse().expect(name))
}

#[test]
fn histories_stay_linearizable_across_restores() {
    if let Some(seed) = number_from("ARCHIVE_SEED") {
        return println!("{:#?}", World::new(seed, None).run().unwrap());
    }
    let mut total = Counts::new();
    for seed in 0..number_from("ARCHIVE_SEEDS").unwrap_or(500) {
        let counts = World::new(seed, None)
            .run()
            .unwrap_or_else(|error| panic!("ARCHIVE_SEED={seed}: {error}"));
        counts
            .into_iter()
            .for_each(|(name, count)| *total.entry(name).or_default() += count);
    }
    println!("{total:#?}");
    for name in [
        "restored",
        "restore interrupted",
        "restore overtaken",
        "fault during a restore",
        "filled again",
        "damage found",
        "loss reported",
        "members changed",
        "node added",
        "change during a restore",
    ] {
        assert!(total.contains_key(name), "never: {name}");
    }
}

#[test]
fn planted_bugs_are_caught() {
    for (bug, check) in [
        (Bug::RepliesBeforeArchived, "history"),
        (Bug::DeposedLeaderRefills, "archive"),
        (Bug::DropsSessions, "client"),
        (Bug::IgnoresSeal, "history"),
    ] {
        let failure = |seed| {
            Some((
                seed,
                World::new(seed, Some(bug))
                    .run()
                    .err()
                    .filter(|error| error.starts_with(check))?,
            ))
        };
        let (seed, error) = (0..3_000)
            .find_map(failure)
            .unwrap_or_else(|| panic!("{bug:?} was not caught"));
        println!("{bug:?}, seed {seed}: {error}");
    }
}
