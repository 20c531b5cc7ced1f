//! Decodes text files. A byte order mark decides the encoding, and everything else is UTF-8.
//!
//! `encoding_rs` does the same in one call, but its tables of other encodings would add 96 KB to the page's download.

use std::borrow::Cow;

use thiserror::Error;

/// Why a file can't be decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum NotText {
    #[error("it isn't text in {0}. Save it as UTF-8")]
    Invalid(&'static str),
    #[error(
        "it contains NUL bytes. It may be UTF-16 without a byte order mark, or mix encodings, as after \
         PowerShell's >>. Save all of it as UTF-8"
    )]
    Nul,
    #[error("it begins in UTF-16, and continues in another encoding. Save all of it as UTF-8")]
    Mixed,
    #[error("its lines end in CR alone. Save it with LF or CRLF")]
    CarriageReturns,
}

/// Returns the text without its byte order mark. With `lossy`, invalid bytes become U+FFFD.
///
/// # Errors
/// Even with `lossy`, a file that mixes encodings is refused, because only a part of it would be read.
pub fn decode(bytes: &[u8], lossy: bool) -> Result<Cow<'_, str>, NotText> {
    let utf16 = |text: Result<String, _>| text.map_err(|_| NotText::Invalid("UTF-16"));
    let text: Cow<str> = match bytes {
        [0xff, 0xfe, rest @ ..] | [0xfe, 0xff, rest @ ..] if has_ascii_object(rest) => {
            return Err(NotText::Mixed);
        }
        [0xff, 0xfe, rest @ ..] if lossy => String::from_utf16le_lossy(rest).into(),
        [0xfe, 0xff, rest @ ..] if lossy => String::from_utf16be_lossy(rest).into(),
        [0xff, 0xfe, rest @ ..] => utf16(String::from_utf16le(rest))?.into(),
        [0xfe, 0xff, rest @ ..] => utf16(String::from_utf16be(rest))?.into(),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest if lossy => String::from_utf8_lossy(rest),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => str::from_utf8(rest)
            .map_err(|_| NotText::Invalid("UTF-8"))?
            .into(),
    };
    if text.contains('\0') {
        return Err(NotText::Nul);
    }
    // As one line, a comment would hide the rest of a history, and a trace would have no ends of tests.
    if !text.contains('\n') && text.trim().contains('\r') {
        return Err(NotText::CarriageReturns);
    }
    Ok(text)
}

/// Whether the bytes have a line of JSON or EDN in ASCII. As UTF-16, it would decode to Chinese characters without any
/// error, and the reader of traces would skip those as a program's other output.
fn has_ascii_object(bytes: &[u8]) -> bool {
    bytes
        .split(|byte| !(b' '..=b'~').contains(byte))
        .any(|ascii| ascii.len() >= 16 && ascii.contains(&b'{') && ascii.contains(&b':'))
}

#[test]
fn asian_text_in_utf16_is_not_taken_for_ascii() {
    // Most bytes of these characters are printable in ASCII, and those of ほ and 机 include `{` and `:`.
    let text = "{ほかのひとがすぐにあたたかいはなしをした: 主机 主机 服务器的日志}";
    let units = [0xfeff].into_iter().chain(text.encode_utf16());
    let bytes = Vec::from_iter(units.flat_map(u16::to_le_bytes));
    assert_eq!(decode(&bytes, false).as_deref(), Ok(text));
}
