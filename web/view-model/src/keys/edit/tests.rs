use fastrand::Rng;
use tabraft::kv::page::{Row, Values};

use super::*;
use crate::keys::cells;

/// Each of these is one character in a text field. Together they cover what rows and fields treat specially.
const CHARACTERS: &[&str] = &[
    "a", "0", "x", " ", "\t", "\0", "\n", "\r\n", "ä", "…", "😀", "\u{feff}", "\u{2028}",
];

fn stored(key: &[u8], value: &[u8]) -> (Bytes, Bytes) {
    (key.to_vec().into(), value.to_vec().into())
}

fn pair((key, value): &(Bytes, Bytes)) -> Pair {
    (*cells::pair(&Row::new(key.clone(), value, Values::Previews))).clone()
}

fn random_characters(rng: &mut Rng, count: usize) -> Vec<&'static str> {
    (0..count)
        .map(|_| CHARACTERS[rng.usize(..CHARACTERS.len())])
        .collect()
}

/// Mostly text, of lengths on both sides of what a row shows. Some of it only looks like hexadecimal, and some is binary.
fn random_bytes(rng: &mut Rng, lengths: &[usize]) -> Vec<u8> {
    let count = lengths[rng.usize(..lengths.len())];
    let text = random_characters(rng, count).concat().into_bytes();
    match rng.u8(..12) {
        0 => [b"0xff", &text[..]].concat(),
        1 => [&text[..], b"\xff"].concat(),
        2 => [b"\ra", &text[..]].concat(),
        _ => text,
    }
}

/// What the HTML standard lets a `textarea` return for the text that it was given.
fn textarea(text: &str) -> String {
    text.replace("\r\n", "\n").replace('\r', "\n")
}

/// The same for an `input`.
fn input(text: &str) -> String {
    text.replace(['\r', '\n'], "")
}

/// Types or deletes at random places, and checks after each edit that the value differs by exactly that edit.
fn edit_at_random(rng: &mut Rng, mut value: String, seed: u64) {
    let mut expected: Vec<String> = Vec::new();
    for character in value.chars() {
        match expected.last_mut() {
            Some(last) if last == "\r" => last.push(character),
            _ => expected.push(character.into()),
        }
    }
    for _ in 0..8 {
        let start = rng.usize(..=expected.len());
        let count = rng.usize(..4);
        let cursor = if rng.bool() {
            expected.drain(start..expected.len().min(start + count));
            start
        } else {
            let typed = random_characters(rng, count).into_iter().map(textarea);
            expected.splice(start..start, typed);
            start + count
        };
        let cursor = textarea(&expected[..cursor].concat())
            .encode_utf16()
            .count();
        value = edited(&value, &textarea(&expected.concat()), cursor as u32);
        assert_eq!(value, expected.concat(), "seed {seed}");
    }
}

#[test]
fn any_row_goes_into_the_form_and_back_with_only_the_typed_changes() {
    let mut obstacles = Vec::new();
    let mut long_values = 0;
    for seed in 0..4_000 {
        let rng = &mut Rng::with_seed(seed);
        let key = random_bytes(rng, &[1, 2, 5]);
        let value = random_bytes(rng, &[0, 3, 20, VALUE_SHOWN, VALUE_SHOWN + 1, 600]);
        let present = [stored(b"other", b"1"), stored(&key, &value)];
        let row = pair(&present[1]);
        for known in [&present[..], &[]] {
            if let Ok(deleted) = key_of(&row, known) {
                assert_eq!(deleted.as_bytes(), key, "seed {seed}");
            }
            match editable(&row, known) {
                Ok(form) => {
                    assert_eq!(input(&form.key).as_bytes(), key, "seed {seed}");
                    assert_eq!(form.value.as_bytes(), value, "seed {seed}");
                    assert_eq!(field_text(&form.value), textarea(&form.value));
                    long_values += usize::from(is_long(&form.value));
                    edit_at_random(rng, form.value, seed);
                }
                Err(obstacle) => {
                    let is_true = match obstacle {
                        Obstacle::BinaryKey => str::from_utf8(&key).is_err(),
                        Obstacle::LineBreakInKey => key.contains(&b'\n') || key.contains(&b'\r'),
                        Obstacle::BinaryValue => str::from_utf8(&value).is_err(),
                        Obstacle::CarriageReturn => value.starts_with(b"\ra"),
                        Obstacle::NotRecorded => known.is_empty(),
                    };
                    assert!(is_true, "seed {seed}: {obstacle:?}");
                    if !obstacles.contains(&obstacle) {
                        obstacles.push(obstacle);
                    }
                }
            }
        }
    }
    assert_eq!(obstacles.len(), 5, "{obstacles:?}");
    assert!(long_values > 100, "{long_values}");
}

#[test]
fn a_binary_key_is_not_mistaken_for_the_text_that_looks_like_it() {
    let both = [stored(b"0xff", b"text"), stored(b"\xff", b"binary")];
    assert_eq!(key_of(&pair(&both[1]), &both), Err(Obstacle::BinaryKey));
    assert_eq!(key_of(&pair(&both[0]), &both[..1]), Ok("0xff"));
}

/// Pasting over a selection replaces text, and undoing an edit can leave the cursor anywhere.
#[test]
fn line_endings_outside_of_a_replacement_stay_wherever_the_cursor_is() {
    for cursor in 0..12 {
        assert_eq!(
            edited("a\r\nb\r\nc\r\n", "a\nä\nc\n", cursor),
            "a\r\nä\r\nc\r\n"
        );
        assert_eq!(edited("a\r\nb", "x\ny", cursor), "x\ny");
    }
}

#[test]
fn only_a_value_that_is_mostly_out_of_view_gets_a_remark() {
    let remark = |value: &str| {
        let present = [stored(b"k", value.as_bytes())];
        editable(&pair(&present[0]), &present).ok()?.remark()
    };
    assert_eq!(remark("apple"), None);
    assert!(remark("a\nb\n").is_some_and(|text| text.contains("4 B in 3 lines")));
    assert!(remark(&"x".repeat(300)).is_some_and(|text| text.contains("300 B in 1 line")));
}

#[test]
fn a_value_from_the_past_comes_with_a_warning() {
    let form = editable(&pair(&stored(b"k", b"old")), &[]).expect("the row has the whole value");
    assert!(
        form.remark()
            .is_some_and(|text| text.contains("replaces the present value"))
    );
}
