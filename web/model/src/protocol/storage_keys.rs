//! All keys of the browser's web storage. Released builds have written them, so none may change.
//!
//! Some more belong to the page's scripts: `tabraft:reloaded` and `tabraft:broken-files` to `loading.js`,
//! `tabraft:needs-server` and `tabraft.offline-copy/<folder>` to `offline.js`, and `tabraft.room/<code>` to `room/page.js`. The
//! last one holds a room's cluster name, which the device needs to delete that cluster's data after the room is reset.

pub fn is_ours(key: &str) -> bool {
    key.starts_with("tabraft:") || key.starts_with("tabraft.")
}

/// How the keys begin that are deleted with a cluster.
pub fn of_cluster(cluster: &str) -> String {
    format!("tabraft:{cluster}:")
}

/// The address to which lessons lead back. Both storages have it.
pub const HOME: &str = "tabraft.home";

/// How to continue or undo an experiment. `www/experiments` writes it to both storages.
pub fn experiment(cluster: &str) -> String {
    format!("tabraft.experiment/{cluster}")
}

/// Keys of `localStorage`.
pub mod local {
    use super::of_cluster;
    use crate::experiments::measure::row::RowId;
    use crate::experiments::repeat::visit::RunId;

    /// When the page last asked the browser to keep its data.
    pub const ASKED_TO_KEEP: &str = "tabraft.asked-to-keep";
    pub const SINGLE_KEYS: &str = "tabraft.single-keys";
    /// The lesson of the course that was opened last.
    pub const VISITED: &str = "tabraft.course.visited";
    const PASSED: &str = "tabraft.course.passed.";
    const ROW: &str = "tabraft.measurement/";
    const KEPT_RUN: &str = "tabraft.run/";
    const FINISHED: &str = "tabraft.finished.";
    const PUZZLE: &str = "tabraft.puzzle.";
    const STORY: &str = "tabraft.story.";

    pub fn identity(cluster: &str) -> String {
        of_cluster(cluster) + "identity"
    }

    pub fn settings(cluster: &str) -> String {
        of_cluster(cluster) + "settings"
    }

    /// The id of the experiment whose link has created the cluster. `www/experiments` reads it.
    pub fn creator(cluster: &str) -> String {
        of_cluster(cluster) + "creator"
    }

    /// The pairs that `www/experiments` has written.
    pub fn written(cluster: &str) -> String {
        format!("tabraft.written/{cluster}")
    }

    /// The experiment that the nodes' windows suggest now. Without this key, they suggest the first one.
    pub fn suggestion(cluster: &str) -> String {
        of_cluster(cluster) + "suggestion"
    }

    /// These keys sort by age.
    pub fn row((started_ms, place): RowId) -> String {
        format!("{ROW}{started_ms}.{place:03}")
    }

    pub fn is_row(key: &str) -> bool {
        key.starts_with(ROW)
    }

    pub fn kept_run(id: RunId) -> String {
        format!("{KEPT_RUN}{id}")
    }

    pub fn is_kept_run(key: &str) -> bool {
        key.starts_with(KEPT_RUN)
    }

    /// Is set once the visitor has gone on from this lesson of the course, even without finishing it.
    pub fn passed(lesson: &str) -> String {
        format!("{PASSED}{lesson}")
    }

    pub fn finished_experiment(id: &str) -> String {
        format!("{FINISHED}experiment.{id}")
    }

    pub fn finished_exercise(id: &str) -> String {
        format!("{FINISHED}exercise.{id}")
    }

    /// The player's fewest moves, once the puzzle is solved.
    pub fn puzzle_best(id: &str) -> String {
        format!("{PUZZLE}{id}")
    }

    pub fn puzzle_solution(id: &str) -> String {
        format!("{PUZZLE}{id}.solution")
    }

    /// How many steps of a story were read.
    pub fn story(id: &str) -> String {
        format!("{STORY}{id}")
    }

    /// Whether lessons write this key.
    pub fn is_progress(key: &str) -> bool {
        [VISITED, PASSED, FINISHED, PUZZLE, STORY]
            .iter()
            .any(|prefix| key.starts_with(prefix))
    }
}

/// Keys of `sessionStorage`, for a tab's own reload.
pub mod session {
    use super::of_cluster;

    /// Whether the diagram of messages is open.
    pub const MESSAGES: &str = "tabraft.messages";
    /// The runs of an experiment that the next page of this tab begins at once.
    pub const RUN_AGAIN: &str = "tabraft.run-again";
    /// This tab's visit of an experiment.
    pub const REPEATED: &str = "tabraft.repeated";

    /// The writes that had no answer when the page ended.
    pub fn open_writes(cluster: &str) -> String {
        of_cluster(cluster) + "open-writes"
    }

    pub fn hosted(cluster: &str) -> String {
        of_cluster(cluster) + "hosted"
    }

    /// When a node last left this tab for a window.
    pub fn departure(cluster: &str) -> String {
        of_cluster(cluster) + "departure"
    }

    pub fn links(cluster: &str) -> String {
        of_cluster(cluster) + "links"
    }

    pub fn error(cluster: &str) -> String {
        of_cluster(cluster) + "error"
    }

    /// What to say about the nodes that have replaced all old ones.
    pub fn notice(cluster: &str) -> String {
        of_cluster(cluster) + "notice"
    }

    /// What was typed into a field.
    pub fn draft(field: &str, subject: &str) -> String {
        format!("tabraft.draft.{field}.{subject}")
    }
}
