//! Tells the parameters that other sites add to links from misspelled ones of our own.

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

/// Suggests the parameter that was probably meant.
pub fn meant(name: &str) -> Option<&'static str> {
    let plain = |name: &str| name.to_ascii_lowercase().replace(['_', '-', ' '], "");
    let name = plain(name);
    let distances = super::parameter_names().map(|ours| (edits(&name, &plain(ours)), ours));
    let (distance, ours) = distances.min()?;
    // Allow one typo in a short name and two in a long one.
    (distance <= 1 + usize::from(ours.len() > 5) && name.len() > 2).then_some(ours)
}
