//! What turns Trunk's output into a release build.

mod number;
mod program;

pub use number::number;
pub use program::name_program;
