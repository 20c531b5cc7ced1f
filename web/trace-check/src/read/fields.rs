//! The fields of a JSON object, with names that are the same however a program spells them.

use std::fmt;

use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

/// How many characters of a name count.
const NAME_MAX: usize = 31;

/// The fields of an object, without a look at their values.
#[derive(Default)]
pub struct Fields<'a>(Vec<(Name, &'a RawValue)>);

/// The letters and digits of a name, in lowercase: `current_term` and `CurrentTerm` are both `currentterm`.
#[derive(Clone, Copy, Default)]
struct Name {
    letters: [u8; NAME_MAX],
    len: u8,
}

impl Name {
    fn followed_by(mut self, text: &str) -> Self {
        let letters = text.bytes().filter(u8::is_ascii_alphanumeric);
        for letter in letters.take(NAME_MAX - usize::from(self.len)) {
            self.letters[usize::from(self.len)] = letter.to_ascii_lowercase();
            self.len += 1;
        }
        self
    }

    fn as_str(&self) -> &str {
        str::from_utf8(&self.letters[..self.len.into()]).unwrap_or_default()
    }
}

impl<'a> Fields<'a> {
    /// `None` if the value isn't an object.
    pub fn of(value: &'a RawValue) -> Option<Self> {
        let text = Some(value.get()).filter(|text| text.starts_with('{'))?;
        serde_json::from_str(text).ok()
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &'a RawValue)> {
        self.0.iter().map(|(name, value)| (name.as_str(), *value))
    }

    /// The value of the first of these names that is there.
    pub fn get(&self, names: &[&str]) -> Option<&'a RawValue> {
        names.iter().find_map(|name| self.find(|key| key == *name))
    }

    pub fn find(&self, wanted: impl Fn(&str) -> bool) -> Option<&'a RawValue> {
        self.iter()
            .find(|(name, _)| wanted(name))
            .map(|(_, value)| value)
    }

    pub fn text(&self, names: &[&str]) -> Option<String> {
        text_of(self.get(names)?)
    }

    /// Adds the fields of inner objects: `{"Last": {"Index": 1}}` also has `lastindex`.
    pub fn flattened(mut self) -> Self {
        for at in 0..self.0.len() {
            let (outer, value) = self.0[at];
            for (inner, value) in Self::of(value).into_iter().flat_map(|inner| inner.0) {
                self.0.push((outer.followed_by(inner.as_str()), value));
            }
        }
        self
    }
}

impl<'de> Deserialize<'de> for Fields<'de> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Collect;
        impl<'de> Visitor<'de> for Collect {
            type Value = Fields<'de>;

            fn expecting(&self, f: &mut fmt::Formatter) -> fmt::Result {
                f.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
                let mut fields = Vec::with_capacity(8);
                while let Some(field) = map.next_entry()? {
                    fields.push(field);
                }
                Ok(Fields(fields))
            }
        }
        from.deserialize_map(Collect)
    }
}

impl<'de> Deserialize<'de> for Name {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Letters;
        impl Visitor<'_> for Letters {
            type Value = Name;

            fn expecting(&self, f: &mut fmt::Formatter) -> fmt::Result {
                f.write_str("a name")
            }

            fn visit_str<E>(self, text: &str) -> Result<Name, E> {
                Ok(Name::default().followed_by(text))
            }
        }
        from.deserialize_str(Letters)
    }
}

/// The content of a string, or how anything else but `null` is written.
pub fn text_of(value: &RawValue) -> Option<String> {
    match value.get() {
        "null" => None,
        text if text.starts_with('"') => serde_json::from_str(text).ok(),
        text => Some(text.to_owned()),
    }
}

/// Programs without negative numbers use the largest one for "none". Numbers are limited, so that sums can't overflow.
pub fn number_of(value: &RawValue) -> Option<i64> {
    let text = value.get().trim_matches('"');
    if matches!(text, "18446744073709551615" | "4294967295") {
        return Some(-1);
    }
    let number: i64 = text.parse().ok().or_else(|| {
        let number = tabraft::decimal::parse(text)?;
        (number.fract() == 0.0).then_some(number as i64)
    })?;
    Some(number.clamp(-1, i64::MAX / 4))
}

/// A term. Some programs write -1 before the first.
pub fn term_of(value: &RawValue) -> Option<u64> {
    number_of(value).map(|term| term.max(0).unsigned_abs())
}

pub fn is_index(name: &str) -> bool {
    name.contains("index") || name.contains("idx")
}
