//! Compares what the views say with what happened in a simulated cluster.
//!
//! [`cluster`] runs the scenario of a seed through the real recorder, and keeps the truth. [`page`]
//! gets the reports late, and [`claims`], [`drawing`] and [`replays`] check what it would show.
//!
//! `ORACLE_SEEDS=10000` runs that many seeds, and `ORACLE_SEED=17` one.

mod claims;
mod cluster;
mod drawing;
mod page;
mod replays;

use std::sync::atomic::{AtomicU64, Ordering};
use std::{env, thread};

use view_model::run::{self, About, Run};

use self::cluster::Cluster;

const SEEDS: u64 = 40;

/// Ends a check with a sentence that says what is false.
macro_rules! ensure {
    ($is_true:expr, $($sentence:tt)*) => {
        let is_true: bool = $is_true;
        if !is_true {
            return Err(format!($($sentence)*));
        }
    };
}
use ensure;

fn check(seed: u64) -> Result<(), String> {
    let mut cluster = Cluster::new(seed);
    while cluster.step() {
        if cluster.rng.u32(..100) == 0 {
            claims::check_present(&cluster.truth, &cluster.pages[0])?;
            replays::check(&cluster.truth, &cluster.pages[0].history)?;
        }
    }
    cluster.settle();
    for page in &cluster.pages {
        claims::check_settled(&cluster.truth, page)?;
    }
    let saved = run::encode(About::default(), &cluster.pages[0].history, [].iter());
    let saved = Run::decode(&saved).map_err(|error| error.to_string())?;
    let history = match seed % 4 {
        0 => &saved.history,
        1 => &cluster.pages[1].history,
        _ => &cluster.pages[0].history,
    };
    claims::check_past(&cluster.truth, history)?;
    drawing::check(history, &mut cluster.rng)
}

#[test]
fn entries_that_arrive_while_a_snapshot_is_stored_have_their_terms() {
    assert_eq!(check(7_675), Ok(()));
}

#[test]
fn a_replay_does_not_count_an_old_leaders_entry_as_a_copy() {
    assert_eq!(check(362), Ok(()));
}

#[test]
fn the_late_end_of_an_earlier_epoch_ends_no_node_during_a_gap() {
    assert_eq!(check(5_945), Ok(()));
}

#[test]
fn a_leader_with_a_majority_of_the_old_voters_can_still_commit() {
    assert_eq!([190, 1_212].map(check), [Ok(()), Ok(())]);
}

#[test]
fn a_replay_counts_the_voters_that_a_failed_candidate_knew() {
    assert_eq!(check(459), Ok(()));
}

#[test]
fn the_views_say_only_what_happened() {
    let number = |name| {
        env::var(name)
            .ok()
            .map(|text| text.parse::<u64>().expect("a number"))
    };
    let all = 0..number("ORACLE_SEEDS").unwrap_or(SEEDS);
    let seeds = number("ORACLE_SEED").map_or(all, |seed| seed..seed + 1);
    let (next, failed) = (AtomicU64::new(seeds.start), AtomicU64::new(0));
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| {
                let taken = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
                for seed in taken.take_while(|seed| seeds.contains(seed)) {
                    if let Err(what) = check(seed) {
                        println!("ORACLE_SEED={seed}: {what}");
                        failed.fetch_add(1, Ordering::Relaxed);
                    }
                }
            });
        }
    });
    assert_eq!(failed.into_inner(), 0, "failures among the seeds {seeds:?}");
    if seeds.end - seeds.start >= SEEDS {
        assert_eq!(replays::unseen(), [""; 0], "no replay said these words");
    }
}
