//! Links and settings, which all tabs can change.
//!
//! Tabs may change these at the same time, and learn of each other's changes in any order. So each
//! direction of a link and each setting has its own stamp, and the newest change wins. Tabs that
//! have received the same changes always have the same state, no matter in which order or how often
//! they received them.
//!
//! A stamp is the time of a change, but always newer than all changes that its tab knew of. All
//! tabs of a browser use the same clock, so even a tab that hasn't heard from the others yet
//! doesn't produce old stamps.

use serde::{Deserialize, Serialize};

use crate::api::faults::{FaultyLink, LinkFault};
use crate::protocol::names::TabId;
use crate::settings::change::Change;

/// When something was changed, in Unix milliseconds, and by which tab.
pub type Stamp = (u64, TabId);

/// Creates a stamp for a change that is made now, by a tab that knows of changes up to `newest`.
pub fn stamp(now_ms: f64, newest: u64, tab: &TabId) -> Stamp {
    ((now_ms as u64).max(newest.saturating_add(1)), tab.clone())
}

/// The last change of each direction of each link.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Links {
    /// When all links were last set at once. Older changes of single links are dropped.
    all: Stamp,
    /// Sorted by direction. Includes repaired links.
    single: Vec<(Stamp, FaultyLink)>,
}

impl Links {
    /// The faulty links, sorted.
    pub fn faults(&self) -> Vec<FaultyLink> {
        let links = self.single.iter().map(|(_, link)| *link);
        links
            .filter(|link| link.fault != LinkFault::default())
            .collect()
    }

    /// The time of the newest change, or 0 if there is none.
    pub fn newest(&self) -> u64 {
        let single = self.single.iter().map(|(stamp, _)| stamp.0);
        single.fold(self.all.0, u64::max)
    }

    /// Sets some directions and leaves the others unchanged.
    pub fn set(&mut self, stamp: &Stamp, links: impl IntoIterator<Item = FaultyLink>) {
        for link in links {
            self.take(stamp.clone(), link);
        }
    }

    /// Sets all links at once. Those that aren't listed have no faults.
    pub fn set_all(&mut self, stamp: &Stamp, faults: impl IntoIterator<Item = FaultyLink>) {
        self.forget_before(stamp.clone());
        self.set(stamp, faults);
    }

    /// Merges the changes that another tab knows of.
    pub fn merge(&mut self, other: Self) {
        self.forget_before(other.all);
        for (stamp, link) in other.single {
            self.take(stamp, link);
        }
    }

    fn forget_before(&mut self, all: Stamp) {
        if all > self.all {
            self.single.retain(|(stamp, _)| *stamp >= all);
            self.all = all;
        }
    }

    fn take(&mut self, stamp: Stamp, link: FaultyLink) {
        if stamp < self.all {
            return;
        }
        let direction = |link: &FaultyLink| (link.from, link.to);
        let found = self
            .single
            .binary_search_by_key(&direction(&link), |(_, it)| direction(it));
        match found {
            Ok(at) if self.single[at].0 < stamp => self.single[at] = (stamp, link),
            Ok(_) => {}
            Err(at) => self.single.insert(at, (stamp, link)),
        }
    }
}

/// The last change of each setting.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Configured(
    /// Each changes one setting.
    Vec<(Stamp, Change)>,
);

impl Configured {
    /// The time of the newest change, or 0 if there is none.
    pub fn newest(&self) -> u64 {
        self.0.iter().map(|(stamp, _)| stamp.0).max().unwrap_or(0)
    }

    pub fn all(&self) -> Change {
        self.0
            .iter()
            .map(|(_, change)| change.clone())
            .fold(Change::default(), Change::then)
    }

    pub fn set(&mut self, stamp: &Stamp, change: Change) {
        for part in change.parts() {
            let same = |it: &Change| it.names().eq(part.names());
            match self.0.iter_mut().find(|(_, it)| same(it)) {
                Some(known) if known.0 < *stamp => *known = (stamp.clone(), part),
                Some(_) => {}
                None => self.0.push((stamp.clone(), part)),
            }
        }
    }

    /// Merges the changes that another tab knows of.
    pub fn merge(&mut self, other: Self) {
        for (stamp, change) in other.0 {
            self.set(&stamp, change);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn link(from: u64, to: u64, delay_ms: f64) -> FaultyLink {
        let fault = LinkFault {
            delay_ms,
            ..LinkFault::default()
        };
        FaultyLink { from, to, fault }
    }

    fn at(ms: u64, tab: &str) -> Stamp {
        (ms, tab.to_owned())
    }

    /// All permutations.
    fn orders<T: Clone>(all: &[T]) -> Vec<Vec<T>> {
        if all.is_empty() {
            return vec![vec![]];
        }
        let mut found = vec![];
        for at in 0..all.len() {
            let mut rest = all.to_vec();
            let first = rest.remove(at);
            for mut order in orders(&rest) {
                order.insert(0, first.clone());
                found.push(order);
            }
        }
        found
    }

    #[test]
    fn a_stamp_is_newer_than_what_was_heard() {
        assert_eq!(stamp(50.0, 7, &"a".into()), at(50, "a"));
        // After the clock was set back.
        assert_eq!(stamp(50.0, 70, &"a".into()), at(71, "a"));
    }

    #[test]
    fn links_come_out_alike_in_every_order() {
        // Changes by tabs that didn't know of each other's.
        let one = |stamp: Stamp, change: &dyn Fn(&mut Links, &Stamp)| {
            let mut links = Links::default();
            change(&mut links, &stamp);
            links
        };
        let changes = [
            one(at(1, "a"), &|it, at| it.set(at, [link(1, 2, 5.0)])),
            one(at(2, "b"), &|it, at| {
                it.set_all(at, [link(1, 3, 6.0), link(3, 1, 6.0)]);
            }),
            one(at(2, "c"), &|it, at| it.set(at, [link(2, 1, 7.0)])),
            one(at(3, "a"), &|it, at| it.set(at, [link(1, 3, 0.0)])),
            one(at(3, "c"), &|it, at| it.set(at, [link(3, 2, 8.0)])),
        ];
        let wanted = vec![link(2, 1, 7.0), link(3, 1, 6.0), link(3, 2, 8.0)];
        for order in orders(&changes) {
            let mut links = Links::default();
            for change in order {
                links.merge(change.clone());
                links.merge(change);
            }
            assert_eq!(links.faults(), wanted);
            assert_eq!(links.newest(), 3);
        }
    }

    #[test]
    fn healing_all_forgets_what_was_before() {
        let mut links = Links::default();
        links.set(&at(1, "a"), [link(1, 2, 5.0), link(2, 1, 5.0)]);
        links.set_all(&at(2, "a"), []);
        assert_eq!((links.faults(), links.single.len()), (vec![], 0));
        // Older changes that arrive later are dropped, too.
        links.set(&at(1, "b"), [link(3, 1, 5.0)]);
        assert_eq!(links.faults(), []);
    }

    #[test]
    fn settings_come_out_alike_in_every_order() {
        let one = |stamp: Stamp, change: Change| {
            let mut configured = Configured::default();
            configured.set(&stamp, change);
            configured
        };
        let changes = [
            one(
                at(1, "a"),
                Change::of(&[("snapshot_entries", "10"), ("salvage", "off")]),
            ),
            one(at(1, "b"), Change::of(&[("snapshot_entries", "20")])),
            one(at(2, "c"), Change::of(&[("reopen_ticks", "9")])),
            one(at(2, "b"), Change::of(&[("sit_out_ticks", "8")])),
        ];
        for order in orders(&changes) {
            let mut configured = Configured::default();
            for change in order {
                configured.merge(change.clone());
                configured.merge(change);
            }
            let newer = Change::of(&[("reopen_ticks", "9"), ("sit_out_ticks", "8")]);
            let older = Change::of(&[("snapshot_entries", "20"), ("salvage", "off")]);
            assert_eq!(configured.all(), newer.then(older));
        }
    }
}
