//! Measures the work behind a put and behind an idle cluster: the processor time of all the browser's
//! processes, the messages between tabs, and the memory of a tab with a replica.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tabraft_browser_tests::case::Case;
use tabraft_browser_tests::processes;
use tabraft_browser_tests::tab::Tab;

use crate::cell::{BUSY, Durability, LONE, median};
use crate::options::Options;
use crate::stage::{Check, Stage, blank};
use crate::tabraft;

/// How long the browser gets to hide tabs and to finish what a load has left.
const CALM: Duration = Duration::from_secs(3);
/// How many puts are measured under load: enough for several snapshots.
const BUSY_PUTS: f64 = 120_000.0;
/// How long the idle cluster is measured.
const IDLE: Duration = Duration::from_secs(6);
const IDLE_SPANS: usize = 5;

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Work {
    /// The processor time of one put, in all processes.
    pub put_ms: f64,
    /// The same with 256 puts in flight.
    #[serde(default)]
    pub busy_put_us: Option<f64>,
    /// The processor time of an idle cluster per second, with the client's page in front and with all tabs hidden.
    pub front_ms: f64,
    pub hidden_ms: f64,
    /// The messages between tabs that the browser was asked to send, by channel: for one put, and in an idle second with
    /// the client's page in front.
    pub put_messages: BTreeMap<String, f64>,
    pub idle_messages: BTreeMap<String, f64>,
    /// The memory of a hidden tab with a replica, without that of an empty tab.
    pub tab_mib: f64,
}

pub async fn measure(case: &Case, options: &Options) -> Result<(Work, Check)> {
    let stage = Stage::tabs(case, 3, Durability::Strict, "").await?;
    let mut acked = 0;
    let mut keys = 0;
    let mut put = async |shape| {
        let told = tabraft::run(&stage.client, shape, options).await?;
        acked += told.acked;
        keys = told.keys;
        anyhow::Ok(told.acked as f64)
    };
    put(LONE).await?;
    let before = processor(case).await?;
    let puts = put(LONE).await?;
    let put_ms = ms(processor(case).await? - before) / puts;

    tokio::time::sleep(CALM).await;
    let front_ms = idle(case).await?;
    let empty = blank(case).await?;
    tokio::time::sleep(CALM).await;
    let hidden_ms = idle(case).await?;
    let mut hosts = vec![];
    for host in &stage.hosts {
        let pid = case.browser.renderer_of(&host.window).await?;
        hosts.push(processes::memory_bytes(pid));
    }
    hosts.sort_unstable();
    let nothing = case.browser.renderer_of(&empty.window).await?;
    let tab_mib = hosts[hosts.len() / 2].saturating_sub(processes::memory_bytes(nothing));

    // The empty tab listens from here on. That takes processor time, which is no longer measured.
    listen(&empty, &stage.client.status().await?.cluster).await?;
    let counts = Counts {
        client: &stage.client,
        listener: &empty,
    };
    let idle_messages = counts
        .of(async || {
            tokio::time::sleep(IDLE).await;
            Ok(IDLE.as_secs_f64())
        })
        .await?;
    let put_messages = counts.of(async || put(LONE).await).await?;

    empty.close().await?;
    put(BUSY).await?;
    let (before, mut puts) = (processor(case).await?, 0.0);
    while puts < BUSY_PUTS {
        puts += put(BUSY).await?;
    }
    let busy_put_us = Some(1e3 * ms(processor(case).await? - before) / puts);
    let work = Work {
        put_ms,
        busy_put_us,
        front_ms,
        hidden_ms,
        put_messages,
        idle_messages,
        tab_mib: tab_mib as f64 / f64::from(1 << 20),
    };
    let check = stage.check("the work of a put", acked, keys).await?;
    Ok((work, check))
}

fn ms(time: Duration) -> f64 {
    time.as_secs_f64() * 1e3
}

/// The processor time that the browser has used.
async fn processor(case: &Case) -> Result<Duration> {
    Ok(processes::processor_time(&case.browser.pids().await?))
}

/// The processor time per second while nothing is done. It is the median of several spans, because the browser collects
/// garbage once after a tab was hidden.
async fn idle(case: &Case) -> Result<f64> {
    let (pids, mut spans) = (case.browser.pids().await?, vec![]);
    for _ in 0..IDLE_SPANS {
        let (before, began) = (processes::processor_time(&pids), Instant::now());
        tokio::time::sleep(IDLE).await;
        let used = processes::processor_time(&pids).saturating_sub(before);
        spans.push(ms(used) / began.elapsed().as_secs_f64());
    }
    median(spans).context("nothing was measured")
}

/// Makes `tab` count the messages on all channels of the cluster, between two marks of the client.
async fn listen(tab: &Tab, cluster: &str) -> Result<()> {
    let body = "
        const names = ['tabs', 'writes', 'followers', 'nodes'];
        for (let a = 1; a <= 3; a++) {
            names.push(`node:${a}`, `status:${a}`);
            for (let b = a + 1; b <= 3; b++) names.push(`nodes:${a}-${b}`);
        }
        harness.open = names.map((name) => {
            const channel = new BroadcastChannel(`tabraft:${args}:${name}`);
            const kind = name.replace(/:.*$/, ':*');
            channel.onmessage = () => { harness.counts[kind] = (harness.counts[kind] ?? 0) + 1; };
            return channel;
        });
        harness.counts = {};
        harness.marks = new BroadcastChannel('bench');
        harness.marks.onmessage = ({ data }) => {
            if (data === 'begin') harness.counts = {};
            if (data === 'end') harness.counted = { ...harness.counts };
        };";
    tab.run(body, json!(cluster)).await?;
    Ok(())
}

struct Counts<'a> {
    client: &'a Tab,
    listener: &'a Tab,
}

impl Counts<'_> {
    /// The messages on each channel during `act`, divided by what `act` returns. The client's tab is in front, because
    /// it runs a script before.
    async fn of(&self, act: impl AsyncFnOnce() -> Result<f64>) -> Result<BTreeMap<String, f64>> {
        self.mark("wait").await?;
        tokio::time::sleep(CALM).await;
        self.mark("begin").await?;
        let units = act().await?;
        self.mark("end").await?;
        let look = "return harness.counted";
        let counted: BTreeMap<String, f64> = self.listener.eval(look, Value::Null).await?;
        ensure!(!counted.is_empty() && units > 0.0, "nothing was counted");
        let each = |(name, count): (String, f64)| (name, count / units);
        Ok(counted.into_iter().map(each).collect())
    }

    async fn mark(&self, mark: &str) -> Result<()> {
        let mark_now =
            "harness.marks ??= new BroadcastChannel('bench'); harness.marks.postMessage(args)";
        self.client.run(mark_now, json!(mark)).await?;
        Ok(())
    }
}
