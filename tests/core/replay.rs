//! The same seed gives the same run, to the byte. `web/simulation/tests/replay.rs` checks the same hashes in a
//! browser.

use tabraft::sim::campaign::{Scenario, run};
use tabraft::sim::fault::Fault;
use tabraft::sim::golden::differing;
use tabraft::sim::shrink::shrink;

#[test]
fn golden_runs_are_unchanged() {
    let differing = differing();
    assert!(differing.is_empty(), "{}", differing.join("\n"));
}

#[test]
fn a_seed_determines_the_run() {
    for seed in 100..110 {
        assert_eq!(run(seed), run(seed));
        assert_ne!(run(seed).hash, run(seed + 1).hash);
    }
}

/// This doesn't look for a failure, but for a crash of the whole browser. A single strike is enough
/// for that.
#[test]
fn shrinking_leaves_only_what_is_needed() {
    let has_it = |scenario: &Scenario| scenario.play().faults.of(Fault::BrowserCrash) > 0;
    let scenario = (0..100)
        .map(Scenario::of)
        .find(|s| s.strikes.len() > 20 && has_it(s));
    let scenario = scenario.expect("no scenario with a crash");
    let small = shrink(&scenario, 1_000, |outcome| {
        outcome.faults.of(Fault::BrowserCrash) > 0
    });
    assert_eq!(small.strikes.len(), 1, "{:?}", small.strikes);
    assert_eq!(small.plan.operations, 0);
    assert!(has_it(&small));
}
