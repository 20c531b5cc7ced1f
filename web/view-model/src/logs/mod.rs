//! The logs: which entries are in view, the parts of a row, and the steps of one entry.

pub mod bookkeeping;
pub mod columns;
pub mod command;
pub mod entry;
pub mod input;
pub mod segments;
pub mod window;
