//! Says what a reset will delete, and what came of it.

use std::collections::BTreeMap;

use crate::text::figures;
use model::api::reset::{Deleted, Kept, Stage};
use model::protocol::names::{OURS, ROTATION_DATABASE};
use model::protocol::storage_keys::local;

/// What will be lost, line by line.
pub fn lines(kept: &Kept) -> Vec<String> {
    let mut lines = clusters(&kept.databases);
    let is_progress = |key: &String| local::is_progress(key);
    let is_row = |key: &String| local::is_row(key);
    let is_run = |key: &String| local::is_kept_run(key);
    for (is_there, line) in [
        (
            kept.stored.iter().any(is_progress),
            "Your progress in the course.",
        ),
        (kept.stored.iter().any(is_row), "Your measurements."),
        (
            kept.stored.iter().any(is_run),
            "The runs of your experiments.",
        ),
        (
            kept.stored
                .iter()
                .any(|key| !is_progress(key) && !is_row(key) && !is_run(key)),
            "Your settings.",
        ),
        (!kept.caches.is_empty(), "The offline copy of the page."),
    ] {
        lines.extend(is_there.then(|| line.to_owned()));
    }
    if lines.is_empty() {
        lines.push("Nothing: tabraft has stored nothing here.".to_owned());
    }
    lines.extend(kept.bytes.map(|bytes| {
        format!(
            "About {} in total, with all other data of this site.",
            figures::bytes(bytes as u64)
        )
    }));
    lines.extend(match kept.other_tabs {
        0 => None,
        1 => Some("One other tab of this site will stop, with its nodes.".to_owned()),
        n => Some(format!(
            "{n} other tabs of this site will stop, with their nodes."
        )),
    });
    lines
}

/// The databases, grouped by cluster.
fn clusters(databases: &[String]) -> Vec<String> {
    let mut nodes = BTreeMap::<&str, Vec<&str>>::new();
    let mut others = Vec::new();
    for name in databases {
        let Some(rest) = name.strip_prefix(OURS) else {
            others.push(match name.as_str() {
                ROTATION_DATABASE => "An empty database.".to_owned(),
                other => format!("The database {other}."),
            });
            continue;
        };
        match rest.split_once(':') {
            Some((cluster, node)) => nodes.entry(cluster).or_default().push(node),
            None => _ = nodes.entry(rest).or_default(),
        }
    }
    let words = nodes.into_iter().map(|(cluster, mut nodes)| {
        let has_archive = nodes.extract_if(.., |name| *name == "archive").count() > 0;
        let rest = if has_archive {
            "its list of nodes, its archive"
        } else {
            "its list of nodes"
        };
        match nodes.as_slice() {
            [] => format!("Cluster {cluster}: {rest}."),
            [node] => format!("Cluster {cluster}: {rest}, and all that node {node} stored."),
            nodes => format!(
                "Cluster {cluster}: {rest}, and all that nodes {} stored.",
                nodes.join(", ")
            ),
        }
    });
    words.chain(others).collect()
}

pub fn head(stage: &Stage) -> &'static str {
    match stage {
        Stage::Begun => "Everything is being deleted.",
        Stage::Over(deleted) if deleted.left.is_empty() => "Everything was reset.",
        Stage::Over(_) => "Not everything was deleted.",
        Stage::GivenUp(_) => "Nothing was deleted.",
        Stage::CutShort => "The reset was interrupted.",
    }
}

pub fn more(stage: &Stage) -> String {
    match stage {
        Stage::Begun => "The nodes in all tabs were stopped.".to_owned(),
        Stage::Over(deleted) => {
            if deleted.left.is_empty() {
                format!("{} This page no longer hosts any nodes.", counts(deleted))
            } else {
                format!("{} {}", counts(deleted), deleted.left_in_words())
            }
        }
        Stage::GivenUp(why) => format!("{why} The nodes in the other tabs were stopped."),
        Stage::CutShort => {
            "The tab that started it closed too early. Reload the page, and repeat the reset."
                .to_owned()
        }
    }
}

fn counts(deleted: &Deleted) -> String {
    let count = |n: usize, one: &str, many: &str| figures::count(n as u64, one, many);
    format!(
        "Deleted: {}, {}, {}.",
        count(deleted.databases.len(), "database", "databases"),
        count(deleted.stored.len(), "stored setting", "stored settings"),
        count(deleted.caches.len(), "offline copy", "offline copies"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::api::reset::Left;

    fn texts(all: &[&str]) -> Vec<String> {
        all.iter().map(|text| (*text).to_owned()).collect()
    }

    #[test]
    fn what_will_be_lost_is_named() {
        let kept = Kept {
            databases: texts(&[
                "tabraft:a",
                "tabraft:a:1",
                "tabraft:a:2",
                "tabraft:b",
                "tabraft:b:archive",
                "tabraft-rotation",
            ]),
            stored: texts(&[
                "tabraft:a:identity",
                "tabraft.story.raft",
                "tabraft.puzzle.first",
            ]),
            caches: texts(&["tabraft http://x/ 12ab"]),
            bytes: Some(12_000_000.0),
            other_tabs: 2,
        };
        let wanted = [
            "Cluster a: its list of nodes, and all that nodes 1, 2 stored.",
            "Cluster b: its list of nodes, its archive.",
            "An empty database.",
            "Your progress in the course.",
            "Your settings.",
            "The offline copy of the page.",
            "About 12.0 MB in total, with all other data of this site.",
            "2 other tabs of this site will stop, with their nodes.",
        ];
        assert_eq!(lines(&kept), wanted);
        assert_eq!(
            lines(&Kept::default()),
            ["Nothing: tabraft has stored nothing here."]
        );
    }

    #[test]
    fn what_is_half_done_is_not_called_done() {
        let mut deleted = Deleted {
            databases: texts(&["tabraft:a"]),
            ..Deleted::default()
        };
        assert_eq!(head(&Stage::Over(deleted.clone())), "Everything was reset.");
        deleted.left.push(Left {
            name: "tabraft:a:1".to_owned(),
            reason: "A tab keeps it.".to_owned(),
        });
        let stage = Stage::Over(deleted);
        assert_eq!(head(&stage), "Not everything was deleted.");
        let said = more(&stage);
        assert!(
            said.contains("Deleted: 1 database,") && said.contains("tabraft:a:1: A tab keeps it.")
        );
    }
}
