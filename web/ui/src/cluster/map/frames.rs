//! Shows which nodes share a tab or a device, and its name.

use leptos::prelude::*;

use crate::cluster::controls::Controls;
use crate::cluster::controls::close_tab::CloseTab;
use crate::cluster::controls::windows::ShowWindow;
use crate::state::shown::Shown;
use crate::widgets::action::ActionStatus;
use crate::widgets::size::rem;
use view_model::map::frames::Frame;
use view_model::map::ring::Area;

/// Whether a frame has several nodes, and the cluster has no others.
fn has_all(shown: Shown, frame: &Frame) -> bool {
    frame.nodes.len() > 1 && frame.nodes.len() == shown.members.read().len()
}

/// A patch below the cards and links of each tab that has some of the nodes.
#[component]
pub fn FramePatches(shown: Shown, all: Memo<Vec<Frame>>) -> impl IntoView {
    let draw = move |frame: Frame| {
        let corners = String::from_iter(
            frame
                .hull
                .0
                .iter()
                .map(|at| format!("{:.0},{:.0} ", at.x, at.y)),
        );
        (frame.nodes.len() > 1 && !has_all(shown, &frame))
            .then(|| view! { <polygon class="frame-patch" points=corners></polygon> })
    };
    move || all.get().into_iter().filter_map(draw).collect_view()
}

#[component]
pub fn Frames(
    shown: Shown,
    controls: Controls,
    all: Memo<Vec<Frame>>,
    /// The size of the map. A frame with all nodes fills it.
    size: (f64, f64),
    action: ActionStatus,
) -> impl IntoView {
    let draw = move |frame: Frame| {
        let (is_alone, has_all) = (all.read().len() == 1, has_all(shown, &frame));
        let Frame {
            home,
            nodes,
            named_card,
            is_continued,
            ..
        } = frame;
        let area = if has_all {
            Area {
                right: size.0,
                bottom: size.1,
                ..Area::default()
            }
        } else {
            named_card
        };
        // The last tab would take the page with it.
        let can_close = shown.capabilities.disks && !home.is_closed() && !is_alone && !is_continued;
        let (first, name) = (nodes[0], home.title(is_alone));
        let is_other = can_close && !home.is_here;
        let window = Memo::new(move |_| {
            shown
                .windows()
                .open
                .into_iter()
                .find(|id| is_other && nodes.contains(id))
        });
        let state = if is_continued {
            Some(", too")
        } else {
            (home.is_here && !is_alone).then_some(" (this)")
        };
        view! {
            <div
                class="frame"
                class:closed=home.is_closed()
                class:whole=has_all
                class:continued=is_continued
                data-testid=format!("frame-{first}")
                style:left=rem(area.left)
                style:top=rem(area.top)
                style:width=rem(area.right - area.left)
                style:height=rem(area.bottom - area.top)
            >
                <p class="tab" translate="no">
                    <span>{name.clone()}<span class="state">{state}</span></span>
                    {move || {
                        window
                            .get()
                            .map(|id| view! { <ShowWindow controls id action hook="frame-window" label="Show" /> })
                    }}
                    {can_close.then(|| view! { <CloseTab controls id=first name action viewing=shown.viewing /> })}
                </p>
            </div>
        }
    };
    move || all.get().into_iter().map(draw).collect_view()
}
