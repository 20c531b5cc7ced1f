//! Proposes the name of a cluster that is restored from a backup.

use model::settings::cluster_name;

/// A valid name that isn't `taken`. It comes from the cluster in the backup's file name, or else from the `open` cluster.
pub fn proposed_name(file_name: &str, open: &str, taken: &[String]) -> String {
    let origin = cluster_in(file_name).unwrap_or(open);
    let numbered = (2..taken.len() + 2).map(|number| format!("-restored-{number}"));
    let endings = std::iter::once("-restored".to_owned()).chain(numbered);
    let mut names = endings.filter_map(|ending| with_ending(origin, &ending));
    names.find(|name| !taken.contains(name)).unwrap_or_default()
}

/// The cluster in `tabraft-<cluster>-<index>.tbrf`.
fn cluster_in(file_name: &str) -> Option<&str> {
    let (cluster, _index) = file_name.strip_prefix("tabraft-")?.rsplit_once('-')?;
    cluster_name(cluster).is_ok().then_some(cluster)
}

/// Shortens `origin` as far as the ending needs it.
fn with_ending(origin: &str, ending: &str) -> Option<String> {
    let mut beginnings = (0..=origin.len()).rev().filter_map(|end| origin.get(..end));
    beginnings.find_map(|beginning| cluster_name(&format!("{beginning}{ending}")).ok())
}

#[test]
fn the_name_is_valid_and_free_and_comes_from_the_file() {
    let file = "tabraft-my-lab-17 (1).tbrf";
    assert_eq!(proposed_name(file, "demo", &[]), "my-lab-restored");
    let taken = ["my-lab-restored".to_owned()];
    assert_eq!(proposed_name(file, "demo", &taken), "my-lab-restored-2");
    assert_eq!(
        proposed_name("tabraft-ä-1.tbrf", "demo", &[]),
        "demo-restored"
    );
    let long = proposed_name("", &"x".repeat(64), &[]);
    assert_eq!(long, "x".repeat(55) + "-restored");
}
