//! Everything that the connections of a room share.
//!
//! A connection loses its locks and its channels in the same step, and nothing that it sends counts afterwards. So a host
//! that has lost its node's lock can't reach anybody, however late it notices.

mod calls;
pub mod connection;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::{Duration, Instant, UNIX_EPOCH};

use bytes::Bytes;
use model::Code;
use serde_json::{Value, json};

pub use self::calls::Caller;
use self::calls::Pending;
use self::connection::Connection;
use super::file::{Kept, Record, RoomFile};
use super::frame::Frame;
use super::locks::{Locks, Mode, News, Ticket};
use super::protocol::{Ask, Outcome, Refusal, Request, channel_of};

pub const BEAT: Duration = Duration::from_secs(1);
/// A connection ends if it has been silent for this many beats.
const SILENT_BEATS: u32 = 5;
/// The most channels of a connection, the most locks, and the longest name of either.
const NAMES_MAX: usize = 255;
const RECORD_BYTES_MAX: usize = 64 << 10;
/// The most ids that a room ever uses.
const IDS_MAX: usize = 1_000;

pub struct Hub {
    file: RoomFile,
    tick_ms: u64,
    connections: BTreeMap<u64, Connection>,
    locks: Locks,
    calls: BTreeMap<u64, Pending>,
    /// The last number of a connection or a call.
    number: u64,
}

impl Hub {
    pub fn new(file: RoomFile, tick_ms: u64) -> Self {
        Self {
            file,
            tick_ms,
            connections: BTreeMap::new(),
            locks: Locks::default(),
            calls: BTreeMap::new(),
            number: 0,
        }
    }

    pub fn kept(&self) -> &Kept {
        &self.file
    }

    /// Gives a device a name, unless it has one.
    pub fn register(&mut self, device: &str) -> Result<(), Refusal> {
        let is_present = |device: &str| {
            self.connections
                .values()
                .any(|it| it.device.secret == device)
        };
        self.file.change(|it| it.register(device, is_present))?;
        require(
            self.file.devices.contains_key(device),
            Code::Busy,
            "The room is full.",
        )
    }

    /// Returns the connection's number.
    pub fn join(&mut self, connection: Connection) -> u64 {
        self.number += 1;
        let is_page = connection.is_page();
        self.connections.insert(self.number, connection);
        self.describe(|_| is_page);
        self.number
    }

    pub fn leave(&mut self, number: u64) {
        let Some(gone) = self.connections.remove(&number) else {
            return;
        };
        let news = self.locks.release(|it| it.0 == number);
        self.tell(news);
        self.give_up_calls();
        self.describe(|_| gone.is_page());
    }

    /// Ends the connections that are silent, and asks the others for a sign of life.
    pub fn beat(&mut self) {
        let mut over = Vec::new();
        for (number, connection) in &mut self.connections {
            connection.silent_beats += 1;
            if connection.asked.is_none() {
                connection.asked = Some(Instant::now());
                connection.say(&json!({ "beat": true }));
            }
            if connection.silent_beats > SILENT_BEATS {
                over.push(*number);
            }
        }
        over.into_iter().for_each(|it| self.leave(it));
        self.give_up_calls();
        // Only the teacher needs the latest round trips.
        self.describe(|it| it.device.is_teacher);
    }

    pub fn hear(&mut self, from: u64, frame: Frame) {
        let Some(connection) = self.connections.get_mut(&from) else {
            return;
        };
        connection.silent_beats = 0;
        let request = match frame {
            Frame::Channel(bytes) => return self.pass_on(from, &bytes),
            Frame::Json(text) => serde_json::from_str(&text),
            _ => return,
        };
        let Ok(Request { id, ask }) = request else {
            return self.leave(from);
        };
        match (id, self.handle((from, id.unwrap_or(0)), ask)) {
            (Some(id), Ok(Some(value))) => self.answer((from, id), &Outcome::Ok(value)),
            (Some(id), Err(refusal)) => self.answer((from, id), &Outcome::Error(refusal)),
            (None, Err(_)) => self.leave(from),
            _ => {}
        }
    }

    fn pass_on(&self, from: u64, message: &Bytes) {
        let channel = channel_of(message).unwrap_or_default();
        for (number, connection) in &self.connections {
            if *number != from && connection.channels.contains(channel) {
                connection.send(Frame::Channel(message.clone()));
            }
        }
    }

    /// Returns the answer, if there is one now.
    fn handle(&mut self, ticket: Ticket, ask: Ask) -> Result<Option<Value>, Refusal> {
        let Some(me) = self.connections.get_mut(&ticket.0) else {
            return Ok(None);
        };
        match ask {
            Ask::Listen(name) => {
                require(
                    me.channels.len().max(name.len()) < NAMES_MAX,
                    Code::Busy,
                    "There are too many channels.",
                )?;
                me.channels.insert(name);
            }
            Ask::Ignore(name) => _ = me.channels.remove(&name),
            Ask::Lock(name, mode) => self.lock(ticket, name, mode)?,
            Ask::Unlock(id) => {
                let news = self.locks.release(|it| it == (ticket.0, id));
                self.tell(news);
            }
            Ask::Locks => {
                return Ok(Some(json!([
                    self.locks.names(true),
                    self.locks.names(false)
                ])));
            }
            Ask::Record => return Ok(Some(json!(self.file.record))),
            Ask::Swap(old, new) => {
                return self.swap(ticket.0, old, new).map(|()| Some(Value::Null));
            }
            Ask::Reset => {
                require(
                    me.device.is_teacher,
                    Code::Denied,
                    "Only the teacher's page can reset the room.",
                )?;
                self.reset(ticket)?;
            }
            Ask::Call(device, name, args) => self.call_device(ticket, &device, &name, args)?,
            Ask::Called(id, outcome) => self.called(ticket.0, id, outcome),
            Ask::Time => {
                let now = UNIX_EPOCH.elapsed().unwrap_or_default();
                return Ok(Some(json!(now.as_secs_f64() * 1e3)));
            }
            Ask::Beat => me.answered_after = me.asked.take().map(|it| it.elapsed()),
        }
        Ok(None)
    }

    /// The students' connections end before the new code counts, so that only the teacher's pages learn it.
    fn reset(&mut self, ticket: Ticket) -> Result<(), Refusal> {
        let new = self.file.renewed()?;
        let students = self.connections.iter().filter(|it| !it.1.device.is_teacher);
        let students: Vec<u64> = students.map(|it| *it.0).collect();
        students.into_iter().for_each(|it| self.leave(it));
        self.file.change(|it| *it = new)?;
        say!("The room was reset. Its new URL is {}", self.file.url);
        self.answer(ticket, &Outcome::Ok(Value::Null));
        // Pages begin again when they see the new code.
        self.describe(|_| true);
        Ok(())
    }

    fn lock(&mut self, ticket: Ticket, name: String, mode: Mode) -> Result<(), Refusal> {
        let count = self.locks.count_of(ticket.0);
        require(
            count.max(name.len()) < NAMES_MAX,
            Code::Busy,
            "There are too many locks.",
        )?;
        // Any other device would run the node without the votes and entries that it has promised.
        if let Some(id) = name.strip_prefix(&format!("tabraft:{}:node:", self.file.cluster)) {
            let owner = id.parse().ok().and_then(|id| self.file.owners.get(&id));
            let is_own = owner == Some(&self.connections[&ticket.0].device.secret);
            require(
                is_own,
                Code::HostedElsewhere,
                "This id belongs to another device.",
            )?;
        }
        let news = self.locks.request(name, mode, ticket);
        self.tell(news);
        Ok(())
    }

    /// An id belongs to the device that first writes it into the record.
    fn swap(&mut self, from: u64, old: Option<Record>, new: Record) -> Result<(), Refusal> {
        let me = &self.connections[&from];
        require(
            old == self.file.record,
            Code::Conflict,
            "Another device has just changed the members. Try again.",
        )?;
        let is_same = old.is_some_and(|it| it.identity == new.identity);
        require(
            is_same || me.device.is_teacher,
            Code::Denied,
            "Only the teacher's page can begin a cluster.",
        )?;
        let mut owners = self.file.owners.clone();
        for id in new.ids() {
            owners.entry(id).or_insert_with(|| me.device.secret.clone());
        }
        let fits = owners.len() <= IDS_MAX && json!(new).to_string().len() <= RECORD_BYTES_MAX;
        require(
            fits,
            Code::TooLarge,
            "This room has had too many nodes. Reset it.",
        )?;
        self.file
            .change(|it| (it.record, it.owners) = (Some(new), owners))?;
        self.describe(|_| true);
        Ok(())
    }

    fn tell(&self, news: Vec<(Ticket, News)>) {
        for (ticket, news) in news {
            match (news, self.connections.get(&ticket.0)) {
                (News::Stolen, Some(holder)) => holder.say(&json!({ "stolen": ticket.1 })),
                _ => self.answer(ticket, &Outcome::Ok(json!(news == News::Granted))),
            }
        }
    }

    fn answer(&self, (to, id): Ticket, outcome: &Outcome) {
        let mut answer = json!(outcome);
        answer["id"] = json!(id);
        if let Some(connection) = self.connections.get(&to) {
            connection.say(&answer);
        }
    }

    /// The oldest first.
    fn pages(&self) -> impl Iterator<Item = (&u64, &Connection)> {
        self.connections.iter().filter(|it| it.1.is_page())
    }

    /// Tells these pages about the room. No page learns a device's secret.
    fn describe(&self, is_wanted: impl Fn(&Connection) -> bool) {
        let file = &self.file;
        let device = |(secret, name): (&String, &String)| {
            let page = self
                .pages()
                .map(|it| it.1)
                .find(|it| it.device.secret == *secret);
            let nodes = file.owners.iter().filter(|it| it.1 == secret);
            json!({
                "name": name,
                "kind": page.map(|it| it.device.kind),
                "isTeacher": page.is_some_and(|it| it.device.is_teacher),
                "roundTripMs": page.and_then(Connection::round_trip).map(|it| it.as_secs_f64() * 1e3),
                "nodes": nodes.map(|it| it.0).collect::<Vec<_>>(),
            })
        };
        let mut message = json!({ "room": {
            "cluster": file.cluster,
            "code": file.code,
            "formerCodes": file.former_codes,
            "url": file.url,
            "tickMs": self.tick_ms,
            "record": file.record,
            "devices": file.devices.iter().map(device).collect::<Vec<_>>(),
        }});
        for (number, page) in self.pages().filter(|it| is_wanted(it.1)) {
            let first = self
                .pages()
                .find(|it| it.1.device.secret == page.device.secret);
            message["room"]["isFirst"] = json!(first.is_some_and(|it| it.0 == number));
            message["room"]["me"] = json!(file.devices.get(&page.device.secret));
            message["room"]["isTeacher"] = json!(page.device.is_teacher);
            page.say(&message);
        }
    }
}

fn require(holds: bool, code: Code, message: &str) -> Result<(), Refusal> {
    holds
        .then_some(())
        .ok_or_else(|| Refusal::new(code, message))
}
