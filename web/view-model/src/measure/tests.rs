//! The answers to made-up trials.

use fastrand::Rng;

use super::answer::Answer;
use super::group::{Group, ticked_answer};
use super::table::{HEADS, Table};
use model::experiments::fault::{Failure, Fault, Who};
use model::experiments::measure::conditions::Conditions;
use model::experiments::measure::plan::{Plan, Planned, Question};
use model::experiments::measure::row::{Outcome, Row};
use model::settings::address::Address;

/// `wait` gets the place of a row.
fn run(plan: &Plan, query: &str, mut wait: impl FnMut(usize) -> Option<u64>) -> Vec<Row> {
    let (settings, status) = (
        Address::read(query).settings().0,
        crate::history::tests::led(1, 2),
    );
    let row = |(place, planned): (usize, &Planned)| {
        let conditions = Conditions::new(&settings.changed(&planned.change).unwrap(), &status, &[]);
        let mut row = Row::new((0, place), planned.failure, conditions);
        (row.question, row.planned) = (plan.question, planned.trials);
        while row.needs_more() {
            let wait_ms = wait(place);
            let latency = wait_ms.map(|ms| ms as f64);
            row.add(
                Outcome {
                    wait_ms,
                    until_repaired: wait_ms.is_none(),
                    p50_ms: latency,
                    p99_ms: latency,
                    ..Outcome::default()
                },
                &Default::default(),
            );
            (row.p50_ms, row.p99_ms) = (latency, latency);
        }
        row
    };
    plan.rows.iter().enumerate().map(row).collect()
}

fn ask(question: Question, wait: impl FnMut(usize) -> Option<u64>) -> Vec<Row> {
    run(&question.plan(&Default::default(), Fault::Crash), "?", wait)
}

fn crashes(trials: u64, query: &str, wait: impl FnMut(usize) -> Option<u64>) -> Vec<Row> {
    run(
        &Plan {
            rows: vec![Planned::new(Failure::of_leader(Fault::Crash), trials)],
            question: None,
        },
        query,
        wait,
    )
}

fn pair(earlier: &[Row], later: &[Row]) -> Answer {
    Answer::of_pair([&earlier[0], &later[0]])
}

#[test]
fn rows_of_one_distribution_are_rarely_called_different() {
    type Waits<'a> = &'a mut dyn FnMut(usize) -> Option<u64>;
    const TRIES: usize = 1_000;
    let mut rng = Rng::with_seed(1);
    // Even, with many ties, and with a long tail.
    let distributions: [fn(&mut Rng) -> u64; 3] = [
        |rng| rng.u64(500..1_000),
        |rng| rng.u64(30..34),
        |rng| (20.0 / (rng.f64() + 0.01)) as u64,
    ];
    let mut check = |name: &str, answer: &dyn Fn(Waits) -> Answer| {
        let wrong = (0..TRIES)
            .filter(|count| {
                answer(&mut |_| Some(distributions[count % 3](&mut rng))).has_difference
            })
            .count();
        println!("{name}: {wrong} of {TRIES}");
        assert!((1..=TRIES * 55 / 1_000).contains(&wrong));
    };
    for question in Question::ALL {
        check(&format!("{question:?}"), &|wait| {
            Answer::new(&ask(question, wait))
        });
    }
    for (new, old) in [(5, 5), (10, 5), (10, 10), (3, 30), (30, 30)] {
        check(&format!("{new} and {old} trials"), &|wait| {
            pair(
                &crashes(new, "?", &mut *wait),
                &crashes(old, "?tick_ms=20", wait),
            )
        });
    }
}

#[test]
fn each_question_has_enough_trials_to_tell_rows_apart() {
    for question in Question::ALL {
        let answer = |wait: fn(usize) -> Option<u64>| {
            Group::all(&ask(question, wait)).remove(0).answer.join(" ")
        };
        let (apart, alike) = (answer(|place| Some(200 << place)), answer(|_| Some(200)));
        assert!(
            !apart.contains("significant") && alike.contains("significant"),
            "{apart} {alike}"
        );
    }
}

#[test]
fn trials_without_an_acknowledged_write_do_not_pass_the_check_for_loss() {
    let mut rows = ask(Question::Servers, |_| None);
    for row in &mut rows {
        (row.acknowledged, row.checked) = (0, 0);
    }
    let summary = super::words::summary(&rows);
    assert!(summary.contains("No write was acknowledged"), "{summary}");
}

#[test]
fn a_run_has_its_question_its_answer_and_its_figure() {
    let rows = ask(Question::Servers, |place| Some([10, 30, 670][place]));
    let group = Group::all(&rows).remove(0);
    assert!(group.title.starts_with("What does a leader's crash cost"));
    assert_eq!(
        group.answer,
        [
            "In browser tabs, a crash stopped writes for 0.03 s. On ordinary servers, writes stopped for 0.67 s."
        ]
    );
    assert!(Group::all(&rows[..2])[0].answer[0].ends_with("there is no answer."));
    let asked =
        |question| HEADS[Table::new(&Group::all(&ask(question, |_| Some(9)))[0]).lines[1].asked];
    assert_eq!(
        [Question::Worst, Question::Loss, Question::SlowDisk].map(asked),
        [
            "median downtime",
            "write latency p50 / p99",
            "write latency p50 / p99"
        ]
    );
    assert_eq!(
        Group::all(&ask(Question::Worst, |_| Some(9)))[0].conditions[1],
        "ordinary servers"
    );
}

#[test]
fn the_question_about_rules_has_a_line_for_each_fault() {
    let rows = ask(Question::Rules, |place| {
        [Some(20), Some(20), Some(20), Some(900), Some(800), None][place]
    });
    assert_eq!(
        Group::all(&rows)[0].answer,
        [
            "Leader loses one link: with pre-vote and check quorum, writes stopped for 20 ms. Without them, writes stopped for 20 ms. The difference is not statistically significant.",
            "A cut-off follower returns: with pre-vote and check quorum, writes stopped for 0.02 s. Without them, writes stopped for 0.90 s.",
            "Leader can't receive: with pre-vote and check quorum, writes stopped for 0.80 s. Without them, writes stopped until the fault was repaired.",
        ]
    );
}

#[test]
fn the_question_about_flapping_compares_pre_vote_with_none() {
    let rows = ask(Question::Flapping, |place| Some([20, 900][place]));
    let has_pre_vote = |row: &Row| row.conditions.settings().0.rules().pre_vote;
    assert_eq!(Vec::from_iter(rows.iter().map(has_pre_vote)), [true, false]);
    assert_eq!(
        Group::all(&rows)[0].answer,
        [
            "With pre-vote, a follower's flapping network stopped writes for 0.02 s. Without pre-vote, it stopped them for 0.90 s."
        ]
    );
}

#[test]
fn a_row_names_only_what_differs_from_its_behaviour() {
    let named = |query| {
        Group::all(&crashes(1, query, |_| Some(9)))[0]
            .conditions
            .join(", ")
    };
    assert_eq!(
        named("?succession=off&salvage=off&revive=manual&disk_handover=off&check_quorum=off"),
        "3 nodes, ordinary servers, without check quorum, election timeout 0.5–1 s"
    );
    // Earlier builds have stored such rows for that preset.
    let mut old = crashes(1, "?", |_| Some(9));
    old[0].conditions.behaviour = Some(model::settings::Behaviour::Servers);
    assert_eq!(
        Group::all(&old)[0].conditions[1..3],
        ["ordinary servers", "with handover on a slow disk"]
    );
    assert_eq!(
        named("?rules=paper&pre_vote=on&link_delay_ms=5"),
        "3 nodes, the paper, with pre-vote, election timeout 2–4 s, 5 ms one-way delay"
    );
    assert_eq!(
        named("?catchup_entries=0&tick_ms=100"),
        "3 nodes, browser tabs, keep for slow followers: 0 entries, election timeout 1–2 s"
    );
}

#[test]
fn rows_of_different_measurements_are_compared_only_when_ticked() {
    let mut five = crashes(10, "?", |_| Some(40));
    (five[0].conditions.nodes, five[0].started_ms) = (5, 1);
    let rows = [five, crashes(10, "?", |_| Some(30))].concat();
    assert_eq!(Group::all(&rows)[0].answer, ["Writes stopped for 40 ms."]);
    assert!(ticked_answer(&rows, &[(1, 0), (7, 0)])[0].starts_with("Tick a second row"));
    assert_eq!(
        ticked_answer(&rows, &[(1, 0), (0, 0)]),
        [
            "Leader crashes, 3 nodes: writes stopped for 30 ms.",
            "Leader crashes, 5 nodes: writes stopped for 40 ms.",
            "The difference is statistically significant."
        ]
    );
}

#[test]
fn a_row_without_a_fault_leads_with_its_latency() {
    let plan = Plan {
        rows: vec![Planned::new(Failure::of_leader(Fault::None), 5)],
        question: None,
    };
    let [near, far] = [30, 198].map(|ms| run(&plan, "?", |_| Some(ms)));
    assert_eq!(Group::all(&far)[0].answer, ["A typical write took 198 ms."]);
    assert_eq!(
        pair(&near, &far).lines[..2],
        [
            "Nothing fails, the earlier row: a typical write took 30 ms.",
            "Nothing fails, the later row: a typical write took 198 ms."
        ]
    );
    let asked = ask(Question::Servers, |_| Some(9));
    assert!(pair(&asked, &asked[1..]).lines[0].ends_with("a typical write took 9 ms."));
    let mut old = near.clone();
    old[0]
        .trials
        .iter_mut()
        .for_each(|trial| trial.p50_ms = None);
    for lines in [Answer::new(&old).lines, pair(&old, &far).lines] {
        assert!(!lines.concat().contains("stopped"), "{lines:?}");
    }
}

#[test]
fn the_link_to_a_measurement_says_what_it_lacks() {
    let mut situation = model::account::list::Situation::default();
    situation.faults.links = vec![crate::history::tests::cut(1, 2)];
    assert_eq!(super::words::link_lacks(&situation, 1), "");
    situation.faults.links[0].fault.loss_pct = 5.0;
    assert!(super::words::link_lacks(&situation, 2).ends_with(
        "lacks: the delays and losses of single links, and the spread of the nodes over several tabs."
    ));
}

#[test]
fn a_run_says_why_writes_did_not_recover_and_why_it_is_short() {
    let mut rows = crashes(10, "?tick_ms=10&link_delay_ms=50", |_| None);
    rows[0].trials[1].outlasted_repair = true;
    let group = Group::all(&rows).remove(0);
    assert_eq!(Table::new(&group).lines[0].figures[0], "no recovery");
    for part in [
        "even after the fault was repaired",
        "A round trip takes 100 ms",
        "after 2 of 10 trials, because writes did not resume",
    ] {
        assert!(group.answer.concat().contains(part), "{:?}", group.answer);
    }
}

#[test]
fn a_follower_is_compared_by_the_cost_of_its_return() {
    let plan = Plan {
        rows: vec![Planned::new(Failure::new(Who::Follower, Fault::Cut, 0), 5)],
        question: None,
    };
    let returning = |query, ms| {
        let mut rows = run(&plan, query, |_| Some(10));
        for trial in &mut rows[0].trials {
            (trial.wait_after_repair_ms, trial.elections) = (Some(ms), Some(0));
        }
        rows
    };
    let answer = pair(&returning("?pre_vote=off", 900), &returning("?", 10));
    assert!(
        answer.has_difference && answer.lines[0].ends_with("for 0.90 s."),
        "{answer:?}"
    );
}

#[test]
fn too_few_trials_are_no_tie() {
    let answer = pair(
        &crashes(2, "?", |_| Some(600)),
        &crashes(4, "?tick_ms=99", |_| Some(1_200)),
    );
    assert!(answer.lines[2].starts_with("More trials are needed"));
}

#[test]
fn a_figure_of_one_or_two_trials_says_so() {
    let answer = pair(
        &crashes(2, "?", |_| Some(600)),
        &crashes(1, "?tick_ms=99", |_| Some(1_200)),
    );
    assert!(answer.lines[0].ends_with("0.60 s (based on only two trials)."));
    assert!(answer.lines[1].ends_with("1.20 s (based on only one trial)."));
}
