//! The part of the diagram that is in view. It follows the newest point or the moment that is
//! shown, until somebody scrolls.

use std::sync::Arc;

use leptos::prelude::*;

use crate::state::shown::entry::EntrySelection;
use crate::state::shown::player::Player;
use crate::widgets::signal::set_if_changed;
use view_model::diagram::focus::Focus;
use view_model::diagram::{Drawing, Filter, View};
use view_model::history::folding::is_in_fold;

/// The closest view.
const ZOOM_MIN: f64 = 0.5;
/// Which part of the width is after the moment that is shown, when the view has to move: in a
/// replay, which goes on from there, and otherwise.
const AHEAD: (f64, f64) = (0.7, 0.15);

#[derive(Clone, Copy)]
pub struct Window {
    inputs: Inputs,
    pub heartbeats: RwSignal<bool>,
    pub only_focus: RwSignal<bool>,
    pub focus: Memo<Option<Arc<Focus>>>,
    pub drawing: Memo<Drawing>,
    /// Whether the diagram is open, and knows its size.
    pub is_drawn: Memo<bool>,
}

/// Everything that the drawing depends on.
#[derive(Clone, Copy)]
struct Inputs {
    player: Player,
    size: RwSignal<(f64, f64)>,
    heartbeats: RwSignal<bool>,
    only_focus: RwSignal<bool>,
    focus: Memo<Option<Arc<Focus>>>,
    zoom: RwSignal<f64>,
    /// The last point in view. `None` follows the newest.
    end_ms: RwSignal<Option<f64>>,
}

impl Inputs {
    fn with<T>(self, read: impl FnOnce(View<'_>) -> T) -> T {
        let shown = self.player.shown;
        let (focus, lanes, end_ms) = (self.focus.get(), shown.members.get(), self.end_ms.get());
        let focus = focus.as_deref().filter(|it| it.span_ms().is_some());
        let coming = if end_ms.is_none() {
            shown.coming.get()
        } else {
            Vec::new()
        };
        // A fold must not hide the moment that is shown, or the election that is replayed.
        let unfolds = shown.scene().is_some_and(|scene| scene.write.is_none())
            || shown.past_ms().is_some_and(|at_ms| {
                self.player
                    .history(|history| is_in_fold(&history.points, at_ms))
            });
        let filter = Filter {
            unfolds,
            with_heartbeats: self.heartbeats.get(),
            focus,
            only_focus: self.only_focus.get(),
        };
        let (size, zoom, cursor_ms, hides_future) = (
            self.size.get(),
            self.zoom.get(),
            shown.past_ms(),
            shown.scene().is_some(),
        );
        self.player.history(|history| {
            read(View {
                history,
                lanes: &lanes,
                filter,
                size,
                zoom,
                end_ms,
                cursor_ms,
                hides_future,
                colours: &shown.term_colours.read(),
                coming: &coming,
            })
        })
    }
}

impl Window {
    pub fn new(
        player: Player,
        selection: EntrySelection,
        size: RwSignal<(f64, f64)>,
        is_open: RwSignal<bool>,
    ) -> Self {
        let is_drawn = Memo::new(move |_| is_open.get() && size.get().0 > 0.0);
        let shown = player.shown;
        // A replay of something else would tell of messages that aren't drawn.
        let entry = Memo::new(move |_| {
            let replayed = shown
                .scene()
                .map(|scene| scene.write.map(|write| write.index));
            selection
                .index()
                .filter(|index| replayed.is_none_or(|it| it == Some(*index)))
        });
        let focus = Memo::new(move |_| {
            if !is_drawn.get() {
                return None;
            }
            let (entry, finding) = (entry.get(), selection.finding.get());
            (entry.is_some() || finding.is_some()).then(|| shown.track_points())?;
            player
                .history(|history| match (entry, finding) {
                    (Some(index), _) => Some(Focus::on_entry(history, index)),
                    (None, finding) => {
                        finding.map(|(at_ms, index)| Focus::on_finding(history, at_ms, index))
                    }
                })
                .map(Arc::new)
        });
        let (heartbeats, only_focus) = (RwSignal::new(false), RwSignal::new(true));
        let inputs = Inputs {
            player,
            size,
            heartbeats,
            only_focus,
            focus,
            zoom: RwSignal::new(1.0),
            end_ms: RwSignal::new(None),
        };
        let drawing = Memo::new(move |before: Option<&Drawing>| {
            if !is_drawn.get() {
                return Drawing::default();
            }
            if let (false, Some(before)) = (shown.is_visible.get(), before) {
                return before.clone();
            }
            shown.track_points();
            inputs.with(|view| view.draw())
        });
        let window = Self {
            inputs,
            heartbeats,
            only_focus,
            focus,
            drawing,
            is_drawn,
        };
        let focus_end = Memo::new(move |_| focus.with(|it| Some(it.as_ref()?.span_ms()?.1)));
        Effect::new(move |_| {
            if !is_drawn.get() {
                return;
            }
            let (at_ms, end_ms, is_only) = (shown.past_ms(), focus_end.get(), only_focus.get());
            match (at_ms, end_ms) {
                (_, Some(end_ms)) if is_only || at_ms.is_none() => {
                    set_if_changed(inputs.end_ms, Some(end_ms))
                }
                (Some(at_ms), _) => untrack(|| window.reveal(at_ms)),
                (None, _) => set_if_changed(inputs.end_ms, None),
            }
        });
        window
    }

    /// Moves the view if a moment isn't in it.
    fn reveal(self, at_ms: f64) {
        let (first_ms, last_ms) = self.drawing.with(|it| {
            let time = |column: Option<&(f64, f64)>| column.map_or(f64::NAN, |(_, ms)| *ms);
            (time(it.columns.get(1)), time(it.columns.last()))
        });
        let end_ms = if (first_ms..=last_ms).contains(&at_ms) {
            Some(last_ms)
        } else {
            self.inputs.with(|view| {
                let ahead = view.room() * if view.hides_future { AHEAD.0 } else { AHEAD.1 };
                Some(view.end_after(at_ms, ahead))
            })
        };
        set_if_changed(self.inputs.end_ms, end_ms);
    }

    /// Whether somebody has scrolled away from the present.
    pub fn has_left(self) -> bool {
        self.inputs.end_ms.get().is_some()
            && !self.inputs.player.shown.is_past()
            && self.focus.with(Option::is_none)
    }

    pub fn follow(self) {
        self.inputs.end_ms.set(None);
    }

    /// Scrolls by this part of the width.
    pub fn scroll(self, part: f64) {
        let end_ms = untrack(|| {
            // At the beginning, the view is filled with later points.
            let from_ms = self
                .drawing
                .with(|it| it.columns.last().map(|(_, ms)| *ms))
                .filter(|_| part > 0.0);
            self.inputs.with(|view| {
                view.filter
                    .step(view.history, from_ms.or(view.end_ms), part * view.room())
            })
        });
        set_if_changed(self.inputs.end_ms, end_ms);
    }

    /// Shows `by` times as much. Returns whether anything has changed.
    pub fn zoom_by(self, by: f64) -> bool {
        let (before, most) = untrack(|| self.inputs.with(|view| (view.zoom, view.zoom_max())));
        let zoom = (before * by).clamp(ZOOM_MIN, most);
        set_if_changed(self.inputs.zoom, zoom);
        zoom != before
    }

    /// The time of the point after or before the moment that is shown.
    pub fn beside(self, later: bool) -> Option<f64> {
        untrack(|| {
            self.inputs
                .with(|view| view.filter.beside(view.history, view.cursor_ms, later))
        })
    }
}
