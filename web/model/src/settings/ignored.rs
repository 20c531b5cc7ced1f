//! The settings that a URL can name, but that its kind of cluster doesn't obey.

use super::{ALL, Durability, Engine, Revive, Settings};

impl Settings {
    /// Why this cluster doesn't obey the value that this setting has.
    pub(super) fn why_ignored(&self, name: &str) -> Option<&'static str> {
        let is_relaxed = self.durability == Durability::Relaxed;
        match (self.engine, name) {
            // The endpoints choose the cluster, and `archive` has a notice of its own.
            (Engine::Etcd, "cluster" | "archive") => None,
            (Engine::Etcd, _) => Some("etcd has its own settings"),
            (Engine::Room, "cluster" | "tick_ms") => Some("the room decides that"),
            (Engine::Room, "salvage") if self.salvage => {
                Some("devices can't read each other's disks")
            }
            (Engine::Room, "durability") if is_relaxed => Some("a room flushes every write"),
            (Engine::Simulated, "durability") if is_relaxed => Some("a simulation stores nothing"),
            (Engine::Simulated, "revive") if self.revive == Revive::All => {
                Some("a simulation doesn't restart crashed nodes")
            }
            (Engine::Simulated, "nodes") if !self.simulation.copy.is_empty() => {
                Some("a copy has the nodes of its original")
            }
            _ => None,
        }
    }

    /// Gives the ignored ones of these parameters their default values. Returns a notice for each.
    pub(super) fn drop_ignored(&mut self, parameters: &[&str]) -> Vec<String> {
        let mut notices = Vec::new();
        for setting in ALL
            .iter()
            .filter(|setting| parameters.contains(&setting.name))
        {
            if let Some(reason) = self.why_ignored(setting.name) {
                notices.push(notice(setting.name, &setting.get(self), reason));
                // A default is always valid.
                _ = setting.set(self, &setting.get(&Self::default()));
            }
        }
        notices
    }
}

/// Says that a parameter has no effect. `reason` follows the word "because".
pub fn notice(name: &str, value: &str, reason: &str) -> String {
    format!("The URL says {name}={value}. It was ignored, because {reason}.")
}

#[cfg(test)]
mod tests {
    use crate::Change;
    use crate::settings::address::Address;
    use crate::settings::layers::Layers;

    #[test]
    fn an_ignored_setting_gets_a_notice_and_is_not_in_force() {
        for (cluster, ignored) in [
            ("engine=etcd", "tick_ms=70"),
            ("engine=etcd", "rules=paper"),
            ("engine=etcd", "nodes=5"),
            ("room=abcdef", "tick_ms=70"),
            ("room=abcdef", "salvage=on"),
            ("room=abcdef", "cluster=mine"),
            ("room=abcdef", "durability=relaxed"),
            ("engine=sim", "durability=relaxed"),
            ("engine=sim", "revive=all"),
            ("engine=sim&copy=demo", "nodes=5"),
            ("logs=1-1-1", "nodes=5"),
        ] {
            let plain = Address::read(&format!("?{cluster}")).settings().0;
            let (settings, notices) = Address::read(&format!("?{ignored}&{cluster}")).settings();
            assert_eq!(settings, plain, "{cluster}&{ignored}");
            assert!(
                matches!(&notices[..], [notice] if notice.contains(ignored)),
                "{cluster}&{ignored}: {notices:?}"
            );
        }
    }

    #[test]
    fn an_ignored_setting_does_not_replace_the_rooms_own() {
        let address = Address::read("?room=abcdef&tick_ms=70&succession=off");
        let layers = Layers::new(address.settings().0, address.names());
        assert_eq!(layers.of_url(), Change::of(&[("succession", "off")]));
    }
}
