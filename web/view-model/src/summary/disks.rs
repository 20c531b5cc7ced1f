//! Adds the faults that people have injected into disks.

use std::collections::BTreeMap;

use super::facts::Facts;
use super::{Badge, Claim, Help, Observation, Summary};
use model::{DiskFaultKind, NodeStatus, Status};

impl Summary {
    pub(super) fn add_disk_faults(&mut self, status: &Status) {
        let mut faulty = BTreeMap::<DiskFaultKind, Vec<u64>>::new();
        for node in status
            .nodes
            .iter()
            .filter(|node| node.member && node.is_hosted())
        {
            if let Some(kind) = node.disk_fault.kind() {
                faulty.entry(kind).or_default().push(node.id);
            }
        }
        let all = Vec::from_iter(faulty.values().flatten().copied());
        let damaged = status.ids(|node| node.member && node.as_of.has_unread_damage);
        let repair = match (all.len(), damaged.first()) {
            (0, None) => return,
            (0, Some(id)) => Help::CrashAndStart(*id),
            (count, _) => Help::RepairDisks((count == 1).then(|| all[0])),
        };
        self.claims.retain(|claim| match claim {
            Claim::StuckDisks { ids } => ids.iter().any(|id| !all.contains(id)),
            // A voter with such a disk can't be counted on.
            Claim::Spare(_) => all.is_empty(),
            _ => true,
        });
        let faults = faulty
            .into_iter()
            .map(|(kind, ids)| Observation::DiskFault { ids, kind });
        let others = status.ids(|node| !node.has_lost_its_disk() && !damaged.contains(&node.id));
        let damage = (!damaged.is_empty()).then(|| Observation::UnreadDamage {
            ids: damaged,
            is_needed: !status.newest_quorum().is_majority(&others),
        });
        self.claims.extend(faults.chain(damage).map(Claim::Page));
        if self.badge == Badge::Healthy {
            self.badge = Badge::Degraded;
        }
        if self.badge == Badge::Degraded && !all.is_empty() && !status.has_working_majority() {
            self.claims.push(Claim::Page(Observation::TooFewDisks));
        }
        // A replacement needs disks that work.
        let comes_first =
            !all.is_empty() && matches!(self.help, Some(Help::CrashAndStart(_) | Help::Replace(_)));
        if self.help.is_none() || comes_first {
            self.help = Some(repair);
        }
    }
}

impl Facts<'_> {
    /// A node with a damaged disk works only until it restarts. If the majority needs it, it is replaced instead, while
    /// it still runs. That must wait until all members run, and an earlier replacement has ended.
    pub fn sparing_majority(&self, help: Help) -> Option<Help> {
        let Help::CrashAndStart(id) = help else {
            return Some(help);
        };
        let node = self.status.node(id);
        let is_damaged = node.is_some_and(|node| node.as_of.has_unread_damage);
        let others = self.running_ids(|node| node.id != id);
        // A voter that hasn't applied a promotion yet doesn't count the new voter.
        let can_do_without =
            |voter: &&NodeStatus| self.status.quorum_of(voter.id).is_majority(&others);
        if !is_damaged || self.running.iter().all(can_do_without) {
            return Some(help);
        }
        let is_settled =
            |voter: &&NodeStatus| voter.learners.is_empty() && voter.outgoing.is_empty();
        let can_replace = self.leader().is_some()
            && self.absent.is_empty()
            && self.running.len() > 1
            && self.running.iter().all(is_settled);
        can_replace.then_some(Help::Replace(id))
    }
}
