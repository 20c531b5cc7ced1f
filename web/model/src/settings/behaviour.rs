//! Three presets of the settings that decide how nodes get over a failure.

use serde::{Deserialize, Serialize};
use tabraft::node::Rules;

use super::{Engine, Revive, Settings};
use crate::Change;
use crate::label;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Behaviour {
    Paper,
    Servers,
    Tabs,
}

impl Behaviour {
    pub const ALL: [Self; 3] = [Self::Paper, Self::Servers, Self::Tabs];

    pub fn name(self) -> &'static str {
        match self {
            Self::Paper => "paper",
            Self::Servers => "servers",
            Self::Tabs => "tabs",
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Paper => "The paper",
            Self::Servers => label!(ordinary_servers),
            Self::Tabs => label!(browser_tabs),
        }
    }

    fn rules(self) -> Rules {
        if self == Self::Paper {
            Rules::PAPER
        } else {
            Rules::PRODUCTION
        }
    }
}

impl Settings {
    /// Whether this kind of cluster has a setting.
    pub fn offers(&self, name: &str) -> bool {
        match name {
            "revive" => self.engine == Engine::Tabs,
            "salvage" => self.engine != Engine::Room,
            "reopen_ticks" => self.engine != Engine::Simulated,
            _ => true,
        }
    }

    /// `None` for any other mix.
    pub fn behaviour(&self) -> Option<Behaviour> {
        Behaviour::ALL.into_iter().find(|behaviour| {
            self.rules() == behaviour.rules()
                && self
                    .less(&self.shortcuts(*behaviour).only(|name| self.offers(name)))
                    .is_empty()
        })
    }

    /// The preset that needs the fewest changes to give these settings.
    pub fn closest_behaviour(&self) -> Behaviour {
        if self.is_paper {
            return Behaviour::Paper;
        }
        let changes = |behaviour| {
            let shortcuts = self.shortcuts(behaviour).only(|name| self.offers(name));
            self.less(&shortcuts).names().count()
        };
        if changes(Behaviour::Servers) < changes(Behaviour::Tabs) {
            Behaviour::Servers
        } else {
            Behaviour::Tabs
        }
    }

    pub fn change_to_behaviour(&self, behaviour: Behaviour) -> Change {
        self.change_to(behaviour.rules())
            .then(self.shortcuts(behaviour))
    }

    /// The same without the election timeout that goes with it.
    pub fn change_only_behaviour(&self, behaviour: Behaviour) -> Change {
        self.change_to_behaviour(behaviour)
            .only(|name| name != "tick_ms")
    }

    /// The change back to a new cluster of this kind. A room keeps its tick, which its program has chosen.
    pub fn change_to_defaults(&self) -> Change {
        let behaviour = if self.engine == Engine::Simulated {
            Behaviour::Servers
        } else {
            Behaviour::Tabs
        };
        let all = Change::to(&Self::default()).then(self.shortcuts(behaviour));
        all.only(|name| self.offers(name) && (name, self.engine) != ("tick_ms", Engine::Room))
    }

    /// The paper's rules ignore these settings.
    fn shortcuts(&self, behaviour: Behaviour) -> Change {
        let settings = match behaviour {
            Behaviour::Paper => return Change::default(),
            Behaviour::Servers => Self {
                succession: false,
                salvage: false,
                revive: Revive::Manual,
                disk_handover: false,
                ..Self::default()
            },
            Behaviour::Tabs => Self::default(),
        };
        Change::to(&settings).only(|name| {
            ["succession", "revive", "disk_handover"].contains(&name)
                || name == "salvage" && self.offers(name)
        })
    }
}

#[test]
fn each_behaviour_follows_any_other_in_each_kind_of_cluster() {
    for engine in [Engine::Tabs, Engine::Room, Engine::Simulated] {
        let mut settings = Settings {
            engine,
            salvage: engine != Engine::Room,
            ..Settings::default()
        };
        assert_eq!(settings.behaviour(), Some(Behaviour::Tabs));
        for behaviour in [0, 1, 0, 2, 1, 2].map(|place| Behaviour::ALL[place]) {
            settings = settings
                .changed(&settings.change_to_behaviour(behaviour))
                .unwrap();
            assert_eq!(settings.behaviour(), Some(behaviour));
            assert!(engine != Engine::Room || !settings.salvage);
        }
        settings.pre_vote = Some(false);
        assert_eq!(settings.behaviour(), None);
    }
}
