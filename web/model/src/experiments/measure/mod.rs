//! What does a failure cost? A [`trial`] causes one [`fault`](super::fault) under writes. A [`row`] has the trials of one fault under the same
//! [`conditions`], and a [`plan`] says which rows to measure. `docs/measure.md` describes the method.

pub mod conditions;
pub mod plan;
pub mod row;
pub mod temporary_keys;
pub mod trial;
pub mod undo;

#[cfg(test)]
mod tests;
