//! A file system that loses what wasn't flushed: ext4 in a sparse file, on a loop device. It needs Linux and root.
//!
//! The file has only what the file system has sent to its device. So a copy that is made while it is mounted lacks what
//! was only in the page cache, like a disk after a power cut. No sector is torn, and no writes are reordered.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use tempfile::TempDir;

/// Browsers derive their quota from this. Only what is written takes space.
const BYTES: u64 = 8 << 30;

/// Unless a program flushes, the journal is committed only every five minutes.
const OPTIONS: &str = "loop,commit=300,noinit_itable";

/// Dropping it unmounts and deletes it.
pub struct Image {
    folder: TempDir,
    mount_point: PathBuf,
    is_mounted: bool,
}

impl Image {
    /// Mounts a new, empty image over this folder.
    pub fn mount_at(mount_point: &Path) -> Result<Self> {
        let mut image = Self {
            folder: TempDir::with_prefix("tabraft-image-")?,
            mount_point: mount_point.to_owned(),
            is_mounted: false,
        };
        File::create_new(image.file())?.set_len(BYTES)?;
        run(Command::new("mkfs.ext4").arg("-q").arg(image.file()))
            .and_then(|()| image.mount())
            .context("power cuts need Linux, root, mkfs.ext4 and a loop device")?;
        Ok(image)
    }

    /// Loses what wasn't flushed. Kill all processes that use the image first.
    pub fn cut_power(&mut self) -> Result<()> {
        let copy = self.folder.path().join("copy");
        run(Command::new("cp")
            .arg("--sparse=always")
            .args([&self.file(), &copy]))?;
        self.unmount()?;
        std::fs::rename(copy, self.file())?;
        self.mount()
    }

    /// Flushes everything, as the kernel would after a while.
    pub fn flush(&self) -> Result<()> {
        run(Command::new("sync")
            .arg("--file-system")
            .arg(&self.mount_point))
    }

    fn file(&self) -> PathBuf {
        self.folder.path().join("ext4")
    }

    fn mount(&mut self) -> Result<()> {
        run(Command::new("mount")
            .args(["-o", OPTIONS])
            .args([&self.file(), &self.mount_point]))?;
        self.is_mounted = true;
        Ok(())
    }

    /// After a failure, the browser still runs. The kernel then frees the loop device when the last file is closed.
    fn unmount(&mut self) -> Result<()> {
        run(Command::new("umount").arg("--lazy").arg(&self.mount_point))?;
        self.is_mounted = false;
        Ok(())
    }
}

impl Drop for Image {
    fn drop(&mut self) {
        if self.is_mounted
            && let Err(error) = self.unmount()
        {
            eprintln!("the image is still mounted: {error:#}");
        }
    }
}

fn run(command: &mut Command) -> Result<()> {
    let output = command
        .output()
        .with_context(|| format!("starting {command:?}"))?;
    let complaint = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{command:?} failed: {complaint}");
    Ok(())
}
