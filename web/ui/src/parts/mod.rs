//! Controls and texts that several panels use.
//!
//! - [`action`] runs actions and shows each result where the action was started.
//! - [`chooser`] and [`input`] are for input, [`focus`] for people who use the keyboard, [`swipe`]
//!   and [`pinch`] for fingers, and [`highlight`] for the pointer. [`reveal`] shows what is hidden.
//! - [`look`], [`time`], [`visible_text`] and [`linked_text`] draw nodes, times and texts.
//! - [`save`], [`copy_link`] and [`progress`]: files, links, and long work.
//! - [`visibility`] and [`program`] say whether a view is worth drawing yet, and [`size`] how large.

pub mod action;
pub mod chooser;
pub mod control;
pub mod copy_link;
pub mod draft;
pub mod focus;
pub mod highlight;
pub mod input;
pub mod linked_text;
pub mod look;
pub mod pinch;
pub mod program;
pub mod progress;
pub mod reveal;
pub mod save;
pub mod size;
pub mod styled;
pub mod swipe;
pub mod time;
pub mod visibility;
pub mod visible_text;
