//! The nodes' windows: which are open, and where they go on the screen.

use std::ops::RangeInclusive;

/// For how many nodes a screen has room.
pub const NODES: RangeInclusive<usize> = 2..=6;

/// Sizes of a window with its margin, in CSS pixels.
const WIDTH: RangeInclusive<i32> = 330..=480;
const HEIGHT_MAX: i32 = 600;
const PAGE_SIZE: (i32, i32) = (1280, 880);
const MARGIN: i32 = 1;
/// Some window managers put their title bar above the place that a page asks for.
const TITLE_BAR: i32 = 24;

/// What a page knows about the windows. The lists have ids of nodes, ascending.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct WindowStatus {
    pub open: Vec<u64>,
    /// The nodes that ran last in a window that is closed now.
    pub closed: Vec<u64>,
    /// The members that run in this page, or ran here last.
    pub here: Vec<u64>,
    /// The node that this page shows in place of the cluster.
    pub viewed: Option<u64>,
    /// The node whose window this page is, whatever it shows.
    pub own: Option<u64>,
}

impl WindowStatus {
    /// Whether a node that has lost its tab comes back in a window.
    pub fn reopens_as_window(&self, id: u64) -> bool {
        !self.open.is_empty() || self.closed.contains(&id)
    }

    /// The node that this page stands for.
    pub fn only_node(&self) -> Option<u64> {
        match self.here[..] {
            [id] => self.own.or(Some(id)),
            _ => self.own,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rect {
    pub left: i32,
    pub top: i32,
    pub width: i32,
    pub height: i32,
}

impl Rect {
    /// The middle of this area, at most as large as given.
    fn centre(self, width: i32, height: i32) -> Self {
        let (width, height) = (width.min(self.width), height.min(self.height));
        Self {
            left: self.left + (self.width - width) / 2,
            top: self.top + (self.height - height) / 2,
            width,
            height,
        }
    }
}

/// The place of a node's window: in one row if all members fit, otherwise in two.
pub fn place(id: u64, members: &[u64], screen: Rect) -> Rect {
    let position = members.iter().filter(|other| **other < id).count() as i32;
    let count = (members.len() as i32).max(position + 1);
    let rows = if screen.width / count >= *WIDTH.start() {
        1
    } else {
        2
    };
    let columns = (count + rows - 1) / rows;
    let grid = screen.centre(columns * WIDTH.end(), rows * HEIGHT_MAX);
    let (width, height) = (grid.width / columns, grid.height / rows);
    Rect {
        left: grid.left + position % columns * width + MARGIN,
        top: grid.top + position / columns * height + TITLE_BAR,
        width: width - 2 * MARGIN,
        height: height - TITLE_BAR,
    }
}

/// The place of a window that shows the whole page.
pub fn place_of_page(screen: Rect) -> Rect {
    let place = screen.centre(PAGE_SIZE.0, PAGE_SIZE.1);
    Rect {
        top: place.top + TITLE_BAR,
        height: place.height - TITLE_BAR,
        ..place
    }
}

#[test]
fn windows_are_on_the_screen_in_order_and_never_overlap() {
    for (width, height) in [(1024, 700), (1366, 728), (3840, 2160)] {
        let screen = Rect {
            left: -500,
            top: 25,
            width,
            height,
        };
        for count in NODES {
            let members = &[2, 3, 5, 7, 11, 13][..count];
            let places = Vec::from_iter(members.iter().map(|id| place(*id, members, screen)));
            for (position, one) in places.iter().enumerate() {
                let (right, bottom) = (one.left + one.width, one.top + one.height);
                assert!(
                    one.left >= screen.left && right <= screen.left + width,
                    "{one:?}"
                );
                assert!(
                    one.top >= screen.top + TITLE_BAR && bottom <= screen.top + height,
                    "{one:?}"
                );
                assert!(one.width >= 320, "{one:?}");
                assert!(
                    places[position + 1..]
                        .iter()
                        .all(|later| later.left >= right || later.top >= bottom)
                );
            }
        }
    }
}
