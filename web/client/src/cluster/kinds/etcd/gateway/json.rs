//! JSON for etcd's gateway. Requests are written as text: keys and values are base64 and need no escaping.
//! Answers are read by the browser's own parser.
//!
//! Protocol Buffers' JSON omits values that are zero, empty or false, and writes 64-bit numbers as strings.

use bytes::Bytes;
use js_sys::{Array, JSON, Reflect};
use wasm_bindgen::JsValue;

use browser::base64;
use model::{ApiError, Code};

/// Decodes base64.
///
/// # Errors
/// `PROTOCOL` if it isn't base64.
pub fn bytes_of(text: &str) -> Result<Bytes, ApiError> {
    let invalid = || ApiError::new(Code::Protocol, "etcd's answer contains invalid base64.");
    base64::decode(text).map(Bytes::from).ok_or_else(invalid)
}

/// A string as JSON.
pub fn quoted(text: &str) -> String {
    let json = JSON::stringify(&text.into());
    json.map(String::from).unwrap_or_default()
}

/// A range of keys: `from` alone, or from `from` up to but not including `end`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Keys {
    pub from: Vec<u8>,
    pub end: Option<Vec<u8>>,
}

impl Keys {
    pub fn one(key: &[u8]) -> Self {
        Self {
            from: key.to_vec(),
            end: None,
        }
    }

    /// All keys that start with `prefix`.
    pub fn under(prefix: &[u8]) -> Self {
        let mut end = prefix.to_vec();
        // The next sequence of bytes that doesn't start with the prefix. 0xff carries over.
        while end.last() == Some(&0xff) {
            end.pop();
        }
        match end.last_mut() {
            Some(last) => *last += 1,
            // etcd's notation for "no end".
            None => end.push(0),
        }
        Self {
            // There are no empty keys.
            from: if prefix.is_empty() {
                vec![0]
            } else {
                prefix.to_vec()
            },
            end: Some(end),
        }
    }

    /// The part of the range after `key`.
    pub fn after(&self, key: &[u8]) -> Self {
        Self {
            from: [key, &[0]].concat(),
            end: self.end.clone(),
        }
    }

    /// Asks for as little as possible: one of the keys, from any member.
    pub fn glance(&self) -> String {
        let keys = self.json();
        format!(r#"{{{keys},"limit":"1","keys_only":true,"serializable":true}}"#)
    }

    /// The same, confirmed by a majority.
    pub fn linearizable_glance(&self) -> String {
        format!(r#"{{{},"limit":"1","keys_only":true}}"#, self.json())
    }

    /// As members of an object.
    pub fn json(&self) -> String {
        let from = base64::encode(&self.from);
        match &self.end {
            None => format!(r#""key":"{from}""#),
            Some(end) => format!(r#""key":"{from}","range_end":"{}""#, base64::encode(end)),
        }
    }
}

/// A put as a JSON object. A key that `exists` keeps its lease, which says when etcd deletes it. etcd refuses
/// that for others.
pub fn put(key: &[u8], value: &[u8], exists: bool) -> String {
    let keeps_lease = if exists {
        r#","ignore_lease":true"#
    } else {
        ""
    };
    format!(
        r#"{{"key":"{}","value":"{}"{keeps_lease}}}"#,
        base64::encode(key),
        base64::encode(value)
    )
}

/// A transaction that writes `puts` if all of `compares` hold, and otherwise `others`. All are JSON objects.
pub fn txn(compares: &[String], puts: &[String], others: &[String]) -> String {
    let requests = |puts: &[String]| {
        let puts = puts.iter();
        let puts = puts.map(|put| format!(r#"{{"request_put":{put}}}"#));
        puts.collect::<Vec<_>>().join(",")
    };
    let (compares, puts, others) = (compares.join(","), requests(puts), requests(others));
    format!(r#"{{"compare":[{compares}],"success":[{puts}],"failure":[{others}]}}"#)
}

/// The condition that a key has a value or, with `None`, that it doesn't exist.
pub fn compare(key: &[u8], expected: Option<&[u8]>) -> String {
    let key = base64::encode(key);
    match expected {
        Some(value) => {
            let value = base64::encode(value);
            format!(r#"{{"target":"VALUE","key":"{key}","value":"{value}"}}"#)
        }
        None => format!(r#"{{"target":"CREATE","key":"{key}","create_revision":"0"}}"#),
    }
}

/// Parsed JSON. Missing values read as zero, empty or false.
#[derive(Clone, Debug)]
pub struct Json(JsValue);

impl Json {
    pub fn new(parsed: JsValue) -> Self {
        Self(parsed)
    }

    /// A missing value.
    pub fn nothing() -> Self {
        Self(JsValue::UNDEFINED)
    }

    pub fn parse(text: &str) -> Option<Self> {
        JSON::parse(text).ok().map(Self)
    }

    pub fn get(&self, name: &str) -> Self {
        Self(Reflect::get(&self.0, &name.into()).unwrap_or(JsValue::UNDEFINED))
    }

    pub fn is_there(&self) -> bool {
        !self.0.is_undefined() && !self.0.is_null()
    }

    pub fn as_text(&self) -> Option<String> {
        self.0.as_string()
    }

    pub fn text(&self, name: &str) -> String {
        self.get(name).as_text().unwrap_or_default()
    }

    pub fn whole(&self, name: &str) -> u64 {
        let value = self.get(name);
        let text = value.as_text().and_then(|text| text.parse().ok());
        text.or_else(|| value.0.as_f64().map(|number| number as u64))
            .unwrap_or_default()
    }

    pub fn is(&self, name: &str) -> bool {
        self.get(name).0.as_bool().unwrap_or_default()
    }

    /// # Errors
    /// As [`bytes_of`].
    pub fn bytes(&self, name: &str) -> Result<Bytes, ApiError> {
        bytes_of(&self.text(name))
    }

    pub fn list(&self, name: &str) -> Vec<Self> {
        let list = self.get(name).0;
        if !Array::is_array(&list) {
            return Vec::new();
        }
        Array::from(&list).iter().map(Self).collect()
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn base64_and_back() {
        let all: Vec<u8> = (0..=255).cycle().take(100_001).collect();
        for length in [0, 1, 2, 3, 255, 49_152, 49_153, 100_001] {
            let bytes = &all[..length];
            assert_eq!(bytes_of(&base64::encode(bytes)).unwrap(), bytes);
        }
        assert_eq!(base64::encode(b"foob"), "Zm9vYg==");
        assert_eq!(bytes_of("Zm9v*").unwrap_err().code, Code::Protocol);
    }

    #[test]
    fn what_is_under_a_prefix_ends() {
        let end = |prefix: &[u8]| Keys::under(prefix).end;
        assert_eq!(end(b"ab"), Some(b"ac".to_vec()));
        assert_eq!(end(b"a\xff\xff"), Some(b"b".to_vec()));
        assert_eq!(end(b"\xff"), Some(vec![0]));
        let all = Keys::under(b"");
        assert_eq!((all.from, all.end), (vec![0], Some(vec![0])));
        let next = Keys::under(b"ab").after(b"abc");
        assert_eq!(
            (next.from, next.end),
            (b"abc\0".to_vec(), Some(b"ac".to_vec()))
        );
    }

    #[test]
    fn what_is_said_parses() {
        let said = txn(
            &[compare(b"k", None), compare(b"l", Some(b""))],
            &[put(b"k", b"\xff", true)],
            &[put(b"k", b"", false)],
        );
        let json = Json::parse(&said).unwrap();
        let compares = json.list("compare");
        assert_eq!(compares[0].whole("create_revision"), 0);
        assert_eq!(compares[1].text("target"), "VALUE");
        let put = json.list("success")[0].get("request_put");
        assert_eq!(put.bytes("key").unwrap(), &b"k"[..]);
        assert_eq!(put.bytes("value").unwrap(), &b"\xff"[..]);
        let name = Json::parse(&quoted("a\"\\\n")).unwrap();
        assert_eq!(name.as_text().unwrap(), "a\"\\\n");
    }

    #[test]
    fn numbers_are_strings_and_zeros_are_left_out() {
        let json = Json::parse(
            r#"{"cluster_id":"14841639068965178418","code":14,"succeeded":true,"kvs":[{}]}"#,
        )
        .unwrap();
        assert_eq!(json.whole("cluster_id"), 14_841_639_068_965_178_418);
        assert_eq!(json.whole("code"), 14);
        assert_eq!(json.whole("revision"), 0);
        assert!(json.is("succeeded") && !json.is("more"));
        assert_eq!(json.list("kvs").len(), 1);
        assert!(json.list("members").is_empty());
        assert_eq!(json.get("header").whole("revision"), 0);
        assert!(!json.get("header").is_there());
        assert!(Json::parse("<html>").is_none());
    }
}
