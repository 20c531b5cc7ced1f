//! The main figures of a run, as rows of a table. What wasn't measured has no row.

use crate::cell::{Who, median, sorted};
use crate::failover::Downtimes;
use crate::faults::{Faults, Waits};
use crate::results::Results;
use crate::turns::Turn;
use crate::{archive, pair};

pub struct Row {
    pub what: &'static str,
    pub got: String,
}

/// Formats a number with three significant digits.
pub fn figure(value: f64) -> String {
    match value.abs() {
        it if it >= 100.0 => format!("{value:.0}"),
        it if it >= 10.0 => format!("{value:.1}"),
        _ => format!("{value:.2}"),
    }
}

/// The median of the rounds' ratios, the lowest and the highest, and the median figures of both sides.
fn ratios<R>(rounds: &[R], pair: impl Fn(&R) -> Option<(f64, f64)>, unit: &str) -> Option<String> {
    let pairs: Vec<(f64, f64)> = rounds.iter().filter_map(pair).collect();
    let all = sorted(pairs.iter().map(|(ours, theirs)| ours / theirs));
    Some(format!(
        "**{}** ({} to {}); {}{unit} against {}{unit}",
        figure(median(all.iter().copied())?),
        figure(*all.first()?),
        figure(*all.last()?),
        figure(median(pairs.iter().map(|it| it.0))?),
        figure(median(pairs.iter().map(|it| it.1))?),
    ))
}

fn ratio(ours: Option<f64>, theirs: Option<f64>, unit: &str) -> Option<String> {
    let (ours, theirs) = (ours?, theirs.filter(|it| *it > 0.0)?);
    Some(format!(
        "{}; {}{unit} against {}{unit}",
        figure(ours / theirs),
        figure(ours),
        figure(theirs)
    ))
}

fn ms(value: f64) -> String {
    format!("{} ms", figure(value))
}

/// The rows of the parts `pair` and `idle`. They have a table of their own, because they can be measured in two minutes.
pub fn waits(all: &Results) -> Vec<Row> {
    let after = |death: fn(&pair::Round) -> f64| {
        let waits = Downtimes::of(all.pair.iter().map(death).collect());
        waits.ok().map(|it| it.in_short())
    };
    let p50 = |latencies: &[f64]| median(latencies.iter().copied());
    let rows = [
        (
            "two nodes: wait after the leader's crash",
            after(|it| it.leader_ms),
        ),
        (
            "two nodes: wait after the follower's crash",
            after(|it| it.follower_ms),
        ),
        ("two nodes: wait after both crash", after(|it| it.both_ms)),
        (
            "that wait, relative to the one after the leader's crash",
            ratios(&all.pair, |it| Some((it.both_ms, it.leader_ms)), " ms"),
        ),
        (
            "a put after two idle seconds, p50, relative to the limit",
            ratios(
                &all.idle,
                |it| p50(&it.ours_ms).zip(p50(&it.limit_ms)),
                " ms",
            ),
        ),
    ];
    measured(&rows)
}

pub fn fault_rows(all: &Results) -> Vec<Row> {
    let spread = |waits: &[f64]| {
        let waits = sorted(waits.iter().copied());
        Some(format!(
            "{} ({:.0} to {:.0}, {} trials)",
            ms(median(waits.iter().copied())?),
            waits.first()?,
            waits.last()?,
            waits.len()
        ))
    };
    let ours = |waits: &Waits| {
        Some(format!(
            "{}; second writer {}",
            spread(&waits.page_ms)?,
            ms(median(waits.second_writer_ms.iter().copied())?)
        ))
    };
    let Faults {
        crash,
        pause,
        crash_in_tabs,
    } = &all.faults;
    measured(&[
        ("the leader crashes: *Ordinary servers*", ours(crash)),
        (
            "… of that, from the first campaign on",
            spread(&crash.after_campaign_ms),
        ),
        (
            "the leader crashes: etcd, `SIGKILL`",
            spread(&crash.etcd_ms),
        ),
        ("the leader is paused: *Ordinary servers*", ours(pause)),
        (
            "… of that, from the first campaign on",
            spread(&pause.after_campaign_ms),
        ),
        (
            "the leader is paused: etcd, `SIGSTOP`",
            spread(&pause.etcd_ms),
        ),
        ("the leader crashes: *Browser tabs*", ours(crash_in_tabs)),
    ])
}

/// The rows of the part `archive`, which have a table of their own, too.
pub fn archive_rows(all: &Results) -> Vec<Row> {
    let against_plain = |of: fn(&Turn) -> Option<f64>, unit| {
        ratios(
            &all.archive,
            |round| of(&round.archived).zip(of(&round.plain)),
            unit,
        )
    };
    let restore = |of: fn(&archive::Round) -> f64| median(all.archive.iter().map(of)).map(ms);
    let rows = [
        (
            "with an archive: puts/s with 256 in flight, relative to a plain pair",
            against_plain(|turn| Some(turn.busy.per_second), "/s"),
        ),
        (
            "with an archive: latency of a single put, p50, relative to a plain pair",
            against_plain(|turn| turn.lone.p50_ms, " ms"),
        ),
        (
            "restore of 1,000 keys, until the first acknowledged put",
            restore(|round| round.small_restore_ms),
        ),
        (
            "restore of 100,000 keys, until the first acknowledged put",
            restore(|round| round.large_restore_ms),
        ),
    ];
    measured(&rows)
}

/// The rows of all other parts.
pub fn rows(all: &Results) -> Vec<Row> {
    type Figure = fn(&Turn) -> Option<f64>;
    let against_limit = |of: Figure, unit| {
        ratios(
            &all.rounds,
            |round| of(&round.ours).zip(of(&round.limit)),
            unit,
        )
    };
    let against_etcd = |of: Figure, unit| {
        ratios(
            &all.rounds,
            |round| of(&round.ours).zip(of(round.etcd.as_ref()?)),
            unit,
        )
    };
    let worker = all.failover_worker.as_ref();
    let lone_ms = median(all.rounds.iter().filter_map(|it| it.ours.lone.p50_ms));
    let (download, work, hidden, front) = (
        all.download.as_ref(),
        all.work.as_ref(),
        all.hidden.as_ref(),
        all.front.as_ref(),
    );
    let three = all.busy(Who::ThreeTabs);
    let rows = [
        (
            "puts/s with 256 in flight, relative to the limit",
            against_limit(|it| Some(it.busy.per_second), "/s"),
        ),
        (
            "puts/s with 256 in flight, relative to etcd",
            against_etcd(|it| Some(it.busy.per_second), "/s"),
        ),
        (
            "latency of a single put, p50, relative to the limit",
            against_limit(|it| it.lone.p50_ms, " ms"),
        ),
        (
            "latency of a single put, p50, relative to etcd",
            against_etcd(|it| it.lone.p50_ms, " ms"),
        ),
        (
            "failover after the leader's worker is terminated",
            worker.map(|it| it.in_short()),
        ),
        (
            "from opening the page to the first write",
            download.map(|it| ms(it.first_write_ms)),
        ),
        (
            "puts/s with `make serve`, relative to the release",
            ratios(
                &all.builds,
                |round| {
                    Some((
                        round.development.puts_per_second,
                        round.release.puts_per_second,
                    ))
                },
                "/s",
            ),
        ),
        (
            "wait for a node in a new tab with `make serve`, relative to the release",
            ratios(
                &all.builds,
                |round| Some((round.development.new_tab_ms, round.release.new_tab_ms)),
                " ms",
            ),
        ),
        (
            "that wait in the release, relative to the baseline",
            ratios(
                &all.builds,
                |round| Some((round.release.new_tab_ms, round.baseline?.new_tab_ms)),
                " ms",
            ),
        ),
        (
            "puts/s of the release, relative to the baseline",
            ratios(
                &all.builds,
                |round| {
                    Some((
                        round.release.puts_per_second,
                        round.baseline?.puts_per_second,
                    ))
                },
                "/s",
            ),
        ),
        (
            "latency with 256 in flight, p99, relative to the limit",
            against_limit(|it| it.busy.p99_ms, " ms"),
        ),
        (
            "that failover, p50, in single puts",
            ratio(worker.map(|it| it.p50_ms), lone_ms, " ms"),
        ),
        (
            "failover after the leader's tab is killed",
            all.failover_renderer.as_ref().map(|it| it.in_short()),
        ),
        (
            "restart with a long log",
            all.restart
                .as_ref()
                .map(|it| format!("{} for {} entries", ms(it.ready_ms), it.entries)),
        ),
        (
            "the first picture and the first write at 10 Mbit/s and 50 ms",
            download.and_then(|it| {
                Some(format!(
                    "{} and {}",
                    ms(it.slow_ms(|it| it.picture_ms)?),
                    ms(it.slow_ms(|it| it.write_ms)?)
                ))
            }),
        ),
        (
            "download before the first write, with brotli",
            download.map(|it| format!("{} KB", it.brotli_bytes() / 1_000)),
        ),
        (
            "time per write in the last tenth of a long run, relative to the first",
            all.long
                .as_ref()
                .map(|it| format!("{}; {} writes", figure(it.last_over_first), it.writes)),
        ),
        (
            "elections while all tabs are hidden",
            hidden.map(|it| format!("{} in {} s", it.elections, it.seconds)),
        ),
        (
            "a single put in hidden tabs, p99, relative to the foreground",
            hidden.and_then(|it| ratio(Some(it.hidden_p99_ms), Some(it.foreground_p99_ms), " ms")),
        ),
        (
            "puts/s of the page in front, relative to a page without views",
            front.and_then(|it| ratio(it.page(), it.plain(), "/s")),
        ),
        (
            "frames per second under load",
            all.frames.as_ref().map(|it| {
                format!(
                    "{} at {:.0} puts/s; the longest task has {} of processor time",
                    figure(it.frames_per_second),
                    it.writes_per_second,
                    ms(it.longest_processor_ms)
                )
            }),
        ),
        (
            "processor time of a single put",
            work.map(|it| ms(it.put_ms)),
        ),
        (
            "processor time of a put with 256 in flight",
            work.and_then(|it| Some(format!("{} µs", figure(it.busy_put_us?)))),
        ),
        (
            "processor time of an idle second",
            work.map(|it| {
                format!(
                    "{} with the page in front, {} with all tabs hidden",
                    ms(it.front_ms),
                    ms(it.hidden_ms)
                )
            }),
        ),
        (
            "memory of a hidden tab with a node, beyond an empty tab",
            work.map(|it| format!("{:.0} MiB", it.tab_mib)),
        ),
        (
            "puts/s relative to IndexedDB with a transaction per put",
            ratio(three, all.busy(Who::Plain), "/s"),
        ),
        (
            "linearizable gets/s relative to puts/s",
            ratio(all.busy_reads(Who::ThreeTabs), three, "/s"),
        ),
        (
            "puts/s of five nodes, relative to three",
            ratio(all.busy(Who::FiveTabs), three, "/s"),
        ),
        (
            "puts/s of nine nodes, relative to three",
            ratio(all.busy(Who::NineTabs), three, "/s"),
        ),
    ];
    measured(&rows)
}

/// What a row is about, and its figures if they were measured.
type Labelled = (&'static str, Option<String>);

fn measured(rows: &[Labelled]) -> Vec<Row> {
    rows.iter()
        .filter_map(|(what, got)| {
            Some(Row {
                what,
                got: got.clone()?,
            })
        })
        .collect()
}

/// The table of the README, if the run has all of its figures.
pub fn headlines(all: &Results) -> Option<String> {
    let wait = |all: &[f64]| median(all.iter().copied()).map(ms);
    let ours = |of: fn(&Turn) -> Option<f64>| {
        median(all.rounds.iter().filter_map(|round| of(&round.ours)))
    };
    let etcd = |of: fn(&Turn) -> Option<f64>| {
        median(
            all.rounds
                .iter()
                .filter_map(|round| of(round.etcd.as_ref()?)),
        )
    };
    let rows = [
        (
            "Writes per second, 256 at a time",
            figure(ours(|it| Some(it.busy.per_second))?),
            figure(etcd(|it| Some(it.busy.per_second))?),
        ),
        (
            "A single write",
            ms(ours(|it| it.lone.p50_ms)?),
            ms(etcd(|it| it.lone.p50_ms)?),
        ),
        (
            "Wait after the leader's crash, as *Ordinary servers*",
            wait(&all.faults.crash.page_ms)?,
            wait(&all.faults.crash.etcd_ms)?,
        ),
        (
            "Wait after the leader's pause, as *Ordinary servers*",
            wait(&all.faults.pause.page_ms)?,
            wait(&all.faults.pause.etcd_ms)?,
        ),
        (
            "Wait after the leader's crash, as *Browser tabs*",
            wait(&all.faults.crash_in_tabs.page_ms)?,
            "–".to_owned(),
        ),
    ];
    let lines = rows.map(|(what, ours, etcd)| format!("| {what} | {ours} | {etcd} |\n"));
    Some(format!(
        "| | tabraft | etcd {} |\n|---|---|---|\n{}",
        all.machine.etcd.as_deref()?,
        lines.concat()
    ))
}
