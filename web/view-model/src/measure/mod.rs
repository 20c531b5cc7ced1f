//! What *Measure* shows: the [`words`] for faults and conditions, the [`table`] of rows, and the [`files`] that are made of it.

pub mod files;
pub mod table;
pub mod words;
