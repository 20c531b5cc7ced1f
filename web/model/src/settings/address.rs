//! The part of a URL after its path. To reveal that another program has cut it off, a link is written as `?begin&…&end`.

mod notices;
mod parse;
mod percent;
#[cfg(test)]
mod tests;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};

use self::percent::encode;
use crate::Change;

const BEGIN: &str = "begin";
const END: &str = "end";
/// A simulated run. It is always after the `#`, so that it isn't sent to the server.
pub const RUN: &str = "run";
/// The steps of an experiment. They are always after the `#`, too.
pub const REPEAT: &str = "repeat";
/// What people have written.
const TEXTS: [&str; 2] = ["question", "answer"];
/// Texts go after the `#` if the query would be longer than this. IIS accepts 2,048 bytes.
const QUERY_MAX: usize = 1_800;
/// There they are in Base64, and their names end with this. A Chinese character then takes 4 bytes instead of 9, and
/// markdown-it ends a link after 10,000.
const PACKED: &str = "64";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Address {
    /// Decoded, from both sides of the `#`.
    parameters: Vec<(String, String)>,
    /// A fragment that has no parameters, such as `learn`.
    anchor: String,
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

    /// The address of the whole page.
    pub fn without_node_view(mut self) -> Self {
        if self.get("view") == Some("node") {
            self.remove(&["view"]);
        }
        self
    }

    pub fn without_anchor(mut self) -> Self {
        self.anchor.clear();
        self
    }

    /// Replaces the parameters of all settings that can change while the cluster runs.
    pub fn with_settings(mut self, settings: &Change) -> Self {
        self.parameters
            .retain(|(name, _)| !super::layers::is_live(name));
        for (name, value) in settings.values() {
            self.set(name, value);
        }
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
            let is_moved = [RUN, REPEAT].contains(&name.as_str())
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
