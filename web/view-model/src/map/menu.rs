//! Where the menu of a node or a link has room.

use super::ring::Area;

/// The least width of a menu.
const WIDTH: f64 = 272.0;
/// Its distance from what was pressed, and from the edges of the screen.
const GAP: f64 = 6.0;

/// A part of the screen next to what was pressed. It ends where the map ends, so that the side column
/// stays in view. The side towards the middle of the map comes first.
pub fn room(pressed: Area, map: Area, (width, height): (f64, f64)) -> Area {
    let screen = Area {
        left: GAP,
        top: GAP,
        right: map
            .right
            .max(pressed.right)
            .max(WIDTH + GAP)
            .min(width - GAP),
        bottom: height - GAP,
    };
    let mut sides = [
        Area {
            left: pressed.right + GAP,
            ..screen
        },
        Area {
            right: pressed.left - GAP,
            ..screen
        },
    ];
    if pressed.middle().x > map.middle().x + GAP {
        sides.reverse();
    }
    let above_or_below = if pressed.middle().y > height / 2.0 {
        Area {
            bottom: pressed.top.min(height) - GAP,
            ..screen
        }
    } else {
        Area {
            top: pressed.bottom.max(0.0) + GAP,
            ..screen
        }
    };
    sides
        .into_iter()
        .find(|side| side.right - side.left >= WIDTH)
        .unwrap_or(above_or_below)
}

#[test]
fn a_menu_is_on_the_screen_and_next_to_its_node() {
    for (screen, (right, bottom)) in [
        ((1_280.0, 800.0), (880.0, 450.0)),
        ((800.0, 580.0), (470.0, 290.0)),
        ((390.0, 664.0), (374.0, 500.0)),
    ] {
        for count in 1..=9 {
            let ring = super::ring::Ring::new(&Vec::from_iter(1..=count), (right, bottom));
            for node in ring.ids().map(|id| ring.body(id)) {
                let room = room(
                    node,
                    Area {
                        right,
                        bottom,
                        ..Area::default()
                    },
                    screen,
                );
                let near = Area::around(
                    node.middle(),
                    ring.card.width + 20.0,
                    ring.card.height + 20.0,
                );
                assert!(room.touches(near) && !room.touches(node), "{room:?}");
                assert!(
                    room.left > 0.0
                        && room.top > 0.0
                        && room.right < screen.0
                        && room.bottom < screen.1
                );
                assert!(room.right <= right, "{room:?} covers the side column");
                assert!(room.right - room.left >= WIDTH && room.bottom - room.top > 250.0);
            }
        }
    }
}
