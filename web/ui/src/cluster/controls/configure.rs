//! Changes settings.

use super::Controls;
use crate::widgets::signal::set_if_changed;
use model::protocol::simulated::ToSimulation;
use model::settings::SLOW;
use model::{ApiError, Change, ClusterAction};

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
        self.client.act(ClusterAction::Configure(change)).await?;
        set_if_changed(self.settings, cluster.page.settings());
        Ok(String::new())
    }
}
