//! Selects tests, runs them, and prints the name, result and duration of each.
//!
//! ```text
//! cargo test --test browser                          all tests, two at a time, in default browsers
//! cargo test --test browser -- --main                only the most important tests, in Chromium
//! cargo test --test browser -- --rest                all that `--main` leaves out
//! cargo test --test browser -- --everywhere          all tests, in every browser that they support
//! cargo test --test browser -- kill_leader           only tests whose name contains `kill_leader`
//! cargo test --test browser -- firefox/ --jobs 1     only in Firefox, one at a time
//! cargo test --test browser -- crash --repeat 10     each matching test ten times
//! cargo test --test browser -- --list
//! CASE_SECONDS=3600 KILLS=200 cargo test --test browser -- two_long_run
//! ```
//!
//! A failed test doesn't stop the others. The report at the end names it, with the reason and the folder of its
//! evidence. A test that lacks a browser or a tool is reported as skipped, and fails in CI.

use std::collections::VecDeque;
use std::future::Future;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::Pin;
use std::process::ExitCode;
use std::sync::Mutex;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, bail};
use tokio::runtime::Runtime;

use crate::browser::{Kind, Purpose};
use crate::case::{Case, Home};
use crate::{cores, processes};

/// The default time limit for a test. `CASE_SECONDS` overrides it. Tests wait for conditions, which have limits of
/// their own, so this only ends a test that hangs.
const CASE_DEADLINE_S: u64 = 900;

type Body = for<'a> fn(&'a Case) -> Pin<Box<dyn Future<Output = Result<()>> + 'a>>;

pub struct Entry {
    pub name: &'static str,
    /// The browsers in which it must pass.
    pub kinds: &'static [Kind],
    /// The browsers in which it runs by default. For most tests, the browser makes little difference.
    pub usual: &'static [Kind],
    /// Whether it must run with no other test at the same time, because it measures something.
    pub alone: bool,
    pub body: Body,
}

/// The test only runs on request.
pub const NONE: &[Kind] = &[];
pub const CHROMIUM: &[Kind] = &[Kind::Chromium];
pub const BOTH: &[Kind] = &[Kind::Chromium, Kind::Firefox];
pub const ALL: &[Kind] = &[Kind::Chromium, Kind::Firefox, Kind::WebKit];

/// `entry!(BOTH, module::case)` makes an [`Entry`] named after its function. With `entry!(CHROMIUM of BOTH,
/// module::case)`, the test must pass in both browsers but runs only in Chromium by default.
#[macro_export]
macro_rules! entry {
    ($kinds:ident, $module:ident :: $case:ident) => {
        $crate::entry!($kinds of $kinds, $module::$case)
    };
    ($usual:ident of $kinds:ident, $module:ident :: $case:ident) => {
        $crate::runner::Entry {
            name: stringify!($case),
            kinds: $kinds,
            usual: $usual,
            alone: false,
            body: |case| Box::pin($module::$case(case)),
        }
    };
}

/// The error of a test that can't run here, with what it lacks.
#[derive(Debug)]
pub struct Missing(pub String);

impl std::fmt::Display for Missing {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Missing {}

/// In CI, nothing may be left out.
pub fn is_ci() -> bool {
    std::env::var_os("CI").is_some_and(|it| !it.is_empty())
}

/// A part of the tests. Together, the layers include each test once.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Layer {
    Main,
    Rest,
}

struct Options {
    filters: Vec<String>,
    /// All tests if `None`.
    layer: Option<Layer>,
    jobs: usize,
    repeat: usize,
    list: bool,
    everywhere: bool,
}

fn options() -> Result<Options> {
    let mut options = Options {
        filters: vec![],
        layer: None,
        jobs: 2,
        repeat: 1,
        list: false,
        everywhere: false,
    };
    let mut arguments = std::env::args().skip(1);
    while let Some(argument) = arguments.next() {
        let mut number = || -> Result<usize> {
            let value = arguments
                .next()
                .with_context(|| format!("{argument} takes a number"))?;
            let number = value.parse()?;
            if number == 0 {
                bail!("{argument} takes a number greater than 0");
            }
            Ok(number)
        };
        match argument.as_str() {
            "--jobs" | "--test-threads" => options.jobs = number()?,
            "--repeat" => options.repeat = number()?,
            "--list" => options.list = true,
            "--main" => options.layer = Some(Layer::Main),
            "--rest" => options.layer = Some(Layer::Rest),
            "--everywhere" => options.everywhere = true,
            // `cargo test` may pass on these options, which are for libtest.
            "--nocapture" | "--quiet" | "-q" => {}
            other if other.starts_with('-') => bail!("unknown option {other}"),
            filter => options.filters.push(filter.to_owned()),
        }
    }
    Ok(options)
}

/// The complete `main` of a test binary. `main` are the most important tests. Tests start in this order.
pub fn run(main: &'static [Entry], rest: &[&'static [Entry]]) -> ExitCode {
    let options = match options() {
        Ok(options) => options,
        Err(error) => {
            eprintln!("{error:#}");
            return ExitCode::from(2);
        }
    };
    let mut chosen = vec![];
    let main = main.iter().map(|it| (Layer::Main, it));
    let rest = rest.iter().copied().flatten();
    for (layer, entry) in main.chain(rest.map(|it| (Layer::Rest, it))) {
        // With a filter, run the matching tests in all browsers that they support.
        let kinds = match options.everywhere || !options.filters.is_empty() {
            true => entry.kinds,
            false => entry.usual,
        };
        for &kind in kinds {
            // The most important tests run in Chromium first. Other browsers come with the rest.
            let layer = if kind == Kind::Chromium {
                layer
            } else {
                Layer::Rest
            };
            let full = format!("{}/{}", kind.name(), entry.name);
            let named = options.filters.is_empty()
                || options
                    .filters
                    .iter()
                    .any(|filter| full.contains(filter.as_str()));
            if named && options.layer.is_none_or(|it| it == layer) {
                let one = Chosen { full, kind, entry };
                chosen.extend((0..options.repeat).map(|_| one.clone()));
            }
        }
    }
    if options.list {
        chosen.iter().for_each(|it| println!("{}: test", it.full));
        return ExitCode::SUCCESS;
    }
    if chosen.is_empty() {
        eprintln!("no case is named so");
        return ExitCode::from(2);
    }
    run_all(chosen, options.jobs)
}

#[derive(Clone)]
struct Chosen {
    full: String,
    kind: Kind,
    entry: &'static Entry,
}

fn run_all(chosen: Vec<Chosen>, jobs: usize) -> ExitCode {
    std::thread::spawn(end_browsers_when_interrupted);
    let started = Instant::now();
    let total = chosen.len();
    println!("\nrunning {total} browser cases, {jobs} at a time");
    let report = Report::of(total);
    let (alone, beside): (Vec<_>, Vec<_>) = chosen.into_iter().partition(|it| it.entry.alone);
    let jobs = jobs.min(beside.len());
    let queue = Mutex::new(VecDeque::from(beside));
    std::thread::scope(|threads| {
        for job in 0..jobs {
            let (queue, report) = (&queue, &report);
            threads.spawn(move || {
                if let Err(error) = cores::take(job, jobs) {
                    eprintln!("the tests share all cores: {error:#}");
                }
                let mut worker = Worker::default();
                loop {
                    let next = locked(queue).pop_front();
                    let Some(one) = next else { break };
                    report.run(&one, &mut worker);
                }
                worker.end();
            });
        }
    });
    for one in &alone {
        let mut worker = Worker::default();
        report.run(one, &mut worker);
        worker.end();
    }
    report.end(started)
}

/// The results of all tests.
struct Report {
    total: usize,
    ended: Mutex<usize>,
    skipped: Mutex<usize>,
    /// The names of failed tests, with the reasons.
    failed: Mutex<Vec<(String, String)>>,
}

impl Report {
    fn of(total: usize) -> Self {
        Self {
            total,
            ended: Mutex::new(0),
            skipped: Mutex::new(0),
            failed: Mutex::default(),
        }
    }

    fn run(&self, one: &Chosen, worker: &mut Worker) {
        let name = &one.full;
        let started = Instant::now();
        let result = worker.run(one);
        let seconds = started.elapsed().as_secs_f64();
        let n = {
            let mut ended = locked(&self.ended);
            *ended += 1;
            *ended
        };
        let outcome = match &result {
            Ok(()) => "ok",
            Err(error) if error.is::<Missing>() && !is_ci() => "skipped",
            Err(_) => "FAILED",
        };
        println!(
            "[{n:>3}/{}] {name:<42} {outcome:<7} {seconds:>6.1} s",
            self.total
        );
        if let Err(error) = result {
            let reason = reason(&error);
            println!("{reason}");
            match outcome {
                "skipped" => *locked(&self.skipped) += 1,
                _ => locked(&self.failed).push((name.clone(), reason)),
            }
        }
    }

    fn end(&self, started: Instant) -> ExitCode {
        let skipped = *locked(&self.skipped);
        let failed = locked(&self.failed);
        println!("\n{:.0} s", started.elapsed().as_secs_f64());
        for (name, reason) in failed.iter() {
            println!("failed: {name}\n{reason}");
        }
        let passed = self.total - failed.len() - skipped;
        let skipped = match skipped {
            0 => String::new(),
            _ => format!(", {skipped} skipped"),
        };
        // Other programs may read this line, so nothing else is on it.
        println!("{passed} passed, {} failed{skipped}", failed.len());
        if failed.is_empty() && passed > 0 {
            ExitCode::SUCCESS
        } else {
            ExitCode::FAILURE
        }
    }
}

/// The chain of causes, one per line.
fn reason(error: &anyhow::Error) -> String {
    let causes = error.chain().map(|cause| {
        // Remove the driver's stack trace, which says nothing about the page.
        let cause = cause.to_string();
        let cause = cause.split("Stacktrace:").next().unwrap_or_default();
        format!("       {}", cause.trim_end())
    });
    causes.collect::<Vec<_>>().join("\n")
}

/// Kills all browsers when the test run is interrupted. Otherwise they would keep running.
fn end_browsers_when_interrupted() -> Result<()> {
    runtime()?.block_on(async {
        #[cfg(unix)]
        let mut terminate =
            tokio::signal::unix::signal(tokio::signal::unix::SignalKind::terminate())?;
        #[cfg(windows)]
        let mut terminate = tokio::signal::windows::ctrl_close()?;
        tokio::select! {
            _ = tokio::signal::ctrl_c() => {}
            _ = terminate.recv() => {}
        }
        processes::kill(&processes::descendants(std::process::id())).await?;
        std::process::exit(130)
    })
}

/// The number in the environment variable, or else the default.
pub fn number_from(variable: &str, otherwise: u64) -> Result<u64> {
    match std::env::var(variable) {
        Ok(text) => text.parse().with_context(|| variable.to_owned()),
        Err(_) => Ok(otherwise),
    }
}

fn locked<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(|it| it.into_inner())
}

/// Runs tests one after the other.
#[derive(Default)]
struct Worker {
    /// The browser of the last test and the runtime that it needs, because starting both takes longer than many
    /// a test.
    kept: Option<(Runtime, Home)>,
}

impl Worker {
    fn run(&mut self, one: &Chosen) -> Result<()> {
        // Only Chromium isolates each origin completely.
        let (runtime, home) = match self.kept.take() {
            Some(kept) if one.kind == Kind::Chromium => kept,
            other => {
                self.kept = other;
                let runtime = runtime()?;
                let home = runtime.block_on(Home::new(Purpose::Test, one.kind))?;
                (runtime, home)
            }
        };
        let case = runtime.block_on(Case::start_in(home, one.entry.name))?;
        let result = run_one(one, &case, &runtime);
        let is_kept = result.is_ok()
            && one.kind == Kind::Chromium
            && !case.browser.was_hurt.load(Ordering::Relaxed)
            && runtime.block_on(case.browser.close_all()).is_ok();
        if is_kept {
            self.kept = Some((runtime, case.leave()));
        } else {
            runtime.block_on(case.end())?;
        }
        result
    }

    fn end(self) {
        if let Some((runtime, home)) = self.kept
            && let Err(error) = runtime.block_on(home.end())
        {
            eprintln!("ending a browser: {error:#}");
        }
    }
}

fn runtime() -> Result<Runtime> {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    Ok(builder.enable_all().build()?)
}

fn run_one(one: &Chosen, case: &Case, runtime: &Runtime) -> Result<()> {
    let deadline = Duration::from_secs(number_from("CASE_SECONDS", CASE_DEADLINE_S)?);
    // Treat a panic like any other failure: save evidence and continue with the other tests.
    let ended = catch_unwind(AssertUnwindSafe(|| {
        runtime.block_on(async {
            let body = (one.entry.body)(case);
            let ended = tokio::time::timeout(deadline, body).await;
            ended.unwrap_or_else(|_| Err(anyhow!("the test didn't end within {deadline:?}")))?;
            case.ensure_clean().await
        })
    }));
    let result = ended.unwrap_or_else(|_| Err(anyhow!("the test panicked; see above")));
    let error = match result {
        Err(error) if !error.is::<Missing>() => error,
        other => return other,
    };
    let evidence = runtime.block_on(case.keep_evidence())?;
    let mut context = format!("see {}", evidence.folder.display());
    for event in evidence.events {
        context += &format!("\nevent {event}");
    }
    for line in case.browser.storage_complaints().iter().take(10) {
        context += &format!("\nthe browser: {line}");
    }
    Err(error.context(context))
}
