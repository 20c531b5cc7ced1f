//! Disks, snapshots, backups and the archive.

pub mod archive;
pub mod archive_faults;
pub mod backups;
pub mod databases;
pub mod disk_faults;
pub mod eviction;
pub mod log_guard;
pub mod lost_data;
pub mod newer_data;
pub mod power_cuts;
pub mod recovery;
pub mod released;
pub mod reset;
pub mod restoring;
pub mod slow_disks;
pub mod snapshots;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry, NONE};

pub const CASES: &[Entry] = &[
    entry!(BOTH, released::released_data).quick(),
    entry!(CHROMIUM, backups::export_restore).quick(),
    entry!(CHROMIUM, backups::much_data),
    entry!(CHROMIUM, backups::large_junk_is_refused_unread),
    entry!(CHROMIUM, restoring::a_backup_keeps_its_size),
    entry!(CHROMIUM, restoring::the_form_follows_the_backup),
    entry!(CHROMIUM, restoring::restore_is_pressed_again),
    entry!(CHROMIUM, restoring::a_backup_replaces_an_empty_cluster),
    entry!(CHROMIUM, restoring::a_larger_backup_fills_a_spread_cluster),
    entry!(CHROMIUM, restoring::a_backup_has_no_temporary_keys),
    entry!(CHROMIUM, eviction::a_restored_backup_is_kept),
    entry!(CHROMIUM, eviction::data_from_the_archive_is_kept),
    entry!(CHROMIUM, eviction::the_rest_of_the_data_is_kept),
    entry!(CHROMIUM, eviction::an_unanswered_write_is_kept),
    entry!(CHROMIUM, eviction::a_node_in_a_room_is_kept),
    entry!(CHROMIUM, eviction::measured_rows_stay),
    entry!(CHROMIUM, eviction::a_row_outlives_full_storage),
    entry!(BOTH, databases::full_disks).quick(),
    entry!(CHROMIUM, snapshots::wal_bounded),
    entry!(CHROMIUM, snapshots::far_behind),
    entry!(CHROMIUM, snapshots::configure_live),
    entry!(CHROMIUM, lost_data::torn_browser_log),
    entry!(CHROMIUM, log_guard::the_guard_precedes_the_first_write).quick(),
    entry!(CHROMIUM, log_guard::a_failed_guard_is_repeated).waiting(),
    entry!(CHROMIUM, log_guard::another_tab_finishes_the_guard).waiting(),
    entry!(CHROMIUM of BOTH, lost_data::lost_databases),
    entry!(CHROMIUM of BOTH, lost_data::lost_record),
    entry!(CHROMIUM of BOTH, lost_data::lost_majority).quick(),
    entry!(CHROMIUM, recovery::damaged_disks_are_read).quick(),
    entry!(
        CHROMIUM,
        recovery::a_backup_of_a_down_node_has_its_last_write
    )
    .quick(),
    entry!(CHROMIUM, recovery::a_lost_file_costs_only_its_record),
    entry!(CHROMIUM, recovery::a_loss_is_confirmed_first),
    entry!(CHROMIUM, recovery::a_damaged_node_is_not_moved),
    entry!(CHROMIUM, recovery::successors_of_failed_nodes_have_one_tab),
    entry!(CHROMIUM, recovery::advice_keeps_the_majority),
    entry!(CHROMIUM of ALL, newer_data::newer_disks_are_left_alone).quick(),
    entry!(CHROMIUM, newer_data::flipped_versions_on_disks_are_damage),
    entry!(CHROMIUM, newer_data::newer_disks_get_no_new_identity),
    entry!(CHROMIUM, newer_data::a_newer_archive_is_left_alone),
    entry!(
        CHROMIUM,
        newer_data::repairs_of_the_archive_spare_newer_data
    ),
    entry!(
        CHROMIUM,
        newer_data::newer_files_and_links_are_not_called_damaged
    )
    .quick(),
    entry!(CHROMIUM, disk_faults::disk_faults),
    entry!(CHROMIUM, disk_faults::steps_of_a_write),
    entry!(CHROMIUM of BOTH, reset::reset_everything),
    entry!(CHROMIUM, reset::reset_half_done).waiting(),
    entry!(CHROMIUM of BOTH, reset::a_second_reset_follows_at_once),
    entry!(CHROMIUM, reset::only_a_real_reset_is_reported),
    entry!(CHROMIUM of ALL, archive::archive_brings_both_nodes_back).quick(),
    entry!(CHROMIUM of ALL, archive::archive_fails).quick(),
    entry!(CHROMIUM, archive::archive_outlives_tabs_and_records),
    entry!(CHROMIUM, archive::archive_is_refused),
    entry!(CHROMIUM of ALL, archive::archive_of_many_keys),
    entry!(NONE of CHROMIUM, archive::pictures_of_the_archive),
    // It measures memory.
    entry!(CHROMIUM, archive::archive_long).alone(),
    entry!(CHROMIUM, slow_disks::slow_and_hung_disks).waiting(),
    entry!(CHROMIUM, slow_disks::one_of_two_removed),
    entry!(CHROMIUM, slow_disks::stopped_after_a_long_pause).waiting(),
    entry!(CHROMIUM of BOTH, databases::closed_databases),
    entry!(CHROMIUM, databases::cleared_site),
    entry!(CHROMIUM, databases::cleared_during_a_read),
    entry!(CHROMIUM of BOTH, databases::newer_database),
    entry!(CHROMIUM, databases::sqlite_has_no_log),
    entry!(CHROMIUM, databases::data_is_kept),
    entry!(CHROMIUM, databases::dead_connection),
    entry!(CHROMIUM of ALL, archive_faults::archive_is_checked_before_a_wipe).quick(),
    entry!(CHROMIUM of ALL, archive_faults::archive_is_ahead).quick(),
    entry!(CHROMIUM, archive_faults::frozen_reader_blocks_nothing),
    entry!(CHROMIUM, archive_faults::reader_begins_no_transaction),
    entry!(CHROMIUM, archive_faults::restore_ends_an_addition),
    entry!(CHROMIUM, archive_faults::restore_without_a_record),
    entry!(CHROMIUM, archive_faults::backup_gets_an_archive),
    entry!(CHROMIUM, archive_faults::old_addresses_find_their_nodes),
    entry!(CHROMIUM, disk_faults::hidden_tab_gets_a_last_status),
];
