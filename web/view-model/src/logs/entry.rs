//! One entry of the log as each node has it, in sentences.

use crate::text::figures::bytes;
use crate::text::node_names::subject;
use model::{EntryAt, NodeStatus, Status};

/// What the statuses say about an entry, without a request: whether each node has it, and its term.
/// `command` has what the page knows of it.
pub fn known(
    status: &Status,
    index: u64,
    command: impl Fn(&NodeStatus) -> Option<String>,
) -> Vec<EntryAt> {
    let of = |n: &NodeStatus| {
        let is_there = (n.first_index..=n.last_index).contains(&index);
        let begun = n.terms.iter().rev().find(|(from, _)| *from <= index);
        let text = match is_there {
            _ if n.last_index == 0 => "has not reported its log",
            true if index <= n.applied => "in the log, applied",
            true if index <= n.commit => "in the log, committed",
            true => "in the log, not known to be committed",
            false if index < n.first_index => "compacted: in the snapshot",
            false if n.as_of.may_have_more => "not reported",
            false => "not in the log",
        };
        EntryAt {
            node: n.id,
            term: begun.filter(|_| is_there).map_or(0, |(_, term)| *term),
            text: match command(n).filter(|_| is_there) {
                Some(command) => format!("{command}, {text}"),
                None => text.to_owned(),
            },
            ..EntryAt::default()
        }
    };
    status.nodes.iter().filter(|n| n.member).map(of).collect()
}

/// One sentence for each group of nodes with the same entry: "Nodes 1 and 2: put “a” = “1”. Term 3,
/// 96 B."
pub fn sentences(told: &[EntryAt]) -> Vec<String> {
    let same = |a: &EntryAt, b: &EntryAt| (a.term, &a.text) == (b.term, &b.text);
    let mut sentences = Vec::new();
    for (n, one) in told.iter().enumerate() {
        if told[..n].iter().any(|before| same(before, one)) {
            continue;
        }
        let alike = told.iter().filter(|other| same(one, other));
        let ids: Vec<u64> = alike.map(|e| e.node).collect();
        let size = match one.term {
            0 => String::new(),
            term if one.bytes == 0 => format!(" Term {term}."),
            term => format!(" Term {term}, {} in memory.", bytes(one.bytes)),
        };
        sentences.push(format!("{}: {}.{size}", subject(&ids), one.text));
    }
    sentences
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(node: u64, term: u64, text: &str) -> EntryAt {
        EntryAt {
            node,
            kind: "put".into(),
            term,
            bytes: 96,
            text: text.into(),
            ..EntryAt::default()
        }
    }

    #[test]
    fn nodes_that_have_the_same_share_a_sentence() {
        let told = [
            at(1, 3, "put"),
            at(2, 2, "put"),
            at(3, 3, "put"),
            at(4, 0, "gone"),
        ];
        let wanted = [
            "Nodes 1 and 3: put. Term 3, 96 B in memory.",
            "Node 2: put. Term 2, 96 B in memory.",
            "Node 4: gone.",
        ];
        assert_eq!(sentences(&told), wanted);
        assert!(sentences(&[]).is_empty());
    }

    #[test]
    fn a_status_tells_who_has_an_entry() {
        let mut status = Status::default();
        for (id, first, last, commit) in [(1, 1, 9, 8), (2, 6, 8, 8), (3, 1, 4, 4), (4, 0, 0, 0)] {
            let mut node = NodeStatus::unknown(id);
            (node.first_index, node.last_index, node.commit) = (first, last, commit);
            (node.applied, node.terms) = (commit, vec![(1, 1), (5, 3)]);
            status.nodes.push(node);
        }
        let wanted = [
            "Node 1: in the log, applied. Term 3.",
            "Node 2: compacted: in the snapshot.",
            "Node 3: not in the log.",
            "Node 4: has not reported its log.",
        ];
        assert_eq!(sentences(&known(&status, 5, |_| None)), wanted);
        let newest = &sentences(&known(&status, 9, |_| None))[0];
        assert_eq!(
            newest,
            "Node 1: in the log, not known to be committed. Term 3."
        );
    }
}
