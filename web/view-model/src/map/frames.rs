//! The frames on the map: one around the nodes of each tab or device.

use super::hull::Hull;
use super::ring::{Area, Ring};
use model::protocol::names::PLACE;

/// Where a node runs, or ran last.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Home {
    /// "A", or a place that says what it is: "device B". Empty if it isn't known.
    pub tab: String,
    /// When it ended, if it has. A later tab may have the same name.
    pub end_ms: Option<f64>,
    /// Whether that end was a reload.
    pub is_reloaded: bool,
    /// Whether it is the tab that shows the map.
    pub is_here: bool,
    pub is_device: bool,
}

impl Home {
    pub fn is_closed(&self) -> bool {
        self.end_ms.is_some()
    }

    /// The words on a frame. A closed tab isn't named, because a new one may have its name by now.
    pub fn title(&self, is_alone: bool) -> String {
        match self.end_ms {
            Some(_) if self.is_reloaded => "Tab reloaded".to_owned(),
            Some(_) => "Tab closed".to_owned(),
            None if is_alone && self.is_here && !self.is_device && self.tab != PLACE => {
                "This tab".to_owned()
            }
            None => self.name(),
        }
    }

    /// "Tab A", "Device B".
    pub fn name(&self) -> String {
        let mut letters = self.tab.chars();
        match letters.next() {
            Some(first) if self.is_device || self.tab == PLACE => {
                first.to_ascii_uppercase().to_string() + letters.as_str()
            }
            _ => format!("Tab {}", self.tab),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Frame {
    pub home: Home,
    /// The nodes in it.
    pub nodes: Vec<u64>,
    pub hull: Hull,
    /// The highest of its cards, which carries its name.
    pub named_card: Area,
    /// Whether an earlier frame has other nodes of the same tab.
    pub is_continued: bool,
}

/// A tab gets further frames only where one would touch another tab or cross a wall.
pub fn frames(ring: &Ring, home_of: impl Fn(u64) -> Home) -> Vec<Frame> {
    let homes = Vec::from_iter(ring.ids().map(|id| (id, home_of(id))));
    let mut frames = Vec::<Frame>::new();
    // If one open tab has all nodes, the sides say more.
    if !ring.sides.is_empty()
        && homes
            .iter()
            .all(|(_, home)| *home == homes[0].1 && !home.is_closed())
    {
        return frames;
    }
    let side = |id| ring.sides.iter().position(|side| side.nodes.contains(&id));
    for (id, home) in homes.iter().filter(|(_, home)| !home.tab.is_empty()) {
        let (card, body) = (ring.area(*id), ring.body(*id));
        let has_room = |frame: &Frame| {
            let grown = frame.hull.with(body);
            homes.iter().all(|(other, theirs)| {
                theirs == home || !grown.overlaps(&Hull::of(ring.body(*other)))
            }) && frames
                .iter()
                .all(|other| other.home == *home || !grown.overlaps(&other.hull))
        };
        match frames.iter().position(|frame| {
            frame.home == *home && side(frame.nodes[0]) == side(*id) && has_room(frame)
        }) {
            Some(place) => {
                let frame = &mut frames[place];
                frame.nodes.push(*id);
                frame.hull = frame.hull.with(body);
                if card.top < frame.named_card.top {
                    frame.named_card = card;
                }
            }
            None => frames.push(Frame {
                home: home.clone(),
                nodes: vec![*id],
                hull: Hull::of(body),
                named_card: card,
                is_continued: frames.iter().any(|frame| frame.home == *home),
            }),
        }
    }
    frames
}

#[test]
fn a_frame_encloses_only_the_nodes_of_its_tab() {
    let nodes = |tabs: &str| {
        let ids: Vec<u64> = (1..=tabs.len() as u64).collect();
        let home = |id: u64| Home {
            tab: tabs[id as usize - 1..][..1].trim().to_owned(),
            ..Home::default()
        };
        let all = frames(&Ring::new(&ids, (900.0, 260.0)), home);
        all.into_iter().map(|frame| frame.nodes).collect::<Vec<_>>()
    };
    assert_eq!(nodes("AAA"), [[1, 2, 3]]);
    assert_eq!(nodes("ABB"), [vec![1], vec![2, 3]]);
    assert_eq!(nodes("AB "), [[1], [2]]);
    assert_eq!(nodes("ABA"), [vec![1, 3], vec![2]]);
    assert_eq!(nodes("ABAAA"), [vec![1, 3, 4, 5], vec![2]]);
    assert_eq!(nodes("BAABA"), [vec![1, 4], vec![2, 3], vec![5]]);
}

#[test]
fn two_closed_tabs_with_one_name_have_two_frames() {
    let home = |id: u64| Home {
        tab: "B".to_owned(),
        end_ms: (id > 1).then_some(id as f64),
        is_reloaded: id == 3,
        ..Home::default()
    };
    let all = frames(&Ring::new(&[1, 2, 3], (900.0, 260.0)), home);
    let titles = Vec::from_iter(all.iter().map(|frame| frame.home.title(false)));
    assert_eq!(titles, ["Tab B", "Tab closed", "Tab reloaded"]);
}
