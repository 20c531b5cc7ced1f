//! Places the labels of messages on their links, so that none covers another, even while they move.
//!
//! Where words have no room, a label is a sign. Where a sign has none, the message is left out. The
//! diagram has it.

use super::labels::positions;
use super::ring::{Area, Link, Point, Ring};

use crate::text::bidi::isolated;
use crate::text::figures::short_id;
use model::recording::message::{Message, MessageKind};
use model::{Role, State, Status};

/// Between more nodes than this, there is only room for signs.
const LABELLED_MAX: usize = 5;
/// A map narrower than this has no room for the paper's long names.
const NARROW: f64 = 500.0;
/// The size of a label in the stylesheet.
const LETTER_WIDTH: f64 = 8.0;
const PADDING: f64 = 18.0;
const HEIGHT: f64 = 22.0;
const DOT: f64 = 18.0;
/// How far a label may be above or below its link. Its edge is then at the line.
const LIFTS: [f64; 3] = [0.0, -11.5, 11.5];
/// How far a label must be from the middle of a node to pass it.
const DETOUR: f64 = 44.0;

/// A message on its link. Positions go from 0 at the sender to 1 at the receiver.
#[derive(Clone, Copy)]
pub struct Flight<'a> {
    pub message: &'a Message,
    pub position: f64,
    /// How far its label moves to get there. All labels move at the same time.
    pub travel: f64,
    /// How far it can get. A wall stops it.
    pub reach: f64,
    /// Whether it is drawn on its link although it has arrived.
    pub has_arrived: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct MessageLabel {
    /// Empty for a heartbeat, which is only a dot.
    pub text: String,
    pub from: Point,
    pub to: Point,
}

/// What a label covers in each quarter of its movement.
type Trail = [Area; 4];

fn area(text: &str, middle: Point) -> Area {
    match text.chars().filter(|letter| *letter != '\u{fe0e}').count() {
        0 => Area::around(middle, DOT, DOT),
        letters => Area::around(middle, letters as f64 * LETTER_WIDTH + PADDING, HEIGHT),
    }
}

fn short(label: &str) -> &str {
    match label {
        "AppendEntries" => "Append",
        "RequestVote" => "Vote?",
        other => other,
    }
}

fn sign(message: &Message) -> &'static str {
    match message.agrees {
        None if message.is_about_votes() => "?",
        None if message.entries != (0, 0) => "+",
        None => "·",
        Some(true) => "✓",
        Some(false) => "✕",
    }
}

/// Under load, a sampled append is out of date once its leader's log is this many entries further.
const BEHIND_MAX: u64 = 64;

/// Whether a label would fit the nodes as they are drawn. It moves long after its message did. So it must not leave a node
/// that is down or paused, or ask for votes for one that has won or given up.
pub fn fits_nodes(message: &Message, status: &Status) -> bool {
    let node = |id| status.nodes.iter().find(|node| node.id == id);
    let asker = node(if message.agrees.is_none() {
        message.from
    } else {
        message.to
    });
    let is_current = match message.kind {
        MessageKind::PreVote => asker.is_some_and(|asker| asker.role == Role::Precandidate),
        MessageKind::Vote => {
            asker.is_some_and(|asker| (asker.role, asker.term) == (Role::Candidate, message.term))
        }
        MessageKind::Append if message.entries.1 > 0 => asker
            .is_none_or(|leader| leader.last_index.saturating_sub(message.entries.1) <= BEHIND_MAX),
        _ => true,
    };
    is_current && node(message.from).is_some_and(|sender| sender.state == State::Running)
}

/// The label of each flight, if it has room. Heartbeats get what the others leave.
pub fn place(ring: &Ring, flights: &[Flight<'_>]) -> Vec<Option<MessageLabel>> {
    let has_words = ring.ids().count() <= LABELLED_MAX && ring.card.is_wide;
    let worded = has_words.then(|| place_all(ring, flights, true));
    // The words of one message must not take the room of another's sign.
    let is_complete = |labels: &Vec<Option<MessageLabel>>| {
        labels
            .iter()
            .zip(flights)
            .all(|(label, Flight { message, reach, .. })| {
                label.is_some()
                    || *reach < 1.0
                    || message.is_heartbeat()
                    || ring.way(message.from, message.to).is_none()
            })
    };
    worded
        .filter(is_complete)
        .unwrap_or_else(|| place_all(ring, flights, false))
}

fn place_all(ring: &Ring, flights: &[Flight<'_>], has_words: bool) -> Vec<Option<MessageLabel>> {
    let mut labels = vec![None; flights.len()];
    let mut taken = Vec::new();
    let cards: Vec<Area> = ring.ids().map(|id| ring.body(id)).collect();
    // Among many labels and crossing links, an arrow doesn't tell whose message it is.
    let is_crowded = cards.len() > 3 && flights.len() >= cards.len();
    // Short links have the least room, so their messages choose first.
    let mut order = Vec::from_iter(flights.iter().enumerate());
    order.sort_by_key(|(_, Flight { message, .. })| {
        (
            message.is_heartbeat(),
            ring.link(message.from, message.to).length() as u64,
        )
    });
    for (n, flight) in order {
        let message = flight.message;
        let Some(way) = ring.way(message.from, message.to) else {
            continue;
        };
        // No link is drawn through a wall, so such a message lies among the links of others. It may have
        // arrived before the wall was there.
        let meets_wall = flight
            .reach
            .min(super::walls::reach(ring, message.from, message.to))
            < 1.0;
        let is_ambiguous = is_crowded && flight.travel == 0.0
            || meets_wall && (cards.len() > 3 || flight.reach == 1.0);
        let arrived = if flight.has_arrived { " (arrived)" } else { "" };
        let label = |label: &str| isolated(&format!("{label}{arrived}"));
        let text = match has_words {
            _ if message.is_heartbeat() => String::new(),
            true if is_ambiguous => format!(
                "{}→{} {}",
                short_id(message.from),
                short_id(message.to),
                label(short(&message.label))
            ),
            true if ring.width < NARROW => way.with_arrow(&label(short(&message.label))),
            true => way.with_arrow(&label(&message.label)),
            false if flight.has_arrived => way.with_arrow(&format!("{} arrived", sign(message))),
            false => way.with_arrow(sign(message)),
        };
        // Labels that share a link pass each other on both sides of it.
        let sharing = flights.iter().filter(|Flight { message: other, .. }| {
            [(other.from, other.to), (other.to, other.from)].contains(&way.pair())
        });
        let lifts = if sharing.count() > 1 {
            &LIFTS[1..]
        } else {
            &LIFTS
        };
        // Without a link, a label may leave its line to avoid a node.
        let detour = (DETOUR + ring.card.strip).copysign(ring.height / 2.0 - way.from.y);
        let detours = if meets_wall { &[detour][..] } else { &[] };
        // Only a sign that will arrive may touch a card, on a link that is too short for it.
        let on_cards = if has_words && !text.is_empty() || flight.reach < 1.0 {
            &[][..]
        } else {
            lifts
        };
        labels[n] = [(lifts, &cards[..]), (detours, &cards), (on_cards, &[])]
            .into_iter()
            .find_map(|(lifts, avoided)| {
                place_one(*flight, way, &text, lifts, avoided, &mut taken)
            });
    }
    labels
}

/// Takes the free place nearest to the flight's position. The label doesn't end on `avoided`.
fn place_one(
    flight: Flight<'_>,
    way: Link,
    text: &str,
    lifts: &[f64],
    avoided: &[Area],
    taken: &mut Vec<Trail>,
) -> Option<MessageLabel> {
    for position in positions(flight.position, (0.05, flight.reach.clamp(0.05, 0.95))) {
        for travel in [flight.travel.min(position), 0.0] {
            for lift in lifts {
                let at = |quarters: usize| {
                    let Point { x, y } = way.at(position - travel * (1.0 - quarters as f64 / 4.0));
                    Point { x, y: y + lift }
                };
                let trail: Trail =
                    std::array::from_fn(|n| area(text, at(n)).with(area(text, at(n + 1))));
                let meets = |other: &Trail| {
                    other
                        .iter()
                        .zip(trail)
                        .any(|(theirs, own)| theirs.touches(own))
                };
                // A lost message stays near its sender, and would cover it all the way.
                let covered = if flight.reach < 1.0 {
                    trail[0].with(trail[3])
                } else {
                    area(text, at(4))
                };
                if !taken.iter().any(meets) && !avoided.iter().any(|card| card.touches(covered)) {
                    taken.push(trail);
                    return Some(MessageLabel {
                        text: text.to_owned(),
                        from: at(0),
                        to: at(4),
                    });
                }
            }
        }
    }
    None
}

#[test]
fn labels_never_cover_each_other() {
    let ask = |from, to| Message {
        sent: Default::default(),
        request: 0,
        fields: None,
        operation: None,
        from,
        to,
        kind: model::recording::message::MessageKind::Vote,
        agrees: None,
        term: 2,
        entries: (0, 0),
        label: "vote for me?".to_owned(),
    };
    for size in super::ring::tests::SIZES {
        for count in 2..=9 {
            let ring = Ring::new(&Vec::from_iter(1..=count), size);
            for candidates in ring.ids().flat_map(|id| [id..=id, 1..=id]) {
                let messages: Vec<Message> = candidates
                    .clone()
                    .flat_map(|from| {
                        ring.ids()
                            .filter(move |to| *to != from)
                            .map(move |to| ask(from, to))
                    })
                    .collect();
                let flights = messages.iter().map(|message| Flight {
                    has_arrived: false,
                    message,
                    position: 0.6,
                    travel: 0.3,
                    reach: 1.0,
                });
                let labels: Vec<_> = place(&ring, &Vec::from_iter(flights))
                    .into_iter()
                    .flatten()
                    .collect();
                if count <= 3 || candidates.clone().count() == 1 {
                    assert_eq!(labels.len(), messages.len(), "{candidates:?} {ring:?}");
                }
                for tenths in 0..=10 {
                    let now = |&MessageLabel { ref text, from, to }: &MessageLabel| {
                        let area = area(
                            text,
                            Link {
                                a: 0,
                                b: 0,
                                from,
                                to,
                            }
                            .at(f64::from(tenths) / 10.0),
                        );
                        // Labels may lie edge to edge, and positions are rounded.
                        Area {
                            top: area.top + 0.01,
                            ..area
                        }
                    };
                    for label in &labels {
                        let covered = labels.iter().filter(|other| now(other).touches(now(label)));
                        assert_eq!(covered.count(), 1, "{label:?} {ring:?}");
                    }
                }
            }
        }
    }
}

#[test]
fn no_label_asks_for_votes_for_a_node_that_has_stopped_asking() {
    let status = crate::history::tests::led(1, 3);
    let fits = |from, kind| {
        let message = crate::replay::tests::message(from, 3, kind, None, "");
        fits_nodes(&Message { term: 3, ..message }, &status)
    };
    assert!(!fits(1, MessageKind::Vote) && fits(1, MessageKind::Append));
    assert!(!fits(1, MessageKind::PreVote) && !fits(2, MessageKind::Vote));
}

#[test]
fn an_append_that_the_log_has_left_behind_no_longer_fits() {
    let mut status = crate::history::tests::led(1, 2);
    let append = crate::replay::tests::message(1, 2, MessageKind::Append, None, "entry 4");
    let append = Message {
        entries: (4, 4),
        ..append
    };
    let fits = [5, 400].map(|last| {
        status.nodes[0].last_index = last;
        fits_nodes(&append, &status)
    });
    assert_eq!(fits, [true, false]);
}

#[test]
fn a_label_at_a_wall_covers_no_node() {
    use super::walls::{layout, reach};
    let ring = layout(
        &[vec![1, 2], vec![3, 4, 5]],
        (928.0, 270.0),
        super::card::WITH_DATA,
    );
    for from in 3..=5 {
        let message =
            crate::replay::tests::message(from, 2, MessageKind::Vote, None, "vote for me?");
        let reach = reach(&ring, from, 2);
        let flight = Flight {
            has_arrived: false,
            message: &message,
            position: reach.min(0.5),
            travel: 0.28,
            reach,
        };
        let label = place(&ring, &[flight]).remove(0).unwrap();
        assert!(label.text.starts_with(&format!("{from}→2")));
        let covered = ring.ids().find(|id| {
            ring.body(*id)
                .touches(area(&label.text, label.from).with(area(&label.text, label.to)))
        });
        assert_eq!(covered, None, "{label:?}");
    }
}

#[test]
fn a_message_from_before_a_wall_names_its_ends() {
    let ring = super::walls::layout(
        &[vec![1, 3, 5], vec![2, 4]],
        (928.0, 270.0),
        super::card::WITH_DATA,
    );
    let is_named = |to| {
        let message = crate::replay::tests::message(5, to, MessageKind::Vote, Some(true), "yes");
        let flight = Flight {
            has_arrived: false,
            message: &message,
            position: 0.38,
            travel: 0.28,
            reach: 1.0,
        };
        place(&ring, &[flight])
            .remove(0)
            .unwrap()
            .text
            .starts_with(&format!("5→{to}"))
    };
    assert_eq!([3, 4].map(is_named), [false, true]);
}

#[test]
fn a_sign_says_that_its_message_has_arrived() {
    let ring = Ring::new(&Vec::from_iter(1..=6), (928.0, 270.0));
    let says_so = |has_arrived| {
        let message = crate::replay::tests::message(2, 1, MessageKind::Vote, Some(true), "yes");
        let flight = Flight {
            has_arrived,
            message: &message,
            position: 0.38,
            travel: 0.28,
            reach: 1.0,
        };
        place(&ring, &[flight])
            .remove(0)
            .unwrap()
            .text
            .contains("✓ arrived")
    };
    assert_eq!([false, true].map(says_so), [false, true]);
}
