//! What turns Trunk's output into a release build.

mod comments;
mod experiments;
mod imports;
mod number;
#[cfg(feature = "commands")]
mod order;
#[cfg(feature = "commands")]
mod placeholders;
mod program;
mod styles;
#[cfg(feature = "commands")]
mod wasm;

pub use comments::{strip_scripts, stripped};
pub use experiments::join_experiments;
pub use imports::number_imports;
pub use number::number;
#[cfg(feature = "commands")]
pub use order::order_functions;
#[cfg(feature = "commands")]
pub use placeholders::rename_placeholders;
pub use program::name_program;
pub use styles::join_styles;
