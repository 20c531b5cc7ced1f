//! Splits an address into its parameters.

use base64::Engine as _;

use super::percent::decoded;
use super::repair::{
    ENCODED_MAX, first_word, is_encoded_twice, is_punctuation, is_valid, unescaped,
    without_punctuation,
};
use super::{Address, BASE64, BEGIN, END, PACKED, RUN, TEXTS, split};
use crate::settings::parameter_names;

impl Address {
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
        let is_ours = parameter_names().any(|ours| ours == name);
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
}

fn unpacked(value: &str) -> Option<String> {
    String::from_utf8(BASE64.decode(value).ok()?).ok()
}
