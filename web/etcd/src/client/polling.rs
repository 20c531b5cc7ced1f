//! Asks the endpoints for their status about twice a second, as long as a handle to the cluster
//! exists.

use std::rc::{Rc, Weak};

use browser::clock::wall_ms;
use browser::engine::is_webkit;
use futures_util::future::join_all;
use gloo_timers::future::TimeoutFuture;
use model::{ApiError, Code, Status};
use wasm_bindgen_futures::spawn_local;
use web_sys::RequestMode;

use super::{Etcd, Inner, fetch};
use crate::endpoints::RequestKind;
use crate::fault::Failure;
use crate::json::{Keys, Request};
use crate::members::LIST_EVERY_MS;
use crate::probe::{self, Access, Report};
use crate::twins::Sameness;

/// How often to check whether an endpoint is due, in milliseconds.
const TICK_MS: u32 = 125;
/// How long an endpoint may take to return its status or the list of members, in milliseconds.
const TIMEOUT_MS: f64 = 2_500.0;
/// How long a member that is behind may take to catch up, in milliseconds. After that, it is asked
/// again later.
const CATCH_UP_MS: f64 = 1_000.0;

impl Etcd {
    /// Connects to the endpoints. Those that don't answer are retried later.
    ///
    /// # Errors
    /// `FOREIGN_CLUSTER` if the endpoints belong to several clusters. If none is usable, the first
    /// one's error: `MIXED_CONTENT`, `UNREACHABLE`, `NO_CORS`, `NOT_ETCD` or `OLD_ETCD`.
    pub async fn connect(urls: &[String]) -> Result<Self, ApiError> {
        let etcd = Self(Rc::default());
        for url in urls {
            etcd.cluster().add_endpoint(url, true);
        }
        let reports = join_all(urls.iter().map(|url| etcd.probe(url))).await;
        if reports.iter().all(Result::is_err) {
            let first = reports.into_iter().find_map(Result::err);
            return Err(
                first.unwrap_or_else(|| ApiError::bad_argument("There is no endpoint to ask."))
            );
        }
        for (url, report) in urls.iter().zip(&reports) {
            if let Ok(report @ Report { cluster: 1.., .. }) = report {
                etcd.cluster().check_id(url, report.cluster)?;
            }
            etcd.update(|cluster| cluster.on_report(url, report.clone(), wall_ms()));
        }
        for (url, report) in urls.iter().zip(&reports) {
            if let Ok(report) = report {
                let known = etcd.cluster().revision;
                etcd.check_twin(url, report, known).await?;
            }
        }
        etcd.update_members(true).await;
        spawn_local(keep_polling(Rc::downgrade(&etcd.0)));
        Ok(etcd)
    }

    /// The cluster's status, after asking all endpoints.
    pub async fn fresh_status(&self) -> Status {
        let endpoints = self.cluster().endpoints.clone();
        join_all(endpoints.iter().map(|endpoint| self.poll(&endpoint.url))).await;
        self.update_members(true).await;
        self.known_status()
    }

    async fn poll(&self, url: &str) {
        let report = self.probe(url).await;
        self.update(|cluster| cluster.on_report(url, report, wall_ms()));
    }

    pub(super) async fn update_members(&self, read_list: bool) {
        let url = self.cluster().pick_for_list().map(str::to_owned);
        if let Some(url) = url.filter(|_| read_list) {
            self.cluster().list_due_ms = wall_ms() + LIST_EVERY_MS;
            let token = self.token();
            let list =
                fetch::post(&url, &Request::MemberList {}, token.as_deref(), TIMEOUT_MS).await;
            // A refusal says nothing about a user who has signed in since.
            if list.is_ok() || token == self.token() {
                self.cluster().on_list(&url, list, wall_ms());
            }
        }
        self.update(|cluster| cluster.update_members());
    }

    /// Asks an endpoint which member answers there, and for its status.
    async fn probe(&self, url: &str) -> Result<Report, ApiError> {
        let revision = self.cluster().revision;
        let known = self
            .cluster()
            .endpoint(url)
            .map(|known| (known.listed, known.access));
        let (listed, access) = known.unwrap_or_default();
        let (mut by_range, mut has_renewed) = (access == Access::Data, false);
        let mut report = loop {
            // The token is sent only to addresses that the user named.
            let token = self.token().filter(|_| listed);
            let report = if by_range {
                read_header(url, token.as_deref(), &self.readable().await[0]).await?
            } else {
                read_status(url, token.as_deref()).await?
            };
            match report.access {
                Access::Data if !by_range => by_range = true,
                Access::BadToken if !has_renewed && self.may_renew() => {
                    has_renewed = true;
                    // The next attempt shows whether this worked.
                    self.try_renew().await;
                }
                _ => break report,
            }
        };
        if report.version.is_empty() && by_range {
            let known = self.cluster().member(report.member).cloned();
            report.version = known.unwrap_or_default().report.version;
        }
        if report.version.is_empty() {
            report.version = read_version(url).await.unwrap_or_default();
        }
        self.check_twin(url, &report, revision).await?;
        Ok(report)
    }

    /// Whether a token that one member doesn't know may be outdated everywhere. It isn't if it was
    /// issued a moment ago and other members accept it.
    fn may_renew(&self) -> bool {
        let can_serve = |kind| self.cluster().has_quick(kind, wall_ms());
        can_serve(RequestKind::SignIn) && (self.has_old_token() || !can_serve(RequestKind::Read))
    }

    /// If a report is older than `known`, finds out whether its member is only behind.
    async fn check_twin(&self, url: &str, report: &Report, known: u64) -> Result<(), ApiError> {
        if !self.cluster().may_be_twin(url, report, known) {
            return Ok(());
        }
        let keys = self.readable().await;
        let request = Request::first_key(&keys[0], RequestKind::Read);
        match fetch::post(url, &request, self.token().as_deref(), CATCH_UP_MS).await {
            Ok(read) => self
                .cluster()
                .check_revision(url, read.header.revision.0, known)?,
            // Asking again would only be refused again.
            Err(Failure::Error { .. }) => {}
            Err(_) => return Ok(()),
        }
        let checked = Sameness::Checked(report.revision);
        self.cluster().set_sameness(url, checked);
        Ok(())
    }
}

/// An endpoint that doesn't answer doesn't delay the others.
async fn keep_polling(inner: Weak<Inner>) {
    loop {
        TimeoutFuture::new(TICK_MS).await;
        let Some(inner) = inner.upgrade() else { return };
        let now = wall_ms();
        let endpoints = &mut inner.cluster.borrow_mut().endpoints;
        for endpoint in endpoints.iter_mut().filter(|endpoint| endpoint.is_due(now)) {
            endpoint.asked(now);
            let (etcd, url) = (Etcd(inner.clone()), endpoint.url.clone());
            spawn_local(async move {
                etcd.poll(&url).await;
                let is_list_due = now >= etcd.cluster().list_due_ms;
                etcd.update_members(is_list_due).await;
            });
        }
    }
}

async fn read_status(url: &str, token: Option<&str>) -> Result<Report, ApiError> {
    let origin = web_sys::window().and_then(|window| window.location().origin().ok());
    let origin = origin.unwrap_or_default();
    let endpoint = web_sys::Url::new(url)
        .map_err(|_| ApiError::bad_argument(format!("The endpoint {url} is no valid URL.")))?;
    if origin.starts_with("https:") && endpoint.protocol() == "http:" {
        probe::check_mixed_content(url, &endpoint.hostname(), is_webkit())?;
    }
    match fetch::post(url, &Request::Status {}, token, TIMEOUT_MS).await {
        Ok(status) => return Report::from_status(url, status),
        Err(Failure::Error { code, message }) => {
            if let Some(access) = probe::access_after(url, code, &message) {
                return access.map(Report::empty);
            }
        }
        Err(Failure::NotJson(_) | Failure::TooLarge) => {}
        Err(Failure::Timeout) => {
            let sentence = format!("{url} does not answer within {TIMEOUT_MS} ms.");
            return Err(ApiError::new(Code::Unreachable, sentence));
        }
        // Either nothing listens there, or the server doesn't let this page read its responses.
        // Browsers report both in the same way. But only a running server answers a request whose
        // response isn't read.
        Err(Failure::Connection) => {
            let version = format!("{url}/version");
            let opaque = fetch::get(&version, RequestMode::NoCors, TIMEOUT_MS).await;
            opaque.map_err(|_| probe::not_listening(url))?;
            return Err(probe::no_cors(url, &origin));
        }
    }
    let version = read_version(url).await.unwrap_or_default();
    Err(probe::no_gateway(url, &version))
}

/// Finds out which member answers by reading one of `keys`, for users who may not read the status.
/// If the user may only write, that remains unknown.
async fn read_header(url: &str, token: Option<&str>, keys: &Keys) -> Result<Report, ApiError> {
    let request = Request::first_key(keys, RequestKind::Stale);
    match fetch::post(url, &request, token, TIMEOUT_MS).await {
        Ok(response) => Report::from_header(url, &response.header),
        Err(Failure::Error { code, message }) => {
            let access = probe::access_after(url, code, &message);
            access
                .ok_or_else(|| probe::not_etcd(url))?
                .map(Report::empty)
        }
        Err(_) => {
            let sentence = format!("{url} does not answer.");
            Err(ApiError::new(Code::Unreachable, sentence))
        }
    }
}

/// The version of an etcd that doesn't return its status.
async fn read_version(url: &str) -> Result<String, Failure> {
    let incoming = fetch::get(&format!("{url}/version"), RequestMode::Cors, TIMEOUT_MS).await?;
    Ok(incoming.read().await?.etcdserver)
}
