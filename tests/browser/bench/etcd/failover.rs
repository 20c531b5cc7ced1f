//! Measures etcd's failover: the leader is killed with SIGKILL while a client writes.

use std::time::{Duration, Instant, SystemTime};

use anyhow::{Result, ensure};
use tokio::task::JoinSet;

use super::rpc;
use super::trio::Trio;
use crate::options::Options;

/// The interval between attempts, and the timeout of each. etcd holds a write for a dead leader for seconds,
/// so the client keeps making new attempts.
const EVERY: Duration = Duration::from_millis(5);
const ATTEMPT: Duration = Duration::from_secs(5);
const DEADLINE: Duration = Duration::from_secs(30);

/// The times from each kill to the first write that began after it and was acknowledged, in milliseconds. The
/// client writes to both survivors, so it needn't find out which one leads.
pub async fn failover(options: &Options) -> Result<Vec<f64>> {
    let mut trio = Trio::start().await?;
    let mut all = vec![];
    for n in 0..options.slow_kills() {
        let leader = trio.leader().await?;
        let mut channels = vec![];
        for at in (0..3).filter(|at| *at != leader) {
            channels.push(trio.connect(at).await?);
        }
        for channel in &channels {
            rpc::put(channel, b"failover".to_vec(), b"before".to_vec()).await?;
        }
        let began = Instant::now();
        trio.kill(leader).await?;
        let mut attempts = JoinSet::new();
        let mut ticks = tokio::time::interval(EVERY);
        let after = loop {
            ensure!(
                began.elapsed() < DEADLINE,
                "etcd didn't acknowledge a write in time"
            );
            tokio::select! {
                _ = ticks.tick() => for channel in &channels {
                    let (channel, value) = (channel.clone(), format!("{n}:{:?}", SystemTime::now()));
                    let put = async move {
                        rpc::put(&channel, b"failover".to_vec(), value.into_bytes()).await
                    };
                    attempts.spawn(tokio::time::timeout(ATTEMPT, put));
                },
                Some(attempt) = attempts.join_next() => {
                    if let Ok(Ok(Ok(()))) = attempt {
                        break began.elapsed();
                    }
                }
            }
        };
        all.push(after.as_secs_f64() * 1e3);
        attempts.shutdown().await;
        trio.run(leader)?;
    }
    trio.end().await?;
    Ok(all)
}
