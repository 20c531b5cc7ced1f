//! Words and numbers, as people read and type them.

pub mod bidi;
pub mod figures;
pub mod glossary;
pub mod invisible;
pub mod markup;
pub mod node_names;
pub mod number;
pub mod time;
