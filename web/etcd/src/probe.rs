//! Whether an endpoint is usable: it must be etcd, new enough, readable for this page, and belong
//! to the right cluster.

use model::{ApiError, Code};

use crate::fault::Fault;
use crate::json::{Header, Response};

/// How much this page may read from a member. With authentication on, that depends on etcd's
/// version and on the user:
///
/// | version | may read the status |
/// |---|---|
/// | 3.4.0 to 3.4.41, 3.5.0 to 3.5.27 | everybody |
/// | 3.4.42 and later, 3.5.28 to 3.5.31, 3.6.0 to 3.6.11 | users with the role root |
/// | 3.5.32 and later, 3.6.12 and later | all users |
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Access {
    #[default]
    Status,
    /// Data and what comes with it: the ids, the revision and the term.
    Data,
    /// Nothing without signing in.
    Nothing,
    /// Nothing with this page's token, because the member doesn't know it.
    BadToken,
}

/// A member's status. Fields that this page may not read are zero or empty.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    pub access: Access,
    pub cluster: u64,
    pub member: u64,
    pub leader: u64,
    pub term: u64,
    pub commit: u64,
    pub applied: u64,
    pub revision: u64,
    pub db_bytes: u64,
    pub version: String,
    pub is_learner: bool,
    /// The errors that it reports about itself.
    pub errors: String,
}

impl Report {
    /// For a member that says nothing about itself.
    pub(crate) fn empty(access: Access) -> Self {
        Self {
            access,
            ..Self::default()
        }
    }

    /// From any response, for users who may not read the status.
    pub(crate) fn from_header(url: &str, header: &Header) -> Result<Self, ApiError> {
        if header.cluster_id.0 == 0 || header.member_id.0 == 0 {
            return Err(not_etcd(url));
        }
        Ok(Self {
            cluster: header.cluster_id.0,
            member: header.member_id.0,
            term: header.raft_term.0,
            revision: header.revision.0,
            ..Self::empty(Access::Data)
        })
    }

    pub(crate) fn from_status(url: &str, status: Response) -> Result<Self, ApiError> {
        let known = Self::from_header(url, &status.header)?;
        if !is_new_enough(&status.version) {
            return Err(no_gateway(url, &status.version));
        }
        Ok(Self {
            access: Access::Status,
            leader: status.leader.0,
            term: status.raft_term.0,
            commit: status.raft_index.0,
            applied: status.raft_applied_index.0,
            db_bytes: status.db_size.0,
            version: status.version,
            is_learner: status.is_learner,
            errors: status.errors.join(", "),
            ..known
        })
    }

    /// The code for the alarm that it reports, if any. An alarm of one member stops the writes of the whole cluster.
    pub fn alarm(&self) -> Option<Code> {
        let alarms = [("CORRUPT", Code::Damaged), ("NOSPACE", Code::StorageFull)];
        let mut raised = alarms.into_iter();
        raised.find_map(|(name, code)| self.errors.contains(name).then_some(code))
    }

    /// Whether it follows a leader, as far as this page can tell.
    pub fn has_leader(&self) -> bool {
        self.leader != 0 || self.access != Access::Status
    }
}

/// What an error says about the access of this page: `Data` if the user may not read what was asked
/// for. `None` if it isn't etcd's: only etcd uses these words, whatever the reason.
pub fn access_after(url: &str, code: u64, message: &str) -> Option<Result<Access, ApiError>> {
    if !message.starts_with("etcdserver: ") && !message.starts_with("auth: ") {
        return None;
    }
    Some(match Fault::new(code, message) {
        Fault::Token => Ok(Access::BadToken),
        Fault::Refused(error) if error.code == Code::SignIn => Ok(Access::Nothing),
        Fault::Refused(error) if error.code == Code::Denied => Ok(Access::Data),
        _ => {
            let why = message.trim_start_matches("etcdserver: ");
            let sentence = format!("{url} is etcd, but did not report its status: {why}.");
            Err(ApiError::new(Code::Unreachable, sentence))
        }
    })
}

/// Whether this page supports a version. 3.4 is the first with a gateway at /v3.
fn is_new_enough(version: &str) -> bool {
    let mut parts = version.split('.').map(str::parse::<u32>);
    match (parts.next(), parts.next()) {
        (Some(Ok(major)), Some(Ok(minor))) => (major, minor) >= (3, 4),
        _ => false,
    }
}

/// The error for an endpoint without a gateway at /v3. Its version, if it has one, says why.
pub fn no_gateway(url: &str, version: &str) -> ApiError {
    if version.is_empty() || is_new_enough(version) {
        return not_etcd(url);
    }
    let sentence = format!("{url} is etcd {version}. It must be 3.4 or newer.");
    ApiError::new(Code::OldEtcd, sentence)
}

pub fn not_listening(url: &str) -> ApiError {
    let mut sentence = format!("{url} does not answer: nothing is listening there");
    if url.starts_with("https:") {
        sentence += ", its certificate is not trusted, or it requires a client certificate, which \
                     pages cannot send";
    }
    ApiError::new(Code::Unreachable, sentence + ".")
}

pub fn no_cors(url: &str, origin: &str) -> ApiError {
    // etcd demands a port in each origin, but browsers leave the default one out. So such a page
    // can't be named.
    let port = origin.rsplit(':').next().map(str::parse::<u16>);
    let advice = match port {
        Some(Ok(_)) => format!("start it with --cors={origin}"),
        _ => {
            "serve this page on a port other than 80 or 443, and name that origin in etcd's --cors"
                .to_owned()
        }
    };
    let sentence = format!(
        "{url} answers, but does not let this page read it. If it is etcd, {advice}. Its \
         --host-whitelist must also contain the host in the endpoint."
    );
    ApiError::new(Code::NoCors, sentence)
}

pub fn not_etcd(url: &str) -> ApiError {
    let sentence = format!(
        "{url} answers, but not as etcd's v3 gateway does. If it is etcd 3.4 with --config-file, \
         set enable-grpc-gateway: true there."
    );
    ApiError::new(Code::NotEtcd, sentence)
}

/// Checks whether a page from https may ask this endpoint, which uses plain http. WebKit makes no exception for this machine.
pub fn check_mixed_content(url: &str, hostname: &str, is_webkit: bool) -> Result<(), ApiError> {
    let is_local = ["localhost", "127.0.0.1", "[::1]"].contains(&hostname);
    if is_local && !is_webkit {
        return Ok(());
    }
    let exception = if is_webkit {
        ""
    } else {
        " or on this machine (localhost)"
    };
    let sentence = format!(
        "This page was loaded over https, so the browser lets it reach {url} only over https{exception}."
    );
    Err(ApiError::new(Code::MixedContent, sentence))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_this_machine_may_be_asked_over_http() {
        let may_ask =
            |host| check_mixed_content(&format!("http://{host}:2379"), host, false).is_ok();
        for host in ["10.0.0.1", "localhost.example"] {
            assert!(!may_ask(host), "{host}");
        }
        for host in ["localhost", "127.0.0.1", "[::1]"] {
            assert!(may_ask(host), "{host}");
        }
    }

    #[test]
    fn safari_makes_no_exception_for_this_machine() {
        let here = "http://127.0.0.1:2379";
        let error = check_mixed_content(here, "127.0.0.1", true).unwrap_err();
        assert!(error.message.ends_with("only over https."), "{error:?}");
    }

    #[test]
    fn advice_is_what_etcd_accepts() {
        let advice = |origin| no_cors("http://e", origin).message;
        assert!(advice("http://localhost:8080").contains("--cors=http://localhost:8080."));
        for origin in ["https://example.com", "http://[::1]"] {
            assert!(advice(origin).contains("a port other than 80 or 443"));
        }
        assert!(not_etcd("http://e").message.contains("enable-grpc-gateway"));
    }

    #[test]
    fn what_is_no_status_is_not_etcd() {
        let code = |text| {
            let status = Response::parse(text).unwrap();
            Report::from_status("http://e", status).map_err(|error| error.code)
        };
        assert_eq!(code("{}"), Err(Code::NotEtcd));
        assert_eq!(code(r#"{"version":"3.4.23"}"#), Err(Code::NotEtcd));
        let old = r#"{"header":{"cluster_id":"1","member_id":"2"},"version":"3.3.9"}"#;
        assert_eq!(code(old), Err(Code::OldEtcd));
        let status = r#"{"header":{"cluster_id":"18446744073709551615","member_id":"2",
            "revision":"7","raft_term":"3"},"version":"3.4.23","dbSize":"20480","leader":"2",
            "raftIndex":"10","raftTerm":"3","raftAppliedIndex":"9"}"#;
        let report = code(status).unwrap();
        assert_eq!((report.cluster, report.revision), (u64::MAX, 7));
        assert_eq!((report.commit, report.applied), (10, 9));
        assert_eq!((report.leader, report.term), (2, 3));
    }

    #[test]
    fn old_versions_are_known() {
        let new = ["3.4.0", "3.4.23", "3.6.0-alpha.0", "4.0.0", "3.10.1"];
        assert!(new.iter().all(|version| is_new_enough(version)));
        let old = ["3.3.27", "2.3.8", "3", "", "x.y"];
        assert!(!old.iter().any(|version| is_new_enough(version)));
    }
}
