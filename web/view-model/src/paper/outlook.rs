//! Says who can win the next election, and what may be applied.

use crate::text::node_names::nodes;
use model::logs::Logs;

pub fn outlook(logs: &Logs, down: &[u64]) -> Vec<String> {
    let chance = |(id, mut voters): (u64, Vec<u64>)| {
        if down.contains(&id) {
            return format!("Node {id} doesn't run, so it doesn't vote.");
        }
        voters.retain(|voter| !down.contains(voter));
        let can = if 2 * voters.len() > logs.terms().len() {
            "can win:"
        } else {
            "can't win: only"
        };
        format!("Node {id} {can} {} would vote for it.", nodes(&voters))
    };
    let mut lines = vec![
        if down.is_empty() {
            "If all nodes run and all links work:"
        } else {
            "If all links work:"
        }
        .to_owned(),
    ];
    lines.extend((1..).zip(logs.voters()).map(chance));
    lines.push(format!(
        "Every future leader has the entries up to index {}. Only these are known to be safe to apply. \
         The nodes learn that when a leader commits an entry of its own term.",
        logs.safe_index()
    ));
    lines
}

#[test]
fn a_node_that_is_down_has_no_vote() {
    let logs = "122-12-1".parse().unwrap();
    assert!(outlook(&logs, &[])[2].starts_with("Node 2 can win"));
    assert!(outlook(&logs, &[3])[2].starts_with("Node 2 can't win"));
}
