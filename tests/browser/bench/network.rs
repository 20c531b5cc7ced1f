//! A slow network between the browser and the server: a proxy on loopback, whose connections share one line.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Mutex, mpsc};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

const BITS_PER_SECOND: f64 = 10e6;
const ROUND_TRIP: Duration = Duration::from_millis(50);
const PACKET_BYTES: usize = 4_096;
/// A connection gets its next packet ready this early, so that late timers don't leave the line idle.
const AHEAD: Duration = Duration::from_millis(5);
const PACKETS_MAX: usize = 64;

/// When one direction of the line is free again.
type Line = Arc<Mutex<Instant>>;

/// Runs until it is dropped.
pub struct Proxy {
    pub address: SocketAddr,
    _task: JoinSet<()>,
}

impl Proxy {
    pub async fn start(server: SocketAddr) -> Result<Self> {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await?;
        let address = listener.local_addr()?;
        let lines = [(); 2].map(|()| Arc::new(Mutex::new(Instant::now())));
        let mut task = JoinSet::new();
        task.spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((browser, _)) = listener.accept().await {
                connections.spawn(connect(browser, server, lines.clone()));
            }
        });
        Ok(Self {
            address,
            _task: task,
        })
    }
}

async fn connect(browser: TcpStream, server: SocketAddr, [up, down]: [Line; 2]) -> Result<()> {
    // TCP's handshake.
    sleep(ROUND_TRIP).await;
    let server = TcpStream::connect(server).await?;
    browser.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let ((from_browser, to_browser), (from_server, to_server)) =
        (browser.into_split(), server.into_split());
    tokio::try_join!(
        forward(from_browser, to_server, up),
        forward(from_server, to_browser, down)
    )?;
    Ok(())
}

async fn forward(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, line: Line) -> Result<()> {
    let (sender, mut packets) = mpsc::channel(PACKETS_MAX);
    let send = async move {
        let mut packet = [0; PACKET_BYTES];
        while let length @ 1.. = from.read(&mut packet).await? {
            let mut free = line.lock().await;
            let sent = Instant::now().max(*free)
                + Duration::from_secs_f64(8.0 * length as f64 / BITS_PER_SECOND);
            *free = sent;
            drop(free);
            sender
                .send((sent + ROUND_TRIP / 2, packet[..length].to_vec()))
                .await?;
            sleep_until(sent - AHEAD).await;
        }
        anyhow::Ok(())
    };
    let deliver = async move {
        while let Some((arrives, packet)) = packets.recv().await {
            sleep_until(arrives).await;
            to.write_all(&packet).await?;
        }
        Ok(())
    };
    tokio::try_join!(send, deliver).map(drop)
}
