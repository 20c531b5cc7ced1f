//! A bad network between one device and a room's program: a proxy on this machine. Its visitors aren't the teacher.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use anyhow::{Context, Result};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::{JoinHandle, JoinSet};

const PART_BYTES: usize = 16 << 10;

#[derive(Default)]
pub struct Faults {
    /// Requests that contain this never get an answer, as often as the number says.
    pub stalls: Option<(&'static str, usize)>,
    /// The speed of each connection, in each direction.
    pub bytes_per_second: Option<u32>,
    /// Raise it to drop all connections without telling either side.
    pub drops: usize,
    /// How many WebSockets were requested.
    pub sockets: usize,
}

#[derive(Clone, Default)]
struct Shared(Arc<Mutex<Faults>>);

pub struct Wifi {
    pub port: u16,
    faults: Shared,
    accepting: JoinHandle<()>,
}

impl Wifi {
    pub fn to(port: u16) -> Result<Self> {
        let listener = crate::port::listen()?;
        listener.set_nonblocking(true)?;
        let listener = TcpListener::from_std(listener)?;
        let faults = Shared::default();
        Ok(Self {
            port: listener.local_addr()?.port(),
            faults: faults.clone(),
            accepting: tokio::spawn(async move {
                let mut connections = JoinSet::new();
                while let Ok((device, _)) = listener.accept().await {
                    connections.spawn(faults.clone().pass(device, port));
                }
            }),
        })
    }

    pub fn faults(&self) -> MutexGuard<'_, Faults> {
        self.faults.get()
    }
}

impl Drop for Wifi {
    fn drop(&mut self) {
        self.accepting.abort();
    }
}

impl Shared {
    fn get(&self) -> MutexGuard<'_, Faults> {
        self.0.lock().unwrap_or_else(|it| it.into_inner())
    }

    async fn pass(self, mut device: TcpStream, port: u16) -> Result<()> {
        let drops = self.get().drops;
        let mut head = Vec::new();
        while !head.ends_with(b"\r\n\r\n") {
            head.push(device.read_u8().await?);
        }
        let head = String::from_utf8(head)?;
        if self.stalls(&head) || self.get().drops != drops {
            return std::future::pending().await;
        }
        let (request, headers) = head.split_once("\r\n").context("no request")?;
        let head = format!("{request}\r\nX-Forwarded-For: unknown\r\n{headers}");
        let mut program = TcpStream::connect(("127.0.0.1", port)).await?;
        device.set_nodelay(true)?;
        program.set_nodelay(true)?;
        program.write_all(head.as_bytes()).await?;
        let (device, program) = (device.split(), program.split());
        let (up, down) = (
            self.copy(device.0, program.1, drops),
            self.copy(program.0, device.1, drops),
        );
        tokio::try_join!(up, down).map(drop)
    }

    fn stalls(&self, head: &str) -> bool {
        let mut faults = self.get();
        faults.sockets += usize::from(head.to_lowercase().contains("upgrade: websocket"));
        let stalls = faults.stalls.as_mut();
        let stalls = stalls.filter(|(text, times)| *times > 0 && head.contains(text));
        stalls.map(|(_, times)| *times -= 1).is_some()
    }

    async fn copy(
        &self,
        mut from: impl AsyncRead + Unpin,
        mut to: impl AsyncWrite + Unpin,
        drops: usize,
    ) -> Result<()> {
        let mut part = vec![0; PART_BYTES];
        loop {
            let length = from.read(&mut part).await.unwrap_or(0);
            if self.get().drops != drops {
                return std::future::pending().await;
            }
            if length == 0 {
                return Ok(to.shutdown().await?);
            }
            to.write_all(&part[..length]).await?;
            let speed = self.get().bytes_per_second;
            if let Some(speed) = speed {
                tokio::time::sleep(Duration::from_secs(length as u64) / speed).await;
            }
        }
    }
}
