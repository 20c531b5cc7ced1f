//! One cluster on several devices.

pub mod classroom;
pub mod devices;
pub mod nemesis;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, CHROMIUM, Entry};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM of ALL, classroom::room_lesson).quick(),
    entry!(CHROMIUM of ALL, classroom::room_has_one_teacher),
    entry!(CHROMIUM, classroom::room_mishaps),
    entry!(CHROMIUM, devices::room_with_frozen_device).waiting(),
    entry!(CHROMIUM, devices::room_after_dropped_connections).waiting(),
    entry!(CHROMIUM, devices::room_in_slow_network).waiting(),
    entry!(CHROMIUM, classroom::room_experiments),
    entry!(CHROMIUM, classroom::room_of_thirty),
    entry!(CHROMIUM, classroom::room_is_closed).quick(),
    // It has three browsers, and fills the processor with writes.
    entry!(CHROMIUM, devices::room_with_bad_devices).alone(),
    // It has five browsers of its own.
    entry!(CHROMIUM, nemesis::room_faults).alone(),
];
