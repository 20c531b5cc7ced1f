//! Computes the places of the nodes' windows from what the browser reports about its screen.
//!
//! Some browsers hide the screen to prevent fingerprinting, and test tools emulate it. Their figures describe the window
//! itself. There, the windows are opened with a fixed size, and are never moved or resized afterwards.

#[cfg(test)]
mod tests;

/// The size of a window with its margin, in CSS pixels: as large as is useful, enough for the full layout's width and the
/// small layout's height, and the least that keeps the controls usable.
const LARGEST: Size = Size::new(480, 600);
const COMFORTABLE: Size = Size::new(330, 300);
const SMALLEST: Size = Size::new(280, 280);
const PAGE_SIZE: Size = Size::new(1280, 880);
const MARGIN: i32 = 1;
/// Some window managers put their title bar above the place that a page asks for.
const TITLE_BAR: i32 = 24;

/// The viewport of a window on a hidden screen, for one row of windows and for two. Three columns fit on a small laptop.
/// Firefox's `privacy.resistFingerprinting` rounds widths up to multiples of 200, and heights to multiples of 100.
const FIXED_IN_ONE_ROW: Size = Size::new(400, 500);
const FIXED_IN_TWO_ROWS: Size = Size::new(400, 300);
const FIXED_COLUMNS: i32 = 3;
/// Room for a window's borders, title bar and URL bar.
const FRAME: Size = Size::new(16, 90);

/// Brave adds up to this many pixels of noise to the figures that it makes up.
const NOISE_MAX: i32 = 8;
/// The zoom levels that browsers offer above 100 %.
const ZOOM_PERCENTS: [i32; 7] = [110, 125, 150, 175, 200, 250, 300];

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Size {
    pub width: i32,
    pub height: i32,
}

impl Size {
    pub const fn new(width: i32, height: i32) -> Self {
        Self { width, height }
    }

    fn zoomed(self, percent: i32) -> Self {
        Self::new(self.width * percent / 100, self.height * percent / 100)
    }

    /// Whether this size equals `other`, apart from added noise.
    fn is_copy_of(self, other: Self) -> bool {
        is_noise(self.width - other.width) && is_noise(self.height - other.height)
    }
}

fn is_noise(pixels: i32) -> bool {
    (0..=NOISE_MAX).contains(&pixels)
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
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

/// What the browser reports about one window and its screen.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Screen {
    /// The part of the screen that no task bar takes.
    pub available: Rect,
    /// The window with its frame, in the same unit as `available`.
    pub window: Rect,
    /// The window's viewport, in CSS pixels.
    pub viewport: Size,
    pub pixel_ratio: f64,
    pub is_brave: bool,
}

impl Screen {
    /// The place to which a node's window moves itself. `None` if the screen is hidden.
    pub fn place_of_node(&self, id: u64, members: &[u64]) -> Option<Rect> {
        let area = self.known_area()?;
        let zoom = self.zoom_percent();
        let (position, count) = position_among(id, members);
        let rows = row_count(area, count, COMFORTABLE.zoomed(zoom));
        let columns = (count + rows - 1) / rows;
        let largest = LARGEST.zoomed(zoom);
        let smallest = SMALLEST.zoomed(zoom);
        let grid = area.centre(columns * largest.width, rows * largest.height);
        let (left, width) = slot(grid.width, columns, position % columns, smallest.width);
        let (top, height) = slot(grid.height, rows, position / columns, smallest.height);
        Some(Rect {
            left: grid.left + left + MARGIN,
            top: grid.top + top + TITLE_BAR,
            width: width - 2 * MARGIN,
            height: height - TITLE_BAR,
        })
    }

    /// The place of a window that shows the whole page. `None` if the screen is hidden.
    pub fn place_of_page(&self) -> Option<Rect> {
        let size = PAGE_SIZE.zoomed(self.zoom_percent());
        let place = self.known_area()?.centre(size.width, size.height);
        Some(Rect {
            top: place.top + TITLE_BAR,
            height: place.height - TITLE_BAR,
            ..place
        })
    }

    /// The place to pass to `window.open` for a node's window. If the window that opens it belongs to a node too, `opener`
    /// is that node.
    pub fn place_to_open(&self, id: u64, members: &[u64], opener: Option<u64>) -> Rect {
        self.place_of_node(id, members).unwrap_or_else(|| {
            let mut place = fixed_place(id, members);
            // While Brave hides a window's position, it counts `left` and `top` from the opener's corner.
            if let Some(opener) = opener.filter(|_| self.is_brave && self.hides_position()) {
                let origin = fixed_place(opener, members);
                place.left -= origin.left;
                place.top -= origin.top;
            }
            place
        })
    }

    /// Whether the page zoom has changed since `before`. Dragging the window to another monitor can change the pixel ratio too.
    pub fn is_zoomed_since(&self, before: &Self) -> bool {
        let device_width = |screen: &Self| f64::from(screen.available.width) * screen.pixel_ratio;
        // Firefox reports the screen in CSS pixels, so there it shrinks as the ratio grows.
        let is_same_screen = (device_width(self) / device_width(before) - 1.0).abs() < 0.01;
        self.pixel_ratio != before.pixel_ratio
            && (is_same_screen || self.zoom_percent() != before.zoom_percent())
    }

    /// The available part of the screen, unless the browser's figures are implausible.
    fn known_area(&self) -> Option<Rect> {
        let size = Size::new(self.available.width, self.available.height);
        let is_too_small = size.width < SMALLEST.width || size.height < SMALLEST.height;
        let is_hidden = size.is_copy_of(self.viewport) || self.hides_position();
        (!is_too_small && !is_hidden).then_some(self.available)
    }

    /// Whether the window claims to be in the screen's corner and to have no frame.
    fn hides_position(&self) -> bool {
        let size = Size::new(self.window.width, self.window.height);
        is_noise(self.window.left) && is_noise(self.window.top) && size.is_copy_of(self.viewport)
    }

    /// How many of the screen's units make 100 CSS pixels. Chromium keeps the screen and the window unzoomed, so their ratio
    /// to the viewport shows the zoom. In Firefox, all figures are CSS pixels, and this is 100.
    fn zoom_percent(&self) -> i32 {
        let percent = |outer: i32, inner: i32| outer * 100 / inner.max(1);
        // Toolbars and side panels raise one of the two ratios. Rounding may lower both a little.
        let by_width = percent(self.window.width, self.viewport.width);
        let by_height = percent(self.window.height, self.viewport.height);
        let at_most = by_width.min(by_height) + 1;
        let level = ZOOM_PERCENTS.into_iter().rfind(|level| *level <= at_most);
        level.unwrap_or(100)
    }
}

/// Returns the position of a node's window, and the number of windows.
fn position_among(id: u64, members: &[u64]) -> (i32, i32) {
    let position = members.iter().filter(|other| **other < id).count() as i32;
    (position, (members.len() as i32).max(position + 1))
}

/// One row if its windows get the `wanted` size, or come closer to it than in two rows. Otherwise two.
fn row_count(area: Rect, count: i32, wanted: Size) -> i32 {
    let percent_of_wanted = |rows: i32| {
        let columns = (count + rows - 1) / rows;
        let of_width = area.width / columns * 100 / wanted.width;
        let of_height = area.height / rows * 100 / wanted.height;
        of_width.min(of_height).min(100)
    };
    if percent_of_wanted(1) >= percent_of_wanted(2) {
        1
    } else {
        2
    }
}

/// Divides a `length` into `count` slots, and returns the offset and the length of one. Slots overlap evenly rather than
/// become shorter than `shortest`.
fn slot(length: i32, count: i32, index: i32, shortest: i32) -> (i32, i32) {
    let own = (length / count).max(shortest).min(length);
    ((length - own) * index / (count - 1).max(1), own)
}

/// The place of a node's window on a hidden screen, counted from its top left corner.
fn fixed_place(id: u64, members: &[u64]) -> Rect {
    let (position, count) = position_among(id, members);
    let Size { width, height } = if count <= FIXED_COLUMNS {
        FIXED_IN_ONE_ROW
    } else {
        FIXED_IN_TWO_ROWS
    };
    Rect {
        left: FRAME.width + position % FIXED_COLUMNS * (width + FRAME.width),
        top: TITLE_BAR + position / FIXED_COLUMNS * (height + FRAME.height),
        width,
        height,
    }
}
