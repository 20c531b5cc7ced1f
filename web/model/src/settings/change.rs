//! Settings that can change while the cluster is running.

use std::collections::BTreeMap;
use std::fmt;

use serde::de::{Error, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use tabraft::node::{Limits, Rules};

use crate::settings::{LINK_NAMES, Setting, Settings, Values};

/// Settings that can change while a node is running.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Live {
    pub limits: Limits,
    /// Whether to read the end of a dead leader's log from its disk.
    pub salvage: bool,
    /// Whether a follower campaigns as soon as it learns of its leader's death.
    pub succession: bool,
    /// After a sleep of this many ticks, a node is closed and reopened from its disk.
    pub reopen_ticks: u64,
}

/// The rules and the pace of all nodes. They can change too, but saved simulated runs fix the fields of [`Live`].
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Conditions {
    pub rules: Rules,
    pub tick_ms: u32,
    pub disk_handover: bool,
}

/// Settings to change, with their new values: the names and values are those of the URL.
///
/// Its serialized form is the object that `tabraft.configure` takes, such as
/// `{snapshotEntries: 100, salvage: false}`. The browser keeps changes in this form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Change(BTreeMap<&'static str, String>);

impl Change {
    pub fn set(&mut self, setting: &Setting, value: String) {
        self.0.insert(setting.name, value);
    }

    /// Sets everything that can change to its value in these settings.
    pub fn to(settings: &Settings) -> Self {
        let mut change = Self::default();
        for setting in Setting::live() {
            change.set(setting, setting.get(settings));
        }
        change
    }

    /// Takes the delay and the loss from all links.
    pub fn clear_links() -> Self {
        Self::of(&LINK_NAMES.map(|name| (name, "0")))
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Combines two changes. The second one wins.
    pub fn then(mut self, next: Self) -> Self {
        self.0.extend(next.0);
        self
    }

    /// Keeps the settings for which `wanted` returns true. It gets their names.
    pub fn only(&self, wanted: impl Fn(&str) -> bool) -> Self {
        let kept = self.0.iter().filter(|(name, _)| wanted(name));
        Self(kept.map(|(name, value)| (*name, value.clone())).collect())
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    pub fn names(&self) -> impl Iterator<Item = &'static str> {
        self.0.keys().copied()
    }

    pub fn values(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.0.iter().map(|(name, value)| (*name, value.as_str()))
    }

    /// Splits this into one change per setting.
    pub fn parts(self) -> impl Iterator<Item = Self> {
        self.0.into_iter().map(|part| Self(BTreeMap::from([part])))
    }

    /// Changes these settings, which must exist.
    pub fn of(values: &[(&str, &str)]) -> Self {
        let setting = |name| Setting::named(name).expect("a setting").name;
        let values = values.iter();
        Self(
            values
                .map(|(name, to)| (setting(name), (*to).to_owned()))
                .collect(),
        )
    }

    fn settings(&self) -> impl Iterator<Item = (&'static Setting, &String)> {
        let all = self.0.iter();
        all.filter_map(|(name, value)| Some((Setting::named(name)?, value)))
    }
}

impl Settings {
    /// The settings that a running node uses.
    pub fn live(&self) -> Live {
        Live {
            limits: self.limits,
            salvage: self.salvage && !self.is_paper,
            succession: self.succession && !self.is_paper,
            reopen_ticks: self.reopen_ticks,
        }
    }

    /// The same settings, except for those that a running node uses.
    pub fn with_live(self, live: Live) -> Self {
        Self {
            limits: live.limits,
            salvage: live.salvage,
            succession: live.succession,
            reopen_ticks: live.reopen_ticks,
            ..self
        }
    }

    /// The part of a change that differs from these settings.
    pub fn less(&self, change: &Change) -> Change {
        let differ = change
            .settings()
            .filter(|(it, value)| it.get(self) != **value);
        Change(differ.map(|(it, value)| (it.name, value.clone())).collect())
    }

    /// Returns these settings with a change applied.
    ///
    /// # Errors
    /// The name of a setting with an invalid value, and what the value must be.
    pub fn changed(&self, change: &Change) -> Result<Self, String> {
        let mut next = self.clone();
        for (setting, value) in change.settings() {
            let wanted = setting.set(&mut next, value);
            wanted.map_err(|wanted| format!("{} must be {wanted}", setting.key()))?;
        }
        Ok(next)
    }
}

impl Serialize for Change {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(self.0.len()))?;
        for (setting, value) in self.settings() {
            let key = setting.key();
            match (&setting.values, value.parse::<u64>()) {
                (Values::Number(..), Ok(number)) => map.serialize_entry(&key, &number)?,
                (Values::Decimal(..), _) => {
                    map.serialize_entry(&key, &tabraft::decimal::parse(value))?
                }
                (Values::Switch(_), _) => map.serialize_entry(&key, &(value == "on"))?,
                _ => map.serialize_entry(&key, value)?,
            }
        }
        map.end()
    }
}

impl<'de> Deserialize<'de> for Change {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let all = BTreeMap::<String, Value>::deserialize(deserializer)?;
        let mut change = Self::default();
        for setting in Setting::live() {
            if let Some(Value(Some(value))) = all.get(&setting.key()) {
                change.set(setting, value.clone());
            }
        }
        Ok(change)
    }
}

/// A number, a switch or a word, as in the URL. `None` for null, which older builds wrote for
/// settings that weren't changed.
struct Value(Option<String>);

impl<'de> Deserialize<'de> for Value {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(AnyValue)
    }
}

struct AnyValue;

impl Visitor<'_> for AnyValue {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str("a number, a boolean or a string")
    }

    fn visit_bool<E: Error>(self, on: bool) -> Result<Value, E> {
        self.visit_str(if on { "on" } else { "off" })
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<Value, E> {
        Ok(Value(Some(number.to_string())))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Value, E> {
        Ok(Value(Some(number.to_string())))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Value, E> {
        Ok(Value(Some(number.to_string())))
    }

    fn visit_str<E: Error>(self, word: &str) -> Result<Value, E> {
        Ok(Value(Some(word.to_owned())))
    }

    fn visit_unit<E: Error>(self) -> Result<Value, E> {
        Ok(Value(None))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn change(text: &str) -> Change {
        serde_json::from_str(text).expect("a change")
    }

    /// All settings that can change.
    const ALL: &str = r#"{ "snapshotEntries": 20, "snapshotBytes": 4096, "catchupEntries": 7, "salvage": false,
        "succession": false, "revive": "all", "diskHandover": false, "sitOutTicks": 11, "stepDownTicks": 12, "reopenTicks": 13,
        "tickMs": 20, "rules": "paper", "preVote": "on", "checkQuorum": "off", "linkDelayMs": 40.0, "linkLossPct": 0.5 }"#;

    #[test]
    fn a_change_is_split_by_names() {
        let all = change(ALL);
        assert_eq!(all.only(|_| true), all);
        assert_eq!(all.only(|_| false), Change::default());
        assert_eq!(all.names().count(), Setting::live().count());
        assert!(all.clone().parts().all(|part| part.names().count() == 1));
        assert_eq!(
            all.clone().parts().fold(Change::default(), Change::then),
            all
        );
    }

    #[test]
    fn kept_changes_are_read_and_written_alike() {
        let stored: serde_json::Value = serde_json::from_str(ALL).expect("JSON");
        assert_eq!(
            serde_json::to_value(change(ALL)).expect("an object"),
            stored
        );
        // Older builds wrote null for settings that weren't changed.
        let older = change(r#"{ "snapshotEntries": 20, "salvage": null, "unknown": 5 }"#);
        assert_eq!(older.names().collect::<Vec<_>>(), ["snapshot_entries"]);
    }
}
