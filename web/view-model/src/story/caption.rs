//! The emphasis and the direction of a caption, in any language.

/// The parts of a caption. Every second one was between asterisks. An asterisk within a formula stays.
pub fn parts(caption: &str) -> Vec<&str> {
    let is_in_word = |sign: char| sign.is_ascii_alphanumeric() || sign == ')';
    let (mut parts, mut begin, mut open) = (Vec::new(), 0, None);
    for (at, _) in caption.match_indices('*') {
        let (before, after) = (&caption[..at], &caption[at + 1..]);
        match open {
            Some(first) if at > first + 1 && !before.ends_with(char::is_whitespace) => {
                parts.extend([&caption[begin..first], &caption[first + 1..at]]);
                (begin, open) = (at + 1, None);
            }
            _ if !before.ends_with(is_in_word) && !after.starts_with(char::is_whitespace) => {
                open = Some(at)
            }
            _ => {}
        }
    }
    parts.push(&caption[begin..]);
    parts
}

/// For the attribute `dir`. Its value `auto` only looks at the first letter, which can be the x of `x = 1`.
pub fn direction(text: &str) -> &'static str {
    let is_right_to_left = |sign| matches!(sign, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}');
    if text.contains(is_right_to_left) {
        "rtl"
    } else {
        "ltr"
    }
}

#[test]
fn only_pairs_around_words_are_emphasis() {
    for plain in [
        "With 2*f + 1 nodes",
        "2*f and 3*f",
        "2 * f * 3",
        "*",
        "a ** b",
        "*open",
    ] {
        assert_eq!(parts(plain), [plain]);
    }
    assert_eq!(
        parts("2*f + 1 is a *large majority*."),
        ["2*f + 1 is a ", "large majority", "."]
    );
    assert_eq!(parts("これは*任期*です"), ["これは", "任期", "です"]);
    assert_eq!(
        [direction("x = 1 נשמר"), direction("wählt")],
        ["rtl", "ltr"]
    );
}
