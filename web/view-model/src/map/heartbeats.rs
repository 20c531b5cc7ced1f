//! Which sampled heartbeats the map may draw, and how full the ring of an election timer is.

use tabraft::node::{ELECTION_TICKS, Election};

use super::ways::Ways;
use model::recording::telemetry::Heartbeat;
use model::{FaultyLink, Role, State, Status};

/// A dot moves after its heartbeat has arrived. It must not contradict what has happened since.
pub fn fits(heartbeat: &Heartbeat, status: &Status, faults: &[FaultyLink]) -> bool {
    let Heartbeat { from, to, term, .. } = *heartbeat;
    let role = |id| {
        let node = status.node(id)?;
        (node.state == State::Running && node.term == term).then_some(node.role)
    };
    role(from) == Some(Role::Leader)
        && matches!(role(to), Some(Role::Follower | Role::Learner))
        && !Ways::new((from, to), faults).there.is_cut()
}

/// The time until a node starts an election, from 0 to 1. With the paper's rules, only the longest
/// timeout fills the ring, so that people see that timeouts differ.
pub fn time_left(election: Election, is_paper: bool) -> f64 {
    let whole = if is_paper {
        2 * ELECTION_TICKS as u32
    } else {
        election.timeout.max(1)
    };
    f64::from(election.timeout.saturating_sub(election.elapsed).min(whole)) / f64::from(whole)
}

#[test]
fn a_heartbeat_needs_its_leader_its_follower_and_its_link() {
    use crate::history::tests::{cut, led};
    let heartbeat = Heartbeat {
        from: 1,
        to: 2,
        term: 3,
        election: Election::default(),
    };
    assert!(fits(&heartbeat, &led(1, 3), &[cut(2, 1), cut(1, 3)]));
    assert!(!fits(&heartbeat, &led(1, 3), &[cut(1, 2)]));
    assert!(!fits(&heartbeat, &led(1, 4), &[]));
    assert!(!fits(&heartbeat, &led(3, 3), &[]));
    for state in [State::Paused, State::Stopped, State::Failed] {
        for end in 0..2 {
            let mut status = led(1, 3);
            status.nodes[end].state = state;
            assert!(!fits(&heartbeat, &status, &[]));
        }
    }
}

#[test]
fn a_ring_is_empty_at_the_timeout() {
    let left = |is_paper| {
        [0, 4, 16, 17].map(|elapsed| {
            time_left(
                Election {
                    elapsed,
                    timeout: 16,
                    ..Election::default()
                },
                is_paper,
            )
        })
    };
    assert_eq!(left(false), [1.0, 0.75, 0.0, 0.0]);
    assert_eq!(left(true), [0.8, 0.6, 0.0, 0.0]);
}
