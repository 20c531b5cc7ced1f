//! The part of the logs in view, and everything that moves it: wheel, overview, cursor and form.

use leptos::prelude::*;
use leptos::web_sys::WheelEvent;

use crate::state::shown::Shown;
use crate::widgets::signal::set_if_changed;
use view_model::logs::bookkeeping::is_only_bookkeeping;
use view_model::logs::columns::{Columns, NARROW, Widths};
use view_model::logs::input::sideways;
use view_model::logs::window::{Kept, View, Window};

/// The width of an entry in pixels: with only its term, and with its command.
const ENTRY: [f64; 2] = [NARROW, 136.0];
/// With the paper's rules, entries shrink within these widths so that the whole log fits.
const PAPER_ENTRY: [f64; 2] = [25.0, 132.0];
/// The fewest entries in view.
const ENTRIES_MIN: u64 = 3;
/// Narrower entries have no room for their commands.
const COMMAND_MIN: f64 = 56.0;
/// The height of a line in pixels, for wheels that count in lines.
const LINE: f64 = 16.0;

/// Cheap to copy into every component.
#[derive(Clone, Copy)]
pub struct Scroll {
    pub view: RwSignal<View>,
    pub kept: Memo<Kept>,
    pub window: Memo<Window>,
    pub columns: Memo<Columns>,
    /// Whether the entries in view show their commands.
    pub has_commands: Memo<bool>,
    /// How many wide entries there is room for.
    room: Memo<u64>,
    /// How many times as many are in view.
    zoom: RwSignal<f64>,
    /// The fraction of an entry that is left over from turning the wheel.
    rest: StoredValue<f64>,
}

impl Scroll {
    /// `size` is that of a row.
    pub fn new(shown: Shown, follows: Memo<bool>, size: RwSignal<(f64, f64)>) -> Self {
        let view = RwSignal::new(View::default());
        let room = Memo::new(move |_| {
            if shown.is_paper.get() {
                let last =
                    shown.logs(|status| status.nodes.iter().map(|node| node.last_index).max());
                let [most, fewest] = PAPER_ENTRY.map(|width| (size.get().0 / width) as u64);
                return (last.unwrap_or(0) + 1).clamp(fewest, most).max(ENTRIES_MIN);
            }
            ((size.get().0 / ENTRY[usize::from(shown.has_commands())]) as u64).max(ENTRIES_MIN)
        });
        let zoom = RwSignal::new(1.0);
        let widths = move || {
            let row = size.get().0;
            let least = if shown.is_paper.get() {
                PAPER_ENTRY[1]
            } else {
                ENTRY[usize::from(shown.has_commands())]
            };
            Widths {
                row,
                write: least.max(row / room.get() as f64),
            }
        };
        // Puzzles are about no-ops, too.
        let is_narrow = move |index| {
            !shown.foreign.get()
                && (index == 1 || !shown.is_puzzle)
                && shown.status(|status| {
                    is_only_bookkeeping(&status.nodes, index, |node| shown.command(node, index))
                })
        };
        let kept = Memo::new(move |before: Option<&Kept>| match (follows.get(), before) {
            (false, Some(before)) => *before,
            _ => {
                let in_sight = (room.get() as f64 * zoom.get()).round() as u64;
                let mut kept = shown.logs(|status| Kept::new(status, in_sight));
                // Elsewhere the number stays the same, so that the logs scroll evenly.
                if view.get() == View::Newest {
                    kept.in_sight = in_sight.max(widths().room_at_end(kept, &is_narrow));
                }
                kept
            }
        });
        let window = Memo::new(move |_| view.get().window(kept.get()));
        let columns = Memo::new(
            move |before: Option<&Columns>| match (follows.get(), before) {
                (false, Some(before)) if before.window == window.get() => *before,
                _ => Columns::new(window.get(), kept.get().last, widths(), &is_narrow),
            },
        );
        Self {
            view,
            kept,
            window,
            columns,
            has_commands: Memo::new(move |_| {
                shown.has_commands() && size.get().0 * columns.get().wide / 100.0 >= COMMAND_MIN
            }),
            room,
            zoom,
            rest: StoredValue::new(0.0),
        }
    }

    /// Moves the window to begin at an index, or as near to it as the logs allow.
    pub fn begin_at(self, from: u64) {
        self.turn(|_, kept, now| View::beginning(from, kept, now));
    }

    /// Moves the window so that an index is in its middle.
    pub fn centre(self, index: u64) {
        self.turn(|_, kept, now| View::around(index, kept, now));
    }

    /// Moves the window only as far as needed to show an index.
    pub fn reveal(self, index: u64) {
        self.turn(|view, kept, now| view.revealing(index, kept, now));
    }

    /// Follows the newest entries, unless all entries are in view.
    pub fn to_end(self) {
        self.turn(|view, _, _| match view {
            View::All => View::All,
            _ => View::Newest,
        });
    }

    fn turn(self, next: impl FnOnce(View, Kept, Window) -> View) {
        let (kept, now) = (self.kept.get_untracked(), self.window.get_untracked());
        set_if_changed(self.view, next(self.view.get_untracked(), kept, now));
    }

    /// Shows `by` times as many entries. The one at `part` of the width stays there, if the logs allow that. Returns
    /// whether anything has changed.
    pub fn zoom(self, by: f64, part: f64) -> bool {
        let now = self.window.get_untracked();
        let kept = self.kept.get_untracked();
        let all = (kept.last - kept.first + 1) as f64 / self.room.get_untracked() as f64;
        let all = all.max(1.0);
        let before = match self.view.get_untracked() {
            View::All => all,
            _ => self.zoom.get_untracked(),
        };
        let zoom = (before * by).clamp(1.0, all);
        if zoom == before {
            return false;
        }
        self.zoom.set(zoom);
        let entries = self.kept.get_untracked().in_sight as f64;
        let from = now.from as f64 + part * (now.entries() as f64 - entries);
        self.begin_at(from.round() as u64);
        true
    }

    /// Shows the newest entries, as large as at first.
    pub fn to_newest(self) {
        self.zoom.set(1.0);
        self.view.set(View::Newest);
    }

    /// Handles the wheel over rows that are `width` pixels wide. Sideways it scrolls the logs;
    /// otherwise the page handles it.
    pub fn wheel(self, event: &WheelEvent, width: f64) {
        // With Control, the wheel zooms.
        let is_ours = !event.ctrl_key() && self.view.get_untracked() != View::All;
        let turned = sideways(event.delta_x(), event.delta_y(), event.shift_key());
        let (true, Some(turned)) = (is_ours, turned) else {
            return;
        };
        let unit = match event.delta_mode() {
            WheelEvent::DOM_DELTA_LINE => LINE,
            WheelEvent::DOM_DELTA_PAGE => width,
            _ => 1.0,
        };
        let entries = self.window.with_untracked(|w| w.entries()) as f64;
        let turned = self.rest.get_value() + turned * unit * entries / width.max(1.0);
        self.rest.set_value(turned.fract());
        self.turn(|view, kept, now| view.scrolled(turned as i64, kept, now));
        // Otherwise, some browsers go back a page.
        event.prevent_default();
    }
}
