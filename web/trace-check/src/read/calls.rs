//! Joins the lines about a call: those of the test network of MIT's course, `labrpc`, and Maelstrom's messages.

use std::collections::{BTreeSet, HashMap};

use serde_json::value::RawValue;
use xxhash_rust::xxh3::xxh3_64;

use super::clock::time_ms;
use super::entries::Entries;
use super::fields::Fields;
use super::report::words_of;
use super::rpc::{Append, Kind, Reply, Request};
use crate::Place;

/// When something happened.
#[derive(Clone, Copy, Debug, Default)]
pub struct Moment {
    pub place: Place,
    /// How many objects came before it.
    pub count: f64,
    pub time_ms: Option<f64>,
}

#[derive(Clone, Debug)]
pub struct Call {
    /// The hash of its network's id.
    pub net: Option<u64>,
    /// The sender's name. In labrpc, it is a random name for each connection.
    pub from: String,
    pub is_labrpc: bool,
    pub to: String,
    pub request: Request,
    /// Whether it was printed long after it was sent. Its entries may point into a log that has changed since.
    pub is_stale: bool,
    /// The receiver has handled it between these two moments.
    pub sent: Moment,
    pub handled: Option<(Moment, Reply)>,
    /// When the sender got the reply or gave up, and whether it got it.
    pub returned: Option<(Moment, bool)>,
}

impl Call {
    pub fn reply(&self) -> Option<Reply> {
        self.handled.map(|(_, reply)| reply)
    }

    pub fn append(&self) -> Option<&Append> {
        match &self.request.kind {
            Kind::Append(append) => Some(append),
            _ => None,
        }
    }

    pub fn is_vote(&self) -> bool {
        matches!(self.request.kind, Kind::Vote(_))
    }

    /// Whether the receiver has agreed, even if its reply was lost.
    pub fn is_accepted(&self) -> bool {
        self.reply().is_some_and(|reply| reply.agrees)
    }

    /// Whether the receiver has agreed, and must stand by that.
    pub fn is_promised(&self) -> bool {
        self.promise().is_some_and(|reply| reply.agrees)
    }

    pub fn is_dropped(&self) -> bool {
        matches!(self.returned, Some((_, false)))
    }

    /// The reply, if the receiver must stand by it. A node that has been killed may still answer without storing
    /// anything; labrpc drops those replies.
    pub fn promise(&self) -> Option<Reply> {
        self.reply()
            .filter(|_| !self.is_labrpc || matches!(self.returned, Some((_, true))))
    }

    /// The line with the reply, or else that with the request.
    pub fn place(&self) -> Place {
        self.handled.map_or(self.sent, |(at, _)| at).place
    }
}

#[derive(Default)]
pub struct Calls {
    pub all: Vec<Call>,
    /// By the hash of their id. `None` for a call that isn't Raft's.
    ids: HashMap<u64, Option<usize>>,
    /// Replies that came before their requests, as they do in the logs of single nodes.
    early: HashMap<u64, (Moment, Box<RawValue>)>,
    /// The nodes that Maelstrom has started.
    pub started: BTreeSet<String>,
    /// How often Maelstrom's lines went from one sender to another, and whether one was repeated.
    pub turns: usize,
    pub has_repeats: bool,
    /// Whether requests are printed when they have ended. Then only times say what came first.
    pub has_late_lines: bool,
    /// The first request that has a term, but is none of the paper's calls.
    pub first_foreign: Option<Place>,
    last_sender: String,
    count: f64,
}

/// Whether the object was a message. The error says why it wasn't read.
type Read = Result<bool, &'static str>;

impl Calls {
    /// `before` is the text before the object, and `test` the number of the test that prints it.
    pub fn read(
        &mut self,
        place: Place,
        before: &str,
        test: u64,
        fields: &Fields,
        entries: &mut Entries,
    ) -> Read {
        self.count += 1.0;
        let moment = Moment {
            place,
            count: self.count,
            time_ms: None,
        };
        if let [Some(from), Some(to), Some(body)] =
            ["src", "dest", "body"].map(|key| fields.get(&[key]))
        {
            let time = fields.text(&["time"]).or_else(|| date_in(before));
            let moment = Moment {
                time_ms: time.and_then(|time| time_ms(&time)),
                ..moment
            };
            let [from, to] = [from, to].map(|id| words_of(id).unwrap_or_default());
            // Maelstrom's own log can have a second line for each message.
            let is_second = before.contains(":recv");
            return self.read_message(moment, test, [from, to], body, is_second, entries);
        }
        let id = fields.get(&["n"]).map(|id| xxh3_64(id.get().as_bytes()));
        let at = |name: &str| {
            let time_ms = fields.text(&[name]).and_then(|time| time_ms(&time));
            Moment { time_ms, ..moment }
        };
        let reply = fields.get(&["reply"]);
        let is_dropped = fields
            .get(&["dropped"])
            .is_some_and(|flag| !matches!(flag.get(), "false" | "null"));
        let (Some(method), Some(arguments)) = (fields.text(&["method"]), fields.get(&["args"]))
        else {
            let (Some(id), Some(_)) = (id, fields.get(&["reply", "returned"])) else {
                return Ok(false);
            };
            let call = self.ids.get(&id).ok_or(
                "the line with its request is missing. Print each request before its reply",
            )?;
            match (call.map(|call| &mut self.all[call]), reply) {
                (Some(call), Some(reply)) => {
                    call.handled = Some((at("handled"), reply_to(call, reply)?))
                }
                (Some(call), None) => call.returned = Some((at("returned"), !is_dropped)),
                (None, _) => {}
            }
            return Ok(true);
        };
        self.ids.extend(id.map(|id| (id, None)));
        let arguments = Fields::of(arguments).unwrap_or_default().flattened();
        let Some(request) = Request::read(&method, &arguments, entries)? else {
            self.note_foreign(place, &arguments);
            return Ok(true);
        };
        self.has_late_lines |= reply.is_some() || is_dropped;
        let name = |name| fields.get(&[name]).and_then(words_of);
        let mut call = Call {
            net: fields
                .get(&["net"])
                .map(|net| xxh3_64(net.get().as_bytes())),
            from: name("from").unwrap_or_default(),
            is_labrpc: true,
            to: name("to").unwrap_or_default(),
            request,
            is_stale: is_dropped && reply.is_none(),
            sent: at("time"),
            handled: None,
            returned: is_dropped.then(|| (at("time"), false)),
        };
        if let Some(reply) = reply.filter(|reply| reply.get() != "null") {
            call.handled = Some((at("handled"), reply_to(&call, reply)?));
        }
        // A connection may lead nowhere yet.
        if !call.to.is_empty() {
            self.ids.extend(id.map(|id| (id, Some(self.all.len()))));
            self.all.push(call);
        }
        Ok(true)
    }

    fn read_message(
        &mut self,
        moment: Moment,
        test: u64,
        [from, to]: [String; 2],
        body: &RawValue,
        is_second: bool,
        entries: &mut Entries,
    ) -> Read {
        let fields = Fields::of(body)
            .ok_or("its body isn't an object. Print it as JSON")?
            .flattened();
        let kind = fields.text(&["type"]).unwrap_or_default();
        let key = |from: &str, to: &str, id: &RawValue| {
            xxh3_64(format!("{test} {from} {to} {id}").as_bytes())
        };
        if kind == "init" {
            // The next test counts its messages from the beginning.
            let has_calls = self.all.last().is_some_and(|call| call.net == Some(test));
            if !is_second && self.started.contains(&to) && has_calls {
                return Err("another test begins: check each test's log by itself");
            }
            self.started.insert(to);
            return Ok(true);
        }
        if let Some(id) = fields.get(&["inreplyto"]).filter(|id| id.get() != "null") {
            let id = key(&to, &from, id);
            match self.ids.get(&id) {
                _ if kind == "error" => {}
                Some(Some(call)) => self.answer(*call, moment, body, is_second)?,
                None if fields.get(&["term"]).is_some() => {
                    _ = self.early.entry(id).or_insert((moment, body.to_owned()))
                }
                _ => {}
            }
            return Ok(true);
        }
        let Some(request) = Request::read(&kind, &fields, entries)? else {
            self.note_foreign(moment.place, &fields);
            return Ok(true);
        };
        let id = fields
            .get(&["msgid"])
            .ok_or("it has no `msg_id` or `in_reply_to`. Print them, or print the state instead")?;
        let id = key(&from, &to, id);
        // A process that has restarted counts from the beginning.
        if self
            .ids
            .get(&id)
            .copied()
            .flatten()
            .is_some_and(|call| self.all[call].request == request)
        {
            self.has_repeats |= !is_second;
            return Ok(true);
        }
        self.note_sender(&from);
        self.ids.insert(id, Some(self.all.len()));
        self.all.push(Call {
            net: Some(test),
            from,
            is_labrpc: false,
            to,
            request,
            is_stale: false,
            sent: moment,
            handled: None,
            returned: None,
        });
        if let Some((moment, body)) = self.early.remove(&id) {
            self.has_repeats = true;
            self.answer(self.all.len() - 1, moment, &body, false)?;
        }
        Ok(true)
    }

    fn answer(
        &mut self,
        call: usize,
        moment: Moment,
        body: &RawValue,
        is_second: bool,
    ) -> Result<(), &'static str> {
        let known = &mut self.all[call];
        let (reply, sender) = (reply_to(known, body)?, known.to.clone());
        match known.reply() {
            Some(first) if first == reply => {
                self.has_repeats |= !is_second;
                // Only Maelstrom's own log says when it arrived.
                known.returned = known.returned.or(is_second.then_some((moment, true)));
            }
            // The request was sent again.
            Some(_) => {
                let again = Call {
                    handled: Some((moment, reply)),
                    returned: None,
                    ..known.clone()
                };
                self.all.push(again);
            }
            None => {
                known.handled = Some((moment, reply));
                self.note_sender(&sender);
            }
        }
        Ok(())
    }

    fn note_foreign(&mut self, place: Place, fields: &Fields) {
        if fields.find(|name| name.ends_with("term")).is_some() {
            self.first_foreign.get_or_insert(place);
        }
    }

    fn note_sender(&mut self, sender: &str) {
        if self.last_sender != sender {
            self.turns += 1;
            sender.clone_into(&mut self.last_sender);
        }
    }

    /// The first reply whose request is missing, and how many there are.
    pub fn unanswered(&self) -> Option<(Place, usize)> {
        let first = self.early.values().map(|(at, _)| at.place).min()?;
        Some((first, self.early.len()))
    }

    pub fn len(&self) -> usize {
        self.ids.len().max(self.all.len()) + self.early.len() + self.started.len()
    }
}

fn reply_to(call: &Call, reply: &RawValue) -> Result<Reply, &'static str> {
    let fields = Fields::of(reply).ok_or("its reply isn't an object. Print it as JSON")?;
    call.request.reply(&fields.flattened())
}

/// The time with which a line of Maelstrom's log begins: "2026-01-31 12:00:00,500".
fn date_in(before: &str) -> Option<String> {
    let begin = before.find(|c: char| c.is_ascii_digit())?;
    before.get(begin..begin + 23).map(str::to_owned)
}
