//! A node skips a command that it can't decode, and goes on with the wrong data. So a build with other commands or results needs
//! new versions of all frames that contain them. An older build then refuses the whole frame.

use tabraft::check::journal::hash;
use tabraft::frame::Kind;
use tabraft::kv::store::StoreImage;
use tabraft::kv::{Applied, Command};

use super::shape::shape;

/// Each version of a frame, with the fingerprint of the commands and results in it. Change a row only after renaming a field or a
/// variant. For any other change, raise the version, and add a row.
const VERSIONS: &[(Kind, u8, u32)] = &[
    (Kind::Record, 2, 0xa68c20a4),
    (Kind::Snapshot, 1, 0xacda7c84),
    (Kind::Backup, 1, 0xacda7c84),
    (Kind::Backup, 2, 0xacda7c84),
    (Kind::Envelope, 3, 0x487439fc),
];

fn fingerprint(lines: &[String]) -> u32 {
    hash(&lines.join("\n")) as u32
}

#[test]
fn changed_commands_and_results_have_new_frame_versions() {
    let commands = shape::<Command>("");
    let results = shape::<Applied>("");
    // The state includes the results that its sessions remember.
    let state = shape::<StoreImage>("");
    let contents = [
        (Kind::Record, commands.clone()),
        (Kind::Snapshot, state.clone()),
        (Kind::Backup, state),
        (Kind::Envelope, [commands, results].concat()),
    ];
    let mut advice = Vec::new();
    for (kind, lines) in contents {
        let found = fingerprint(&lines);
        let versions = VERSIONS.iter().filter(|row| row.0 == kind);
        let &(_, newest, known) = versions.max_by_key(|row| row.1).unwrap();
        if (newest, known) != (kind.version(), found) {
            let next = newest + 1;
            advice.push(format!(
                "- Give Kind::{kind:?} version {next}, and add (Kind::{kind:?}, {next}, {found:#010x}) to VERSIONS."
            ));
        }
    }
    assert!(
        advice.is_empty(),
        "The encoding of commands or results has changed, so older builds must refuse the frames that contain them.\n{}\n\
         The versions are in src/frame.rs. Let `Kind::reads` accept the older versions of stored frames, as docs/storage.md describes.",
        advice.join("\n")
    );
}
