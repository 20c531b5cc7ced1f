//! Changes settings, and the delay or the loss of all links.

use leptos::prelude::*;

use super::Controls;
use crate::signal::set_if_changed;
use model::simulated::{SLOW, ToSimulation};
use model::{ApiError, Change, FaultyLink, LinkFault};
use view_model::map::ring::pairs;
use view_model::map::ways::Ways;

pub type LinkField = fn(&mut LinkFault) -> &mut f64;

impl Controls {
    pub async fn configure(self, change: Change) -> Result<String, ApiError> {
        let cluster = self.client.cluster();
        let before = cluster.page.settings();
        let becomes_paper =
            !before.is_paper && before.changed(&change).is_ok_and(|after| after.is_paper);
        if let Some(moment) = cluster.time.moment().filter(|_| becomes_paper) {
            self.client
                .direct(&ToSimulation::Play(moment.plays, moment.speed.min(SLOW)));
        }
        cluster.control()?.settings.configure(change).await?;
        set_if_changed(self.settings, cluster.page.settings());
        Ok(String::new())
    }

    /// The value that all links have, unless they differ. Cut links don't count.
    pub fn of_all_links(self, field: LinkField) -> Option<f64> {
        let mut values = self
            .uncut_links()
            .into_iter()
            .map(|mut link| *field(&mut link.fault));
        let first = values.next().unwrap_or_default();
        values.all(|value| value == first).then_some(first)
    }

    pub async fn set_all_links(self, field: LinkField, value: f64) -> Result<String, ApiError> {
        let mut links = untrack(|| self.uncut_links());
        if links.is_empty() && value > 0.0 {
            return Err(ApiError::bad_argument("No two nodes are connected."));
        }
        for link in &mut links {
            *field(&mut link.fault) = value;
        }
        self.client.cluster().control()?.links.set(links).await?;
        Ok(String::new())
    }

    /// All directions of links that aren't cut.
    fn uncut_links(self) -> Vec<FaultyLink> {
        // The signal is a frame behind, so a quick second change would undo the first.
        self.live.faults.track();
        self.live.members.with(|_| ());
        let faults = self.client.cluster().kind.faults();
        let directions = pairs(&self.client.cluster().kind.status().ids(|node| node.member))
            .into_iter()
            .flat_map(|(a, b)| [(a, b), (b, a)]);
        let links = directions.map(|(from, to)| FaultyLink {
            from,
            to,
            fault: Ways::new((from, to), &faults).there,
        });
        links.filter(|link| !link.fault.is_cut()).collect()
    }
}
