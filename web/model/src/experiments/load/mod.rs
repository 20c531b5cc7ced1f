//! What a load generator decides and counts.
//!
//! - [`plan`]: what was asked for, and the operations for it; [`mix`]: their shares
//! - [`pacer`]: when the next one is due
//! - [`figures`]: the results; [`latencies`]: their histogram

pub mod figures;
pub mod latencies;
pub mod mix;
pub mod pacer;
pub mod plan;
pub mod test_keys;

pub use self::figures::{Figures, Speed};
pub use self::mix::{Mix, OperationKind};
