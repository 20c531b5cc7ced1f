//! Records which clusters were created by the link to a lesson. `www/experiments/own.js` lets a lesson ruin only those.

use crate::error::warn_if_failed;
use crate::state::PageState;
use browser::web_storage;
use model::protocol::storage_keys::local;
use storage::registry;

/// How the names begin that links to lessons give their clusters, as `OWN` in `own.js` says.
const PREFIX: &str = "try-";

/// Whether lessons use this cluster, so that it isn't the one to which they lead back. Earlier builds didn't record who had
/// created the clusters of the course, so their names count, too.
pub fn is_for_lessons(cluster: &str) -> bool {
    let creator = web_storage::local().map(|storage| storage.get_item(&local::creator(cluster)));
    matches!(creator, Some(Ok(Some(_))))
        || cluster.starts_with(PREFIX) && cluster.ends_with("-lesson")
}

/// Call this before the cluster is opened. An existing cluster never becomes a lesson's.
pub(crate) async fn note_if_new(page: &PageState) {
    if page.name.starts_with(PREFIX) && matches!(registry::find(&page.name).await, Ok(None)) {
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
