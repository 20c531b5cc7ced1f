//! What isn't wrong in a run, but worth a look.

use super::cluster::Cluster;
use crate::Place;
use crate::node::{Node, Role, named};
use crate::read::Recording;

/// How many elections in a row may fail before that is worth a remark.
const ELECTIONS_MAX: u64 = 5;
/// How many lines a node may write while it lags behind or leads an old term.
const LINES_MAX: u64 = 100;

#[derive(Default)]
pub struct Remarks {
    /// The newest term with a leader, and who leads it.
    led: Option<(u64, usize, Place)>,
    /// The first election after that, the newest term, and how many elections there were.
    elections: Option<(Place, u64, u64)>,
    /// The longest time without a leader: how many elections, and from where to where.
    longest: Option<(u64, Place, Place)>,
    /// How many lines each node has written since it last committed something.
    idle: Vec<u64>,
    commits: Vec<Option<u64>>,
}

impl Remarks {
    /// Looks at a node after a line.
    pub fn look(&mut self, nodes: &[Node], who: usize) {
        let node = &nodes[who];
        if node.role == Some(Role::Down) {
            return;
        }
        self.idle.resize(nodes.len(), 0);
        self.commits.resize(nodes.len(), None);
        self.idle[who] += 1;
        if self.commits[who] != node.commit {
            (self.commits[who], self.idle[who]) = (node.commit, 0);
        }
        let (Some(term), place) = (node.term, node.place) else {
            return;
        };
        let led = self.led.map_or(0, |(led, ..)| led);
        if node.role == Some(Role::Leader) && term > led {
            (self.led, self.elections) = (Some((term, who, place)), None);
        } else if node.role == Some(Role::Candidate) && term > led {
            let (since, newest, failed) = self.elections.get_or_insert((place, led, 0));
            *failed += u64::from(term > *newest);
            *newest = term.max(*newest);
            let failed = *failed;
            if self.longest.is_none_or(|(most, ..)| failed > most) {
                self.longest = Some((failed, *since, place));
            }
        }
    }

    pub fn all(&self, recording: &Recording, cluster: &Cluster) -> Vec<String> {
        let mut all = Vec::new();
        if let Some((failed, from, to)) = self.longest
            && failed > ELECTIONS_MAX
        {
            all.push(format!(
                "{failed} elections in a row had no winner ({} to {}). If a majority could talk: are the timeouts random, and longer than a round trip?",
                recording.line(from),
                recording.line(to)
            ));
        }
        let newest = cluster.nodes.iter().max_by_key(|node| node.commit);
        let (newest, members) =
            newest.map_or((None, None), |node| (node.commit, node.voters.as_ref()));
        for (who, node) in cluster.nodes.iter().enumerate() {
            let idle = self.idle.get(who).copied().unwrap_or(0);
            let was_removed = members.is_some_and(|all| !all.contains(&node.name));
            if node.role == Some(Role::Down) || was_removed || idle < LINES_MAX {
                continue;
            }
            match (self.led, node.role, node.term) {
                (Some((led, leader, since)), Some(Role::Leader), Some(term)) if term < led => all.push(format!(
                    "{} still leads term {term}, although {} leads term {led} since {}. Does it hear of the new term?",
                    named(&node.name),
                    named(&cluster.nodes[leader].name),
                    recording.line(since)
                )),
                _ if node.commit.is_some() && node.commit < newest => all.push(format!(
                    "{} has committed only up to index {}, others up to {}. Does the leader send it what it lacks?",
                    named(&node.name),
                    cluster.reading.shown(node.commit.unwrap_or(0)),
                    cluster.reading.shown(newest.unwrap_or(0))
                )),
                _ => {}
            }
        }
        all
    }
}
