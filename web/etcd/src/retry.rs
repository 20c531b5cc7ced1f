//! Decides whether the outcome of a request counts, and whether the request is sent again.

use model::{ApiError, Code};

use crate::cluster::Cluster;
use crate::endpoints::RequestKind;
use crate::fault::{Failure, Fault, sign_in};
use crate::json::Header;
use crate::probe::Access;

/// A request that was sent to one endpoint.
pub struct Attempt<'a> {
    pub url: &'a str,
    pub kind: RequestKind,
    /// The newest revision that was known before it was sent.
    pub known_revision: u64,
    pub has_token: bool,
    /// Whether the token was renewed for this request already.
    pub has_renewed: bool,
    pub timeout_ms: f64,
}

/// How to send a request again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Retry {
    AfterPause,
    WithNewToken,
}

impl Cluster {
    /// Handles a successful response.
    ///
    /// # Errors
    /// `FOREIGN_CLUSTER`.
    pub fn on_response(
        &mut self,
        attempt: &Attempt,
        header: &Header,
        now: f64,
    ) -> Result<(), ApiError> {
        let (url, revision) = (attempt.url, header.revision.0);
        let known = match attempt.kind {
            RequestKind::Write | RequestKind::Read => attempt.known_revision,
            RequestKind::SignIn | RequestKind::Stale => 0,
        };
        let checked = self.check_id(url, header.cluster_id.0);
        let Err(mut error) = checked.and_then(|()| self.check_revision(url, revision, known))
        else {
            self.on_revision(revision);
            return Ok(());
        };
        self.on_report(url, Err(error.clone()), now);
        if attempt.kind == RequestKind::Write {
            error.message += " It accepted this write before the page noticed.";
        }
        Err(error)
    }

    /// Handles a request that has failed.
    ///
    /// # Errors
    /// The error for the caller, if the request must not be sent again or that won't help.
    pub fn on_failure(
        &mut self,
        attempt: &Attempt,
        failure: &Failure,
        now: f64,
    ) -> Result<Retry, ApiError> {
        let (url, is_write) = (attempt.url, attempt.kind == RequestKind::Write);
        let unknown = || {
            let what = failure.describe(url, attempt.timeout_ms);
            ApiError::new(Code::Timeout, format!("{what}; the outcome is unknown."))
        };
        let fault = match failure {
            Failure::Error { code, message } => Fault::new(*code, message),
            Failure::Timeout => return Err(unknown()),
            // "Content Too Large", which proxies return.
            Failure::NotJson(413) => Fault::Size,
            Failure::TooLarge if !is_write => Fault::Size,
            Failure::NotJson(_) | Failure::TooLarge | Failure::Connection => {
                let why = match failure {
                    Failure::NotJson(_) => format!("{}.", failure.describe(url, 0.0)),
                    _ => format!("{url} does not answer."),
                };
                if let Some(endpoint) = self.endpoint(url) {
                    endpoint.down(why, now);
                }
                Fault::Unknown
            }
        };
        match (fault, self.endpoint(url)) {
            (Fault::Refused(error), _) => return Err(error),
            (Fault::Size, _) => return Err(too_large(is_write)),
            (Fault::Full, _) => return Err(full(is_write)),
            (Fault::Unknown, _) if is_write => return Err(unknown()),
            (Fault::Token, _) if !attempt.has_token => return Err(sign_in()),
            (Fault::Token, _) if !attempt.has_renewed => return Ok(Retry::WithNewToken),
            // The token is new, so this member isn't up to date.
            (Fault::Token, Some(endpoint)) => endpoint.access = Access::BadToken,
            (Fault::Learner, Some(endpoint)) => endpoint.is_learner = true,
            (Fault::Again | Fault::Unknown | Fault::Token | Fault::Learner, _) => {}
        }
        Ok(Retry::AfterPause)
    }
}

fn full(is_write: bool) -> ApiError {
    let outcome = is_write.then_some(" This write may or may not have taken effect.");
    let sentence = format!(
        "etcd has reached its storage quota.{} Make room with etcdctl compact and defrag, then \
         run etcdctl alarm disarm.",
        outcome.unwrap_or_default()
    );
    ApiError::new(Code::StorageFull, sentence)
}

fn too_large(is_write: bool) -> ApiError {
    if is_write {
        let sentence = "The request is larger than etcd accepts. Nothing was written. The limit \
                        is 1.5 MiB unless --max-request-bytes says otherwise.";
        return ApiError::new(Code::ValueTooLarge, sentence);
    }
    let sentence = "The answer is too large. Scan fewer pairs at a time with the option limit, and continue \
                    after the last key with the option after.";
    ApiError::new(Code::AnswerTooLarge, sentence)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::tests::three;
    use crate::endpoints::RequestKind::{Read, Stale, Write};
    use crate::json::{Int, Response};

    fn attempt(kind: RequestKind) -> Attempt<'static> {
        Attempt {
            url: "e2",
            kind,
            known_revision: 5,
            has_token: true,
            has_renewed: false,
            timeout_ms: 0.0,
        }
    }

    fn error(message: &str) -> Failure {
        let message = format!("etcdserver: {message}");
        Failure::Error { code: 14, message }
    }

    #[test]
    fn a_write_is_repeated_only_if_nothing_happened() {
        let (again, unknown) = (Ok(Retry::AfterPause), Err(Code::Timeout));
        let sizes = [Err(Code::ValueTooLarge), Err(Code::AnswerTooLarge)];
        // What becomes of a write and of a read, and whether the endpoint is asked again.
        for (failure, outcomes, is_kept) in [
            (error("no leader"), [again, again], true),
            (
                error("rpc not supported for learner"),
                [again, again],
                false,
            ),
            (
                error("invalid auth token"),
                [Ok(Retry::WithNewToken); 2],
                true,
            ),
            (error("leader changed"), [unknown, again], true),
            (Failure::Timeout, [unknown, unknown], true),
            (Failure::Connection, [unknown, again], false),
            (Failure::NotJson(502), [unknown, again], false),
            (Failure::NotJson(413), sizes, true),
        ] {
            for (kind, expected) in [Write, Read].into_iter().zip(outcomes) {
                let mut cluster = three();
                let outcome = cluster.on_failure(&attempt(kind), &failure, 0.0);
                assert_eq!(outcome.map_err(|error| error.code), expected, "{failure:?}");
                assert_eq!(
                    cluster.pick(kind, Some(2), 0.0).is_some(),
                    is_kept,
                    "{failure:?}"
                );
            }
        }
    }

    #[test]
    fn a_token_is_renewed_once() {
        let (mut cluster, mut write) = (three(), attempt(Write));
        let failure = error("invalid auth token");
        write.has_renewed = true;
        assert_eq!(
            cluster.on_failure(&write, &failure, 0.0),
            Ok(Retry::AfterPause)
        );
        assert_eq!(cluster.pick(Write, Some(2), 0.0), None);
        write.has_token = false;
        assert_eq!(cluster.on_failure(&write, &failure, 0.0), Err(sign_in()));
    }

    #[test]
    fn only_stale_reads_may_be_older_than_what_is_known() {
        let mut header = Response::default().header;
        (header.cluster_id, header.revision) = (Int(9), Int(4));
        let outcome = |kind| three().on_response(&attempt(kind), &header, 0.0);
        assert_eq!(outcome(Stale), Ok(()));
        assert_eq!(outcome(Read).unwrap_err().code, Code::ForeignCluster);
        assert!(outcome(Write).unwrap_err().message.contains("It accepted"));
    }

    /// etcd applies a write first, and then reports the full quota.
    #[test]
    fn a_write_to_a_full_etcd_has_an_unknown_outcome() {
        let error = full(true);
        assert!(!error.says_nothing_happened());
        for command in ["compact", "defrag", "alarm disarm"] {
            assert!(error.message.contains(command), "{command}");
        }
    }
}
