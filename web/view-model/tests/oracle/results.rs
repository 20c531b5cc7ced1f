//! Checks the rows of *What happened*: their causes, their times and their consequences, and that none is missing.

use std::collections::BTreeSet;

use model::State;
use model::recording::point::Ending;
use tabraft::wire::Role;
use view_model::replay::failover::Failover;
use view_model::results::row::{Cause, Down, Effect, Election, Row};
use view_model::results::words::RowText;
use view_model::results::{Input, ROWS_MAX, Results};
use view_model::run::Run;

use crate::cluster::ORIGIN_MS;
use crate::ensure;
use crate::kinds::check_kinds;
use crate::notes::is_true_difference;
use crate::outages::{check_downtime, is_true_forced};
use crate::page::Page;
use crate::replays::Replay;
use crate::truth::{Fact, Truth};

/// The recording moves events a little to keep them in order, in milliseconds.
const ORDER_MS: f64 = 2.0;

/// Call this when all reports have arrived.
pub fn check(truth: &Truth, page: &Page, skew_max_ms: f64) -> Result<(), String> {
    let rows = page.results.rows();
    let check = Check {
        truth,
        page,
        error_ms: skew_max_ms + page.delay_max_ms as f64 + 100.0,
    };
    for row in rows {
        let real_ms = check.time_of_cause(row);
        ensure!(
            real_ms.is_some_and(|real_ms| check.is_near(row.at_ms, real_ms)),
            "the cause of {row:?} was at {real_ms:?}"
        );
        for (at_ms, effect) in &row.effects {
            ensure!(
                *at_ms >= row.at_ms && check.is_true(effect, *at_ms, row),
                "{effect:?} is false in {row:?}"
            );
        }
        ensure!(RowText::new(row).title.len() > 1, "{row:?} has no title");
    }
    check.lacks_nothing()?;
    check_downtime(truth, page, check.error_ms)?;
    // Reports have come late and out of order. That must have left no trace.
    let mut at_once = Results::new(None);
    at_once.handle(0.0, Input::Joined, &page.history);
    at_once.update(&page.history, None);
    let contents = |row: &Row| (row.at_ms, row.cause.clone(), row.effects.clone());
    for (row, expected) in rows.iter().rev().zip(at_once.rows().iter().rev()) {
        ensure!(
            contents(row) == contents(expected),
            "{row:?} should be {expected:?}"
        );
    }
    ensure!(
        rows.is_sorted_by(|older, newer| older.number < newer.number),
        "the numbers don't ascend"
    );
    let ids = BTreeSet::from_iter(rows.iter().map(|row| row.id));
    ensure!(ids.len() == rows.len(), "two rows have the same id");
    Ok(())
}

/// A saved recording must open with the list and the outages that its tab had.
pub fn check_saved(page: &Page, saved: &Run) -> Result<(), String> {
    let shown = |rows: &[Row]| {
        Vec::from_iter(
            rows.iter()
                .map(|row| (row.number, row.at_ms, RowText::new(row))),
        )
    };
    ensure!(
        saved.rows.as_deref().map(shown) == Some(shown(page.results.rows())),
        "the saved list differs"
    );
    let [live, opened] =
        [&page.history, &saved.history].map(|it| it.writes.outages(0.0, f64::INFINITY));
    ensure!(live == opened, "the saved outages differ");
    Ok(())
}

struct Check<'a> {
    truth: &'a Truth,
    page: &'a Page,
    /// How much later than the truth a recorded time can be: clocks are ahead, and a page notices a crash late.
    error_ms: f64,
}

impl Check<'_> {
    fn is_near(&self, recorded_ms: f64, real_ms: u64) -> bool {
        (-ORDER_MS..=self.error_ms).contains(&(recorded_ms - ORIGIN_MS - real_ms as f64))
    }

    /// `leader` is the node whose voters count.
    fn replay(&self, leader: u64) -> Replay<'_> {
        Replay {
            truth: self.truth,
            history: &self.page.history,
            leader,
            term: 0,
            index: 0,
        }
    }

    fn fact_at(&self, id: u64, at_ms: f64) -> Fact {
        self.replay(id).fact_at(id, at_ms).clone()
    }

    /// The epoch that has ended in this row.
    fn ended_epoch(&self, node: u64, row: &Row) -> Option<u64> {
        Some(
            self.page
                .history
                .points
                .lanes
                .at(node, row.at_ms)?
                .position
                .epoch,
        )
    }

    /// When the row's cause really happened. `None` if it didn't.
    fn time_of_cause(&self, row: &Row) -> Option<u64> {
        let (truth, cause) = (self.truth, &row.cause);
        // When a node's state became another one, in the turn at the row's time.
        let change = |node: u64, is_change: &dyn Fn(&Fact, &Fact) -> bool| {
            let turn = self.page.history.points.until(row.at_ms).next()?.turn;
            let mut pairs = truth.facts[&node].array_windows();
            let [_, new] = pairs.find(|[old, new]| new.turn == turn && is_change(old, new))?;
            Some(new.at_ms)
        };
        check_kinds!("cause": match cause {
            Cause::Down { nodes, how: Down::Ended(ending), leader } => {
                let lives = Vec::from_iter(nodes.iter().filter_map(|node| Some((*node, self.ended_epoch(*node, row)?))));
                let has_led = |id| self.fact_at(id, row.at_ms.next_down()).node.role == Role::Leader;
                let is_true = lives.len() == nodes.len()
                    && lives.iter().all(|life| truth.ended.get(life) == Some(ending))
                    && leader.is_none_or(|id| nodes.contains(&id) && has_led(id));
                is_true.then(|| truth.ended_ms[&lives[0]])
            },
            Cause::Restarted { node, .. } => change(*node, &|old, new| old.turn.epoch < new.turn.epoch),
            Cause::Paused { node, is_leader } =>
                change(*node, &|old, new| (old.state, new.state) == (State::Running, State::Paused) && (!is_leader || old.node.role == Role::Leader)),
            Cause::Resumed { node } => change(*node, &|old, new| (old.state, new.state) == (State::Paused, State::Running)),
            Cause::Links(change) => {
                let fits = |at: &usize| {
                    let (old, new) = (at.checked_sub(1).map_or(&[][..], |at| &truth.cuts[at]), &truth.cuts[*at]);
                    change.cut.iter().all(|way| new.contains(way) && !old.contains(way))
                        && change.flapping.iter().all(|(way, _)| truth.flaps[*at].contains_key(way))
                        && change.healed.iter().all(|way| {
                            let flapped = at.checked_sub(1).is_some_and(|at| truth.flaps[at].contains_key(way));
                            (old.contains(way) || flapped) && !new.contains(way) && !truth.flaps[*at].contains_key(way)
                        })
                        && self.is_near(row.at_ms, truth.cuts_ms[*at])
                };
                (0..truth.cuts.len()).find(fits).map(|at| truth.cuts_ms[at])
            },
            Cause::Members { before, after } => {
                let facts = || truth.facts.values().flatten();
                let has = |fact: &Fact, voters: &[u64], learners: &[u64]| fact.node.membership.voters == voters && fact.node.membership.learners == learners;
                let new = facts().filter(|fact| has(fact, &after.voters, &after.learners) && self.is_near(row.at_ms, fact.at_ms));
                new.map(|fact| fact.at_ms).min().filter(|_| facts().any(|fact| has(fact, &before.voters, &before.learners)))
            },
            // Without a cause, the row has the time of its consequence. Only tabs report the other causes.
            other => {
                let point = self.page.history.points.until(row.at_ms).next()?;
                let has_effect = *other == Cause::Unknown && row.effects.first()?.0 == row.at_ms;
                has_effect.then_some((point.turn.stamp.ms() - ORIGIN_MS) as u64)
            },
        })
    }

    fn is_true(&self, effect: &Effect, at_ms: f64, row: &Row) -> bool {
        let truth = self.truth;
        let running = self.page.history.status_at(at_ms, "").unwrap_or_default();
        let witness = running.newest().map_or(1, |node| node.id);
        let any_majority = |at_ms| self.replay(witness).has_majority(|_| true, at_ms);
        let majority_of = |id, at_ms| self.replay(id).has_majority(|other| other == id, at_ms);
        check_kinds!("effect": match effect {
            &Effect::KeptMajority { leader } => self.fact_at(leader, at_ms).node.role == Role::Leader && majority_of(leader, at_ms) != Some(false),
            &Effect::LostLeader { leader, term } => {
                let has_later_term = |id: &u64| self.fact_at(*id, at_ms).node.term > term;
                truth.was(leader, Role::Leader, term)
                    // The truth has only the end of each turn, when the leader is already paused.
                    && (majority_of(leader, at_ms.next_down()) != Some(false) || matches!(row.cause, Cause::Paused { .. }))
                    && (majority_of(leader, at_ms) != Some(true) || truth.facts.keys().any(has_later_term))
            },
            Effect::NoMajority =>
                any_majority(at_ms) != Some(true) && (any_majority(at_ms.next_down()) != Some(false) || matches!(row.cause, Cause::Paused { .. })),
            &Effect::Ahead { node, term } => truth.reports(node).any(|node| node.term == term),
            &Effect::Deposed { leader, by } => {
                let (then, now) = (self.fact_at(leader, row.at_ms).node, self.fact_at(leader, at_ms).node);
                let later = self.fact_at(by, row.at_ms).node.term;
                then.role == Role::Leader && now.role != Role::Leader && then.term < later && later <= now.term
            },
            Effect::MajorityBack | Effect::MajorityReturned => any_majority(at_ms.next_down()) != Some(true) && any_majority(at_ms) != Some(false),
            Effect::Elected(election) => self.is_true_election(election, at_ms, row),
            &Effect::SteppedDown { node, is_by_itself } => {
                let (old, new) = (self.fact_at(node, at_ms.next_down()).turn.epoch, self.fact_at(node, at_ms));
                let before = truth.facts[&node].iter().rfind(|fact| fact.turn < new.turn).map(|fact| &fact.node);
                let is_caused = match &row.cause {
                    Cause::Links(change) if !is_by_itself => change.rejoined.contains(&node) || change.steadied_node == Some(node),
                    Cause::Links(change) if change.flapping.iter().any(|((_, to), _)| *to == node) => true,
                    &Cause::Resumed { node: resumed } => resumed == node,
                    Cause::Unknown => true,
                    _ => is_by_itself && majority_of(node, row.at_ms) != Some(true) && majority_of(node, at_ms.next_down()) != Some(true),
                };
                is_caused && old == new.turn.epoch && new.node.role != Role::Leader
                    && before.is_some_and(|before| before.role == Role::Leader && (before.term == new.node.term) == is_by_itself)
            },
            &Effect::StartedFailover { winner } =>
                matches!(row.cause, Cause::Down { .. }) && truth.successions.contains(&(winner, self.fact_at(winner, at_ms).node.term)),
            &Effect::StillLeads { node, term } => truth.was(node, Role::Leader, term),
            &Effect::Behind { commit, .. } => truth.facts.keys().any(|id| truth.reports(*id).any(|node| node.commit >= commit)),
            &Effect::CaughtUp { node, commit } => {
                let goal = |effect: &Effect| matches!(*effect, Effect::Behind { node: id, commit: goal } if id == node && goal <= commit);
                self.fact_at(node, at_ms).node.commit >= commit && row.effects().any(goal)
            },
            &Effect::Installed { node, index } => truth.installed.contains(&(node, index)),
            // Only tabs report the other consequences.
            other => matches!(*other, Effect::Differs(difference, node) if is_true_difference(truth, difference, node)),
        })
    }

    /// Checks the winner, the failover time, and that the row's fault has hit the leader before.
    fn is_true_election(&self, election: &Election, at_ms: f64, row: &Row) -> bool {
        let Election { winner, term, .. } = *election;
        // A single voter can win a term again, if it has crashed before it could store that term.
        let epoch = self.fact_at(winner, at_ms).turn.epoch;
        let mut facts = self.truth.facts[&winner]
            .iter()
            .filter(|fact| fact.turn.epoch == epoch);
        let Some(won) = facts.find(|fact| (fact.node.role, fact.node.term) == (Role::Leader, term))
        else {
            return false;
        };
        let has_stepped_down = |id: u64| {
            self.truth.facts[&id].array_windows().any(|[old, new]| {
                old.node.role == Role::Leader && (old.node.term + 1..term).contains(&new.node.term)
            })
        };
        let last_term = self
            .truth
            .facts
            .keys()
            .flat_map(|id| self.truth.reports(*id));
        let last_term = last_term
            .filter(|node| node.role == Role::Leader && node.term < term)
            .map(|node| node.term)
            .max();
        if election.deposed.is_some_and(|id| {
            !has_stepped_down(id) || !self.truth.was(id, Role::Leader, last_term.unwrap_or(0))
        }) {
            return false;
        }
        let old = election
            .failover
            .as_ref()
            .and_then(Failover::transferred_by);
        let was_stuck = |old: u64| {
            let mut facts = self.truth.facts[&old].iter();
            facts.any(|fact| {
                (fact.node.role, fact.node.term + 1) == (Role::Leader, term)
                    && fact.durable < fact.node.commit
            })
        };
        if election.is_disk_handover && !old.is_some_and(was_stuck) {
            return false;
        }
        if election
            .forced
            .is_some_and(|forced| !is_true_forced(self.truth, election, &forced))
        {
            return false;
        }
        if row.cause == Cause::Unknown {
            return self.is_near(at_ms, won.at_ms);
        }
        // Unless the row's fault has cost the leader its role at once, it has changed the link from that leader to the culprit.
        if let (Some(forced), Cause::Links(change)) = (election.forced, &row.cause)
            && election.failover.as_ref().and_then(Failover::lost_ms) != Some(row.at_ms)
        {
            let way = (forced.leader, forced.by);
            return self.is_near(at_ms, won.at_ms)
                && (change.cut.contains(&way)
                    || change.flapping.iter().any(|(it, _)| *it == way)
                    || change.rejoined.contains(&forced.by) && forced.deposal.is_some());
        }
        if let (Some(forced), Cause::Restarted { node, .. } | Cause::Resumed { node }) =
            (election.forced, &row.cause)
        {
            return self.is_near(at_ms, won.at_ms)
                && forced.by == *node
                && forced.deposal.is_some();
        }
        if let Some(old) = election
            .failover
            .as_ref()
            .and_then(Failover::transferred_by)
        {
            return matches!(row.cause, Cause::Down { leader, how: Down::Ended(Ending::Stopped), .. } if leader == Some(old));
        }
        let has_led = |id: &u64| {
            let then = self.fact_at(*id, row.at_ms.next_down()).node;
            then.role == Role::Leader && then.term < term
        };
        let is_hit = |leader: &u64| match &row.cause {
            Cause::Links(change) => change
                .cut
                .iter()
                .chain(change.flapping.iter().map(|(way, _)| way))
                .any(|(from, to)| from == leader || to == leader),
            _ => {
                self.replay(*leader)
                    .has_majority(|id| id == *leader, row.at_ms)
                    != Some(true)
                    || row
                        .effects()
                        .any(|effect| matches!(effect, Effect::LostLeader { .. }))
            }
        };
        let has_victory_between = self
            .page
            .history
            .elected_ms()
            .any(|ms| row.at_ms < ms && ms < at_ms);
        let real_ms = self
            .time_of_cause(row)
            .map(|lost_ms| won.at_ms as f64 - lost_ms as f64);
        let shown_ms = election
            .failover
            .as_ref()
            .and_then(|failover| failover.duration_ms());
        self.truth.facts.keys().any(|id| has_led(id) && is_hit(id))
            && !has_victory_between
            && real_ms
                .zip(shown_ms)
                .is_some_and(|(real, shown)| (real - shown).abs() <= self.error_ms)
    }

    /// Every end of a member and every failover that the recording has must be in exactly one row.
    fn lacks_nothing(&self) -> Result<(), String> {
        let (rows, history) = (self.page.results.rows(), &self.page.history);
        // The rows since the last gap in the numbers are complete.
        let gap = rows
            .array_windows()
            .rfind(|[older, newer]| older.number + 1 < newer.number);
        let full = gap
            .map(|[_, newer]| newer)
            .or(rows.first())
            .filter(|_| rows.len() == ROWS_MAX);
        let mut victories = history.elected_ms().skip(1);
        let from_ms = full.map_or(0.0, |first| {
            victories
                .find(|ms| *ms > first.at_ms)
                .unwrap_or(f64::INFINITY)
        });
        for won_ms in victories {
            let has_it = |row: &&Row| {
                row.effects
                    .iter()
                    .any(|(at_ms, effect)| *at_ms == won_ms && matches!(effect, Effect::Elected(_)))
            };
            let count = rows.iter().filter(has_it).count();
            ensure!(count == 1, "{count} rows have the election at {won_ms}");
        }
        for end in history.points.after(from_ms).filter(|point| point.is_end()) {
            let status = history
                .status_at(end.at_ms.next_down(), "")
                .unwrap_or_default();
            let has_it = |row: &&Row| {
                matches!(&row.cause, Cause::Down { nodes, .. } if nodes.contains(&end.node))
                    && self.ended_epoch(end.node, row) == Some(end.turn.epoch)
            };
            let count = rows.iter().filter(has_it).count();
            let is_member = status.node(end.node).is_some_and(|node| node.member);
            ensure!(
                count == 1 || count == 0 && !is_member,
                "{count} rows have {end:?}"
            );
        }
        Ok(())
    }
}
