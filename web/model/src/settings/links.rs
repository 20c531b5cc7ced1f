//! Repairs links that were shared by mail, chat or social media. These add parameters, encode the
//! address again, or include the punctuation that follows it.

use super::Settings;
use super::spelling::edits;

/// Prefixes of parameters that other sites add.
const PREFIXES: &[&str] = &[
    "_", "at_", "bsft_", "cf_", "cm_", "dm_", "ef_", "elq", "fb_", "ga_", "gad_", "guce", "hs",
    "hsa_", "itm_", "li_", "mc_", "mkt_", "ml_", "mtm_", "matomo_", "ns_", "nr_", "oly_", "pk_",
    "piwik_", "rb_", "ref", "s_", "sc_", "sfmc", "share", "trk", "utm", "vero_", "vscode", "wt",
];
/// Suffixes of such parameters.
const SUFFIXES: &[&str] = &[
    "braid", "campaign", "id", "medium", "source", "track", "tracking",
];
/// Complete names of such parameters.
const WHOLE: &[&str] = &[
    "action_object_map",
    "amp",
    "epik",
    "feature",
    "from",
    "guccounter",
    "igsh",
    "lang",
    "mbsy",
    "nocache",
    "output",
    "rand",
    "reload",
    "rss",
    "smtyp",
    "spm",
    "src",
    "time",
    "timestamp",
    "usg",
    "usp",
    "ved",
    "via",
    "xtor",
];
/// A value of at least this length that contains several digits is a generated token.
const TOKEN_MIN: usize = 10;
const TOKEN_DIGITS_MIN: usize = 3;
/// The most punctuation marks after a value that may come from the text around the link.
const PUNCTUATION_MAX: usize = 8;
/// How many times an address may have been encoded again.
const ENCODED_MAX: usize = 3;

/// Whether this looks like a parameter that other sites add to links.
pub fn is_added(name: &str, value: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let is_token = value.len() >= TOKEN_MIN
        && value.chars().filter(char::is_ascii_digit).count() >= TOKEN_DIGITS_MIN;
    name.len() <= 2
        || PREFIXES.iter().any(|it| name.starts_with(it))
        || SUFFIXES.iter().any(|it| name.ends_with(it))
        || WHOLE.contains(&name.as_str())
        || is_token
}

/// Undoes changes to a parameter and returns the settings with it. Returns `None` if the original
/// can't be determined.
pub fn mended(settings: &Settings, name: &str, value: &str) -> Option<Settings> {
    let mut text = format!("{name}={value}");
    for _ in 0..ENCODED_MAX {
        // HTML writes `&` as `&amp;`, and some programs don't convert it back.
        text = text
            .replace("&amp;", "&")
            .trim_start_matches("amp;")
            .to_owned();
        if let Some(settings) = all(settings, &text) {
            return Some(settings);
        }
        let decoded = decoded(&text)?;
        if decoded == text {
            return None;
        }
        text = decoded;
    }
    None
}

/// Returns the settings with all parameters of a query, or `None` if one of them is invalid.
fn all(settings: &Settings, query: &str) -> Option<Settings> {
    let mut settings = settings.clone();
    let mut pairs = query.split('&').filter_map(|it| it.split_once('='));
    let (name, value) = pairs.next()?;
    one(&mut settings, name, value)?;
    for (name, value) in pairs {
        if one(&mut settings, name, value).is_none() && !is_added(name, value) {
            return None;
        }
    }
    Some(settings)
}

/// Sets a parameter, without the punctuation around its value.
fn one(settings: &mut Settings, name: &str, value: &str) -> Option<()> {
    // Quoted-printable mail encodes `=` as `=3D`.
    let value = value.strip_prefix("3D").unwrap_or(value);
    let mut value = value.trim_start_matches(|c: char| "\"'(<“‘«".contains(c) || c.is_whitespace());
    for _ in 0..=PUNCTUATION_MAX {
        if settings.set(name, value).is_ok() {
            return Some(());
        }
        // In `host`, a comma separates ids. So the link was cut off after it.
        let last = value
            .chars()
            .next_back()
            .filter(|c| !c.is_ascii_alphanumeric())?;
        if last == ',' && name == "host" {
            return None;
        }
        value = &value[..value.len() - last.len_utf8()];
    }
    None
}

fn decoded(text: &str) -> Option<String> {
    let bytes = text.as_bytes();
    let mut out = Vec::with_capacity(bytes.len());
    let mut at = 0;
    while at < bytes.len() {
        let code = text.get(at + 1..at + 3).filter(|_| bytes[at] == b'%');
        match code.and_then(|code| u8::from_str_radix(code, 16).ok()) {
            Some(byte) => {
                out.push(byte);
                at += 3;
            }
            None => {
                out.push(bytes[at]);
                at += 1;
            }
        }
    }
    String::from_utf8(out).ok()
}

/// Suggests the parameter that was probably meant.
pub fn meant(name: &str) -> Option<&'static str> {
    let plain = |name: &str| name.to_ascii_lowercase().replace(['_', '-', ' '], "");
    let name = plain(name);
    let distances = super::names().map(|ours| (edits(&name, &plain(ours)), ours));
    let (distance, ours) = distances.min()?;
    // Allow one typo in a short name and two in a long one.
    (distance <= 1 + usize::from(ours.len() > 5) && name.len() > 2).then_some(ours)
}
