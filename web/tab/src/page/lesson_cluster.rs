//! Records which clusters were created by the link to a lesson. `www/experiments/own.js` lets a lesson ruin only those.
//! A link that repeats an experiment gets such a cluster, too, which is deleted later, unless the visitor writes in it.

use super::clusters;
use crate::error::warn_if_failed;
use crate::state::PageState;
use browser::random::random_number;
use browser::web_storage;
use model::protocol::storage_keys::local;
use storage::registry;

/// How the names begin that links to lessons give their clusters, as `OWN` in `own.js` says.
const PREFIX: &str = "try-";
/// The creator of the temporary clusters. No experiment's id has a space.
const REPEATED: &str = "repeated link";

/// Returns the name of a cluster that doesn't exist yet, and records it as temporary.
pub(crate) fn new_temporary() -> String {
    let name = format!("{PREFIX}{:016x}", random_number());
    set_creator(&name, Some(REPEATED));
    name
}

pub(crate) fn is_temporary(cluster: &str) -> bool {
    cluster.starts_with(PREFIX) && creator(cluster).as_deref() == Some(REPEATED)
}

/// Makes a temporary cluster the visitor's, so that only a press deletes it.
pub(crate) fn keep(cluster: &str) {
    if is_temporary(cluster) {
        set_creator(cluster, None);
    }
}

/// Deletes the temporary clusters that no tab has open.
pub(crate) async fn delete_temporary(except: &str) {
    for (name, _) in clusters::list().await.unwrap_or_default() {
        if name != except && is_temporary(&name) {
            // It stays if it is open, or if the browser refuses. The next link tries again.
            _ = clusters::delete(&name).await;
        }
    }
}

fn creator(cluster: &str) -> Option<String> {
    web_storage::local()?
        .get_item(&local::creator(cluster))
        .ok()?
}

/// Whether lessons use this cluster, so that it isn't the one to which they lead back. Earlier builds didn't record who had
/// created the clusters of the course, so their names count, too.
pub fn is_for_lessons(cluster: &str) -> bool {
    creator(cluster).is_some() || cluster.starts_with(PREFIX) && cluster.ends_with("-lesson")
}

/// Call this before the cluster is opened. An existing cluster never becomes a lesson's.
pub(crate) async fn note_if_new(page: &PageState) {
    if page.name.starts_with(PREFIX)
        && !is_temporary(&page.name)
        && matches!(registry::find(&page.name).await, Ok(None))
    {
        set_creator(&page.name, linked_experiment(page).as_deref());
    }
}

/// `None` makes the cluster the visitor's.
pub(crate) fn set_creator(cluster: &str, experiment: Option<&str>) {
    let (Some(storage), key) = (web_storage::local(), local::creator(cluster)) else {
        return;
    };
    let stored = match experiment {
        Some(id) => storage.set_item(&key, id),
        None => storage.remove_item(&key),
    };
    warn_if_failed("record who has created a cluster", stored);
}

/// The experiment in the page's URL, if that URL has the form that `www/experiments/index.js` gives links to lessons.
fn linked_experiment(page: &PageState) -> Option<String> {
    let id = page.settings().experiment?;
    page.name
        .starts_with(&format!("{PREFIX}{id}-"))
        .then_some(id)
}
