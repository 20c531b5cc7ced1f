//! The panel of a puzzle: its rule and goal, undo, hints, and what follows a win. The moves are on the map.

use leptos::prelude::*;

use crate::lessons::course::{Place, learn_link};
use crate::panels::copy_link::copy;
use crate::state::live::{Client, VirtualTime};
use crate::state::shown::marked::Marked;
use crate::widgets::action::{ActionMessage, ActionStatus};
use crate::widgets::focus::focus_first;
use browser::web_storage;
use model::label;
use model::lessons::puzzle::{GameView, Move, NAMES, Name, Position, parse, to_text};
use model::protocol::simulated::ToSimulation;
use model::protocol::storage_keys::local;
use tab::page::address;

/// How many earlier games *Undo* can return to.
const LEFT_MAX: usize = 32;

fn best(name: Name) -> Option<usize> {
    web_storage::local()?
        .get_item(&local::puzzle_best(name.id))
        .ok()??
        .parse()
        .ok()
}

/// The player's shortest solution.
fn own_solution(name: Name) -> Option<Position> {
    let stored = web_storage::local()?
        .get_item(&local::puzzle_solution(name.id))
        .ok()??;
    let (id, moves) = stored.split_once(' ')?;
    Some(position(id, &parse(moves).ok()?))
}

/// Playing works even if the browser stores nothing.
fn remember_win(name: Name, game: &GameView) {
    let Some(storage) = web_storage::local() else {
        return;
    };
    let is_best = best(name).is_none_or(|best| game.moves.len() <= best);
    if is_best {
        _ = storage.set_item(&local::puzzle_best(name.id), &game.moves.len().to_string());
    }
    if is_best || own_solution(name).is_none() {
        _ = storage.set_item(
            &local::puzzle_solution(name.id),
            &format!("{} {}", game.id, to_text(&game.moves)),
        );
    }
}

fn position(id: &str, moves: &[Move]) -> Position {
    Position {
        puzzle: id.to_owned(),
        moves: to_text(moves),
        ..Position::default()
    }
}

/// What the button that leads on does.
#[derive(Clone, Copy, PartialEq)]
enum Next {
    /// It is the player's turn. In the course, they can skip the puzzle.
    Nothing,
    Move(Move),
    Replay,
    Puzzle(Name),
    Learn,
    /// The next lesson of the course.
    Continue,
}

#[derive(Clone, Copy)]
struct Session {
    client: Client,
    game: Memo<GameView>,
    course: Memo<Option<Place>>,
    wants_solution: RwSignal<bool>,
    /// The game before the solution or the replay began.
    kept: StoredValue<Position>,
    /// The games that the player has left, oldest first.
    left: RwSignal<Vec<Position>>,
    /// The game that was opened last. If it is won already, that is no new win.
    opened: StoredValue<Position>,
    action: ActionStatus,
}

impl Session {
    fn position(self) -> Position {
        self.game
            .with_untracked(|game| position(&game.id, &game.moves))
    }

    fn open(self, position: Position) {
        self.wants_solution.set(false);
        self.action.clear();
        self.opened.set_value(position.clone());
        self.client.direct(&ToSimulation::Puzzle(position));
    }

    /// Opens the beginning of a puzzle, and keeps the player's game for *Undo*.
    fn begin(self, id: &str) {
        let own = if self.is_watching() {
            self.kept.get_value()
        } else {
            self.position()
        };
        self.left.update(|left| {
            if !own.moves.is_empty() && left.last() != Some(&own) {
                left.push(own);
            }
            left.drain(..left.len().saturating_sub(LEFT_MAX));
        });
        self.open(position(id, &[]));
    }

    fn start_over(self) {
        self.begin(&self.position().puzzle);
    }

    /// Ends the solution or the replay, takes a move back, or returns to the game before this one.
    fn undo(self) {
        let GameView { id, mut moves, .. } = self.game.get_untracked();
        let earlier = if self.is_watching() {
            Some(self.kept.get_value())
        } else if moves.pop().is_some() {
            Some(position(&id, &moves))
        } else {
            self.left.read_untracked().last().cloned()
        };
        if let Some(earlier) = earlier {
            self.left.write().pop_if(|last| *last == earlier);
            self.open(earlier);
        }
    }

    fn copy_solution(self, won: Position) {
        let parameters = [("puzzle", won.puzzle), ("solution", won.moves)];
        self.action
            .run_anyway(async move { Ok(copy(address::with(&parameters)?).await) });
    }

    /// The remaining moves of the solution or the replay, until the player makes another one.
    fn script(self) -> Option<Vec<Move>> {
        let game = self.game.read();
        let all = match &game.replay {
            Some(replay) => &replay.moves,
            None => self.wants_solution.get().then_some(&game.solution)?,
        };
        all.strip_prefix(&game.moves[..]).map(<[Move]>::to_vec)
    }

    /// Whether the page has chosen the moves, or the rule is back.
    fn is_watching(self) -> bool {
        untrack(|| self.game.read().is_rule_restored || self.script().is_some())
    }

    fn show_solution(self) {
        if !self.is_watching() {
            self.kept.set_value(self.position());
        }
        self.start_over();
        self.wants_solution.set(true);
        focus_next();
    }

    fn next(self) -> Next {
        let game = self.game.read();
        match self.script().as_deref() {
            Some([next, ..]) => Next::Move(*next),
            _ if game.has_harm() => Next::Replay,
            _ if game.win.is_none() && !game.is_rule_restored => Next::Nothing,
            _ if self.course.read().is_some() => Next::Continue,
            _ => NAMES
                .get(game.place + 1)
                .map_or(Next::Learn, |name| Next::Puzzle(*name)),
        }
    }

    fn go_on(self, next: Next) {
        match next {
            Next::Nothing | Next::Continue => {
                if let Some(place) = self.course.get_untracked() {
                    _ = window().location().set_href(&place.pass());
                }
            }
            Next::Move(next) => self.client.direct(&ToSimulation::Move(next)),
            Next::Replay => {
                self.kept.set_value(self.position());
                self.open(Position {
                    is_rule_restored: true,
                    ..self.position()
                });
            }
            Next::Puzzle(name) => self.begin(name.id),
            Next::Learn => _ = window().location().set_href(&learn_link()),
        }
    }

    /// Keeps the game in the address, and the player's own wins in the browser. Playing works without both.
    fn keep_progress(self, solved: Trigger) {
        Effect::new(move |was_playing: Option<bool>| {
            let (game, is_own) = (self.game.get(), !self.is_watching());
            let name = NAMES[game.place];
            if was_playing.is_some() && is_own {
                address::replace(&format!(
                    "?puzzle={}&moves={}",
                    game.id,
                    to_text(&game.moves)
                ));
            }
            if game.win.is_some() && was_playing == Some(true) {
                if is_own && self.position() != self.opened.get_value() {
                    remember_win(name, &game);
                    solved.notify();
                }
                focus_next();
            }
            game.win.is_none() && !game.is_rule_restored
        });
    }
}

fn focus_next() {
    request_animation_frame(|| _ = focus_first(".puzzle-panel .go-on"));
}

#[component]
pub fn PuzzlePanel(
    client: Client,
    virtual_time: VirtualTime,
    marked: Marked,
    /// The index that the logs point at.
    named: RwSignal<Option<u64>>,
) -> impl IntoView {
    let game = Memo::new(move |_| {
        virtual_time
            .with(|moment| moment.game.clone())
            .unwrap_or_default()
    });
    let session = Session {
        client,
        game,
        course: Place::of(move || format!("puzzle={}", NAMES[game.read().place].id)),
        wants_solution: RwSignal::new(false),
        kept: StoredValue::default(),
        left: RwSignal::default(),
        opened: StoredValue::default(),
        action: ActionStatus::keeping(),
    };
    let (solved, hints, place) = (
        Trigger::new(),
        RwSignal::new(0),
        Memo::new(move |_| game.read().place),
    );
    session.keep_progress(solved);
    Effect::new(move |_| {
        place.get();
        hints.set(0);
    });
    Effect::new(move |_| {
        let game = game.read();
        let entry = game.outcome().and_then(|outcome| outcome.entry);
        named.set(entry.map(|(index, _)| index));
        marked.lost.set(entry.filter(|_| game.has_harm()));
    });
    let options = move || {
        solved.track();
        let option = |(n, name): (usize, Name)| {
            let tick = if best(name).is_some() { "✓ " } else { "" };
            let colon = if name.rule.is_empty() { "" } else { ": " };
            let label = format!("{tick}{}. {}{colon}{}", n + 1, name.title, name.rule);
            view! {
                <option value=name.id prop:selected=n == place.get()>
                    {label}
                </option>
            }
        };
        NAMES.into_iter().enumerate().map(option).collect_view()
    };
    let is_over = move || game.read().outcome().is_some();
    let is_well = move || is_over() && !game.read().has_harm();
    let headline = move || {
        game.with(|game| match game.outcome() {
            Some(outcome) if game.is_rule_restored => outcome.headline.clone(),
            Some(outcome) => format!("Solved. {}", outcome.headline),
            None if game.is_rule_restored => "The same moves, with the rule.".to_owned(),
            None => game.goal.clone(),
        })
    };
    let last = move || {
        game.with(|game| match game.outcome() {
            Some(outcome) if !outcome.detail.is_empty() => outcome.detail.clone(),
            None if game.moves.is_empty() && session.wants_solution.get() => {
                concat!("Press ", label!(next_move), " to see the solution.").to_owned()
            }
            None if game.moves.is_empty()
                && !game.is_rule_restored
                && !session.left.read().is_empty() =>
            {
                format!("{} Undo returns to your last game.", game.last)
            }
            _ => game.last.clone(),
        })
    };
    let rule = move || {
        let game = game.read();
        let (class, label, text) = match game.rule.as_str() {
            "" => (
                "rule",
                "This Raft is correct. ",
                "Press a node's buttons, or press a message to deliver it and its reply. Outdated requests get lost.",
            ),
            rule if game.is_rule_restored => ("rule restored", "The rule is back: ", rule),
            rule => ("rule lacking", "Missing rule: ", rule),
        };
        view! {
            <p class=class>
                <b>{label}</b>
                {text.to_owned()}
            </p>
        }
    };
    let hint = move || {
        game.with(|game| {
            game.hints
                .get(usize::checked_sub(hints.get(), 1)?)
                .filter(|_| game.win.is_none() && !game.is_rule_restored)
                .cloned()
        })
    };
    let earlier_win = move || {
        solved.track();
        let won = own_solution(NAMES[place.get()]).filter(|_| game.read().moves.is_empty())?;
        Some(view! {
            <p>
                <button type="button" data-testid="puzzle-own" on:click=move |_| session.copy_solution(won.clone())>
                    "Copy your solution"
                </button>
            </p>
        })
    };
    view! {
        <section
            class="puzzle-panel"
            aria-label="Puzzle"
            data-testid="puzzle"
            data-claims=move || {
                game.with(|game| format!("moves={} won={} over={}", game.moves.len(), game.win.is_some(), is_over()))
            }
        >
            <select
                aria-label="Puzzle"
                data-testid="puzzle-choice"
                on:change=move |event| session.begin(&event_target_value(&event))
            >
                {options}
            </select>
            <div class="task">
                {rule} <h2 class:good=is_over aria-live="polite" data-testid="puzzle-goal">
                    {headline}
                </h2>
            </div>
            <Buttons session hints />
            <div class="commentary" tabindex="0">
                <p class="told bad" role="alert" data-testid="puzzle-error">
                    {move || game.get().error}
                </p>
                <ActionMessage action=session.action hook="puzzle-told" />
                <p class="advice" role="status">
                    {hint}
                </p>
                <p role="status" data-testid="puzzle-last">
                    {last}
                </p>
                <p class="advice">{move || is_well().then(|| game.get().lesson)}</p>
                <p class="hint" data-testid="puzzle-count" hidden=move || game.read().is_rule_restored>
                    {move || game.read().score()}
                </p>
                {earlier_win}
                <p class="hint" hidden=is_over>
                    "RequestVote asks for a vote, and AppendEntries carries entries. “3 (t2)” is the entry at index 3, of term 2. A no-op is a new leader's first, empty entry."
                </p>
                <p class="hint">
                    {move || {
                        session
                            .course
                            .get()
                            .map(|place| format!("{} · {} of {}", place.topic, place.number, place.count))
                    }}
                </p>
            </div>
        </section>
    }
}

/// Each keeps its place, from the first move to the next puzzle.
#[component]
fn Buttons(session: Session, hints: RwSignal<usize>) -> impl IntoView {
    let Session { game, kept, .. } = session;
    let share = move |_| {
        let won = if game.read_untracked().is_rule_restored {
            kept.get_value()
        } else {
            session.position()
        };
        session.copy_solution(won);
    };
    let next = Memo::new(move |_| session.next());
    // Quick clicks through the moves must not skip the outcome.
    let has_moves = move || matches!(next.get(), Next::Move(_));
    let words = move || match next.get() {
        Next::Move(_) => ("puzzle-step", label!(next_move)),
        Next::Replay => ("puzzle-replay", "Replay with the rule"),
        Next::Nothing if session.course.read().is_some() => ("puzzle-next", "Skip this puzzle"),
        Next::Continue => ("puzzle-next", "Continue"),
        Next::Nothing | Next::Puzzle(_) => ("puzzle-next", "Next puzzle"),
        Next::Learn => ("puzzle-learn", concat!("Back to ", label!(learn))),
    };
    let is_idle = move || next.get() == Next::Nothing;
    let is_playing = move || game.with(|game| game.win.is_none() && !game.is_rule_restored);
    view! {
        <div class="buttons">
            <button type="button" data-testid="puzzle-undo" data-repeats on:click=move |_| session.undo()>
                "Undo"
            </button>
            <button type="button" data-testid="puzzle-reset" on:click=move |_| session.start_over()>
                "Reset puzzle"
            </button>
            <button
                type="button"
                data-testid="puzzle-hint"
                hidden=move || !is_playing()
                data-repeats
                on:click=move |_| hints.update(|count| *count = *count % game.read_untracked().hints.len() + 1)
            >
                "Hint"
            </button>
            <button
                type="button"
                data-testid="puzzle-watch"
                hidden=move || !is_playing()
                on:click=move |_| session.show_solution()
            >
                "Solution"
            </button>
            <button class="copy-solution" type="button" data-testid="puzzle-share" hidden=is_playing on:click=share>
                "Copy solution"
            </button>
            <button
                class="go-on"
                class:primary=move || !is_idle()
                type="button"
                data-testid=move || words().0
                aria-disabled=move || (is_idle() && session.course.read().is_none()).to_string()
                data-repeats=has_moves
                on:click=move |_| session.go_on(next.get_untracked())
            >
                {move || words().1}
            </button>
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
            <nav aria-label="Page">
                <a href=learn_link() data-testid="puzzle-leave">
                    "Learn"
                </a>
            </nav>
        </header>
    }
}
