//! Lists every field and variant of a type, by deserializing it again and again from made-up values.
//!
//! `serde-reflection` can't do this, because it confuses types with the same name and doesn't support `deserialize_any`.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use serde::de::value::{Error, MapDeserializer, SeqDeserializer, StrDeserializer};
use serde::de::{
    DeserializeOwned, DeserializeSeed, Deserializer, EnumAccess, IntoDeserializer, VariantAccess,
    Visitor,
};

/// One line for each value that a `T` can contain, such as `.word.Close.tab: string`. Every string is read as `sample_text`.
/// Fields and variants keep their order, which determines their encoding with postcard.
pub fn shape<T: DeserializeOwned>(sample_text: &str) -> Vec<String> {
    let search = Search {
        sample_text: sample_text.to_owned(),
        ..Search::default()
    };
    loop {
        let path = String::new();
        T::deserialize(Probe {
            search: &search,
            path,
        })
        .unwrap();
        if search.unfinished_enums.take() == 0 {
            return search.lines.take();
        }
    }
}

#[derive(Default)]
struct Search {
    sample_text: String,
    lines: RefCell<Vec<String>>,
    /// How many variants of the enum at each path are completely known.
    known_variants: RefCell<BTreeMap<String, usize>>,
    /// How many enums with unknown variants the current round has met.
    unfinished_enums: Cell<usize>,
}

struct Probe<'a> {
    search: &'a Search,
    path: String,
}

impl Probe<'_> {
    fn child(&self, name: impl std::fmt::Display) -> Self {
        let path = format!("{}.{name}", self.path);
        Self { path, ..*self }
    }

    fn note(&self, kind: &str) {
        let line = format!("{}: {kind}", self.path);
        let mut lines = self.search.lines.borrow_mut();
        if !lines.contains(&line) {
            lines.push(line);
        }
    }
}

impl<'de> IntoDeserializer<'de> for Probe<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

macro_rules! leaves {
    ($($kind:literal: $($method:ident)+ => $visit:ident($($value:expr)?);)+) => {$(
        leaves!(@methods $kind, $visit, ($($value)?), $($method)+);
    )+};
    (@methods $kind:literal, $visit:ident, $arguments:tt, $($method:ident)+) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            self.note($kind);
            visitor.$visit $arguments
        }
    )+};
}

impl<'de> Deserializer<'de> for Probe<'_> {
    type Error = Error;

    leaves! {
        "any": deserialize_any deserialize_ignored_any deserialize_identifier => visit_bool(true);
        "boolean": deserialize_bool => visit_bool(true);
        "integer": deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 => visit_u8(1);
        "signed": deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 => visit_i8(1);
        "float": deserialize_f32 deserialize_f64 => visit_f32(1.0);
        "character": deserialize_char => visit_char('a');
        "bytes": deserialize_bytes deserialize_byte_buf => visit_bytes(&[]);
        "nothing": deserialize_unit => visit_unit();
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.note("string");
        visitor.visit_str(&self.search.sample_text)
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_some(self.child("some"))
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        _: &str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_unit(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(SeqDeserializer::new([self.child("item")].into_iter()))
    }

    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        length: usize,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_seq(SeqDeserializer::new((0..length).map(|at| self.child(at))))
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &str,
        length: usize,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_tuple(length, visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let entry = (self.child("key"), self.child("value"));
        visitor.visit_map(MapDeserializer::new([entry].into_iter()))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &str,
        fields: &[&str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_seq(SeqDeserializer::new(
            fields.iter().map(|field| self.child(field)),
        ))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &str,
        variants: &[&str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let Search {
            known_variants,
            unfinished_enums,
            ..
        } = self.search;
        let mut known = known_variants
            .borrow()
            .get(&self.path)
            .copied()
            .unwrap_or(0);
        let name = variants[known.min(variants.len() - 1)];
        let unfinished_before = unfinished_enums.get();
        let value = visitor.visit_enum(Variant {
            name,
            content: self.child(name),
        });
        // The next variant's turn comes when all enums inside this one are known.
        known += usize::from(unfinished_enums.get() == unfinished_before);
        unfinished_enums.update(|count| count + usize::from(known < variants.len()));
        known_variants.borrow_mut().insert(self.path, known);
        value
    }
}

struct Variant<'a> {
    name: &'a str,
    content: Probe<'a>,
}

impl<'de, 'a> EnumAccess<'de> for Variant<'a> {
    type Error = Error;
    type Variant = Probe<'a>;

    fn variant_seed<S: DeserializeSeed<'de>>(
        self,
        seed: S,
    ) -> Result<(S::Value, Probe<'a>), Error> {
        Ok((
            seed.deserialize(StrDeserializer::<Error>::new(self.name))?,
            self.content,
        ))
    }
}

impl<'de> VariantAccess<'de> for Probe<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        self.note("nothing");
        Ok(())
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_tuple(length, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_struct("", fields, visitor)
    }
}
