//! Clusters under load, and without any.

pub mod generator;
pub mod idle;
pub mod overload;
pub mod speed;
pub mod sustained;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM of BOTH, overload::many_at_once),
    entry!(CHROMIUM, idle::idle_heartbeats),
    entry!(CHROMIUM of ALL, speed::bench),
    entry!(CHROMIUM of BOTH, generator::load_of_a_mix),
    entry!(CHROMIUM, generator::load_piles_nothing_up),
    entry!(CHROMIUM, generator::load_from_the_page),
    entry!(CHROMIUM, generator::a_visitors_keys_stay).quick(),
    entry!(CHROMIUM, generator::reserved_keys_are_refused),
    entry!(CHROMIUM, generator::an_early_stop_is_not_lost),
    entry!(CHROMIUM, speed::measured_from_the_page),
    entry!(CHROMIUM, speed::a_disturbed_speed_test_says_so),
    // Beside another load, an election may be right.
    entry!(CHROMIUM, overload::large_values_and_heartbeats).alone(),
    // It measures memory under a load that needs the whole processor.
    entry!(CHROMIUM, sustained::sustained).alone(),
];
