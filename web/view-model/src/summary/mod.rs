//! Sums up the cluster in one sentence: its state, the reason, and what helps.

mod facts;
pub mod machines;
mod sentences;
mod words;

use self::facts::Facts;
use crate::text::node_names::name;
use model::{Code, FaultyLink, NodeStatus, Role, State, Status};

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
    Resume(u64),
    Heal,
    /// Continues with this node's data, or with none, because too few others have theirs.
    Continue(Option<u64>),
}

impl Help {
    /// The label of its button.
    pub fn label(self) -> String {
        match self {
            Self::Start(id) => format!("Start node {id}"),
            Self::StartAll => "Start all nodes".to_owned(),
            Self::Resume(id) => format!("Resume node {id}"),
            Self::Heal => "Heal all links".to_owned(),
            Self::Continue(Some(_)) => "Continue".to_owned(),
            Self::Continue(None) => "Begin anew".to_owned(),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    pub badge: Badge,
    /// The reason and what helps, to follow the badge's word.
    pub text: String,
    pub help: Option<Help>,
    /// The next thing worth trying, to follow "Try: ". Empty if there is none.
    pub hint: String,
    /// The experiment that guides through it.
    pub guide: Option<&'static str>,
}

impl Summary {
    fn new(badge: Badge, text: impl Into<String>) -> Self {
        Self {
            badge,
            text: text.into(),
            help: None,
            hint: String::new(),
            guide: None,
        }
    }

    /// Raises no alarm if the nodes that this tab is starting will make a majority.
    pub fn while_starting(self, status: &Status, starting: &[u64]) -> Self {
        let (mut running, mut coming) = (0, 0);
        for node in status
            .nodes
            .iter()
            .filter(|node| node.member && node.role != Role::Learner)
        {
            running += u64::from(node.state == State::Running);
            coming += u64::from(starting.contains(&node.id) && node.state == State::Stopped);
        }
        if self.badge == Badge::NoQuorum
            && running < status.quorum
            && running + coming >= status.quorum
        {
            return Self::new(Badge::Starting, "This tab is starting its nodes.");
        }
        self
    }

    fn with_help(self, help: Option<Help>) -> Self {
        Self { help, ..self }
    }

    fn with_hint(self, hint: String) -> Self {
        Self { hint, ..self }
    }
}

/// What is wrong in the cluster, besides what its nodes report.
#[derive(Clone, Copy, Debug)]
pub struct Faults<'a> {
    /// The one-way links that don't work properly.
    pub links: &'a [FaultyLink],
    /// The nodes that don't run because they have crashed, as far as this page knows.
    pub crashed: &'a [u64],
    /// Those whose tabs were closed.
    pub closed: &'a [u64],
}

/// Describes the state of the cluster.
pub fn sentence(status: &Status, faults: &Faults<'_>) -> Summary {
    // The map has no links to a node that has left, and the cluster doesn't need them.
    let is_member = |id: u64| {
        status
            .nodes
            .iter()
            .any(|node| node.id == id && (node.member || node.is_hosted()))
    };
    let mut links = faults.links.to_vec();
    links.retain(|link| is_member(link.from) && is_member(link.to));
    let mut summary = state_of(
        status,
        &Faults {
            links: &links,
            ..*faults
        },
    );
    // No button brings back a device that is away.
    let can_start = |node: &&NodeStatus| {
        node.state != State::Running && node.problem_code != Some(Code::Unreachable)
    };
    let mut down = status.nodes.iter().filter(can_start);
    let helps = match summary.help {
        Some(Help::Start(id)) => down.any(|node| node.id == id),
        Some(Help::StartAll) => down.next().is_some(),
        _ => true,
    };
    if !helps {
        (summary.help, summary.hint) = (None, String::new());
    }
    summary
}

fn state_of(status: &Status, faults: &Faults<'_>) -> Summary {
    let facts = Facts::new(status, faults);
    let heard_of = status
        .nodes
        .iter()
        .any(|n| n.state != State::Stopped || n.term > 0 || n.epoch > 0 || !n.problem.is_empty());
    if !heard_of {
        return Summary::new(Badge::Starting, "No node has reported yet.");
    }
    if (facts.running.len() as u64) < facts.quorum {
        return facts.led_by_old_voters().unwrap_or_else(|| facts.too_few());
    }
    if facts.widest_group() < facts.quorum {
        return facts.led_by_old_voters().unwrap_or_else(|| facts.torn());
    }
    match facts.leader() {
        Some(leader) => facts.led_by(leader),
        None => facts.leaderless(),
    }
}

/// Describes a simulated cluster after a failed safety check.
pub fn broken() -> Summary {
    Summary::new(Badge::Broken, "A check has failed, so time stands still.")
}

/// Describes a room that this device can't reach.
pub fn offline() -> Summary {
    Summary::new(Badge::Offline, "This device can't see which nodes run.")
}

/// Describes the run of another program. Its lines say who leads, but not whether the nodes are
/// well.
pub fn from_trace(status: &Status) -> Summary {
    let leads = |node: &&NodeStatus| node.state == State::Running && node.role == Role::Leader;
    let leaders = status.nodes.iter().filter(leads);
    let leaders: Vec<String> = leaders
        .map(|node| format!("Node {} leads in term {}.", name(node.id), node.term))
        .collect();
    Summary::new(
        Badge::Recorded,
        match leaders.is_empty() {
            true if status.nodes.iter().any(|node| node.role == Role::Unknown) => {
                "No node says that it leads.".to_owned()
            }
            true => "No node leads.".to_owned(),
            false => leaders.join(" "),
        },
    )
}

#[cfg(test)]
mod tests;
