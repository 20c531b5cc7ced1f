//! The page with a screen reader, a keyboard, a finger or another language.

pub mod axe;
pub mod keyboard;
pub mod languages;
pub mod layout;
pub mod layout_shifts;
pub mod screens;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{CHROMIUM, Entry};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM, axe::axe_finds_nothing).quick(),
    entry!(CHROMIUM, keyboard::keys_alone).quick(),
    entry!(CHROMIUM, layout_shifts::nothing_jumps),
    entry!(CHROMIUM, layout_shifts::a_crash_moves_nothing_on_a_phone),
    entry!(CHROMIUM, axe::axe_finds_nothing_elsewhere).quick(),
    entry!(CHROMIUM, screens::experiment_on_all_screens),
    entry!(CHROMIUM, layout::fit_for_fingers),
    entry!(CHROMIUM, layout::zoomed_and_printed),
    entry!(CHROMIUM, layout::labels_of_many_nodes),
    entry!(CHROMIUM, layout::fits_without_scrolling).quick(),
    entry!(CHROMIUM, layout::results_stay_in_view),
    entry!(CHROMIUM, layout::a_phone_has_room),
    entry!(CHROMIUM, keyboard::experiment_by_keys),
    entry!(CHROMIUM, languages::translated),
    entry!(CHROMIUM, languages::translated_once),
    entry!(CHROMIUM, languages::typed_and_seen),
    entry!(CHROMIUM, languages::lines_and_newest_keys),
    entry!(CHROMIUM, languages::newest_keys_in_all_tabs),
    entry!(CHROMIUM, languages::input_method_writes_nothing),
];
