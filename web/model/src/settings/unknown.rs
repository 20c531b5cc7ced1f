//! Finds the parameter that an unknown name resembles.

use strsim::osa_distance;

/// Whether a name, or a value that isn't valid, has one of these parameters inside it. That happens when another program
/// escapes a link, as in `amp;nodes`.
pub fn hides(text: &str, mut names: impl Iterator<Item = &'static str>) -> bool {
    text.contains([';', '=', '%']) && names.any(|name| text.contains(name))
}

/// Suggests the parameter that was probably meant.
pub fn meant(name: &str) -> Option<&'static str> {
    let plain = |name: &str| name.to_ascii_lowercase().replace(['_', '-', ' '], "");
    let name = plain(name);
    let distances = super::parameter_names().map(|ours| (osa_distance(&name, &plain(ours)), ours));
    let (distance, ours) = distances.min()?;
    // Allow one typo in a short name and two in a long one.
    (distance <= 1 + usize::from(ours.len() > 5) && name.len() > 2).then_some(ours)
}
