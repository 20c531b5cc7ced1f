//! A node's view has two parts: the node's [`own`] state, and the cluster from [`outside`].
//!
//! The first part says why a leader has [stepped down](step_down), and the second has a [`suggestion`] of what to try next.

pub mod outside;
pub mod own;
pub mod step_down;
pub mod suggestion;
#[cfg(test)]
mod tests;
