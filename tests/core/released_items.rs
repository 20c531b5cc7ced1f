//! Uses the public items of every released build: paths, signatures, fields, variants and traits. If a change would
//! break code that was written against one of them, this doesn't compile.
//!
//! `tests/released/list_items.rs` makes the lists. Each has what its build added. `cargo-semver-checks` would need those
//! builds' sources, which a shallow clone lacks. The few lines that are commented out name all fields or variants of a
//! type to which a later release has added some.

#![allow(warnings, clippy::all, reason = "it is enough that this compiles")]

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::error::Error;
use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::ops::{Deref, Range, RangeInclusive};
use std::rc::Rc;
use std::sync::Arc;

use bytes::Bytes;
use fastrand::Rng;
use raft::eraftpb::*;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tabraft::*;

macro_rules! field {
    ($owner:ty, $variant:path, $name:tt: $type:ty) => {
        fn f<'a>(owner: $owner) {
            if let $variant { $name: field, .. } = owner {
                let _: $type = field;
            }
        }
    };
}

macro_rules! builds {
    ($($build:literal),+) => {
        const BUILDS: &[&str] = &[$($build),+];
        $(const _: () = include!(concat!("../released/", $build, "/items.rs"));)+
    };
}

builds!(
    "7ddb2b2", "f323a4e", "b642cb9", "da49d11", "a052a21", "5f1023e", "5eae2e7", "75f1750",
    "7d3f1b4", "e73ef3f"
);

#[test]
fn every_released_build_is_included() {
    let folder = crate::workspace().join("tests/released");
    for entry in folder.read_dir().expect("there are no released builds") {
        let path = entry.expect("an unreadable folder").path();
        let is_included = BUILDS.iter().any(|build| path.ends_with(build));
        assert!(is_included || path.is_file(), "add {path:?} to `builds!`");
    }
}
