//! What only WebKitGTK needs: its program, and a port for its driver, which doesn't print the port that it uses.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::process::{Child, Command};

use crate::display::Display;
use crate::runner::Missing;
use crate::wait::eventually;

const STARTED: Duration = Duration::from_secs(20);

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
    // The other browsers' drivers switch the pop-up blocker off by themselves.
    let args = [
        "--automation",
        "--javascript-can-open-windows-automatically=true",
    ];
    json!({
        "browserName": "MiniBrowser",
        "webkitgtk:browserOptions": { "binary": binary, "args": args },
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
