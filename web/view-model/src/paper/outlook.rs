//! Who can win the next election if all links work, and what is safe to apply.

use tabraft::wire::Quorum;

use crate::text::node_names::nodes;
use model::lessons::logs::Logs;

#[derive(Clone, Debug, PartialEq)]
pub enum Claim {
    Down(u64),
    CanWin(u64, Vec<u64>),
    CannotWin(u64, Vec<u64>),
    SafeIndex(usize),
}

impl Claim {
    pub fn sentence(&self) -> String {
        match self {
            Self::Down(id) => format!("Node {id} is down."),
            Self::CanWin(id, voters) => {
                format!("Node {id} can win: {} would vote for it.", nodes(voters))
            }
            Self::CannotWin(id, voters) => format!(
                "Node {id} can't win: only {} would vote for it.",
                nodes(voters)
            ),
            Self::SafeIndex(index) => format!(
                "Every future leader has the entries up to index {index}, so they are safe to apply."
            ),
        }
    }
}

pub fn outlook(logs: &Logs, down: &[u64]) -> Vec<Claim> {
    let chance = |(id, mut voters): (u64, Vec<u64>)| {
        voters.retain(|voter| !down.contains(voter));
        match voters.len() {
            _ if down.contains(&id) => Claim::Down(id),
            count if count >= Quorum::majority_of(logs.terms().len()) => Claim::CanWin(id, voters),
            _ => Claim::CannotWin(id, voters),
        }
    };
    let chances = (1..).zip(logs.voters()).map(chance);
    chances
        .chain([Claim::SafeIndex(logs.safe_index())])
        .collect()
}

#[test]
fn a_node_that_is_down_has_no_vote() {
    let logs = "122-12-1".parse().unwrap();
    assert_eq!(outlook(&logs, &[])[1], Claim::CanWin(2, vec![2, 3]));
    assert_eq!(outlook(&logs, &[3])[1], Claim::CannotWin(2, vec![2]));
}
