//! Reads the archive for the map, while somebody can see it.

use browser::clock::ticking_ms;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;
use model::archive::ARCHIVE;
use model::worker::inside::DiskQuery;

use super::{Client, Live};
use crate::widgets::signal::set_if_changed;

const EVERY_MS: u32 = 150;
/// Replies wait while rows are read. So the next read waits this many times as long, or longer under load.
const REST: f64 = 3.0;
const REST_MAX_MS: u32 = 1_000;
pub const RECORDS: u32 = 8;

pub fn follow(client: Client, live: Live) {
    let cluster = client.cluster();
    spawn_local(async move {
        let (Ok(()), Ok(control), true) = (
            cluster.page.ready().await,
            cluster.control(),
            cluster.page.settings().archive,
        ) else {
            return;
        };
        let mut last = None;
        while cluster.page.ready().await.is_ok() {
            let began_ms = ticking_ms();
            if document().hidden() {
                // They would be old when the tab is shown again.
                set_if_changed(live.archive_rows, None);
                last = None;
            } else {
                control.archive.poll().await;
                let status = control.archive.status();
                set_if_changed(live.archive, status.clone());
                if last != status
                    && let Ok(rows) = control
                        .disks
                        .read(
                            ARCHIVE,
                            DiskQuery {
                                limit: RECORDS,
                                ..DiskQuery::default()
                            },
                        )
                        .await
                {
                    set_if_changed(live.archive_rows, Some(rows));
                    last = status;
                }
            }
            let rest_ms = if live.has_load.get_untracked() {
                REST_MAX_MS
            } else {
                (REST * (ticking_ms() - began_ms)) as u32
            };
            TimeoutFuture::new(rest_ms.clamp(EVERY_MS, REST_MAX_MS)).await;
        }
    });
}
