//! Draws a [`Timeline`] as the contents of an SVG element.

use std::ops::Range;

use super::Timeline;
use super::canvas::{self, Anchor, BOLD, Canvas, Colour, PALE, Taken, text_width};
use super::dots::Dots;
use super::lanes::{Fault, Lane, Track};
use super::layout::{BAR, LANE_GAP, LEGEND_LINE, LINE, Layout};
use super::legend;
use super::marks::{self, MARK_SIZE, Placed, Tone};
use crate::history::writes::Outage;
use crate::results::row::RowId;
use crate::text::figures::duration_in_short;
use crate::text::node_names::name;
use crate::text::time::FormatTime;
use crate::time_bar::bands::{Phase, Stretch};

/// Keeps a text readable among dots.
const HALO: &str = r##"class="stroke-surface" stroke="#ffffff" stroke-width="3" stroke-linejoin="round" paint-order="stroke""##;
/// The distance between the lines of a hatching.
const HATCH: f64 = 7.0;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drawing {
    pub svg: String,
    pub layout: Layout,
    pub marks: Vec<Placed>,
}

/// The marks of the `chosen` row stand out.
pub fn draw(
    timeline: &Timeline,
    size: (f64, f64),
    chosen: Option<RowId>,
    time: FormatTime,
) -> Drawing {
    let legend = legend::lines(&[timeline], size.0);
    let layout = Layout::new(timeline, size, legend.len());
    let mut canvas = Canvas::default();
    let marks = draw_plot(&mut canvas, timeline, &layout, chosen, &time);
    legend::draw(&mut canvas, &legend, layout.lanes.end + LEGEND_LINE);
    let svg = canvas.0;
    Drawing { svg, layout, marks }
}

/// Draws everything but the legend, and returns where the marks are.
pub(super) fn draw_plot(
    canvas: &mut Canvas,
    timeline: &Timeline,
    layout: &Layout,
    chosen: Option<RowId>,
    time: &dyn Fn(f64) -> String,
) -> Vec<Placed> {
    let marks = marks::place(&timeline.marks, layout);
    draw_shades(canvas, &timeline.outages, layout);
    draw_unknown(canvas, &timeline.unknown, layout);
    draw_axes(canvas, layout, timeline.zero_ms, time);
    draw_lines(canvas, &marks, chosen, layout);
    draw_writes(canvas, timeline, layout);
    draw_downtimes(canvas, &timeline.outages, layout);
    let mut y = layout.lanes.start;
    for lane in &timeline.lanes {
        draw_lane(canvas, lane, y, layout);
        y += layout.role_height + lane.tracks().count() as f64 * layout.track_height + LANE_GAP;
    }
    draw_marks(canvas, &marks, chosen, layout);
    marks
}

/// The horizontal positions of a time, which is drawn at least this wide.
fn extent(layout: &Layout, from_ms: f64, to_ms: f64, least: f64) -> Range<f64> {
    let left = layout.x(from_ms);
    left..layout.x(to_ms).max(left + least)
}

fn draw_shades(canvas: &mut Canvas, outages: &[Outage], layout: &Layout) {
    let (top, bottom) = (layout.failed_y - 6.0, layout.scale.end + 4.0);
    let mut shades = Vec::<Range<f64>>::new();
    for outage in outages {
        let x = extent(layout, outage.from_ms, outage.to_ms, 2.0);
        match shades.last_mut() {
            Some(last) if x.start <= last.end => last.end = x.end,
            _ => shades.push(x),
        }
    }
    canvas.group(r#"data-part="outages""#, |canvas| {
        for x in shades {
            canvas.rect(x.clone(), top..bottom, 0.0, canvas::BAD_FILL);
            // The pale shade alone wouldn't show on a projector, or without colours.
            canvas.rect(x, bottom - 2.0..bottom, 0.0, canvas::BAD);
        }
    });
}

/// These cover the shade of an outage that has a gap. Gaps that are too narrow to see are left out.
fn draw_unknown(canvas: &mut Canvas, unknown: &[(f64, f64)], layout: &Layout) {
    let y = layout.failed_y - 6.0..layout.scale.end + 4.0;
    canvas.group(r#"data-part="unknown""#, |canvas| {
        let extents = unknown
            .iter()
            .map(|&(from_ms, to_ms)| extent(layout, from_ms, to_ms, 0.0));
        extents
            .filter(|x| x.end - x.start >= 1.0)
            .for_each(|x| draw_hatched(canvas, x, y.clone()));
    });
}

/// Diagonal lines differ from both health and downtime, also without colours.
pub(super) fn draw_hatched(canvas: &mut Canvas, x: Range<f64>, y: Range<f64>) {
    canvas.rect(x.clone(), y.clone(), 0.0, canvas::SURFACE);
    let (height, mut path) = (y.end - y.start, String::new());
    // Each line rises from a point on the bottom edge, and is cut off at the sides.
    let mut foot = ((x.start - height) / HATCH).ceil() * HATCH;
    while foot < x.end {
        let (left, right) = (foot.max(x.start), (foot + height).min(x.end));
        path += &format!(
            "M{left:.1} {:.1}L{right:.1} {:.1}",
            y.end - (left - foot),
            y.end - (right - foot)
        );
        foot += HATCH;
    }
    canvas.group(PALE, |canvas| canvas.stroke(&path, 1.0, canvas::MUTED));
}

/// Longer downtimes get their labels first. A label stands at the height of a write that has waited so long.
fn draw_downtimes(canvas: &mut Canvas, outages: &[Outage], layout: &Layout) {
    let mut outages = outages.to_vec();
    outages.sort_by(|a, b| b.length_ms().total_cmp(&a.length_ms()));
    let mut taken = Taken::default();
    canvas.group(
        &format!(r#"data-part="downtimes" {BOLD} {HALO}"#),
        |canvas| {
            for outage in outages.iter().take(200) {
                let label = outage.figure();
                let x = extent(layout, outage.from_ms, outage.to_ms, 2.0);
                if let Some(middle) = taken.take(x.start.midpoint(x.end), &label, &layout.axis) {
                    let y = (layout.y(outage.length_ms()) - 10.0).max(layout.scale.start - 3.0);
                    canvas.text((middle, y), Anchor::Middle, canvas::BAD, &label);
                }
                // A shorter downtime's label on this shade would seem to belong to it.
                taken.block(x);
            }
        },
    );
}

fn draw_axes(canvas: &mut Canvas, layout: &Layout, zero_ms: f64, time: &dyn Fn(f64) -> String) {
    let Range {
        start: left,
        end: right,
    } = layout.axis;
    let latencies = layout.latency_ticks().into_iter().enumerate();
    let lines = latencies.map(|(number, ms)| {
        let at_most = if number == 0 { "≤ " } else { "" };
        (layout.y(ms), format!("{at_most}{}", duration_in_short(ms)))
    });
    for (y, label) in lines.chain([(layout.failed_y, "failed".to_owned())]) {
        canvas.stroke(&format!("M{left} {y:.1}H{right}"), 1.0, canvas::GRID);
        canvas.text((left - 7.0, y), Anchor::End, canvas::MUTED, &label);
    }
    let ticks = layout.span.ticks(zero_ms);
    // Only times of day leave out their milliseconds.
    let has_fractions = zero_ms == 0.0 && ticks.iter().any(|at_ms| at_ms % 1_000.0 != 0.0);
    let (y, mut taken) = (layout.lanes.end, Taken::default());
    for at_ms in ticks {
        let (x, mut label) = (layout.x(at_ms), time(at_ms));
        if has_fractions && !label.contains('.') {
            label += &format!(".{:03}", (at_ms % 1_000.0) as u32);
        }
        // A label that was moved aside would name another time.
        if taken.take(x, &format!(" {label} "), &(0.0..layout.width)) == Some(x) {
            canvas.stroke(&format!("M{x:.1} {y}v3"), 1.0, canvas::MUTED);
            canvas.text((x, y + 10.0), Anchor::Middle, canvas::MUTED, &label);
        }
    }
}

fn draw_writes(canvas: &mut Canvas, timeline: &Timeline, layout: &Layout) {
    let dots = Dots::new(timeline.acknowledged, timeline.failed, layout);
    canvas.group(r#"data-part="writes" transform="scale(.5)""#, |canvas| {
        canvas.group(PALE, |canvas| canvas.fill(&dots.ranges, canvas::ACCENT));
        canvas.stroke(&dots.dots, 6.0, canvas::ACCENT);
        canvas.stroke(&dots.crosses, 3.0, canvas::BAD);
    });
}

/// The colour of a phase and of the words on it, and its name in the legend.
pub(super) fn look(phase: Phase) -> (Colour, Colour, &'static str) {
    match phase {
        Phase::Leads { .. } => (canvas::LEADER, canvas::ON_DARK, "leader and its term"),
        Phase::Runs => (canvas::GRID, canvas::TEXT, "follower"),
        Phase::Asks { .. } => (canvas::CANDIDATE, canvas::ON_CANDIDATE, "candidate"),
        Phase::PreVotes => (canvas::PRE_VOTE, canvas::TEXT, "pre-vote"),
        Phase::Learns => (canvas::LEARNER, canvas::TEXT, "learner"),
        Phase::Paused => (canvas::PAUSED, canvas::ON_DARK, "paused"),
        Phase::Stopped | Phase::Failed => (canvas::DOWN, canvas::ON_DARK, "down"),
    }
}

/// Draws a phase. Those that are often too short for words also have a pattern, so that they differ without colours.
pub(super) fn draw_phase(
    canvas: &mut Canvas,
    phase: Phase,
    x: Range<f64>,
    y: Range<f64>,
    has_words: bool,
) {
    let (colour, ink, _) = look(phase);
    canvas.rect(x.clone(), y.clone(), 0.0, colour);
    let (left, right) = (x.start + 0.5, x.end - 0.5);
    let (top, bottom) = (y.start + 0.5, y.end - 0.5);
    let middle = top.midpoint(bottom);
    let pattern = match phase {
        Phase::Asks { .. } if right - left >= 4.0 => {
            format!("M{left:.1} {top}H{right:.1}V{bottom}H{left:.1}z")
        }
        Phase::PreVotes => format!("M{left:.1} {bottom}H{right:.1}"),
        Phase::Stopped | Phase::Failed if !has_words => format!("M{left:.1} {middle}H{right:.1}"),
        _ => return,
    };
    canvas.stroke(&pattern, 1.0, ink);
}

fn draw_lane(canvas: &mut Canvas, lane: &Lane, top: f64, layout: &Layout) {
    let bottom = top + layout.role_height;
    let middle = top.midpoint(bottom);
    let fitting = |labels: Vec<String>, x: &Range<f64>| {
        labels
            .into_iter()
            .find(|label| text_width(label) + 6.0 <= x.end - x.start)
    };
    canvas.group(&format!(r#"data-lane="{}""#, lane.id), |canvas| {
        let full_name = format!("node {}", name(lane.id));
        let room = 0.0..layout.axis.start - 1.0;
        let short_name = name(lane.id).chars().take(7).collect();
        let label = fitting(vec![full_name], &room).unwrap_or(short_name);
        canvas.text(
            (layout.axis.start - 7.0, middle),
            Anchor::End,
            canvas::MUTED,
            &label,
        );
        // Short phases are drawn last and a little wider, so that a long one doesn't hide them.
        let mut phases = Vec::from_iter(&lane.phases);
        phases.sort_by_key(|phase| {
            (
                phase.what != Phase::Runs,
                layout.x(phase.to_ms) - layout.x(phase.from_ms) < 2.0,
            )
        });
        for phase in phases {
            let x = extent(layout, phase.from_ms, phase.to_ms, 2.0);
            let label = fitting(lane.labels(phase), &x);
            draw_phase(canvas, phase.what, x.clone(), top..bottom, label.is_some());
            if let Some(label) = label {
                canvas.text(
                    (x.start + 4.0, middle),
                    Anchor::Start,
                    look(phase.what).1,
                    &label,
                );
            }
        }
        for (number, (track, faults)) in lane.tracks().enumerate() {
            draw_track(
                canvas,
                track,
                faults,
                bottom + number as f64 * layout.track_height,
                layout,
            );
        }
    });
}

/// Each fault hangs from the node's role: a bar, and below it a few words if there is room.
fn draw_track(
    canvas: &mut Canvas,
    track: Track,
    faults: &[Stretch<Fault>],
    top: f64,
    layout: &Layout,
) {
    for fault in faults {
        let x = extent(layout, fault.from_ms, fault.to_ms, 2.0);
        canvas.rect(x, top..top + layout.track_height, 0.0, canvas::TINT);
        draw_fault(canvas, track, fault, top, layout);
    }
    let mut taken = Taken::default();
    for fault in faults.iter().filter(|_| layout.track_height > BAR) {
        let words = &fault.what.words;
        let middle = layout.x(fault.from_ms) + 2.0 + text_width(words) / 2.0;
        if let Some(x) = taken.take(middle, words, &layout.axis) {
            canvas.text((x, top + BAR + 6.0), Anchor::Middle, canvas::BAD, words);
        }
    }
}

/// The bar of a disk is hollow, so that it differs without colours.
pub(super) fn draw_bar(canvas: &mut Canvas, track: Track, x: Range<f64>, top: f64) {
    canvas.rect(x.clone(), top..top + BAR, 0.0, canvas::BAD);
    if track == Track::Disk {
        canvas.rect(
            x.start + 1.0..x.end - 1.0,
            top + 1.0..top + BAR - 1.0,
            0.0,
            canvas::SURFACE,
        );
    }
}

/// The bar of a flapping link is pale while the link is up, if there is room to tell the two apart.
fn draw_fault(
    canvas: &mut Canvas,
    track: Track,
    fault: &Stretch<Fault>,
    top: f64,
    layout: &Layout,
) {
    let bar = |canvas: &mut Canvas, (from_ms, to_ms)| {
        draw_bar(canvas, track, extent(layout, from_ms, to_ms, 2.0), top)
    };
    let whole = (fault.from_ms, fault.to_ms);
    let pixel_ms = layout.span.length_ms() / layout.axis_width();
    match fault
        .what
        .flapping
        .filter(|flapping| flapping.period_ms() >= 6.0 * pixel_ms)
    {
        Some(flapping) => {
            canvas.group(PALE, |canvas| bar(canvas, whole));
            flapping
                .downs(whole.0, whole.1)
                .for_each(|down| bar(canvas, down));
        }
        None => bar(canvas, whole),
    }
}

pub(super) fn colour_of(tone: Tone) -> Colour {
    match tone {
        Tone::Fault => canvas::BAD,
        Tone::Repair => canvas::GOOD,
        Tone::Other => canvas::MUTED,
    }
}

/// A line for each row, at its own time even if its mark is merged.
fn draw_lines(canvas: &mut Canvas, marks: &[Placed], chosen: Option<RowId>, layout: &Layout) {
    for mark in marks.iter().flat_map(|placed| &placed.marks) {
        let path = format!(
            "M{:.1} {}V{}",
            layout.x(mark.at_ms),
            layout.marks_y,
            layout.lanes.end
        );
        if Some(mark.row) == chosen {
            canvas.stroke(&path, 2.0, colour_of(mark.tone));
        } else {
            canvas.group(r#"stroke-dasharray="2 4""#, |canvas| {
                canvas.stroke(&path, 1.0, colour_of(mark.tone));
            });
        }
    }
}

/// A number on its colour. A fault has corners, so that it differs without colours.
pub(super) fn draw_badge(
    canvas: &mut Canvas,
    (x, y): (f64, f64),
    width: f64,
    tone: Tone,
    text: &str,
) {
    let half = MARK_SIZE / 2.0;
    let radius = if tone == Tone::Fault { 3.0 } else { half };
    canvas.rect(
        x - width / 2.0..x + width / 2.0,
        y - half..y + half,
        radius,
        colour_of(tone),
    );
    canvas.group(BOLD, |canvas| {
        canvas.text((x, y), Anchor::Middle, canvas::SURFACE, text)
    });
}

fn draw_marks(canvas: &mut Canvas, marks: &[Placed], chosen: Option<RowId>, layout: &Layout) {
    let mut by_rank = Vec::from_iter(marks.iter().rev());
    by_rank.sort_by_key(|placed| (!placed.has(chosen), placed.tone() != Tone::Fault));
    let mut lines = vec![Taken::default(); layout.label_lines];
    for placed in by_rank {
        let x = placed.x.min(layout.width - placed.width() / 2.0);
        draw_badge(
            canvas,
            (x, layout.marks_y),
            placed.width(),
            placed.tone(),
            &placed.numbers(),
        );
        let label = placed.label();
        let mut lines = lines.iter_mut().enumerate();
        let place = lines
            .find_map(|(line, taken)| Some((line, taken.take(x, &label, &(0.0..layout.width))?)));
        if let Some((line, x)) = place {
            let y = layout.marks_y - MARK_SIZE / 2.0 - 1.0 - (line as f64 + 0.5) * LINE;
            canvas.text((x, y), Anchor::Middle, colour_of(placed.tone()), &label);
        }
    }
}
