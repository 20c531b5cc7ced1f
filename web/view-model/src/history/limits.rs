//! Keeps what comes from a file or from another tab within the limits of a history.

/// Maximum size of any text, in bytes.
pub const TEXT_MAX: usize = 4_096;
/// The last moment that a JavaScript `Date` can represent, in milliseconds since the Unix epoch.
const LAST_MS: f64 = 8.64e15;

/// Cuts a text to the maximum size.
pub fn clip(text: &mut String) {
    text.truncate(text.floor_char_boundary(TEXT_MAX));
}

pub fn is_moment(at_ms: f64) -> bool {
    (0.0..=LAST_MS).contains(&at_ms)
}

pub fn moment_or_zero(at_ms: f64) -> f64 {
    if is_moment(at_ms) { at_ms } else { 0.0 }
}

/// Keeps the items whose spans of time are valid, and come after those of the items before.
pub fn keep_in_order<T>(items: &mut Vec<T>, span: impl Fn(&T) -> (f64, f64)) {
    let mut last = 0.0;
    items.retain(|item| {
        let (from, to) = span(item);
        let follows = is_moment(from) && is_moment(to) && last <= from && from <= to;
        if follows {
            last = to;
        }
        follows
    });
}

/// Drops the first items of a list that is too long.
pub fn keep_last<T>(items: &mut Vec<T>, count_max: usize) {
    items.drain(..items.len().saturating_sub(count_max));
}

pub fn is_text(text: &str) -> bool {
    text.len() <= TEXT_MAX
}
