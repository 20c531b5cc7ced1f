//! The manual that is served with the page, and its pictures.

pub mod animation;
pub mod offline;
pub mod pages;
pub mod pictures;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::runner::{BOTH, CHROMIUM, Entry, NONE};

pub const CASES: &[Entry] = &[
    entry!(CHROMIUM, pages::manual_opens_from_the_page).quick(),
    entry!(CHROMIUM, pages::manual_fits_a_phone),
    entry!(CHROMIUM, pages::manual_fits_on_paper),
    entry!(CHROMIUM, pages::manual_respects_reduced_motion).quick(),
    entry!(BOTH, offline::manual_without_server),
    entry!(NONE of CHROMIUM, animation::animation).alone(),
    entry!(NONE of CHROMIUM, pictures::pictures_of_the_tour).alone(),
    entry!(NONE of CHROMIUM, pictures::pictures_of_an_experiment).alone(),
    entry!(NONE of CHROMIUM, pictures::pictures_of_the_timeline).alone(),
    entry!(NONE of CHROMIUM, pictures::pictures_with_marks).alone(),
];
