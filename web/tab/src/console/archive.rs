//! The console's calls for the archive. `readDisk`, `corrupt` and `wipe` also take it in place of a node.

use model::archive::RestoreStep;

use super::Api;
use super::results::{done, number, object, plain};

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
    api.add_for_nodes("breakArchive", |me, _| async move {
        done(me.archive.set_broken(true).await)
    });
    api.add_for_nodes("repairArchive", |me, _| async move {
        done(me.archive.set_broken(false).await)
    });
    api.add_for_nodes("restoreFromArchive", |me, args| async move {
        args.check_names(0, &["until"])?;
        let status = me
            .restore_from_archive(
                args.choice(0, "until", &STEPS)?
                    .unwrap_or(RestoreStep::Start),
            )
            .await?;
        object(&[
            ("nodes", plain(&status.nodes)?),
            ("index", number(status.index)),
            ("keys", number(status.data.keys)),
        ])
    });
}
