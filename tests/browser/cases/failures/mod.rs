//! Nodes, tabs and links that fail, and how the cluster recovers.

pub mod crashes;
pub mod endurance;
pub mod fencing;
pub mod flapping;
pub mod measure;
pub mod members;
pub mod nemesis;
pub mod partitions;
pub mod repairs;
pub mod revivals;
pub mod salvage;
pub mod suspension;
pub mod tabs;
pub mod two_nodes;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry, NONE};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM of ALL, measure::from_a_failover_to_its_rows).quick(),
    entry!(CHROMIUM of ALL, measure::a_lost_write_is_reported).quick(),
    entry!(CHROMIUM of ALL, measure::each_fault_is_measured),
    entry!(CHROMIUM of ALL, measure::pairs_and_tabs_are_measured).alone(),
    entry!(CHROMIUM of ALL, measure::no_fault_stays_behind),
    entry!(CHROMIUM of ALL, measure::a_closed_tab_is_a_trial).alone(),
    entry!(CHROMIUM, measure::any_injected_fault_refuses_a_trial).quick(),
    entry!(CHROMIUM, measure::a_returning_follower_forces_an_election).alone(),
    entry!(CHROMIUM, measure::slow_links_are_named_as_the_cause),
    entry!(CHROMIUM, measure::repairs_are_announced),
    entry!(CHROMIUM, measure::a_new_member_ends_a_measurement),
    entry!(CHROMIUM, measure::a_replay_returns_to_its_trial).alone(),
    entry!(CHROMIUM, measure::messages_move_no_control),
    entry!(CHROMIUM, measure::a_suspension_does_not_end_a_measurement).waiting(),
    entry!(CHROMIUM, measure::trials_pile_nothing_up),
    entry!(NONE of CHROMIUM, measure::pictures_of_a_measurement).alone(),
    entry!(CHROMIUM of BOTH, two_nodes::two_one_dies).quick(),
    entry!(CHROMIUM of ALL, members::members_change).quick(),
    entry!(CHROMIUM of ALL, tabs::hand_over).quick(),
    entry!(CHROMIUM of BOTH, crashes::kill_leader_renderer).quick(),
    entry!(CHROMIUM of BOTH, crashes::kill_two_at_once),
    entry!(CHROMIUM of ALL, salvage::e4_e5_salvaged).quick(),
    entry!(CHROMIUM, crashes::kill_whole_browser_plain),
    entry!(CHROMIUM, crashes::kill_leader_renderer_plain),
    entry!(CHROMIUM, crashes::kill_two_at_once_plain),
    entry!(CHROMIUM, crashes::crash_leader_worker_plain),
    entry!(CHROMIUM, crashes::crash_leader_worker_without_succession),
    entry!(CHROMIUM of BOTH, tabs::two_hosts),
    entry!(CHROMIUM, tabs::tab_asleep).waiting(),
    entry!(CHROMIUM, tabs::next_tab_goes_on),
    entry!(CHROMIUM, tabs::a_node_leaves_its_own_tab),
    entry!(CHROMIUM, tabs::events_list_pauses_and_stops),
    entry!(
        CHROMIUM,
        tabs::a_tab_for_one_node_says_that_a_reload_healed_the_links
    ),
    entry!(CHROMIUM, two_nodes::two_both_die),
    entry!(CHROMIUM of BOTH, two_nodes::page_revives_both),
    entry!(CHROMIUM, two_nodes::newcomer_without_storage),
    entry!(CHROMIUM, two_nodes::two_of_three_die),
    entry!(CHROMIUM, two_nodes::no_spare_takes_a_node_before_its_wipe),
    entry!(CHROMIUM, two_nodes::stopped_is_not_revived).waiting(),
    entry!(CHROMIUM, salvage::commit_lag),
    entry!(CHROMIUM, fencing::same_id_twice).quick(),
    entry!(CHROMIUM, members::sizes),
    entry!(CHROMIUM, members::members_change_over_slow_links).waiting(),
    entry!(CHROMIUM, members::forgotten_never_votes).quick(),
    entry!(CHROMIUM, members::damaged_replaced).quick(),
    entry!(CHROMIUM of ALL, repairs::clusters_and_repairs).quick(),
    entry!(CHROMIUM of BOTH, repairs::counter_reports_losses).quick(),
    entry!(CHROMIUM of ALL, repairs::tabs_come_back).quick(),
    entry!(CHROMIUM, endurance::endurance_by_hand),
    entry!(CHROMIUM of ALL, endurance::endurance_reports_losses).quick(),
    entry!(CHROMIUM, endurance::endurance_with_an_archive),
    entry!(CHROMIUM, endurance::endurance_outlives_the_browser),
    entry!(CHROMIUM of BOTH, suspension::limits_outlast_a_suspension).waiting(),
    entry!(CHROMIUM of BOTH, suspension::limits_expire_in_a_hidden_tab).waiting(),
    entry!(CHROMIUM, suspension::endurance_outlasts_a_suspension).waiting(),
    entry!(CHROMIUM, tabs::tab_opens_at_once),
    entry!(CHROMIUM, repairs::nothing_unasked_happens),
    entry!(NONE of CHROMIUM, endurance::pictures_of_endurance),
    entry!(CHROMIUM, partitions::applied_once).quick(),
    entry!(CHROMIUM, partitions::paused_leader),
    entry!(CHROMIUM, flapping::a_flapping_follower_deposes_leaders).waiting(),
    entry!(CHROMIUM, members::hopeless_transfers_are_refused),
    // Its six tabs answer too few operations on one core.
    entry!(CHROMIUM, nemesis::nemesis).alone(),
    // It measures how long no write was acknowledged.
    entry!(CHROMIUM of BOTH, revivals::two_long_run).alone(),
    // It measures waits.
    entry!(CHROMIUM, endurance::endurance_long).alone(),
    entry!(CHROMIUM, repairs::new_clusters_are_new),
    entry!(CHROMIUM, crashes::failover_waits_for_a_majority).waiting(),
];
