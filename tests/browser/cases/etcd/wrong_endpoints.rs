//! Wrong endpoints. The page names each of them, and writes nothing to them.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use axum::Router;
use axum::http::{Method, StatusCode, Uri};
use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::etcd::imitation::{Imitation, V3_6_14};
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::tab::ApiError;
use tokio::net::TcpListener;

/// A server that pretends to be etcd. It answers every request with the same body, and POST requests with
/// `status`. Pages may read its answers.
struct Impostor {
    url: String,
    /// The number of requests that would have written something.
    writes: Arc<AtomicUsize>,
}

impl Impostor {
    async fn start(status: StatusCode, body: &'static str) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("http://{}", listener.local_addr()?);
        let writes = Arc::new(AtomicUsize::new(0));
        let count = writes.clone();
        let answer = move |method: Method, uri: Uri| async move {
            let is_post = method == Method::POST;
            if is_post && uri.path().starts_with("/v3/kv") {
                count.fetch_add(1, Ordering::Relaxed);
            }
            let headers = [
                ("access-control-allow-origin", "*"),
                (
                    "access-control-allow-headers",
                    "content-type, authorization",
                ),
            ];
            (if is_post { status } else { StatusCode::OK }, headers, body)
        };
        tokio::spawn(axum::serve(listener, Router::new().fallback(answer)).into_future());
        Ok(Self { url, writes })
    }
}

/// Opens a page with these endpoints. Returns its error and the notices that it shows.
async fn refused(case: &Case, endpoints: &str) -> Result<(ApiError, String)> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    let query = format!("?engine=etcd&endpoints={endpoints}");
    let url = case.server.page(&query);
    tab.navigate(&url).await?;
    let error = error_of(tab.ready().await).with_context(|| endpoints.to_owned())?;
    // The user can read the same message.
    tab.says("notices", &error.message).await?;
    let put = error_of(tab.put("k", "v").await)?;
    ensure!(
        put.code == error.code,
        "a write fails with another error: {put}"
    );
    Ok((error, tab.text("notices").await?))
}

pub async fn etcd_wrong_endpoints(case: &Case) -> Result<()> {
    let with = Trio::of(case, 1, &["--cors=*"]).await?;
    let other = Trio::of(case, 1, &["--cors=*"]).await?;
    // By default, etcd accepts requests from all pages.
    let without = Trio::of(case, 1, &["--cors=http://elsewhere.example:80"]).await?;
    for trio in [&with, &other, &without] {
        trio.healthy().await?;
    }
    let old = r#"{"etcdserver":"3.3.27","etcdcluster":"3.3.0"}"#;
    let old = Impostor::start(StatusCode::NOT_FOUND, old).await?;
    let strange = Impostor::start(StatusCode::OK, "<html>It works.</html>").await?;
    let json = Impostor::start(StatusCode::OK, "{}").await?;

    let cases = [
        (String::new(), "NO_ENDPOINTS", "endpoints"),
        (
            "http://127.0.0.1:1".into(),
            "UNREACHABLE",
            "http://127.0.0.1:1",
        ),
        (without.url(0), "NO_CORS", "--cors"),
        (old.url.clone(), "OLD_ETCD", "3.3.27"),
        (strange.url.clone(), "NOT_ETCD", &strange.url),
        (json.url.clone(), "NOT_ETCD", &json.url),
        (
            format!("{},{}", with.url(0), other.url(0)),
            "FOREIGN_CLUSTER",
            &other.url(0),
        ),
    ];
    for (endpoints, code, words) in cases {
        let (error, _) = refused(case, &endpoints).await?;
        ensure!(
            error.code == code && error.message.contains(words),
            "{endpoints}: {error}"
        );
    }
    // The page reports text that isn't an endpoint, but never repeats it, because it may contain a password.
    for endpoints in [
        "127.0.0.1:2379",
        "http://root:correct@127.0.0.1:2379",
        "ftp://e",
        "http://e/v3",
    ] {
        let (error, shown) = refused(case, endpoints).await?;
        ensure!(error.code == "NO_ENDPOINTS", "{endpoints}: {error}");
        let named = shown
            .lines()
            .any(|it| it.contains("endpoints") && !it.contains(&error.message));
        ensure!(named && !shown.contains("correct"), "{endpoints}: {shown}");
    }

    for impostor in [&old, &strange, &json] {
        let writes = impostor.writes.load(Ordering::Relaxed);
        ensure!(writes == 0, "{writes} writes were sent to {}", impostor.url);
    }
    for trio in [&with, &other, &without] {
        let found = trio.ctl(&["get", "", "--prefix", "--keys-only"]).await?;
        ensure!(found.trim().is_empty(), "{found}");
    }

    // If one endpoint is good, the page names the others and sends them no writes.
    let mixed = format!("{},{},{}", with.url(0), without.url(0), json.url);
    let tab = super::client::open(case, &mixed).await?;
    for word in ["--cors", &json.url] {
        tab.says("notices", word).await?;
    }
    for n in 0..20 {
        tab.put(&format!("k{n}"), "v").await?;
    }
    ensure!(
        json.writes.load(Ordering::Relaxed) == 0,
        "a write was sent to an impostor"
    );

    // Then another cluster's member appears at the address of a good endpoint.
    foreign_later(&tab, with, other).await?;
    super::client::leave(case, &[&tab]).await?;
    without.end().await
}

/// etcd derives a cluster's id from its settings, so unrelated clusters often have the same id. The page notices this
/// by their revisions.
pub async fn etcd_same_id(case: &Case) -> Result<()> {
    let etcd = Imitation::start(&[V3_6_14]).await?;
    let tab = super::client::open(case, &etcd.url(0)).await?;
    for n in 0..5 {
        tab.put("k", &n.to_string()).await?;
    }
    let twin = Imitation::start(&[V3_6_14]).await?;
    let both = format!("{},{}", twin.url(0), etcd.url(0));
    let error = error_of(super::client::open(case, &both).await.map(drop))?;
    ensure!(error.code == "FOREIGN_CLUSTER", "{error}");

    // A page that only watches notices it, too.
    etcd.become_another();
    tab.has_problem(0, "FOREIGN_CLUSTER").await?;
    // It makes no difference if the other store reaches the same revision.
    for n in 0..10 {
        etcd.put("k", &n.to_string());
    }
    tab.call("status", json!([])).await?;
    let error = error_of(tab.put("k", "mine").await)?;
    ensure!(error.code == "FOREIGN_CLUSTER", "{error}");
    ensure!(
        etcd.get("k").as_deref() == Some("9"),
        "the page wrote there"
    );
    super::client::leave(case, &[&tab]).await
}

/// A member dies. Then a member of another cluster listens at its address.
async fn foreign_later(tab: &Tab, with: Trio, mut other: Trio) -> Result<()> {
    let before = with.url(0);
    with.end().await?;
    eventually("the endpoint to stop answering", SOON, async || {
        let options = json!(["k", { "timeoutMs": 200 }]);
        let error = error_of(tab.call("get", options).await)?;
        ensure!(
            ["UNREACHABLE", "TIMEOUT"].contains(&error.code.as_str()),
            "{error}"
        );
        Ok(())
    })
    .await?;
    let port = before.rsplit(':').next().unwrap_or_default().parse()?;
    other.kill(0).await?;
    other.listen_at(0, port);
    other.run(0)?;
    other.healthy().await?;
    let members: Value =
        serde_json::from_str(&other.ctl(&["member", "list", "-w", "json"]).await?)?;
    let id = members["header"]["cluster_id"]
        .as_u64()
        .context("no cluster id")?;
    eventually("the page to notice the other cluster", SOON, async || {
        let put = json!(["k", "v", { "timeoutMs": 200 }]);
        let error = error_of(tab.call("put", put).await)?;
        let named = error.code == "UNREACHABLE" && error.message.contains(&format!("{id:x}"));
        ensure!(named, "{error}");
        Ok(())
    })
    .await?;
    let found = other.ctl(&["get", "", "--prefix", "--keys-only"]).await?;
    ensure!(
        found.trim().is_empty(),
        "the page wrote to the other cluster: {found}"
    );
    tab.has_problem(0, "FOREIGN_CLUSTER").await?;
    other.end().await
}
