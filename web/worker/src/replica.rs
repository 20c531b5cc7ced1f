//! The loop of a node's worker. It owns the node, waits for the next [`Event`], and carries out the [`Action`]s that the
//! [`Host`] decides on.
//!
//! The loop awaits nothing but its queue. Browser callbacks only send events, and so does each slow operation whose result
//! the node needs. Sending wakes the loop in a microtask, so the queue is empty again before the browser delivers
//! anything else.

use std::rc::Rc;

use futures_util::StreamExt;
use gloo_timers::callback::Timeout;

use super::events::{Events, Queue};
use super::failure::no_channel;
use super::leader_watch::LeaderWatch;
use super::net::Net;
use super::to_tabs::ToTabs;
use super::{operations, to_page};
use browser::lock::Held;
use browser::{clock, next_turn};
use model::protocol::messages::FromWorker;
use model::worker::host::{Action, Event, Host, Now};
use storage::disk::Disk;
use storage::disk::archive::ArchiveDisk;

/// What a running node has of the browser. Dropping it closes the channels and releases the node's locks.
pub struct Replica {
    pub cluster: Rc<str>,
    pub node: u64,
    pub events: Events,
    pub net: Net,
    pub tabs: ToTabs,
    pub disk: Rc<Disk>,
    pub archive: Rc<ArchiveDisk>,
    /// Sends [`Event::Again`] on request.
    pub next_turn: next_turn::Turn,
    pub timer: Option<Timeout>,
    pub leader_watch: Option<LeaderWatch>,
    pub _locks: Vec<Held>,
}

impl Replica {
    /// Runs the node until it ends, and then tells the page why.
    pub async fn run(mut self, mut host: Host, mut queue: Queue) {
        let last_message = loop {
            if let Some(last_message) = self.carry_out_actions(&mut host) {
                break last_message;
            }
            let event = queue.next().await.expect("the loop itself has a sender");
            host.handle(now(), event);
        };
        self.disk.close();
        drop(self);
        to_page::send(&last_message);
    }

    /// Returns the last message for the page if the node has ended.
    fn carry_out_actions(&mut self, host: &mut Host) -> Option<FromWorker> {
        while let Some(action) = host.poll(now) {
            // Equal messages that follow each other are posted together.
            if !matches!(action, Action::Send { .. }) {
                self.net.flush();
            }
            let (events, cluster) = (&self.events, self.cluster.clone());
            match action {
                Action::Send {
                    to,
                    envelope,
                    turn,
                    delay_ms,
                } => self.net.send(to, envelope, turn, delay_ms),
                Action::Write(batch) => events.spawn(operations::write(self.disk.clone(), batch)),
                Action::Again => {
                    if let Err(error) = self.next_turn.ask() {
                        events.send(Event::Fatal(no_channel(error)));
                    }
                }
                Action::SetTimer { at_ms } => {
                    let after_ms = (at_ms - clock::ticking_ms()).round() as u32;
                    self.timer = Some(events.send_after(after_ms, Event::Timer));
                    self.net.close_idle_clients();
                }
                Action::SetHandoverTimer { after_ms } => {
                    events.send_after(after_ms, Event::HandoverTimeout).forget();
                }
                Action::Fetch { from, index } => {
                    events.spawn(operations::fetch(cluster, from, index));
                }
                Action::Archive(request) => {
                    events.spawn(operations::archive(self.archive.clone(), request));
                }
                Action::WatchLeader { leader, opens_log } => {
                    self.leader_watch = Some(LeaderWatch::new(cluster, leader, opens_log, events));
                }
                Action::ReadLog { count } => {
                    if let Some(watch) = &mut self.leader_watch {
                        events.spawn(watch.read_log(count));
                    }
                }
                Action::UnwatchLeader { after_ms } => {
                    if let Some(watch) = self.leader_watch.take() {
                        watch.release(after_ms);
                    }
                }
                Action::Publish(audience, message) => self.tabs.send(audience, message),
                Action::Reply(call, reply) => to_page::reply(call, reply),
                Action::ReadSnapshot { call, index } => {
                    events.spawn(operations::read_snapshot(cluster, self.node, call, index));
                }
                Action::SetDiskFault(fault) => self.disk.set_fault(fault),
                Action::End(last_message) => return Some(last_message),
            }
        }
        self.net.flush();
        None
    }
}

pub fn now() -> Now {
    Now {
        // This comes first, because it corrects `unix_ms`.
        missed_sleep_ms: clock::missed_sleep_ms(),
        ticking_ms: clock::ticking_ms(),
        unix_ms: clock::unix_ms(),
    }
}
