//! Keys and values: the newest ones, what is known of the past, and where nodes differ.

pub mod cells;
pub mod compare;
pub mod past_remark;
pub mod recent;
pub mod sentences;
