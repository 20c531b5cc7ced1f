//! Checks what the replays of the last election and of the last write say.

use std::collections::BTreeSet;
use std::sync::Mutex;

use tabraft::wire::{Report, Role};
use view_model::history::History;
use view_model::history::moment::PRESENT;
use view_model::replay::{Scene, election, write};

use crate::cluster::{Fact, Truth};
use crate::ensure;

/// The words by which the claims of a replay are found.
const LOSES: &str = ", but ";
const LEADS: &str = "leads in term";
const HAS_VOTES: &str = "votes have arrived";
const HAS_COPIES: &str = " have it on their disks";

static SEEN: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());

/// The words that no replay has said so far. If a sentence is reworded, its claim isn't checked any more.
pub fn unseen() -> Vec<&'static str> {
    let seen = SEEN.lock().unwrap();
    let all = [LOSES, LEADS, HAS_VOTES, HAS_COPIES].into_iter();
    all.filter(|words| !seen.contains(words)).collect()
}

/// What a scene says before these words, if it says them.
fn before<'a>(scene: &'a Scene, words: &'static str) -> Option<&'a str> {
    let (before, _) = scene.words.split_once(words)?;
    SEEN.lock().unwrap().insert(words);
    Some(before)
}

pub fn check(truth: &Truth, history: &History) -> Result<(), String> {
    let nodes = history.status_at(PRESENT, "").unwrap_or_default().nodes;
    let index = nodes.iter().map(|node| node.commit).max().unwrap_or(0);
    let (election, write) = (election::scenes(history), write::scenes(history, index));
    let quote = |scene: &Scene, what| format!("{what}, but a replay says: {}", scene.words);
    for scene in &election {
        check_election(truth, scene).map_err(|what| quote(scene, what))?;
    }
    for scene in &write {
        check_write(truth, scene, index).map_err(|what| quote(scene, what))?;
    }
    Ok(())
}

fn numbers(words: &str) -> Vec<u64> {
    let parts = words.split(|letter: char| !letter.is_ascii_digit());
    parts.filter_map(|part| part.parse().ok()).collect()
}

fn all_facts(truth: &Truth) -> impl Iterator<Item = &Fact> {
    truth.facts.values().flatten()
}

/// The leader of a term, as it was when it had just won.
fn winner(truth: &Truth, term: u64) -> Option<&Report> {
    all_facts(truth)
        .map(|fact| &fact.node)
        .find(|node| node.role == Role::Leader && node.term == term)
}

fn check_election(truth: &Truth, scene: &Scene) -> Result<(), String> {
    if let Some(losers) = before(scene, LOSES)
        && let [losers @ .., needed, term] = &numbers(losers)[..]
    {
        let has_won = winner(truth, *term).is_some_and(|leader| losers.contains(&leader.id));
        ensure!(!has_won, "it won term {term}");
        for id in losers {
            ensure!(scene.votes.contains_key(id), "node {id} had not begun");
            let nodes = truth.facts[id].iter().map(|fact| &fact.node);
            let candidacy = nodes.filter(|node| (node.role, node.term) == (Role::Candidate, *term));
            let quorums =
                Vec::from_iter(candidacy.map(|node| node.membership.voters.len() as u64 / 2 + 1));
            ensure!(
                quorums.is_empty() || quorums.contains(needed),
                "node {id} needed {quorums:?} votes"
            );
        }
    }
    if let (Some(_), [.., id, term]) = (before(scene, LEADS), &numbers(&scene.words)[..]) {
        let leader = winner(truth, *term).filter(|leader| leader.id == *id);
        let voters = &leader.ok_or("it didn't win")?.membership.voters;
        if before(scene, HAS_VOTES).is_none() {
            return Ok(());
        }
        ensure!(voters.len() == scene.voters, "the voters were {voters:?}");
        for voter in &scene.votes[id] {
            let of_term = truth.facts[voter]
                .iter()
                .filter(|fact| fact.node.term == *term);
            let votes =
                Vec::from_iter(of_term.map(|fact| fact.node.vote).filter(|vote| *vote != 0));
            // It may have left the term in the turn in which it voted. Then no fact has the vote.
            let has_voted = votes.is_empty() || votes.contains(id);
            ensure!(
                has_voted && voters.contains(voter),
                "node {voter} gave no vote that counts"
            );
        }
    }
    Ok(())
}

fn check_write(truth: &Truth, scene: &Scene, index: u64) -> Result<(), String> {
    let Some(holders) = before(scene, HAS_COPIES) else {
        return Ok(());
    };
    let term_of = |node: &Report| {
        let run = node.terms.iter().rfind(|(first, _)| *first <= index);
        run.filter(|_| index <= node.last_index)
            .map(|(_, term)| *term)
    };
    let mut committed = all_facts(truth).filter(|fact| fact.node.commit >= index);
    let term = committed.find_map(|fact| term_of(&fact.node));
    for id in numbers(holders) {
        let mut facts = truth.facts[&id].iter();
        ensure!(
            facts.any(|fact| fact.durable >= index && term_of(&fact.node) == term),
            "node {id} never stored entry {index} of term {term:?}"
        );
    }
    // The leader counts the voters that it knew before it applied the entry.
    let leader = winner(truth, term.unwrap_or(0)).ok_or("the entry has no leader")?;
    let mut facts = truth.facts[&leader.id].iter();
    let before = facts.rfind(|fact| {
        (fact.node.role, fact.node.term) == (Role::Leader, leader.term) && fact.node.commit < index
    });
    let voters = before.map(|fact| &fact.node.membership.voters);
    ensure!(
        voters.is_none_or(|voters| voters.len() == scene.voters),
        "the voters were {voters:?}"
    );
    Ok(())
}
