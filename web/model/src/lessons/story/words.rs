//! The words of the story's screen. The code has them in English, and the `word` lines of `www/story.txt` translate them.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt::Display;

/// English texts and their translations.
pub type Words = Vec<(String, String)>;

thread_local! {
    static WORDS: RefCell<Words> = RefCell::default();
}

pub fn set(words: &Words) {
    WORDS.set(words.clone());
}

/// Translates a text and fills it in: `word!("term {term}", term = 2)`.
#[macro_export]
macro_rules! word {
    ($text:literal $(, $name:ident = $value:expr)* $(,)?) => {{
        const _: () = assert!($crate::lessons::story::english::contains($text), "add this text to story/english.rs");
        $crate::lessons::story::words::translate($text, &[$((concat!("{", stringify!($name), "}"), &$value)),*])
    }};
}

pub fn translate(english: &str, values: &[(&str, &dyn Display)]) -> String {
    let text = WORDS.with_borrow(|words| {
        words
            .iter()
            .find(|(known, _)| known == english)
            .map_or(english, |(_, text)| text)
            .to_owned()
    });
    values.iter().fold(text, |text, (placeholder, value)| {
        text.replace(placeholder, &value.to_string())
    })
}

/// Reads `leader => Anführer`. Without a translation, the text stays English.
pub(super) fn parse(line: &str) -> Result<Option<(String, String)>, String> {
    let (english, own) = line
        .split_once("=>")
        .ok_or("It lacks “=>” before the translation.")?;
    let placeholders = |text: &str| {
        BTreeSet::from_iter(
            text.split('{')
                .skip(1)
                .filter_map(|rest| Some(rest.split_once('}')?.0.to_owned())),
        )
    };
    if let Some(unknown) = placeholders(own).difference(&placeholders(english)).next() {
        return Err(format!("The English text has no {{{unknown}}}."));
    }
    Ok((!own.trim().is_empty()).then(|| (english.trim().to_owned(), own.trim().to_owned())))
}

#[test]
fn a_translation_can_reorder_its_values() {
    set(&Vec::from_iter(
        parse("{number} of {all} => {all} 中 {number}").unwrap(),
    ));
    assert_eq!(word!("{number} of {all}", number = 1, all = "3"), "3 中 1");
    assert_eq!(word!("term {term}", term = 2), "term 2");
    assert!(
        parse("term {term} => Amtszeit {Amtszeit}")
            .unwrap_err()
            .contains("{Amtszeit}")
    );
}
