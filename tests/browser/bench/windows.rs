//! Gives each node a tab or a window, as a visitor does. Measures the wait for one, the cost of *Keep writing*, and the
//! failover when the leader's is closed. A build in `BENCH_BASELINE` takes turns with the release.

use std::path::{Path, PathBuf};

use serde::Serialize;
use tabraft_browser_tests::browser::Purpose;
use tabraft_browser_tests::case::dist;
use tabraft_browser_tests::prelude::*;

use crate::cell::median;
use crate::cpu::cpu_ms_per_second;
use crate::options::Options;
use crate::report::Progress;
use crate::stage::play_for;

/// Whether the first tab has done what it does by itself. A baseline that can't store itself on request does so unasked.
const IS_SETTLED: &str = "!document.querySelector('meta[name=build]').content
    || performance.getEntriesByType('resource').some(({ name }) => name.includes('/version.js'))
        && (window.tabraftOfflineCopy || navigator.serviceWorker.controller)";

/// Presses a button, and returns the time until the node has reported from its new host.
const OPEN: &str = "
    const { cluster, nodes } = await tabraft.status();
    const { epoch } = nodes.find((node) => node.id === args.id);
    const [channel, began] = [new BroadcastChannel(`tabraft:${cluster}:tabs`), performance.now()];
    if (args.button) document.querySelector(`[data-testid=${args.button}]`).click();
    else tabraft.openTab(args.id);
    await new Promise((runs) => (channel.onmessage = ({ data }) => {
        const status = data.word?.Status?.[0];
        if (status?.id === args.id && status.epoch > epoch) runs();
    }));
    channel.close();
    return performance.now() - began";

/// Writes until a later term answers, and keeps the longest wait.
const WRITE: &str = "
    const first = await tabraft.put('key', '');
    window.longestWait = (async () => {
        for (let longest = 0; ; ) {
            const began = performance.now();
            const { term } = await tabraft.put('key', '', { timeoutMs: 30000 });
            longest = Math.max(longest, performance.now() - began);
            if (term > first.term) return longest;
        }
    })()";

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Turn {
    open_ms: f64,
    failover_ms: f64,
    /// Processor time for each second, with animations.
    idle_ms: f64,
    writing_ms: f64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Row {
    name: String,
    turns: Vec<Turn>,
}

impl Row {
    pub fn is_baseline(&self) -> bool {
        self.name.ends_with("baseline")
    }
}

#[derive(Clone, Copy, PartialEq)]
pub enum Place {
    Tabs,
    Windows,
}

pub async fn measure(options: &Options, progress: &Progress) -> Result<Vec<Row>> {
    let mut plans = vec![("3 windows".to_owned(), dist(), 3, Place::Windows)];
    for &nodes in if options.quick { &[3][..] } else { &[3, 9] } {
        plans.push((format!("{nodes} tabs"), dist(), nodes, Place::Tabs));
        let baseline = std::env::var_os("BENCH_BASELINE").map(PathBuf::from);
        plans.extend(
            baseline.map(|build| (format!("{nodes} tabs, baseline"), build, nodes, Place::Tabs)),
        );
    }
    let mut rows = Vec::from_iter(plans.iter().map(|(name, ..)| Row {
        name: name.clone(),
        turns: vec![],
    }));
    for _ in 0..options.runs {
        for ((name, build, nodes, place), row) in plans.iter().zip(&mut rows) {
            let turn = play_for(Purpose::Animated, build, async |case| {
                turn(case, build, *nodes, *place).await
            })
            .await?;
            progress.say(&format!("{name}: {turn:.0?}"));
            row.turns.push(turn);
        }
    }
    Ok(rows)
}

/// Moves each node out of the first tab, and closes that tab. Returns the new tabs, and how long each move took.
pub async fn spread(
    case: &Case,
    first: Tab,
    nodes: usize,
    place: Place,
) -> Result<(Vec<Tab>, Vec<f64>)> {
    let mut tabs = vec![first];
    tabs[0].until(IS_SETTLED).await?;
    let mut waits = vec![];
    for id in 1..=nodes {
        let before = case.browser.windows().await?;
        let button =
            (place == Place::Windows).then_some(if id == 1 { "side-by-side" } else { "help" });
        if button == Some("help") {
            // The button changes a moment after the cluster is healthy.
            tabs[id - 1]
                .claims("help", &format!("OpenWindow({id})"))
                .await?;
        }
        waits.push(
            tabs[id - 1]
                .eval(OPEN, json!({ "id": id, "button": button }))
                .await
                .with_context(|| format!("moving node {id}"))?,
        );
        tabs.push(case.opened_tab(&before).await?);
        tabs[id].shows_badge("healthy").await?;
    }
    tabs.remove(0).close().await?;
    Ok((tabs, waits))
}

async fn turn(case: &Case, build: &Path, nodes: usize, place: Place) -> Result<Turn> {
    case.server.serve_build(build);
    let first = case.open_healthy(nodes, "").await?;
    let (mut tabs, waits) = spread(case, first, nodes, place).await?;
    let front = &tabs[nodes - 1];
    let writing_ms = cost_ms(case, front, true).await?;
    let idle_ms = cost_ms(case, front, false).await?;
    let leader = tabs.remove(front.healthy(nodes).await? as usize - 1);
    tabs[0].execute(WRITE).await?;
    leader.close().await?;
    Ok(Turn {
        open_ms: median(waits).context("no tab was opened")?,
        failover_ms: tabs[0]
            .query("return window.longestWait")
            .await
            .context("waiting for the next leader")?,
        idle_ms,
        writing_ms,
    })
}

async fn cost_ms(case: &Case, front: &Tab, keeps_writing: bool) -> Result<f64> {
    let switch =
        "document.querySelector(`[data-testid=keep-writing][aria-checked=${!args}]`)?.click()";
    front.run(switch, json!(keeps_writing)).await?;
    // A small window hides the counter.
    let claim = if keeps_writing {
        "NoneLost"
    } else {
        "on=false"
    };
    front
        .until(&format!(
            "the('counter').dataset.claims.includes('{claim}')"
        ))
        .await?;
    cpu_ms_per_second(case).await
}

/// The median failover time after the leader's window is closed.
pub fn closed_tab_ms(rows: &[Row]) -> Option<f64> {
    let row = rows.iter().find(|row| row.name == "3 tabs")?;
    median(row.turns.iter().map(|turn| turn.failover_ms))
}

/// The medians, in Markdown.
pub fn table(rows: &[Row]) -> String {
    let columns: [fn(&Turn) -> f64; 4] = [
        |turn| turn.open_ms,
        |turn| turn.failover_ms,
        |turn| turn.idle_ms,
        |turn| turn.writing_ms,
    ];
    let mut text = "| Where the nodes run | Time to move a node | Failover time | CPU time per idle second | CPU time per second of writing |\n|---|---|---|---|---|".to_owned();
    for row in rows {
        let cells = columns.map(|column| {
            format!(
                "{:.0} ms",
                median(row.turns.iter().map(column)).unwrap_or(f64::NAN)
            )
        });
        text += &format!("\n| {} | {} |", row.name, cells.join(" | "));
    }
    text
}
