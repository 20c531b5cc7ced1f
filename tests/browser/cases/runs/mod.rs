//! Saved runs, simulated ones, and those of other programs.

pub mod compared;
pub mod copies;
pub mod linked_files;
pub mod other_rafts;
pub mod repeated;
pub mod sharing;
pub mod simulated;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry, NONE};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM of ALL, other_rafts::messages_of_another_raft).quick(),
    entry!(NONE of CHROMIUM, other_rafts::pictures_of_a_finding),
    entry!(CHROMIUM of ALL, simulated::back_in_time),
    entry!(CHROMIUM, simulated::keys_of_the_future),
    entry!(CHROMIUM of BOTH, simulated::links_to_runs),
    entry!(CHROMIUM, simulated::scenarios_cut_links),
    entry!(CHROMIUM, simulated::simulated_in_a_frame),
    entry!(CHROMIUM of ALL, simulated::single_events),
    entry!(CHROMIUM of ALL, simulated::simulated_experiments),
    entry!(CHROMIUM, simulated::disk_fails_at_once),
    // `experiments_run` includes these in Chromium.
    entry!(NONE of ALL, simulated::slow_experiments),
    entry!(CHROMIUM of ALL, simulated::stop_time).quick(),
    entry!(CHROMIUM of ALL, copies::the_real_cluster_keeps_running),
    entry!(CHROMIUM, copies::a_phone_asks_first),
    entry!(CHROMIUM, copies::a_link_with_real_data_needs_consent),
    entry!(CHROMIUM, copies::a_large_cluster_is_not_copied),
    entry!(CHROMIUM, copies::a_refused_copy_is_not_starting),
    entry!(CHROMIUM of ALL, copies::a_copy_leads_back),
    entry!(CHROMIUM, linked_files::links_stay_on_this_origin),
    entry!(CHROMIUM, linked_files::notices_link_only_to_this_origin),
    entry!(CHROMIUM, simulated::time_waits_for_the_page),
    entry!(CHROMIUM, simulated::copy_of_lost_disks),
    entry!(CHROMIUM of BOTH, sharing::saved_run),
    entry!(CHROMIUM, sharing::link_for_others),
    entry!(CHROMIUM of BOTH, repeated::a_link_repeats_an_experiment),
    entry!(CHROMIUM of BOTH, compared::an_outage_is_compared_with_its_cure),
    entry!(NONE of CHROMIUM, compared::repeated_runs_get_a_verdict),
    entry!(CHROMIUM, compared::the_keyboard_changes_an_experiment).quick(),
    entry!(NONE of CHROMIUM, compared::runs_have_bounded_space),
    entry!(CHROMIUM, repeated::a_link_with_anything_else_is_refused),
    entry!(CHROMIUM, repeated::a_reload_keeps_the_links_cluster).quick(),
    entry!(NONE of BOTH, repeated::a_run_stops_and_runs_again),
    entry!(NONE of BOTH, repeated::five_nodes_lose_two_leaders),
    entry!(NONE of BOTH, repeated::a_partition_deposes_the_leader),
    entry!(NONE of BOTH, repeated::a_slow_disk_is_repaired),
    entry!(NONE of BOTH, repeated::members_change_twice),
];
