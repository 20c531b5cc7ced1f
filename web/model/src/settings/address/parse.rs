//! Splits a URL into its parameters.

use base64::Engine as _;

use super::{Address, BASE64, BEGIN, END, PACKED, REPEAT, RUN, TEXTS, split};

impl Address {
    /// Reads the parameters of a URL as browsers do, from its query and from its fragment.
    pub fn read(url: &str) -> Self {
        let rest = without_punctuation(split(url).1);
        let (query, fragment) = rest.split_once('#').unwrap_or((rest, ""));
        let query = query.strip_prefix('?').unwrap_or(query);
        let (fragment, anchor) = if has_parameters(fragment) {
            (fragment, "")
        } else {
            ("", fragment)
        };
        let pairs = [query, fragment]
            .into_iter()
            .flat_map(|part| form_urlencoded::parse(part.as_bytes()).into_owned());
        Self {
            parameters: pairs.map(|pair| unpacked(&pair).unwrap_or(pair)).collect(),
            anchor: anchor.to_owned(),
        }
    }
}

/// Removes what a link has picked up from the sentence in which it stood, such as a full stop after its end.
fn without_punctuation(text: &str) -> &str {
    let link = text.trim_end_matches(['.', ',', ';', ':', '!', '?', ')', ']']);
    let has_end = link.rsplit(['&', '#']).next() == Some(END);
    if has_end { link } else { text }
}

/// Whether a fragment begins with one of the parameters that links have there.
fn has_parameters(fragment: &str) -> bool {
    let first = fragment.split(['=', '&']).next().unwrap_or_default();
    let first = first.strip_suffix(PACKED).unwrap_or(first);
    [BEGIN, RUN, REPEAT].contains(&first) || TEXTS.contains(&first)
}

/// The plain name and the text of a parameter such as `question64`, if its Base64 is valid.
fn unpacked((name, value): &(String, String)) -> Option<(String, String)> {
    let name = name.strip_suffix(PACKED).filter(|it| TEXTS.contains(it))?;
    let text = String::from_utf8(BASE64.decode(value).ok()?).ok()?;
    Some((name.to_owned(), text))
}
