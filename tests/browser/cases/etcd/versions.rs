//! How the page works with etcd 3.4 to 3.6: authentication, learners, members without a leader, watches.

use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::etcd::imitation::{
    Imitation, Standing, V3_4_45, V3_5_27, V3_6_9, V3_6_14, Version,
};
use tabraft_browser_tests::prelude::*;

use super::client::{leave, open};
use crate::header::Header;
use model::api::notice::Cause;
use view_model::summary::{Claim, Observation};

const RANGE: &str = "/v3/kv/range";
const PUT: &str = "/v3/kv/txn";

/// Some versions only report their status to users, or only to root. The page still opens and asks for a name
/// and a password. Then it works for each user, within the user's permissions.
pub async fn etcd_status_for_users(case: &Case) -> Result<()> {
    // The last cluster is being upgraded.
    let clusters: [[Version; 3]; 3] = [[V3_4_45; 3], [V3_6_9; 3], [V3_5_27, V3_6_14, V3_6_14]];
    for versions in clusters {
        let etcd = Imitation::start(&versions).await?;
        etcd.enable_auth("secret", &[("guest", "guest", "guests/")]);
        let tab = open(case, &etcd.urls()).await?;
        let watch = "await tabraft.watch(() => {})";
        let watched = tab.execute(watch).await.map(drop);
        for code in [
            code_of(tab.put("k", "v").await)?,
            code_of(tab.get("k").await)?,
            code_of(watched)?,
        ] {
            ensure!(code == "SIGN_IN", "{code}");
        }
        let wrong = tab.call("signIn", json!(["root", "wrong"])).await;
        ensure!(code_of(wrong)? == "DENIED");

        tab.call("signIn", json!(["guest", "guest"])).await?;
        tab.put("guests/1", "one").await?;
        tab.ensure_value("guests/1", "one").await?;
        ensure!(code_of(tab.put("k", "v").await)? == "DENIED");
        ensure!(code_of(tab.get("k").await)? == "DENIED");
        told_of_changes(&tab, &etcd, "guests/2").await?;
        tab.fill("prefix", "guests/").await?;
        eventually("the keys that a guest may read", SOON, async || {
            let row = tab.row("guests/1").await?.context("there is no row")?;
            ensure!(row.contains("one"), "{row}");
            Ok(())
        })
        .await?;

        tab.call("signIn", json!(["root", "secret"])).await?;
        tab.put("k", "v").await?;
        // Members are numbered in the order in which the page gets to know them.
        super::client::all_answer(&tab, 3).await?;
        tab.shows_claims(|all| {
            matches!(
                all,
                [Claim::Page(Observation::ReportedLeader { term: 5, .. }), ..]
            )
        })
        .await?;
        tab.shows_notices(&[]).await?;
        let verdict = tab.call("check", json!([])).await?;
        ensure!(verdict["linearizable"] == true, "{verdict}");
        leave(case, &[&tab]).await?;
    }
    Ok(())
}

/// A dead member is shown at once, also to a user who may not read the list of members.
pub async fn etcd_dead_before_sign_in(case: &Case) -> Result<()> {
    let etcd = Imitation::start(&[V3_6_9; 3]).await?;
    etcd.enable_auth("secret", &[("guest", "guest", "guests/")]);
    etcd.kill(2);
    let living = format!("{},{}", etcd.url(0), etcd.url(1));
    for (endpoints, login) in [
        (living, ["root", "secret"]),
        (etcd.urls(), ["guest", "guest"]),
    ] {
        let tab = open(case, &endpoints).await?;
        tab.call("signIn", json!(login)).await?;
        tab.shows_claim(Claim::Page(Observation::Silent { ids: vec![3] }))
            .await?;
        leave(case, &[&tab]).await?;
    }
    Ok(())
}

/// Starts a watch, writes as another client, and waits until the watch reports the change.
async fn told_of_changes(tab: &Tab, etcd: &Imitation, key: &str) -> Result<()> {
    let watch = "window.changes = 0; window.unwatch = await tabraft.watch(() => window.changes++)";
    tab.execute(watch).await?;
    let changes = async || tab.query::<u64>("return window.changes").await;
    // The watch may still report an earlier change.
    let before = changes().await?;
    etcd.put(key, "theirs");
    eventually("the watch to report a change", SOON, async || {
        ensure!(changes().await? > before, "it reported none");
        Ok(())
    })
    .await?;
    tab.execute("window.unwatch()").await?;
    Ok(())
}

/// Authentication is turned on while the page is open, members forget tokens, and a user is deleted.
pub async fn etcd_tokens_lost(case: &Case) -> Result<()> {
    let etcd = Imitation::start(&[V3_6_14; 3]).await?;
    let tab = open(case, &etcd.urls()).await?;
    tab.put("k", "1").await?;
    etcd.enable_auth("secret", &[("guest", "guest", "k")]);
    ensure!(code_of(tab.get("k").await)? == "SIGN_IN");
    tab.shows_notices(&[Cause::SignIn]).await?;
    tab.call("signIn", json!(["guest", "guest"])).await?;
    tab.shows_notices(&[]).await?;
    tab.ensure_value("k", "1").await?;
    let authenticated = || {
        let all = (0..3).map(|at| etcd.asked(at, "/v3/auth/authenticate").0);
        all.sum::<usize>()
    };

    // First all members forget their tokens at once. Then one does that the others can't send new tokens to.
    (0..3).for_each(|at| etcd.forget_tokens(at));
    let before = authenticated();
    let reads = "await Promise.all(Array.from({ length: 12 }, () => tabraft.get('k')))";
    tab.execute(reads).await?;
    ensure!(
        authenticated() == before + 1,
        "the reads didn't share one new token"
    );
    etcd.stand(2, Standing::Leaderless);
    etcd.forget_tokens(2);
    let problem = |it: &str| it.contains("signed");
    tab.shows("node-3/problem", "which member is behind", problem)
        .await?;
    for _ in 0..20 {
        tab.put("k", "2").await?;
    }

    // Only the first request is told why, and that may be one of the page's own.
    eventually("a call to be the first that is refused", SOON, async || {
        etcd.enable_auth("secret", &[("guest", "guest", "k")]);
        tab.call("signIn", json!(["guest", "guest"])).await?;
        etcd.revoke("guest");
        let code = code_of(tab.get("k").await)?;
        ensure!(code == "DENIED", "{code}");
        Ok(())
    })
    .await?;
    ensure!(code_of(tab.get("k").await)? == "SIGN_IN");
    let refused = authenticated();
    ensure!(code_of(tab.put("k", "3").await)? == "SIGN_IN");
    ensure!(
        authenticated() == refused,
        "a wrong password was tried again"
    );
    ensure!(etcd.get("k").as_deref() == Some("2"));
    leave(case, &[&tab]).await
}

/// A member that can't reach the others holds requests for seven seconds. Reads don't wait for it. As soon as
/// the member knows that it has no leader, the page only sends it stale reads.
pub async fn etcd_member_cut_off(case: &Case) -> Result<()> {
    let etcd = Imitation::start(&[V3_5_27; 3]).await?;
    let tab = open(case, &etcd.urls()).await?;
    tab.put("k", "v").await?;
    // This is the leader, to which all requests go first.
    etcd.stand(0, Standing::Holding);
    let began = Instant::now();
    let reads = "return Promise.all(Array.from({ length: 8 }, () => tabraft.get('k')))";
    let read = tab.execute(reads).await?;
    let took = began.elapsed();
    ensure!(read == json!(vec!["v"; 8]), "{read}");
    ensure!(took < Duration::from_secs(4), "the reads took {took:?}");

    etcd.stand(0, Standing::Leaderless);
    tab.shows_claim(Claim::Page(Observation::ReportedLeader {
        node: 2,
        term: 6,
    }))
    .await?;
    let asked = || (etcd.asked(0, RANGE).0, etcd.asked(0, PUT).0);
    let before = asked();
    for n in 0..20 {
        tab.put("k", &n.to_string()).await?;
        ensure!(tab.get("k").await? == Some(n.to_string()));
    }
    ensure!(asked() == before, "the page still sent it reads or writes");
    let stale = json!(["k", { "node": 1, "consistency": "stale" }]);
    ensure!(tab.call("get", stale).await? == "19");
    let sure = json!(["k", { "node": 1, "timeoutMs": 300 }]);
    let error = error_of(tab.call("get", sure).await)?;
    ensure!(
        error.code == "NO_LEADER" && error.message.contains(&etcd.url(0)),
        "{error}"
    );

    etcd.remove(0);
    super::client::all_answer(&tab, 2).await?;
    let before = asked();
    let stale = "return Promise.all(Array.from({ length: 12 }, () =>\
                 tabraft.get('k', { consistency: 'stale' })))";
    ensure!(tab.execute(stale).await? == json!(vec!["19"; 12]));
    ensure!(asked() == before, "the page sent reads to a removed member");
    leave(case, &[&tab]).await
}

/// The page only sends stale reads to learners.
pub async fn etcd_learners(case: &Case) -> Result<()> {
    // The two versions have different error codes for requests that a learner refuses.
    for version in [V3_5_27, V3_6_14] {
        let etcd = Imitation::start(&[version; 3]).await?;
        etcd.make_learner(2);
        // The learner is the first endpoint, so the page must ask it before any other member can say who the
        // members are.
        let endpoints = format!("{},{}", etcd.url(2), etcd.url(1));
        let tab = open(case, &endpoints).await?;
        let work = "const one = async (n) => {\
                        await tabraft.put(`k${n}`, `${n}`);\
                        return tabraft.get(`k${n}`);\
                    };\
                    return Promise.all(Array.from({ length: 40 }, (_, n) => one(n)))";
        let read = tab.execute(work).await?;
        let wanted: Vec<_> = (0..40).map(|n| n.to_string()).collect();
        ensure!(read == json!(wanted), "{read}");
        told_of_changes(&tab, &etcd, "k").await?;
        let stale = json!(["k1", { "node": 3, "consistency": "stale" }]);
        ensure!(tab.call("get", stale).await? == "1");
        for (call, arguments) in [
            ("get", json!(["k1", { "node": 3 }])),
            ("put", json!(["k1", "new", { "node": 3 }])),
        ] {
            let error = error_of(tab.call(call, arguments).await)?;
            ensure!(
                error.code == "UNSUPPORTED" && error.message.contains("learner"),
                "{error}"
            );
        }
        for path in [RANGE, PUT, "/v3/watch", "/v3/cluster/member/list"] {
            let (_, refused) = etcd.asked(2, path);
            ensure!(refused == 0, "the learner refused {path} {refused} times");
        }
        let status = tab.call("status", json!([])).await?;
        ensure!(status["nodes"][2]["role"] == "learner", "{status}");
        leave(case, &[&tab]).await?;

        // The learner is the only endpoint.
        let alone = open(case, &etcd.url(2)).await?;
        ensure!(code_of(alone.put("k", "v").await)? == "UNSUPPORTED");
        leave(case, &[&alone]).await?;
    }
    Ok(())
}

/// Browsers open at most six connections to a server, for all tabs together. All watches in all tabs share
/// one of them. When the page that follows the changes is closed, another page takes over.
pub async fn etcd_many_watches(case: &Case) -> Result<()> {
    let trio = Trio::of(case, 1, &["--cors=*"]).await?;
    trio.healthy().await?;
    const BEGUN: &str = "grpc_server_started_total{grpc_method=\"Watch\",\
                         grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"}";
    let one_watch = async |begun: f64| {
        eventually("one watch at etcd", SOON, async || {
            let watches = trio.metric("etcd_debugging_mvcc_watcher_total").await?;
            let all = trio.metric(BEGUN).await?;
            ensure!(
                watches == 1.0 && all == begun,
                "there are {watches} watches, and {all} were started"
            );
            Ok(())
        })
        .await
    };
    let endpoint = format!("{}&view=none", trio.url(0));
    let mut tabs = vec![];
    for _ in 0..7 {
        let tab = open(case, &endpoint).await?;
        let watch = "window.changes = [0, 0];\
                     const watch = (n) => tabraft.watch(() => window.changes[n]++);\
                     window.ends = [await watch(0), await watch(1)]";
        tab.execute(watch).await?;
        tabs.push(tab);
    }
    let soon = json!({ "timeoutMs": 3_000 });
    for tab in &tabs {
        tab.call("put", json!(["k", "v", soon])).await?;
        tab.execute("window.changes = [0, 0]").await?;
    }
    eventually("all watches to report a change", SOON, async || {
        trio.ctl(&["put", "k", "theirs"]).await?;
        for (n, tab) in tabs.iter().enumerate() {
            let changes: [u64; 2] = tab.query("return window.changes").await?;
            ensure!(!changes.contains(&0), "tab {n}: {changes:?}");
        }
        Ok(())
    })
    .await?;
    one_watch(1.0).await?;
    // The first tab that watched is the one that follows the changes.
    tabs.remove(0).close().await?;
    one_watch(2.0).await?;
    leave(case, &tabs.iter().collect::<Vec<_>>()).await?;
    trio.end().await
}

/// A user who may read only some keys still gets changes. etcd refuses a watch of all keys, but its answer
/// looks like a success.
pub async fn etcd_watch_of_some_keys(case: &Case) -> Result<()> {
    let trio = Trio::of(case, 1, &["--cors=*"]).await?;
    trio.healthy().await?;
    for arguments in [
        "user add root:secret",
        "user grant-role root root",
        "role add some",
        "role grant-permission some readwrite a",
        "role grant-permission some readwrite b/ b0",
        "role grant-permission some write blind",
        "user add guest:guest",
        "user grant-role guest some",
        "user add nobody:nobody",
        "auth enable",
    ] {
        let arguments: Vec<_> = arguments.split(' ').collect();
        trio.ctl(&arguments).await?;
    }
    let tab = open(case, &trio.url(0)).await?;
    let watch = "window.changes = 0;\
                 window.unwatch = await tabraft.watch(() => window.changes++)";
    for (user, code) in [(None, "SIGN_IN"), (Some("nobody"), "DENIED")] {
        if let Some(name) = user {
            tab.call("signIn", json!([name, name])).await?;
        }
        let refused = tab.execute(watch).await;
        ensure!(code_of(refused)? == code, "{user:?}");
    }
    tab.call("signIn", json!(["guest", "guest"])).await?;
    tab.execute(watch).await?;
    eventually("a watch of each range", SOON, async || {
        let watches = trio.metric("etcd_debugging_mvcc_watcher_total").await?;
        ensure!(watches == 2.0, "there are {watches} watches");
        Ok(())
    })
    .await?;
    // This key may be written, but not read.
    for value in ["new", "changed"] {
        tab.put("blind", value).await?;
        let told = ["--user=root:secret", "get", "blind", "--print-value-only"];
        ensure!(trio.ctl(&told).await?.trim() == value);
    }
    for key in ["a", "b/1"] {
        tab.execute("window.changes = 0").await?;
        trio.ctl(&["--user=root:secret", "put", key, "theirs"])
            .await?;
        eventually("the watch to report a change", SOON, async || {
            let changes: u64 = tab.query("return window.changes").await?;
            ensure!(changes > 0, "it reported none");
            Ok(())
        })
        .await?;
    }
    leave(case, &[&tab]).await?;
    trio.end().await
}

/// Data that exceeds etcd's request limit is sent in parts, or refused at once. A copy still succeeds after
/// compactions. The page finds a member at any of the addresses that it advertises.
pub async fn etcd_limits(case: &Case) -> Result<()> {
    let etcd = Imitation::start(&[V3_6_14; 2]).await?;
    etcd.advertise(1, &["http://127.0.0.1:1", &etcd.url(1)]);
    let page = open(case, &etcd.url(0)).await?;
    super::client::all_answer(&page, 2).await?;
    leave(case, &[&page]).await?;

    etcd.limit_requests(100_000);
    let tab = case.open("main", "&nodes=1&host=auto").await?;
    let fill = "for (let n = 0; n < 60; n++) await tabraft.put(`p/${n}`, 'x'.repeat(4000));\
                await tabraft.put('large', 'x'.repeat(200000))";
    tab.execute(fill).await?;
    let options = json!([{ "endpoints": etcd.urls(), "prefix": "p/" }]);
    let there = tab.call("exportTo", options.clone()).await?;
    ensure!(there["written"] == 60, "{there}");
    let large = json!([{ "endpoints": etcd.urls(), "prefix": "large" }]);
    let began = Instant::now();
    let error = error_of(tab.call("exportTo", large).await)?;
    ensure!(error.code == "VALUE_TOO_LARGE", "{error}");
    ensure!(
        began.elapsed() < Duration::from_secs(3),
        "the page tried again"
    );

    // Only small answers arrive in time.
    etcd.slow_down(100_000);
    let back = tab.call("importFrom", options.clone()).await?;
    ensure!(back["digest"] == there["digest"], "{back} {there}");
    etcd.slow_down(usize::MAX);

    etcd.compact(3);
    let back = tab.call("importFrom", options.clone()).await?;
    ensure!(back["digest"] == there["digest"], "{back} {there}");
    etcd.compact(usize::MAX);
    let error = error_of(tab.call("importFrom", options).await)?;
    ensure!(error.code == "COMPACTED", "{error}");
    case.forget_errors().await
}
