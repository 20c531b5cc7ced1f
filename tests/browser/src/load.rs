//! Writes continuously in a tab while things are killed, then checks that no acknowledged write was lost.
//! `load.js` does the writing.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde_json::json;

use crate::ensure_kept;
use crate::server::Server;
use crate::tab::Tab;
use crate::wait::{SOON, eventually};

/// The number of keys per folder in `load.js`. One scan reads one folder.
const FOLDER_KEYS: usize = 250;

#[derive(Clone, Copy, Debug)]
pub struct Shape {
    /// The number of puts in flight at any time.
    pub in_flight: u64,
    /// How many keys to overwrite in turn. 0 uses a new key for each put.
    pub ring: u64,
    /// After how many puts to stop. 0 never stops.
    pub writes: u64,
    pub value_bytes: u64,
    /// How long each writer pauses after a put.
    pub pause_ms: u64,
    /// After this time, a put's outcome is unknown.
    pub timeout_ms: u64,
}

impl Default for Shape {
    fn default() -> Self {
        Self {
            in_flight: 8,
            ring: 0,
            writes: 0,
            value_bytes: 64,
            pause_ms: 0,
            timeout_ms: 15_000,
        }
    }
}

/// A load's statistics, as its tab reports them.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Tally {
    pub sent: u64,
    pub acked: u64,
    pub failed: Vec<String>,
    pub longest_ms: f64,
    /// The longest time between acknowledged puts, since [`Load::forget_gap`].
    pub gap_ms: f64,
}

pub struct Load {
    tab: Tab,
    name: String,
}

impl Load {
    /// `name` must be unique in the test. The load's keys begin with it.
    pub async fn start(tab: &Tab, name: &str, shape: Shape) -> Result<Self> {
        let args = json!({
            "name": name,
            "inFlight": shape.in_flight,
            "ring": shape.ring,
            "writes": shape.writes,
            "valueBytes": shape.value_bytes,
            "pauseMs": shape.pause_ms,
            "timeoutMs": shape.timeout_ms,
        });
        tab.run(include_str!("load.js"), args)
            .await
            .context("starting a load")?;
        Ok(Self {
            tab: tab.clone(),
            name: name.to_owned(),
        })
    }

    /// Makes all of the shape's `writes`. None may fail.
    pub async fn complete(tab: &Tab, name: &str, shape: Shape) -> Result<()> {
        let load = Self::start(tab, name, shape).await?;
        load.reaches(shape.writes).await?;
        load.stop_without_failures().await.map(drop)
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    pub async fn tally(&self) -> Result<Tally> {
        let look = "const { sent, acked, failed, longestMs, gapMs } = harness.loads[args];\
                    return { sent, acked, failed, longestMs, gapMs }";
        self.tab.eval(look, json!(self.name)).await
    }

    /// Resets the longest gap.
    pub async fn forget_gap(&self) -> Result<()> {
        let forget =
            "Object.assign(harness.loads[args], { gapMs: 0, gaps: [], forgotAt: Date.now() })";
        self.tab.run(forget, json!(self.name)).await?;
        Ok(())
    }

    /// How long no put was acknowledged because `node` was dead, in milliseconds: the longest gap since
    /// [`Load::forget_gap`] that began before the node was revived.
    pub async fn downtime_ms(&self, node: u64) -> Result<f64> {
        let look = "const { gaps, forgotAt } = harness.loads[args.name];
            const events = await tabraft.events();
            const back = events.find((it) => it.atMs >= forgotAt && it.code === 'revived' && it.node === args.node);
            const until = back ? back.atMs - performance.timeOrigin : NaN;
            return Math.max(...gaps.filter((it) => it.at <= until).map((it) => it.ms))";
        let args = json!({ "name": self.name, "node": node });
        let found: Option<f64> = self.tab.eval(look, args).await?;
        found.with_context(|| format!("no event reports that node {node} was revived"))
    }

    /// Waits until `acked` writes have been acknowledged in total, according to the tab.
    pub async fn reaches(&self, acked: u64) -> Result<()> {
        let mut before = 0;
        loop {
            // There is no limit on the total time, only on the time without progress.
            let now = eventually("writes to continue", SOON, async || {
                let tally = self.tally().await?;
                ensure!(tally.acked > before, "still {before} of {acked} writes");
                Ok(tally.acked)
            })
            .await?;
            if now >= acked {
                return Ok(());
            }
            before = now;
        }
    }

    /// Checks that writes continue: waits until `more` writes have been acknowledged from now on.
    pub async fn goes_on(&self, server: &Server, more: usize) -> Result<()> {
        let from = server.acked_count(&self.name);
        eventually("writes to continue", SOON, async || {
            let now = server.acked_count(&self.name);
            ensure!(
                now >= from + more,
                "only {} of {more} further writes were acknowledged",
                now - from
            );
            Ok(())
        })
        .await
    }

    /// Stops writing and waits for the writes in flight. No write may have failed.
    pub async fn stop_without_failures(&self) -> Result<Tally> {
        let tally = self.stop().await?;
        ensure!(
            tally.failed.is_empty(),
            "of {} writes, these failed: {:?}",
            tally.sent,
            tally.failed
        );
        Ok(tally)
    }

    /// Stops without failures. Then `nodes` replicas must agree, and `reader` must find all writes.
    pub async fn stop_and_verify(&self, server: &Server, reader: &Tab, nodes: usize) -> Result<()> {
        self.stop_without_failures().await?;
        reader.agreement(nodes).await?;
        verify(server, reader, &self.name).await.map(drop)
    }

    pub async fn stop(&self) -> Result<Tally> {
        let stop = "harness.loads[args].running = false; await harness.loads[args].over";
        let stopping = self.tab.begin(stop, json!(self.name)).await?;
        stopping.outcome(Duration::from_secs(40)).await?;
        self.tally().await
    }
}

/// Checks a stopped load with a `ring`: `reader` must find the last acknowledged value of every key. Returns
/// the number of keys.
pub async fn verify_ring(reader: &Tab, load: &Load) -> Result<usize> {
    let look = "return harness.loads[args].last";
    let last: BTreeMap<String, String> = load.tab.eval(look, json!(load.name)).await?;
    ensure!(!last.is_empty(), "no write was acknowledged");
    let args = json!([format!("{}/ring/", load.name), { "limit": 100_000 }]);
    let rows: Vec<(String, String)> = serde_json::from_value(reader.call("scan", args).await?)?;
    let found: BTreeMap<String, String> = rows.into_iter().collect();
    let different = last
        .iter()
        .find(|(key, value)| found.get(*key) != Some(value));
    ensure_kept!(
        different.is_none() && found.len() == last.len(),
        "found {} keys instead of {}; the first wrong key: {different:?}",
        found.len(),
        last.len()
    );
    Ok(last.len())
}

/// Checks a load: `reader` must find every acknowledged write unchanged, and nothing that the load didn't
/// write. Returns the number of acknowledged writes.
pub async fn verify(server: &Server, reader: &Tab, name: &str) -> Result<usize> {
    let acked = server.acked(name);
    ensure!(
        !acked.is_empty(),
        "no write was acknowledged, so this proves nothing"
    );
    let number = |key: &str| {
        key.rsplit('/')
            .next()
            .and_then(|it| it.parse::<usize>().ok())
    };
    let highest = acked
        .iter()
        .filter_map(|(key, _)| number(key))
        .max()
        .context("no key ends with a number")?;
    let mut found = BTreeMap::new();
    // Also read the folder after the last acknowledged write, because writes in flight may have reached it.
    for folder in 0..=highest / FOLDER_KEYS + 1 {
        let args = json!([format!("{name}/{folder}/"), { "limit": 10_000 }]);
        let rows: Vec<(String, String)> = serde_json::from_value(reader.call("scan", args).await?)?;
        found.extend(rows);
    }
    let missing: Vec<&str> = acked
        .iter()
        .filter(|(key, value)| found.get(key) != Some(value))
        .map(|(key, _)| key.as_str())
        .collect();
    ensure_kept!(
        missing.is_empty(),
        "of {} acknowledged writes, {} are missing or wrong: {:?}; read {} pairs; {}",
        acked.len(),
        missing.len(),
        &missing[..missing.len().min(10)],
        found.len(),
        reader.status().await?
    );
    for (key, value) in &found {
        let n = number(key).with_context(|| format!("the load didn't write the key {key:?}"))?;
        let written = format!("{name}:{n}:");
        let as_written =
            value.starts_with(&written) && value[written.len()..].bytes().all(|it| it == b'x');
        ensure_kept!(as_written, "the load didn't write {value:?} to {key:?}");
    }
    Ok(acked.len())
}

/// The size of a tab's JavaScript heap in bytes. Only Chromium reports it; other browsers give 0.
pub async fn heap_bytes(tab: &Tab) -> Result<u64> {
    tab.query("return performance.memory?.usedJSHeapSize ?? 0")
        .await
}
