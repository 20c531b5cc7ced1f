//! The time bar: [`axis`], [`bands`] and [`charts`] say what is drawn where, and [`picture`]
//! combines them.

pub mod axis;
pub mod bands;
pub mod charts;
pub mod dots;
pub mod faults;
pub mod picture;
