//! Reads and writes the parts of wasm's binary format that a release changes.

/// From the binary format: the length of the header, and the ids of sections.
pub const HEADER: usize = 8;
pub const CUSTOM: u8 = 0;
pub const IMPORTS: u8 = 2;
pub const CODE: u8 = 10;
pub const FUNCTION_NAMES: u8 = 1;

pub fn section(module: &[u8], wanted: u8) -> Option<&[u8]> {
    let mut rest = module.get(HEADER..)?;
    loop {
        let (id, content) = (*rest.split_off_first()?, read_sized(&mut rest)?);
        if id == wanted {
            return Some(content);
        }
    }
}

/// Numbers are in LEB128.
pub fn read_number(bytes: &mut &[u8]) -> Option<usize> {
    let last = bytes.iter().position(|byte| *byte < 128)?;
    Some(
        bytes
            .split_off(..=last)?
            .iter()
            .rfold(0, |high, byte| high << 7 | usize::from(byte & 127)),
    )
}

pub fn read_sized<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let size = read_number(bytes)?;
    bytes.split_off(..size)
}

pub fn number(value: usize) -> Vec<u8> {
    match value {
        ..128 => vec![value as u8],
        _ => [vec![value as u8 | 128], number(value >> 7)].concat(),
    }
}

pub fn sized(bytes: &[u8]) -> Vec<u8> {
    [&number(bytes.len()), bytes].concat()
}

pub fn with_section(module: &[u8], wanted: u8, new: &[u8]) -> Option<Vec<u8>> {
    let (header, mut rest) = module.split_at_checked(HEADER)?;
    let mut changed = header.to_vec();
    while let Some(&id) = rest.split_off_first() {
        let content = read_sized(&mut rest)?;
        changed.push(id);
        changed.extend(sized(if id == wanted { new } else { content }));
    }
    Some(changed)
}
