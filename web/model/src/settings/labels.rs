//! What the page calls each setting, and how it explains it.

use super::Setting;

/// The name of each setting in the URL, its label, and its explanation.
const TABLE: [(&str, &str, &str); 20] = [
    (
        "cluster",
        "Cluster name",
        "Tabs that open the same name share one cluster.",
    ),
    (
        "nodes",
        "Number of nodes",
        "Applies only when a new cluster is created.",
    ),
    (
        "archive",
        "Archive",
        "If this is on, a new cluster keeps a shared copy of its committed log, so that new nodes can continue if all disks are lost.",
    ),
    (
        "durability",
        "Durability",
        "With strict, a write counts once it is flushed to disk. With relaxed, it counts earlier, so a power cut can undo it. Applies only when a new cluster is created.",
    ),
    ("rules", "Preset", ""),
    (
        "pre_vote",
        "Pre-vote",
        "A node checks that it could win before it starts an election.",
    ),
    (
        "check_quorum",
        "Check quorum",
        "A leader steps down when a majority stops answering. Without it, a cut-off leader keeps acting as one.",
    ),
    (
        "disk_handover",
        "Handover on a slow disk",
        "A leader whose disk write hangs for four election timeouts passes on the lead. Without it, writes wait for that disk.",
    ),
    (
        "succession",
        "Instant failover",
        "A follower is told that its leader crashed, so nobody waits for the election timeout.",
    ),
    (
        "salvage",
        "Read a crashed leader's disk",
        "A follower recovers the entries that the leader had stored but not yet sent.",
    ),
    // The explanations of these two depend on their values.
    ("revive", "Restart crashed nodes", ""),
    ("tick_ms", "Election timeout", ""),
    (
        "link_delay_ms",
        "One-way delay",
        "Added to Raft messages between nodes.",
    ),
    (
        "link_loss_pct",
        "Message loss",
        "The share of Raft messages that are lost.",
    ),
    (
        "snapshot_entries",
        "Take a snapshot after",
        "A node takes a snapshot when it has applied more entries than this since its last one. With many keys, the default grows up to 50,000.",
    ),
    (
        "snapshot_bytes",
        "Also take a snapshot after",
        "A node takes its snapshot earlier if the new entries are larger than this in total.",
    ),
    (
        "catchup_entries",
        "Keep for slow followers",
        "After a snapshot, the log keeps up to this many older entries. A follower that is further behind gets the whole snapshot.",
    ),
    (
        "sit_out_ticks",
        "Delay elections after a pause of",
        "After a pause this long, a follower waits another election timeout for its leader's messages before it starts an election.",
    ),
    (
        "step_down_ticks",
        "Step down after a pause of",
        "After a pause this long, a leader becomes a follower before it does anything else.",
    ),
    (
        "reopen_ticks",
        "Restart after a freeze of",
        "A node that the browser froze for this long, for example while the computer slept, restarts from its disk. Pausing a node yourself doesn't count.",
    ),
];

/// A setting's label and its explanation. The explanation is empty if it depends on the value.
pub fn row(setting: &Setting) -> (&'static str, &'static str) {
    let found = TABLE.iter().find(|(name, ..)| *name == setting.name);
    found.map_or((setting.name, ""), |(_, label, explanation)| {
        (*label, *explanation)
    })
}

pub fn label(setting: &Setting) -> &'static str {
    row(setting).0
}
