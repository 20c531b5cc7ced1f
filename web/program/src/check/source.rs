//! Finds and reads the text of a history.

use std::borrow::Cow;
use std::fs::File;
use std::io::{Cursor, Read, stdin};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use flate2::read::MultiGzDecoder;
use tabraft::check::text::{NotText, decode};
use trace_check::Recording;

/// The largest text, in bytes. A million operations take about 250 MB.
const BYTES_MAX: u64 = 1 << 30;
/// How many bytes show whether a file is text.
const BEGINNING: u64 = 64 << 10;
/// What Jepsen writes into the folder of a test, and the links to the newest test.
const IN_STORE: [&str; 5] = [
    "history.edn",
    "history.edn.gz",
    "history.txt",
    "latest",
    "current",
];

/// Reads a file that people, browsers or Windows have saved, compressed or not.
/// A folder of Jepsen's store stands for the history in it.
pub fn text_of(path: &Path) -> Result<String> {
    let path = inside(path)?;
    let mut source: Box<dyn Read> = match path.to_str() {
        Some("-") => Box::new(stdin()),
        _ => Box::new(File::open(&path).context("can't open it")?),
    };
    let mut bytes = read_up_to(&mut source, BEGINNING, Vec::new())?;
    if bytes.starts_with(&[0x1f, 0x8b]) {
        source = Box::new(MultiGzDecoder::new(Cursor::new(bytes).chain(source)));
        bytes = read_up_to(&mut source, BEGINNING, Vec::new())?;
    }
    // A large binary file is refused before the rest of it is read.
    ensure!(decode(&bytes, true) != Err(NotText::Nul), NotText::Nul);
    let bytes = read_up_to(&mut source, BYTES_MAX + 1, bytes)?;
    ensure!(bytes.len() as u64 <= BYTES_MAX, "it has more than 1 GiB");
    decoded(bytes)
}

fn decoded(bytes: Vec<u8>) -> Result<String> {
    match decode(&bytes, false) {
        Ok(Cow::Borrowed(text)) if text.len() == bytes.len() => Ok(String::from_utf8(bytes)?),
        Ok(text) => Ok(text.into_owned()),
        Err(error) => {
            // A trace of a program may contain anything between its objects.
            let text = decode(&bytes, true)?;
            ensure!(Recording::beginning_of(&text).is_run(), error);
            Ok(text.into_owned())
        }
    }
}

fn inside(path: &Path) -> Result<PathBuf> {
    let mut path = path.to_owned();
    while path.is_dir() {
        let mut known = IN_STORE.map(|name| path.join(name)).into_iter();
        let Some(found) = known.find(|it| it.exists()) else {
            bail!("this folder has no history.edn or history.txt, which Jepsen saves");
        };
        path = found;
    }
    Ok(path)
}

/// Adds to `bytes` until they have this `length`, or the source ends.
fn read_up_to(source: &mut dyn Read, length: u64, mut bytes: Vec<u8>) -> Result<Vec<u8>> {
    let mut source = source.take(length.saturating_sub(bytes.len() as u64));
    source.read_to_end(&mut bytes).context("can't read it")?;
    Ok(bytes)
}
