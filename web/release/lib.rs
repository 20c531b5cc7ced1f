//! What turns Trunk's output into a release build.

mod comments;
mod imports;
mod number;
mod styles;

pub use comments::{strip_scripts, stripped};
pub use imports::number_imports;
pub use number::number;
pub use styles::join_styles;
