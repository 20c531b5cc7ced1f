//! Who decides which settings the nodes have, and what may run at the same time.

pub mod activities;
pub mod every_link;
pub mod layers;
pub mod links;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, CHROMIUM, Entry};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM of ALL, layers::a_new_cluster_stores_what_it_inherits),
    entry!(CHROMIUM of ALL, layers::a_change_leaves_every_address).quick(),
    entry!(CHROMIUM of ALL, layers::a_urls_settings_reach_all_nodes).quick(),
    entry!(CHROMIUM of ALL, layers::a_link_opens_the_same_set_up_again),
    entry!(CHROMIUM of ALL, layers::the_delay_lies_below_faults),
    entry!(CHROMIUM of ALL, links::a_link_cannot_relax_a_cluster).quick(),
    entry!(CHROMIUM of ALL, links::a_link_cannot_resize_a_cluster),
    entry!(CHROMIUM of ALL, links::every_tab_shows_a_relaxed_cluster),
    entry!(CHROMIUM of ALL, links::a_links_settings_end_with_its_tab).quick(),
    entry!(CHROMIUM of ALL, links::a_mistyped_link_joins_nothing).quick(),
    entry!(CHROMIUM of ALL, activities::conditions_reach_all_nodes_and_end).quick(),
    entry!(CHROMIUM of ALL, activities::a_refused_start_leaves_the_conditions_alone),
    entry!(CHROMIUM of ALL, activities::only_one_of_two_rivals_starts),
    entry!(CHROMIUM of ALL, activities::the_last_tab_keeps_an_experiment).quick(),
    entry!(CHROMIUM of ALL, activities::starting_over_keeps_no_conditions),
    entry!(CHROMIUM of ALL, activities::a_change_ends_a_measurement_and_stays),
    entry!(CHROMIUM of ALL, activities::a_trial_beside_a_load_does_not_count),
    entry!(CHROMIUM, activities::a_killed_browser_leaves_no_fault),
    entry!(CHROMIUM of ALL, activities::keys_are_deleted_once_a_majority_is_back),
    entry!(CHROMIUM of ALL, activities::notes_of_released_builds_are_obeyed).quick(),
    entry!(CHROMIUM of ALL, activities::an_experiment_stores_no_setting).quick(),
    entry!(CHROMIUM of ALL, activities::test_keys_come_last),
];
