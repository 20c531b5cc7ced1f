//! The address at which people join, as text and as a QR code.

use std::io::IsTerminal;
use std::sync::Arc;

use anyhow::{Result, ensure};
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use qrcode::QrCode;
use qrcode::render::{svg, unicode};

use super::Room;
use super::file::Kept;

/// Another name of the page. At `/`, a service worker may answer with a build that knows no rooms.
pub const PAGE: &str = "room.html";

pub struct Invitation {
    /// This machine's names. The first is the likeliest.
    hosts: Vec<String>,
    port: u16,
}

/// Checks the value of `--address`.
pub fn host(text: &str) -> Result<String, &'static str> {
    let is_plain = |it: char| it.is_ascii_alphanumeric() || matches!(it, '.' | '-');
    match !text.is_empty() && text.chars().all(is_plain) {
        true => Ok(text.to_ascii_lowercase()),
        false => {
            Err("give a name or an IPv4 address such as 192.168.1.20, without http:// and port")
        }
    }
}

impl Invitation {
    pub fn new(hosts: Vec<String>, port: u16) -> Result<Self> {
        ensure!(
            !hosts.is_empty(),
            "this machine is in no network: connect it, or add --loopback"
        );
        Ok(Self { hosts, port })
    }

    pub fn url(&self, room: &Kept) -> String {
        url(&self.hosts[0], self.port, &room.code)
    }

    pub fn teachers_url(&self, room: &Kept) -> String {
        url("127.0.0.1", self.port, &room.teachers_secret)
    }

    /// The cookie with the teacher's secret. Browsers share cookies between ports, so each room needs its own name.
    pub fn cookie_name(&self) -> String {
        format!("tabraft-teacher-{}", self.port)
    }

    pub fn names(&self, host: &str) -> bool {
        self.hosts[0].eq_ignore_ascii_case(host)
    }

    pub fn print(&self, room: &Kept) -> Result<()> {
        let qr = QrCode::new(&room.url)?;
        // Cameras expect black on white, whatever the terminal's colours are.
        let has_colours = std::io::stdout().is_terminal()
            && anstyle_query::windows::enable_ansi_colors() != Some(false);
        let (on, off) = match has_colours {
            true => ("\x1b[30;107m", "\x1b[0m"),
            false => ("", ""),
        };
        for line in qr.render::<unicode::Dense1x2>().build().lines() {
            say!("{on}{line}{off}");
        }
        say!(
            "Open {} on this machine. That is the teacher's page: keep its URL to yourself.",
            self.teachers_url(room)
        );
        say!(
            "Everyone else joins the same Wi-Fi, then scans the code or opens {}",
            room.url
        );
        if let others @ [_, ..] = &self.hosts[1..] {
            say!(
                "If that is the wrong network, choose another with --address: {}",
                others.join(", ")
            );
        }
        say!("Everyone with this address can read and write. Nothing is encrypted.");
        Ok(())
    }
}

fn url(host: &str, port: u16, code: &str) -> String {
    format!("http://{host}:{port}/{code}")
}

pub async fn picture(State(room): State<Arc<Room>>) -> Result<impl IntoResponse, StatusCode> {
    let url = room.hub().kept().url.clone();
    let qr = QrCode::new(url).map_err(|_| StatusCode::INTERNAL_SERVER_ERROR)?;
    let picture = qr.render::<svg::Color>().build();
    Ok(([(header::CONTENT_TYPE, "image/svg+xml")], picture))
}
