//! Decodes the text files that programs, browsers and Windows save.

use std::borrow::Cow;

/// Reads UTF-8, or UTF-16 in either order, which PowerShell writes. Bytes that aren't text are replaced in `lossy` texts.
/// Otherwise, the error names the encoding that the bytes don't have.
///
/// # Errors
/// The name of the encoding.
pub fn decode(bytes: &[u8], lossy: bool) -> Result<Cow<'_, str>, &'static str> {
    let (first, mut rest) = part(bytes, lossy)?;
    let mut text = first;
    // PowerShell appends UTF-16 to any file, and other programs append UTF-8.
    while !rest.is_empty() {
        let (next, after) = part(rest, lossy)?;
        text.to_mut().push_str(&next);
        rest = after;
    }
    Ok(text)
}

/// Reads the lines that have the encoding of the first, and returns the rest.
fn part(bytes: &[u8], lossy: bool) -> Result<(Cow<'_, str>, &[u8]), &'static str> {
    let Some((unit, mark)) = utf16_at(bytes) else {
        let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
        let lines = bytes.split_inclusive(|it| *it == b'\n');
        let end = match bytes.contains(&0) {
            true => lines
                .take_while(|it| utf16_at(it).is_none())
                .map(<[u8]>::len)
                .sum(),
            false => bytes.len(),
        };
        let text = match lossy {
            true => String::from_utf8_lossy(&bytes[..end]),
            false => str::from_utf8(&bytes[..end]).map_err(|_| "UTF-8")?.into(),
        };
        return Ok((text, &bytes[end..]));
    };
    let bytes = &bytes[mark..];
    let units = bytes.as_chunks::<2>().0.iter();
    let mut line_ends = units
        .enumerate()
        .filter(|it| unit(*it.1) == u16::from(b'\n'))
        .map(|it| 2 * it.0 + 2);
    let is_other = |rest: &[u8]| {
        let is_ascii = rest.len() >= 8 && rest[..8].iter().all(|it| it.is_ascii() && *it != 0);
        is_ascii || utf16_at(rest).is_some_and(|it| it.1 > 0)
    };
    let (own, rest) = bytes.split_at(
        line_ends
            .find(|it| is_other(&bytes[*it..]))
            .unwrap_or(bytes.len()),
    );
    Ok((utf16(own, unit, lossy)?, rest))
}

type Unit = fn([u8; 2]) -> u16;

/// The order of UTF-16 that begins here, and the length of its byte order mark.
fn utf16_at(bytes: &[u8]) -> Option<(Unit, usize)> {
    match bytes {
        [0xff, 0xfe, ..] => Some((u16::from_le_bytes, 2)),
        [0xfe, 0xff, ..] => Some((u16::from_be_bytes, 2)),
        // Some programs save no byte order mark. Every text that is read here begins with an ASCII character.
        [1..=255, 0, ..] => Some((u16::from_le_bytes, 0)),
        [0, 1..=255, ..] => Some((u16::from_be_bytes, 0)),
        _ => None,
    }
}

fn utf16(
    bytes: &[u8],
    unit: impl Fn([u8; 2]) -> u16,
    lossy: bool,
) -> Result<Cow<'static, str>, &'static str> {
    let (units, rest) = bytes.as_chunks::<2>();
    let units: Vec<u16> = units.iter().map(|it| unit(*it)).collect();
    match lossy {
        true => Ok(String::from_utf16_lossy(&units).into()),
        false if rest.is_empty() => String::from_utf16(&units)
            .map(Cow::Owned)
            .map_err(|_| "UTF-16"),
        false => Err("UTF-16"),
    }
}
