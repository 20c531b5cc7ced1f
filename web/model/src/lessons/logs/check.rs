//! Refuses logs that Raft can't produce, with the rule that they break. Logs that pass are safe to run. That
//! doesn't prove that some run leads to them.

use std::collections::BTreeSet;

use super::{recency, shared};
use tabraft::wire::Quorum;

pub fn check(logs: &[Vec<u64>]) -> Result<(), String> {
    let nodes = || (1..).zip(logs.iter().map(Vec::as_slice));
    let mut pairs = nodes().flat_map(|one| nodes().skip(one.0).map(move |other| (one, other)));
    let broken = nodes()
        .find_map(falling_term)
        .or_else(|| pairs.find_map(|(one, other)| mismatch(one, other)))
        .or_else(|| logs.iter().find_map(|log| impossible_leader(log, logs)));
    if let Some(broken) = broken {
        return Err(format!("These logs can't occur. {broken}"));
    }
    match nodes().find(|(_, log)| log.first() != Some(&1)) {
        Some((node, _)) => Err(lacks_first_entry(node)),
        None => Ok(()),
    }
}

pub fn lacks_first_entry(node: usize) -> String {
    format!(
        "Node {node}'s log must begin with an entry of term 1 at index 1. That is a limit of this \
         page, not of Raft. Put a 1 in front of every log."
    )
}

fn falling_term((node, log): (usize, &[u64])) -> Option<String> {
    let at = log.windows(2).position(|terms| terms[0] > terms[1])?;
    Some(format!(
        "Node {node} has term {} at index {}, after term {}. Terms never fall within a log.",
        log[at + 1],
        at + 2,
        log[at]
    ))
}

/// All entries of a term come from one leader's log. So after two logs differ, they share no term.
fn mismatch((a, one): (usize, &[u64]), (b, other): (usize, &[u64])) -> Option<String> {
    let same = shared(one, other);
    let differs = same + 1;
    if let Some(at) = (same..one.len()).find(|at| other.get(*at) == Some(&one[*at])) {
        return Some(format!(
            "Nodes {a} and {b} both have term {} at index {}, but differ at index {differs}. That \
             breaks Log Matching (section 5.3).",
            one[at],
            at + 1
        ));
    }
    let term = one[same..]
        .iter()
        .find(|term| other[same..].contains(term))?;
    Some(format!(
        "Nodes {a} and {b} differ at index {differs}, and both have entries of term {term} from \
         there on. But a term has only one leader (Election Safety), which never changes its own \
         entries (Leader Append-Only)."
    ))
}

/// The leader of a term was elected with the entries before that term's first. Older entries that still exist
/// were on some node then, and those that conflict were on different nodes. Each of these refused if its log was newer.
fn impossible_leader(log: &[u64], logs: &[Vec<u64>]) -> Option<String> {
    log.iter().find_map(|term| {
        let before = |log: &[u64]| log[..log.partition_point(|other| other < term)].to_vec();
        let newer: BTreeSet<_> = logs
            .iter()
            .map(|other| before(other))
            .filter(|other| recency(other) > recency(&before(log)))
            .collect();
        let refusals = newer
            .iter()
            .filter(|one| {
                !newer
                    .iter()
                    .any(|other| other.len() > one.len() && other.starts_with(one))
            })
            .count();
        (logs.len() - refusals < Quorum::majority_of(logs.len())).then(|| {
            format!(
                "The log of term {term}'s leader ended at index {} when it was elected. But at \
                 least {refusals} of the {} nodes had a more up-to-date log, so it had no \
                 majority. That breaks the election restriction (section 5.4.1).",
                before(log).len(),
                logs.len()
            )
        })
    })
}
