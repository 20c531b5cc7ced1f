//! The sentences and the figure of a row's elections and downtime.

use std::collections::BTreeMap;

use tabraft::node::facts::CampaignCause;
use tabraft::wire::RaftKind;

use super::row::{Effect, Election, Forced, Row};
use super::words::{Figure, Kind, RowText};
use crate::history::writes::Outage;
use crate::replay::failover::{Failover, SHORTEST_SHOWN_MS};
use crate::settings::labels;
use crate::text::figures::{count, grouped, seconds};
use crate::text::node_names::name;
use crate::write_result::Tone;
use model::settings::Settings;

/// What a node's part in an election was.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    /// The leader stepped down for its term.
    RaisedTerm(u64),
    /// It was the leader, and another node won without its knowing.
    LostLead(u64),
    Other,
}

impl Part {
    fn of(election: &Election) -> Self {
        match election.forced {
            Some(forced) if forced.deposal.is_some() => Self::RaisedTerm(forced.by),
            Some(forced) => Self::LostLead(forced.leader),
            None => Self::Other,
        }
    }

    /// `within` follows the number of elections, and may be empty.
    fn sentence(self, elections: u64, within: &str) -> String {
        match self {
            Self::RaisedTerm(node) => format!(
                "Node {} forced {}{within} by raising its term.",
                name(node),
                count(elections, "election", "elections")
            ),
            Self::LostLead(node) => format!(
                "Node {} lost the lead {}{within}, because a follower didn't hear from it in time.",
                name(node),
                times(elections)
            ),
            Self::Other => format!(
                "There {}{within}.",
                match elections {
                    1 => "was 1 other election".to_owned(),
                    _ => format!("were {elections} other elections"),
                }
            ),
        }
    }
}

impl RowText {
    pub(super) fn add_elections(&mut self, row: &Row) {
        match Vec::from_iter(row.elections())[..] {
            [] => {}
            [(_, election)] => self.add_election(election, row.downtime.unobserved > 0),
            ref all @ [(first_ms, first), .., (last_ms, last)] => {
                let span_ms = last_ms - first.lost_ms().unwrap_or(first_ms);
                self.add_repeated(all, span_ms);
                let winner = name(last.winner);
                self.details.push(format!(
                    "Node {winner} won the last election, for term {}.",
                    last.term
                ));
            }
        }
    }

    /// Says who forced how many elections, and how.
    fn add_repeated(&mut self, all: &[(f64, &Election)], span_ms: f64) {
        let mut counts = BTreeMap::new();
        for (_, election) in all {
            *counts.entry(Part::of(election)).or_default() += 1;
        }
        let mut within = format!(" in {} s", grouped((span_ms / 1_000.0).ceil() as u64));
        if self.title.is_empty() {
            self.kind = Kind::Election;
            self.title = format!("There were {} elections{within}", all.len());
            within.clear();
        } else if counts.len() > 1 {
            within.clear();
        }
        let parts = counts
            .into_iter()
            .map(|(part, elections)| part.sentence(elections, &within));
        self.say(Vec::from_iter(parts).join(" "));
        let mut newest_first = all.iter().rev();
        let mechanism = newest_first.find_map(|(_, election)| mechanism(election));
        self.details
            .extend(mechanism.map(|sentences| format!("The last time, n{}", &sentences[1..])));
    }

    fn add_election(&mut self, election: &Election, may_be_idle: bool) {
        let (winner, term) = (name(election.winner), election.term);
        let won = format!("Node {winner} won term {term}");
        let is_own_row = self.title.is_empty();
        if is_own_row {
            self.kind = Kind::Election;
            self.title.clone_from(&won);
        }
        let Some(failover) = &election.failover else {
            return self
                .details
                .push("The recording doesn't say why.".to_owned());
        };
        if let Some(loss) = failover.loss().filter(|_| is_own_row) {
            // The row has the time of the victory. A fault has a row of its own, unless it came before the list began.
            match failover.fault() {
                Some(_) => self.details.push(format!("Earlier, n{}.", &loss[1..])),
                None => self.title = loss,
            }
        }
        // A winner whose own campaign has deposed the leader needs no more explanation than its timeout.
        let is_by_winner =
            |forced: &Forced| forced.by == election.winner && election.deposed.is_none();
        let is_forced =
            !election.forced.as_ref().is_some_and(is_by_winner) && !failover.lacked_majority();
        if let Some(sentences) = mechanism(election).filter(|_| is_forced) {
            self.brief.get_or_insert(Part::of(election).sentence(1, ""));
            self.details.push(sentences);
        } else if let Some(old) = election.deposed.filter(|_| is_own_row) {
            // A row without a cause begins with the first thing that is known.
            self.say(format!(
                "Node {} had stepped down, because it heard of a later term that nobody won.",
                name(old)
            ));
        }
        let (brief, detail) = victory(election, failover);
        if is_own_row && failover.transferred_by().is_some() {
            brief.trim_end_matches('.').clone_into(&mut self.title);
        } else {
            self.brief.get_or_insert(brief);
        }
        self.details.push(detail);
        if let Some(old) = failover
            .transferred_by()
            .filter(|_| election.has_hung_disk && !election.is_disk_handover)
        {
            // No cause of this transfer is recorded, so this doesn't claim that the disk caused it.
            let old = name(old);
            self.details.push(format!(
                "Node {old}'s disk was hanging, so node {old} couldn't acknowledge writes."
            ));
        }
        let settings = election.settings.as_deref();
        self.details
            .extend(settings.and_then(|settings| early_timeout(failover, settings, may_be_idle)));
    }

    /// The figure is the downtime if a write has met the fault, and otherwise the time until the victory.
    pub(super) fn add_downtime(&mut self, row: &Row) {
        let downtime = &row.downtime;
        if let Some((ms, next)) = downtime.calm {
            let seconds = (ms / 1_000.0).floor();
            self.say(format!(
                "No election followed in the {seconds} s until row {next}."
            ));
        }
        if let Some(other) = downtime.counted_in {
            self.details.push(format!(
                "Writes had stopped before, so row {other} counts that downtime."
            ));
        }
        if !downtime.outages.is_empty() {
            self.add_outages(row);
        } else if downtime.counted_in.is_none() {
            self.add_time_without_leader(row);
        }
        self.add_time_without_majority(row);
    }

    /// A closed row says this too, because it is known even if no tab was writing.
    fn add_time_without_majority(&mut self, row: &Row) {
        let Some(ms) = row
            .without_majority_ms()
            .filter(|ms| *ms >= SHORTEST_SHOWN_MS)
        else {
            return;
        };
        let sentence = if row.effects().any(|effect| *effect == Effect::NoMajority) {
            format!("There was no majority for {}.", seconds(ms))
        } else {
            format!("For {}, no majority could write to its disks.", seconds(ms))
        };
        if let Some(brief) = &mut self.brief {
            *brief = format!("{brief} {sentence}");
        }
        self.say(sentence);
    }

    fn add_outages(&mut self, row: &Row) {
        let downtime = &row.downtime;
        let mut caption = "of downtime";
        if let stops @ 2.. = downtime.outages.len() as u64 {
            caption = "of downtime in all";
            let sentence = format!("Writes stopped {}.", times(stops));
            // It follows the sentence that counts the elections.
            let counting = self
                .details
                .iter_mut()
                .find(|it| Some(&**it) == self.brief.as_ref());
            for text in counting.into_iter().chain(&mut self.brief) {
                *text = format!("{text} {sentence}");
            }
        } else if let Some(ms) = leaderless_ms(row).filter(|_| row.elections().count() == 1) {
            // The status line gives this time, so the row must explain why the two differ.
            self.details.push(format!(
                "The victory came after {}. The downtime counts how long writes waited.",
                seconds(ms)
            ));
        }
        if !downtime.outages.iter().all(Outage::is_observed) {
            let reason = "The downtime may have been longer, because for a while no write was sent, or the writing tab was stalled.";
            self.details.push(reason.to_owned());
        }
        if downtime.unobserved > 0 {
            self.details.push(format!(
                "No writes were recorded during {} of the elections.",
                downtime.unobserved
            ));
        }
        self.figure = Some(figure(downtime.figure(), "downtime", caption.to_owned()));
    }

    fn add_time_without_leader(&mut self, row: &Row) {
        let (Some(ms), Some(last)) = (leaderless_ms(row), row.election()) else {
            return;
        };
        let elections = row.elections().count();
        let caption = match elections {
            1 => format!("until node {} won", name(last.winner)),
            _ => "in all until the new leaders won".to_owned(),
        };
        self.figure = Some(figure(seconds(ms), "until elected", caption));
        let reason = if row.downtime.unobserved == elections {
            "No writes were recorded then, so no downtime was measured."
        } else {
            "No recorded write had to wait."
        };
        self.details.push(reason.to_owned());
    }
}

fn figure(value: String, measure: &str, caption: String) -> Figure {
    Figure {
        value,
        measure: measure.to_owned(),
        caption,
        tone: Tone::Neutral,
    }
}

/// "once", "3 times".
fn times(number: u64) -> String {
    match number {
        1 => "once".to_owned(),
        _ => format!("{} times", grouped(number)),
    }
}

/// The time from the loss of each leader until the next victory, in all. `None` if a loss isn't recorded, or time stood still.
fn leaderless_ms(row: &Row) -> Option<f64> {
    let each = row
        .elections()
        .map(|(won_ms, election)| Some(won_ms - election.lost_ms()?));
    each.sum::<Option<f64>>()
        .filter(|ms| *ms >= SHORTEST_SHOWN_MS)
}

/// How a candidate's term has made the leader step down, if it has. The text begins with "Node".
fn mechanism(election: &Election) -> Option<String> {
    let forced = election.forced?;
    let (_, raised) = forced.deposal?;
    let unasked = if forced.has_pre_vote {
        ""
    } else {
        " without a pre-vote"
    };
    let message = match raised.kind {
        RaftKind::RequestVote => "request for a vote",
        RaftKind::AppendResponse | RaftKind::HeartbeatResponse => "response",
        _ => "message",
    };
    let sender = if raised.from == forced.by {
        "Its".to_owned()
    } else {
        format!("Node {}'s", name(raised.from))
    };
    Some(format!(
        "Node {}'s election timeout ran out, and it began term {}{unasked}. {sender} {message} carried that term to node {}, the leader, which stepped down.",
        name(forced.by),
        raised.term,
        name(forced.leader)
    ))
}

/// How the winner came to campaign, for a closed row and for an open one.
fn victory(election: &Election, failover: &Failover) -> (String, String) {
    let (winner, term) = (name(election.winner), election.term);
    let outcome = match election.deposed {
        Some(old) if old == election.winner => "led again",
        _ => failover.outcome(),
    };
    let took_over = format!("Node {winner} {outcome}");
    match failover.campaign_cause() {
        _ if failover.lacked_majority() => (
            format!("Writes stopped until a majority was back and node {winner} {outcome}."),
            format!(
                "No write could be committed until a majority was back. Then node {winner} won term {term}."
            ),
        ),
        Some(CampaignCause::Timeout) => (
            format!("{took_over} after an election timeout."),
            format!("Node {winner}'s election timeout ran out, and it won term {term}."),
        ),
        Some(CampaignCause::Succession(_)) => (
            format!("{took_over} by instant failover."),
            format!(
                "Node {winner} was told at once that the leader was gone (instant failover), and won term {term}. Ordinary servers wait for a timeout."
            ),
        ),
        Some(CampaignCause::Host) => (
            format!("{took_over} without an election timeout."),
            format!("Node {winner} was told to start an election, and won term {term}."),
        ),
        Some(CampaignCause::Transfer(old)) if election.is_disk_handover => (
            format!(
                "Node {} passed the lead to node {winner}, because its disk was stuck.",
                name(old)
            ),
            format!(
                "Node {} had waited four election timeouts for a disk write. So it asked node {winner} to take over (“Handover on a slow disk” in Settings), and node {winner} won term {term}.",
                name(old)
            ),
        ),
        Some(CampaignCause::Transfer(old)) => (
            format!("Node {} passed the lead to node {winner}.", name(old)),
            format!(
                "Node {} asked node {winner} to start an election at once, and node {winner} won term {term}.",
                name(old)
            ),
        ),
        None => {
            let won = format!("Node {winner} won term {term}.");
            (won.clone(), won)
        }
    }
}

/// Explains a failover that waited for an election timeout, and yet took less time than that.
fn early_timeout(failover: &Failover, settings: &Settings, may_be_idle: bool) -> Option<String> {
    let timeout_ms = settings.timeout_ms();
    let is_early = failover.campaign_cause() == Some(CampaignCause::Timeout)
        && failover.shown_time().is_some()
        && failover.duration_ms()? < timeout_ms as f64;
    let idle_ms = labels::idle_heartbeat_ms(settings).filter(|_| may_be_idle);
    let idle = idle_ms.map_or(String::new(), |ms| {
        format!(", and an idle leader sends one only every {ms} ms")
    });
    is_early.then(|| {
        format!(
            "The timeout is at least {} ms, but it began at the last heartbeat{idle}.",
            grouped(timeout_ms)
        )
    })
}
