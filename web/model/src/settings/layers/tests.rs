//! Tabs that open, reload and close at random, while a visitor changes settings and activities begin and end.
//!
//! Messages can be late, and overtake those of other senders. Those of one sender stay in order, as on a `BroadcastChannel`.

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
    /// The messages that it has yet to handle, each with its sender.
    inbox: Vec<(TabId, Message)>,
    /// The activities for whose locks it waits, to learn of their end.
    watched: Vec<ActivityId>,
    /// The URLs of other tabs for whose locks it waits.
    watched_urls: Vec<Stamp>,
    /// What its URL sets, and the visitor hasn't changed since.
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
    /// The activity that holds the exclusive lock.
    running: Option<Activity>,
    /// Whether tabs act while messages are still on their way.
    has_delays: bool,
    /// How often a measurement's conditions were confirmed, and how often nodes differed because a message was on its way.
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
        let (before, stored, url) = (
            layers.get().clone(),
            layers.to_store(),
            layers.to_write_in_url(),
        );
        layers.handle(message).unwrap();
        if stored != layers.to_store() {
            self.storage = layers.to_store();
        }
        if url != layers.to_write_in_url() {
            *address = address.clone().with_settings(&layers.to_write_in_url());
        }
        if before != *layers.get() {
            self.report(at);
        }
    }

    fn send(&mut self, from: usize, message: &Message) {
        let sender = self.tabs[from].id.clone();
        for tab in self.tabs.iter_mut().filter(|tab| tab.id != sender) {
            tab.inbox.push((sender.clone(), message.clone()));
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

    /// Lets a random tab handle one message, or notice that an activity's lock is free. Returns `false` if nothing is left.
    fn deliver_one(&mut self) -> bool {
        enum Due {
            Message(usize),
            FreeLock(usize),
            ClosedUrl(usize),
        }
        let held = self.running.as_ref().map(|activity| &activity.id);
        let mut due = Vec::new();
        for (at, tab) in self.tabs.iter().enumerate() {
            for (place, (sender, _)) in tab.inbox.iter().enumerate() {
                if tab.inbox[..place].iter().all(|(other, _)| other != sender) {
                    due.push((at, Due::Message(place)));
                }
            }
            for (place, id) in tab.watched.iter().enumerate() {
                if Some(id) != held {
                    due.push((at, Due::FreeLock(place)));
                }
            }
            for (place, (_, owner)) in tab.watched_urls.iter().enumerate() {
                if self.tabs.iter().all(|tab| tab.id != *owner) {
                    due.push((at, Due::ClosedUrl(place)));
                }
            }
        }
        let Some((at, next)) = self.rng.choice(due) else {
            return false;
        };
        let tab = &mut self.tabs[at];
        let message = match next {
            Due::Message(place) => tab.inbox.remove(place).1,
            Due::FreeLock(place) => Message::Ended(tab.watched.remove(place), None),
            Due::ClosedUrl(place) => Message::Released {
                since: tab.watched_urls.remove(place),
                at_ms: self.now_ms as u64,
            },
        };
        if let Message::Held(url) = &message
            && !tab.layers.is_held(&url.since)
        {
            tab.watched_urls.push(url.since.clone());
        }
        if let Message::Activity(activity) = &message
            && tab.layers.activity(&activity.id).is_none()
        {
            tab.watched.push(activity.id.clone());
        }
        let concerns_activities = matches!(message, Message::Activity(_) | Message::Ended(..));
        self.apply(at, message);
        if concerns_activities {
            self.check_holder();
        }
        true
    }

    fn deliver(&mut self) {
        while self.deliver_one() {}
    }

    fn open(&mut self, address: Address) {
        self.deliver();
        self.now_ms += 10.0;
        let (id, at) = (self.now_ms.to_string(), self.tabs.len());
        let mut layers = Layers::new(address.settings().0, address.names());
        layers.restore(self.storage.clone()).unwrap();
        let url = layers.hold(self.now_ms, &id, layers.of_url());
        // As documented: rules bring their tick and their two switches.
        let has = |name: &str| address.get(name).is_some();
        let typed = Change::to(&address.settings().0).only(|name| {
            has(name) || has("rules") && ["tick_ms", "pre_vote", "check_quorum"].contains(&name)
        });
        self.tabs.push(Tab {
            id,
            layers,
            inbox: Vec::new(),
            watched: Vec::new(),
            watched_urls: Vec::new(),
            typed,
            address,
        });
        for other in 0..at {
            for message in self.tabs[other].layers.greeting() {
                self.send(other, &message);
            }
            self.report(other);
        }
        self.publish(at, Message::Held(url));
    }

    fn open_typed(&mut self) {
        let mut address = Address::default();
        for (name, value) in self.random_pairs() {
            address.set(name, value);
        }
        self.open(address);
    }

    fn expect(&mut self, choice: &Change) {
        self.chosen = self.chosen.clone().then(choice.clone());
        for tab in &mut self.tabs {
            tab.typed = tab.typed.only(|name| !choice.has(name));
        }
    }

    /// The tab that holds the exclusive lock, and its activity.
    fn holder(&self) -> Option<(usize, ActivityId)> {
        let activity = self.running.as_ref()?;
        let at = self.tabs.iter().position(|tab| tab.id == activity.tab())?;
        Some((at, activity.id.clone()))
    }

    fn end_activity(&mut self) {
        if let Some((at, id)) = self.holder() {
            self.running = None;
            self.publish(at, Message::Ended(id, None));
        }
    }

    /// A closed tab sends nothing. The others only notice that its locks are free.
    fn close(&mut self, at: usize) -> Tab {
        self.deliver();
        let tab = self.tabs.remove(at);
        self.hosts.retain(|_, host| *host != tab.id);
        self.running.take_if(|activity| activity.tab() == tab.id);
        tab
    }

    fn choose(&mut self, at: usize, change: Change) {
        // A tab that has not heard of an experiment takes the whole change for the visitor's own.
        let experiment = self.tabs[at].layers.experiment();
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

    /// Does what `Activities::begin` does. An experiment steals the exclusive lock from an experiment in another tab.
    fn begin(&mut self, at: usize, conditions: Change) {
        let kind = if self.rng.bool() {
            Kind::Measurement { by_hand: false }
        } else {
            Kind::Experiment {
                title: String::new(),
                is_portable: true,
                is_endurance: false,
            }
        };
        let holder = self.holder();
        let Tab { id, layers, .. } = &mut self.tabs[at];
        if let Some(running) = &self.running {
            let involves_measurement = kind.is_measurement() || running.kind.is_measurement();
            if involves_measurement && layers.activity(&running.id).is_some() {
                assert!(layers.admit(id, &kind).is_err());
            }
            if involves_measurement || running.tab() == id {
                return;
            }
        }
        // A tab refuses while it has not heard of the end of the last activity.
        if layers.admit(id, &kind).is_err() {
            return assert!(self.has_delays);
        }
        // The tab that steals the lock may not have heard of the holder yet, and its clock may be behind.
        let behind_ms = if holder.is_some() {
            self.rng.u8(..50)
        } else {
            0
        };
        let lock_names = self.running.iter().map(|running| running.lock_name("test"));
        let lock_holders =
            Vec::from_iter(lock_names.filter_map(|name| Activity::from_lock_name("test", &name)));
        let activity = layers.begin(self.now_ms - f64::from(behind_ms), id, kind, &lock_holders);
        if let Some((loser, lost)) = holder {
            self.tabs[loser].watched.push(lost);
        }
        self.running = Some(activity.clone());
        self.publish(at, Message::Activity(activity));
        self.set_conditions(conditions);
        if !self.has_delays {
            // The other tabs haven't heard of it yet.
            self.check_reports(at);
        }
    }

    /// The holder of the exclusive lock replaces its conditions. They must take effect, or be refused.
    fn set_conditions(&mut self, mut conditions: Change) {
        let Some((at, id)) = self.holder() else {
            return;
        };
        let tab = &self.tabs[at];
        if tab.layers.experiment().is_none() {
            conditions = Change::to(&tab.layers.own()).then(conditions);
        }
        match tab
            .layers
            .revise(self.now_ms, &tab.id, &id, conditions.clone())
        {
            Ok(message) => {
                self.publish(at, message);
                assert!(self.tabs[at].layers.get().less(&conditions).is_empty());
            }
            Err(_) => assert!(tab.layers.is_interrupted(&id)),
        }
    }

    fn step(&mut self) {
        self.now_ms += 10.0;
        let Some(at) = self.rng.choice(0..self.tabs.len()) else {
            return self.open_typed();
        };
        let change = Change::of(&self.random_pairs());
        let action = self.rng.u8(..if self.has_delays { 24 } else { 14 });
        // Opening and closing tabs and moving nodes take much longer than a message does.
        if matches!(action, 0..=5 | 10 | 11) {
            self.deliver();
        }
        match action {
            0 => self.open_typed(),
            // Open tab
            1 => self.open(self.tabs[at].address.clone()),
            2 => {
                let tab = self.close(at);
                self.open(tab.address);
                if let [reloaded] = &self.tabs[..] {
                    assert_eq!(
                        Change::to(&reloaded.layers.own()),
                        Change::to(&tab.layers.own())
                    );
                }
            }
            // Start over
            3 => {
                self.storage = self.tabs[at].layers.to_store();
                for tab in Vec::from_iter((0..self.tabs.len()).map(|_| self.close(0))) {
                    self.open(tab.address);
                }
            }
            4 | 5 => _ = self.close(at),
            6 | 14 | 15 => self.choose(at, change),
            7 | 8 | 16..=18 => self.begin(at, change),
            9 | 19 | 20 => self.end_activity(),
            10 | 11 => {
                self.hosts
                    .insert(self.rng.choice(NODES).unwrap(), self.tabs[at].id.clone());
                self.report(at);
            }
            _ => self.set_conditions(change),
        }
        self.check_holder();
        if self.has_delays && self.rng.u8(..5) > 0 {
            for _ in 0..self.rng.u8(..6) {
                self.deliver_one();
            }
        } else {
            self.deliver();
            self.check();
        }
    }

    /// Whatever is still on its way, the holder of the exclusive lock must keep its activity and its conditions.
    fn check_holder(&self) {
        let Some((at, id)) = self.holder() else {
            return;
        };
        let layers = &self.tabs[at].layers;
        let activity = layers
            .activity(&id)
            .expect("the holder has lost its activity");
        assert!(layers.is_interrupted(&id) || layers.get().less(&activity.conditions).is_empty());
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

    /// Checks what must hold once all messages have arrived.
    fn check(&mut self) {
        let running = self
            .holder()
            .and_then(|(at, id)| self.tabs[at].layers.activity(&id).cloned());
        assert_eq!(self.storage, Settings::default().less(&self.chosen));
        for at in 0..self.tabs.len() {
            let layers = &self.tabs[at].layers;
            // The tabs are in the order in which they were opened.
            let typed = self.tabs.iter().map(|tab| tab.typed.clone());
            let expected = Change::to(&Settings::default())
                .then(typed.fold(self.chosen.clone(), Change::then));
            assert_eq!(Change::to(&layers.own()), expected);
            assert_eq!(layers.activities(), running.as_slice());
            let conditions = running
                .as_ref()
                .filter(|activity| !layers.is_interrupted(&activity.id))
                .map(|activity| activity.conditions.clone());
            assert_eq!(
                Change::to(layers.get()),
                expected.then(conditions.unwrap_or_default())
            );
            self.check_reports(at);
        }
    }
}

/// Returns the sums of [`World::seen`].
fn run_seeds(has_delays: bool, seeds: u64, steps: usize) -> [u32; 2] {
    let mut seen = [0; 2];
    for seed in 0..seeds {
        println!("seed {seed}");
        let mut world = World {
            rng: Rng::with_seed(seed),
            seen,
            has_delays,
            ..World::default()
        };
        for _ in 0..steps {
            world.step();
        }
        seen = world.seen;
    }
    seen
}

#[test]
fn the_last_choice_returns_and_no_row_names_what_a_node_lacks() {
    let seen = run_seeds(false, 200, 70);
    assert!(seen.iter().all(|count| *count > 200), "{seen:?}");
}

#[test]
fn tabs_agree_although_messages_are_late_and_reordered() {
    let seen = run_seeds(true, 100, 100);
    assert!(seen.iter().all(|count| *count > 30), "{seen:?}");
}

#[test]
fn an_activity_that_was_replaced_cannot_set_conditions() {
    let tab = "A".to_owned();
    let mut layers = Layers::new(Settings::default(), [].into_iter());
    let kind = Kind::Measurement { by_hand: false };
    let first = layers.begin(1.0, &tab, kind.clone(), &[]);
    let second = layers.begin(2.0, &"B".to_owned(), kind, &[]);
    for activity in [&first, &second] {
        layers.handle(Message::Activity(activity.clone())).unwrap();
    }
    let revised = layers.revise(3.0, &tab, &first.id, Change::default());
    assert_eq!(revised.unwrap_err().code, Code::Conflict);
}

#[test]
fn a_change_ends_a_measurement_and_is_in_force_at_once() {
    let (tab, mut layers) = (
        "A".to_owned(),
        Layers::new(Settings::default(), [].into_iter()),
    );
    let mut activity = layers.begin(1.0, &tab, Kind::Measurement { by_hand: false }, &[]);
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
