//! Records the README's animation on a virtual desktop, in real time. `make animation` runs this.

use std::process::Stdio;

use tabraft_browser_tests::browser::Purpose;
use tabraft_browser_tests::case::{Home, dist, workspace};
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::server::Server;
use tokio::io::AsyncWriteExt;
use tokio::process::Command;

use crate::windows::{counts_on, open_all};

/// Where Openbox draws a window's ×.
const CLOSE_BUTTON: &str = "return [screenX + outerWidth - 10, screenY - 10]";
const REOPEN_BUTTON: &str = "
    const { x, y, width, height } = document.querySelector('[data-testid=help]').getBoundingClientRect();
    return [screenX + x + width / 2, screenY + outerHeight - innerHeight + y + height / 2]";

/// Three windows count. The leader's is closed, another node takes over, and the window returns.
pub async fn animation(_: &Case) -> Result<()> {
    let mut case = Case::start_in(
        Home::new(Purpose::Desktop, Kind::Chromium).await?,
        "animation",
    )
    .await?;
    // The windows show their URL, which should be the one that the README names.
    case.server = Server::start_on(8080, &dist(), "/")
        .await
        .context("the animation needs port 8080; stop `make serve` first")?;
    let outcome = record(&case).await;
    case.end().await.and(outcome)
}

async fn record(case: &Case) -> Result<()> {
    let display = case
        .browser
        .display()
        .await
        .context("there is no display")?;
    let page = case.open_at(&case.server.page("")).await?;
    page.healthy(3).await?;
    let mut windows = open_all(case, &page, 3).await?;
    page.close().await?;
    windows[0].call("transferLeader", json!([1])).await?;
    let leader = windows.remove(windows[0].healthy(3).await? as usize - 1);
    let count = async |numbers| {
        for _ in 0..numbers {
            counts_on(&windows[0]).await?;
        }
        anyhow::Ok(())
    };
    count(5).await?;

    let video = case.folder().join("screen.mkv");
    let mut recorder = ffmpeg(&format!(
        "-f x11grab -framerate 10 -i {display} -c:v utvideo"
    ))
    .arg(&video)
    .spawn()
    .context("starting ffmpeg")?;
    count(2).await?;
    let close = leader.query(CLOSE_BUTTON).await?;
    click(&display, [630.0, 320.0], close).await?;
    windows[0].claims("help", "OpenWindow").await?;
    count(3).await?;
    let before = case.browser.windows().await?;
    click(&display, close, windows[0].query(REOPEN_BUTTON).await?).await?;
    case.opened_tab(&before).await?.healthy(3).await?;
    count(3).await?;
    recorder
        .stdin
        .take()
        .context("ffmpeg has no input")?
        .write_all(b"q")
        .await?;
    ensure!(recorder.wait().await?.success(), "the recording failed");

    let animation = workspace().join("docs/pictures/close-a-window.gif");
    let mut encoder = ffmpeg("-i");
    encoder.arg(video).args([
        "-vf",
        "split[a][b];[a]palettegen=128[p];[b][p]paletteuse=dither=none",
    ]);
    ensure!(
        encoder.arg(&animation).status().await?.success(),
        "the encoding failed"
    );

    // The manual shows the first frame to readers who prefer reduced motion.
    let still = ffmpeg("-i")
        .arg(&animation)
        .args(["-frames:v", "1", "-pix_fmt", "rgb24"])
        .arg(animation.with_extension("png"))
        .status()
        .await?;
    ensure!(still.success(), "extracting the still picture failed");
    Ok(())
}

fn ffmpeg(arguments: &str) -> Command {
    let mut command = Command::new("ffmpeg");
    command
        .args(["-y", "-loglevel", "error"])
        .args(arguments.split(' '))
        .stdin(Stdio::piped())
        .kill_on_drop(true);
    command
}

/// Moves the real pointer slowly enough to follow, and clicks.
async fn click(display: &str, from: [f64; 2], to: [f64; 2]) -> Result<()> {
    let moves = (1..=8).map(|step| {
        let [x, y] =
            [0, 1].map(|axis| from[axis] + (to[axis] - from[axis]) * f64::from(step) / 8.0);
        format!("mousemove {x:.0} {y:.0} sleep 0.06 ")
    });
    let script = String::from_iter(moves) + "sleep 0.3 click 1";
    let status = Command::new("xdotool")
        .env("DISPLAY", display)
        .args(script.split(' '))
        .status()
        .await;
    ensure!(status.context("starting xdotool")?.success());
    Ok(())
}
