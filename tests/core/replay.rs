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

/// They end with the same bytes as in the builds that saved them.
#[test]
fn runs_of_earlier_editions_are_unchanged() {
    for (seed, hashes) in [
        (
            1,
            [
                0xad9cda3a43c4c804,
                0xbdae2554ea081f11,
                0x8a1a3d0ebb85ff36,
                0xc19a9c19582ddfa2,
            ],
        ),
        (
            2,
            [
                0x743b350330ba7fe6,
                0x2fbae61ad8c7e518,
                0x342af17555a598b1,
                0x9965c5d9fe576a10,
            ],
        ),
        (
            5,
            [
                0x8575bc339f0ce551,
                0x714af4d985ee152a,
                0x8f1087eac464febf,
                0x7a1bd7f3883538d5,
            ],
        ),
        (
            8,
            [
                0x0647725b607182b6,
                0x0647725b607182b6,
                0x3565fea9662adda3,
                0x80242545a5d61abc,
            ],
        ),
        (
            13,
            [
                0x64f3989a3a450189,
                0x191aeb2b19a791ee,
                0x7d2002eac22706d2,
                0x7b582fe605b06e85,
            ],
        ),
        (
            21,
            [
                0x7a661707d52a0d91,
                0x97febaf4b11d0423,
                0xe7278c2970f551e5,
                0x58a2bbe6f4db1365,
            ],
        ),
        (
            34,
            [
                0x138983b74e9fb60b,
                0x56d2b5ea728f8935,
                0x12e2a46e27187709,
                0x75bd67b4e581c9d5,
            ],
        ),
        (
            55,
            [
                0x9e8ffa5e66b8a829,
                0x3691e388d6fefcc5,
                0xb9e3f3aac896791a,
                0xdb6770986f269440,
            ],
        ),
    ] {
        for (edition, hash) in (1..).zip(hashes) {
            tabraft::edition::set(edition);
            assert_eq!(run(seed).hash, hash, "seed {seed} in edition {edition}");
        }
    }
}

/// Edition 7 has added flapping links to this seed.
#[test]
fn runs_of_edition_6_are_unchanged() {
    tabraft::edition::set(6);
    assert_eq!(run(21).hash, 0x58a2bbe6f4db1365);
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
