//! The panels that the bar opens, one at a time: [`settings`], [`inspect`], [`files`], [`help`] and the [`room`].
//!
//! [`frame`] has what all panels share, and [`copy_link`] the button that shares a cluster.

pub mod copy_link;
pub mod files;
pub mod frame;
pub mod help;
pub mod inspect;
pub mod room;
pub mod settings;
pub mod share;
