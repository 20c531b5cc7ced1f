//! Breaks simulated clusters of real nodes in every combination, and then takes only the steps that the header offers.

use std::collections::BTreeMap;

use tabraft::kv::{NO_SESSION, Op};
use tabraft::wire::{Answer, Ask};

use self::Fault::*;
use model::archive::{ArchiveState, ArchiveStatus};
use model::cluster::membership::simulated_tab::Tab;
use model::cluster::membership::{Goal, TIMEOUT_MS};
use model::recording::point::Ending;
use model::{ApiError, Code, FaultyLink, LinkFault, State};
use view_model::summary::{Badge, Claim, Faults, Help, Summary, diagnose};

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    Sound,
    Paused,
    Crashed,
    TabClosed,
    FullDisk,
    Wiped,
    /// Nobody knows until the node tries to start.
    Damaged,
}

const FAULTS: [Fault; 7] = [Sound, Paused, Crashed, TabClosed, FullDisk, Wiped, Damaged];

/// Whether the link from one place to another is cut. The leader has place 0.
const CUTS: [fn(usize, usize) -> bool; 5] = [
    |_, _| false,
    |from, to| from == 0 || to == 0,
    |from, to| from % 2 != to % 2,
    |_, to| to == 0,
    |_, _| true,
];

const ARCHIVES: [Option<ArchiveState>; 4] = [
    None,
    Some(ArchiveState::Complete),
    Some(ArchiveState::Broken),
    Some(ArchiveState::Damaged),
];

struct Run {
    tab: Tab,
    faults: BTreeMap<u64, Fault>,
    archive: Option<ArchiveStatus>,
}

impl Run {
    /// The first fault is the leader's. The write before them is on as few disks as possible.
    fn new(
        seed: u64,
        faults: &[Fault],
        is_cut: fn(usize, usize) -> bool,
        archive: Option<ArchiveState>,
    ) -> Self {
        let mut tab = Tab::new(seed, faults.len() as u64);
        let (leader, mut ids) = (tab.cluster.leader().unwrap(), tab.cluster.members());
        ids.sort_by_key(|id| *id != leader);
        tab.world
            .network
            .partition(&[leader], &ids[1..ids.len().div_ceil(2)]);
        let op = Op::Put {
            key: "k".into(),
            value: "saved".into(),
        };
        tab.ask(
            leader,
            Ask::Write {
                session: NO_SESSION,
                seq: 0,
                answered_below: 0,
                op,
            },
            2_000.0,
        )
        .unwrap();
        tab.world.network.heal();
        for (place, (&id, fault)) in ids.iter().zip(faults).enumerate() {
            for other in (0..ids.len()).filter(|other| *other != place && is_cut(place, *other)) {
                tab.world.network.cut(id, ids[other]);
            }
            match fault {
                Sound => {}
                Paused => tab.world.pause(id),
                _ => tab.world.crash(id, false),
            }
            match fault {
                FullDisk => tab
                    .cluster
                    .on_ended(id, Some(ApiError::new(Code::StorageFull, ""))),
                Wiped => tab.cluster.forget_node(id),
                _ => {}
            }
        }
        Self {
            tab,
            archive: archive.map(|state| ArchiveStatus {
                state,
                ..ArchiveStatus::default()
            }),
            faults: ids.into_iter().zip(faults.iter().copied()).collect(),
        }
    }

    fn has(&self, id: u64, fault: Fault) -> bool {
        self.faults.get(&id) == Some(&fault)
    }

    fn summary(&self) -> Summary {
        let mut status = self.tab.cluster.status("", &[]);
        status.mark_wiped(|id| self.has(id, Wiped));
        status
            .nodes
            .iter_mut()
            .filter(|node| self.has(node.id, Paused))
            .for_each(|node| node.state = State::Paused);
        let links = Vec::from_iter(self.tab.world.network.cuts().map(|(from, to)| FaultyLink {
            from,
            to,
            fault: LinkFault::CUT,
        }));
        let ending = |id| {
            if self.has(id, TabClosed) {
                Ending::TabClosed
            } else {
                Ending::Crashed
            }
        };
        diagnose(
            &status,
            &Faults {
                archive: self.archive.as_ref(),
                links: &links,
                ending: &ending,
                starting: &[],
            },
        )
    }

    fn start(&mut self, id: u64) {
        if self.has(id, Wiped) || self.has(id, Damaged) {
            return self
                .tab
                .cluster
                .on_ended(id, Some(ApiError::new(Code::Damaged, "")));
        }
        assert!(!self.tab.cluster.is_running(id));
        self.faults.remove(&id);
        self.tab.cluster.forget_failure(id);
        self.tab.world.start(id);
    }

    fn complete_archive(&mut self) {
        self.archive.as_mut().unwrap().state = ArchiveState::Complete;
    }

    fn follow_header(&mut self) -> Result<(), String> {
        let size = self.faults.len();
        let is_majority_lost = 2 * self
            .faults
            .values()
            .filter(|fault| matches!(fault, Wiped | Damaged))
            .count()
            >= size;
        for _ in 0..40 {
            self.tab.wait(500);
            let summary = self.summary();
            let check = |is_right: bool, what: &str| {
                is_right.then_some(()).ok_or(format!("{what}: {summary:?}"))
            };
            let archive = self.archive.as_ref().map(|archive| archive.state);
            match summary.help {
                Some(Help::Start(id) | Help::Reopen(id) | Help::OpenWindow(id)) => self.start(id),
                Some(Help::StartAll) => self
                    .tab
                    .cluster
                    .startable(&[State::Stopped, State::Failed])
                    .into_iter()
                    .for_each(|id| self.start(id)),
                Some(Help::Resume(id)) => {
                    self.faults.remove(&id);
                    self.tab.world.resume(id);
                }
                Some(Help::Heal) => self.tab.world.network.heal(),
                Some(Help::Replace(id)) => {
                    _ = self
                        .tab
                        .change(Goal::Replace(id), TIMEOUT_MS)
                        .map_err(|error| error.message)?
                }
                Some(Help::Reload) => check(false, "all nodes are of this build")?,
                Some(Help::ClearLinks) => check(false, "no link is slow")?,
                Some(Help::RepairArchive) => {
                    check(archive == Some(ArchiveState::Broken), "it isn't broken")?;
                    self.complete_archive();
                }
                // The tests of the archive cover what follows.
                Some(Help::Restore) => {
                    let is_accepted = archive == Some(ArchiveState::Complete)
                        && self.tab.cluster.survivors().is_some();
                    return check(is_majority_lost && is_accepted, "the restore would fail");
                }
                Some(Help::CrashAndStart(_) | Help::RepairDisks(_)) => {
                    check(false, "no disk hangs")?
                }
                // What follows is a new cluster, which the browser case `lost_majority` covers.
                Some(Help::Continue(left)) => {
                    let is_archived =
                        matches!(archive, Some(ArchiveState::Complete | ArchiveState::Broken));
                    check(
                        is_majority_lost && !is_archived,
                        "it risks writes without need",
                    )?;
                    check(
                        self.tab.cluster.survivors().is_some(),
                        "the call would be refused",
                    )?;
                    return check(
                        summary.claims.contains(&Claim::MajorityLost(left)),
                        "there is no warning",
                    );
                }
                // A leader fills it, if it can commit.
                None if archive == Some(ArchiveState::Damaged)
                    && summary.badge == Badge::Degraded =>
                {
                    let read = self.tab.read(self.tab.cluster.leader().unwrap(), 2_000.0);
                    check(read.is_ok(), "no leader can fill the archive")?;
                    self.complete_archive();
                }
                None if summary.badge == Badge::Healthy => {
                    check(
                        self.tab.cluster.voters().len() == size,
                        "a voter is missing",
                    )?;
                    let read = self.tab.read(self.tab.cluster.leader().unwrap(), 2_000.0);
                    return check(
                        read == Ok(Answer::Value(Some("saved".into()))),
                        "the write is lost",
                    );
                }
                None => check(summary.badge == Badge::Electing, "nothing is offered")?,
            }
        }
        Err(format!("the steps don't end: {:?}", self.summary()))
    }
}

/// Followers are interchangeable, so their faults come in one order only.
fn combinations(nodes: usize) -> Vec<Vec<Fault>> {
    if nodes == 0 {
        return vec![vec![]];
    }
    let longer = |faults: Vec<Fault>| FAULTS.map(|next| [&faults[..], &[next]].concat());
    combinations(nodes - 1)
        .into_iter()
        .flat_map(longer)
        .filter(|faults| faults[1..].is_sorted_by_key(|fault| *fault as u8))
        .collect()
}

/// With four and five nodes, the kinds of cuts take turns, unless `ALL_CUTS` is set. From three nodes on, the archives do.
#[test]
fn the_offered_steps_lead_back() {
    let has_all_cuts = std::env::var_os("ALL_CUTS").is_some();
    for (seed, faults) in (0..).zip((1..=5).flat_map(combinations)) {
        for (cuts, is_cut) in CUTS.into_iter().enumerate() {
            if faults.len() > 3 && !has_all_cuts && cuts != seed as usize % CUTS.len() {
                continue;
            }
            for (number, archive) in ARCHIVES.into_iter().enumerate() {
                if faults.len() < 3 || number == (seed as usize + cuts) % ARCHIVES.len() {
                    assert_eq!(
                        Run::new(seed, &faults, is_cut, archive).follow_header(),
                        Ok(()),
                        "{faults:?} with cuts {cuts} and {archive:?}"
                    );
                }
            }
        }
    }
}
