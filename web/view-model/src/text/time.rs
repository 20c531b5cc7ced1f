//! How times are written. The time zone is known only to the browser.

/// What the times of a run are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Times {
    #[default]
    OfDay,
    /// The same with milliseconds.
    OfDayExactly,
    /// They begin when a program begins.
    SinceBeginning,
    /// Seconds of simulated time, which began at this Unix millisecond.
    Simulated(u64),
    /// The program has written none, so its lines stand for them: each for a second.
    Lines,
}

/// Writes a time, given in milliseconds since the Unix epoch.
pub type FormatTime = fn(f64) -> String;

/// The times of a flapping link: "2 s down, 0.5 s up".
pub fn rhythm(flapping: model::Flapping) -> String {
    let [down, up] = [flapping.down_ms, flapping.up_ms].map(|ms| f64::from(ms) / 1_000.0);
    format!("{down} s down, {up} s up")
}

#[cfg(test)]
pub(crate) fn seconds(at_ms: f64) -> String {
    format!("{:.0} s", at_ms / 1_000.0)
}
