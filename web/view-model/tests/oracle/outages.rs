//! Checks who forced the elections of *What happened*, how many there were, and the rows' downtime.

use std::collections::{BTreeMap, BTreeSet};

use model::account::write_log::WAIT_MIN_MS;
use model::recording::point::What;
use tabraft::node::Rules;
use tabraft::sim::campaign::Scenario;
use tabraft::sim::client::Plan;
use tabraft::sim::nemesis::{Strike, Timed, Who};
use tabraft::wire::Role;
use view_model::history::writes::Outage;
use view_model::results::row::{Election, Forced, Row};
use view_model::results::words::RowText;
use view_model::text::figures::seconds;

use crate::cluster::Cluster;
use crate::ensure;
use crate::page::Page;
use crate::truth::{Fact, Truth};

/// A fault can precede the first write that meets it by this many milliseconds.
const NOTICED_WITHIN_MS: f64 = 1_250.0;

pub fn is_true_forced(truth: &Truth, election: &Election, forced: &Forced) -> bool {
    let &Forced { leader, by, .. } = forced;
    let has_timed_out =
        |term| truth.was(by, Role::Candidate, term) && truth.timeouts.contains(&(by, term - 1));
    let Some((_, raised)) = forced.deposal else {
        let has_led =
            |fact: &Fact| fact.node.role == Role::Leader && fact.node.term < election.term;
        return by == election.winner
            && has_timed_out(election.term)
            && truth.facts[&leader].iter().any(has_led);
    };
    step_downs(truth).any(|(id, new)| (id, new.node.term) == (leader, raised.term))
        && truth.has_raised(leader, &raised)
        && origins(truth, raised.from, raised.term).contains(&by)
        && has_timed_out(raised.term)
        && (!forced.has_pre_vote || truth.was(by, Role::PreCandidate, raised.term - 1))
}

/// Each leader that has stepped down for a later term, with what it became.
fn step_downs(truth: &Truth) -> impl Iterator<Item = (u64, &Fact)> {
    truth.facts.iter().flat_map(|(id, facts)| {
        let is_deposal = |[old, new]: &&[Fact; 2]| {
            old.node.role == Role::Leader
                && old.turn.epoch == new.turn.epoch
                && old.node.term < new.node.term
        };
        facts
            .array_windows()
            .filter(is_deposal)
            .map(|[_, new]| (*id, new))
    })
}

/// The candidates from whom a term came to a node. There are several only if the node was paused, and so got many messages at once.
fn origins(truth: &Truth, id: u64, term: u64) -> BTreeSet<u64> {
    let (mut seen, mut open) = (BTreeSet::new(), vec![id]);
    while let Some(id) = open.pop() {
        if seen.insert(id) && !truth.was(id, Role::Candidate, term) {
            let raising = truth.arrived.iter().filter(|(message, at)| {
                (message.to, message.term) == (id, term) && truth.facts[&id][*at].node.term < term
            });
            open.extend(raising.map(|(message, _)| message.from));
        }
    }
    seen.retain(|id| truth.was(*id, Role::Candidate, term));
    seen
}

/// `error_ms` is how far the recorded times can be from those of the page's clock.
pub fn check_downtime(truth: &Truth, page: &Page, error_ms: f64) -> Result<(), String> {
    let real_ms = |ms: f64| (ms - page.origin_ms).round();
    let acknowledged = BTreeSet::from_iter(
        truth
            .writes
            .values()
            .filter_map(|write| write.acknowledged_ms),
    );
    let mut counted = BTreeSet::new();
    for row in page.results.rows() {
        let mut total_ms = 0.0;
        for outage in &row.downtime.outages {
            let (from, to) = (real_ms(outage.from_ms) as u64, real_ms(outage.to_ms) as u64);
            let has_waited = truth
                .writes
                .values()
                .any(|write| write.sent_ms <= from && write.ended_ms.is_none_or(|ms| ms >= from));
            let began_in_time = acknowledged.contains(&from)
                || truth.writes.values().any(|write| write.sent_ms == from);
            ensure!(
                has_waited
                    && began_in_time
                    && acknowledged.range(from + 1..to).next().is_none()
                    && (!outage.is_over || acknowledged.contains(&to)),
                "{outage:?} from {from} to {to} is false in {row:?}"
            );
            ensure!(counted.insert(from), "{outage:?} is counted twice");
            ensure!(is_of_row(outage, row), "{outage:?} is not of {row:?}");
            total_ms += outage.length_ms();
        }
        let figure = RowText::new(row)
            .figure
            .filter(|figure| figure.measure == "downtime");
        ensure!(
            figure.map_or(total_ms == 0.0, |figure| figure
                .value
                .ends_with(&seconds(total_ms))),
            "{row:?} should show {total_ms} ms"
        );
        // No write was acknowledged around the victory, although one was waiting all that time.
        let has_stopped_writes = |won_ms: f64| {
            let margin_ms = error_ms + WAIT_MIN_MS;
            let (from, to) = (
                (real_ms(won_ms) - margin_ms) as u64,
                (real_ms(won_ms) + 1.0) as u64,
            );
            acknowledged.range(from..=to).next().is_none()
                && truth
                    .writes
                    .values()
                    .any(|write| write.sent_ms <= from && write.acknowledged_ms > Some(to))
        };
        let has_downtime = |won_ms: f64| {
            let mut all = page
                .results
                .rows()
                .iter()
                .flat_map(|row| &row.downtime.outages);
            let longest_ms = row
                .downtime
                .outages
                .iter()
                .map(Outage::length_ms)
                .fold(0.0, f64::max);
            row.downtime.counted_in.is_some()
                || longest_ms > 0.0
                || all.any(|it| (it.from_ms..=it.to_ms).contains(&won_ms))
        };
        for (won_ms, _) in row.elections() {
            ensure!(
                !has_stopped_writes(won_ms) || has_downtime(won_ms),
                "{row:?} lacks the downtime at {won_ms}"
            );
        }
    }
    Ok(())
}

/// Whether an outage overlaps one of a row's elections, or follows its fault.
fn is_of_row(outage: &Outage, row: &Row) -> bool {
    let overlaps = |from_ms: f64, to_ms: f64| outage.from_ms <= to_ms && from_ms <= outage.to_ms;
    let of_election = |(won_ms, election): (f64, &Election)| {
        let began_ms = election
            .failover
            .as_ref()
            .map_or(won_ms - NOTICED_WITHIN_MS, |it| it.began_ms);
        overlaps(began_ms.min(election.lost_ms().unwrap_or(won_ms)), won_ms)
    };
    row.elections().any(of_election)
        || row.election().is_none() && overlaps(row.at_ms, row.at_ms + NOTICED_WITHIN_MS)
}

/// Three nodes without pre-vote, and a client that writes about 50 times a second. That is too much for the recorders.
fn run_without_pre_vote(seed: u64, check_quorum: bool, strikes: Vec<Timed>) -> Cluster {
    let usual = Scenario::of(seed);
    let scenario = Scenario {
        tabs: vec![1, 2, 3],
        joiners: Vec::new(),
        losses: false,
        clients: 1,
        plan: Plan {
            operations: u64::MAX,
            in_flight: 1,
            reads_pct: 0,
            think_ms: 20,
            ..usual.plan
        },
        torment_ms: 24_000,
        strikes,
        burden: None,
        ..usual
    };
    let mut rules = Rules::PRODUCTION;
    (rules.pre_vote, rules.check_quorum) = (false, check_quorum);
    let mut cluster = Cluster::of(scenario, rules, fastrand::Rng::with_seed(seed), 0.0);
    while cluster.step() {}
    cluster.settle();
    let has_gap = cluster.pages[0]
        .history
        .points
        .iter()
        .any(|point| point.what == What::Gap);
    assert!(has_gap, "the nodes weren't busy");
    assert_eq!(
        crate::results::check(&cluster.truth, &cluster.pages[0], 0.0),
        Ok(()),
        "seed {seed}"
    );
    cluster
}

/// For each node, how often a leader has really stepped down for a term that this node began, and how often the rows say so.
fn forced_counts(cluster: &Cluster) -> [BTreeMap<u64, usize>; 2] {
    let (truth, rows) = (&cluster.truth, cluster.pages[0].results.rows());
    let (mut real, mut listed) = (BTreeMap::new(), BTreeMap::new());
    let victory_ms = |term| {
        let all = truth.facts.values().flatten();
        let later = all.filter(|fact| fact.node.role == Role::Leader && fact.node.term > term);
        later.map(|fact| fact.at_ms).min()
    };
    for (leader, new) in step_downs(truth) {
        let led = truth
            .reports(leader)
            .filter(|node| node.role == Role::Leader && node.term < new.node.term);
        let won_ms = victory_ms(led.map(|node| node.term).max().unwrap_or(0));
        // A leader that only hears of its successor wasn't deposed by a candidate.
        if won_ms.is_some_and(|won_ms| new.at_ms <= won_ms) {
            for id in origins(truth, leader, new.node.term) {
                *real.entry(id).or_default() += 1;
            }
        }
    }
    let forced = rows
        .iter()
        .flat_map(Row::elections)
        .filter_map(|(_, election)| election.forced);
    for forced in forced.filter(|forced| forced.deposal.is_some()) {
        *listed.entry(forced.by).or_default() += 1;
    }
    [real, listed]
}

#[test]
fn a_busy_node_that_returns_again_and_again_is_named_each_time() {
    for seed in 0..4 {
        let cut = |round: u64| {
            let strikes = [(0, Strike::Isolate(Who::Nth(2))), (2_000, Strike::Heal)];
            strikes.map(|(ms, strike)| Timed {
                at_ms: 3_000 + 4_000 * round + ms,
                strike,
            })
        };
        let cluster = run_without_pre_vote(seed, true, (0..5).flat_map(cut).collect());
        let [real, listed] = forced_counts(&cluster);
        assert!(real.values().sum::<usize>() >= 3, "seed {seed}: {real:?}");
        assert_eq!(listed, real, "seed {seed}");
    }
}

#[test]
fn the_elections_under_a_flapping_follower_are_one_row() {
    for seed in 0..6 {
        let strike = Strike::Flap {
            who: Who::Nth(2),
            other: None,
            down_ms: 2_000,
            up_ms: 2_000,
        };
        let cluster = run_without_pre_vote(
            seed,
            seed % 2 == 0,
            vec![Timed {
                at_ms: 3_000,
                strike,
            }],
        );
        let [real, listed] = forced_counts(&cluster);
        assert_eq!(listed, real, "seed {seed}");
        let rows = cluster.pages[0].results.rows();
        let texts = Vec::from_iter(rows.iter().map(|row| RowText::new(row).in_short()));
        // The second row is the repair.
        assert!(
            rows.len() == 2 && real[&3] >= 3,
            "seed {seed}: {real:?} {texts:#?}"
        );
        let (forced, stops) = (real[&3], rows[0].downtime.outages.len());
        let is_told = texts[0].contains(&format!("Node 3 forced {forced} elections"))
            && texts[0].contains(&format!("Writes stopped {stops} times"));
        assert!(is_told && stops >= 3, "seed {seed}: {real:?} {texts:#?}");
    }
}

#[test]
fn a_term_that_a_third_node_passes_on_is_traced_to_its_candidate() {
    let mut relayed = 0;
    for seed in 0..3 {
        let (leader, other) = (Who::Leader, Who::Nth(2));
        let cuts = [Strike::Cut(other, leader), Strike::Cut(leader, other)];
        let strikes = cuts.map(|strike| Timed {
            at_ms: 3_000,
            strike,
        });
        let cluster = run_without_pre_vote(seed, false, strikes.into());
        let [real, listed] = forced_counts(&cluster);
        assert_eq!(listed, real, "seed {seed}");
        let elections = cluster.pages[0]
            .results
            .rows()
            .iter()
            .flat_map(Row::elections);
        relayed += elections
            .filter_map(|(_, election)| election.forced)
            .filter(|forced| {
                forced
                    .deposal
                    .is_some_and(|(_, raised)| raised.from != forced.by)
            })
            .count();
    }
    assert!(relayed > 0);
}
