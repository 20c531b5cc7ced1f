//! The room: a line that says what this device is, and a panel that invites others and lists the [`devices`].

mod devices;

use leptos::prelude::*;

use self::devices::{Devices, seats};
use crate::panels::frame::PanelButton;
use crate::state::live::Client;
use crate::state::navigation::Navigation;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use tab::kinds::room::server::Room;
use view_model::navigation::panel::Panel;

/// The room as it is now.
pub fn follow(client: Client) -> Memo<Room> {
    let changed = Trigger::new();
    window_event_listener_untyped("tabraftroom", move |_| changed.notify());
    Memo::new(move |_| {
        changed.track();
        client.cluster().room().unwrap_or_default()
    })
}

fn present(room: &Room) -> usize {
    room.devices.iter().filter(|it| it.is_present()).count()
}

#[component]
pub fn RoomBar(shown: Shown, room: Memo<Room>) -> impl IntoView {
    // A lesson begins with the invitation.
    if room.with_untracked(|room| room.is_teacher && present(room) == 1) {
        Navigation::get().open_panel(Panel::Room);
    }
    let me = Memo::new(move |_| {
        let seats = room.with(|room| shown.status(|it| seats(room.own_nodes(), it)));
        let seats: Vec<String> = seats.iter().map(ToString::to_string).collect();
        let name = room.with(|it| it.me.clone());
        match seats.is_empty() {
            true => format!("You are device {name}, a client."),
            false => format!(
                "You are device {name}, with {}. Keep your screen on.",
                seats.join(", ")
            ),
        }
    });
    view! {
        <div class="run room-bar" role="region" aria-label="This device" hidden=shown.viewing>
            <p>
                <strong data-testid="room-me">{me}</strong>
                <span class="hint">" Everyone in the room can read and write."</span>
            </p>
            <PanelButton panel=Panel::Room>" ("{move || room.with(present)}")"</PanelButton>
        </div>
    }
}

#[component]
pub fn RoomPanel(client: Client, shown: Shown) -> impl IntoView {
    let room = follow(client);
    let Room { code, url, .. } = room.get_untracked();
    view! {
        <section class="room" aria-labelledby="room-title">
            <div class="item">
                <h2 id="room-title" tabindex="-1">
                    "Join the same Wi-Fi, then scan or type this"
                </h2>
                <img src=format!("room/invitation.svg?room={code}") alt="The URL as a QR code" />
                <p class="data address" translate="no" data-testid="room-url">
                    {url}
                </p>
                <p class="hint">
                    "Nothing is encrypted. If the URL doesn't load, check the firewall or use a phone's hotspot."
                </p>
            </div>
            <Devices client shown room />
        </section>
    }
}

#[component]
pub fn RoomReset(client: Client) -> impl IntoView {
    let action = ActionStatus::keeping();
    let is_sure = RwSignal::new(false);
    let reset = move |_| match is_sure.get_untracked() {
        false => action.refuse("Tick the box first."),
        true => action.run(async move {
            client.cluster().teacher()?.reset_room().await?;
            Ok("The room was reset.".to_owned())
        }),
    };
    view! {
        <section aria-labelledby="reset-title">
            <h2 id="reset-title">"Reset the room"</h2>
            <p>"A reset starts an empty cluster with a new URL. Students must scan the new QR code to join it."</p>
            <label class="check">
                <input type="checkbox" data-testid="room-reset-sure" bind:checked=is_sure />
                <span>"Delete all keys and nodes, on all devices"</span>
            </label>
            <div class="acts">
                <button type="button" data-testid="room-reset" on:click=reset>
                    "Reset the room"
                </button>
                <ActionMessage action hook="room-reset-told" />
            </div>
        </section>
    }
}
