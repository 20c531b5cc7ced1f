//! The map of a puzzle: three nodes with room for their buttons, and a fixed place for each request between them.

use super::card::{Card, SMALL, WITH_DATA};
use super::ring::{Area, Point, Ring};

/// The height of a node's row of buttons, for fingers.
const BUTTONS: f64 = 48.0;
const GAP: f64 = 2.0;
/// On a large map, the nodes are at most so many of their own widths and heights apart.
const APART_MAX: (f64, f64) = (2.4, 2.9);

/// Whether a request has room for the paper's long names.
pub fn has_long_names(card: Card) -> bool {
    card.is_large()
}

fn request_size(card: Card) -> (f64, f64) {
    if has_long_names(card) {
        (128.0, 52.0)
    } else {
        (88.0, 44.0)
    }
}

/// Node 1 is at the top, and the others follow counterclockwise, as on the map.
pub fn layout((width, height): (f64, f64)) -> Ring {
    let body = |card: Card| card.height - card.header;
    // Between the middles of the cards.
    let distances = |card: Card| {
        (
            (width - card.width).min(card.width * APART_MAX.0),
            (height - body(card) - 2.0 * BUTTONS).min(body(card).max(64.0) * APART_MAX.1),
        )
    };
    let fits = |card: &Card| {
        let ((across, down), request) = (distances(*card), request_size(*card));
        across >= card.width + request.0 + 2.0 * GAP
            && down >= body(*card) + 2.0 * request.1 + 3.0 * GAP
    };
    let card = WITH_DATA.iter().copied().find(fits).unwrap_or(SMALL);
    let (across, down) = distances(card);
    let places = [(0.0, -down), (-across, down), (across, down)].map(|(x, y)| Point {
        x: ((width + x) / 2.0).round(),
        y: ((height + y - card.header) / 2.0).round(),
    });
    Ring::with_places(places.to_vec(), (width, height), card)
}

/// Where the request from one node to another waits: on their link, nearer to the sender.
pub fn request_area(ring: &Ring, from: u64, to: u64) -> Area {
    let (width, height) = request_size(ring.card);
    let (start, end) = (ring.body(from).middle(), ring.body(to).middle());
    let middle = Point {
        x: start.x.midpoint(end.x),
        y: start.y.midpoint(end.y),
    };
    let (beside, above) = ((width + GAP) / 2.0, (height + GAP) / 2.0);
    let place = if from == 1 || to == 1 {
        let part = 0.5 - above / (end.y - start.y).abs();
        let axis = ring.body(1).middle().x;
        let offset = start.x + (end.x - start.x) * part - axis;
        Point {
            x: axis + offset.abs().max(beside).copysign(offset),
            y: start.y + (end.y - start.y) * part,
        }
    } else if (end.x - start.x).abs() - ring.card.width > 4.0 * beside {
        Point {
            x: middle.x + beside.copysign(start.x - end.x),
            ..middle
        }
    } else {
        // The link is too short for two, so one is below the other.
        let upper = (middle.y - above)
            .max(ring.body(from).top + height / 2.0)
            .min(ring.height - 3.0 * above);
        Point {
            y: if from < to {
                upper + 2.0 * above
            } else {
                upper
            },
            ..middle
        }
    };
    Area::around(place, width, height)
}

#[test]
fn six_requests_have_room_for_a_finger() {
    for width in (304..1600).step_by(10) {
        for height in (316..900).step_by(12) {
            let ring = layout((f64::from(width), f64::from(height)));
            let requests = [(1, 2), (2, 1), (1, 3), (3, 1), (2, 3), (3, 2)]
                .map(|(from, to)| request_area(&ring, from, to));
            let all = [&requests[..], &[1, 2, 3].map(|id| ring.body(id))].concat();
            for area in requests {
                assert_eq!(
                    all.iter().filter(|other| other.touches(area)).count(),
                    1,
                    "{area:?} {ring:?}"
                );
                assert!(
                    area.bottom - area.top > 43.9 && area.bottom <= ring.height && area.left >= 0.0
                );
            }
        }
    }
}
