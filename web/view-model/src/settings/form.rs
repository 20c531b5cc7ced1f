//! What the form of settings shows: its groups, and the value in force of each switch and list.

use model::settings::{Engine, Setting, Settings, Values};

/// The settings of a group, by their names in the URL.
pub type Group = &'static [&'static str];

pub const EXTENSIONS: Group = &["pre_vote", "check_quorum"];
pub const OWN_EXTENSIONS: Group = &["disk_handover"];
pub const OPTIMIZATIONS: Group = &["succession", "salvage", "revive"];
/// *Measure* shows this group too.
pub const TIMING: Group = &["tick_ms", "link_delay_ms", "link_loss_pct"];
pub const SNAPSHOTS: Group = &["snapshot_entries", "snapshot_bytes", "catchup_entries"];
pub const PAUSES: Group = &["sit_out_ticks", "step_down_ticks", "reopen_ticks"];

/// The settings of a group that this kind of cluster has.
pub fn offered(group: Group, settings: &Settings) -> Vec<&'static Setting> {
    let names = group.iter().filter(|name| settings.offers(name));
    names.filter_map(|name| Setting::named(name)).collect()
}

/// The heading of [`OPTIMIZATIONS`], which says what makes them possible.
pub fn optimizations_heading(settings: &Settings) -> &'static str {
    if settings.engine == Engine::Room {
        "Because all nodes share the room's server"
    } else {
        "Because all nodes share a browser"
    }
}

/// Whether the paper's rules are in force, and nodes therefore ignore this setting.
pub fn is_ignored(setting: &Setting, settings: &Settings) -> bool {
    let needs_production_rules = OPTIMIZATIONS.contains(&setting.name)
        || ["disk_handover", "sit_out_ticks", "step_down_ticks"].contains(&setting.name);
    settings.is_paper && needs_production_rules
}

/// The value in force of a switch. `None` if the setting is no switch.
pub fn is_on(setting: &Setting, settings: &Settings) -> Option<bool> {
    match &setting.values {
        Values::Switch((get, _)) => Some(*get(settings) && !is_ignored(setting, settings)),
        Values::Auto((get, _)) => Some(get(settings).unwrap_or(!settings.is_paper)),
        _ => None,
    }
}

/// The value that pressing a switch stores, as in the URL. It is `auto` if that gives the wanted value, so that the switch
/// follows a later change of the rules.
pub fn toggled(setting: &Setting, settings: &Settings) -> &'static str {
    let turns_on = is_on(setting, settings) == Some(false);
    let is_default = turns_on != settings.is_paper;
    if is_default && matches!(setting.values, Values::Auto(_)) {
        "auto"
    } else if turns_on {
        "on"
    } else {
        "off"
    }
}

/// The value in force of a list, as in the URL.
pub fn choice(setting: &Setting, settings: &Settings) -> String {
    let in_force = Settings {
        revive: settings.revival(),
        ..settings.clone()
    };
    setting.get(&in_force)
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::settings::address::Address;

    fn named(name: &str) -> &'static Setting {
        Setting::named(name).unwrap()
    }

    #[test]
    fn each_setting_is_in_one_group() {
        let mut grouped = [
            EXTENSIONS,
            OWN_EXTENSIONS,
            OPTIMIZATIONS,
            TIMING,
            SNAPSHOTS,
            PAUSES,
        ]
        .concat();
        // The presets set the rules.
        grouped.push("rules");
        grouped.sort_unstable();
        let mut live = Vec::from_iter(Setting::live().map(|setting| setting.name));
        live.sort_unstable();
        assert_eq!(grouped, live);
    }

    #[test]
    fn a_switch_stores_auto_for_the_default_of_the_rules() {
        for (query, name, stored) in [
            ("?", "pre_vote", "off"),
            ("?pre_vote=on", "pre_vote", "off"),
            ("?pre_vote=off", "pre_vote", "auto"),
            ("?rules=paper", "check_quorum", "on"),
            ("?rules=paper&check_quorum=on", "check_quorum", "auto"),
            ("?salvage=off", "salvage", "on"),
        ] {
            let settings = Address::read(query).settings().0;
            assert_eq!(toggled(named(name), &settings), stored, "{query}");
        }
    }

    #[test]
    fn switches_and_lists_show_what_the_nodes_do() {
        for query in [
            "?",
            "?succession=off&check_quorum=off",
            "?rules=paper",
            "?rules=paper&pre_vote=on&revive=all",
        ] {
            let settings = Address::read(query).settings().0;
            let rules = settings.rules();
            let live = settings.live();
            let shown = ["pre_vote", "check_quorum", "succession", "salvage"]
                .map(|name| is_on(named(name), &settings).unwrap());
            let used = [
                rules.pre_vote,
                rules.check_quorum,
                live.succession,
                live.salvage,
            ];
            assert_eq!(shown, used, "{query}");
            let shows_never = choice(named("revive"), &settings) == "manual";
            assert_eq!(shows_never, !settings.revives(2), "{query}");
        }
    }
}
