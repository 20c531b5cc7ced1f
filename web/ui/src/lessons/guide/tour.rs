//! The tour: the short experiment that the welcome starts, in the visitor's own cluster.

use crate::state::shown::Shown;
use crate::widgets::input::is_touch_screen;

/// The id of the tour that opens and closes tabs.
pub const WITH_TABS: &str = "close-tab";

/// The id of the experiment that is the tour on this page.
pub fn id(shown: Shown) -> &'static str {
    // Phones and tablets freeze hidden tabs, and with them their nodes.
    if shown.capabilities.disks && !is_touch_screen() {
        WITH_TABS
    } else {
        "leader-crash"
    }
}

/// The label of the button that starts it. It has the title under which *Learn* lists that experiment.
pub fn label(shown: Shown) -> &'static str {
    if id(shown) == WITH_TABS {
        "Two-minute tour"
    } else {
        "Try “The leader crashes”"
    }
}
