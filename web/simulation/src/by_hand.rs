//! With the paper's rules, people move the cluster by hand, and think only of messages and timeouts. So what
//! they cause doesn't wait for a disk, or for a client's request to travel.

use std::ops::RangeInclusive;

use tabraft::node::Input;
use tabraft::sim::agenda::Happening;
use tabraft::sim::meddling::Meddling;
use tabraft::wire::{Envelope, NodeId};

use super::stage::Stage;
use model::settings::change::Conditions;

/// How long messages take. In a browser it is less, but then hardly any would be on their way at a given moment.
const DELAY_MS: RangeInclusive<u64> = 2..=8;
/// The same with the paper's rules. An answer still comes before the next heartbeat.
const PAPER_DELAY_MS: RangeInclusive<u64> = 15..=20;

impl Stage {
    pub(super) fn conditions(&self) -> Conditions {
        Conditions {
            rules: self.world.rules(),
            tick_ms: self
                .world
                .tick_ms()
                .map_or(self.begin.start.tick_ms, |ms| ms as u32),
            disk_handover: self.disk_handover,
        }
    }

    pub(super) fn set_conditions(
        &mut self,
        Conditions {
            rules,
            tick_ms,
            disk_handover,
        }: Conditions,
    ) {
        self.disk_handover = disk_handover;
        self.world.set_disk_handover(disk_handover);
        self.world.set_rules(rules);
        self.world.set_tick_ms(tick_ms.into());
        self.world.network.weather.delay_ms = if rules.is_paper {
            PAPER_DELAY_MS
        } else {
            DELAY_MS
        };
    }

    pub(super) fn deliver_request(&mut self, to: NodeId, envelope: Envelope) {
        let arrival = Happening::Arrive {
            to: tabraft::wire::Address::Node(to),
            bytes: envelope.encode(),
            sent_at: self.world.agenda.now(),
        };
        self.record_arrival(&arrival, model::recording::point::What::Received);
        self.world.input(to, Input::Receive(envelope));
        self.finish_writes(to);
    }

    /// Completes a node's disk writes, unless somebody has made its disk slow.
    pub(super) fn finish_writes(&mut self, node: NodeId) {
        let is_fast = self
            .world
            .hosts
            .get(&node)
            .is_some_and(|host| host.disk.delay_ms == 0);
        if !self.world.rules().is_paper || !is_fast {
            return;
        }
        self.record(None);
        loop {
            let write =
                self.world.agenda.coming().find(
                    |(.., event)| matches!(event, Happening::Written { id, .. } if *id == node),
                );
            let Some((id, event)) = write.map(|(_, id, event)| (id, event.clone())) else {
                return;
            };
            self.meddle(id, &event, Meddling::Now);
        }
    }
}
