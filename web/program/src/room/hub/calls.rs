//! Has a page make a call of `window.tabraft`, for another device or for a client of HTTP.

use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tokio::sync::oneshot;

use super::{Hub, require};
use crate::room::locks::Ticket;
use crate::room::protocol::{Outcome, Refusal};

const CALLS_MAX: usize = 256;
/// Longer than the calls' own timeouts.
const PATIENCE: Duration = Duration::from_secs(30);

pub enum Caller {
    Device(Ticket),
    Http(oneshot::Sender<Outcome>),
}

pub struct Pending {
    caller: Caller,
    page: u64,
    since: Instant,
}

impl Hub {
    pub(super) fn call_device(
        &mut self,
        ticket: Ticket,
        device: &str,
        name: &str,
        args: Value,
    ) -> Result<(), Refusal> {
        let is_teacher = self.connections[&ticket.0].is_teacher;
        let is_allowed = name == "start" || is_teacher && ["addNode", "wipe"].contains(&name);
        require(
            is_allowed,
            "DENIED",
            "Only the teacher's page can do that on another device.",
        )?;
        let is_meant = |secret| self.file.devices.get(secret).is_some_and(|it| it == device);
        let page = self.pages().find(|it| is_meant(&it.1.device));
        let away = || {
            Refusal::new(
                "UNREACHABLE",
                format!("Device {device} is away. Wake it and show its page."),
            )
        };
        let page = *page.ok_or_else(away)?.0;
        self.call(Caller::Device(ticket), page, name, args)
    }

    /// Chooses a page that answers, if possible the teacher's.
    pub fn call_any(&mut self, caller: Caller, name: &str, args: Value) -> Result<(), Refusal> {
        let page = self
            .pages()
            .min_by_key(|(_, it)| (it.silent_beats > 1, !it.is_teacher));
        let none = || Refusal::new("UNREACHABLE", "No page of the room is open.");
        let page = *page.ok_or_else(none)?.0;
        self.call(caller, page, name, args)
    }

    fn call(&mut self, caller: Caller, page: u64, name: &str, args: Value) -> Result<(), Refusal> {
        require(
            self.calls.len() < CALLS_MAX,
            "BUSY",
            "Too many calls are under way.",
        )?;
        self.number += 1;
        let call = json!({ "call": { "id": self.number, "name": name, "args": args } });
        self.connections[&page].say(&call);
        let since = Instant::now();
        self.calls.insert(
            self.number,
            Pending {
                caller,
                page,
                since,
            },
        );
        Ok(())
    }

    pub(super) fn called(&mut self, page: u64, id: u64, outcome: Outcome) {
        let pending = self
            .calls
            .extract_if(id..=id, |_, it| it.page == page)
            .next();
        match pending.map(|it| it.1.caller) {
            Some(Caller::Device(ticket)) => self.answer(ticket, &outcome),
            // The client may have given up.
            Some(Caller::Http(client)) => _ = client.send(outcome),
            None => {}
        }
    }

    /// Ends the calls whose page has left or takes too long.
    pub(super) fn give_up_calls(&mut self) {
        let is_lost = |it: &Pending| {
            !self.connections.contains_key(&it.page) || it.since.elapsed() > PATIENCE
        };
        let lost = self.calls.iter().filter(|it| is_lost(it.1));
        for (id, page) in lost.map(|(id, it)| (*id, it.page)).collect::<Vec<_>>() {
            let refusal = Refusal::new(
                "TIMEOUT",
                "The device did not answer. The call may have had an effect.",
            );
            self.called(page, id, Outcome::Error(refusal));
        }
    }
}
