//! The settings of a cluster: their names and values. The view-model has their labels.

use super::{
    Bounds, Durability, LOSS_MAX_PCT, NODES_MAX, Revive, SWITCH, Settings, choice, cluster_name,
    decimal, number,
};

/// A setting that describes a cluster, as opposed to what one tab hosts and shows.
#[derive(Debug)]
pub struct Setting {
    /// Its name in the URL. [`Setting::key`] is its name in the console API.
    pub name: &'static str,
    /// Whether it can change while the cluster is running.
    pub is_live: bool,
    pub values: Values,
}

/// The values that a setting can have, and its field in [`Settings`].
#[derive(Debug)]
pub enum Values {
    Name(Field<String>),
    Number(Bounds, Field<u64>),
    /// From 0 to this maximum.
    Decimal(f64, Field<f64>),
    Switch(Field<bool>),
    Durability(Field<Durability>),
    Revive(Field<Revive>),
    /// Whether they are the paper's.
    Rules(Field<bool>),
    /// A switch that follows the rules unless it is set.
    Auto(Field<Option<bool>>),
}

type Field<T> = (fn(&Settings) -> &T, fn(&mut Settings) -> &mut T);

const DURABILITY: [(&str, Durability); 2] = [
    ("strict", Durability::Strict),
    ("relaxed", Durability::Relaxed),
];
const REVIVE: [(&str, Revive); 3] = [
    ("auto", Revive::Auto),
    ("all", Revive::All),
    ("manual", Revive::Manual),
];
const RULES: [(&str, bool); 2] = [("production", false), ("paper", true)];
const AUTO: [(&str, Option<bool>); 3] = [("auto", None), ("on", Some(true)), ("off", Some(false))];
/// The maximum is half a day with the longest tick.
const PAUSE_TICKS: Bounds = 2..=43_200;

pub static ALL: [Setting; 20] = [
    Setting {
        name: "cluster",
        is_live: false,
        values: Values::Name((|s| &s.cluster, |s| &mut s.cluster)),
    },
    Setting {
        name: "nodes",
        is_live: false,
        values: Values::Number(1..=NODES_MAX, (|s| &s.nodes, |s| &mut s.nodes)),
    },
    Setting {
        name: "archive",
        is_live: false,
        values: Values::Switch((|s| &s.archive, |s| &mut s.archive)),
    },
    Setting {
        name: "durability",
        is_live: false,
        values: Values::Durability((|s| &s.durability, |s| &mut s.durability)),
    },
    Setting {
        name: "tick_ms",
        is_live: true,
        values: Values::Number(10..=1_000, (|s| &s.tick_ms, |s| &mut s.tick_ms)),
    },
    Setting {
        name: "snapshot_entries",
        is_live: true,
        values: Values::Number(
            1..=100_000_000,
            (
                |s| &s.limits.snapshot_entries,
                |s| &mut s.limits.snapshot_entries,
            ),
        ),
    },
    Setting {
        name: "snapshot_bytes",
        is_live: true,
        values: Values::Number(
            1 << 10..=1 << 30,
            (
                |s| &s.limits.snapshot_bytes,
                |s| &mut s.limits.snapshot_bytes,
            ),
        ),
    },
    Setting {
        name: "catchup_entries",
        is_live: true,
        values: Values::Number(
            0..=100_000_000,
            (
                |s| &s.limits.catchup_entries,
                |s| &mut s.limits.catchup_entries,
            ),
        ),
    },
    Setting {
        name: "salvage",
        is_live: true,
        values: Values::Switch((|s| &s.salvage, |s| &mut s.salvage)),
    },
    Setting {
        name: "succession",
        is_live: true,
        values: Values::Switch((|s| &s.succession, |s| &mut s.succession)),
    },
    Setting {
        name: "revive",
        is_live: true,
        values: Values::Revive((|s| &s.revive, |s| &mut s.revive)),
    },
    Setting {
        name: "disk_handover",
        is_live: true,
        values: Values::Switch((|s| &s.disk_handover, |s| &mut s.disk_handover)),
    },
    Setting {
        name: "sit_out_ticks",
        is_live: true,
        values: Values::Number(
            PAUSE_TICKS,
            (|s| &s.limits.sit_out_ticks, |s| &mut s.limits.sit_out_ticks),
        ),
    },
    Setting {
        name: "step_down_ticks",
        is_live: true,
        values: Values::Number(
            PAUSE_TICKS,
            (
                |s| &s.limits.step_down_ticks,
                |s| &mut s.limits.step_down_ticks,
            ),
        ),
    },
    Setting {
        name: "reopen_ticks",
        is_live: true,
        values: Values::Number(PAUSE_TICKS, (|s| &s.reopen_ticks, |s| &mut s.reopen_ticks)),
    },
    Setting {
        name: "rules",
        is_live: true,
        values: Values::Rules((|s| &s.is_paper, |s| &mut s.is_paper)),
    },
    Setting {
        name: "pre_vote",
        is_live: true,
        values: Values::Auto((|s| &s.pre_vote, |s| &mut s.pre_vote)),
    },
    Setting {
        name: "check_quorum",
        is_live: true,
        values: Values::Auto((|s| &s.check_quorum, |s| &mut s.check_quorum)),
    },
    Setting {
        name: "link_delay_ms",
        is_live: true,
        values: Values::Decimal(
            60_000.0,
            (|s| &s.all_links.delay_ms, |s| &mut s.all_links.delay_ms),
        ),
    },
    Setting {
        name: "link_loss_pct",
        is_live: true,
        values: Values::Decimal(
            LOSS_MAX_PCT,
            (|s| &s.all_links.loss_pct, |s| &mut s.all_links.loss_pct),
        ),
    },
];

impl Setting {
    /// The setting with this name in the URL.
    pub fn named(name: &str) -> Option<&'static Self> {
        ALL.iter().find(|it| it.name == name)
    }

    /// The settings that can change while the cluster is running.
    pub fn live() -> impl Iterator<Item = &'static Self> {
        ALL.iter().filter(|it| it.is_live)
    }

    /// Its name in the console API: `snapshotEntries` for `snapshot_entries`.
    pub fn key(&self) -> String {
        let mut key = String::new();
        for word in self.name.split('_') {
            let first = if key.is_empty() { 0 } else { 1 };
            key += &word[..first].to_ascii_uppercase();
            key += &word[first..];
        }
        key
    }

    /// Its value as in the URL.
    pub fn get(&self, settings: &Settings) -> String {
        match &self.values {
            Values::Name((get, _)) => get(settings).clone(),
            Values::Number(_, (get, _)) => get(settings).to_string(),
            Values::Decimal(_, (get, _)) => get(settings).to_string(),
            Values::Switch((get, _)) => word(&SWITCH, get(settings)),
            Values::Durability((get, _)) => word(&DURABILITY, get(settings)),
            Values::Revive((get, _)) => word(&REVIVE, get(settings)),
            Values::Rules((get, _)) => word(&RULES, get(settings)),
            Values::Auto((get, _)) => word(&AUTO, get(settings)),
        }
    }

    /// Sets it to a value as in the URL.
    ///
    /// # Errors
    /// What the value must be.
    pub fn set(&self, settings: &mut Settings, value: &str) -> Result<(), String> {
        match &self.values {
            Values::Name((_, field)) => *field(settings) = cluster_name(value)?,
            Values::Number(bounds, (_, field)) => *field(settings) = number(value, bounds)?,
            Values::Decimal(most, (_, field)) => *field(settings) = decimal(value, &(0.0..=*most))?,
            Values::Switch((_, field)) => *field(settings) = choice(value, &SWITCH)?,
            Values::Durability((_, field)) => *field(settings) = choice(value, &DURABILITY)?,
            Values::Revive((_, field)) => *field(settings) = choice(value, &REVIVE)?,
            Values::Rules((_, field)) => *field(settings) = choice(value, &RULES)?,
            Values::Auto((_, field)) => *field(settings) = choice(value, &AUTO)?,
        }
        Ok(())
    }
}

impl Values {
    /// The values to choose from. Empty for names and numbers.
    pub fn choices(&self) -> Vec<&'static str> {
        match self {
            Self::Name(_) | Self::Number(..) | Self::Decimal(..) => Vec::new(),
            Self::Switch(_) => SWITCH.map(|(word, _)| word).into(),
            Self::Durability(_) => DURABILITY.map(|(word, _)| word).into(),
            Self::Revive(_) => REVIVE.map(|(word, _)| word).into(),
            Self::Rules(_) => RULES.map(|(word, _)| word).into(),
            Self::Auto(_) => AUTO.map(|(word, _)| word).into(),
        }
    }
}

fn word<T: PartialEq>(choices: &[(&str, T)], value: &T) -> String {
    let found = choices.iter().find(|(_, it)| it == value);
    found.map_or_else(String::new, |(word, _)| (*word).to_owned())
}
