//! Gives invisible characters a sign, so that people can tell " a" from "a", and a line break from
//! a space.

/// Up to this many spaces are drawn one by one. For more, their number is shown.
const SPACES_DRAWN: usize = 8;

/// A part of a text, with a sign if it is invisible.
#[derive(Debug, PartialEq)]
pub struct Part {
    pub text: String,
    pub sign: Option<String>,
}

/// A key or a value for places that allow only plain text, such as tooltips.
pub fn plain(text: &str) -> String {
    let parts = parts(text).into_iter();
    parts.map(|part| part.sign.unwrap_or(part.text)).collect()
}

pub fn parts(text: &str) -> Vec<Part> {
    let chars: Vec<char> = text.chars().collect();
    let mut parts: Vec<Part> = Vec::new();
    let mut at = 0;
    while let Some(&c) = chars.get(at) {
        let spaces = chars[at..].iter().take_while(|next| **next == ' ').count();
        let length = spaces.max(1);
        let before = at.checked_sub(1).map(|at| chars[at]);
        let after = chars.get(at + length).copied();
        let sign = match spaces {
            0 => sign(c, before, after),
            1 if before.is_some() && after.is_some() => None,
            n if n <= SPACES_DRAWN => Some("␣".repeat(n)),
            n => Some(format!("␣×{n}")),
        };
        let here = &chars[at..at + length];
        match parts.last_mut() {
            Some(last) if last.sign.is_none() && sign.is_none() => last.text.extend(here),
            _ => parts.push(Part {
                text: here.iter().collect(),
                sign,
            }),
        }
        at += length;
    }
    parts
}

/// The sign for an invisible character between `before` and `after`.
fn sign(c: char, before: Option<char>, after: Option<char>) -> Option<String> {
    let code = u32::from(c);
    let joins = before.is_some_and(|previous| !previous.is_ascii());
    let sign = match c {
        '\n' => '↵',
        '\t' => '⇥',
        '\u{7f}' => '␡',
        '\0'..='\u{1f}' => char::from_u32(0x2400 + code)?,
        // Part of an emoji or a letter.
        '\u{fe00}'..='\u{fe0f}' if joins || after == Some('\u{20e3}') => return None,
        '\u{e0020}'..='\u{e007f}' if joins => return None,
        // Some languages use them between letters.
        '\u{200c}' | '\u{200d}' | '\u{3000}' if joins && after.is_some() => return None,
        '\u{80}'..='\u{a0}'
        | '\u{ad}'
        | '\u{34f}'
        | '\u{61c}'
        | '\u{115f}'
        | '\u{1160}'
        | '\u{1680}'
        | '\u{17b4}'
        | '\u{17b5}'
        | '\u{180b}'..='\u{180f}'
        | '\u{2000}'..='\u{200f}'
        | '\u{2028}'..='\u{202f}'
        | '\u{205f}'..='\u{206f}'
        | '\u{2800}'
        | '\u{3000}'
        | '\u{3164}'
        | '\u{fe00}'..='\u{fe0f}'
        | '\u{feff}'
        | '\u{ffa0}'
        | '\u{fff0}'..='\u{fffb}'
        | '\u{e0000}'..='\u{e0fff}' => return Some(format!("U+{code:04X}")),
        _ => return None,
    };
    Some(sign.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]

    fn what_cannot_be_seen_has_a_sign() {
        for (text, wanted) in [
            ("order", "order"),
            ("two words", "two words"),
            (" order", "␣order"),
            ("order ", "order␣"),
            ("two  words", "two␣␣words"),
            (" ", "␣"),
            ("a          b", "a␣×10b"),
            ("a\nb\tc", "a↵b⇥c"),
            ("a\0\u{7f}", "a␀␡"),
            ("a\u{a0}b", "aU+00A0b"),
            ("order\u{200b}", "orderU+200B"),
            ("o\u{200d}rder", "oU+200Drder"),
            ("\u{feff}order", "U+FEFForder"),
            ("\u{202e}order", "U+202Eorder"),
            ("order\u{fe0f}", "orderU+FE0F"),
        ] {
            assert_eq!(plain(text), wanted);
            let kept: String = parts(text).into_iter().map(|part| part.text).collect();
            assert_eq!(kept, text);
        }
    }

    #[test]
    fn text_in_any_language_is_as_it_was() {
        for text in ["grüße", "👩‍👩‍👧 ❤️ 1️⃣ 🏴󠁧󠁢󠁥󠁮󠁧󠁿", "می‌خواهم", "東京　大阪", "क्‍ष"]
        {
            assert_eq!(plain(text), text);
        }
    }
}
