//! Has a page make a call of `window.tabraft`, for another device or for a client of HTTP.

use std::time::{Duration, Instant};

use model::Code;
use model::cluster::membership::TIME_LIMIT;
use serde_json::{Value, json};
use tabraft::node::ELECTION_TICKS;
use tokio::sync::oneshot;

use super::{Hub, require};
use crate::room::locks::Ticket;
use crate::room::protocol::{Outcome, Refusal};

/// The most simultaneous calls over HTTP or to other devices. Further calls fail with `BUSY`.
const CALLS_MAX: usize = 256;

pub enum Caller {
    Device(Ticket),
    Http(oneshot::Sender<Outcome>),
}

pub struct Pending {
    caller: Caller,
    page: u64,
    /// The name of the page's device.
    device: String,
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
        let is_teacher = self.connections[&ticket.0].device.is_teacher;
        let is_allowed = name == "start" || is_teacher && ["addNode", "wipe"].contains(&name);
        require(
            is_allowed,
            Code::Denied,
            "Only the teacher's page can do that on another device.",
        )?;
        let is_meant = |secret| self.file.devices.get(secret).is_some_and(|it| it == device);
        let page = self.pages().find(|it| is_meant(&it.1.device.secret));
        let away = || {
            Refusal::new(
                Code::Unreachable,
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
            .min_by_key(|(_, it)| (it.silent_beats > 1, !it.device.is_teacher));
        let none = || {
            Refusal::new(
                Code::Unreachable,
                "No page of the room is open. Open the teacher's page.",
            )
        };
        let page = *page.ok_or_else(none)?.0;
        self.call(caller, page, name, args)
    }

    fn call(&mut self, caller: Caller, page: u64, name: &str, args: Value) -> Result<(), Refusal> {
        require(
            self.calls.len() < CALLS_MAX,
            Code::Busy,
            "Too many calls are under way. Try again.",
        )?;
        self.number += 1;
        let call = json!({ "call": { "id": self.number, "name": name, "args": args } });
        let connection = &self.connections[&page];
        connection.say(&call);
        let device = self.file.devices.get(&connection.device.secret);
        let since = Instant::now();
        self.calls.insert(
            self.number,
            Pending {
                caller,
                page,
                device: device.cloned().unwrap_or_default(),
                since,
            },
        );
        Ok(())
    }

    pub(super) fn called(&mut self, page: u64, id: u64, outcome: Outcome) {
        let found = self
            .calls
            .extract_if(id..=id, |_, it| it.page == page)
            .next();
        let Some((_, pending)) = found else { return };
        match pending.caller {
            Caller::Device(ticket) => self.answer(ticket, &outcome),
            // The client may have given up.
            Caller::Http(client) => _ = client.send(outcome),
        }
    }

    /// Ends the calls whose page has left or takes too long.
    pub(super) fn give_up_calls(&mut self) {
        // The page's own timeout of a call must expire first.
        let timeout_ms = TIME_LIMIT.ms(self.tick_ms * ELECTION_TICKS as u64);
        let patience = Duration::from_millis(2 * timeout_ms as u64);
        let is_lost = |it: &Pending| {
            !self.connections.contains_key(&it.page) || it.since.elapsed() > patience
        };
        let lost = self.calls.iter().filter(|it| is_lost(it.1));
        let lost = lost.map(|(id, it)| (*id, it.page, it.device.clone()));
        for (id, page, device) in lost.collect::<Vec<_>>() {
            let sentence = format!(
                "Device {device} did not answer. Wake it, or reload its page. The call may have had an effect."
            );
            self.called(
                page,
                id,
                Outcome::Error(Refusal::new(Code::Timeout, sentence)),
            );
        }
    }
}
