//! Whether an endpoint is usable: it must be etcd, new enough, readable for this page, and belong to the
//! right cluster.

use super::fault::{Fault, is_new_enough};
use super::fetch::{self, Lost};
use super::json::{Json, Keys};
use browser::engine::is_webkit;
use model::{ApiError, Code};

/// How long an endpoint may take to return its status, in milliseconds.
const LOOK_MS: f64 = 2_500.0;

/// How much this page may read from a member. With authentication on, that depends on etcd's version and on
/// the user:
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
pub struct Look {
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

impl Look {
    /// Whether it follows a leader, as far as this page can tell.
    pub fn has_leader(&self) -> bool {
        self.leader != 0 || self.access != Access::Status
    }
}

/// The outcome of a status request.
pub enum Seen {
    Look(Look),
    /// It is etcd, but doesn't know the token.
    BadToken,
    /// It is etcd, but the user may not read the status.
    Denied,
}

/// Asks an endpoint for its status.
///
/// # Errors
/// `MIXED_CONTENT`, `UNREACHABLE`, `NO_CORS`, `NOT_ETCD`, `OLD_ETCD`.
pub async fn look(url: &str, token: Option<&str>) -> Result<Seen, ApiError> {
    let protocol = web_sys::window().and_then(|window| window.location().protocol().ok());
    if protocol.as_deref() == Some("https:") {
        check_mixed_content(url, is_webkit())?;
    }
    let status = format!("{url}/v3/maintenance/status");
    match fetch::post(&status, "{}", token, LOOK_MS).await {
        Ok(reply) if reply.is_ok => of_status(url, &reply.body).map(Seen::Look),
        Ok(reply) => match of_refusal(url, &reply.body) {
            Some(seen) => seen,
            None => Err(not_new_etcd(url).await),
        },
        Err(Lost::Strange(_) | Lost::Large) => Err(not_new_etcd(url).await),
        Err(Lost::Time) => Err(ApiError::new(
            Code::Unreachable,
            format!("{url} does not answer within {LOOK_MS} ms."),
        )),
        Err(Lost::Connection) => Err(unreadable(url).await),
    }
}

/// Interprets a refusal. Only etcd uses these words, so the endpoint is etcd, whatever the reason.
fn of_refusal(url: &str, body: &Json) -> Option<Result<Seen, ApiError>> {
    let said = body.text("message");
    if !said.starts_with("etcdserver: ") && !said.starts_with("auth: ") {
        return None;
    }
    Some(match Fault::of(body.whole("code"), &said) {
        Fault::Token => Ok(Seen::BadToken),
        Fault::Refused(error) if error.code == Code::SignIn => Ok(Seen::Look(Look {
            access: Access::Nothing,
            ..Look::default()
        })),
        Fault::Refused(error) if error.code == Code::Denied => Ok(Seen::Denied),
        _ => {
            let said = said.trim_start_matches("etcdserver: ");
            let sentence = format!("{url} is etcd, but did not report its status: {said}.");
            Err(ApiError::new(Code::Unreachable, sentence))
        }
    })
}

/// Finds out which member answers by reading some of `keys`, for users who may not read the status.
///
/// # Errors
/// As [`look`].
pub async fn look_by_range(url: &str, token: Option<&str>, keys: &Keys) -> Result<Seen, ApiError> {
    let body = keys.glance();
    let look = |header: &Json| Look {
        access: Access::Data,
        cluster: header.whole("cluster_id"),
        member: header.whole("member_id"),
        term: header.whole("raft_term"),
        revision: header.whole("revision"),
        ..Look::default()
    };
    match fetch::post(&format!("{url}/v3/kv/range"), &body, token, LOOK_MS).await {
        Ok(reply) if reply.is_ok => {
            let look = look(&reply.body.get("header"));
            match look.cluster == 0 || look.member == 0 {
                true => Err(not_etcd(url)),
                false => Ok(Seen::Look(look)),
            }
        }
        Ok(reply) => match of_refusal(url, &reply.body) {
            // This user may only write. The first answer will show which member it is.
            Some(Ok(Seen::Denied)) => Ok(Seen::Look(look(&Json::nothing()))),
            Some(seen) => seen,
            None => Err(not_etcd(url)),
        },
        Err(_) => Err(ApiError::new(
            Code::Unreachable,
            format!("{url} does not answer."),
        )),
    }
}

/// The version of an etcd that doesn't return its status; empty if unknown.
pub async fn version(url: &str) -> String {
    match fetch::get(&format!("{url}/version"), LOOK_MS).await {
        Ok(reply) if reply.is_ok => reply.body.text("etcdserver"),
        _ => String::new(),
    }
}

fn of_status(url: &str, body: &Json) -> Result<Look, ApiError> {
    let header = body.get("header");
    let look = Look {
        access: Access::Status,
        cluster: header.whole("cluster_id"),
        member: header.whole("member_id"),
        leader: body.whole("leader"),
        term: body.whole("raftTerm"),
        commit: body.whole("raftIndex"),
        applied: body.whole("raftAppliedIndex"),
        revision: header.whole("revision"),
        db_bytes: body.whole("dbSize"),
        version: body.text("version"),
        is_learner: body.is("isLearner"),
        errors: {
            let errors = body.list("errors").into_iter();
            let errors: Vec<_> = errors.filter_map(|it| it.as_text()).collect();
            errors.join(", ")
        },
    };
    if look.cluster == 0 || look.member == 0 || look.version.is_empty() {
        return Err(not_etcd(url));
    }
    if !is_new_enough(&look.version) {
        return Err(old(url, &look.version));
    }
    Ok(look)
}

/// The error for an endpoint without a gateway at /v3. Its version, if it has one, says why.
async fn not_new_etcd(url: &str) -> ApiError {
    let version = version(url).await;
    match version.is_empty() || is_new_enough(&version) {
        true => not_etcd(url),
        false => old(url, &version),
    }
}

/// The error if no answer could be read: either nothing listens there, or the server doesn't let this page
/// read its answers. Browsers report both in the same way. But only a running server answers a request whose
/// response isn't read.
async fn unreadable(url: &str) -> ApiError {
    let version = format!("{url}/version");
    if !fetch::answers(&version, LOOK_MS).await {
        let why = match url.starts_with("https:") {
            true => {
                "nothing is listening there, its certificate is not trusted, or it requires a \
                 client certificate, which pages cannot send"
            }
            false => "nothing is listening there",
        };
        return ApiError::new(Code::Unreachable, format!("{url} does not answer: {why}."));
    }
    let origin = web_sys::window().and_then(|window| window.location().origin().ok());
    no_cors(url, &origin.unwrap_or_default())
}

fn no_cors(url: &str, origin: &str) -> ApiError {
    // etcd demands a port in each origin, but browsers leave the default one out. So such a page can't be named.
    let port = origin.rsplit(':').next().map(str::parse::<u16>);
    let or_named = match port {
        Some(Ok(_)) => format!(" or name {origin}"),
        _ => String::new(),
    };
    ApiError::new(
        Code::NoCors,
        format!(
            "{url} answers, but does not let this page read it. If it is etcd, its --cors must be \
             '*'{or_named}, and its --host-whitelist must contain the host in the endpoint."
        ),
    )
}

fn not_etcd(url: &str) -> ApiError {
    ApiError::new(
        Code::NotEtcd,
        format!(
            "{url} answers, but not as etcd's v3 gateway does. If it is etcd 3.4 with --config-file, set \
             enable-grpc-gateway: true there."
        ),
    )
}

fn old(url: &str, version: &str) -> ApiError {
    ApiError::new(
        Code::OldEtcd,
        format!("{url} is etcd {version}. It must be 3.4 or newer."),
    )
}

pub fn foreign(url: &str, found: u64, wanted: u64) -> ApiError {
    ApiError::new(
        Code::ForeignCluster,
        format!("{url} is a member of cluster {found:x}, not of {wanted:x}. It is not used."),
    )
}

/// Checks whether a page from https may ask this endpoint. WebKit makes no exception for this machine.
fn check_mixed_content(url: &str, is_webkit: bool) -> Result<(), ApiError> {
    let (is_refused, exception) = if is_webkit {
        (url.starts_with("http:"), "")
    } else {
        (is_insecure(url), " or on this machine (localhost)")
    };
    if !is_refused {
        return Ok(());
    }
    let sentence = format!(
        "This page was loaded over https, so the browser lets it reach {url} only over https{exception}."
    );
    Err(ApiError::new(Code::MixedContent, sentence))
}

/// Whether this is plain http to another machine.
fn is_insecure(url: &str) -> bool {
    let Some(rest) = url.strip_prefix("http://") else {
        return false;
    };
    let here = ["localhost", "127.0.0.1", "[::1]"];
    !here.iter().any(|host| {
        let port = rest.strip_prefix(host);
        port.is_some_and(|port| port.is_empty() || port.starts_with(':'))
    })
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn only_this_machine_may_be_asked_over_http() {
        let insecure = [
            "http://10.0.0.1:2379",
            "http://localhost.example",
            "http://127.0.0.10:1",
        ];
        assert!(insecure.iter().all(|url| is_insecure(url)));
        let fine = [
            "http://localhost:2379",
            "http://127.0.0.1:2379",
            "http://[::1]:1",
            "https://a",
        ];
        assert!(!fine.iter().any(|url| is_insecure(url)));
    }

    #[test]
    fn safari_makes_no_exception_for_this_machine() {
        let here = "http://127.0.0.1:2379";
        assert_eq!(check_mixed_content(here, false), Ok(()));
        let error = check_mixed_content(here, true).unwrap_err();
        assert!(error.message.ends_with("only over https."), "{error:?}");
    }

    #[test]
    fn advice_is_what_etcd_accepts() {
        let advice = |origin| no_cors("http://e", origin).message;
        assert!(advice("http://localhost:8080").contains("'*' or name http://localhost:8080,"));
        for origin in ["https://example.com", "http://[::1]"] {
            assert!(advice(origin).contains("must be '*', and its --host-whitelist"));
        }
        assert!(not_etcd("http://e").message.contains("enable-grpc-gateway"));
    }

    #[test]
    fn what_is_no_status_is_not_etcd() {
        let code = |text| {
            let json = Json::parse(text).unwrap();
            of_status("http://e", &json).map_err(|error| error.code)
        };
        assert_eq!(code("{}"), Err(Code::NotEtcd));
        assert_eq!(code(r#"{"version":"3.4.23"}"#), Err(Code::NotEtcd));
        let old = r#"{"header":{"cluster_id":"1","member_id":"2"},"version":"3.3.9"}"#;
        assert_eq!(code(old), Err(Code::OldEtcd));
        let status = r#"{"header":{"cluster_id":"18446744073709551615","member_id":"2",
            "revision":"7","raft_term":"3"},"version":"3.4.23","dbSize":"20480","leader":"2",
            "raftIndex":"10","raftTerm":"3","raftAppliedIndex":"9"}"#;
        let look = code(status).unwrap();
        assert_eq!(
            (look.cluster, look.revision, look.commit),
            (u64::MAX, 7, 10)
        );
        assert_eq!((look.applied, look.leader, look.term), (9, 2, 3));
    }
}
