//! Generates the message types of the `raft` crate without protoc.
//!
//! raft-proto's build script calls `protobuf-build`, which runs protoc 3 and brings none for Apple silicon. This crate takes
//! its place, and parses `eraftpb.proto` in Rust. It offers only what that script uses.

#[cfg(feature = "prost-codec")]
mod prost_codec;
mod protobuf_codec;

use std::path::{Path, PathBuf};
use std::{env, fs, io};

#[derive(Default)]
pub struct Builder {
    folder: PathBuf,
}

impl Builder {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn search_dir_for_protos(&mut self, folder: &str) -> &mut Self {
        self.folder = folder.into();
        self
    }

    /// The parser contains all files that raft-proto imports.
    pub fn includes<T>(&mut self, _folders: &[T]) -> &mut Self {
        self
    }

    /// See [`Builder::includes`].
    pub fn include_google_protos(&mut self) -> &mut Self {
        self
    }

    /// Writes `protos/mod.rs` into Cargo's `OUT_DIR`.
    ///
    /// # Panics
    /// If that fails, which fails the build.
    pub fn generate(&self) {
        if let Err(error) = generate(&self.folder) {
            panic!("tabraft's protobuf-build can't generate raft-proto's messages: {error}");
        }
    }
}

fn generate(folder: &Path) -> io::Result<()> {
    let out = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR isn't set"))?;
    let out = Path::new(&out).join("protos");
    fs::create_dir_all(&out)?;
    let proto = folder.join("eraftpb.proto");
    // One build may use both codecs, so ask for the feature of the crate whose script this is.
    #[cfg(feature = "prost-codec")]
    if env::var_os("CARGO_FEATURE_PROST_CODEC").is_some() {
        return prost_codec::generate(folder, &proto, &out);
    }
    protobuf_codec::generate(folder, &proto, &out)
}
