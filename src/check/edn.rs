//! Histories as files, for other checkers: Jepsen's operation maps in EDN, one per line. [`read`]
//! also reads the histories that Jepsen and others save, in EDN, JSON or as `history.txt`.
//!
//! ```text
//! {:process 3, :type :invoke, :f :write, :value ["k" "a"], :time 1000, :client "1c4"}
//! {:process 3, :type :ok, :f :write, :value ["k" "a"], :time 4000, :client "1c4", :log-index 7, :log-term 2}
//! ```
//!
//! | operation | `:f` | `:value` | final `:type` |
//! |---|---|---|---|
//! | put | `:write` | `[key value]` | `:ok` |
//! | delete | `:write` | `[key nil]` | `:ok`, with `:existed` |
//! | cas | `:cas` | `[key [expected value]]`, `nil` for absent | `:ok` if it swapped, else `:fail` |
//! | get | `:read` | `[key nil]`, then `[key value]` | `:ok`; without an answer `:fail` |
//! | a write without an answer | | | `:info` |
//!
//! `:value` is the pair of key and value that `jepsen.independent` expects, and
//! `jepsen.checker/linearizable` with a `cas-register`. Values are written as strings, and bytes
//! that are not valid UTF-8 are replaced. `:time` is in nanoseconds since the Unix epoch.
//!
//! Jepsen allows one operation at a time per process, so one client appears as several processes. A
//! process with an operation of unknown outcome is not used again. The `:process` numbers of a
//! client begin at a multiple of 65,536 that depends on the client. To merge the histories of
//! several clients, sort their lines by `:time`.
//!
//! [Remarks](remarks) at the beginning say what the operations alone don't.

mod event;
mod lines;
mod read;
mod syntax;

use std::collections::{BTreeSet, HashMap};

use bytes::Bytes;

pub use self::read::{Recorded, Unreadable, read};
use super::linear::{Call, Operation, Return, Returned};

/// Number of process numbers per client.
const PROCESSES: u64 = 1 << 16;
/// Number of clients with distinct process numbers.
const CLIENTS: u64 = 1 << 32;

/// The texts before what a remark says.
const CLOCK_ERROR: &str = ": times are within ";
const SHARED_KEYS: &str = ";; other tabs also wrote these keys: ";

/// Comments for the beginning of a tab's history: how far its times may be from the wall clock, and
/// which keys others have written too. Alone, this history can't say what those should contain.
pub fn remarks(cluster: &str, clock_error_ms: f64, shared_keys: &[String]) -> String {
    let mut text = format!(
        ";; tabraft, cluster {cluster}{CLOCK_ERROR}{clock_error_ms:.1} ms of the wall clock\n"
    );
    if !shared_keys.is_empty() {
        let keys: Vec<String> = shared_keys.iter().map(|it| string(it)).collect();
        text.push_str(&format!("{SHARED_KEYS}[{}]\n", keys.join(" ")));
    }
    text
}

/// The processes of one client.
#[derive(Default)]
struct Processes {
    used: u64,
    free: BTreeSet<u64>,
}

/// Writes a history as text. `unit_ns` is the unit of the operations' times, in nanoseconds.
pub fn write(operations: &[Operation], unit_ns: u64) -> String {
    let mut events: Vec<(u64, bool, usize)> = Vec::new();
    for (n, operation) in operations.iter().enumerate() {
        events.push((operation.invoked, false, n));
        match (&operation.returned, &operation.call) {
            (Some(returned), _) => events.push((returned.at, true, n)),
            // An unknown end comes last. Jepsen wants it after the invocation.
            (None, _) => events.push((u64::MAX, true, n)),
        }
    }
    // Invocations come before returns of the same time, so that the operations count as concurrent.
    events.sort_unstable();
    let last = operations
        .iter()
        .map(|it| it.returned.as_ref().map_or(it.invoked, |it| it.at))
        .max();
    let mut clients: HashMap<u64, Processes> = HashMap::new();
    let mut process_of = vec![0; operations.len()];
    let mut out = String::new();
    for (at, ends, n) in events {
        let operation = &operations[n];
        let processes = clients.entry(operation.client).or_default();
        if !ends {
            process_of[n] = processes.free.pop_first().unwrap_or_else(|| {
                processes.used += 1;
                processes.used - 1
            });
        } else if operation.returned.is_some() || operation.call == Call::Get {
            processes.free.insert(process_of[n]);
        }
        let process = operation.client % CLIENTS * PROCESSES + process_of[n];
        let at = at.min(last.unwrap_or(0));
        line(&mut out, operation, ends, process, at * unit_ns);
    }
    out
}

fn line(out: &mut String, operation: &Operation, ends: bool, process: u64, time_ns: u64) {
    let returned = operation.returned.as_ref().filter(|_| ends);
    let kind = match (ends, returned, &operation.call) {
        (false, ..) => "invoke",
        (true, None, Call::Get) => "fail",
        (true, None, _) => "info",
        (true, Some(it), _) if it.answer == Return::Swapped(false) => "fail",
        (true, Some(_), _) => "ok",
    };
    let (f, value) = match &operation.call {
        Call::Put { value } => ("write", text(Some(value))),
        Call::Delete => ("write", text(None)),
        Call::Cas { expected, value } => {
            let pair = format!("[{} {}]", text(expected.as_ref()), text(Some(value)));
            ("cas", pair)
        }
        Call::Get => match returned.map(|returned| &returned.answer) {
            Some(Return::Value(value)) => ("read", text(value.as_ref())),
            _ => ("read", text(None)),
        },
    };
    let (key, client) = (string(&operation.key), operation.client);
    let more = returned.map(more).unwrap_or_default();
    out.push_str(&format!(
        "{{:process {process}, :type :{kind}, :f :{f}, :value [{key} {value}], :time {time_ns}, \
         :client \"{client:x}\"{more}}}\n"
    ));
}

fn more(returned: &Returned) -> String {
    let existed = match returned.answer {
        Return::Deleted { existed } => format!(", :existed {existed}"),
        _ => String::new(),
    };
    let position = returned.position.map(|position| {
        let (index, term) = (position.index, position.term);
        format!(", :log-index {index}, :log-term {term}")
    });
    existed + &position.unwrap_or_default()
}

fn text(value: Option<&Bytes>) -> String {
    value.map_or("nil".to_owned(), |bytes| {
        string(&String::from_utf8_lossy(bytes))
    })
}

fn string(text: &str) -> String {
    let mut quoted = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' => quoted.extend(['\\', c]),
            '\n' => quoted.push_str("\\n"),
            '\r' => quoted.push_str("\\r"),
            '\t' => quoted.push_str("\\t"),
            c if c.is_control() => quoted.push_str(&format!("\\u{:04x}", u32::from(c))),
            c => quoted.push(c),
        }
    }
    quoted + "\""
}
