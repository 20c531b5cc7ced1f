//! Describes settings and their values by their labels. Parameters such as `catchup_entries=0` belong in URLs only.

use super::{Unit, form, format};
use crate::text::figures::{count, grouped};
use model::LinkFault;
pub use model::settings::labels::label;
use model::settings::labels::row;
use model::settings::uncopied::Uncopied;
use model::settings::{Behaviour, Engine, Revive, Setting, Settings};

/// Says what a setting does in a cluster with these settings and this many voters.
pub fn explanation(setting: &Setting, settings: &Settings, voters: usize) -> String {
    match setting.name {
        "tick_ms" => format!(
            "A follower that hears no leader for a random {} to {} ms starts an election. Heartbeats go out every {} ms{}.",
            grouped(settings.timeout_ms()),
            grouped(2 * settings.timeout_ms()),
            grouped(settings.tick_ms),
            idle_heartbeat_ms(settings)
                .map(|ms| format!(". While the cluster runs smoothly, they go out only every {ms} ms, and new entries can replace them"))
                .unwrap_or_default()
        ),
        "revive" if settings.revives(voters) => {
            "A tab restarts a crashed node at once, from its disk.".to_owned()
        }
        "revive" if settings.revival() == Revive::Auto => format!(
            "Only a cluster of two restarts crashed nodes by itself. This one has {}.",
            count(voters as u64, "voting node", "voting nodes")
        ),
        "revive" => "A crashed node stays down until you restart it.".to_owned(),
        _ => row(setting).1.to_owned(),
    }
}

/// The time between two heartbeats of an idle leader, if it sends fewer than a busy one.
pub(crate) fn idle_heartbeat_ms(settings: &Settings) -> Option<u64> {
    let may_idle = !settings.is_paper
        && settings.engine != Engine::Simulated
        && settings.all_links == LinkFault::default()
        && (50..=100).contains(&settings.tick_ms);
    may_idle.then(|| 200 - 200 % settings.tick_ms)
}

/// Says what a simulated copy lacks. No copy has the messages that were in flight.
pub fn uncopied(all: &[Uncopied]) -> String {
    let words = |what: &Uncopied| match what {
        Uncopied::Succession => "instant failover",
        Uncopied::Salvage => "reading a crashed leader's disk",
        Uncopied::Revival => "automatic restarts",
        Uncopied::DiskHandover => "the handover on a slow disk",
        Uncopied::Archive => "the archive",
        Uncopied::LinkFaults => "the slow, flapping or unreliable links",
        Uncopied::DiskFaults => "the disk faults",
    };
    let others = Vec::from_iter(all.iter().map(words)).join(", ");
    let and = if all.is_empty() { "" } else { " and " };
    format!("Not copied: {others}{and}messages in flight.")
}

/// The label of a value in a list. `choice` is the value as in the URL.
pub fn choice_label<'a>(setting: &Setting, choice: &'a str) -> &'a str {
    match (setting.name, choice) {
        ("revive", "auto") => "In clusters of 2",
        ("revive", "all") => "Always",
        ("revive", "manual") => "Never",
        ("rules", "paper") => Behaviour::Paper.label(),
        _ => choice,
    }
}

/// A setting with the value in force, as part of a list: "without pre-vote", or "keep for slow followers: 0 entries".
pub fn phrase(setting: &Setting, settings: &Settings) -> String {
    let label = label(setting).to_lowercase();
    let value = match form::is_on(setting, settings) {
        // This label is no noun, so it can't follow "with".
        Some(is_on) if setting.name == "salvage" => if is_on { "on" } else { "off" }.to_owned(),
        Some(true) => return format!("with {label}"),
        Some(false) => return format!("without {label}"),
        None if setting.name == "cluster" => settings.cluster.clone(),
        None if setting.name == "nodes" => format(setting, settings),
        None if setting.values.choices().is_empty() => {
            let unit = Unit::of(setting, settings).word();
            format!("{} {unit}", format(setting, settings))
        }
        None => choice_label(setting, &form::choice(setting, settings)).to_lowercase(),
    };
    format!("{label}: {value}")
}

/// Lists URL parameters by their labels. One that this build doesn't know stays as it is.
pub fn parameters(parameters: &[(String, String)]) -> String {
    let (settings, _) = Settings::from_parameters(parameters.iter().cloned());
    let describe = |(name, value): &(String, String)| match Setting::named(name) {
        Some(setting) if setting.set(&mut settings.clone(), value).is_ok() => {
            phrase(setting, &settings)
        }
        _ => format!("{name}={value}"),
    };
    Vec::from_iter(parameters.iter().map(describe)).join(", ")
}

/// The preset that these settings are, or else the closest one: "The paper, changed".
pub fn preset(settings: &Settings) -> String {
    match settings.behaviour() {
        Some(preset) => preset.label().to_owned(),
        None => format!("{}, changed", settings.closest_behaviour().label()),
    }
}

pub fn preset_explanation(preset: Behaviour) -> &'static str {
    match preset {
        Behaviour::Paper => {
            "Only the rules of the Raft paper. By default, its elections are slow enough to watch."
        }
        Behaviour::Servers => {
            "Raft with etcd's extensions. Followers notice a crash only by their election timeout."
        }
        Behaviour::Tabs => {
            "Raft with etcd's extensions, plus optimizations that only work inside one browser."
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::settings::ALL;
    use model::settings::address::Address;
    use tabraft::node::ticker::{Awaited, Ticker};

    #[test]
    fn the_heartbeats_of_an_idle_leader_are_those_of_its_ticker() {
        for tick_ms in 10..=300 {
            let (mut ticker, mut now_ms, mut wait_ms) = (Ticker::new(0.0, tick_ms), 0.0, 0);
            for _ in 0..100 {
                wait_ms = ticker.plan(now_ms, Awaited::OwnHeartbeat);
                now_ms += f64::from(wait_ms);
                ticker.on_timer(now_ms);
            }
            let settings = Settings {
                tick_ms: tick_ms.into(),
                ..Settings::default()
            };
            let said_ms = idle_heartbeat_ms(&settings).unwrap_or(settings.tick_ms);
            assert_eq!(said_ms, u64::from(wait_ms));
        }
        for query in ["?rules=paper&tick_ms=50", "?engine=sim", "?link_delay_ms=5"] {
            assert_eq!(idle_heartbeat_ms(&Address::read(query).settings().0), None);
        }
    }

    #[test]
    fn each_setting_has_a_label_and_the_manual_gives_it() {
        let manual = include_str!("../../../../docs/parameters.md");
        for setting in &ALL {
            let beginning = format!("| `{}` |", setting.name);
            let row = manual.lines().find(|line| line.starts_with(&beginning));
            let label = format!("*{}*", label(setting));
            assert!(row.unwrap().contains(&label), "{beginning} lacks {label}");
            let is_explained = !explanation(setting, &Settings::default(), 3).is_empty();
            assert!(is_explained || setting.name == "rules", "{label}");
        }
    }

    #[test]
    fn lessons_use_the_same_labels() {
        let script = include_str!("../../../../www/experiments/needs.js");
        for setting in Setting::live().filter(|setting| setting.name != "rules") {
            let beginning = format!("  {}: \"", setting.key());
            let line = script.lines().find(|line| line.starts_with(&beginning));
            let wanted = format!("{beginning}{}\",", label(setting));
            assert!(line.is_none_or(|line| line == wanted), "{wanted}");
        }
        assert!(script.contains("  preVote: \"Pre-vote\","));
    }

    #[test]
    fn parameters_are_shown_by_their_labels() {
        let given = [
            ("catchup_entries", "0"),
            ("tick_ms", "100"),
            ("pre_vote", "off"),
            ("salvage", "off"),
            ("revive", "all"),
            ("newer", "1"),
        ];
        assert_eq!(
            parameters(&given.map(|(name, value)| (name.to_owned(), value.to_owned()))),
            "keep for slow followers: 0 entries, election timeout: 1,000 ms, without pre-vote, \
             read a crashed leader's disk: off, restart crashed nodes: always, newer=1"
        );
    }

    #[test]
    fn a_changed_preset_names_its_base() {
        for (query, wanted) in [
            ("?", "Browser tabs"),
            ("?salvage=off", "Browser tabs, changed"),
            ("?rules=paper&pre_vote=on", "The paper, changed"),
            ("?rules=paper&salvage=off", "The paper"),
            ("?engine=sim&check_quorum=off", "Ordinary servers, changed"),
        ] {
            assert_eq!(preset(&Address::read(query).settings().0), wanted);
        }
    }
}
