//! The parts of a diagnosis that depend on the archive.

use model::archive::{ArchiveState, ArchiveStatus, RestoreStep};
use model::{Code, NodeStatus};

use super::facts::Facts;
use super::{Badge, Claim, Help, Observation, Summary};

impl Facts<'_> {
    /// The archive refuses the nodes: it is ahead of them, or a restore has yet to start the new ones.
    pub fn shut_out(&self) -> Option<Summary> {
        let archive = self.archive?;
        let is_restoring = archive
            .restore
            .as_ref()
            .is_some_and(|restore| restore.step < RestoreStep::Start);
        if !is_restoring && !archive.is_ahead {
            return None;
        }
        Some(match self.restoring() {
            Some(summary) => summary.with(Some(Help::Restore), None),
            None => self.needs_archive(archive),
        })
    }

    /// A restore lasts until its nodes have a leader.
    pub fn restoring(&self) -> Option<Summary> {
        let archive = self
            .archive
            .filter(|archive| archive.state == ArchiveState::Complete)?;
        let ids = archive.restore.as_ref()?.nodes.clone();
        Some(Summary::of_page(
            Badge::Restoring,
            Observation::Restoring { ids },
        ))
    }

    /// The past has no archive, but a leader's problem with it is recorded.
    pub fn waiting_for_archive(&self, leader: &NodeStatus) -> Option<Summary> {
        let waiting =
            |problem| Summary::of_page(Badge::Waiting, Observation::ArchiveFails(problem));
        if self
            .archive
            .is_some_and(|archive| archive.state == ArchiveState::Broken)
        {
            return Some(waiting(None).with(Some(Help::RepairArchive), None));
        }
        (leader.problem_code == Some(Code::ArchiveFailed))
            .then(|| waiting(Some(leader.problem.clone())))
    }

    /// Says that the leader fills a lost archive again, or why it doesn't.
    pub fn refill(&self) -> Option<Claim> {
        match self.archive?.state {
            ArchiveState::Complete => None,
            ArchiveState::Newer => Some(Claim::Page(Observation::Archive(ArchiveState::Newer))),
            state => Some(Claim::Page(Observation::ArchiveRefills(state))),
        }
    }

    /// The nodes can't go on.
    pub fn needs_archive(&self, archive: &ArchiveStatus) -> Summary {
        let mut claims = self.absences();
        claims.extend(
            archive
                .is_ahead
                .then_some(Claim::Page(Observation::ArchiveIsAhead)),
        );
        claims.push(Claim::Page(Observation::Archive(archive.state)));
        let help = match archive.state {
            ArchiveState::Complete => {
                let has_survivors = self.status.survivors().is_some_and(|ids| !ids.is_empty());
                claims.extend(has_survivors.then_some(Claim::Page(Observation::ReplacesAll)));
                Help::Restore
            }
            ArchiveState::Broken => Help::RepairArchive,
            ArchiveState::Newer => return Summary::new(Badge::NoQuorum, claims),
            _ => {
                claims.push(Claim::MajorityLost(self.left()));
                Help::Continue(self.left())
            }
        };
        let badge = if archive.is_ahead {
            Badge::Waiting
        } else {
            Badge::NoQuorum
        };
        Summary::new(badge, claims).with(Some(help), None)
    }
}
