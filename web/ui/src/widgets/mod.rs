//! Controls and helpers that several views use. They import nothing else of this crate.
//!
//! - [`action`] runs actions and shows each result where the action was started.
//! - [`chooser`], [`draft`] and [`input`] are for input, [`focus`] for people who use the keyboard, [`swipe`]
//!   and [`pinch`] for fingers, and [`highlight`] for the pointer.
//! - [`control`] finds an element, and [`reveal`] shows it if it is hidden.
//! - [`look`], [`time`], [`visible_text`] and [`linked_text`] draw nodes, times and texts, and [`disturbance`] a warning about a speed test.
//! - [`save`] and [`progress`] are for files and long work, and [`preference`] for what a visitor has switched off.
//! - [`visibility`], [`program`] and [`styled`] say whether a view is worth drawing yet, and [`size`] how large it is.
//! - [`signal`] helps with Leptos's signals.

pub mod action;
pub mod chooser;
pub mod control;
pub mod disturbance;
pub mod draft;
pub mod focus;
pub mod highlight;
pub mod input;
pub mod linked_text;
pub mod look;
pub mod pinch;
pub mod preference;
pub mod progress;
pub mod reveal;
pub mod save;
pub mod signal;
pub mod size;
pub mod styled;
pub mod swipe;
pub mod time;
pub mod visibility;
pub mod visible_text;
