//! Two fingers that move apart or together.

use leptos::prelude::*;
use leptos::web_sys::PointerEvent;

/// The fingers on an element, each with its horizontal place.
#[derive(Clone, Copy)]
pub struct Pinch(StoredValue<Vec<(i32, f64)>>);

impl Pinch {
    pub fn new() -> Self {
        Self(StoredValue::new(Vec::new()))
    }

    pub fn press(self, event: &PointerEvent) {
        if event.pointer_type() == "touch" {
            // The first finger of a gesture. The browser may not have told how the one before ended.
            if event.is_primary() {
                self.0.set_value(Vec::new());
            }
            let finger = (event.pointer_id(), f64::from(event.client_x()));
            self.0.update_value(|it| it.push(finger));
        }
    }

    pub fn release(self, event: &PointerEvent) {
        let id = event.pointer_id();
        self.0.update_value(|it| it.retain(|finger| finger.0 != id));
    }

    /// By how much two fingers have moved apart, and the place between them. `None` if there aren't two.
    pub fn moved(self, event: &PointerEvent) -> Option<(f64, f64)> {
        let x = f64::from(event.client_x());
        self.0.try_update_value(|fingers| {
            let [(_, a), (_, b)] = fingers[..] else {
                return None;
            };
            let moved = fingers.iter_mut().find(|it| it.0 == event.pointer_id())?;
            moved.1 = x;
            let [(_, c), (_, d)] = fingers[..] else {
                return None;
            };
            Some((apart(c, d) / apart(a, b), (c + d) / 2.0))
        })?
    }
}

/// Fingers that are close, or above each other, would otherwise change everything at once.
fn apart(a: f64, b: f64) -> f64 {
    (a - b).abs().max(40.0)
}
