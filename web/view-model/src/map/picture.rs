//! The map and the logs as an SVG, for slides and documents. A replay becomes an animation.

use super::ring::{self, Beside, Frame, Label, Point};
use crate::logs::segments::LOOKS;
use crate::nodes::look::Look;
use crate::replay::{Message, Scene};
use crate::text::figures::short_id;
use model::{NodeStatus, Status};

const WIDTH: f64 = 480.0;
/// Where the map, the words below it and the logs begin.
const MAP: f64 = 8.0;
const WORDS: f64 = 350.0;
const LOGS: f64 = 384.0;
/// Height of a row of the logs.
const ROW: f64 = 26.0;
/// The newest entries, which are shown.
const ENTRIES: u64 = 16;
/// The letters that fit into a line.
const LINE: usize = 62;
/// The colours of the terms, as on a light page.
const TERMS: [&str; LOOKS as usize] = [
    "#9cc3f2", "#f0c57e", "#93d8b0", "#e3b0de", "#dcd88f", "#b4c4d0",
];
const STYLE: &str = "text{font:14px system-ui,sans-serif;fill:#56616c}\
    .id{font-size:20px;font-weight:600;fill:#14191d}.word{font-weight:600}.words{fill:#14191d}";

/// One picture of an animation, or the only one.
#[derive(Clone, Copy)]
pub struct Picture<'a> {
    pub status: &'a Status,
    pub words: &'a str,
    pub messages: &'a [Message],
    /// How long it is shown.
    pub ms: u64,
}

impl<'a> Picture<'a> {
    pub fn from_scene(scene: &'a Scene) -> Self {
        Self {
            status: &scene.status,
            words: &scene.words,
            messages: &scene.messages,
            ms: scene.read_ms(),
        }
    }
}

/// Draws these pictures. Several follow each other, again and again.
pub fn draw(pictures: &[Picture<'_>]) -> String {
    let rows = pictures
        .iter()
        .map(|picture| members(picture.status).len())
        .max();
    let height = LOGS + ROW * rows.unwrap_or(0) as f64 + 8.0;
    let whole_ms: u64 = pictures.iter().map(|picture| picture.ms).sum();
    let (mut style, mut groups) = (STYLE.to_owned(), String::new());
    let mut from_ms = 0;
    for (n, picture) in pictures.iter().enumerate() {
        let percent = |ms: u64| 100.0 * ms as f64 / whole_ms.max(1) as f64;
        let (from, to) = (percent(from_ms), percent(from_ms + picture.ms));
        from_ms += picture.ms;
        if pictures.len() > 1 {
            // Where nothing moves, the first one stays.
            let still = if n == 0 { "visible" } else { "hidden" };
            style += &format!(
                ".s{n}{{visibility:{still};animation:s{n} {whole_ms}ms step-end infinite}}\
                 @keyframes s{n}{{0%{{visibility:hidden}}{from:.2}%{{visibility:visible}}\
                 {to:.2}%{{visibility:hidden}}}}"
            );
        }
        groups += &format!(
            "<g class=\"s{n}\">{}{}</g>",
            map(picture),
            logs(picture.status)
        );
    }
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {WIDTH} {height}\" width=\"{WIDTH}\" \
         height=\"{height}\"><style>{style}</style><rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>{groups}</svg>"
    )
}

fn members(status: &Status) -> Vec<&NodeStatus> {
    let mut all: Vec<_> = status.nodes.iter().filter(|node| node.member).collect();
    all.sort_unstable_by_key(|node| node.id);
    all
}

fn map(picture: &Picture<'_>) -> String {
    let nodes = members(picture.status);
    let ids: Vec<u64> = nodes.iter().map(|node| node.id).collect();
    let place = |id: u64| {
        let at = ids.iter().position(|other| *other == id)?;
        Some(ring::place(at, ids.len()))
    };
    let mut drawn = String::new();
    for link in ring::links(&ids) {
        let (from, to) = (link.from, link.to);
        drawn += &format!(
            "<path d=\"M{:.1} {:.1} {:.1} {:.1}\" stroke=\"#818c97\"/>",
            from.x, from.y, to.x, to.y
        );
    }
    for (i, node) in nodes.iter().enumerate() {
        drawn += &one(node, ring::place(i, ids.len()), ids.len());
    }
    for message in picture.messages {
        if let (Some(from), Some(to)) = (place(message.from), place(message.to)) {
            let at = |from: f64, to: f64| from + (to - from) * 0.55;
            drawn += &format!(
                "<g transform=\"translate({:.1} {:.1})\"><rect x=\"-34\" y=\"-11\" width=\"68\" height=\"22\" rx=\"11\" \
                 fill=\"#fff\" stroke=\"#855700\"/><text class=\"words\" y=\"5\" text-anchor=\"middle\">{}</text></g>",
                at(from.x, to.x),
                at(from.y, to.y),
                message.says.word()
            );
        }
    }
    let mut words = String::new();
    for (n, line) in lines(picture.words).iter().enumerate() {
        let (x, y) = (WIDTH / 2.0, WORDS + 18.0 * n as f64);
        words += &format!(
            "<text class=\"words\" x=\"{x}\" y=\"{y}\" text-anchor=\"middle\">{}</text>",
            escaped(line)
        );
    }
    format!(
        "<svg y=\"{MAP}\" width=\"{WIDTH}\" height=\"{}\" viewBox=\"{}\">{drawn}</svg>{words}",
        WORDS - MAP - 24.0,
        Frame::around(ids.len()).view_box()
    )
}

/// A node with its label.
fn one(node: &NodeStatus, at: Point, count: usize) -> String {
    let look = Look::from_node(node);
    let colour = match look {
        Look::Leader => "#0a58c2",
        Look::Follower | Look::Learner => "#15703b",
        Look::Candidate | Look::Precandidate | Look::Paused => "#855700",
        Look::Unknown | Look::Stopped | Look::Removed => "#5c6873",
        Look::Failed => "#b3261e",
    };
    let (fill, text) = match look {
        Look::Leader => (colour, "#fff"),
        _ => ("#fff", "#14191d"),
    };
    let dashes = match look {
        Look::Stopped | Look::Removed | Look::Failed => " stroke-dasharray=\"6 4\"",
        _ => "",
    };
    let radius = ring::node_radius(count) - 2.0;
    let mut drawn = format!(
        "<g transform=\"translate({:.1} {:.1})\"><circle r=\"{radius}\" fill=\"{fill}\" stroke=\"{colour}\" \
         stroke-width=\"4\"{dashes}/><text class=\"id\" y=\"7\" text-anchor=\"middle\" style=\"fill:{text}\">{}</text></g>",
        at.x,
        at.y,
        short_id(node.id)
    );
    let label = Label::new(at, count);
    let beside = label.place(at);
    let said = [look.class().to_owned(), format!("term {}", node.term)];
    let (anchor, first) = match label.side {
        Beside::Below => ("middle", 13.0),
        Beside::Left => ("end", -3.0),
        Beside::Right => ("start", -3.0),
    };
    for (n, line) in said.iter().take(label.lines).enumerate() {
        let (class, style) = match n {
            0 => ("word", format!(" style=\"fill:{colour}\"")),
            _ => ("", String::new()),
        };
        drawn += &format!(
            "<text class=\"{class}\"{style} x=\"{:.1}\" y=\"{:.1}\" text-anchor=\"{anchor}\">{line}</text>",
            beside.x,
            beside.y + first + 16.0 * n as f64
        );
    }
    drawn
}

/// The newest entries of each node. What isn't known to be committed is only outlined.
fn logs(status: &Status) -> String {
    let nodes = members(status);
    let last = nodes.iter().map(|node| node.last_index).max().unwrap_or(0);
    let from = last.saturating_sub(ENTRIES - 1).max(1);
    let width = (WIDTH - 48.0) / ENTRIES as f64;
    let mut drawn = String::new();
    for (row, node) in nodes.iter().enumerate() {
        let y = LOGS + ROW * row as f64;
        drawn += &format!(
            "<text x=\"12\" y=\"{}\">{}</text>",
            y + 16.0,
            short_id(node.id)
        );
        for index in from.max(node.first_index)..=node.last_index {
            let begun = node.terms.iter().rev().find(|(first, _)| *first <= index);
            let term = begun.map_or(0, |(_, term)| *term);
            let look = if index <= node.commit {
                format!("fill=\"{}\"", TERMS[(term % LOOKS) as usize])
            } else {
                "fill=\"#fff\" stroke=\"#14191d\" stroke-dasharray=\"3 2\"".to_owned()
            };
            let x = 40.0 + width * (index - from) as f64;
            drawn += &format!(
                "<rect x=\"{x:.1}\" y=\"{y}\" width=\"{:.1}\" height=\"22\" {look}/>\
                 <text class=\"words\" x=\"{:.1}\" y=\"{}\" text-anchor=\"middle\">{term}</text>",
                width - 2.0,
                x + width / 2.0 - 1.0,
                y + 16.0
            );
        }
    }
    drawn
}

/// Breaks a text into lines.
fn lines(text: &str) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.is_empty() => line.push_str(word),
            Some(line) if line.chars().count() + word.chars().count() < LINE => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::{Role, State};

    fn cluster() -> Status {
        let mut status = Status::default();
        for id in 1..=3 {
            let mut node = NodeStatus::unknown(id);
            (node.state, node.term) = (State::Running, 2);
            (node.first_index, node.last_index, node.commit) = (1, 3, 2);
            node.terms = vec![(1, 1), (3, 2)];
            if id == 1 {
                node.role = Role::Leader;
            }
            status.nodes.push(node);
        }
        status
    }

    #[test]
    fn a_picture_is_valid_and_shows_all_nodes() {
        let status = cluster();
        let picture = Picture {
            status: &status,
            words: "1 < 2 & 3",
            messages: &[],
            ms: 1_000,
        };
        for pictures in [&[picture][..], &[picture, picture]] {
            let svg = draw(pictures);
            let parsed = roxmltree::Document::parse(&svg).expect("valid XML");
            let circles = parsed
                .descendants()
                .filter(|element| element.has_tag_name("circle"));
            assert_eq!(circles.count(), 3 * pictures.len());
        }
    }

    #[test]
    fn long_words_get_several_lines() {
        let text = "a leader ".repeat(20);
        let lines = lines(&text);
        assert!(lines.len() > 2 && lines.iter().all(|line| line.len() <= LINE));
        assert_eq!(lines.join(" "), text.trim());
    }
}
