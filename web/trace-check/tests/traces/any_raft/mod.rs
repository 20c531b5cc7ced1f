//! Simulated tests of a student's Raft, printed in many styles: right ones are never accused, and bugs are named.

mod print;
mod raft;

use trace_check::{Promise, Recording, Rule, Verdict};

use self::print::Style::{self, *};
use self::raft::{Bug, Event, simulate};

const STATES: [&[Style]; 20] = [
    &[],
    &[Killed],
    &[NoInstance],
    &[NoInstance, Killed],
    &[HalfSteps],
    &[NoInstance, Killed, HalfSteps, Roles([0, 1, 2])],
    &[Roles([1, 2, 3]), CommandTerm],
    &[Roles([2, 1, 0]), HalfSteps],
    &[AfterSnapshot],
    &[NoSnapshotIndex],
    &[NoSnapshotIndex, Indices],
    &[OnlyNew, NoInstance],
    &[DummyAt1],
    &[From0],
    &[NoRunner, NoInstance],
    &[GoJson],
    &[Logger],
    &[GroupedByNode],
    &[Indented],
    &[Python],
];
const MESSAGES: [&[Style]; 8] = [
    &[Labrpc],
    &[Labrpc, OtherNames, CommandTerm],
    &[Labrpc, From0],
    &[Labrpc, GoJson, Both],
    &[LabrpcAtEnd],
    &[LabrpcAtEnd, OtherNames],
    &[Maelstrom, NoRunner],
    &[MaelstromLog, NoRunner],
];

/// A large test and a small one. The second has snapshots.
fn tests(seed: u64, bug: Option<Bug>) -> [Vec<Event>; 2] {
    [
        simulate(2 * seed, 5, false, bug),
        simulate(2 * seed + 1, 3, true, bug),
    ]
}

/// Maelstrom runs one test at a time.
fn verdicts(tests: &[Vec<Event>], styles: &[Style]) -> Vec<(Verdict, String)> {
    let at_once = if styles.contains(&Maelstrom) || styles.contains(&MaelstromLog) {
        1
    } else {
        tests.len()
    };
    let texts = tests.chunks(at_once).map(|it| print::print(it, styles));
    texts
        .map(|it| (Recording::of(vec!["run".to_owned()], &[&it]).judge(), it))
        .collect()
}

fn seeds() -> u64 {
    std::env::var("TRACE_SEEDS").map_or(4, |it| it.parse().expect("no number"))
}

#[test]
fn right_runs_are_never_accused() {
    for seed in 0..seeds() {
        let tests = tests(seed, None);
        for styles in STATES.into_iter().chain(MESSAGES) {
            for (verdict, text) in verdicts(&tests, styles) {
                // Without any index, logs after a snapshot may be unknown.
                let asks_for_index = |it: &String| {
                    styles == [NoSnapshotIndex] && it.contains("Print `lastIncludedIndex`")
                };
                let is_right =
                    verdict.violations.is_empty() && verdict.questions.iter().all(asks_for_index);
                let file = format!("{}/accused.txt", env!("CARGO_TARGET_TMPDIR"));
                if !is_right {
                    std::fs::write(&file, text).expect("no file");
                }
                assert!(is_right, "seed {seed}, {styles:?}, in {file}: {verdict:?}");
                assert!(
                    verdict.has_logs && verdict.reports + verdict.calls > 50,
                    "{styles:?}: {verdict:?}"
                );
            }
        }
    }
}

#[test]
fn messages_without_their_first_lines_are_never_accused() {
    for seed in 0..seeds() {
        let tests = tests(seed, None);
        for (test, style) in tests
            .chunks(1)
            .flat_map(|test| [Labrpc, LabrpcAtEnd, Maelstrom].map(|style| (test, style)))
        {
            let text = print::print(test, &[style, NoRunner]);
            let lines: Vec<_> = text.split_inclusive('\n').collect();
            let judge =
                |lines: &[&str]| Recording::of(vec!["run".to_owned()], &[&lines.concat()]).judge();
            let nodes = judge(&lines).nodes;
            for cut in 1..30 {
                // The first lines are enough, if they name all nodes.
                let short = Some(judge(&lines[cut..lines.len().min(120)]))
                    .filter(|verdict| verdict.nodes == nodes);
                let found = short.unwrap_or_else(|| judge(&lines[cut..])).violations;
                assert!(
                    found.is_empty(),
                    "seed {seed}, {style:?}, cut {cut}: {found:?}"
                );
            }
        }
    }
}

/// Following the manual leaves nothing to wonder about.
#[test]
fn the_manuals_lines_raise_no_doubts() {
    for seed in 0..seeds() {
        for styles in [&[][..], &[Labrpc]] {
            let (verdict, _) = verdicts(&tests(seed, None), styles).remove(0);
            let doubts: Vec<_> = verdict
                .remarks
                .iter()
                .filter(|it| !it.contains("had no winner") && !it.contains("committed only up to"))
                .collect();
            assert!(
                doubts.is_empty() && verdict.notes.is_empty(),
                "seed {seed}, {styles:?}: {verdict:?}"
            );
            assert_eq!(
                (verdict.tests, verdict.nodes, verdict.other_lines),
                (2, 5, 4)
            );
        }
    }
}

/// A bug is named, in each style, for one of the first seeds that show it at all.
fn assert_named(bug: Bug, styles: &[&[Style]], is_named: impl Fn(&Verdict) -> bool) {
    let shows = |tests: &[Vec<Event>; 2], styles: &[Style]| {
        verdicts(tests, styles).iter().any(|it| is_named(&it.0))
    };
    let showing = (0..300)
        .map(|seed| tests(seed, Some(bug)))
        .filter(|it| shows(it, styles[0]));
    let mut open = styles.to_vec();
    for tests in showing.take(8) {
        open.retain(|styles| !shows(&tests, styles));
        if open.is_empty() {
            return;
        }
    }
    panic!("{bug:?} isn't named in {open:?}");
}

fn breaks(rule: impl Into<Rule> + Copy) -> impl Fn(&Verdict) -> bool {
    move |verdict| verdict.violations.iter().any(|it| it.rule == rule.into())
}

fn remarks(words: &str) -> impl Fn(&Verdict) -> bool {
    move |verdict| verdict.remarks.iter().any(|it| it.contains(words))
}

#[test]
fn messages_show_bugs() {
    assert_named(
        Bug::CommitsOldTerms,
        &MESSAGES,
        breaks(Promise::OwnTermCounts),
    );
    assert_named(
        Bug::MatchFromLength,
        &MESSAGES,
        breaks(Promise::MajorityStores),
    );
    assert_named(
        Bug::VotesByLength,
        &MESSAGES,
        breaks(Rule::NoVoteForOlderLog),
    );
    assert_named(
        Bug::VotesByLength,
        &MESSAGES,
        breaks(Promise::LeaderCompleteness),
    );
    assert_named(Bug::CountsOldVotes, &MESSAGES, breaks(Rule::MajorityVotes));
    assert_named(
        Bug::CutsForLateAppend,
        &MESSAGES,
        breaks(Rule::AcknowledgedStays),
    );
    assert_named(Bug::VoteNotStored, &MESSAGES, breaks(Promise::OneVote));
    assert_named(
        Bug::SnapshotOffByOne,
        &MESSAGES,
        breaks(Promise::LogMatching),
    );
}

#[test]
fn states_show_bugs() {
    let except = |style| {
        STATES
            .into_iter()
            .filter(|it| !it.contains(&style))
            .collect::<Vec<_>>()
    };
    assert_named(
        Bug::CommitsOldTerms,
        &STATES,
        breaks(Promise::OwnTermCounts),
    );
    assert_named(
        Bug::MatchFromLength,
        &except(GroupedByNode),
        breaks(Promise::MajorityStores),
    );
    assert_named(Bug::VotesByLength, &STATES, remarks("whose log is older"));
    // In the middle of a step, a vote of the old term looks like one of the new.
    let complete: Vec<_> = except(HalfSteps)
        .into_iter()
        .filter(|it| !it.contains(&GroupedByNode))
        .collect();
    assert_named(Bug::CountsOldVotes, &complete, |it| {
        breaks(Rule::MajorityVotes)(it) || remarks("with the votes of only")(it)
    });
    assert_named(
        Bug::CutsForLateAppend,
        &STATES,
        remarks("without a conflict"),
    );
    assert_named(Bug::VoteNotStored, &STATES, remarks("has lost that vote"));
    assert_named(
        Bug::SnapshotOffByOne,
        &except(NoSnapshotIndex),
        breaks(Rule::SnapshotKeepsIndices),
    );
}

/// Runs with wrong numbers reach the checks, which random bytes rarely do.
#[test]
fn damaged_runs_cause_no_panic() {
    let numbers = [
        "0",
        "1",
        "2",
        "7",
        "-1",
        "99999999999",
        "9223372036854775807",
        "null",
    ];
    for seed in 0..seeds() {
        let (tests, mut rng) = (tests(seed, None), fastrand::Rng::with_seed(seed));
        for styles in STATES.into_iter().chain(MESSAGES) {
            let mut text = String::new();
            for part in print::print(&tests[1..], styles).split_inclusive([',', '}', '\n']) {
                let is_number = |it: char| it.is_ascii_digit();
                match (rng.u32(..60), part.find(is_number), part.rfind(is_number)) {
                    (0, Some(first), Some(last)) => {
                        text.extend([&part[..first], numbers[rng.usize(..8)], &part[last + 1..]])
                    }
                    _ => text.push_str(part),
                }
            }
            let recording = Recording::of(vec!["run".to_owned()], &[&text]);
            let verdict = recording.judge();
            assert!(
                recording.replay(&verdict).count() > 0,
                "seed {seed}, {styles:?}"
            );
        }
    }
}
