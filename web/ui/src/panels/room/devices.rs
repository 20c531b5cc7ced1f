//! The devices of a room and their nodes. The teacher's page has buttons to change them.

use std::fmt;

use leptos::prelude::*;

use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::widgets::action::{ActionMessage, ActionStatus};
use model::{ApiError, ClusterAction, Status};
use tab::kinds::room::server::{Device, Room};
use tab::kinds::room::teacher::Skipped;

/// With a longer round trip, a voter may cause elections. These begin after ten ticks.
const SLOW_TICKS: f64 = 3.0;

/// A member on a device.
#[derive(Clone, Copy, PartialEq)]
pub struct Seat {
    id: u64,
    is_learner: bool,
    leads: bool,
}

impl fmt::Display for Seat {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let role = match (self.is_learner, self.leads) {
            (true, _) => "learner",
            (_, true) => "leader",
            _ => "voter",
        };
        write!(f, "node {} ({role})", self.id)
    }
}

/// Those of these nodes that are members.
pub fn seats(ids: &[u64], status: &Status) -> Vec<Seat> {
    let members = status
        .nodes
        .iter()
        .filter(|it| it.member && ids.contains(&it.id));
    let seat = |id| Seat {
        id,
        is_learner: status
            .newest()
            .is_some_and(|node| node.learners.contains(&id)),
        leads: status.leader == id,
    };
    members.map(|it| seat(it.id)).collect()
}

#[component]
pub fn Devices(client: Client, shown: Shown, room: Memo<Room>) -> impl IntoView {
    let action = ActionStatus::keeping();
    let is_teacher = room.with_untracked(|it| it.is_teacher);
    let names = move || {
        let members = shown.members.get();
        let matters =
            |it: &Device| it.is_present() || it.nodes.iter().any(|id| members.contains(id));
        let devices = room.get().devices.into_iter().filter(matters);
        devices.map(|it| it.name).collect::<Vec<_>>()
    };
    let failed = StoredValue::new(Vec::new());
    let spread = move |_| {
        action.run(async move {
            let (teacher, mut skipped) = (client.cluster().teacher()?, Vec::new());
            let voters = teacher
                .spread_votes(&failed.get_value(), &mut skipped)
                .await;
            let mut reasons = String::new();
            for Skipped { device, reason } in skipped {
                reasons += &format!(" {reason} It was skipped: reload its page, then press again.");
                failed.update_value(|it| {
                    it.retain(|it| *it != device);
                    it.push(device);
                });
            }
            match voters {
                Ok(names) => Ok(format!("The votes went to {}.{reasons}", names.join(", "))),
                Err(error) => Err(ApiError {
                    message: error.message + &reasons,
                    ..error
                }),
            }
        });
    };
    view! {
        <div class="item">
            <h2 id="devices-title">"Devices"</h2>
            <div class="acts" hidden=!is_teacher>
                <button class="primary" type="button" data-testid="room-spread" on:click=spread>
                    "Spread the votes"
                </button>
                <span class="hint">"Gives up to five devices one vote each."</span>
            </div>
            <ActionMessage action hook="room-told" />
            <table aria-labelledby="devices-title" data-testid="room-devices">
                <thead>
                    <tr>
                        <th scope="col">"Device"{is_teacher.then_some(", round trip")}</th>
                        <th scope="col">"Role"</th>
                    </tr>
                </thead>
                <tbody>
                    <For each=names key=String::clone let:name>
                        <Row client shown room name action is_teacher />
                    </For>
                </tbody>
            </table>
        </div>
    }
}

#[component]
fn Row(
    client: Client,
    shown: Shown,
    room: Memo<Room>,
    name: String,
    action: ActionStatus,
    is_teacher: bool,
) -> impl IntoView {
    let hook = format!("device-{name}");
    let device = Memo::new(move |_| {
        let found = room.with(|room| room.devices.iter().find(|it| it.name == name).cloned());
        found.unwrap_or_default()
    });
    let seats =
        Memo::new(move |_| device.with(|device| shown.status(|it| seats(&device.nodes, it))));
    let kind = move || match device.get() {
        it if it.is_teacher => "teacher".to_owned(),
        it => it.kind.unwrap_or("away".to_owned()),
    };
    let round_trip = move || {
        let ms = device.with(|it| it.round_trip_ms)?;
        let is_slow = ms > SLOW_TICKS * room.with(|it| it.tick_ms) as f64;
        Some(format!(
            "{:.0} ms{}",
            ms.ceil(),
            if is_slow { ", slow" } else { "" }
        ))
    };
    let add = move |learner| {
        let name = device.get_untracked().name;
        action.run(async move {
            let id = client.cluster().teacher()?.add_on(&name, learner).await?;
            Ok(format!("Node {id} was added on device {name}."))
        });
    };
    let seat = move |seat: Seat| {
        let id = seat.id;
        let promote = move |_| {
            action.run(async move {
                client.act(ClusterAction::Promote(id)).await?;
                Ok(format!("Node {id} became a voter."))
            });
        };
        let remove = move |_| {
            action.run(async move {
                client.cluster().teacher()?.take_away(id).await?;
                Ok(format!("Node {id} was removed."))
            });
        };
        view! {
            <div class="seat">
                <span>{seat.to_string()}</span>
                <button type="button" hidden=!is_teacher || !seat.is_learner on:click=promote>
                    "Make voter"
                </button>
                <button type="button" hidden=!is_teacher data-testid=format!("room-remove-{id}") on:click=remove>
                    "Remove"
                </button>
            </div>
        }
    };
    view! {
        <tr data-testid=hook>
            <th scope="row">
                <b translate="no">{move || device.get().name}</b>
                " "
                {kind}
                <p class="hint" hidden=!is_teacher>
                    {round_trip}
                </p>
            </th>
            <td>
                {move || seats.get().into_iter().map(seat).collect_view()}
                <div class="seat" hidden=move || !seats.with(Vec::is_empty)>
                    <span>"client"</span>
                    <button type="button" hidden=!is_teacher data-testid="make-voter" on:click=move |_| add(false)>
                        "Make voter"
                    </button>
                    <button
                        type="button"
                        hidden=!is_teacher
                        data-testid="make-learner"
                        on:click=move |_| add(true)
                        title="Copies the log, but has no vote"
                    >
                        "Make learner"
                    </button>
                </div>
            </td>
        </tr>
    }
}
