//! Makes links between nodes slow or lossy, cuts them, and heals them.

use super::Nodes;
use browser::clock::wall_ms;
use model::event::Occurrence;
use model::merged::{self, Links, Stamp};
use model::protocol::Word;
use model::{ApiError, FaultyLink, LinkFault, Update};

impl Nodes {
    /// Cuts all links between nodes of different groups. Nodes in no group are cut off from all others.
    pub async fn partition(&self, groups: Vec<Vec<u64>>) -> Result<(), ApiError> {
        self.joined().await?;
        let members = self.0.view.borrow().listed();
        for id in groups.iter().flatten() {
            self.check_listed(*id)?;
        }
        let group = |id: &u64| groups.iter().position(|group| group.contains(id));
        let mut links = Vec::new();
        for from in &members {
            for to in members.iter().filter(|to| *to != from) {
                if group(from).is_none() || group(from) != group(to) {
                    links.push(FaultyLink {
                        from: *from,
                        to: *to,
                        fault: LinkFault::CUT,
                    });
                }
            }
        }
        self.change_links(|all, stamp| all.set_all(stamp, links))
            .await
    }

    /// Makes all links work.
    pub async fn heal(&self) -> Result<(), ApiError> {
        self.change_links(|all, stamp| all.set_all(stamp, [])).await
    }

    /// Sets the fault of one direction of a link. `LinkFault::default()` makes it work.
    pub async fn link(&self, from: u64, to: u64, fault: LinkFault) -> Result<(), ApiError> {
        self.set_links(vec![FaultyLink { from, to, fault }]).await
    }

    /// The same for several directions at once. All others stay as they are.
    pub async fn set_links(&self, links: Vec<FaultyLink>) -> Result<(), ApiError> {
        self.joined().await?;
        for link in &links {
            self.check_listed(link.from)?;
            self.check_listed(link.to)?;
        }
        self.change_links(|all, stamp| all.set(stamp, links)).await
    }

    async fn change_links(&self, change: impl FnOnce(&mut Links, &Stamp)) -> Result<(), ApiError> {
        let joined = self.joined().await?;
        let before = self.faults();
        {
            let links = &mut self.0.view.borrow_mut().links;
            let stamp = merged::stamp(wall_ms(), links.newest(), &joined.tabs.tab);
            change(links, &stamp);
        }
        joined.tabs.say(self.links_word());
        self.watch_peers();
        self.tell(Update::Faults);
        let links = self.faults();
        if before != links {
            let cut = links.iter().filter(|link| link.fault.is_cut()).count() as u64;
            let impaired = links.len() as u64 - cut;
            self.report(0, Occurrence::Links { cut, impaired });
        }
        self.inform_all().await
    }

    pub(crate) fn links_word(&self) -> Word {
        Word::Links(self.0.view.borrow().links.clone())
    }

    /// Applies links that another tab has changed.
    pub(crate) fn on_links(&self, links: Links) {
        let before = self.faults();
        self.0.view.borrow_mut().links.merge(links);
        if before != self.faults() {
            self.watch_peers();
            self.tell(Update::Faults);
            self.inform_here_soon();
        }
    }
}
