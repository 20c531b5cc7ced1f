//! Adds the old leader's hung disk to the result of a leadership transfer.

use super::failover::Failover;
use crate::history::History;
use model::DiskFault;

/// `None` unless the old leader passed on the lead while its disk was hanging. The recording doesn't say who asked for a
/// transfer, so this states the fault and its effect, and doesn't claim that it caused the transfer.
pub fn explanation(failover: &Failover, history: &History) -> Option<String> {
    let old = failover.transferred_by()?;
    let disk = history.at(failover.won_ms)?.node(old)?.disk_fault;
    (disk.delay_ms >= DiskFault::HANG_MS).then(|| {
        format!("Node {old}'s disk was hanging, so that node couldn't acknowledge writes.")
    })
}

#[test]
fn only_a_transfer_from_a_hung_disk_is_explained() {
    use super::{Claim, Scene};
    use tabraft::node::facts::CampaignCause;

    let explain = |cause, delay_ms| {
        let mut status = crate::history::tests::led(1, 2);
        status.nodes[0].disk_fault = DiskFault::delay(delay_ms);
        let mut history = History::default();
        history.record(0.0, &status, &[]);
        let claims = vec![
            Claim::Cause {
                node: 2,
                term: 3,
                cause,
            },
            Claim::Wins { node: 2, term: 3 },
        ];
        explanation(&Failover::new(&[Scene::new(9.0, claims)])?, &history)
    };
    let hung = explain(CampaignCause::Transfer(1), DiskFault::HANG_MS);
    assert!(hung.unwrap().starts_with("Node 1's disk was hanging"));
    assert_eq!(explain(CampaignCause::Transfer(1), 200.0), None);
    assert_eq!(explain(CampaignCause::Timeout, DiskFault::HANG_MS), None);
}
