//! Controls and texts that several panels use.
//!
//! - [`action`] runs actions and shows each result where the action was started. [`verb`] lists the
//!   actions on a node, [`allowed_verbs`] decides which of them apply, [`question`] asks before
//!   destructive ones, and [`verb_button`] is the button.
//! - [`chooser`], [`number`] and [`shortcut_letter`] are for input; [`focus`] is for people who use the
//!   keyboard, [`swipe`] for fingers, and [`highlight`] for the pointer. [`reveal`] shows what is hidden.
//! - [`figures`], [`look`], [`visible_text`], [`linked_text`] and [`whereabouts`] say how things look in
//!   writing.
//! - [`event_actions`] changes the single events of a simulated cluster.
//! - [`save`], [`copy_link`] and [`progress`]: files, links, and long work.

pub mod action;
pub mod chooser;
pub mod copy_link;
pub mod event_actions;
pub mod focus;
pub mod highlight;
pub mod linked_text;
pub mod look;
pub mod progress;
pub mod question;
pub mod reveal;
pub mod save;

pub mod swipe;
pub mod time;
pub mod verb;
pub mod verb_button;
pub mod visible_text;
