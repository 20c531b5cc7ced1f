//! Finds the objects in a line, in a time that grows with its length alone.

use super::fields::Fields;
use super::literal;

/// The longest object, in bytes.
pub const OBJECT_MAX: usize = 32 << 20;

/// A part of a line.
pub enum Part<'a> {
    /// An object, and its text.
    Json(&'a Fields<'a>, &'a str),
    /// An object in the syntax of another language.
    Literal(&'a Fields<'a>, &'a str),
    /// Anything else, also an object that can't be read.
    Text(&'a str),
    TooLong,
}

/// Calls `handle` with each part. Returns the rest of the line if it begins an object that doesn't end.
pub fn split<'a>(line: &'a str, handle: &mut dyn FnMut(Part)) -> Option<&'a str> {
    let mut rest = line;
    while let Some(begin) = beginning(rest) {
        handle(Part::Text(&rest[..begin]));
        rest = &rest[begin..];
        let limited = &rest[..rest.floor_char_boundary(OBJECT_MAX)];
        let mut objects = serde_json::Deserializer::from_str(limited).into_iter::<Fields>();
        if let Some(Ok(fields)) = objects.next() {
            let (object, after) = rest.split_at(objects.byte_offset());
            handle(Part::Json(&fields, object));
            rest = after;
            continue;
        }
        let Some(end) = end_of(rest, &mut 0) else {
            return Some(rest);
        };
        let (object, after) = rest.split_at(end);
        rest = after;
        if object.len() > OBJECT_MAX {
            handle(Part::TooLong);
            continue;
        }
        let json = literal::to_json(object).unwrap_or_default();
        match serde_json::from_str(&json) {
            Ok(fields) => handle(Part::Literal(&fields, object)),
            Err(_) => handle(Part::Text(object)),
        }
    }
    handle(Part::Text(rest));
    None
}

/// The first brace that is followed by a key, or by the end of the line.
pub fn beginning(text: &str) -> Option<usize> {
    let mut braces = text.match_indices('{').map(|(at, _)| at);
    braces.find(|at| {
        let after = text[at + 1..].trim_start();
        let after_word = after.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '_');
        after.is_empty()
            || after.starts_with(['"', '\'', ':'])
            || after.starts_with("u'")
            || after_word.starts_with(": ")
    })
}

/// Where the object ends in which the text begins, `depth` braces deep. If it doesn't end, `depth` is that of the next line.
pub fn end_of(text: &str, depth: &mut usize) -> Option<usize> {
    let mut quote = None;
    let mut bytes = text.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match (quote, byte) {
            (Some(_), b'\\') => _ = bytes.next(),
            (Some(end), _) if end == byte => quote = None,
            (None, b'"' | b'\'') => quote = Some(byte),
            (None, b'{') => *depth += 1,
            (None, b'}') if *depth <= 1 => return Some(at + 1),
            (None, b'}') => *depth -= 1,
            _ => {}
        }
    }
    None
}

/// Whether text that wasn't read has the keys of a report or a message.
pub fn looks_like_report(text: &str) -> bool {
    const NODE: u8 = 1;
    const TERM: u8 = 2;
    const ROLE: u8 = 4;
    const STATE: u8 = 8;
    const SURE: u8 = 16;
    const CALL: u8 = 32;
    const CONTENT: u8 = 64;
    let (mut quoted, mut bare) = (0, 0);
    let mut parts = text.split(':').peekable();
    let mut before = None;
    while let Some(part) = parts.next() {
        let is_word = |c: char| c.is_ascii_alphanumeric() || c == '_';
        let unquoted = part.trim_end().trim_end_matches(['"', '\'', '\\']);
        let ends_with = &unquoted[unquoted.trim_end_matches(is_word).len()..];
        let begins_with = &part[..part.len() - part.trim_start_matches(is_word).len()];
        let has_quotes = unquoted.len() < part.trim_end().len();
        let is_keyword = before
            .replace(part)
            .is_some_and(|part| part.ends_with(['{', ' ']));
        let keys = [
            (ends_with, parts.peek().is_some(), has_quotes),
            (begins_with, is_keyword, true),
        ];
        for (key, _, is_quoted) in keys
            .into_iter()
            .filter(|&(key, is_key, _)| is_key && key.len() <= 16)
        {
            let kind = match key.replace('_', "").to_ascii_lowercase().as_str() {
                "id" | "nodeid" | "nid" | "serverid" | "node" | "server" | "me" => NODE,
                "term" => TERM,
                "currentterm" => TERM | SURE,
                "state" | "role" => ROLE,
                "log" | "commit" => STATE,
                "commitindex" | "votedfor" | "lastapplied" => STATE | SURE,
                "n" | "method" | "src" => CALL,
                "args" | "reply" | "handled" | "returned" | "body" => CONTENT,
                _ => 0,
            };
            *(if is_quoted { &mut quoted } else { &mut bare }) |= kind;
        }
    }
    let has = |found: u8, all: u8| found & all == all;
    let is_state = has(quoted, NODE) && quoted & (TERM | ROLE | STATE) != 0;
    // Lines for people mention nodes and terms, too, so without quotes it takes more.
    let is_struct = has(bare, NODE | TERM | ROLE) && text.contains('{');
    // JavaScript's console shortens what is deep or long, so that it can't be read.
    let is_message = text.contains("src: ") && text.contains("body: {");
    is_state || is_struct || is_message || has(quoted, SURE) || has(quoted, CALL | CONTENT)
}
