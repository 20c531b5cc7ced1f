//! Every tab gives the same figures for one outage, and they agree with a stopwatch.

use std::time::{Duration, Instant};

use tabraft_browser_tests::prelude::*;

use super::{counts_on, open_all, open_window};

/// How far the time without a majority may be from the stopwatch's, in seconds.
const ERROR_MAX: f64 = 2.0;

/// What a view says about the outage: its downtime, such as "≥ 28.01 s", and its seconds without a majority.
type Figures = (String, f64);

/// A busy machine has short downtimes too, so this takes the largest figures.
async fn figures(tab: &Tab, hook: &str) -> Result<Figures> {
    let look = format!(
        r"const text = document.querySelector('[data-testid={hook}]').textContent;
        const number = (figure) => parseFloat(figure.replace('≥', ''));
        const largest = (pattern) => [...text.matchAll(pattern)].map((it) => it[1]).sort((a, b) => number(b) - number(a))[0];
        const [downtime, seconds] = [/((?:≥ )?\d+\.\d+ s) ?(?:of )?downtime/g, /no majority for ([\d.]+) s/g].map(largest);
        if (!downtime || !seconds) throw new Error(text);
        return [downtime, Number(seconds)]"
    );
    tab.query(&look).await
}

/// Waits until a tab that is awake has seen no write for half a minute.
async fn half_a_minute_passes(tab: &Tab) -> Result<()> {
    for seconds in [10, 20, 30] {
        let waited = r"the('counter-downtime').textContent.match(/No write for \D*(\d+) s: no majority/)?.[1]";
        tab.until(&format!("{waited} >= {seconds}")).await?;
    }
    Ok(())
}

/// Compares the bars of all `tabs`, and the lists and the timelines of the whole `pages` among them. Returns the downtime.
async fn all_agree(case: &Case, tabs: &[&Tab], pages: &[&Tab], stopwatch: f64) -> Result<String> {
    for page in pages {
        page.press("show-timeline").await?;
    }
    // The bars forget the outage after half a minute.
    let all = eventually("the same figures in all tabs", Duration::from_secs(12), async || {
        let mut all = Vec::new();
        for tab in tabs {
            all.push(figures(tab, "counter-downtime").await?);
        }
        for page in pages {
            all.push(figures(page, "results").await?);
            let labels = "return [...document.querySelectorAll('[data-part=downtimes] text')].map((it) => it.textContent)";
            let labels: Vec<String> = page.query(labels).await?;
            ensure!(labels.contains(&all[0].0), "a timeline has {labels:?}, beside {all:?}");
        }
        ensure!(all.iter().all(|(downtime, _)| *downtime == all[0].0), "{all:?}");
        Ok(all)
    })
    .await?;
    println!(
        "  {}: {all:?}, and {stopwatch:.2} s by the stopwatch",
        case.name
    );
    ensure!(
        all.iter()
            .all(|(_, seconds)| (seconds - stopwatch).abs() <= ERROR_MAX),
        "{all:?} instead of {stopwatch} s"
    );
    for tab in tabs {
        let excess = "const line = document.querySelector('[data-testid=counter-downtime]'); return line.scrollHeight - line.clientHeight";
        let excess: i32 = tab.query(excess).await?;
        ensure!(
            excess <= 1,
            "the line below the bars covers {excess} px of what follows"
        );
    }
    pages[0].picture("outage").await?;
    Ok(all[0].0.clone())
}

pub async fn windows_agree_on_an_outage(case: &Case) -> Result<()> {
    let page = case.open_healthy(3, "&tick_ms=100").await?;
    let windows = open_all(case, &page, 3).await?;
    counts_on(&windows[2]).await?;
    windows[0].close().await?;
    windows[1].close().await?;
    let (last, stopwatch) = (&windows[2], Instant::now());
    half_a_minute_passes(last).await?;
    let first = open_window(case, last, "help").await?;
    last.sees_state(1, "running").await?;
    let seconds = stopwatch.elapsed().as_secs_f64();
    open_window(case, &first, "help").await?;
    counts_on(last).await?;
    all_agree(case, &[last, &page], &[&page], seconds)
        .await
        .map(drop)
}

pub async fn tabs_agree_although_the_writing_one_stalls(case: &Case) -> Result<()> {
    let [one, two, writer] = case.open_three("main", "&tick_ms=100").await?;
    let other = case.open("main", "&nodes=3&host=none&tick_ms=100").await?;
    writer.press("keep-writing").await?;
    other.claims("counter", "NoneLost").await?;
    one.close().await?;
    two.close().await?;
    let stopwatch = Instant::now();
    writer.says("counter-downtime", "No write for").await?;
    writer
        .execute("const until = Date.now() + 4000; while (Date.now() < until);")
        .await?;
    half_a_minute_passes(&other).await?;
    other.call("start", json!([1])).await?;
    let seconds = stopwatch.elapsed().as_secs_f64();
    writer.claims("counter", "NoneLost").await?;
    let downtime = all_agree(case, &[&writer, &other], &[&writer, &other], seconds).await?;
    ensure!(
        downtime.starts_with('≥'),
        "nobody observed a part of {downtime}"
    );
    Ok(())
}

/// The other tab's timeline has the dots, also after the wall clock was set back.
pub async fn writes_reach_every_timeline(case: &Case) -> Result<()> {
    let (host, client) = case.open_with_client().await?;
    host.press("show-timeline").await?;
    let count = "parseInt(document.querySelector('.timeline .plot > svg')?.ariaLabel)";
    let write = "for (let n = 0; n < 20; n++) await tabraft.put('key', String(n))";
    client.execute(write).await?;
    host.until(&format!("{count} == 20")).await?;
    for tab in [&host, &client] {
        tab.execute("const now = Date.now; Date.now = () => now() - 60000")
            .await?;
    }
    client.execute(write).await?;
    host.until(&format!("{count} == 40")).await?;
    let late = case.open("main", "&nodes=3&host=none").await?;
    late.press("show-timeline").await?;
    late.until(&format!("{count} == 40")).await
}
