//! The console's calls for nodes, their links and their disks.

use super::Api;
use super::results::{done, plain};
use model::archive::ARCHIVE;
use model::{ApiError, FaultyLink, Place, Stored};

const CRASH: &[&str] = &["wipe"];
const CORRUPT: &[&str] = &["what", "where"];

pub fn install(api: &Api) {
    api.add_for_nodes("start", |me, args| async move {
        done(me.nodes.start(args.node(0, "id")?).await)
    });
    api.add_for_nodes("stop", |me, args| async move {
        done(me.nodes.stop(args.node(0, "id")?).await)
    });
    api.add_for_nodes("crash", |me, args| async move {
        let id = args.node(0, "id")?;
        // `ids.map(tabraft.crash)` passes a number here.
        if args.0.get(1).is_object() {
            args.check_names(1, CRASH)?;
            if args.flag(1, "wipe")? == Some(true) {
                return done(me.members.crash_and_wipe(id).await);
            }
        }
        done(me.nodes.crash(id).await)
    });
    api.add_for_nodes("pause", |me, args| async move {
        let ms = match args.0.get(1) {
            none if none.is_undefined() => None,
            ms => {
                let ms = ms.as_f64().filter(|ms| (0.0..=86_400_000.0).contains(ms));
                let wrong = || ApiError::bad_argument("ms must be a number from 0 to 86,400,000.");
                Some(ms.ok_or_else(wrong)?)
            }
        };
        done(me.nodes.pause(args.node(0, "id")?, ms).await)
    });
    api.add_for_nodes("resume", |me, args| async move {
        done(me.nodes.resume(args.node(0, "id")?).await)
    });
    api.add_for_nodes("openTab", |me, args| async move {
        done(me.nodes.open_tab(args.node(0, "id")?).await)
    });
    api.add_for_nodes("closeTab", |me, args| async move {
        done(me.nodes.close_tab(args.node(0, "id")?).await)
    });
    api.add_for_nodes("partition", |me, args| async move {
        done(me.links.partition(args.groups(0)?).await)
    });
    api.add_for_nodes("flap", |me, args| async move {
        done(me.links.flap(args.node(0, "id")?, args.flapping(1)?).await)
    });
    api.add_for_nodes("heal", |me, _| async move { done(me.links.heal().await) });
    let kind = api.cluster.kind;
    api.add_for_nodes("links", move |_, _| async move { plain(&kind.faults()) });
    api.add_for_nodes("link", |me, args| async move {
        let (from, to) = (args.node(0, "from")?, args.node(1, "to")?);
        let fault = args.fault(2)?;
        done(me.links.set(vec![FaultyLink { from, to, fault }]).await)
    });
    api.add_for_nodes("disk", |me, args| async move {
        let id = args.node(0, "id")?;
        done(me.disks.set_fault(id, args.disk_fault(1)?).await)
    });
    api.add_for_nodes("readDisk", |me, args| async move {
        let id = args.disk(0)?;
        plain(&me.disks.read(id, args.disk_query(1)?).await?)
    });
    api.add_for_nodes("wipe", |me, args| async move {
        done(match args.disk(0)? {
            ARCHIVE => me.archive.wipe().await,
            id => me.members.wipe(id).await,
        })
    });
    api.add_for_nodes("corrupt", |me, args| async move {
        let id = args.disk(0)?;
        args.check_names(1, CORRUPT)?;
        let what = args.choice(
            1,
            "what",
            &[("wal", Stored::Wal), ("snapshot", Stored::Snapshot)],
        )?;
        let place = args.choice(
            1,
            "where",
            &[("last", Place::Last), ("middle", Place::Middle)],
        )?;
        let what = what.unwrap_or(Stored::Wal);
        done(
            me.disks
                .corrupt(id, what, place.unwrap_or(Place::Last))
                .await,
        )
    });
    api.add_for_nodes("configure", |me, args| async move {
        done(me.settings.configure(args.change(0)?).await)
    });
}
