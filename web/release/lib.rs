//! What turns Trunk's output into a release build.

mod number;
mod styles;

pub use number::number;
pub use styles::join_styles;
