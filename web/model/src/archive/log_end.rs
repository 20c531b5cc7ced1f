//! Compares the end of the archive with a node's log. They only conflict if disks have lost records without a trace.

use tabraft::node::Node;

use super::Content;

#[derive(Clone, Copy)]
pub(super) struct LogEnd {
    pub index: u64,
    term: Option<u64>,
    /// That entry was committed in this term or before.
    writer_term: u64,
}

impl LogEnd {
    pub fn new(content: &Content, term: Option<u64>) -> Self {
        Self {
            index: content.last_index,
            term,
            writer_term: content.term,
        }
    }

    /// Whether the node has this entry, or a snapshot after it.
    pub fn is_in(self, node: &Node) -> bool {
        let is_same = |own| {
            self.term
                .map_or(own <= self.writer_term, |term| own == term)
        };
        self.index <= node.log().last() && node.log().term_at(self.index).is_none_or(is_same)
    }

    /// Whether the node lacks this entry, although Raft says that it has it.
    pub fn is_lost_by(self, node: &Node) -> bool {
        let must_have =
            self.index <= node.commit() || node.is_leader() && node.term() >= self.writer_term;
        must_have && !self.is_in(node)
    }
}
