//! Makes links between nodes slow or lossy, cuts them, lets them flap, and heals them.

use super::nodes::Nodes;
use super::peers::Peers;
use crate::page::reload;
use browser::clock::{cluster_ms, wall_ms};
use model::protocol::messages::TabMessage;
use model::recording::event::Occurrence;
use model::recording::message::CLIENT;
use model::recording::point::{Point, What};
use model::settings::merged;
use model::{ApiError, FaultyLink, Flapping, LinkFault, Update};

/// Its calls return once every running node knows of the change.
#[derive(Clone, Copy)]
pub struct Links {
    pub(super) peers: &'static Peers,
    pub(super) nodes: &'static Nodes,
}

impl Links {
    /// Cuts all links between nodes of different groups. Nodes in no group are cut off from all.
    pub(super) async fn partition(self, groups: &[Vec<u64>]) -> Result<(), ApiError> {
        self.peers.connected().await?;
        for id in groups.iter().flatten() {
            self.peers.state().check_listed(*id)?;
        }
        let nodes = Vec::from_iter(self.peers.state().listed());
        self.change(FaultyLink::partition(groups, &nodes), true)
            .await
    }

    /// Lets all links of a node flap, in both directions. That replaces their other faults.
    pub(super) async fn flap(self, id: u64, flapping: Flapping) -> Result<(), ApiError> {
        self.peers.connected().await?;
        self.peers.state().check_listed(id)?;
        let nodes = Vec::from_iter(self.peers.state().listed());
        let links = FaultyLink::around(id, &nodes, LinkFault::flapping(flapping));
        self.change(links, false).await
    }

    pub(super) async fn heal(self) -> Result<(), ApiError> {
        self.change(Vec::new(), true).await
    }

    /// Sets the faults of some directions. `LinkFault::default()` makes one work again. A link that flaps gets its
    /// [phase](FaultyLink::start_flapping) here.
    pub(super) async fn set(self, links: Vec<FaultyLink>) -> Result<(), ApiError> {
        self.peers.connected().await?;
        for id in links.iter().flat_map(|link| [link.from, link.to]) {
            self.peers.state().check_listed(id)?;
        }
        self.change(links, false).await
    }

    async fn change(self, mut faults: Vec<FaultyLink>, heals_others: bool) -> Result<(), ApiError> {
        let tab = &self.peers.connected().await?.tabs.tab;
        let mut links = self.peers.links.borrow().clone();
        FaultyLink::start_flapping(&mut faults, &links.faults(), cluster_ms());
        let stamp = merged::stamp(wall_ms(), links.newest(), tab);
        if heals_others {
            links.set_all(&stamp, faults);
        } else {
            links.set(&stamp, faults);
        }
        let faults = links.faults();
        let has_changed = self.apply(links);
        self.send();
        if has_changed {
            self.peers.report(0, Occurrence::links(&faults));
        }
        self.nodes.update_all().await
    }

    /// Sends the other tabs all changes that this one knows of.
    pub(super) fn send(self) {
        let links = self.peers.links.borrow().clone();
        if links.newest() > 0 {
            self.peers.send(TabMessage::Links(links));
        }
    }

    /// Applies the changes that another tab knows of.
    pub(super) fn merge(self, links: merged::Links) {
        self.apply(links);
    }

    /// Returns whether the faults have changed.
    fn apply(self, links: merged::Links) -> bool {
        let before = self.peers.links.borrow().faults();
        self.peers.links.borrow_mut().merge(links);
        self.peers.configure();
        self.peers.page.updates.publish(Update::Faults);
        let links = self.peers.links.borrow().clone();
        let has_changed = before != links.faults();
        // A simulation records its links itself.
        if has_changed && !self.peers.page.capabilities.time {
            reload::remember_faulty_links(&self.peers.page.name, !links.faults().is_empty());
            let point = Point::new(
                links.newest() as f64,
                CLIENT,
                0,
                What::Links(links.faults()),
            );
            self.peers.page.updates.publish(Update::Points(vec![point]));
        }
        has_changed
    }
}
