//! What the page and the simulation say to each other about a puzzle. Only the simulation has the puzzles themselves.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The most moves in a game.
pub const MOVES_MAX: usize = 60;

/// A puzzle as lists show it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Name {
    pub id: &'static str,
    pub title: &'static str,
    /// The missing rule in a few words. Empty if there is none.
    pub rule: &'static str,
}

/// All puzzles, from easy to hard.
pub const NAMES: [Name; 9] = [
    Name::new("first", "Learn the moves", ""),
    Name::new("one-vote", "Vote early, vote often", "one vote per term"),
    Name::new("restriction", "Anyone may lead", "election restriction"),
    Name::new("stored-vote", "A short memory", "votes on disk"),
    Name::new("stale-read", "The last to know", "confirmed reads"),
    Name::new("stored-log", "Written in sand", "log on disk"),
    Name::new("terms", "Longer is not newer", "terms before length"),
    Name::new("consistency", "Close enough", "consistency check"),
    Name::new("figure-8", "Figure 8", "commit in own term"),
];

impl Name {
    const fn new(id: &'static str, title: &'static str, rule: &'static str) -> Self {
        Self { id, title, rule }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Move {
    TimeOut(u64),
    Restart(u64),
    /// Gives `x` the next number, at this leader.
    Put(u64),
    Get(u64),
    /// The first node's requests reach the second, and the replies come back.
    Deliver(u64, u64),
}

/// As in a link.
impl fmt::Display for Move {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TimeOut(id) => write!(f, "T{id}"),
            Self::Restart(id) => write!(f, "R{id}"),
            Self::Put(id) => write!(f, "P{id}"),
            Self::Get(id) => write!(f, "G{id}"),
            Self::Deliver(from, to) => write!(f, "X{from}{to}"),
        }
    }
}

pub fn to_text(moves: &[Move]) -> String {
    moves.iter().map(Move::to_string).collect()
}

/// Reads moves such as `T1X12`. Spaces and punctuation don't count.
///
/// # Errors
/// What is wrong, to continue a sentence.
pub fn parse(text: &str) -> Result<Vec<Move>, String> {
    let mut signs = text.chars().filter(|sign| sign.is_alphanumeric());
    let mut moves = Vec::new();
    while let Some(letter) = signs.next() {
        if moves.len() == MOVES_MAX {
            return Err(format!("it has more than {MOVES_MAX} moves"));
        }
        let mut node = || signs.next()?.to_digit(10).map(u64::from);
        let next = match letter.to_ascii_uppercase() {
            'T' => node().map(Move::TimeOut),
            'R' => node().map(Move::Restart),
            'P' => node().map(Move::Put),
            'G' => node().map(Move::Get),
            'X' => node().zip(node()).map(|(from, to)| Move::Deliver(from, to)),
            _ => None,
        };
        moves.push(next.ok_or_else(|| format!("move {} is damaged or cut off", moves.len() + 1))?);
    }
    Ok(moves)
}

/// A game to show.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Position {
    pub puzzle: String,
    pub moves: String,
    /// Whether the moves are claimed to win.
    pub is_solution: bool,
    /// Shows the [`Replay`] of the moves instead, from where the rule begins to matter.
    pub is_rule_restored: bool,
}

/// A game as the page shows it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct GameView {
    /// What links to this game call the puzzle.
    pub id: String,
    /// In [`NAMES`].
    pub place: usize,
    /// The missing rule. Empty if there is none.
    pub rule: String,
    pub is_rule_restored: bool,
    pub goal: String,
    pub hints: Vec<String>,
    pub lesson: String,
    pub solution: Vec<Move>,
    /// Whether a search has proven that no solution is shorter.
    pub is_shortest: bool,
    pub moves: Vec<Move>,
    pub possible: Vec<Move>,
    pub requests: Vec<Request>,
    /// What the last move did.
    pub last: String,
    /// How the goal was reached.
    pub win: Option<Outcome>,
    /// Only while the rule is restored.
    pub replay: Option<Replay>,
    /// What was wrong with the link.
    pub error: String,
}

impl GameView {
    /// How the game or its replay has ended.
    pub fn outcome(&self) -> Option<&Outcome> {
        let ended = self
            .replay
            .as_ref()
            .filter(|replay| replay.moves == self.moves);
        self.win.as_ref().or(ended.map(|replay| &replay.outcome))
    }

    pub fn has_harm(&self) -> bool {
        self.win.is_some() && !self.rule.is_empty()
    }

    /// Compares the number of moves with that of the solution.
    pub fn score(&self) -> String {
        let is_won = self.win.is_some();
        match (self.moves.len(), self.solution.len()) {
            (MOVES_MAX, _) if !is_won => {
                format!("The limit is {MOVES_MAX} moves. Undo, or reset the puzzle.")
            }
            (moves, least) if self.is_shortest => {
                format!("Moves: {moves}. The shortest solution has {least}.")
            }
            (moves, known) if is_won && moves < known => {
                format!("Moves: {moves}. That beats our {known}.")
            }
            (moves, known) => format!("Moves: {moves}. Our solution has {known}."),
        }
    }
}

/// All that one node has sent to another, and that waits for the player.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Request {
    pub from: u64,
    pub to: u64,
    /// Whether it is a RequestVote. Otherwise it is an AppendEntries.
    pub is_vote: bool,
    /// What it carries.
    pub lines: [String; 2],
}

/// The end of a game, and where to see it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    pub headline: String,
    /// Empty if the words about the last move say enough.
    pub detail: String,
    /// The nodes to mark, each with a few words.
    pub nodes: Vec<(u64, String)>,
    /// The index and the term of the entry to mark.
    pub entry: Option<(u64, u64)>,
}

/// How winning moves go with the rule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Replay {
    pub moves: Vec<Move>,
    /// How many of them go as they did without the rule.
    pub same_moves: usize,
    pub outcome: Outcome,
}

#[test]
fn any_text_is_refused_or_comes_back_from_its_link() {
    let signs = ['T', 'x', 'G', '1', '3', ' ', ')', 'é'];
    for number in 0..8_usize.pow(5) {
        let text: String = (0..5)
            .map(|place| signs[number >> (3 * place) & 7])
            .collect();
        if let Ok(moves) = parse(&text) {
            assert_eq!(parse(&to_text(&moves)), Ok(moves));
        }
    }
    assert_eq!(
        parse("t1 X12)."),
        Ok(vec![Move::TimeOut(1), Move::Deliver(1, 2)])
    );
    assert!(parse("T1X1").unwrap_err().contains("move 2"));
    assert!(
        parse(&"T1".repeat(61))
            .unwrap_err()
            .contains("more than 60")
    );
}
