//! Wins each puzzle, plays random games, and searches all sequences of moves. `make puzzles` does more of it.

use std::collections::HashSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use super::game::new_world;
use super::goal::Goal;
use super::replay::replay;
use super::*;
use crate::board::nodes;
use model::lessons::puzzle::{NAMES, Outcome, to_text};

fn number(name: &str, default: usize) -> usize {
    std::env::var(name).map_or(default, |text| text.parse().unwrap())
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Plays those of the moves that are possible.
fn play(puzzle: &'static Puzzle, is_rule_restored: bool, moves: &[Move]) -> (Game, World) {
    let mut world = new_world();
    let mut game = Game::new(puzzle, is_rule_restored, &mut world);
    for next in moves {
        if game.possible(&world).contains(next) {
            game.play(&mut world, *next);
        }
    }
    (game, world)
}

/// What any goal or any check of the simulator finds.
fn harm(game: &Game, world: &World) -> Option<String> {
    let goals = [
        Goal::TwoLeaders,
        Goal::LostWrite,
        Goal::StaleRead,
        Goal::Disagreement,
    ];
    goals
        .iter()
        .find_map(|goal| goal.reached(&nodes(world), &game.evidence))
        .map(|outcome| outcome.headline)
        .or_else(|| world.replicas.violations().first().cloned())
}

/// A shortest sequence of at most `depth` moves that is wanted.
///
/// Nodes can't be copied, so each sequence is played from the beginning. Of those that differ only in the
/// order of moves at different nodes, and leave the same evidence, one is continued.
fn search(
    puzzle: &'static Puzzle,
    is_rule_restored: bool,
    depth: usize,
    is_wanted: fn(&Game, &World) -> bool,
) -> Option<String> {
    let (mut level, mut played) = (vec![Vec::new()], 0);
    for length in 0..=depth {
        let (mut next_level, mut seen) = (Vec::new(), HashSet::new());
        for moves in level {
            let (game, world) = play(puzzle, is_rule_restored, &moves);
            played += 1;
            if is_wanted(&game, &world) {
                return Some(to_text(&moves));
            }
            if length < depth && seen.insert((histories(&moves), hash(&game.evidence))) {
                next_level.extend(
                    game.possible(&world)
                        .into_iter()
                        .map(|next| [&moves[..], &[next]].concat()),
                );
            }
        }
        level = next_level;
    }
    println!(
        "{}: nothing within {depth} moves, after {played} games",
        puzzle.id
    );
    None
}

/// For the client and each node, a hash of the moves that it took part in.
fn histories(moves: &[Move]) -> [u64; 4] {
    let mut histories = [0; 4];
    for next in moves {
        let parties = match *next {
            Move::TimeOut(id) | Move::Restart(id) => [id, id],
            Move::Put(id) | Move::Get(id) => [0, id],
            Move::Deliver(from, to) => [from, to],
        };
        for party in parties {
            histories[party as usize] = hash((histories[party as usize], next));
        }
    }
    histories
}

fn open(puzzle: &str, moves: &str) -> GameView {
    let mut stage = crate::stage::tests::stage();
    stage.open_puzzle(&Position {
        puzzle: puzzle.to_owned(),
        moves: moves.to_owned(),
        is_solution: true,
        is_rule_restored: false,
    });
    stage.moment.game.unwrap()
}

#[test]
fn each_solution_wins_and_does_no_harm_with_the_rule() {
    for puzzle in &ALL {
        let view = open(puzzle.id, puzzle.solution);
        assert_eq!(
            (view.error.as_str(), view.win.is_some()),
            ("", true),
            "{view:?}"
        );
        assert_eq!(view.has_harm(), puzzle.rule.is_some());
        let (game, world) = play(puzzle, true, &view.moves);
        assert_eq!(harm(&game, &world), None);
    }
}

#[test]
fn a_committed_entry_is_replaced_as_figure_2_says() {
    let (game, world) = play(&ALL[2], false, &parse("P1 X12 T3 X31 X31 X31").unwrap());
    assert_eq!((game.moves.len(), game.win.is_some()), (6, true));
    assert_eq!(nodes(&world)[0].log().term_at(3), Some(3));
}

#[test]
fn each_name_opens_its_puzzle() {
    for (name, puzzle) in NAMES.iter().zip(&ALL) {
        assert!(puzzle.id.starts_with(name.id));
        assert_eq!(open(name.id, "").id, puzzle.id);
    }
}

fn marks(outcome: &Outcome) -> String {
    let nodes = outcome
        .nodes
        .iter()
        .map(|(id, words)| format!("{id} {words}"));
    let entry = outcome.entry.map(|(index, _)| format!("index {index}"));
    Vec::from_iter(nodes.chain(entry)).join(", ")
}

#[test]
fn a_win_marks_the_harm_and_its_replay_what_the_rule_does() {
    let ends = ALL[1..].iter().map(|puzzle| {
        let mut stage = crate::stage::tests::stage();
        stage.open_puzzle(&Position {
            puzzle: puzzle.id.to_owned(),
            moves: puzzle.solution.to_owned(),
            is_solution: false,
            is_rule_restored: true,
        });
        let view = stage.moment.game.clone().unwrap();
        assert_eq!(view.outcome(), None);
        for next in &view.replay.unwrap().moves[view.moves.len()..] {
            assert!(stage.play(*next));
        }
        let [harm, with_rule] = [open(puzzle.id, puzzle.solution), stage.moment.game.unwrap()]
            .map(|view| marks(view.outcome().unwrap()));
        format!("{harm}; from move {}: {with_rule}", view.moves.len() + 1)
    });
    assert_eq!(
        Vec::from_iter(ends),
        [
            "1 leads term 2, 3 leads term 2; from move 4: 2 refuses",
            "3 lacks x = 1, index 3; from move 4: 2 refuses",
            "1 leads term 2, 3 leads term 2; from move 5: 2 refuses",
            "1 answered x = 1; from move 6: 1 stepped down",
            "2 lacks x = 1, index 3; from move 3: 1 x = 1 in its log, 2 x = 1 in its log, 3 x = 1 in its log, index 3",
            "1 lacks x = 4, index 4; from move 8: 3 refuses",
            "1 committed x = 1, 2 committed no-op, index 3; from move 8: 1 refuses",
            "3 lacks x = 1, index 3; from move 8: 1 did not commit, index 3",
        ]
    );
}

#[test]
fn only_a_longer_log_beats_a_later_term() {
    let vote = |puts: &str| open("terms-2", &format!("T2 X23 X23 X23 {puts} X12 T1 X13")).last;
    assert!(vote("P2 X23").contains("grants"));
    assert!(vote("P2 X23 P2 X23").contains("last term 3 against 2"));
    assert!(vote("P2 X23 P2 X23 P2 X23").contains("its log is longer"));
}

#[test]
fn a_request_says_what_it_carries() {
    let mut requests = open("restriction", "P1 X12 T3").requests;
    requests.sort_by_key(|it| (it.from, it.to));
    assert_eq!(requests[0].lines, ["x = 1", "after 2 (t2)"]);
    assert_eq!(requests[1].lines, ["term 3", "last: 2 (t2)"]);
}

#[test]
fn no_solution_has_a_needless_move() {
    for puzzle in &ALL {
        let solution = parse(puzzle.solution).unwrap();
        for place in 0..solution.len() {
            let moves = [&solution[..place], &solution[place + 1..]].concat();
            assert_eq!(
                play(puzzle, false, &moves).0.win,
                None,
                "{}",
                to_text(&moves)
            );
        }
    }
}

#[test]
fn a_shorter_win_beats_the_solution() {
    let mut view = open("consistency", "P1 T2 X23 X23 X23 T3 X31 X31 X31 X31");
    assert_eq!(view.score(), "Moves: 10. Our solution has 10.");
    view.solution.push(Move::Put(3));
    assert_eq!(view.score(), "Moves: 10. That beats our 11.");
}

#[test]
fn a_missing_rule_is_no_reason_for_a_refusal() {
    let last = open("one-vote", "T1 X12 X12 X12 T3 X32").last;
    assert!(last.starts_with("Node 2 refuses: its log"), "{last}");
}

#[test]
fn a_wrong_link_is_named() {
    for (puzzle, moves, why) in [
        ("none", "", "no puzzle"),
        ("first", "T1T7", "move 2, T7"),
        ("first", "X12", "not possible"),
        ("first", "T1", "don't reach"),
    ] {
        assert!(open(puzzle, moves).error.contains(why), "{why}");
    }
}

#[test]
fn random_games_never_end_the_simulator() {
    let games = number("PUZZLE_GAMES", 100);
    for puzzle in &ALL {
        let wins = |seed: &usize| {
            let (mut game, mut world) = play(puzzle, false, &[]);
            loop {
                let mut possible = game.possible(&world);
                let deliveries = possible.iter().filter(|it| matches!(it, Move::Deliver(..)));
                assert_eq!(
                    requests::waiting(&world, &possible).len(),
                    deliveries.count()
                );
                // Every second game prefers messages, and so gets further.
                if seed % 2 == 1 {
                    possible.extend(
                        Vec::from_iter(
                            possible
                                .iter()
                                .copied()
                                .filter(|it| matches!(it, Move::Deliver(..) | Move::Put(_))),
                        )
                        .repeat(3),
                    );
                }
                let Some(choice) =
                    (hash((seed, game.moves.len())) as usize).checked_rem(possible.len())
                else {
                    break;
                };
                let terms = Vec::from_iter(nodes(&world).iter().map(|node| node.term()));
                game.play(&mut world, possible[choice]);
                if let Move::TimeOut(id) = possible[choice] {
                    let at = id as usize - 1;
                    assert_eq!(
                        nodes(&world)[at].term(),
                        terms[at] + 1,
                        "{}: {}",
                        puzzle.id,
                        to_text(&game.moves)
                    );
                }
                assert_eq!(
                    nodes(&world).len(),
                    3,
                    "{}: {}",
                    puzzle.id,
                    to_text(&game.moves)
                );
            }
            assert!(
                game.win.is_none()
                    || replay(puzzle, &game.moves).is_some() == puzzle.rule.is_some()
            );
            game.win.is_some()
        };
        println!(
            "{}: {} of {games} random games win",
            puzzle.id,
            (0..games).filter(wins).count()
        );
    }
}

#[test]
fn no_solution_is_shorter_than_one_that_is_called_the_shortest() {
    for puzzle in ALL.iter().filter(|puzzle| puzzle.is_shortest) {
        let depth = parse(puzzle.solution).unwrap().len() - 1;
        assert_eq!(
            search(puzzle, false, depth, |game, _| game.win.is_some()),
            None,
            "{}",
            puzzle.id
        );
    }
}

#[test]
fn the_search_finds_a_solution() {
    let found = search(&ALL[1], false, 4, |game, _| game.win.is_some()).unwrap();
    assert!(open(ALL[1].id, &found).win.is_some());
}

#[test]
fn the_correct_raft_survives_every_short_game() {
    let mut setups = HashSet::new();
    for puzzle in ALL
        .iter()
        .filter(|puzzle| puzzle.rule.is_some() && setups.insert(puzzle.setup))
    {
        assert_eq!(
            search(puzzle, true, number("PUZZLE_DEPTH", 4), |game, world| harm(
                game, world
            )
            .is_some()),
            None
        );
    }
}
