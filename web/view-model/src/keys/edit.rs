//! Takes a key and its value from the list of keys into the form, so that writing them back changes only what was typed.
//!
//! A row of the list is made for reading: it shortens long values and shows binary data in hexadecimal. So the form is filled
//! from the stored bytes. The browser's text fields change some characters, too: an `input` drops line breaks, and a
//! `textarea` turns every carriage return into a line feed.

use bytes::Bytes;

use super::cells::{VALUE_SHOWN, cell};
use crate::history::readings::Pair;
use crate::text::figures;

/// Maximum length of a key in a sentence, in characters.
const KEY_SHOWN: usize = 40;

/// A key and its whole value, exactly as they were stored.
#[derive(Clone, Debug, PartialEq)]
pub struct Editable {
    pub key: String,
    pub value: String,
    /// Whether this is what the key had at a moment of the past.
    pub is_from_past: bool,
}

/// Why the form can't take a row of the list.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Obstacle {
    /// Only etcd can have such keys.
    BinaryKey,
    LineBreakInKey,
    BinaryValue,
    /// A carriage return that no line feed follows.
    CarriageReturn,
    /// The row is from the past, and its text isn't enough to know the stored bytes.
    NotRecorded,
}

impl Obstacle {
    pub fn sentence(self, row: &Pair) -> String {
        let key = quoted_key(&row.key);
        let replace = "To replace the value, type the key and a new value.";
        match self {
            Self::BinaryKey => {
                format!("The key {key} is binary data, so this page can't edit or delete it.")
            }
            Self::LineBreakInKey => format!(
                "The form can't show the line break in the key {key}. Write this key with tabraft.put in the browser's console."
            ),
            Self::BinaryValue => format!(
                "The value of {key} is binary data, which can't be edited as text. {replace}"
            ),
            Self::CarriageReturn => format!(
                "The value of {key} has a carriage return that the form would change. {replace}"
            ),
            Self::NotRecorded => format!(
                "The recording doesn't have the exact value of {key}. Go back to the present to edit this key."
            ),
        }
    }
}

/// A key in quotation marks, short enough for a sentence.
pub fn quoted_key(key: &str) -> String {
    format!("“{}”", cell(key, KEY_SHOWN))
}

/// Returns the key that a row stands for. `stored` has the keys and values that the rows were made from. It is empty for the
/// past.
///
/// # Errors
/// The row may show a binary key. Its hexadecimal digits would name another key.
pub fn key_of<'a>(row: &'a Pair, stored: &[(Bytes, Bytes)]) -> Result<&'a str, Obstacle> {
    let is_binary_key_of_row =
        |key: &Bytes| str::from_utf8(key).is_err() && figures::readable(key) == row.key;
    if stored.iter().any(|(key, _)| is_binary_key_of_row(key)) {
        Err(Obstacle::BinaryKey)
    } else if stored_value(row, stored).is_none() && may_be_hexadecimal(&row.key) {
        Err(Obstacle::NotRecorded)
    } else {
        Ok(&row.key)
    }
}

/// Returns the key and the whole value that a row stands for. `stored` is the same as for [`key_of`].
///
/// # Errors
/// The form's fields can't hold them unchanged, or they aren't known.
pub fn editable(row: &Pair, stored: &[(Bytes, Bytes)]) -> Result<Editable, Obstacle> {
    let key = key_of(row, stored)?;
    if key.contains(['\n', '\r']) {
        return Err(Obstacle::LineBreakInKey);
    }
    let value = match stored_value(row, stored) {
        Some(bytes) => str::from_utf8(bytes).map_err(|_| Obstacle::BinaryValue)?,
        None if is_long(&row.value) || may_be_hexadecimal(&row.value) => {
            return Err(Obstacle::NotRecorded);
        }
        None => &row.value,
    };
    if field_text(value).contains('\r') {
        return Err(Obstacle::CarriageReturn);
    }
    Ok(Editable {
        key: key.to_owned(),
        value: value.to_owned(),
        is_from_past: stored.is_empty(),
    })
}

impl Editable {
    /// Says what the visitor can't see in the field: that its value is old, or how much of it is out of view.
    pub fn remark(&self) -> Option<String> {
        if self.is_from_past {
            return Some(format!(
                "This is the value that {} had at that past moment. If you write it, it replaces the present value.",
                quoted_key(&self.key)
            ));
        }
        let lines = self.value.split('\n').count() as u64;
        (lines > 1 || is_long(&self.value)).then(|| {
            format!(
                "The field contains the whole value of {}: {} in {}. The cursor is at its end.",
                quoted_key(&self.key),
                figures::bytes(self.value.len() as u64),
                figures::count(lines, "line", "lines"),
            )
        })
    }
}

fn stored_value<'a>(row: &Pair, stored: &'a [(Bytes, Bytes)]) -> Option<&'a Bytes> {
    let (_, value) = stored.iter().find(|(key, _)| *key == row.key)?;
    Some(value)
}

/// Whether a text is longer than the values that a row shows completely. The text of a shortened value is, too.
fn is_long(text: &str) -> bool {
    figures::head(text, VALUE_SHOWN).1
}

fn may_be_hexadecimal(text: &str) -> bool {
    text.starts_with("0x")
}

/// The text that a `textarea` has for a value. Windows line endings (CRLF) become line feeds.
pub fn field_text(value: &str) -> String {
    value.replace("\r\n", "\n")
}

/// Returns the value after one edit in its field. The line endings outside of that edit keep their carriage returns.
///
/// `field` is the field's new text, and `cursor` the position of its cursor in UTF-16 code units, as browsers count it.
pub fn edited(value: &str, field: &str, cursor: u32) -> String {
    let old_field = field_text(value);
    let (same_start, same_end) = unchanged_ends(&old_field, field, cursor);
    let mut result = String::with_capacity(field.len());
    let mut copied = 0;
    for (earlier_returns, (offset, _)) in value.match_indices("\r\n").enumerate() {
        let old_offset = offset - earlier_returns;
        let to_end = old_field.len() - old_offset;
        let line_feed = if old_offset < same_start {
            old_offset
        } else if to_end <= same_end {
            field.len() - to_end
        } else {
            continue;
        };
        result += &field[copied..line_feed];
        result.push('\r');
        copied = line_feed;
    }
    result + &field[copied..]
}

/// How many bytes an edit has left unchanged at the start and at the end of a text.
fn unchanged_ends(old: &str, new: &str, cursor: u32) -> (usize, usize) {
    let is_same = |(one, other): &(u8, u8)| one == other;
    let start = old.bytes().zip(new.bytes()).take_while(is_same).count();
    let backwards = old.bytes().rev().zip(new.bytes().rev());
    let end = backwards.take_while(is_same).count();
    let shorter = old.len().min(new.len());
    if start + end <= shorter {
        return (start, end);
    }
    // The edit is within a repetition, such as two line breaks. The cursor says which of them was edited.
    let mut units = 0;
    let behind_cursor = new.trim_start_matches(|character: char| {
        units += character.len_utf16();
        units <= cursor as usize
    });
    let end = behind_cursor.len().clamp(shorter - start, end);
    (shorter - end, end)
}

#[cfg(test)]
mod tests;
