//! What teaches Raft with the cluster. No other folder but `app` imports this one.
//!
//! - [`guide`] leads through one experiment in the side column, and the [`narrator`] through a replay.
//! - [`learn`] lists the lessons of the [`course`].
//! - A [`story`] has a page of its own. A [`puzzle`] and an [`exercise`] use a simulated cluster.

pub mod course;
pub mod exercise;
pub mod guide;
pub mod learn;
pub mod narrator;
pub mod puzzle;
pub mod story;
