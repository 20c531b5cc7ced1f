//! Where a story draws its nodes, clients and messages. There are three canvases of a fixed size, which the page scales. So
//! nothing moves as long as a cluster has the same nodes.

pub mod caption;

use tabraft::wire::Address;

use crate::map::card::Card;
use crate::map::ring::{Area, Link, Point, Ring};
use model::lessons::story::scene::{Fate, Frame, MessageView};
use model::lessons::story::{Story, StoryLink};
use tabraft::text::shortened;

const WIDE: (f64, f64) = (1000.0, 480.0);
const NARROW: (f64, f64) = (390.0, 430.0);
const FLAT: (f64, f64) = (600.0, 290.0);
/// Below this height, the wide canvas has letters of less than 12 px.
const WIDE_HEIGHT_MIN: f64 = 360.0;

fn flat_places(nodes: usize) -> &'static [(i32, i32)] {
    match nodes {
        1 => &[(300, 212)],
        2 => &[(160, 212), (440, 212)],
        3 => &[(300, 58), (110, 212), (490, 212)],
        4 => &[(224, 52), (150, 220), (376, 52), (450, 220)],
        _ => &[(224, 52), (120, 220), (376, 52), (376, 220), (538, 220)],
    }
}

/// The story that a link names, and its step, counted from 0.
///
/// # Errors
/// A sentence that says what doesn't exist, and the story to begin in its place.
pub fn find(stories: &[Story], link: &StoryLink) -> Result<(usize, usize), (String, usize)> {
    let is_named =
        |story: &Story| story.id.eq_ignore_ascii_case(&link.story) || link.story.is_empty();
    let Some(place) = stories.iter().position(is_named) else {
        return Err((
            format!("There is no story “{}”.", shortened(&link.story, 24)),
            0,
        ));
    };
    let count = stories[place].steps.len();
    match link.step.parse::<usize>() {
        _ if link.step.is_empty() => Ok((place, 0)),
        Ok(number) if (1..=count).contains(&number) => Ok((place, number - 1)),
        _ => Err((
            format!(
                "There is no step “{}”. This story has steps 1 to {count}.",
                shortened(&link.step, 24)
            ),
            place,
        )),
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    pub ring: Ring,
    /// Whether it has the small cards.
    pub is_narrow: bool,
    clients: [Area; 2],
}

const fn card(class: &'static str, [width, height, strip, radius]: [f64; 4]) -> Card {
    Card {
        buttons: 0.0,
        class,
        width,
        height,
        header: 0.0,
        strip,
        radius,
        is_wide: true,
    }
}

impl Layout {
    /// For a stage of this size.
    pub fn new(nodes: usize, clients: usize, (width, height): (f64, f64)) -> Self {
        let is_flat =
            width >= 1.3 * height && height.min(width * WIDE.1 / WIDE.0) < WIDE_HEIGHT_MIN;
        let is_narrow = is_flat || width < 1.3 * height;
        let small = if is_flat { FLAT } else { NARROW };
        let places: &[(i32, i32)] = match (is_narrow, nodes) {
            _ if is_flat => flat_places(nodes),
            (false, 1) => &[(500, 340)],
            (false, 2) => &[(270, 340), (730, 340)],
            (false, 3) => &[(500, 72), (230, 374), (770, 374)],
            (false, 4) => &[(345, 72), (270, 374), (655, 72), (730, 374)],
            (false, _) => &[(325, 72), (200, 374), (675, 72), (575, 374), (875, 374)],
            (true, 1) => &[(195, 300)],
            (true, 2) => &[(79, 300), (311, 300)],
            (true, 3) => &[(195, 140), (79, 352), (311, 352)],
            (true, 4) => &[(100, 150), (64, 362), (290, 150), (326, 362)],
            (true, _) => &[(64, 150), (64, 362), (265, 150), (203, 362), (328, 362)],
        };
        let client_places = match (is_narrow, nodes, clients) {
            (_, ..3, ..2) if is_flat => [(300, 40); 2],
            (_, ..3, _) if is_flat => [(160, 40), (440, 40)],
            _ if is_flat => [(60, 52), (540, 52)],
            (false, ..3, ..2) => [(500, 70); 2],
            (false, ..3, _) => [(270, 70), (730, 70)],
            (false, 3, _) => [(130, 72), (870, 72)],
            (false, ..) => [(70, 72), (930, 72)],
            (true, ..3, ..2) => [(195, 70); 2],
            (true, ..3, _) => [(79, 70), (311, 70)],
            (true, ..) => [(64, 26), (326, 26)],
        };
        let (size, client, card) = match (is_narrow, nodes) {
            (false, _) => (
                WIDE,
                (136.0, 60.0),
                card("large huge", [210.0, 120.0, 42.0, 26.0]),
            ),
            (true, ..4) => (
                small,
                (118.0, 46.0),
                card("large", [150.0, 88.0, 30.0, 19.0]),
            ),
            (true, _) => (
                small,
                (118.0, 46.0),
                card("large tight", [118.0, 72.0, 26.0, 15.0]),
            ),
        };
        let point = |(x, y): (i32, i32)| Point {
            x: x.into(),
            y: y.into(),
        };
        Self {
            ring: Ring::with_places(
                places.iter().take(nodes).copied().map(point).collect(),
                size,
                card,
            ),
            is_narrow,
            clients: client_places.map(|place| Area::around(point(place), client.0, client.1)),
        }
    }

    /// How much the canvas is enlarged on a stage of this size.
    pub fn scale(&self, (width, height): (f64, f64)) -> f64 {
        (width / self.ring.width).min(height / self.ring.height)
    }

    pub fn area(&self, of: Address) -> Area {
        match of {
            Address::Node(id) => self.ring.body(id),
            Address::Client(id) => self.clients[usize::from(id > 1)],
        }
    }

    /// From the edge of one to the edge of the other. Both reach `below` further down if they are nodes.
    pub fn link(&self, from: Address, to: Address, below: f64) -> Link {
        let edge = |own: Address, other: Address| {
            let (area, to) = (self.area(own), self.area(other).middle());
            let from = area.middle();
            let more = if matches!(own, Address::Node(_)) && to.y > from.y {
                below
            } else {
                0.0
            };
            let part = ((area.right - from.x) / (to.x - from.x).abs())
                .min((area.bottom + more - from.y) / (to.y - from.y).abs());
            Link {
                a: 0,
                b: 0,
                from,
                to,
            }
            .at(part)
        };
        let id = |(Address::Node(id) | Address::Client(id))| id;
        Link {
            a: id(from),
            b: id(to),
            from: edge(from, to),
            to: edge(to, from),
        }
    }

    /// The line between nodes 1 and 2 and the others.
    pub fn divide(&self) -> Option<f64> {
        let left = self.ring.body(1).with(self.ring.body(2)).right;
        let right = self
            .ring
            .ids()
            .skip(2)
            .map(|id| self.ring.body(id).left)
            .reduce(f64::min)?;
        (left < right).then_some((left + right) / 2.0)
    }

    /// Where a wall stands, if exactly the links across it are cut.
    pub fn wall(&self, frame: &Frame) -> Option<f64> {
        let is_split = frame
            .links
            .iter()
            .all(|&(a, b, is_cut)| is_cut == (a <= 2 && b > 2));
        self.divide().filter(|_| is_split)
    }

    /// The links to draw, and whether each is cut. One that passes behind a card would look like two.
    pub fn links(&self, frame: &Frame) -> Vec<(Link, bool)> {
        let has_wall = self.wall(frame).is_some();
        let links = frame
            .links
            .iter()
            .map(|&(a, b, is_cut)| (self.link(Address::Node(a), Address::Node(b), 0.0), is_cut));
        let is_hidden = |link: &Link| {
            self.ring
                .ids()
                .any(|id| id != link.a && id != link.b && link.crosses(self.ring.body(id)))
        };
        links
            .filter(|(link, is_cut)| !(is_hidden(link) || *is_cut && has_wall))
            .collect()
    }

    /// Where a message begins, where it slows down or waits, where it speeds up or is lost, and where it arrives.
    pub fn course(&self, message: &MessageView, frame: &Frame) -> [Point; 4] {
        let has_logs = frame.nodes.iter().any(|node| !node.log.is_empty());
        let link = self.link(message.from, message.to, if has_logs { 30.0 } else { 0.0 });
        // The links of two clients cross halfway if each talks to both nodes.
        let crosses = frame.clients.iter().any(|client| client.nodes.len() > 1);
        let wall = self
            .wall(frame)
            .filter(|x| message.fate == Fate::IsLost && (link.from.x < *x) != (link.to.x < *x));
        let reach = match wall {
            // A label stops before its edge touches the wall.
            Some(x) => (((x - link.from.x).abs()
                - if message.label.is_empty() { 7.0 } else { 24.0 })
                / (link.to.x - link.from.x).abs())
            .max(0.0),
            None if crosses => 0.3,
            None => 0.62,
        };
        // Messages that meet pass each other.
        let meets = frame
            .messages
            .iter()
            .any(|other| (other.to, other.from) == (message.from, message.to));
        let aside = match (meets, message.from < message.to) {
            (false, _) => 0.0,
            (true, true) => -1.0,
            (true, false) => 1.0,
        };
        let (x, y) = if (link.to.y - link.from.y).abs() < 1.0 {
            (0.0, 15.0)
        } else {
            (if self.is_narrow { 42.0 } else { 62.0 }, 0.0)
        };
        [0.0, reach * 0.75, reach, 1.0].map(|part| Point {
            x: link.at(part).x + aside * x,
            y: link.at(part).y + aside * y,
        })
    }
}

#[test]
fn cards_logs_and_clients_are_apart_and_on_the_canvas() {
    for (nodes, stage) in (1..=5).flat_map(|nodes| [(nodes, WIDE), (nodes, NARROW), (nodes, FLAT)])
    {
        let layout = Layout::new(nodes, 2, stage);
        let cards = layout.ring.ids().map(|id| layout.ring.body(id));
        let areas = Vec::from_iter(
            cards
                .map(|card| Area {
                    bottom: card.bottom + 30.0,
                    ..card
                })
                .chain(layout.clients),
        );
        for (place, area) in areas.iter().enumerate() {
            assert!(
                area.left.min(area.top) >= 0.0 && area.right <= stage.0 && area.bottom <= stage.1,
                "{area:?}"
            );
            assert!(
                areas[..place].iter().all(|other| !other.touches(*area)),
                "{area:?}"
            );
        }
    }
}

#[test]
fn a_link_finds_its_step_or_says_what_is_missing() {
    let stories =
        model::lessons::story::parse("story: a\nsay: 1\nstory: b\nsay: 1\nsay: 2").unwrap();
    let open = |story: &str, step: &str| {
        find(
            &stories,
            &StoryLink {
                story: story.into(),
                step: step.into(),
                tried: None,
            },
        )
    };
    assert_eq!((open("", ""), open("B", "2")), (Ok((0, 0)), Ok((1, 1))));
    assert!(open("c", "1").unwrap_err().0.contains("“c”"));
    for step in ["0", "3", "-1", "1.5", "x"] {
        assert!(open("b", step).unwrap_err().0.contains("1 to 2"));
    }
}

#[test]
fn no_lost_message_passes_the_wall() {
    let pairs = crate::map::ring::pairs(&[1, 2, 3, 4, 5]).into_iter();
    let frame = Frame {
        links: pairs.map(|(a, b)| (a, b, a <= 2 && b > 2)).collect(),
        ..Frame::default()
    };
    for layout in [WIDE, NARROW, FLAT].map(|stage| Layout::new(5, 0, stage)) {
        let wall = layout.wall(&frame).unwrap();
        let cut = frame.links.iter().filter(|link| link.2);
        for [from, to] in cut
            .flat_map(|&(a, b, _)| [[a, b], [b, a]])
            .map(|ids| ids.map(Address::Node))
        {
            let message = MessageView {
                from,
                to,
                label: "vote?".to_owned(),
                tone: model::lessons::story::scene::Tone::Request,
                fate: Fate::IsLost,
                has_waited: false,
            };
            let [begin, _, lost, _] = layout.course(&message, &frame);
            assert_eq!(begin.x < wall, lost.x < wall, "{message:?}");
        }
    }
}

#[test]
fn nodes_are_on_the_same_sides_as_on_the_map() {
    for ring in [
        Layout::new(3, 0, WIDE).ring,
        Ring::new(&[1, 2, 3], WIDE),
        crate::map::puzzle::layout(WIDE),
    ] {
        assert!(ring.body(2).right < ring.body(3).left);
    }
}
