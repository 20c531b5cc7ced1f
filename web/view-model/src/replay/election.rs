//! An election step by step, as scenes of a replay.

use tabraft::node::facts::CampaignCause;
use tabraft::wire::Quorum;

use super::{
    Claim, Delivery, Scene, after_sending, majority, messages, outage, quorum_at, without_cut_links,
};
use crate::history::History;
use crate::history::moment::PRESENT;
use model::recording::message::{Message, MessageKind};
use model::recording::point::{NodeEvent, Point, What};
use model::{Role, State};

/// How many points before a victory are searched for its election.
const SEARCHED: usize = 2_048;
/// A campaign that failed belongs to the same replay if it began at most this many milliseconds
/// before the victory.
const FAILED_BEFORE_MS: f64 = 10_000.0;
/// How many terms without a winner are shown, and how many refusals are explained.
const FAILED_MAX: u64 = 2;
const REFUSALS_MAX: usize = 2;

/// A node's attempt to win a term.
#[derive(Clone, Copy)]
struct Campaign {
    node: u64,
    term: u64,
    /// The position of the point at which it became a candidate.
    at: usize,
}

impl Campaign {
    fn is_response(self, message: &Message) -> bool {
        (message.kind, message.to, message.term) == (MessageKind::Vote, self.node, self.term)
            && message.agrees.is_some()
    }
}

struct Election<'a> {
    history: &'a History,
    /// The last one is the victory.
    points: Vec<&'a Point>,
    campaigns: Vec<Campaign>,
    /// The voters that the winner counts.
    quorum: Quorum,
}

/// The last election that a node won, as scenes. It begins with the loss of the old leader, if that is
/// recorded. Empty if there was none, or if the winner's campaign wasn't recorded.
pub fn scenes(history: &History) -> Vec<Scene> {
    scenes_until(history, PRESENT)
}

/// The same for the last election that was won by this moment.
pub fn scenes_until(history: &History, at_ms: f64) -> Vec<Scene> {
    let scenes = Election::last(history, at_ms).and_then(|election| election.scenes());
    without_cut_links(history, scenes.unwrap_or_default())
}

impl<'a> Election<'a> {
    fn last(history: &'a History, at_ms: f64) -> Option<Self> {
        let is_no_victory = |point: &&Point| point.became(Role::Leader).is_none();
        let mut earlier = history.points.until(at_ms).skip_while(is_no_victory);
        let won = earlier.next()?;
        let mut points = Vec::from_iter(earlier.take(SEARCHED).take_while(is_no_victory));
        points.retain(|point| point.what != What::Changed);
        points.reverse();
        points.push(won);
        let terms = won.state?.term.saturating_sub(FAILED_MAX)..=won.state?.term;
        let campaign = |(at, point): (usize, &&Point)| {
            let (node, term) = (point.node, point.became(Role::Candidate)?.term);
            let is_near = won.at_ms - point.at_ms < FAILED_BEFORE_MS && terms.contains(&term);
            // A node that is cut off can campaign for a term that another has won.
            let status = is_near.then(|| history.status_at(point.at_ms, ""))??;
            let leaders = status.ids(|node| node.role == Role::Leader && node.term >= term);
            leaders.is_empty().then_some(Campaign { node, term, at })
        };
        let mut campaigns = Vec::from_iter(points.iter().enumerate().filter_map(campaign));
        // The terms are told in order. A node that is behind can begin one that the others have left.
        campaigns.dedup_by(|later, earlier| later.term < earlier.term);
        Some(Self {
            history,
            points,
            campaigns,
            quorum: quorum_at(history, won),
        })
    }

    fn scenes(&self) -> Option<Vec<Scene>> {
        let won = self.points.len() - 1;
        let (node, term) = (self.points[won].node, self.points[won].state?.term);
        let is_winner = |campaign: &&Campaign| (campaign.node, campaign.term) == (node, term);
        let winner = *self.campaigns.iter().rfind(is_winner)?;
        let mut scenes = Vec::new();
        for (n, &campaign) in self.campaigns.iter().enumerate() {
            let before = self.campaigns[..n].last();
            if let Some(failed) = before.filter(|before| before.term < campaign.term) {
                let began = self.pre_vote(campaign).unwrap_or(campaign.at);
                let end = failed.at.max(began.saturating_sub(1));
                let claims = Vec::from_iter(self.failure(failed.term));
                scenes.push(self.scene(end, claims, self.responses(failed.term, end)));
            }
            let mut claims = Vec::from_iter(self.cause(campaign));
            if before.is_none_or(|before| before.term < campaign.term) {
                scenes.extend(self.opening(campaign, std::mem::take(&mut claims)));
            }
            // A rival can begin before this one's requests leave.
            let next = self.campaigns.get(n + 1).map_or(won, |next| next.at);
            scenes.push(self.candidacy(campaign, claims, next - 1));
        }
        scenes.push(self.scene(won - 1, self.answers(winner), self.responses(term, won)));
        let mut claims = Vec::from_iter(majority(&self.quorum, &self.votes(winner, won)));
        claims.push(Claim::Wins { node, term });
        scenes.push(self.scene(won, claims, vec![]));
        scenes.retain(|scene| !scene.claims.is_empty());

        scenes.dedup_by(|later, earlier| later.at_ms <= earlier.at_ms);
        for scene in [
            self.returns(winner),
            self.outage(winner, self.points[won].at_ms),
        ]
        .concat()
        {
            let place = scenes.partition_point(|it| it.at_ms < scene.at_ms);
            match scenes.get_mut(place).filter(|it| it.at_ms == scene.at_ms) {
                Some(same) => same.claims.extend(scene.claims),
                None => scenes.insert(place, scene),
            }
        }
        Some(scenes)
    }

    fn scene(&self, at: usize, claims: Vec<Claim>, messages: Vec<(Message, Delivery)>) -> Scene {
        let begun = self.campaigns.iter().filter(|campaign| campaign.at <= at);
        Scene {
            quorum: self.quorum.clone(),
            votes: begun
                .map(|&campaign| (campaign.node, self.votes(campaign, at)))
                .collect(),
            messages,
            ..Scene::new(self.points[at].at_ms, claims)
        }
    }

    /// What led to the first campaign of a term. `claims` has its cause.
    fn opening(&self, campaign: Campaign, mut claims: Vec<Claim>) -> Vec<Scene> {
        let (Campaign { node, term, at }, pre_vote) = (campaign, self.pre_vote(campaign));
        let began_ms = self.began_ms(campaign);
        let (mut scenes, turn) = (Vec::new(), self.points[at].turn);
        if at == self.campaigns[0].at {
            let earliest = self.points.iter().find_map(|it| it.became(Role::Candidate));
            let skipped = earliest.map(|state| state.term).filter(|from| *from < term);
            claims.splice(..0, skipped.map(Claim::SkipsFrom));
            for point in self.points.iter().filter(|point| point.node == node) {
                if let What::Event(NodeEvent::Salvaged { leader }) = point.what
                    && point.turn <= turn
                {
                    claims.push(Claim::Salvages { node, leader });
                }
            }
        }
        // The map shows these nodes in pre-vote, while the caption is about one that still looks like a follower.
        let status = self.history.status_at(began_ms, "").unwrap_or_default();
        let asking = status.ids(|other| {
            other.id != node && (other.state, other.role) == (State::Running, Role::Precandidate)
        });
        if !claims.is_empty() && !asking.is_empty() {
            claims.push(Claim::AlsoAsking(asking));
        }
        scenes.push(Scene::new(began_ms, claims));
        if let Some(began) = pre_vote {
            let sent = after_sending(&self.points, began);
            let requests = messages(&self.points[began..=sent], |message| {
                message.is_request(MessageKind::PreVote) && message.from == node
            });
            scenes.push(self.scene(sent, vec![Claim::PreVote { node, term }], requests));
        }
        scenes
    }

    /// The last moment before a campaign and its pre-vote.
    fn began_ms(&self, campaign: Campaign) -> f64 {
        self.points[self.pre_vote(campaign).unwrap_or(campaign.at)]
            .at_ms
            .next_down()
    }

    /// When and how the last leader was lost, and when a majority returned.
    fn outage(&self, winner: Campaign, won_ms: f64) -> Vec<Scene> {
        // The leader worked until it handed over.
        if let Some(CampaignCause::Transfer(_)) = self.points[winner.at].campaign_cause() {
            return Vec::new();
        }
        let (history, first) = (self.history, self.campaigns[0]);
        let loss = outage::beginning(history, self.points[winner.at].at_ms)
            .or_else(|| outage::partial_cut(history, first.node, self.began_ms(first)));
        let returned_ms = loss
            .as_ref()
            .and_then(|loss| outage::majority_returns(history, loss.at_ms, won_ms));
        let returned = returned_ms.map(|at_ms| Scene::new(at_ms, vec![Claim::MajorityReturns]));
        loss.into_iter().chain(returned).collect()
    }

    /// When each of the winner's voters last came up, if that was during the election.
    fn returns(&self, winner: Campaign) -> Vec<Scene> {
        let scene = |id| {
            let mut since = self.points[self.campaigns[0].at..].iter();
            let point = since.rfind(|point| {
                point.node == id && matches!(point.what, What::Started | What::Paused)
            })?;
            let runs = point.state?.state == State::Running;
            runs.then(|| Scene::new(point.at_ms, vec![Claim::Returns(id)]))
        };
        Vec::from_iter(self.votes_given(winner).into_iter().filter_map(scene))
    }

    fn cause(&self, Campaign { node, term, at }: Campaign) -> Option<Claim> {
        let cause = self.points[at].campaign_cause()?;
        Some(Claim::Cause { node, term, cause })
    }

    /// Where the pre-vote began that led to a campaign. Without a majority, a node asks again and again.
    fn pre_vote(&self, Campaign { node, at, .. }: Campaign) -> Option<usize> {
        let cause = self.points[at].campaign_cause();
        let skips = matches!(cause, Some(CampaignCause::Succession(_)));
        let own = (0..at).rev().filter(|at| self.points[*at].node == node);
        let before = own.clone().find_map(|at| self.points[at].state)?;
        let asks = |at: &usize| {
            let point = self.points[*at];
            point.became(Role::Precandidate).is_some()
                || point
                    .departure()
                    .is_some_and(|message| message.is_request(MessageKind::PreVote))
        };
        let last = own
            .clone()
            .find(asks)
            .filter(|_| before.role == Role::Precandidate && !skips)?;
        own.filter(asks)
            .take_while(|at| self.points[*at].turn == self.points[last].turn)
            .last()
    }

    fn candidacy(&self, campaign: Campaign, mut claims: Vec<Claim>, until: usize) -> Scene {
        let Campaign { node, term, at } = campaign;
        let sent = after_sending(&self.points, at).min(until);
        let requests = messages(&self.points[at..=sent], |message| {
            message.is_request(MessageKind::Vote) && (message.from, message.term) == (node, term)
        });
        claims.push(Claim::Campaigns { node, term });
        claims.extend((!requests.is_empty()).then_some(Claim::RequestsVotes { node, term }));
        self.scene(sent, claims, requests)
    }

    /// Whose votes have reached a candidate by this position, including its own.
    fn votes(&self, campaign: Campaign, until: usize) -> Vec<u64> {
        let points = self.points[campaign.at..=until].iter().copied();
        voters(campaign, points.filter_map(Point::arrival))
    }

    /// Who has voted for a candidate, whether or not the votes have arrived.
    fn votes_given(&self, campaign: Campaign) -> Vec<u64> {
        let points = self.points[campaign.at..].iter().copied();
        voters(campaign, points.filter_map(Point::message))
    }

    fn responses(&self, term: u64, until: usize) -> Vec<(Message, Delivery)> {
        messages(&self.points[..=until], |message| {
            let mut told = self.campaigns.iter();
            told.any(|campaign| campaign.term == term && campaign.is_response(message))
        })
    }

    fn answers(&self, campaign: Campaign) -> Vec<Claim> {
        let Campaign { node, term, at } = campaign;
        let mut voters = self.votes_given(campaign);
        voters.retain(|voter| *voter != node);
        let votes = (!voters.is_empty()).then_some(Claim::Votes { voters, node, term });
        let mut claims = Vec::from_iter(votes);
        let refusals = self.points[at..].iter().filter_map(|point| {
            point
                .departure()
                .filter(|message| (message.kind, message.to) == (MessageKind::Vote, node))?;
            Some(Claim::Refuses {
                node: point.node,
                refused: point.answered_request()?.refused?,
            })
        });
        claims.extend(refusals.take(REFUSALS_MAX));
        claims.dedup();
        claims
    }

    /// Whether the record shows that a candidate gave up. One that has crashed could have won just before.
    fn has_lost(&self, campaign: &Campaign) -> bool {
        let (lanes, began) = (&self.history.points.lanes, self.points[campaign.at]);
        lanes
            .after(campaign.node, began.at_ms)
            .take_while(|known| known.position.epoch == began.turn.epoch && !known.is_gap)
            .filter_map(|known| known.state)
            .find(|(_, state)| (state.role, state.term) != (Role::Candidate, campaign.term))
            .is_some_and(|(_, state)| state.role != Role::Leader)
    }

    /// The vote is split if the rivals' votes are a majority only together.
    fn failure(&self, term: u64) -> Option<Claim> {
        let mut losers = self.campaigns.clone();
        losers.retain(|campaign| campaign.term == term && self.has_lost(campaign));
        let quorum = quorum_at(self.history, self.points[losers.first()?.at]);
        let votes = Vec::from_iter(losers.iter().map(|loser| self.votes_given(*loser)));
        let rivals = Vec::from_iter(losers.iter().map(|loser| loser.node));
        let is_split =
            quorum.is_majority(&votes.concat()) && !votes.iter().any(|own| quorum.is_majority(own));
        Some(if is_split {
            Claim::SplitVote { rivals, term }
        } else {
            Claim::Loses { rivals, term }
        })
    }
}

/// A candidate, and the senders of the votes for it among these messages.
fn voters<'a>(campaign: Campaign, messages: impl Iterator<Item = &'a Message>) -> Vec<u64> {
    let votes =
        messages.filter(|message| campaign.is_response(message) && message.agrees == Some(true));
    let mut ids = Vec::from_iter(votes.map(|vote| vote.from).chain([campaign.node]));
    ids.sort_unstable();
    ids.dedup();
    ids
}
