//! How the page is served, loaded, stored for offline use and updated.

pub mod builds;
pub mod download;
pub mod loading;
pub mod offline_copy;
pub mod service_worker;
pub mod static_hosts;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{ALL, BOTH, CHROMIUM, Entry};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM of BOTH, service_worker::new_version),
    entry!(BOTH, service_worker::without_server).quick(),
    entry!(BOTH, service_worker::lessons_without_server),
    entry!(BOTH of ALL, service_worker::nothing_inline).quick(),
    entry!(CHROMIUM of BOTH, service_worker::development_is_fresh),
    entry!(CHROMIUM of BOTH, service_worker::worker_missing),
    entry!(CHROMIUM of ALL, service_worker::rebuilt_under_an_open_page),
    entry!(CHROMIUM, download::first_download_is_within_budget).quick(),
    entry!(CHROMIUM, loading::text_and_progress_come_first).quick(),
    // WebKit's driver answers nothing while a page is loading.
    entry!(BOTH, loading::stalled_download).waiting(),
    // In Firefox, the test gets no report from a page whose style sheets are stalled.
    entry!(CHROMIUM, loading::stalled_style_sheets).waiting(),
    entry!(CHROMIUM of BOTH, loading::first_try_after_a_repair),
    entry!(CHROMIUM, loading::a_later_style_sheet_is_missing),
    entry!(CHROMIUM, service_worker::installable),
    entry!(CHROMIUM of BOTH, static_hosts::another_project_at_the_address).waiting(),
    entry!(BOTH, static_hosts::causes_of_no_start).waiting(),
    entry!(CHROMIUM, static_hosts::hosts_that_change_files),
    entry!(BOTH of ALL, static_hosts::left_and_shown_again),
    entry!(BOTH, static_hosts::in_a_frame),
    entry!(CHROMIUM, static_hosts::prerendered),
    entry!(CHROMIUM, static_hosts::links_changed_by_others),
    entry!(CHROMIUM, static_hosts::damaged_links),
    entry!(CHROMIUM of BOTH, service_worker::story_survives_an_update),
    entry!(BOTH, offline_copy::stored_only_on_request),
    entry!(CHROMIUM, offline_copy::an_installed_page_is_stored),
    entry!(CHROMIUM of BOTH, offline_copy::an_unrequested_copy_goes_on),
    entry!(CHROMIUM, offline_copy::a_tab_loads_while_another_is_killed),
    entry!(CHROMIUM of BOTH, offline_copy::new_version_without_a_copy),
];
