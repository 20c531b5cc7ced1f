//! Compares what the views say with what happened in a simulated cluster.
//!
//! [`cluster`] runs the scenario of a seed through the real recorder, and keeps the [`truth`]. [`page`]
//! gets the reports late, and the other modules check what it would show and claim. [`outcomes`] follows writes that got no answer, in
//! runs of its own. Odd seeds have the paper's rules.
//!
//! `ORACLE_SEEDS=10000` runs that many seeds, and `ORACLE_SEED=17` one.

mod claims;
mod cluster;
mod drawing;
mod kinds;
mod notes;
mod outages;
mod outcomes;
mod page;
mod replays;
mod results;
mod status_line;
mod timeline;
mod truth;

use std::sync::atomic::{AtomicUsize, Ordering};
use std::{env, thread};

use view_model::run::{self, About, Run};

use self::cluster::Cluster;

const SEEDS: u64 = 40;
/// Seeds with kinds of claims that the first ones lack. With `--nocapture`, a run prints a seed for each kind.
const RARE: &[u64] = &[50, 57, 114, 312, 420, 440, 798, cluster::HUNG_LEADER];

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
    let is_paper = seed % 2 == 1;
    check_with(seed, is_paper)?;
    outcomes::check(seed, is_paper)
}

fn check_with(seed: u64, is_paper: bool) -> Result<(), String> {
    kinds::SEED.set(seed);
    let mut cluster = Cluster::new(seed, is_paper);
    while cluster.step() {
        if cluster.rng.u32(..100) == 0 {
            claims::check_present(&cluster.truth, &cluster.pages[0])?;
            notes::check(&cluster.truth, &cluster.pages[0])?;
            replays::check(&cluster.truth, &cluster.pages[0].history)?;
        }
    }
    cluster.settle();
    for page in &cluster.pages {
        claims::check_settled(&cluster.truth, page)?;
    }
    results::check(&cluster.truth, &cluster.pages[0], cluster.skew_max_ms)?;
    let rows = cluster.pages[0].results.rows();
    let saved = run::encode(About::default(), &cluster.pages[0].history, rows, [].iter());
    let saved = Run::decode(&saved).map_err(|error| error.to_string())?;
    results::check_saved(&cluster.pages[0], &saved)?;
    let history = match seed % 4 {
        0 => &saved.history,
        1 => &cluster.pages[1].history,
        _ => &cluster.pages[0].history,
    };
    claims::check_past(&cluster.truth, history, seed % 4 != 1)?;
    timeline::check_lanes(&cluster.truth, history)?;
    drawing::check(history, &mut cluster.rng)
}

#[test]
fn entries_that_arrive_while_a_snapshot_is_stored_have_their_terms() {
    assert_eq!(check_with(7_675, false), Ok(()));
}

#[test]
fn a_replay_does_not_count_an_old_leaders_entry_as_a_copy() {
    assert_eq!(check_with(362, true), Ok(()));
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
    assert_eq!(check_with(459, false), Ok(()));
}

#[test]
fn a_leader_that_resumes_is_not_said_to_be_paused() {
    assert_eq!(check(1_782), Ok(()));
}

#[test]
fn a_response_from_another_cluster_confirms_nothing() {
    // Later editions have added flapping links to this seed.
    tabraft::edition::set(6);
    assert_eq!(check(2_171), Ok(()));
}

#[test]
fn the_views_say_only_what_happened() {
    let number = |name| {
        env::var(name)
            .ok()
            .map(|text| text.parse::<u64>().expect("a number"))
    };
    let all = (0..number("ORACLE_SEEDS").unwrap_or(SEEDS)).chain(RARE.iter().copied());
    let seeds = number("ORACLE_SEED").map_or_else(|| all.collect(), |seed| vec![seed]);
    let (next, failed) = (AtomicUsize::new(0), AtomicUsize::new(0));
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| {
                while let Some(&seed) = seeds.get(next.fetch_add(1, Ordering::Relaxed)) {
                    if let Err(what) = check(seed) {
                        println!("ORACLE_SEED={seed}: {what}");
                        failed.fetch_add(1, Ordering::Relaxed);
                    }
                }
            });
        }
    });
    let seen = kinds::SEEN.lock().unwrap().clone();
    for ((view, kind), seed) in &seen {
        println!("{view}: {}: {seed:?}", kind.replace('\n', " "));
    }
    assert_eq!(failed.into_inner(), 0, "some seeds have failed");
    if seeds.len() as u64 >= SEEDS {
        let views = std::collections::BTreeSet::from_iter(seen.keys().map(|(view, _)| *view));
        assert_eq!(
            views,
            [
                "cause",
                "detail",
                "difference",
                "effect",
                "outcome",
                "refusal",
                "replay",
                "status"
            ]
            .into()
        );
        assert!(
            seen.values().all(Option::is_some),
            "a kind of claim never occurred"
        );
    }
}
