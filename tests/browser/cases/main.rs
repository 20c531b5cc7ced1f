//! Tests tabraft in real browsers. `src/runner.rs` explains how to select tests. The comment of each test
//! says what it proves.
//!
//! The tests open the newest build, so run `make build` or `make serve` first.

// A case that no list names is dead code.
#![deny(dead_code)]

mod accessibility;
mod console;
mod etcd;
mod failures;
mod harness;
mod header;
mod hosting;
mod lessons;
mod load;
mod manual;
mod room;
mod runs;
mod settings;
mod storage;
mod views;
mod windows;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry, run};

/// The most important tests: what users do first, and what must never break. `--main` runs them in Chromium, within
/// a few minutes, and they need no other program.
const MAIN: &[Entry] = &[
    entry!(CHROMIUM of BOTH, harness::harness_notices),
    entry!(BOTH, failures::crashes::kill_whole_browser),
    entry!(CHROMIUM of ALL, console::first_steps::open_write_read),
    entry!(ALL, failures::crashes::crash_leader_worker),
    entry!(ALL, failures::tabs::reload),
    entry!(CHROMIUM, failures::partitions::leader_cut_off),
    entry!(CHROMIUM of ALL, lessons::guided::experiment_by_hand),
    entry!(CHROMIUM of ALL, runs::simulated::simulated_cluster),
    entry!(CHROMIUM of BOTH, lessons::close_tab::first_screen_is_quiet),
    entry!(CHROMIUM of BOTH, lessons::close_tab::close_the_leaders_tab),
    entry!(CHROMIUM of BOTH, runs::other_rafts::run_of_another_raft),
    entry!(CHROMIUM, console::bad_input::bad_calls),
    entry!(CHROMIUM of ALL, console::linearizability::verdict_of_a_tab),
];

/// All other tests. Folders with long ones come first, because two run at a time.
const GROUPS: &[&[Entry]] = &[
    lessons::CASES,
    storage::CASES,
    accessibility::CASES,
    failures::CASES,
    windows::CASES,
    room::CASES,
    views::CASES,
    settings::CASES,
    hosting::CASES,
    manual::CASES,
    runs::CASES,
    etcd::CASES,
    load::CASES,
    console::CASES,
];

fn main() -> std::process::ExitCode {
    run(MAIN, &[GROUPS, &[storage::power_cuts::cases()]].concat())
}
