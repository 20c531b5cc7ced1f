//! Passes the recent record to a new tab, so that it can show what happened before it was opened.

use super::Control;
use crate::error::{no_channel, warn_if_failed};
use crate::leak;
use browser::channel::{Channel, bytes_of};
use model::ApiError;
use model::protocol::names;
use model::tab::Finding;

/// What a tab's views have recorded.
pub trait RecentRecord {
    /// Its recent part, as a saved run.
    fn encode(&self) -> Vec<u8>;

    /// Adds that of another tab. Returns the nodes that run according to the record, each with its
    /// epoch.
    fn merge(&self, bytes: &[u8]) -> Vec<(u64, u64)>;
}

impl Control {
    /// Asks the other tabs for their records, and answers those that ask later.
    ///
    /// # Errors
    /// If this page has no connection to the others.
    pub async fn share_record(
        &'static self,
        record: impl RecentRecord + 'static,
    ) -> Result<(), ApiError> {
        let (peers, cluster, record) = (self.peers, &self.peers.page.name, leak(record));
        let connection = peers.connected().await?;
        let own = &connection.tabs.tab;
        let answers = Channel::receiver(&names::record_channel(cluster, own), move |answer| {
            for (node, epoch) in record.merge(&bytes_of(&answer).unwrap_or_default()) {
                peers.learn(Finding::Epoch { node, epoch });
            }
        });
        leak(answers.map_err(no_channel)?);
        let name = names::record_requests_channel(cluster, connection.identity);
        let requests = Channel::receiver(&name, move |request| {
            if let Some(tab) = request.as_string() {
                let channel = Channel::sender(&names::record_channel(cluster, &tab));
                let sent = channel.and_then(|channel| channel.send_bytes(&record.encode()));
                warn_if_failed("send the record to a new tab", sent);
            }
        });
        leak(requests.map_err(no_channel)?)
            .send(&own.into())
            .map_err(no_channel)
    }
}
