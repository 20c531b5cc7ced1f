//! Keeps keys and values in right-to-left scripts from changing the order of the text around them.
//! Otherwise, a Hebrew key with the value 42 is drawn with the value first.
//!
//! This is for commands and sentences that were put together elsewhere, such as in a worker or a
//! saved run. Call it once, just before drawing.

use super::invisible;

/// What stands between keys, values and other words.
const SEPARATORS: [char; 5] = ['“', '”', '"', '=', '\n'];

/// Puts Unicode's isolates around right-to-left text, and gives signs to the characters that
/// override a direction. Other text is unchanged.
pub fn isolated(text: &str) -> String {
    if text.chars().any(|c| is_right_to_left(c) || is_override(c)) {
        isolate_fields(text)
    } else {
        text.to_owned()
    }
}

fn isolate_fields(text: &str) -> String {
    let signed = text.chars().map(|c| {
        if is_override(c) {
            invisible::plain(&c.to_string())
        } else {
            c.to_string()
        }
    });
    let signed: String = signed.collect();
    signed
        .split_inclusive(SEPARATORS)
        .map(isolate_field)
        .collect()
}

/// Digits and signs belong to the isolate, unless they are between it and English words.
fn isolate_field(field: &str) -> String {
    let (Some(first), Some(last)) = (field.find(is_right_to_left), field.rfind(is_right_to_left))
    else {
        return field.to_owned();
    };
    let has_english = |text: &str| text.contains(|c: char| c.is_ascii_alphabetic());
    let start = if has_english(&field[..first]) {
        field[..first].trim_end_matches(char::is_alphanumeric).len()
    } else {
        field.len() - field.trim_start().len()
    };
    let is_in_word = |c: char| c.is_alphanumeric() || is_right_to_left(c);
    let end = if has_english(&field[last..]) {
        field.len() - field[last..].trim_start_matches(is_in_word).len()
    } else {
        field.trim_end_matches(SEPARATORS).trim_end().len()
    };
    format!(
        "{}\u{2068}{}\u{2069}{}",
        &field[..start],
        &field[start..end],
        &field[end..]
    )
}

fn is_right_to_left(c: char) -> bool {
    matches!(c, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}' | '\u{10800}'..='\u{10fff}' | '\u{1e800}'..='\u{1efff}')
}

fn is_override(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

#[test]
fn each_key_and_value_is_isolated() {
    // K and V stand for right-to-left words, so that editors show these lines in their order.
    let spelled = |text: &str| text.replace('K', "גיל").replace('V', "عمر");
    for (text, wanted) in [
        ("grüße = 42", "grüße = 42"),
        ("K = 42", "<K> = 42"),
        ("swap K2 = 5 V!", "swap <K2> = <5 V!>"),
        ("K = V, in its log", "<K> = <V>, in its log"),
        ("put “K K” = “V”", "put “<K K>” = “<V>”"),
        ("cas(\"K\", \"1\", \"V\")", "cas(\"<K>\", \"1\", \"<V>\")"),
        ("a\u{202e}b = 1", "aU+202Eb = 1"),
        ("K\u{2069}K = 1", "<KU+2069K> = 1"),
    ] {
        let wanted = wanted.replace('<', "\u{2068}").replace('>', "\u{2069}");
        assert_eq!(isolated(&spelled(text)), spelled(&wanted));
    }
}
