//! The link to a simulated copy of the cluster, whose time stands still.
//! It opens in a new tab, so that the real cluster keeps running. Where that can't work, the visitor is asked first.

use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::MouseEvent;
use model::label;

use super::Controls;
use super::question::Question;
use crate::widgets::focus::focus;
use crate::widgets::input::is_touch_screen;
use crate::widgets::size::is_phone;
use browser::frame;
use tab::kinds::simulated::stopped_copy_link;

#[component]
pub fn StopTime(controls: Controls) -> impl IntoView {
    let link = move || {
        stopped_copy_link(
            &controls.settings.read(),
            &controls.live.status.read(),
            &controls.live.faults.read(),
            |id| controls.live.has_crashed(id),
        )
        .ok()
    };
    // Statuses change many times per second, so the address is made only when somebody reaches for it.
    let href = RwSignal::new(Some("?engine=sim".to_owned()));
    let update = move || href.set(untrack(link));
    let anchor = NodeRef::<html::A>::new();
    let is_asking = RwSignal::new(false);
    let is_opening = StoredValue::new(false);
    let open = move |in_new_tab: bool| {
        let cluster = controls.client.cluster();
        let (Ok(control), Some(link)) = (cluster.control(), untrack(link)) else {
            return;
        };
        if is_opening.get_value() {
            return;
        }
        is_opening.set_value(true);
        if in_new_tab {
            control.hold_writes_for_copy();
        }
        spawn_local(async move {
            if let Err(error) = control.open_copy(&link, in_new_tab).await {
                cluster.page.notices.add_error(&error);
            }
            is_opening.try_set_value(false);
        });
    };
    let press = move |event: MouseEvent| {
        event.prevent_default();
        if replaces_page(controls) {
            is_asking.update(|is_asking| *is_asking = !*is_asking);
        } else {
            open(true);
        }
    };
    let answer = Callback::new(move |is_confirmed: bool| {
        is_asking.set(false);
        focus(anchor.get_untracked().as_ref());
        if is_confirmed {
            open(false);
        }
    });
    view! {
        <a
            class="button leaves stop-time"
            data-testid="stop-time"
            data-opens-tab
            href=href
            node_ref=anchor
            on:pointerdown=move |_| update()
            on:focus=move |_| update()
            on:click=press
            target="_blank"
            rel="noopener"
            title="Opens a simulated copy of this cluster, in which you go step by step"
        >
            {label!(stop_time)}
        </a>
        <Show when=move || is_asking.get()>
            <Question
                text="The copy replaces this page. The real nodes that run here will stop, and their recording will be lost. They keep their data."
                verb="Open the copy"
                hook="stop-time"
                answer
            />
        </Show>
    }
}

/// Whether the copy has to open in this tab. A phone freezes the tabs in its background, and a frame may not be allowed
/// to open any.
fn replaces_page(controls: Controls) -> bool {
    // A new tab wouldn't find the disks.
    if frame::own_address_if_apart().is_some() {
        return true;
    }
    // If this tab's nodes ended, the others would go on without them before their disks are copied.
    let status = controls.live.status.read_untracked();
    let has_nodes_elsewhere = (status.nodes.iter()).any(|node| node.is_hosted() && !node.here);
    (frame::is_framed() || is_phone() || is_touch_screen()) && !has_nodes_elsewhere
}
