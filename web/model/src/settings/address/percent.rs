//! Percent-encoding that survives Markdown, mail and chat. `form_urlencoded` would leave every `*`, `_`, `-` and `.` as it is.

pub fn encode(text: &str, out: &mut String) {
    let bytes = text.as_bytes();
    let is_plain = |at: usize| bytes.get(at).is_some_and(u8::is_ascii_alphanumeric);
    for (at, &byte) in bytes.iter().enumerate() {
        // Inside a word, these neither end a link nor begin emphasis.
        let joins = b"-._,".contains(&byte) && at > 0 && is_plain(at - 1) && is_plain(at + 1);
        if is_plain(at) || joins {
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
