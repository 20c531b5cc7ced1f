//! The link that repeats an experiment: [`capture`] makes its [plan](model::experiments::repeat) from the rows of the list,
//! and [`words`] describes a plan to whoever opens the link.

pub mod capture;
pub mod journal;
mod links;
mod roles;
#[cfg(test)]
mod tests;
pub mod words;
