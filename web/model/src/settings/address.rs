//! Reads and writes the part of a URL after its path.
//!
//! Other programs escape links, encode them again, add the punctuation that follows them, or cut
//! them off. Reading undoes the first three. To reveal a cut, a link is written as `?begin&…&end`.

#[cfg(test)]
mod tests;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};

use super::{Engine, QUESTION_MAX, Settings, names};
use crate::story::StoryLink;

const BEGIN: &str = "begin";
const END: &str = "end";
/// A simulated run. It is always after the `#`, so that it isn't sent to the server.
pub const RUN: &str = "run";
/// What people have written.
const TEXTS: [&str; 2] = ["question", "answer"];
/// Texts go after the `#` if the query would be longer than this. IIS accepts 2,048 bytes.
const QUERY_MAX: usize = 1_800;
/// There they are in Base64, and their names end with this. A Chinese character then takes 4 bytes instead of 9, and
/// markdown-it ends a link after 10,000.
const PACKED: &str = "64";
/// The most punctuation marks after a value that may come from the text around the link.
const PUNCTUATION_MAX: usize = 8;
/// How many times an address may have been escaped or encoded again.
const ENCODED_MAX: usize = 3;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Address {
    /// Decoded, from both sides of the `#`.
    parameters: Vec<(String, String)>,
    /// A fragment that has no parameters, such as `learn`.
    anchor: String,
    /// Whether reading has undone a change.
    pub was_mended: bool,
}

impl Address {
    /// An address for other people. It says so if it arrives without its end.
    pub fn link(parameters: &[(&str, String)]) -> Self {
        let mut link = Self::default();
        link.set(BEGIN, "");
        for (name, value) in parameters {
            link.set(name, value);
        }
        link.set(END, "");
        link
    }

    /// Reads a URL, and undoes what other programs have done to it.
    pub fn read(url: &str) -> Self {
        let mut address = Self::default();
        let rest = split(url).1;
        address.add_all(rest.strip_prefix('?').unwrap_or(rest), 0);
        address
    }

    fn add_all(&mut self, given: &str, depth: usize) {
        let text = if given.contains([';', '%']) {
            unescaped(given)
        } else {
            given.to_owned()
        };
        self.was_mended |= text != given;
        let (query, mut fragment) = text.split_once('#').unwrap_or((&text, ""));
        let first = first_word(fragment);
        let first = first.strip_suffix(PACKED).unwrap_or(first);
        if !fragment.is_empty() && ![BEGIN, RUN].contains(&first) && !TEXTS.contains(&first) {
            self.anchor = fragment.trim_end_matches(is_punctuation).to_owned();
            self.was_mended |= self.anchor != fragment;
            fragment = "";
        }
        for part in [query, fragment] {
            for pair in part.split('&').filter(|pair| !pair.is_empty()) {
                self.add(pair, depth);
            }
        }
    }

    fn add(&mut self, pair: &str, depth: usize) {
        let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
        if TEXTS.contains(&name) && depth < ENCODED_MAX && is_encoded_twice(value) {
            self.was_mended = true;
            return self.add(&decoded(pair), depth + 1);
        }
        let (mut name, mut value) = (decoded(name), decoded(value));
        let is_ours = names().any(|ours| ours == name);
        // Texts and the names of files may contain any character.
        let is_plain = is_ours && !TEXTS.contains(&&*name) && name != "open";
        let is_encoded = name.contains(['=', '%']) || is_plain && value.contains(['=', '%']);
        if first_word(&name) == END {
            name.truncate(END.len());
        } else if is_encoded && depth < ENCODED_MAX {
            self.was_mended = true;
            return self.add_all(&decoded(pair), depth + 1);
        } else if let Some(plain) = name.strip_suffix(PACKED)
            && TEXTS.contains(&plain)
            && let Some(text) = unpacked(&value)
        {
            (name, value) = (plain.to_owned(), text);
        } else if name == RUN {
            // Mail programs wrap long lines. Without `begin`, the words after the link would join the run.
            if self.get(BEGIN).is_some() {
                value = value.split_ascii_whitespace().collect();
            }
            let end = value.find(|it| is_punctuation(it) && it != '-' && it != '_');
            value.truncate(end.unwrap_or(value.len()));
        } else if is_ours
            && !is_valid(&name, &value)
            && let Some(bare) = without_punctuation(&name, &value)
        {
            (value, self.was_mended) = (bare.to_owned(), true);
        }
        self.parameters.push((name, value));
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.parameters.iter().map(|(name, _)| name.as_str())
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        let found = self.parameters.iter().rfind(|(other, _)| other == name);
        found.map(|(_, value)| value.as_str())
    }

    pub fn set(&mut self, name: &str, value: &str) {
        self.remove(&[name]);
        let end = self.names().position(|name| name == END);
        let place = end.unwrap_or(self.parameters.len());
        self.parameters
            .insert(place, (name.to_owned(), value.to_owned()));
    }

    pub fn remove(&mut self, names: &[&str]) {
        self.parameters
            .retain(|(name, _)| !names.contains(&name.as_str()));
    }

    pub fn without_anchor(mut self) -> Self {
        self.anchor.clear();
        self
    }

    /// The query and the fragment. No value has a character that means something in Markdown or HTML.
    pub fn write(&self) -> String {
        let (mut query, mut fragment) = self.parts(&[]);
        if query.len() > QUERY_MAX {
            (query, fragment) = self.parts(&TEXTS);
        }
        let fragment = if fragment.is_empty() {
            &self.anchor
        } else {
            &fragment
        };
        let hash = if fragment.is_empty() { "" } else { "#" };
        format!("?{query}{hash}{fragment}")
    }

    /// The query, and the fragment with the run and the `moved` parameters.
    fn parts(&self, moved: &[&str]) -> (String, String) {
        let (mut query, mut fragment) = (String::new(), String::new());
        for (name, value) in &self.parameters {
            let is_moved = name == RUN
                || moved.contains(&name.as_str())
                || name == END && !fragment.is_empty();
            let part = if is_moved { &mut fragment } else { &mut query };
            if !part.is_empty() {
                part.push('&');
            }
            encode(name, part);
            if moved.contains(&name.as_str()) {
                part.push_str(PACKED);
                part.push('=');
                encode(&BASE64.encode(value), part);
            } else if name != BEGIN && name != END {
                part.push('=');
                encode(value, part);
            }
        }
        (query, fragment)
    }

    /// Whether the link has lost its end.
    pub fn is_cut(&self) -> bool {
        if self.get(BEGIN).is_some() {
            return self.get(END).is_none();
        }
        self.get("question").is_some() && self.lacks_its_run()
    }

    /// Older links have no `begin`. With exactly these parameters, they had a run after the `#`.
    fn lacks_its_run(&self) -> bool {
        let ours = self
            .names()
            .filter(|name| *name != "speed" && names().any(|ours| ours == *name));
        ours.eq(["question", "answer", "engine"])
            && self.get("engine") == Some("sim")
            && self.get(RUN).is_none()
    }

    /// What the page opens, and what it must say about this address.
    pub fn settings(&self) -> (Settings, Vec<String>) {
        let mut plain = self.clone();
        plain.remove(&[BEGIN, END, RUN]);
        let (settings, mut notices, has_invalid) = Settings::read(plain.parameters);
        if self.is_cut() {
            return damaged(settings, "its end is missing. Ask for the whole link");
        }
        if has_invalid && (self.get(BEGIN).is_some() || !settings.question.is_empty()) {
            let (settings, mut all) = damaged(settings, "a part of it can't be read");
            all.append(&mut notices);
            return (settings, all);
        }
        for name in TEXTS {
            if self
                .get(name)
                .is_some_and(|text| text.trim().chars().count() > QUESTION_MAX)
            {
                notices.push(format!(
                    "Only the first {QUESTION_MAX} characters of the link's {name} are shown."
                ));
            }
        }
        (settings, notices)
    }
}

/// A damaged link opens a simulation, which stores nothing, and asks no question. A room's cluster doesn't depend on the link.
fn damaged(mut settings: Settings, why: &str) -> (Settings, Vec<String>) {
    let mut notice = format!("This link is damaged: {why}.");
    if settings.engine == Engine::Room {
        settings.question.clear();
        settings.answer.clear();
    } else {
        settings = Settings::read(vec![("engine".into(), "sim".into())]).0;
        notice += " The cluster below is only an example.";
    }
    (settings, vec![notice])
}

/// A URL up to the end of its path, and the rest.
pub fn split(url: &str) -> (&str, &str) {
    url.split_at(url.find(['?', '#']).unwrap_or(url.len()))
}

/// Adds a question and its answer to a link.
pub fn with_question(url: &str, question: &str, answer: &str) -> String {
    let (page, rest) = split(url);
    let mut old = Address::read(rest);
    old.remove(&[BEGIN, END]);
    let mut link = Address::link(&[]);
    for (name, value) in &old.parameters {
        link.set(name, value);
    }
    link.set("question", question);
    link.set("answer", answer);
    if rest.is_empty() {
        // A room's short address redirects, which keeps only the fragment.
        return format!("{page}#{}", link.write()[1..].replace('#', "&"));
    }
    format!("{page}{}", link.write())
}

fn unpacked(value: &str) -> Option<String> {
    String::from_utf8(BASE64.decode(value).ok()?).ok()
}

/// Whether a text has escapes such as `%252C`, and no others but `%2B` for its spaces.
fn is_encoded_twice(text: &str) -> bool {
    let is_escaped = |rest: &str| matches!(rest.as_bytes(), [b'2', b'5', high, low, ..] if high.is_ascii_hexdigit() && low.is_ascii_hexdigit());
    let mut escapes = text.split('%').skip(1);
    escapes.clone().any(is_escaped)
        && escapes.all(|rest| is_escaped(rest) || rest.starts_with("2B") && !text.contains('+'))
}

fn is_punctuation(sign: char) -> bool {
    !sign.is_ascii_alphanumeric()
}

fn first_word(text: &str) -> &str {
    &text[..text.find(is_punctuation).unwrap_or(text.len())]
}

fn is_valid(name: &str, value: &str) -> bool {
    let mut settings = Settings::default();
    settings.simulation.story = Some(StoryLink::default());
    settings.set(name, value).is_ok()
}

/// The valid value inside the punctuation, if there is one.
fn without_punctuation<'a>(name: &str, value: &'a str) -> Option<&'a str> {
    // Quoted-printable mail encodes `=` as `=3D`.
    let value = value.strip_prefix("3D").unwrap_or(value);
    let mut value = value.trim_start_matches(|c: char| "\"'(<“‘«".contains(c) || c.is_whitespace());
    for _ in 0..=PUNCTUATION_MAX {
        if is_valid(name, value) {
            return Some(value);
        }
        // These separate nodes. So the link was cut off after them.
        if name == "host" && value.ends_with(',') || name == "logs" && value.ends_with('-') {
            return None;
        }
        value = value.strip_suffix(is_punctuation)?;
    }
    None
}

/// Undoes HTML's escapes and an encoded `#`. People's text is still encoded here: it has no `&` or `=`, so nothing in it matches.
fn unescaped(text: &str) -> String {
    let mut text = text.to_owned();
    for _ in 0..ENCODED_MAX {
        text = text
            .replace("&amp;", "&")
            .replace("&amp%3B", "&")
            .replace("&apos;", "'");
    }
    let mut parts = text.split("&#");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let escape = part.split_once(';').and_then(|(number, rest)| {
            let (digits, radix) = number
                .strip_prefix('x')
                .map_or((number, 10), |digits| (digits, 16));
            Some((char::from(u8::from_str_radix(digits, radix).ok()?), rest))
        });
        plain += &escape.map_or_else(
            || format!("&#{part}"),
            |(sign, rest)| format!("{sign}{rest}"),
        );
    }
    for name in [RUN, "question64"] {
        plain = plain.replace(&format!("%23{name}="), &format!("#{name}="));
    }
    // Where `&` wasn't escaped, HTML reads `&copy` as ©.
    plain.replace("%C2%A9=", "&copy=")
}

fn encode(text: &str, out: &mut String) {
    let bytes = text.as_bytes();
    let is_plain = |at: usize| bytes.get(at).is_some_and(u8::is_ascii_alphanumeric);
    for (at, &byte) in bytes.iter().enumerate() {
        // Inside a word, these neither end a link nor begin emphasis.
        let joins = b"-._,".contains(&byte) && at > 0 && is_plain(at - 1) && is_plain(at + 1);
        // Otherwise, a text with `%2C` in it would seem to be encoded twice.
        let follows_percent = at > 0 && bytes[at - 1] == b'%';
        if is_plain(at) && !follows_percent || joins {
            out.push(byte.into());
        } else if byte == b' ' {
            out.push('+');
        } else {
            out.push('%');
            for digit in [byte >> 4, byte & 15] {
                out.push(b"0123456789ABCDEF"[usize::from(digit)].into());
            }
        }
    }
}

/// As browsers decode a query.
fn decoded(text: &str) -> String {
    let bytes = text.as_bytes();
    let digit = |at: usize| char::from(*bytes.get(at)?).to_digit(16);
    let (mut out, mut at) = (Vec::new(), 0);
    while let Some(&byte) = bytes.get(at) {
        let (byte, length) = match (byte, digit(at + 1), digit(at + 2)) {
            (b'%', Some(high), Some(low)) => ((16 * high + low) as u8, 3),
            (b'+', ..) => (b' ', 1),
            _ => (byte, 1),
        };
        out.push(byte);
        at += length;
    }
    String::from_utf8_lossy(&out).into_owned()
}
