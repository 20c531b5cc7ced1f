//! Adds the faults that people have injected into disks.

use std::collections::BTreeMap;

use super::{Badge, Claim, Help, Observation, Summary};
use model::{DiskFaultKind, Status};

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
        let damage = (!damaged.is_empty()).then_some(Observation::UnreadDamage { ids: damaged });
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
