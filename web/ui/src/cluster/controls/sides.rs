//! Cuts nodes off, or moves one to another side of a partition.

use leptos::prelude::*;

use super::Controls;
use model::{ApiError, ClusterAction, FaultyLink};
use view_model::map::sides::{links_to_cut_off, links_to_join};

/// From this many nodes, dropping one on another cuts both off. Of fewer nodes, cutting two off is the same as cutting off the third.
pub const GROUPS_FROM: usize = 4;

/// What happens to a node.
#[derive(Clone)]
pub enum SideChange {
    /// It leaves together with these, in one step, so that no election comes between.
    CutOffWith(Vec<u64>),
    /// It is connected with these only.
    Join(Vec<u64>),
}

impl Controls {
    pub async fn change_side(self, id: u64, change: SideChange) -> Result<String, ApiError> {
        let members = self.live.members.get_untracked();
        let links = match change {
            SideChange::CutOffWith(mut group) => {
                group.insert(group.partition_point(|other| *other < id), id);
                links_to_cut_off(&group, &members)
            }
            SideChange::Join(side) => links_to_join(id, &side, &members),
        };
        self.change_links(links).await
    }

    /// Its sentence is empty, because the map and *What happened* show the change.
    pub async fn change_links(self, links: Vec<FaultyLink>) -> Result<String, ApiError> {
        self.client.act(ClusterAction::Links(links)).await?;
        Ok(String::new())
    }
}
