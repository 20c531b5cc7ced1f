//! Drags a node to another side of a partition, or away from the others to make one. A node on which it is dropped goes along.

use leptos::prelude::*;
use leptos::web_sys::PointerEvent;

use crate::cluster::controls::sides::{GROUPS_FROM, SideChange};
use crate::widgets::size::{rem, scale};
use view_model::map::ring::Ring;

/// A press that moves less than this is a click. One that moves less than the second cuts nothing off.
const CLICK: f64 = 10.0;
const AWAY: f64 = 50.0;

/// The side on which a node was dropped last: one of its nodes, and its place from the left.
pub type Dropped = StoredValue<Option<(u64, usize)>>;

#[derive(Clone, Copy, Default)]
pub struct Drag {
    pressed_at: StoredValue<Option<(i32, i32)>>,
    moved_by: RwSignal<Option<(f64, f64)>>,
    has_moved: StoredValue<bool>,
}

impl Drag {
    pub fn press(self, event: &PointerEvent) {
        self.pressed_at
            .set_value((event.button() == 0).then(|| (event.client_x(), event.client_y())));
        self.has_moved.set_value(false);
    }

    pub fn follow(self, event: &PointerEvent) {
        let Some((x, y)) = self.pressed_at.get_value() else {
            return;
        };
        let [dx, dy] =
            [event.client_x() - x, event.client_y() - y].map(|pixels| f64::from(pixels) / scale());
        if self.has_moved() || dx.hypot(dy) > CLICK {
            self.has_moved.set_value(true);
            self.moved_by.set(Some((dx, dy)));
        }
    }

    pub fn end(self) {
        self.pressed_at.set_value(None);
        self.moved_by.set(None);
    }

    /// Whether the last press was a drag. The browser sends a click after it all the same.
    pub fn has_moved(self) -> bool {
        self.has_moved.get_value()
    }

    /// As a CSS value.
    pub fn offset(self) -> Option<String> {
        self.moved_by
            .get()
            .map(|(x, y)| format!("{} {}", rem(x), rem(y)))
    }

    /// The place of the dragged node's new side and how it gets there if it is dropped now, unless nothing would change.
    pub fn target(self, ring: &Ring, id: u64) -> Option<(usize, SideChange)> {
        let (dx, dy) = self.moved_by.get()?;
        let x = ring.body(id).middle().x + dx;
        if ring.sides.is_empty() {
            let y = ring.body(id).middle().y + dy;
            let is_below = |other: &u64| {
                let body = ring.body(*other);
                *other != id
                    && (body.left..body.right).contains(&x)
                    && (body.top..body.bottom).contains(&y)
            };
            let partner = ring
                .ids()
                .find(is_below)
                .filter(|_| ring.ids().count() >= GROUPS_FROM);
            return (dx.hypot(dy) >= AWAY && ring.ids().count() > 1).then(|| {
                (
                    usize::from(x > ring.width / 2.0),
                    SideChange::CutOffWith(Vec::from_iter(partner)),
                )
            });
        }
        let place = ring
            .sides
            .iter()
            .rposition(|side| side.area.left <= x)
            .unwrap_or(0);
        let nodes = &ring.sides[place].nodes;
        (!nodes.contains(&id)).then(|| (place, SideChange::Join(nodes.clone())))
    }
}
