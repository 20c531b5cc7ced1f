//! Puzzles: the nodes lack one rule of Raft, and the player makes that do harm.
//!
//! [`list`] has the puzzles, [`game`] the moves, [`goal`] what wins, and [`replay`] what the rule changes.
//! [`words`] and [`requests`] have the commentary. This module plays
//! games on the stage, so that the page's usual views show them.

mod game;
mod goal;
mod list;
mod replay;
mod requests;
#[cfg(test)]
mod tests;
mod words;

use tabraft::sim::World;
use tabraft::sim::agenda::{EventId, Happening};
use tabraft::sim::meddling::Meddling;
use tabraft::wire::Envelope;

pub use self::game::Game;
use self::list::{ALL, Puzzle};
use self::words::{Visible, describe};
use super::board::Board;
use super::stage::Stage;
use model::lessons::puzzle::{GameView, Move, Position, parse};
use tabraft::text::shortened;

impl Board for Stage {
    fn world(&mut self) -> &mut World {
        &mut self.world
    }
    fn on_change(&mut self) {
        self.changes += 1;
        self.record(None);
    }
    fn meddle(&mut self, id: EventId, event: &Happening, how: Meddling) {
        Stage::meddle(self, id, event, how);
    }
    fn request(&mut self, to: u64, envelope: Envelope) {
        self.deliver_request(to, envelope);
    }
}

impl Stage {
    /// Plays a game from its beginning. That verifies a solution.
    pub(super) fn open_puzzle(&mut self, position: &Position) {
        let found = list::find(&position.puzzle, !position.moves.is_empty());
        let (place, puzzle) = found.unwrap_or((0, &ALL[0]));
        let is_rule_restored = position.is_rule_restored;
        self.restart("1-1-1".to_owned());
        let game = Game::new(puzzle, is_rule_restored, self);
        self.moment.game = Some(GameView {
            id: puzzle.id.to_owned(),
            place,
            rule: puzzle.rule_text.to_owned(),
            is_rule_restored,
            goal: puzzle.goal.text().to_owned(),
            hints: puzzle.hints.iter().map(|hint| (*hint).to_owned()).collect(),
            lesson: puzzle.lesson.to_owned(),
            solution: parse(puzzle.solution).unwrap_or_default(),
            is_shortest: puzzle.is_shortest,
            possible: game.possible(&self.world),
            requests: requests::waiting(&self.world, &game.possible(&self.world)),
            ..GameView::default()
        });
        self.game = Some(game);
        let played = match found {
            Some(_) if is_rule_restored => self.begin_replay(puzzle, position),
            Some(_) => self.play_link(position),
            None => Err(format!(
                "there is no puzzle “{}”",
                shortened(&position.puzzle, 24)
            )),
        };
        if let (Err(why), Some(view)) = (played, &mut self.moment.game) {
            view.error = format!("This link is not valid: {why}.");
        }
    }

    fn begin_replay(&mut self, puzzle: &'static Puzzle, position: &Position) -> Result<(), String> {
        let replay = replay::replay(puzzle, &parse(&position.moves)?)
            .ok_or("the rule changes none of its moves")?;
        for next in &replay.moves[..replay.same_moves] {
            self.play(*next);
        }
        if let Some(view) = &mut self.moment.game {
            view.last = format!(
                "Move {} is the first that goes differently. It comes next.",
                replay.same_moves + 1
            );
            view.replay = Some(replay);
        }
        Ok(())
    }

    fn play_link(&mut self, position: &Position) -> Result<(), String> {
        for (number, next) in (1..).zip(parse(&position.moves)?) {
            if !self.play(next) {
                return Err(format!("move {number}, {next}, is not possible"));
            }
        }
        if position.is_solution && self.game.as_ref().is_none_or(|game| game.win.is_none()) {
            return Err("its moves don't reach the goal".to_owned());
        }
        Ok(())
    }

    /// Returns whether the move is possible.
    pub(super) fn play(&mut self, next: Move) -> bool {
        let Some(mut game) = self
            .game
            .take_if(|game| game.possible(&self.world).contains(&next))
        else {
            return false;
        };
        let before = Visible::all(&self.world);
        game.play(self, next);
        self.moment.game = self.moment.game.take().map(|view| GameView {
            moves: game.moves.clone(),
            possible: game.possible(&self.world),
            requests: requests::waiting(&self.world, &game.possible(&self.world)),
            last: describe(&game, next, &before, &self.world),
            win: game.win.clone(),
            error: String::new(),
            ..view
        });
        self.game = Some(game);
        true
    }
}
