//! The panel of a puzzle: its rule and goal, undo, hints, and what follows a win. The moves are on the map.

use std::time::Duration;

use leptos::prelude::*;

use crate::live::{Client, VirtualTime};
use crate::parts::action::{ActionMessage, ActionStatus};
use crate::parts::copy_link::copy;
use crate::parts::focus::focus_first;
use browser::web_storage;
use client::page::address;
use model::puzzle::{GameView, MOVES_MAX, Move, Position, to_text};
use model::simulated::ToSimulation;

/// How long each move is shown when the page plays.
const MOVE_SHOWN: Duration = Duration::from_millis(1_200);
/// Before a puzzle's id, in the key of its fewest moves.
const SOLVED: &str = "tabraft.puzzle.";

fn best(id: &str) -> Option<usize> {
    web_storage::local()?
        .get_item(&format!("{SOLVED}{id}"))
        .ok()??
        .parse()
        .ok()
}

#[derive(Clone, Copy)]
struct Session {
    client: Client,
    game: Memo<GameView>,
    /// The moves that the page plays, or has played, in place of the player.
    script: RwSignal<Vec<Move>>,
    /// The game before the page began to play.
    kept: StoredValue<Vec<Move>>,
    action: ActionStatus,
}

impl Session {
    fn id(self) -> String {
        self.game.with_untracked(|game| {
            game.puzzles
                .get(game.place)
                .map(|(id, _)| id.clone())
                .unwrap_or_default()
        })
    }

    fn open(self, puzzle: String, moves: &[Move], is_rule_restored: bool) {
        self.script.set(Vec::new());
        self.action.clear();
        self.client.direct(&ToSimulation::Puzzle(Position {
            puzzle,
            moves: to_text(moves),
            is_solution: false,
            is_rule_restored,
        }));
    }

    /// Whether the page has made the moves, or the rule is back.
    fn is_watching(self) -> bool {
        let (game, script) = (self.game.read_untracked(), self.script.read_untracked());
        game.is_rule_restored || !script.is_empty() && script.starts_with(&game.moves)
    }

    fn watch(self, moves: &[Move], is_rule_restored: bool) {
        if is_rule_restored || !self.is_watching() {
            self.kept.set_value(self.game.get_untracked().moves);
        }
        self.open(self.id(), &[], is_rule_restored);
        self.script.set(moves.to_vec());
    }

    /// Plays the script, until the player makes another move.
    fn follow_script(self) {
        Effect::new(move |timer: Option<Option<TimeoutHandle>>| {
            timer.flatten().inspect(|timer| timer.clear());
            let next = *self
                .script
                .read()
                .strip_prefix(&self.game.read().moves[..])?
                .first()?;
            set_timeout_with_handle(
                move || self.client.direct(&ToSimulation::Move(next)),
                MOVE_SHOWN,
            )
            .ok()
        });
    }

    /// Keeps the game in the address, and the player's own wins in the browser. Playing works without both.
    fn keep_progress(self, solved: Trigger) {
        Effect::new(move |was_playing: Option<bool>| {
            let (game, id) = (self.game.get(), self.id());
            let is_own = !self.is_watching();
            if was_playing.is_some() && is_own {
                address::replace(&format!("?puzzle={id}&moves={}", to_text(&game.moves)));
            }
            if game.win.is_some() && was_playing == Some(true) {
                if is_own && best(&id).is_none_or(|best| game.moves.len() < best) {
                    _ = web_storage::local().map(|storage| {
                        storage.set_item(&format!("{SOLVED}{id}"), &game.moves.len().to_string())
                    });
                    solved.notify();
                }
                request_animation_frame(|| _ = focus_first(".puzzle-panel .primary"));
            }
            game.win.is_none() && !game.is_rule_restored
        });
    }
}

#[component]
pub fn PuzzlePanel(client: Client, virtual_time: VirtualTime) -> impl IntoView {
    let game = Memo::new(move |_| {
        virtual_time
            .with(|moment| moment.game.clone())
            .unwrap_or_default()
    });
    let session = Session {
        client,
        game,
        script: RwSignal::default(),
        kept: StoredValue::default(),
        action: ActionStatus::keeping(),
    };
    let (solved, hints, place) = (
        Trigger::new(),
        RwSignal::new(0),
        Memo::new(move |_| game.read().place),
    );
    session.follow_script();
    session.keep_progress(solved);
    Effect::new(move |_| {
        place.get();
        hints.set(0);
    });
    let options = move || {
        solved.track();
        let option = |(n, (id, title)): (usize, (String, String))| {
            let label = format!(
                "{}. {title}{}",
                n + 1,
                if best(&id).is_some() { " ✓" } else { "" }
            );
            view! { <option value=id prop:selected=n == place.get()>{label}</option> }
        };
        game.get_untracked()
            .puzzles
            .into_iter()
            .enumerate()
            .map(option)
            .collect_view()
    };
    let is_saved =
        move || game.with(|game| game.is_rule_restored && game.moves == *session.script.read());
    let is_over = move || game.read().win.is_some() || is_saved();
    let headline = move || {
        game.with(|game| match &game.win {
            Some(win) => format!("Solved. {win}"),
            None if is_saved() => format!("The rule prevents it at move {}.", game.moves.len()),
            None if game.is_rule_restored => "With the rule:".to_owned(),
            None => game.goal.clone(),
        })
    };
    let count = move || {
        game.with(|game| match (game.moves.len(), game.solution.len()) {
            (MOVES_MAX, _) => format!("The limit is {MOVES_MAX} moves. Undo, or start over."),
            (moves, least) if game.is_shortest => {
                format!("Moves: {moves}. The shortest solution has {least}.")
            }
            (moves, enough) => format!("Moves: {moves}. It can be done in {enough}."),
        })
    };
    let lead_in = move || {
        game.with(|game| match () {
            () if game.rule.is_empty() => {
                "This Raft is correct. Press a node's buttons, or press a message to deliver it \
                 and its reply. Outdated requests get lost. Committed entries get a green line."
            }
            () if game.is_rule_restored => "This Raft has its rule back: ",
            () => "This Raft lacks one rule: ",
        })
    };
    let hint = move || {
        game.with(|game| {
            game.hints
                .get(usize::checked_sub(hints.get(), 1)?)
                .filter(|_| game.win.is_none() && !game.is_rule_restored)
                .cloned()
        })
    };
    view! {
        <section class="guide puzzle-panel" class:is-over=is_over class:is-won=move || game.read().win.is_some() aria-label="Puzzle" data-testid="puzzle"
            data-claims=move || game.with(|game| format!("moves={} won={} over={}", game.moves.len(), game.win.is_some(), is_over()))>
            <select aria-label="Puzzle" data-testid="puzzle-choice" on:change=move |event| session.open(event_target_value(&event), &[], false)>
                {options}
            </select>
            <div class="page" tabindex="0">
                <p class="told bad" role="alert" data-testid="puzzle-error">{move || game.get().error}</p>
                <ActionMessage action=session.action hook="puzzle-told" />
                <p class="rule">{lead_in}<span class:lacking=move || !game.read().is_rule_restored>{move || game.get().rule}</span></p>
                <h2 aria-live="polite" data-testid="puzzle-goal">{headline}</h2>
                <p class="remarks" role="status">{hint}</p>
                <p role="status" data-testid="puzzle-last">{move || game.get().last}</p>
                <p class="remarks">{move || (is_saved() || is_over() && game.read().rule.is_empty()).then(|| game.get().lesson)}</p>
                <p class="hint" data-testid="puzzle-count" hidden=move || game.read().is_rule_restored>{count}</p>
            </div>
            <Buttons session hints />
        </section>
    }
}

/// Ignores the second half of a double click, whose first half has put this button under the pointer.
fn single(action: impl Fn()) -> impl Fn(leptos::ev::MouseEvent) {
    move |event| {
        if event.detail() < 2 {
            action()
        }
    }
}

#[component]
fn Buttons(session: Session, hints: RwSignal<usize>) -> impl IntoView {
    let Session {
        game, kept, action, ..
    } = session;
    let undo = move |_| {
        let mut moves = game.get_untracked().moves;
        if session.is_watching() {
            moves = kept.get_value();
        } else {
            moves.pop();
        }
        session.open(session.id(), &moves, false);
    };
    let replay = move || {
        let game = game.get_untracked();
        session.watch(&game.moves[..game.saved_at.unwrap_or(0)], true);
    };
    let share = move |_| {
        let moves = game.with_untracked(|game| {
            if game.is_rule_restored {
                kept.get_value()
            } else {
                game.moves.clone()
            }
        });
        let parameters = [("puzzle", session.id()), ("solution", to_text(&moves))];
        action.run_anyway(async move { Ok(copy(address::with(&parameters)?).await) });
    };
    let next = Memo::new(move |_| {
        game.with(|game| game.puzzles.get(game.place + 1).map(|(id, _)| id.clone()))
    });
    let is_playing = move || game.with(|game| game.win.is_none() && !game.is_rule_restored);
    let can_replay = move || game.read().saved_at.is_some();
    view! {
        <div class="buttons">
            <button type="button" data-testid="puzzle-undo" on:click=undo>"Undo"</button>
            <button type="button" data-testid="puzzle-reset" on:click=single(move || session.open(session.id(), &[], false))>"Start over"</button>
            <button type="button" data-testid="puzzle-hint" hidden=move || !is_playing()
                on:click=move |_| hints.update(|count| *count = *count % game.read_untracked().hints.len() + 1)>"Hint"</button>
            <button type="button" data-testid="puzzle-watch" hidden=move || !is_playing()
                on:click=single(move || session.watch(&game.get_untracked().solution, false))>"Solution"</button>
            <button type="button" data-testid="puzzle-share" hidden=is_playing on:click=share>"Copy solution"</button>
            <button type="button" data-testid="puzzle-next" class:primary=move || !can_replay() hidden=move || is_playing() || next.read().is_none()
                on:click=single(move || session.open(next.get_untracked().unwrap_or_default(), &[], false))>"Next"</button>
            <Show when=can_replay>
                <button class="primary" type="button" data-testid="puzzle-replay" on:click=single(replay)>"Replay these moves with the rule"</button>
            </Show>
        </div>
    }
}

/// Takes the place of the bar that describes the cluster.
#[component]
pub fn PuzzleBar() -> impl IntoView {
    view! {
        <header class="bar puzzle-bar">
            <h1>"tabraft "<span class="place">"puzzles"</span></h1>
            <p>"You are the network and the clocks. Nothing happens until you press."</p>
            <nav aria-label="Page"><a href="?">"A real cluster"</a></nav>
        </header>
    }
}
