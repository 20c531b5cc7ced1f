//! What turns Trunk's output into a release build.

mod comments;
mod imports;
mod number;
mod program;
mod styles;

pub use comments::{strip_scripts, stripped};
pub use imports::number_imports;
pub use number::number;
pub use program::name_program;
pub use styles::join_styles;
