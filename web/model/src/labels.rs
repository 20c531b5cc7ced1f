//! The labels of controls that other texts name. The control and those texts use the same label, so they can't disagree.
//!
//! The guided experiments are JavaScript and can't use these. `tests/core/labels.rs` checks the labels that they name.

/// A control's label. It is a macro so that `concat!` can put it into a constant sentence.
#[macro_export]
macro_rules! label {
    (all_keys) => {
        "All keys"
    };
    (browser_tabs) => {
        "Browser tabs"
    };
    (clear) => {
        "Clear"
    };
    (cut_off) => {
        "Cut off"
    };
    (do_it_for_me) => {
        "Do it for me"
    };
    (edit_and_run) => {
        "Edit and run again"
    };
    (etcd) => {
        "Use etcd"
    };
    (files) => {
        "Save, open and share"
    };
    (inspect) => {
        "Inspect"
    };
    (keep_writing) => {
        "Keep writing"
    };
    (learn) => {
        "Learn"
    };
    (measure) => {
        "Measure"
    };
    (measure_it) => {
        "Measure it"
    };
    (next_move) => {
        "Next move"
    };
    (ordinary_servers) => {
        "Ordinary servers"
    };
    (play) => {
        "Play"
    };
    (promote) => {
        "Promote it to a voter"
    };
    (restore) => {
        "Restore"
    };
    (save_backup) => {
        "Save backup"
    };
    (settings) => {
        "Settings"
    };
    (shut_down) => {
        "Shut down"
    };
    (start) => {
        "Start"
    };
    (stop_time) => {
        "Stop time in a copy"
    };
    (time_out) => {
        "Time out"
    };
    (write) => {
        "Write"
    };
    (write_here) => {
        "Write here"
    };
}
