//! What a measurement runs in: a browser with its own profile, tabs for the replicas, and a client.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tabraft_browser_tests::browser::{Kind, Purpose};
use tabraft_browser_tests::case::{Case, Home, dist};
use tabraft_browser_tests::status::{Agreement, Status};
use tabraft_browser_tests::tab::Tab;
use tabraft_browser_tests::wait::eventually;

use crate::cell::Durability;

/// How long replicas may take to catch up on an overloaded machine.
const CATCH_UP: Duration = Duration::from_secs(120);

/// Runs `body` in a browser with an empty profile. The browser always ends afterwards, because it would
/// disturb the next measurement.
pub async fn play<T>(body: impl AsyncFnOnce(&Case) -> Result<T>) -> Result<T> {
    play_with(&dist(), body).await
}

/// Does the same with the build in this folder.
pub async fn play_with<T>(build: &Path, body: impl AsyncFnOnce(&Case) -> Result<T>) -> Result<T> {
    play_for(Purpose::Measurement, build, body).await
}

/// Does the same in a browser with tracing.
pub async fn play_traced<T>(body: impl AsyncFnOnce(&Case) -> Result<T>) -> Result<T> {
    play_for(Purpose::Trace, &dist(), body).await
}

pub async fn play_for<T>(
    purpose: Purpose,
    build: &Path,
    body: impl AsyncFnOnce(&Case) -> Result<T>,
) -> Result<T> {
    let case = Case::start_with(build, Home::new(purpose, Kind::Chromium).await?, "bench").await?;
    let outcome = body(&case).await;
    let complaints = case.ensure_clean().await;
    case.end().await?;
    let outcome = outcome?;
    complaints?;
    Ok(outcome)
}

pub struct Stage<'a> {
    pub case: &'a Case,
    /// One tab for each replica, in the order of their ids, or one tab for all replicas.
    pub hosts: Vec<Tab>,
    pub client: Tab,
    pub nodes: usize,
    query: String,
    from: Agreement,
    from_term: u64,
}

impl<'a> Stage<'a> {
    /// Opens a tab for each of `nodes` replicas, and one in the foreground for the client. `query` is
    /// appended to each tab's query string.
    pub async fn tabs(
        case: &'a Case,
        nodes: usize,
        durability: Durability,
        query: &str,
    ) -> Result<Self> {
        let query = format!("&nodes={nodes}&durability={}{query}", durability.name());
        let mut hosts = vec![];
        for id in 1..=nodes {
            hosts.push(case.open_host("main", &query, id as u64).await?);
        }
        let client = case.open("main", &format!("{query}&host=none")).await?;
        Self::ready(case, hosts, client, nodes, query).await
    }

    /// Opens one tab for all replicas and the client.
    pub async fn one_tab(case: &'a Case, nodes: usize, durability: Durability) -> Result<Self> {
        Self::one_tab_with(case, nodes, durability, "").await
    }

    /// Does the same, and appends `query` to the tab's query string.
    pub async fn one_tab_with(
        case: &'a Case,
        nodes: usize,
        durability: Durability,
        query: &str,
    ) -> Result<Self> {
        let query = format!("&nodes={nodes}&durability={}{query}", durability.name());
        let tab = case.open("main", &format!("{query}&host=auto")).await?;
        Self::ready(case, vec![tab.clone()], tab, nodes, query).await
    }

    async fn ready(
        case: &'a Case,
        hosts: Vec<Tab>,
        client: Tab,
        nodes: usize,
        query: String,
    ) -> Result<Self> {
        client.healthy(nodes).await?;
        // Read the term first. Then an election in the meantime counts as one that happens later.
        let from_term = client.status().await?.term;
        let from = client.agreement(nodes).await?;
        Ok(Self {
            case,
            hosts,
            client,
            nodes,
            query,
            from,
            from_term,
        })
    }

    /// Reopens a replica's tab.
    pub async fn reopen(&mut self, id: u64) -> Result<()> {
        let at = id as usize - 1;
        self.hosts[at].close().await?;
        self.hosts[at] = self.case.open_host("main", &self.query, id).await?;
        Ok(())
    }

    /// Waits until all replicas run and have applied the same entries.
    pub async fn settled(&self) -> Result<Status> {
        eventually("equal replicas", CATCH_UP, async || {
            let status = self.client.status().await?;
            status.ensure_agreement(self.nodes)?;
            Ok(status)
        })
        .await
    }

    /// Checks the benchmark's counts against the cluster. The applied entries must be the acknowledged writes
    /// and some others that are allowed, and the cluster must have exactly the keys that were written.
    pub async fn check(&self, what: &str, acked: u64, keys: u64) -> Result<Check> {
        let beside = Beside::of(&self.client).await?;
        self.check_beside(what, acked, keys, beside).await
    }

    /// Does the same when other clients have written than the stage's own.
    pub async fn check_beside(
        &self,
        what: &str,
        acked: u64,
        keys: u64,
        beside: Beside,
    ) -> Result<Check> {
        let status = self.settled().await?;
        let leader = status.node(status.leader)?;
        Ok(Check {
            what: what.to_owned(),
            acknowledged: acked,
            applied: leader.applied - self.from.applied,
            beside_max: beside.repeated + beside.sessions + (status.term - self.from_term),
            keys_written: keys,
            keys_found: leader.keys,
        })
    }
}

/// Entries of clients that aren't acknowledged writes: their sessions, and repeated writes. A repeated write
/// has an entry each time, but is applied only once. Each term also begins with an entry.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
pub struct Beside {
    pub repeated: u64,
    pub sessions: u64,
}

impl Beside {
    /// Reads the counts from a client that has received all its answers.
    pub async fn of(client: &Tab) -> Result<Self> {
        client
            .eval("return await tabraft.traffic()", Value::Null)
            .await
    }

    pub fn and(self, other: Self) -> Self {
        Self {
            repeated: self.repeated + other.repeated,
            sessions: self.sessions + other.sessions,
        }
    }
}

#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Check {
    pub what: String,
    pub acknowledged: u64,
    /// The number of entries applied during the measurement.
    pub applied: u64,
    /// At most this many of them may be something other than acknowledged writes.
    #[serde(default)]
    pub beside_max: u64,
    pub keys_written: u64,
    pub keys_found: u64,
}

impl Check {
    pub fn holds(&self) -> bool {
        let beside = self.applied.checked_sub(self.acknowledged);
        beside.is_some_and(|it| it <= self.beside_max) && self.keys_found == self.keys_written
    }
}

/// Opens an empty tab of the same origin in the foreground.
pub async fn blank(case: &Case) -> Result<Tab> {
    let tab = Tab::open_blank(&case.browser).await?;
    let url = case.server.blank();
    tab.browser.driver_at(&tab.window).await?.goto(url).await?;
    ensure!(tab.answers().await, "the empty tab doesn't run scripts");
    Ok(tab)
}

/// Starts a worker in `tab`, sends it `task`, and waits for its answer.
pub async fn in_worker<T: DeserializeOwned>(tab: &Tab, source: &str, task: Value) -> Result<T> {
    let args = json!({ "source": source, "task": task });
    tab.eval(include_str!("worker.js"), args).await
}

/// Polls `look` only once per `every`, because each call takes CPU time from the measured tab.
pub async fn now_and_then<T>(
    what: &str,
    every: Duration,
    deadline: Duration,
    mut look: impl AsyncFnMut() -> Result<Option<T>>,
) -> Result<T> {
    let began = Instant::now();
    loop {
        tokio::time::sleep(every).await;
        if let Some(seen) = look().await.with_context(|| what.to_owned())? {
            return Ok(seen);
        }
        ensure!(
            began.elapsed() < deadline,
            "{what}: didn't end within {deadline:?}"
        );
    }
}
