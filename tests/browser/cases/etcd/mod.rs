//! The page as a client of etcd.

pub mod accessibility;
pub mod client;
pub mod copying;
pub mod full;
pub mod load;
pub mod lost_answers;
pub mod versions;
pub mod wrong_endpoints;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{BOTH, CHROMIUM, Entry};

pub const CASES: &[Entry] = &[
    entry!(BOTH, client::etcd_client).quick(),
    entry!(CHROMIUM of BOTH, client::etcd_member_killed),
    entry!(CHROMIUM, client::etcd_sign_in),
    entry!(CHROMIUM of BOTH, copying::etcd_there_and_back),
    entry!(CHROMIUM, copying::etcd_beside_tabs),
    entry!(CHROMIUM, copying::etcd_copy_takes_the_counters_key),
    entry!(CHROMIUM, copying::etcd_export_killed),
    entry!(CHROMIUM, copying::etcd_nothing_half_done),
    entry!(CHROMIUM, copying::etcd_large_values),
    entry!(CHROMIUM, full::etcd_alarm_is_shown),
    entry!(CHROMIUM, full::etcd_has_too_much_to_copy),
    entry!(CHROMIUM of BOTH, load::etcd_load),
    entry!(CHROMIUM, load::etcd_requests_take_turns),
    entry!(CHROMIUM of BOTH, lost_answers::etcd_answers_lost),
    entry!(CHROMIUM, lost_answers::etcd_outcome_is_unknown),
    entry!(CHROMIUM of BOTH, wrong_endpoints::etcd_wrong_endpoints),
    entry!(CHROMIUM, wrong_endpoints::etcd_same_id),
    entry!(CHROMIUM, accessibility::etcd_pages),
    entry!(CHROMIUM, versions::etcd_status_for_users),
    entry!(CHROMIUM, versions::etcd_dead_before_sign_in),
    entry!(CHROMIUM, versions::etcd_tokens_lost),
    entry!(CHROMIUM, versions::etcd_member_cut_off),
    entry!(CHROMIUM, versions::etcd_learners),
    entry!(CHROMIUM, versions::etcd_many_watches),
    entry!(CHROMIUM, versions::etcd_watch_of_some_keys),
    entry!(CHROMIUM, versions::etcd_limits).waiting(),
];
