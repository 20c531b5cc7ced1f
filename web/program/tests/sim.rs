//! Simulates clusters with faults. `cargo test` makes 1,500 runs here, and as many with the paper's rules in
//! `tests/core/paper.rs`.
//!
//! - `make sim`: runs until you press Enter
//! - `make sim SEEDS=100000`: this many runs
//! - `make sim SEED=17`: only this seed, with a trace in `target/sim/17.txt`

use std::path::Path;
use std::process::ExitCode;

use tabraft_cli::sim::{Options, run};

const SEEDS: u64 = 1_500;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let filter = arguments.iter().find(|argument| !argument.starts_with('-'));
    let is_selected = filter.is_none_or(|filter| "sim".contains(filter.as_str()));
    if !is_selected || arguments.iter().any(|argument| argument == "--list") {
        return ExitCode::SUCCESS;
    }
    let interactive = arguments.iter().any(|argument| argument == "--on");
    let beside = Path::new(env!("CARGO_TARGET_TMPDIR"));
    run(&Options {
        seed: number("SEED"),
        seeds: number("SEEDS").or((!interactive).then_some(SEEDS)),
        first: 0,
        shows_progress: interactive,
        traces: beside.parent().unwrap_or(beside).join("sim"),
    })
}

fn number(name: &str) -> Option<u64> {
    std::env::var(name).ok()?.parse().ok()
}
