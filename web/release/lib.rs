//! What adds the manual to Trunk's output, and turns that into a release build.

pub mod manual;
mod number;
mod program;

pub use number::number;
pub use program::name_program;
