//! Keeps made-up runs, and compares them.

use crate::history::History;
use crate::history::tests::led;
use crate::history::writes::tests::steady;
use crate::repeat::comparison::Comparison;
use crate::repeat::kept::{Facts, KeptRun};
use crate::repeat::runs::Runs;
use crate::results::Results;
use model::account::list::{Deed, Done, Outcome};
use model::experiments::ledger::Checked;
use model::experiments::repeat::Progress;
use model::experiments::repeat::cast::Cast;
use model::{Actor, ClusterAction, State};

const OUTAGE: &str = "1/nodes=3,pre_vote=off,writes=20,seconds=20/5:crash:leader";
const CURE: &str = "1/nodes=3,writes=20,seconds=20/5:crash:leader";

/// The run begins at 1 s. If there is a downtime, node 1 goes down at 6 s, and node 2 ends it.
fn history(downtime_ms: f64) -> History {
    let mut history = History {
        infers_points: true,
        writes: steady(1_000.0, 40_000.0, 6_000.0..6_000.0 + downtime_ms),
        ..History::default()
    };
    history.record(0.0, &led(1, 1), &[]);
    for (at_ms, leader, term) in [(6_000.0, 0, 1), (6_000.0 + downtime_ms, 2, 2)] {
        let mut status = led(leader, term);
        status.nodes[0].state = State::Stopped;
        if downtime_ms > 0.0 {
            history.record(at_ms, &status, &[]);
        }
    }
    history
}

pub fn facts(id: u64, steps: &str) -> Facts {
    Facts {
        id,
        experiment: 1,
        repeats: (id > 2).then_some(2 - id % 2),
        number: (id as u32 - 1) % 2,
        name: String::new(),
        steps: steps.to_owned(),
        software: "build 5f3a in Firefox 140".to_owned(),
        from_ms: 1_000.0,
        to_ms: 21_000.0,
        cast: Cast::default(),
        checked: Some(Checked {
            writes: 20,
            lost: 0,
        }),
    }
}

fn keep(facts: Facts, progress: &Progress, history: &History) -> KeptRun {
    let rows = Results::of_recording(history).rows_until(facts.to_ms, history);
    KeptRun::new(facts, progress, history, &rows).unwrap()
}

/// Runs the outage and its cure in turn, with these downtimes. The write that ends one adds 5 ms to it.
fn alternate(downtimes_ms: &[f64]) -> Runs {
    let run = |(id, ms): (u64, &f64)| {
        let steps = if id % 2 == 1 { OUTAGE } else { CURE };
        keep(facts(id, steps), &Progress::Finished, &history(*ms)).encode()
    };
    Runs::decode(&Vec::from_iter((1..).zip(downtimes_ms).map(run)))
}

fn compare(runs: &Runs) -> Comparison {
    runs.comparison(Some(1), &[1, 2]).unwrap()
}

fn cells(comparison: &Comparison, side: usize) -> [String; 7] {
    comparison.sides[side].cells().map(|cell| cell.text())
}

#[test]
fn one_run_of_each_has_totals_but_no_verdict() {
    let comparison = compare(&alternate(&[700.0, 0.0]));
    let titles = Vec::from_iter(comparison.sides.iter().map(|side| side.title()));
    assert_eq!(titles, ["A: without pre-vote", "B: with pre-vote"]);
    assert_eq!(cells(&comparison, 0)[..3], ["0.70 s", "0.70 s", "1"]);
    assert_eq!(cells(&comparison, 1)[..3], ["0 s", "0 s", "0"]);
    assert_eq!(cells(&comparison, 1)[5..], ["0", "0 (in a sample of 20)"]);
    assert_eq!(
        comparison.notes(),
        [
            "The table has one run of each.",
            "These are too few runs to tell a difference from chance. That takes four of each."
        ]
    );
}

#[test]
fn repeated_runs_have_medians_ranges_and_a_verdict() {
    let orders = compare(&alternate(&[700.0, 0.0])).again().orders;
    assert_eq!(
        Vec::from_iter(orders.iter().map(|it| it.repeats.unwrap())),
        [1, 2, 1, 2, 1, 2]
    );
    let downtimes = [700.0, 0.0, 900.0, 0.0, 600.0, 0.0, 800.0, 0.0];
    let comparison = compare(&alternate(&downtimes));
    assert_eq!(cells(&comparison, 0)[0], "0.76 s (0.60–0.91)");
    assert!(comparison.notes()[1].starts_with("B had less downtime than A."));
    assert_eq!(
        comparison
            .draw((900.0, 500.0), 0)
            .0
            .matches(r#"data-part="run""#)
            .count(),
        8
    );
    assert!(compare(&alternate(&downtimes[..7])).notes()[1].contains("too few runs"));
    let mixed = compare(&alternate(&[
        700.0, 650.0, 900.0, 950.0, 600.0, 750.0, 800.0, 550.0,
    ]));
    assert!(mixed.notes()[1].contains("not statistically significant"));
}

#[test]
fn a_run_that_was_disturbed_or_stopped_does_not_count() {
    let mut runs = alternate(&[700.0, 0.0, 900.0, 0.0]);
    let mut disturbed = history(5_000.0);
    disturbed.actions.add(Done {
        id: 1,
        at_ms: 9_000.0,
        deed: Deed::Asked {
            by: Actor::Visitor,
            action: ClusterAction::Crash(3),
            outcome: Outcome::Pending,
        },
        situation: Default::default(),
    });
    let checked = Some(Checked { writes: 9, lost: 2 });
    runs.put(keep(
        Facts {
            checked,
            ..facts(5, OUTAGE)
        },
        &Progress::Finished,
        &disturbed,
    ));
    runs.put(keep(facts(6, CURE), &Progress::Stopped, &history(5_000.0)));
    let comparison = compare(&runs);
    assert_eq!(cells(&comparison, 0)[0], "0.81 s (0.70–0.91)");
    assert_eq!(cells(&comparison, 0)[6], "2 (in a sample of 49)");
    assert_eq!(cells(&comparison, 1)[0], "0 s");
    assert_eq!(
        Vec::from_iter(comparison.sides.iter().map(|side| side.summary())),
        [
            "0.81 s of downtime (median of 2 runs), writes lost: 2",
            "no downtime (median of 2 runs)"
        ]
    );
    let notes = comparison.notes().concat();
    assert!(
        notes.contains("Run 3 of A doesn't count: it was disturbed")
            && notes.contains("Run 3 of B"),
        "{notes}"
    );
}

#[test]
fn what_was_not_measured_is_not_called_zero() {
    let figures = |history: &History| {
        let mut runs = Runs::default();
        runs.put(keep(
            Facts {
                checked: None,
                ..facts(1, OUTAGE)
            },
            &Progress::Finished,
            history,
        ));
        cells(&compare(&runs), 0)
    };
    assert_eq!(figures(&history(30_000.0))[0], "≥ 15.00 s");
    let mut history = history(0.0);
    history.writes = steady(1_000.0, 9_000.0, 0.0..0.0);
    assert_eq!(figures(&history)[0], "≥ 0 s");
    history.writes = Default::default();
    assert_eq!(
        figures(&history).map(|it| it == "unknown"),
        [true, true, false, true, true, true, true]
    );
}

/// A page has kept this run. People have such runs, so never change the file.
#[test]
fn a_run_of_version_1_opens_completely() {
    let bytes = include_bytes!("kept_run_1.tbrf");
    let run = KeptRun::decode(bytes).unwrap();
    assert_eq!(run.encode(), bytes);
    let (experiment, id) = (run.facts().experiment, run.facts().id);
    let comparison = Runs::decode(&[bytes.to_vec()])
        .comparison(Some(experiment), &[id])
        .unwrap();
    assert_eq!(
        cells(&comparison, 0),
        [
            "0.98 s",
            "0.98 s",
            "1",
            "25 ms",
            "902 ms",
            "0",
            "0 (in a sample of 16)"
        ]
    );
    let picture = comparison.svg_file("today", 0);
    for words in [
        ">crashed<",
        ">slow disk<",
        ">flapping network<",
        ">pre-vote<",
        ">leader, term 3<",
        "Follower X is node 2",
        "Node 1, the leader, crashed.",
    ] {
        assert!(picture.contains(words), "{words}");
    }
}

#[test]
fn both_timelines_have_the_same_scales() {
    let mut runs = alternate(&[700.0]);
    let shorter = Facts {
        to_ms: 11_000.0,
        ..facts(2, CURE)
    };
    runs.put(keep(shorter, &Progress::Finished, &history(4_000.0)));
    let (svg, _) = compare(&runs).draw((900.0, 500.0), 0);
    let svg = format!("<svg>{svg}</svg>");
    let document = roxmltree::Document::parse(&svg).unwrap();
    for label in ["0 s", "15 s", "100 ms"] {
        let texts = document
            .descendants()
            .filter(|it| it.is_element() && it.text() == Some(label));
        let places = Vec::from_iter(texts.map(|it| [it.attribute("x"), it.attribute("y")]));
        assert!(
            places.len() == 2 && places[0] == places[1],
            "{label}: {places:?}"
        );
    }
}

#[test]
fn the_name_of_a_run_stays_text_and_hides_no_difference() {
    let (mut runs, name) = (alternate(&[700.0, 0.0]), "</text><script>|*x*\u{1}");
    runs.put(runs.get(2).unwrap().renamed(name));
    let comparison = compare(&runs);
    let (picture, markdown) = (
        comparison.svg_file("today", 0),
        comparison.markdown("today", 0),
    );
    let document = roxmltree::Document::parse(&picture).unwrap();
    assert!(
        document
            .descendants()
            .any(|it| it.text() == Some("B: </text><script>|*x*"))
    );
    assert!(
        markdown.contains(r"| B: \</text\>\<script\>\|\*x\* | 0 s |"),
        "{markdown}"
    );
    assert!(
        [picture, markdown]
            .iter()
            .all(|text| text.contains("B: with pre-vote."))
    );
}

#[test]
fn a_run_is_named_by_its_difference_and_compared_with_the_closest() {
    let (mut runs, healed) = (Runs::default(), format!("{CURE}/9:heal"));
    let mut add = |id: u64, steps: &str| {
        let facts = Facts {
            repeats: None,
            number: id as u32 - 1,
            ..facts(id, steps)
        };
        runs.put(keep(facts, &Progress::Finished, &history(0.0)));
        (
            runs.sides(Some(1)).pop().unwrap().title(),
            runs.baseline(id),
        )
    };
    assert_eq!(add(1, OUTAGE), ("A: Crash the leader".to_owned(), None));
    assert_eq!(add(2, CURE), ("B: with pre-vote".to_owned(), Some(1)));
    assert_eq!(
        add(3, CURE),
        ("C: with pre-vote, again".to_owned(), Some(1))
    );
    assert_eq!(
        add(4, &healed),
        (
            "D: with pre-vote, with “Heal all links” at 9 s".to_owned(),
            Some(2)
        )
    );
    assert_eq!(
        runs.comparison(Some(1), &[2, 4]).unwrap().differences(),
        [
            "D: with “Heal all links” at 9 s.",
            "All other settings and steps are the same."
        ]
    );
    runs.remove(1);
    assert_eq!(runs.sides(Some(1))[0].title(), "B: Crash the leader");
}

#[test]
fn a_link_finds_its_runs_again_and_letters_stay() {
    let mut runs = alternate(&[700.0, 0.0, 900.0, 0.0]);
    assert_eq!(runs.of_link(&compare(&runs).link()), Some((1, vec![1, 2])));
    assert_eq!(
        runs.earlier(None)[0].title,
        "3 nodes: Crash the leader (4 runs)"
    );
    assert_eq!(runs.remove(1), [1, 3]);
    assert_eq!(runs.sides(Some(1))[0].letter, "B");
    assert_eq!(runs.next_number(Some(1)), 2);
}

#[test]
fn a_kept_run_is_small_and_damage_is_noticed() {
    let bytes = alternate(&[700.0]).get(1).unwrap().encode();
    let payload = tabraft::frame::open(tabraft::frame::Kind::KeptRun, &bytes).unwrap();
    assert!(KeptRun::decode(&bytes).is_some() && KeptRun::decode(&bytes[1..]).is_none());
    assert!(
        payload.len() < 6_000,
        "{} bytes for 400 writes",
        payload.len()
    );
}
