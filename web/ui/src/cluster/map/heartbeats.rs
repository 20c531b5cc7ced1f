//! Sampled heartbeats in slow motion. While a dot travels, its receiver's ring drains as far as
//! the timer really had. Both move only by transforms, so the browser needn't paint them again.

use leptos::prelude::*;
use tabraft::node::Election;

use crate::state::shown::Shown;
use crate::widgets::size::rem;
use model::Role;
use model::recording::telemetry::Heartbeat;
use view_model::map::heartbeats::time_left;
use view_model::map::ring::Ring;

#[component]
pub fn Heartbeats(shown: Shown, ring: StoredValue<Ring>) -> impl IntoView {
    let draw = move |Heartbeat {
                         from, to, election, ..
                     }| {
        let ring = ring.read_value();
        let (way, circle) = (ring.way(from, to)?, ring.circle(to));
        let left = |election| time_left(election, shown.is_paper.get_untracked());
        let full = left(Election {
            elapsed: 0,
            ..election
        });
        // The stylesheet can cover half of the ring.
        let drained = (full - left(election)).min(0.5);
        let role = untrack(|| shown.status(|status| status.node(to).map(|node| node.role)));
        Some(view! {
            <b
                data-from=from
                data-to=to
                style=("--x0", rem(way.from.x))
                style=("--y0", rem(way.from.y))
                style=("--x1", rem(way.to.x))
                style=("--y1", rem(way.to.y))
            ></b>
            <i
                hidden=role != Some(Role::Follower)
                style:left=rem(circle.x)
                style:top=rem(circle.y)
                style:font-size=rem(ring.card.radius)
                style=("--full", format!("{full:.2}turn"))
                style=("--drained", format!("{drained:.2}turn"))
            ></i>
        })
    };
    view! {
        <div class="heartbeats" aria-hidden="true">
            <For each=move || shown.heartbeats() key=|(round, it)| (*round, it.to) children=move |(_, it)| draw(it) />
        </div>
    }
}
