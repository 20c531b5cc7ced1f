//! The calls of `window.tabraft`, what they do with bad input, and the example page.

pub mod bad_input;
pub mod concurrent_calls;
pub mod example;
pub mod first_steps;
pub mod foreign_messages;
pub mod linearizability;
pub mod scans;
pub mod types;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, CHROMIUM, Entry};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM of ALL, example::example_page).quick(),
    entry!(CHROMIUM, first_steps::client_only_tab),
    entry!(CHROMIUM, first_steps::relocatable),
    entry!(CHROMIUM, first_steps::enter_keeps_the_condition),
    entry!(CHROMIUM, bad_input::bad_url),
    entry!(CHROMIUM, foreign_messages::foreign_messages),
    entry!(CHROMIUM, foreign_messages::a_tab_of_another_build_is_named),
    entry!(CHROMIUM, linearizability::keys_of_others),
    entry!(CHROMIUM, linearizability::a_lost_overwrite_is_reported),
    entry!(CHROMIUM, linearizability::a_delete_of_an_unknown_tab),
    entry!(CHROMIUM, linearizability::a_delete_of_etcdctl),
    entry!(CHROMIUM, scans::scans_of_tabs).quick(),
    entry!(CHROMIUM, scans::scans_of_a_simulation),
    entry!(CHROMIUM, scans::scans_of_etcd),
    entry!(CHROMIUM, types::types_of_scripts).quick(),
    entry!(CHROMIUM, concurrent_calls::everybody_hears),
    entry!(CHROMIUM, concurrent_calls::changes_from_two_tabs),
    entry!(CHROMIUM, concurrent_calls::never_joined),
    entry!(CHROMIUM, concurrent_calls::causes).waiting(),
    entry!(CHROMIUM, concurrent_calls::options),
];
