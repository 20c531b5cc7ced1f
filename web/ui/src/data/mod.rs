//! The data in the cluster: the form to [`write`](mod@write) and read it, and the lists of [`keys`].

pub mod keys;
pub mod write;
