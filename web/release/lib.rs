//! What adds the wasm modules and the manual to Trunk's output, and turns that into a release build.

pub mod manual;
pub mod modules;
mod number;
mod program;

pub use number::number;
