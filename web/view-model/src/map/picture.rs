//! The map and the logs as an SVG, for slides and documents. A replay becomes an animation.

use super::ring::{Link, Point, Ring};
use crate::logs::segments::LOOKS;
use crate::nodes::look::Look;
use crate::text::figures::short_id;
use crate::text::markup::escaped;
use model::message::Message;
use model::{NodeStatus, Status};

const WIDTH: f64 = 480.0;
/// Where the map, the words below it and the logs begin.
const MAP: f64 = 8.0;
const WORDS: f64 = 300.0;
const LOGS: f64 = 352.0;
/// Height of a row of the logs.
const ROW: f64 = 26.0;
/// The newest entries, which are shown.
const ENTRIES: u64 = 16;
/// The letters that fit into a line.
const LINE: usize = 62;
/// The colours of the terms, as on a light page.
const TERMS: [&str; LOOKS as usize] = [
    "#b9cdf7", "#e9c2e4", "#f3d59b", "#a9d8ee", "#f5c0ae", "#cfc7ee",
];
const STYLE: &str = "text{font:14px system-ui,sans-serif;fill:#56616c}\
    .id,.message{font-weight:600;text-anchor:middle}.words{fill:#14191d}\
    .message{fill:#0a58c2;paint-order:stroke;stroke:#fff;stroke-width:6px}";

/// One picture of an animation, or the only one.
#[derive(Clone, Copy)]
pub struct Picture<'a> {
    pub status: &'a Status,
    pub words: &'a str,
    pub messages: &'a [(Message, bool)],
    /// How long it is shown.
    pub ms: u64,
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
    let ring = Ring::new(&ids, (WIDTH, WORDS - MAP - 24.0));
    let mut drawn = String::new();
    for Link { from, to, .. } in ring.links() {
        drawn += &format!(
            "<path d=\"M{:.1} {:.1} {:.1} {:.1}\" stroke=\"#818c97\"/>",
            from.x, from.y, to.x, to.y
        );
    }
    for node in nodes {
        drawn += &one(node, &ring);
    }
    for (message, _) in picture.messages {
        if let Some(way) = ring.way(message.from, message.to) {
            let Point { x, y } = way.at(0.5);
            drawn += &format!(
                "<text class=\"message\" x=\"{x:.1}\" y=\"{:.1}\">{}</text>",
                y + 5.0,
                escaped(&way.with_arrow(&message.label))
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
    format!("<g transform=\"translate(0 {MAP})\">{drawn}</g>{words}")
}

/// A node with its label.
fn one(node: &NodeStatus, ring: &Ring) -> String {
    let look = Look::from_node(node);
    let colour = match look {
        Look::Leader => "#0a58c2",
        Look::Follower | Look::Learner => "#14191d",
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
    let (Point { x, y }, radius) = (ring.circle(node.id), ring.card.radius);
    let mut drawn = format!(
        "<circle cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"{radius}\" fill=\"{fill}\" stroke=\"{colour}\" stroke-width=\"2\"{dashes}/>\
 <text class=\"id\" x=\"{x:.1}\" y=\"{:.1}\" style=\"fill:{text}\">{}</text>",
        y + 5.0,
        escaped(&short_id(node.id))
    );
    let (role, term) = (look.class().to_owned(), format!("term {}", node.term));
    let texts = if ring.card.is_wide {
        vec![
            (role, x + radius + 6.0, y - 3.0, "start"),
            (term, x + radius + 6.0, y + 13.0, "start"),
        ]
    } else {
        vec![(role, x, y + radius + 14.0, "middle")]
    };
    for (line, x, y, anchor) in texts {
        drawn += &format!("<text x=\"{x:.1}\" y=\"{y:.1}\" text-anchor=\"{anchor}\">{line}</text>");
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
            escaped(&short_id(node.id))
        );
        for index in from.max(node.first_index)..=node.last_index {
            let term = node.term_at(index).unwrap_or(0);
            let outline = if index <= node.commit {
                ""
            } else {
                " stroke=\"#14191d\" stroke-dasharray=\"3 2\""
            };
            let look = format!("fill=\"{}\"{outline}", TERMS[(term % LOOKS) as usize]);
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
