//! The line of data on a node's card.

use crate::text::invisible;
use model::recording::command::key_end;
use model::recording::preview::Preview;
use tabraft::text::shortened;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Strip {
    /// "x = 5, y = 4": the last written pairs that fit. They are in key order, so that they keep their places.
    pub text: String,
    /// "+2" for two other keys, or empty.
    pub more: String,
}

impl Strip {
    pub fn new(preview: &Preview, letters: usize) -> Self {
        let mut pairs = Vec::<String>::new();
        let mut best = Self::default();
        for (key, value) in &preview.pairs {
            let more = more(preview.keys.saturating_sub(pairs.len() as u64 + 1));
            let room = letters.saturating_sub(more.len() + usize::from(!more.is_empty()));
            let (key, value) = (quoted(key), quoted(value));
            let pair = format!("{key} = {value}");
            pairs.insert(pairs.partition_point(|other| *other < pair), pair);
            let text = pairs.join(", ");
            if text.chars().count() <= room {
                best = Self { text, more };
            } else if pairs.len() == 1 {
                best = Self {
                    text: squeezed(&key, &value, room),
                    more,
                };
            }
        }
        best
    }
}

fn more(keys: u64) -> String {
    match keys {
        0 => String::new(),
        1..1_000 => format!("+{keys}"),
        1_000..1_000_000 => format!("+{}k", keys / 1_000),
        _ => format!("+{}M", keys / 1_000_000),
    }
}

/// One pair must not look like two.
pub(crate) fn quoted(text: &str) -> String {
    let plain = invisible::plain(text);
    if text.is_empty() || text.contains('=') {
        format!("“{plain}”")
    } else {
        plain
    }
}

/// Keeps the end of the key, where similar keys differ, and the beginning of the value.
fn squeezed(key: &str, value: &str, letters: usize) -> String {
    let room = letters.saturating_sub(" = ".len()).max(4);
    let [key_length, value_length] = [key, value].map(|text| text.chars().count());
    if key_length + "=".len() + value_length <= letters {
        return format!("{key}={value}");
    }
    let for_key = key_length.min(room - value_length.min(room / 2));
    let key = key_end(key, for_key - usize::from(key_length > for_key));
    let for_value = room - for_key;
    let value = shortened(value, for_value - usize::from(value_length > for_value));
    format!("{key} = {value}")
}

#[test]
fn the_last_written_pairs_that_fit_are_shown_and_the_others_counted() {
    let strip = |pairs: &[(&str, &str)], keys| {
        let pairs = pairs
            .iter()
            .map(|&(key, value)| (key.into(), value.into()))
            .collect();
        let Strip { text, more } = Strip::new(
            &Preview {
                pairs,
                keys,
                ..Preview::default()
            },
            16,
        );
        text + &more
    };
    assert_eq!(strip(&[], 0), "");
    assert_eq!(strip(&[("greeting", "hola")], 2), "greeting=hola+1");
    assert_eq!(strip(&[("y", "4"), ("x", "5")], 2), "x = 5, y = 4");
    assert_eq!(
        strip(&[("z", "1"), ("y", "4"), ("x", "5")], 3),
        "y = 4, z = 1+1"
    );
    assert_eq!(strip(&[("experiment/full", "1")], 2_500), "…nt/full = 1+2k");
    assert_eq!(strip(&[("é", "a very long value")], 1), "é = a very long…");
    assert_eq!(strip(&[("x", "5, y = 4")], 1), "x = “5, y = 4”");
    assert_eq!(strip(&[("a\n", "")], 1), "a↵ = “”");
}
