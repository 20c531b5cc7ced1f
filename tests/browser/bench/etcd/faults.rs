//! Kills or freezes etcd's leader, with the settings, the writes and the waits of [`crate::faults`].

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use tokio::task::JoinSet;

use super::rpc;
use super::trio::Trio;
use crate::faults::{HOLD_MS, Write, longest_wait};

const FLAGS: [&str; 3] = [
    "--pre-vote=true",
    "--heartbeat-interval=50",
    "--election-timeout=500",
];
const EVERY: Duration = Duration::from_millis(20);
const WARM_UP_MS: std::ops::Range<u32> = 200..700;
const GIVE_UP_MS: f64 = 30_000.0;

#[derive(Clone, Copy)]
pub enum Signal {
    Kill,
    Stop,
}

/// The wait of each trial, in milliseconds.
pub async fn waits(signal: Signal, trials: u64) -> Result<Vec<f64>> {
    Trio::with(&FLAGS, async |trio| {
        let mut all = Vec::new();
        for _ in 0..trials {
            let leader = trio.leader().await?;
            all.push(trial(trio, leader, signal).await?);
            match signal {
                Signal::Kill => trio.run(leader)?,
                Signal::Stop => trio.freeze(leader, false)?,
            }
        }
        Ok(all)
    })
    .await
}

/// Two writers ask a follower each, which forwards to a new leader at once. The first one's writes count.
async fn trial(trio: &mut Trio, leader: usize, signal: Signal) -> Result<f64> {
    let channels = [
        trio.connect((leader + 1) % 3).await?,
        trio.connect((leader + 2) % 3).await?,
    ];
    for channel in &channels {
        rpc::put(channel, b"faults".to_vec(), Vec::new()).await?;
    }
    let began = Instant::now();
    let now_ms = move || began.elapsed().as_secs_f64() * 1e3;
    let (due_ms, mut fault_ms) = (f64::from(fastrand::u32(WARM_UP_MS)), None);
    let (mut writes, mut puts, mut ticks) = (
        Vec::<Write>::new(),
        JoinSet::new(),
        tokio::time::interval(EVERY),
    );
    loop {
        ticks.tick().await;
        ensure!(now_ms() < GIVE_UP_MS, "etcd didn't recover");
        while let Some(put) = puts.try_join_next() {
            let (writer, number, answered_ms): (usize, usize, _) = put?;
            if writer == 0 {
                writes[number].1 = answered_ms;
            }
        }
        match fault_ms {
            None if now_ms() >= due_ms => {
                fault_ms = Some(now_ms());
                match signal {
                    Signal::Kill => trio.kill(leader).await?,
                    Signal::Stop => trio.freeze(leader, true)?,
                }
            }
            Some(from_ms) if writes.iter().any(|write| write.1 > Some(from_ms + HOLD_MS)) => {
                return Ok(longest_wait(&writes, from_ms..from_ms + HOLD_MS));
            }
            _ => {}
        }
        let number = writes.len();
        writes.push((now_ms(), None));
        for (writer, channel) in channels.clone().into_iter().enumerate() {
            puts.spawn(async move {
                let put = rpc::put(
                    &channel,
                    format!("faults/{writer}/{number}").into(),
                    number.to_string().into(),
                )
                .await;
                (writer, number, put.ok().map(|()| now_ms()))
            });
        }
    }
}
