//! Tests the linearizability checker with histories that are known to be good or bad, with those of
//! the simulator, and with random ones, for which it must agree with a checker that tries every
//! order.

mod every_order;
mod made_up;
mod simulated;

use std::time::{Duration, Instant};

use bytes::Bytes;
use tabraft::check::linear::{
    Call, Initial, Operation, Position, Return, Returned, Verdict, check, check_positions,
};

pub const WORK_MAX: u64 = 2_000_000;

pub fn value(text: &str) -> Bytes {
    Bytes::copy_from_slice(text.as_bytes())
}

fn asked(key: &str, call: Call, invoked: u64) -> Operation {
    Operation {
        client: 1,
        key: key.to_owned(),
        call,
        invoked,
        returned: None,
    }
}

fn answered(call: Call, times: (u64, u64), answer: Return) -> Operation {
    Operation {
        returned: Some(Returned {
            at: times.1,
            answer,
            position: None,
        }),
        ..asked("k", call, times.0)
    }
}

pub fn put(text: &str, invoked: u64, returned: u64) -> Operation {
    let call = Call::Put { value: value(text) };
    answered(call, (invoked, returned), Return::Put)
}

fn put_at(text: &str, times: (u64, u64), index: u64, term: u64) -> Operation {
    let mut operation = put(text, times.0, times.1);
    if let Some(returned) = &mut operation.returned {
        returned.position = Some(Position { index, term });
    }
    operation
}

fn lost_put(text: &str, invoked: u64) -> Operation {
    asked("k", Call::Put { value: value(text) }, invoked)
}

fn get(text: &str, invoked: u64, returned: u64) -> Operation {
    let found = (!text.is_empty()).then(|| value(text));
    answered(Call::Get, (invoked, returned), Return::Value(found))
}

fn delete(existed: bool, invoked: u64, returned: u64) -> Operation {
    answered(
        Call::Delete,
        (invoked, returned),
        Return::Deleted { existed },
    )
}

fn swap_call(from: &str, to: &str) -> Call {
    Call::Cas {
        expected: (!from.is_empty()).then(|| value(from)),
        value: value(to),
    }
}

fn cas(from: &str, to: &str, swapped: bool, invoked: u64, returned: u64) -> Operation {
    let answer = Return::Swapped(swapped);
    answered(swap_call(from, to), (invoked, returned), answer)
}

fn lost_cas(from: &str, to: &str, invoked: u64) -> Operation {
    asked("k", swap_call(from, to), invoked)
}

fn is_good(history: &[Operation]) -> bool {
    match check(history, Initial::Absent, WORK_MAX) {
        Verdict::Linearizable { operations } => {
            assert_eq!(operations, history.len());
            true
        }
        Verdict::NotLinearizable { .. } => false,
        Verdict::TooHard { .. } => panic!("too hard to check: {history:?}"),
    }
}

#[test]
fn known_histories() {
    let cases: &[(&str, bool, &[Operation])] = &[
        ("an empty history", true, &[]),
        (
            "a value is written, then read",
            true,
            &[put("a", 0, 1), get("a", 2, 3)],
        ),
        (
            "a stale read",
            false,
            &[put("a", 0, 1), put("b", 2, 3), get("a", 4, 5)],
        ),
        (
            "a read during a write sees the old or the new value",
            true,
            &[put("a", 0, 9), get("", 1, 2), get("a", 3, 4)],
        ),
        (
            "the new value is seen, then the old one",
            false,
            &[put("a", 0, 9), get("a", 1, 2), get("", 3, 4)],
        ),
        (
            "either of two concurrent writes may be last",
            true,
            &[put("a", 0, 9), put("b", 0, 9), get("a", 10, 11)],
        ),
        (
            "both of two concurrent writes are last",
            false,
            &[
                put("a", 0, 9),
                put("b", 0, 9),
                get("a", 10, 11),
                get("b", 12, 13),
            ],
        ),
        (
            "a value that nobody wrote",
            false,
            &[put("a", 0, 1), get("c", 2, 3)],
        ),
        (
            "a lost update",
            false,
            &[
                put("a", 0, 1),
                cas("a", "b", true, 2, 5),
                cas("a", "c", true, 2, 5),
            ],
        ),
        (
            "one of two concurrent swaps succeeds",
            true,
            &[
                put("a", 0, 1),
                cas("a", "b", true, 2, 5),
                cas("a", "c", false, 2, 5),
            ],
        ),
        (
            "both of two concurrent swaps fail",
            false,
            &[
                put("a", 0, 1),
                cas("a", "b", false, 2, 5),
                cas("a", "c", false, 2, 5),
            ],
        ),
        (
            "a write without an answer is seen later",
            true,
            &[lost_put("a", 0), get("", 1, 2), get("a", 50, 51)],
        ),
        (
            "a write without an answer is never seen",
            true,
            &[lost_put("a", 0), get("", 1, 2), get("", 50, 51)],
        ),
        (
            "a write is seen before it was requested",
            false,
            &[get("a", 0, 1), lost_put("a", 2)],
        ),
        (
            "a write without an answer takes effect twice",
            false,
            &[
                put("b", 0, 1),
                lost_put("a", 0),
                get("a", 2, 3),
                put("c", 4, 5),
                get("a", 6, 7),
            ],
        ),
        (
            "two equal writes without answers both take effect",
            true,
            &[
                lost_put("a", 0),
                lost_put("a", 0),
                get("a", 2, 3),
                put("c", 4, 5),
                get("a", 6, 7),
            ],
        ),
        (
            "a swap without an answer follows a write without one",
            true,
            &[lost_cas("a", "b", 0), lost_put("a", 1), get("b", 5, 6)],
        ),
        (
            "a swap without an answer has nothing to replace",
            false,
            &[lost_cas("a", "b", 0), get("b", 5, 6)],
        ),
        (
            "deletes report correctly whether the key existed",
            true,
            &[
                delete(false, 0, 1),
                put("a", 2, 3),
                delete(true, 4, 5),
                get("", 6, 7),
            ],
        ),
        (
            "a delete finds a value that was already deleted",
            false,
            &[put("a", 0, 1), delete(true, 2, 3), delete(true, 4, 5)],
        ),
        (
            "a delete finds the value of a write without an answer",
            true,
            &[delete(true, 2, 3), lost_put("a", 1)],
        ),
        // In a split brain, each side continues with its own data.
        (
            "split brain",
            false,
            &[
                put("a", 0, 1),
                put("b", 2, 3),
                get("b", 4, 5),
                cas("a", "c", true, 6, 7),
                get("c", 8, 9),
            ],
        ),
        (
            "the old value is written again",
            true,
            &[
                put("a", 0, 1),
                put("b", 2, 9),
                put("a", 2, 9),
                get("a", 10, 11),
            ],
        ),
        // The third history of the register in section 2 of Herlihy and Wing's paper.
        (
            "a later read goes back to the old value",
            false,
            &[
                put("0", 0, 1),
                put("1", 2, 9),
                get("1", 3, 4),
                get("0", 5, 6),
            ],
        ),
        (
            "an answer of the wrong kind",
            false,
            &[answered(Call::Get, (0, 1), Return::Put)],
        ),
        (
            "operations that meet at one moment are concurrent",
            true,
            &[put("a", 0, 5), get("", 5, 6)],
        ),
    ];
    for (name, good, history) in cases {
        assert_eq!(is_good(history), *good, "{name}");
    }
}

#[test]
fn each_key_is_checked_separately() {
    let mut history = vec![put("a", 0, 1), get("a", 2, 3)];
    history.extend([put("a", 0, 1), get("b", 2, 3)].map(|operation| Operation {
        key: "other".to_owned(),
        ..operation
    }));
    let Verdict::NotLinearizable {
        key,
        window,
        reason,
    } = check(&history, Initial::Absent, WORK_MAX)
    else {
        panic!("wrongly found linearizable");
    };
    assert_eq!(key, "other");
    assert_eq!(window, history[3..], "nobody wrote that value");
    assert_eq!(
        reason,
        r#"no order explains get("other"), which got "b": nobody had written that value"#
    );
}

#[test]
fn an_unknown_initial_value_is_a_single_value() {
    let fine = [get("x", 0, 1), cas("x", "y", true, 2, 3), get("y", 4, 5)];
    let unknown = |history: &[Operation]| check(history, Initial::Unknown, WORK_MAX);
    assert_eq!(unknown(&fine), Verdict::Linearizable { operations: 3 });
    let two = [get("x", 0, 1), get("y", 2, 3)];
    assert!(matches!(unknown(&two), Verdict::NotLinearizable { .. }));
}

#[test]
fn the_log_has_one_order() {
    let fine = [
        put_at("a", (0, 9), 2, 1),
        put_at("b", (0, 9), 3, 1),
        get("b", 10, 11),
    ];
    assert!(is_good(&fine) && check_positions(&fine).is_ok());
    // Linearizable, but not in the order that the answers' positions give.
    let otherwise = [
        put_at("a", (0, 9), 3, 1),
        put_at("b", (0, 9), 2, 1),
        get("b", 10, 11),
    ];
    let Verdict::NotLinearizable { reason, .. } = check(&otherwise, Initial::Absent, WORK_MAX)
    else {
        panic!("wrongly found linearizable");
    };
    assert!(
        reason.starts_with("in the order of their indices"),
        "{reason}"
    );

    let bad = [
        [put_at("a", (0, 1), 3, 1), put_at("b", (2, 3), 2, 1)],
        [put_at("a", (0, 1), 2, 1), put_at("b", (0, 1), 2, 1)],
        [put_at("a", (0, 1), 2, 3), put_at("b", (2, 3), 3, 2)],
    ];
    for history in bad {
        assert!(check_positions(&history).is_err(), "{history:?}");
    }
}

/// If the checker would have to try every order, it gives up instead of hanging. With positions, it
/// doesn't have to.
#[test]
fn hard_histories_end() {
    let puts = (0..40).map(|n| put(&n.to_string(), 0, 100));
    let mut history: Vec<Operation> = puts.collect();
    history.extend([get("3", 101, 102), get("4", 103, 104)]);
    let verdict = check(&history, Initial::Absent, 100_000);
    assert!(matches!(verdict, Verdict::TooHard { .. }), "{verdict:?}");
    for (n, operation) in history.iter_mut().take(40).enumerate() {
        if let Some(returned) = &mut operation.returned {
            let index = 2 + n as u64;
            returned.position = Some(Position { index, term: 1 });
        }
    }
    let verdict = check(&history, Initial::Absent, 100_000);
    assert!(
        matches!(verdict, Verdict::NotLinearizable { .. }),
        "{verdict:?}"
    );
}

/// Among many concurrent operations, trying every order would take extremely long.
#[test]
fn a_stale_read_in_a_busy_history_is_found() {
    let mut history = made_up::long(10_000, 1, 12);
    for operation in &mut history {
        if let Some(returned) = &mut operation.returned {
            returned.position = None;
        }
    }
    // The first write with an answer.
    let written = history.iter().find_map(|operation| match &operation.call {
        Call::Put { value } if operation.returned.is_some() => Some(value.clone()),
        _ => None,
    });
    let reads = history.iter_mut().filter(|it| it.call == Call::Get);
    let answers = reads.filter_map(|it| it.returned.as_mut());
    answers.last().expect("no reads").answer = Return::Value(written);
    let verdict = check(&history, Initial::Absent, 10_000_000);
    let Verdict::NotLinearizable { window, .. } = verdict else {
        panic!("{verdict:?}");
    };
    assert!((1..=3).contains(&window.len()), "{window:#?}");
}

#[test]
fn ten_thousand_operations_are_checked_quickly() {
    let history = made_up::long(10_000, 4, 16);
    let began = Instant::now();
    assert!(is_good(&history));
    check_positions(&history).expect("contradictory positions");
    let took = began.elapsed();
    println!("{} operations judged in {took:?}", history.len());
    assert!(took < Duration::from_secs(5), "{took:?}");
}

/// With fifty operations at once, trying all orders would take forever.
#[test]
fn a_value_that_nobody_wrote_needs_no_search() {
    let mut operations: Vec<Operation> =
        (0..50).map(|n| put(&n.to_string(), n, 1_000 + n)).collect();
    operations.extend((0..50).map(|n| get(&(n * 7 % 50).to_string(), 1, 1_000 + n)));
    operations.push(get("50", 1, 999));
    let verdict = check(&operations, Initial::Absent, WORK_MAX);
    let Verdict::NotLinearizable { window, reason, .. } = verdict else {
        panic!("{verdict:?}")
    };
    assert_eq!(window, [get("50", 1, 999)]);
    assert!(reason.contains("nobody had written"), "{reason}");
    // It may have been there before.
    let verdict = check(&[get("50", 1, 999)], Initial::Unknown, WORK_MAX);
    assert_eq!(verdict, Verdict::Linearizable { operations: 1 });
}
