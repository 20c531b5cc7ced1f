//! Compares tabraft with the limit of the browser, with etcd, and with what a page would do without it, in one
//! run on one machine: `make bench`. `docs/speed.md` explains the figures, and `README.md` in this folder the parts
//! and the variables.
//!
//! - [`tabraft`], [`limit`], [`etcd`], [`databases`]: the same load for each of them
//! - [`turns`]: runs the first three in turns; [`builds`]: does that with several builds of tabraft
//! - [`failover`], [`faults`], [`pair`], [`archive`], [`idle`], [`restart`], [`long`], [`hidden`], [`front`], [`frames`], [`timeline`], [`windows`], [`cpu`], [`work`], [`download`]: everything else
//! - [`cell`], [`results`], [`summary`]: the figures; [`report`]: prints them
//! - [`stage`]: opens browsers and tabs, and checks the benchmark against the cluster

mod archive;
mod builds;
mod cell;
mod cpu;
mod databases;
mod download;
mod etcd;
mod failover;
mod faults;
mod frames;
mod front;
mod hidden;
mod idle;
mod limit;
mod long;
mod machine;
mod network;
mod options;
mod pair;
mod report;
mod restart;
mod results;
mod stage;
mod summary;
mod tabraft;
mod timeline;
mod turns;
mod windows;
mod work;

use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use tabraft_browser_tests::case::workspace;

use crate::cell::{Cell, Durability, Who};
use crate::machine::Machine;
use crate::options::{Options, PARTS};
use crate::report::Progress;
use crate::results::Results;
use crate::stage::{Check, play, play_traced};

// With one thread, etcd's client uses no more CPU time than it needs.
#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let mut arguments = std::env::args().skip(1).peekable();
    if arguments.next_if_eq("--publish").is_some() {
        let path = arguments
            .next()
            .context("--publish takes the JSON file of a run")?;
        return report::publish(Path::new(&path));
    }
    let options = Options::parse(arguments)?;
    let parts = PARTS.iter().filter(|it| options.wants(it.0)).count();
    let mut bench = Bench {
        progress: Progress::new(parts),
        all: Results::new(Machine::look().await?, options.clone()),
        options,
        failed: false,
    };
    bench.run().await;
    bench.end()
}

struct Bench {
    options: Options,
    progress: Progress,
    all: Results,
    /// Whether a part failed that should have been measured.
    failed: bool,
}

impl Bench {
    /// Runs all parts. If one fails, this reports it and continues.
    async fn run(&mut self) {
        for (part, what) in PARTS {
            if !self.options.wants(part) {
                continue;
            }
            self.progress.part(what);
            if let Err(error) = self.part(part).await {
                self.failed = true;
                self.leave_out(&format!("{what}: {error:#}"));
            }
        }
    }

    async fn part(&mut self, part: &str) -> Result<()> {
        match part {
            "limit" => self.turns().await,
            "etcd" => self.etcd().await,
            "tabs" => self.tabraft(&[Who::ThreeTabs]).await,
            "one-tab" => self.tabraft(&[Who::OneTab]).await,
            "nodes" => self.tabraft(&[Who::FiveTabs, Who::NineTabs]).await,
            "plain" => self.database(Who::Plain).await,
            "dexie" => self.database(Who::Dexie).await,
            "failover" => self.failover().await,
            "faults" => self.faults().await,
            "pair" => self.pair().await,
            "archive" => self.archive().await,
            "idle" => self.idle().await,
            "restart" => self.restart().await,
            "load" => self.load().await,
            "builds" => self.builds().await,
            "windows" => {
                self.all.windows = windows::measure(&self.options, &self.progress).await?;
                Ok(())
            }
            "cpu" => {
                self.all.cpu = cpu::measure(&self.options, &self.progress).await?;
                Ok(())
            }
            "long" => self.long().await,
            "hidden" => self.hidden().await,
            "front" => self.front().await,
            "frames" => self.frames().await,
            "timeline" => {
                let measure =
                    async |case: &_| timeline::measure(case, &self.options, &self.progress).await;
                self.all.timeline = Some(play(measure).await?);
                Ok(())
            }
            "work" => self.work().await,
            _ => bail!("there is no such part"),
        }
    }

    async fn turns(&mut self) -> Result<()> {
        let has_etcd = self.all.machine.etcd.is_some();
        let (rounds, checks) = turns::measure(&self.options, has_etcd, &self.progress).await?;
        self.all.rounds = rounds;
        self.all.checks.extend(checks);
        Ok(())
    }

    async fn builds(&mut self) -> Result<()> {
        let (rounds, checks) = builds::measure(&self.options, &self.progress).await?;
        self.all.builds = rounds;
        self.all.checks.extend(checks);
        Ok(())
    }

    async fn failover(&mut self) -> Result<()> {
        let (options, progress) = (&self.options, &self.progress);
        let (downtimes, check) =
            play(async |case| failover::of_workers(case, options, progress).await).await?;
        progress.say(&format!("worker: {}", downtimes.in_short()));
        self.all.failover_worker = Some(downtimes);
        self.all.checks.push(check);
        let (downtimes, check) =
            play(async |case| failover::of_renderers(case, options, progress).await).await?;
        progress.say(&format!("renderer: {}", downtimes.in_short()));
        self.all.failover_renderer = Some(downtimes);
        self.all.checks.push(check);
        Ok(())
    }

    async fn faults(&mut self) -> Result<()> {
        self.all.faults = faults::measure(
            &self.options,
            self.all.machine.etcd.is_some(),
            &self.progress,
        )
        .await?;
        Ok(())
    }

    async fn pair(&mut self) -> Result<()> {
        let (rounds, check) =
            play(async |case| pair::measure(case, &self.options, &self.progress).await).await?;
        self.all.pair = rounds;
        self.all.checks.push(check);
        Ok(())
    }

    async fn archive(&mut self) -> Result<()> {
        let (rounds, checks) = archive::measure(&self.options, &self.progress).await?;
        self.all.archive = rounds;
        self.all.checks.extend(checks);
        Ok(())
    }

    async fn idle(&mut self) -> Result<()> {
        let (rounds, checks) = idle::measure(&self.options, &self.progress).await?;
        self.all.idle = rounds;
        self.all.checks.extend(checks);
        Ok(())
    }

    async fn restart(&mut self) -> Result<()> {
        let (restart, check) =
            play(async |case| restart::measure(case, &self.options, &self.progress).await).await?;
        self.progress.say(&format!(
            "read {:.0} ms, replay {:.0} ms, start {:.0} ms, ready {:.0} ms",
            restart.read_ms, restart.replay_ms, restart.start_ms, restart.ready_ms
        ));
        self.all.restart = Some(restart);
        self.all.checks.push(check);
        Ok(())
    }

    async fn load(&mut self) -> Result<()> {
        let download = download::measure(&self.options).await?;
        self.progress.say(&format!(
            "{} files, {:.0} KB with brotli, first write after {:.0} ms",
            download.files.len(),
            download.brotli_bytes() as f64 / 1e3,
            download.first_write_ms
        ));
        self.all.download = Some(download);
        Ok(())
    }

    async fn long(&mut self) -> Result<()> {
        let (long, check) =
            play(async |case| long::measure(case, &self.options, &self.progress).await).await?;
        self.progress.say(&format!(
            "{:.0}/s, last tenth over first {:.2}",
            long.per_second, long.last_over_first
        ));
        self.all.long = Some(long);
        self.all.checks.push(check);
        Ok(())
    }

    async fn hidden(&mut self) -> Result<()> {
        let (hidden, check) = play(async |case| hidden::measure(case, &self.options).await).await?;
        self.progress.say(&format!(
            "{} elections, p99 {:.2} ms, in front {:.2} ms",
            hidden.elections, hidden.hidden_p99_ms, hidden.foreground_p99_ms
        ));
        self.all.hidden = Some(hidden);
        self.all.checks.push(check);
        Ok(())
    }

    async fn front(&mut self) -> Result<()> {
        let (front, check) =
            play(async |case| front::measure(case, &self.options, &self.progress).await).await?;
        self.all.front = Some(front);
        self.all.checks.push(check);
        Ok(())
    }

    async fn frames(&mut self) -> Result<()> {
        let (frames, check) =
            play_traced(async |case| frames::measure(case, &self.options).await).await?;
        self.progress.say(&format!(
            "{:.0} writes/s, {:.1} frames/s, p99 {:.1} ms; the longest of {} tasks {:.1} ms, by the clock {:.1} ms, {} over {} ms",
            frames.writes_per_second, frames.frames_per_second, frames.p99_ms, frames.tasks,
            frames.longest_processor_ms, frames.longest_clock_ms, frames.over_by_clock,
            frames::FRAME_MS
        ));
        self.all.frames = Some(frames);
        self.all.checks.push(check);
        Ok(())
    }

    async fn work(&mut self) -> Result<()> {
        let (work, check) = play(async |case| work::measure(case, &self.options).await).await?;
        self.progress.say(&format!(
            "{:.2} ms of processor time for a put; idle {:.0} ms per second, all tabs hidden {:.0} ms; {:.0} MiB for a tab",
            work.put_ms, work.front_ms, work.hidden_ms, work.tab_mib
        ));
        self.all.work = Some(work);
        self.all.checks.push(check);
        Ok(())
    }

    /// The durabilities that are measured for each of them.
    fn durabilities(&self, who: Who) -> &'static [Durability] {
        let strict_alone = [Who::FiveTabs, Who::NineTabs].contains(&who);
        if self.options.quick || strict_alone {
            return &[Durability::Strict];
        }
        &[Durability::Strict, Durability::Relaxed]
    }

    async fn tabraft(&mut self, contenders: &[Who]) -> Result<()> {
        for &who in contenders {
            for &durability in self.durabilities(who) {
                self.progress.contender(who, durability);
                let (options, progress) = (&self.options, &self.progress);
                let (cells, check) = play(async |case| {
                    tabraft::measure(case, who, durability, options, progress).await
                })
                .await?;
                self.keep(cells, vec![check]);
            }
        }
        Ok(())
    }

    async fn database(&mut self, who: Who) -> Result<()> {
        if who == Who::Dexie && databases::dexie().is_none() {
            self.leave_out("Dexie is not there: `web/setup.sh bench` brings it.");
            return Ok(());
        }
        for &durability in self.durabilities(who) {
            self.progress.contender(who, durability);
            let (options, progress) = (&self.options, &self.progress);
            let cells = play(async |case| {
                databases::measure(case, who, durability, options, progress).await
            })
            .await?;
            self.keep(cells, vec![]);
        }
        Ok(())
    }

    async fn etcd(&mut self) -> Result<()> {
        if self.all.machine.etcd.is_none() {
            self.leave_out("etcd is not there: `web/setup.sh bench` brings it where there is apt.");
            return Ok(());
        }
        let (cells, checks) = etcd::measure(&self.options, &self.progress).await?;
        self.keep(cells, checks);
        Ok(())
    }

    fn leave_out(&mut self, why: &str) {
        self.progress.say(why);
        self.all.left_out.push(why.to_owned());
    }

    fn keep(&mut self, cells: Vec<Cell>, checks: Vec<Check>) {
        self.all.cells.extend(cells);
        self.all.checks.extend(checks);
    }

    /// Prints the results and writes them to files.
    fn end(mut self) -> Result<()> {
        self.all.seconds = self.progress.seconds();
        self.all.machine.load_after = machine::load();

        let folder = workspace().join("target/bench");
        std::fs::create_dir_all(&folder)?;
        let name = self.all.machine.date.replace(':', "-");
        let text = report::markdown(&self.all);
        let path = folder.join(format!("{name}.json"));
        std::fs::write(&path, serde_json::to_vec_pretty(&self.all)?)?;
        std::fs::write(folder.join(format!("{name}.md")), &text)?;
        println!(
            "\n{text}\nAfter {:.0} s. Written: {}",
            self.all.seconds,
            path.display()
        );
        let broken: Vec<&Check> = self.all.checks.iter().filter(|it| !it.holds()).collect();
        ensure!(
            broken.is_empty(),
            "the benchmark's counts don't match the cluster's: {broken:#?}"
        );
        ensure!(
            !self.failed,
            "a part of the benchmark failed: {:#?}",
            self.all.left_out
        );
        self.all.faults.check()
    }
}
