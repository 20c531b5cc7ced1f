//! Selects tests, runs them, and prints the name, result and duration of each.
//!
//! ```text
//! cargo test --test browser                          all tests, in default browsers
//! cargo test --test browser -- --main                only the most important tests, in Chromium
//! cargo test --test browser -- --rest                all that `--main` leaves out
//! cargo test --test browser -- --slow                all that `--quick` leaves out
//! cargo test --test browser -- --quick               the most important tests, and those that are marked `quick()`
//! cargo test --test browser -- --everywhere          all tests, in every browser that they support
//! cargo test --test browser -- kill_leader           only tests whose name contains `kill_leader`
//! cargo test --test browser -- firefox/ --jobs 1     only in Firefox, one at a time
//! cargo test --test browser -- crash --repeat 10     each matching test ten times
//! cargo test --test browser -- --list
//! CASE_SECONDS=3600 KILLS=200 cargo test --test browser -- two_long_run
//! ```
//!
//! A failed test doesn't stop the others. The report at the end names it, with the reason and the folder of its
//! evidence. A test that lacks a browser or a tool is reported as ignored, and fails in CI.

use std::future::Future;
use std::num::NonZeroUsize;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::Pin;
use std::process::ExitCode;
use std::sync::atomic::Ordering;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow};
use clap::Parser;
use libtest_mimic::{Arguments, Completion, Failed, Trial};
use tokio::runtime::Runtime;

use crate::browser::{Kind, Purpose};
use crate::case::{Case, Home, workspace};
use crate::{cores, etcd, processes};

/// The default time limit for a test. `CASE_SECONDS` overrides it. Tests wait for conditions, which have limits of
/// their own, so this only ends a test that hangs.
const CASE_DEADLINE_S: u64 = 900;

type Body = for<'a> fn(&'a Case) -> Pin<Box<dyn Future<Output = Result<()>> + 'a>>;

type Variants = fn() -> Result<Vec<String>>;

pub struct Entry {
    /// Of its function.
    pub path: &'static str,
    /// The browsers in which it must pass.
    pub kinds: &'static [Kind],
    /// The browsers in which it runs by default. For most tests, the browser makes little difference.
    pub usual: &'static [Kind],
    pub demand: Demand,
    pub is_quick: bool,
    pub variants: Option<Variants>,
    pub body: Body,
}

/// What a test needs of the processor.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Demand {
    /// It mostly waits, so it can run in addition to the others, on what they leave.
    Little,
    /// A share of the cores.
    Share,
    /// No other test may run at the same time.
    All,
}

impl Entry {
    /// Makes a test of its own for each variant, such as a seed or a lesson. The test's name ends with the variant.
    pub const fn for_each(mut self, variants: Variants) -> Self {
        self.variants = Some(variants);
        self
    }

    fn name_with(&self, variant: Option<&str>) -> String {
        let name = self.path.rsplit(':').next().unwrap_or(self.path).trim();
        variant.map_or(name.to_owned(), |variant| format!("{name}_{variant}"))
    }

    /// Runs the test for each change, and not only in `make test-all`. The quick tests cover safety, the data of released
    /// versions, each lesson of the course, and accessibility. Most other features have one quick test.
    pub const fn quick(mut self) -> Self {
        self.is_quick = true;
        self
    }

    pub const fn waiting(mut self) -> Self {
        self.demand = Demand::Little;
        self
    }

    pub const fn alone(mut self) -> Self {
        self.demand = Demand::All;
        self
    }
}

/// The test only runs on request.
pub const NONE: &[Kind] = &[];
pub const CHROMIUM: &[Kind] = &[Kind::Chromium];
pub const BOTH: &[Kind] = &[Kind::Chromium, Kind::Firefox];
pub const WITHOUT_FIREFOX: &[Kind] = &[Kind::Chromium, Kind::WebKit];
pub const ALL: &[Kind] = &[Kind::Chromium, Kind::Firefox, Kind::WebKit];

/// `entry!(BOTH, module::case)` makes an [`Entry`] named after its function. With `entry!(CHROMIUM of BOTH,
/// module::case)`, the test must pass in both browsers but runs only in Chromium by default.
#[macro_export]
macro_rules! entry {
    ($kinds:ident, $case:path) => {
        $crate::entry!($kinds of $kinds, $case)
    };
    ($usual:ident of $kinds:ident, $case:path) => {
        $crate::runner::Entry {
            path: stringify!($case),
            kinds: $kinds,
            usual: $usual,
            demand: $crate::runner::Demand::Share,
            is_quick: false,
            variants: None,
            body: |case| Box::pin($case(case)),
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

#[derive(Parser)]
struct Options {
    #[command(flatten)]
    libtest: Arguments,
    /// Also run the tests whose names contain one of these.
    more_filters: Vec<String>,
    /// Run only the most important tests, in Chromium.
    #[arg(long, conflicts_with = "rest")]
    main: bool,
    /// Run all that `--main` leaves out.
    #[arg(long)]
    rest: bool,
    /// Run all that `--quick` leaves out.
    #[arg(long, conflicts_with = "quick")]
    slow: bool,
    /// Run the most important tests, and those that are marked as quick.
    #[arg(long)]
    quick: bool,
    /// Run each test in every browser that it supports.
    #[arg(long)]
    everywhere: bool,
    /// How many tests run at a time. Unless this is 1, one more may run that mostly waits.
    #[arg(long, default_value = "2")]
    jobs: NonZeroUsize,
    /// How often each test runs.
    #[arg(long, default_value = "1")]
    repeat: NonZeroUsize,
}

/// The workers that run no test at the moment.
static WORKERS: Mutex<Vec<Worker>> = Mutex::new(Vec::new());
static WORKER_RETURNED: Condvar = Condvar::new();

/// The failed tests, with their reasons.
static FAILURES: Mutex<String> = Mutex::new(String::new());

fn failures() -> MutexGuard<'static, String> {
    FAILURES.lock().unwrap_or_else(PoisonError::into_inner)
}

fn workers() -> MutexGuard<'static, Vec<Worker>> {
    WORKERS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Waits for a worker that fits. A test that needs little prefers the one without a share of the cores.
fn take_worker(demand: Demand) -> Worker {
    let mut free = workers();
    loop {
        let spare = free.iter().position(|worker| worker.share.is_none());
        let spare = spare.filter(|_| demand == Demand::Little);
        if let Some(at) = spare.or(free.iter().position(|worker| worker.share.is_some())) {
            return free.swap_remove(at);
        }
        free = WORKER_RETURNED
            .wait(free)
            .unwrap_or_else(PoisonError::into_inner);
    }
}

/// The complete `main` of a test binary. `main` are the most important tests. Tests start in this order.
pub fn run(main: &'static [Entry], rest: &[&'static [Entry]]) -> ExitCode {
    let mut options = Options::parse();
    let mut filters = options.more_filters;
    filters.extend(options.libtest.filter.take());
    // With a filter, run the matching tests in all browsers that they support.
    let everywhere = options.everywhere || !filters.is_empty();
    let (mut beside, mut alone) = (vec![], vec![]);
    let entries = main.iter().chain(rest.iter().copied().flatten());
    for (position, entry) in entries.enumerate() {
        let is_quick = entry.is_quick || position < main.len();
        if options.quick && !is_quick || options.slow && is_quick {
            continue;
        }
        let variants = match entry.variants.map(|variants| variants()) {
            None => vec![None],
            Some(Ok(variants)) => variants.into_iter().map(Some).collect(),
            Some(Err(error)) => {
                eprintln!("{error:#}");
                return ExitCode::FAILURE;
            }
        };
        for &kind in if everywhere { entry.kinds } else { entry.usual } {
            let is_main = position < main.len() && kind == Kind::Chromium;
            let is_left_out = if is_main { options.rest } else { options.main };
            let is_named = |variant: &&Option<String>| {
                let name = format!("{}/{}", kind.name(), entry.name_with(variant.as_deref()));
                filters.is_empty() || filters.iter().any(|part| name.contains(part))
            };
            if !is_left_out {
                let trials = if entry.demand == Demand::All {
                    &mut alone
                } else {
                    &mut beside
                };
                for _ in 0..options.repeat.get() {
                    let named = variants.iter().filter(is_named);
                    trials.extend(named.map(|variant| trial(kind, entry, variant.clone())));
                }
            }
        }
    }

    std::thread::spawn(end_browsers_when_interrupted);
    let jobs = options.libtest.test_threads.unwrap_or(options.jobs.get());
    let (mut passed, mut failed) = (0, 0);
    for (trials, jobs) in [(beside, jobs), (alone, 1)] {
        if trials.is_empty() {
            continue;
        }
        let jobs = jobs.clamp(1, trials.len());
        let shares = (0..jobs).map(|share| Some((share, jobs)));
        let shares = shares.chain((jobs > 1).then_some(None));
        workers().extend(shares.map(|share| Worker { share, kept: None }));
        options.libtest.test_threads = Some(workers().len());
        let conclusion = libtest_mimic::run(&options.libtest, trials);
        workers().drain(..).for_each(Worker::end);
        passed += conclusion.num_passed;
        failed += conclusion.num_failed;
    }
    if options.libtest.list {
        return ExitCode::SUCCESS;
    }
    // Often, only the end of a long output is kept. The Makefile prints the file after what ran beside the tests.
    print!("{}", failures());
    if let Err(error) = std::fs::write(
        workspace().join("target/browser-failures.txt"),
        &*failures(),
    ) {
        eprintln!("saving the reasons: {error}");
    }
    // Other programs may read this line, so nothing else is on it.
    println!("{passed} passed, {failed} failed");
    ExitCode::from(u8::from(failed > 0 || passed == 0))
}

fn trial(kind: Kind, entry: &'static Entry, variant: Option<String>) -> Trial {
    let name = format!("{}/{}", kind.name(), entry.name_with(variant.as_deref()));
    Trial::ignorable_test(name.clone(), move || {
        let mut worker = take_worker(entry.demand);
        let started = Instant::now();
        let result = catch_unwind(AssertUnwindSafe(|| worker.run(kind, entry, variant)));
        let result = result.unwrap_or_else(|_| Err(anyhow!("the runner panicked; see above")));
        workers().push(worker);
        WORKER_RETURNED.notify_all();
        println!("  {name} took {:.1?}", started.elapsed());
        match result {
            Ok(()) => Ok(Completion::Completed),
            Err(error) if error.is::<Missing>() && !is_ci() => Ok(Completion::ignored_with(error)),
            Err(error) => {
                let report = format!("{name} failed:\n{}\n\n", reason(&error));
                print!("{report}");
                *failures() += &report;
                Err(Failed::without_message())
            }
        }
    })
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

/// Runs tests one after the other.
struct Worker {
    /// Which share of the cores it has, and of how many. Without one, it may use all cores.
    share: Option<(usize, usize)>,
    /// The browser of the last test and the runtime that it needs, because starting both takes longer than many
    /// a test.
    kept: Option<(Runtime, Home)>,
}

impl Worker {
    fn run(&mut self, kind: Kind, entry: &Entry, variant: Option<String>) -> Result<()> {
        let (share, shares) = self.share.unwrap_or((0, 1));
        if let Err(error) = cores::take(share, shares) {
            eprintln!("the tests share all cores: {error:#}");
        }
        // Only Chromium isolates each origin completely.
        let (runtime, home) = match self.kept.take() {
            Some(kept) if kind == Kind::Chromium => kept,
            other => {
                self.kept = other;
                let runtime = runtime()?;
                let home = runtime.block_on(Home::new(Purpose::Test, kind))?;
                (runtime, home)
            }
        };
        let name = entry.name_with(variant.as_deref());
        let mut case = runtime.block_on(Case::start_in(home, &name))?;
        case.variant = variant;
        let result = run_one(entry, &case, &runtime);
        let is_kept = result.is_ok()
            && kind == Kind::Chromium
            && !case.browser.was_hurt.load(Ordering::Relaxed)
            && runtime.block_on(case.browser.close_all()).is_ok()
            // Its tabs ran until now. The next test would find their last errors in the browser's log.
            && runtime.block_on(case.forget_errors()).is_ok();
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

fn run_one(entry: &Entry, case: &Case, runtime: &Runtime) -> Result<()> {
    let deadline = Duration::from_secs(number_from("CASE_SECONDS", CASE_DEADLINE_S)?);
    // Treat a panic like any other failure: save evidence and continue with the other tests.
    let ended = catch_unwind(AssertUnwindSafe(|| {
        runtime.block_on(async {
            let body = (entry.body)(case);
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
    context += &etcd::quote_logs(&evidence.folder);
    Err(error.context(context))
}
