//! Three etcd processes, with connections for gRPC.

use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::etcd;
use tabraft_browser_tests::wait::eventually;
use tonic::transport::{Channel, Endpoint};

use super::rpc;

const SOON: Duration = Duration::from_secs(30);
const MEMBERS: usize = 3;

pub struct Trio(etcd::Trio);

impl Trio {
    /// Runs `body` with three new members. If anything fails, their logs are kept, and the error quotes them.
    pub async fn with<T>(
        flags: &[&str],
        body: impl AsyncFnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        let results = workspace().join("target/bench");
        std::fs::create_dir_all(&results)?;
        let logs = tempfile::TempDir::with_prefix_in("etcd-logs-", results)?;
        let outcome = async {
            let mut trio = Self(etcd::Trio::logging_to(logs.path(), MEMBERS, flags).await?);
            trio.leader().await?;
            let measured = body(&mut trio).await?;
            trio.0.end().await?;
            anyhow::Ok(measured)
        }
        .await;
        outcome.map_err(|error| anyhow!("{error:#}{}", etcd::quote_logs(&logs.keep())))
    }

    /// Starts a member again with its data.
    pub fn run(&mut self, at: usize) -> Result<()> {
        self.0.run(at)
    }

    /// Kills a member with SIGKILL.
    pub async fn kill(&mut self, at: usize) -> Result<()> {
        self.0.kill(at).await
    }

    pub fn freeze(&self, at: usize, is_frozen: bool) -> Result<()> {
        self.0.freeze(at, is_frozen)
    }

    pub async fn connect(&self, at: usize) -> Result<Channel> {
        Ok(Endpoint::from_shared(self.0.url(at))?
            .tcp_nodelay(true)
            .connect()
            .await?)
    }

    /// Waits until all three members run and follow the same leader. Returns the leader's position.
    pub async fn leader(&self) -> Result<usize> {
        eventually("three etcd processes with a leader", SOON, async || {
            let mut leads = None;
            let mut seen = vec![];
            for at in 0..MEMBERS {
                let status = rpc::status(&self.connect(at).await?).await?;
                let me = status.header.context("the status has no header")?.member_id;
                if status.leader == me {
                    leads = Some(at);
                }
                seen.push((status.leader, status.raft_index));
            }
            let (leader, index) = seen[0];
            let same = seen.iter().all(|it| it.0 == leader && leader != 0);
            let behind = seen.iter().any(|it| it.1.abs_diff(index) > 100);
            ensure!(same && !behind, "leaders and indices: {seen:?}");
            leads.context("no member says that it leads")
        })
        .await
    }
}
