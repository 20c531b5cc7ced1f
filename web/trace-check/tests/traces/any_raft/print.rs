//! Prints a simulated test in the ways that real programs do.

use std::collections::HashMap;

use serde_json::{Value, json};

use super::raft::{Call, Entry, Event, Node, Request, Role};

/// A habit of a program. Without any, it prints its state as the manual says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// Killed nodes go on printing.
    Killed,
    /// It prints no `instance`.
    NoInstance,
    HalfSteps,
    /// The numbers of follower, candidate and leader.
    Roles([u8; 3]),
    CommandTerm,
    /// The log doesn't keep the last entry of the snapshot.
    AfterSnapshot,
    NoSnapshotIndex,
    Indices,
    OnlyNew,
    DummyAt1,
    From0,
    /// No test runner says where a test begins.
    NoRunner,
    GoJson,
    Logger,
    GroupedByNode,
    Indented,
    Python,
    /// The lines of the manual.
    Labrpc,
    /// One line when a call is handled, and one when it returns. They don't name the network.
    LabrpcAtEnd,
    /// Fields have other names, leaders leave their id out, and ids begin at 1.
    OtherNames,
    Maelstrom,
    MaelstromLog,
    /// Messages and state.
    Both,
}

struct Printer<'a> {
    styles: &'a [Style],
    test: usize,
    /// The log that each instance has printed.
    logs: HashMap<u64, Vec<(usize, Entry)>>,
}

/// The output of several tests.
pub fn print(tests: &[Vec<Event>], styles: &[Style]) -> String {
    let mut lines = Vec::new();
    let has = |style| styles.contains(&style);
    for (test, events) in tests.iter().enumerate() {
        let mut printer = Printer {
            styles,
            test,
            logs: HashMap::new(),
        };
        let mut objects: Vec<Value> = events
            .iter()
            .enumerate()
            .filter_map(|(at, it)| printer.event(at, it))
            .collect();
        if has(Style::GroupedByNode) {
            objects.sort_by_key(|it| it["id"].as_u64());
        }
        let first = lines.len();
        lines.extend(objects.iter().map(|it| printer.line(it)));
        if !has(Style::NoRunner) {
            lines.insert(first + 3, format!("Test (3C): number {test} ..."));
            lines.push("  ... Passed --".to_owned());
        }
    }
    let text = lines.join("\n") + "\n";
    if !has(Style::GoJson) {
        return text;
    }
    let pieces = text
        .split_inclusive('\n')
        .flat_map(|it| it.as_bytes().chunks(100));
    let wrap = |it| json!({"Action": "output", "Output": String::from_utf8_lossy(it)}).to_string();
    pieces.map(wrap).collect::<Vec<_>>().join("\n")
}

impl Printer<'_> {
    fn has(&self, style: Style) -> bool {
        self.styles.contains(&style)
    }

    fn line(&self, object: &Value) -> String {
        let json = object.to_string();
        if self.has(Style::Indented) {
            format!("{object:#}")
        } else if self.has(Style::Python) {
            json.replace('"', "'")
                .replace("null", "None")
                .replace(',', ", ")
        } else if self.has(Style::Logger) {
            json.replacen('{', r#"{"name":"raft","#, 1)
                .replace(r#""id":"#, r#""node":"#)
        } else if self.has(Style::MaelstromLog) {
            let edn = json
                .replace("{\"", "{:")
                .replace(",\"", ", :")
                .replace("\":", " ")
                .replace("null", "nil");
            format!(
                "INFO [2026-01-31 12:00:00,000] n1 stdout - maelstrom.net :send #maelstrom.net.message.Message{edn}"
            )
        } else {
            json
        }
    }

    fn time(&self, at: usize) -> u64 {
        1_800_000_000_000_000_000 + (self.test * 100_000 + at) as u64 * 1_000_000
    }

    /// An index as the program counts.
    fn index(&self, index: usize) -> i64 {
        let is_from_1 = [Style::DummyAt1, Style::Maelstrom, Style::MaelstromLog]
            .into_iter()
            .any(|it| self.has(it));
        index as i64 + i64::from(is_from_1) - i64::from(self.has(Style::From0))
    }

    fn event(&mut self, at: usize, event: &Event) -> Option<Value> {
        let is_maelstrom = self.has(Style::Maelstrom) || self.has(Style::MaelstromLog);
        let has_messages = is_maelstrom || self.has(Style::Labrpc) || self.has(Style::LabrpcAtEnd);
        let (time, n) = (self.time(at), |call: &Call| self.test * 100_000 + call.n);
        let line = match event {
            Event::State(..) if has_messages && !self.has(Style::Both) => return None,
            Event::State("half", _) if !self.has(Style::HalfSteps) => return None,
            Event::State("killed", _) if !self.has(Style::Killed) => return None,
            Event::State(event, node) => self.state(event, node, time),
            _ if !has_messages => return None,
            Event::Sent(call) if is_maelstrom => self.message(call, false),
            Event::Handled(call) if is_maelstrom => self.message(call, true),
            _ if is_maelstrom => return None,
            Event::Sent(call) if self.has(Style::Labrpc) => {
                self.call(call, json!({"n": n(call), "net": self.test}))
            }
            Event::Sent(_) => return None,
            Event::Handled(call) if self.has(Style::Labrpc) => {
                json!({"n": n(call), "reply": self.reply(call), "handled": time})
            }
            Event::Handled(call) => self.call(
                call,
                json!({"n": n(call), "reply": self.reply(call), "handled": time}),
            ),
            Event::Returned(call, _) if call.reply.is_none() && !self.has(Style::Labrpc) => {
                self.call(call, json!({"n": n(call), "dropped": "request"}))
            }
            Event::Returned(call, has_arrived) => {
                json!({"n": n(call), "returned": time, "dropped": !has_arrived})
            }
        };
        Some(line)
    }

    fn entry(&self, index: usize, (term, command): Entry) -> Value {
        let name = if self.has(Style::CommandTerm) {
            "CommandTerm"
        } else {
            "Term"
        };
        let mut entry = json!({name: term, "Command": Some(command).filter(|it| *it > 0)});
        if self.has(Style::Indices) || self.has(Style::OnlyNew) {
            entry["Index"] = self.index(index).into();
        }
        entry
    }

    fn state(&mut self, event: &str, node: &Node, time: u64) -> Value {
        let mut log: Vec<(usize, Entry)> =
            (node.snapshot..).zip(node.log.iter().copied()).collect();
        if self.has(Style::AfterSnapshot) || self.has(Style::From0) || self.has(Style::OnlyNew) {
            log.remove(0);
        }
        if self.has(Style::OnlyNew) && event != "down" {
            let before = self
                .logs
                .insert(node.instance, log.clone())
                .unwrap_or_default();
            let same = log.iter().take_while(|it| before.contains(it)).count();
            let is_cut = log.last().map(|it| it.0) < before.last().map(|it| it.0);
            log.drain(..same - usize::from(is_cut && same > 0 && same == log.len()));
        }
        let roles = self.styles.iter().find_map(|it| {
            if let Style::Roles(roles) = it {
                Some(roles)
            } else {
                None
            }
        });
        let names = [
            (Role::Follower, "follower"),
            (Role::Candidate, "candidate"),
            (Role::Leader, "leader"),
        ];
        let role = names
            .iter()
            .position(|it| it.0 == node.role)
            .expect("no role");
        let mut line = match event {
            "down" => json!({"id": node.id, "state": "down"}),
            _ => json!({
                "id": node.id, "state": roles.map_or(json!(names[role].1), |it| json!(it[role])), "currentTerm": node.term,
                "votedFor": node.vote, "log": log.iter().map(|it| self.entry(it.0, it.1)).collect::<Value>(),
                "commitIndex": self.index(node.commit), "lastApplied": self.index(node.applied),
                "event": if event == "start" { event } else { "persist" }, "time": time,
            }),
        };
        if !self.has(Style::NoSnapshotIndex) && event != "down" {
            line["lastIncludedIndex"] = self.index(node.snapshot).into();
        }
        if !self.has(Style::NoInstance) {
            line["instance"] = node.instance.into();
        }
        line
    }

    fn arguments(&self, call: &Call) -> (&'static str, Value) {
        let (term, id) = (call.term, call.from);
        let (method, arguments) = match &call.request {
            Request::Vote(index, last) => {
                let id = id + usize::from(self.has(Style::OtherNames));
                (
                    "RequestVote",
                    json!({"Term": term, "CandidateId": id, "LastLogIndex": self.index(*index), "LastLogTerm": last}),
                )
            }
            Request::Append(index, previous, entries, commit) => {
                let entries: Value = (index + 1..)
                    .zip(entries)
                    .map(|(index, it)| self.entry(index, *it))
                    .collect();
                let (index, commit) = (self.index(*index), self.index(*commit));
                (
                    "AppendEntries",
                    json!({
                        "Term": term, "LeaderId": id, "PrevLogIndex": index, "PrevLogTerm": previous, "Entries": entries, "LeaderCommit": commit,
                    }),
                )
            }
            Request::Snapshot(index, (last, _)) => (
                "InstallSnapshot",
                json!({"Term": term, "LeaderId": id, "LastIncludedIndex": self.index(*index), "LastIncludedTerm": last}),
            ),
        };
        (method, self.renamed(arguments))
    }

    fn renamed(&self, fields: Value) -> Value {
        let names = HashMap::from([
            ("Term", "CurTerm"),
            ("LeaderId", "Unused"),
            ("CandidateId", "Me"),
            ("PrevLogIndex", "PreIdx"),
            ("PrevLogTerm", "PreTerm"),
            ("Entries", "Logs"),
            ("LeaderCommit", "CommitIndex"),
            ("Success", "Ok"),
            ("VoteGranted", "Granted"),
        ]);
        let rename = |(name, value): (&String, &Value)| match names
            .get(&**name)
            .filter(|_| self.has(Style::OtherNames))
        {
            Some(other) => ((*other).to_owned(), value.clone()),
            None => (name.clone(), value.clone()),
        };
        Value::Object(
            fields
                .as_object()
                .expect("no object")
                .iter()
                .map(rename)
                .collect(),
        )
    }

    fn reply(&self, call: &Call) -> Value {
        let (term, agrees, _) = call.reply.expect("no reply");
        self.renamed(match call.request {
            Request::Vote(..) => json!({"Term": term, "VoteGranted": agrees}),
            Request::Append(..) => json!({"Term": term, "Success": agrees}),
            Request::Snapshot(..) => json!({"Term": term}),
        })
    }

    fn call(&self, call: &Call, mut line: Value) -> Value {
        let (method, arguments) = self.arguments(call);
        line["method"] = format!("Raft.{method}").into();
        line["args"] = arguments;
        line["from"] = format!("{:x}", call.instance ^ call.to as u64).into();
        line["to"] = if self.has(Style::OtherNames) {
            json!(format!("server-0-{}", call.to))
        } else {
            json!(call.to)
        };
        line["time"] = self.time(call.sent).into();
        line
    }

    fn message(&self, call: &Call, is_reply: bool) -> Value {
        let (method, arguments) = self.arguments(call);
        let [from, to] = [call.from, call.to].map(|it| format!("n{it}"));
        let (from, to, mut body, id, kind) = match is_reply {
            true => (
                to,
                from,
                self.reply(call),
                "in_reply_to",
                format!("{method}_res"),
            ),
            false => (from, to, arguments, "msg_id", method.to_owned()),
        };
        body[id] = call.n.into();
        body["type"] = kind.into();
        json!({"src": from, "dest": to, "body": body})
    }
}
