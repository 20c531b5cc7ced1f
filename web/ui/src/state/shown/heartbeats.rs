//! Samples the heartbeats that real nodes receive, while somebody watches. Otherwise the nodes
//! report none, and nothing moves.

use std::collections::BTreeMap;
use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;

use super::Shown;
use crate::state::live::Client;
use crate::widgets::input::prefers_reduced_motion;
use model::Update;
use model::recording::telemetry::Heartbeat;
use view_model::map::heartbeats::fits;

/// In each round, the nodes get time to answer, and then the stylesheet to animate.
const ANSWER_MS: u32 = 250;
const MOTION_MS: u32 = 1_100;
/// A minute of rounds follows the page's appearance, and each use of a pointer or a key.
const ROUNDS: u32 = 60_000_u32.div_ceil(ANSWER_MS + MOTION_MS);

impl Shown {
    /// The heartbeats of this round, each with the round's number.
    pub fn heartbeats(self) -> Vec<(u32, Heartbeat)> {
        let (round, mut all) = self.heartbeats.get();
        all.retain(|it| {
            self.wants_heartbeats()
                && self.status(|status| self.faults(|faults| fits(it, status, faults)))
        });
        Vec::from_iter(all.into_iter().map(|heartbeat| (round, heartbeat)))
    }

    /// The new dots replace the old ones, which have faded. Removing those earlier would cost another frame.
    fn begin_round(self, all: Vec<Heartbeat>) {
        let round = self.heartbeats.read_untracked().0.wrapping_add(1);
        self.heartbeats.set((round, all));
    }

    fn wants_heartbeats(self) -> bool {
        self.is_visible.get() && !self.is_past() && !self.live.has_load.get()
    }
}

/// Samples for the lifetime of the page.
pub fn sample(client: Client, shown: Shown) {
    let cluster = client.cluster();
    let Some(control) = cluster.control().ok().filter(|_| !shown.capabilities.time) else {
        return;
    };
    let received = StoredValue::new(BTreeMap::new());
    cluster.page.updates.subscribe(Rc::new(move |update| {
        if let Update::Heartbeat(it) = update
            && shown.members.read_untracked().contains(&it.to)
        {
            received.write_value().insert(it.to, *it);
        }
    }));
    let rounds_left = StoredValue::new(0);
    let run = move || async move {
        // Other pages may have asked for these long ago.
        received.write_value().clear();
        let mut last_commit = None;
        while rounds_left.get_value() > 0 {
            // The messages of writes hide the heartbeats, whose animation would still cost its time.
            let commit = shown
                .live
                .status
                .with_untracked(|status| status.nodes.iter().map(|node| node.commit).max());
            let is_quiet = last_commit
                .replace(commit)
                .is_none_or(|last| last == commit);
            let is_wanted =
                is_quiet && untrack(|| shown.wants_heartbeats()) && !prefers_reduced_motion();
            if is_wanted {
                control.nodes.sample_heartbeats();
            }
            TimeoutFuture::new(ANSWER_MS).await;
            let all = std::mem::take(&mut *received.write_value()).into_values();
            shown.begin_round(all.filter(|_| is_wanted).collect());
            TimeoutFuture::new(MOTION_MS).await;
            *rounds_left.write_value() -= 1;
        }
        shown.begin_round(Vec::new());
    };
    let wake = move || {
        if std::mem::replace(&mut *rounds_left.write_value(), ROUNDS) == 0 {
            spawn_local(run());
        }
    };
    Effect::new(move |_| {
        if shown.is_visible.get() {
            wake()
        }
    });
    for event in ["pointermove", "pointerdown", "keydown"] {
        window_event_listener_untyped(event, move |_| wake());
    }
}
