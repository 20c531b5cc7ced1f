//! Tells apart two stores with the same cluster id.
//!
//! etcd derives the id from a cluster's settings, so unrelated clusters often share one, and a
//! restored backup keeps its own. But a linearizable response is never older than a revision that
//! was seen before the request.

use model::{ApiError, Code};

use crate::cluster::Cluster;
use crate::probe::Report;

/// Whether an endpoint has the same store as the others.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Sameness {
    #[default]
    Assumed,
    /// It was behind at this revision, and was asked for a linearizable response.
    Checked(u64),
    /// This is final, because another store may reach any revision later.
    Refuted(ApiError),
}

impl Cluster {
    /// Checks the revision of a linearizable response. `known` was seen before the request.
    ///
    /// # Errors
    /// `FOREIGN_CLUSTER`. The endpoint is never used again.
    pub fn check_revision(&mut self, url: &str, found: u64, known: u64) -> Result<(), ApiError> {
        if !(1..known).contains(&found) {
            return Ok(());
        }
        let sentence = format!(
            "{url} has revision {found}, but this page has seen revision {known}. It belongs to \
             another etcd with the same cluster id, or was restored from a backup: then reload \
             the page. It is not used."
        );
        let error = ApiError::new(Code::ForeignCluster, sentence);
        self.set_sameness(url, Sameness::Refuted(error.clone()));
        Err(error)
    }

    /// Whether a report is older than `known`, and a linearizable read can show whether its member
    /// is only behind.
    pub fn may_be_twin(&mut self, url: &str, report: &Report, known: u64) -> bool {
        let is_behind = report.cluster == self.id && (1..known).contains(&report.revision);
        let is_unchecked = self.endpoint(url).is_some_and(|endpoint| {
            endpoint.listed
                && !matches!(endpoint.sameness, Sameness::Checked(then) if then <= report.revision)
        });
        is_behind && is_unchecked && report.has_leader() && !report.is_learner
    }

    pub fn set_sameness(&mut self, url: &str, sameness: Sameness) {
        if let Some(endpoint) = self.endpoint(url)
            && !matches!(endpoint.sameness, Sameness::Refuted(_))
        {
            endpoint.sameness = sameness;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::tests::{report, three};
    use crate::endpoints::RequestKind::Stale;

    #[test]
    fn a_member_that_is_behind_is_checked_once_and_a_twin_is_never_used_again() {
        let mut cluster = three();
        assert!(!cluster.may_be_twin("e1", &report(1, 5), 5));
        assert!(cluster.may_be_twin("e1", &report(1, 4), 5));
        cluster.set_sameness("e1", Sameness::Checked(4));
        assert!(!cluster.may_be_twin("e1", &report(1, 4), 5));
        assert!(cluster.may_be_twin("e1", &report(1, 3), 5), "it went back");

        let error = cluster.check_revision("e1", 3, 5).unwrap_err();
        cluster.set_sameness("e1", Sameness::Checked(3));
        cluster.on_report("e1", Ok(report(1, 99)), 0.0);
        assert_eq!(
            (cluster.revision, cluster.pick(Stale, Some(1), 0.0)),
            (5, None)
        );
        assert_eq!(cluster.refusal(Stale, Some(1)), Some(error));
    }
}
