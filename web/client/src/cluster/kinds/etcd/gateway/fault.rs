//! What etcd's errors mean for the caller, and for retries.

use model::{ApiError, Code};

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
    /// Interprets an error's code and message. The message takes precedence, because some codes changed
    /// between versions: "rpc not supported for learner" has 14 until 3.5, then 9.
    pub fn of(code: u64, message: &str) -> Self {
        let said = message.trim_start_matches("etcdserver: ");
        let said = said.trim_start_matches("auth: ");
        let refused = |code| Self::Refused(ApiError::new(code, format!("etcd says: {said}.")));
        match said {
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
            "authentication failed, password was given for no password user" => {
                Self::Refused(ApiError::new(
                    Code::Denied,
                    "This user has no password, only a certificate, which pages cannot send. Use \
                     another one.",
                ))
            }
            "authentication failed, invalid user ID or password" => Self::Refused(ApiError::new(
                Code::Denied,
                "etcd did not accept this name and password.",
            )),
            // Some versions apply the write before they find that it was too much.
            "mvcc: database space exceeded" => Self::Full,
            "corrupt cluster" => Self::Refused(ApiError::new(
                Code::Denied,
                "etcd has found that its members hold different data, and accepts no requests: see \
                 etcdctl alarm list.",
            )),
            "mvcc: required revision has been compacted" => refused(Code::Compacted),
            "request is too large" | "too many operations in txn request" => Self::Size,
            // From gRPC itself, followed by both sizes.
            _ if said.contains("larger than max") => Self::Size,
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
    ApiError::new(
        Code::SignIn,
        "This etcd requires authentication: sign in with a name and a password first.",
    )
}

/// Whether this page supports a version. 3.4 is the first with a gateway at /v3.
pub fn is_new_enough(version: &str) -> bool {
    let mut parts = version.split('.').map(str::parse::<u32>);
    match (parts.next(), parts.next()) {
        (Some(Ok(major)), Some(Ok(minor))) => (major, minor) >= (3, 4),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    fn code(fault: Fault) -> Code {
        match fault {
            Fault::Refused(error) => error.code,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn what_may_have_happened_is_not_tried_again() {
        for said in [
            "etcdserver: request timed out",
            "etcdserver: request timed out, possibly due to previous leader failure",
            "etcdserver: leader changed",
            "etcdserver: server stopped",
            "transport is closing",
        ] {
            assert_eq!(Fault::of(14, said), Fault::Unknown, "{said}");
        }
        assert_eq!(Fault::of(2, "anything else"), Fault::Unknown);
        assert_eq!(Fault::of(8, "etcdserver: too many requests"), Fault::Again);
        assert_eq!(Fault::of(14, "etcdserver: no leader"), Fault::Again);
        for code in [14, 9] {
            let learner = "etcdserver: rpc not supported for learner";
            assert_eq!(Fault::of(code, learner), Fault::Learner);
            let starting = "etcdserver: not capable";
            assert_eq!(Fault::of(code, starting), Fault::Again);
        }
    }

    #[test]
    fn refusals_are_named() {
        let token = "etcdserver: invalid auth token";
        assert_eq!(Fault::of(16, token), Fault::Token);
        assert_eq!(
            code(Fault::of(3, "etcdserver: user name is empty")),
            Code::SignIn
        );
        assert_eq!(
            code(Fault::of(7, "etcdserver: permission denied")),
            Code::Denied
        );
        assert_eq!(code(Fault::of(2, "auth: user name is empty")), Code::SignIn);
        let full = "etcdserver: mvcc: database space exceeded";
        assert_eq!(Fault::of(8, full), Fault::Full);
        assert_eq!(
            code(Fault::of(15, "etcdserver: corrupt cluster")),
            Code::Denied
        );
        let certificate = "auth: authentication failed, password was given for no password user";
        assert_eq!(code(Fault::of(2, certificate)), Code::Denied);
        let compacted = "etcdserver: mvcc: required revision has been compacted";
        assert_eq!(code(Fault::of(11, compacted)), Code::Compacted);
        for (code, said) in [
            (3, "etcdserver: request is too large"),
            (
                8,
                "grpc: received message larger than max (3145751 vs. 2097152)",
            ),
            (
                8,
                "trying to send message larger than max (3145751 vs. 2097152)",
            ),
        ] {
            assert_eq!(Fault::of(code, said), Fault::Size, "{said}");
        }
    }

    #[test]
    fn old_versions_are_known() {
        let new = ["3.4.0", "3.4.23", "3.6.0-alpha.0", "4.0.0", "3.10.1"];
        assert!(new.iter().all(|version| is_new_enough(version)));
        let old = ["3.3.27", "2.3.8", "3", "", "x.y"];
        assert!(!old.iter().any(|version| is_new_enough(version)));
    }
}
