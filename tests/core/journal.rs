//! Tests the journal of a client's operations: which of them it checks, which it leaves out, and
//! that it stays correct when it forgets old ones.

use bytes::Bytes;
use fastrand::Rng;
use tabraft::check::edn;
use tabraft::check::journal::{Journal, Revisions, SETTLED_US, Unexplained, hash};
use tabraft::check::linear::{Call, Position, Return};

fn value(text: &str) -> Bytes {
    Bytes::copy_from_slice(text.as_bytes())
}

fn put(journal: &mut Journal, key: &str, text: &str, at: u64) {
    let call = Call::Put { value: value(text) };
    let number = journal.invoked(at, key, call).expect("no room");
    journal.returned(number, at + 1, Return::Put, None);
}

fn get(journal: &mut Journal, key: &str, text: &str, at: u64) {
    let number = journal.invoked(at, key, Call::Get).expect("no room");
    let found = Return::Value(Some(value(text)));
    journal.returned(number, at + 1, found, None);
}

/// Checks everything there is. Returns the numbers of operations that were checked and left out,
/// and the contradiction if there is one.
fn judged(journal: &mut Journal, now: u64) -> (u64, u64, Option<String>) {
    while journal.judge(now, 100) {}
    let standing = journal.standing().clone();
    let broken = standing.broken.map(|broken| broken.to_string());
    (standing.operations, standing.left_out, broken)
}

#[test]
fn a_contradiction_is_reported_after_a_delay() {
    let mut journal = Journal::new(1, 100);
    put(&mut journal, "k", "a", 10);
    put(&mut journal, "k", "b", 20);
    assert_eq!(judged(&mut journal, 25), (2, 0, None));
    get(&mut journal, "k", "a", 30);
    assert_eq!(judged(&mut journal, 40), (2, 0, None));
    assert!(journal.has_news());
    let (operations, _, broken) = judged(&mut journal, 40 + SETTLED_US);
    assert_eq!(operations, 2);
    let broken = broken.expect("the stale read was not found");
    assert!(
        broken.contains(r#"key "k": no order explains get("k"), which got "a""#),
        "{broken}"
    );
}

#[test]
fn keys_that_others_write_are_left_out() {
    let mut journal = Journal::new(1, 100);
    put(&mut journal, "k", "a", 10);
    put(&mut journal, "k", "b", 20);
    get(&mut journal, "k", "a", 30);
    put(&mut journal, "mine", "a", 40);
    assert_eq!(judged(&mut journal, 50), (1, 0, None));
    // The announcement that another tab writes this key arrives late, but in time.
    journal.others_write([hash("k")]);
    assert_eq!(judged(&mut journal, 50 + SETTLED_US), (1, 3, None));
    assert!(!journal.has_news());
}

#[test]
fn a_value_that_was_never_seen_is_unexplained() {
    let after_a_write = |journal: &mut Journal| put(journal, "k", "a", 10);
    let after_another_value = |journal: &mut Journal| get(journal, "k", "before", 10);
    let after_no_value = |journal: &mut Journal| get_nothing(journal, "k", 10);
    for begin in [after_a_write, after_another_value, after_no_value] {
        let mut journal = Journal::new(1, 100);
        put(&mut journal, "other", "a", 0);
        begin(&mut journal);
        get(&mut journal, "k", "theirs", 20);
        get(&mut journal, "k", "theirs", 30);
        assert!(!is_reported(&mut journal));
        let unexplained = Unexplained {
            key: "k".to_owned(),
            value: value("theirs"),
        };
        assert_eq!(journal.standing().unexplained, Some(unexplained));
        assert_eq!(journal.standing().is_linearizable(), None);
    }
}

#[test]
fn an_announced_write_explains_a_new_value() {
    let mut journal = Journal::new(1, 100);
    put(&mut journal, "mine", "a", 0);
    put(&mut journal, "k", "a", 10);
    get(&mut journal, "k", "theirs", 20);
    judged(&mut journal, 30);
    journal.others_write([hash("k")]);
    assert_eq!(judged(&mut journal, 30 + SETTLED_US), (1, 2, None));
    assert_eq!(journal.standing().is_linearizable(), Some(true));
}

#[test]
fn nothing_passes_until_something_is_checked() {
    let mut journal = Journal::new(1, 100);
    assert_eq!(journal.standing().is_linearizable(), None);
    journal.others_write([hash("shared")]);
    put(&mut journal, "shared", "a", 0);
    assert_eq!(judged(&mut journal, 5), (0, 1, None));
    assert_eq!(journal.standing().is_linearizable(), None);
    get(&mut journal, "k", "before", 10);
    put(&mut journal, "k", "a", 20);
    assert_eq!(judged(&mut journal, 25), (2, 1, None));
    assert_eq!(journal.standing().is_linearizable(), Some(true));
}

fn get_nothing(journal: &mut Journal, key: &str, at: u64) {
    let number = journal.invoked(at, key, Call::Get).expect("no room");
    journal.returned(number, at + 1, Return::Value(None), None);
}

fn is_reported(journal: &mut Journal) -> bool {
    judged(journal, 100);
    judged(journal, 100 + SETTLED_US).2.is_some()
}

#[test]
fn a_lost_overwrite_is_a_violation() {
    let mut journal = Journal::new(1, 100);
    get(&mut journal, "k", "old", 1);
    put(&mut journal, "k", "new", 10);
    get(&mut journal, "k", "old", 20);
    assert!(is_reported(&mut journal));
}

/// A tab has sent a delete and was closed. The delete commits between two reads of the next tab.
#[test]
fn a_write_from_before_the_first_own_one_may_explain_a_change() {
    for has_written in [false, true] {
        let mut journal = Journal::new(1, 100);
        if has_written {
            put(&mut journal, "other", "a", 0);
        }
        get(&mut journal, "k", "before", 10);
        put(&mut journal, "other", "b", 20);
        get_nothing(&mut journal, "k", 30);
        assert_eq!(is_reported(&mut journal), has_written);
    }
}

#[test]
fn a_revision_of_another_client_may_explain_a_missing_key() {
    for (own_up_to, is_violation) in [(6, false), (7, true)] {
        let mut journal = Journal::new(1, 100);
        put(&mut journal, "k", "a", 10);
        get_nothing(&mut journal, "k", 20);
        journal.set_revisions(Revisions {
            seen: 7,
            own_up_to: 5,
        });
        judged(&mut journal, 100);
        // Revisions after the contradiction can't explain it.
        journal.set_revisions(Revisions { seen: 9, own_up_to });
        assert_eq!(is_reported(&mut journal), is_violation);
    }
}

#[test]
fn writes_must_come_in_the_order_of_the_log() {
    let mut journal = Journal::new(1, 100);
    for (key, at, index) in [("a", 10, 7), ("b", 20, 6)] {
        let call = Call::Put { value: value("x") };
        let number = journal.invoked(at, key, call).expect("no room");
        let position = Some(Position { index, term: 2 });
        journal.returned(number, at + 1, Return::Put, position);
    }
    let (_, _, broken) = judged(&mut journal, 30);
    assert!(broken.is_some_and(|it| it.starts_with("the log: put(\"b\"")));
}

/// A client runs for a long time. Many of its operations are in progress at once, and some get no
/// answer. The store is correct, so the journal must never report a contradiction, no matter what
/// it forgets and when. It must also stay within its limit.
#[test]
fn forgetting_causes_no_false_contradictions() {
    for seed in 0..30 {
        let mut rng = Rng::with_seed(seed);
        let room = rng.usize(20..200);
        let mut journal = Journal::new(1, room);
        let mut copy = std::collections::HashMap::<String, Bytes>::new();
        // Operations that took effect, with the time at which they return.
        let mut under_way: Vec<(u64, u64, Return)> = Vec::new();
        let mut late: Vec<(u64, String, Bytes)> = Vec::new();
        for now in (0..60_000).step_by(10) {
            under_way.sort_by_key(|(at, ..)| std::cmp::Reverse(*at));
            while under_way.last().is_some_and(|(at, ..)| *at <= now) {
                if let Some((at, number, answer)) = under_way.pop() {
                    journal.returned(number, at, answer, None);
                }
            }
            late.retain(|(at, key, value)| {
                if *at <= now {
                    copy.insert(key.clone(), value.clone());
                }
                *at > now
            });
            let key = format!("k{}", rng.u32(0..3));
            let written = value(&now.to_string());
            let (call, answer) = if rng.bool() {
                (Call::Get, Return::Value(copy.get(&key).cloned()))
            } else {
                let call = Call::Put {
                    value: written.clone(),
                };
                (call, Return::Put)
            };
            let is_put = call != Call::Get;
            let Some(number) = journal.invoked(now - rng.u64(0..5).min(now), &key, call) else {
                // There was no room, so the journal leaves out this key from now on.
                if is_put {
                    copy.insert(key, written);
                }
                continue;
            };
            if is_put && rng.u32(0..20) == 0 {
                late.push((now + rng.u64(0..20_000), key, written));
                continue;
            }
            if is_put {
                copy.insert(key, written);
            }
            under_way.push((now + rng.u64(1..100), number, answer));
            if rng.u32(0..10) == 0 {
                while journal.judge(now, 100) {}
            }
            assert!(journal.operations().count() <= room);
        }
        let (judged, left_out, broken) = judged(&mut journal, u64::MAX / 2);
        assert_eq!(broken, None, "seed {seed}");
        assert_eq!(journal.standing().unexplained, None, "seed {seed}");
        assert!(
            judged + left_out > 4_000,
            "seed {seed}: {judged} checked, {left_out} left out"
        );
    }
}

#[test]
fn a_history_is_exported_for_jepsen() {
    let mut journal = Journal::new(0x1c4, 100);
    let call = Call::Put {
        value: value("a\"\n"),
    };
    let written = journal.invoked(1, "k", call).expect("no room");
    let read = journal.invoked(2, "k", Call::Get).expect("no room");
    let position = Some(Position { index: 7, term: 2 });
    journal.returned(written, 4, Return::Put, position);
    journal.returned(read, 5, Return::Value(None), None);
    let deleted = journal.invoked(6, "k", Call::Delete).expect("no room");
    journal.returned(deleted, 7, Return::Deleted { existed: true }, None);
    let swap = Call::Cas {
        expected: None,
        value: value("ü"),
    };
    let swapped = journal.invoked(8, "k", swap.clone()).expect("no room");
    journal.returned(swapped, 9, Return::Swapped(false), None);
    journal.invoked(9, "k", swap).expect("no room");
    let operations: Vec<_> = journal.operations().cloned().collect();
    let expected = r#"{:process 29622272, :type :invoke, :f :write, :value ["k" "a\"\n"], :time 1000, :client "1c4"}
{:process 29622273, :type :invoke, :f :read, :value ["k" nil], :time 2000, :client "1c4"}
{:process 29622272, :type :ok, :f :write, :value ["k" "a\"\n"], :time 4000, :client "1c4", :log-index 7, :log-term 2}
{:process 29622273, :type :ok, :f :read, :value ["k" nil], :time 5000, :client "1c4"}
{:process 29622272, :type :invoke, :f :write, :value ["k" nil], :time 6000, :client "1c4"}
{:process 29622272, :type :ok, :f :write, :value ["k" nil], :time 7000, :client "1c4", :existed true}
{:process 29622272, :type :invoke, :f :cas, :value ["k" [nil "ü"]], :time 8000, :client "1c4"}
{:process 29622273, :type :invoke, :f :cas, :value ["k" [nil "ü"]], :time 9000, :client "1c4"}
{:process 29622272, :type :fail, :f :cas, :value ["k" [nil "ü"]], :time 9000, :client "1c4"}
{:process 29622273, :type :info, :f :cas, :value ["k" [nil "ü"]], :time 9000, :client "1c4"}
"#;
    assert_eq!(edn::write(&operations, 1_000), expected);
}
