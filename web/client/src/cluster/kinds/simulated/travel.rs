//! What the page does when a simulated cluster goes to another moment: it forgets what hasn't happened yet.

use crate::cluster::nodes::Nodes;
use browser::clock;
use model::merged;
use model::settings::Settings;
use model::simulated::{Jump, PLACE};
use model::{ApiError, Code, Update};
use storage::registry::ClusterRecord;
use storage::registry::record::keep_unstored;

/// Why calls fail that were waiting.
const JUMPED: &str =
    "The simulated cluster went to another moment, where this call was never made.";

impl Nodes {
    pub(super) fn on_jump(&self, jump: Jump) {
        let (Some(simulation), Some(joined)) = (self.simulation_if_any(), self.0.joined.get())
        else {
            return;
        };
        let unix_ms = |ms: f64| simulation.began_ms + ms;
        clock::set_cluster_ms(unix_ms(jump.ms));
        joined
            .requests
            .abandon(&ApiError::new(Code::Jumped, JUMPED));
        self.forget_history();
        let record = record_of(joined.identity, &jump);
        keep_unstored(record.clone());
        self.forget_events_after(unix_ms(jump.keeps_ms));
        let past = {
            let mut view = self.0.view.borrow_mut();
            view.forget_nodes();
            view.set_record(record);
            let stamp = merged::stamp(clock::wall_ms(), view.links.newest(), &joined.tabs.tab);
            view.links.set_all(&stamp, jump.links.iter().copied());
            let mut past = Vec::new();
            for (ms, statuses) in jump.past {
                view.set_running(statuses.iter().map(|it| it.id).collect());
                for status in statuses {
                    view.hear(PLACE.to_owned(), status);
                }
                past.push((unix_ms(ms), view.status(|_| false)));
            }
            for status in jump.ended {
                view.hear(PLACE.to_owned(), status);
            }
            // They report at once.
            let running = jump.nodes.iter().filter(|id| !jump.down.contains(id));
            view.set_running(running.copied().collect());
            past
        };
        self.adopt(&self.settings().with_live(jump.live));
        self.tell(Update::Jumped {
            keeps_ms: unix_ms(jump.keeps_ms),
            past,
        });
        self.tell(Update::Faults);
        self.tell(Update::Judged);
        self.tell(Update::Status);
    }

    fn adopt(&self, settings: &Settings) {
        let mut changed = self.changed().borrow_mut();
        let adopted = changed.adopt(clock::wall_ms(), settings, self.named_settings());
        drop(changed);
        if let Err(wanted) = adopted {
            self.notice(format!(
                "The settings of this moment were ignored: {wanted}."
            ));
        }
    }
}

/// The record of the cluster at that moment.
fn record_of(identity: u64, jump: &Jump) -> ClusterRecord {
    let mut record = ClusterRecord::new(identity, 0, false);
    record.complete = true;
    let is_removed = |id: &&u64| jump.removed.contains(id);
    record.removed = jump.removed.clone();
    record.members = jump
        .nodes
        .iter()
        .filter(|id| !is_removed(id))
        .copied()
        .collect();
    record.stopped = jump
        .down
        .iter()
        .filter(|id| !is_removed(id))
        .copied()
        .collect();
    record.next_id = jump.nodes.iter().max().map_or(1, |id| id + 1);
    record
}
