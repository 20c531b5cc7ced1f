//! Tells apart two stores with the same cluster id.
//!
//! etcd derives the id from a cluster's settings, so unrelated clusters often share one, and a restored backup keeps
//! its own. But a linearizable answer is never older than a revision that was seen before the request.

use super::probe::Look;
use super::{Etcd, fetch};
use model::{ApiError, Code};

/// How long a member that is behind may take to catch up, in milliseconds. After that, it is asked again later.
const CATCH_UP_MS: f64 = 1_000.0;

/// Whether an endpoint has the same store as the others.
#[derive(Clone, Debug, PartialEq)]
pub enum Sameness {
    Assumed,
    /// It was behind at this revision, and was asked for a linearizable answer.
    Checked(u64),
    /// This is final, because another store may reach any revision later.
    Refuted(ApiError),
}

impl Etcd {
    /// Checks the revision of a linearizable answer. `known` was seen before the request.
    ///
    /// # Errors
    /// `FOREIGN_CLUSTER`. The endpoint is never used again.
    pub(super) fn check_revision(&self, url: &str, found: u64, known: u64) -> Result<(), ApiError> {
        if !(1..known).contains(&found) {
            return Ok(());
        }
        let sentence = format!(
            "{url} has revision {found}, but this page has seen revision {known}. It belongs to another etcd with \
             the same cluster id, or was restored from a backup: then reload the page. It is not used."
        );
        let error = ApiError::new(Code::ForeignCluster, sentence);
        self.with_endpoint(url, |it| it.sameness = Sameness::Refuted(error.clone()));
        Err(error)
    }

    /// If a status is older than `known`, finds out whether its member is only behind.
    ///
    /// # Errors
    /// As [`Self::check_revision`].
    pub(super) async fn check_status(
        &self,
        url: &str,
        look: &Look,
        known: u64,
    ) -> Result<(), ApiError> {
        let is_unchecked = self.with_endpoint(url, |it| {
            it.listed && !matches!(it.sameness, Sameness::Checked(then) if then <= look.revision)
        });
        let is_behind = look.cluster == self.identity() && (1..known).contains(&look.revision);
        if !is_behind || is_unchecked != Some(true) || !look.has_leader() || look.is_learner {
            return Ok(());
        }
        let body = self.readable().await[0].linearizable_glance();
        let range = format!("{url}/v3/kv/range");
        let Ok(reply) = fetch::post(&range, &body, self.token().as_deref(), CATCH_UP_MS).await
        else {
            return Ok(());
        };
        // A refusal has no revision. Asking again would only be refused again.
        self.check_revision(url, reply.body.get("header").whole("revision"), known)?;
        self.with_endpoint(url, |it| {
            if !matches!(it.sameness, Sameness::Refuted(_)) {
                it.sameness = Sameness::Checked(look.revision);
            }
        });
        Ok(())
    }
}
