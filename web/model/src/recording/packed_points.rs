//! Points travel to all tabs as one string: a frame in Base64. As JavaScript objects, they would
//! cost each tab a call into the browser for every field.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serializer};
use tabraft::frame::{self, Kind};

use crate::recording::point::Point;

/// Saved runs contain points, so their version changes whenever a point does.
const KIND: Kind = Kind::Run;

pub fn serialize<S: Serializer>(points: &[Point], to: S) -> Result<S::Ok, S::Error> {
    to.serialize_str(&BASE64.encode(frame::encode(KIND, &points)))
}

pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Point>, D::Error> {
    let bytes = BASE64.decode(String::deserialize(from)?).ok();
    let points = bytes.and_then(|bytes| frame::decode(KIND, &bytes).ok());
    points.ok_or_else(|| D::Error::custom("these are no points"))
}

#[test]
fn only_whole_points_are_read() {
    use serde::de::value::{self, StrDeserializer};
    let read = |text| deserialize(StrDeserializer::<value::Error>::new(text)).ok();
    let points = vec![Point::new(0.0, 2, 1, crate::recording::point::What::Wiped)];
    let text = std::fmt::from_fn(|to| serialize(&points, to)).to_string();
    assert_eq!(read(&text), Some(points));
    assert!((0..text.len()).all(|end| read(&text[..end]).is_none()));
}
