//! The address at which people join, as text and as a QR code.

use std::io::IsTerminal;
use std::sync::Arc;

use anyhow::{Context, Result};
use axum::extract::State;
use axum::http::header;
use axum::response::IntoResponse;
use qrcode::QrCode;
use qrcode::render::{svg, unicode};

use super::Room;

/// Another name of the page. At `/`, a service worker may answer with a build that knows no rooms.
pub const PAGE: &str = "room.html";

pub struct Invitation {
    /// This machine's names. The first is the likeliest.
    hosts: Vec<String>,
    port: u16,
    code: String,
    qr: QrCode,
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
    pub fn new(hosts: Vec<String>, port: u16, code: &str) -> Result<Self> {
        let host = hosts
            .first()
            .context("this machine is in no network: connect it, or add --loopback")?;
        let qr = QrCode::new(url(host, port, code))?;
        Ok(Self {
            hosts,
            port,
            code: code.to_owned(),
            qr,
        })
    }

    pub fn url(&self) -> String {
        url(&self.hosts[0], self.port, &self.code)
    }

    pub fn teachers_url(&self) -> String {
        url("127.0.0.1", self.port, &self.code)
    }

    /// Where these short addresses lead.
    pub fn page(&self) -> String {
        format!("/{PAGE}?room={}", self.code)
    }

    pub fn names(&self, host: &str) -> bool {
        self.hosts[0].eq_ignore_ascii_case(host)
    }

    /// Takes as long for a code that is nearly right as for any other.
    pub fn has_code(&self, typed: &str) -> bool {
        let pairs = typed.bytes().zip(self.code.bytes());
        let differs = pairs.fold(0, |sum, (a, b)| sum | (a.to_ascii_lowercase() ^ b));
        typed.len() == self.code.len() && differs == 0
    }

    pub fn print(&self) {
        // Cameras expect black on white, whatever the terminal's colours are.
        let has_colours = std::io::stdout().is_terminal()
            && anstyle_query::windows::enable_ansi_colors() != Some(false);
        let (on, off) = match has_colours {
            true => ("\x1b[30;107m", "\x1b[0m"),
            false => ("", ""),
        };
        for line in self.qr.render::<unicode::Dense1x2>().build().lines() {
            say!("{on}{line}{off}");
        }
        say!(
            "Open {} on this machine. That is the teacher's page.",
            self.teachers_url()
        );
        say!(
            "Everyone else joins the same Wi-Fi, then scans the code or opens {}",
            self.url()
        );
        if let others @ [_, ..] = &self.hosts[1..] {
            say!(
                "If that is the wrong network, choose another with --address: {}",
                others.join(", ")
            );
        }
        say!("Everyone with this address can read and write. Nothing is encrypted.");
    }
}

fn url(host: &str, port: u16, code: &str) -> String {
    format!("http://{host}:{port}/{code}")
}

pub async fn picture(State(room): State<Arc<Room>>) -> impl IntoResponse {
    let picture = room.invitation.qr.render::<svg::Color>().build();
    ([(header::CONTENT_TYPE, "image/svg+xml")], picture)
}
