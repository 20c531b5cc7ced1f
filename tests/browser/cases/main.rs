//! Tests tabraft in real browsers. `src/runner.rs` explains how to select tests. The comment of each test
//! says what it proves.
//!
//! The tests open the newest build, so run `make build` or `make serve` first.

// A case that no list names is dead code.
#![deny(dead_code)]

mod accessible;
mod app;
mod archive;
mod astray;
mod away;
mod backups;
mod bad_input;
mod basics;
mod builds;
mod by_hand;
mod calls;
mod cards;
mod close_tab;
mod course;
mod deaths;
mod diagram;
mod differences;
mod disks;
mod endurance;
mod entry;
mod etcd;
mod etcd_load;
mod etcd_moving;
mod etcd_pages;
mod etcd_silence;
mod etcd_versions;
mod etcd_wrong;
mod experiments;
mod fencing;
mod first_visit;
mod foreign_messages;
mod foreign_runs;
mod guided;
mod harness;
mod header;
mod idle;
mod inside;
mod judge;
mod jumps;
mod keyboard;
mod layout;
mod links;
mod load;
mod logs;
mod long_run;
mod losses;
mod map;
mod members;
mod monkey;
mod nemesis;
mod one_time;
mod page_states;
mod paper;
mod partitions;
mod parts;
mod people;
mod power_cuts;
mod pressure;
mod puzzles;
mod released;
mod reset;
mod room;
mod room_devices;
mod room_nemesis;
mod salvage;
mod screens;
mod sides;
mod simulated;
mod slow_disks;
mod snapshots;
mod speed;
mod static_hosts;
mod steady;
mod storage;
mod story;
mod sustained;
mod tabs;
mod timeline;
mod two_nodes;
mod types;
mod way_back;

use tabraft_browser_tests::browser::Kind;
use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry, NONE, run};

const WITHOUT_FIREFOX: &[Kind] = &[Kind::Chromium, Kind::WebKit];

/// The most important tests: what users do first, and what must never break. `--main` runs them in Chromium, within
/// a few minutes, and they need no other program.
const MAIN: &[Entry] = &[
    entry!(CHROMIUM of BOTH, harness::harness_notices),
    entry!(BOTH, deaths::kill_whole_browser),
    entry!(CHROMIUM of ALL, basics::open_write_read),
    entry!(ALL, deaths::crash_leader_worker),
    entry!(ALL, tabs::reload),
    entry!(CHROMIUM, partitions::leader_cut_off),
    entry!(CHROMIUM of ALL, guided::experiment_by_hand),
    entry!(CHROMIUM of ALL, simulated::simulated_cluster),
    entry!(CHROMIUM of BOTH, close_tab::first_screen_is_quiet),
    entry!(CHROMIUM of BOTH, close_tab::close_the_leaders_tab),
    entry!(CHROMIUM of BOTH, foreign_runs::run_of_another_raft),
    entry!(CHROMIUM, bad_input::bad_calls),
    entry!(CHROMIUM of ALL, judge::verdict_of_a_tab),
];

/// All other tests. Long ones come first, because two run at a time.
const CASES: &[Entry] = &[
    entry!(BOTH, released::released_data).quick(),
    entry!(CHROMIUM of BOTH, two_nodes::two_one_dies).quick(),
    entry!(CHROMIUM of ALL, members::members_change).quick(),
    entry!(CHROMIUM of ALL, tabs::hand_over).quick(),
    entry!(CHROMIUM, backups::export_restore).quick(),
    entry!(CHROMIUM, one_time::panels_agree).quick(),
    entry!(CHROMIUM of ALL, foreign_runs::messages_of_another_raft).quick(),
    entry!(NONE of CHROMIUM, foreign_runs::pictures_of_a_finding),
    entry!(BOTH, storage::full_disks).quick(),
    entry!(CHROMIUM of BOTH, deaths::kill_leader_renderer).quick(),
    entry!(CHROMIUM of BOTH, experiments::experiments_run),
    entry!(CHROMIUM of BOTH, experiments::experiments_run_on),
    entry!(CHROMIUM, monkey::monkey).seeded(monkey::seeds),
    entry!(CHROMIUM, accessible::axe_finds_nothing),
    entry!(CHROMIUM of ALL, room::room_lesson).quick(),
    entry!(CHROMIUM, room::room_mishaps),
    entry!(CHROMIUM, room_devices::room_with_frozen_device).waiting(),
    entry!(CHROMIUM, room_devices::room_after_dropped_connections).waiting(),
    entry!(CHROMIUM, room_devices::room_in_slow_network).waiting(),
    entry!(CHROMIUM, room::room_experiments),
    entry!(CHROMIUM, room::room_of_thirty),
    entry!(CHROMIUM, room::room_is_closed).quick(),
    entry!(CHROMIUM, keyboard::keys_alone).quick(),
    entry!(CHROMIUM of BOTH, app::new_version),
    entry!(BOTH, app::without_server).quick(),
    entry!(BOTH, app::lessons_without_server),
    entry!(CHROMIUM, snapshots::wal_bounded),
    entry!(CHROMIUM of ALL, timeline::look_back),
    entry!(CHROMIUM of BOTH, deaths::kill_two_at_once),
    entry!(CHROMIUM of ALL, salvage::e4_e5_salvaged).quick(),
    entry!(CHROMIUM, deaths::kill_whole_browser_plain),
    entry!(CHROMIUM, deaths::kill_leader_renderer_plain),
    entry!(CHROMIUM, deaths::kill_two_at_once_plain),
    entry!(CHROMIUM, deaths::crash_leader_worker_plain),
    entry!(CHROMIUM, deaths::crash_leader_worker_without_succession),
    entry!(CHROMIUM of BOTH, tabs::two_hosts),
    entry!(CHROMIUM, tabs::tab_asleep).waiting(),
    entry!(CHROMIUM, tabs::next_tab_goes_on),
    entry!(CHROMIUM, tabs::events_list_pauses_and_stops),
    entry!(
        CHROMIUM,
        tabs::a_tab_for_one_node_says_that_a_reload_healed_the_links
    ),
    entry!(CHROMIUM of BOTH, pressure::many_at_once),
    entry!(CHROMIUM, pressure::full_cluster),
    entry!(CHROMIUM, two_nodes::two_both_die),
    entry!(CHROMIUM of BOTH, two_nodes::page_revives_both),
    entry!(CHROMIUM, two_nodes::newcomer_without_storage),
    entry!(CHROMIUM, two_nodes::two_of_three_die),
    entry!(CHROMIUM, two_nodes::stopped_is_not_revived).waiting(),
    entry!(CHROMIUM, salvage::commit_lag),
    entry!(CHROMIUM, fencing::same_id_twice).quick(),
    entry!(CHROMIUM, members::sizes),
    entry!(CHROMIUM, members::forgotten_never_votes).quick(),
    entry!(CHROMIUM, members::damaged_replaced).quick(),
    entry!(CHROMIUM, snapshots::far_behind),
    entry!(CHROMIUM, snapshots::configure_live),
    entry!(CHROMIUM, guided::experiments_by_hand),
    entry!(CHROMIUM, guided::learn),
    entry!(CHROMIUM, course::whole_course),
    entry!(CHROMIUM, course::experiments_get_their_cluster),
    entry!(CHROMIUM of ALL, course::lesson_hands_nodes_over).quick(),
    entry!(CHROMIUM, astray::experiments_gone_astray),
    entry!(CHROMIUM, astray::wrong_tab_closed),
    entry!(CHROMIUM, close_tab::close_the_tab_of_a_crashed_node),
    entry!(CHROMIUM, close_tab::nodes_end_together_with_their_tab),
    entry!(CHROMIUM of ALL, way_back::clusters_and_repairs).quick(),
    entry!(CHROMIUM of BOTH, way_back::counter_reports_losses).quick(),
    entry!(CHROMIUM of ALL, way_back::tabs_come_back).quick(),
    entry!(CHROMIUM, astray::first_button_on_a_phone),
    entry!(CHROMIUM, astray::another_experiment),
    entry!(CHROMIUM, astray::step_is_not_offered_early),
    entry!(CHROMIUM, astray::script_is_overtaken),
    entry!(CHROMIUM, astray::script_begins_again),
    entry!(CHROMIUM, astray::simulated_tools_are_honest),
    entry!(CHROMIUM of BOTH, astray::experiment_cut_short),
    entry!(CHROMIUM, endurance::endurance_by_hand),
    entry!(CHROMIUM of ALL, endurance::endurance_reports_losses).quick(),
    entry!(CHROMIUM, endurance::endurance_with_an_archive),
    entry!(CHROMIUM, endurance::endurance_outlives_the_browser),
    entry!(CHROMIUM, experiments::experiments_of_ones_own),
    entry!(CHROMIUM, experiments::experiments_keep_the_rules),
    entry!(CHROMIUM, experiments::experiments_with_paper_rules),
    entry!(CHROMIUM, losses::torn_browser_log),
    entry!(CHROMIUM of BOTH, losses::lost_databases),
    entry!(CHROMIUM of BOTH, losses::lost_record),
    entry!(CHROMIUM of BOTH, losses::lost_majority).quick(),
    entry!(CHROMIUM, disks::disk_faults),
    entry!(CHROMIUM, disks::steps_of_a_write),
    entry!(CHROMIUM of ALL, entry::entry_of_the_log),
    entry!(CHROMIUM of ALL, differences::replicas_differ),
    entry!(CHROMIUM of BOTH, logs::logs_scroll),
    entry!(CHROMIUM, by_hand::from_the_page),
    entry!(CHROMIUM, map::messages_on_the_map),
    entry!(CHROMIUM, one_time::panels_agree_on_a_split_vote),
    entry!(CHROMIUM of ALL, diagram::diagram_of_a_live_cluster),
    entry!(CHROMIUM of ALL, diagram::a_new_tab_shows_what_was_before),
    entry!(CHROMIUM of ALL, diagram::diagram_of_a_simulation),
    entry!(NONE of CHROMIUM, close_tab::animation),
    entry!(CHROMIUM, one_time::replay_only_if_wanted),
    entry!(CHROMIUM, cards::data_on_the_cards),
    entry!(CHROMIUM, cards::cards_open_the_inside),
    entry!(CHROMIUM, cards::a_damaged_log_is_not_drawn),
    entry!(CHROMIUM, map::nothing_is_covered),
    entry!(CHROMIUM of BOTH, map::picture_of_the_screen),
    entry!(CHROMIUM, map::replay_of_an_election),
    entry!(CHROMIUM of BOTH, map::votes_and_tabs_on_the_map),
    entry!(CHROMIUM, links::link_faults_by_hand),
    entry!(CHROMIUM, links::many_links),
    entry!(CHROMIUM, first_visit::first_visit),
    entry!(CHROMIUM of BOTH, first_visit::settings_kept),
    entry!(CHROMIUM, jumps::nothing_jumps),
    entry!(CHROMIUM, accessible::axe_finds_nothing_elsewhere),
    entry!(CHROMIUM, screens::experiment_on_all_screens),
    entry!(CHROMIUM, layout::fit_for_fingers),
    entry!(CHROMIUM, layout::zoomed_and_printed),
    entry!(CHROMIUM, layout::labels_of_many_nodes),
    entry!(CHROMIUM, layout::fits_without_scrolling).quick(),
    entry!(CHROMIUM, keyboard::experiment_by_keys),
    entry!(CHROMIUM, tabs::tab_opens_at_once),
    entry!(CHROMIUM, sides::walls),
    entry!(CHROMIUM, way_back::nothing_unasked_happens),
    entry!(CHROMIUM of ALL, puzzles::puzzle_by_keyboard).quick(),
    entry!(CHROMIUM, puzzles::puzzle_by_finger),
    entry!(NONE of CHROMIUM, puzzles::pictures_of_a_puzzle),
    entry!(CHROMIUM of ALL, story::story_by_keyboard).quick(),
    entry!(CHROMIUM, story::story_by_finger),
    entry!(CHROMIUM, story::story_takes_answers).quick(),
    entry!(CHROMIUM, story::story_fits_every_screen),
    entry!(NONE of CHROMIUM, story::pictures_of_the_story),
    entry!(CHROMIUM, paper::rules_in_tabs),
    entry!(CHROMIUM, paper::write_is_sent_once),
    entry!(CHROMIUM of ALL, paper::logs_and_questions).quick(),
    entry!(CHROMIUM, paper::differences_are_told),
    entry!(CHROMIUM, paper::retry_is_told),
    entry!(CHROMIUM, paper::logs_are_read_from_entry_1),
    entry!(CHROMIUM, paper::copy_keeps_faults),
    entry!(CHROMIUM, paper::copy_keeps_commit_index),
    entry!(CHROMIUM, paper::timeout_after_new_members),
    entry!(NONE of CHROMIUM, paper::pictures_for_teachers),
    entry!(NONE of CHROMIUM, close_tab::pictures_of_the_tour),
    entry!(NONE of CHROMIUM, endurance::pictures_of_endurance),
    entry!(CHROMIUM, experiments::experiments_for_real_nodes),
    entry!(CHROMIUM, partitions::applied_once).quick(),
    entry!(CHROMIUM, partitions::paused_leader),
    entry!(CHROMIUM, idle::idle_heartbeats),
    entry!(CHROMIUM of BOTH, timeline::look_back_at_keys),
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
    entry!(CHROMIUM, simulated::time_waits_for_the_page),
    entry!(CHROMIUM, simulated::copy_of_lost_disks),
    entry!(CHROMIUM, basics::client_only_tab),
    entry!(CHROMIUM, basics::relocatable),
    entry!(CHROMIUM, basics::enter_keeps_the_condition),
    entry!(BOTH of ALL, app::nothing_inline).quick(),
    entry!(CHROMIUM of BOTH, app::development_is_fresh),
    entry!(CHROMIUM of BOTH, app::worker_missing),
    entry!(CHROMIUM, released::released_calls).quick(),
    // Only a release build is split.
    entry!(WITHOUT_FIREFOX, parts::program_in_parts).quick(),
    entry!(WITHOUT_FIREFOX, parts::undisturbed_loading),
    entry!(CHROMIUM, parts::views_before_the_rest),
    entry!(CHROMIUM, app::installable),
    entry!(CHROMIUM, bad_input::bad_url),
    entry!(CHROMIUM, foreign_messages::foreign_messages),
    entry!(CHROMIUM, judge::keys_of_others),
    entry!(BOTH, etcd::etcd_client).quick(),
    entry!(CHROMIUM of BOTH, etcd::etcd_member_killed),
    entry!(CHROMIUM, etcd::etcd_sign_in),
    entry!(CHROMIUM of BOTH, etcd_moving::etcd_there_and_back),
    entry!(CHROMIUM, etcd_moving::etcd_beside_tabs),
    entry!(CHROMIUM, etcd_moving::etcd_export_killed),
    entry!(CHROMIUM, etcd_moving::etcd_nothing_half_done),
    entry!(CHROMIUM, etcd_moving::etcd_large_values),
    entry!(CHROMIUM of BOTH, etcd_load::etcd_load),
    entry!(CHROMIUM of BOTH, etcd_silence::etcd_answers_lost),
    entry!(CHROMIUM of BOTH, etcd_wrong::etcd_wrong_endpoints),
    entry!(CHROMIUM, etcd_wrong::etcd_same_id),
    entry!(CHROMIUM of ALL, speed::bench),
    entry!(CHROMIUM of BOTH, load::load_of_a_mix),
    entry!(CHROMIUM, load::load_piles_nothing_up),
    entry!(CHROMIUM, load::load_from_the_page),
    entry!(CHROMIUM of BOTH, away::saved_run),
    entry!(CHROMIUM, away::link_for_others),
    entry!(CHROMIUM of BOTH, reset::reset_everything),
    entry!(CHROMIUM, reset::reset_half_done).waiting(),
    entry!(CHROMIUM, speed::measured_from_the_page),
    entry!(CHROMIUM, etcd_pages::etcd_pages),
    entry!(CHROMIUM, types::types_of_scripts).quick(),
    entry!(CHROMIUM, page_states::page_states),
    entry!(CHROMIUM, page_states::advice_ends_with_its_cause),
    entry!(CHROMIUM, page_states::every_view),
    // Its six tabs answer too few operations on one core.
    entry!(CHROMIUM, nemesis::nemesis).alone(),
    // It has three browsers, and fills the processor with writes.
    entry!(CHROMIUM, room_devices::room_with_bad_devices).alone(),
    // It has five browsers of its own.
    entry!(CHROMIUM, room_nemesis::room_faults).alone(),
    // A busy machine makes the page call functions that a first visit doesn't need.
    entry!(CHROMIUM, parts::first_write_without_the_rest)
        .quick()
        .alone(),
    // Beside another load, an election may be right.
    entry!(CHROMIUM, pressure::large_values_and_heartbeats).alone(),
    // It measures how long no write was acknowledged.
    entry!(CHROMIUM of BOTH, long_run::two_long_run).alone(),
    // It measures waits.
    entry!(CHROMIUM, endurance::endurance_long).alone(),
    // It measures memory under a load that needs the whole processor.
    entry!(CHROMIUM, sustained::sustained).alone(),
];

/// The longest groups come first. A module that has its own list of tests registers it here.
const GROUPS: &[&[Entry]] = &[
    CASES,
    slow_disks::CASES,
    archive::CASES,
    calls::CASES,
    storage::CASES,
    inside::CASES,
    static_hosts::CASES,
    people::CASES,
    etcd_versions::CASES,
];

fn main() -> std::process::ExitCode {
    run(MAIN, &[GROUPS, &[power_cuts::cases()]].concat())
}
