//! Keys and values: the newest ones, editing them, what is known of the past, and where nodes differ.

pub mod cells;
pub mod compare;
pub mod deletes;
pub mod edit;
pub mod edit_base;
pub mod order;
pub mod past_remark;
pub mod places;
pub mod recent;
pub mod sentences;
