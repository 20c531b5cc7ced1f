//! The console's calls for the page as a whole: saved runs, links to it, and its reset.

use super::Api;
use super::results::{done, file, plain};
use model::ApiError;

pub fn install(api: &Api) {
    api.add("reset", |me, args| async move {
        args.check_names(0, &["confirm"])?;
        match args.flag(0, "confirm")? {
            Some(true) => plain(&me.reset.delete_all().await?),
            // Without confirmation, only list what would be deleted.
            _ => plain(&me.reset.kept().await?),
        }
    });
    api.add(
        "exportRun",
        |me, _| async move { file(me.runs.export().await?) },
    );
    api.add("openRun", |me, args| async move {
        done(me.runs.open(&args.blob(0, "file")?).await)
    });
    api.add("closeRun", |me, _| async move { done(me.runs.close()) });
    api.add("shareLink", |me, args| async move {
        args.check_names(0, &["experiment"])?;
        let experiment = args.option(0, "experiment")?;
        let name = match experiment.is_undefined() {
            true => None,
            false => Some(experiment.as_string().ok_or_else(|| {
                ApiError::bad_argument("experiment must be the name of an experiment.")
            })?),
        };
        Ok(me.kind.link(name.as_deref()).await?.into())
    });
}
