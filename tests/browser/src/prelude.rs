//! What most tests use.

pub use std::time::{Duration, Instant};

pub use anyhow::{Context, Result, bail, ensure};
pub use serde::Deserialize;
pub use serde_json::{Value, json};
pub use thirtyfour::Key;

pub use crate::case::Case;
pub use crate::ensure_kept;
pub use crate::facts::{has_claim, has_numbers, numbers};
pub use crate::kind::Kind;
pub use crate::load::{self, Load, Shape};
pub use crate::screen::Screen;
pub use crate::status::{Status, others};
pub use crate::tab::{Tab, code_of, error_of};
pub use crate::wait::{SOON, all_along, eventually};
