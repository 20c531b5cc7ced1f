//! A virtual X screen, for a browser that isn't headless.

use std::path::PathBuf;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, Result};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

use crate::kind::program;

const STARTED: Duration = Duration::from_secs(20);

/// A virtual screen. Dropping it ends it.
pub struct Display {
    pub name: String,
    processes: Vec<Child>,
}

impl Display {
    /// `size` is the width, height and colour depth.
    pub async fn start(size: &str) -> Result<Self> {
        let mut process = Command::new(server()?)
            .args(["-displayfd", "1", "-screen", "0", size])
            .args(["-nolisten", "tcp", "-wr"])
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .kill_on_drop(true)
            .spawn()
            .context("starting a display")?;
        let mut lines =
            BufReader::new(process.stdout.take().context("the display has no stdout")?).lines();
        let line = tokio::time::timeout(STARTED, lines.next_line()).await;
        let number = line.context("the display didn't start")??;
        let number = number.context("the display exited at once")?;
        Ok(Self {
            name: format!(":{}", number.trim()),
            processes: vec![process],
        })
    }

    /// A screen with a window manager, which gives windows their title bars.
    pub async fn start_desktop() -> Result<Self> {
        let mut display = Self::start("1260x640x24").await?;
        let mut openbox = Command::new(program("OPENBOX", &["openbox"])?);
        display.processes.push(
            openbox
                .env("DISPLAY", &display.name)
                .stderr(Stdio::null())
                .kill_on_drop(true)
                .spawn()?,
        );
        Ok(display)
    }
}

/// The program that provides a virtual screen.
pub fn server() -> Result<PathBuf> {
    program("XVFB", &["Xvfb"])
}
