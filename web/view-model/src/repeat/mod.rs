//! Experiments that a link repeats, and the card in which visitors change, run and compare them.
//!
//! Before a run:
//!
//! - [`capture`] makes a [plan](model::experiments::repeat) from the list of what was done.
//! - [`names`] gives its nodes their names, [`words`] describes it, and [`check`] finds the steps that can't work.
//! - [`fields`] is the form for a part of a plan, and [`edit`] makes the changes.
//!
//! After a run:
//!
//! - [`kept`] is what the browser stores of it, and [`runs`] lists and names the runs of an experiment.
//! - [`comparison`] puts two runs side by side.

pub mod capture;
pub mod check;
pub mod comparison;
mod difference;
mod draft;
pub mod edit;
pub mod fields;
pub mod kept;
mod kind;
mod links;
pub mod names;
pub mod runs;
#[cfg(test)]
pub(crate) mod tests;
mod totals;
pub mod words;
