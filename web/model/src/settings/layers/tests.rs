//! Tabs that open, reload and close at random, while a visitor changes settings and activities begin and end.

use std::collections::VecDeque;

use fastrand::Rng;

use super::*;
use crate::settings::address::Address;

const NODES: [u64; 3] = [1, 2, 3];
const VALUES: [(&str, &[&str]); 6] = [
    ("tick_ms", &["20", "50", "200"]),
    ("succession", &["on", "off"]),
    ("snapshot_entries", &["7", "10000"]),
    ("rules", &["paper", "production"]),
    ("pre_vote", &["auto", "off"]),
    ("link_delay_ms", &["0", "40"]),
];

struct Tab {
    id: TabId,
    address: Address,
    layers: Layers,
    inbox: VecDeque<Message>,
    /// What the visitor has typed into its address, and not changed since.
    typed: Change,
}

#[derive(Default)]
struct World {
    rng: Rng,
    now_ms: f64,
    tabs: Vec<Tab>,
    storage: Change,
    hosts: BTreeMap<u64, TabId>,
    /// What the visitor has last chosen for the cluster.
    chosen: Change,
    running: Option<Activity>,
    /// How often a measurement's conditions were confirmed, and how often nodes differed.
    seen: [u32; 2],
}

impl World {
    fn random_pairs(&mut self) -> Vec<(&'static str, &'static str)> {
        let mut pairs =
            Vec::from(VALUES.map(|(name, values)| (name, *self.rng.choice(values).unwrap())));
        pairs.retain(|_| self.rng.u8(..4) == 0);
        pairs
    }

    /// Does what the page does with a message.
    fn apply(&mut self, at: usize, message: Message) {
        let Tab {
            layers, address, ..
        } = &mut self.tabs[at];
        let (before, stored, parameters) = (
            layers.get().clone(),
            layers.to_store(),
            layers.parameters().to_vec(),
        );
        layers.handle(message).unwrap();
        if stored != layers.to_store() {
            self.storage = layers.to_store();
        }
        for gone in parameters
            .iter()
            .filter(|name| !layers.parameters().contains(name))
        {
            address.remove(&[gone]);
        }
        if before != *layers.get() {
            self.report(at);
        }
    }

    fn send(&mut self, from: usize, message: &Message) {
        for at in (0..self.tabs.len()).filter(|at| *at != from) {
            self.tabs[at].inbox.push_back(message.clone());
        }
    }

    fn publish(&mut self, at: usize, message: Message) {
        self.send(at, &message);
        self.apply(at, message);
    }

    fn report(&mut self, at: usize) {
        let tab = &self.tabs[at];
        let nodes = NODES
            .into_iter()
            .filter(|id| self.hosts.get(id) == Some(&tab.id));
        self.publish(at, tab.layers.report(nodes.collect()));
    }

    /// Tabs get their messages at different speeds.
    fn deliver(&mut self) {
        while let Some(at) = self.rng.choice(Vec::from_iter(
            (0..self.tabs.len()).filter(|at| !self.tabs[*at].inbox.is_empty()),
        )) {
            let message = self.tabs[at].inbox.pop_front().unwrap();
            self.apply(at, message);
        }
    }

    fn open(&mut self, address: Address, typed: Change, is_reload: bool) {
        self.now_ms += 10.0;
        let (id, at) = (self.now_ms.to_string(), self.tabs.len());
        let mut layers = Layers::new(address.settings().0, address.names());
        layers.restore(self.storage.clone()).unwrap();
        let shared = layers.open(self.now_ms, &id, is_reload);
        self.storage = layers.to_store();
        self.tabs.push(Tab {
            id,
            address,
            layers,
            inbox: VecDeque::new(),
            typed,
        });
        for other in 0..at {
            for message in self.tabs[other].layers.greeting() {
                self.send(other, &message);
            }
            self.report(other);
        }
        shared.inspect(|message| self.send(at, message));
        self.deliver();
    }

    fn open_typed(&mut self) {
        let mut address = Address::default();
        let pairs = self.random_pairs();
        pairs
            .iter()
            .for_each(|(name, value)| address.set(name, value));
        // As documented: rules bring their tick, and they and the links apply to all tabs.
        let typed = Change::of(&pairs);
        let for_all = Change::to(&address.settings().0).only(|name| match name {
            "tick_ms" | "rules" | "check_quorum" => typed.has("rules"),
            "pre_vote" => typed.has("rules") || typed.has(name),
            "link_delay_ms" => typed.has(name),
            _ => false,
        });
        self.expect(&for_all);
        self.open(address, typed.only(|name| !for_all.has(name)), false);
    }

    fn expect(&mut self, choice: &Change) {
        self.chosen = self.chosen.clone().then(choice.clone());
        for tab in &mut self.tabs {
            tab.typed = tab.typed.only(|name| !choice.has(name));
        }
    }

    fn end_activity(&mut self) {
        if let Some(Activity { id, .. }) = self.running.take() {
            (0..self.tabs.len()).for_each(|at| self.apply(at, Message::Ended(id.clone())));
        }
    }

    fn close(&mut self, at: usize) -> Tab {
        let tab = self.tabs.remove(at);
        self.hosts.retain(|_, host| *host != tab.id);
        if self
            .running
            .as_ref()
            .is_some_and(|activity| activity.tab() == tab.id)
        {
            self.end_activity();
        }
        self.deliver();
        tab
    }

    fn choose(&mut self, at: usize, change: Change) {
        let experiment = self
            .running
            .as_ref()
            .filter(|activity| !activity.kind.is_measurement());
        self.expect(
            &change.only(|name| experiment.is_none_or(|activity| !activity.conditions.has(name))),
        );
        for message in self.tabs[at]
            .layers
            .choose(self.now_ms, &self.tabs[at].id, change)
        {
            self.publish(at, message);
        }
    }

    fn begin(&mut self, at: usize, mut conditions: Change) {
        let Tab { id, layers, .. } = &mut self.tabs[at];
        let mut kind = Kind::Measurement { by_hand: false };
        if self.running.is_some() {
            return assert!(layers.admit(id, &kind).is_err());
        }
        if self.rng.bool() {
            conditions = Change::to(&layers.own()).then(conditions);
        } else {
            kind = Kind::Experiment {
                title: String::new(),
                is_portable: false,
            };
        }
        let activity = Activity {
            conditions,
            ..layers.begin(self.now_ms, id, kind).unwrap()
        };
        self.publish(at, Message::Activity(activity.clone()));
        // The other tabs haven't heard of it yet.
        self.check_reports(at);
        self.deliver();
        assert!(
            self.tabs
                .iter()
                .all(|tab| tab.layers.get().less(&activity.conditions).is_empty())
        );
        self.running = Some(activity);
    }

    fn step(&mut self) {
        self.now_ms += 10.0;
        let Some(at) = self.rng.choice(0..self.tabs.len()) else {
            return self.open_typed();
        };
        let change = Change::of(&self.random_pairs());
        match self.rng.u8(..12) {
            0 => self.open_typed(),
            // Open tab
            1 => {
                let tab = &self.tabs[at];
                let address = tab.address.clone().without_live_settings();
                self.chosen = self.chosen.clone().then(tab.typed.clone());
                self.publish(at, tab.layers.adopt_address(self.now_ms, &tab.id));
                self.open(address, Change::default(), false);
            }
            2 => {
                let tab = self.close(at);
                self.open(tab.address, tab.typed, true);
            }
            // Start over
            3 => {
                self.storage = self.tabs[at].layers.to_store();
                for tab in Vec::from_iter((0..self.tabs.len()).map(|_| self.close(0))) {
                    self.open(tab.address, tab.typed, true);
                }
            }
            4 | 5 => _ = self.close(at),
            6 => self.choose(at, change),
            7 | 8 => self.begin(at, change),
            9 => self.end_activity(),
            _ => {
                self.hosts
                    .insert(self.rng.choice(NODES).unwrap(), self.tabs[at].id.clone());
                self.report(at);
            }
        }
        self.deliver();
    }

    /// A row gets a tab's settings only if they are confirmed. Then every node must have them.
    fn check_reports(&mut self, at: usize) {
        let (layers, running) = (
            &self.tabs[at].layers,
            Vec::from_iter(self.hosts.keys().copied()),
        );
        let of_node = |id| {
            Change::to(
                self.tabs
                    .iter()
                    .find(|tab| tab.id == self.hosts[&id])
                    .unwrap()
                    .layers
                    .get(),
            )
        };
        let mut others = running.clone();
        others.retain(|id| of_node(*id) != Change::to(layers.get()));
        assert_eq!(layers.differences(&running).nodes, others);
        assert_eq!(layers.confirms(&running), others.is_empty());
        self.seen[usize::from(!others.is_empty())] += u32::from(!running.is_empty());
    }

    fn check(&mut self) {
        assert_eq!(self.storage, Settings::default().less(&self.chosen));
        for at in 0..self.tabs.len() {
            let Tab { layers, typed, .. } = &self.tabs[at];
            let expected = Change::to(&Settings::default())
                .then(self.chosen.clone())
                .then(typed.clone());
            assert_eq!(Change::to(&layers.own()), expected);
            assert!(self.running.is_some() || Change::to(layers.get()) == expected);
            self.check_reports(at);
        }
    }
}

#[test]
fn the_last_choice_returns_and_no_row_names_what_a_node_lacks() {
    let mut seen = [0; 2];
    for seed in 0..200 {
        println!("seed {seed}");
        let mut world = World {
            rng: Rng::with_seed(seed),
            seen,
            ..World::default()
        };
        for _ in 0..60 {
            world.step();
            world.check();
        }
        seen = world.seen;
    }
    assert!(seen.iter().all(|count| *count > 500), "{seen:?}");
}

#[test]
fn a_change_ends_a_measurement_and_is_in_force_at_once() {
    let (tab, mut layers) = (
        "A".to_owned(),
        Layers::new(Settings::default(), [].into_iter()),
    );
    let mut activity = layers
        .begin(1.0, &tab, Kind::Measurement { by_hand: false })
        .unwrap();
    activity.conditions = Change::of(&[("tick_ms", "100"), ("succession", "off")]);
    layers.handle(Message::Activity(activity.clone())).unwrap();
    let mut choose = |tick| {
        for message in layers.choose(2.0, &tab, Change::of(&[("tick_ms", tick)])) {
            layers.handle(message).unwrap();
        }
        (
            layers.is_interrupted(&activity.id),
            layers.get().tick_ms,
            layers.get().succession,
        )
    };
    assert_eq!(choose("50"), (false, 100, false));
    assert_eq!(choose("20"), (true, 20, true));
}
