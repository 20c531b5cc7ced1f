//! What *Measure* shows. A comparison is a [`group`]: its `answer`, the [`table`] of its rows, and the [`files`] that are made of it.
//! An answer compares one `figure` of its rows with a `rank_test`. [`words`] names faults and conditions.
//! [`repairs`] says which faults a measurement repairs first.

mod answer;
pub(crate) mod figure;
pub mod files;
pub mod group;
pub(crate) mod rank_test;
pub mod repairs;
pub mod table;
#[cfg(test)]
mod tests;
pub mod words;
