//! Says what a snapshot has done to the log. People expect a snapshot to shorten the log, but a setting may keep the entries.

use crate::text::figures::{count, grouped};
use model::settings::Setting;

/// The setting that says how many entries a log keeps although its snapshot covers them.
pub const SETTING: &str = "catchup_entries";
/// The label of the action that sets [`SETTING`] to 0.
pub const COMPACT: &str = "Keep none and compact now";

/// The name of [`SETTING`] in the form of settings.
pub(super) fn setting_label() -> &'static str {
    Setting::named(SETTING).map_or(SETTING, crate::settings::labels::label)
}

/// Explains why a log still has entries that its snapshot covers.
pub fn why_entries_stay(kept: u64) -> String {
    let kept = count(kept, "older entry", "older entries");
    format!(
        "Its log keeps up to {kept}, because of the setting “{}”.",
        setting_label()
    )
}

/// Reports a change of [`SETTING`].
pub fn setting_changed(before: u64, now: u64) -> String {
    format!(
        "The setting “{}” was changed from {} to {} for all nodes.",
        setting_label(),
        grouped(before),
        grouped(now)
    )
}
