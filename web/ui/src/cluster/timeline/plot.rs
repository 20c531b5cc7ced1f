//! Shows the timeline's drawing. A press on a mark chooses its row, a click shows that moment, and a drag zooms in.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::PointerEvent;

use super::Sources;
use crate::widgets::input::capture_pointer;
use crate::widgets::size::{rem, scale};
use crate::widgets::swipe::own_swipes;
use crate::widgets::time::{time_of_day, zero_ms};
use view_model::history::History;
use view_model::results::row::RowId;
use view_model::time_bar::axis::Span;
use view_model::time_bar::picture;
use view_model::timeline::Timeline;
use view_model::timeline::layout::LINE;
use view_model::timeline::marks::Placed;
use view_model::timeline::svg::{self, Drawing};

/// A pointer that has moved less than this has clicked.
const DRAG_MIN: f64 = 8.0;
/// The shortest span that a drag can choose, in milliseconds.
const SPAN_MIN_MS: f64 = 50.0;

#[derive(Clone, Default, PartialEq)]
struct Drawn {
    drawing: Drawing,
    description: String,
    remark: String,
    has_writes: bool,
}

impl Sources {
    /// The span in view. It never reaches into the future.
    pub(super) fn span(self, zoomed: Option<Span>) -> Span {
        let usual = self.time.picture.read().span.since(self.cleared_ms());
        zoomed.map_or(usual, |span| Span {
            to_ms: span.to_ms.min(self.player.latest_ms()),
            ..span
        })
    }

    /// What happened before the list was cleared has no rows, so the timeline leaves it out.
    fn cleared_ms(self) -> f64 {
        let results = self.controls.results;
        results.shown.track();
        let cleared_ms = results
            .cleared_ms()
            .filter(|_| !self.player.shown.viewing.get());
        cleared_ms.unwrap_or(f64::NEG_INFINITY)
    }

    pub(super) fn timeline<'a>(self, history: &'a History, span: Span) -> Timeline<'a> {
        let from_ms = span.from_ms.max(self.cleared_ms().min(span.to_ms));
        Timeline {
            span,
            zero_ms: zero_ms(),
            ..Timeline::new(
                history,
                &self.controls.results.shown.read(),
                Span { from_ms, ..span },
            )
        }
    }
}

/// Its children are shown while there are no writes in view.
#[component]
pub fn Plot(
    sources: Sources,
    size: RwSignal<(f64, f64)>,
    zoomed: RwSignal<Option<Span>>,
    children: ChildrenFn,
) -> impl IntoView {
    let (player, results) = (sources.player, sources.controls.results);
    let (pressed_x, pointed_x) = (RwSignal::new(None::<f64>), RwSignal::new(None::<f64>));
    let is_on_mark = RwSignal::new(false);
    // While the pointer aims at something, time doesn't move it away.
    let is_held = Memo::new(move |_| is_on_mark.get() || pressed_x.get().is_some());
    let drawn = Memo::new(move |last: Option<&Drawn>| {
        let held = last.filter(|_| is_held.get() && zoomed.get().is_none());
        let span = held.map_or_else(
            || sources.span(zoomed.get()),
            |last| last.drawing.layout.span,
        );
        // The time of a simulation can stand still while writes are made.
        if player.shown.capabilities.time {
            player.shown.track_points();
        }
        let (width, height) = size.get();
        player.history(|history| {
            let timeline = sources.timeline(history, span);
            Drawn {
                drawing: svg::draw(
                    &timeline,
                    (width, height - LINE),
                    results.chosen.get(),
                    time_of_day,
                ),
                description: timeline.description(),
                remark: timeline.remark(),
                has_writes: timeline.has_writes(),
            }
        })
    });
    let layout = Memo::new(move |_| drawn.read().drawing.layout.clone());
    let area = NodeRef::<html::Div>::new();
    let x_of = move |event: &PointerEvent| {
        let axis = layout.read_untracked().axis.clone();
        (axis.start + f64::from(event.offset_x()) / scale()).clamp(axis.start, axis.end)
    };
    let press = move |event: PointerEvent| {
        if event.button() == 0 {
            capture_pointer(area.get_untracked(), &event);
            pressed_x.set(Some(x_of(&event)));
            pointed_x.set(Some(x_of(&event)));
        }
    };
    let release = move |event: PointerEvent| {
        let (Some(from), to) = (pressed_x.get_untracked(), x_of(&event)) else {
            return;
        };
        let [from_ms, to_ms] =
            [from.min(to), from.max(to)].map(|x| layout.read_untracked().moment(x));
        if (to - from).abs() < DRAG_MIN {
            player.look_back(from_ms);
        } else if to_ms - from_ms >= SPAN_MIN_MS {
            zoomed.set(Some(Span { from_ms, to_ms }));
        }
        pressed_x.set(None);
    };
    let selection = move || {
        let (from, to) = pressed_x.get().zip(pointed_x.get())?;
        Some(
            view! { <i class="selection" style:left=rem(from.min(to)) style:width=rem((to - from).abs())></i> },
        )
    };
    let moment = move || {
        let at_ms = player
            .shown
            .past_ms()
            .filter(|ms| layout.read().span.holds(*ms))?;
        Some(view! { <i class="moment" style:left=rem(layout.read().x(at_ms))></i> })
    };
    let readout = move || match pointed_x.get().map(|x| layout.read().moment(x)) {
        Some(at_ms) => {
            let words = player.history(|history| picture::words(history, at_ms));
            format!("{}: {words}.", time_of_day(at_ms))
        }
        None => format!(
            "{} Click to look back, or drag to zoom.",
            drawn.read().remark
        ),
    };
    let mark_ids = move || {
        Vec::from_iter(
            drawn
                .read()
                .drawing
                .marks
                .iter()
                .map(|placed| placed.marks[0].row),
        )
    };
    view! {
        <div class="plot" data-testid="timeline" style:height=move || rem(layout.read().height)>
            <svg
                role="img"
                // With many lanes, the drawing scrolls, and the keyboard must reach it.
                tabindex="0"
                aria-label=move || drawn.read().description.clone()
                viewBox=move || layout.with(|layout| format!("0 0 {} {}", layout.width, layout.height))
                inner_html=move || drawn.read().drawing.svg.clone()
            ></svg>
            <div
                class="pointer-area"
                data-testid="timeline-area"
                node_ref=area
                use:own_swipes
                style:left=move || rem(layout.read().axis.start)
                style:width=move || rem(layout.read().axis_width())
                style:top=move || rem(layout.read().failed_y - 8.0)
                style:height=move || layout.with(|layout| rem(layout.lanes.end - layout.failed_y + 8.0))
                on:pointerdown=press
                on:pointermove=move |event| pointed_x.set(Some(x_of(&event)))
                on:pointerup=release
                on:pointercancel=move |_| pressed_x.set(None)
                on:pointerleave=move |_| pointed_x.set(None)
            ></div>
            <div class="lines" style:top=move || rem(layout.read().failed_y - 8.0) style:height=move || layout.with(|layout| rem(layout.lanes.end - layout.failed_y + 8.0))>
                {selection}
                {moment}
            </div>
            <div
                class="marks"
                style:top=move || rem(layout.read().marks_y)
                on:pointerover=move |event| is_on_mark.set(event.pointer_type() != "touch")
                on:pointerout=move |_| is_on_mark.set(false)
            >
                <For each=mark_ids key=|id| *id let:id>
                    <MarkButton sources id drawn zoomed />
                </For>
            </div>
            <Show when=move || !drawn.read().has_writes>
                <div class="no-writes" style:top=move || layout.with(|layout| rem(layout.scale.start.midpoint(layout.scale.end)))>
                    {children()}
                </div>
            </Show>
        </div>
        <p class="readout" data-testid="timeline-readout">
            {readout}
        </p>
    }
}

/// An invisible button over the mark that begins with this row. A press on a merged mark also zooms in, so that it comes apart.
#[component]
fn MarkButton(
    sources: Sources,
    id: RowId,
    drawn: Memo<Drawn>,
    zoomed: RwSignal<Option<Span>>,
) -> impl IntoView {
    let chosen = sources.controls.results.chosen;
    let placed = Memo::new(move |_| {
        let marks = &drawn.read().drawing.marks;
        marks
            .iter()
            .find(|placed| placed.marks[0].row == id)
            .cloned()
    });
    let read = move |of: fn(&Placed) -> String| move || placed.read().as_ref().map(of);
    let choose = move |_| {
        let Some(placed) = placed.get_untracked() else {
            return;
        };
        let shown = drawn.read_untracked().drawing.layout.span;
        if let Some(span) = placed
            .closer_span()
            .filter(|span| span.length_ms() < shown.length_ms())
        {
            zoomed.set(Some(span));
        }
        chosen.set(placed.row_after(chosen.get_untracked()));
    };
    view! {
        <button
            class="bare"
            type="button"
            data-testid=read(|placed| format!("timeline-mark-{}", placed.marks[0].number))
            data-live-label
            aria-label=read(|placed| format!("{}: {}", placed.numbers(), placed.label()))
            title=read(Placed::label)
            aria-pressed=move || placed.read().as_ref().is_some_and(|placed| placed.has(chosen.get())).to_string()
            style:left=read(|placed| rem(placed.x))
            style:width=read(|placed| rem(placed.width() + 4.0))
            on:click=choose
        ></button>
    }
}
