//! What a replay can say, and the words for it.

use tabraft::node::Refused;
use tabraft::node::facts::CampaignCause;

use crate::text::node_names::{are, nodes, with_verb};
use model::recording::point::Ending;
use model::recording::refusal;

#[derive(Clone, Debug, PartialEq)]
pub enum Claim {
    LeaderLost {
        node: u64,
        how: Loss,
    },
    /// Why a node began its campaign for a term.
    Cause {
        node: u64,
        term: u64,
        cause: CampaignCause,
    },
    /// The first of the terms whose campaigns are left out.
    SkipsFrom(u64),
    /// A voter was started or resumed during the election.
    Returns(u64),
    /// Just before, no node reached a majority.
    MajorityReturns,
    /// These nodes are in pre-vote when another node begins the campaign that the replay follows.
    AlsoAsking(Vec<u64>),
    Salvages {
        node: u64,
        leader: u64,
    },
    PreVote {
        node: u64,
        term: u64,
    },
    Campaigns {
        node: u64,
        term: u64,
    },
    RequestsVotes {
        node: u64,
        term: u64,
    },
    Votes {
        voters: Vec<u64>,
        node: u64,
        term: u64,
    },
    Refuses {
        node: u64,
        refused: Refused,
    },
    Loses {
        rivals: Vec<u64>,
        term: u64,
    },
    SplitVote {
        rivals: Vec<u64>,
        term: u64,
    },
    /// These nodes are a majority of this many voters.
    Majority {
        ids: Vec<u64>,
        voters: usize,
    },
    Wins {
        node: u64,
        term: u64,
    },
    Appends {
        node: u64,
        term: u64,
    },
    Sends {
        node: u64,
        index: u64,
        to: Vec<u64>,
    },
    MessageLost {
        to: Vec<u64>,
    },
    SendsLater {
        to: Vec<u64>,
    },
    Stored {
        ids: Vec<u64>,
    },
    Committed,
    Replies {
        node: u64,
    },
    LearnCommit {
        ids: Vec<u64>,
    },
}

/// How a cluster has lost its leader.
#[derive(Clone, Debug, PartialEq)]
pub enum Loss {
    Ended(Ending),
    Paused,
    /// In at least one direction.
    CutFrom(Vec<u64>),
    /// A follower that it needed has ended or was paused.
    NoMajority,
}

impl Claim {
    pub fn sentence(&self) -> String {
        match self {
            Self::LeaderLost { node, how } => {
                let fate = match how {
                    Loss::Ended(Ending::Crashed) => "crashes",
                    Loss::Ended(Ending::TabClosed) => "crashes with its tab",
                    Loss::Ended(_) => "goes down",
                    Loss::Paused => "is paused",
                    Loss::NoMajority => "loses its majority",
                    Loss::CutFrom(others) => &format!("is cut off from {}", nodes(others)),
                };
                format!("Node {node}, the leader, {fate}.")
            }
            Self::Cause { node, cause, .. } => match cause {
                CampaignCause::Timeout => {
                    format!("Node {node} hears from no leader until its election timeout ends.")
                }
                CampaignCause::Host => {
                    format!("To save time, tabraft tells node {node} to start an election.")
                }
                CampaignCause::Transfer(leader) => {
                    format!("Node {leader} has asked node {node} to take over.")
                }
                CampaignCause::Succession(leader) => format!(
                    "Node {node} skips its election timeout: tabraft tells it that node {leader} is gone."
                ),
            },
            Self::SkipsFrom(term) => {
                format!("This replay skips earlier attempts, which began in term {term}.")
            }
            Self::Returns(node) => format!("Node {node} starts running."),
            Self::MajorityReturns => "A majority can vote again.".to_owned(),
            Self::AlsoAsking(ids) => {
                are(ids, "already looking for votes, so far without a majority.")
            }
            Self::Salvages { node, leader } => {
                format!("Node {node} reads missing entries from node {leader}'s disk.")
            }
            Self::PreVote { node, .. } => {
                format!("Node {node} asks the others whether they would vote for it (pre-vote).")
            }
            Self::Campaigns { node, term } => {
                format!("Node {node} starts term {term} and votes for itself.")
            }
            Self::RequestsVotes { .. } => "It asks for votes.".to_owned(),
            Self::Votes { voters, node, .. } => {
                format!("{} for node {node}.", with_verb(voters, "votes", "vote"))
            }
            Self::Refuses { node, refused } => format!(
                "Node {node} refuses the request of term {}: {}.",
                refused.term,
                refusal::reason(*node, refused)
            ),
            Self::Loses { rivals, term } => {
                format!("{} win term {term}.", with_verb(rivals, "doesn't", "don't"))
            }
            Self::SplitVote { rivals, term } => format!(
                "A split vote: {} share the votes, and none wins term {term}.",
                nodes(rivals)
            ),
            Self::Majority { ids, voters } => {
                format!("{} of {voters} voters are a majority.", ids.len())
            }
            Self::Wins { node, term } => format!("Node {node} wins, and leads in term {term}."),
            Self::Appends { node, .. } => format!(
                "Node {node}, the leader, adds your write to its log. It isn't committed yet."
            ),
            Self::Sends { node, index, to } => {
                format!("Node {node} sends entry {index} to {}.", nodes(to))
            }
            Self::MessageLost { to } => format!("The message is lost on the way to {}.", nodes(to)),
            Self::SendsLater { to } => format!("The entry reaches {} later.", nodes(to)),
            Self::Stored { ids } => format!(
                "The leader knows that {} have stored the entry.",
                nodes(ids)
            ),
            Self::Committed => "So the entry is committed, and survives a crash.".to_owned(),
            Self::Replies { node } => format!("Node {node} answers you."),
            Self::LearnCommit { ids } => {
                with_verb(ids, "learns", "learn") + " of the commit from a later message."
            }
        }
    }
}
