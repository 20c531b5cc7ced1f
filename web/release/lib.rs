//! What turns Trunk's output into a release build.

mod comments;
mod number;
mod styles;

pub use comments::strip_experiments;
pub use number::number;
pub use styles::join_styles;
