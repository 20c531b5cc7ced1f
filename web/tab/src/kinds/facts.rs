//! What a kind of cluster knows of its nodes besides their status.

#[derive(Clone, Debug, Default, PartialEq)]
pub struct NodeFacts {
    /// The node's id.
    pub node: u64,
    /// The node's name in its program. May be empty.
    pub name: String,
    pub facts: Vec<Fact>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Fact {
    /// Its name in the page.
    pub label: &'static str,
    /// Its name in the console's `status`.
    pub field: &'static str,
    /// What it means. May be empty.
    pub meaning: &'static str,
    pub value: Value,
}

/// A text is empty and a number is 0 if they aren't known.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    Text(String),
    Number(u64),
    Bytes(u64),
}
