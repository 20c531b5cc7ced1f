//! Reads the memory and the disk of the open node, whenever it changes. Nothing runs while the panel
//! is closed, its tab is hidden, or the page shows the past.

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::state::live::Client;
use crate::state::shown::Shown;
use crate::widgets::signal::set_if_changed;
use browser::clock::ticking_ms;
use model::worker::inside::{DiskQuery, ENTRIES_MAX};
use model::{ApiError, NodeStatus};
use tab::control::Control;
use view_model::inside::{Reading, dead_leader};

/// A disk can change without its node's status. So it is also read this often, in milliseconds.
const EVERY_MS: f64 = 700.0;
/// The node's writes wait during a read. So the next one waits this many times as long, within these limits.
const REST: f64 = 3.0;
const REST_MS: (u32, u32) = (50, 1_000);

#[derive(Clone, Copy, Default)]
pub struct Reader {
    /// The last reading, and whose it is.
    last: RwSignal<(u64, Reading)>,
    pub disk_error: RwSignal<Option<ApiError>>,
    pub memory_error: RwSignal<Option<ApiError>>,
}

impl Reader {
    pub fn new(
        client: Client,
        shown: Shown,
        node: Memo<Option<NodeStatus>>,
        query: Memo<DiskQuery>,
    ) -> Self {
        let (reader, runs) = (Self::default(), StoredValue::new(false));
        let wanted = Memo::new(move |_| {
            Some((
                node.get()
                    .filter(|_| shown.is_visible.get() && !shown.is_past())?,
                query.get(),
            ))
        });
        Effect::new(move |_| {
            let (true, Ok(control)) = (
                wanted.read().is_some() && !runs.get_value(),
                client.cluster().control(),
            ) else {
                return;
            };
            runs.set_value(true);
            spawn_local(async move {
                while let Some(asked) = wanted.get_untracked() {
                    let (node, query) = &asked;
                    let other = untrack(|| shown.status(dead_leader::candidate));
                    // Large snapshots take long, so everything else comes first.
                    if reader.last.read_untracked().0 != node.id {
                        reader.disk_error.set(None);
                        reader.memory_error.set(None);
                        reader
                            .read(
                                control,
                                node,
                                DiskQuery {
                                    skip_pairs: None,
                                    ..*query
                                },
                                other,
                            )
                            .await;
                    }
                    let began_ms = ticking_ms();
                    reader.read(control, node, *query, other).await;
                    TimeoutFuture::new(
                        ((REST * (ticking_ms() - began_ms)) as u32).clamp(REST_MS.0, REST_MS.1),
                    )
                    .await;
                    while ticking_ms() < began_ms + EVERY_MS
                        && wanted.read_untracked().as_ref() == Some(&asked)
                    {
                        TimeoutFuture::new(REST_MS.0).await;
                    }
                }
                reader.last.set(Default::default());
                runs.set_value(false);
            });
        });
        reader
    }

    /// The disk comes first: memory can be ahead of it, but not behind.
    async fn read(
        self,
        control: &Control,
        node: &NodeStatus,
        query: DiskQuery,
        dead_leader: Option<u64>,
    ) {
        let disk = control.disks.read(node.id, query).await;
        set_if_changed(self.disk_error, disk.as_ref().err().cloned());
        let mut reading = Reading {
            disk: disk.ok(),
            ..Reading::default()
        };
        if node.is_hosted() {
            let to_index = query
                .to_index
                .or(reading.disk.as_ref().and_then(Reading::older_index));
            let memory = control
                .nodes
                .memory(node.id, to_index.map(|to| to.max(ENTRIES_MAX)))
                .await;
            set_if_changed(self.memory_error, memory.as_ref().err().cloned());
            reading.memory = memory.ok();
            if let Some(id) = dead_leader {
                let query = DiskQuery {
                    limit: 8,
                    before: None,
                    skip_pairs: None,
                    ..query
                };
                reading.dead_leader = control
                    .disks
                    .read(id, query)
                    .await
                    .ok()
                    .map(|disk| (id, disk));
            }
        } else {
            set_if_changed(self.memory_error, None);
            reading.failed_write = control.disks.failed_write(node.id).zip(node.problem_code);
        }
        set_if_changed(self.last, (node.id, reading));
    }

    /// The last reading, without what the node's status has made out of date.
    pub fn get(self, node: &NodeStatus) -> Reading {
        let (id, mut reading) = self.last.get();
        reading
            .memory
            .take_if(|memory| !node.is_hosted() || memory.epoch != node.epoch);
        reading.failed_write.take_if(|_| node.is_hosted());
        if id == node.id {
            reading
        } else {
            Reading::default()
        }
    }
}
