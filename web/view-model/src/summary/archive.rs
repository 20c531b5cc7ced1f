//! What the status line adds for a cluster with an archive.

use model::archive::{ARCHIVE, ArchiveState, ArchiveStatus, RestoreStep};
use model::{Code, Status};

use super::{Badge, Claim, Help, Observation, Summary};

impl Summary {
    /// The past has no `archive`, but a leader's problem with it is recorded.
    pub fn with_archive(mut self, status: &Status, archive: Option<&ArchiveStatus>) -> Self {
        let state = archive.map_or(ArchiveState::Complete, |archive| archive.state);
        if let Some(archive) = archive {
            let restore = archive.restore.as_ref();
            let is_restoring = restore.is_some_and(|restore| restore.step < RestoreStep::Start);
            let is_starting =
                matches!(self.badge, Badge::Starting | Badge::Electing) && self.help.is_none();
            if let Some(restore) =
                restore.filter(|_| state == ArchiveState::Complete && (is_restoring || is_starting))
            {
                let ids = restore.nodes.clone();
                return Self::of_page(Badge::Restoring, Observation::Restoring { ids })
                    .with(is_restoring.then_some(Help::Restore), None);
            } else if is_restoring || matches!(self.help, Some(Help::Continue(_))) {
                return self.without_majority(archive);
            }
        }
        if !matches!(self.badge, Badge::Healthy | Badge::Degraded) {
            return self;
        }
        let waiting = status
            .node(status.leader)
            .filter(|leader| leader.problem_code == Some(Code::ArchiveFailed));
        if state == ArchiveState::Broken {
            return Self::of_page(Badge::Waiting, Observation::ArchiveFails(None))
                .with(Some(Help::RepairArchive), None);
        } else if let Some(leader) = waiting {
            return Self::of_page(
                Badge::Waiting,
                Observation::ArchiveFails(Some(leader.problem.clone())),
            );
        } else if state != ArchiveState::Complete {
            self.badge = Badge::Degraded;
            self.claims
                .push(Claim::Page(Observation::ArchiveRefills(state)));
        }
        self
    }

    fn without_majority(mut self, archive: &ArchiveStatus) -> Self {
        self.claims
            .retain(|claim| matches!(claim, Claim::Absent { .. }));
        self.claims
            .push(Claim::Page(Observation::Archive(archive.state)));
        if let (ArchiveState::Complete, Some(Help::Continue(Some(_)))) = (archive.state, self.help)
        {
            self.claims.push(Claim::Page(Observation::ReplacesAll));
        }
        let help = match (archive.state, self.help) {
            (ArchiveState::Complete, _) => Help::Restore,
            (ArchiveState::Broken, _) => Help::RepairArchive,
            (_, Some(help @ Help::Continue(Some(_)))) => help,
            _ => Help::Continue(archive.has_remains.then_some(ARCHIVE)),
        };
        if let Help::Continue(newest) = help {
            self.claims.push(Claim::MajorityLost { newest });
        }
        Self::new(Badge::NoQuorum, self.claims).with(Some(help), None)
    }
}

#[cfg(test)]
mod tests {
    use super::ArchiveState::{Broken, Complete, Damaged, Empty, Incomplete};
    use super::*;

    #[test]
    fn only_a_complete_archive_is_restored_and_any_loss_is_announced() {
        for (state, has_remains, newest, help) in [
            (Complete, false, None, Help::Restore),
            (Complete, false, Some(2), Help::Restore),
            (Broken, false, Some(2), Help::RepairArchive),
            (Empty, false, None, Help::Continue(None)),
            (Incomplete, true, Some(2), Help::Continue(Some(2))),
            (Damaged, true, None, Help::Continue(Some(ARCHIVE))),
        ] {
            let lost = Summary::new(Badge::NoQuorum, vec![Claim::MajorityLost { newest }])
                .with(Some(Help::Continue(newest)), None);
            let summary = lost.with_archive(
                &Status::default(),
                Some(&ArchiveStatus {
                    state,
                    has_remains,
                    ..ArchiveStatus::default()
                }),
            );
            let warns = summary
                .claims
                .iter()
                .any(|claim| matches!(claim, Claim::MajorityLost { .. }));
            assert_eq!(
                (summary.help, warns),
                (Some(help), matches!(help, Help::Continue(_)))
            );
        }
    }
}
