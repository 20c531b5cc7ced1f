//! The time bar: [`axis`] and [`bands`] say what is drawn where, and [`picture`] combines them.

pub mod axis;
pub mod bands;
pub mod picture;
