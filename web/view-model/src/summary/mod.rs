//! Sums up the cluster in a few [`Claim`]s: its state, the reason, and what helps.

mod archive;
mod claim;
mod diagnosis;
mod disks;
pub(crate) mod facts;
mod failures;
mod links;
pub mod loss;
pub mod machines;

pub use self::claim::{Absence, Claim, Hint, Left, Observation};
use self::facts::Facts;
use model::archive::ArchiveStatus;
use model::recording::point::Ending;
use model::{FaultyLink, NodeStatus, Role, State, Status};

/// The state of the whole cluster in one word.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Badge {
    /// Too few nodes have reported to this page yet.
    Starting,
    /// Every member is running and reaches the leader.
    Healthy,
    /// The leader reaches a quorum, but not every member.
    Degraded,
    /// A quorum could elect a leader, but hasn't yet.
    Electing,
    /// No leader has a majority, and none can be elected.
    NoQuorum,
    /// Raft works, but replies wait for the archive.
    Waiting,
    /// New nodes are being made from the archive.
    Restoring,
    /// A simulated cluster has broken a promise of Raft.
    Broken,
    /// This is the run of another program.
    Recorded,
    /// This page can't reach the cluster, which may be well.
    Offline,
}

impl Badge {
    pub fn word(self) -> &'static str {
        match self {
            Self::Starting => "Starting",
            Self::Healthy => "Healthy",
            Self::Degraded => "Degraded",
            Self::Electing => "Electing",
            Self::NoQuorum => "No majority",
            Self::Waiting => "Waiting",
            Self::Restoring => "Restoring",
            Self::Broken => "Broken",
            Self::Recorded => "Recorded",
            Self::Offline => "Offline",
        }
    }
}

/// The action that helps most.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Help {
    Start(u64),
    /// Starts all nodes that can come back.
    StartAll,
    /// Opens a new tab for a node whose own has ended.
    Reopen(u64),
    OpenWindow(u64),
    /// Makes a running node open and read its disk again.
    CrashAndStart(u64),
    /// Adds a new node in place of one whose data is lost or damaged.
    Replace(u64),
    Resume(u64),
    Heal,
    /// Sets the delay and the loss of all links to 0.
    ClearLinks,
    /// Lets new nodes continue with what is left, because too few voters have their data.
    Continue(Left),
    /// Makes new nodes from the archive.
    Restore,
    RepairArchive,
    /// Removes the injected faults of all disks. It has the node's id if only one disk has a fault.
    RepairDisks(Option<u64>),
    /// Reloads this tab, because its workers come from another build.
    Reload,
}

impl Help {
    /// The label of its button.
    pub fn label(self) -> String {
        match self {
            Self::Start(id) | Self::CrashAndStart(id) => format!("Restart node {id}"),
            Self::Reopen(id) => format!("Reopen node {id}'s tab"),
            Self::OpenWindow(id) => format!("Open node {id}"),
            Self::Replace(id) => format!("Replace node {id}"),
            Self::StartAll => "Restart the nodes".to_owned(),
            Self::Resume(id) => format!("Resume node {id}"),
            Self::Heal => "Heal all links".to_owned(),
            Self::ClearLinks => "Remove delay and loss".to_owned(),
            Self::Restore => "Restore from the archive".to_owned(),
            Self::RepairArchive => "Repair the archive".to_owned(),
            Self::Reload => "Reload the page".to_owned(),
            Self::RepairDisks(Some(id)) => format!("Repair node {id}'s disk"),
            Self::RepairDisks(None) => "Repair the disks".to_owned(),
            Self::Continue(Left::Data) => "Continue anyway…".to_owned(),
            Self::Continue(Left::Nothing) => "Start empty nodes…".to_owned(),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    pub badge: Badge,
    pub claims: Vec<Claim>,
    pub help: Option<Help>,
    pub hint: Option<Hint>,
}

impl Summary {
    fn new(badge: Badge, claims: Vec<Claim>) -> Self {
        Self {
            badge,
            claims,
            help: None,
            hint: None,
        }
    }

    pub fn of_page(badge: Badge, observation: Observation) -> Self {
        Self::new(badge, vec![Claim::Page(observation)])
    }

    fn with(self, help: Option<Help>, hint: Option<Hint>) -> Self {
        Self { help, hint, ..self }
    }

    /// Leaves out what only a live cluster in tabs can do.
    pub fn without_tabs(mut self) -> Self {
        self.claims
            .retain(|claim| !matches!(claim, Claim::MajorityLost(_)));
        self.help = match self.help {
            Some(Help::Reopen(id)) => Some(Help::Start(id)),
            Some(Help::Continue(_)) => None,
            other => other,
        };
        self
    }

    /// The sentences that follow the badge's word.
    pub fn text(&self) -> String {
        // While all is well, the term is only on the cards.
        if let (Badge::Healthy, [Claim::Leads { node, .. }]) = (self.badge, &self.claims[..]) {
            return format!("Node {node} is the leader.");
        }
        Vec::from_iter(self.claims.iter().map(Claim::sentence)).join(" ")
    }
}

/// What the page knows about the cluster, besides what its nodes report.
pub struct Faults<'a> {
    /// The one-way links that don't work properly.
    pub links: &'a [FaultyLink],
    /// Why a node has ended.
    pub ending: &'a dyn Fn(u64) -> Ending,
    /// The nodes that are being started.
    pub starting: &'a [u64],
    /// `None` if the cluster has no archive, and in the past.
    pub archive: Option<&'a ArchiveStatus>,
}

/// Describes the state of the cluster.
pub fn describe(status: &Status, faults: &Faults<'_>) -> Summary {
    let has_reported = |node: &NodeStatus| {
        node.state != State::Stopped || node.term > 0 || node.epoch > 0 || !node.problem.is_empty()
    };
    if !status.nodes.iter().any(has_reported) {
        let facts = Facts::new(status, faults);
        return facts
            .shut_out()
            .unwrap_or_else(|| facts.starting(Observation::NoReports));
    }
    diagnose(status, faults)
}

/// The same for a page that no longer expects first reports.
pub fn diagnose(status: &Status, faults: &Faults<'_>) -> Summary {
    let facts = Facts::new(status, faults);
    let mut summary = facts.diagnose(faults.starting);
    if matches!(summary.badge, Badge::Degraded | Badge::NoQuorum) {
        summary.help = summary.help.or_else(|| facts.other_help());
    }
    if matches!(summary.badge, Badge::Degraded | Badge::Electing) {
        summary.claims.extend(facts.flapping(&summary.claims));
    }
    summary.add_failure(status);
    summary.add_disk_faults(status);
    summary.help = summary.help.and_then(|help| facts.sparing_majority(help));
    summary
}

/// Describes the run of another program. Its lines say who leads, but not whether the nodes are well.
pub fn from_trace(status: &Status) -> Summary {
    let leads = |node: &&NodeStatus| node.state == State::Running && node.role == Role::Leader;
    let claim = |node: &NodeStatus| {
        Claim::Page(Observation::ReportedLeader {
            node: node.id,
            term: node.term,
        })
    };
    let claims = Vec::from_iter(status.nodes.iter().filter(leads).map(claim));
    if claims.is_empty() {
        return Summary::of_page(Badge::Recorded, Observation::NoReportedLeader);
    }
    Summary::new(Badge::Recorded, claims)
}

#[cfg(test)]
mod tests;
