//! Finds the steps of a plan that can't work, by following what the earlier steps do to each node.
//!
//! A step that only may fail isn't marked. Faulty links, for example, can cost a cluster its leader or not.

use super::names::{Names, capitalized};
use model::experiments::repeat::{Action, Node, Plan, Step, Verb};
use model::settings::Settings;

#[derive(Clone, Copy, PartialEq)]
enum Life {
    Running,
    Paused,
    Down,
    Erased,
    Removed,
    /// Its faulty or corrupt disk may have ended it.
    Unknown,
}

#[derive(Clone, Copy)]
struct Member {
    life: Life,
    is_learner: bool,
    is_corrupt: bool,
    /// Whether a step has named it yet.
    is_named: bool,
}

struct Cluster<'a> {
    names: Names<'a>,
    /// One for each of the names.
    members: Vec<Member>,
    settings: Settings,
    voters: usize,
    /// The member that a step has made the leader, unless a later one may have deposed it.
    leader: Option<usize>,
    /// Since when too few voters have been running, in milliseconds.
    without_majority_ms: Option<u32>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Problem {
    /// The step can't work, for the reason in this sentence.
    Impossible(String),
    /// It asks for another follower, but the earlier steps may have named them all.
    NoFreshFollower,
}

impl Problem {
    pub fn text(&self) -> String {
        match self {
            Self::Impossible(why) => format!("This step can't work. {why}"),
            Self::NoFreshFollower => "Earlier steps may have named all followers by then, so this can be one of those nodes \
                again. To reach the remaining node, choose the leader."
                .to_owned(),
        }
    }
}

/// One entry for each step.
pub fn problems(plan: &Plan) -> Vec<Option<Problem>> {
    let names = Names::new(plan);
    let members = names.all.iter().map(|name| Member {
        life: Life::Running,
        is_learner: name.role.is_none(),
        is_corrupt: false,
        is_named: false,
    });
    let mut cluster = Cluster {
        members: members.collect(),
        names,
        settings: plan.settings.clone(),
        voters: plan.settings.nodes as usize,
        leader: None,
        without_majority_ms: None,
    };
    let problem = |(position, step): (usize, &Step)| {
        let places = 0..step.action.nodes().len();
        let named = Vec::from_iter(places.map(|place| cluster.names.position((position, place))));
        if let Some(why) = cluster.obstacle_of_step(&step.action, step.at_ms, &named) {
            return Some(Problem::Impossible(why));
        }
        let followers = step
            .action
            .nodes()
            .into_iter()
            .filter(|role| *role == Node::Follower);
        let is_short = followers.count() > cluster.unnamed_followers();
        cluster.apply(&step.action, step.at_ms, &named);
        is_short.then_some(Problem::NoFreshFollower)
    };
    plan.steps.iter().enumerate().map(problem).collect()
}

impl Cluster<'_> {
    /// `named` are the positions of the step's nodes among the members.
    fn obstacle_of_step(&self, action: &Action, at_ms: u32, named: &[usize]) -> Option<String> {
        let roles = action.nodes();
        let leaders = roles.iter().filter(|role| **role == Node::Leader).count();
        let followers = roles.iter().filter(|role| **role == Node::Follower).count();
        let has_majority = self.without_majority_ms.is_none();
        // Without a majority, the old leader may be among the nodes that are down, or may have become a follower.
        let spare = self.running_voters().saturating_sub(has_majority.into());
        let has_stepped_down = |since_ms| {
            self.settings.rules().check_quorum
                && u64::from(at_ms - since_ms) > 2 * self.settings.timeout_ms()
        };
        let needs_commit = matches!(
            action,
            Action::AddLearner
                | Action::Nodes(Verb::Lead | Verb::Promote | Verb::Remove | Verb::Replace, _)
        );
        let is_repeated = |(place, one): (usize, &usize)| named[..place].contains(one);
        let sentence = if leaders > 1 || named.iter().enumerate().any(is_repeated) {
            "It names a node twice."
        } else if followers > spare {
            "Too few followers are running at that time."
        } else if leaders > 0
            && (self.running_voters() == 0
                || self.without_majority_ms.is_some_and(has_stepped_down))
        {
            "There is no leader at that time, because too few nodes are running."
        } else if needs_commit && !has_majority {
            "It needs a majority, but too few nodes are running at that time."
        } else {
            return named.iter().zip(roles).find_map(|(&position, role)| {
                let why = self.obstacle(action, self.members[position], role)?;
                Some(format!(
                    "{} {why}.",
                    capitalized(&self.names.all[position].words)
                ))
            });
        };
        Some(sentence.to_owned())
    }

    /// Why an action can't be done to a node. The words follow its name.
    fn obstacle(&self, action: &Action, member: Member, role: Node) -> Option<&'static str> {
        use Verb::*;
        let verb = match action {
            Action::Nodes(verb, _) => Some(*verb),
            Action::Disk(..) => None,
            _ => return None,
        };
        Some(match (verb, member.life) {
            (Some(Wipe), _) | (_, Life::Unknown) => return None,
            (_, Life::Removed) => "is no longer a member at that time",
            (Some(Remove), _) if self.voters == 1 && !member.is_learner => "is the only voter",
            (Some(Remove | Replace), _) => return None,
            (_, Life::Erased) => {
                "has an erased disk at that time, so it can only be replaced or removed"
            }
            (Some(DamageWal | DamageSnapshot), _) | (Some(Restart), Life::Down) => return None,
            (_, Life::Down) => "is down at that time",
            (Some(Restart), Life::Running) => "is already running at that time",
            (Some(Restart | Pause | Lead | Promote), Life::Paused) => "is paused at that time",
            (Some(Resume), Life::Running) => "isn't paused at that time",
            (Some(Promote), _) if !member.is_learner => "is already a voter",
            (Some(Lead), _) if member.is_learner => "is a learner, which can't lead",
            (Some(Lead), _) if role == Node::Leader => "already leads",
            _ => return None,
        })
    }

    fn apply(&mut self, action: &Action, at_ms: u32, named: &[usize]) {
        for &position in named {
            match action {
                Action::Nodes(Verb::Lead, _) => self.leader = Some(position),
                _ => _ = self.leader.take_if(|leader| *leader == position),
            }
            let member = &mut self.members[position];
            member.is_named = true;
            let verb = match action {
                Action::Nodes(verb, _) => *verb,
                Action::Disk(_, fault) if fault.full || fault.fail_next > 1 => {
                    member.life = Life::Unknown;
                    continue;
                }
                _ => continue,
            };
            match verb {
                Verb::Crash if self.settings.revives(self.voters) => {
                    member.life = member.restarted()
                }
                Verb::Crash | Verb::ShutDown => member.life = Life::Down,
                Verb::Restart => member.life = member.restarted(),
                Verb::Pause => member.life = Life::Paused,
                Verb::Resume => member.life = Life::Running,
                Verb::Wipe if member.life != Life::Removed => member.life = Life::Erased,
                Verb::DamageWal | Verb::DamageSnapshot => member.is_corrupt = true,
                Verb::Promote => self.voters += usize::from(std::mem::take(&mut member.is_learner)),
                Verb::Remove => {
                    self.voters = self.voters.saturating_sub((!member.is_learner).into());
                    member.life = Life::Removed;
                }
                Verb::Replace => member.life = Life::Removed,
                Verb::Wipe | Verb::Lead => {}
            }
        }
        if let Action::Configure(change) = action
            && let Ok(settings) = self.settings.changed(change)
        {
            self.settings = settings;
        }
        let lacks_majority = 2 * self.running_voters() <= self.voters;
        self.without_majority_ms =
            lacks_majority.then(|| self.without_majority_ms.unwrap_or(at_ms));
    }

    /// At least this many voters follow, and have had no step yet.
    fn unnamed_followers(&self) -> usize {
        let is_named_voter =
            |it: &&Member| it.is_named && !it.is_learner && it.life != Life::Removed;
        let named = self.members.iter().filter(is_named_voter).count();
        self.voters
            .saturating_sub(named + usize::from(self.leader.is_none()))
    }

    /// At most this many run.
    fn running_voters(&self) -> usize {
        let is_out = |member: &&Member| {
            !member.is_learner && matches!(member.life, Life::Paused | Life::Down | Life::Erased)
        };
        self.voters
            .saturating_sub(self.members.iter().filter(is_out).count())
    }
}

impl Member {
    fn restarted(self) -> Life {
        if self.is_corrupt {
            Life::Unknown
        } else {
            Life::Running
        }
    }
}
