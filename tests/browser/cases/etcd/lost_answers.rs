//! An etcd cluster whose answers get lost. The page can't know whether a write was applied, and doesn't
//! repeat it.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use axum::body::Body;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response};
use hyper_util::rt::TokioIo;
use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::http;
use tabraft_browser_tests::prelude::*;
use tokio::net::TcpListener;

use super::client::{leave, open};

/// What happens to the requests to a path.
#[derive(Clone, Copy, Default)]
struct Passed {
    /// How many were forwarded to etcd.
    on: usize,
    /// How many of the next answers to drop.
    losing: usize,
}

/// A proxy that forwards requests to etcd, and can drop the answers.
#[derive(Clone)]
struct Middleman {
    url: String,
    etcd: String,
    paths: Arc<Mutex<HashMap<String, Passed>>>,
}

impl Middleman {
    async fn start(etcd: &str) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let me = Self {
            url: format!("http://{}", listener.local_addr()?),
            etcd: etcd.replace("http://", ""),
            paths: Arc::default(),
        };
        let serving = me.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let me = serving.clone();
                tokio::spawn(async move {
                    let service = service_fn(|request| me.pass(request));
                    // A browser repeats a request by itself if a connection that it has reused closes.
                    let mut server = http1::Builder::new();
                    let server = server.keep_alive(false);
                    server.serve_connection(TokioIo::new(stream), service).await
                });
            }
        });
        Ok(me)
    }

    fn with<T>(&self, path: &str, look: impl FnOnce(&mut Passed) -> T) -> T {
        let mut paths = self.paths.lock().unwrap_or_else(PoisonError::into_inner);
        look(paths.entry(path.to_owned()).or_default())
    }

    fn lose(&self, path: &str, answers: usize) {
        self.with(path, |it| it.losing = answers);
    }

    fn passed(&self, path: &str) -> usize {
        self.with(path, |it| it.on)
    }

    /// Forwards one request. An error closes the connection without an answer.
    async fn pass(&self, request: Request<Incoming>) -> Result<Response<Incoming>> {
        let is_lost = request.method() == Method::POST
            && self.with(request.uri().path(), |passed| {
                passed.on += 1;
                let is_lost = passed.losing > 0;
                passed.losing = passed.losing.saturating_sub(1);
                is_lost
            });
        let response = http::send(&self.etcd, request.map(Body::new)).await?;
        ensure!(!is_lost, "the answer is lost");
        Ok(response)
    }
}

/// If the answer to a write is lost, the write isn't repeated, and its outcome is reported as unknown. The
/// linearizability check allows both outcomes. A read is repeated. When pairs are copied, each is still
/// written only once.
pub async fn etcd_answers_lost(case: &Case) -> Result<()> {
    let trio = Trio::of(case, 1, &["--cors=*"]).await?;
    trio.healthy().await?;
    let middle = Middleman::start(&trio.url(0)).await?;
    // Without its views, the page itself reads nothing.
    let tab = open(case, &format!("{}&view=none", middle.url)).await?;
    tab.put("k", "before").await?;
    for (path, call, arguments, after) in [
        ("/v3/kv/txn", "put", json!(["k", "put"]), "put"),
        (
            "/v3/kv/txn",
            "cas",
            json!(["k", "put", "swapped"]),
            "swapped",
        ),
        ("/v3/kv/deleterange", "delete", json!(["k"]), ""),
    ] {
        let sent = middle.passed(path);
        middle.lose(path, 1);
        let error = error_of(tab.call(call, arguments).await)?;
        ensure!(
            error.code == "TIMEOUT" && error.message.contains("unknown"),
            "{call}: {error}"
        );
        let sent = middle.passed(path) - sent;
        ensure!(sent == 1, "{call} was sent {sent} times");
        let told = trio.ctl(&["get", "k", "--print-value-only"]).await?;
        ensure!(told.trim() == after, "{call}: {told}");
        let asked = middle.passed("/v3/kv/range");
        middle.lose("/v3/kv/range", 1);
        let found = tab.get("k").await?.unwrap_or_default();
        ensure!(found == after, "{call}: {found}");
        let asked = middle.passed("/v3/kv/range") - asked;
        ensure!(asked == 2, "the read was sent {asked} times");
    }
    let verdict = tab.call("check", json!([])).await?;
    ensure!(
        verdict["linearizable"] == true && verdict["leftOut"] == 0,
        "{verdict}"
    );
    leave(case, &[&tab]).await?;

    const PAIRS: u64 = 350;
    let tabs = case.open("main", "&nodes=1&host=auto").await?;
    let fill = "await Promise.all(Array.from({ length: args }, (_, n) =>\
                    tabraft.put(`p/${n}`, `value ${n}`, { timeoutMs: 60000 })))";
    tabs.run(fill, json!(PAIRS)).await?;
    let options = json!([{ "endpoints": middle.url, "prefix": "p/" }]);
    middle.lose("/v3/kv/txn", 3);
    middle.lose("/v3/kv/range", 1);
    let there = tabs.call("exportTo", options.clone()).await?;
    ensure!(there["written"] == PAIRS, "{there}");
    ensure!(
        middle.with("/v3/kv/txn", |it| it.losing) == 0,
        "not all answers were lost as planned"
    );
    let found: Value =
        serde_json::from_str(&trio.ctl(&["get", "p/", "--prefix", "-w", "json"]).await?)?;
    let kvs = found["kvs"].as_array().context("there are no pairs")?;
    ensure!(kvs.len() as u64 == PAIRS, "{} pairs", kvs.len());
    ensure!(
        kvs.iter().all(|it| it["version"] == 1),
        "a pair was written twice"
    );
    middle.lose("/v3/kv/range", 2);
    let back = tabs.call("importFrom", options).await?;
    ensure!(
        back["written"] == 0 && back["digest"] == there["digest"],
        "{back}"
    );
    case.forget_errors().await?;
    trio.end().await
}

/// The page can't read etcd's log, so it says that the outcome of the form's write is unknown.
pub async fn etcd_outcome_is_unknown(case: &Case) -> Result<()> {
    let trio = Trio::of(case, 1, &["--cors=*"]).await?;
    trio.healthy().await?;
    let middle = Middleman::start(&trio.url(0)).await?;
    let tab = open(case, &middle.url).await?;
    tab.put("k", "before").await?;
    middle.lose("/v3/kv/txn", 1);
    tab.press("put").await?;
    let said = tab.fails("result", "TIMEOUT").await?;
    ensure!(
        said.contains("greeting = hello has an unknown outcome"),
        "{said}"
    );
    leave(case, &[&tab]).await?;
    case.forget_errors().await?;
    trio.end().await
}
