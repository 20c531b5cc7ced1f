//! Undoes what other programs do to links: they escape them, encode them again, or add the punctuation around them.

use super::RUN;
use crate::lessons::story::StoryLink;
use crate::settings::Settings;

/// The most punctuation marks after a value that may come from the text around the link.
const PUNCTUATION_MAX: usize = 8;
/// How many times an address may have been escaped or encoded again.
pub const ENCODED_MAX: usize = 3;

/// Whether a text has escapes such as `%252C`, and no others but `%2B` for its spaces.
pub fn is_encoded_twice(text: &str) -> bool {
    let is_escaped = |rest: &str| matches!(rest.as_bytes(), [b'2', b'5', high, low, ..] if high.is_ascii_hexdigit() && low.is_ascii_hexdigit());
    let mut escapes = text.split('%').skip(1);
    escapes.clone().any(is_escaped)
        && escapes.all(|rest| is_escaped(rest) || rest.starts_with("2B") && !text.contains('+'))
}

pub fn is_punctuation(sign: char) -> bool {
    !sign.is_ascii_alphanumeric()
}

pub fn first_word(text: &str) -> &str {
    &text[..text.find(is_punctuation).unwrap_or(text.len())]
}

pub fn is_valid(name: &str, value: &str) -> bool {
    let mut settings = Settings::default();
    settings.simulation.story = Some(StoryLink::default());
    settings.set(name, value).is_ok()
}

/// The valid value inside the punctuation, if there is one.
pub fn without_punctuation<'a>(name: &str, value: &'a str) -> Option<&'a str> {
    // Quoted-printable mail encodes `=` as `=3D`.
    let value = value.strip_prefix("3D").unwrap_or(value);
    let mut value = value.trim_start_matches(|c: char| "\"'(<“‘«".contains(c) || c.is_whitespace());
    for _ in 0..=PUNCTUATION_MAX {
        if is_valid(name, value) {
            return Some(value);
        }
        // These separate nodes. So the link was cut off after them.
        if name == "host" && value.ends_with(',') || name == "logs" && value.ends_with('-') {
            return None;
        }
        value = value.strip_suffix(|sign: char| !sign.is_alphanumeric())?;
    }
    None
}

/// Undoes HTML's escapes and an encoded `#`. People's text is still encoded here: it has no `&` or `=`, so nothing in it matches.
pub fn unescaped(text: &str) -> String {
    let mut text = text.to_owned();
    for _ in 0..ENCODED_MAX {
        text = text
            .replace("&amp;", "&")
            .replace("&amp%3B", "&")
            .replace("&apos;", "'");
    }
    let mut parts = text.split("&#");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let escape = part.split_once(';').and_then(|(number, rest)| {
            let (digits, radix) = number
                .strip_prefix('x')
                .map_or((number, 10), |digits| (digits, 16));
            Some((char::from(u8::from_str_radix(digits, radix).ok()?), rest))
        });
        plain += &escape.map_or_else(
            || format!("&#{part}"),
            |(sign, rest)| format!("{sign}{rest}"),
        );
    }
    for name in [RUN, "question64"] {
        plain = plain.replace(&format!("%23{name}="), &format!("#{name}="));
    }
    // Where `&` wasn't escaped, HTML reads `&copy` as ©.
    plain.replace("%C2%A9=", "&copy=")
}
