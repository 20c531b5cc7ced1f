//! A node's view has two parts: the node's [`own`] state, and the cluster from [`outside`].

pub mod outside;
pub mod own;
#[cfg(test)]
mod tests;
