//! Checks the diagram as people see it: where its marks and its texts are.

use fastrand::Rng;
use roxmltree::{Document, Node};
use view_model::diagram::{Filter, View};
use view_model::history::History;
use view_model::history::moment::PRESENT;

use crate::ensure;

const DRAWINGS: usize = 12;
/// The usual width of a letter, and the height of a line, in pixels.
const LETTER: f64 = 7.0;
const LINE: f64 = 12.0;

/// Scrolls to some places, while the page shows the present.
pub fn check(history: &History, rng: &mut Rng) -> Result<(), String> {
    let present = history.status_at(PRESENT, "").ok_or("there is no status")?;
    let members: Vec<u64> = present
        .nodes
        .iter()
        .filter(|node| node.member)
        .map(|node| node.id)
        .collect();
    for _ in 0..DRAWINGS {
        let view = View {
            history,
            lanes: &members,
            filter: Filter {
                with_heartbeats: rng.bool(),
                ..Filter::default()
            },
            size: [(370.0, 160.0), (900.0, 220.0)][rng.usize(..2)],
            zoom: 1.0,
            end_ms: rng.choice(history.points.iter()).map(|point| point.at_ms),
            cursor_ms: None,
            hides_future: false,
            colours: view_model::term_colours::TermColours::IN_TURN,
            coming: &[],
        };
        let svg = format!("<svg>{}</svg>", view.draw().svg);
        let document = Document::parse(&svg).map_err(|error| error.to_string())?;
        let (names, labels): (Vec<_>, Vec<_>) = document
            .descendants()
            .filter(|element| element.has_tag_name("text"))
            .partition(|text| text.attribute("class") == Some("name"));
        for mark in document
            .descendants()
            .filter(|element| element.has_tag_name("g"))
        {
            check_lane(mark, &names)?;
        }
        for arrow in document.descendants().filter(|it| has_class(*it, "arrow")) {
            check_departure(arrow, &names)?;
        }
        check_labels(&labels)?;
        for label in labels.iter().filter(|label| !has_class(**label, "strong")) {
            check_arrow(*label)?;
        }
    }
    Ok(())
}

fn number(element: Node<'_, '_>, attribute: &str) -> Option<f64> {
    element.attribute(attribute)?.parse().ok()
}

fn has_class(element: Node<'_, '_>, class: &str) -> bool {
    element
        .attribute("class")
        .is_some_and(|all| all.contains(class))
}

/// The arrow that passes nearest to a label is of a message with these words.
fn check_arrow(label: Node<'_, '_>) -> Result<(), String> {
    let [x, baseline] = ["x", "y"].map(|axis| number(label, axis).unwrap_or(0.0));
    // Without "retry: " or "term 3: ".
    let text = label.text().unwrap_or_default();
    let text = text.split_once(": ").map_or(text, |(_, text)| text);
    let passes = |arrow: Node<'_, '_>| {
        let is_own = arrow.first_child()?.text()?.contains(text);
        let path = arrow.children().find_map(|child| child.attribute("d"))?;
        let ends: Vec<f64> = path[1..]
            .split(' ')
            .filter_map(|number| number.parse().ok())
            .collect();
        let part = (baseline - LINE / 3.0 - ends[1]) / (ends[3] - ends[1]);
        let distance = (ends[0] + part * (ends[2] - ends[0]) - x).abs();
        // The drawing's numbers are rounded.
        let reach = if is_own { 0.52 } else { 0.48 };
        ((part - 0.5).abs() <= reach).then_some((distance as u64, !is_own))
    };
    let arrows = label
        .prev_siblings()
        .filter(|element| has_class(*element, "arrow"));
    let nearest = arrows.filter_map(passes).min();
    ensure!(
        nearest.is_some_and(|(_, is_other)| !is_other),
        "the label “{text}” lies on another arrow"
    );
    Ok(())
}

/// An arrow begins on a lane, even if it left before the view.
fn check_departure(arrow: Node<'_, '_>, names: &[Node<'_, '_>]) -> Result<(), String> {
    let path = arrow.children().find_map(|child| child.attribute("d"));
    let y = path.and_then(|path| path.split(' ').nth(1)?.parse::<f64>().ok());
    let is_there = |name: &Node<'_, '_>| {
        let middle = number(*name, "y").unwrap_or(0.0) - LINE / 3.0;
        y.is_some_and(|y| (y - middle).abs() < 1.0)
    };
    ensure!(
        names.iter().any(is_there),
        "the arrow {path:?} begins between two lanes"
    );
    Ok(())
}

/// The nearest name to a mark is that of its node.
fn check_lane(mark: Node<'_, '_>, names: &[Node<'_, '_>]) -> Result<(), String> {
    let middle = |shape| {
        number(shape, "cy").or_else(|| Some(number(shape, "y")? + number(shape, "height")? / 2.0))
    };
    if let (Some(node), Some(y)) = (
        mark.attribute("data-lane"),
        mark.children().find_map(middle),
    ) {
        let nearest = names
            .iter()
            .min_by_key(|name| (number(**name, "y").unwrap_or(0.0) - y).abs() as u64);
        let name = nearest.and_then(Node::text);
        ensure!(
            name == Some(node),
            "a mark of node {node} is on the lane {name:?}"
        );
    }
    Ok(())
}

fn check_labels(labels: &[Node<'_, '_>]) -> Result<(), String> {
    for (n, one) in labels.iter().enumerate() {
        for other in &labels[..n] {
            let apart = |axis| {
                (number(*one, axis).unwrap_or(0.0) - number(*other, axis).unwrap_or(0.0)).abs()
            };
            let texts = [one, other].map(|label| label.text().unwrap_or_default());
            let letters = texts.concat().chars().filter(char::is_ascii).count() as f64;
            ensure!(
                apart("y") >= LINE || apart("x") >= (letters / 2.0 + 1.0) * LETTER,
                "the labels {texts:?} touch"
            );
        }
    }
    Ok(())
}
