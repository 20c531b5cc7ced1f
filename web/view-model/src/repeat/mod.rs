//! The link that repeats an experiment: [`capture`] makes its [plan](model::experiments::repeat) from the list of what was done,
//! and [`words`] describes a plan to whoever opens the link.

pub mod capture;
mod draft;
mod links;
#[cfg(test)]
mod tests;
pub mod words;
