//! During the replay of a write: how many disks have its entry, and how many are needed.

use leptos::prelude::*;

use crate::state::shown::Shown;

#[component]
pub fn Tally(shown: Shown) -> impl IntoView {
    move || {
        let scene = shown.scene()?;
        let (write, all) = (scene.write?, scene.quorum.voters().len());
        let disks = if shown.members.read().len() > all {
            "voters' disks"
        } else {
            "disks"
        };
        let rest = if write.is_committed {
            "committed".to_owned()
        } else {
            format!("{} are needed", scene.quorum.needed())
        };
        Some(view! {
            <p class="tally" class:good=write.is_committed data-testid="tally">
                {format!("Entry {}: on {} of {all} {disks}, {rest}", write.index, write.copies)}
            </p>
        })
    }
}
