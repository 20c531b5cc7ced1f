//! How requests fail, and what etcd's errors mean.

use model::{ApiError, Code};

/// The size of the largest response that is read, in bytes.
pub const RESPONSE_MAX: u32 = 32 << 20;

/// Why a request has failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The endpoint has answered with an error, which has a code of gRPC.
    Error { code: u64, message: String },
    /// No response came in time.
    Timeout,
    /// There was no connection, or it broke. Browsers don't say which, or why.
    Connection,
    /// The response isn't JSON like etcd's. It has this HTTP status.
    NotJson(u16),
    /// The response is too large.
    TooLarge,
}

impl Failure {
    /// What happened to a request whose outcome is unknown, without a full stop.
    pub fn describe(&self, url: &str, timeout_ms: f64) -> String {
        match self {
            Self::Error { .. } => format!("{url} got no answer from its cluster"),
            Self::Timeout => format!("{url} did not answer within {timeout_ms:.0} ms"),
            Self::Connection => format!("The connection to {url} broke"),
            Self::NotJson(code) => format!("{url} answered with status {code}, but not with JSON"),
            Self::TooLarge => format!("{url} answered with more than {} MiB", RESPONSE_MAX >> 20),
        }
    }
}

/// How to handle an error from etcd.
#[derive(Clone, Debug, PartialEq)]
pub enum Fault {
    /// Nothing happened. Another member may accept the request, or this one a little later.
    Again,
    /// Nothing happened, because the member is a learner. Another one may accept the request.
    Learner,
    /// Nothing happened, because the token isn't valid, or no longer.
    Token,
    /// The request or its answer is larger than etcd allows. Nothing was written.
    Size,
    /// Nothing happened, and a retry won't help.
    Refused(ApiError),
    /// The storage is full. The request may have been carried out all the same.
    Full,
    /// It is unknown whether anything happened.
    Unknown,
}

/// The gRPC codes that are needed to tell etcd's errors apart.
const INVALID_ARGUMENT: u64 = 3;
const NOT_FOUND: u64 = 5;
const PERMISSION_DENIED: u64 = 7;
const RESOURCE_EXHAUSTED: u64 = 8;
const FAILED_PRECONDITION: u64 = 9;
const OUT_OF_RANGE: u64 = 11;
const UNIMPLEMENTED: u64 = 12;
const UNAUTHENTICATED: u64 = 16;

impl Fault {
    /// Interprets an error's code and message. The message takes precedence, because some codes
    /// changed between versions: "rpc not supported for learner" has 14 until 3.5, then 9.
    pub fn new(code: u64, message: &str) -> Self {
        let text = message.trim_start_matches("etcdserver: ");
        let text = text.trim_start_matches("auth: ");
        let refused = |code| Self::Refused(ApiError::new(code, format!("etcd says: {text}.")));
        let denied = |sentence| Self::Refused(ApiError::new(Code::Denied, sentence));
        match text {
            // Never proposed. "not capable" means that the member has just started.
            "too many requests"
            | "raft proposal dropped"
            | "no leader"
            | "not leader"
            | "not capable" => Self::Again,
            "rpc not supported for learner" => Self::Learner,
            // The token's user may also have been removed.
            "invalid auth token" | "revision of auth store is old" | "user name not found" => {
                Self::Token
            }
            "user name is empty" => Self::Refused(sign_in()),
            "authentication failed, password was given for no password user" => denied(
                "This user has no password, only a certificate, which pages cannot send. Use \
                 another one.",
            ),
            "authentication failed, invalid user ID or password" => {
                denied("etcd did not accept this name and password.")
            }
            // Some versions apply the write before they find that it was too much.
            "mvcc: database space exceeded" => Self::Full,
            "corrupt cluster" => denied(
                "etcd has found that its members hold different data, and accepts no requests: \
                 see etcdctl alarm list.",
            ),
            "mvcc: required revision has been compacted" => refused(Code::Compacted),
            "request is too large" | "too many operations in txn request" => Self::Size,
            // From gRPC itself, followed by both sizes.
            _ if text.contains("larger than max") => Self::Size,
            _ => match code {
                UNAUTHENTICATED => Self::Token,
                PERMISSION_DENIED => refused(Code::Denied),
                INVALID_ARGUMENT | OUT_OF_RANGE | NOT_FOUND | FAILED_PRECONDITION => {
                    refused(Code::BadArgument)
                }
                RESOURCE_EXHAUSTED => refused(Code::Busy),
                UNIMPLEMENTED => refused(Code::OldEtcd),
                _ => Self::Unknown,
            },
        }
    }
}

pub fn sign_in() -> ApiError {
    let sentence = "This etcd requires authentication: sign in with a name and a password first.";
    ApiError::new(Code::SignIn, sentence)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_may_have_happened_is_not_tried_again() {
        for text in [
            "etcdserver: request timed out",
            "etcdserver: request timed out, possibly due to previous leader failure",
            "etcdserver: leader changed",
            "etcdserver: server stopped",
            "transport is closing",
        ] {
            assert_eq!(Fault::new(14, text), Fault::Unknown, "{text}");
        }
        assert_eq!(Fault::new(2, "anything else"), Fault::Unknown);
        assert_eq!(Fault::new(8, "etcdserver: too many requests"), Fault::Again);
        assert_eq!(Fault::new(14, "etcdserver: no leader"), Fault::Again);
        for code in [14, 9] {
            let learner = "etcdserver: rpc not supported for learner";
            assert_eq!(Fault::new(code, learner), Fault::Learner);
            let starting = "etcdserver: not capable";
            assert_eq!(Fault::new(code, starting), Fault::Again);
        }
    }

    #[test]
    fn refusals_are_named() {
        let certificate = "auth: authentication failed, password was given for no password user";
        let compacted = "etcdserver: mvcc: required revision has been compacted";
        for (code, text, expected) in [
            (3, "etcdserver: user name is empty", Code::SignIn),
            (2, "auth: user name is empty", Code::SignIn),
            (7, "etcdserver: permission denied", Code::Denied),
            (15, "etcdserver: corrupt cluster", Code::Denied),
            (2, certificate, Code::Denied),
            (11, compacted, Code::Compacted),
        ] {
            let fault = Fault::new(code, text);
            assert!(
                matches!(fault, Fault::Refused(error) if error.code == expected),
                "{text}"
            );
        }
        let received = "grpc: received message larger than max (3145751 vs. 2097152)";
        let sent = "trying to send message larger than max (3145751 vs. 2097152)";
        for (code, text, expected) in [
            (16, "etcdserver: invalid auth token", Fault::Token),
            (8, "etcdserver: mvcc: database space exceeded", Fault::Full),
            (3, "etcdserver: request is too large", Fault::Size),
            (8, received, Fault::Size),
            (8, sent, Fault::Size),
        ] {
            assert_eq!(Fault::new(code, text), expected, "{text}");
        }
    }
}
