//! What the page shows of a cluster, and its controls.

pub mod cards;
pub mod clicks;
pub mod controls;
pub mod diagram;
pub mod first_visit;
pub mod inside;
pub mod keys;
pub mod links;
pub mod log_entry;
pub mod logs;
pub mod map;
pub mod monkey;
pub mod navigation;
pub mod network_split;
pub mod next_steps;
pub mod node_menu;
pub mod outages;
pub mod page_states;
pub mod replica_differences;
pub mod results;
pub mod same_moment;
pub mod time_bar;
pub mod timeline;
pub mod write_outcomes;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry, NONE};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM, same_moment::panels_agree).quick(),
    entry!(CHROMIUM, monkey::monkey).for_each(monkey::seeds),
    entry!(CHROMIUM of ALL, time_bar::look_back),
    entry!(CHROMIUM, timeline::timeline_shows_a_flapping_follower),
    entry!(
        CHROMIUM,
        timeline::timeline_of_a_simulation_and_its_recording
    )
    .quick(),
    entry!(CHROMIUM of ALL, log_entry::entry_of_the_log),
    entry!(CHROMIUM of ALL, replica_differences::replicas_differ),
    entry!(CHROMIUM of BOTH, logs::logs_scroll),
    entry!(CHROMIUM, logs::logs_mark_a_swap_that_changed_nothing),
    entry!(CHROMIUM, controls::from_the_page),
    entry!(CHROMIUM, controls::a_second_press_adds_no_second_node),
    entry!(CHROMIUM, controls::further_settings_come_into_view),
    entry!(CHROMIUM, controls::switches_show_the_value_in_force).quick(),
    entry!(CHROMIUM, keys::keys_are_edited_in_their_rows),
    entry!(CHROMIUM, keys::the_list_reads_only_what_it_shows).quick(),
    entry!(CHROMIUM of ALL, keys::editing_changes_only_what_was_typed).quick(),
    entry!(CHROMIUM of BOTH, keys::rows_stay_while_the_list_is_in_use).quick(),
    entry!(CHROMIUM of ALL, keys::a_delete_can_be_undone).quick(),
    entry!(CHROMIUM, keys::an_edit_keeps_a_newer_value).quick(),
    entry!(CHROMIUM, keys::an_edit_warns_only_of_other_clients),
    entry!(CHROMIUM of BOTH, clicks::a_double_click_acts_once).quick(),
    entry!(CHROMIUM of BOTH, clicks::a_changed_button_does_nothing),
    entry!(CHROMIUM, clicks::a_moved_row_does_nothing).quick(),
    entry!(CHROMIUM, controls::a_follower_needs_a_snapshot),
    entry!(CHROMIUM of ALL, controls::disk_faults_show).quick(),
    entry!(CHROMIUM of ALL, controls::settings_as_typed).quick(),
    entry!(CHROMIUM, map::messages_on_the_map),
    entry!(CHROMIUM, same_moment::panels_agree_on_a_split_vote),
    entry!(CHROMIUM of ALL, diagram::diagram_of_a_live_cluster),
    entry!(CHROMIUM of ALL, diagram::a_new_tab_shows_what_was_before),
    entry!(CHROMIUM of ALL, diagram::diagram_of_a_simulation),
    entry!(CHROMIUM, next_steps::an_old_leader_offers_a_write),
    entry!(CHROMIUM, next_steps::corrupting_a_snapshot_is_predicted),
    entry!(CHROMIUM, next_steps::fields_and_time_have_labels),
    entry!(CHROMIUM, next_steps::a_dot_marks_changed_settings),
    entry!(CHROMIUM, same_moment::replay_opens_only_on_request),
    entry!(CHROMIUM, cards::data_on_the_cards),
    entry!(CHROMIUM, cards::cards_open_the_inside),
    entry!(CHROMIUM, cards::a_damaged_log_is_not_drawn),
    entry!(CHROMIUM, map::nothing_is_covered),
    entry!(CHROMIUM, map::badges_are_on_top).quick(),
    entry!(CHROMIUM, map::notice_covers_no_node),
    entry!(CHROMIUM of BOTH, map::picture_of_the_screen),
    entry!(CHROMIUM, map::replay_of_an_election),
    entry!(CHROMIUM of BOTH, map::votes_and_tabs_on_the_map),
    entry!(CHROMIUM, links::link_faults_by_hand),
    entry!(CHROMIUM, links::many_links),
    entry!(CHROMIUM, first_visit::first_visit),
    entry!(CHROMIUM, first_visit::failover_before_the_first_frame),
    entry!(CHROMIUM, first_visit::panels_are_built_when_opened),
    entry!(CHROMIUM of BOTH, first_visit::settings_kept),
    entry!(CHROMIUM of ALL, results::two_failovers_are_compared).quick(),
    entry!(CHROMIUM, results::a_crash_is_listed_when_the_map_shows_it).quick(),
    entry!(CHROMIUM, results::a_remark_stays_in_its_row).quick(),
    entry!(
        CHROMIUM,
        results::a_recovery_from_a_damaged_snapshot_is_listed
    )
    .quick(),
    entry!(CHROMIUM, results::no_note_names_an_old_snapshot),
    entry!(CHROMIUM of BOTH, results::another_tab_sees_the_leaders_tab_close).quick(),
    entry!(CHROMIUM, results::a_new_member_is_listed),
    entry!(CHROMIUM, results::the_list_stays_bounded),
    entry!(
        CHROMIUM,
        results::a_failure_in_a_busy_tab_is_no_failed_start
    ),
    entry!(
        CHROMIUM,
        results::a_busy_tab_lists_a_measurement_like_the_others
    ),
    entry!(
        CHROMIUM,
        results::the_list_follows_a_simulation_and_its_recording
    )
    .quick(),
    entry!(CHROMIUM, results::rows_stay_under_the_pointer_and_the_focus),
    entry!(CHROMIUM, outages::a_flapping_follower_has_one_row).waiting(),
    entry!(CHROMIUM, outages::an_old_value_is_called_outdated),
    entry!(CHROMIUM, results::the_list_fits_every_screen).quick(),
    entry!(CHROMIUM of BOTH, navigation::escape_works_in_a_nodes_view),
    entry!(CHROMIUM, navigation::scripts_highlight_their_controls).quick(),
    entry!(CHROMIUM of ALL, write_outcomes::a_replaced_write_is_discarded).quick(),
    entry!(CHROMIUM, write_outcomes::a_late_delete_is_committed),
    entry!(CHROMIUM of ALL, write_outcomes::open_writes_outlast_a_reload),
    entry!(
        CHROMIUM,
        write_outcomes::an_open_call_defers_the_cancellation
    )
    .waiting(),
    entry!(
        CHROMIUM,
        write_outcomes::an_open_call_keeps_a_timed_out_write_alive
    )
    .waiting(),
    entry!(
        CHROMIUM,
        write_outcomes::a_repeated_swap_keeps_the_first_outcome
    )
    .waiting(),
    entry!(CHROMIUM, write_outcomes::a_nodes_view_follows_its_write),
    entry!(CHROMIUM, write_outcomes::a_held_key_sends_one_edit),
    entry!(CHROMIUM, write_outcomes::outcomes_go_back_in_time),
    entry!(CHROMIUM, write_outcomes::late_swaps_have_their_results),
    entry!(
        CHROMIUM,
        write_outcomes::the_form_and_the_map_follow_a_discarded_write
    ),
    entry!(CHROMIUM, write_outcomes::an_overtaken_write_is_reported),
    entry!(
        CHROMIUM,
        write_outcomes::a_discarded_delete_leaves_an_earlier_undo
    ),
    entry!(
        CHROMIUM,
        write_outcomes::an_answer_settles_only_its_own_write
    ),
    entry!(CHROMIUM of BOTH, node_menu::a_changing_menu_keeps_the_focus).quick(),
    entry!(CHROMIUM of ALL, node_menu::submenus_replace_the_list).quick(),
    entry!(CHROMIUM, node_menu::lessons_lead_through_submenus),
    entry!(CHROMIUM, network_split::walls),
    entry!(CHROMIUM of BOTH, time_bar::look_back_at_keys),
    entry!(CHROMIUM, page_states::page_states),
    entry!(CHROMIUM, page_states::advice_ends_with_its_cause),
    entry!(CHROMIUM, page_states::every_view),
    entry!(BOTH, inside::inside_shows_indexed_db).quick(),
    entry!(CHROMIUM, inside::inside_of_broken_disks),
    entry!(CHROMIUM, inside::inside_a_simulated_node),
    entry!(CHROMIUM, inside::read_disk_in_bounded_pages),
    entry!(NONE of CHROMIUM, inside::pictures_of_a_disk),
];
