//! The legend below one timeline, or below several. It has only what is in the picture.

use super::Timeline;
use super::canvas::{self, Anchor, Canvas, PALE, text_width};
use super::lanes::Track;
use super::layout::{BAR, LEGEND_LINE};
use super::svg::{draw_bar, draw_hatched, draw_phase, look};
use crate::time_bar::bands::Phase;

/// The room for a symbol, and between two entries.
const SYMBOL: f64 = 18.0;
const BETWEEN: f64 = 10.0;

#[derive(Clone, Copy)]
pub enum Symbol {
    Dot,
    Range,
    Cross,
    Shade,
    Unknown,
    Fault(Track),
    LinkUp,
    Phase(Phase),
}

pub fn lines(timelines: &[&Timeline], width: f64) -> Vec<Vec<(Symbol, &'static str)>> {
    let any = |has: &dyn Fn(&Timeline) -> bool| timelines.iter().any(|timeline| has(timeline));
    let lanes = || timelines.iter().flat_map(|timeline| &timeline.lanes);
    let mut link_faults = lanes().flat_map(|lane| &lane.link_faults).peekable();
    let has_link_faults = link_faults.peek().is_some();
    let has_flapping = link_faults.any(|fault| fault.what.flapping.is_some());
    let has_disk_faults = lanes().any(|lane| !lane.disk_faults.is_empty());
    let has_ranges = any(&|it| {
        it.acknowledged.len() as f64 > 2.0 * width
            || it.acknowledged.iter().any(|group| group.writes > 1)
    });
    let others = [
        (
            any(&|it| !it.acknowledged.is_empty()),
            Symbol::Dot,
            "a write's start and latency",
        ),
        (has_ranges, Symbol::Range, "fastest to slowest of several"),
        (
            any(&|it| !it.failed.is_empty()),
            Symbol::Cross,
            "failed or no answer",
        ),
        (
            any(&|it| !it.outages.is_empty()),
            Symbol::Shade,
            "no write was acknowledged",
        ),
        (
            any(&|it| !it.unknown.is_empty()),
            Symbol::Unknown,
            "unknown: no writes, or a stalled tab",
        ),
        (has_link_faults, Symbol::Fault(Track::Links), "faulty link"),
        (has_flapping, Symbol::LinkUp, "flapping link is up"),
        (has_disk_faults, Symbol::Fault(Track::Disk), "faulty disk"),
    ];
    let mut entries = Vec::from_iter(
        others
            .into_iter()
            .filter_map(|(is_there, symbol, words)| is_there.then_some((symbol, words))),
    );
    let phases = [
        Phase::Leads { term: 0 },
        Phase::Runs,
        Phase::Asks { term: 0 },
        Phase::PreVotes,
        Phase::Learns,
        Phase::Paused,
        Phase::Stopped,
    ];
    for phase in phases {
        let mut drawn = lanes().flat_map(|lane| &lane.phases);
        if drawn.any(|stretch| look(stretch.what).2 == look(phase).2) {
            entries.push((Symbol::Phase(phase), look(phase).2));
        }
    }
    let (mut lines, mut x) = (vec![Vec::new()], 0.0);
    for (symbol, words) in entries {
        let entry_width = SYMBOL + text_width(words);
        if x + entry_width > width {
            lines.push(Vec::new());
            x = 0.0;
        }
        lines
            .last_mut()
            .into_iter()
            .for_each(|line| line.push((symbol, words)));
        x += entry_width + BETWEEN;
    }
    lines
}

pub fn draw(canvas: &mut Canvas, lines: &[Vec<(Symbol, &str)>], top: f64) {
    for (number, line) in lines.iter().enumerate() {
        let y = top + (number as f64 + 0.5) * LEGEND_LINE + 1.0;
        let mut x = 0.0;
        for &(symbol, words) in line {
            let (across, down) = (x..x + 13.0, y - 5.0..y + 5.0);
            match symbol {
                Symbol::Dot => canvas.stroke(&format!("M{} {y}h0", x + 8.0), 4.0, canvas::ACCENT),
                Symbol::Range => canvas.group(PALE, |canvas| {
                    canvas.rect(x + 6.0..x + 11.0, down, 0.0, canvas::ACCENT);
                }),
                Symbol::Cross => canvas.stroke(
                    &format!("M{} {}l6 6m0-6l-6 6", x + 5.0, y - 3.0),
                    1.5,
                    canvas::BAD,
                ),
                Symbol::Shade => {
                    canvas.rect(across.clone(), down, 0.0, canvas::BAD_FILL);
                    canvas.rect(across, y + 3.0..y + 5.0, 0.0, canvas::BAD);
                }
                Symbol::Unknown => draw_hatched(canvas, across, down),
                Symbol::Fault(track) => draw_bar(canvas, track, across, y - BAR / 2.0),
                Symbol::LinkUp => canvas.group(PALE, |canvas| {
                    draw_bar(canvas, Track::Links, across, y - BAR / 2.0)
                }),
                Symbol::Phase(phase) => draw_phase(canvas, phase, across, down, false),
            }
            canvas.text((x + SYMBOL - 1.0, y), Anchor::Start, canvas::MUTED, words);
            x += SYMBOL + text_width(words) + BETWEEN;
        }
    }
}
