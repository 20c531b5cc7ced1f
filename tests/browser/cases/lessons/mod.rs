//! The course, with its stories, puzzles and experiments.

pub mod close_tab;
pub mod course;
pub mod every_step;
pub mod experiments;
pub mod guided;
pub mod layout;
pub mod paper;
pub mod puzzles;
pub mod quick_visitor;
pub mod story;
pub mod surroundings;
pub mod visitor_data;
pub mod wrong_steps;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry, NONE};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM of BOTH, experiments::experiments_run).quick(),
    entry!(CHROMIUM of BOTH, experiments::experiments_run_on).quick(),
    entry!(CHROMIUM, guided::experiments_by_hand),
    entry!(CHROMIUM, guided::map_shows_the_requests_of_an_experiment),
    entry!(CHROMIUM, guided::an_experiment_begins_without_a_request),
    entry!(CHROMIUM, guided::learn),
    entry!(CHROMIUM, visitor_data::visitor_data_is_kept).waiting(),
    entry!(CHROMIUM, visitor_data::lessons_ruin_only_their_own_clusters),
    entry!(
        CHROMIUM,
        visitor_data::lesson_leaves_a_lost_node_to_the_visitor
    ),
    entry!(CHROMIUM, every_step::lesson_is_read_slowly)
        .for_each(every_step::experiments)
        .waiting(),
    entry!(CHROMIUM, every_step::lesson_ignores_flipped_switches).for_each(every_step::experiments),
    entry!(CHROMIUM, surroundings::a_lesson_has_its_own_settings),
    entry!(
        CHROMIUM,
        surroundings::a_lesson_does_not_start_on_damaged_disks
    )
    .quick(),
    entry!(
        CHROMIUM,
        surroundings::a_lesson_has_a_damaged_node_replaced_first
    ),
    entry!(
        CHROMIUM,
        surroundings::a_lesson_deletes_only_the_key_it_offered
    ),
    entry!(
        CHROMIUM,
        surroundings::the_tour_is_offered_after_a_change_of_settings
    ),
    entry!(CHROMIUM, quick_visitor::quick_visitor_begins_the_tour).quick(),
    entry!(CHROMIUM, quick_visitor::quick_visitor_takes_lessons),
    entry!(CHROMIUM, course::whole_course).quick(),
    entry!(CHROMIUM, course::experiments_get_their_cluster),
    entry!(CHROMIUM, course::course_returns_to_its_beginning),
    entry!(CHROMIUM, course::lesson_inherits_no_state),
    entry!(CHROMIUM, course::lesson_starts_a_stopped_simulation).quick(),
    entry!(CHROMIUM of ALL, course::lesson_hands_nodes_over).quick(),
    entry!(CHROMIUM, wrong_steps::experiments_gone_astray),
    entry!(CHROMIUM, wrong_steps::wrong_tab_closed),
    entry!(CHROMIUM, close_tab::tour_takes_at_most_ten_presses),
    entry!(CHROMIUM, close_tab::tour_leaves_a_healthy_cluster),
    entry!(CHROMIUM, close_tab::tour_on_a_phone_earns_its_tick),
    entry!(CHROMIUM, close_tab::close_the_tab_of_a_crashed_node),
    entry!(CHROMIUM, close_tab::nodes_end_together_with_their_tab),
    entry!(CHROMIUM, wrong_steps::first_button_on_a_phone),
    entry!(CHROMIUM, wrong_steps::another_experiment),
    entry!(CHROMIUM, wrong_steps::step_is_not_offered_early),
    entry!(CHROMIUM, wrong_steps::script_is_overtaken),
    entry!(CHROMIUM, wrong_steps::script_begins_again),
    entry!(CHROMIUM, wrong_steps::simulated_tools_are_honest),
    entry!(CHROMIUM of BOTH, wrong_steps::experiment_cut_short),
    entry!(CHROMIUM, experiments::experiments_of_ones_own),
    entry!(CHROMIUM, experiments::experiments_restore_the_rules),
    entry!(CHROMIUM, experiments::experiments_with_paper_rules),
    entry!(CHROMIUM of ALL, puzzles::puzzle_by_keyboard).quick(),
    entry!(CHROMIUM, puzzles::puzzle_by_finger),
    entry!(CHROMIUM, puzzles::solved_looks_like_a_success).quick(),
    entry!(CHROMIUM, puzzles::exercise_offers_a_second_try),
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
    entry!(CHROMIUM, experiments::experiments_for_real_nodes),
    entry!(CHROMIUM, course::lesson_on_a_phone),
    entry!(CHROMIUM, course::lesson_leads_home),
    entry!(CHROMIUM, course::double_click_opens_one_lesson),
    entry!(CHROMIUM, course::double_click_follows_a_link_once),
    entry!(CHROMIUM, course::lesson_survives_a_reload),
    entry!(CHROMIUM, course::reload_adds_no_node),
    entry!(CHROMIUM, course::replay_in_a_late_tab),
    entry!(CHROMIUM, story::story_zoomed_and_printed),
    entry!(CHROMIUM, paper::ready_waits_for_first_faults),
];
