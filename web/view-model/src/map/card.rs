//! The sizes that a node's card can have.

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Card {
    /// For the stylesheet.
    pub class: &'static str,
    pub width: f64,
    /// With the name of the tab, which is `header` high, the data, which is `strip` high, and the `buttons` below it.
    pub height: f64,
    pub header: f64,
    pub strip: f64,
    pub buttons: f64,
    /// Of the node's circle.
    pub radius: f64,
    /// Whether its words are beside the circle. Otherwise, one is below it, or none.
    pub is_wide: bool,
}

const fn card(class: &'static str, size: [f64; 4], is_wide: bool) -> Card {
    let [width, height, header, radius] = size;
    Card {
        class,
        width,
        height,
        header,
        strip: 0.0,
        buttons: 0.0,
        radius,
        is_wide,
    }
}

pub(super) const HUGE: Card =
    card("large huge", [232.0, 90.0, 24.0, 24.0], true).with_strip(232.0, 42.0);
const LARGE: Card = card("large", [168.0, 82.0, 24.0, 21.0], true);
const MEDIUM: Card = card("medium", [124.0, 66.0, 24.0, 15.0], true);
const LOW: Card = card("low", [112.0, 50.0, 16.0, 12.0], true);
pub(super) const SMALL: Card = card("small", [66.0, 54.0, 14.0, 11.0], false);
/// For maps on which no other card fits.
pub(super) const TINY: Card = card("tiny", [28.0, 28.0, 0.0, 12.0], false);

/// The cards to choose from, the best first.
pub const WITH_DATA: &[Card] = &[
    HUGE,
    LARGE.with_strip(176.0, 26.0),
    MEDIUM.with_strip(140.0, 20.0),
    LOW.with_strip(140.0, 16.0),
    // Two of these fit beside a wall on a phone.
    LOW.with_strip(130.0, 16.0),
    MEDIUM,
    LOW,
    SMALL,
];
/// These are better still for nodes that people can crash.
pub const WITH_BUTTONS: &[Card] = &[
    WITH_DATA[0].with_buttons(42.0),
    WITH_DATA[1].with_buttons(32.0),
    WITH_DATA[2].with_buttons(28.0),
];
pub const WITHOUT_DATA: &[Card] = &[LARGE, MEDIUM, LOW, SMALL];

impl Card {
    const fn with_strip(self, width: f64, strip: f64) -> Self {
        Self {
            width,
            height: self.height + strip,
            strip,
            ..self
        }
    }

    const fn with_buttons(self, buttons: f64) -> Self {
        Self {
            height: self.height + buttons,
            buttons,
            ..self
        }
    }

    /// Whether the term and the vote have a line each.
    pub fn is_large(self) -> bool {
        self.radius >= LARGE.radius
    }

    /// How many letters fit into the strip, with the stylesheet's fonts and margins.
    pub fn letters(self) -> usize {
        let (margins, letter) = match self.class {
            class if class == HUGE.class => (50.0, 9.65),
            class if class == LARGE.class => (34.0, 8.45),
            _ => (23.0, 7.25),
        };
        ((self.width - margins) / letter) as usize
    }
}
