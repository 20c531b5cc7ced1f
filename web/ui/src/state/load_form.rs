//! Whether *Measure* shows the form that starts a load. Controls outside that panel can open it.

use leptos::prelude::*;

use crate::state::navigation::Navigation;
use crate::widgets::focus::focus_first;
use view_model::navigation::panel::Panel;

#[derive(Clone, Copy)]
pub struct LoadForm {
    navigation: Navigation,
    pub is_open: RwSignal<bool>,
}

impl LoadForm {
    pub fn provide(is_open: bool) {
        provide_context(Self {
            navigation: Navigation::get(),
            is_open: RwSignal::new(is_open),
        });
    }

    /// Call this while a component is being built. Event handlers have no context.
    pub fn get() -> Self {
        expect_context()
    }

    pub fn open(self) {
        self.is_open.set(true);
        self.navigation.open_panel(Panel::Measure);
        request_animation_frame(|| _ = focus_first("#load select"));
    }
}
