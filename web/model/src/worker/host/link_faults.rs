//! Applies the injected faults of a node's outgoing links. They never affect messages to clients.

use fastrand::Rng;
use tabraft::wire::{Address, NodeId};

use crate::{FaultyLink, LinkFault};

pub struct LinkFaults {
    pub from: NodeId,
    /// Those of the whole cluster, from [`FaultyLink::join`].
    pub links: Vec<FaultyLink>,
}

impl LinkFaults {
    /// Decides the fate of a message, and returns the delay of each copy to send. A lost message has no copy, and a
    /// duplicated one has two. The delay is `None` on a link without a fault.
    pub fn copies(
        &self,
        to: Address,
        unix_ms: f64,
        random: &mut Rng,
    ) -> impl ExactSizeIterator<Item = Option<f64>> + use<> {
        let fault = match to {
            Address::Node(to) => FaultyLink::in_force(&self.links, self.from, to).at(unix_ms),
            Address::Client(_) => LinkFault::default(),
        };
        if fault == LinkFault::default() {
            return [None; 2].into_iter().take(1);
        }
        let mut happens = |percent| random.f64() * 100.0 < percent;
        let count = if happens(fault.loss_pct) {
            0
        } else {
            1 + usize::from(happens(fault.duplicate_pct))
        };
        let mut delay = || Some(fault.delay_ms + fault.jitter_ms * random.f64());
        [delay(), delay()].into_iter().take(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn copies(fault: LinkFault, to: Address) -> Vec<Option<f64>> {
        copies_at(0.0, fault, to)
    }

    fn copies_at(unix_ms: f64, fault: LinkFault, to: Address) -> Vec<Option<f64>> {
        let (from, links) = (
            1,
            vec![FaultyLink {
                from: 1,
                to: 2,
                fault,
            }],
        );
        Vec::from_iter(LinkFaults { from, links }.copies(to, unix_ms, &mut Rng::with_seed(1)))
    }

    #[test]
    fn a_fault_affects_only_its_link() {
        assert_eq!(copies(LinkFault::CUT, Address::Node(2)), []);
        assert_eq!(copies(LinkFault::CUT, Address::Node(3)), [None]);
        assert_eq!(copies(LinkFault::CUT, Address::Client(2)), [None]);
    }

    #[test]
    fn a_flapping_link_loses_messages_only_while_it_is_down() {
        let fault = LinkFault::flapping(crate::Flapping::USUAL.since(1_000));
        let copies = |unix_ms| copies_at(unix_ms, fault, Address::Node(2));
        assert_eq!(
            [1_000.0, 2_999.0, 3_000.0, 5_000.0].map(copies),
            [vec![], vec![], vec![None], vec![]]
        );
    }

    #[test]
    fn each_copy_has_its_own_jitter() {
        let fault = LinkFault {
            duplicate_pct: 100.0,
            delay_ms: 30.0,
            jitter_ms: 10.0,
            ..LinkFault::default()
        };
        let [Some(first), Some(second)] = copies(fault, Address::Node(2))[..] else {
            panic!("there must be two delayed copies");
        };
        assert_ne!(first, second);
        assert!([first, second].iter().all(|ms| (30.0..40.0).contains(ms)));
    }
}
