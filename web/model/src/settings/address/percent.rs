//! Percent-encoding that survives Markdown, mail and chat.

pub fn encode(text: &str, out: &mut String) {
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
pub fn decoded(text: &str) -> String {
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
