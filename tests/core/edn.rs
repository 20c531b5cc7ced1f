//! Histories as files: what is written can be read again, and no text makes the reader fail in another way than
//! with an error.

use bytes::Bytes;
use proptest::prelude::*;
use tabraft::check::edn;
use tabraft::check::linear::{Call, Operation, Position, Return, Returned, Verdict, check};

fn value() -> impl Strategy<Value = Bytes> {
    any::<String>().prop_map(Bytes::from)
}

fn operation() -> impl Strategy<Value = Operation> {
    let position = (any::<u32>(), any::<u32>()).prop_map(|(index, term)| Position {
        index: index.into(),
        term: term.into(),
    });
    let call = prop_oneof![
        value().prop_map(|value| (Call::Put { value }, Return::Put)),
        any::<bool>().prop_map(|existed| (Call::Delete, Return::Deleted { existed })),
        (proptest::option::of(value()), value(), any::<bool>()).prop_map(
            |(expected, value, swapped)| (Call::Cas { expected, value }, Return::Swapped(swapped))
        ),
        proptest::option::of(value()).prop_map(|value| (Call::Get, Return::Value(value))),
    ];
    let times = (0..1_000u64, proptest::option::of(1..100u64));
    (0..3u64, any::<String>(), call, times, position).prop_map(
        |(client, key, (call, answer), (invoked, took), position)| Operation {
            client,
            key,
            returned: took.map(|took| Returned {
                at: invoked + took,
                position: (call != Call::Get).then_some(position),
                answer,
            }),
            call,
            invoked,
        },
    )
}

/// Keys, calls and answers in an order that doesn't depend on time.
fn content<'a>(operations: impl IntoIterator<Item = &'a Operation>) -> Vec<String> {
    let answer = |it: &Operation| {
        it.returned
            .as_ref()
            .map(|it| (it.answer.clone(), it.position))
    };
    let mut all: Vec<String> = operations
        .into_iter()
        // A read without an answer says nothing.
        .filter(|it| it.returned.is_some() || it.call != Call::Get)
        .map(|it| format!("{:?} {:?} {:?}", it.key, it.call, answer(it)))
        .collect();
    all.sort();
    all
}

proptest! {
    #[test]
    fn what_is_written_is_read(operations in proptest::collection::vec(operation(), 1..20)) {
        let text = edn::write(&operations, 1_000);
        match edn::read(&text) {
            Ok(read) => prop_assert_eq!(content(&read.operations), content(&operations)),
            Err(error) => prop_assert!(false, "{}\n{}", error, text),
        }
    }

    #[test]
    fn no_text_makes_the_reader_panic(
        text in "([\\[\\](){}#_;:,\"\\\\ \na1]|nil|null|:f |:read |:type |:ok |:invoke |:process |\"process\":)*",
        typed in any::<String>(),
    ) {
        if let Ok(mut read) = edn::read("0 :invoke :write 1") {
            read.begin_with(read.value_of(&typed).as_ref());
        }
        let _ = edn::read(&text);
    }
}

#[test]
fn remarks_are_understood() {
    let shared = ["a \"quoted\" key".to_owned(), "other".to_owned()];
    let remarks = edn::remarks("demo", 0.25, &shared);
    let put = |key: &str| Operation {
        client: 1,
        key: key.to_owned(),
        call: Call::Put {
            value: Bytes::from_static(b"1"),
        },
        invoked: 1,
        returned: None,
    };
    let text = remarks + &edn::write(&[put("mine"), put(&shared[0])], 1_000);
    let read = edn::read(&text).expect("unreadable");
    assert_eq!(read.shared_keys, 1);
    assert_eq!(read.operations.len(), 1);
    assert_eq!(read.operations[0].key, "mine");
}

/// The operations of a history as people write them: process, type, function and value.
type Lines<'a> = &'a [(&'a str, &'a str, &'a str, &'a str)];

/// Two clients write and read two keys. Seen as one register, the history would make no sense.
const TWO_KEYS: Lines = &[
    ("0", "invoke", "write", "[\"x\" 1]"),
    ("0", "ok", "write", "[\"x\" 1]"),
    ("1", "invoke", "write", "[\"y\" 2]"),
    ("1", "ok", "write", "[\"y\" 2]"),
    ("0", "invoke", "read", "[\"x\" nil]"),
    ("0", "ok", "read", "[\"x\" 1]"),
];

fn edn_of(lines: Lines) -> String {
    let line = |(process, kind, f, value): &(&str, &str, &str, &str)| {
        format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n")
    };
    lines.iter().map(line).collect()
}

/// Whether a history is linearizable.
fn is_linearizable(text: &str) -> bool {
    let read = edn::read(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    match check(&read.operations, read.initial, 1_000_000) {
        Verdict::Linearizable { .. } => true,
        Verdict::NotLinearizable { .. } => false,
        Verdict::TooHard { .. } => panic!("too hard:\n{text}"),
    }
}

#[test]
fn keys_are_found_wherever_they_are() {
    let pairs = edn_of(TWO_KEYS);
    let beside = pairs
        .replace(":value [\"x\" ", ":key \"x\", :value ")
        .replace(":value [\"y\" ", ":key \"y\", :value ")
        .replace("]}", "}");
    let json = pairs
        .replace("{:process ", "{\"process\": ")
        .replace(":type :", "\"type\": \"")
        .replace(", :f :", "\", \"f\": \"")
        .replace(", :value ", "\", \"value\":")
        .replace("\" ", "\",")
        .replace("nil", "null");
    let array = format!("[\n{}]", json.trim_end().replace("}\n", "},\n"));
    let words = TWO_KEYS
        .iter()
        .map(|(process, kind, f, value)| format!("{process}\t:{kind}\t:{f}\t{value}\n"));
    let words = words.collect::<String>()
        + "1\t:invoke\t:write\t[\"x\" 7]\n1\t:info\t:write\t[\"x\" 7]\t:timeout\n";
    for text in [&pairs, &beside, &json, &array, &words] {
        assert!(is_linearizable(text), "{text}");
        let stale = text.replacen("ok", "?", 2).replace('?', "ok");
        // The last read finds the other key's value.
        let last = stale.rfind('1').expect("no value");
        let wrong = format!("{}2{}", &stale[..last], &stale[last + 1..]);
        if text != &words {
            assert!(!is_linearizable(&wrong), "{wrong}");
        }
    }
}

#[test]
fn values_are_compared_by_what_they_are() {
    let equal = [
        ("{:a 1, :b 2}", "{:b 2, :a 1}"),
        ("4", "4N"),
        ("+4", "4"),
        ("4.0", "4.00"),
        ("#{1 2}", "#{2 1}"),
        ("(1 2)", "[1, 2]"),
        ("{:a #{1 2}}", "{:a #{2 1}}"),
    ];
    let different = [
        ("1", "\"1\""),
        (":a", "\":a\""),
        ("nil", "\"nil\""),
        ("true", "\"true\""),
        ("#{1 2}", "[1 2]"),
        ("[1 2]", "\"[1 2]\""),
        ("4", "4.0"),
    ];
    let found = |written: &str, read: &str| {
        is_linearizable(&edn_of(&[
            ("0", "invoke", "write", "\"before\""),
            ("0", "ok", "write", "\"before\""),
            ("0", "invoke", "write", written),
            ("0", "ok", "write", written),
            ("0", "invoke", "read", "nil"),
            ("0", "ok", "read", read),
        ]))
    };
    for (one, other) in equal {
        assert!(
            found(one, other) && found(other, one),
            "{one} isn't {other}"
        );
    }
    for (one, other) in different {
        assert!(!found(other, one), "{one} is {other}");
    }
}

#[test]
fn every_client_counts() {
    for process in ["\"bob\"", ":a", "-1", "n1", "18446744073709551617"] {
        let stale = [
            (process, "invoke", "write", "1"),
            (process, "ok", "write", "1"),
            ("0", "invoke", "read", "nil"),
            ("0", "ok", "read", "2"),
        ];
        assert!(!is_linearizable(&edn_of(&stale)));
        let good = edn_of(&stale).replace("value 2", "value 1");
        assert!(is_linearizable(&good), "{process} is left out");
    }
    let nemesis = edn_of(&[
        (":nemesis", "info", "cut", "nil"),
        ("0", "invoke", "write", "1"),
        ("0", "ok", "write", "1"),
    ]);
    assert!(is_linearizable(&nemesis));
}

/// Jepsen's test of etcd writes pairs of version and value.
#[test]
fn versions_are_understood() {
    let history = |key: &str, read: &str| {
        let all = edn_of(&[
            ("0", "invoke", "write", "[nil 3]"),
            ("0", "ok", "write", "[1 3]"),
            ("1", "invoke", "cas", "[nil [3 4]]"),
            ("1", "ok", "cas", "[2 [3 4]]"),
            ("0", "invoke", "write", "[nil 3]"),
            ("0", "info", "write", "[nil 3]"),
            ("1", "invoke", "read", "[nil nil]"),
            ("1", "ok", "read", read),
        ]);
        match key {
            "" => all,
            key => all
                .replace(":value ", &format!(":value [{key} "))
                .replace("]}", "]]}"),
        }
    };
    for key in ["", "7"] {
        assert!(is_linearizable(&history(key, "[2 4]")));
        assert!(is_linearizable(&history(key, "[3 3]")));
        // The value fits, but not its version.
        assert!(!is_linearizable(&history(key, "[1 3]")));
        assert!(!is_linearizable(&history(key, "[2 5]")));
    }
}

#[test]
fn lines_in_another_order_are_sorted_or_refused() {
    let of = |process: u64, events: [(&str, &str, &str, u64); 2]| {
        let lines = events.map(|(kind, f, value, n)| {
            format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}, :index {n}, :time {n}000}}\n")
        });
        lines.concat()
    };
    // The read comes first in the file, but happened last.
    let reader = of(0, [("invoke", "read", "nil", 2), ("ok", "read", "1", 3)]);
    let writer = of(1, [("invoke", "write", "1", 0), ("ok", "write", "1", 1)]);
    let joined = reader + &writer;
    assert!(is_linearizable(&joined));
    // Each file has its own indices, so the times count.
    let own = joined
        .replace(":index 2", ":index 0")
        .replace(":index 3", ":index 1");
    assert!(is_linearizable(&own));
    let without_index = joined.replace(":index", ":other");
    assert!(is_linearizable(&without_index));
    let error = edn::read(&own.replace(":time", ":other")).expect_err("the order is unclear");
    assert!(error.to_string().contains("the same :index"), "{error}");

    // Two processes take turns, and the lines go back by a minute.
    let late = |line: &str| {
        line.replace(":index", ":other")
            .replace("000}", "000000000000}")
    };
    let turns = late(&joined) + &late(&joined).replace(":process 0", ":process 2");
    let error = edn::read(&turns).expect_err("the order is unclear");
    assert!(
        error.to_string().contains("sort the lines by :time"),
        "{error}"
    );
}

#[test]
fn the_largest_numbers_are_read() {
    let max = u64::MAX;
    let text = format!(
        "{{:process {max}, :type :invoke, :f :write, :value [nil 1], :time {max}}}\n\
         {{:process {max}, :type :ok, :f :write, :value [{max} 1], :time {max}}}\n\
         {{:process 0, :type :invoke, :f :read, :value [nil nil], :time {max}}}\n\
         {{:process 0, :type :ok, :f :read, :value [{max} 1], :time {max}}}\n"
    );
    let history = edn::read(&text).expect("a history");
    let writer = &history.operations[0];
    assert_eq!(history.process_of(writer), Some(max.to_string()));
}
