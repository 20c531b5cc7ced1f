//! Who can win the next election, and which entries no leader can replace.

use super::{Logs, recency, shared};
use tabraft::wire::Quorum;

impl Logs {
    /// For each node, the nodes that would vote for it, including itself.
    pub fn voters(&self) -> Vec<Vec<u64>> {
        let voters = |candidate: &Vec<u64>| {
            (1..)
                .zip(&self.0)
                .filter(|(_, log)| recency(log) <= recency(candidate))
                .map(|(id, _)| id)
                .collect()
        };
        self.0.iter().map(voters).collect()
    }

    /// The last index that every future leader has.
    ///
    /// A node that can't win now may win later: a leader can replace a voter's entries with older ones.
    pub fn safe_index(&self) -> usize {
        // The least up-to-date log that each node may come to have.
        let mut oldest: Vec<&[u64]> = self.0.iter().map(Vec::as_slice).collect();
        loop {
            let can_win = |log: &&Vec<u64>| {
                oldest
                    .iter()
                    .filter(|voter| recency(voter) <= recency(log))
                    .count()
                    >= Quorum::majority_of(oldest.len())
            };
            let winners = Vec::from_iter(self.0.iter().filter(can_win));
            let before = oldest.clone();
            for leader in &winners {
                for log in &mut oldest {
                    let replaced = leader.get(..=shared(leader, log));
                    *log = replaced
                        .filter(|replaced| recency(replaced) < recency(log))
                        .unwrap_or(log);
                }
            }
            if oldest == before {
                return winners
                    .iter()
                    .map(|log| shared(log, winners[0]))
                    .min()
                    .unwrap_or(1);
            }
        }
    }
}
