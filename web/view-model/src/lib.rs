//! The logic of the page's views. Nothing here needs a browser or Leptos, so `cargo test` tests it.
//! `web/ui` keeps these types in signals, and draws them.
//!
//! - [`history`] is what the page has seen, and [`run`] saves that as a file. [`run::trace`] makes
//!   a run from the lines of another Raft. [`replay`] turns an election or a write into scenes.
//! - [`navigation`] is the state machine that decides what is open, and when a replay starts.
//! - [`results`] is the state machine of the list *What happened*, and [`repeat`] changes and compares experiments.
//! - [`schedule`] says when updates are drawn.
//! - [`text`] has what all panels use to write and read words and numbers, and
//!   [`term_colours`] their colours for terms.
//! - Each other module belongs to the panel of its name.

pub mod archive;
pub mod counter;
pub mod diagram;
pub mod endurance;
pub mod guide;
pub mod history;
pub mod inside;
pub mod keys;
pub mod linearizability;
pub mod load;
pub mod logs;
pub mod map;
pub mod measure;
pub mod navigation;
pub mod node_view;
pub mod nodes;
pub mod paper;
pub mod partition;
pub mod prediction;
pub mod repeat;
pub mod replay;
pub mod reset;
pub mod restore;
pub mod results;
pub mod run;
pub mod schedule;
pub mod sent_writes;
pub mod settings;
pub mod shortcuts;
pub mod speed;
pub mod stale_read;
pub mod story;
pub mod summary;
pub mod term_colours;
pub mod text;
pub mod time_bar;
pub mod timeline;
pub mod welcome;
pub mod write_result;
