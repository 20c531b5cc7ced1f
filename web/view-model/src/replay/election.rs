//! Elections step by step, as scenes of a replay. A real one takes some milliseconds.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use super::{Message, NodeThen, Says, Scene};
use crate::history::History;
use crate::text::node_names::{nodes, subject};
use model::activity::{ElectionAct, ElectionStep};
use model::{Event, Role, State, Status};

/// How many steps are remembered. Older ones are dropped.
pub const STEPS_MAX: usize = 256;
/// A campaign that failed belongs to the same replay if the winner's began at most this many
/// milliseconds later.
const FAILED_BEFORE_MS: f64 = 2_000.0;
/// A node asks all others within this many milliseconds. It asks again after an election timeout at
/// the earliest.
const ASKING_MS: f64 = 50.0;
/// With more scenes, campaigns that failed earlier are left out.
const SCENES_MAX: usize = 10;

/// The latest steps of elections, in the order in which they happened.
#[derive(Debug, Default)]
pub struct Elections(VecDeque<ElectionStep>);

/// What else the page knows about an election.
#[derive(Clone, Copy)]
pub struct Known<'a> {
    pub history: &'a History,
    pub events: &'a VecDeque<Arc<Event>>,
    /// The number of voters.
    pub voters: usize,
    /// The cluster's name.
    pub cluster: &'a str,
}

impl Scene {
    fn node(&mut self, id: u64) -> &mut NodeThen {
        self.nodes.entry(id).or_insert(NodeThen {
            state: State::Running,
            has_crashed: false,
            role: Role::Follower,
            term: 0,
            vote: 0,
        })
    }

    fn change_role(&mut self, id: u64, role: Role, term: u64) {
        let node = self.node(id);
        if term < node.term || (term, role) == (node.term, node.role) {
            return;
        }
        if term > node.term {
            (node.term, node.vote) = (term, 0);
        }
        node.role = role;
        if role == Role::Candidate {
            node.vote = id;
            self.votes.insert(id, vec![id]);
        }
    }

    fn take(&mut self, step: &ElectionStep) {
        let ElectionStep { node, term, .. } = *step;
        self.node(node).state = State::Running;
        let (to, says, lost) = match step.what {
            ElectionAct::Became(role) => return self.change_role(node, role, term),
            // This page may have missed how the node became a candidate.
            ElectionAct::Asked { to, pre, lost } => {
                if pre {
                    self.change_role(node, Role::Precandidate, term.saturating_sub(1))
                } else {
                    self.change_role(node, Role::Candidate, term)
                }
                (to, Says::AsksForVote, lost)
            }
            ElectionAct::Answered {
                to,
                pre,
                granted,
                lost,
            } => {
                if !pre {
                    self.answer(node, term, granted.then_some(to), lost);
                }
                let says = if granted { Says::Votes } else { Says::Refuses };
                (to, says, lost)
            }
        };
        // A request that got no answer is repeated.
        self.messages
            .retain(|sent| (sent.from, sent.to) != (node, to));
        self.messages.push(Message {
            from: node,
            to,
            says,
            lost,
        });
    }

    /// An answer brings the voter into the candidate's term.
    fn answer(&mut self, voter: u64, term: u64, vote: Option<u64>, lost: bool) {
        let node = self.node(voter);
        if term > node.term {
            (node.term, node.vote, node.role) = (term, 0, Role::Follower);
        }
        let Some(candidate) = vote else { return };
        if term == node.term {
            node.vote = candidate;
        }
        let votes = self.votes.entry(candidate).or_default();
        if !lost && !votes.contains(&voter) {
            votes.push(voter);
        }
    }
}

/// The parts of a campaign, in order. Each is a scene.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    AsksWhetherItCouldWin,
    IsEncouraged,
    Campaigns,
    GetsVotes,
    Wins,
}

/// A part of a node's campaign for a term.
#[derive(Debug)]
struct Chapter {
    node: u64,
    term: u64,
    part: Part,
    at_ms: f64,
    /// The places of its steps.
    steps: Vec<usize>,
}

/// Why a node refused its vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Refusal {
    VotedFor(u64),
    IsCandidate,
    HasNewerLog,
    Unknown,
}

impl Elections {
    /// Adds steps that a node reports. Returns whether one of them ended an election.
    pub fn add(&mut self, steps: &[ElectionStep]) -> bool {
        for step in steps {
            let later = self
                .0
                .iter()
                .rev()
                .take_while(|other| other.at_ms > step.at_ms);
            let place = self.0.len() - later.count();
            self.0.insert(place, *step);
        }
        while self.0.len() > STEPS_MAX {
            self.0.pop_front();
        }
        steps.iter().any(is_won)
    }

    /// The last election that a node won, as scenes. It begins with its cause, if that is known.
    /// Empty if there was none, or if this page has missed the winner's campaign.
    pub fn last(&self, known: Known<'_>) -> Vec<Scene> {
        let steps: Vec<_> = self.0.iter().copied().collect();
        let Some(end) = steps.iter().rposition(is_won) else {
            return Vec::new();
        };
        let (steps, won) = (&steps[..=end], steps[end]);
        let Some(start) = beginning(steps, won.node, won.term) else {
            return Vec::new();
        };
        let before = steps[..end].iter().rposition(is_won);
        let since = before.map_or(0, |at| at + 1);
        let failed = steps.get(since..start).unwrap_or_default().iter();
        let failed = failed.filter(|step| {
            let is_near = steps[start].at_ms - step.at_ms < FAILED_BEFORE_MS;
            is_near && step.what == ElectionAct::Became(Role::Candidate)
        });
        let first = failed.filter_map(|step| beginning(steps, step.node, step.term));
        let first = first.min().map_or(start, |at| at.min(start));
        let all = scenes(steps, first, known);
        if all.len() > SCENES_MAX && first < start {
            scenes(steps, start, known)
        } else {
            all
        }
    }
}

fn is_won(step: &ElectionStep) -> bool {
    step.what == ElectionAct::Became(Role::Leader)
}

/// Where a node's campaign for a term begins: when it asks whether it could win, if it does. `None`
/// if this page has missed the campaign.
fn beginning(steps: &[ElectionStep], node: u64, term: u64) -> Option<usize> {
    let mut start = steps.iter().position(|step| {
        let campaigns = matches!(
            step.what,
            ElectionAct::Became(Role::Candidate) | ElectionAct::Asked { pre: false, .. }
        );
        campaigns && (step.node, step.term) == (node, term)
    })?;
    // Without a majority, it asks again and again. Only the last time counts.
    let mut asked_ms = None::<f64>;
    let own = steps[..start]
        .iter()
        .enumerate()
        .filter(|(_, step)| step.node == node);
    for (at, step) in own.rev() {
        let asks = match step.what {
            ElectionAct::Answered { .. } => continue,
            ElectionAct::Became(role) => role == Role::Precandidate,
            ElectionAct::Asked { pre, .. } => pre,
        };
        if !asks || asked_ms.is_some_and(|later_ms| later_ms - step.at_ms > ASKING_MS) {
            break;
        }
        (start, asked_ms) = (at, Some(step.at_ms));
    }
    Some(start)
}

/// The campaigns since `start`, part by part.
fn chapters(steps: &[ElectionStep], start: usize) -> Vec<Chapter> {
    let mut all = Vec::<Chapter>::new();
    // The term for which each node asks whether it could win. A refusal has another term.
    let mut wanted = BTreeMap::new();
    for (at, step) in steps.iter().enumerate().skip(start) {
        let ElectionStep { node, term, .. } = *step;
        let (node, term, part) = match step.what {
            ElectionAct::Became(Role::Precandidate) => {
                (node, term + 1, Part::AsksWhetherItCouldWin)
            }
            ElectionAct::Asked { pre: true, .. } => {
                wanted.insert(node, term);
                (node, term, Part::AsksWhetherItCouldWin)
            }
            ElectionAct::Became(Role::Candidate) | ElectionAct::Asked { .. } => {
                (node, term, Part::Campaigns)
            }
            ElectionAct::Became(Role::Leader) => (node, term, Part::Wins),
            ElectionAct::Became(_) => continue,
            ElectionAct::Answered { to, pre: true, .. } => match wanted.get(&to) {
                Some(term) => (to, *term, Part::IsEncouraged),
                None => continue,
            },
            ElectionAct::Answered { to, .. } => (to, term, Part::GetsVotes),
        };
        let known = all
            .iter_mut()
            .find(|chapter| (chapter.node, chapter.term, chapter.part) == (node, term, part));
        match known {
            Some(chapter) => chapter.steps.push(at),
            None => all.push(Chapter {
                node,
                term,
                part,
                at_ms: step.at_ms,
                steps: vec![at],
            }),
        }
    }
    // Nodes that only asked whether they could win don't matter.
    let campaigns = all.iter().filter(|chapter| chapter.part == Part::Campaigns);
    let campaigns: BTreeSet<_> = campaigns
        .map(|chapter| (chapter.node, chapter.term))
        .collect();
    all.retain(|chapter| campaigns.contains(&(chapter.node, chapter.term)));
    // The nodes' clocks differ a little, but no answer comes before its question.
    all.sort_by_key(|chapter| (chapter.node, chapter.term, chapter.part));
    for at in 1..all.len() {
        let before = (all[at - 1].node, all[at - 1].term, all[at - 1].at_ms);
        if (before.0, before.1) == (all[at].node, all[at].term) {
            all[at].at_ms = all[at].at_ms.max(before.2);
        }
    }
    all.sort_by(|one, other| one.at_ms.total_cmp(&other.at_ms));
    all
}

fn scenes(steps: &[ElectionStep], start: usize, known: Known<'_>) -> Vec<Scene> {
    let chapters = chapters(steps, start);
    let Some(first) = chapters.first() else {
        return Vec::new();
    };
    let began_ms = first.at_ms;
    let mut now = Scene {
        at_ms: began_ms,
        nodes: known.nodes(first, &steps[start..]),
        voters: known.voters,
        ..Scene::default()
    };
    let mut all = Vec::new();
    if let Some(words) = known.cause(first, &mut now.nodes) {
        all.push(Scene {
            words,
            ..now.clone()
        });
    }
    let followed = steps[start..].iter().filter(|step| {
        matches!(
            step.what,
            ElectionAct::Became(Role::Follower | Role::Learner)
        )
    });
    let mut followed = followed.peekable();
    for chapter in &chapters {
        while let Some(step) = followed.next_if(|step| step.at_ms <= chapter.at_ms) {
            now.take(step);
        }
        now.messages.clear();
        for at in &chapter.steps {
            now.take(&steps[*at]);
        }
        now.at_ms = chapter.at_ms;
        now.after_ms = chapter.at_ms - began_ms;
        now.words = words(chapter, &now, steps);
        all.push(now.clone());
    }
    let before = known.before(first);
    all.iter_mut().for_each(|scene| scene.complete(&before));
    all
}

impl Known<'_> {
    /// The last known status before the first campaign.
    fn before(self, first: &Chapter) -> Status {
        let samples = &self.history.samples;
        let last = samples.iter().rfind(|sample| sample.term < first.term);
        let found = last.or(samples.front());
        found.map_or_else(Status::default, |sample| sample.status(self.cluster))
    }

    /// The nodes just before the first campaign. The last of `steps` is the victory.
    fn nodes(self, first: &Chapter, steps: &[ElectionStep]) -> BTreeMap<u64, NodeThen> {
        let (samples, marks) = (&self.history.samples, &self.history.marks);
        // The nodes' clocks may differ from the page's, so the term tells which samples are older.
        let last = samples.iter().rposition(|sample| sample.term < first.term);
        let before = last.and_then(|at| samples.get(at));
        let after = samples.get(last.map_or(0, |at| at + 1));
        let from_ms = before.map_or(f64::NEG_INFINITY, |sample| sample.at_ms);
        let to_ms = after.map_or(f64::INFINITY, |sample| sample.at_ms);
        let winner = steps.last().map(|step| step.node);
        let nodes = after.or(before).map_or(&[][..], |sample| &sample.nodes[..]);
        let all = nodes.iter().map(|node| {
            let took_part = steps.iter().any(|step| step.node == node.id);
            let was = before.and_then(|sample| sample.node(node.id));
            let ran = was.filter(|was| matches!(was.state, State::Running | State::Paused));
            let role = match node.role {
                Role::Learner => Role::Learner,
                // Even if it led an earlier term, it no longer does.
                _ if winner == Some(node.id) => Role::Follower,
                _ => ran.map_or(Role::Follower, |was| was.role),
            };
            let has_crashed = match node.state {
                State::Stopped => marks.has_crashed(node.id, to_ms),
                // It may have been started again since, or the history doesn't show the crash yet.
                _ => marks.crashed_between(node.id, from_ms, to_ms),
            };
            let then = NodeThen {
                state: match (has_crashed, took_part) {
                    (true, _) => State::Stopped,
                    (false, true) => State::Running,
                    (false, false) => node.state,
                },
                has_crashed,
                role,
                term: was.map_or(0, |was| was.term),
                vote: was.map_or(0, |was| was.vote),
            };
            (node.id, then)
        });
        all.collect()
    }

    /// The leader that a candidate followed before a term, if it has run since.
    fn leader_before(self, candidate: u64, term: u64) -> Option<u64> {
        let samples = self.history.samples.iter().rev();
        for sample in samples.skip_while(|sample| sample.term >= term) {
            let node = sample.node(candidate)?;
            let leader = match node.leader {
                0 => sample.leader,
                leader => leader,
            };
            if node.state != State::Running || leader == candidate {
                return None;
            }
            if leader != 0 {
                return Some(leader);
            }
        }
        None
    }

    /// Why the first campaign began, as far as this page knows. Corrects the state of a leader that
    /// has just died.
    fn cause(self, first: &Chapter, nodes: &mut BTreeMap<u64, NodeThen>) -> Option<String> {
        let id = first.node;
        let leader = self.leader_before(id, first.term);
        let heard_of_death = self.events.iter().any(|event| {
            (event.code, event.node, event.term + 1) == ("leader-ended", id, first.term)
        });
        // Only a node whose election timeout has ended asks whether it could win. When a page has
        // just opened the cluster, it makes one ask at once, but then no leader was known.
        let waited = first.part == Part::AsksWhetherItCouldWin;
        let Some(leader) = leader else {
            return match (waited, heard_of_death) {
                (true, _) => Some(format!("Node {id} knows no leader.")),
                (false, true) => Some(format!(
                    "The leader has stopped running. The browser tells node {id} at once, so it \
                     skips its election timeout."
                )),
                (false, false) => None,
            };
        };
        let then = nodes.get_mut(&leader)?;
        if !waited && heard_of_death && then.state == State::Running {
            // The history doesn't show it yet, or the node has been started again since.
            then.state = State::Stopped;
        }
        let fate = match then.state {
            State::Running => "",
            State::Paused => "is paused",
            State::Failed => "has failed",
            State::Stopped if then.has_crashed => "has crashed",
            State::Stopped => "has stopped running",
        };
        match (waited, heard_of_death, fate) {
            (true, _, "") => Some(format!(
                "Node {id} hears nothing from node {leader}, the leader, until its election timeout ends."
            )),
            (true, _, fate) => Some(format!(
                "Node {leader}, the leader, {fate}. Node {id} hears nothing from it until its election \
                 timeout ends."
            )),
            (false, true, fate) => Some(format!(
                "Node {leader}, the leader, {fate}. The browser tells node {id} at once, so it skips \
                 its election timeout."
            )),
            // The only other reason to skip the timeout and the question whether it could win.
            (false, false, "") => Some(format!(
                "Node {leader}, the leader, asks node {id} to take over, so it skips its election \
                 timeout."
            )),
            (false, false, _) => None,
        }
    }
}

fn words(chapter: &Chapter, scene: &Scene, steps: &[ElectionStep]) -> String {
    let (id, term, voters) = (chapter.node, chapter.term, scene.voters);
    match chapter.part {
        Part::AsksWhetherItCouldWin => {
            format!("Node {id} asks the others whether they would vote for it.")
        }
        Part::Campaigns => {
            format!("Node {id} starts term {term}, votes for itself and asks for more votes.")
        }
        Part::IsEncouraged | Part::GetsVotes => answers(chapter, scene, steps),
        Part::Wins => match scene.votes.get(&id).map_or(0, Vec::len) {
            count if 2 * count > voters => {
                format!("{count} of {voters} votes are a majority: node {id} leads in term {term}.")
            }
            // This page has missed some.
            _ => format!("Node {id} has a majority of the votes and leads in term {term}."),
        },
    }
}

/// "Node 1 votes for node 2. Node 2 gets no vote from node 3: it voted for itself."
fn answers(chapter: &Chapter, scene: &Scene, steps: &[ElectionStep]) -> String {
    let (id, is_real) = (chapter.node, chapter.part == Part::GetsVotes);
    let yes = scene
        .messages
        .iter()
        .filter(|message| message.says == Says::Votes && !message.lost);
    let yes: Vec<u64> = yes.map(|message| message.from).collect();
    let mut said = Vec::new();
    if !yes.is_empty() {
        let vote = match (is_real, yes.len()) {
            (false, _) => "would vote",
            (true, 1) => "votes",
            (true, _) => "vote",
        };
        said.push(format!("{} {vote} for node {id}.", subject(&yes)));
    }
    for (why, no) in refusals(chapter, steps) {
        let why = why.words(no.len());
        said.push(if is_real {
            format!("Node {id} gets no vote from {}{why}.", nodes(&no))
        } else {
            format!("{} would not vote for node {id}{why}.", subject(&no))
        });
    }
    if said.is_empty() {
        format!("The answers to node {id} are lost.")
    } else {
        said.join(" ")
    }
}

/// Who refused in this chapter, by reason.
fn refusals(chapter: &Chapter, steps: &[ElectionStep]) -> BTreeMap<Refusal, Vec<u64>> {
    let mut all = BTreeMap::<Refusal, Vec<u64>>::new();
    for at in &chapter.steps {
        let ElectionAct::Answered {
            pre,
            granted: false,
            lost: false,
            ..
        } = steps[*at].what
        else {
            continue;
        };
        let why = match pre {
            // Its term was lower, so nothing but its log can be the reason.
            true if steps[*at].term < chapter.term => Refusal::HasNewerLog,
            true => Refusal::Unknown,
            false => Refusal::from_steps(steps, *at),
        };
        let who = all.entry(why).or_default();
        if !who.contains(&steps[*at].node) {
            who.push(steps[*at].node);
        }
    }
    all
}

impl Refusal {
    /// Why a node refused its vote, as far as its earlier steps in that term tell.
    fn from_steps(steps: &[ElectionStep], at: usize) -> Self {
        let ElectionStep { node, term, .. } = steps[at];
        let before = &steps[..at];
        let mut changes = 0;
        for step in before
            .iter()
            .filter(|step| (step.node, step.term) == (node, term))
        {
            match step.what {
                ElectionAct::Answered {
                    to,
                    pre: false,
                    granted: true,
                    ..
                } => return Self::VotedFor(to),
                ElectionAct::Became(Role::Candidate) => return Self::IsCandidate,
                ElectionAct::Became(_) => changes += 1,
                _ => {}
            }
        }
        // A node that has just entered the term has no vote in it yet, and the term has no leader.
        let has_leader = before.iter().any(|step| is_won(step) && step.term == term);
        if changes == 1 && !has_leader {
            Self::HasNewerLog
        } else {
            Self::Unknown
        }
    }

    /// Continues a sentence about this many nodes.
    fn words(self, count: usize) -> String {
        match (self, count) {
            (Self::VotedFor(id), 1) => format!(": it already voted for node {id}"),
            (Self::VotedFor(id), _) => format!(": they already voted for node {id}"),
            (Self::IsCandidate, 1) => ": it voted for itself".to_owned(),
            (Self::IsCandidate, _) => ": each voted for itself".to_owned(),
            (Self::HasNewerLog, 1) => ": its own log is newer".to_owned(),
            (Self::HasNewerLog, _) => ": their own logs are newer".to_owned(),
            (Self::Unknown, _) => String::new(),
        }
    }
}

#[cfg(test)]
mod tests;
