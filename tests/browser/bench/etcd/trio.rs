//! Three etcd processes, with connections for gRPC.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tabraft_browser_tests::etcd;
use tabraft_browser_tests::wait::eventually;
use tonic::transport::{Channel, Endpoint};

use super::rpc;

const SOON: Duration = Duration::from_secs(30);
const MEMBERS: usize = 3;

pub struct Trio(etcd::Trio);

impl Trio {
    pub async fn start(flags: &[&str]) -> Result<Self> {
        let trio = Self(etcd::Trio::of(MEMBERS, flags).await?);
        trio.leader().await?;
        Ok(trio)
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

    pub async fn end(self) -> Result<()> {
        self.0.end().await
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
