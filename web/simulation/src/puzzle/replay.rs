//! Plays winning moves again with the rule, until one can see what the rule is good for.

use tabraft::sim::World;

use super::game::{Game, new_world};
use super::goal::value_at;
use super::list::Puzzle;
use super::words::Visible;
use crate::board::nodes;
use model::lessons::puzzle::{Move, Outcome, Replay};

/// A game that nobody watches.
struct Trial {
    game: Game,
    world: World,
}

impl Trial {
    fn new(puzzle: &'static Puzzle, is_rule_restored: bool) -> Self {
        let mut world = new_world();
        let game = Game::new(puzzle, is_rule_restored, &mut world);
        Self { game, world }
    }

    fn possible(&self) -> Vec<Move> {
        self.game.possible(&self.world)
    }

    /// Returns the nodes that refuse something, or `None` if the move isn't possible.
    fn play(&mut self, next: Move) -> Option<Vec<u64>> {
        self.possible().contains(&next).then(|| {
            let before = Visible::all(&self.world);
            self.game.play(&mut self.world, next);
            (1..)
                .zip(Visible::all(&self.world).iter().zip(&before))
                .filter_map(|(id, (is, was))| is.refusal_since(was).map(|_| id))
                .collect()
        })
    }

    /// A read that is answered early but correctly makes no difference.
    fn is_like(&self, broken: &Self) -> bool {
        let possible = self.possible();
        Visible::all(&self.world)
            .iter()
            .zip(Visible::all(&broken.world))
            .all(|(one, other)| one.is_like(&other))
            && self.game.win == broken.game.win
            && broken.possible().iter().all(|next| possible.contains(next))
    }
}

/// `None` if the rule makes no difference to these moves.
pub fn replay(puzzle: &'static Puzzle, moves: &[Move]) -> Option<Replay> {
    let (mut broken, mut correct) = (Trial::new(puzzle, false), Trial::new(puzzle, true));
    let (mut same_moves, mut refuser, mut has_stopped) = (None, None, false);
    for (count, next) in moves.iter().enumerate() {
        let refused_anyway = broken.play(*next)?;
        if has_stopped {
            continue;
        }
        let Some(refusers) = correct.play(*next) else {
            has_stopped = true;
            continue;
        };
        if same_moves.is_none() && !correct.is_like(&broken) {
            same_moves = Some(count);
            refuser = refusers.into_iter().find(|id| !refused_anyway.contains(id));
            has_stopped = refuser.is_some();
        }
    }
    let same_moves = same_moves?;
    let outcome = match refuser {
        Some(id) => Some(Outcome {
            headline: format!("The rule prevents it at move {}.", same_moves + 1),
            nodes: vec![(id, "refuses".to_owned())],
            ..Outcome::default()
        }),
        None => unanswered_read(&broken, &mut correct).or_else(|| fate_of_write(&broken, &correct)),
    };
    Some(Replay {
        same_moves,
        moves: correct.game.moves,
        outcome: outcome.unwrap_or_else(|| Outcome {
            headline: format!("The game goes differently from move {} on.", same_moves + 1),
            ..Outcome::default()
        }),
    })
}

/// Adds a move in which the deposed leader asks a node of a later term.
fn unanswered_read(broken: &Trial, correct: &mut Trial) -> Option<Outcome> {
    let (id, _) = *broken.game.evidence.stale.as_ref()?;
    let term = correct.world.hosts[&id].node()?.term();
    let asked = nodes(&correct.world)
        .iter()
        .find(|node| node.term() > term)?
        .id();
    correct.play(Move::Deliver(id, asked))?;
    let has_stepped_down = !correct.world.hosts[&id].node()?.is_leader();
    (has_stepped_down && correct.game.answer.is_none()).then(|| Outcome {
        headline: "The read returns no old value.".to_owned(),
        detail: format!(
            "Node {id} asked first. Node {asked} told it of a later term, so it stepped down."
        ),
        nodes: vec![(id, "stepped down".to_owned())],
        entry: None,
    })
}

/// What has become of the write that is lost without the rule.
fn fate_of_write(broken: &Trial, correct: &Trial) -> Option<Outcome> {
    let (index, term) = broken.game.win.as_ref()?.entry?;
    let value = &broken.game.evidence.writes.get(&index)?.value;
    let mut holders = nodes(&correct.world);
    holders.retain(|node| value_at(node, index).as_ref() == Some(value));
    let mut committed = correct.game.evidence.writes.values();
    let (headline, detail, label) = if committed.any(|write| write.value == *value) {
        (
            format!("x = {value} is safe."),
            format!(
                "It is committed, and {} of 3 nodes still have it.",
                holders.len()
            ),
            format!("x = {value} in its log"),
        )
    } else {
        (
            format!("x = {value} was not committed."),
            "No client was told that it is saved, so replacing it breaks no promise.".to_owned(),
            "did not commit".to_owned(),
        )
    };
    (!holders.is_empty()).then(|| Outcome {
        headline,
        detail,
        nodes: holders
            .iter()
            .map(|node| (node.id(), label.clone()))
            .collect(),
        entry: Some((index, term)),
    })
}
