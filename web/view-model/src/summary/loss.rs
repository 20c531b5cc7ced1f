//! Says what is lost if new nodes continue with the rest of the data, and which backups can be saved before a loss.

use crate::text::figures::{count, grouped};
use model::archive::ARCHIVE;
use model::{Code, DiskData, Rest, Status, label};

/// The question in a simulated cluster, which can't give old data to new nodes.
pub const IN_SIMULATION: &str =
    "Start a new simulation with empty nodes? This one and all its writes are lost for good.";

/// The question before new nodes replace all old ones.
pub fn question(rest: &Rest, status: &Status) -> String {
    let Some(best) = rest.best else {
        return "Start empty nodes? Nothing can be read from any disk, so all writes are lost for good.".to_owned();
    };
    let members = status.nodes.iter().filter(|node| node.member);
    let known_loss = match members.map(|node| node.commit).max() {
        Some(commit) if commit > best.index => format!(
            " The log was committed up to index {}, so committed entries are missing.",
            grouped(commit)
        ),
        _ => String::new(),
    };
    format!(
        "Continue with {}, as of index {}?{known_loss} Acknowledged writes that it lacks are lost for good. Uncommitted and \
         discarded writes can return.",
        DiskData::name_of(best.node),
        grouped(best.index)
    )
}

/// One line for each member's disk, and for the archive if it has any data.
pub fn lines(rest: &Rest, status: &Status) -> Vec<String> {
    let on_disk = |id: u64| rest.disks.iter().find(|disk| disk.node == id);
    let of_node = |id| match on_disk(id) {
        Some(disk) => format!("Node {id} has {}", contents(disk)),
        None => format!("Node {id} has no data that can be read."),
    };
    let of_archive = on_disk(ARCHIVE).map(|disk| format!("The archive has {}", contents(disk)));
    let members = status.ids(|node| node.member).into_iter();
    members.map(of_node).chain(of_archive).collect()
}

fn contents(disk: &DiskData) -> String {
    let cut = if disk.is_cut {
        " Damage may hide later writes."
    } else {
        ""
    };
    let keys = count(disk.keys, "key", "keys");
    format!("{keys}, as of index {}.{cut}", grouped(disk.index))
}

/// Where a backup comes from.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Source {
    /// The leader's state, which a majority confirms.
    Cluster,
    /// The disk of a node, or the [`ARCHIVE`].
    Disk(u64),
}

impl Source {
    /// The whole cluster if it works, and otherwise each disk that isn't known to be empty.
    pub fn all(status: &Status, has_archive: bool) -> Vec<Self> {
        if status.leader != 0 && status.has_working_majority() {
            return vec![Self::Cluster];
        }
        let nodes = status.ids(|node| node.member && node.problem_code != Some(Code::Forgotten));
        let disks = nodes.into_iter().chain(has_archive.then_some(ARCHIVE));
        disks.map(Self::Disk).collect()
    }

    /// The label of the button that saves it.
    pub fn label(self) -> String {
        match self {
            Self::Cluster => label!(save_backup).to_owned(),
            Self::Disk(id) => format!("Save {}", DiskData::name_of(id)),
        }
    }
}
