//! `tabraft --share`: gives the devices of a room what tabs get from their browser, so that they form one cluster. The
//! program runs no node and stores no key. `www/room` is the other side.
//!
//! - [`hub`] has the channels, the [`locks`] and the cluster's record. [`file`] keeps what must survive a restart.
//! - [`socket`] connects a device's page and workers with the hub. They speak [`protocol`], in [`frame`]s, which wait in an
//!   [`outbox`].
//! - [`door`] decides who gets in, and [`invitation`] tells people how, at one of the machine's [`addresses`].
//! - [`keys`] reads and writes over HTTP.

mod addresses;
mod door;
mod file;
mod frame;
mod hub;
mod invitation;
mod keys;
mod locks;
mod outbox;
mod protocol;
mod socket;

use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard};

use anyhow::Result;
use axum::Router;
use axum::routing::get;
use clap::Args;

use self::file::RoomFile;
use self::hub::Hub;
use self::invitation::Invitation;
use crate::{page, serve};

#[derive(Args)]
#[command(next_help_heading = "A cluster of the devices in a room")]
pub struct Options {
    /// Let the phones and laptops in this network join one cluster
    #[arg(long)]
    pub share: bool,
    /// This machine's name or IP address for the others. By default its address in the local network
    #[arg(long, requires = "share", value_parser = invitation::host)]
    address: Option<String>,
    /// Accept only this machine, to try a room with several browsers
    #[arg(long, requires = "share")]
    loopback: bool,
    /// Where the room's codes and members are kept
    #[arg(
        long,
        requires = "share",
        value_name = "FILE",
        default_value = "tabraft-room.json"
    )]
    room_file: PathBuf,
    /// Milliseconds between heartbeats. Choose more in a slow network
    #[arg(long, requires = "share", default_value_t = 150, value_parser = clap::value_parser!(u64).range(10..=1_000))]
    tick_ms: u64,
}

struct Room {
    invitation: Invitation,
    hub: Mutex<Hub>,
    writes: keys::Writes,
}

impl Room {
    fn hub(&self) -> MutexGuard<'_, Hub> {
        self.hub.lock().unwrap_or_else(|it| it.into_inner())
    }
}

/// Serves the room until the program is ended.
pub fn run(options: &Options, port: Option<u16>, opens: bool) -> Result<()> {
    page::ensure_there()?;
    let mut file = RoomFile::open(&options.room_file)?;
    let (interface, hosts) = match options.loopback {
        true => (Ipv4Addr::LOCALHOST, vec![Ipv4Addr::LOCALHOST.to_string()]),
        false => (Ipv4Addr::UNSPECIFIED, addresses::own()?),
    };
    let mut hosts = options.address.clone().map_or(hosts, |it| vec![it]);
    // If other devices than the teacher's have nodes, these have their data at the earlier address.
    let is_spread = file.owners.values().min() != file.owners.values().max();
    hosts.sort_by_key(|it| is_spread && !file.url.starts_with(&format!("http://{it}:")));
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    runtime.enable_all().build()?.block_on(async {
        // Browsers store data by address, so the port must stay the same.
        let listener = serve::listen(interface, port.or(file.port)).await?;
        let port = listener.local_addr()?.port();
        let invitation = Invitation::new(hosts, port)?;
        let url = invitation.url(&file);
        if is_spread && file.url != url {
            say!(
                "This room was at {} before. Nodes that ran there can't find their data here.",
                file.url
            );
        }
        file.change(|it| (it.port, it.url) = (Some(port), url))?;
        invitation.print(&file)?;
        say!(
            "Press Ctrl-C to stop. The room is kept in {}.",
            options.room_file.display()
        );
        if opens {
            serve::open_browser(&invitation.teachers_url(&file))?;
        }
        let hub = Mutex::new(Hub::new(file, options.tick_ms));
        let room = Arc::new(Room {
            invitation,
            hub,
            writes: keys::Writes::default(),
        });
        tokio::spawn(beat(room.clone()));
        let routes = Router::new()
            .route("/room/socket", get(socket::open))
            .route("/room/invitation.svg", get(invitation::picture))
            .merge(keys::routes());
        door::serve(listener, room, routes).await
    })
}

async fn beat(room: Arc<Room>) {
    loop {
        tokio::time::sleep(hub::BEAT).await;
        room.hub().beat();
    }
}
