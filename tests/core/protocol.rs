//! Builds that disagree about a message must have different version numbers. Otherwise one of them drops the message, and
//! the other waits for an answer for ever.

mod commands;
mod shape;

use std::collections::BTreeSet;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use model::protocol::messages::{BUILD, FromWorker, TAB_PROTOCOL, TabEnvelope, ToWorker};
use model::recording::point::Point;
use serde::de::DeserializeOwned;
use tabraft::frame::{self, Kind};

/// Each version with the fingerprint of its messages. Never change a row: raise the version, and add one.
const TAB_PROTOCOLS: &[(u32, u32)] = &[
    (17, 0x56cce970),
    (18, 0xc282fb76),
    (19, 0xe0c73a8d),
    (20, 0xc8e726f7),
    (21, 0xe003de0a),
    (22, 0xfc8ea82f),
    (23, 0xfb5f7de3),
    (24, 0x2c47176a),
    (25, 0xc583d5a4),
    (26, 0xa2a10084),
];
const BUILDS: &[(u32, u32)] = &[
    (18, 0x011ad504),
    (19, 0xe194301b),
    (20, 0x059dfc20),
    (21, 0x6cfa60fe),
];

fn shape<T: DeserializeOwned>() -> BTreeSet<String> {
    // Recorded events travel as a string, which must be valid. Any other string can have that text too.
    let no_points = frame::encode(Kind::Run, &Vec::<Point>::new());
    BTreeSet::from_iter(shape::shape::<T>(&BASE64_URL_SAFE_NO_PAD.encode(no_points)))
}

/// The checksum of a frame with these shapes. It also covers the version of recordings.
fn fingerprint(shapes: &[BTreeSet<String>]) -> u32 {
    let frame = frame::encode(Kind::Run, &shapes);
    u32::from_le_bytes(frame[12..16].try_into().unwrap())
}

#[test]
fn changed_messages_between_tabs_have_a_new_version() {
    let found = fingerprint(&[shape::<TabEnvelope>(), shape::<Point>()]);
    assert!(
        TAB_PROTOCOLS.last() == Some(&(TAB_PROTOCOL, found)),
        "raise TAB_PROTOCOL, and add it to TAB_PROTOCOLS with {found:#010x}"
    );
    assert!(TAB_PROTOCOLS.is_sorted_by(|older, newer| older.0 < newer.0));
}

#[test]
fn changed_messages_of_workers_have_a_new_version() {
    let found = fingerprint(&[shape::<ToWorker>(), shape::<FromWorker>()]);
    let version = BUILD.split_once('+').unwrap().1.parse().unwrap();
    assert!(
        BUILDS.last() == Some(&(version, found)),
        "raise the number in BUILD, and add it to BUILDS with {found:#010x}"
    );
    assert!(BUILDS.is_sorted_by(|older, newer| older.0 < newer.0));
}

#[test]
fn a_shape_reaches_the_last_variant_of_nested_enums() {
    let lines = shape::<TabEnvelope>();
    assert!(lines.contains(".word.Call.call.Do.FindWrite.after: integer"));
    assert!(lines.contains(".word.Result.result.Ok.Archive.status.state.newer: nothing"));
}
