//! The views of the cluster, and the buttons that act on it.
//!
//! - [`map`], [`logs`], [`diagram`] and [`nodes`] draw the moment that is shown, with more [`details`] on request.
//! - [`inside`] draws the memory and the disk of one node.
//! - [`time_bar`] is the bar that chooses the moment, and [`timeline`] draws all moments of a span.
//! - [`controls`] are the buttons that act on nodes and links. They tell the views nothing.
//! - [`notices`] are the messages above the page.

pub mod controls;
pub mod details;
pub mod diagram;
pub mod inside;
pub mod logs;
pub mod map;
pub mod nodes;
pub mod notices;
pub mod time_bar;
pub mod timeline;
