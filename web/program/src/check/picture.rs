//! Draws a contradiction: a row of bars per process, one bar per operation.

use std::collections::BTreeSet;

use tabraft::check::edn::Recorded;
use tabraft::check::linear::Operation;

use super::explain::{impossible, key_of, process_of, said};

/// The largest number of operations to draw.
const DRAWN_MAX: usize = 60;
const ROW: usize = 34;
const BAR: usize = 24;
const TOP: usize = 44;
/// The width of a character.
const CHARACTER: usize = 7;

const STYLE: &str = "\
text { font: 12px ui-monospace, monospace; fill: #1b1f24 }
.title { font-weight: bold }
rect { fill: #e4e7eb; stroke: #b6bdc6 }
.part rect { fill: #b9d5f7; stroke: #3d7cc9 }
.impossible rect { fill: #f8b4b0; stroke: #c62f27 }
line { stroke: #d5d9de }
@media (prefers-color-scheme: dark) { svg { background: white } }";

/// The picture as SVG. It shows the operations that contradict each other and those at the same time.
/// The bars' widths follow the order of events, not their times, so that all texts fit.
pub fn draw(history: &Recorded, key: &str, window: &[Operation]) -> String {
    let end_of = |it: &Operation| it.returned.as_ref().map_or(u64::MAX, |it| it.at);
    let ends = window
        .iter()
        .filter_map(|it| Some(it.returned.as_ref()?.at));
    let until = ends.max().unwrap_or(u64::MAX);
    let from = window.iter().map(|it| it.invoked).min().unwrap_or(0);
    let mut drawn: Vec<&Operation> = window.iter().collect();
    let others = history.operations.iter().filter(|it| {
        it.key == key && !window.contains(it) && it.invoked <= until && end_of(it) >= from
    });
    drawn.extend(others.take(DRAWN_MAX));
    drawn.retain(|it| history.process_of(it).is_some());

    let mut processes: Vec<u64> = drawn.iter().map(|it| it.client).collect();
    processes.sort_unstable();
    processes.dedup();
    let name = |it: &Operation| format!("process {}", process_of(history, it).unwrap_or_default());
    let widest = drawn.iter().map(|it| name(it).chars().count()).max();
    let left = (widest.unwrap_or(0) + 2) * CHARACTER;

    // Each moment gets a column that is wide enough for the texts that end there.
    let moments = drawn.iter().flat_map(|it| [it.invoked, end_of(it)]);
    let moments: Vec<u64> = moments.collect::<BTreeSet<_>>().into_iter().collect();
    let column = |moment: u64| moments.binary_search(&moment).unwrap_or_default();
    let mut places = vec![left; moments.len()];
    for end in 1..moments.len() {
        places[end] = places[end - 1] + 2 * CHARACTER;
        for it in drawn.iter().filter(|it| column(end_of(it)) == end) {
            let text = (said(history, it).chars().count() + 2) * CHARACTER;
            places[end] = places[end].max(places[column(it.invoked)] + text);
        }
    }
    let width = places.last().unwrap_or(&left) + 2 * CHARACTER;
    let height = TOP + processes.len() * ROW + CHARACTER;

    let title = match key_of(history, key) {
        Some(key) => format!("Not linearizable for key {key}"),
        None => "Not linearizable".to_owned(),
    };
    let width = width.max((title.chars().count() + 4) * CHARACTER);
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\">\n<style>{STYLE}</style>\n\
         <text class=\"title\" x=\"{CHARACTER}\" y=\"22\">{}</text>\n",
        escaped(&title)
    );
    for (row, process) in processes.iter().enumerate() {
        let y = TOP + row * ROW;
        let of_row = || drawn.iter().filter(|it| it.client == *process);
        let middle = y + BAR / 2;
        out += &format!(
            "<line x1=\"{left}\" x2=\"{width}\" y1=\"{middle}\" y2=\"{middle}\"/>\n\
             <text x=\"{CHARACTER}\" y=\"{}\">{}</text>\n",
            y + 16,
            escaped(&of_row().next().map_or(String::new(), |it| name(it)))
        );
        for it in of_row() {
            let class = match window.contains(it) {
                true if impossible(window) == Some(*it) => "impossible",
                true => "part",
                false => "other",
            };
            let (x, end) = (places[column(it.invoked)], places[column(end_of(it))]);
            out += &format!(
                "<g class=\"{class}\"><rect x=\"{x}\" y=\"{y}\" width=\"{}\" height=\"{BAR}\" rx=\"4\"/>\
                 <text x=\"{}\" y=\"{}\">{}</text></g>\n",
                end - x,
                x + CHARACTER,
                y + 16,
                escaped(&said(history, it))
            );
        }
    }
    out + "</svg>\n"
}

fn escaped(text: &str) -> String {
    // XML allows none of these, even escaped.
    let is_forbidden = |it: char| it.is_control() || matches!(it, '\u{fffe}' | '\u{ffff}');
    html_escape::encode_text(text).replace(is_forbidden, "\u{fffd}")
}
