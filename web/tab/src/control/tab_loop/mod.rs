//! The tab's loop. It owns the [`Tab`] and the workers, waits for the next [`Event`], and carries out the [`Action`]s that the
//! `Tab` decides on.
//!
//! The loop awaits nothing but its queue. Browser callbacks only send events, and so does each slow operation. The rest of
//! the page has a [`Handle`].

mod handle;
mod locks;

use std::collections::BTreeMap;

use futures_channel::oneshot;
use futures_util::future::RemoteHandle;
use futures_util::{FutureExt, StreamExt};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use self::handle::Input;
pub(crate) use self::handle::{Handle, Queue};
use super::Control;
use crate::page::reload;
use crate::workers::Connection;
use browser::clock::{cluster_ms, ticking_ms};
use browser::running_time;
use model::api::notice::Cause;
use model::archive::ARCHIVE;
use model::cluster::membership;
use model::protocol::messages::{FromWorker, NodeCall, Reply};
use model::recording::event::Occurrence;
use model::tab::{Action, Event, Now, Tab, Timer, WorkerId};
use model::{ApiError, Code};
use storage::registry;

struct Loop {
    control: &'static Control,
    events: &'static Handle,
    /// Dropping a connection terminates its worker.
    workers: BTreeMap<WorkerId, Connection>,
    /// Dropping a timer cancels it.
    timers: BTreeMap<Timer, RemoteHandle<()>>,
    /// Who waits for the answer to each command, by its number.
    callers: BTreeMap<u64, oneshot::Sender<Reply>>,
}

/// Starts the loop, which runs for as long as the page lives.
pub(super) fn start(control: &'static Control, tab: Tab, queue: Queue) {
    let events = &control.peers.tab;
    events.tab.replace(tab);
    let tab_loop = Loop {
        control,
        events,
        workers: BTreeMap::new(),
        timers: BTreeMap::new(),
        callers: BTreeMap::new(),
    };
    spawn_local(tab_loop.run(queue));
}

impl Loop {
    async fn run(mut self, Queue(mut queue): Queue) {
        let mut last_command = 0;
        while let Some(input) = queue.next().await {
            let event = match input {
                Input::Event(event) => event,
                Input::Command(command, caller) => {
                    last_command += 1;
                    self.callers.insert(last_command, caller);
                    Event::Command(last_command, command)
                }
            };
            let now = Now {
                ticking_ms: ticking_ms(),
                unix_ms: cluster_ms(),
            };
            let actions = self.events.tab.borrow_mut().handle(now, event);
            for action in actions {
                self.carry_out(action);
            }
        }
    }

    fn carry_out(&mut self, action: Action) {
        let (control, events) = (self.control, self.events);
        let (peers, page) = (control.peers, control.peers.page);
        match action {
            Action::Spawn(id) => match Connection::spawn() {
                Ok(mut worker) => {
                    worker.listen(move |message, at_ms| {
                        events.send(Event::Worker(id, message, at_ms))
                    });
                    self.workers.insert(id, worker);
                }
                Err(error) => self.fail_worker(id, error),
            },
            Action::Post(id, message) => {
                if let Some(Err(error)) = self.workers.get(&id).map(|it| it.send(&message)) {
                    self.fail_worker(id, error);
                }
            }
            Action::Terminate(id) => drop(self.workers.remove(&id)),
            Action::Send(message) => peers.send(message),
            Action::Watch(lock) => spawn_local(async move {
                match locks::await_release(&page.name, &lock).await {
                    Ok(()) => events.send(Event::Released(lock)),
                    Err(error) => page.notices.add_error(&error),
                }
            }),
            Action::QueryLocks(number) => events.spawn(async move {
                Event::Locks(number, locks::query(&page.name, peers.backend.kind()).await)
            }),
            Action::ReadRecord(number) => events.spawn(async move {
                Event::RecordRead(number, registry::find(&page.name).await.map_err(Into::into))
            }),
            Action::MarkStopped {
                number,
                node,
                is_stopped,
            } => events.spawn(async move {
                let marked = registry::mark_stopped(&page.name, node, is_stopped).await;
                Event::Marked(number, marked.map_err(Into::into))
            }),
            Action::ReadDisk { number, node, call } => events.spawn(async move {
                Event::DiskRead(number, read_disk(control, node, call).await)
            }),
            Action::SetTimer { timer, after_ms } => self.set_timer(timer, after_ms),
            Action::ClearTimer(timer) => drop(self.timers.remove(&timer)),
            // The caller may have given up.
            Action::Answer(number, reply) => {
                _ = self.callers.remove(&number).map(|it| it.send(reply))
            }
            Action::Changed => peers.retarget_and_publish(),
            Action::Publish(update) => page.updates.publish(update),
            Action::Log(event) => page.events.add(event),
            Action::Noticed(deed) => _ = control.record(deed),
            Action::Notice(cause, text) => page.notices.add(cause, &text),
            Action::Started(node) => {
                page.notices.remove_cause(Cause::Start(node));
                page.notices.remove_cause(Cause::AllStopped);
                peers.backend.on_started(node);
                self.remember_nodes();
                control.settings.report();
            }
            Action::Ended(node, error) => {
                let code = error.map(|error| error.code);
                code.inspect(|code| peers.backend.on_failed(node, *code));
                self.remember_nodes();
                if code == Some(Code::Removed) {
                    // If this fails, the node reports its removal again when it is next started.
                    spawn_local(control.members.record_removal(node, membership::TIMEOUT_MS));
                }
            }
            Action::RecordChanged(renamed) => {
                control.settings.on_members();
                control.on_record(&renamed);
            }
            Action::RecordJoined(node) => spawn_local(async move {
                if let Err(error) = peers.record_joined(node).await {
                    peers.report(node, Occurrence::Problem(error));
                }
            }),
        }
    }

    fn fail_worker(&self, id: WorkerId, error: ApiError) {
        let failed = FromWorker::Failed(error);
        self.events.send(Event::Worker(id, failed, cluster_ms()));
    }

    fn set_timer(&mut self, timer: Timer, after_ms: u32) {
        let events = self.events;
        let expire = async move {
            if timer.is_time_limit() {
                running_time::timeout(after_ms).await;
            } else {
                TimeoutFuture::new(after_ms).await;
            }
            events.send(Event::Timer(timer));
        };
        let (task, handle) = expire.remote_handle();
        spawn_local(task);
        self.timers.insert(timer, handle);
    }

    /// After a reload, the tab takes these nodes back.
    fn remember_nodes(&self) {
        let peers = self.control.peers;
        if let Some(connection) = peers.connection() {
            let here = self.events.get().here();
            reload::remember(&peers.page.name, &connection.tabs.tab, &here, &[]);
        }
    }
}

async fn read_disk(control: &Control, node: u64, call: NodeCall) -> Reply {
    match call {
        NodeCall::ReadDisk(query) => control.disks.read_here(node, query).await,
        NodeCall::ReadArchive(query) => control.disks.read_here(ARCHIVE, query).await,
        NodeCall::ArchiveStatus { must_verify } => {
            control.archive.reply_with_status(must_verify).await
        }
        _ => Err(ApiError::wrong_answer()),
    }
}
