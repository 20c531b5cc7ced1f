//! The console's calls for the archive. `readDisk`, `corrupt` and `wipe` also take it in place of a node.

use model::archive::RestoreStep;
use model::{Actor, ApiError, ClusterAction};

use super::Api;
use super::results::{number, object, plain};
use crate::control::act::Answer;

const STEPS: [(&str, RestoreStep); 4] = [
    ("shut-out", RestoreStep::ShutOut),
    ("snapshot", RestoreStep::Snapshot),
    ("wal", RestoreStep::Wal),
    ("start", RestoreStep::Start),
];

pub fn install(api: &Api) {
    api.add_for_nodes("archive", |me, _| async move {
        plain(&me.archive.verified_status().await?)
    });
    api.add_action("breakArchive", |_| Ok(ClusterAction::BreakArchive));
    api.add_action("repairArchive", |_| Ok(ClusterAction::RepairArchive));
    api.add_for_nodes("restoreFromArchive", |me, args| async move {
        args.check_names(0, &["until"])?;
        let until = args
            .choice(0, "until", &STEPS)?
            .unwrap_or(RestoreStep::Start);
        let Answer::Restored(status) = me.act(Actor::Script, ClusterAction::Restore(until)).await?
        else {
            return Err(ApiError::wrong_answer());
        };
        object(&[
            ("nodes", plain(&status.nodes)?),
            ("index", number(status.index)),
            ("keys", number(status.data.keys)),
        ])
    });
}
