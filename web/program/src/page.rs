//! The files of the page, which `build.rs` puts into the program.

use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, OnceLock};

use anyhow::{Result, ensure};
use flate2::read::GzDecoder;

include!(concat!(env!("OUT_DIR"), "/files.rs"));

pub struct File {
    name: &'static str,
    /// Changes with the content.
    pub tag: &'static str,
    /// The content, compressed with gzip.
    pub packed: &'static [u8],
}

/// A folder whose files take the place of these.
static FOLDER: OnceLock<PathBuf> = OnceLock::new();

pub fn read_from(folder: PathBuf) -> Result<()> {
    ensure!(
        folder.join("index.html").is_file(),
        "{} has no index.html: build the page first",
        folder.display()
    );
    FOLDER.get_or_init(|| folder);
    Ok(())
}

pub fn folder() -> Option<&'static Path> {
    FOLDER.get().map(PathBuf::as_path)
}

pub fn ensure_there() -> Result<()> {
    ensure!(
        FOLDER.get().is_some() || file("index.html").is_some(),
        "this program was built without the page: run `make build`, then build the program again"
    );
    Ok(())
}

/// A file of the page. The path is relative to the page.
pub fn file(path: &str) -> Option<&'static File> {
    let place = FILES.binary_search_by_key(&path, |it| it.name).ok()?;
    Some(&FILES[place])
}

/// The build number of these files. A development build has none.
pub fn build() -> Option<&'static str> {
    static NUMBER: LazyLock<Option<String>> = LazyLock::new(|| {
        let page = String::from_utf8(file("index.html")?.content().ok()?).ok()?;
        let (_, rest) = page.split_once("<meta name=\"build\" content=\"")?;
        let (number, _) = rest.split_once('"')?;
        (!number.is_empty()).then(|| number.to_owned())
    });
    NUMBER.as_deref()
}

impl File {
    /// The content for a program that doesn't understand gzip.
    pub fn content(&self) -> std::io::Result<Vec<u8>> {
        let mut content = Vec::new();
        GzDecoder::new(self.packed).read_to_end(&mut content)?;
        Ok(content)
    }
}
