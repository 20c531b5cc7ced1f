//! Runs `tabraft --share` on this machine only, and browsers with profiles of their own as its devices.

use std::fs;
use std::path::PathBuf;
use std::process::Stdio;
use std::sync::Arc;

use anyhow::{Context, Result};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

use crate::browser::{Browser, Kind};
use crate::build::copy;
use crate::case::{Case, dist};
use crate::http::{self, Headers};
use crate::server::with_collector;
use crate::tab::Tab;

/// The browsers find this name at 127.0.0.1. Like an address in a Wi-Fi, it has no Web Locks.
pub const HOST: &str = "room.test";
const SHARE: [&str; 4] = ["--share", "--loopback", "--address", HOST];

pub struct Room<'a> {
    case: &'a Case,
    program: Option<Child>,
    browsers: Vec<Arc<Browser>>,
    pub port: u16,
    pub code: String,
    teachers_url: String,
}

/// Ends all browsers afterwards, however the test ends.
pub async fn with_room(case: &Case, test: impl AsyncFnOnce(&mut Room) -> Result<()>) -> Result<()> {
    copy_page(case)?;
    let mut room = Room {
        case,
        program: None,
        browsers: vec![],
        port: crate::port::unused()?,
        code: String::new(),
        teachers_url: String::new(),
    };
    room.restart().await?;
    let outcome = test(&mut room).await;
    // The pages would report the end of the program.
    if outcome.is_ok() {
        for window in case.browser.windows().await? {
            case.browser
                .driver_at(&window)
                .await?
                .goto("about:blank")
                .await?;
        }
    }
    for browser in &room.browsers {
        if browser.driver().await.is_ok() {
            browser.kill().await?;
        }
    }
    outcome
}

/// Makes a page that reports to the test's server, as the other tests' pages do.
fn copy_page(case: &Case) -> Result<()> {
    let page = case.folder().join("page");
    copy(&dist(), &page)?;
    let scripts = page.join("_harness/script");
    fs::create_dir_all(&scripts)?;
    let send = format!(
        "(path, how) => fetch(new URL(path, {:?}), {{ ...how, mode: 'no-cors' }})",
        case.server.blank()
    );
    let collector =
        include_str!("collector.js").replace("globalThis.fetch.bind(globalThis)", &send);
    fs::write(scripts.join("collector.js"), collector)?;
    fs::write(scripts.join("clock.js"), include_str!("clock.js"))?;
    let index = page.join("index.html");
    Ok(fs::write(
        &index,
        with_collector(&fs::read(&index)?, "/_harness/script/collector.js")?,
    )?)
}

fn program() -> Result<PathBuf> {
    crate::locate::built_with(&std::env::current_exe()?, "tabraft")
        .context("the program is missing: run `cargo build` first")
}

impl Room<'_> {
    /// Kills the program with SIGKILL.
    pub async fn kill(&mut self) -> Result<()> {
        if let Some(mut program) = self.program.take() {
            program.kill().await?;
        }
        Ok(())
    }

    pub async fn restart(&mut self) -> Result<()> {
        self.restart_with(&SHARE).await
    }

    pub async fn restart_with(&mut self, arguments: &[&str]) -> Result<()> {
        self.kill().await?;
        let mut program = Command::new(program()?)
            .args(arguments)
            .args(["--page", "page", "--port", &self.port.to_string()])
            .current_dir(self.case.folder())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        let mut lines =
            BufReader::new(program.stdout.as_mut().context("there is no output")?).lines();
        loop {
            let line = lines.next_line().await?.context("the program ended")?;
            if let Some((_, address)) = line.split_once(&format!("opens http://{HOST}:")) {
                let (port, code) = address.split_once('/').context("there is no code")?;
                (self.port, self.code) = (port.parse()?, code.to_owned());
            }
            if let Some((url, _)) = line.split_once(" on this machine") {
                self.teachers_url = url.trim_start_matches("Open ").to_owned();
            }
            if line.starts_with("Press Ctrl-C") {
                break;
            }
        }
        self.program = Some(program);
        Ok(())
    }

    /// What the QR code contains.
    pub fn url(&self) -> String {
        format!("http://{HOST}:{}/{}", self.port, self.code)
    }

    pub fn teachers_url(&self) -> String {
        self.teachers_url.clone()
    }

    /// Opens the teacher's page in the test's own browser, and waits for a leader.
    pub async fn teacher(&self) -> Result<Tab> {
        let tab = self.case.open_at(&self.teachers_url()).await?;
        tab.healthy(3).await?;
        Ok(tab)
    }

    /// Starts another browser and opens an address in it.
    pub async fn device(&mut self, kind: Kind, url: &str) -> Result<Tab> {
        let folder = self
            .case
            .folder()
            .join(format!("device-{}", self.browsers.len()));
        let browser = Browser::start(kind, &folder).await?;
        self.browsers.push(browser.clone());
        Tab::open(&browser, url).await
    }

    /// Sends a request such as "GET /" under this name. Returns the answer's status and body.
    pub async fn request(
        &self,
        request: &str,
        host: &str,
        headers: Headers<'_>,
        body: &[u8],
    ) -> Result<(u16, Vec<u8>)> {
        let [address, host] = ["127.0.0.1", host].map(|name| format!("{name}:{}", self.port));
        let headers = [&[("Host", &*host)], headers].concat();
        let response = http::request(&address, request, &headers, body).await?;
        Ok((response.status().as_u16(), response.into_body()))
    }
}
