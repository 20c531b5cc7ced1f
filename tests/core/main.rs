//! The native tests of the core. They are one program, because each program would compile and link much of the core
//! again. `cargo test reads::` runs one module.

mod advisories;
mod availability;
mod browser_cases;
mod crash_points;
mod discovery;
mod docs;
mod edn;
mod frame_versions;
mod fuzz_corpus;
mod hostile_bytes;
mod imports;
mod inside;
mod journal;
mod labels;
mod licences;
mod limits;
mod linear;
mod mem_storage;
mod paper;
mod protocol;
mod raftexample;
mod reads;
mod relapses;
mod released;
mod remains;
mod replay;
mod room;
mod saving_work;
mod steer;
mod transcripts;
mod two_replicas;
mod versions;
mod wal_format;

use std::path::Path;

/// The workspace's root folder.
fn workspace() -> &'static Path {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    package.ancestors().nth(2).expect("no workspace")
}
