//! Reads decimal numbers.

/// Accepts what `str::parse` does, except for the words `inf` and `NaN`.
pub fn parse(text: &str) -> Option<f64> {
    let has_digits = text.contains(|sign: char| sign.is_ascii_digit());
    text.parse().ok().filter(|_| has_digits)
}

#[test]
fn words_are_no_numbers() {
    assert_eq!(
        ["-1.5e2", "inf", "NaN"].map(parse),
        [Some(-150.0), None, None]
    );
}
