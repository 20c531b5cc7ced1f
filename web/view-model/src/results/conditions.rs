//! Says under which conditions the rows came about, for a table or a picture that is read without the page.

use super::row::{Cause, Row};
use super::words::changed_settings;
use crate::settings::labels;
use crate::text::figures::grouped;
use model::Change;
use model::settings::{Durability, Settings};

/// All settings that change a cluster's figures, as one line without a full stop.
pub fn describe_settings(settings: &Settings) -> String {
    let mut parts = vec![describe_live_settings(settings)];
    parts.extend(settings.archive.then(|| "with an archive".to_owned()));
    let is_relaxed = settings.durability == Durability::Relaxed;
    parts.extend(is_relaxed.then(|| "relaxed durability".to_owned()));
    parts.join(", ")
}

/// The settings that can change while a cluster runs: the closest preset, the election timeout, and what differs from that preset.
pub fn describe_live_settings(settings: &Settings) -> String {
    let preset = settings.closest_behaviour();
    let to_preset = settings.change_to_defaults();
    let usual = settings
        .changed(&to_preset)
        .unwrap_or_else(|_| settings.clone());
    let to_preset = usual.change_to_behaviour(preset);
    let same_tick = Change::to(settings).only(|name| name == "tick_ms");
    let usual = usual.changed(&to_preset.then(same_tick)).unwrap_or(usual);
    let mut parts = vec![
        format!("preset “{}”", preset.label()),
        format!("election timeout: {} ms", grouped(settings.timeout_ms())),
    ];
    let differing = changed_settings(&usual, settings).into_iter();
    parts.extend(differing.map(|setting| labels::phrase(setting, settings)));
    parts.join(", ")
}

/// The settings that were in force just before a row, if they are known.
pub fn settings_before(row: &Row) -> Option<&Settings> {
    match &row.cause {
        Cause::Settings { before, .. } => Some(before),
        Cause::Saved(saved) => saved.settings_before.as_ref(),
        _ => row.settings.as_deref(),
    }
}

/// Names a time zone by how many minutes it is ahead of UTC: "UTC", "UTC+05:30".
pub fn time_zone(minutes_ahead: i32) -> String {
    let (sign, minutes) = (
        if minutes_ahead < 0 { '-' } else { '+' },
        minutes_ahead.abs(),
    );
    match minutes {
        0 => "UTC".to_owned(),
        _ => format!("UTC{sign}{:02}:{:02}", minutes / 60, minutes % 60),
    }
}

/// Names a build by its number. A development build is slower, and has a version such as "0.1.0+20" instead.
pub fn build_name(build: &str) -> String {
    if build.contains('+') {
        "a development build".to_owned()
    } else {
        format!("build {build}")
    }
}

/// "build 5f3a in Firefox 140".
pub fn software(build: &str, user_agent: &str) -> String {
    let browser = browser_name(user_agent).map(|name| format!(" in {name}"));
    build_name(build) + &browser.unwrap_or_default()
}

/// The browser and its major version, such as "Firefox 140", from its `User-Agent`.
pub fn browser_name(user_agent: &str) -> Option<String> {
    // Each of these also claims to be the ones after it.
    let products = [
        ("Firefox/", "Firefox"),
        ("Edg/", "Edge"),
        ("Chrome/", "Chrome"),
        ("Version/", "Safari"),
    ];
    products.into_iter().find_map(|(product, name)| {
        let version = user_agent.split_once(product)?.1;
        let major = version.split(|it: char| !it.is_ascii_digit()).next()?;
        Some(format!("{name} {major}"))
    })
}

#[test]
fn what_a_cluster_was_created_with_is_a_condition() {
    let changed = |name, value: &str| {
        let (settings, _) = Settings::from_parameters([(String::from(name), value.to_owned())]);
        describe_settings(&settings)
    };
    assert!(changed("durability", "relaxed").ends_with("ms, relaxed durability"));
    assert!(changed("archive", "on").ends_with("ms, with an archive"));
    assert!(describe_settings(&Settings::default()).ends_with("ms"));
}

#[test]
fn a_development_build_is_called_so() {
    let unnumbered = model::protocol::messages::BUILD;
    assert_eq!(build_name(unnumbered), "a development build");
    assert_eq!(build_name("5f3a"), "build 5f3a");
}

#[test]
fn time_zones_and_browsers_have_short_names() {
    assert_eq!(
        [0, 330, -210].map(time_zone),
        ["UTC", "UTC+05:30", "UTC-03:30"]
    );
    let webkit = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko)";
    for (products, name) in [
        ("HeadlessChrome/141.0.0.0 Safari/537.36", Some("Chrome 141")),
        ("Chrome/141.0.0.0 Safari/537.36 Edg/140.1", Some("Edge 140")),
        ("Version/18.4 Safari/605.1.15", Some("Safari 18")),
        ("Gecko/20100101 Firefox/143.0", Some("Firefox 143")),
        ("", None),
    ] {
        let found = browser_name(&format!("{webkit} {products}"));
        assert_eq!(found.as_deref(), name);
    }
}
