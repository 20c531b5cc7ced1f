//! Joins screenshots of the same size into an animated PNG. Their compressed pixels are used as they are.

use std::path::Path;

use anyhow::{Context, Result};

use crate::tab::Tab;

const SIGNATURE: usize = 8;

#[derive(Default)]
pub struct Animation {
    /// Each screenshot, and for how many milliseconds it is shown.
    frames: Vec<(Vec<u8>, u16)>,
}

impl Animation {
    pub async fn add(&mut self, tab: &Tab, ms: u16) -> Result<()> {
        let driver = tab.browser.driver_at(&tab.window).await?;
        self.frames.push((driver.screenshot_as_png().await?, ms));
        Ok(())
    }

    pub fn save(&self, path: &Path) -> Result<()> {
        let (first, _) = self.frames.first().context("there is no frame")?;
        let header = content(first, b"IHDR");
        let mut file = first[..SIGNATURE].to_vec();
        let mut write = |kind: &[u8; 4], parts: &[&[u8]]| {
            let chunk = [kind, &parts.concat()[..]].concat();
            file.extend((chunk.len() as u32 - 4).to_be_bytes());
            file.extend(&chunk);
            file.extend(crc32fast::hash(&chunk).to_be_bytes());
        };
        write(b"IHDR", &[&header]);
        // It plays forever.
        write(
            b"acTL",
            &[&(self.frames.len() as u32).to_be_bytes(), &[0; 4]],
        );
        for (n, (png, ms)) in (0_u32..).zip(&self.frames) {
            // Control and data chunks are numbered together, except for the first frame's data.
            let control = (2 * n).saturating_sub(1).to_be_bytes();
            write(
                b"fcTL",
                &[
                    &control,
                    &header[..8],
                    &[0; 8],
                    &ms.to_be_bytes(),
                    &1_000_u16.to_be_bytes(),
                    &[0; 2],
                ],
            );
            match n {
                0 => write(b"IDAT", &[&content(png, b"IDAT")]),
                _ => write(b"fdAT", &[&(2 * n).to_be_bytes(), &content(png, b"IDAT")]),
            }
        }
        write(b"IEND", &[]);
        Ok(std::fs::write(path, file)?)
    }
}

/// What all chunks of this kind contain.
fn content(png: &[u8], kind: &[u8; 4]) -> Vec<u8> {
    let (mut rest, mut content) = (&png[SIGNATURE..], Vec::new());
    while let Some((length, chunk)) = rest.split_first_chunk() {
        let end = 4 + u32::from_be_bytes(*length) as usize;
        if chunk.starts_with(kind) {
            content.extend(&chunk[4..end]);
        }
        rest = &chunk[end + 4..];
    }
    content
}
