//! Reads numbers as people type them: with a decimal comma or point; with spaces, commas, points or
//! apostrophes between thousands; with a unit; and in the digits of their keyboard.
//!
//! "1,500" means 1.5 to some people and 1500 to others. If a field could take either, it asks.

use std::ops::RangeInclusive;

/// Names of units, each with its size in the field's own unit.
pub type Units = &'static [(&'static str, f64)];

pub const COUNT: Units = &[];
pub const ENTRIES: Units = &[("entries", 1.0), ("entry", 1.0), ("k", 1e3)];
pub const PERCENT: Units = &[("%", 1.0), ("percent", 1.0)];
pub const MS: Units = &[
    ("ms", 1.0),
    ("µs", 1e-3),
    ("us", 1e-3),
    ("s", 1e3),
    ("sec", 1e3),
    ("secs", 1e3),
    ("second", 1e3),
    ("seconds", 1e3),
    ("msec", 1.0),
    ("milliseconds", 1.0),
    ("min", 6e4),
];
pub const SECONDS: Units = &[
    ("s", 1.0),
    ("sec", 1.0),
    ("second", 1.0),
    ("seconds", 1.0),
    ("ms", 1e-3),
    ("min", 60.0),
];
pub const BYTES: Units = &[
    ("b", 1.0),
    ("byte", 1.0),
    ("bytes", 1.0),
    ("kb", 1e3),
    ("mb", 1e6),
    ("gb", 1e9),
    ("kib", 1024.0),
    ("mib", 1_048_576.0),
    ("gib", 1_073_741_824.0),
];

/// The zeros of other digits that keyboards type: Arabic, Persian, Devanagari, full-width.
const ZEROS: [char; 4] = ['٠', '۰', '०', '０'];

/// A number within `range`.
///
/// # Errors
/// A sentence if the text can mean two numbers within the range, or `None` if it means none.
pub fn decimal(
    typed: &str,
    units: Units,
    range: &RangeInclusive<f64>,
) -> Result<f64, Option<String>> {
    let (meanings, scale) = meanings(typed, units).ok_or(None)?;
    choose(typed, meanings, scale, |n| range.contains(&n))
}

/// A whole number within `range`. Here, "1,500" and "1.500" both mean 1500.
///
/// # Errors
/// As [`decimal`].
pub fn whole(
    typed: &str,
    units: Units,
    range: &RangeInclusive<u64>,
) -> Result<u64, Option<String>> {
    let (mut meanings, scale) = meanings(typed, units).ok_or(None)?;
    if scale == 1.0 {
        meanings.truncate(1);
    }
    let fits = |n: f64| n.fract() == 0.0 && n >= 0.0 && range.contains(&(n as u64));
    choose(typed, meanings, scale, fits).map(|n| n as u64)
}

fn choose(
    typed: &str,
    meanings: Vec<f64>,
    scale: f64,
    fits: impl Fn(f64) -> bool,
) -> Result<f64, Option<String>> {
    // In binary, 2.01 × 1000 isn't whole.
    let scaled = |n: f64| {
        if scale > 1.0 {
            (n * scale * 1e6).round() / 1e6
        } else {
            n * scale
        }
    };
    let fitting: Vec<f64> = meanings.into_iter().filter(|n| fits(scaled(*n))).collect();
    match fitting[..] {
        [] => Err(None),
        [one] => Ok(scaled(one)),
        [thousands, fraction, ..] => Err(Some(format!(
            "“{}” can mean {} or {thousands}. Type one of these.",
            typed.trim(),
            plain(fraction),
        ))),
    }
}

/// Writes a number so that it has only one meaning when typed: "1.2340" for 1.234.
fn plain(n: f64) -> String {
    let text = n.to_string();
    let fraction = text.split_once('.').map_or(0, |(_, digits)| digits.len());
    match fraction {
        3 => text + "0",
        _ => text,
    }
}

/// The possible meanings of a text, thousands first, and the factor of its unit.
fn meanings(typed: &str, units: Units) -> Option<(Vec<f64>, f64)> {
    let text: String = typed.chars().filter_map(usual).collect();
    let is_part = |c: char| c.is_ascii_digit() || matches!(c, '.' | ',');
    let (start, end) = (text.find(is_part)?, text.rfind(is_part)? + 1);
    let (before, number, after) = (&text[..start], &text[start..end], &text[end..]);
    let (sign, before) = match before.trim().strip_prefix('-') {
        Some(rest) => (-1.0, rest),
        None => (1.0, before.trim().trim_start_matches('+')),
    };
    // "50 %", and "%50" as in Turkish.
    let unit = format!("{}{}", before.trim(), after.trim()).to_ascii_lowercase();
    let scale = match unit.as_str() {
        "" => 1.0,
        unit => units.iter().find(|(word, _)| *word == unit)?.1,
    };
    let found = read(number);
    (!found.is_empty()).then_some((found, sign * scale))
}

/// The character as programs write it, or `None` if it has no width.
fn usual(c: char) -> Option<char> {
    let digit = ZEROS.into_iter().find_map(|zero| {
        let value = u32::from(c).checked_sub(u32::from(zero))?;
        char::from_digit(value, 10)
    });
    Some(match c {
        _ if digit.is_some() => return digit,
        '，' | '٫' | '،' => ',',
        '．' => '.',
        '’' | '٬' => '\'',
        '−' => '-',
        '％' | '٪' => '%',
        'μ' => 'µ',
        '_' | '\u{200b}'..='\u{200f}' | '\u{061c}' | '\u{feff}' => return None,
        c if c.is_whitespace() => ' ',
        c => c,
    })
}

/// The possible meanings of digits and separators, thousands first.
fn read(number: &str) -> Vec<f64> {
    if !number.contains(|c: char| c.is_ascii_digit()) {
        return vec![];
    }
    // 1e3, as in scripts.
    if number.contains(['e', 'E']) {
        return tabraft::decimal::parse(number).into_iter().collect();
    }
    let grouped = joined(number).filter(|digits| number == digits || !digits.starts_with('0'));
    let split = number.rfind(['.', ',']).and_then(|at| {
        let (whole, fraction) = (&number[..at], &number[at + 1..]);
        let point = &number[at..=at];
        let digits = fraction.bytes().all(|byte| byte.is_ascii_digit());
        let whole = joined(whole).filter(|_| digits && !whole.contains(point))?;
        Some(format!("0{whole}.{fraction}0"))
    });
    let found = [grouped, split].into_iter().flatten();
    found
        .filter_map(|text| tabraft::decimal::parse(&text))
        .collect()
}

/// The digits without thousands separators, if there are no other separators.
fn joined(number: &str) -> Option<String> {
    let Some(separator) = number.chars().find(|c| !c.is_ascii_digit()) else {
        return Some(number.to_owned());
    };
    if !matches!(separator, ' ' | ',' | '.' | '\'') {
        return None;
    }
    let groups: Vec<&str> = number.split(separator).collect();
    let (first, rest) = groups.split_first()?;
    let (last, between) = rest.split_last()?;
    // In India, all groups but the last have two digits.
    let even = |size: usize| between.iter().all(|group| group.len() == size);
    let right = matches!(first.len(), 1..=3) && last.len() == 3 && (even(3) || even(2));
    let digits = groups.concat();
    (right && digits.bytes().all(|byte| byte.is_ascii_digit())).then_some(digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fraction_stands_behind_a_comma_or_a_point() {
        for (typed, wanted) in [
            ("0.5", 0.5),
            ("0,5", 0.5),
            (" 1,5 ms", 1.5),
            (",5", 0.5),
            ("5,", 5.0),
            ("1500", 1_500.0),
            ("1 500,5", 1_500.5),
            ("1\u{202f}500", 1_500.0),
            ("1,500.5", 1_500.5),
            ("1.500,25", 1_500.25),
            ("1’500.5", 1_500.5),
            ("12,34,567", 1_234_567.0),
            ("1234,567", 1_234.567),
            // Numbers with thousands don't begin with 0.
            ("0,125", 0.125),
            ("0.500", 0.5),
            ("2 s", 2_000.0),
            ("+1.50 min", 90_000.0),
            ("250µs", 0.25),
            ("1e3", 1_000.0),
            ("１，５", 1.5),
            ("١٫٥", 1.5),
            ("۲۰۰", 200.0),
            ("\u{200e}7\u{200f}", 7.0),
        ] {
            assert_eq!(decimal(typed, MS, &(0.0..=2e6)), Ok(wanted), "{typed}");
        }
        for typed in ["50 %", "50%", "%50", "٥٠٪", "50 percent"] {
            assert_eq!(decimal(typed, PERCENT, &(0.0..=100.0)), Ok(50.0), "{typed}");
        }
    }

    #[test]
    fn what_is_no_number_is_not_guessed() {
        for typed in [
            "", " ", "soon", "5 5", "1.2.3", "1,2,3", "1..5", "1.5,", ".", "5 kg", "5 %", "-5",
            "NaN", "inf", "0x10", "1 5,5", "ms", "1,50,0", "1e999", "1-5", "5 - 6",
        ] {
            assert_eq!(decimal(typed, MS, &(0.0..=6e4)), Err(None), "{typed}");
        }
    }

    #[test]
    fn a_number_with_two_meanings_is_asked_about() {
        let said = |typed| decimal(typed, MS, &(0.0..=6e4)).unwrap_err();
        let wanted = "“1,500” can mean 1.5 or 1500. Type one of these.";
        assert_eq!(said("1,500").as_deref(), Some(wanted));
        let wanted = "“1.234” can mean 1.2340 or 1234. Type one of these.";
        assert_eq!(said("1.234").as_deref(), Some(wanted));
        assert_eq!(decimal("1.2340", MS, &(0.0..=6e4)), Ok(1.234));
        // The field takes only one of the meanings.
        assert_eq!(decimal("1,500", PERCENT, &(0.0..=100.0)), Ok(1.5));
        assert_eq!(decimal("1,500", MS, &(100.0..=6e4)), Ok(1_500.0));
    }

    #[test]
    fn a_whole_number_has_no_fraction() {
        for (typed, wanted) in [
            ("1,000", Ok(1_000)),
            ("1.000", Ok(1_000)),
            ("12 345 entries", Ok(12_345)),
            ("1_000", Ok(1_000)),
            ("1,5", Err(None)),
            ("1.5", Err(None)),
            ("-1", Err(None)),
            ("99999999999999999999", Err(None)),
        ] {
            assert_eq!(whole(typed, ENTRIES, &(0..=1 << 40)), wanted, "{typed}");
        }
        assert_eq!(whole("64 MiB", BYTES, &(0..=1 << 30)), Ok(64 << 20));
        assert_eq!(whole("1,5 kB", BYTES, &(0..=1 << 30)), Ok(1_500));
        assert!(matches!(
            whole("1,500 kB", BYTES, &(0..=1 << 30)),
            Err(Some(_))
        ));
    }
}
