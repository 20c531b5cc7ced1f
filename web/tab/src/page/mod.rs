//! What belongs to the page itself: its address, its files, and the data that it keeps.
//!
//! - [`address`]: the page's URL; [`home`]: the one that lessons lead back to; [`files`]: the files of this build
//! - [`saved_file`]: a file that the user chose; [`linked_file`]: one that the URL names
//! - [`stored_data`]: everything that tabraft stores in this browser, and its deletion; [`offline_copy`]: the stored page
//! - `lost_cluster`, `reload`: what it remembers of clusters and of the nodes that it hosted
//! - `experiment_note`: which experiment has yet to undo its changes; [`lesson_cluster`]: which clusters lessons have created
//! - [`download`]: a file to save; [`window`]: its events, and loading the page again; `popup`: small windows

pub mod address;
pub mod clusters;
pub mod download;
pub(crate) mod experiment_note;
pub mod files;
pub mod home;
pub(crate) mod json;
pub mod lesson_cluster;
pub mod linked_file;
pub(crate) mod lost_cluster;
pub mod offline_copy;
pub(crate) mod popup;
pub mod reload;
pub mod saved_file;
pub mod stored_data;
pub mod stored_settings;
pub mod window;
