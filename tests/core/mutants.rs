//! Tests the checks: plants one bug of [`tabraft::planted`] at a time, and simulates the cluster of
//! its lesson, in which a check must fail. `make sim-mutants` runs this.
//!
//! It fails if a bug isn't found, if a check fails without any bug, or if a violation isn't in words.

use std::process::ExitCode;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};

use tabraft::planted::{Bug, ClientBug, plant, plant_in_client};
use tabraft::sim::campaign::run;

/// Maximum number of seeds to find a bug. All of them must pass without a bug.
const SEEDS: u64 = 300;
/// Maximum length of the shown violations, in characters.
const VIOLATION_MAX: usize = 110;

fn main() -> ExitCode {
    if std::env::args().any(|argument| argument == "--list") {
        return ExitCode::SUCCESS;
    }
    // A panic during a run counts as a failed check, and the outcome has its message.
    std::panic::set_hook(Box::new(|_| {}));
    // Begin without a bug.
    let plants: Vec<Option<Bug>> = [None]
        .into_iter()
        .chain(Bug::ALL.iter().map(|it| Some(*it)))
        .collect();
    let next = AtomicUsize::new(0);
    let wrong = Mutex::new(0);
    println!("Planting one bug at a time. The checks must find each of them.\n");
    println!("{:<28} {:>6}  first failed check", "bug", "seed");
    let work = || {
        while let Some(bug) = plants.get(next.fetch_add(1, Ordering::Relaxed)) {
            let found = seek(*bug);
            let seed = found.as_ref().map(|(seed, _)| *seed);
            let is_right = seed == bug.map(|bug| bug.lesson().seed);
            let is_readable = is_readable(found.as_ref());
            println!("{}", row(*bug, found, is_right));
            *wrong.lock().unwrap_or_else(|it| it.into_inner()) +=
                u32::from(!is_right || !is_readable);
        }
    };
    std::thread::scope(|scope| {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        (0..cores).for_each(|_| {
            scope.spawn(work);
        });
    });
    for bug in ClientBug::ALL {
        plant_in_client(Some(*bug));
        let found = seek(None);
        let mark = if found.is_some() {
            ""
        } else {
            "  <- NOT FOUND"
        };
        *wrong.lock().unwrap_or_else(|it| it.into_inner()) +=
            u32::from(found.is_none() || !is_readable(found.as_ref()));
        println!("{}{mark}", columns(&format!("{bug:?}"), found));
    }
    match wrong.into_inner().unwrap_or_else(|it| it.into_inner()) {
        0 => {
            println!("\nThe checks found every bug.");
            ExitCode::SUCCESS
        }
        wrong => {
            println!("\nFAILED: {wrong} rows are wrong. They are marked with <-.");
            ExitCode::FAILURE
        }
    }
}

/// Returns the first seed whose run fails a check, and the violation. Begins with the seed of the bug's
/// lesson, because people open that run in the page.
fn seek(bug: Option<Bug>) -> Option<(u64, String)> {
    plant(bug);
    let lesson = bug.map(|bug| bug.lesson().seed);
    let seeds = lesson.into_iter().chain(0..SEEDS);
    let found = seeds.into_iter().find_map(|seed| {
        let violation = run(seed).violation?;
        // In the page, a panic would end the lesson without explaining the bug.
        let is_masked = bug.is_some() && violation.starts_with("panic");
        (!is_masked).then_some((seed, violation))
    });
    plant(None);
    found
}

/// The page shows violations, so they must not contain Rust's notation for values.
fn is_readable(found: Option<&(u64, String)>) -> bool {
    let Some((_, violation)) = found else {
        return true;
    };
    let is_rust = ["Some(", "None", "Ok(", "Err(", " { ", "(b\""]
        .iter()
        .any(|notation| violation.contains(notation));
    if is_rust {
        println!("{violation}  <- NOT IN WORDS");
    }
    !is_rust
}

fn row(bug: Option<Bug>, found: Option<(u64, String)>, is_right: bool) -> String {
    let mark = match (is_right, bug, &found) {
        (true, ..) => "",
        (false, Some(_), None) => "  <- NOT FOUND",
        (false, Some(_), _) => {
            "  <- FOUND. Set the seed of its lesson in src/planted.rs to this one"
        }
        (false, None, _) => "  <- FAILED WITHOUT A BUG",
    };
    columns(
        &bug.map_or("no bug".to_owned(), |bug| format!("{bug:?}")),
        found,
    ) + mark
}

fn columns(name: &str, found: Option<(u64, String)>) -> String {
    let (seed, mut violation) = match found {
        Some((seed, violation)) => (seed.to_string(), violation.replace('\n', " ")),
        None => (String::new(), "none".to_owned()),
    };
    if let Some((at, _)) = violation.char_indices().nth(VIOLATION_MAX) {
        violation.truncate(at);
        violation += "...";
    }
    format!("{name:<28} {seed:>6}  {violation}")
}
