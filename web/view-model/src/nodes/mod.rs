//! One node: how it is shown, and what can be done with it.

pub mod allowed_verbs;
pub mod icon;
pub mod log_range;
pub mod look;
pub mod menu;
pub mod progress;
pub mod verb;
pub mod vote;
pub mod warning;
