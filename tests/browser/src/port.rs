//! Ports for the tests' servers.
//!
//! None is used twice, because a browser remembers an earlier test's data and service worker by it. And they are below
//! those that the system hands out, so no connection takes one while its server restarts.

use std::net::TcpListener;
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::{Context, Result};

const FIRST: u32 = 12_000;
const COUNT: u32 = 20_000;

pub fn listen() -> Result<TcpListener> {
    static TRIED: AtomicU32 = AtomicU32::new(0);
    // Another run on this machine probably begins elsewhere.
    let begin = std::process::id() % COUNT * 997;
    let next = |_| FIRST + (begin + TRIED.fetch_add(1, Ordering::Relaxed)) % COUNT;
    let mut ports = (0..COUNT).map(next);
    let found = ports.find_map(|port| TcpListener::bind(("127.0.0.1", port as u16)).ok());
    found.context("no port is free")
}

/// For a server that listens by itself.
pub fn unused() -> Result<u16> {
    Ok(listen()?.local_addr()?.port())
}
