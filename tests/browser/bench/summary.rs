//! The main figures of a run, as Markdown tables. What wasn't measured has no row, and a table without rows is left out.

use crate::cell::{Who, median, sorted};
use crate::failover::Downtimes;
use crate::faults::Faults;
use crate::results::Results;
use crate::turns::Turn;
use crate::{archive, builds, pair, windows};

pub struct Table {
    /// The name in the comments `<!-- name: begin -->` and `<!-- name: end -->` around this table in `docs/speed.md`.
    pub mark: &'static str,
    pub markdown: String,
}

impl Table {
    /// Whether the manual has this table. The others repeat its figures, or are about another build.
    pub fn is_published(&self) -> bool {
        !["comparisons", "other-release"].contains(&self.mark)
    }
}

/// A row's name, and its other cells if they were measured. The cells are separated by ` | `.
type Row = (&'static str, Option<String>);

/// Formats the rows that were measured. `header` has the names of the columns, separated by ` | `.
fn table(mark: &'static str, header: &str, rows: &[Row]) -> Option<Table> {
    let lines: Vec<String> = rows
        .iter()
        .filter_map(|(name, cells)| Some(format!("| {name} | {} |\n", cells.as_ref()?)))
        .collect();
    let rule = "---|".repeat(header.split('|').count());
    let markdown = format!("| {header} |\n|{rule}\n{}", lines.concat());
    (!lines.is_empty()).then_some(Table { mark, markdown })
}

/// Returns all tables for which the run has a figure.
pub fn tables(all: &Results) -> Vec<Table> {
    let tables = [
        against_baseline(all),
        against_etcd(all),
        after_idling(all),
        faults(all),
        two_nodes(all),
        with_archive(all),
        restores(all),
        development_build(all),
        other_release(all),
        comparisons(all),
        costs(all),
        timeline(all),
    ];
    tables.into_iter().flatten().collect()
}

/// Formats a number with three significant digits.
pub fn figure(value: f64) -> String {
    match value.abs() {
        it if it >= 100.0 => format!("{value:.0}"),
        it if it >= 10.0 => format!("{value:.1}"),
        _ => format!("{value:.2}"),
    }
}

/// Three cells: the median of each side, and the median of the rounds' ratios with the lowest and the highest.
fn ratios<R>(rounds: &[R], pair: impl Fn(&R) -> Option<(f64, f64)>, unit: &str) -> Option<String> {
    let pairs: Vec<(f64, f64)> = rounds.iter().filter_map(pair).collect();
    let all = sorted(pairs.iter().map(|(ours, theirs)| ours / theirs));
    Some(format!(
        "{}{unit} | {}{unit} | **{}** ({} to {})",
        figure(median(pairs.iter().map(|it| it.0))?),
        figure(median(pairs.iter().map(|it| it.1))?),
        figure(median(all.iter().copied())?),
        figure(*all.first()?),
        figure(*all.last()?),
    ))
}

/// Three cells: both figures, and their quotient.
fn ratio(ours: Option<f64>, theirs: Option<f64>, unit: &str) -> Option<String> {
    let (ours, theirs) = (ours?, theirs.filter(|it| *it > 0.0)?);
    Some(format!(
        "{}{unit} | {}{unit} | {}",
        figure(ours),
        figure(theirs),
        figure(ours / theirs)
    ))
}

fn ms(value: f64) -> String {
    format!("{} ms", figure(value))
}

/// Three cells: the median downtime, the longest downtime, and the number of crashes.
fn downtimes(of: &Downtimes) -> String {
    format!(
        "{} | {} | {}",
        ms(of.p50_ms),
        ms(of.longest_ms),
        of.all_ms.len()
    )
}

const THROUGHPUT: &str = "Writes per second, with 256 concurrent writes";
const LATENCY: &str = "Median latency of a single write";
const NEW_TAB: &str = "Time to move a node into a new tab";

fn against_baseline(all: &Results) -> Option<Table> {
    let compare = |of: fn(&Turn) -> Option<f64>, unit| {
        ratios(
            &all.rounds,
            |round| of(&round.ours).zip(of(&round.limit)),
            unit,
        )
    };
    let header = "Measurement | tabraft | Baseline | Ratio (range)";
    let rows = [
        (THROUGHPUT, compare(|it| Some(it.busy.per_second), "/s")),
        (LATENCY, compare(|it| it.lone.p50_ms, " ms")),
        (
            "99th percentile of the latency, with 256 concurrent writes",
            compare(|it| it.busy.p99_ms, " ms"),
        ),
    ];
    table("figures", header, &rows)
}

fn against_etcd(all: &Results) -> Option<Table> {
    let compare = |of: fn(&Turn) -> Option<f64>, unit| {
        ratios(
            &all.rounds,
            |round| of(&round.ours).zip(of(round.etcd.as_ref()?)),
            unit,
        )
        // The table of the baseline has tabraft's figure.
        .and_then(|cells| Some(cells.split_once(" | ")?.1.to_owned()))
    };
    let header = "Measurement | etcd | tabraft divided by etcd (range)";
    let rows = [
        (THROUGHPUT, compare(|it| Some(it.busy.per_second), "/s")),
        (LATENCY, compare(|it| it.lone.p50_ms, " ms")),
    ];
    table("etcd", header, &rows)
}

fn after_idling(all: &Results) -> Option<Table> {
    let p50 = |latencies: &[f64]| median(latencies.iter().copied());
    let header = "Measurement | tabraft | Baseline | Ratio (range)";
    let rows = [(
        "Median latency of a write after two idle seconds",
        ratios(
            &all.idle,
            |it| p50(&it.ours_ms).zip(p50(&it.limit_ms)),
            " ms",
        ),
    )];
    table("idle", header, &rows)
}

fn faults(all: &Results) -> Option<Table> {
    let cells = |waits: &[f64]| Downtimes::of(waits.to_vec()).ok().map(|it| downtimes(&it));
    let Faults {
        crash,
        pause,
        crash_in_tabs,
    } = &all.faults;
    let header = "The leader's fault | Cluster | Median downtime | Longest | Trials";
    // Each name fills the first two columns.
    let rows = [
        (
            "Crash | tabraft with instant failover",
            cells(&crash_in_tabs.page_ms),
        ),
        (
            "Its tab's process is killed | tabraft with instant failover",
            all.failover_renderer.as_ref().map(downtimes),
        ),
        (
            "Crash | tabraft with election timeouts",
            cells(&crash.page_ms),
        ),
        ("Crash (`SIGKILL`) | etcd", cells(&crash.etcd_ms)),
        (
            "Pause | tabraft with election timeouts",
            cells(&pause.page_ms),
        ),
        ("Pause (`SIGSTOP`) | etcd", cells(&pause.etcd_ms)),
    ];
    table("faults", header, &rows)
}

fn two_nodes(all: &Results) -> Option<Table> {
    let after = |crash: fn(&pair::Round) -> f64| {
        let waits = Downtimes::of(all.pair.iter().map(crash).collect());
        waits.ok().map(|it| downtimes(&it))
    };
    let header = "Which of the two nodes crashes | Median downtime | Longest | Crashes";
    let rows = [
        ("The leader", after(|it| it.leader_ms)),
        ("The follower", after(|it| it.follower_ms)),
        ("Both", after(|it| it.both_ms)),
    ];
    table("waits", header, &rows)
}

fn with_archive(all: &Results) -> Option<Table> {
    let compare = |of: fn(&Turn) -> Option<f64>, unit| {
        ratios(
            &all.archive,
            |round| of(&round.archived).zip(of(&round.plain)),
            unit,
        )
    };
    let header = "Measurement | With an archive | Without an archive | Ratio (range)";
    let rows = [
        (THROUGHPUT, compare(|it| Some(it.busy.per_second), "/s")),
        (LATENCY, compare(|it| it.lone.p50_ms, " ms")),
    ];
    table("archive", header, &rows)
}

fn restores(all: &Results) -> Option<Table> {
    let restore = |of: fn(&archive::Round) -> f64| median(all.archive.iter().map(of)).map(ms);
    let header = "Keys to restore | Median time until the first acknowledged write";
    let rows = [
        ("1,000", restore(|round| round.small_restore_ms)),
        ("100,000", restore(|round| round.large_restore_ms)),
    ];
    table("restores", header, &rows)
}

fn development_build(all: &Results) -> Option<Table> {
    let compare = |of: fn(&builds::Turn) -> f64, unit| {
        ratios(
            &all.builds,
            |round| Some((of(&round.development), of(&round.release))),
            unit,
        )
    };
    let header = "Measurement | Development build | Release build | Ratio (range)";
    let rows = [
        (THROUGHPUT, compare(|it| it.puts_per_second, "/s")),
        (NEW_TAB, compare(|it| it.new_tab_ms, " ms")),
    ];
    table("builds", header, &rows)
}

/// Compares this release with the one in `BENCH_BASELINE`.
fn other_release(all: &Results) -> Option<Table> {
    let compare = |of: fn(&builds::Turn) -> f64, unit| {
        ratios(
            &all.builds,
            |round| Some((of(&round.release), of(round.baseline.as_ref()?))),
            unit,
        )
    };
    let header = "Measurement | This release | `BENCH_BASELINE` | Ratio (range)";
    let rows = [
        (THROUGHPUT, compare(|it| it.puts_per_second, "/s")),
        (NEW_TAB, compare(|it| it.new_tab_ms, " ms")),
    ];
    table("other-release", header, &rows)
}

fn comparisons(all: &Results) -> Option<Table> {
    let (worker, hidden, front) = (
        all.failover_worker.as_ref(),
        all.hidden.as_ref(),
        all.front.as_ref(),
    );
    let lone_ms = median(all.rounds.iter().filter_map(|it| it.ours.lone.p50_ms));
    let three = all.busy(Who::ThreeTabs);
    let crash = &all.faults.crash;
    let p50 = |all: &[f64]| median(all.iter().copied());
    let header = "Comparison | A | B | A divided by B";
    let rows = [
        (
            "Downtime after a crash with election timeouts, from the first election on (A) and in all (B)",
            ratio(p50(&crash.after_campaign_ms), p50(&crash.page_ms), " ms"),
        ),
        (
            "Median failover time after the leader's worker is terminated (A), and median latency of a single write (B)",
            ratio(worker.map(|it| it.p50_ms), lone_ms, " ms"),
        ),
        (
            "99th percentile of a single write's latency, with all tabs hidden (A) and with the client's tab visible (B)",
            hidden.and_then(|it| ratio(Some(it.hidden_p99_ms), Some(it.foreground_p99_ms), " ms")),
        ),
        (
            "Writes per second from a tab that draws the UI (A), and from a tab without a UI (B)",
            front.and_then(|it| ratio(it.page(), it.plain(), "/s")),
        ),
        (
            "Writes per second of tabraft (A), and of plain IndexedDB with one transaction per write (B)",
            ratio(three, all.busy(Who::Plain), "/s"),
        ),
        (
            "Linearizable reads per second (A), and writes per second (B)",
            ratio(all.busy_reads(Who::ThreeTabs), three, "/s"),
        ),
        (
            "Writes per second of five nodes (A), and of three nodes (B)",
            ratio(all.busy(Who::FiveTabs), three, "/s"),
        ),
        (
            "Writes per second of nine nodes (A), and of three nodes (B)",
            ratio(all.busy(Who::NineTabs), three, "/s"),
        ),
    ];
    table("comparisons", header, &rows)
}

fn timeline(all: &Results) -> Option<Table> {
    let timeline = all.timeline.as_ref()?;
    let spread = |values: &[f64], unit: &str| {
        let all = sorted(values.iter().copied());
        let [usual, least, most] =
            [median(values.iter().copied())?, *all.first()?, *all.last()?].map(figure);
        Some(format!("{usual}{unit} | {least} to {most}{unit}"))
    };
    let rows = [
        (
            "Frame time after an hour at 20 writes per second",
            spread(&timeline.steady_ms, " ms"),
        ),
        (
            "Frame time after a minute at full load",
            spread(&timeline.loaded_ms, " ms"),
        ),
        (
            "Throughput while open, divided by that while closed",
            spread(&timeline.ratios, ""),
        ),
    ];
    // The first row's name is true only after a whole hour.
    let skipped = usize::from(all.options.timeline_seconds < 3_600);
    table("timeline", "Measurement | Median | Range", &rows[skipped..])
}

fn costs(all: &Results) -> Option<Table> {
    let (download, work, frames) = (
        all.download.as_ref(),
        all.work.as_ref(),
        all.frames.as_ref(),
    );
    let rows = [
        (
            "Time from opening the page to the first acknowledged write, with a local server",
            download.map(|it| ms(it.first_write_ms)),
        ),
        (
            "Time from opening the page to the first acknowledged write, on a slow connection",
            download.and_then(|it| it.slow_ms(|it| it.write_ms)).map(ms),
        ),
        (
            "Time from opening the page until the cluster is first drawn, on a slow connection",
            download
                .and_then(|it| it.slow_ms(|it| it.picture_ms))
                .map(ms),
        ),
        (
            "Download before the first write, compressed with brotli",
            download.map(|it| format!("{} KB", it.brotli_bytes() / 1_000)),
        ),
        (
            "Time to restart a follower that has a long log",
            all.restart
                .as_ref()
                .map(|it| format!("{} for {} entries", ms(it.ready_ms), it.entries)),
        ),
        (
            "Time for the last tenth of a long series of writes, divided by the time for the first tenth",
            all.long
                .as_ref()
                .map(|it| format!("{} for {} writes", figure(it.last_over_first), it.writes)),
        ),
        (
            "Elections while all tabs are hidden",
            all.hidden
                .as_ref()
                .map(|it| format!("{} in {} s", it.elections, it.seconds)),
        ),
        (
            "Frames per second of the UI under load",
            frames.map(|it| {
                format!(
                    "{} at {:.0} writes/s",
                    figure(it.frames_per_second),
                    it.writes_per_second
                )
            }),
        ),
        (
            "CPU time of the longest task on the UI's main thread under load",
            frames.map(|it| ms(it.longest_processor_ms)),
        ),
        ("CPU time of a single write", work.map(|it| ms(it.put_ms))),
        (
            "CPU time per write, with 256 concurrent writes",
            work.and_then(|it| Some(format!("{} µs", figure(it.busy_put_us?)))),
        ),
        (
            "CPU time per second of an idle cluster, with the client's tab visible",
            work.map(|it| ms(it.front_ms)),
        ),
        (
            "CPU time per second of an idle cluster, with all tabs hidden",
            work.map(|it| ms(it.hidden_ms)),
        ),
        (
            "Extra memory of a hidden tab that runs a node, compared with an empty tab",
            work.map(|it| format!("{:.0} MiB", it.tab_mib)),
        ),
    ];
    table("costs", "Measurement | Result", &rows)
}

/// The table of the README, if the run has all of its figures. They are rounded to two digits.
pub fn headlines(all: &Results) -> Option<String> {
    let rounded = |value: f64, unit: &str| {
        let decimals = 1 - value.log10().floor() as i32;
        let step = 10_f64.powi(-decimals);
        let (value, decimals) = ((value / step).round() * step, decimals.max(0) as usize);
        Some(format!("{value:.decimals$}{unit}"))
    };
    let ours = |of: fn(&Turn) -> Option<f64>| {
        median(all.rounds.iter().filter_map(|round| of(&round.ours)))
    };
    let rows = [
        (
            THROUGHPUT,
            rounded(ours(|it| Some(it.busy.per_second))?, ""),
        ),
        (
            "Latency of a single write",
            rounded(ours(|it| it.lone.p50_ms)?, " ms"),
        ),
        (
            "Failover after the leader's tab is closed",
            rounded(windows::closed_tab_ms(&all.windows)?, " ms"),
        ),
        (
            "Failover if followers wait for an election timeout, as servers do",
            rounded(median(all.faults.crash.page_ms.iter().copied())?, " ms"),
        ),
    ];
    Some(table("figures", "Measurement | Median", &rows)?.markdown)
}
