//! Draws the rule during the replay of a write: a box for each voter's disk, and a line after those that are needed.

use leptos::prelude::*;

use crate::shown::Shown;

#[component]
pub fn Tally(shown: Shown) -> impl IntoView {
    move || {
        let scene = shown.scene().filter(|it| !it.entry.is_empty())?;
        let (copies, all, needed) = (scene.copies, scene.voters, scene.status.quorum as usize);
        let boxes = (1..=all).map(|n| {
            let is_stored = n <= copies;
            view! { <i class:stored=is_stored class:last-needed=n == needed></i> }
        });
        let is_enough = copies >= needed;
        Some(view! {
            <div class="tally" class:good=is_enough data-testid="tally">
                <p>"Your write"</p>
                <p class="disks">{boxes.collect_view()}</p>
                <p>{format!("needs {needed} of {all} disks")}</p>
            </div>
        })
    }
}
