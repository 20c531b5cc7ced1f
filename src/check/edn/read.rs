//! Reads the histories of registers that tabraft, Jepsen and others save.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt;

use bytes::Bytes;

use super::super::linear::{Call, Initial, Operation, Return, Returned};
use super::event::{Event, Kind, Layout};
use super::lines::events_of;
use super::syntax::{Form, Parser, Wrong};

/// The client whose writes stand for initial values.
const BEGINNING: u64 = u64::MAX;
/// How far the times in a file may go back from one line to the next, in nanoseconds. Jepsen notes
/// the time a little before it writes the line.
const DISORDER_NS_MAX: u64 = 1_000_000_000;

/// The lines on which an operation is invoked and ends.
type Lines = (usize, Option<usize>);

/// A history from a file.
#[derive(Clone, Debug, PartialEq)]
pub struct Recorded {
    /// Each has its process as client.
    pub operations: Vec<Operation>,
    pub initial: Initial,
    /// Keys that the file names as written by others, whose operations it lacks. They are left out.
    pub shared_keys: usize,
    /// The lines of each operation, by its process and its invocation.
    lines: HashMap<(u64, u64), Lines>,
    /// The processes that aren't numbers, by the numbers that they got here.
    names: HashMap<u64, String>,
    /// The writes that had no effect, according to the file.
    failed: Vec<(Operation, Lines)>,
    layout: Layout,
}

impl Recorded {
    /// The lines on which an operation is invoked and ends.
    pub fn lines_of(&self, operation: &Operation) -> Option<Lines> {
        let place = (operation.client, operation.invoked);
        self.lines.get(&place).copied()
    }

    /// The process of an operation, as the file names it. `None` if the operation stands for the
    /// initial value.
    pub fn process_of(&self, operation: &Operation) -> Option<String> {
        let client = operation.client;
        let name = || self.names.get(&client).cloned();
        (client != BEGINNING).then(|| name().unwrap_or_else(|| client.to_string()))
    }

    /// The writes of a value that had no effect, according to the file, with their lines.
    pub fn failed_writes<'a>(
        &'a self,
        key: &'a str,
        value: &'a Bytes,
    ) -> impl Iterator<Item = &'a (Operation, Lines)> {
        self.failed.iter().filter(move |(it, _)| {
            it.key == key
                && matches!(&it.call, Call::Put { value: to } | Call::Cas { value: to, .. } if to == value)
        })
    }
}

/// What a person types and reads.
impl Recorded {
    /// How the file writes a value.
    pub fn shown(&self, value: Option<&Bytes>) -> String {
        let text = value.map(|it| String::from_utf8_lossy(it));
        text.map_or("nil".to_owned(), |it| self.layout.shown(&it))
    }

    /// How the file writes a key. `None` if there is only one register, without a name.
    pub fn shown_key(&self, key: &str) -> Option<String> {
        self.layout.shown_key(key)
    }

    /// The value that someone has typed. `None` for `nil`.
    pub fn value_of(&self, typed: &str) -> Option<Bytes> {
        self.layout.value_of(typed)
    }

    /// Makes all registers begin with a value.
    pub fn begin_with(&mut self, value: Option<&Bytes>) {
        self.initial = Initial::Absent;
        let Some(value) = value else { return };
        let write = |key: &str| Operation {
            client: BEGINNING,
            key: key.to_owned(),
            call: Call::Put {
                value: value.clone(),
            },
            invoked: 0,
            returned: Some(Returned {
                at: 0,
                answer: Return::Put,
                position: None,
            }),
        };
        let first: Vec<Operation> = keys_in(&self.operations).into_iter().map(write).collect();
        self.operations.splice(0..0, first);
    }
}

/// Why a text isn't a history of registers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unreadable {
    NoOperations,
    /// The number of the line, and what is wrong there.
    At(usize, String),
}

impl fmt::Display for Unreadable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoOperations => write!(f, "there are no operations in it"),
            Self::At(line, reason) => write!(f, "line {line}: {reason}"),
        }
    }
}

impl std::error::Error for Unreadable {}

impl From<Wrong> for Unreadable {
    fn from(wrong: Wrong) -> Self {
        Self::At(wrong.line, wrong.reason)
    }
}

/// What the comments at the beginning of tabraft's own files say.
#[derive(Default)]
struct Remarks {
    /// How far the clocks of several tabs may be apart, in nanoseconds.
    clock_error_ns: u64,
    shared_keys: BTreeSet<String>,
}

/// Reads a history. The registers begin as `nil`, but those of tabraft's own files may begin with any
/// value.
///
/// An operation that failed had no effect, and one without an answer may have had one. Operations
/// of a nemesis are left out.
///
/// # Errors
/// If the text is damaged, or isn't a history of reads, writes and compare-and-swaps.
pub fn read(text: &str) -> Result<Recorded, Unreadable> {
    let mut events = events_of(text)?;
    if events.is_empty() {
        return Err(Unreadable::NoOperations);
    }
    let remarks = remarks_of(text);
    let clients: BTreeSet<&str> = events
        .iter()
        .filter_map(|it| it.client.as_deref())
        .collect();
    let (has_clients, has_one_client) = (!clients.is_empty(), clients.len() == 1);
    let is_merged = clients.len() > 1 && events.iter().all(|it| it.time.is_some());
    // Each operation gets the earliest invocation and the latest return that are possible.
    let error_ns = match is_merged {
        true => Some(remarks.clock_error_ns),
        false => put_in_order(&mut events)?.then_some(0),
    };
    let at = |n: usize, event: &Event| match (event.time, error_ns, event.kind) {
        (Some(time), Some(error), Kind::Invoke) => time.saturating_sub(error).max(1),
        (Some(time), Some(error), _) => time.saturating_add(error).max(1),
        _ => n as u64 + 1,
    };

    let layout = Layout::of(&events)?;
    let mut history = Recorded {
        operations: Vec::with_capacity(events.len() / 2),
        initial: match has_clients {
            true => Initial::Unknown,
            false => Initial::Absent,
        },
        shared_keys: 0,
        lines: HashMap::with_capacity(events.len() / 2),
        names: HashMap::new(),
        failed: Vec::new(),
        layout,
    };
    let layout = &layout;
    let mut numbers = Numbers::default();
    let mut open: BTreeMap<u64, (usize, Operation)> = BTreeMap::new();
    for (n, event) in events.iter().enumerate() {
        let wrong = |reason: String| Unreadable::At(event.line, reason);
        let client = numbers.of(&event.process);
        if event.kind == Kind::Invoke {
            let operation = Operation {
                client,
                key: layout.key(event),
                call: layout.call(event).map_err(wrong)?,
                invoked: at(n, event),
                returned: None,
            };
            if let Some((line, _)) = open.insert(client, (event.line, operation)) {
                let process = &event.process;
                let reason = format!(
                    "process {process} begins an operation, but the one from line {line} hasn't ended"
                );
                return Err(wrong(reason));
            }
            continue;
        }
        let Some((line, mut operation)) = open.remove(&client) else {
            let process = &event.process;
            let reason = format!("process {process} ends an operation that it hasn't begun");
            return Err(wrong(reason));
        };
        if at(n, event) < operation.invoked {
            return Err(wrong(format!(
                "its :time is before that of its invocation in line {line}"
            )));
        }
        let lines = (line, Some(event.line));
        let answer = layout.answer(event, &operation.call).map_err(wrong)?;
        operation.returned = answer.map(|answer| Returned {
            at: at(n, event),
            answer,
            position: layout.position(event),
        });
        match event.kind {
            // It had no effect.
            Kind::Fail if operation.returned.is_none() => history.failed.push((operation, lines)),
            _ => history.add(operation, lines),
        }
    }
    for (line, operation) in open.into_values() {
        history.add(operation, (line, None));
    }
    history.names = numbers.names();

    // Without the histories of the other tabs, nobody knows what these keys should contain.
    let keys_before = keys_in(&history.operations).len();
    if has_one_client {
        let operations = &mut history.operations;
        operations.retain(|it| !remarks.shared_keys.contains(&it.key));
    }
    history.shared_keys = keys_before - keys_in(&history.operations).len();
    history.operations.sort_by_key(|it| it.invoked);
    Ok(history)
}

impl Recorded {
    fn add(&mut self, operation: Operation, lines: Lines) {
        // A read without an answer says nothing.
        if operation.returned.is_some() || operation.call != Call::Get {
            let place = (operation.client, operation.invoked);
            self.lines.insert(place, lines);
            self.operations.push(operation);
        }
    }
}

/// Numbers for processes. Those that are numbers keep them.
#[derive(Default)]
struct Numbers(HashMap<String, u64>);

impl Numbers {
    fn of(&mut self, process: &str) -> u64 {
        // Larger ones stand for names.
        if let Some(number) = process.parse().ok().filter(|it| *it <= u64::MAX / 2) {
            return number;
        }
        if let Some(known) = self.0.get(process) {
            return *known;
        }
        let next = BEGINNING - 1 - self.0.len() as u64;
        self.0.insert(process.to_owned(), next);
        next
    }

    fn names(self) -> HashMap<u64, String> {
        self.0
            .into_iter()
            .map(|(name, number)| (number, name))
            .collect()
    }
}

/// Puts the events in the order of their `:index`. Without it, the order of the lines counts, except
/// if the file consists of the files of single processes, one after the other. Returns whether the
/// times must be compared instead.
///
/// # Errors
/// If the order is unclear.
fn put_in_order(events: &mut [Event]) -> Result<bool, Unreadable> {
    let indices: HashSet<u64> = events.iter().filter_map(|it| it.index).collect();
    if indices.len() == events.len() {
        events.sort_by_key(|it| it.index);
        return Ok(false);
    }
    let processes: HashSet<&str> = events.iter().map(|it| &*it.process).collect();
    let changes = events
        .windows(2)
        .filter(|it| it[0].process != it[1].process);
    let is_joined = processes.len() > 1 && changes.count() + 1 == processes.len();
    let (mut latest, mut goes_back) = (0, false);
    for event in events {
        let Some(time) = event.time else {
            if !is_joined || event.index.is_none() {
                return Ok(false);
            }
            let reason =
                "another line has the same :index, and without :time, nothing says what came first";
            return Err(Unreadable::At(event.line, reason.to_owned()));
        };
        if latest > time.saturating_add(DISORDER_NS_MAX) && !is_joined {
            let reason = "its :time is more than a second before that of an earlier line: sort the lines by :time";
            return Err(Unreadable::At(event.line, reason.to_owned()));
        }
        goes_back |= time < latest;
        latest = latest.max(time);
    }
    Ok(goes_back && is_joined)
}

fn keys_in(operations: &[Operation]) -> BTreeSet<&str> {
    operations.iter().map(|it| &*it.key).collect()
}

fn remarks_of(text: &str) -> Remarks {
    let mut remarks = Remarks::default();
    for line in text.lines().filter(|it| it.starts_with(";; ")) {
        let error = line
            .split_once(super::CLOCK_ERROR)
            .and_then(|(_, it)| it.split_once(" ms"));
        if let Some(ms) = error.and_then(|(ms, _)| ms.parse::<f64>().ok()) {
            remarks.clock_error_ns = remarks.clock_error_ns.max((ms * 1e6) as u64);
        }
        if let Some(keys) = line.strip_prefix(super::SHARED_KEYS)
            && let Ok(Form::Vector(keys)) = Parser::new(keys).form(0)
        {
            remarks.shared_keys.extend(keys.iter().map(Form::to_text));
        }
    }
    remarks
}
