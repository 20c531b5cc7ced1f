//! The console's calls for nodes, their links and their disks.

use super::Api;
use super::arguments::Arguments;
use super::results::plain;
use model::archive::ARCHIVE;
use model::{ApiError, ClusterAction, Place, Stored};

const CRASH: &[&str] = &["wipe"];
const CORRUPT: &[&str] = &["what", "where"];

pub fn install(api: &Api) {
    api.add_action("start", |args| {
        Ok(ClusterAction::StartHere(args.node(0, "id")?))
    });
    api.add_action("stop", |args| {
        Ok(ClusterAction::ShutDown(args.node(0, "id")?))
    });
    api.add_action("crash", crash);
    api.add_action("pause", pause);
    api.add_action("resume", |args| {
        Ok(ClusterAction::Resume(args.node(0, "id")?))
    });
    api.add_action("openTab", |args| {
        Ok(ClusterAction::MoveToTab(args.node(0, "id")?))
    });
    api.add_action("closeTab", |args| {
        Ok(ClusterAction::CloseTab(args.node(0, "id")?))
    });
    api.add_action("partition", |args| {
        Ok(ClusterAction::Partition(args.groups(0)?))
    });
    api.add_action("flap", |args| {
        let (node, flapping) = (args.node(0, "id")?, args.flapping(1)?);
        Ok(ClusterAction::Flap { node, flapping })
    });
    api.add_action("heal", |_| Ok(ClusterAction::HealAll));
    let kind = api.cluster.kind;
    api.add_for_nodes("links", move |_, _| async move { plain(&kind.faults()) });
    api.add_action("link", |args| {
        let direction = (args.node(0, "from")?, args.node(1, "to")?);
        Ok(ClusterAction::links([direction], args.fault(2)?))
    });
    api.add_action("disk", |args| {
        Ok(ClusterAction::disk(
            args.node(0, "id")?,
            args.disk_fault(1)?,
        ))
    });
    api.add_for_nodes("readDisk", |me, args| async move {
        let id = args.disk(0)?;
        plain(&me.disks.read(id, args.disk_query(1)?).await?)
    });
    api.add_action("wipe", |args| {
        Ok(match args.disk(0)? {
            ARCHIVE => ClusterAction::WipeArchive,
            id => ClusterAction::WipeIfDown(id),
        })
    });
    api.add_action("corrupt", corrupt);
    api.add_action("configure", |args| {
        Ok(ClusterAction::Configure(args.change(0)?))
    });
}

fn crash(args: &Arguments) -> Result<ClusterAction, ApiError> {
    let id = args.node(0, "id")?;
    // `ids.map(tabraft.crash)` passes a number here.
    if args.0.get(1).is_object() {
        args.check_names(1, CRASH)?;
        if args.flag(1, "wipe")? == Some(true) {
            return Ok(ClusterAction::Wipe(id));
        }
    }
    Ok(ClusterAction::Crash(id))
}

fn pause(args: &Arguments) -> Result<ClusterAction, ApiError> {
    let ms = match args.0.get(1) {
        none if none.is_undefined() => None,
        ms => {
            let ms = ms.as_f64().filter(|ms| (0.0..=86_400_000.0).contains(ms));
            let wrong = || ApiError::bad_argument("ms must be a number from 0 to 86,400,000.");
            Some(ms.ok_or_else(wrong)?)
        }
    };
    let node = args.node(0, "id")?;
    Ok(ClusterAction::Pause { node, ms })
}

fn corrupt(args: &Arguments) -> Result<ClusterAction, ApiError> {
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
    Ok(ClusterAction::damage(
        id,
        what.unwrap_or(Stored::Wal),
        place.unwrap_or(Place::Last),
    ))
}
