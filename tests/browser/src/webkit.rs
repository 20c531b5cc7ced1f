//! What only WebKitGTK needs: a display, because it has no headless mode, and a port for its driver, which
//! doesn't print the port that it uses.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::net::TcpStream;
use tokio::process::{Child, Command};

use crate::kind::program;
use crate::runner::Missing;
use crate::wait::eventually;

const STARTED: Duration = Duration::from_secs(20);

/// A virtual screen. Dropping it ends it.
pub struct Display {
    name: String,
    _process: Child,
}

impl Display {
    pub async fn start() -> Result<Self> {
        let mut process = Command::new(server()?)
            .args(["-displayfd", "1", "-screen", "0", "1400x1000x24"])
            .args(["-nolisten", "tcp"])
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
            _process: process,
        })
    }
}

/// The program that provides a virtual screen.
pub fn server() -> Result<PathBuf> {
    program("XVFB", &["Xvfb"])
}

/// MiniBrowser isn't on PATH, but in the same folder as WebKit's libraries.
pub fn mini_browser() -> Result<PathBuf> {
    if let Some(path) = std::env::var_os("WEBKIT") {
        return Ok(path.into());
    }
    let folders = ["/usr/lib", "/usr/libexec"].map(Path::new);
    let inner = folders.iter().filter_map(|it| it.read_dir().ok()).flatten();
    let inner = inner.filter_map(|it| Some(it.ok()?.path()));
    let all = inner.chain(folders.map(Path::to_owned));
    let mut places = all.flat_map(|folder| {
        ["webkit2gtk-4.1", "webkit2gtk-4.0", "webkitgtk-6.0"]
            .map(|version| folder.join(version).join("MiniBrowser"))
    });
    let lack = "there is no MiniBrowser of WebKitGTK: run `make setup`, or set WEBKIT to its path";
    Ok(places.find(|it| it.is_file()).ok_or(Missing(lack.into()))?)
}

pub fn capabilities(binary: &Path) -> Value {
    json!({
        "browserName": "MiniBrowser",
        "webkitgtk:browserOptions": { "binary": binary, "args": ["--automation"] },
    })
}

/// Starts the driver and waits until it accepts connections.
pub async fn start_driver(driver: &Path, display: &Display, log: &Path) -> Result<(Child, u16)> {
    let log = std::fs::File::options()
        .create(true)
        .append(true)
        .open(log)?;
    // This releases the port again, so that the driver can use it.
    let port = crate::port::unused()?;
    let mut process = Command::new(driver)
        .arg(format!("--port={port}"))
        .env("DISPLAY", &display.name)
        // Drawing directly is cheaper than imitating a graphics card, and no page lives long enough to need optimizing.
        .env("WEBKIT_DISABLE_COMPOSITING_MODE", "1")
        .env("JSC_useOMGJIT", "false")
        .stdout(log.try_clone()?)
        .stderr(log)
        .kill_on_drop(true)
        .spawn()?;
    eventually("the driver to listen", STARTED, async || {
        let ended = process.try_wait()?;
        ensure!(ended.is_none(), "it exited: {ended:?}");
        TcpStream::connect(("127.0.0.1", port)).await?;
        Ok(())
    })
    .await?;
    Ok((process, port))
}
